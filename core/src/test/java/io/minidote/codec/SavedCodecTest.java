package io.minidote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.PersistentMap;
import io.minidote.broadcast.Head;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Stamp;
import io.minidote.membership.Membership;
import io.minidote.state.Digest;
import io.minidote.state.Objects;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedState;
import io.minidote.state.Slot;
import io.minidote.state.View;
import io.minidote.store.Layout;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SavedCodecTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 2);
    private static final ReplicaId C = new ReplicaId("c", 3);

    private static SavedState saved(int objects) {
        return saved(objects, answers());
    }

    private static SavedState saved(int objects, RememberedReplies answers) {
        var clock = VectorClock.EMPTY.with(A, objects + 1L);
        var builder = Objects.NONE.builder();
        for (var i = 0; i < objects; i++) {
            var dot = new Dot(A, i + 2L);
            var stamp = new Stamp(dot, dot, VectorClock.upTo(new Dot(A, i + 1L)), HybridTime.ZERO);
            builder.put(
                    new Key<>(Bytes.of("bucket" + i % 3), Bytes.of("key" + i), AddWinsSet.TYPE),
                    AddWinsSet.TYPE
                            .empty()
                            .apply(
                                    new AddWinsSet.Operation.Add(List.of(Bytes.of("element"))),
                                    stamp));
        }
        var heads = new TreeMap<ReplicaId, Head>();
        heads.put(
                A, new Head(objects + 1L, VectorClock.EMPTY.with(A, objects), new HybridTime(77)));
        return new SavedState(
                objects + 1L,
                new View(
                        clock,
                        clock.cutTo(A, 1),
                        new HybridTime(99),
                        builder.build(),
                        membership(),
                        answers),
                heads,
                new HybridTime(99));
    }

    private static RememberedReplies answers() {
        return RememberedReplies.NONE
                .with(
                        Bytes.of("order 17"),
                        new RememberedReplies.Answer(
                                Bytes.of("sold"), new HybridTime(78), new Dot(A, 3)))
                .with(
                        Bytes.of("order 18"),
                        new RememberedReplies.Answer(
                                Bytes.EMPTY, new HybridTime(77), new Dot(A, 2)));
    }

    private static Membership membership() {
        var joins = new TreeMap<ReplicaId, SortedSet<ReplicaId>>();
        joins.put(A, new TreeSet<>(List.of(B)));
        joins.put(B, new TreeSet<>());
        var leaving = new TreeMap<ReplicaId, NavigableMap<ReplicaId, Long>>();
        leaving.put(B, new TreeMap<>(Map.of(A, 7L)));
        var retired = new TreeMap<ReplicaId, Membership.Retirement>();
        retired.put(C, new Membership.Retirement(9, new Dot(A, 5)));
        return new Membership(
                0xC1,
                joins,
                leaving,
                retired,
                new TreeMap<>(Map.of(C, 11L)),
                new TreeSet<>(List.of(C)),
                new TreeMap<>());
    }

    private static List<Bytes> chunks(SavedState saved) {
        return SavedChunks.ofVersionFour(saved, SavedCodec.CHUNK_BYTES);
    }

    /// Plain strings, others, and sets, some of which share a key or expire.
    private static void fill(ObjectsBuilder... builders) {
        var random = new Random(3);
        for (var i = 0; i < 3_000; i++) {
            var bucket = Bytes.of("bucket" + i % 3);
            var name = Bytes.of("key" + random.nextInt(1_000));
            var dot = new Dot(List.of(A, B, C).get(i % 3), i + 2L);
            var stamp = new Stamp(dot, dot, VectorClock.EMPTY, new HybridTime(i));
            var effect =
                    random.nextInt(3) == 0
                            ? new StringValue.Effect.Increment(i, true)
                            : new StringValue.Effect.Assign(Bytes.of("value " + i), List.of());
            var string = new Key<>(bucket, name, StringValue.TYPE);
            var set = new Key<>(bucket, name, AddWinsSet.TYPE);
            var add = new AddWinsSet.Operation.Add(List.of(Bytes.of(i)));
            var expiry = new Key<>(bucket, name, Expiry.TYPE);
            var until =
                    List.of(0L, 1L, i + 1L, 1L << 47, 1L << 48, Expiry.LATEST)
                            .get(random.nextInt(6));
            var life =
                    i % 7 == 0
                            ? new Expiry.Operation.ExpireAt(until)
                            : new Expiry.Operation.Give(until, Optional.empty());
            var given =
                    new Stamp(
                            dot,
                            dot,
                            VectorClock.EMPTY,
                            new HybridTime(Math.max(0, i + random.nextInt(-1, 2))));
            for (var builder : builders) {
                if (i % 5 < 2) {
                    builder.put(expiry, builder.get(expiry).apply(life, given));
                }
                if (i % 4 == 0) {
                    builder.put(set, builder.get(set).apply(add, stamp));
                } else {
                    builder.put(string, builder.get(string).apply(effect, stamp));
                }
            }
        }
    }

    /// The same objects are the same bytes, however they lie in memory.
    @Test
    void tablesAreWrittenAsValuesAre() {
        var values = Objects.NONE.builder();
        var tables = Objects.in(Layout.TINY);
        fill(values, tables);
        assertThat(chunks(saved(tables.build()))).isEqualTo(chunks(saved(values.build())));
    }

    @Test
    void tablesAreReadAsValuesAre() {
        var values = Objects.NONE.builder();
        fill(values);
        var objects = values.build();
        var reader = new SavedCodec.Reader(Layout.TINY);
        var small = SavedChunks.ofVersionFour(saved(objects), 1_000);
        for (var chunk : small) {
            assertThat(reader.accept(chunk)).isInstanceOf(Decoded.Value.class);
        }
        for (var chunk : small.subList(1, small.size())) {
            assertThat(reader.accept(chunk)).asString().contains("each object once");
        }
        var read = reader.finish().view().objects();
        assertThat(chunks(saved(read))).isEqualTo(chunks(saved(objects)));
        assertThat(read.weight()).isLessThan(objects.weight());
        for (var bucket : objects.buckets()) {
            assertThat(read.count(bucket)).isEqualTo(objects.count(bucket));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void loadedRecordsHaveTheirIndexEntriesAndWeights(boolean asImages) {
        var values = Objects.NONE.builder();
        var tables = Objects.in(Layout.TINY);
        fill(values, tables);
        var reader = new SavedCodec.Reader(Layout.TINY);
        var read =
                SavedChunks.read(
                        asImages
                                ? SavedChunks.chunks(tables.build(), 1_000)
                                : chunks(saved(values.build())),
                        reader);
        var emptied = read.resume();
        for (var bucket : read.buckets()) {
            assertThat(indexed(read, bucket))
                    .isNotEmpty()
                    .containsExactlyInAnyOrderElementsOf(indexed(values.build(), bucket));
            read.keys(bucket).forEach((key, slot) -> emptied.put(bucket, key, slot, Slot.EMPTY));
        }
        assertThat(emptied.build().weight()).isZero();
    }

    private static List<String> indexed(Objects objects, Bytes bucket) {
        var keys = new ArrayList<String>();
        objects.forEachIndexed(
                bucket,
                (key, slot) ->
                        keys.add((int) PersistentMap.place(key) + " until " + slot.deadline()),
                (place, deadline) -> keys.add(place + " until " + deadline));
        return keys;
    }

    @Test
    void aPlainStringMayStandThereOnce() {
        var builder = Objects.NONE.builder();
        var dot = new Dot(A, 2);
        var stamp = new Stamp(dot, dot, VectorClock.EMPTY, new HybridTime(1));
        for (var i = 0; i < 10; i++) {
            var key = new Key<>(Bytes.of("bucket"), Bytes.of("key" + i), StringValue.TYPE);
            var assign = new StringValue.Effect.Assign(Bytes.of("value"), List.of());
            builder.put(key, StringValue.EMPTY.apply(assign, stamp));
        }
        var reader = new SavedCodec.Reader(Layout.TINY);
        var chunks = SavedChunks.ofVersionFour(saved(builder.build()), 100);
        chunks.forEach(reader::accept);
        assertThat(reader.accept(chunks.getLast())).asString().contains("each object once");
    }

    private static SavedState saved(Objects objects) {
        var view =
                new View(
                        VectorClock.EMPTY,
                        VectorClock.EMPTY,
                        HybridTime.ZERO,
                        objects,
                        Membership.NONE,
                        RememberedReplies.NONE);
        return new SavedState(0, view, new TreeMap<>(), HybridTime.ZERO);
    }

    private static SavedState read(List<Bytes> chunks) {
        var reader = new SavedCodec.Reader();
        SavedChunks.read(chunks, reader);
        return reader.finish();
    }

    @Test
    void whatIsWrittenIsRead() {
        for (var count : new int[] {0, 1, 20_000}) {
            assertSame(read(chunks(saved(count))), saved(count));
            assertSame(read(SavedCodec.chunks(saved(count))), saved(count));
        }
    }

    private static void assertSame(SavedState read, SavedState saved) {
        assertThat(read.appends()).isEqualTo(saved.appends());
        assertThat(read.heads()).isEqualTo(saved.heads());
        assertThat(read.time()).isEqualTo(saved.time());
        assertThat(read.view().clock()).isEqualTo(saved.view().clock());
        assertThat(read.view().stable()).isEqualTo(saved.view().stable());
        assertThat(read.view().membership()).isEqualTo(saved.view().membership());
        assertThat(read.view().answers()).isEqualTo(saved.view().answers());
        assertThat(Digest.of(read.view(), VectorClock.EMPTY))
                .isEqualTo(Digest.of(saved.view(), VectorClock.EMPTY));
    }

    @Test
    void aLargeStateComesInManyChunks() {
        assertThat(SavedCodec.chunks(saved(20_000))).hasSizeGreaterThan(3);
    }

    /// Version 4, for ever: these bytes stand in snapshots.
    @Test
    void bytesOfVersionFourAreRead() {
        var chunks =
                Stream.of(
                                "04"
                                        + "02"
                                        + "63"
                                        + "01"
                                        + "000161000000000000000102"
                                        + "010101"
                                        + "00000000000000c1"
                                        + "02"
                                        + "01"
                                        + "010001620000000000000002"
                                        + "02"
                                        + "00"
                                        + "01"
                                        + "02"
                                        + "010107"
                                        + "01"
                                        + "0001630000000000000003"
                                        + "09"
                                        + "0105"
                                        + "01"
                                        + "030b"
                                        + "0103"
                                        + "01"
                                        + "01"
                                        + "02"
                                        + "010101"
                                        + "4d"
                                        + "02",
                                "086f72646572203138"
                                        + "00"
                                        + "4d"
                                        + "000161000000000000000102"
                                        + "086f72646572203137"
                                        + "04736f6c64"
                                        + "4e"
                                        + "0103"
                                        + "02"
                                        + "076275636b657430"
                                        + "046b657930"
                                        + "01"
                                        + "07656c656d656e74"
                                        + "01"
                                        + "0102")
                        .map(hex -> Bytes.owning(HexFormat.of().parseHex(hex)))
                        .toList();
        assertSame(read(chunks), saved(1));
        assertThat(chunks(saved(1))).isEqualTo(chunks);
    }

    @Test
    void anObjectThatComesTwiceOrIsNoneMakesNoSense() {
        var chunks = chunks(saved(1, RememberedReplies.NONE));
        var reader = new SavedCodec.Reader();
        chunks.forEach(reader::accept);
        assertThat(reader.accept(chunks.getLast())).asString().contains("each object once");

        var none = new CausalWriter();
        none.writeVarint(DataTypes.number(AddWinsSet.TYPE));
        none.writeBytes(Bytes.of("bucket"));
        none.writeBytes(Bytes.of("key"));
        AddWinsSet.TYPE.writeState(AddWinsSet.EMPTY, none);
        assertThat(reader.accept(none.toBytes())).asString().contains("an object", "nothing at");
    }

    @Test
    void aRequestThatComesTwiceMakesNoSense() {
        var chunks = chunks(saved(0));
        var twice = new CausalWriter();
        for (var i = 0; i < 2; i++) {
            twice.writeBytes(Bytes.of("order 17"));
            twice.writeBytes(Bytes.EMPTY);
            twice.writeTime(new HybridTime(77));
            twice.writeDot(new Dot(A, 1));
        }
        var reader = new SavedCodec.Reader();
        reader.accept(chunks.getFirst());
        assertThat(reader.accept(twice.toBytes()))
                .asString()
                .contains("each request once", "order 17 once more");
    }

    @Test
    void aNewerVersionIsNamed() {
        var header = chunks(saved(1)).getFirst().toArray();
        header[0] = 1;
        assertThat(new SavedCodec.Reader().accept(Bytes.owning(header)))
                .hasToString("at byte 0: expected snapshot version 4 to 6, found version 1");
    }
}
