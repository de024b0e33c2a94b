package io.minidote.consensus;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import java.util.Collection;
import java.util.List;

/// MicroRaft's messages and log entries as bytes. The group runs no queries, so their sequence
/// numbers are left out.
final class RaftCodec {
    static final RaftModelFactory MODELS = new DefaultRaftModelFactory();
    static final String GROUP = "strong";

    /// A message carries no further entry beyond this size; the leader sends the rest after the
    /// response.
    static final int MESSAGE_BYTES = 512 << 10;

    private static final int APPEND = 1;
    private static final int APPENDED = 2;
    private static final int NOT_APPENDED = 3;
    private static final int SNAPSHOT = 4;
    private static final int ASK_FOR_CHUNK = 5;
    private static final int PRE_VOTE = 6;
    private static final int PRE_VOTED = 7;
    private static final int VOTE = 8;
    private static final int VOTED = 9;
    private static final int TAKE_OVER = 10;

    /// The kinds of entries. Changes of seats follow in the order of [#MODES].
    private static final int PROPOSAL = 0;

    private static final int NEW_TERM = 1;
    private static final int CHANGE = 2;

    private static final List<MembershipChangeMode> MODES =
            List.of(
                    MembershipChangeMode.ADD_LEARNER,
                    MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER,
                    MembershipChangeMode.REMOVE_MEMBER);

    private RaftCodec() {}

    static void write(CausalWriter out, RaftMessage message) {
        writeSeat(out, message.getSender());
        out.writeVarint(message.getTerm());
        switch (message) {
            case AppendEntriesRequest it -> {
                numbers(
                        out,
                        APPEND,
                        it.getPreviousLogTerm(),
                        it.getPreviousLogIndex(),
                        it.getCommitIndex(),
                        it.getFlowControlSequenceNumber());
                out.writeAll(fitting(it.getLogEntries()), entry -> writeEntry(out, entry));
            }
            case AppendEntriesSuccessResponse it ->
                    numbers(out, APPENDED, it.getLastLogIndex(), it.getFlowControlSequenceNumber());
            case AppendEntriesFailureResponse it ->
                    numbers(
                            out,
                            NOT_APPENDED,
                            it.getExpectedNextIndex(),
                            it.getFlowControlSequenceNumber());
            case InstallSnapshotRequest it -> {
                numbers(
                        out,
                        SNAPSHOT,
                        it.getSnapshotTerm(),
                        it.getSnapshotIndex(),
                        it.getTotalSnapshotChunkCount(),
                        it.getFlowControlSequenceNumber());
                out.writeBoolean(it.isSenderLeader());
                writeSeats(out, it.getSnapshottedMembers());
                writeMembers(out, it.getGroupMembersView());
                var chunk = it.getSnapshotChunk();
                out.writeBoolean(chunk != null);
                if (chunk != null) {
                    writeChunk(out, chunk);
                }
            }
            case InstallSnapshotResponse it ->
                    numbers(
                            out,
                            ASK_FOR_CHUNK,
                            it.getSnapshotIndex(),
                            it.getRequestedSnapshotChunkIndex(),
                            it.getFlowControlSequenceNumber());
            case PreVoteRequest it ->
                    numbers(out, PRE_VOTE, it.getLastLogTerm(), it.getLastLogIndex());
            case PreVoteResponse it -> numbers(out, PRE_VOTED, it.isGranted() ? 1 : 0);
            case VoteRequest it ->
                    numbers(
                            out,
                            VOTE,
                            it.getLastLogTerm(),
                            it.getLastLogIndex(),
                            it.isSticky() ? 1 : 0);
            case VoteResponse it -> numbers(out, VOTED, it.isGranted() ? 1 : 0);
            case TriggerLeaderElectionRequest it ->
                    numbers(out, TAKE_OVER, it.getLastLogTerm(), it.getLastLogIndex());
            default -> throw new IllegalArgumentException("no codec for " + message);
        }
    }

    /// The entries that one message carries.
    static List<LogEntry> fitting(List<LogEntry> entries) {
        var bytes = 0L;
        for (var i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).getOperation() instanceof Bytes content ? content.length() : 0;
            if (i > 0 && bytes > MESSAGE_BYTES) {
                return entries.subList(0, i);
            }
        }
        return entries;
    }

    static RaftMessage read(CausalReader in) {
        var sender = readSeat(in);
        var term = readInt(in);
        var kind = in.readByte();
        return switch (kind) {
            case APPEND ->
                    MODELS.createAppendEntriesRequestBuilder()
                            .setGroupId(GROUP)
                            .setSender(sender)
                            .setTerm(term)
                            .setPreviousLogTerm(readInt(in))
                            .setPreviousLogIndex(in.readVarint())
                            .setCommitIndex(in.readVarint())
                            .setFlowControlSequenceNumber(in.readVarint())
                            .setLogEntries(in.readAll("items", () -> readEntry(in)))
                            .build();
            case APPENDED ->
                    MODELS.createAppendEntriesSuccessResponseBuilder()
                            .setGroupId(GROUP)
                            .setSender(sender)
                            .setTerm(term)
                            .setLastLogIndex(in.readVarint())
                            .setFlowControlSequenceNumber(in.readVarint())
                            .build();
            case NOT_APPENDED -> notAppended(sender, term, in.readVarint(), in.readVarint());
            case SNAPSHOT ->
                    MODELS.createInstallSnapshotRequestBuilder()
                            .setGroupId(GROUP)
                            .setSender(sender)
                            .setTerm(term)
                            .setSnapshotTerm(readInt(in))
                            .setSnapshotIndex(in.readVarint())
                            .setTotalSnapshotChunkCount(readInt(in))
                            .setFlowControlSequenceNumber(in.readVarint())
                            .setSenderLeader(in.readBoolean())
                            .setSnapshottedMembers(in.readAll("items", () -> readSeat(in)))
                            .setGroupMembersView(readMembers(in))
                            .setSnapshotChunk(in.readBoolean() ? readChunk(in) : null)
                            .build();
            case ASK_FOR_CHUNK ->
                    MODELS.createInstallSnapshotResponseBuilder()
                            .setGroupId(GROUP)
                            .setSender(sender)
                            .setTerm(term)
                            .setSnapshotIndex(in.readVarint())
                            .setRequestedSnapshotChunkIndex(readInt(in))
                            .setFlowControlSequenceNumber(in.readVarint())
                            .build();
            case PRE_VOTE -> preVote(sender, term, readInt(in), in.readVarint());
            case PRE_VOTED ->
                    MODELS.createPreVoteResponseBuilder()
                            .setGroupId(GROUP)
                            .setSender(sender)
                            .setTerm(term)
                            .setGranted(in.readBoolean())
                            .build();
            case VOTE ->
                    MODELS.createVoteRequestBuilder()
                            .setGroupId(GROUP)
                            .setSender(sender)
                            .setTerm(term)
                            .setLastLogTerm(readInt(in))
                            .setLastLogIndex(in.readVarint())
                            .setSticky(in.readBoolean())
                            .build();
            case VOTED ->
                    MODELS.createVoteResponseBuilder()
                            .setGroupId(GROUP)
                            .setSender(sender)
                            .setTerm(term)
                            .setGranted(in.readBoolean())
                            .build();
            case TAKE_OVER ->
                    MODELS.createTriggerLeaderElectionRequestBuilder()
                            .setGroupId(GROUP)
                            .setSender(sender)
                            .setTerm(term)
                            .setLastLogTerm(readInt(in))
                            .setLastLogIndex(in.readVarint())
                            .build();
            default -> throw in.malformed(in.position() - 1, "a kind of Raft message", "" + kind);
        };
    }

    static RaftMessage preVote(RaftEndpoint sender, int term, int lastTerm, long lastIndex) {
        return MODELS.createPreVoteRequestBuilder()
                .setGroupId(GROUP)
                .setSender(sender)
                .setTerm(term)
                .setLastLogTerm(lastTerm)
                .setLastLogIndex(lastIndex)
                .build();
    }

    static AppendEntriesFailureResponse notAppended(
            RaftEndpoint sender, int term, long index, long sequence) {
        return MODELS.createAppendEntriesFailureResponseBuilder()
                .setGroupId(GROUP)
                .setSender(sender)
                .setTerm(term)
                .setExpectedNextIndex(index)
                .setFlowControlSequenceNumber(sequence)
                .build();
    }

    static void writeEntry(CausalWriter out, LogEntry entry) {
        numbers(out, entry.getIndex(), entry.getTerm());
        if (entry.getOperation() instanceof UpdateRaftGroupMembersOp change) {
            out.writeVarint(CHANGE + MODES.indexOf(change.getMode()));
            writeSeat(out, change.getEndpoint());
            writeSeats(out, change.getMembers());
            writeSeats(out, change.getVotingMembers());
        } else if (entry.getOperation() instanceof Bytes proposal) {
            out.writeVarint(PROPOSAL);
            out.writeBytes(proposal);
        } else {
            out.writeVarint(NEW_TERM);
        }
    }

    static LogEntry readEntry(CausalReader in) {
        var index = in.readVarint();
        var term = readInt(in);
        var entry = MODELS.createLogEntryBuilder().setIndex(index).setTerm(term);
        var kind = (int) in.readVarint(CHANGE + MODES.size() - 1L, "a kind of entry");
        if (kind < CHANGE) {
            return entry.setOperation(kind == PROPOSAL ? in.readBytes() : term).build();
        }
        var change =
                MODELS.createUpdateRaftGroupMembersOpBuilder()
                        .setMode(MODES.get(kind - CHANGE))
                        .setEndpoint(readSeat(in))
                        .setMembers(in.readAll("items", () -> readSeat(in)))
                        .setVotingMembers(in.readAll("items", () -> readSeat(in)));
        return entry.setOperation(change.build()).build();
    }

    static void writeChunk(CausalWriter out, SnapshotChunk chunk) {
        numbers(
                out,
                chunk.getIndex(),
                chunk.getTerm(),
                chunk.getSnapshotChunkIndex(),
                chunk.getSnapshotChunkCount());
        writeMembers(out, chunk.getGroupMembersView());
        var content = (ChunkContent) chunk.getOperation();
        out.writeVarint(content.length());
        content.parts().forEach(out::writeRaw);
    }

    static SnapshotChunk readChunk(CausalReader in) {
        return MODELS.createSnapshotChunkBuilder()
                .setIndex(in.readVarint())
                .setTerm(readInt(in))
                .setSnapshotChunkIndex(readInt(in))
                .setSnapshotChunkCount(readInt(in))
                .setGroupMembersView(readMembers(in))
                .setOperation(new ChunkContent(List.of(in.readBytes())))
                .build();
    }

    private static void writeMembers(CausalWriter out, RaftGroupMembersView members) {
        out.writeVarint(members.getLogIndex());
        writeSeats(out, members.getMembers());
        writeSeats(out, members.getVotingMembers());
    }

    private static RaftGroupMembersView readMembers(CausalReader in) {
        return members(
                in.readVarint(),
                in.readAll("items", () -> readSeat(in)),
                in.readAll("items", () -> readSeat(in)));
    }

    static RaftGroupMembersView members(
            long index, List<RaftEndpoint> all, List<RaftEndpoint> voters) {
        return MODELS.createRaftGroupMembersViewBuilder()
                .setLogIndex(index)
                .setMembers(all)
                .setVotingMembers(voters)
                .build();
    }

    static void writeSeat(CausalWriter out, RaftEndpoint seat) {
        out.writeReplica(Seat.of(seat).replica());
        out.writeVarint(Seat.of(seat).number());
    }

    static Seat readSeat(CausalReader in) {
        return new Seat(in.readReplica(), in.readVarint());
    }

    static void writeSeats(CausalWriter out, Collection<? extends RaftEndpoint> seats) {
        out.writeAll(seats, seat -> writeSeat(out, seat));
    }

    static int readInt(CausalReader in) {
        return (int) in.readVarint(Integer.MAX_VALUE, "a term or a count");
    }

    private static void numbers(CausalWriter out, long... numbers) {
        for (var number : numbers) {
            out.writeVarint(number);
        }
    }
}
