package io.minidote.codec;

import io.minidote.base.Bytes;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Encodes a saved state whose objects are written while they still change. [SavedCodec.Reader]
/// decodes it.
///
/// The first chunk has a fixed length, so that it can be written last. Objects follow, of which a
/// later one replaces an earlier one. An empty chunk separates them from the answers.
public final class DraftCodec {

    static final int VERSION = 5;

    private DraftCodec() {}

    /// The first chunk, filled up with zeros; empty if it is longer than `length`.
    public static Optional<Bytes> header(SavedState saved, int length) {
        var header = SavedCodec.writeHeader(saved, VERSION);
        return header.length() > length
                ? Optional.empty()
                : Optional.of(Bytes.owning(Arrays.copyOf(header.toArray(), length)));
    }

    /// Passes the chunks of one or more objects to a sink.
    public static void objects(List<Objects.Entry<?, ?, ?>> objects, SavedCodec.Sink sink) {
        var images = new ImageChunks(SavedCodec.CHUNK_BYTES, sink);
        objects.forEach(object -> images.write(object));
        images.flush();
    }

    /// The chunks after the last object.
    public static List<Bytes> end(SavedState saved) {
        var chunks = new ArrayList<>(List.of(Bytes.EMPTY));
        SavedCodec.writeAnswers(saved.view().answers(), SavedCodec.CHUNK_BYTES, chunks::add);
        return chunks;
    }
}
