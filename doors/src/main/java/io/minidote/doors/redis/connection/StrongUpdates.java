package io.minidote.doors.redis.connection;

import io.minidote.clock.VectorClock;
import io.minidote.doors.redis.backpressure.PatientClient;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ClientSession;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.doors.redis.strong.Asker;
import io.minidote.doors.redis.strong.Forwarded;
import io.minidote.doors.redis.strong.StrongPipeline;
import io.minidote.doors.redis.strong.StrongWait;
import io.minidote.replica.Batch;
import io.minidote.replica.Intent;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// The updates of one client while some keys are strong. Runs on the connection's event loop.
final class StrongUpdates implements Asker {

    private record Single(Intent intent) implements Batch {
        @Override
        public int size() {
            return 1;
        }

        @Override
        public boolean isBrief() {
            return intent.facts().isBrief();
        }

        @Override
        public long bytes() {
            return intent.facts().bytes();
        }

        @Override
        public Intent intent(int index) {
            return intent;
        }
    }

    private final Client client;
    private final ClientSession session;
    private final Runnable flush;
    private final StrongPipeline pipeline = new StrongPipeline(this);

    StrongUpdates(Client client, ClientSession session, Runnable flush) {
        this.client = client;
        this.session = session;
        this.flush = flush;
    }

    /// Whether no update waits for a strong one.
    boolean isIdle() {
        return pipeline.isIdle();
    }

    /// Takes a batch, unless it can go to the writer as it is.
    boolean offer(UpdateBatch batch) {
        var isTaken =
                pipeline.offer(
                        batch, batch.calls(), sender(batch.protocol(), Optional.empty()), batch);
        if (isTaken) {
            batch.begin();
        }
        return isTaken;
    }

    /// The same for one update.
    ///
    /// @param calls its call, if it has one
    boolean offer(List<WriterCall> calls, Intent intent, Consumer<Response> answer) {
        return pipeline.offer(
                new Single(intent),
                calls,
                sender(client.replyMode().protocol(), intent.facts().request()),
                response -> {
                    var each = (Response.UpdatedEach) response;
                    var result = each.results().getFirst();
                    answer.accept(
                            result instanceof Response failure
                                    ? failure
                                    : new Response.Updated(each.clock(), result));
                });
    }

    boolean isLocal(WriterCall call) {
        return call.placement(replica().view().strong(), scripts(), false).isLocal();
    }

    /// Begins a blocking command on strong keys.
    ///
    /// @return ends the wait
    Runnable block(CommandCall call, Intent intent, Consumer<Response> answer) {
        var limit = call.longestWait();
        if (limit.isEmpty() && offer(List.of(call), intent, answer)) {
            return () -> {};
        }
        var sender = sender(client.replyMode().protocol(), intent.facts().request());
        return new StrongWait(
                        this,
                        call,
                        intent,
                        sender,
                        limit.orElse(Duration.ZERO),
                        call::isHeld,
                        answer)
                .begin();
    }

    private Forwarded.Sender sender(int protocol, Optional<NamedRequest> id) {
        return new Forwarded.Sender(
                client.login().name(), Math.max(protocol, RespWriter.RESP2), id);
    }

    @Override
    public PatientClient replica() {
        return client.replica();
    }

    @Override
    public void flush() {
        flush.run();
    }

    @Override
    public VectorClock seen() {
        return session.seen();
    }

    @Override
    public Instant deadline() {
        return client.door().deadlines().of(System.nanoTime());
    }

    @Override
    public boolean hasLeft() {
        return client.hasLeft();
    }

    @Override
    public void later(Duration delay, Runnable task) {
        Runnable guarded =
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException | OutOfMemoryError broken) {
                        client.fail(broken);
                    }
                };
        try {
            if (delay.isZero()) {
                client.connected().thread().execute(guarded);
            } else {
                var _ = client.later(delay, guarded);
            }
        } catch (RejectedExecutionException _) {
            // The door has closed, and the connection with it.
        }
    }
}
