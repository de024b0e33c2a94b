package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.image.Images;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.zip.CRC32;

/// A random history of thousands of operations on three replicas, which reaches the large forms of
/// a type. It has concurrent effects, old views, merges and stability.
final class LongHistory<S extends Crdt<S, O, E>, O, E> {

    private record Event<E>(E effect, Stamp stamp) {}

    private record View<S>(S state, VectorClock clock) {}

    private final DataType<S, O, E> type;
    private final Random random;
    private final List<View<S>> newest = new ArrayList<>();
    private final List<View<S>> old = new ArrayList<>();
    private final List<Event<E>> events = new ArrayList<>();
    private final CRC32 checksum = new CRC32();

    LongHistory(DataType<S, O, E> type, long seed) {
        this.type = type;
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        for (var i = 0; i < 3; i++) {
            newest.add(new View<>(type.empty(), VectorClock.EMPTY));
        }
        old.addAll(newest);
    }

    /// Returns a checksum of the states as bytes, and of the results of `read`.
    long run(int steps, BiFunction<Random, S, O> operation, BiFunction<Random, S, Bytes> read) {
        for (var step = 1; step <= steps; step++) {
            var at = random.nextInt(3);
            issue(at, (random.nextInt(50) == 0 ? old : newest).get(at), operation);
            if (random.nextInt(at == 2 ? 200 : 10) == 0) {
                deliver(at);
            }
            if (random.nextInt(300) == 0) {
                var here = newest.get(at);
                var there = newest.get(random.nextInt(3));
                newest.set(
                        at,
                        new View<>(
                                here.state.merge(here.clock, there.state, there.clock),
                                here.clock.join(there.clock)));
            }
            if (random.nextInt(step > steps / 2 ? 50 : 1_000) == 0) {
                stabilize(at);
            }
            if (random.nextInt(10) == 0) {
                checksum.update(read.apply(random, newest.get(at).state).toArray());
            }
            if (step % 200 == 0) {
                store(newest.get(at).state);
            }
        }
        return checksum.getValue();
    }

    private void issue(int at, View<S> view, BiFunction<Random, S, O> operation) {
        var self = new ReplicaId("r" + at, 1);
        var here = newest.get(at);
        if (view.state.prepare(operation.apply(random, view.state), self)
                        instanceof Prepared.Effect<E>(var prepared)
                && here.state.confirm(prepared, self) instanceof Prepared.Effect<E>(var effect)) {
            var dot = new Dot(self, here.clock.get(self) + 1 + random.nextInt(3));
            events.add(
                    new Event<>(
                            effect,
                            new Stamp(
                                    dot,
                                    dot,
                                    view.clock,
                                    new HybridTime((events.size() + 1L) << 20))));
            apply(at, events.getLast());
        }
    }

    private void apply(int at, Event<E> event) {
        var here = newest.get(at);
        if (!here.clock.contains(event.stamp.dot())) {
            newest.set(
                    at,
                    new View<>(
                            here.state.apply(event.effect, event.stamp),
                            here.clock.with(event.stamp.dot())));
        }
    }

    private void deliver(int at) {
        events.forEach(event -> apply(at, event));
    }

    private void stabilize(int at) {
        deliver(at);
        var here = newest.get(at);
        old.set(at, here);
        var stable = VectorClock.meet(old.stream().map(View::clock).toList());
        newest.set(at, new View<>(here.state.stabilize(stable), here.clock));
    }

    private void store(S state) {
        var out = new CausalWriter();
        type.writeState(Images.reloaded(type, state), out);
        checksum.update(out.toArray());
        assertThat(type.readState(new CausalReader(out.toBytes()))).isEqualTo(state);
    }
}
