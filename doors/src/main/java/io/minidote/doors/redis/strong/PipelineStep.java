package io.minidote.doors.redis.strong;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Batch;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One update in a [StrongPipeline].
final class PipelineStep {

    /// Updates that are answered together.
    static final class Group {
        final Batch batch;
        private final Consumer<Response> answer;
        private final Object[] results;
        private VectorClock clock = VectorClock.EMPTY;
        private int open;

        Group(Batch batch, Consumer<Response> answer) {
            this.batch = batch;
            this.answer = answer;
            open = batch.size();
            results = new Object[open];
        }
    }

    final Group group;
    final Intent intent;
    final Forwarded.Sender sender;
    private final int index;
    private final @Nullable Forwardable call;

    Placement placement;

    /// Whether the writer has done everything that must precede its forwarding.
    boolean isPrepared;

    /// @param call null if it is always local
    PipelineStep(
            Group group,
            int index,
            @Nullable Forwardable call,
            Forwarded.Sender sender,
            Placement placement) {
        this.group = group;
        this.index = index;
        this.call = call;
        this.sender = sender;
        this.placement = placement;
        intent = group.batch.intent(index);
    }

    Forwardable call() {
        return Objects.requireNonNull(call, "a local update is not forwarded");
    }

    /// @param response that has the result, or has refused it
    void end(Response response, Object result) {
        if (response instanceof Response.UpdatedEach each) {
            group.clock = group.clock.join(each.clock());
        }
        group.results[index] = result;
        if (--group.open == 0) {
            group.answer.accept(new Response.UpdatedEach(group.clock, List.of(group.results)));
        }
    }
}
