package io.minidote.engine;

import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.codec.GrowingFrame;
import io.minidote.crdt.PlainUpdate;
import io.minidote.crdt.Stamp;
import io.minidote.execution.OneChange;
import io.minidote.execution.TransactionBuilder;
import io.minidote.execution.UnchangedObjects;
import io.minidote.replica.Batch;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.transaction.Transaction;
import io.minidote.watch.ChangedObjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// One transaction for the small updates that follow each other in a step.
///
/// Most of what a small update costs is its transaction: clocks, a frame in the log and in the
/// messages to peers, an entry in the history of changes. So updates share one as long as each
/// reads and changes a single key, which none before it has used. Each then has the result that it
/// has alone, and the clock of its reply covers no later change of its key. All become visible
/// together, as a step is published as a whole anyway.
///
/// [#update] applies a change to the working state at once, after every check that could refuse it.
/// The broadcast learns of the transaction only in [#end], so code that reads the delivered clock
/// calls that first.
final class SharedTransaction {

    private static final int MOST_BYTES = 64 << 10;

    /// From this length on it is committed: a large message would delay others to the same peer.
    private static final int ENOUGH_BYTES = 32 << 10;

    /// It is also committed with this number of keys.
    private static final int ENOUGH_KEYS = 700;

    /// The transaction that updates can join now.
    ///
    /// @param time the time of its commit
    /// @param now decides what has expired
    /// @param most its maximum length in bytes
    private record Open(
            Dot first,
            VectorClock seen,
            HybridTime time,
            HybridTime now,
            int most,
            GrowingFrame frame,
            List<Answer> answers) {

        /// The stamp of the next change.
        Stamp stamp() {
            return new Stamp(first.plus(frame.count()), first, seen, time);
        }
    }

    private record Answer(CallId to, Function<VectorClock, Response> response) {}

    private final ReplicaContext context;
    private final Writer writer;

    private Optional<Open> open = Optional.empty();

    /// See [Batch#beginPlain]. Empty after an intent, and after the end of the transaction.
    private Optional<Object> plainRun = Optional.empty();

    private final UsedKeys used = new UsedKeys(ENOUGH_KEYS);

    private final ChangedObjects.Builder changed = new ChangedObjects.Builder();

    /// The bytes of its frame so far.
    private final CausalWriter out = new CausalWriter(1 << 10);

    private final Supplier<TransactionBuilder> newBuilder = this::endAndDraft;

    SharedTransaction(ReplicaContext context, Writer writer) {
        this.context = context;
        this.writer = writer;
    }

    /// Whether an update may share a transaction. It may not while something follows single
    /// transactions: watches, listeners to changed keys, and requests that wait for an object.
    boolean takes(Intent intent) {
        return intent.isAboutOneKey() && intent.request().isEmpty() && takesAny();
    }

    private boolean takesAny() {
        return context.blockedUpdates.size() == 0 && (open.isPresent() || mayOpen());
    }

    /// Checked once per transaction: only inputs other than updates change the answer, and each of
    /// them ends the open transaction.
    private boolean mayOpen() {
        return context.watches.size() == 0
                && !context.keyChangeFeed.isWanted()
                && context.identityCheck.isPassed()
                && context.leave.isEmpty()
                && !context.hasEnded
                && context.fits(MOST_BYTES);
    }

    /// Carries out an update that it [#takes].
    ///
    /// @return what the update expects before it can be answered, if that is so
    Optional<Intent.Outcome.Expects> update(CallId id, Intent intent) {
        plainRun = Optional.empty();
        var key = intent.firstKey().orElseThrow().key();
        if (!intent.onlyLooks() && used.contains(key) || isFull()) {
            end();
        }
        var at = open();
        var change = new OneChange(context.state, at.stamp(), at.now(), newBuilder);
        switch (intent.on(change)) {
            case Intent.Outcome.Expects expects -> {
                return Optional.of(expects);
            }
            case Intent.Outcome.Refused(var why) -> context.reply(id, new Response.Refused(why));
            case Intent.Outcome.Done(var result) -> {
                if (!change.hasBuilder() && add(change, at)) {
                    if (!used.contains(key)) {
                        used.add(key);
                    }
                    if (id instanceof BatchPart part) {
                        part.done(result);
                    } else {
                        at.answers()
                                .add(new Answer(id, clock -> new Response.Updated(clock, result)));
                    }
                } else {
                    var _ = change.builder();
                    writer.commitDraft(id, change, Optional.empty(), result);
                }
            }
        }
        change.lacking().forEach(writer::requestRights);
        return Optional.empty();
    }

    private boolean isFull() {
        return out.length() >= ENOUGH_BYTES || used.isFull();
    }

    /// Applies the plain forms of a batch's updates, from `from` up to the first update that needs
    /// its intent.
    ///
    /// @param results receives theirs
    /// @return the index of that update, or the size of the batch
    int updatePlain(Batch batch, int from, Object[] results) {
        if (batch.plain(from).isEmpty() || !takesAny()) {
            return from;
        }
        var at = open();
        if (plainRun.isEmpty()) {
            plainRun = Optional.of(new Object());
        }
        var reading = new OneChange(context.state, at.stamp(), at.now(), newBuilder);
        if (!batch.beginPlain(reading, plainRun.get())) {
            return from;
        }
        var next = from;
        while (next < results.length) {
            var update = batch.plain(next);
            if (update.isEmpty() || !apply(update.get(), results, next)) {
                break;
            }
            next++;
        }
        batch.endPlain(from, next);
        return next;
    }

    /// @return false if a check fails; the intent of the update then succeeds, or is refused with
    ///   the reason
    private boolean apply(PlainUpdate update, Object[] results, int index) {
        var key = update.key();
        if (used.contains(key.key()) || isFull()) {
            end();
        }
        if (!takesAny()) {
            return false;
        }
        var at = open();
        var change = new OneChange(context.state, at.stamp(), at.now(), newBuilder);
        if (!context.state.takesPlainString(update)) {
            return false;
        }
        var _ = Change.of(update).on(change);
        if (!add(change, at)) {
            return false;
        }
        used.add(key.key());
        results[index] = 0L;
        return true;
    }

    /// Answers updates that came together, after the commit of those that are in the open
    /// transaction.
    void answer(CallId id, Object[] results) {
        if (open.isPresent()) {
            open.get().answers().add(new Answer(id, clock -> updatedEach(clock, results)));
        } else {
            context.reply(id, updatedEach(clock(), results));
        }
    }

    /// The response takes the list of `List.of` as it is, and would copy any other twice.
    private static Response updatedEach(VectorClock clock, Object[] results) {
        return new Response.UpdatedEach(clock, List.of(results));
    }

    /// The clock of replies.
    private VectorClock clock() {
        return context.membership().abridged(context.delivered());
    }

    private Open open() {
        if (open.isEmpty()) {
            var first = writer.nextDot();
            var seen = context.delivered();
            var time = context.nextTime();
            var before = context.broadcast.head(context.self);
            var frame = new GrowingFrame(first, seen, time, before, out);
            var most = Math.min(MOST_BYTES, writer.mostBytes());

            open =
                    Optional.of(
                            new Open(
                                    first,
                                    seen,
                                    time,
                                    context.expiryTime(),
                                    most,
                                    frame,
                                    new ArrayList<>()));
            if (!context.hasOldView && context.state.isAlone()) {
                context.state.settle(seen.with(context.self, Long.MAX_VALUE));
            }
        }
        return open.get();
    }

    /// Called when an update turns out to need a transaction of its own.
    private TransactionBuilder endAndDraft() {
        end();
        return writer.draft();
    }

    /// Adds a change to the transaction and applies it.
    ///
    /// @return false if a check fails; the update then gets a transaction of its own, which either
    ///   succeeds or is refused with the reason
    private boolean add(OneChange change, Open at) {
        var effects = change.end();
        if (!effects.isEmpty()) {
            var effect = effects.getFirst(); // the only one
            if (!writer.mayWrite(effect)
                    || !writer.hasMemory(change)
                    || !at.frame().add(effect, at.most())) {
                return false;
            }
            changed.add(effect.key(), UnchangedObjects.leavesAsItIs(context.state, effect));
        }
        change.install();
        return true;
    }

    /// Commits the open transaction, if any, and answers its updates.
    void end() {
        if (open.isEmpty()) {
            return;
        }
        var at = open.get();
        open = Optional.empty();
        plainRun = Optional.empty();
        used.clear();
        context.state.settle(VectorClock.EMPTY);
        if (at.frame().count() > 0) {
            commit(at);
            if (context.state.isAlone()) {
                context.settledUpTo = context.delivered().get(context.self);
            }
        }
        if (!at.answers().isEmpty()) {
            var clock = clock();
            for (var answer : at.answers()) {
                context.reply(answer.to(), answer.response().apply(clock));
            }
        }
    }

    private void commit(Open at) {
        var frame = at.frame().end();
        var changes = (Transaction) new Transaction.Changes(FrameCodec.effects(frame));
        var dots = frame.dots();
        var tagged = context.broadcast.tag(context.self, dots, at.seen(), at.time(), changes);
        var own = writer.own(tagged, frame);
        context.broadcast.deliver(tagged);
        context.state.remember(tagged);
        context.applied(tagged, own, changed.build());
    }
}
