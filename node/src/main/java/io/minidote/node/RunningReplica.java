package io.minidote.node;

import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Function;

/// The replica of a started node, for the node's own work in the background.
interface RunningReplica {

    View view();

    /// Whether it has joined and may serve, as far as its own shard is concerned.
    boolean isComplete();

    Instant deadline(Duration patience);

    /// Queues a request that is no update of a client, and wakes the loop.
    void ask(Consumer<Response> answer, Function<CallId, Input.Request> request);
}
