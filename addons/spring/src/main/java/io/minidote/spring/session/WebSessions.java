package io.minidote.spring.session;

import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.base.Bytes;
import io.minidote.replica.Change;
import io.minidote.spring.store.Store;
import io.minidote.spring.store.Store.Copies;
import io.minidote.spring.values.StoredValues;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.SessionIdGenerator;

/// Spring Session's repository over [StoredSession]s.
///
/// New content waits for the configured copies. A logout waits for them if it can, but takes effect
/// here in any case.
final class WebSessions
        implements FindByIndexNameSessionRepository<WebSession>, SmartLifecycle, DisposableBean {

    /// Spring Security's registry ends a session by this attribute.
    private static final String ENDED =
            "org.springframework.session.security.SpringSessionBackedSessionInformation.EXPIRED";

    private final Store store;
    private final Duration timeout;
    private final SessionFollower follower;
    private final SessionChanges changes;
    private final SessionEvents events;
    private final WebSession.Parts parts;
    private final UserIndex users;

    WebSessions(
            Minidote db,
            StoredValues values,
            SessionIdGenerator ids,
            Duration timeout,
            SessionListeners listeners) {
        this.timeout = timeout;
        store = new Store(db);
        follower = new SessionFollower(store);
        changes = new SessionChanges(store, follower::wake);
        events = new SessionEvents(store, listeners, this::open, changes);
        parts = new WebSession.Parts(store, values, ids, events);
        users = new UserIndex(store, parts);
    }

    @Override
    public WebSession createSession() {
        var session = new WebSession(parts, timeout);
        events.created(session);
        return session;
    }

    // --- reading

    /// An expired session is not deleted: another site may have extended it.
    @Override
    public @Nullable WebSession findById(String id) {
        return read(id).map(this::open).orElse(null);
    }

    private Optional<StoredSession> read(String id) {
        var stored = new StoredSession(id, store.db().read(StoredSession.key(id)));
        return stored.exists()
                        && !stored.isExpiredAt(store.now())
                        && !stored.isRevokedIn(store.view())
                ? Optional.of(stored)
                : Optional.empty();
    }

    private WebSession open(StoredSession stored) {
        return new WebSession(parts, stored);
    }

    @Override
    public Map<String, WebSession> findByIndexNameAndIndexValue(String index, String user) {
        var found = new HashMap<String, WebSession>();
        if (PRINCIPAL_NAME_INDEX_NAME.equals(index)) {
            for (var id : users.find(user)) {
                read(id).ifPresent(stored -> found.put(id, open(stored)));
            }
        }
        return found;
    }

    // --- writing

    @Override
    public void save(WebSession session) {
        synchronized (session) {
            var attributes = session.attributes.changes(session.getId());
            var storedId = session.storedId;
            var hasNewForm = !session.getId().equals(storedId) || session.hasNewTimeout;
            if (!hasNewForm && !session.hasNewAccess && attributes.values().isEmpty()) {
                return;
            }
            var save =
                    new StoredSession.Save(
                            session.getId(),
                            storedId == null
                                    ? Optional.of(session.getCreationTime())
                                    : Optional.empty(),
                            session.getLastAccessedTime(),
                            session.hasNewTimeout
                                    ? Optional.of(session.getMaxInactiveInterval())
                                    : Optional.empty(),
                            attributes.values());
            var news = new HashMap<>(attributes.values());
            news.keySet().removeAll(attributes.repeated());
            write(Objects.requireNonNullElse(storedId, save.id()), save, hasNewForm, news);
            session.storedId = save.id();
            session.hasNewTimeout = false;
            session.hasNewAccess = false;
            session.attributes.markSaved(attributes);
        }
        events.saved(session);
    }

    /// If the node refuses the save, it still gets the changes that may be a logout. A request that
    /// has no others succeeds.
    ///
    /// @param hasNewForm whether the session, its id or its timeout is new
    /// @param news the attributes that have changed
    private void write(
            String id,
            StoredSession.Save save,
            boolean hasNewForm,
            Map<String, Optional<Bytes>> news) {
        var bytes =
                save.attributes().values().stream()
                        .flatMap(Optional::stream)
                        .mapToLong(Bytes::length)
                        .sum();
        try {
            var copies = hasNewForm || !news.isEmpty() ? Copies.CONFIGURED : Copies.NONE;
            var sealer = parts.values().sealer();
            update(id, copies, bytes, stored -> stored.changes(save, sealer));
        } catch (NotDone.OutOfMemory
                | NotDone.NoRoom
                | NotDone.NoReplicas
                | NotDone.Unknown refused) {
            var endings = new HashMap<>(news);
            endings.entrySet()
                    .removeIf(change ->
                            change.getValue().isPresent() && !change.getKey().equals(ENDED));
            if (!endings.isEmpty()) {
                update(id, Copies.NONE, 0, stored -> stored.changes(endings));
            }
            if (hasNewForm || endings.size() < news.size()) {
                throw refused;
            }
        }
    }

    /// The running request may have changed the id without saving it.
    @Override
    public void deleteById(String id) {
        var session = events.unsaved(id).or(() -> read(id).map(this::open));
        if (session.isEmpty()) {
            logOut(id);
            return;
        }
        var storedId = session.get().storedId;
        events.delete(
                session.get(),
                () -> {
                    if (storedId != null) {
                        logOut(storedId);
                    }
                });
    }

    private void logOut(String id) {
        var hasPeers = store.view().membership().members().size() > 1;
        try {
            updateHereAtLeast(id, stored -> stored.logout(hasPeers, store.now()));
        } catch (NotDone.OutOfMemory | NotDone.NoRoom full) {
            updateHereAtLeast(id, stored -> List.of(stored.deletion()));
        }
    }

    private void updateHereAtLeast(
            String id, Function<StoredSession, List<Change<?, ?, ?>>> choice) {
        try {
            update(id, Copies.CONFIGURED, 0, choice);
        } catch (NotDone.NoReplicas | NotDone.Unknown lacksCopies) {
            update(id, Copies.NONE, 0, choice);
        }
    }

    private void update(
            String id,
            Copies copies,
            long bytes,
            Function<StoredSession, List<Change<?, ?, ?>>> choice) {
        store.update(
                copies,
                bytes,
                writing ->
                        choice.apply(new StoredSession(id, writing.read(StoredSession.key(id)))));
    }

    // --- life cycle

    @Override
    public void start() {
        follower.start(events, users);
    }

    @Override
    public void stop() {
        follower.stop();
    }

    @Override
    public boolean isRunning() {
        return follower.isRunning();
    }

    /// Before the web server starts, and until it has stopped.
    @Override
    public int getPhase() {
        return 0;
    }

    @Override
    public void destroy() {
        changes.close();
        users.close();
    }
}
