package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.image.Images;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Documents of many runs, and their cost. Allocated bytes stand for time, because they don't
/// depend on the load of the machine. `WeightTest` compares weights with the heap.
@Tag("slow")
class LargeJsonTest {

    private static final JsonPlace COUNT = JsonPlace.ROOT.member(Bytes.of("n"));

    enum Shape {
        FLAT("{%s}", i -> "\"member%d\":\"value %d\"".formatted(i, i), LargeJsonTest::member),
        NUMBERS("[%s]", i -> Integer.toString(100_000 + i), JsonPlace.ROOT::element),
        RECORDS(
                "{\"items\":[%s]}",
                i -> "{\"id\":%d,\"name\":\"item number %d\",\"tags\":[1,2]}".formatted(i, i),
                i -> JsonPlace.ROOT.member(Bytes.of("items")).element(i).member(Bytes.of("id")));

        private final String around;
        private final IntFunction<String> child;
        private final IntFunction<JsonPlace> place;

        Shape(String around, IntFunction<String> child, IntFunction<JsonPlace> place) {
            this.around = around;
            this.child = child;
            this.place = place;
        }

        int count(int bytes) {
            return bytes / (child.apply(bytes / 50).length() + 1);
        }

        JsonSites sites(int bytes) {
            var children =
                    IntStream.range(0, count(bytes))
                            .mapToObj(child)
                            .collect(Collectors.joining(","));
            var sites = new JsonSites();
            sites.a.update(
                    new JsonOperation.Assign(
                            JsonPlace.ROOT, JsonText.of(around.formatted(children))));
            sites.settle();
            return sites;
        }
    }

    private static JsonPlace member(int number) {
        return JsonPlace.ROOT.member(Bytes.of("member" + number));
    }

    private static long allocatedByEach(int times, IntConsumer work) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var before = threads.getCurrentThreadAllocatedBytes();
        IntStream.range(0, times).forEach(work);
        return (threads.getCurrentThreadAllocatedBytes() - before) / times;
    }

    private static void assertCompact(JsonDocument document) {
        assertThat(document.isUnstable()).isFalse();
        assertThat((double) document.weight() / document.value().weight()).isLessThan(1.3);
    }

    @ParameterizedTest
    @EnumSource
    void oneChangeOfAMegabyteCostsLittleMoreThanOneOfAKilobyte(Shape shape) {
        var costs = new ArrayList<Long>();
        for (var bytes : List.of(1_000, 1_000_000)) {
            var sites = shape.sites(bytes);
            var random = new Random(1);
            costs.add(
                    allocatedByEach(
                            1_000,
                            i -> {
                                var place = shape.place.apply(random.nextInt(shape.count(bytes)));
                                sites.a.update(
                                        new JsonOperation.Assign(place, JsonText.of(100_000L + i)));
                                assertThat(sites.a.unsent.getFirst().bytes()).isLessThan(60);
                                sites.settle();
                            }));
            if (bytes > 1_000) {
                assertCompact(sites.b.state);
            }
        }
        assertThat(costs.getLast()).isLessThan(3 * costs.getFirst());
    }

    @Test
    void aDocumentThatGrewByAppendsIsCompact() {
        var sites = Shape.RECORDS.sites(0);
        var items = JsonPlace.ROOT.member(Bytes.of("items"));
        for (var i = 0; i < 3_000; i++) {
            var item = List.of(JsonText.of(Shape.RECORDS.child.apply(i)));
            (i % 7 < 4 ? sites.a : sites.b)
                    .update(new JsonOperation.Insert(items, JsonOperation.Insert.END, item));
            sites.exchange();
        }
        assertCompact(sites.a.state);
    }

    @Test
    void concurrentAssignmentsOfAMegabyteStayCompactWhenAMemberChanges() {
        var sites = Shape.FLAT.sites(1_000_000);
        var whole = new JsonOperation.Assign(JsonPlace.ROOT, JsonText.of(sites.a.state.root()));
        var weight = sites.a.state.weight();
        sites.a.update(whole);
        sites.b.update(whole);
        sites.exchange();
        sites.a.update(new JsonOperation.Assign(member(7), JsonText.NULL));
        assertThat(sites.a.state.weight()).isLessThan(weight * 21 / 10);
        sites.settle();
        assertCompact(sites.b.state);
    }

    @ParameterizedTest
    @EnumSource(names = {"ADD", "MULTIPLY"})
    void unstableCalculationsAreSmallAndStayFast(Arithmetic arithmetic) {
        var sites = new JsonSites();
        sites.a.run("assign [] {'n':1}");
        sites.settle();
        Number operand = arithmetic == Arithmetic.ADD ? (Number) 1L : (Number) 1.0001;
        var costs = new ArrayList<Long>();
        for (var round = 0; round < 10; round++) {
            costs.add(
                    allocatedByEach(
                            1_000,
                            i -> {
                                sites.a.update(
                                        new JsonOperation.Calculate(COUNT, arithmetic, operand));
                                sites.b.update(
                                        new JsonOperation.Calculate(COUNT, arithmetic, operand));
                                if (i % 250 == 249 || i < 250) {
                                    sites.exchange();
                                }
                            }));
        }
        assertThat(costs.getLast()).isLessThan(2 * costs.getFirst());
        assertThat(sites.a.state.weight()).isLessThan(24 * 20_000);
        Number expected = 1L;
        for (var i = 0; i < 20_000; i++) {
            expected = arithmetic.apply(expected, operand);
        }
        assertThat(COUNT.in(sites.b.state.root()).number()).isEqualTo(expected);
        sites.settle();
        assertThat(COUNT.in(sites.a.state.root()).number()).isEqualTo(expected);
        assertThat(sites.a.state.weight()).isLessThan(300);
    }

    /// The object grows beyond several sizes of its index, and shrinks again.
    @Test
    void aLargeObjectBehavesLikeAMap() {
        var sites = Shape.FLAT.sites(0);
        var map = new LinkedHashMap<Integer, String>();
        var random = new Random(1);
        for (var i = 0; i < 9_000; i++) {
            var site = i / 50 % 2 == 0 ? sites.a : sites.b;
            var number = i < 7_000 ? random.nextInt(2_000) : i - 7_000;
            var found = member(number).in(site.state.root());
            assertThat(found == null ? null : found.text().text()).isEqualTo(map.get(number));
            if (i < 7_000 && random.nextInt(5) > 0) {
                map.put(
                        number,
                        "\"" + "x".repeat(random.nextInt(100) == 0 ? 5_000 : i % 40) + "\"");
                site.update(new JsonOperation.Assign(member(number), JsonText.of(map.get(number))));
            } else {
                map.remove(number);
                site.update(new JsonOperation.Remove(member(number)));
            }
            var members =
                    map.entrySet().stream()
                            .map(e -> "\"member" + e.getKey() + "\":" + e.getValue());
            check(sites, i, () -> members.collect(Collectors.joining(",", "{", "}")));
        }
        assertThat(sites.a.text()).isEqualTo("{}");
    }

    @Test
    void aLargeArrayBehavesLikeAList() {
        var sites = Shape.NUMBERS.sites(20_000);
        var list =
                new ArrayList<>(List.of(sites.a.text().replaceAll("[\\[\\]]", "").split(",", -1)));
        var random = new Random(1);
        for (var i = 0; i < 3_000; i++) {
            var site = i / 50 % 2 == 0 ? sites.a : sites.b;
            var at = i % 3 == 0 ? list.size() / 2 : random.nextInt(list.size());
            var value = JsonText.of((long) i);
            if (i % 500 == 499) {
                site.update(new JsonOperation.Trim(JsonPlace.ROOT, 300, list.size() - 2));
                list.subList(list.size() - 2, list.size()).clear();
                list.subList(0, 300).clear();
            } else if (i % 5 == 0) {
                site.update(new JsonOperation.Remove(JsonPlace.ROOT.element(at)));
                list.remove(at);
            } else if (i % 5 == 1) {
                site.update(new JsonOperation.Assign(JsonPlace.ROOT.element(at), value));
                list.set(at, value.toString());
            } else {
                site.update(new JsonOperation.Insert(JsonPlace.ROOT, at, List.of(value)));
                list.add(at, value.toString());
            }
            check(sites, i, () -> "[" + String.join(",", list) + "]");
        }
    }

    /// Only a stabilizes between the checks, so the two replicas divide their runs differently.
    private static void check(JsonSites sites, int step, Supplier<String> text) {
        sites.exchange();
        if (step % 7 == 0) {
            sites.a.stabilize();
        }
        if (step % 500 == 0) {
            sites.b.state = Images.reloaded(JsonDocument.TYPE, sites.b.state);
            var out = new CausalWriter();
            JsonDocument.TYPE.writeState(sites.b.state, out);
            assertThat(Decoded.of(new CausalReader(out.toBytes()), JsonDocument.TYPE::readState))
                    .isEqualTo(new Decoded.Value<>(sites.b.state));
            var merged = sites.b.state.merge(sites.b.clock, sites.a.state, sites.a.clock);
            assertThat(sites.b.text()).isEqualTo(text.get());
            sites.settle();
            assertThat(List.of(sites.b.state, merged.stabilize(sites.a.clock)))
                    .containsOnly(sites.a.state);
        }
    }

    /// An insert before another element takes the usual path.
    @Test
    void manyElementsAreAppendedCheaplyAndWithTheSameResult() {
        var sites = Shape.NUMBERS.sites(100);
        var large = "[" + "12345,".repeat(2_000) + "{}]";
        var values =
                IntStream.range(0, 5_000)
                        .mapToObj(i ->
                                JsonText.of(
                                        i % 2_000 == 1
                                                ? large
                                                : i % 3 == 0 ? "{\"n\":[1]}" : "" + i))
                        .toList();
        var append = new JsonOperation.Insert(JsonPlace.ROOT, JsonOperation.Insert.END, values);
        sites.b.update(append);
        assertThat(allocatedByEach(1, _ -> sites.a.update(append)))
                .isLessThan(1_000L * values.size());
        sites.settle();
        assertThat(sites.a.state.equals(sites.b.state)).isTrue();
        assertThat(sites.a.state.root().size())
                .isEqualTo(Shape.NUMBERS.count(100) + 2 * values.size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"assign [] {}", "assign [] [7,8]", "assign [] 1", "remove []"})
    void elementsThatAConcurrentChangeHidesStayCompact(String change) {
        var sites = Shape.NUMBERS.sites(100);
        var values = Collections.nCopies(500, JsonText.of(123L));
        for (var i = 0; i < 100; i++) {
            sites.b.update(
                    new JsonOperation.Insert(
                            JsonPlace.ROOT, i % 3 == 0 ? 5 : JsonOperation.Insert.END, values));
        }
        var before = sites.b.state;
        sites.a.run(change);
        var merged = sites.a.state.merge(sites.a.clock, before, sites.b.clock);

        sites.exchange();

        for (var state :
                List.of(
                        sites.a.state,
                        sites.b.state,
                        merged,
                        Images.reloaded(JsonDocument.TYPE, merged))) {
            assertThat(state.weight()).isLessThan(2 * before.weight());
            assertThat(state.equals(sites.b.state)).isTrue();
        }
        var losses = sites.b.state.lossesSince(before, sites.b.id);
        var listed = losses.everywhere().size();
        assertThat(listed).isLessThan(5_000);
        assertThat(listed + losses.unlisted()).isEqualTo(change.contains("7") ? 0 : 50_000);
        sites.settle();
        assertThat(sites.a.state.isUnstable()).isFalse();
    }

    @Test
    void aTrimmedArrayThatHasLostStaysCompact() {
        var sites = Shape.NUMBERS.sites(200_000);
        var whole = new JsonOperation.Assign(JsonPlace.ROOT, JsonText.of(sites.a.state.root()));
        var weight = sites.a.state.weight();
        sites.a.update(whole);
        sites.a.update(new JsonOperation.Trim(JsonPlace.ROOT, 2, 20_000));
        sites.b.update(whole);
        var before = sites.a.state;

        sites.exchange();

        assertThat(sites.b.state.weight()).isLessThan(2 * weight);
        var losses = sites.a.state.lossesSince(before, sites.a.id);
        assertThat(allocatedByEach(1, _ -> assertThat(losses.everywhere().size()).isOne()))
                .isLessThan(10 * weight);
        assertThat(sites.b.state.equals(sites.a.state)).isTrue();
    }
}
