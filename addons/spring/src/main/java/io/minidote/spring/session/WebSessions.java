package io.minidote.spring.session;

import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.base.Bytes;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.spring.values.StoredValues;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.springframework.session.MapSession;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;

/// Stores each session as a map with a field for each attribute. A save writes only the changed
/// fields, so concurrent requests keep each other's changes.
///
/// A logout is a deletion that wins over concurrent saves. Only the first save writes the field
/// `created`, and a map without it is no session. So a later save can't bring the session back.
final class WebSessions implements SessionRepository<WebSession> {

    private static final Bytes BUCKET = Bytes.of("spring-sessions");

    // The times are in milliseconds.
    private static final String CREATED = "created";
    private static final String ACCESSED = "accessed";
    private static final String TIMEOUT = "timeout";
    private static final String ATTRIBUTE = "attribute:";

    /// A key outlives its session by this time, so that a request which began in time can save.
    private static final Duration GRACE = Duration.ofMinutes(5);

    private final Minidote db;
    private final StoredValues values;
    private final SessionIdGenerator ids;
    private final Duration timeout;

    WebSessions(Minidote db, StoredValues values, SessionIdGenerator ids, Duration timeout) {
        this.db = db;
        this.values = values;
        this.ids = ids;
        this.timeout = timeout;
    }

    @Override
    public WebSession createSession() {
        var content = new MapSession(ids);
        content.setMaxInactiveInterval(timeout);
        return new WebSession(content, null);
    }

    @Override
    public @Nullable WebSession findById(String id) {
        var stored = read(id);
        if (number(stored, CREATED).isEmpty()) {
            return null;
        }
        var content = new MapSession(id);
        content.setSessionIdGenerator(ids);
        content.setCreationTime(Instant.ofEpochMilli(number(stored, CREATED).orElseThrow()));
        content.setLastAccessedTime(Instant.ofEpochMilli(number(stored, ACCESSED).orElse(0)));
        content.setMaxInactiveInterval(Duration.ofMillis(number(stored, TIMEOUT).orElse(0)));
        if (content.isExpired()) {
            return null; // no deletion: another site may have extended it
        }
        for (var field : stored.names()) {
            var name = field.key().text();
            if (name.startsWith(ATTRIBUTE)) {
                values.decode(stored.get(field(name)).value(), "the session's " + name)
                        .ifPresent(value ->
                                content.setAttribute(name.substring(ATTRIBUTE.length()), value));
            }
        }
        return new WebSession(content, id);
    }

    @Override
    public void save(WebSession session) {
        synchronized (session) {
            if (!session.isChanged()) {
                return;
            }
            var storedId = session.storedId;
            var stored = storedId == null ? RecursiveResetMap.EMPTY : read(storedId);
            if (storedId == null || number(stored, CREATED).isPresent()) {
                try {
                    db.update(changes(session, stored));
                } catch (NotDone.OutOfMemory | NotDone.NoRoom | NotDone.NoReplicas refused) {
                    // A request that only reads succeeds, but does not extend its session.
                    if (session.hasNewContent()) {
                        throw refused;
                    }
                }
                session.markSaved();
            }
        }
    }

    /// @param stored the session as it is now, with the changes of other requests
    private List<Change<?, ?, ?>> changes(WebSession session, RecursiveResetMap stored) {
        var id = session.getId();
        var changes = new ArrayList<Change<?, ?, ?>>();
        var storedId = session.storedId;
        if (storedId == null) {
            changes.add(
                    assignment(id, CREATED, Bytes.of(session.getCreationTime().toEpochMilli())));
        } else if (!storedId.equals(id)) {
            for (var field : stored.names()) {
                var name = field.key().text();
                changes.add(assignment(id, name, stored.get(field(name)).value()));
            }
            changes.add(deletion(storedId));
        }
        for (var name : session.changedAttributes) {
            var value = session.getAttribute(name);
            changes.add(
                    value == null
                            ? new Change<>(
                                    key(id),
                                    new RecursiveResetMap.Operation.Remove(
                                            List.of(field(ATTRIBUTE + name))))
                            : assignment(id, ATTRIBUTE + name, values.encode(value)));
        }
        var accessed =
                Math.max(
                        session.getLastAccessedTime().toEpochMilli(),
                        number(stored, ACCESSED).orElse(0));
        changes.add(assignment(id, ACCESSED, Bytes.of(accessed)));
        var millis = session.getMaxInactiveInterval().toMillis();
        if (storedId == null || session.hasNewTimeout) {
            changes.add(assignment(id, TIMEOUT, Bytes.of(millis)));
        } else {
            millis = number(stored, TIMEOUT).orElse(millis);
        }
        changes.add(
                new Change<>(
                        new Key<>(BUCKET, Bytes.of(id), Expiry.TYPE),
                        millis < 0
                                ? new Expiry.Operation.Persist()
                                : new Expiry.Operation.ExpireAt(
                                        accessed + millis + GRACE.toMillis())));
        return changes;
    }

    @Override
    public void deleteById(String id) {
        db.update(List.of(deletion(id)));
    }

    private RecursiveResetMap read(String id) {
        return db.read(key(id));
    }

    private static OptionalLong number(RecursiveResetMap stored, String name) {
        return stored.get(field(name)).value().integer();
    }

    private static Change<?, ?, ?> assignment(String id, String name, Bytes value) {
        var change = field(name).change(new StringValue.Operation.Assign(value));
        return new Change<>(key(id), new RecursiveResetMap.Operation.Update(change));
    }

    private static Change<?, ?, ?> deletion(String id) {
        return new Change<>(
                new Key<>(BUCKET, Bytes.of(id), Deletions.TYPE), Deletions.Operation.DELETE);
    }

    private static Key<RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect>
            key(String id) {
        return new Key<>(BUCKET, Bytes.of(id), RecursiveResetMap.TYPE);
    }

    private static Field<StringValue, StringValue.Operation, StringValue.Effect> field(
            String name) {
        return new Field<>(Bytes.of(name), StringValue.TYPE);
    }
}
