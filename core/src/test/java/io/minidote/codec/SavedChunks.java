package io.minidote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import java.util.ArrayList;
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

    /// The chunks of version 4, which stored snapshots may have: each object is a state of its
    /// type.
    public static List<Bytes> ofVersionFour(SavedState saved, int chunkBytes) {
        var chunks = new ArrayList<>(List.of(SavedCodec.writeHeader(saved, 4)));
        var out = new CausalWriter();
        var answers = saved.view().answers();
        for (var i = 0; i < answers.size(); i++) {
            SavedCodec.writeAnswer(answers.byTime().at(i), answers, out);
        }
        var objects = saved.view().objects();
        for (var bucket : objects.buckets()) {
            for (var object : objects.entries(bucket)) {
                if (out.length() >= chunkBytes) {
                    chunks.add(out.toBytes());
                    out = new CausalWriter();
                }
                write(object, out);
            }
        }
        if (out.length() > 0) {
            chunks.add(out.toBytes());
        }
        return chunks;
    }

    private static <S extends Crdt<S, O, E>, O, E> void write(
            Objects.Entry<S, O, E> object, CausalWriter out) {
        FrameCodec.writeKey(object.key(), out);
        object.key().type().writeState(object.state(), out);
    }

    public static Objects read(List<Bytes> chunks, SavedCodec.Reader reader) {
        chunks.forEach(chunk -> assertThat(reader.accept(chunk)).isInstanceOf(Decoded.Value.class));
        assertThat(reader.mayEnd()).isTrue();
        return reader.finish().view().objects();
    }
}
