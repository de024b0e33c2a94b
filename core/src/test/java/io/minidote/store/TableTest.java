package io.minidote.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Memory in these tests is poisoned when it is freed.
@Tag("slow")
class TableTest extends KeyMapContract {

    private static Table<Bytes> table(Layout layout) {
        return Table.of(KeyMap.empty(), OWNER, FORM, layout);
    }

    @Override
    KeyMap<Bytes> empty() {
        return table(Layout.TINY).build();
    }

    /// Drops the views that the history does not read, as a garbage collection would.
    @Override
    void built(KeyMap.Editor<Bytes> editor, List<Integer> held) {
        if (held.getLast() % 7 == 0) {
            ((Table<Bytes>) editor)
                    .views()
                    .keepOnly(held.stream().mapToLong(number -> number).toArray());
        }
    }

    @Override
    void ended(KeyMap.Editor<Bytes> editor) {
        var table = (Table<Bytes>) editor;
        var any = table.build().entries().iterator().next();
        for (var i = 0; i < 1_000 && (i < 10 || table.replaced() > 0); i++) {
            table.put(any.getKey(), any.getValue());
            table.build();
            table.views().keepOnly();
        }
        table.checkLeaks();
    }

    @Test
    void missingKeysCanBeFetched() {
        var table = table(Layout.TINY);
        table.put(Bytes.of("a"), Bytes.of("1"));
        table.put(Bytes.of("gone"), Bytes.of("2"));
        table.remove(Bytes.of("gone"));
        var keys = List.of(Bytes.of("a"), Bytes.of("gone"), Bytes.of("never"));
        table.fetch(keys.stream().mapToInt(Places::place).toArray(), keys.size());
        var view = table.build();
        view.fetch(keys);
        assertThat(view.find(Bytes.of("a"))).contains(Bytes.of("1"));
        assertThat(view.find(Bytes.of("a"))).contains(Bytes.of("1"));
        assertThat(view.find(Bytes.of("gone"))).isEmpty();
        assertThat(view.size()).isOne();
    }

    /// The records cross chunks, and have keys that share a place, a key twice, and a value that is
    /// too long for a block.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsAreLoadedExceptWhereTheirPlacesAreTaken(boolean hasViews) {
        var keys = new ArrayList<>(List.of("Aa", "BB", "long", "Aa"));
        IntStream.range(0, 500).forEach(i -> keys.add("key " + i));
        var expected = table(Layout.TINY);
        var table = table(Layout.TINY);
        var earlier = hasViews ? table.build() : KeyMap.<Bytes>empty();
        var left = new ArrayList<String>();
        for (var key : keys) {
            var value =
                    Bytes.of(
                            ">"
                                    + (key.equals("long")
                                            ? "x".repeat(600)
                                            : key.repeat(key.length() % 3)));
            expected.put(Bytes.of(key), value);
            if (!table.load(Bytes.of(key), value, 1)) {
                left.add(key);
                table.put(Bytes.of(key), value);
            }
        }
        assertThat(left).containsExactly("BB", "long", "Aa");
        assertThat(table.build().entries()).containsExactlyElementsOf(expected.build().entries());
        assertThat(table.weight()).isEqualTo(expected.weight());
        assertThat(earlier.find(Bytes.of("key 1"))).isEmpty();
        ended(table);
    }

    @Test
    void aTableDoesNotKeepOldViewsReachable() {
        var table = table(Layout.TINY);
        var first = new WeakReference<>(table.build());
        table.put(Bytes.of("a"), Bytes.of("1"));
        var settled = new WeakReference<>(table.build());
        table.put(Bytes.of("a"), Bytes.of("2"));
        var newest = table.build();
        for (var i = 0; i < 100 && !(first.refersTo(null) && settled.refersTo(null)); i++) {
            System.gc();
        }
        assertThat(first.get()).isNull();
        assertThat(settled.get()).isNull();
        assertThat(newest.find(Bytes.of("a"))).contains(Bytes.of("2"));
    }

    /// A view that is held for long costs one record for each key, regardless of the number of
    /// changes.
    @Test
    void aPinnedViewKeepsOnlyWhatItSees() {
        var table = table(Layout.TINY);
        for (var i = 0; i < 10; i++) {
            table.put(Bytes.of(i), Bytes.of("old"));
        }
        var pinned = table.build();
        for (var batch = 0; batch < 1_000; batch++) {
            for (var i = 0; i < 10; i++) {
                table.put(Bytes.of(i), Bytes.of(batch));
            }
            table.build();
            table.views().keepOnly(pinned.version());
        }
        assertThat(table.replaced()).isBetween(10, 60);
        for (var i = 0; i < 10; i++) {
            assertThat(pinned.find(Bytes.of(i))).contains(Bytes.of("old"));
        }
    }

    /// Old views may be unreachable long before the garbage collector detects it.
    @Test
    void aCollectionIsRequestedWhenOldViewsKeepMuchMemory() {
        var told = new AtomicBoolean();
        var table = table(Layout.OUTSIDE.telling(() -> told.set(true)));
        var value = Bytes.of("x".repeat(30_000));
        for (var i = 0; i < 1_000; i++) {
            table.put(Bytes.of(i), value);
        }
        var pinned = table.build();
        for (var i = 0; i < 1_000; i++) {
            assertThat(told.get() && i < 300).isFalse();
            table.put(Bytes.of(i), Bytes.of("new"));
            table.build();
            table.views().keepOnly(pinned.version());
        }
        table.put(Bytes.of(1), value);
        table.build();
        assertThat(told).isTrue();
        assertThat(pinned.find(Bytes.of(1))).contains(value);
    }

    @Test
    void aRemovedKeyTakesNoMemory() {
        var table = table(Layout.TINY);
        for (var i = 0; i < 20_000; i++) {
            table.put(Bytes.of(i), Bytes.of("value"));
            table.remove(Bytes.of(i - 10));
            if (i % 10 == 9) {
                table.build();
                table.views().keepOnly();
            }
        }
        assertThat(table.size()).isEqualTo(10);
        assertThat(table.taken()).as("bytes of all chunks").isLessThan(100_000);
    }

    /// Each leaves blocks of all sizes behind, which are too small for the next values.
    @Test
    void growingValuesUseTheMemoryOfSmallerOnes() {
        var table = table(new Layout(2, 1 << 14, Chunks.IN_HEAP, true, () -> {}));
        var random = new Random(1);
        for (var length = 1; length < 1_500; length += 1 + random.nextInt(8)) {
            for (var i = 0; i < 300; i++) {
                table.put(Bytes.of(i), Bytes.of("x".repeat(length + random.nextInt(8))));
                if (i % 50 == 0) {
                    table.build();
                    table.views().keepOnly();
                }
            }
        }
        var values = 0L;
        for (var entry : table.build().entries()) {
            values += entry.getValue().length();
        }
        assertThat(table.taken()).as("bytes of all chunks").isLessThan(2 * values);
    }

    /// Uses real threads and the real garbage collector: a reader sees each version completely, and
    /// never reused memory. Both keys of a pair are always written together.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void readersSeeWholeVersionsWhileRecordsAreFreed(boolean outside) throws InterruptedException {
        var keys = 512;
        var table =
                table(
                        new Layout(
                                4,
                                1 << 12,
                                outside ? Chunks.OUTSIDE : Chunks.IN_HEAP,
                                true,
                                () -> {}));
        var newest = new AtomicReference<>(table.build());
        var ends = new AtomicBoolean();
        var wrong = new AtomicReference<>("");
        var readers =
                List.of(1, 2).stream()
                        .map(seed ->
                                Thread.ofPlatform()
                                        .start(() ->
                                                read(new Random(seed), keys, newest, ends, wrong)))
                        .toList();
        var random = new Random(7);
        for (var batch = 1; batch <= 30_000 && wrong.get().isEmpty(); batch++) {
            for (var i = 0; i < 16; i++) {
                var key = random.nextInt(keys) & ~1;
                var value = Bytes.of(batch + "/" + "x".repeat(random.nextInt(40)));
                table.put(Bytes.of(key), value);
                table.put(Bytes.of(key + 1), value);
            }
            newest.set(table.build());
            if (batch % 200 == 0) {
                table.compaction().closeAll();
            }
            table.compact();
            if (batch % 5_000 == 0) {
                System.gc();
            }
        }
        ends.set(true);
        for (var reader : readers) {
            reader.join();
        }
        assertThat(wrong.get()).isEmpty();
    }

    private static void read(
            Random random,
            int keys,
            AtomicReference<TableView<Bytes>> newest,
            AtomicBoolean ends,
            AtomicReference<String> wrong) {
        try {
            while (!ends.get()) {
                var view = newest.get();
                for (var i = random.nextInt(10) == 0 ? 20_000 : 50; i > 0; i--) {
                    var key = random.nextInt(keys) & ~1;
                    var one = view.find(Bytes.of(key));
                    var two = view.find(Bytes.of(key + 1));
                    if (!one.equals(two)) {
                        wrong.set("%s and %s at version %d".formatted(one, two, view.version()));
                        return;
                    }
                }
                Reference.reachabilityFence(view);
            }
        } catch (RuntimeException broken) {
            wrong.set(broken.toString());
        }
    }

    @Test
    void unmarkedValuesAreFoundHoweverManyThereAre() {
        for (var count : List.of(9, UnmarkedPlaces.MOST - 1, UnmarkedPlaces.MOST + 1)) {
            var table = table(Layout.TINY);
            for (var i = 0; i < count; i++) {
                table.put(Bytes.of(i), Bytes.of(i % 2 == 0 ? "object" : "bytes"));
            }
            var view = table.build();
            var all = new ArrayList<Bytes>();
            var unmarked = new ArrayList<Bytes>();
            view.forEach((key, _) -> all.add(key));
            view.forEachUnmarked((key, _) -> unmarked.add(key));
            assertThat(unmarked).hasSize(count).isEqualTo(all);
        }
    }

    /// In a large table hardly a key changes twice.
    @Test
    void aCollectionIsRequestedWhenAPinnedViewKeepsManyRecords() {
        var requests = new AtomicInteger();
        var table = table(Layout.OUTSIDE.telling(requests::incrementAndGet));
        var keys = 300_000;
        for (var i = 0; i < keys; i++) {
            table.put(Bytes.of(i), Bytes.EMPTY);
        }
        var pinned = table.build();
        for (var i = 0; i < keys; i++) {
            table.put(Bytes.of(i), Bytes.of(1));
            if (i % 100 == 0) {
                table.build();
                table.views().keepOnly(pinned.version());
            }
        }
        assertThat(requests).hasValue(1);
        assertThat(pinned.find(Bytes.of(1))).contains(Bytes.EMPTY);
    }

    @Test
    void collectionsAreRequestedEverMoreRarelyWhileAViewStaysPinned() {
        var requests = new AtomicInteger();
        var table = table(Layout.TINY.telling(requests::incrementAndGet));
        var pinned = table.build();
        for (var batch = 0; batch < 9_000; batch++) {
            for (var i = 0; i < 100; i++) {
                table.put(Bytes.of(i), Bytes.EMPTY);
            }
            table.build();
            table.views().keepOnly(pinned.version());
        }
        assertThat(requests).as("after a quarter and after half a million").hasValue(2);
        assertThat(pinned.find(Bytes.of(1))).isEmpty();
    }
}
