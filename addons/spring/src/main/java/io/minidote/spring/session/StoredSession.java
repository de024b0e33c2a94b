package io.minidote.spring.session;

import io.minidote.base.Bytes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.spring.store.Store;
import io.minidote.spring.values.Sealer;
import io.minidote.spring.values.StoredValues;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.springframework.session.FindByIndexNameSessionRepository;

/// A session as it is stored: a map with a field for each attribute. A save writes only the changed
/// fields, so concurrent requests keep each other's changes.
///
/// A logout is a deletion that wins over concurrent saves. Only the first save writes the field
/// `created`, and a map without it is no session. So a later save can't bring the session back.
///
/// A concurrent change of the id would escape that deletion. So a logged-in session keeps its first
/// id in the field `login`, and a logout leaves a *revocation* under that id. If the new id was
/// saved first, the logout finds no session, and revokes the id that it has.
record StoredSession(String id, RecursiveResetMap map) {

    static final Bytes BUCKET = Bytes.of("spring-sessions");
    private static final Bytes REVOCATIONS = Bytes.of("spring-sessions-revoked");

    /// The attributes that name the user.
    static final List<String> OF_USER =
            List.of(
                    FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME,
                    "SPRING_SECURITY_CONTEXT");

    // The times are in milliseconds.
    private static final String CREATED = "created";
    private static final String ACCESSED = "accessed";
    private static final String TIMEOUT = "timeout";
    private static final String FORMER_ID = "former";
    private static final String LOGIN = "login";
    private static final String ATTRIBUTE = "attribute:";
    private static final String SEAL = "seal:";

    /// Stands for the timeout 0, which is none. The previous release stores the same.
    private static final long ZERO_TIMEOUT = -1;

    /// A key outlives its session by this time, so that a request which began in time can save.
    private static final Duration GRACE = Duration.ofMinutes(5);

    /// A revocation reaches the other side of a partition that is shorter than this.
    private static final Duration REVOCATION_LIFE = Duration.ofDays(7);

    /// The changes of one save.
    ///
    /// @param created the time of creation, for the first save
    /// @param attributes an empty value removes its attribute
    record Save(
            String id,
            Optional<Instant> created,
            Instant accessed,
            Optional<Duration> timeout,
            Map<String, Optional<Bytes>> attributes) {}

    static Key<RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect> key(
            String id) {
        return new Key<>(BUCKET, Bytes.of(id), RecursiveResetMap.TYPE);
    }

    // --- reading

    static StoredSession in(View view, String id) {
        return new StoredSession(id, view.read(key(id)));
    }

    boolean isRevokedIn(View view) {
        return revocations().stream().anyMatch(key -> view.read(key).exists());
    }

    boolean exists() {
        return number(CREATED).isPresent();
    }

    Instant created() {
        return Instant.ofEpochMilli(number(CREATED).orElse(0));
    }

    Instant accessed() {
        return Instant.ofEpochMilli(number(ACCESSED).orElse(0));
    }

    Duration timeout() {
        var millis = number(TIMEOUT).orElse(0);
        return millis == ZERO_TIMEOUT ? Duration.ZERO : Duration.ofMillis(millis);
    }

    /// The time at which it expires without a further request.
    Instant end() {
        var millis = number(TIMEOUT).orElse(0);
        return millis < 0 ? Instant.MAX : accessed().plusMillis(millis);
    }

    boolean isExpiredAt(Instant now) {
        return !now.isBefore(end());
    }

    /// The id before the latest change of it.
    Optional<String> formerId() {
        return value(FORMER_ID).map(Bytes::text);
    }

    /// The objects whose existence ends this session, if its id has changed since the login.
    List<Key<StringValue, StringValue.Operation, StringValue.Effect>> revocations() {
        return value(LOGIN).stream()
                .flatMap(login -> Stream.of(login, value(FORMER_ID).orElse(login)))
                .map(earlier -> new Key<>(REVOCATIONS, earlier, StringValue.TYPE))
                .toList();
    }

    Optional<Bytes> attribute(String name) {
        return value(ATTRIBUTE + name);
    }

    /// The seal of an attribute; empty bytes for none.
    Bytes seal(String name) {
        return value(SEAL + name).orElse(Bytes.EMPTY);
    }

    static Bytes place(String id, String attribute) {
        return StoredValues.place(BUCKET, Bytes.of(id), Bytes.of(attribute));
    }

    /// Takes a pass over the whole session, which a usual request avoids.
    Map<String, Bytes> attributes() {
        var attributes = new HashMap<String, Bytes>();
        for (var field : map.unsortedNames()) {
            var name = field.key().text();
            if (name.startsWith(ATTRIBUTE)) {
                value(name)
                        .ifPresent(
                                value -> attributes.put(name.substring(ATTRIBUTE.length()), value));
            }
        }
        return attributes;
    }

    private boolean hasUser() {
        return OF_USER.stream().anyMatch(name -> attribute(name).isPresent());
    }

    private Bytes login() {
        return value(LOGIN).orElseGet(() -> Bytes.of(id));
    }

    private OptionalLong number(String name) {
        return map.get(field(name)).value().integer();
    }

    private Optional<Bytes> value(String name) {
        var value = map.get(field(name));
        return value.exists() ? Optional.of(value.value()) : Optional.empty();
    }

    // --- changing

    /// None if the session has ended since the request read it.
    List<Change<?, ?, ?>> changes(Save save, Sealer sealer) {
        if (save.created().isEmpty() && !exists()) {
            return List.of();
        }
        var to = save.id();
        var changes = new ArrayList<Change<?, ?, ?>>();
        save.created()
                .ifPresent(time ->
                        changes.add(assignment(to, CREATED, Bytes.of(time.toEpochMilli()))));
        if (!to.equals(id)) {
            changes.addAll(move(to));
        }
        if (!to.equals(id) || sealer.isRetiringKeys()) {
            changes.addAll(seals(save, sealer));
        }
        changes.addAll(changes(to, save.attributes()));
        var accessed = Math.max(save.accessed().toEpochMilli(), number(ACCESSED).orElse(0));
        changes.add(assignment(to, ACCESSED, Bytes.of(accessed)));
        long millis =
                save.timeout()
                        .map(timeout -> timeout.isZero() ? ZERO_TIMEOUT : timeout.toMillis())
                        .orElseGet(() -> number(TIMEOUT).orElse(0));
        if (save.timeout().isPresent()) {
            changes.add(assignment(to, TIMEOUT, Bytes.of(millis)));
        }
        changes.add(
                new Change<>(
                        new Key<>(BUCKET, Bytes.of(to), Expiry.TYPE),
                        millis < 0
                                ? new Expiry.Operation.Persist()
                                : new Expiry.Operation.ExpireAt(
                                        accessed + millis + GRACE.toMillis())));
        return changes;
    }

    /// Keeps the unchanged attributes valid under a new id, and after the end of their key.
    private List<Change<?, ?, ?>> seals(Save save, Sealer sealer) {
        var changes = new ArrayList<Change<?, ?, ?>>();
        attributes()
                .forEach((name, value) -> {
                    if (!save.attributes().containsKey(name)) {
                        sealer.renew(value, seal(name), place(id, name), place(save.id(), name))
                                .ifPresent(seal ->
                                        changes.add(assignment(save.id(), SEAL + name, seal)));
                    }
                });
        return changes;
    }

    private List<Change<?, ?, ?>> move(String to) {
        var changes = new ArrayList<Change<?, ?, ?>>();
        for (var field : map.names()) {
            var name = field.key().text();
            if (!name.startsWith(SEAL)) {
                value(name).ifPresent(value -> changes.add(assignment(to, name, value)));
            }
        }
        changes.add(assignment(to, FORMER_ID, Bytes.of(id)));
        if (hasUser()) {
            changes.add(assignment(to, LOGIN, login()));
        }
        changes.add(deletion());
        return changes;
    }

    /// Only the changes of attributes, so that a full node accepts their removal.
    List<Change<?, ?, ?>> changes(Map<String, Optional<Bytes>> attributes) {
        return exists() ? changes(id, attributes) : List.of();
    }

    private List<Change<?, ?, ?>> changes(String to, Map<String, Optional<Bytes>> attributes) {
        var changes = new ArrayList<Change<?, ?, ?>>();
        attributes.forEach((name, value) -> {
            changes.add(
                    value.isPresent()
                            ? assignment(to, ATTRIBUTE + name, value.get())
                            : removal(to, ATTRIBUTE + name));
            if (value(SEAL + name).isPresent()) {
                changes.add(removal(to, SEAL + name));
            }
        });
        return changes;
    }

    Change<?, ?, ?> deletion() {
        return Store.deletion(BUCKET, Bytes.of(id));
    }

    /// The deletion, and the revocation of a login.
    ///
    /// @param hasPeers whether another node may be giving the session a new id
    List<Change<?, ?, ?>> logout(boolean hasPeers, Instant now) {
        if (exists() && !(hasPeers && hasUser())) {
            return List.of(deletion());
        }
        var end = now.plus(REVOCATION_LIFE).toEpochMilli();
        return List.of(
                deletion(),
                new Change<>(
                        new Key<>(REVOCATIONS, login(), StringValue.TYPE),
                        new StringValue.Operation.Assign(Bytes.of(1))),
                new Change<>(
                        new Key<>(REVOCATIONS, login(), Expiry.TYPE),
                        new Expiry.Operation.ExpireAt(end)));
    }

    private static Change<?, ?, ?> assignment(String id, String name, Bytes value) {
        var change = field(name).change(new StringValue.Operation.Assign(value));
        return new Change<>(key(id), new RecursiveResetMap.Operation.Update(change));
    }

    private static Change<?, ?, ?> removal(String id, String name) {
        var fields = List.<Field<?, ?, ?>>of(field(name));
        return new Change<>(key(id), new RecursiveResetMap.Operation.Remove(fields));
    }

    private static Field<StringValue, StringValue.Operation, StringValue.Effect> field(
            String name) {
        return new Field<>(Bytes.of(name), StringValue.TYPE);
    }
}
