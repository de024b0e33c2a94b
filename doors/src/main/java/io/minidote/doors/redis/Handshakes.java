package io.minidote.doors.redis;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/// The TLS handshakes that wait at one event loop. It begins a few at a time, and reads its sockets
/// in between. So connected clients are served, begun handshakes end, and clients that have left
/// cost nothing.
final class Handshakes {

    /// The least time for new handshakes between two reads of the sockets.
    static final Duration SLICE = Duration.ofMillis(2);

    /// Up to this time, handshakes get as much as the reads before them took. Otherwise a slow
    /// machine would do little but accept and close the connections of a crowd.
    private static final Duration LONGEST_SLICE = Duration.ofMillis(50);

    /// When the oldest has waited this long, the newest comes first. Otherwise each client of a
    /// crowd would get its turn just before it gives up.
    static final Duration CROWDED = Duration.ofMillis(200);

    private final Executor afterReads;
    private final LongSupplier nanos;

    /// With the time of their arrival.
    private final SequencedMap<Runnable, Long> waiting = new LinkedHashMap<>();

    private boolean isScheduled;
    private long scheduledAt;

    /// @param afterReads runs a task when the event loop has read its sockets again
    Handshakes(Executor afterReads, LongSupplier nanos) {
        this.afterReads = afterReads;
        this.nanos = nanos;
    }

    void add(Runnable handshake) {
        waiting.put(handshake, nanos.getAsLong());
        schedule();
    }

    void remove(Runnable handshake) {
        waiting.remove(handshake);
    }

    private void schedule() {
        if (!isScheduled && !waiting.isEmpty()) {
            isScheduled = true;
            scheduledAt = nanos.getAsLong();
            afterReads.execute(this::beginSome);
        }
    }

    private void beginSome() {
        var began = nanos.getAsLong();
        var slice = Math.clamp(began - scheduledAt, SLICE.toNanos(), LONGEST_SLICE.toNanos());
        for (var now = began; !waiting.isEmpty() && now - began < slice; now = nanos.getAsLong()) {
            var isCrowded = now - waiting.firstEntry().getValue() > CROWDED.toNanos();
            (isCrowded ? waiting.pollLastEntry() : waiting.pollFirstEntry()).getKey().run();
        }
        isScheduled = false;
        schedule();
    }
}
