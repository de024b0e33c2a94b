package io.minidote.store;

import static io.minidote.store.KeyMapContract.FORM;
import static io.minidote.store.KeyMapContract.OWNER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Chunks have 4 KiB, values above 512 bytes stay objects, and freed memory is poisoned.
class CompactionTest {

    private static final int FULL = 1 << 20;

    private final Table<Bytes> table = Table.of(KeyMap.empty(), OWNER, FORM, Layout.TINY);
    private final Tables tables = new Tables();
    private final Map<Bytes, Bytes> expected = new LinkedHashMap<>();
    private final Random random = new Random(1);
    private int keys;

    private void put(Bytes key, Bytes value) {
        table.put(key, value);
        expected.put(key, value);
    }

    private void remove(Bytes key) {
        table.remove(key);
        expected.remove(key);
    }

    private void fill(int length, int weight) {
        for (; table.weight() < weight; keys++) {
            put(Bytes.of(keys), Bytes.of(keys + "x".repeat(length)));
        }
        tables.note(Bytes.EMPTY, table.build());
    }

    private void removePercent(int percent) {
        List.copyOf(expected.keySet()).stream()
                .filter(_ -> random.nextInt(100) < percent)
                .forEach(this::remove);
        settle();
    }

    /// Takes steps and drops views, as collections would, until no work is left.
    private void settle(long... read) {
        for (int steps = 0, idle = 0; idle < 3; steps++) {
            assertThat(steps).isLessThan(1_000);
            table.views()
                    .keepOnly(
                            LongStream.concat(
                                            LongStream.of(read),
                                            LongStream.of(table.build().version()))
                                    .toArray());
            idle = tables.step() ? 0 : idle + 1;
        }
    }

    private static Map<Bytes, Bytes> content(KeyMap<Bytes> view) {
        var all = new HashMap<Bytes, Bytes>();
        view.forEach(all::put);
        return all;
    }

    @ParameterizedTest
    @CsvSource({
        "40, 400, 4000, 90",
        "4000, 400, 40, 90",
        "400, 40, 4000, 50",
        "100, 4000, 300, 99"
    })
    void freedMemoryServesAnySize(int first, int second, int third, int percent) {
        for (var length : List.of(first, second, third)) {
            fill(length, FULL);
            removePercent(percent);
            var view = table.build();
            tables.requestAll();
            settle();

            assertThat(tables.freeBytes()).isLessThan(FULL / 12);
            assertThat(table.build()).isSameAs(view);
            assertThat(table.weight()).isEqualTo(view.weight());
            assertThat(content(view)).isEqualTo(expected);
        }
    }

    @Test
    void memoryThatWasUsedSinceThePreviousReviewStays() {
        fill(200, FULL);
        var taken = table.taken();
        for (var i = 0; i < 3; i++) {
            fill(200, FULL);
            settle();
            removePercent(90);
            tables.review();
            settle();
            assertThat(table.taken()).isGreaterThanOrEqualTo(taken);
        }
        tables.review();
        settle();
        assertThat(table.taken()).isLessThan(taken / 4);
    }

    @Test
    void replayCompactsWithoutCollections() {
        fill(200, FULL);
        removePercent(90);
        tables.dropOldVersions();
        assertThat(table.taken()).isLessThan(FULL / 4);
        assertThat(content(table.build())).isEqualTo(expected);
    }

    @Test
    void stepMovesFewRecords() {
        fill(0, FULL);
        tables.moveAll();
        for (var before = 0; table.compact(); before = table.replaced()) {
            assertThat(table.replaced() - before).isLessThan(2_000);
        }
        assertThat(table.replaced()).isEqualTo(keys);
    }

    @Test
    void longReaderCostsAtMostAQuarterOfTheTable() {
        fill(200, FULL);
        removePercent(90);
        var taken = table.taken();
        var read = table.build().version();
        tables.requestAll();
        settle(read);
        fill(200, FULL);
        assertThat(table.taken()).isLessThan(taken * 13 / 10);
    }

    /// Uses the real garbage collector. The view advances, but the walk must keep its version.
    @Test
    void walkContinuesWhileItsRecordsMove() {
        fill(200, FULL / 16);
        var seen = new HashMap<Bytes, Bytes>();
        table.build()
                .walk(
                        0,
                        Integer.MAX_VALUE,
                        (key, value) -> {
                            if (seen.size() < 2) {
                                tables.moveAll();
                                while (tables.step()) {}
                                System.gc();
                                while (tables.step()) {}
                            }
                            seen.put(key, value);
                        });
        assertThat(seen).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"poisoned", "used again", "released"})
    void readOfAFreedRecordIsNoticed(String block) {
        fill(200, FULL / 16);
        var dropped = table.build();
        put(Bytes.of(100), Bytes.EMPTY);
        settle();
        switch (block) {
            case "used again" -> fill(200, FULL / 8);
            case "released" -> tables.moveAll();
            default -> {}
        }
        settle();
        assertThatThrownBy(() -> dropped.find(Bytes.of(100))).hasMessageContaining("was freed");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void viewsNeverChangeWhileUpdatesAndStepsAlternate(int seed) {
        record Held(TableView<Bytes> view, Map<Bytes, Bytes> content) {}
        random.setSeed(seed);
        var held = new ArrayList<Held>();
        for (var batch = 0; batch < 600; batch++) {
            for (var i = random.nextInt(20); i > 0; i--) {
                if (random.nextInt(10) < (batch / 100 % 2 == 0 ? 1 : 8)) {
                    remove(KeyMapContract.key(random));
                } else {
                    put(KeyMapContract.key(random), KeyMapContract.value(random));
                }
            }
            tables.note(Bytes.EMPTY, table.build());
            held.removeIf(_ -> random.nextInt(5) == 0);
            held.add(new Held(table.build(), new HashMap<>(expected)));
            switch (random.nextInt(20)) {
                case 0 -> tables.moveAll();
                case 1, 2, 3 -> tables.requestAll();
                case 4, 5, 6, 7, 8 ->
                        table.views()
                                .keepOnly(
                                        held.stream()
                                                .mapToLong(each -> each.view().version())
                                                .toArray());
                default -> tables.step();
            }
            var any = held.get(random.nextInt(held.size()));
            assertThat(content(any.view())).isEqualTo(any.content());
        }
        settle();
        table.checkLeaks();
    }
}
