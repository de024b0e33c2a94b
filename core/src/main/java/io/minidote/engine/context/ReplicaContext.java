package io.minidote.engine.context;

import io.minidote.base.Capability;
import io.minidote.base.Decoded;
import io.minidote.base.Invariant;
import io.minidote.broadcast.AntiEntropy;
import io.minidote.broadcast.CausalBroadcast;
import io.minidote.broadcast.DirectDependencies;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.OwnFrame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.SentBounds;
import io.minidote.broadcast.Stability;
import io.minidote.broadcast.Tagged;
import io.minidote.broadcast.Transit;
import io.minidote.budget.Price;
import io.minidote.budget.Shortage;
import io.minidote.clock.CausalReader;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.engine.peers.Peers;
import io.minidote.execution.ChangeListener;
import io.minidote.execution.WorkingState;
import io.minidote.life.Life;
import io.minidote.life.Work;
import io.minidote.membership.Membership;
import io.minidote.membership.Release;
import io.minidote.membership.RunHistory;
import io.minidote.membership.RunRecords;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.replica.StepLimit;
import io.minidote.state.LostWrites;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import io.minidote.transfer.Donor;
import io.minidote.transfer.StateFetcher;
import io.minidote.transfer.TransferContext;
import io.minidote.watch.BlockedUpdates;
import io.minidote.watch.ChangedObjects;
import io.minidote.watch.KeyChangeFeed;
import io.minidote.watch.Watches;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The context that the handlers of one replica share: its identity, data and peers, its [Life] and
/// its [ReplicaTime].
public final class ReplicaContext {

    public final ReplicaId self;
    public final Settings settings;
    public final WorkingState state;
    public final LostWrites lostWrites;
    public final OwnWrites ownWrites;
    public final CausalBroadcast<Transaction> broadcast;
    public final Stability stability;
    public final DirectDependencies directDependencies;
    public final ReplicaTime time;
    public final Life life;
    public final Peers peers;
    private final LifeFacts lifeFacts = new LifeFacts(this);
    public final Outbox outbox;
    public final JoinDecision joinDecision;
    public final RemovalDecision removalDecision;
    public final Watches watches;
    public final KeyChangeFeed keyChangeFeed;
    public final BlockedUpdates blockedUpdates;
    public final RightsDemand rightsDemand;
    public final WriteCopies copies = new WriteCopies(this);
    public final Transit transit;

    public final Donor donor;
    public final StateFetcher stateFetcher;
    public final IdentityCheck identityCheck = new IdentityCheck();
    public final UnconfirmedExpiries unconfirmedExpiries = new UnconfirmedExpiries(this);
    public final OriginRuns originRuns = new OriginRuns(this);
    public final HistoryConflicts conflicts = new HistoryConflicts();

    /// Both are made after the replay.
    private Optional<AntiEntropy> antiEntropy = Optional.empty();

    private Optional<SentBounds> sentBounds = Optional.empty();

    /// The limit of the running step.
    public StepLimit stepLimit = StepLimit.NONE;

    public final Shortage shortage = new Shortage();

    private boolean savesMemory;

    /// Whether the working state differs from what was last handed out for publishing.
    public boolean changed;

    private long changedElements;

    /// Whether an interactive transaction is open or about to begin. Its updates will be concurrent
    /// with those that its view lacks.
    public boolean hasOldView;

    /// The own events up to this one are
    /// [unopposed][io.minidote.execution.TransactionBuilder#markUnopposed]: a transaction that
    /// lacks one of them may not begin.
    public long unopposedUpTo;

    /// The dependencies of the latest of them.
    public VectorClock unopposedAfter = VectorClock.EMPTY;

    /// The objects that the current transaction has changed.
    public final ChangedObjects.Builder changedObjects = new ChangedObjects.Builder();

    public ReplicaContext(ReplicaId self, Settings settings, SavedState saved) {
        this.self = self;
        this.settings = settings;
        life = new Life(self, lifeFacts);
        broadcast =
                new CausalBroadcast<>(
                        saved.heads(), this::read, originRuns, settings.limits().waitingBytes());
        broadcast.deliverWaitingWhile(this::mayDeliverWaiting);
        Invariant.check(
                broadcast.delivered().equals(saved.view().clock()),
                "the saved view has %s, its heads %s",
                saved.view().clock(),
                broadcast.delivered());
        ownWrites = new OwnWrites(self, saved.view().clock());
        lostWrites = new LostWrites(self, broadcast::delivered);
        state =
                new WorkingState(
                        saved.view(),
                        settings.dedup(),
                        settings.release(),
                        Optional.of(lostWrites));
        stability = new Stability(saved.view().stable());
        directDependencies = new DirectDependencies(saved.heads().isEmpty());
        time = new ReplicaTime(self.name(), settings, saved.time());
        outbox = new Outbox(saved.appends(), saved.view());
        outbox.chains.merge(saved.view().clock(), saved.chains());
        transit =
                new Transit(
                        settings.freshCluster(),
                        settings.limits().retryAfter(),
                        this::lastExchange,
                        this::send);
        peers = new Peers(self, settings.role(), settings.limits(), this::membership, transit);
        joinDecision = new JoinDecision(self, settings, peers);
        removalDecision = new RemovalDecision(self, settings.limits(), peers);
        watches = new Watches(settings.watches(), settings.freshCluster(), saved.view().clock());
        keyChangeFeed = new KeyChangeFeed(state, this::followExpiry, settings.expiring().perStep());
        blockedUpdates = new BlockedUpdates(settings.expectingRequests());
        rightsDemand = new RightsDemand(settings.limits().retryAfter());

        donor = new Donor(settings.freshCluster(), settings.limits(), transit, new PeerOutput());
        stateFetcher =
                new StateFetcher(
                        settings.limits(),
                        transit,
                        settings.memory(),
                        saved.view().objects().layout(),
                        new PeerOutput());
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
            return FrameCodec.read(frame, before, bytes);
        } catch (FrameReservation.Missing missing) {
            throw missing;
        } catch (RuntimeException | StackOverflowError thrown) {
            return new Decoded.Malformed<>(0, "a transaction", thrown.toString());
        }
    }

    private Instant lastExchange(String name) {
        return peers.lastExchange(name);
    }

    public boolean hasBegun() {
        return antiEntropy.isPresent();
    }

    /// Makes the unopposed events stable: their objects already lack the metadata for concurrent
    /// ones.
    public void stabilizeUnopposed() {
        if (unopposedUpTo > stability.stable().get(self)) {
            stability.merge(unopposedAfter.with(self, unopposedUpTo));
        }
    }

    /// @param waits whether transactions of an origin have arrived and wait for those of another
    public void begin(Predicate<ReplicaId> waits) {
        outbox.begin(view());
        unconfirmedExpiries.read();
        watches.published(published(), outbox::emit);
        life.begin(published().membership());
        sentBounds =
                Optional.of(
                        new SentBounds(
                                published().clock(),
                                peer -> membership().contains(peer),
                                peer ->
                                        withholdsFrom(peer)
                                                || unconfirmedExpiries.withholdsFrom(peer)));
        antiEntropy =
                Optional.of(
                        new AntiEntropy(
                                self,
                                published().clock().get(self),
                                settings.limits(),
                                sentBounds(),
                                transit,
                                waits,
                                new PeerOutput()));
    }

    public AntiEntropy antiEntropy() {
        return antiEntropy.orElseThrow();
    }

    /// Whether a clock has transactions of an earlier group that no member has, and that are
    /// concurrent with stable ones.
    public boolean isCutOff(VectorClock clock) {
        var keys = state.strong();
        return keys.epoch().filter(epoch -> stability.stable().contains(epoch.by())).isPresent()
                && keys.origins().stream()
                        .anyMatch(origin ->
                                !keys.group().equals(Optional.of(origin))
                                        && clock.get(origin) > delivered().get(origin));
    }

    public SentBounds sentBounds() {
        return sentBounds.orElseThrow();
    }

    // --- the life

    /// Whether the replica's [Life] permits some work now.
    public boolean may(Work work) {
        return life.permits().allow(work);
    }

    /// The stage of that life in words, with the progress of a join or a state transfer.
    public String progress() {
        return lifeFacts.progress();
    }

    /// The refusal of work that is not permitted.
    public Response loading() {
        return new Response.Loading(progress());
    }

    // --- the data

    public VectorClock delivered() {
        return broadcast.delivered();
    }

    public Dot nextDot() {
        return new Dot(self, delivered().get(self) + 1);
    }

    /// The delivered events, as a reply names them.
    public VectorClock replyClock() {
        return membership().abridged(delivered());
    }

    public Membership membership() {
        return state.membership();
    }

    /// The events that are stable if only the hubs count.
    public VectorClock stableAmongHubs() {
        var membership = membership();
        if (!peers.servesEdges()) {
            return stability.stable();
        }
        var leaving =
                membership.leaving().keySet().stream()
                        .filter(member ->
                                membership.contains(member) && !membership.isEdge(member));
        var floors =
                Stream.concat(membership.hubs().stream(), leaving).map(stability::counted).toList();
        return floors.isEmpty()
                ? stability.stable()
                : stability.stable().join(VectorClock.meet(floors));
    }

    public View published() {
        return outbox.published();
    }

    /// The working state as a view. It may contain updates that are not on disk yet.
    public View view() {
        time.hybrid().reach(time.ofDay());
        var last = time.hybrid().last();
        var expiry = followExpiry();
        return state.view(
                delivered(),
                stability.stable(),
                state.expiryIndex().isEmpty() && last.compareTo(expiry) < 0 ? last : expiry,
                // No client waits for the first view.
                hasBegun() ? settings.expiring().perStep() : Integer.MAX_VALUE);
    }

    /// The whole state, up to the latest append.
    public SavedState saved() {
        outbox.timeMarker.beforeSnapshot();
        return new SavedState(
                outbox.appended(),
                view(),
                broadcast.heads(),
                time.hybrid().last(),
                outbox.chains.ends());
    }

    /// The cluster in the published view, or the one that this replica is joining; 0 if none.
    public long cluster() {
        var founded = published().membership().cluster();
        return founded != 0 ? founded : joinDecision.adopted();
    }

    /// Whether the log has room for one more frame beside all waiting ones, which are appended as
    /// soon as their dependencies are delivered.
    public boolean fits(int bytes) {
        return outbox.reserve() + bytes <= roomForRemoval();
    }

    /// The length of a frame that only removes data, for which the log has room.
    public long roomForRemoval() {
        return outbox.room() - broadcast.waitingBytes() - Outbox.FRAME_OVERHEAD;
    }

    /// Whether this replica and a peer both have a capability.
    public boolean accepts(ReplicaId peer, Capability capability) {
        var release = settings.release();
        return capability.isIn(release.level())
                && (release == Release.ASSUMED
                        || capability.isIn(state.upgrade().acceptedBy(peer)));
    }

    // --- time

    public void pass(Input.Tick tick) {
        time.pass(tick, state, broadcast, peers);
        transit.tick(time.steady());
        stability.ignoreTimesAfter(time.hybrid().horizon());
        outbox.timeMarker.tick(time.ofDay(), time.steady());
        var _ = followExpiry();
    }

    /// Returns [ReplicaTime#expiry]. If that has gone back, it first reports the content that
    /// returns to all parts that report changes.
    public HybridTime followExpiry() {
        var now = time.expiry();
        var setback =
                state.returnedKeys()
                        .follow(now.millis(), time.steady(), settings.expiring().perStep());
        if (setback != null) {
            keyChangeFeed.wentBack(setback);
            if (setback.isVisible()) {
                watches.returned(setback);
                blockedUpdates.retryAll();
                changed = true;
            }
        }
        return now;
    }

    // --- applied transactions

    /// Applies a transaction. Listeners get the changes of each section, as at its origin.
    public void apply(
            Tagged<Transaction> tagged, BiConsumer<Tagged<Transaction>, ChangeListener> applier) {
        if (keyChangeFeed.isWanted()) {
            for (var section : Sections.split(tagged)) {
                keyChangeFeed.before(section);
                applier.accept(section, changedObjects);
                keyChangeFeed.after(section);
            }
        } else {
            applier.accept(tagged, changedObjects);
        }
        blockedUpdates.delivered(tagged.payload().effects());
        outbox.timeMarker.appended(tagged.time());
    }

    /// Counts the changed elements of a transaction in the log.
    public void count(Transaction logged) {
        for (var effect : logged.effects()) {
            changedElements += effect.changedElements();
        }
    }

    public long changedElements() {
        return changedElements;
    }

    /// A transaction of this replica has been applied.
    public void applied(Tagged<Transaction> tagged, OwnFrame own) {
        watches.delivered(tagged, changedObjects.build());
        directDependencies.issued();
        ownWrites.issued(tagged);
        outbox.append(own);
        outbox.timeMarker.appended(tagged.time());
        count(tagged.payload());
        changed = true;
    }

    // --- identity

    /// Whether a peer has yet to report which runs of this replica it knows. At its first restart a
    /// replica has no runs, but still needs the number of events that it has reported.
    public boolean compares(ReplicaId peer) {
        if (!identityCheck.isUncompared(peer)) {
            return false;
        }
        return !runs().isEmpty()
                || identityCheck.isRunUnannounced() && !membership().members().isEmpty();
    }

    /// Whether no data is sent to a peer, because this replica may be a copy. A peer without an
    /// event of this replica, or without its own join, may need that data before it can compare.
    private boolean withholdsFrom(ReplicaId peer) {
        return identityCheck.copy().isPresent()
                || conflicts.contains(peer)
                || compares(peer)
                        && (!identityCheck.isPassed()
                                || antiEntropy().reported(peer).get(self) > 0
                                        && !peers.isJoining(peer));
    }

    /// This replica's own runs.
    public RunHistory runs() {
        return RunHistory.read(state.get(RunHistory.key(self)).value());
    }

    public RunRecords runRecords() {
        return new RunRecords(state.get(RunRecords.key(self)));
    }

    /// The number of own events that this replica shares with data that has these runs of it, if
    /// both have more.
    public long commonWith(RunHistory theirs) {
        return Math.max(runRecords().with(runs()).common(theirs), identityCheck.stableAtStart());
    }

    /// Handles the clock of a peer. Events of this replica that are missing here show a restored or
    /// replaced disk. The peer's runs then tell whether this replica has used their dots again.
    public void meet(ReplicaId peer, VectorClock clock) {
        if (clock.get(self) > delivered().get(self)) {
            identityCheck.unreachable(peer);
            if (!compares(peer)) {
                endEarlierCopy(peer, clock.get(self));
            }
        }
    }

    /// Ends this replica: its next event would have a dot that names another one at a peer.
    public void endEarlierCopy(ReplicaId peer, long known) {
        endCopy(
                "%s knows %s:%d, but here only %d are known"
                        .formatted(peer, self, known, delivered().get(self)),
                OptionalLong.empty());
    }

    /// Starts over after a conflict. If that concerns the own events, their runs will prove which
    /// of them the cluster has.
    public void giveWay(String why) {
        var isOrigin =
                conflicts.all().values().stream().anyMatch(it -> it.at().replica().equals(self));
        life.startOver(why, isOrigin ? OptionalLong.of(0) : OptionalLong.empty());
    }

    /// Ends this replica, because its data is a copy. An edge without an uplink does so later. Its
    /// uplink may be a hub that has joined since the copy was made.
    ///
    /// @param common present after a fork: the number of own events that the original has, too
    public void endCopy(String why, OptionalLong common) {
        if (identityCheck.copy().isPresent()
                || settings.isEdge()
                        && life.isComplete()
                        && peers.heardHubs().isEmpty()
                        && !peers.hearsUnknownHub()) {
            identityCheck.foundCopy(
                    new IdentityCheck.Copy(why, common.orElse(delivered().get(self))));
        } else if (common.isPresent()) {
            life.startOver(why, common);
        } else {
            life.renew(why);
        }
    }

    // --- replies and messages

    public void note(String text) {
        outbox.emit(new Action.Note(text));
    }

    public void reply(CallId to, Response response) {
        if (to instanceof BatchItem item) {
            item.answer(response);
        } else {
            var reply = new Action.Reply(to, response);
            if (!copies.hold(reply)) {
                outbox.hold(reply);
            }
        }
    }

    /// Replies without waiting for the disk, or for copies.
    public void replyNow(CallId to, Response response) {
        outbox.emit(new Action.Reply(to, response));
    }

    /// Sends a message that is derived from the published view, or from no data.
    public void send(String peer, PeerMessage message) {
        outbox.emit(new Action.Send(peer, new Envelope(self, cluster(), message)));
    }

    /// Sends a message that is derived from the working state, once that is on disk.
    public void holdSend(String peer, PeerMessage message) {
        outbox.hold(new Action.Send(peer, new Envelope(self, cluster(), message)));
    }

    /// The replica as anti-entropy and state transfers see it.
    private final class PeerOutput implements AntiEntropy.Out, TransferContext {
        @Override
        public void send(String peer, PeerMessage message) {
            ReplicaContext.this.send(peer, message);
        }

        @Override
        public void fetch(AntiEntropy.Fetch fetch) {
            outbox.emit(new Action.Fetch(fetch));
        }

        @Override
        public int runAt(ReplicaId peer, ReplicaId origin, long counter) {
            // While a level is held, a peer that has announced more may have gone back.
            return Capability.CHAINED_BATCHES.isIn(state.level())
                            && accepts(peer, Capability.CHAINED_BATCHES)
                    ? originRuns.markAt(origin, counter)
                    : PeerMessage.NO_RUN;
        }

        @Override
        public void emit(Action action) {
            outbox.emit(action);
        }

        @Override
        public void hold(Action action) {
            outbox.hold(action);
        }

        @Override
        public VectorClock delivered() {
            return broadcast.delivered();
        }

        @Override
        public VectorClock reportedBy(ReplicaId peer) {
            return antiEntropy().reported(peer);
        }

        @Override
        public boolean isForgotten(ReplicaId peer) {
            return membership().isForgotten(peer);
        }

        @Override
        public boolean isEdge() {
            return settings.isEdge();
        }

        @Override
        public boolean isEdge(ReplicaId peer) {
            return membership().isEdge(peer);
        }

        @Override
        public long weight() {
            return state.weight();
        }

        @Override
        public boolean isDiskFull() {
            return !fits(0);
        }
    }

    /// Shrinks the buffers for peers while the process is short of memory.
    public void saveMemory(boolean isOn) {
        savesMemory = isOn;
        antiEntropy().saveMemory(isOn);
    }

    public boolean isShortOfMemory() {
        return savesMemory;
    }

    /// `limit.waiting`. While the process is short of memory, it is at most the bytes that one peer
    /// has in flight.
    public long waitingLimit() {
        var limits = settings.limits();
        return savesMemory
                ? Math.min(limits.waitingBytes(), limits.windowBytes() + limits.transactionBytes())
                : limits.waitingBytes();
    }

    /// No limit applies while a member leaves, because its waiting transactions would be dropped.
    public boolean mayDeliverWaiting() {
        return stepLimit.admitsDelivery() || !membership().leaving().isEmpty();
    }
}
