package io.minidote.storage;

import io.minidote.base.Bytes;
import io.minidote.base.MalformedBytes;
import io.minidote.broadcast.StateChunk;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Input;
import io.minidote.transfer.StateLoader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The file of a state that is being received: a snapshot with a label before the donor's chunks.
///
/// The label names the transfer, so that it can continue after a restart. It also holds the room
/// for the receiver's own header, see [SnapshotDraft]. The file is not relied on after a crash: its
/// chunks count as far as their checksums hold.
///
/// One thread stores pieces, and another loads the chunks meanwhile.
final class IncomingState {

    static final String NAME = "received.part";

    private static final Bytes MAGIC = Bytes.of("MDOTPART");

    /// No array holds a longer chunk.
    private static final int LONGEST = Integer.MAX_VALUE - 2 * StateChunk.MOST_BYTES;

    /// @param transfer 0 if it can't be continued
    record Label(ReplicaId receiver, ReplicaId donor, long transfer) {

        Bytes encode(int least) {
            var out = new CausalWriter();
            out.writeRaw(MAGIC);
            out.writeReplica(receiver);
            out.writeReplica(donor);
            out.writeLong(transfer);
            return Bytes.owning(
                    Arrays.copyOf(out.toBytes().toArray(), Math.max(least, out.length())));
        }

        static Optional<Label> decode(Bytes chunk) {
            try {
                var in = new CausalReader(chunk);
                return in.readRaw(MAGIC.length()).equals(MAGIC)
                        ? Optional.of(new Label(in.readReplica(), in.readReplica(), in.readLong()))
                        : Optional.empty();
            } catch (MalformedBytes _) {
                return Optional.empty();
            }
        }
    }

    private final Disk disk;
    private final GrowingSnapshot file;
    private final SnapshotFormat.Writer writer;
    private int pieces;
    private long bytes;

    /// The bytes of the incomplete chunk.
    private int begun;

    private volatile boolean isComplete;

    /// The next chunk for the loading thread.
    private int loaded = 1;

    private IncomingState(Disk disk, GrowingSnapshot file, SnapshotFormat.Writer writer) {
        this.disk = disk;
        this.file = file;
        this.writer = writer;
    }

    static IncomingState create(Disk disk, Label label, int labelBytes) throws IOException {
        disk.deleteIfPresent(NAME);
        var file = new GrowingSnapshot(disk.create(NAME, 0), disk.path(NAME), () -> {});
        try {
            var writer = new SnapshotFormat.Writer(file, 0);
            writer.write(label.encode(labelBytes));
            return new IncomingState(disk, file, writer);
        } catch (IOException failed) {
            file.close();
            throw failed;
        }
    }

    /// The transfer that `self` can continue. Any other file is deleted.
    static Optional<Input.StateFound> find(Disk disk, ReplicaId self) throws IOException {
        if (!disk.list().contains(NAME)) {
            return Optional.empty();
        }
        var found = read(disk, self);
        if (found.isEmpty()) {
            disk.delete(NAME);
        }
        return found;
    }

    private static Optional<Input.StateFound> read(Disk disk, ReplicaId self) throws IOException {
        try (var file = disk.open(NAME)) {
            var reader = new SnapshotFormat.Reader(file, disk.path(NAME), 0);
            var label = reader.next().flatMap(Label::decode).orElse(null);
            if (label == null || !label.receiver().equals(self) || label.transfer() == 0) {
                return Optional.empty();
            }
            return reader.next()
                    .flatMap(StateLoader::header)
                    .map(it ->
                            new Input.StateFound(
                                    label.donor(), label.transfer(), it.view().clock()));
        } catch (CorruptFile | OtherFormat _) {
            return Optional.empty();
        }
    }

    /// Opens the file that was [found][#find], behind its undamaged chunks.
    static IncomingState resume(Disk disk, int pieceBytes) throws IOException {
        var synced = new IncrementalSync(disk.open(NAME), System::nanoTime);
        var file = new GrowingSnapshot(synced, disk.path(NAME), () -> {});
        try {
            var whole = wholeChunks(file, disk.path(NAME), pieceBytes);
            if (whole.size() < 2) {
                throw new CorruptFile(disk.path(NAME), 0, "the donor's header is missing");
            }
            var isComplete = SnapshotFormat.endsAt(file, whole.getLast().end());
            if (!isComplete) {
                whole.removeLast(); // only the donor knows whether it is the last one
            }
            whole.forEach(file::add);
            var state = new IncomingState(disk, file, new SnapshotFormat.Writer(file, whole));
            for (var chunk : whole.subList(1, whole.size())) {
                state.pieces += Math.ceilDiv(chunk.length(), pieceBytes);
                state.bytes += chunk.length();
            }
            if (isComplete) {
                state.complete();
            }
            return state;
        } catch (IOException failed) {
            file.close();
            throw failed;
        }
    }

    private static List<SnapshotFormat.Extent> wholeChunks(
            DiskFile file, String path, int pieceBytes) throws IOException {
        var whole = new ArrayList<SnapshotFormat.Extent>();
        var size = file.size();
        var next = SnapshotFormat.extentAt(file, SnapshotFormat.HEADER, size);
        try {
            while (next.isPresent()) {
                var cursor = new ChunkCursor(file, path, whole.size(), next.get());
                while (cursor.hasNext()) {
                    var _ = cursor.next(pieceBytes);
                }
                whole.add(next.get());
                next = SnapshotFormat.extentAt(file, next.get().end(), size);
            }
            return whole;
        } catch (CorruptFile _) {
            return whole;
        }
    }

    void store(StateChunk piece) throws IOException {
        if (begun > LONGEST) {
            throw new IOException("the donor sends a chunk of more than 2 GiB");
        }
        if (piece.end() == StateChunk.End.NOTHING) {
            writer.writePiece(piece.bytes());
            begun += piece.bytes().length();
        } else {
            writer.write(piece.bytes());
            begun = 0;
        }
        pieces++;
        bytes += piece.bytes().length();
        if (piece.last()) {
            writer.finish();
            file.checkEnd();
            complete();
        }
    }

    /// The donor deletes its file when this one is reported as complete, so it must be durable.
    private void complete() throws IOException {
        file.sync();
        disk.sync();
        isComplete = true;
    }

    Input.StateStored progress(long attempt) {
        return new Input.StateStored(attempt, pieces, bytes, isComplete);
    }

    /// Decodes the chunks that have been stored since the last call.
    ///
    /// @return the result, once
    Optional<? extends Input> load(StateLoader loader) throws IOException {
        var hasEnd = isComplete;
        if (loaded < 0) {
            return Optional.empty();
        }
        for (; loaded < file.chunks(); loaded++) {
            if (loader.wants(file.extent(loaded).length())) {
                var failure = loader.accept(file.chunk(loaded));
                if (failure.isPresent()) {
                    loaded = -1;
                    return failure;
                }
            }
        }
        if (!hasEnd) {
            return Optional.empty();
        }
        loaded = -1;
        return Optional.of(loader.finish());
    }

    /// Hands the complete file over.
    SnapshotDraft asDraft() {
        return new SnapshotDraft(
                disk, NAME, file, file.extent(0).length() + file.extent(1).length());
    }

    void close() throws IOException {
        file.close();
    }
}
