package io.minidote.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.message.PreVoteRequest;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.MemberSites;
import io.minidote.replica.GroupPlan;
import io.minidote.replica.Input;
import io.minidote.storage.ArrayDisk;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Each test starts MicroRaft from a state in which it fails without a guard.
class GuardsTest implements Group.Host {
    private static final Seat A = new Seat(new ReplicaId("a", 1), 0);
    private static final Seat B = new Seat(new ReplicaId("b", 1), 1);
    private static final Seat C = new Seat(new ReplicaId("c", 1), 2);
    private static final List<RaftEndpoint> ALL = List.of(A, B, C);

    private final Map<Seat, GuardedRaft> running = new LinkedHashMap<>();
    private final ArrayDeque<GroupMessage.Raft> messages = new ArrayDeque<>();
    private long now;

    @Test
    void removedSeatIsNotElectedByItsOwnVoteAndOneOfTwo() {
        var store = withSnapshot(A, 1);
        var rest = List.<RaftEndpoint>of(B, C);
        append(
                store,
                RaftCodec.MODELS
                        .createUpdateRaftGroupMembersOpBuilder()
                        .setEndpoint(A)
                        .setMode(MembershipChangeMode.REMOVE_MEMBER)
                        .setMembers(rest)
                        .setVotingMembers(rest)
                        .build());
        var removed = start(store);
        start(withSnapshot(B, 1));
        run();
        assertThat(removed.term()).as("no election has begun").isEqualTo(1);
    }

    @Test
    void voterWithTheLongerLogIsElectedByOneWithTheHigherTerm() {
        var store = withSnapshot(A, 1);
        append(store, 1);
        var longer = start(store);
        start(withSnapshot(B, 5));
        run();
        assertThat(longer.isReady()).isTrue();
    }

    @Test
    void learnerStartsFromASnapshotThatMakesItAVoter() {
        assertThat(start(withSnapshot(B, 1)).seats().voters()).contains(B);
        assertThat(messages).isNotEmpty().allMatch(it -> it.message() instanceof PreVoteRequest);
    }

    @Test
    void followerWithoutALeaderInstallsTheSnapshotOfADeposedOne() {
        var follower = start(withSnapshot(B, 1));
        var members = RaftCodec.members(15, List.of(A, B), List.of(A, B));
        var chunk =
                RaftCodec.MODELS
                        .createSnapshotChunkBuilder()
                        .setIndex(16)
                        .setTerm(1)
                        .setSnapshotChunkCount(1)
                        .setOperation(new ChunkContent(List.of(Bytes.EMPTY)))
                        .setGroupMembersView(members)
                        .build();
        var request =
                RaftCodec.MODELS
                        .createInstallSnapshotRequestBuilder()
                        .setGroupId(RaftCodec.GROUP)
                        .setSender(A)
                        .setSenderLeader(false)
                        .setTerm(1)
                        .setSnapshotTerm(1)
                        .setSnapshotIndex(16)
                        .setTotalSnapshotChunkCount(1)
                        .setSnapshotChunk(chunk)
                        .setSnapshottedMembers(List.of(A))
                        .setGroupMembersView(members)
                        .build();
        follower.receive(new GroupMessage.Raft(Groups.GROUP, B, false, 16, request));
        run();

        assertThat(follower.seats().voters()).containsExactly(A, B);
        assertThat(follower.hasStopped()).isFalse();
    }

    @Test
    void onlyARefusalOfAnEarlierRequestIsOvertaken() {
        var lateRefusals = new LateRefusals();
        lateRefusals.received(
                RaftCodec.MODELS
                        .createAppendEntriesSuccessResponseBuilder()
                        .setGroupId(RaftCodec.GROUP)
                        .setSender(B)
                        .setTerm(2)
                        .setLastLogIndex(9)
                        .setFlowControlSequenceNumber(5)
                        .build());

        assertThat(lateRefusals.includes(RaftCodec.notAppended(B, 2, 10, 4))).isTrue();
        assertThat(
                        List.of(
                                RaftCodec.notAppended(B, 2, 10, 6),
                                RaftCodec.notAppended(B, 3, 10, 4),
                                RaftCodec.notAppended(C, 2, 10, 4)))
                .noneMatch(lateRefusals::includes);
    }

    private static SeatStore withSnapshot(Seat seat, int term) {
        var store = new SeatStore(new ArrayDisk(), 1024, Groups.GROUP, seat);
        store.persistSnapshotChunk(
                RaftCodec.MODELS
                        .createSnapshotChunkBuilder()
                        .setIndex(8)
                        .setTerm(1)
                        .setSnapshotChunkCount(1)
                        .setOperation(new ChunkContent(List.of(Bytes.EMPTY)))
                        .setGroupMembersView(RaftCodec.members(5, ALL, ALL))
                        .build());
        store.persistAndFlushTerm(
                RaftCodec.MODELS.createRaftTermPersistentStateBuilder().setTerm(term).build());
        return store;
    }

    private static void append(SeatStore store, Object operation) {
        store.persistLogEntries(
                List.of(
                        RaftCodec.MODELS
                                .createLogEntryBuilder()
                                .setIndex(9)
                                .setTerm(1)
                                .setOperation(operation)
                                .build()));
    }

    private GuardedRaft start(SeatStore store) {
        var plan =
                new GroupPlan(
                        Groups.GROUP,
                        A.replica(),
                        new TreeSet<>(),
                        new TreeSet<>(),
                        new TreeSet<>(),
                        MemberSites.NONE);
        var participant =
                new GuardedRaft(plan, GroupOptions.of(List.of()), store, new Random(1), this);
        running.put(store.seat(), participant);
        return participant;
    }

    @Override
    public long millis() {
        return now;
    }

    @Override
    public void sendInOrder(ReplicaId to, Bytes bytes) {
        send(to, bytes);
    }

    @Override
    public void send(ReplicaId to, Bytes bytes) {
        if (GroupMessage.read(bytes)
                instanceof Decoded.Value<GroupMessage>(GroupMessage.Raft message)) {
            messages.add(message);
        }
    }

    @Override
    public void tell(Input.OfGroup input) {}

    @Override
    public boolean hasBegun(ReplicaId group) {
        return true;
    }

    private void run() {
        for (; now < 10_000; now += 10) {
            running.values().forEach(GuardedRaft::runTimers);
            var message = messages.poll();
            if (message != null && running.containsKey(message.to())) {
                running.get(message.to()).receive(message);
            }
        }
    }
}
