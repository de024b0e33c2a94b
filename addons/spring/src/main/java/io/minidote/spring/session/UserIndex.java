package io.minidote.spring.session;

import io.minidote.base.Bytes;
import io.minidote.spring.store.Store;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.expression.EvaluationException;
import org.springframework.session.PrincipalNameIndexResolver;

/// The ids of the sessions of each user. Each instance derives this index from the sessions, so it
/// can't differ from them after a merge, and needs no stored form. It begins with the first search.
final class UserIndex {

    /// @param source a hash of the attributes that name the user
    private record Indexed(long source, @Nullable String user) {}

    private final Store store;
    private final WebSession.Parts parts;
    private final SessionChanges changes;
    private final PrincipalNameIndexResolver<WebSession> resolver =
            new PrincipalNameIndexResolver<>();
    private final Map<String, Indexed> sessions = new HashMap<>();
    private final Map<String, Set<String>> byUser = new HashMap<>();
    private volatile boolean isUsed;

    UserIndex(Store store, WebSession.Parts parts) {
        this.store = store;
        this.parts = parts;
        changes = new SessionChanges(store, () -> {});
    }

    /// Includes all sessions that are visible now, and perhaps expired ones.
    Set<String> find(String user) {
        isUsed = true;
        store.awaitWatchers();
        synchronized (this) {
            catchUp();
            return Set.copyOf(byUser.getOrDefault(user, Set.of()));
        }
    }

    /// Keeps the unhandled changes few.
    void tend() {
        if (isUsed) {
            catchUp();
        }
    }

    private synchronized void catchUp() {
        var ids = changes.take(sessions::keySet);
        try {
            ids.forEach(this::index);
        } catch (RuntimeException failed) {
            changes.loseTrack();
            throw failed;
        }
    }

    private void index(String id) {
        var stored = new StoredSession(id, store.db().read(StoredSession.key(id)));
        var source = 0L;
        for (var name : StoredSession.OF_USER) {
            source = stored.attribute(name).orElse(Bytes.EMPTY).hash(source);
        }
        var known = sessions.get(id);
        if (known != null && known.source() == source && stored.exists()) {
            return;
        }
        var user = stored.exists() ? user(stored) : null;
        sessions.remove(id);
        if (known != null && known.user() != null) {
            byUser.computeIfPresent(
                    known.user(), (_, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
        }
        if (stored.exists()) {
            sessions.put(id, new Indexed(source, user));
        }
        if (user != null) {
            byUser.computeIfAbsent(user, _ -> new HashSet<>()).add(id);
        }
    }

    private @Nullable String user(StoredSession stored) {
        try {
            return resolver.resolveIndexValueFor(new WebSession(parts, stored));
        } catch (ClassCastException | EvaluationException noName) {
            return null; // one odd session must not fail the searches for all users
        }
    }

    void close() {
        changes.close();
    }
}
