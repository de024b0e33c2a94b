package io.minidote.spring.session;

import io.minidote.crdt.RecursiveResetMap;
import io.minidote.spring.store.Store;
import io.minidote.spring.values.StoredValues;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;

/// One request's copy of a session, with a record of its changes. The threads of an asynchronous
/// request may share it.
final class WebSession implements Session {

    /// The parts that all sessions of a repository share.
    record Parts(Store store, StoredValues values, SessionIdGenerator ids, Observer observer) {}

    /// Learns of the changes that the program makes.
    interface Observer {
        void idChanged(WebSession session, String formerId);

        void attributeChanged(
                WebSession session, String name, @Nullable Object previous, @Nullable Object value);
    }

    private final Parts parts;
    private final Instant created;
    private volatile String id;
    private volatile Instant accessed;
    private volatile Duration timeout;

    /// The id under which the session is stored; null for a new session.
    volatile @Nullable String storedId;

    // These three belong to the session's lock.
    final SessionAttributes attributes;
    boolean hasNewTimeout;
    boolean hasNewAccess;

    /// A new session.
    WebSession(Parts parts, Duration timeout) {
        this.parts = parts;
        this.timeout = timeout;
        id = parts.ids().generate();
        created = parts.store().now();
        accessed = created;
        attributes =
                new SessionAttributes(
                        parts.values(), new StoredSession(id, RecursiveResetMap.TYPE.empty()));
        hasNewTimeout = true;
    }

    WebSession(Parts parts, StoredSession stored) {
        this.parts = parts;
        id = stored.id();
        storedId = stored.id();
        created = stored.created();
        accessed = stored.accessed();
        timeout = stored.timeout();
        attributes = new SessionAttributes(parts.values(), stored);
    }

    /// As in a servlet container, a timeout of 0 is none.
    Instant end() {
        return timeout.isPositive() ? accessed.plus(timeout) : Instant.MAX;
    }

    @Override
    public String getId() {
        return id;
    }

    @Override
    public String changeSessionId() {
        var next = parts.ids().generate();
        String former;
        synchronized (this) {
            former = id;
            id = next;
        }
        parts.observer().idChanged(this, former);
        return next;
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Spring's signature
    public synchronized <T> @Nullable T getAttribute(String name) {
        return (T) attributes.get(name);
    }

    @Override
    public synchronized Set<String> getAttributeNames() {
        return attributes.names();
    }

    @Override
    public void setAttribute(String name, @Nullable Object value) {
        Object previous;
        synchronized (this) {
            previous = attributes.set(name, value);
        }
        parts.observer().attributeChanged(this, name, previous, value);
    }

    @Override
    public void removeAttribute(String name) {
        setAttribute(name, null);
    }

    @Override
    public Instant getCreationTime() {
        return created;
    }

    /// Spring passes the time of the machine.
    @Override
    public synchronized void setLastAccessedTime(Instant time) {
        accessed = parts.store().fromMachine(time);
        hasNewAccess = true;
    }

    @Override
    public Instant getLastAccessedTime() {
        return accessed;
    }

    @Override
    public synchronized void setMaxInactiveInterval(Duration interval) {
        timeout = interval;
        hasNewTimeout = true;
    }

    @Override
    public Duration getMaxInactiveInterval() {
        return timeout;
    }

    @Override
    public boolean isExpired() {
        return !parts.store().now().isBefore(end());
    }
}
