package io.minidote.server.data;

import io.minidote.base.Capability;
import io.minidote.base.Decoded;
import io.minidote.base.Invariant;
import io.minidote.broadcast.CausalBroadcast;
import io.minidote.broadcast.DirectDependencies;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.HashChains;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.OwnFrame;
import io.minidote.broadcast.Tagged;
import io.minidote.budget.Price;
import io.minidote.clock.CausalReader;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.execution.ChangeListener;
import io.minidote.execution.StateAudit;
import io.minidote.execution.WorkingState;
import io.minidote.membership.Folds;
import io.minidote.membership.HeldScope;
import io.minidote.membership.Membership;
import io.minidote.membership.MembershipAudit;
import io.minidote.membership.Release;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Action;
import io.minidote.replica.Settings;
import io.minidote.replica.Status;
import io.minidote.scope.EdgeScope;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.life.LifeState;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Time;
import io.minidote.state.LostWrites;
import io.minidote.state.Move;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedState;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import io.minidote.watch.BlockedUpdates;
import io.minidote.watch.ChangedObjects;
import io.minidote.watch.KeyChangeFeed;
import io.minidote.watch.Watches;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/// The data of a replica: its working state, the causal broadcast that orders the changes, and the
/// outbox that holds their results until they are on disk.
///
/// It changes in four ways. The [Writer] issues own transactions, the [Inbox] delivers those of
/// peers, [Merges] adopt whole states, and [LogReader] replays the log. Only this package sees the
/// fields below. Other packages read through [Contents], and act through [ReplicaOutput].
public final class Data implements Contents {

    private final ReplicaId self;
    private final Settings settings;
    private final Time time;
    private final Knowledge knowledge;
    private final LongSupplier joinedCluster;

    /// It has exactly the delivered transactions, and the requests of an open [SharedTransaction].
    final WorkingState state;

    /// It delivers each transaction once, after all that it depends on.
    final CausalBroadcast<Transaction> broadcast;

    /// Its frames are in the order of delivery, and its view covers only the persisted ones.
    final Outbox outbox;

    /// They learn of each change of the working state, in the order of the changes.
    final ChangeFollowers followers;

    /// Two of them, which also follow the single requests of an open [SharedTransaction].
    final KeyChangeFeed keyChangeFeed;

    final BlockedUpdates blockedUpdates;

    /// The working state adds the own writes that lose against concurrent ones.
    final LostWrites lostWrites;

    /// It learns of each delivered transaction, and of each merge.
    final ScopeBacklog backlog;

    /// It changes only with a merge.
    private EdgeScope scope;

    /// The objects that the current transaction has changed. It is empty between transactions.
    final ChangedObjects.Builder changedObjects = new ChangedObjects.Builder();

    /// Whether the working state differs from what was last handed out for publishing.
    boolean changed;

    /// Whether an interactive transaction is open or about to begin. Its updates will be concurrent
    /// with those that its view lacks.
    private boolean hasOldView;

    /// The own events up to this one are
    /// [unopposed][io.minidote.execution.TransactionBuilder#markUnopposed]: a transaction that
    /// lacks one of them may not begin.
    private long unopposedUpTo;

    /// The dependencies of the latest of them.
    private VectorClock unopposedAfter = VectorClock.EMPTY;

    /// The stable clock that the broadcast was told last.
    private VectorClock stabilized = VectorClock.EMPTY;

    /// False during the replay, which no later step returns to.
    private boolean hasBegun;

    private boolean isSnapshotWanted;
    private long changedElements;

    private final UnconfirmedExpiries unconfirmedExpiries;
    private final OriginRuns originRuns;
    private final WriteCopies copies;
    private final ReplicaOutput output;
    private final Inbox inbox;

    /// @param joinedCluster gives the cluster that a replica without one has decided to join
    public Data(
            ReplicaId self,
            Settings settings,
            SavedState saved,
            LifeState life,
            Presence peers,
            Time time,
            Knowledge knowledge,
            Resources resources,
            Watches watches,
            BlockedUpdates blockedUpdates,
            OwnWrites ownWrites,
            LongSupplier joinedCluster) {
        this.self = self;
        this.settings = settings;
        this.time = time;
        this.knowledge = knowledge;
        this.blockedUpdates = blockedUpdates;
        this.joinedCluster = joinedCluster;
        var view = saved.view();
        lostWrites = new LostWrites(self, this::delivered);
        state =
                new WorkingState(
                        view, settings.dedup(), settings.release(), Optional.of(lostWrites));
        originRuns = new OriginRuns(settings, knowledge, this);
        broadcast =
                new CausalBroadcast<>(
                        saved.heads(), this::read, originRuns, settings.limits().waitingBytes());
        Invariant.check(
                broadcast.delivered().equals(view.clock()),
                "the saved view has %s, its heads %s",
                view.clock(),
                broadcast.delivered());
        scope = HeldScope.of(state.get(HeldScope.KEY));
        backlog = new ScopeBacklog(self, settings, this);
        backlog.follow(view.clock());
        outbox = new Outbox(saved.appends(), view);
        outbox.chains.merge(view.clock(), saved.chains());
        keyChangeFeed = new KeyChangeFeed(state, this::followExpiry, settings.expiring().perStep());
        followers =
                new ChangeFollowers(
                        watches,
                        keyChangeFeed,
                        blockedUpdates,
                        ownWrites,
                        new DirectDependencies(saved.heads().isEmpty()),
                        changedObjects);
        unconfirmedExpiries = new UnconfirmedExpiries(self, settings, time, knowledge, this);
        copies = new WriteCopies(self, life, peers, time, knowledge, this);
        output = new ReplicaOutput(self, this, outbox, copies);
        inbox = new Inbox(this, settings, time, resources);
    }

    /// Decodes the frame of a peer. A decoder that throws has changed nothing.
    private Decoded<Tagged<Transaction>> read(Frame frame, Head before) {
        try {
            var bytes = new CausalReader(frame.bytes());
            // If all voters refused a committed entry, no member would have a state with it.
            if (bytes.remaining() > FrameReservation.ALWAYS
                    && !state.strong().group().equals(Optional.of(frame.first().replica()))) {
                var memory = new FrameReservation(frame.first(), state.layout().fits());
                bytes.checkCounts(count -> memory.charge(Price.WRITE, count, 0));
            }
            var decoded = FrameCodec.read(frame, before, bytes);
            return decoded instanceof Decoded.Value<Tagged<Transaction>>(var tagged)
                            && tagged.isFiltered()
                            && scope.isAll()
                    ? new Decoded.Malformed<>(0, "a whole transaction", "a filtered one")
                    : decoded;
        } catch (FrameReservation.Missing missing) {
            throw missing;
        } catch (RuntimeException | StackOverflowError thrown) {
            return new Decoded.Malformed<>(0, "a transaction", thrown.toString());
        }
    }

    // --- the ways in and out, for the assembly of a replica

    public ReplicaOutput output() {
        return output;
    }

    public Inbox inbox() {
        return inbox;
    }

    public WriteCopies copies() {
        return copies;
    }

    public OriginRuns originRuns() {
        return originRuns;
    }

    public UnconfirmedExpiries unconfirmedExpiries() {
        return unconfirmedExpiries;
    }

    public ScopeBacklog backlog() {
        return backlog;
    }

    public HashChains chains() {
        return outbox.chains;
    }

    // --- a step

    public boolean hasBegun() {
        return hasBegun;
    }

    /// Ends the replay, and publishes the first view.
    public void begin() {
        outbox.begin(view());
        unconfirmedExpiries.read();
        followers.began(published(), outbox::emit);
        hasBegun = true;
    }

    public void tick() {
        outbox.timeMarker.tick(time.ofDay(), time.steady());
        var _ = followExpiry();
    }

    /// Lets the blocked updates know of the keys that have expired.
    public void reportExpired() {
        followers.expired(state.expiryIndex(), time.expiry().millis());
    }

    /// See [KeyChangeFeed#want].
    public void reportChanges(boolean isWanted) {
        keyChangeFeed.want(isWanted);
    }

    /// See [Outbox#room(long, long)].
    public void room(long bytes, long reserve) {
        outbox.room(bytes, reserve);
    }

    /// The log has this number of frames on disk.
    public void persisted(long appends) {
        outbox.persisted(appends);
    }

    /// Makes the unopposed events stable: their objects already lack the metadata for concurrent
    /// ones.
    public void stabilizeUnopposed() {
        if (unopposedUpTo > knowledge.stable().get(self)) {
            knowledge.merge(unopposedAfter.with(self, unopposedUpTo));
        }
    }

    /// Drops the metadata of stable events, and the replies that are too old.
    public void stabilize(VectorClock stable) {
        if (stable != stabilized) {
            stabilized = stable;
            broadcast.stabilize(stable);
        }
        changed |= state.stabilize(stable, delivered(), time.steady());
        var ahead = time.ofDay().plus(settings.maxDrift());
        changed |= state.forgetAnswers(time.last(), ahead, settings.memory().max());
    }

    /// Whether the working state differs from the latest view.
    public boolean hasChanged() {
        return changed;
    }

    /// Makes a new view, which readers get once it is on disk.
    public View publish() {
        changed = false;
        var view = view();
        outbox.hold(new Action.Publish(view));
        return view;
    }

    /// Asks for a snapshot at the end of this step.
    public void wantSnapshot() {
        isSnapshotWanted = true;
    }

    public void saveIfWanted() {
        if (isSnapshotWanted) {
            isSnapshotWanted = false;
            outbox.hold(new Action.Save(saved()));
        }
    }

    /// The held actions of this step leave together.
    public void endBatch() {
        outbox.endBatch();
    }

    /// See [Outbox#release].
    public boolean release() {
        return outbox.release();
    }

    /// Reports the changes of the view that [#release] has published.
    public void reportPublished() {
        followers.published(published(), outbox::emit);
    }

    /// Lets out the other released actions.
    public void flush() {
        outbox.flush();
    }

    /// See [Outbox#takeSendable].
    public List<OwnFrame> takeSendable() {
        return outbox.takeSendable();
    }

    /// The actions of the step, in their order.
    public List<Action> drain() {
        return outbox.drain();
    }

    /// Whether nothing waits for the disk, for peers or for a sweep.
    public boolean isIdle() {
        return outbox.isEmpty() && !state.awaitsSweep();
    }

    /// Checks the invariants that are too costly for a node.
    public void audit() {
        StateAudit.check(state, delivered());
        if (stabilized.covers(delivered()) && !state.awaitsSweep()) {
            StateAudit.checkAtRest(state);
        }
        MembershipAudit.check(membership(), delivered());
        broadcast.audit();
    }

    // --- views

    /// The working state as a view. It may contain updates that are not on disk yet.
    private View view() {
        time.reach();
        var last = time.last();
        var expiry = followExpiry();
        return state.view(
                delivered(),
                knowledge.stable(),
                // Content outside a scope may expire, too.
                state.expiryIndex().isEmpty() && scope.isAll() && last.compareTo(expiry) < 0
                        ? last
                        : expiry,
                // No client waits for the first view.
                hasBegun ? settings.expiring().perStep() : Integer.MAX_VALUE);
    }

    /// The whole state, up to the latest append.
    public SavedState saved() {
        outbox.timeMarker.beforeSnapshot();
        return new SavedState(
                outbox.appended(), view(), heads(), time.last(), outbox.chains.ends());
    }

    /// Returns [io.minidote.server.time.Times#expiry]. If that has gone back, it first reports the
    /// content that returns to all parts that report changes.
    HybridTime followExpiry() {
        var now = time.expiry();
        var setback =
                state.returnedKeys()
                        .follow(now.millis(), time.steady(), settings.expiring().perStep());
        if (setback != null) {
            followers.wentBack(setback);
            changed |= setback.isVisible();
        }
        return now;
    }

    /// See [#hasOldView].
    public void keepOldView(boolean isKept) {
        hasOldView = isKept;
    }

    boolean hasOldView() {
        return hasOldView;
    }

    public long unopposedUpTo() {
        return unopposedUpTo;
    }

    void unopposed(long upTo, VectorClock after) {
        unopposedUpTo = upTo;
        unopposedAfter = after;
    }

    // --- applied transactions

    /// See [ChangeFollowers#apply].
    void apply(
            Tagged<Transaction> tagged, BiConsumer<Tagged<Transaction>, ChangeListener> applier) {
        followers.apply(tagged, applier);
        outbox.timeMarker.appended(tagged.time());
    }

    /// A transaction of this replica has been applied.
    void applied(Tagged<Transaction> tagged, OwnFrame own) {
        followers.issued(tagged);
        outbox.append(own);
        outbox.timeMarker.appended(tagged.time());
        logged(tagged.payload());
        // Only an edge passes its own frames on in slices, and one of them may end parts.
        backlog.add(
                tagged,
                !scope.isAll()
                                && FrameCodec.readAlone(own.whole())
                                        instanceof Decoded.Value<Tagged<Transaction>>(var inFrame)
                        ? inFrame.payload()
                        : tagged.payload());
    }

    /// The state of a peer has been merged.
    void merged() {
        scope = HeldScope.of(state.get(HeldScope.KEY));
        backlog.merged();
        followers.merged(delivered());
    }

    void logged(Transaction transaction) {
        count(transaction);
        changed = true;
    }

    /// Counts the changed elements of a transaction in the log.
    void count(Transaction logged) {
        for (var effect : logged.effects()) {
            changedElements += effect.changedElements();
        }
    }

    // --- figures

    /// The number of elements that all replayed and logged transactions have changed.
    public long changedElements() {
        return changedElements;
    }

    /// The number of frames in the log, and of those before it.
    public long appended() {
        return outbox.appended();
    }

    /// See [WorkingState#oldBytes].
    public long oldBytes() {
        return state.oldBytes();
    }

    public Status.Lost lost() {
        return new Status.Lost(lostWrites.count(), lostWrites.latest());
    }

    // --- contents

    @Override
    public VectorClock delivered() {
        return broadcast.delivered();
    }

    @Override
    public Dot nextDot() {
        return new Dot(self, delivered().get(self) + 1);
    }

    @Override
    public VectorClock replyClock() {
        return membership().abridged(delivered());
    }

    @Override
    public boolean isCutOff(VectorClock clock) {
        var keys = state.strong();
        return keys.epoch().filter(epoch -> knowledge.stable().contains(epoch.by())).isPresent()
                && keys.origins().stream()
                        .anyMatch(origin ->
                                !keys.group().equals(Optional.of(origin))
                                        && clock.get(origin) > delivered().get(origin));
    }

    @Override
    public long cluster() {
        var founded = published().membership().cluster();
        return founded != 0 ? founded : joinedCluster.getAsLong();
    }

    @Override
    public boolean accepts(ReplicaId peer, Capability capability) {
        var release = settings.release();
        return capability.isIn(release.level())
                && (release == Release.ASSUMED
                        || capability.isIn(state.upgrade().acceptedBy(peer)));
    }

    @Override
    public boolean fitsHeap(long bytes) {
        return state.layout().fits().test(bytes);
    }

    @Override
    public boolean fits(int bytes) {
        return outbox.reserve() + bytes <= roomForRemoval();
    }

    /// The length of a frame that only removes data, for which the log has room.
    long roomForRemoval() {
        return outbox.room() - broadcast.waitingBytes() - Outbox.FRAME_OVERHEAD;
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> S get(Key<S, O, E> key) {
        return state.get(key);
    }

    @Override
    public Membership membership() {
        return state.membership();
    }

    @Override
    public NavigableMap<ReplicaId, Head> heads() {
        return broadcast.heads();
    }

    @Override
    public Head head(ReplicaId origin) {
        return broadcast.head(origin);
    }

    @Override
    public VectorClock taken() {
        return broadcast.taken();
    }

    @Override
    public View published() {
        return outbox.published();
    }

    @Override
    public boolean hasListed() {
        return outbox.hasListed();
    }

    @Override
    public long sendableBytes() {
        return outbox.sendableBytes();
    }

    @Override
    public boolean isAlone() {
        return state.isAlone();
    }

    /// The scope with which this replica was admitted.
    EdgeScope ownScope() {
        return membership().scope(self);
    }

    @Override
    public EdgeScope scope() {
        return scope;
    }

    @Override
    public int level() {
        return state.level();
    }

    @Override
    public Upgrade upgrade() {
        return state.upgrade();
    }

    @Override
    public StrongKeys strong() {
        return state.strong();
    }

    @Override
    public Move move() {
        return state.move();
    }

    @Override
    public Folds folds() {
        return state.folds();
    }

    @Override
    public RememberedReplies answers() {
        return state.answers();
    }

    @Override
    public Objects objects() {
        return state.objects();
    }

    @Override
    public long weight() {
        return state.weight();
    }
}
