package io.minidote.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.sim.checker.Checkers;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.WholeCopies;
import io.minidote.sim.random.Workload;
import io.minidote.sim.time.DriftingClock;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The model judges many reissues that conflict with updates of the cluster. A drawn run has few.
///
/// Each history has many groups of keys, and each group gets some updates before a cut and at both
/// sides of it. Then one or two nodes are forgotten, and return while the other one writes. A
/// successor may crash during its reissue, or be forgotten too.
@Tag("slow")
class ReissuedValuesTest {

    private static final int GROUPS = 30;

    private static final long SECOND = 1_000_000;
    private static final long BEGIN = SECOND / 2;
    private static final long CUT = SECOND;
    private static final long FORGOTTEN = 5 * SECOND / 2;
    private static final long LATEST_END = 60 * SECOND;

    static LongStream histories() {
        var first = Long.getLong("minidote.first-history", 0);
        return LongStream.range(first, first + Long.getLong("minidote.histories", 4));
    }

    @ParameterizedTest
    @MethodSource("histories")
    void reissuesHaveTheResultsOfTheirOriginals(long history) {
        var chance = new Chance(history);
        var checkers =
                Checkers.all().stream().filter(it -> it.promise().equals("right values")).toList();
        var run = new Run(checkers, Setup.PLAIN);
        var network = new Network(run, chance.split(), chance.split(), Subject::real);
        var nodes =
                new Nodes(chance.percent(40) ? 3 : 2, run, network, chance.split(), Subject::real)
                        .stream().toList();
        var a = nodes.getFirst();
        var away = nodes.subList(1, nodes.size());
        nodes.forEach(node -> run.agenda.in(0, node::start));
        for (var group = 0; group < GROUPS; group++) {
            write(run, nodes, chance.split(), Bytes.of(" " + group));
        }
        run.agenda.in(CUT, () -> away.forEach(node -> network.cutOneWay("a", node.name())));
        run.agenda.in(CUT + chance.between(1, SECOND), () -> network.cutOff("a"));
        run.agenda.in(FORGOTTEN, () -> away.forEach(node -> forget(a, node)));
        run.agenda.in(FORGOTTEN + chance.between(SECOND / 100, SECOND), network::healAll);
        run.whileReissuing =
                node -> {
                    if (chance.percent(3)) {
                        run.whileReissuing = _ -> {};
                        run.agenda.in(1, () -> disturb(run, a, node, chance));
                    }
                };

        BooleanSupplier haveReturned =
                () -> away.stream().allMatch(it -> it.startedOver() && it.hasNothingAside());
        while (!haveReturned.getAsBoolean() && run.agenda.micros() < LATEST_END) {
            run.agenda.next();
        }

        assertThat(haveReturned.getAsBoolean()).as("the returns have ended").isTrue();
    }

    private static void forget(SimulatedNode at, SimulatedNode node) {
        ask(at, Event.Kind.FORGET, (id, _) -> new Input.Forget(id, node.name(), true));
    }

    private static void disturb(
            Run run, SimulatedNode hub, SimulatedNode successor, Chance chance) {
        if (chance.percent(50)) {
            successor.crash(chance.percent(50));
            run.agenda.in(SECOND / 20, successor::start);
            return;
        }
        successor.network().cutOff(successor.name());
        run.agenda.in(SECOND, () -> forget(hub, successor));
        run.agenda.in(6 * SECOND / 5, successor.network()::healAll);
    }

    /// The lives of the workload end within a second of its clock, so some groups have a later one.
    private static void write(Run run, List<SimulatedNode> nodes, Chance chance, Bytes group) {
        var clock = new DriftingClock(run.agenda, 0, Duration.ofSeconds(chance.below(5)));
        var copies = new WholeCopies(chance.split(), 80, () -> {});
        UnaryOperator<Intent> further = chance.percent(25) ? copies::before : intent -> intent;
        var workload = new Workload(chance.split(), clock, chance.percent(15), further);
        workload.narrow(chance.split());
        var end = chance.between(CUT + SECOND / 10, FORGOTTEN + 2 * SECOND);
        for (var i = 0; i < 20; i++) {
            var node = chance.pick(nodes);
            run.agenda.in(
                    i < 4 ? chance.between(BEGIN, CUT) : chance.between(CUT, end),
                    () -> update(node, in(group, workload.intent(List.of()))));
        }
    }

    /// The same intent at the keys of a group.
    private static Intent in(Bytes group, Intent intent) {
        return writing -> intent.on(in(group, writing));
    }

    private static Writing in(Bytes group, Writing writing) {
        InvocationHandler renaming =
                (_, method, arguments) -> {
                    if (method.getName().equals("types")) {
                        arguments[1] = in(group, (Bytes) arguments[1]);
                    } else if (arguments != null && arguments[0] instanceof Key<?, ?, ?> key) {
                        arguments[0] = new Key<>(key.bucket(), in(group, key.key()), key.type());
                    }
                    return method.invoke(writing, arguments);
                };
        return (Writing)
                Proxy.newProxyInstance(
                        Writing.class.getClassLoader(), new Class<?>[] {Writing.class}, renaming);
    }

    private static Bytes in(Bytes group, Bytes key) {
        return Bytes.of(key.text() + group.text());
    }

    private static void update(SimulatedNode node, Intent intent) {
        ask(
                node,
                Event.Kind.UPDATE,
                (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent));
    }

    private static void ask(
            SimulatedNode node, Event.Kind kind, BiFunction<CallId, Instant, Input.Request> input) {
        node.ask(
                "client",
                kind,
                VectorClock.EMPTY,
                Duration.ofSeconds(1),
                List.of(),
                List.of(),
                input,
                Asker.NOBODY);
    }
}
