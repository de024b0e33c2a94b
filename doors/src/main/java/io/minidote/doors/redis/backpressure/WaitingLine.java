package io.minidote.doors.redis.backpressure;

import java.util.ArrayDeque;
import java.util.Deque;

/// The clients whose next request does not fit into the replica's queue, in order of arrival.
///
/// While any client waits, no other one may send requests. Otherwise small updates would always
/// find room before a large one. From any thread.
public final class WaitingLine {

    private final Deque<PatientClient> waiting = new ArrayDeque<>();

    /// Read on each request, without the lock.
    private volatile boolean empty = true;

    public boolean hasClients() {
        return !empty;
    }

    /// Whether a client may send a request now.
    boolean admits(PatientClient client) {
        return empty || isFirst(client);
    }

    synchronized boolean isFirst(PatientClient client) {
        return waiting.peek() == client;
    }

    synchronized void join(PatientClient client) {
        if (!waiting.contains(client)) {
            waiting.add(client);
            empty = false;
        }
    }

    void leave(PatientClient client) {
        if (!empty) {
            next(client);
        }
    }

    private synchronized void next(PatientClient client) {
        var wasFirst = waiting.peek() == client;
        waiting.remove(client);
        empty = waiting.isEmpty();
        if (wasFirst && !empty) {
            waiting.getFirst().retry();
        }
    }
}
