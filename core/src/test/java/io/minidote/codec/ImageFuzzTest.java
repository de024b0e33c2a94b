package io.minidote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.crdt.DataTypes;
import io.minidote.fuzz.FuzzTarget;
import io.minidote.store.Layout;
import java.util.Map;
import java.util.TreeMap;

/// The chunks of images, each with its length before it. The seeds are the golden files of all
/// types: their bytes stand in snapshots.
class ImageFuzzTest extends FuzzTarget {
    @Override
    public void hold(byte[] input) {
        var chunks = SavedStateFuzzTest.chunks(input);
        if (!chunks.isEmpty()) {
            bounded(input, () -> SavedStateFuzzTest.read(chunks, Layout.TABLES))
                    .ifPresent(saved -> {
                        var objects = saved.view().objects();
                        var again =
                                SavedChunks.read(
                                        SavedChunks.chunks(objects, 1_000),
                                        new SavedCodec.Reader(Layout.TABLES));
                        assertThat(again.count(SavedChunks.BUCKET))
                                .isEqualTo(objects.count(SavedChunks.BUCKET));
                    });
        }
    }

    @Override
    protected Map<String, byte[]> seeds() {
        var seeds = new TreeMap<String, byte[]>();
        for (var each : DataTypes.ALL) {
            seeds.put(
                    each.type() + "-records",
                    SavedStateFuzzTest.bytes(
                            SavedChunks.chunks(
                                    GrownObjects.of(each.type(), Layout.TABLES, 1, 2), 1_000)));
            seeds.put(
                    each.type() + "-images",
                    SavedStateFuzzTest.bytes(
                            SavedChunks.chunks(
                                    GrownObjects.of(each.type(), Layout.VALUES, 1, 34), 1_000)));
        }
        return seeds;
    }
}
