package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.crdt.PlainUpdate;
import io.minidote.doors.redis.backpressure.PatientClient;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.StoredReply;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.User;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// The clock of one client, and its requests to the replica, which carry that clock.
///
/// Updates go to the writer as an [Intent]. A read uses the published view, unless an earlier
/// request of the same client is unanswered: see [#readInTurn]. Runs on the connection's event
/// loop.
public final class Session {

    private final Connection connection;
    private final PatientClient client;
    private final ReplyQueue replyQueue;

    /// Starts the queued updates once the event loop has read all connections of this round.
    private final Runnable flushUpdates;

    private final Runnable wake;

    private final Function<Response, Answer> updated = this::updated;

    /// The replica's time.
    private final InstantSource time;

    /// Covers every reply to this client, and the clocks that it has sent.
    private VectorClock seen = VectorClock.EMPTY;

    /// Covers the latest update of this client.
    private VectorClock wrote = VectorClock.EMPTY;

    /// The updates that will be sent together.
    private Optional<UpdateBatch> batch = Optional.empty();

    /// The size of the latest batch that was sent.
    private int batchSize = 1;

    /// Ends the wait of a blocking command such as BLPOP; empty if none is blocked.
    private Optional<Runnable> giveUp = Optional.empty();

    /// The memory of that command.
    private long blockedBytes;

    /// Its reply if no element arrives.
    private Answer withoutElement = Answer.NO_ARRAY;

    Session(Connection connection, Runnable flushUpdates) {
        this.connection = connection;
        this.flushUpdates = flushUpdates;
        client = connection.client();
        replyQueue = connection.replyQueue();
        time = connection.door().replica()::now;
        wake = connection::wake;
    }

    /// Covers the latest update of this client.
    VectorClock wrote() {
        return wrote;
    }

    /// Covers every reply to this client, and the clocks that it has sent.
    VectorClock seen() {
        return seen;
    }

    /// Later requests of this client wait until the replica has what `clock` covers.
    void saw(VectorClock clock) {
        seen = seen.join(clock);
    }

    /// The client's clock as text, which it can present at another replica.
    public Answer clock() {
        return Answer.bulk(ClockText.print(client.view().membership().abridged(seen)));
    }

    /// The newest view without expired content. It becomes a part of the client's clock.
    View newestView() {
        var view = client.view().at(time);
        saw(view.clock());
        return view;
    }

    /// [#newestView] for commands.
    public ReadContext readContext() {
        return ReadContext.of(newestView(), time);
    }

    void update(Intent intent) {
        var waiting = waiting(updated);
        replyQueue.add(waiting);
        ask(intent, waiting);
    }

    /// @param command the innermost part of `intent`, which can be given up until it has begun
    void update(CommandIntent command, Intent intent) {
        var own = own(intent);
        if (own.isBrief() && own.isAboutOneKey() && (isBatching() || connection.hasMoreInput())) {
            batchWithRoom(Optional.empty()).add(command, own);
            return;
        }
        var waiting = waiting(updated);
        waiting.updates(command);
        replyQueue.add(waiting);
        askOwn(own, waiting);
    }

    private boolean isBatching() {
        return batch.isPresent();
    }

    /// An update with a plain form.
    ///
    /// @param user has the right to it
    void update(Command command, Bytes[] words, PlainUpdate update, User user) {
        batchWithRoom(Optional.of(user)).add(command, words, update, user);
    }

    /// The user of the latest request, if that is a plain one in the open batch.
    Optional<User> plainUser() {
        return batch.isPresent() ? batch.get().plainUser() : Optional.empty();
    }

    /// Counts the next request in the open batch, or in a new one.
    ///
    /// @param user of a plain request
    private UpdateBatch batchWithRoom(Optional<User> user) {
        var protocol = connection.replyMode().protocol();
        if (batch.isPresent() && batch.get().takes(protocol, user)) {
            replyQueue.addedToBatch();
        } else {
            var next = new UpdateBatch(connection, protocol, batchSize);
            replyQueue.add(next); // sends the one before
            batch = Optional.of(next);
        }
        return batch.get();
    }

    /// Sends the updates of the open batch. Called before anything else of this client begins, and
    /// at the end of a round.
    void sendBatch() {
        if (batch.isPresent()) {
            var whole = batch.get();
            batch = Optional.empty();
            batchSize = whole.size();
            var deadline = connection.door().deadlines().of(connection.roundBegan());
            client.updateEach(seen, deadline, whole, whole);
            flushUpdates.run();
        }
    }

    /// Runs an update once if `kept` has a request id.
    void update(long bytes, Intent intent, Optional<StoredReply> kept) {
        var waiting = waiting(response -> answer(response, kept));
        replyQueue.add(waiting);
        ask(named(intent, kept).holding(bytes), waiting);
    }

    private static Intent named(Intent intent, Optional<StoredReply> kept) {
        return kept.isPresent() ? kept.get().once(intent) : intent;
    }

    private Answer answer(Response response, Optional<StoredReply> kept) {
        var answer = updated(response);
        return kept.isPresent() ? kept.get().answer(response, answer) : answer;
    }

    /// Commits an interactive transaction.
    ///
    /// @param unchanged whether it fails if an object that it has read has changed
    void commit(OpenTransaction transaction, boolean unchanged, Optional<StoredReply> kept) {
        var waiting = waiting(response -> answer(response, kept));
        replyQueue.add(waiting);
        client.commit(
                transaction.number(),
                unchanged ? transaction.looked() : List.of(),
                own(named(transaction.intent(), kept).holding(transaction.weight())),
                waiting);
    }

    /// An update that all later requests wait for.
    ///
    /// @param meaning makes the reply from the result of the intent
    void updateAlone(long bytes, Intent intent, UnaryOperator<Answer> meaning) {
        var waiting = waiting(response -> replyQueue.liftBarrier(meaning.apply(updated(response))));
        replyQueue.addBarrier(waiting);
        ask(intent.holding(bytes), waiting);
    }

    /// The same intent; its changes are attributed to this client, if any client tracks keys.
    private Intent own(Intent intent) {
        return connection.door().invalidations().attributed(connection.clientInfo().id, intent);
    }

    private void ask(Intent intent, Pending.Waiting<Response> waiting) {
        askOwn(own(intent), waiting);
    }

    private void askOwn(Intent own, Pending.Waiting<Response> waiting) {
        client.update(seen, deadline(), replyQueue.metered(own), waiting);
        flushUpdates.run();
    }

    /// A blocking command such as BLPOP: it may wait for an element, and all later requests wait
    /// for its reply.
    void updateOrBlock(long bytes, Intent intent, Optional<StoredReply> kept) {
        withoutElement = Answer.NO_ARRAY;
        var waiting =
                waiting(response -> {
                    var answer = replyQueue.liftBarrier(answer(response, kept));
                    if (response instanceof Response.Stopped) {
                        return connection.endWithoutReply();
                    }
                    return answer == Answer.NO_ARRAY ? withoutElement : answer;
                });
        replyQueue.addBarrier(waiting);
        blockedBytes = bytes;
        giveUp =
                Optional.of(
                        client.expect(
                                seen,
                                deadline(),
                                own(named(intent, kept).holding(bytes)),
                                waiting));
        flushUpdates.run();
        if (connection.hasEnded()) {
            var _ = unblock(Answer.NO_ARRAY);
        }
    }

    /// Ends the wait of a blocked command.
    ///
    /// @param answer the reply if no element has arrived
    /// @return whether a command was blocked
    boolean unblock(Answer answer) {
        giveUp.ifPresent(end -> {
            withoutElement = answer;
            end.run();
        });
        return giveUp.isPresent();
    }

    /// Ends the wait of a blocked command whose client has disconnected.
    void leave() {
        giveUp.ifPresent(Runnable::run);
    }

    /// Whether a command may be blocked.
    boolean isBlocked() {
        return giveUp.isPresent();
    }

    /// The memory of the command that may be blocked.
    long blockedBytes() {
        return blockedBytes;
    }

    /// The command that may have been blocked has its reply.
    void unblocked() {
        giveUp = Optional.empty();
        blockedBytes = 0;
    }

    /// Empties databases. Continues to its end, even if this connection closes.
    ///
    /// @param thread the connection's
    public void flushDatabases(Request request, Executor thread) {
        var buckets = Databases.flushed(request);
        if (buckets.isEmpty()) {
            replyQueue.reply(Errors.SYNTAX);
            return;
        }
        var waiting = waiting(response -> replyQueue.liftBarrier(updated(response)));
        replyQueue.addBarrier(waiting);
        new DatabaseFlush(
                        connection.lastingClient(),
                        thread,
                        patience(),
                        seen,
                        buckets,
                        request.deleting(),
                        waiting)
                .begin();
    }

    /// Reads the published view at once if every earlier request of this client is answered.
    /// Otherwise the read goes to the writer as an intent that changes nothing, and so runs between
    /// the updates before and behind it: a published view that shows the former may show the latter
    /// too. If the writer refuses it, it reads the view when everything before it is answered.
    void readInTurn(Function<ReadContext, Answer> reading) {
        readInTurn(reading, () -> new ReadInTurn(reading, Optional.empty()));
    }

    /// The same for a command.
    void readInTurn(Command command, Request request, Function<ReadContext, Answer> reading) {
        if (LongReads.isThorough(command, request)) {
            var context = readContext();
            if (LongReads.areHeavy(command, request, context)) {
                replyQueue.whenAlone(() -> readInBackground(reading));
                return;
            }
            if (replyQueue.isEmpty()) {
                replyQueue.reply(reading.apply(context));
                return;
            }
        }
        readInTurn(reading, () -> new ReadInTurn(reading, onlyKey(command, request)));
    }

    /// The same for a transaction that changes nothing.
    void readInTurn(Multi transaction) {
        if (transaction.isLong(readContext())) {
            replyQueue.whenAlone(() -> readInBackground(transaction::read));
        } else {
            readInTurn(transaction::read);
        }
    }

    /// Reads the view of now on another thread.
    private void readInBackground(Function<ReadContext, Answer> reading) {
        var context = readContext();
        replyQueue.replyInBackground(() -> reading.apply(context));
    }

    private static Optional<Location> onlyKey(Command command, Request request) {
        return command.manner() == Command.Manner.READS_AT_ONCE
                        && command.keys() == Command.Keys.ONE
                ? Optional.of(new Location(request.bucket(), request.word(1)))
                : Optional.empty();
    }

    /// A read between updates.
    ///
    /// @param firstKey the key of a brief command that reads no other; otherwise empty
    private record ReadInTurn(Function<ReadContext, Answer> reading, Optional<Location> firstKey)
            implements Intent {

        @Override
        public Outcome on(Writing writing) {
            return new Outcome.Done(reading.apply(ReadContext.of(writing)));
        }

        @Override
        public boolean isAboutOneKey() {
            return firstKey.isPresent();
        }

        @Override
        public boolean onlyLooks() {
            return true;
        }

        @Override
        public boolean isBrief() {
            return firstKey.isPresent();
        }
    }

    private void readInTurn(Function<ReadContext, Answer> reading, Supplier<Intent> look) {
        if (replyQueue.isEmpty()) {
            replyQueue.reply(reading.apply(readContext()));
        } else {
            readAtWriter(reading, look.get());
        }
    }

    /// Counts keys. If some may have expired since the view was made, only the writer knows their
    /// number.
    void count(Function<ReadContext, Answer> reading) {
        if (client.view().isOutdated(time) && !connection.door().runningScript().isBusy()) {
            readAtWriter(reading, new ReadInTurn(reading, Optional.empty()));
        } else {
            readInTurn(reading);
        }
    }

    private void readAtWriter(Function<ReadContext, Answer> reading, Intent look) {
        var waiting =
                waiting(response ->
                        response instanceof Response.Updated
                                ? updated(response)
                                : reading.apply(readContext()));
        replyQueue.add(waiting);
        ask(look, waiting);
    }

    private Pending.Waiting<Response> waiting(Function<Response, Answer> meaning) {
        return new Pending.Waiting<>(connection.replyMode().protocol(), meaning, wake);
    }

    private Answer updated(Response response) {
        if (response instanceof Response.Updated(var clock, _)) {
            wrote(clock);
        }
        return Errors.of(response);
    }

    void wrote(VectorClock clock) {
        saw(clock);
        wrote = clock;
    }

    private Duration patience() {
        return connection.door().options().sessionTimeout();
    }

    private Instant deadline() {
        return connection.door().deadlines().of(System.nanoTime());
    }
}
