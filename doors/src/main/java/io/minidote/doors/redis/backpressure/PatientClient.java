package io.minidote.doors.redis.backpressure;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.near.NearGroup;
import io.minidote.replica.Batch;
import io.minidote.replica.ClientCallback;
import io.minidote.replica.Intent;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import io.minidote.replica.Watched;
import io.minidote.replica.Watcher;
import io.minidote.scope.EdgeScope;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import io.minidote.state.View;
import io.netty.channel.Channel;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The requests of one connection to the replica. If the replica's queue is full, a request waits
/// here and is tried again, and later ones wait behind it: the connection slows down, and nothing
/// is refused. Runs on the connection's event loop.
public final class PatientClient {

    private static final Logger LOG = LoggerFactory.getLogger(PatientClient.class);

    /// The interval at which the first request in the line is tried again.
    private static final long EVERY_MICROS = 1_000;

    /// The unanswered requests that a connection may have while the queue is crowded. A batch
    /// counts once.
    private static final int SHARE = 2;

    private interface Question {
        void ask(Consumer<Response> answer);
    }

    private record Unsent(Question question, Consumer<Response> answer) {}

    /// Ends the wait of a blocked request, also if the replica accepts it only later.
    private static final class GiveUp implements Runnable {
        private Runnable inner = () -> {};
        private boolean wanted;

        void is(Runnable asked) {
            inner = asked;
            if (wanted) {
                asked.run();
            }
        }

        @Override
        public void run() {
            wanted = true;
            inner.run();
        }
    }

    private final ReplicaAccess replica;
    private final NearGroup near;
    private final WaitingLine line;
    private final Channel channel;
    private final Runnable goOn;
    private final Deque<Unsent> unsent = new ArrayDeque<>();
    private final AtomicInteger unanswered = new AtomicInteger();
    private boolean left;

    /// See [#awaitAllCopies].
    private volatile boolean needsAllCopies;

    /// Whether a retry is scheduled.
    private boolean retries;

    /// @param goOn continues the connection after a retry
    public PatientClient(
            ReplicaAccess replica,
            NearGroup near,
            WaitingLine line,
            Channel channel,
            Runnable goOn) {
        this.replica = replica;
        this.near = near;
        this.line = line;
        this.channel = channel;
        this.goOn = goOn;
    }

    /// Whether a request waits for room, and all later ones with it.
    public boolean isWaiting() {
        return !unsent.isEmpty();
    }

    /// Drops the requests that the replica has not accepted.
    public void leave() {
        left = true;
        unsent.clear();
        line.leave(this);
        end();
    }

    /// Keeps the accepted requests ahead of those of the client's next connection. From any thread.
    public void end() {
        if (unanswered.get() > 0) {
            replica.endClient(channel);
        }
    }

    /// Lets the replies to writes wait for all near hubs, until one leaves no request unanswered.
    /// For a request that is running, on any thread.
    public void awaitAllCopies() {
        needsAllCopies = true;
    }

    private void ask(Consumer<Response> answer, Question question) {
        var next = new Unsent(question, answer);
        if (!unsent.isEmpty()) {
            unsent.add(next);
        } else if (!maySend() || !isTaken(next)) {
            unsent.add(next);
            joinLine();
        }
    }

    private void send() {
        while (!unsent.isEmpty() && maySend()) {
            if (!isTaken(unsent.getFirst())) {
                break;
            }
            unsent.removeFirst();
        }
        if (!unsent.isEmpty()) {
            joinLine();
        }
    }

    private boolean maySend() {
        return line.admits(this) && !hasItsShare();
    }

    private boolean hasItsShare() {
        return unanswered.get() >= SHARE && replica.isCrowded();
    }

    private void joinLine() {
        if (hasItsShare()) { // in the line it would stop all other connections
            line.leave(this);
            retryLater();
            return;
        }
        line.join(this);
        if (line.isFirst(this)) {
            retryLater();
        }
    }

    /// A full queue refuses on this thread, before the call returns.
    private boolean isTaken(Unsent next) {
        var refused = new boolean[1];
        Consumer<Response> answer =
                response -> {
                    unanswered.decrementAndGet();
                    if (response instanceof Response.Busy busy && busy.isQueueFull()) {
                        refused[0] = true;
                    } else {
                        answerAfterCopy(
                                response,
                                needsAllCopies
                                        ? afterAllCopies(response, next.answer())
                                        : next.answer());
                    }
                };
        unanswered.incrementAndGet();
        next.question().ask(new ClientCallback(channel, answer));
        return !refused[0];
    }

    /// A primary answers a write when a follower has it. From any thread.
    private void answerAfterCopy(Response response, Consumer<Response> answer) {
        var clock = near.awaitsCopies() ? written(response) : null;
        if (clock == null) {
            answer.accept(response);
        } else {
            near.afterCopy(
                    clock,
                    isConfirmed ->
                            answer.accept(
                                    isConfirmed
                                            ? response
                                            : new Response.Unknown(
                                                    "this node is no longer the primary")));
        }
    }

    private Consumer<Response> afterAllCopies(Response response, Consumer<Response> answer) {
        var clock = written(response);
        if (clock == null) {
            return answer;
        }
        if (unanswered.get() == 0) {
            needsAllCopies = false;
        }
        return result -> near.afterAllCopies(clock, () -> answer.accept(result));
    }

    private static @Nullable VectorClock written(Response response) {
        return switch (response) {
            case Response.Updated updated -> updated.clock();
            case Response.UpdatedEach each -> each.clock();
            default -> null;
        };
    }

    private void retryLater() {
        if (!retries) {
            retries = true;
            var _ =
                    channel.eventLoop()
                            .schedule(
                                    () -> {
                                        retries = false;
                                        tryAgain();
                                    },
                                    EVERY_MICROS,
                                    TimeUnit.MICROSECONDS);
        }
    }

    /// This connection is now the first in the line. From any thread.
    void retry() {
        try {
            channel.eventLoop().execute(this::tryAgain);
        } catch (RejectedExecutionException closed) {
            LOG.debug("the door has closed before a retry");
        }
    }

    /// Sends as many requests as the replica accepts, then leaves the line to the next connection.
    private void tryAgain() {
        if (!left) {
            send();
            replica.flush();
            goOn.run();
        }
        if (unsent.isEmpty()) {
            line.leave(this);
        }
    }

    public View view() {
        return replica.view();
    }

    public EdgeScope scope() {
        return replica.scope();
    }

    public void flush() {
        replica.flush();
    }

    public void await(VectorClock atLeast, Instant deadline, Consumer<Response> answer) {
        ask(answer, heard -> replica.await(atLeast, deadline, heard));
    }

    public void earlier(
            PointInTime then, Scope scope, Instant deadline, Consumer<Response> answer) {
        ask(answer, heard -> replica.earlier(then, scope, deadline, heard));
    }

    public void update(
            VectorClock atLeast, Instant deadline, Intent intent, Consumer<Response> answer) {
        ask(answer, heard -> replica.update(atLeast, deadline, intent, heard));
    }

    public void updateEach(
            VectorClock atLeast, Instant deadline, Batch batch, Consumer<Response> answer) {
        ask(answer, heard -> replica.updateEach(atLeast, deadline, batch, heard));
    }

    public void strong(
            VectorClock atLeast,
            Instant deadline,
            List<Bytes> commands,
            Consumer<Response> answer) {
        ask(answer, heard -> replica.strong(atLeast, deadline, commands, heard));
    }

    public void newest(Consumer<Response> answer) {
        ask(answer, replica::newest);
    }

    public Runnable expect(
            VectorClock atLeast, Instant deadline, Intent intent, Consumer<Response> answer) {
        var giveUp = new GiveUp();
        ask(answer, heard -> giveUp.is(replica.expect(atLeast, deadline, intent, heard)));
        return giveUp;
    }

    public void open(VectorClock atLeast, Instant deadline, Consumer<Response> answer) {
        ask(answer, heard -> replica.open(atLeast, deadline, heard));
    }

    public void commit(
            long transaction,
            List<Key<?, ?, ?>> unchanged,
            Intent intent,
            Consumer<Response> answer) {
        ask(answer, heard -> replica.commit(transaction, unchanged, intent, heard));
    }

    public void watch(
            List<Watched> what,
            VectorClock atLeast,
            Instant deadline,
            Watcher watcher,
            Consumer<Response> answer) {
        ask(answer, heard -> replica.watch(what, atLeast, deadline, watcher, heard));
    }

    public void acknowledged(
            VectorClock clock, int members, Instant deadline, Consumer<Response> answer) {
        ask(answer, heard -> replica.acknowledged(clock, members, deadline, heard));
    }
}
