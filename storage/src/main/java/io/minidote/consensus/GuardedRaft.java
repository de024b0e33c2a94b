package io.minidote.consensus;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.transport.Transport;
import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.GroupPlan;
import io.minidote.replica.Input;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// MicroRaft at one seat, with the guards around its messages.
final class GuardedRaft implements Transport {
    /// A leader or a majority that is silent for this time counts as lost.
    static final int SILENCE_SECONDS = 2;

    private static final long ELECTION_MILLIS = 600;
    private static final int MOST_PENDING = 1024;

    /// A seat counts as current if it lacks at most this number of committed entries.
    private static final int NEARLY = 1024;

    /// The pause between two messages to one seat that no client waits for.
    private static final long PAUSE_MILLIS = 20;

    /// MicroRaft adds a random time to each election timeout. That is less than a round trip
    /// between sites, so two candidates could tie again and again. Here each voter waits longer
    /// than the one before it.
    ///
    /// A round trip can be longer than the whole timeout. So each failed election extends it.
    private final class ElectionNoise extends Random {
        private static final int STEP_MILLIS = 200;
        private static final int MOST_FAILURES = 4;

        ElectionNoise(long seed) {
            super(seed);
        }

        @Override
        public int nextInt(int bound) {
            var place = Math.max(0, effectiveSeats().voters().indexOf(store.seat()));
            var failures = Math.clamp(term() - ledTerm - 1L, 0, MOST_FAILURES);
            return (place + 2 * failures) * STEP_MILLIS * Tasks.SPEED + super.nextInt(bound);
        }
    }

    private record Proposal(int term, Bytes entry, Future<?> result) {}

    private final ReplicaId group;
    private final GroupOptions options;
    private final SeatStore store;
    private final Tasks tasks;
    private final Group.Host host;
    private final CountedEntries entries;
    private final RaftNode raft;
    private final CoveredEntries covered;
    private Future<?> handOver = CompletableFuture.completedFuture(true);

    /// The messages that wait for the end of the pause. A later one to the same seat replaces them.
    private final Map<RaftEndpoint, RaftMessage> postponed = new LinkedHashMap<>();

    private long pauseEnds;

    /// The latest term with a known leader, or the term at the start.
    private int ledTerm;

    private final LargeMessages largeMessages = new LargeMessages();
    private final LateRefusals lateRefusals = new LateRefusals();
    private @Nullable Proposal proposal;

    /// The refusal of entries that is being handled.
    private GroupMessage.@Nullable Raft refusal;

    /// Whether the role, the leader or the seats may have changed since [#takeChange].
    private boolean hasChanged = true;

    GuardedRaft(
            GroupPlan plan, GroupOptions options, SeatStore store, Random random, Group.Host host) {
        this.options = options;
        this.store = store;
        this.host = host;
        group = plan.group();
        tasks = new Tasks(host);
        Consumer<Bytes> unlessFailed =
                entry -> {
                    if (!store.hasFailed()) {
                        host.tell(new Input.Committed(group, entry));
                    }
                };
        entries =
                new CountedEntries(
                        options.fence(), unlessFailed, store::dropIncompleteSnapshot, this::term);
        var config =
                RaftConfig.newBuilder()
                        .setLeaderHeartbeatPeriodSecs(1)
                        .setLeaderHeartbeatTimeoutSecs((long) SILENCE_SECONDS * Tasks.SPEED)
                        .setLeaderElectionTimeoutMillis(ELECTION_MILLIS * Tasks.SPEED)
                        .setCommitCountToTakeSnapshot(options.snapshotEntries())
                        .setMaxPendingLogEntryCount(MOST_PENDING)
                        .setTransferSnapshotsFromFollowersEnabled(false);
        raft =
                RaftNode.newBuilder()
                        .setGroupId(RaftCodec.GROUP)
                        .setRestoredState(store.restored(plan.founder()))
                        .setConfig(config.build())
                        .setExecutor(tasks)
                        .setClock(tasks.clock())
                        .setRandom(new ElectionNoise(random.nextLong()))
                        .setStore(store)
                        .setTransport(this)
                        .setStateMachine(entries)
                        .setRaftNodeReportListener(_ -> onReport())
                        .build();
        covered = new CoveredEntries(raft, options.fileBytes());
        ledTerm = term();
        var _ = raft.start();
        tasks.runReady();
    }

    /// MicroRaft also reports each snapshot.
    private void onReport() {
        hasChanged = true;
        covered.prune();
    }

    SeatStore store() {
        return store;
    }

    int term() {
        return raft.getTerm().getTerm();
    }

    Optional<ReplicaId> leader() {
        return Optional.ofNullable(raft.getTerm().getLeaderEndpoint())
                .map(it -> Seat.of(it).replica());
    }

    boolean leads() {
        return store.seat().equals(raft.getTerm().getLeaderEndpoint());
    }

    /// Whether it leads, has applied all entries of earlier terms, and takes proposals.
    boolean isReady() {
        return leads() && entries.begunTerm() == term() && handOver.isDone();
    }

    boolean hasStopped() {
        return raft.getStatus() == RaftNodeStatus.TERMINATED;
    }

    Seats seats() {
        return Seats.of(raft.getCommittedMembers());
    }

    /// The newest seats in the log, whether they are committed or not.
    Seats effectiveSeats() {
        return Seats.of(raft.getEffectiveMembers());
    }

    boolean takeChange() {
        var changed = hasChanged;
        hasChanged = false;
        return changed;
    }

    void runTimers() {
        if (leader().isPresent()) {
            ledTerm = term();
        }
        if (entries.bytesSinceSnapshot() > options.fileBytes() && leader().isPresent()) {
            var _ = raft.takeSnapshot();
        }
        tasks.runTimers();
        if (!postponed.isEmpty() && host.millis() >= pauseEnds) {
            pauseEnds = host.millis() + PAUSE_MILLIS;
            postponed.forEach(this::transmit);
            postponed.clear();
        }
    }

    /// The replica repeats a proposal that takes long. The log needs no second copy.
    void propose(Bytes entry) {
        if (proposal != null
                && !proposal.result().isDone()
                && proposal.term() == term()
                && proposal.entry().equals(entry)) {
            return;
        }
        proposal = new Proposal(term(), entry, raft.replicate(entry));
        tasks.runReady();
    }

    void release(long upTo) {
        entries.release(upTo);
    }

    /// Begins the next change of the seats, if it leads and none is under way.
    void changeSeats(GroupPlan plan, Map<ReplicaId, GroupMessage.Presence> present) {
        if (!isReady() || raft.getStatus() != RaftNodeStatus.ACTIVE) {
            return;
        }
        var report = raft.getReport();
        tasks.runReady();
        var log = report.resultNow().getResult().getLog();
        Predicate<Seat> isCurrent =
                seat ->
                        log.getFollowerMatchIndices().getOrDefault(seat, 0L)
                                > Math.max(seat.number(), log.getCommitIndex() - NEARLY);
        new VoterDecision(store.seat(), seats(), plan, options, present, isCurrent)
                .next()
                .ifPresent(change -> begin(change, log.getCommitIndex()));
        tasks.runReady();
    }

    private void begin(VoterDecision.Change change, long commitIndex) {
        switch (change) {
            case VoterDecision.Change.Admit(var replica) ->
                    change(new Seat(replica, commitIndex), MembershipChangeMode.ADD_LEARNER);
            case VoterDecision.Change.Promote(var seat) ->
                    change(seat, MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);
            case VoterDecision.Change.Remove(var seat) ->
                    change(seat, MembershipChangeMode.REMOVE_MEMBER);
            case VoterDecision.Change.HandOver(var seat) ->
                    handOver = raft.transferLeadership(seat);
        }
    }

    private void change(Seat seat, MembershipChangeMode mode) {
        var _ = raft.changeMembership(seat, mode, seats().index());
    }

    void receive(GroupMessage.Raft received) {
        var message = received.message();
        if (message instanceof AppendEntriesFailureResponse response) {
            if (lateRefusals.includes(response)) {
                return;
            }
            forgetLostEntries(response, received.lastIndex());
        }
        lateRefusals.received(message);
        largeMessages.received(message);
        if (message instanceof PreVoteRequest request && request.getTerm() < term()) {
            // Otherwise a voter with the higher term and one with the longer log refuse each other
            // for good. A pre-vote binds no voter.
            message =
                    RaftCodec.preVote(
                            request.getSender(),
                            term(),
                            request.getLastLogTerm(),
                            request.getLastLogIndex());
        }
        // The response of a learner may make it current.
        hasChanged |= leads() && !votes(message.getSender());
        refusal = message instanceof AppendEntriesFailureResponse ? received : null;
        raft.handle(message);
        tasks.runReady();
        refusal = null;
    }

    /// A follower on a restored volume refuses entries behind those that it has acknowledged.
    /// MicroRaft would never send these again. It is always safe to forget acknowledgements.
    ///
    /// @param lastIndex the end of the follower's log
    private void forgetLostEntries(AppendEntriesFailureResponse response, long lastIndex) {
        var leader = ((RaftNodeImpl) raft).state().leaderState();
        var follower = leader == null ? null : leader.getFollowerStateOrNull(response.getSender());
        if (follower != null
                && response.getExpectedNextIndex() == follower.nextIndex()
                && Math.min(lastIndex, follower.nextIndex() - 2) < follower.matchIndex()) {
            follower.matchIndex(0);
        }
    }

    @Override
    public void send(@Nullable RaftEndpoint target, RaftMessage message) {
        if (target == null) {
            return; // MicroRaft responds to the leader even if it knows none
        }
        if ((message instanceof PreVoteRequest || message instanceof VoteRequest)
                && !votes(store.seat())) {
            return; // MicroRaft would count the candidate's own vote, although it has none
        }
        if (message instanceof AppendEntriesRequest request && isBeyondLog(target, request)) {
            // MicroRaft looks for the end of a follower's log with one round trip for each entry.
            raft.handle(
                    RaftCodec.notAppended(
                            target,
                            request.getTerm(),
                            request.getPreviousLogIndex() + 1,
                            request.getFlowControlSequenceNumber()));
        } else if (canWait(target, message)) {
            postponed.put(target, message);
        } else {
            postponed.remove(target);
            transmit(target, message);
        }
    }

    /// Heartbeats, reports of commits and their responses have no sequence number. They would be
    /// half of all messages.
    private boolean canWait(RaftEndpoint target, RaftMessage message) {
        return switch (message) {
            case AppendEntriesRequest it ->
                    it.getFlowControlSequenceNumber() == 0
                            && !host.awaitsEntries(Seat.of(target).replica());
            case AppendEntriesSuccessResponse it -> it.getFlowControlSequenceNumber() == 0;
            default -> false;
        };
    }

    private void transmit(RaftEndpoint target, RaftMessage message) {
        if (store.hasFailed()) {
            return;
        }
        var seat = Seat.of(target);
        var probe = largeMessages.probeInPlaceOf(target, message);
        if (probe.isPresent()) {
            host.sendInOrder(seat.replica(), bytes(seat, probe.get()));
            // The probe waits behind the large message, so another heartbeat prevents an election.
            host.send(seat.replica(), bytes(seat, LargeMessages.heartbeat(message, 0)));
        } else if (LargeMessages.isLarge(message)) {
            host.sendInOrder(seat.replica(), bytes(seat, message));
        } else {
            host.send(seat.replica(), bytes(seat, message));
        }
    }

    private Bytes bytes(Seat to, RaftMessage message) {
        return new GroupMessage.Raft(group, to, leads() && !votes(to), store.lastIndex(), message)
                .bytes();
    }

    private boolean isBeyondLog(RaftEndpoint target, AppendEntriesRequest request) {
        return refusal != null
                && refusal.message().getSender().equals(target)
                && request.getPreviousLogIndex() > refusal.lastIndex();
    }

    private boolean votes(RaftEndpoint seat) {
        return raft.getEffectiveMembers().getVotingMembers().contains(seat);
    }

    /// Only transfers of snapshots between followers ask, and they are off.
    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
        return true;
    }
}
