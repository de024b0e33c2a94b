package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Capability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.JsonSites.Sent;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.image.Images;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The size of an array follows its elements, not the places at which they were inserted.
@Tag("slow")
class JsonOrderKeysTest {

    private static final int HISTORIES = Integer.getInteger("minidote.histories", 6);

    enum Place {
        ANY,
        INNER,
        HALF,
        THIRD,
        NEAR_HALF;

        int index(Random random, int size) {
            return switch (this) {
                case ANY -> random.nextInt(size + 1);
                case INNER -> size < 2 ? 0 : random.nextInt(1, size);
                case HALF -> size / 2;
                case THIRD -> size / 3;
                case NEAR_HALF -> (size + random.nextInt(2)) / 2;
            };
        }
    }

    /// @param most the number of elements from which one is removed before each insert
    /// @param lag the number of inserts between two stabilizations
    private static JsonSites run(
            Place place, int inserts, int most, int writers, int lag, int level) {
        var sites = new JsonSites();
        sites.level = level;
        sites.a.run("assign [] []");
        var random = new Random(1);
        var list = new ArrayList<Long>();
        for (var i = 0L; i < inserts; i++) {
            var site = i % writers == 0 ? sites.a : sites.b;
            if (list.size() == most) {
                var at = random.nextInt(most);
                site.update(new JsonOperation.Remove(JsonPlace.ROOT.element(at)));
                list.remove(at);
            }
            var at = place.index(random, list.size());
            site.update(new JsonOperation.Insert(JsonPlace.ROOT, at, List.of(JsonText.of(i))));
            list.add(at, i);
            sites.exchange();
            if (i % lag == 0) {
                sites.settle();
            }
        }
        sites.settle();
        assertThat(sites.a.text()).isEqualTo(list.toString().replace(" ", ""));
        assertThat(sites.b.state).isEqualTo(sites.a.state);

        return sites;
    }

    @ParameterizedTest
    @CsvSource({
        "ANY, 1, 1, 7",
        "ANY, 2, 99999, 0",
        "INNER, 2, 50, 7",
        "HALF, 1, 1, 7",
        "THIRD, 2, 50, 7"
    })
    void twentyElementsStaySmall(Place place, int writers, int lag, int level) {
        assertThat(run(place, 5_000, 20, writers, lag, level).a.state.weight()).isLessThan(1_200);
    }

    @ParameterizedTest
    @CsvSource({"HALF, 1, 1, 7, 50", "NEAR_HALF, 2, 100, 7, 50", "HALF, 1, 99999, 0, 120"})
    void insertsBetweenTheNewestElementsTakeFewBytesEach(
            Place place, int writers, int lag, int level, int bytes) {
        assertThat(run(place, 6_188, -1, writers, lag, level).a.state.weight())
                .isLessThan(6_188L * bytes);
    }

    @Test
    void concurrentRunsStayInOnePieceInAnArrayWithALongHistory() {
        var sites = run(Place.ANY, 3_000, 20, 2, 10, Capability.NEWEST_LEVEL);
        for (var at = 20; at >= 0; at--) {
            for (var i = 0; i < 3; i++) {
                sites.a.run("insert [] %d 'a%d'".formatted(at + i, i));
                sites.b.run("insert [] %d 'b%d'".formatted(at, 2 - i));
            }
            sites.settle();
        }
        assertThat(sites.a.text().replace("\"", "").replace("a0,a1,a2", "").replace("b0,b1,b2", ""))
                .doesNotContain("a", "b");
    }

    @Test
    void shortenedKeysKeepTheOrderAndTheConcurrentUpdatesOfElements() {
        var concurrent = 0L;
        for (var seed = 1; seed <= HISTORIES; seed++) {
            var run = new Run(seed);
            run.run();
            var adopted =
                    run.log.stream()
                            .flatMap(sent -> Stream.ofNullable(sent.effect().shortening()))
                            .flatMap(step -> Stream.ofNullable(step.adopts()))
                            .toList();
            concurrent += adopted.size() - Set.copyOf(adopted).size();
        }
        assertThat(concurrent).as("concurrent adoptions").isPositive();
    }

    private record Copy(JsonDocument state, VectorClock clock) {

        /// Each element is an id and a count.
        Map<Long, Long> elements() {
            var elements = new LinkedHashMap<Long, Long>();
            if (state.exists()) {
                for (var each = state.root().children(); each.next(); ) {
                    assertThat(
                                    elements.put(
                                            (Long) each.value().element(0).number(),
                                            (Long) each.value().element(1).number()))
                            .isNull();
                }
            }
            return elements;
        }
    }

    /// Three replicas insert into the middle, with late deliveries and merges of old states.
    private static final class Run {
        private final int seed;
        private final Random random;
        private final List<Copy> replicas = new ArrayList<>();
        private final List<Copy> old = new ArrayList<>();
        private final List<Sent> log = new ArrayList<>();
        private final Map<Long, Long> expected = new HashMap<>();

        Run(int seed) {
            this.seed = seed;
            random = new Random(seed);
            for (var i = 0; i < 3; i++) {
                replicas.add(new Copy(JsonDocument.EMPTY, VectorClock.EMPTY));
            }
        }

        /// Deletions hide concurrent inserts, so only the other runs know their elements.
        private boolean deletes() {
            return seed % 3 == 0;
        }

        void run() {
            issue(0, JsonSites.operation("assign [] []"));
            settle();
            for (var step = 0; step < 900; step++) {
                var at = random.nextInt(3);
                switch (random.nextInt(10)) {
                    case 0, 1, 2 -> deliver(at, log.size() - random.nextInt(8));
                    case 3, 4 -> stabilize(at);
                    case 5 ->
                            merge(
                                    at,
                                    old.get(
                                            Math.max(
                                                    0,
                                                    old.size()
                                                            - 1
                                                            - random.nextInt(
                                                                    random.nextBoolean()
                                                                            ? 9
                                                                            : 900))));
                    default -> {
                        for (var more = random.nextInt(4); more >= 0; more--) {
                            issue(at, operation(replicas.get(at)));
                        }
                    }
                }
                if (step % 100 == 99) {
                    settle();
                }
            }
            if (!deletes()) {
                assertThat(replicas.getFirst().elements()).as("seed %d", seed).isEqualTo(expected);
            }
            issue(0, JsonOperation.RESET);
            settle();
            assertThat(replicas.getFirst().state).as("seed %d", seed).isEqualTo(JsonDocument.EMPTY);
        }

        private JsonOperation operation(Copy copy) {
            if (!copy.state.exists() || deletes() && random.nextInt(150) == 0) {
                return copy.state.exists()
                        ? JsonOperation.RESET
                        : JsonSites.operation("assign [] []");
            }
            var ids = List.copyOf(copy.elements().keySet());
            if (ids.size() > 14) {
                List.of(0, 1, ids.size() - 2, ids.size() - 1)
                        .forEach(at -> expected.remove(ids.get(at)));
                return new JsonOperation.Trim(JsonPlace.ROOT, 2, ids.size() - 2);
            }
            if (ids.isEmpty() || random.nextInt(4) > 0) {
                expected.put((long) log.size(), 0L);
                // Every other run has elements of which only a few fit into one leaf.
                var element = "[%d,0,\"%s\"]".formatted(log.size(), "x".repeat(seed % 2 * 600));
                return new JsonOperation.Insert(
                        JsonPlace.ROOT, ids.size() / 2, List.of(JsonText.of(element)));
            }
            var at = random.nextInt(ids.size());
            if (random.nextInt(4) == 0) {
                expected.remove(ids.get(at));
                return new JsonOperation.Remove(JsonPlace.ROOT.element(at));
            }
            expected.computeIfPresent(ids.get(at), (_, count) -> count + 1);
            return new JsonOperation.Calculate(
                    JsonPlace.ROOT.element(at).element(1), Arithmetic.ADD, 1L);
        }

        private void issue(int at, JsonOperation operation) {
            var copy = replicas.get(at);
            var self = new ReplicaId("r" + at, 1);
            if (copy.state.prepare(operation, self, Capability.NEWEST_LEVEL)
                    instanceof Prepared.Effect<JsonEffect>(var effect)) {
                var dot = new Dot(self, copy.clock.get(self) + 1);
                var out = new CausalWriter();
                effect.write(out);
                var stamp = new Stamp(dot, dot, copy.clock, new HybridTime(log.size() + 1));
                log.add(new Sent(JsonEffect.read(new CausalReader(out.toBytes())), stamp));
                set(at, new Copy(copy.state.apply(effect, stamp), copy.clock.with(dot)));
            }
        }

        private void deliver(int at, int end) {
            var copy = replicas.get(at);
            for (var sent : log.subList(0, Math.max(0, end))) {
                if (!copy.clock.contains(sent.stamp().dot())) {
                    copy =
                            new Copy(
                                    copy.state.apply(sent.effect(), sent.stamp()),
                                    copy.clock.with(sent.stamp().dot()));
                }
            }
            set(at, copy);
        }

        private void merge(int at, Copy other) {
            var copy = replicas.get(at);
            var out = new CausalWriter();
            JsonDocument.TYPE.writeState(other.state, out);
            var read = JsonDocument.TYPE.readState(new CausalReader(out.toBytes()));
            set(
                    at,
                    new Copy(
                            Images.reloaded(JsonDocument.TYPE, copy.state)
                                    .merge(copy.clock, read, other.clock),
                            copy.clock.join(other.clock)));
        }

        private void stabilize(int at) {
            var copy = replicas.get(at);
            var stable = VectorClock.meet(replicas.stream().map(Copy::clock).toList());
            for (var sent : log) {
                stable =
                        copy.clock.contains(sent.stamp().dot())
                                ? stable
                                : stable.meet(sent.stamp().seen());
            }
            set(at, new Copy(copy.state.stabilize(stable), copy.clock));
        }

        private void settle() {
            List.of(0, 1, 2).forEach(at -> deliver(at, log.size()));
            List.of(0, 1, 2).forEach(this::stabilize);
            assertThat(replicas).as("seed %d", seed).containsOnly(replicas.getFirst());
        }

        /// No step changes the order of the elements that stay.
        private void set(int at, Copy copy) {
            var before = new ArrayList<>(replicas.set(at, copy).elements().keySet());
            var after = new ArrayList<>(copy.elements().keySet());
            before.retainAll(after);
            after.retainAll(before);
            assertThat(after).as("seed %d", seed).isEqualTo(before);
            old.add(copy);
        }
    }
}
