package io.minidote.node;

import io.minidote.memory.MemoryGuard;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Response;
import io.minidote.turn.PendingCall;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Puts the requests of clients into the mailbox, or answers with the reason why not.
final class RequestQueue {

    static final String LOADING = "reading the data directory";

    private static final long LOOK_AGAIN_NANOS = 10_000_000;

    private RequestQueue() {}

    /// Whether three quarters of `limit.queue` or of `limit.queue-bytes` are taken.
    static boolean isCrowded(@Nullable NodeRuntime here) {
        if (here == null) {
            return false;
        }
        var unanswered = here.loop.gateway().unanswered();
        return unanswered.held() > unanswered.limit() / 4 * 3 || here.mailbox.isCrowded();
    }

    /// Queues an update, whose bytes count until it is answered.
    static void update(
            @Nullable NodeRuntime here,
            PendingCall call,
            Consumer<Response> answer,
            Input.Request request) {
        if (here == null) {
            answer.accept(new Response.Loading(LOADING));
            return;
        }
        if (here.awaitsShards()) {
            answer.accept(new Response.Loading(here.shard.orElseThrow().progress()));
            return;
        }
        if (call.bytes() >= MemoryGuard.LARGE
                && !here.memory.announce(call.bytes(), System.nanoTime())) {
            var data = here.view().objects().weight();
            answer.accept(new Response.OutOfMemory(data, data));
            return;
        }
        if (here.memory.isPaused() && !here.memory.isMerging() && !awaitMemory(here)) {
            refuse(here, answer, withoutMemory(here.memory));
            return;
        }
        var unanswered = here.loop.gateway().unanswered();
        if (!here.memory.admitsClient(unanswered.held())) {
            refuse(
                    here,
                    answer,
                    new Response.Busy(
                            Setting.LIMIT_QUEUE_BYTES.key(),
                            "%d bytes of updates already wait, and the heap has no room for more"
                                    .formatted(unanswered.held())));
        } else if (!unanswered.take(call.bytes())) {
            refuse(
                    here,
                    answer,
                    new Response.Busy(
                            Setting.LIMIT_QUEUE_BYTES.key(),
                            "%d bytes of updates already wait, and with %d more it would be more than %d"
                                    .formatted(
                                            unanswered.held(), call.bytes(), unanswered.limit())));
        } else if (!offer(here, answer, request)) {
            unanswered.giveBack(call.bytes());
        }
    }

    /// The virtual thread of an HTTP request can wait here. An event loop must ask again.
    ///
    /// @return whether the pause is over
    private static boolean awaitMemory(NodeRuntime here) {
        var thread = Thread.currentThread();
        while (here.memory.isPaused()) {
            if (!thread.isVirtual()
                    || thread.isInterrupted()
                    || here.isClosing()
                    || here.memory.isOverdue(System.nanoTime())) {
                return false;
            }
            LockSupport.parkNanos(LOOK_AGAIN_NANOS);
        }
        return true;
    }

    private static Response.Busy withoutMemory(MemoryGuard memory) {
        return memory.isOverdue(System.nanoTime())
                ? new Response.Busy(
                        Setting.LIMIT_OLD_VERSIONS.key(),
                        "a snapshot, backup, transaction or state transfer keeps all free memory; raise memory.total")
                : new Response.Busy(Setting.MEMORY_TOTAL.key(), "updates wait for memory");
    }

    /// Queues another request, and wakes the loop.
    static void ask(
            @Nullable NodeRuntime here,
            Consumer<Response> answer,
            Function<CallId, Input.Request> request) {
        if (here == null) {
            answer.accept(new Response.Loading(LOADING));
            return;
        }
        var _ = offer(here, answer, request.apply(new PendingCall(answer)));
        here.mailbox.nudge();
    }

    /// @return whether the mailbox has accepted it; if not, it is answered
    private static boolean offer(
            NodeRuntime here, Consumer<Response> answer, Input.Request request) {
        if (here.memory.isMerging() && here.serving() instanceof Serving.NotYet(var progress)) {
            answer.accept(
                    here.loop
                            .status()
                            .filter(_ -> request instanceof Input.Inspect)
                            .<Response>map(Response.Inspected::new)
                            .orElse(new Response.Loading(progress)));
            return false;
        }
        var refusal = here.readiness.refusal();
        if (refusal.isPresent() && request instanceof Input.SessionRequest) {
            answer.accept(new Response.Loading(refusal.get()));
            return false;
        }
        switch (here.mailbox.offer(request)) {
            case TAKEN -> {
                return true;
            }
            case FULL ->
                    refuse(
                            here,
                            answer,
                            new Response.Busy(
                                    Setting.LIMIT_QUEUE.key(),
                                    here.configuration.get(Setting.LIMIT_QUEUE)
                                            + " requests already wait"));
            case CLOSED ->
                    answer.accept(
                            new Response.Stopped(
                                    here.loop
                                            .failure()
                                            .map(why -> "the node has stopped: " + why.getMessage())
                                            .orElse("the node has stopped")));
        }
        return false;
    }

    private static void refuse(NodeRuntime here, Consumer<Response> answer, Response.Busy busy) {
        here.loop.gateway().refusals().note(busy);
        answer.accept(busy);
    }
}
