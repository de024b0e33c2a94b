package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.draft.Draft;
import io.minidote.image.Images;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/// A random history of one collection at three replicas, with long transactions, older views,
/// merges and stability. Its checksum covers all effects, states and values.
final class CollectionHistory<S extends Crdt<S, O, E>, O, E> {

    private static final int STEPS = 120;

    private record Moment<S>(S state, VectorClock clock) {}

    private record Transaction<E>(
            IntFunction<Stamp> stamps, int dots, List<Draft.Placed<E>> effects) {}

    private final DataType<S, O, E> type;
    private final Random random;
    private final Supplier<O> operations;
    private final List<Moment<S>> replicas;

    /// An older view of each replica.
    private final List<Moment<S>> views;

    private final List<Transaction<E>> log = new ArrayList<>();
    private final ReplicaNumbers table = new ReplicaNumbers();
    private final CRC32 checksum = new CRC32();

    private CollectionHistory(DataType<S, O, E> type, Random random, Supplier<O> operations) {
        this.type = type;
        this.random = random;
        this.operations = operations;
        replicas =
                new ArrayList<>(
                        Collections.nCopies(3, new Moment<>(type.empty(), VectorClock.EMPTY)));
        views = new ArrayList<>(replicas);
    }

    /// The checksums of a set, a sorted set and a map.
    static String checksums(int seed) {
        var random = new Random(seed);
        var some = new Operations(random, List.of(4, 40, 400).get(seed % 3));
        return "%08x %08x %08x"
                .formatted(
                        new CollectionHistory<>(AddWinsSet.TYPE, random, some::ofSet).run(),
                        new CollectionHistory<>(ScoredSet.TYPE, random, some::ofScores).run(),
                        new CollectionHistory<>(RecursiveResetMap.TYPE, random, some::ofMap).run());
    }

    private long run() {
        for (var step = 1; step <= STEPS; step++) {
            var at = random.nextInt(3);
            var here = replicas.get(at);
            var there = replicas.get(random.nextInt(3));
            var after =
                    switch (random.nextInt(10)) {
                        case 0, 1, 2 -> transact(at, here, step);
                        case 3 -> transact(at, views.get(at), step);
                        case 4 ->
                                new Moment<>(
                                        here.state.merge(here.clock, there.state, there.clock),
                                        here.clock.join(there.clock));
                        default -> catchUp(here);
                    };
            note(after.state);
            replicas.set(at, new Moment<>(kept(after.state), after.clock));
            if (random.nextBoolean()) {
                views.set(at, replicas.get(at));
            }
        }
        return checksum.getValue();
    }

    private Moment<S> transact(int at, Moment<S> view, int step) {
        var here = replicas.get(at);
        var self = new ReplicaId("r" + at, 1);
        var first = new Dot(self, here.clock.get(self) + 1);
        IntFunction<Stamp> stamps =
                offset -> new Stamp(first.plus(offset), first, view.clock, new HybridTime(step));
        var draft = new Draft<>(view.state, here.state, self, stamps);
        var dots = 1 + random.nextInt(random.nextBoolean() ? 3 : 50);
        for (var offset = 0; offset < dots; offset++) {
            draft.update(operations.get(), offset);
        }
        var out = new CausalWriter();
        for (var placed : draft.effects()) {
            out.writeVarint(placed.offset());
            type.writeEffect(placed.effect(), out);
        }
        type.writeState(draft.view(), out);
        checksum.update(out.toArray());
        log.add(new Transaction<>(stamps, dots, List.copyOf(draft.effects())));
        return new Moment<>(draft.state(), here.clock.with(first.plus(dots - 1)));
    }

    private Moment<S> catchUp(Moment<S> here) {
        var state = here.state;
        var clock = here.clock;
        for (var transaction : log) {
            var last = transaction.stamps.apply(transaction.dots - 1).dot();
            if (!clock.contains(last)) {
                for (var placed : transaction.effects) {
                    state =
                            kept(
                                    state.apply(
                                            placed.effect(),
                                            transaction.stamps.apply(placed.offset())));
                }
                clock = clock.with(last);
            }
        }
        return new Moment<>(
                state.stabilize(VectorClock.meet(views.stream().map(Moment::clock).toList())),
                clock);
    }

    /// The state as the next update finds it in a table.
    private S kept(S state) {
        if (type.longestKept(state) == 0) {
            return state;
        }
        var out = new CausalWriter(table);
        type.writeKept(state, out);
        var in = new CausalReader(out.toBytes(), table);
        var read = type.readKept(in);
        in.end();
        return read;
    }

    private void note(S before) {
        var state = Images.reloaded(type, before);
        var out = new CausalWriter();
        type.writeState(state, out);
        var read = type.readState(new CausalReader(out.toBytes()));
        out.writeBoolean(read.equals(state) && read.hashCode() == state.hashCode());
        out.writeDots(state.awaitsStability());
        out.writeVarint(state.beaten().size());
        var shown = state.at(new HybridTime(50L << 16));
        out.writeBoolean(shown.exists());
        var place = random.nextLong(1L << 32);
        if (shown instanceof RecursiveResetMap map) {
            out.writeText(map.size() + " " + map.strings() + map.due() + map.dueAfter(70));
            out.writeLong(
                    map.walk(
                            StringValue.TYPE,
                            place,
                            9,
                            (_, string) -> out.writeBytes(string.value())));
        } else if (shown instanceof ScoredSet set) {
            set.ranking().forEach(scored -> out.writeLong(Double.doubleToLongBits(scored.score())));
            out.writeLong(
                    set.walk(
                            place,
                            9,
                            scored -> out.writeVarint(set.rank(scored.member()).orElseThrow())));
        } else if (shown instanceof AddWinsSet set) {
            out.writeLong(set.members().walk(place, 9, out::writeBytes));
        }
        checksum.update(out.toArray());
    }

    /// @param names the number of different names
    private record Operations(Random random, int names) {

        /// Two names share each place.
        Bytes name() {
            var number = random.nextInt(random.nextInt(4) == 0 ? 4 : names);
            return Bytes.of(number == 0 ? "" : number / 2 + (number % 2 == 0 ? "Aa" : "BB"));
        }

        List<Bytes> some() {
            return IntStream.range(0, random.nextInt(8) == 0 ? 9 : 1)
                    .mapToObj(_ -> name())
                    .toList();
        }

        AddWinsSet.Operation ofSet() {
            if (random.nextInt(300) == 0) {
                return new AddWinsSet.Operation.Reset();
            }
            return random.nextInt(3) == 0
                    ? new AddWinsSet.Operation.Remove(some())
                    : new AddWinsSet.Operation.Add(some());
        }

        ScoredSet.Operation ofScores() {
            if (random.nextInt(300) == 0) {
                return new ScoredSet.Operation.Reset();
            }
            var scores = new TreeMap<Bytes, ScoredSet.Score>();
            some().forEach(name -> scores.put(name, new ScoredSet.Score(random.nextInt(9) - 4)));
            return switch (random.nextInt(8)) {
                case 0, 1 -> new ScoredSet.Operation.Increase(name(), random.nextInt(-9, 9) / 5.0);
                case 2 ->
                        new ScoredSet.Operation.AddIf(
                                ScoredSet.Condition.values()[random.nextInt(3)], scores);
                case 3, 4 -> new ScoredSet.Operation.Remove(some());
                default -> new ScoredSet.Operation.Add(scores);
            };
        }

        RecursiveResetMap.Operation ofMap() {
            if (random.nextInt(300) == 0) {
                return new RecursiveResetMap.Operation.Reset();
            }
            var string = new Field<>(name(), StringValue.TYPE);
            var set = new Field<>(Bytes.EMPTY, AddWinsSet.TYPE);
            var value = Bytes.of("7".repeat(random.nextInt(60) == 0 ? 3_000 : random.nextInt(9)));
            return switch (random.nextInt(30)) {
                case 0 -> new RecursiveResetMap.Operation.Delete(some());
                case 1 -> new RecursiveResetMap.Operation.Remove(List.of(string, set));
                case 2, 3, 4 ->
                        new RecursiveResetMap.Operation.Remove(
                                some().stream()
                                        .<Field<?, ?, ?>>map(
                                                name -> new Field<>(name, StringValue.TYPE))
                                        .toList());
                case 5, 6, 7, 8 -> update(string.change(new StringValue.Operation.Increment(200)));
                case 9, 10, 11, 12 ->
                        update(
                                new Field<>(name(), Expiry.TYPE)
                                        .change(
                                                new Expiry.Operation.Give(
                                                        random.nextInt(100), Optional.empty())));
                case 13, 14 -> update(set.change(ofSet()));
                case 15 -> update(new Field<>(Bytes.EMPTY, ScoredSet.TYPE).change(ofScores()));
                default -> update(string.change(new StringValue.Operation.Assign(value)));
            };
        }

        private static RecursiveResetMap.Operation update(Field.Change<?, ?, ?> change) {
            return new RecursiveResetMap.Operation.Update(change);
        }
    }
}
