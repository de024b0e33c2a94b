package io.minidote.spring.session;

import io.minidote.spring.store.Store;
import io.minidote.state.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/// Reports the beginning, each new id and the end of every session once at this instance.
///
/// A change at this instance is reported on its request's thread, as in a servlet container. One
/// thread follows the stored sessions, and reports expiries and the changes of other instances.
final class SessionEvents implements WebSession.Observer {

    /// A session whose beginning needs no further report.
    private static final class Known {
        Instant end = Instant.MAX;

        /// The session of a running request, until it is saved under this id.
        @Nullable WebSession unsaved;

        /// Whether its end needs no report, because it has one or has got another id.
        boolean isReported;

        boolean isRevocable;

        /// The access that this instance saved last.
        long accessedHere;
    }

    private final Store store;
    private final SessionListeners listeners;
    private final Function<StoredSession, WebSession> opening;
    private final SessionChanges changes;

    /// Belongs to this object's lock, which is never held while a listener runs.
    private final Map<String, Known> known = new HashMap<>();

    // These belong to the following thread.
    private final Set<String> due = new HashSet<>();
    private boolean hasFollowed;

    /// Earlier moments, which have the attributes of deleted sessions: that of the latest round,
    /// and those of the last two seconds.
    private View lastRound = View.EMPTY;

    private View lastTick = View.EMPTY;
    private View tickBefore = View.EMPTY;

    SessionEvents(
            Store store,
            SessionListeners listeners,
            Function<StoredSession, WebSession> opening,
            SessionChanges changes) {
        this.store = store;
        this.listeners = listeners;
        this.opening = opening;
        this.changes = changes;
    }

    // --- changes at this instance

    void created(WebSession session) {
        expect(session);
        listeners.publish(new SessionCreatedEvent(this, session));
    }

    @Override
    public void idChanged(WebSession session, String formerId) {
        synchronized (this) {
            if (formerId.equals(session.storedId)) {
                markReported(formerId, true);
            } else {
                known.remove(formerId);
            }
            expect(session);
        }
        listeners.idChanged(session, formerId);
    }

    @Override
    public void attributeChanged(
            WebSession session, String name, @Nullable Object previous, @Nullable Object value) {
        listeners.attributeChanged(session, name, previous, value);
    }

    private synchronized void expect(WebSession session) {
        var entry = new Known();
        entry.unsaved = session;
        entry.end = session.end();
        known.put(session.getId(), entry);
    }

    /// The following thread checks a new id, which a logout may have kept from being stored.
    synchronized void saved(WebSession session) {
        var entry = known.get(session.getId());
        if (entry != null) {
            entry.accessedHere = session.getLastAccessedTime().toEpochMilli();
            if (entry.unsaved != null) {
                entry.unsaved = null;
                entry.end = Instant.MIN;
            }
        }
    }

    synchronized Optional<WebSession> unsaved(String id) {
        return Optional.ofNullable(known.get(id)).map(entry -> entry.unsaved);
    }

    /// Deletes a session, and reports that unless another thread does.
    void delete(WebSession session, Runnable deletion) {
        var id = session.getId();
        var reports = markReported(id, true);
        try {
            deletion.run();
        } catch (RuntimeException failed) {
            markReported(id, !reports);
            throw failed;
        }
        synchronized (this) {
            known.remove(id);
        }
        if (reports) {
            listeners.publish(new SessionDeletedEvent(this, session));
            listeners.unbind(session);
        }
    }

    /// @return whether that is a change
    private synchronized boolean markReported(String id, boolean isReported) {
        var entry =
                known.computeIfAbsent(
                        id,
                        _ -> {
                            var unseen = new Known();
                            unseen.end = Instant.MIN;
                            return unseen;
                        });
        var before = entry.isReported;
        entry.isReported = isReported;
        return before != isReported;
    }

    // --- following

    /// Notes the sessions that may have ended without a change. Called each second.
    void tick() {
        var now = store.now();
        synchronized (this) {
            known.forEach((id, entry) -> {
                if (entry.isRevocable || !now.isBefore(entry.end)) {
                    due.add(id);
                }
            });
        }
        tickBefore = lastTick;
        lastTick = store.view();
    }

    /// Reports the changes so far.
    void follow() {
        try {
            var ids = takeChanges();
            var begin = store.view();
            var ended = look(ids);
            hasFollowed = true;
            if (!ended.isEmpty()) {
                // An id also ends when its session gets another. The new one has to come first.
                store.awaitWatchers();
                due.addAll(look(takeChanges())); // their changes have asked for another round
                ended.forEach(this::end);
            }
            lastRound = begin;
        } catch (RuntimeException failed) {
            changes.loseTrack();
            throw failed;
        }
    }

    private Set<String> takeChanges() {
        var ids = changes.take(this::ids);
        ids.addAll(due);
        due.clear();
        return ids;
    }

    private synchronized Collection<String> ids() {
        return List.copyOf(known.keySet());
    }

    /// @return the sessions that are not alive
    private List<String> look(Set<String> ids) {
        var ended = new ArrayList<String>();
        for (var id : ids) {
            lookAt(id).ifPresentOrElse(Runnable::run, () -> ended.add(id));
        }
        return ended;
    }

    /// @return the report of a living session
    private synchronized Optional<Runnable> lookAt(String id) {
        var view = store.view();
        var stored = StoredSession.in(view, id);
        if (!isAlive(stored, view)) {
            return Optional.empty();
        }
        var isNew = !known.containsKey(id);
        var entry = known.computeIfAbsent(id, _ -> new Known());
        entry.end = stored.end();
        entry.isRevocable = !stored.revocations().isEmpty();
        if (!isNew || !hasFollowed) {
            return Optional.of(() -> {});
        }
        var former = stored.formerId().filter(known::containsKey);
        if (former.isPresent() && markReported(former.get(), true)) {
            return Optional.of(() -> listeners.idChanged(opening.apply(stored), former.get()));
        }
        return Optional.of(
                () -> listeners.publish(new SessionCreatedEvent(this, opening.apply(stored))));
    }

    private boolean isAlive(StoredSession stored, View view) {
        return stored.exists() && !stored.isExpiredAt(store.now()) && !stored.isRevokedIn(view);
    }

    private void end(String id) {
        Known entry;
        StoredSession stored;
        boolean isRevoked;
        synchronized (this) {
            var view = store.view();
            stored = StoredSession.in(view, id);
            isRevoked = stored.isRevokedIn(view);
            entry = known.get(id);
            if (!store.serves()
                    || isAlive(stored, view)
                    || entry != null && entry.unsaved != null && !entry.unsaved.isExpired()) {
                return;
            }
            known.remove(id);
        }
        if (entry != null && !entry.isReported) {
            report(entry, stored, isRevoked);
        }
        if (isRevoked) { // the revocation itself expires
            store.update(List.of(stored.deletion()));
        }
    }

    /// Only the instance of the last request unbinds the attributes of an expired session.
    private void report(Known entry, StoredSession stored, boolean isRevoked) {
        var unsaved = entry.unsaved;
        var session = unsaved == null ? opening.apply(lastState(stored)) : unsaved;
        if (unsaved == null && (isRevoked || !stored.exists())) {
            listeners.publish(new SessionDeletedEvent(this, session));
            return;
        }
        listeners.publish(new SessionExpiredEvent(this, session));
        if (entry.accessedHere == stored.accessed().toEpochMilli()) {
            listeners.unbind(session);
        }
    }

    private StoredSession lastState(StoredSession stored) {
        return stored.exists()
                ? stored
                : Stream.of(lastRound, lastTick, tickBefore)
                        .map(view -> StoredSession.in(view, stored.id()))
                        .filter(StoredSession::exists)
                        .findFirst()
                        .orElse(stored);
    }
}
