package io.minidote.engine;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.OwnFrame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.codec.BriefCodec;
import io.minidote.codec.ClockText;
import io.minidote.codec.FrameCodec;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.crdt.Stamp;
import io.minidote.execution.Expired;
import io.minidote.execution.OneChange;
import io.minidote.execution.TransactionBuilder;
import io.minidote.execution.TransactionDraft;
import io.minidote.membership.Upgrade;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.Response;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import io.minidote.watch.BlockedUpdates;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/// Makes this replica's own transactions: runs the intents of clients, refuses a transaction that
/// exceeds a limit, and applies and logs the others.
///
/// A small update joins a [SharedTransaction]. Every other request goes from [#execute] to
/// [#commitDraft].
final class Writer {

    private static final String LEAVING = "this replica is leaving the cluster: use another";

    /// Every replica accepts transactions of this size.
    private static final int SMALL = 1024;

    /// Up to this number of replicas the brief form of a transaction saves nothing.
    private static final int FEW = 4;

    /// A committed interactive transaction that is not published yet.
    ///
    /// @param counter its last event
    /// @param seen the clock of the view that it was made on
    private record Committing(long counter, VectorClock seen) {}

    private final ReplicaContext context;
    private final Deque<Committing> committing = new ArrayDeque<>();
    private final SharedTransaction shared;

    /// The members' limits from which [#mostBytes] was computed: they rarely change.
    private Optional<Upgrade> limitsFrom = Optional.empty();

    private int mostBytes;

    /// How many updates of clients were refused for want of memory.
    private long outOfMemory;

    Writer(ReplicaContext context) {
        this.context = context;
        shared = new SharedTransaction(context, this);
    }

    long outOfMemory() {
        return outOfMemory;
    }

    /// Commits an interactive transaction that was made on `view`.
    void commit(Input.Commit commit, View view) {
        if (answerAgain(commit.id(), commit.intent())) {
            return;
        }
        var now = context.expiryTime();
        var changed =
                commit.unchanged().stream()
                        .filter(key -> !context.state.shows(key, view, now))
                        .toList();
        if (!changed.isEmpty()) {
            context.reply(commit.id(), new Response.Changed(changed));
            return;
        }
        var before = context.outbox.appended();
        execute(commit.id(), Optional.of(view), commit.intent())
                .ifPresent(expects -> replyUpdated(commit.id(), expects.otherwise()));
        if (context.outbox.appended() > before) {
            committing.add(new Committing(context.delivered().get(context.self), view.clock()));
        }
    }

    /// The events that `clock` has in common with the views of all transactions in [#committing].
    VectorClock floor(VectorClock clock) {
        var floor = clock;
        for (var commit : committing) {
            floor = floor.meet(commit.seen());
        }
        return floor;
    }

    /// Drops the entries of [#committing] that a view shows.
    void afterPublish(View view) {
        while (!committing.isEmpty()
                && committing.peek().counter() <= view.clock().get(context.self)) {
            committing.remove();
        }
    }

    void update(Input.Update update) {
        update(update.id(), update.intent()).ifPresent(what -> expect(update.id(), what));
        serveBlocked();
    }

    private Optional<Intent.Outcome.Expects> update(CallId id, Intent intent) {
        return shared.takes(intent)
                ? shared.update(id, intent)
                : execute(id, Optional.empty(), intent);
    }

    void update(Input.Updates updates) {
        var batch = updates.batch();
        var results = new Object[batch.size()];
        var list = Arrays.asList(results);
        for (var i = 0; i < results.length; i++) {
            i = shared.updatePlain(batch, i, results);
            if (i < results.length) {
                var part = new BatchPart(list, i);
                update(part, batch.intent(i)).ifPresent(what -> part.done(what.otherwise()));
                serveBlocked();
            }
        }
        shared.answer(updates.id(), results);
    }

    /// Commits the open shared transaction, if there is one.
    void endShared() {
        shared.end();
    }

    private void expect(CallId id, Intent.Outcome.Expects expects) {
        if (context.blockedUpdates.isFull()) {
            context.reply(
                    id,
                    new Response.Busy(
                            "limit.expecting-requests",
                            context.blockedUpdates.size()
                                    + " requests already wait for objects to come"));
        } else {
            context.blockedUpdates.add(id, expects, context.steadyTime);
            if (!expects.meanwhile().isEmpty()) {
                commitUnasked(expects.meanwhile(), Writer::draftEach);
            }
        }
    }

    /// Tries the blocked updates whose objects have changed. It follows each update, so that the
    /// next one can't take an element before them.
    void serveBlocked() {
        if (context.blockedUpdates.size() > 0 && !context.hasEnded) {
            context.blockedUpdates.serve(object -> isThere(object), this::tryAgain);
        }
    }

    private <S extends Crdt<S, O, E>, O, E> boolean isThere(Key<S, O, E> object) {
        return context.state.get(object, context.expiryTime()).exists();
    }

    /// Runs a blocked update again.
    ///
    /// @return whether it is answered
    private boolean tryAgain(BlockedUpdates.Update update) {
        return execute(update.id(), Optional.empty(), update.expects().again()).isEmpty();
    }

    /// Answers a blocked update whose object has not appeared in time.
    void giveUp(BlockedUpdates.Update update) {
        replyUpdated(update.id(), update.expects().otherwise());
    }

    /// Answers a repeated request with the first reply, whichever replica gave that. If the first
    /// one is not on disk yet, the answer waits for it. Refuses another request under a used id.
    ///
    /// @return whether the request is answered
    boolean answerAgain(CallId id, Intent intent) {
        var known = intent.request().flatMap(request -> request.outcomeIn(context.state.answers()));
        known.ifPresent(outcome -> {
            if (outcome instanceof Intent.Outcome.Done(var first)) {
                replyUpdated(id, first);
            } else if (outcome instanceof Intent.Outcome.Refused(var why)) {
                context.reply(id, new Response.Refused(why));
            }
        });
        return known.isPresent();
    }

    /// Answers a request: runs its intent on `view` or the newest state, and commits the changes.
    ///
    /// @return the objects that it waits for, if it is blocked
    private Optional<Intent.Outcome.Expects> execute(
            CallId id, Optional<View> view, Intent intent) {
        shared.end();
        Invariant.check(!context.hasEnded, "%s gives out no more dots", context.self);
        if (answerAgain(id, intent)) {
            return Optional.empty();
        }
        if (context.leave.isPresent()) {
            context.reply(id, new Response.Refused(LEAVING));
            return Optional.empty();
        }
        return view.isPresent() ? runOnView(id, view.get(), intent) : runOnNewest(id, intent);
    }

    private Optional<Intent.Outcome.Expects> runOnView(CallId id, View view, Intent intent) {
        var time = context.nextTime();
        // a clock may have been corrected since: what the view hides stays hidden
        var now = context.expiryTime().max(view.time());
        var builder = draft(Optional.of(view), nextDot(), view.clock(), time, now);
        return run(id, intent, builder);
    }

    private Optional<Intent.Outcome.Expects> runOnNewest(CallId id, Intent intent) {
        var first = nextDot();
        var seen = context.delivered();
        var time = context.nextTime();
        var now = context.expiryTime();
        var change =
                new OneChange(
                        context.state,
                        new Stamp(first, first, seen, time),
                        now,
                        () -> draft(Optional.empty(), first, seen, time, now));
        return run(id, intent, change);
    }

    /// A transaction on the newest state.
    TransactionBuilder draft() {
        var seen = context.delivered();
        return draft(Optional.empty(), nextDot(), seen, context.nextTime(), context.expiryTime());
    }

    private TransactionBuilder draft(
            Optional<View> view, Dot first, VectorClock seen, HybridTime time, HybridTime now) {
        return new TransactionBuilder(
                context.state,
                context.watches::touched,
                view,
                first,
                seen,
                time,
                now,
                context.hybridClock.latest());
    }

    private <D extends Writing & TransactionDraft> Optional<Intent.Outcome.Expects> run(
            CallId id, Intent intent, D draft) {
        switch (intent.on(draft)) {
            case Intent.Outcome.Expects expects -> {
                return Optional.of(expects);
            }
            case Intent.Outcome.Refused(var why) -> context.reply(id, new Response.Refused(why));
            case Intent.Outcome.Done(var result) ->
                    commitDraft(id, draft, intent.request(), result);
        }
        draft.lacking().forEach(this::requestRights);
        return Optional.empty();
    }

    /// Requests rights of a bounded counter from other replicas. A retry of the update will need
    /// the rights that are here, too.
    void requestRights(Location counter, long lacking) {
        var key = new Key<>(counter.bucket(), counter.key(), BoundedCounter.TYPE);
        var now = context.state.get(key).spendable(context.self);
        context.rightsDemand.add(counter, now + lacking, context.steadyTime);
    }

    /// Commits the drafted changes as one transaction and answers the request, or refuses it.
    void commitDraft(
            CallId id, TransactionDraft draft, Optional<NamedRequest> request, Object result) {
        var effects = draft.end();
        var once = request.map(named -> named.record(remembered((Bytes) result, effects)));
        var announced = draft.announced();
        if (effects.isEmpty() && once.isEmpty() && announced.isEmpty()) {
            replyUpdated(id, result);
            return;
        }
        if (!mayWrite(effects)) {
            context.reply(id, new Response.Refused(notYet()));
            return;
        }
        var tagged =
                context.broadcast.tag(
                        context.self,
                        dots(effects),
                        draft.seen(),
                        draft.stamped(),
                        (Transaction) new Transaction.Changes(effects, once, announced));
        if (!hasMemory(draft, context.state.growth(tagged))) {
            outOfMemory++;
            context.reply(
                    id,
                    new Response.OutOfMemory(
                            context.state.weight(), context.settings.memory().max()));
            return;
        }
        var most = context.settings.limits().transactionBytes();
        var frame =
                FrameCodec.writeWithin(most + SMALL, tagged, context.broadcast.head(context.self));
        var refusal =
                frame.isPresent()
                        ? refuse(frame.get(), draft.removes())
                        : Optional.of(tooLarge("more than " + most));
        if (refusal.isPresent()) {
            context.reply(id, refusal.get());
        } else {
            apply(draft, tagged, own(tagged, frame.orElseThrow()));
            replyUpdated(id, result);
        }
    }

    private Bytes remembered(Bytes answer, List<Effect<?, ?, ?>> effects) {
        if (!answer.equals(NamedRequest.CLOCK_AS_ANSWER)) {
            return answer;
        }
        var after = context.delivered().join(VectorClock.upTo(nextDot().plus(dots(effects) - 1L)));
        return Bytes.of(ClockText.print(context.membership().abridged(after)));
    }

    /// Removes expired keys, as far as there is room.
    void collect(List<Expired> expired) {
        commitUnasked(expired, TransactionBuilder::collect);
    }

    /// Hands rights of bounded counters on, as far as there is room.
    ///
    /// @return whether any were
    boolean handOver(
            List<Change<BoundedCounter, BoundedCounter.Operation, BoundedCounter.Effect>> shares) {
        var before = context.outbox.appended();
        commitUnasked(shares, Writer::draftEach);
        return context.outbox.appended() > before;
    }

    private static void draftEach(
            TransactionBuilder builder, List<? extends Change<?, ?, ?>> changes) {
        for (var change : changes) {
            var _ = change.on(builder);
        }
    }

    /// Commits changes that no client has requested as one transaction, or as many as fit.
    private <T> void commitUnasked(List<T> what, BiConsumer<TransactionBuilder, List<T>> change) {
        shared.end();
        var builder = draft();
        change.accept(builder, what);
        var effects = builder.end();
        if (effects.isEmpty() || !mayWrite(effects) || !hasMemory(builder, 0)) {
            return;
        }
        var changes = (Transaction) new Transaction.Changes(effects);
        var tagged =
                context.broadcast.tag(
                        context.self, dots(effects), builder.seen(), builder.stamped(), changes);
        var own = encode(tagged);
        if (refuse(own.whole(), builder.removes()).isEmpty()) {
            apply(builder, tagged, own);
        } else if (what.size() > 1) {
            commitUnasked(what.subList(0, what.size() / 2), change);
        }
    }

    private void apply(TransactionDraft draft, Tagged<Transaction> tagged, OwnFrame own) {
        endRightsDemand(tagged);
        context.broadcast.deliver(tagged);
        context.beforeApply(tagged);
        draft.install(context.state, tagged);
        context.applied(tagged, own);
    }

    /// Ends the demand for rights of the counters from which a transaction has spent.
    private void endRightsDemand(Tagged<Transaction> tagged) {
        if (!context.rightsDemand.isEmpty()) {
            tagged.payload().effects().stream()
                    .filter(effect -> effect.effect() instanceof BoundedCounter.Effect.Spend)
                    .forEach(effect -> context.rightsDemand.remove(Location.of(effect.key())));
        }
    }

    /// How many dots a transaction takes: at least one, also without effects.
    static int dots(List<Effect<?, ?, ?>> effects) {
        return effects.isEmpty() ? 1 : effects.getLast().offset() + 1;
    }

    Dot nextDot() {
        return new Dot(context.self, context.delivered().get(context.self) + 1);
    }

    void replyUpdated(CallId id, Object result) {
        var clock = context.delivered();
        context.reply(id, new Response.Updated(context.membership().abridged(clock), result));
    }

    /// The transaction as it is logged, and in the brief form for peers if that is shorter.
    private OwnFrame encode(Tagged<Transaction> tagged) {
        return own(tagged, FrameCodec.write(tagged, context.broadcast.head(context.self)));
    }

    /// Adds the brief form to a transaction if that may be shorter.
    ///
    /// @param whole the transaction as it is logged
    OwnFrame own(Tagged<Transaction> tagged, Frame whole) {
        var before = context.broadcast.head(context.self);
        var direct = context.directDependencies.dots().orElse(VectorClock.EMPTY);
        return tagged.after().size() > FEW && !direct.isEmpty() && remembers(direct)
                ? new OwnFrame(
                        whole, Optional.of(BriefCodec.write(tagged, before, direct, this::past)))
                : OwnFrame.of(whole);
    }

    private boolean remembers(VectorClock direct) {
        return direct.replicas().stream()
                .map(replica -> new Dot(replica, direct.get(replica)))
                .allMatch(dot -> context.broadcast.past(dot).isPresent());
    }

    private VectorClock past(Dot dot) {
        return context.broadcast.past(dot).orElseThrow();
    }

    /// Whether every member can read these effects. Transactions use new ones only where
    /// `Writing#isUpgraded` says so; this is for what was not decided there, such as the updates of
    /// an earlier replica of this node that are reissued.
    boolean mayWrite(List<Effect<?, ?, ?>> effects) {
        return context.state.level() == Upgrade.LEVEL || effects.stream().allMatch(this::mayWrite);
    }

    boolean mayWrite(Effect<?, ?, ?> effect) {
        return context.state.level() == Upgrade.LEVEL || effect.level() <= context.state.level();
    }

    String notYet() {
        return "this needs every member to run the newer release: waiting for "
                + context.state.upgrade().awaited();
    }

    /// A faster [#hasMemory(TransactionDraft, long)] for a change without a request id.
    boolean hasMemory(OneChange change) {
        return context.settings.memory().admits(context.state.weight(), change.growthAtMost())
                || hasMemory(change, 0);
    }

    /// @param besides how much the data grows by the remembered reply
    boolean hasMemory(TransactionDraft draft, long besides) {
        var memory = context.settings.memory();
        var weight = context.state.weight();
        var growth = draft.growth() + besides;
        return memory.admits(weight, growth) || memory.fits(weight + growth) && draft.removes();
    }

    /// Refuses a transaction that is too long for a member: it would drop it, and with it all that
    /// follows.
    private Optional<Response> refuseForOthers(int bytes) {
        if (context.settings.release().announces()
                && bytes > Math.min(SMALL, context.settings.limits().earlierTransactionBytes())) {
            var smallest =
                    context.state
                            .upgrade()
                            .smallest(context.settings.limits().earlierTransactionBytes())
                            .filter(each -> each.getValue() < bytes)
                            .filter(each -> !each.getKey().equals(context.self));
            if (smallest.isPresent()) {
                return Optional.of(
                        new Response.Refused(
                                "the transaction takes %d bytes, but %s accepts at most %d: upgrade it, or raise limit.value and the heap there"
                                        .formatted(
                                                bytes,
                                                smallest.get().getKey(),
                                                smallest.get().getValue())));
            }
        }
        return Optional.empty();
    }

    /// The maximum length of a transaction that every member accepts.
    int mostBytes() {
        var limits = context.settings.limits();
        if (!context.settings.release().announces()) {
            return limits.transactionBytes();
        }
        var upgrade = context.state.upgrade();
        if (limitsFrom.isEmpty() || limitsFrom.get() != upgrade) {
            limitsFrom = Optional.of(upgrade);
            mostBytes =
                    upgrade.smallest(limits.earlierTransactionBytes())
                            .map(least -> Math.min(least.getValue(), limits.transactionBytes()))
                            .orElse(limits.transactionBytes());
        }
        return mostBytes;
    }

    /// @param removes whether it only removes data
    private Optional<Response> refuse(Frame frame, boolean removes) {
        if (!context.identityCheck.isPassed()) {
            return Optional.of(new Response.Loading(context.progress()));
        }
        var bytes = frame.bytes().length();
        var forOthers = refuseForOthers(bytes);
        if (forOthers.isPresent()) {
            return forOthers;
        }
        if (bytes > context.settings.limits().transactionBytes()) {
            return Optional.of(tooLarge(Integer.toString(bytes)));
        }
        return (removes ? context.fitsRemoval(bytes) : context.fits(bytes))
                ? Optional.empty()
                : Optional.of(new Response.NoRoom());
    }

    private Response tooLarge(String bytes) {
        return new Response.Refused(
                "the transaction takes %s bytes, but limit.transaction is %d"
                        .formatted(bytes, context.settings.limits().transactionBytes()));
    }

    /// Commits a transaction about the members. If there is no room, the caller tries again later.
    ///
    /// @return the reason if it was refused
    Optional<Response> issue(Transaction transaction) {
        return issue(transaction, 1);
    }

    /// @param dots how many it takes
    Optional<Response> issue(Transaction transaction, int dots) {
        shared.end();
        var tagged =
                context.broadcast.tag(
                        context.self, dots, context.delivered(), context.nextTime(), transaction);
        var own = encode(tagged);
        // Membership changes may use the reserve: without a forgotten member the log can be pruned.
        var refusal = refuse(own.whole(), !(transaction instanceof Transaction.Reissued));
        if (refusal.isEmpty()) {
            context.broadcast.deliver(tagged);
            context.beforeApply(tagged);
            context.state.apply(tagged);
            context.applied(tagged, own);
        }
        return refusal;
    }
}
