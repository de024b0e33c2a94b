package io.minidote.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.minidote.base.ByteWriter;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.storage.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The term, vote, snapshot and log of one seat, in a [RecordFile].
///
/// Each flush appends the changes since the last one. A full file is replaced by one with only the
/// present state, and so is the file of an earlier run.
///
/// MicroRaft catches some exceptions of its store and continues. So a failure is kept for [#check],
/// and the owner lets nothing out after [#hasFailed].
final class SeatStore implements RaftStore, Closeable {
    private static final int SEAT = 1;
    private static final int VOTING = 2;
    private static final int TERM = 3;
    private static final int ENTRY = 4;
    private static final int TRUNCATE = 5;
    private static final int SNAPSHOT = 6;

    private final Disk disk;
    private final int room;
    private final TreeMap<Long, LogEntry> entries = new TreeMap<>();

    /// The chunks of an incomplete snapshot, which are only in memory.
    private final TreeMap<Integer, SnapshotChunk> arriving = new TreeMap<>();

    private ReplicaId group;
    private Seat seat;
    private boolean isVoting;
    private int term;
    private @Nullable RaftEndpoint vote;
    private List<SnapshotChunk> snapshot = List.of();
    private CausalWriter changes = new CausalWriter();
    private @Nullable RecordFile file;
    private @Nullable IOException failure;

    /// An empty store. Its first flush replaces the file.
    ///
    /// @param room the minimum of free bytes in a new file
    SeatStore(Disk disk, int room, ReplicaId group, Seat seat) {
        this.disk = disk;
        this.room = room;
        this.group = group;
        this.seat = seat;
        isVoting = seat.number() == 0;
    }

    /// The store on the disk, if it belongs to this group and this replica.
    static Optional<SeatStore> find(Disk disk, int room, ReplicaId group, ReplicaId self)
            throws IOException {
        var store = new SeatStore(disk, room, group, new Seat(group, 0));
        RecordFile.read(disk, record -> store.replay(new CausalReader(record)));
        return store.group.equals(group) && store.seat.replica().equals(self)
                ? Optional.of(store)
                : Optional.empty();
    }

    private void replay(CausalReader in) {
        while (in.remaining() > 0) {
            var kind = in.readByte();
            switch (kind) {
                case SEAT -> {
                    group = in.readReplica();
                    seat = RaftCodec.readSeat(in);
                }
                case VOTING -> isVoting = in.readBoolean();
                case TERM -> {
                    term = RaftCodec.readInt(in);
                    vote = in.readBoolean() ? RaftCodec.readSeat(in) : null;
                }
                case ENTRY -> {
                    var entry = RaftCodec.readEntry(in);
                    entries.put(entry.getIndex(), entry);
                }
                case TRUNCATE -> entries.tailMap(in.readVarint()).clear();
                case SNAPSHOT -> adopt(in.readAll("items", () -> RaftCodec.readChunk(in)));
                default -> throw in.malformed(in.position() - 1, "a kind of change", "" + kind);
            }
        }
    }

    Seat seat() {
        return seat;
    }

    long lastIndex() {
        if (!entries.isEmpty()) {
            return entries.lastKey();
        }
        return snapshot.isEmpty() ? 0 : snapshot.getFirst().getIndex();
    }

    /// The state from which MicroRaft starts.
    RestoredRaftState restored(ReplicaId founder) {
        var models = RaftCodec.MODELS;
        var votes = isVoting;
        SnapshotEntry whole = null;
        if (!snapshot.isEmpty()) {
            var chunk = snapshot.getFirst();
            whole =
                    models.createSnapshotEntryBuilder()
                            .setIndex(chunk.getIndex())
                            .setTerm(chunk.getTerm())
                            .setGroupMembersView(chunk.getGroupMembersView())
                            .setSnapshotChunks(snapshot)
                            .build();
            // MicroRaft saves the snapshot that promotes a learner before it saves the promotion,
            // and can't start from the state between the two.
            votes |= chunk.getGroupMembersView().getVotingMembers().contains(seat);
        }
        var first = List.<RaftEndpoint>of(new Seat(founder, 0));
        return new RestoredRaftState(
                models.createRaftEndpointPersistentStateBuilder()
                        .setLocalEndpoint(seat)
                        .setVoting(votes)
                        .build(),
                RaftCodec.members(0, first, first),
                models.createRaftTermPersistentStateBuilder()
                        .setTerm(term)
                        .setVotedFor(vote)
                        .build(),
                whole,
                List.copyOf(entries.values()));
    }

    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) {
        isVoting = state.isVoting();
        writeVoting();
        flush();
    }

    /// The first member is the founder, which the replica stores.
    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) {}

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState state) {
        term = state.getTerm();
        vote = state.getVotedFor();
        writeTerm();
        flush();
    }

    @Override
    public void persistLogEntries(List<LogEntry> more) {
        for (var entry : more) {
            entries.put(entry.getIndex(), entry);
            writeEntry(entry);
        }
    }

    @Override
    public void persistSnapshotChunk(SnapshotChunk chunk) {
        arriving.values().removeIf(other -> other.getIndex() != chunk.getIndex());
        arriving.put(chunk.getSnapshotChunkIndex(), chunk);
        if (arriving.size() == chunk.getSnapshotChunkCount()) {
            adopt(List.copyOf(arriving.values()));
            arriving.clear();
            writeSnapshot();
        }
    }

    /// Entries behind a snapshot stay only if the log agrees with it.
    private void adopt(List<SnapshotChunk> chunks) {
        snapshot = chunks;
        var last = entries.get(chunks.getFirst().getIndex());
        if (last != null && last.getTerm() == chunks.getFirst().getTerm()) {
            entries.headMap(last.getIndex(), true).clear();
        } else {
            entries.clear();
        }
    }

    @Override
    public void truncateLogEntriesFrom(long index) {
        entries.tailMap(index).clear();
        changes.writeByte(TRUNCATE);
        changes.writeVarint(index);
    }

    /// The snapshot has dropped them.
    @Override
    public void truncateLogEntriesUntil(long index) {}

    @Override
    public void deleteSnapshotChunks(long index, int count) {
        dropIncompleteSnapshot();
    }

    /// Snapshots of two seats differ even at one index, so their chunks must not mix.
    void dropIncompleteSnapshot() {
        arriving.clear();
    }

    @Override
    public void flush() {
        if (failure != null || changes.length() == 0) {
            return;
        }
        try {
            if (file != null && file.hasRoomFor(changes.length())) {
                file.append(changes);
            } else {
                rewrite();
            }
        } catch (IOException failed) {
            failure = failed;
        }
        changes = new CausalWriter();
    }

    private void rewrite() throws IOException {
        changes = new CausalWriter();
        changes.writeByte(SEAT);
        changes.writeReplica(group);
        RaftCodec.writeSeat(changes, seat);
        writeVoting();
        writeTerm();
        if (!snapshot.isEmpty()) {
            writeSnapshot();
        }
        // A start holds one record at a time.
        var records = new ArrayList<>(List.of(changes));
        for (var entry : entries.values()) {
            if (changes.length() > ByteWriter.LARGE) {
                changes = new CausalWriter();
                records.add(changes);
            }
            writeEntry(entry);
        }
        close();
        file =
                RecordFile.replace(
                        disk, records, room + records.stream().mapToLong(ByteWriter::length).sum());
    }

    private void writeVoting() {
        changes.writeByte(VOTING);
        changes.writeBoolean(isVoting);
    }

    private void writeTerm() {
        changes.writeByte(TERM);
        changes.writeVarint(term);
        changes.writeBoolean(vote != null);
        if (vote != null) {
            RaftCodec.writeSeat(changes, vote);
        }
    }

    private void writeEntry(LogEntry entry) {
        changes.writeByte(ENTRY);
        RaftCodec.writeEntry(changes, entry);
    }

    private void writeSnapshot() {
        changes.writeByte(SNAPSHOT);
        changes.writeAll(snapshot, chunk -> RaftCodec.writeChunk(changes, chunk));
    }

    boolean hasFailed() {
        return failure != null;
    }

    void check() throws IOException {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
            file = null;
        }
    }
}
