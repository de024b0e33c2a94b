package io.minidote.doors.redis.strong;

import io.minidote.clock.VectorClock;
import io.minidote.doors.redis.backpressure.PatientClient;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.replica.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/// The connection of a client, as its strong requests need it.
public interface Asker {

    PatientClient replica();

    /// Starts the queued requests at the end of the event loop's round.
    void flush();

    /// The clock of the session.
    VectorClock seen();

    /// The deadline of a request that begins now.
    Instant deadline();

    boolean hasLeft();

    /// Runs a task on the connection's event loop, unless the door has closed. From any thread.
    void later(Duration delay, Runnable task);

    /// A callback for the replica that continues on the connection's event loop.
    default Consumer<Response> onLoop(Consumer<Response> then) {
        return response -> later(Duration.ZERO, () -> then.accept(response));
    }

    /// The published view, for look-ups of scripts.
    default ReadContext scripts() {
        return ReadContext.of(replica().view(), Instant::now);
    }
}
