package io.minidote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import java.util.List;
import java.util.TreeMap;

/// Passes objects through the chunks of a snapshot.
public final class SavedChunks {
    static final Bytes BUCKET = Bytes.of("0");

    private SavedChunks() {}

    static SavedState saved(Objects objects) {
        var view =
                new View(
                        VectorClock.EMPTY,
                        VectorClock.EMPTY,
                        HybridTime.ZERO,
                        objects,
                        Membership.NONE,
                        RememberedReplies.NONE,
                        Upgrade.LEVEL,
                        View.NEVER);
        return new SavedState(0, view, new TreeMap<>(), HybridTime.ZERO);
    }

    public static List<Bytes> chunks(Objects objects, int chunkBytes) {
        return SavedCodec.collect(sink -> SavedCodec.write(saved(objects), chunkBytes, sink));
    }

    public static Objects read(List<Bytes> chunks, SavedCodec.Reader reader) {
        chunks.forEach(chunk -> assertThat(reader.accept(chunk)).isInstanceOf(Decoded.Value.class));
        assertThat(reader.mayEnd()).isTrue();
        return reader.finish().view().objects();
    }
}
