package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Sequence.Effect;
import io.minidote.crdt.Sequence.Operation;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.Names;
import io.minidote.crdt.sequence.Position;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Replicas of one sequence that change it concurrently and then receive each other's updates.
class SequenceReplicasTest {

    private static final ReplicaId A = new ReplicaId("a", 1);

    /// A replica of one sequence.
    private static final class Replica {
        private final ReplicaId id;
        private Sequence state = Sequence.EMPTY;
        private VectorClock clock = VectorClock.EMPTY;
        private VectorClock stable = VectorClock.EMPTY;
        private final List<Sent> sent = new ArrayList<>();

        /// The time by which its clock is ahead.
        private long ahead;

        private record Sent(Effect effect, Stamp stamp) {}

        Replica(String name) {
            id = new ReplicaId(name, 1);
        }

        void does(Operation operation) {
            var dot = new Dot(id, clock.get(id) + 1);
            var stamp = new Stamp(dot, dot, clock, new HybridTime(clock.total() + 1 + ahead));
            var effect = ((Prepared.Effect<Effect>) state.prepare(operation, id)).effect();
            sent.add(new Sent(state.underRules(effect, stamp, Capability.NEWEST_LEVEL), stamp));
            apply(sent.getLast());
        }

        void apply(Sent one) {
            state = state.apply(one.effect(), one.stamp());
            clock = clock.with(one.stamp().dot());
        }

        void hears(Replica other) {
            other.sent.stream()
                    .filter(one -> !clock.contains(one.stamp().dot()))
                    .forEach(this::apply);
        }

        void types(long index, String text) {
            var at = index;
            for (var character : Elements.characters(Bytes.of(text)).orElseThrow().list()) {
                does(Operation.Insert.elements(at++, List.of(character)));
            }
        }

        /// Also passes the state through its bytes.
        void stabilize(VectorClock more) {
            stable = stable.join(more);
            var out = new CausalWriter();
            Sequence.TYPE.writeState(state.stabilize(stable), out);
            state = Sequence.TYPE.readState(new CausalReader(out.toBytes()));
        }

        void forgets() {
            state = state.stabilize(clock);
        }

        String text() {
            return state.text().text();
        }

        int bytes() {
            var out = new CausalWriter();
            Sequence.TYPE.writeState(state, out);
            return out.length();
        }
    }

    /// Edits inside an author's own insert: typing forwards and backwards, moving back, and
    /// deleting.
    @Test
    void concurrentInsertsAtOnePlaceDoNotMix() {
        for (var seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            var base = new Replica("base");
            base.types(0, "[]");
            if (random.nextBoolean()) {
                base.types(1, "gone");
                base.does(new Operation.Delete(1, 4));
            }
            var replicas = Stream.of("a", "b", "c").map(Replica::new).toList();
            for (var replica : replicas) {
                replica.hears(base);
                if (random.nextInt(3) == 0) {
                    replica.forgets();
                }
                write(replica, random);
            }
            var shown = new ArrayList<String>();
            for (var replica : replicas) {
                var others = new ArrayList<>(replicas);
                Collections.shuffle(others, random);
                others.forEach(replica::hears);
                shown.add(replica.text());
            }
            assertThat(shown.getFirst()).as("seed %d", seed).matches("\\[(a+|b+|c+){3}\\]");
            assertThat(shown).as("seed %d", seed).containsOnly(shown.getFirst());
        }
    }

    @Test
    void aMoveKeepsItsPlaceAfterAConcurrentRemovalIsStable() {
        var removals =
                List.of(
                        new Operation.Delete(2, 1),
                        new Operation.Delete(2, 2),
                        new Operation.Move(2, 1, 4),
                        new Operation.Reset());
        for (var removal : removals) {
            for (var to = 0; to < 2; to++) {
                for (var inserted = 0; inserted <= 4; inserted++) {
                    moveBeside(removal, to, inserted, false);
                    moveBeside(removal, to, inserted, true);
                }
            }
        }
    }

    /// b moves two elements and inserts one. a removes, and later inserts at the target of the
    /// move.
    private static void moveBeside(Operation removal, int to, int inserted, boolean merges) {
        var a = new Replica("a");
        var b = new Replica("b");
        a.ahead = 10;
        a.does(Operation.Insert.text(0, "pqxy"));
        b.hears(a);
        a.forgets();
        b.forgets();
        b.does(new Operation.Move(2, 2, to));
        b.does(Operation.Insert.text(inserted, "J"));
        a.does(removal);
        b.hears(a);
        b.stabilize(a.clock);
        assertThat(b.state.awaitsStability().anyMatch(a.clock::contains)).isFalse();
        a.does(Operation.Insert.text(Math.min(to, a.state.size()), "I"));
        if (merges) {
            b.state = b.state.merge(b.clock, a.state, a.clock);
            b.clock = b.clock.join(a.clock);
        }
        b.hears(a);
        a.hears(b);
        assertThat(b.text()).as("%s, %d, %d", removal, to, inserted).isEqualTo(a.text());
        a.forgets();
        b.forgets();
        assertThat(b.state).isEqualTo(a.state);
        assertThat(b.state.awaitsStability().isEmpty()).isTrue();
    }

    /// Each replica is compared with one that gets the same effects and drops no metadata.
    @Test
    void stabilityDoesNotChangeTheResultOfConcurrentMoves() {
        for (var seed = 0; seed < (Boolean.getBoolean("minidote.long") ? 5_000 : 200); seed++) {
            var random = new Random(seed * 0x9E3779B97F4A7C15L);
            var replicas = Stream.of("a", "b", "c").limit(2 + seed % 2).map(Replica::new).toList();
            var all = new ArrayList<Replica.Sent>();
            var stable = VectorClock.EMPTY;
            for (var step = 0; step < 50; step++) {
                var replica = replicas.get(random.nextInt(replicas.size()));
                var other = replicas.get(random.nextInt(replicas.size()));
                // The first replica rarely hears of the others, so their moves stay unstable.
                var isDeaf = replica == replicas.getFirst() && random.nextInt(5) > 0;
                switch (isDeaf ? 9 : random.nextInt(10)) {
                    case 0, 1 ->
                            deliver(
                                    all.subList(0, random.nextInt(all.size() + 1)),
                                    other.clock,
                                    replica);
                    case 2 -> {
                        replica.state =
                                replica.state.merge(replica.clock, other.state, other.clock);
                        replica.clock = replica.clock.join(other.clock);
                        replica.stabilize(other.stable);
                    }
                    case 3, 4 -> {
                        replicas.forEach(each -> deliver(all, each.clock, replica));
                        stable =
                                VectorClock.meet(
                                        replicas.stream().map(each -> each.clock).toList());
                        replica.stabilize(stable);
                    }
                    default -> {
                        var operation = anyOperation(random, (int) replica.state.size(), step);
                        if (replica.state.prepare(operation, replica.id)
                                instanceof Prepared.Effect<Effect>) {
                            replica.does(operation);
                            all.add(replica.sent.getLast());
                        }
                    }
                }
            }
            var whole = new Replica("whole");
            all.forEach(whole::apply);
            for (var replica : replicas) {
                deliver(all, whole.clock, replica);
                assertThat(replica.text()).as("seed %d", seed).isEqualTo(whole.text());
                assertThat(replica.state.stabilize(stable))
                        .as("seed %d", seed)
                        .isEqualTo(whole.state.stabilize(stable));
            }
        }
    }

    private static void deliver(List<Replica.Sent> all, VectorClock upTo, Replica to) {
        all.stream()
                .filter(one ->
                        upTo.contains(one.stamp().dot()) && !to.clock.contains(one.stamp().dot()))
                .forEach(to::apply);
    }

    private static Operation anyOperation(Random random, int size, int step) {
        var at = random.nextInt(size + 1);
        var to = random.nextInt(4) == 0 ? random.nextInt(size + 1) : 0; // contended
        return switch (size < 3 ? 0 : random.nextInt(16)) {
            case 0, 1, 2, 3 ->
                    Operation.Insert.text(
                            to, Character.toString('A' + step).repeat(1 + random.nextInt(3)));
            case 4, 5, 6, 7 -> new Operation.Delete(at, 1 + random.nextInt(2));
            case 8 -> new Operation.Reset();
            case 9 -> new Operation.Set(at, Bytes.of(step));
            default -> new Operation.Move(at, 1 + random.nextInt(4), to);
        };
    }

    private static void write(Replica replica, Random random) {
        var length = 0;
        var at = 0;
        for (var i = 0; i < 12 || length == 0; i++) {
            at =
                    switch (random.nextInt(3)) {
                        case 0 -> at;
                        case 1 -> Math.min(length, at + 1);
                        default -> random.nextInt(length + 1);
                    };
            if (random.nextInt(4) == 0 && at < length) {
                replica.does(new Operation.Delete(1 + at, 1));
                length--;
            } else {
                replica.does(Operation.Insert.text(1 + at, replica.id.name()));
                length++;
            }
        }
    }

    @Test
    void typedTextTakesLittleMoreThanItsBytes() {
        var replica = new Replica("a");
        replica.types(0, "The quick brown fox. ".repeat(500));
        assertThat(replica.bytes()).isLessThan(10_600);
        replica.forgets();
        assertThat(replica.bytes()).isLessThan(10_600);
        assertThat(replica.state.weight()).isLessThan(10_500 * 6);
        assertThat(replica.text()).isEqualTo("The quick brown fox. ".repeat(500));
    }

    /// A disk may be restored from an old copy. Its state is stable as of that time, and the states
    /// of other replicas are stable as of now.
    @Test
    void aMergeWithAnOldStateKeepsTheNewestValue() {
        var replica = new Replica("a");
        replica.types(0, "x");
        replica.does(new Operation.Set(0, Bytes.of("then")));
        replica.forgets();
        var old = replica.state;
        var clock = replica.clock;
        replica.does(new Operation.Set(0, Bytes.of("now")));
        replica.forgets();
        var newest = replica.state;
        assertThat(old.merge(clock, newest, replica.clock)).isEqualTo(newest);
        assertThat(newest.merge(replica.clock, old, clock)).isEqualTo(newest);
    }

    @Test
    void removedContentTakesNoMemory() {
        var replica = new Replica("a");
        replica.types(0, "kept");
        replica.forgets();
        var weight = replica.state.weight();
        for (var i = 0; i < 100; i++) {
            replica.types(i % 5, "for a while");
            replica.does(new Operation.Delete(i % 5, 11));
        }
        assertThat(replica.state.weight()).isGreaterThan(2 * weight);
        replica.forgets();
        assertThat(replica.text()).isEqualTo("kept");
        assertThat(replica.state.weight()).isEqualTo(weight);
        replica.does(new Operation.Delete(0, 4));
        replica.forgets();
        assertThat(replica.state).isEqualTo(Sequence.EMPTY);
    }

    private static void everybodyHearsEverything(List<Replica> replicas) {
        replicas.forEach(replica -> replicas.forEach(replica::hears));
    }

    @Test
    void concurrentMovesLeaveOneElementAtTheNewerPlace() {
        var a = new Replica("a");
        a.types(0, "abcdef");
        var b = new Replica("b");
        b.hears(a);
        a.does(new Operation.Move(1, 3, 0));
        b.ahead = 1;
        b.does(new Operation.Move(2, 1, -1));
        assertThat(a.text()).isEqualTo("bcdaef");
        assertThat(b.text()).isEqualTo("abdefc");
        everybodyHearsEverything(List.of(a, b));
        assertThat(a.text()).isEqualTo("bdaefc").isEqualTo(b.text());
        a.forgets();
        b.forgets();
        assertThat(a.state).isEqualTo(b.state);
        assertThat(a.text()).isEqualTo("bdaefc");
    }

    /// The move is newer than the one it has seen, regardless of b's clock and of the clock of a
    /// replica that has not received it.
    @Test
    void aMoveIsNewerThanAllMovesItHasSeen() {
        var a = new Replica("a");
        a.types(0, "abcd");
        var b = new Replica("b");
        var c = new Replica("c");
        everybodyHearsEverything(List.of(a, b, c));
        a.ahead = 1_000;
        a.does(new Operation.Move(0, 1, -1));
        b.hears(a);
        b.does(new Operation.Move(-1, 1, 1));
        c.ahead = 500;
        c.does(new Operation.Move(0, 1, 3));
        everybodyHearsEverything(List.of(a, b, c));
        assertThat(List.of(a.text(), b.text(), c.text())).containsOnly("bacd");
    }

    @Test
    void elementsMovedTogetherShareRuns() {
        var replica = new Replica("a");
        replica.types(0, "0123456789".repeat(100));
        replica.forgets();
        var weight = replica.state.weight();
        var bytes = replica.bytes();
        replica.does(new Operation.Move(200, 500, 0));
        replica.does(new Operation.Insert(500, Elements.of(List.of(Bytes.of("|")))));
        replica.does(new Operation.Set(3, Bytes.of("x")));
        replica.does(new Operation.Delete(5, 1));
        replica.forgets();
        assertThat(replica.text())
                .isEqualTo(
                        "012x4" + "6789" + "0123456789".repeat(49) + "|" + "0123456789".repeat(50));
        assertThat(replica.bytes()).isLessThan(bytes + 100);
        assertThat(replica.state.weight()).isLessThan(weight * 2);
        replica.does(new Operation.Delete(0, 1_000));
        replica.forgets();
        assertThat(replica.state).isEqualTo(Sequence.EMPTY);
    }

    @Test
    void aMoveToTheSamePlaceHasNoEffect() {
        var replica = new Replica("a");
        replica.types(0, "abcd");
        for (var to = 1; to <= 3; to++) {
            assertThat(replica.state.prepare(new Operation.Move(1, 2, to), A))
                    .isEqualTo(Prepared.nothing());
        }
        assertThat(replica.state.prepare(new Operation.Move(4, 2, 0), A))
                .isEqualTo(Prepared.nothing());
        assertThat(refusal(replica, new Operation.Move(0, 1, 5)))
                .isEqualTo("move takes an index from -5 to 4 here, not 5");
    }

    /// Inserted at the front one by one, so that each element is a run of its own.
    @Test
    void manyElementsAreDeletedTogether() {
        var replica = new Replica("a");
        for (var i = 0; i < 5_000; i++) {
            replica.does(Operation.Insert.elements(0, List.of(Bytes.of(i))));
        }
        replica.does(
                new Operation.DeleteEach(
                        List.of(
                                new Operation.Delete(10, 4_000),
                                new Operation.Delete(4_011, 979))));
        assertThat(replica.state.size()).isEqualTo(21);
        assertThat(replica.state.get(10)).contains(Bytes.of(989));
        assertThat(replica.state.get(11)).contains(Bytes.of(9));
        replica.forgets();
        assertThat(replica.state.runs().size()).isEqualTo(21);
    }

    @Test
    void manyInsertsInTheMiddleKeepTheirOrder() {
        var random = new Random(7);
        var replica = new Replica("a");
        var expected = new ArrayList<Bytes>();
        for (var i = 0; i < 4_000; i++) {
            var at = i % 3 == 0 ? random.nextInt(expected.size() + 1) : expected.size() / 2;
            replica.does(Operation.Insert.elements(at, List.of(Bytes.of(i), Bytes.of(-i))));
            expected.addAll(at, List.of(Bytes.of(i), Bytes.of(-i)));
        }
        assertThat(replica.state.value()).isEqualTo(expected);
        for (var i = 0; i < expected.size(); i += 97) {
            assertThat(replica.state.get(i)).contains(expected.get(i));
        }
        replica.forgets();
        assertThat(replica.state.value()).isEqualTo(expected);
    }

    @Test
    void eachElementOfALargeInsertIsFound() {
        var replica = new Replica("a");
        var many = IntStream.range(0, 1_000).mapToObj(Bytes::of).toList();
        replica.does(Operation.Insert.elements(0, many));
        replica.does(new Operation.Delete(100, 800));
        replica.does(new Operation.Set(-1, Bytes.of("last")));
        assertThat(replica.state.size()).isEqualTo(200);
        assertThat(replica.state.get(100)).contains(Bytes.of(900));
        assertThat(replica.state.get(199)).contains(Bytes.of("last"));
        assertThat(replica.state.get(200)).isEmpty();
    }

    @Test
    void aSliceHasTheElementsBetweenTwoIndexes() {
        var replica = new Replica("a");
        var many = IntStream.range(0, 300).mapToObj(Bytes::of).toList();
        replica.does(Operation.Insert.elements(0, many));
        replica.does(new Operation.Delete(60, 130));
        replica.types(50, "xyz");
        replica.does(new Operation.Set(7, Bytes.of("seven")));
        var all = replica.state.value();
        for (var from = 0; from <= all.size(); from += 3) {
            for (var to = from; to <= all.size(); to += 7) {
                assertThat(replica.state.slice(from, to)).isEqualTo(all.subList(from, to));
            }
        }
        assertThat(all).hasSize(173).contains(Bytes.of("seven"), Bytes.of("y"));
        assertThat(Sequence.EMPTY.slice(0, 0)).isEmpty();
    }

    /// Deleting many elements takes a few bytes, even if they are not adjacent or were inserted at
    /// the front one by one.
    @Test
    void elementsDeletedTogetherMakeOneEffect() {
        var replica = new Replica("a");
        for (var i = 0; i < 100; i++) {
            replica.does(Operation.Insert.elements(0, List.of(Bytes.of(i))));
        }
        assertThat(deleted(replica, List.of(new Operation.Delete(10, 90))))
                .containsExactly(new Names(new Position(replica.id, 1, 0), true, 90));
        var apart = List.of(new Operation.Delete(-1, 1), new Operation.Delete(5, 2));
        assertThat(deleted(replica, apart))
                .containsExactly(
                        new Names(new Position(replica.id, 1, 0), true, 1),
                        new Names(new Position(replica.id, 94, 0), true, 2));
        replica.does(new Operation.DeleteEach(apart));
        assertThat(replica.state.size()).isEqualTo(97);
        assertThat(replica.state.slice(4, 6)).containsExactly(Bytes.of(95), Bytes.of(92));
        assertThat(replica.state.get(96)).contains(Bytes.of(1));
        assertThat(replica.state.prepare(new Operation.DeleteEach(List.of()), A))
                .isEqualTo(Prepared.nothing());
    }

    /// The first release names an element once for each time that it is deleted. Few runs are
    /// changed one by one, and many together.
    @Test
    void elementsNamedTwiceAreDeletedOnce() {
        for (var inserts : List.of(1, 100)) {
            var replica = new Replica("a");
            var parts = new ArrayList<Operation.Delete>();
            var names = new ArrayList<Names>();
            var namesOnce = new ArrayList<Names>();
            for (var i = 1; i <= inserts; i++) {
                replica.does(Operation.Insert.text(0, "abcd"));
                var both = new Names(new Position(replica.id, i, 1), false, 2);
                namesOnce.add(both);
                for (var count : List.of(1, 2, 1)) {
                    parts.add(new Operation.Delete(4L * i - 3, count));
                    names.add(both.slice(0, count));
                }
            }
            var dot = new Dot(replica.id, inserts + 1);
            var stamp = new Stamp(dot, dot, replica.clock, new HybridTime(1_000));
            var left = replica.state.apply(new Effect.Delete(names), stamp);
            assertThat(left.text().text()).isEqualTo("ad".repeat(inserts));
            assertThat(left).isEqualTo(replica.state.apply(new Effect.Delete(namesOnce), stamp));
            assertThat(deleted(replica, parts)).isEqualTo(namesOnce);
        }
    }

    private static List<Names> deleted(Replica replica, List<Operation.Delete> parts) {
        var prepared = replica.state.prepare(new Operation.DeleteEach(parts), A);
        return ((Effect.Delete) ((Prepared.Effect<Effect>) prepared).effect()).names();
    }

    @Test
    void indexesOutOfRangeAreRefused() {
        var replica = new Replica("a");
        assertThat(refusal(replica, new Operation.Set(0, Bytes.EMPTY)))
                .isEqualTo("set takes the index of an element, and there is none");
        replica.types(0, "abc");
        assertThat(refusal(replica, Operation.Insert.text(4, "x")))
                .isEqualTo("insert takes an index from -4 to 3 here, not 4");
        assertThat(refusal(replica, new Operation.Set(-4, Bytes.EMPTY)))
                .isEqualTo("set takes an index from -3 to 2 here, not -4");
        assertThat(replica.state.prepare(new Operation.Delete(3, 7), A))
                .isEqualTo(Prepared.nothing());
    }

    private static String refusal(Replica replica, Operation operation) {
        return ((Prepared.Refused<Effect>) replica.state.prepare(operation, A)).why();
    }
}
