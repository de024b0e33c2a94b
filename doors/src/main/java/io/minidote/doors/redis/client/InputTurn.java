package io.minidote.doors.redis.client;

import io.minidote.doors.redis.backpressure.LargeRequests;

/// The place of one connection among the [LargeRequests]. Runs on the connection's event loop.
public final class InputTurn {

    private final Client client;
    private final Incoming incoming;
    private final Runnable wakeup = this::wake;

    private boolean hasPlace;

    /// The number of requests that had begun when the connection took its place.
    private long begun;

    /// The steps of the request that have arrived.
    private long steps;

    private volatile boolean waits;

    public InputTurn(Client client, Incoming incoming) {
        this.client = client;
        this.incoming = incoming;
    }

    private void wake() {
        if (waits) {
            client.wake();
        }
    }

    /// Whether the connection may read from its socket.
    ///
    /// @param decodes whether its next request would begin if it were complete
    public boolean mayRead(boolean decodes) {
        var isLarge = decodes && incoming.incomplete() >= LargeRequests.BYTES;
        if (hasPlace && client.replica().isWaiting()) {
            client.door().largeRequests().awaitsNode(wakeup);
        } else if (!isLarge || begun != incoming.taken()) {
            leave();
        }
        if (!isLarge) {
            return true;
        }
        hasPlace = true;
        begun = incoming.taken();
        waits = true; // before the question, or a wake-up could be missed
        var before = steps;
        steps = incoming.incomplete() / LargeRequests.STEP;
        var isAdmitted = client.door().largeRequests().admits(wakeup, steps > before);
        waits = !isAdmitted;
        return isAdmitted;
    }

    public void leave() {
        if (hasPlace) {
            hasPlace = false;
            client.door().largeRequests().leave(wakeup, begun != incoming.taken());
        }
    }
}
