package io.minidote.engine.context;

import io.minidote.base.Capability;
import io.minidote.base.Decoded;
import io.minidote.base.Durations;
import io.minidote.base.Invariant;
import io.minidote.broadcast.AntiEntropy;
import io.minidote.broadcast.CausalBroadcast;
import io.minidote.broadcast.DirectDependencies;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.OwnFrame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.broadcast.SentBounds;
import io.minidote.broadcast.Stability;
import io.minidote.broadcast.Tagged;
import io.minidote.broadcast.Transit;
import io.minidote.budget.Price;
import io.minidote.budget.Shortage;
import io.minidote.clock.CausalReader;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridClock;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.execution.ChangeListener;
import io.minidote.execution.ExpiryIndex;
import io.minidote.execution.WorkingState;
import io.minidote.membership.JoinDecision;
import io.minidote.membership.Membership;
import io.minidote.membership.Release;
import io.minidote.membership.RemovalDecision;
import io.minidote.membership.RunHistory;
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
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// The context that the handlers of one replica share: its identity, data, progress and time.
public final class ReplicaContext {

    private static final Duration AHEAD = Durations.times(MachineClocks.CLOSE, 2);

    public final ReplicaId self;
    public final Settings settings;
    public final WorkingState state;
    public final LostWrites lostWrites;
    public final CausalBroadcast<Transaction> broadcast;
    public final Stability stability;
    public final DirectDependencies directDependencies;
    public final HybridClock hybridClock;
    public final Outbox outbox;
    public final JoinDecision joinDecision;
    public final RemovalDecision removalDecision;
    public final Watches watches;
    public final KeyChangeFeed keyChangeFeed;
    public final BlockedUpdates blockedUpdates;
    public final RightsDemand rightsDemand;
    public final WriteCopies copies = new WriteCopies(this);
    public final Transit transit;

    /// The names of the peers that the link reports as connected.
    public final SortedSet<String> connected = new TreeSet<>();

    public final Donor donor;
    public final StateFetcher stateFetcher;
    public final IdentityCheck identityCheck = new IdentityCheck();

    /// Both are made after the replay.
    private Optional<AntiEntropy> antiEntropy = Optional.empty();

    private Optional<SentBounds> sentBounds = Optional.empty();

    /// The phase in the published view: a founding or join counts once it is on disk.
    public Phase phase = Phase.EMPTY;

    /// Whether this replica has ended, because it has left or continues as a new one. Then it
    /// issues no more events.
    public boolean hasEnded;

    /// Whether it has ended for a merge in place. Then it accepts no frames either.
    public boolean isPaused;

    /// The limit of the running step.
    public StepLimit stepLimit = StepLimit.NONE;

    public final Shortage shortage = new Shortage();

    /// Whether the members refuse this node as expelled. Its updates would reach none of them.
    public boolean isExpelled;

    /// Whether requests wait until the view has what the members showed after a start or a freeze.
    public boolean isCatchingUp;

    private boolean savesMemory;

    public Optional<Leave> leave = Optional.empty();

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

    /// The time that deadlines are compared with, as of the last tick.
    public Instant now = Instant.EPOCH;

    /// The time that waiting is measured by. It never goes back, even if [#now] does.
    public Instant steadyTime = Instant.EPOCH;

    /// The time of day, which may jump.
    public final MachineClocks machineClocks;

    /// The members whose clocks are compared.
    private Membership timed = Membership.NONE;

    /// The objects that the current transaction has changed.
    public final ChangedObjects.Builder changedObjects = new ChangedObjects.Builder();

    private String progress = "starting";

    public ReplicaContext(ReplicaId self, Settings settings, SavedState saved) {
        this.self = self;
        this.settings = settings;
        broadcast =
                new CausalBroadcast<>(saved.heads(), this::read, settings.limits().waitingBytes());
        broadcast.deliverWaitingWhile(this::mayDeliverWaiting);
        Invariant.check(
                broadcast.delivered().equals(saved.view().clock()),
                "the saved view has %s, its heads %s",
                saved.view().clock(),
                broadcast.delivered());
        lostWrites = new LostWrites(self, broadcast::delivered);
        state =
                new WorkingState(
                        saved.view(),
                        settings.dedup(),
                        settings.release(),
                        Optional.of(lostWrites));
        stability = new Stability(saved.view().stable());
        directDependencies = new DirectDependencies(saved.heads().isEmpty());
        hybridClock = new HybridClock(saved.time(), settings.maxDrift());
        machineClocks = new MachineClocks(saved.time().instant());
        outbox = new Outbox(saved.appends(), saved.view());
        outbox.chains.merge(saved.view().clock(), saved.chains());
        var silentAfter = Durations.times(settings.limits().helloEvery(), 5);
        joinDecision =
                new JoinDecision(
                        self,
                        settings.seeds(),
                        settings.startedOver(),
                        settings.peers(),
                        silentAfter);
        removalDecision = new RemovalDecision(self, silentAfter);
        watches = new Watches(settings.watches(), settings.freshCluster(), saved.view().clock());
        keyChangeFeed = new KeyChangeFeed(state, this::expiryTime);
        blockedUpdates = new BlockedUpdates(settings.expectingRequests());
        rightsDemand = new RightsDemand(settings.limits().retryAfter());
        transit = new Transit(settings.freshCluster(), settings.limits().retryAfter(), this::send);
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
        watches.published(published(), outbox::emit);
        phase = phaseOf(published().membership());
        sentBounds =
                Optional.of(
                        new SentBounds(published().clock(), this::accepts, this::withholdsFrom));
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

    /// Whether clients are served: it is complete, and may continue under this identity.
    public boolean serves() {
        return phase == Phase.COMPLETE && !hasEnded && !isExpelled && identityCheck.isPassed();
    }

    /// Whether it [#serves], and remains a member.
    public boolean isActive() {
        return serves() && leave.isEmpty() && membership().remains(self);
    }

    /// Whether clients may read. Updates wait while members compare what they have of this replica.
    public boolean isReadable() {
        return phase == Phase.COMPLETE
                && !hasEnded
                && !isExpelled
                && !hasAnnouncedLeave()
                && (identityCheck.isPassed() || !identityCheck.isNameInUse());
    }

    /// Whether this replica has begun its own forgetting. That event may never reach a member. So
    /// no client may get a clock with it: all members would refuse that clock.
    public boolean hasAnnouncedLeave() {
        return leave.isPresent() && membership().isForgotten(self);
    }

    /// Whether this replica takes a ticket to leave. Earlier releases don't.
    public boolean leavesInTurn() {
        return Capability.LEAVE_TICKETS.isIn(settings.release().level());
    }

    /// Whether a leave keeps this replica from accepting the updates of peers. After its
    /// announcement, no member would get them from it.
    public boolean refusesPeers() {
        return leave.isPresent()
                ? hasAnnouncedLeave() || !leavesInTurn()
                : hasEnded && membership().ended().contains(self);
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

    /// The remaining members that are heard, including this replica.
    public SortedSet<ReplicaId> heardMembers() {
        return removalDecision.heard(membership());
    }

    public View published() {
        return outbox.published();
    }

    /// The working state as a view. It may contain updates that are not on disk yet.
    public View view() {
        hybridClock.reach(machineClocks.now());
        return state.view(
                delivered(),
                stability.stable(),
                state.expiryIndex().isEmpty() && hybridClock.last().compareTo(expiryTime()) < 0
                        ? hybridClock.last()
                        : expiryTime(),
                hasBegun() ? ExpiryIndex.STEP : Integer.MAX_VALUE); // no client waits for the first
    }

    /// The whole state, up to the latest append.
    public SavedState saved() {
        outbox.timeMarker.beforeSnapshot();
        return new SavedState(
                outbox.appended(),
                view(),
                broadcast.heads(),
                hybridClock.last(),
                Capability.FAULT_REPORTS.isIn(state.level())
                        ? outbox.chains.ends()
                        : new TreeMap<>());
    }

    /// The cluster in the published view, or the one that this replica is joining; 0 if none.
    public long cluster() {
        var founded = published().membership().cluster();
        return founded != 0 ? founded : joinDecision.adopted();
    }

    public Phase phaseOf(Membership membership) {
        if (membership.cluster() == 0) {
            return Phase.EMPTY;
        }
        return membership.contains(self) ? Phase.COMPLETE : Phase.JOINING;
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

    /// Whether a peer reads the messages of [Capability#MEMBER_REPORTS].
    public boolean accepts(ReplicaId peer) {
        return accepts(peer, Capability.MEMBER_REPORTS);
    }

    /// Whether this replica and a peer both have a capability.
    public boolean accepts(ReplicaId peer, Capability capability) {
        var release = settings.release();
        return capability.isIn(release.level())
                && (release == Release.ASSUMED
                        || capability.isIn(state.upgrade().acceptedBy(peer)));
    }

    /// Whether `member` is a peer, and both sides have [Capability#FAULT_REPORTS].
    public boolean knowsFaults(ReplicaId member) {
        return !member.name().equals(self.name()) && accepts(member, Capability.FAULT_REPORTS);
    }

    // --- time

    /// The time in which a request is repeated `count` times.
    public Duration retries(int count) {
        return Durations.times(settings.limits().retryAfter(), count);
    }

    /// The time in which each peer is greeted `count` times: a second each, except in the
    /// simulator.
    public Duration greetings(int count) {
        return Durations.times(settings.limits().helloEvery(), count);
    }

    /// The time in which the clock is reported `count` times.
    public Duration reports(int count) {
        return Durations.times(settings.limits().reportEvery(), count);
    }

    public void pass(Input.Tick tick) {
        steadyTime =
                tick.now().isAfter(now)
                        ? steadyTime.plus(Duration.between(now, tick.now()))
                        : steadyTime;
        now = tick.now();
        transit.tick(steadyTime);
        if (!membership().equals(timed)) {
            timed = membership();
            machineClocks.retain(timed::contains);
        }
        machineClocks.tick(tick.clock(), steadyTime);
        var timeOfDay = machineClocks.now();
        hybridClock.tick(timeOfDay);
        stability.ignoreTimesAfter(hybridClock.horizon());
        outbox.timeMarker.tick(timeOfDay, steadyTime);
    }

    /// The time that decides which keys have expired. It is the hybrid time as long as that is
    /// close to the time of day: keys that had expired at the time of a known event have then
    /// expired here, too. A hybrid time further ahead comes from a clock that was wrong.
    public HybridTime expiryTime() {
        var now = HybridTime.at(machineClocks.now());
        return hybridClock.last().millis() - now.millis() > AHEAD.toMillis()
                ? now
                : now.max(hybridClock.last());
    }

    /// The time of the next transaction.
    public HybridTime nextTime() {
        return hybridClock.next(machineClocks.now());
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
        outbox.append(own);
        outbox.timeMarker.appended(tagged.time());
        count(tagged.payload());
        changed = true;
    }

    /// Ends this replica. `action` makes the node continue as a new one.
    public void end(String words, Action action) {
        if (!hasEnded) {
            hasEnded = true;
            progress = words;
            outbox.emit(action);
        }
    }

    /// Ends this replica. The node archives its data, and joins as a new one.
    public void startOver(String why) {
        end(
                "starting over as a new replica: " + why,
                new Action.StartOver(why, OptionalLong.empty()));
    }

    /// Ends this replica for a merge in place.
    public void pause(String words) {
        progress(words);
        hasEnded = true;
        isPaused = true;
    }

    /// Whether a peer has yet to report which runs of this replica it knows.
    public boolean compares(ReplicaId peer) {
        return identityCheck.isUncompared(peer) && accepts(peer) && !runs().isEmpty();
    }

    /// Whether no data is sent to a peer yet, because this replica may be a copy.
    private boolean withholdsFrom(ReplicaId peer) {
        return compares(peer) && !identityCheck.isExempt(peer);
    }

    /// This replica's own runs.
    public RunHistory runs() {
        return RunHistory.read(state.get(RunHistory.key(self)).value());
    }

    /// Ends this replica if a peer knows events of it that are missing here: the disk was restored
    /// or replaced. Its next event would have a dot that names another one already.
    public void meet(ReplicaId peer, VectorClock clock) {
        var known = clock.get(self);
        if (known > delivered().get(self) && !compares(peer)) {
            end(
                    "starting again as a new replica",
                    new Action.Renew(
                            "%s knows %s:%d, but here only %d are known"
                                    .formatted(peer, self, known, delivered().get(self))));
        }
    }

    // --- progress and messages

    public String progress() {
        if (isPaused) {
            return progress;
        }
        if (isExpelled) {
            return "the cluster has expelled this node";
        }
        if (hasAnnouncedLeave()) {
            return "leaving the cluster";
        }
        if (!identityCheck.isPassed()) {
            return identityCheck.progress();
        }
        var fetched = stateFetcher.progress();
        if (fetched.isPresent()) {
            return "%s: %s"
                    .formatted(phase == Phase.COMPLETE ? "catching up" : progress, fetched.get());
        }
        var known = delivered();
        for (var peer : antiEntropy().peers()) {
            known = known.join(peer.clock());
        }
        return phase == Phase.JOINING
                ? "%s: %d of %d updates".formatted(progress, delivered().total(), known.total())
                : progress;
    }

    public void progress(String words) {
        if (!isPaused && !words.equals(progress)) {
            progress = words;
            note(words);
        }
    }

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
        public boolean accepts(ReplicaId peer, Capability capability) {
            return ReplicaContext.this.accepts(peer, capability);
        }

        @Override
        public boolean isForgotten(ReplicaId peer) {
            return membership().isForgotten(peer);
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
