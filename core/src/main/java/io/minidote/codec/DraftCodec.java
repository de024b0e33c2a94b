package io.minidote.codec;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.Crdt;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Encodes a saved state whose objects are written while they still change. [SavedCodec.Reader]
/// decodes it.
///
/// The first chunk has a fixed length, so that it can be written last. Objects follow, of which a
/// later one replaces an earlier one. An empty chunk separates them from the answers.
public final class DraftCodec {

    /// The format level from which on all members can start from such a state.
    public static final int LEVEL = 2;

    static final int VERSION = 5;

    private DraftCodec() {}

    /// The first chunk, filled up with zeros; empty if it is longer than `length`.
    public static Optional<Bytes> header(SavedState saved, int length) {
        var header = SavedCodec.writeHeader(saved, VERSION);
        return header.length() > length
                ? Optional.empty()
                : Optional.of(Bytes.owning(Arrays.copyOf(header.toArray(), length)));
    }

    /// @param objects at least one
    public static Bytes objects(List<Objects.Entry<?, ?, ?>> objects) {
        var out = new CausalWriter();
        objects.forEach(object -> write(object, out));
        return out.toBytes();
    }

    /// The same, but `early` receives the beginning of a long chunk. The result is its rest.
    public static Bytes objects(List<Objects.Entry<?, ?, ?>> objects, Consumer<ByteBuffer> early) {
        var out = new CausalWriter(SavedCodec.CHUNK_BYTES);
        out.drainInto(early);
        objects.forEach(object -> write(object, out));
        return SavedCodec.rest(out);
    }

    private static <S extends Crdt<S, O, E>, O, E> void write(
            Objects.Entry<S, O, E> object, CausalWriter out) {
        FrameCodec.writeKey(object.key(), out);
        object.key().type().writeState(object.state(), out);
    }

    /// The chunks after the last object.
    public static List<Bytes> end(SavedState saved) {
        var chunks = new ArrayList<>(List.of(Bytes.EMPTY));
        var answers = saved.view().answers();
        for (var left = answers.byTime().list().iterator(); left.hasNext(); ) {
            var out = new CausalWriter();
            while (left.hasNext() && out.length() < SavedCodec.CHUNK_BYTES) {
                SavedCodec.writeAnswer(left.next(), answers, out);
            }
            chunks.add(out.toBytes());
        }
        return chunks;
    }
}
