package io.minidote.consensus;

import io.microraft.statemachine.StateMachine;
import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.ToLongBiFunction;

/// The state machine of the group: the entries that have passed the fence.
///
/// The data is in the replicas. So an entry is kept only until a majority has its transactions, and
/// a snapshot is small. The last entry always stays, and tells a new leader how far the group has
/// come.
final class CountedEntries implements StateMachine {
    private record Entry(long last, Bytes bytes) {}

    private final ArrayDeque<Entry> kept = new ArrayDeque<>();
    private final ToLongBiFunction<Long, Bytes> fence;
    private final Consumer<Bytes> onCounted;
    private final Runnable onSnapshot;
    private final IntSupplier term;
    private long released;
    private long bytesSinceSnapshot;
    private int begunTerm;

    CountedEntries(
            ToLongBiFunction<Long, Bytes> fence,
            Consumer<Bytes> onCounted,
            Runnable onSnapshot,
            IntSupplier term) {
        this.fence = fence;
        this.onCounted = onCounted;
        this.onSnapshot = onSnapshot;
        this.term = term;
    }

    /// The latest term whose first entry has been applied.
    int begunTerm() {
        return begunTerm;
    }

    long bytesSinceSnapshot() {
        return bytesSinceSnapshot;
    }

    void release(long upTo) {
        released = Math.max(released, upTo);
        while (kept.size() > 1 && kept.getFirst().last() <= released) {
            kept.removeFirst();
        }
    }

    @Override
    public Object runOperation(long index, Object operation) {
        if (operation instanceof Bytes entry) {
            bytesSinceSnapshot += entry.length();
            var before = kept.isEmpty() ? 0 : kept.getLast().last();
            var last = fence.applyAsLong(before, entry);
            if (last != before) {
                keep(new Entry(last, entry));
            }
        } else {
            begunTerm = (Integer) operation;
        }
        return index;
    }

    private void keep(Entry entry) {
        kept.add(entry);
        release(released);
        onCounted.accept(entry.bytes());
    }

    @Override
    public void takeSnapshot(long index, Consumer<Object> chunks) {
        onSnapshot.run();
        bytesSinceSnapshot = 0;
        var out = new ByteWriter();
        for (var entry : kept) {
            if (out.length() > 0
                    && out.length() + entry.bytes().length() > RaftCodec.MESSAGE_BYTES) {
                chunks.accept(new ChunkContent(out.toParts()));
                out = new ByteWriter();
            }
            out.writeVarint(entry.last());
            out.writeBytes(entry.bytes());
        }
        chunks.accept(new ChunkContent(out.toParts()));
    }

    @Override
    public void installSnapshot(long index, List<Object> chunks) {
        kept.clear();
        bytesSinceSnapshot = 0;
        for (var chunk : chunks) {
            var in = new ByteReader(((ChunkContent) chunk).joined());
            while (in.remaining() > 0) {
                keep(new Entry(in.readVarint(), in.readBytes()));
            }
        }
    }

    @Override
    public Object getNewTermOperation() {
        return term.getAsInt();
    }
}
