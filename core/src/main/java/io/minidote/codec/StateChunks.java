package io.minidote.codec;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.Invariant;
import io.minidote.broadcast.StateChunk;
import io.minidote.broadcast.StateChunk.End;
import io.minidote.state.SavedState;
import io.minidote.store.Layout;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.ObjIntConsumer;

/// A saved state as the chunks of a transfer. They are read in order, and again after a loss.
///
/// A receiver that continues from a chunk has all earlier ones, so only the latest chunks are kept.
/// Earlier ones can be read again, at the cost of a new beginning.
public final class StateChunks {

    /// The usual size of a chunk: few messages, and each fits into one frame of the link.
    public static final int USUAL_BYTES = 64 << 10;

    private final SavedState saved;
    private final int chunkBytes;

    /// The latest chunks. The first of them has the number `first`.
    private final Deque<StateChunk> kept = new ArrayDeque<>();

    private int first;
    private SavedCodec.Chunks units;

    /// The pieces of the current unit that are in no chunk yet; the first one from [#at] on.
    private final Deque<Bytes> unit = new ArrayDeque<>();

    private int at;
    private boolean ended;

    /// @param chunkBytes maximum size of a chunk
    public StateChunks(SavedState saved, int chunkBytes) {
        this.saved = saved;
        this.chunkBytes = chunkBytes;
        units = units();
    }

    /// The units of the state. Nearly all of them fit into one chunk; a unit with a large object
    /// takes several.
    private SavedCodec.Chunks units() {
        return SavedCodec.write(saved, chunkBytes - chunkBytes / 8)
                .draining(
                        piece -> addPiece(Bytes.from(piece, piece.position(), piece.remaining())));
    }

    private void addPiece(Bytes piece) {
        if (piece.length() > 0) {
            unit.add(piece);
        }
    }

    private static Bytes joined(List<Bytes> pieces) {
        return pieces.size() == 1
                ? pieces.getFirst()
                : ByteWriter.joined(pieces.toArray(Bytes[]::new));
    }

    /// The chunks `from` to `from + count`, or to the last.
    public List<StateChunk> read(int from, int count) {
        if (from < first) {
            kept.clear();
            first = 0;
            units = units();
            unit.clear();
            at = 0;
            ended = false;
        }
        while (first < from && (!kept.isEmpty() || !ended)) {
            if (kept.isEmpty()) {
                next();
            } else {
                kept.remove();
            }
            first++;
        }
        while (kept.size() < count && !ended) {
            kept.add(next());
        }
        return kept.stream().limit(count).toList();
    }

    private StateChunk next() {
        if (unit.isEmpty()) {
            addPiece(units.next());
        }
        var slices = new ArrayList<Bytes>();
        for (var room = chunkBytes; room > 0 && !unit.isEmpty(); ) {
            var length = Math.min(room, unit.element().length() - at);
            slices.add(unit.element().slice(at, at + length));
            room -= length;
            at += length;
            if (at == unit.element().length()) {
                unit.remove();
                at = 0;
            }
        }
        ended = unit.isEmpty() && !units.hasNext();
        var end = ended ? End.STATE : unit.isEmpty() ? End.UNIT : End.NOTHING;
        return new StateChunk(end, units.percent(), joined(slices));
    }

    /// Decodes a state from its chunks, in their order.
    public static final class Reader {

        private final SavedCodec.Reader state;
        private final List<Bytes> unit = new ArrayList<>();
        private long unitBytes;
        private int units;
        private boolean ended;

        /// @param known its objects are used in place of equal decoded ones, so that two similar
        ///   states take little more memory than one
        /// @param layout the layout of the objects in memory
        public Reader(SavedCodec.Known known, Layout layout) {
            state = new SavedCodec.Reader(known, layout);
        }

        /// Decodes the next chunk. The value is the number of objects that it completes.
        public Decoded<Integer> accept(StateChunk chunk) {
            return accept(chunk, (_, _) -> {});
        }

        /// @param completed receives the unit that the chunk ends, and its number; 0 is the header
        public Decoded<Integer> accept(StateChunk chunk, ObjIntConsumer<Bytes> completed) {
            Invariant.check(!ended, "a chunk follows the last one");
            unit.add(chunk.bytes());
            unitBytes += chunk.bytes().weight();
            if (chunk.end() == End.NOTHING) {
                return new Decoded.Value<>(0);
            }
            ended = chunk.last();
            var whole = joined(unit);
            unit.clear();
            unitBytes = 0;
            completed.accept(whole, units++);
            return state.accept(whole);
        }

        /// The memory of the decoded unit. It grows with every chunk.
        public long weight() {
            return state.weight() + unitBytes;
        }

        /// The memory beside the known objects when the current unit is decoded. A collection is
        /// then there three times: as bytes, as unsorted entries, and as a tree.
        public long neededWeight() {
            return state.weight() - state.sharedWeight() + 3 * unitBytes;
        }

        /// The state, once its last chunk has been accepted.
        public SavedState finish() {
            Invariant.check(ended, "the last chunk has not come");
            return state.finish();
        }
    }
}
