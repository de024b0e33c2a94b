package io.minidote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.ByteTree;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.MalformedBytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.image.ImageWriter;
import io.minidote.state.Objects;
import io.minidote.state.Scope;
import io.minidote.store.Layout;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class ImageChunksTest {
    static Stream<DataType<?, ?, ?>> types() {
        return DataTypes.ALL.stream().map(DataTypes.Entry::type);
    }

    @ParameterizedTest
    @MethodSource("types")
    void objectsOfAnySizeLoadIntoEitherLayout(DataType<?, ?, ?> type) {
        var objects = GrownObjects.of(type, Layout.TABLES, 1, 3, 40, 400);
        assertThat(objects.size(SavedChunks.BUCKET)).isEqualTo(4);
        var chunks = SavedChunks.chunks(objects, 500);
        assertThat(chunks)
                .allMatch(chunk -> chunk.length() <= 500 + Layout.TABLES.chunkBytes() / 8);
        for (var layout : List.of(Layout.VALUES, Layout.TABLES)) {
            var read = SavedChunks.read(chunks, new SavedCodec.Reader(layout));
            assertThat(read.entries(SavedChunks.BUCKET))
                    .containsExactlyElementsOf(objects.entries(SavedChunks.BUCKET));
            assertThat(read.count(SavedChunks.BUCKET)).isEqualTo(objects.count(SavedChunks.BUCKET));
            if (layout == Layout.TABLES) {
                assertThat(read.weight()).isLessThanOrEqualTo(objects.weight() * 51 / 50);
            }
        }
        var streamed = new ArrayList<Objects.Entry<?, ?, ?>>();
        assertThat(SavedChunks.read(chunks, SavedCodec.Reader.streaming(streamed::add)).weight())
                .isZero();
        assertThat(streamed).containsExactlyElementsOf(objects.entries(SavedChunks.BUCKET));
    }

    @ParameterizedTest
    @MethodSource("types")
    <S extends Crdt<S, O, E>, O, E> void noPartOfAnImageGrowsWithItsObject(DataType<S, O, E> type) {
        var state =
                GrownObjects.of(type, Layout.VALUES, 1_500)
                        .slot(SavedChunks.BUCKET, Bytes.of(1_500))
                        .get(type);
        // The settled beginning of a string is one value.
        var longestArray = type == StringValue.TYPE ? 128 << 10 : 8 << 10;
        var image =
                new ImageWriter(
                        new ImageWriter.Sink() {
                            @Override
                            public void array(Bytes array) {
                                assertThat(array.length()).isLessThan(longestArray);
                            }

                            @Override
                            public void page(ByteWriter page) {
                                assertThat(page.length()).isLessThan(32 << 10);
                                page.clear();
                            }
                        });
        type.writeImage(state, image);
        image.end();
    }

    @Test
    void stateCannotEndWithinAnObject() {
        var chunks =
                SavedChunks.chunks(GrownObjects.of(AddWinsSet.TYPE, Layout.VALUES, 100), 1_000);
        var reader = new SavedCodec.Reader();
        chunks.subList(0, chunks.size() - 1).forEach(reader::accept);
        assertThat(reader.mayEnd()).isFalse();
        assertThat(reader.weight()).isGreaterThan(10_000);
    }

    @Test
    void recordThatComesTwiceIsMalformed() {
        var chunks = SavedChunks.chunks(GrownObjects.of(AddWinsSet.TYPE, Layout.TABLES, 1), 1_000);
        var reader = new SavedCodec.Reader(Layout.TABLES);
        chunks.forEach(reader::accept);
        assertThat(reader.accept(chunks.getLast())).asString().contains("each object once");
    }

    /// A damaged leaf is refused, or all its entries can be found.
    @Test
    void acceptedLeavesAreInOrderAndWithinTheirBytes() {
        var tree = ByteTree.NARROW;
        for (var i = 0; i < 400; i++) {
            tree = tree.with(1_000L * i, Bytes.of(i), Bytes.of("v"));
        }
        var random = new Random(1);
        var refused = 0;
        for (var i = 0; i < 1_000; i++) {
            var leaves = new ArrayList<byte[]>();
            tree.forEachLeaf(leaf -> leaves.add(leaf.toArray()));
            var damaged = leaves.get(random.nextInt(leaves.size()));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            try {
                var read =
                        ByteTree.NARROW.withLeaves(() ->
                                leaves.isEmpty()
                                        ? Bytes.EMPTY
                                        : Bytes.owning(leaves.removeFirst()));
                for (var at = read.at(0); at.hasEntry(); at.next()) {
                    assertThat(read.seek(at.order(), at.name()).value().equals(at.value()))
                            .isTrue();
                }
            } catch (MalformedBytes _) {
                refused++;
            }
        }
        assertThat(refused).isBetween(300, 900);
    }

    @Test
    void aLargeObjectOutsideTheScopeTakesNoMemory() {
        var objects = GrownObjects.of(AddWinsSet.TYPE, Layout.VALUES, 3, 2_500, 5_000);
        var chunks = SavedChunks.chunks(objects, 1_000);
        var small = new SavedCodec.Reader(Scope.of(List.of(Bytes.of(3))));

        for (var chunk : chunks) {
            assertThat(small.accept(chunk)).isInstanceOf(Decoded.Value.class);
            assertThat(small.weight()).isLessThan(20_000);
        }

        assertThat(small.finish().view().objects().size(SavedChunks.BUCKET)).isOne();
        var key = new Key<>(SavedChunks.BUCKET, Bytes.of(5_000), AddWinsSet.TYPE);
        var large = SavedChunks.read(chunks, new SavedCodec.Reader(Scope.of(List.of(key.key()))));
        assertThat(large.get(key).equals(objects.get(key))).isTrue();
    }
}
