package io.minidote.server.data;

import io.minidote.broadcast.Frame;
import io.minidote.broadcast.OwnFrame;
import io.minidote.broadcast.Tagged;
import io.minidote.budget.Shortage.Fate;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.execution.Surroundings;
import io.minidote.execution.TransactionBuilder;
import io.minidote.execution.WorkingState;
import io.minidote.membership.Shareholder;
import io.minidote.membership.Upgrade;
import io.minidote.replica.CallId;
import io.minidote.replica.CopyNeed;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.replica.StepLimit;
import io.minidote.replica.WithCopyNeed;
import io.minidote.server.data.RoomQueue.Stage;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.peers.Roles;
import io.minidote.server.time.Time;
import io.minidote.shard.Slots;
import io.minidote.state.ExpiryHold;
import io.minidote.state.Location;
import io.minidote.state.Move;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import io.minidote.transaction.RequestRecord;
import io.minidote.transaction.Transaction;
import io.minidote.watch.BlockedUpdates;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes this replica's own transactions: runs the intents of clients, refuses a transaction that
/// exceeds a limit, and applies and logs the others.
///
/// Every request goes from [#execute] to [#install], and into the [SharedTransaction].
public final class Writer implements Issuer {

    /// Takes the requests that concern strong keys.
    public interface StrongPath {

        /// Runs an intent that has turned out to need or to prefer the group.
        ///
        /// @param drafted the intent after its run at this replica
        /// @param view that of an interactive transaction, which requires `unchanged`
        /// @return the intent that has to run at this replica instead, now
        Optional<Intent> run(
                CallId id,
                Intent intent,
                TransactionBuilder drafted,
                @Nullable View view,
                List<Key<?, ?, ?>> unchanged);

        /// The refusal of a causal write of a key that is about to become strong.
        @Nullable Response refusal(List<Effect<?, ?, ?>> effects);

        boolean hasRoomFor(long bytesOfCall);
    }

    private static final String LEAVING = "this replica is leaving the cluster: use another";
    private static final String HANDING_IN =
            "this edge takes no writes while it is leaving, or changing to another grant";

    /// Never sent: the request is made again, with dots left to its parts.
    private static final Response NEEDS_PARTS = new Response.Refused("too long for one frame");

    /// A committed interactive transaction that is not published yet.
    ///
    /// @param counter its last event
    /// @param seen the clock of the view that it was made on
    private record Committing(long counter, VectorClock seen) {}

    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Roles peers;
    private final Time time;
    private final Data data;
    private final ReplicaOutput output;
    private final Resources resources;
    private final WriteCopies copies;
    private final RightsDemand rightsDemand;
    private final Deque<Committing> committing = new ArrayDeque<>();
    private final SharedTransaction shared;
    final OwnFrames frames;
    private final Supplier<StrongPath> strong;
    public final RequestIds ids;
    public final FrameLimit limit;
    public final Evictor evictor;
    public final PartsWriter parts;
    public final RoomQueue roomQueue = new RoomQueue(this::mustAppendFirst);

    /// How many updates of clients were refused for want of memory.
    private long outOfMemory;

    private StepLimit stepLimit = StepLimit.NONE;

    /// The latest batch; null once it is postponed.
    private @Nullable CallId batchId;

    /// The objects that the running commit requires to be unchanged.
    private List<Key<?, ?, ?>> unchanged = List.of();

    /// @param strong gives the path of strong keys, which is made later, because it uses the writer
    public Writer(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Presence peers,
            Time time,
            Known knowledge,
            Data data,
            ReplicaOutput output,
            Resources resources,
            WriteCopies copies,
            RightsDemand rightsDemand,
            Supplier<Shareholder> shareholder,
            Supplier<StrongPath> strong) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.data = data;
        this.output = output;
        this.resources = resources;
        this.copies = copies;
        this.rightsDemand = rightsDemand;
        this.strong = strong;
        frames = new OwnFrames(self, data);
        limit = new FrameLimit(self, settings, data);
        shared =
                new SharedTransaction(
                        self,
                        settings,
                        time,
                        knowledge,
                        data,
                        output,
                        this,
                        new Surroundings(
                                data.followers::touched,
                                shareholder,
                                this::allowsParts,
                                bytes -> data.state.layout().fits().test(bytes),
                                resources.shortage()::report));
        ids = new RequestIds(time, data, output, copies, shared);
        evictor = new Evictor(self, settings, life, peers, time, knowledge, data, this);
        parts = new PartsWriter(self, time, data, this, shared);
    }

    private boolean allowsParts() {
        return parts.arePossible();
    }

    public long outOfMemory() {
        return outOfMemory;
    }

    /// Commits an interactive transaction that was made on `view`.
    public void commit(Input.Commit commit, View view) {
        if (ids.answerAgain(commit.id(), commit.intent())) {
            return;
        }
        var now = time.expiry();
        var changed =
                commit.unchanged().stream()
                        .filter(key -> !data.state.shows(key, view, now))
                        .toList();
        if (!changed.isEmpty()) {
            output.reply(commit.id(), new Response.Changed(changed));
            return;
        }
        var before = data.outbox.appended();
        unchanged = commit.unchanged();
        execute(commit.id(), view, commit.intent())
                .ifPresent(expects -> replyUpdated(commit.id(), expects.otherwise()));
        unchanged = List.of();
        if (data.outbox.appended() > before) {
            committing.add(new Committing(data.delivered().get(self), view.clock()));
        }
    }

    /// The events that `clock` has in common with the views of all transactions in [#committing].
    public VectorClock floor(VectorClock clock) {
        var floor = clock;
        for (var commit : committing) {
            floor = floor.meet(commit.seen());
        }
        return floor;
    }

    /// Drops the entries of [#committing] that a view shows.
    public void afterPublish(View view) {
        while (!committing.isEmpty() && committing.peek().counter() <= view.clock().get(self)) {
            committing.remove();
        }
    }

    public void update(Input.Update update) {
        if (roomQueue.admits(Stage.ADMITTED)) {
            run(update);
        } else {
            roomQueue.add(Stage.ADMITTED, () -> run(update));
        }
    }

    /// Runs a request when the log has room for it. A request that has waited for its clock runs in
    /// the step with the updates of peers, which may have taken all room.
    public void inOrder(Runnable request) {
        if (roomQueue.admits(Stage.ADMITTED)) {
            request.run();
        } else {
            roomQueue.add(Stage.ADMITTED, request);
        }
    }

    private void run(Input.Update update) {
        execute(update.id(), null, update.intent()).ifPresent(what -> expect(update.id(), what));
        serveBlocked();
    }

    public void limitBatches(StepLimit limit) {
        stepLimit = limit;
    }

    public void update(Input.Updates updates) {
        var results = new Object[updates.batch().size()];
        if (roomQueue.has(Stage.ADMITTED) || !run(updates, results)) {
            roomQueue.addBatch(Stage.ADMITTED, () -> run(updates, results));
        }
    }

    /// Runs the items of a batch that have no result, and returns whether it is answered.
    private boolean run(Input.Updates updates, Object[] results) {
        var batch = updates.batch();
        var list = Arrays.asList(results);
        batchId = updates.id();
        for (var i = Math.max(0, list.indexOf(null)); i < results.length; i++) {
            var lacksRoom = mustAppendFirst();
            if (i > 0 && stepLimit.cuts(updates, i, lacksRoom)) {
                batch.pause();
                answer(updates, Arrays.copyOf(results, i));
                return true;
            }
            if (lacksRoom) {
                batch.pause();
                return false;
            }
            var item = new BatchItem(list, i);
            execute(item, null, batch.intent(i)).ifPresent(what -> item.done(what.otherwise()));
            if (batchId == null) {
                batch.pause();
                if (i > 0) {
                    answer(updates, Arrays.copyOf(results, i));
                }
                return true;
            }
            serveBlocked();
        }
        answer(updates, results);
        return true;
    }

    private void answer(Input.Updates updates, Object[] results) {
        copies.endBatch(updates.id());
        // The response takes the list of `List.of` as it is, and would copy any other twice.
        shared.answer(updates.id(), clock -> new Response.UpdatedEach(clock, List.of(results)));
    }

    /// Whether the log may have room for one more request only after it has written the listed
    /// frames: it can begin another segment only between two steps.
    public boolean mustAppendFirst() {
        if (data.fits(settings.limits().transactionBytes() + shared.length())) {
            return false;
        }
        shared.end();
        return data.hasListed();
    }

    @Override
    public void endShared() {
        shared.end();
    }

    private void expect(CallId id, Intent.Outcome.Expects expects) {
        if (data.blockedUpdates.isFull()) {
            output.reply(
                    id,
                    new Response.Busy(
                            "limit.expecting-requests",
                            data.blockedUpdates.size()
                                    + " requests already wait for objects to come"));
        } else {
            data.blockedUpdates.add(id, expects, time.steady());
            if (!expects.meanwhile().isEmpty()) {
                var _ = commit(DueChanges.of(Work.ISSUE, expects.meanwhile()));
            }
        }
    }

    /// Tries the blocked updates whose objects have changed. It follows each update, so that the
    /// next one can't take an element before them.
    public void serveBlocked() {
        if (data.blockedUpdates.size() > 0 && !life.hasEnded() && data.move().takesWrites()) {
            if (roomQueue.admits(Stage.BLOCKED)) {
                data.blockedUpdates.serve(object -> isThere(object), this::tryAgain);
            } else if (!roomQueue.has(Stage.BLOCKED)) {
                roomQueue.add(Stage.BLOCKED, this::serveBlocked);
            }
        }
    }

    private <S extends Crdt<S, O, E>, O, E> boolean isThere(Key<S, O, E> object) {
        return data.state.get(object, time.expiry()).exists();
    }

    /// Runs a blocked update again.
    ///
    /// @return whether it is answered
    private boolean tryAgain(BlockedUpdates.Update update) {
        var expects = execute(update.id(), null, update.expects().again());
        expects.ifPresent(it -> data.blockedUpdates.waitsOn(update, it, time.steady()));
        return expects.isEmpty();
    }

    /// Answers a blocked update whose object has not appeared in time. An earlier attempt may have
    /// taken the object, so the reply needs copies.
    public void timeOut(BlockedUpdates.Update update) {
        if (update.expects().again() instanceof WithCopyNeed(_, var need)
                && need == CopyNeed.ALWAYS) {
            var refusal = copies.refusal();
            if (refusal != null) {
                output.reply(update.id(), refusal);
                return;
            }
            copies.require(update.id());
        }
        giveUp(update);
    }

    /// Ends the wait of a blocked update.
    public void giveUp(BlockedUpdates.Update update) {
        replyUpdated(update.id(), update.expects().otherwise());
    }

    /// Answers a request: runs its intent on `view` or the newest state, and commits the changes.
    ///
    /// @return the objects that it waits for, if it is blocked
    private Optional<Intent.Outcome.Expects> execute(
            CallId id, @Nullable View view, Intent intent) {
        if (life.hasEnded()) {
            // It gives out no more dots, but owes an interrupted batch its results.
            output.reply(id, life.loading());
            return Optional.empty();
        }
        if (needsOwnFrame(view, intent)) {
            shared.end();
            if (ids.answerAgain(id, intent) || ids.refuseIfFull(id, intent, evictor.limit())) {
                return Optional.empty();
            }
        }
        if (life.isLeaving()) {
            output.reply(id, new Response.Refused(settings.isEdge() ? HANDING_IN : LEAVING));
            return Optional.empty();
        }
        evictor.beforeRequest();
        return execute(id, view, intent, shared.draft(view));
    }

    /// A frame has one view and one request id.
    private static boolean needsOwnFrame(@Nullable View view, Intent intent) {
        return view != null || intent.facts().request().isPresent();
    }

    private TransactionBuilder draftForParts(@Nullable View view) {
        shared.end();
        var builder = shared.draft(view);
        builder.parts().begin();
        return builder;
    }

    private Optional<Intent.Outcome.Expects> execute(
            CallId id, @Nullable View view, Intent intent, TransactionBuilder builder) {
        resources.shortage().begin(() -> postpone(id));
        var outcome =
                peers.isEdge() ? builder.runWithin(data.ownScope(), intent) : intent.on(builder);
        if (view != null) {
            builder.strongWrites().requireIfStrong(unchanged);
        }
        if (builder.wantsGroup()) {
            var _ = strong.get().hasRoomFor(intent.facts().bytes()); // a call can't be postponed
        }
        if (resources.shortage().end()) {
            return Optional.empty();
        }
        if (data.move().isReadOnly(self.name()) && mayChangeKeys(builder, intent)) {
            outcome = new Intent.Outcome.Refused(Move.READ_ONLY);
        } else if (data.state.isImporting(builder.time())
                && !builder.isImport()
                && mayChangeKeys(builder, intent)) {
            outcome = new Intent.Outcome.Refused(ExpiryHold.READ_ONLY);
        } else if (builder.wantsGroup()
                && !builder.hasLeftScope()
                && !Intent.Outcome.DROPPED.equals(outcome)
                && !(outcome instanceof Intent.Outcome.Expects)) {
            return strong.get()
                    .run(id, intent, builder, view, unchanged)
                    .flatMap(local -> execute(id, view, local));
        }
        if (outcome instanceof Intent.Outcome.Done(var result)) {
            var record = data.unconfirmedExpiries().recordBefore(builder);
            if (record.isPresent()) {
                return executeAfter(record.get(), id, view, intent);
            }
            if (!commit(id, builder, intent, result)) {
                return execute(id, view, intent, draftForParts(view));
            }
            if (!intent.facts().onlyLooks()) {
                evictor.afterRequest(builder);
            }
        } else if (outcome instanceof Intent.Outcome.Refused(var why)) {
            output.reply(id, new Response.Refused(why));
        }
        if (needsOwnFrame(view, intent)) {
            shared.end();
        }
        if (outcome instanceof Intent.Outcome.Expects expects) {
            return Optional.of(
                    copies.rule().isLocal()
                            ? expects
                            : expects.with(again ->
                                    new WithCopyNeed(again, intent.facts().copyNeed(builder))));
        }
        if (!builder.lacking().isEmpty()) {
            builder.lacking().forEach(this::requestRights);
        }
        return Optional.empty();
    }

    /// Runs a request again, because the record of an unconfirmed time takes its first dot.
    private Optional<Intent.Outcome.Expects> executeAfter(
            Transaction record, CallId id, @Nullable View view, Intent intent) {
        var refusal = issue(record);
        if (refusal.isPresent()) {
            output.reply(id, refusal.get());
            return Optional.empty();
        }
        data.unconfirmedExpiries().read();
        return execute(id, view, intent, shared.draft(view));
    }

    private Fate postpone(CallId id) {
        if (id instanceof BatchItem item && batchId != null) {
            var fate = stepLimit.postpone(batchId, item.index());
            batchId = fate == Fate.POSTPONED ? null : batchId;
            return fate;
        }
        return stepLimit.postpone(id, 0);
    }

    private static boolean mayChangeKeys(TransactionBuilder drafted, Intent intent) {
        for (var key = drafted.firstKey(); key != null; key = key.next()) {
            if (key.isChanged() && Slots.divide(key.location().bucket())) {
                return true;
            }
        }
        // The leader may find something to change where this replica has found nothing.
        return drafted.wantsGroup() && !intent.facts().onlyLooks();
    }

    /// Requests rights of a bounded counter from other replicas. A retry of the update will need
    /// the rights that are here, too.
    void requestRights(Location counter, long lacking) {
        var key = new Key<>(counter.bucket(), counter.key(), BoundedCounter.TYPE);
        var now = data.get(key).spendable(self);
        rightsDemand.add(counter, now + lacking, time.steady());
    }

    /// Adds the drafted changes to the open transaction and answers the request, or refuses it.
    ///
    /// @return false if it is not answered, because it needs parts
    private boolean commit(CallId id, TransactionBuilder builder, Intent intent, Object result) {
        var need = copies.rule().isLocal() ? CopyNeed.NEVER : intent.facts().copyNeed(builder);
        var _ = builder.end();
        var once = ids.record(intent, result, builder);
        var needsCopies =
                need == CopyNeed.ALWAYS
                        || need == CopyNeed.IF_CHANGED
                                && (once.isPresent() || !builder.effects().isEmpty());
        var early = strong.get().refusal(builder.effects());
        if (early == null && needsCopies) {
            early = copies.refusal();
        }
        var refusal = early == null ? install(builder, once) : early;
        if (refusal == NEEDS_PARTS) {
            return false;
        }
        if (refusal != null) {
            outOfMemory += refusal instanceof Response.OutOfMemory ? 1 : 0;
            output.reply(id, refusal);
            return true;
        }
        if (needsCopies) {
            copies.require(id);
        }
        replyUpdated(id, result);
        // The clock of a batch covers its later items anyway.
        shared.use(builder, !(id instanceof BatchItem item) || item.isLast());
        return true;
    }

    /// Checks a request that has ended, and applies it.
    ///
    /// @return the refusal, if there is one
    private @Nullable Response install(TransactionBuilder builder, Optional<RequestRecord> once) {
        var effects = builder.effects();
        if (effects.isEmpty() && once.isEmpty() && builder.announced().isEmpty()) {
            return null;
        }
        if (peers.isEdge()) {
            var breach = rights().breach(effects, builder.announced());
            if (breach.isPresent()) {
                return breach.get().refusal();
            }
        }
        if (!mayWrite(effects)) {
            return new Response.Refused(notYet());
        }
        // A database must be able to move when its memory or disk is full.
        var isOfMove = !effects.isEmpty() && Move.KEY.equals(effects.getFirst().key());
        if (!isOfMove && !evictor.admits(builder, builder.growth() + ids.growth(once))) {
            return evictor.refusal();
        }
        if (!life.may(Work.ISSUE)) {
            return life.loading();
        }
        if (builder.hasParts()) {
            return parts.install(builder, once);
        }
        if (Effect.dots(effects) > Frame.MAX_DOTS) {
            return NEEDS_PARTS;
        }
        var removes = builder.removes();
        var most = limit.mostBytes(removes || isOfMove);
        var length = shared.add(builder, once, most);
        if (length > most && shared.hasChanges()) {
            builder.separate();
            var _ = builder.end();
            return install(builder, once);
        }
        if (length > most) {
            return length > limit.mostBytes() && parts.suit(builder, once)
                    ? NEEDS_PARTS
                    : limit.refusal(length);
        }
        endRightsDemand(effects);
        return null;
    }

    @Override
    public <T> int commit(DueChanges<T> changes) {
        return life.may(changes.needs()) ? commitFirst(changes, changes.items()) : 0;
    }

    private <T> int commitFirst(DueChanges<T> changes, List<T> items) {
        shared.end();
        return commitFirst(changes, items, shared.draft(null));
    }

    /// Halves the items until their transaction fits.
    private <T> int commitFirst(DueChanges<T> changes, List<T> items, TransactionBuilder builder) {
        changes.draft().accept(builder, items);
        var _ = builder.end();
        var refusal = install(builder, Optional.empty());
        shared.end();
        if (refusal == null) {
            return builder.effects().isEmpty() ? 0 : items.size();
        }
        if (refusal == NEEDS_PARTS) {
            return commitFirst(changes, items, draftForParts(null));
        }
        return items.size() > 1 ? commitFirst(changes, items.subList(0, items.size() / 2)) : 0;
    }

    /// Ends the demand for rights of the counters from which a transaction has spent.
    private void endRightsDemand(List<Effect<?, ?, ?>> effects) {
        if (!rightsDemand.isEmpty()) {
            effects.stream()
                    .filter(effect -> effect.effect() instanceof BoundedCounter.Effect.Spend)
                    .forEach(effect -> rightsDemand.remove(Location.of(effect.key())));
        }
    }

    private EdgeRights rights() {
        return EdgeRights.of(self, data.membership());
    }

    public void replyUpdated(CallId id, Object result) {
        shared.updated(id, result);
    }

    /// Whether every member can read these effects. Transactions use new ones only where
    /// [io.minidote.replica.Writing#level] permits; this is for what was not decided there, such as
    /// the updates of an earlier replica of this node that are reissued.
    public boolean mayWrite(List<Effect<?, ?, ?>> effects) {
        return data.level() == Upgrade.LEVEL
                || effects.stream().allMatch(effect -> effect.level() <= data.level());
    }

    public String notYet() {
        var upgrade = data.upgrade();
        return upgrade.hold()
                .refusal(
                        "this needs every member to run the newer release: waiting for "
                                + upgrade.awaited());
    }

    @Override
    public Optional<Response> issue(Transaction transaction) {
        return issue(transaction, 1);
    }

    @Override
    public Optional<Response> issue(Transaction transaction, int dots) {
        shared.end();
        if (!life.may(Work.ISSUE)) {
            return Optional.of(life.loading());
        }
        if (peers.isEdge()) {
            var breach = rights().breach(transaction);
            if (breach.isPresent()) {
                return breach.map(EdgeRights.Breach::refusal);
            }
        }
        var tagged = data.broadcast.tag(self, dots, data.delivered(), time.next(), transaction);
        var own = frames.encode(tagged);
        // Membership changes may use the reserve: without a forgotten member the log can be pruned.
        var refusal = limit.refuse(own.whole(), !(transaction instanceof Transaction.Reissued));
        if (refusal.isEmpty()) {
            deliver(tagged, own);
        }
        return refusal;
    }

    /// Applies and logs an own transaction by its effects.
    void deliver(Tagged<Transaction> tagged, OwnFrame own) {
        data.broadcast.deliver(tagged);
        data.apply(tagged, data.state::apply);
        data.applied(tagged, own);
    }

    /// The working state, for drafts that change nothing: those of a leader and of a reissue.
    public WorkingState basis() {
        return data.state;
    }

    @Override
    public void perform(Duty duty) {
        var isDue = duty.look();
        while (isDue && life.may(duty.needs())) {
            shared.end();
            var due = duty.next();
            if (due == null || issue(due.transaction(), due.dots()).isPresent()) {
                return;
            }
            due.issued().run();
            isDue = duty.repeats();
        }
    }
}
