package io.minidote.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.session.MapSession;
import org.springframework.session.Session;

/// One request's copy of a session, with a record of its changes. The threads of an asynchronous
/// request may share it.
final class WebSession implements Session {

    private final MapSession content;

    /// The id under which the session is stored; null for a new session.
    @Nullable String storedId;

    final Set<String> changedAttributes = new HashSet<>();
    boolean hasNewTimeout;
    boolean hasNewAccess;

    WebSession(MapSession content, @Nullable String storedId) {
        this.content = content;
        this.storedId = storedId;
    }

    boolean isChanged() {
        return hasNewAccess || hasNewContent();
    }

    boolean hasNewContent() {
        return !getId().equals(storedId) || hasNewTimeout || !changedAttributes.isEmpty();
    }

    void markSaved() {
        storedId = getId();
        changedAttributes.clear();
        hasNewTimeout = false;
        hasNewAccess = false;
    }

    @Override
    public synchronized String getId() {
        return content.getId();
    }

    @Override
    public synchronized String changeSessionId() {
        return content.changeSessionId();
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // Spring's signature
    public synchronized <T> @Nullable T getAttribute(String name) {
        return content.getAttribute(name);
    }

    @Override
    public synchronized Set<String> getAttributeNames() {
        return content.getAttributeNames();
    }

    @Override
    public synchronized void setAttribute(String name, @Nullable Object value) {
        content.setAttribute(name, value);
        changedAttributes.add(name);
    }

    @Override
    public synchronized void removeAttribute(String name) {
        if (content.getAttribute(name) != null) {
            content.removeAttribute(name);
            changedAttributes.add(name);
        }
    }

    @Override
    public synchronized Instant getCreationTime() {
        return content.getCreationTime();
    }

    @Override
    public synchronized void setLastAccessedTime(Instant time) {
        content.setLastAccessedTime(time);
        hasNewAccess = true;
    }

    @Override
    public synchronized Instant getLastAccessedTime() {
        return content.getLastAccessedTime();
    }

    @Override
    public synchronized void setMaxInactiveInterval(Duration timeout) {
        content.setMaxInactiveInterval(timeout);
        hasNewTimeout = true;
    }

    @Override
    public synchronized Duration getMaxInactiveInterval() {
        return content.getMaxInactiveInterval();
    }

    @Override
    public synchronized boolean isExpired() {
        return content.isExpired();
    }
}
