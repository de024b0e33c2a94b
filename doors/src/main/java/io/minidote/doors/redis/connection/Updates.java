package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ClientSession;
import io.minidote.doors.redis.client.Incoming;
import io.minidote.doors.redis.client.Pending;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.StoredReply;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The requests of one client to the writer.
///
/// Commands and transactions that follow each other travel in one [UpdateBatch]. A request travels
/// alone if it has a request id, if it blocks, or if later ones wait for its result. Runs on the
/// connection's event loop.
public final class Updates {

    private final Client client;
    private final Incoming incoming;
    private final ReplyQueue replyQueue;
    private final ClientSession session;

    /// Starts the queued updates once the event loop has read all connections of this round.
    private final Runnable flushUpdates;

    private final Consumer<UpdateBatch> send = this::send;

    /// The size of the latest batch that was sent.
    private int batchSize = 1;

    /// Ends the wait of a blocking command such as BLPOP; empty if none is blocked.
    private Optional<Runnable> giveUp = Optional.empty();

    /// The memory of that command.
    private long blockedBytes;

    /// Its reply if no element arrives.
    private Answer withoutElement = Answer.NO_ARRAY;

    /// Whether that command changes data, and whether it is put back if it gets no element.
    private boolean isBlockedWrite;

    private boolean isWithdrawn;

    private boolean wakesLater;

    /// Takes back the request that waits behind its checks; null if none does.
    private @Nullable Runnable withdrawal;

    private boolean isHeldWrite;

    /// Null while no key is strong.
    private @Nullable StrongUpdates strong;

    Updates(
            Client client,
            Incoming incoming,
            ReplyQueue replyQueue,
            ClientSession session,
            Runnable flushUpdates) {
        this.client = client;
        this.incoming = incoming;
        this.replyQueue = replyQueue;
        this.session = session;
        this.flushUpdates = flushUpdates;
    }

    private @Nullable StrongUpdates strong() {
        if (!client.replica().view().strong().isEmpty()) {
            if (strong == null) {
                strong = new StrongUpdates(client, session, flushUpdates);
            }
        } else if (strong != null && strong.isIdle()) {
            strong = null;
        }
        return strong;
    }

    /// Begins a write that has passed its checks, when no earlier one is at the leader or waits for
    /// it, and no pause or drain holds it.
    ///
    /// @param withdraw runs instead if the primary changes meanwhile
    void whenAllowed(Runnable begin, Runnable withdraw) {
        whenAllowed(true, client.door()::holdsWrites, begin, withdraw);
    }

    private void whenAllowed(
            boolean writes, BooleanSupplier isHeld, Runnable begin, Runnable withdraw) {
        replyQueue.sendBatch();
        withdrawal = withdraw;
        isHeldWrite = writes;
        replyQueue.hold(
                () -> isStrongIdle() && mayBegin(isHeld.getAsBoolean()),
                () -> {
                    withdrawal = null;
                    begin.run();
                });
    }

    /// Makes the current request the next one again.
    void putBack(Request request, Optional<StoredReply> kept) {
        putBack(StoredReply.words(kept, request));
    }

    private void putBack(Bytes[] words) {
        incoming.putBack(words);
        client.replyMode().again();
    }

    private boolean isStrongIdle() {
        return strong == null || strong.isIdle();
    }

    /// If a request is held, the connection is woken later.
    private boolean mayBegin(boolean isHeld) {
        if (isHeld && !wakesLater) {
            wakesLater = true;
            var _ =
                    client.later(
                            CommandCall.WHILE_HELD,
                            () -> {
                                wakesLater = false;
                                client.wake();
                            });
        }
        return !isHeld;
    }

    /// Returns whether the replica has received all begun writes.
    boolean handOver() {
        replyQueue.sendBatch();
        return !client.replica().isWaiting() && isStrongIdle();
    }

    // --- batches

    void add(WriterCall call) {
        add(call, call);
    }

    /// Adds a call to the batch that is being filled, or to a new one.
    ///
    /// @param intent the call, or an intent around it
    void add(WriterCall call, Intent intent) {
        var batch = filling();
        var protocol = client.replyMode().protocol();
        if (batch != null && batch.takes(protocol, call.bytes())) {
            replyQueue.addedToBatch();
        } else {
            batch = new UpdateBatch(client, session, replyQueue.unsent(), batchSize, send);
            replyQueue.addBatch(batch);
        }
        batch.add(call, call.onlyLooks() ? intent : own(intent));
    }

    /// Whether a command that may block should be tried in a batch, because later requests can
    /// travel with it.
    boolean triesInBatch() {
        return mayBlock()
                || !incoming.isEmpty()
                        && client.replyMode().protocol() != RespWriter.SILENCE
                        && strong() == null;
    }

    /// Whether the batch that is being filled has a command that may block. Only requests that can
    /// be put back may begin behind it.
    boolean mayBlock() {
        var batch = filling();
        return batch != null && batch.mayBlock();
    }

    private @Nullable UpdateBatch filling() {
        return (UpdateBatch) replyQueue.filling();
    }

    /// Whether that batch has room for a request.
    boolean hasRoom(long bytes) {
        var batch = filling();
        return batch != null && batch.takes(client.replyMode().protocol(), bytes);
    }

    /// Sends that batch. Called at the end of a round.
    void sendBatch() {
        replyQueue.sendBatch();
    }

    private void send(UpdateBatch batch) {
        batchSize = batch.size();
        var forwarding = batch.mayBlock() ? null : strong();
        if (forwarding != null && forwarding.offer(batch)) {
            return;
        }
        client.replica().updateEach(session.seen(), deadline(), batch, batch);
        flushUpdates.run();
        if (batch.mayBlock()) {
            replyQueue.hold(batch::isOver, () -> continueBehind(batch));
        }
    }

    /// If a command has stopped its batch, it now waits alone, and the requests behind it are put
    /// back.
    private void continueBehind(UpdateBatch batch) {
        var rest = batch.notRun();
        if (rest.isEmpty()) {
            return;
        }
        for (var later : rest.subList(1, rest.size()).reversed()) {
            incoming.putBack(later.words());
        }
        client.door().counters().commands.add(1L - rest.size());
        var blocked = rest.getFirst();
        blocked.leaveBatch();
        client.clientInfo().began(blocked.route().name());
        updateOrBlock(blocked, batch.intent(batch.size() - rest.size()), Optional.empty());
    }

    // --- single requests

    /// An update that is answered when all present near hubs show it.
    void updateAtNearHubs(Intent intent) {
        var waiting = waiting(this::updated);
        replyQueue.add(waiting);
        ask(
                List.of(),
                intent.instead(writing -> {
                    client.login().changesUsers();
                    return intent.on(writing);
                }),
                waiting);
    }

    /// Runs an update once if `kept` has a request id.
    void update(WriterCall call, Intent intent, Optional<StoredReply> kept) {
        var waiting = waiting(response -> answer(call, response, kept));
        replyQueue.add(waiting);
        ask(List.of(call), named(intent, kept).holding(call.bytes()), waiting);
    }

    private static Intent named(Intent intent, Optional<StoredReply> kept) {
        return kept.isPresent() ? kept.get().once(intent) : intent;
    }

    private Answer answer(WriterCall call, Response response, Optional<StoredReply> kept) {
        if (!(response instanceof Response.Updated)) {
            call.undo();
        }
        var moved = call.redirection(response, client);
        return moved == null ? answer(response, kept) : moved;
    }

    private Answer answer(Response response, Optional<StoredReply> kept) {
        return kept.isPresent() ? kept.get().answer(response, reply(response)) : updated(response);
    }

    /// Commits an interactive transaction.
    ///
    /// @param unchanged whether it fails if an object that it has read has changed
    void commit(OpenTransaction transaction, boolean unchanged, Optional<StoredReply> kept) {
        whenAllowed(
                () -> commitNow(transaction, unchanged, kept),
                () -> {
                    client.door().replica().abort(transaction.number(), _ -> {});
                    client.endWhileClientSends();
                });
    }

    private void commitNow(
            OpenTransaction transaction, boolean unchanged, Optional<StoredReply> kept) {
        var waiting = waiting(response -> answer(response, kept));
        replyQueue.add(waiting);
        client.replica()
                .commit(
                        transaction.number(),
                        transaction.unchanged(unchanged),
                        own(named(transaction.intent(), kept).holding(transaction.weight())),
                        waiting);
        if (strong() != null) {
            replyQueue.whenAlone(() -> {}); // later updates must not overtake a strong commit
        }
    }

    /// An update that all later requests wait for.
    ///
    /// @param meaning makes the reply from the result of the intent
    void updateAlone(WriterCall call, UnaryOperator<Answer> meaning) {
        var waiting = replyQueue.barrier((Response response) -> meaning.apply(updated(response)));
        ask(List.of(call), call.holding(call.bytes()), waiting);
    }

    /// The same intent; its changes are attributed to this client, if any client tracks keys.
    private Intent own(Intent intent) {
        return client.door().invalidations().attributed(client.clientInfo().id, intent);
    }

    /// @param calls the call of the intent, if it has one
    private void ask(List<WriterCall> calls, Intent intent, Pending.Waiting<Response> waiting) {
        var metered = replyQueue.metered(own(intent));
        var forwarding = strong();
        if (forwarding == null || !forwarding.offer(calls, metered, waiting)) {
            client.replica().update(session.seen(), deadline(), metered, waiting);
            flushUpdates.run();
        }
    }

    /// A blocking command such as BLPOP: it may wait for an element, and all later requests wait
    /// for its reply.
    void updateOrBlock(CommandCall call, Intent intent, Optional<StoredReply> kept) {
        whenAllowed(
                call.isWrite(),
                call::isHeld,
                () -> block(call, own(named(intent, kept).holding(call.bytes())), kept),
                () -> putBack(call.words(kept)));
    }

    private void block(CommandCall call, Intent intent, Optional<StoredReply> kept) {
        // A relayed command continues at the next primary.
        var isHosted = client.clientInfo().isHosted;
        if (call.isWrite() && !isHosted && client.door().replica().isReadOnly()) {
            replyQueue.reply(Errors.READ_ONLY);
            return;
        }
        withoutElement = Answer.NO_ARRAY;
        isBlockedWrite = call.isWrite();
        isWithdrawn = false;
        var began = client.roundBegan();
        var waiting =
                waiting(response -> {
                    var answer = replyQueue.liftBarrier(answer(call, response, kept));
                    if (response instanceof Response.Stopped) {
                        return client.endWithoutReply();
                    }
                    if (answer == Answer.NO_ARRAY && isWithdrawn
                            || isHosted && answer.equals(Errors.READ_ONLY)) {
                        putBack(call.continued(Duration.ofNanos(System.nanoTime() - began), kept));
                        return new Answer.Silence();
                    }
                    return answer == Answer.NO_ARRAY ? withoutElement : answer;
                });
        replyQueue.addBlocked(waiting, this::unblocked);
        blockedBytes = call.bytes();
        var forwarding = strong();
        giveUp =
                Optional.of(
                        forwarding == null || forwarding.isLocal(call)
                                ? client.replica()
                                        .expect(
                                                session.seen(),
                                                deadline(),
                                                watched(intent),
                                                waiting)
                                : forwarding.block(call, intent, waiting));
        flushUpdates.run();
        if (client.hasEnded()) {
            var _ = unblock(Answer.NO_ARRAY);
        }
    }

    /// The same intent, which tells the queue of replies when it has found its element.
    private Intent watched(Intent intent) {
        if (client.door().invalidations().clients() == 0) {
            return intent;
        }
        return intent.instead(writing -> {
            var outcome = intent.on(writing);
            replyQueue.served(outcome instanceof Intent.Outcome.Done);
            return outcome instanceof Intent.Outcome.Expects expects
                    ? expects.with(this::watched)
                    : outcome;
        });
    }

    /// Ends the wait of a blocked command.
    ///
    /// @param answer the reply if no element has arrived
    /// @return whether a command was blocked
    boolean unblock(Answer answer) {
        giveUp.ifPresent(end -> {
            withoutElement = answer;
            isWithdrawn = false;
            end.run();
        });
        return giveUp.isPresent();
    }

    /// Ends the wait of a blocked command without a reply, and makes it the next request again.
    /// Another node has to run it. If it has just got its element, it is answered. A request that
    /// waits [behind its checks][#whenAllowed] is taken back, too.
    ///
    /// @param onlyWrites whether a command that only reads stays
    void withdrawBlocked(boolean onlyWrites) {
        var withdraw = withdrawal;
        if (withdraw != null && (isHeldWrite || !onlyWrites)) {
            withdrawal = null;
            replyQueue.dropHeld();
            withdraw.run();
            client.wake();
        }
        if (giveUp.isPresent()
                && !isWithdrawn
                && withoutElement == Answer.NO_ARRAY
                && (isBlockedWrite || !onlyWrites)) {
            isWithdrawn = true;
            giveUp.get().run();
            client.replica().flush();
        }
    }

    boolean isBlocked() {
        return giveUp.isPresent();
    }

    /// Ends the wait of a blocked command whose client has disconnected.
    void leave() {
        giveUp.ifPresent(Runnable::run);
    }

    /// The memory of the command that may be blocked.
    long blockedBytes() {
        return blockedBytes;
    }

    /// The command that may have been blocked has its reply.
    private void unblocked() {
        giveUp = Optional.empty();
        blockedBytes = 0;
    }

    /// Empties databases. Continues to its end, even if this connection closes.
    ///
    /// @param thread the connection's
    public void flushDatabases(Request request, Executor thread) {
        whenAllowed(() -> flush(request, thread), () -> putBack(request, Optional.empty()));
    }

    private void flush(Request request, Executor thread) {
        var buckets = Databases.flushed(request);
        if (buckets.isEmpty()) {
            replyQueue.reply(Errors.SYNTAX);
            return;
        }
        var waiting = replyQueue.barrier(this::updated);
        var ended = client.door().acceptedWrites().beginFlush();
        new DatabaseFlush(
                        client.lastingReplica(),
                        thread,
                        patience(),
                        session.seen(),
                        buckets,
                        request.deleting(),
                        client.door().invalidations(),
                        waiting.andThen(_ -> ended.run()))
                .begin();
    }

    private Pending.Waiting<Response> waiting(Function<Response, Answer> meaning) {
        return new Pending.Waiting<>(client.replyMode().protocol(), meaning, client::wake);
    }

    private Answer updated(Response response) {
        return response instanceof Response.Unknown ? client.endWithoutReplies() : reply(response);
    }

    private Answer reply(Response response) {
        if (response instanceof Response.Updated(var clock, _)) {
            session.wrote(clock);
        }
        return Errors.of(response);
    }

    private Duration patience() {
        return client.door().options().sessionTimeout();
    }

    private Instant deadline() {
        return client.door().deadlines().of(client.roundBegan());
    }
}
