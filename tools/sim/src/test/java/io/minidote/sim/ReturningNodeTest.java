package io.minidote.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.sim.checker.Checkers;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.PromiseBroken;
import io.minidote.sim.random.Chance;
import io.minidote.sim.workload.Mark;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// c writes while it is cut off, is forgotten, and returns while b is away. It crashes at times
/// that the seed chooses, and is frozen while it repeats its writes.
@Tag("slow")
class ReturningNodeTest {

    private static final String PROMISE = "nodes show their writes";
    private static final int SEEDS = 2;

    private static final long SECOND = 1_000_000;
    private static final long CUT = 2 * SECOND;
    private static final long HEALED = 4 * SECOND;
    private static final long OTHER_BACK = 8 * SECOND;
    private static final long END = 13 * SECOND;

    /// Seven greetings.
    private static final long FREEZE = 7 * SECOND / 10;

    /// The answer that tells a forgotten replica about its removal.
    private static final Predicate<Action> ANSWER =
            action ->
                    action instanceof Action.Send send
                            && send.envelope().message() instanceof PeerMessage.Removal;

    @Test
    void theNodeServesOnlyWithItsWrites() {
        for (var seed = 0; seed < SEEDS; seed++) {
            run(seed, without(_ -> false));
            run(seed, without(ANSWER));
        }
    }

    @Test
    void aSuccessorThatIgnoresItsArchiveIsNoticed() {
        assertNoticed(givingUpAt(Input.Reissuing.class));
    }

    @Test
    void aSuccessorThatGivesUpAfterAFreezeIsNoticed() {
        assertNoticed(givingUpAt(Input.Stalled.class));
    }

    private static Subject.Maker givingUpAt(Class<? extends Input> kind) {
        return BrokenReplicas.breaking(real ->
                new BrokenReplicas.Broken(real) {
                    @Override
                    Input input(Input input) {
                        return kind.isInstance(input) ? new Input.AllReissued() : input;
                    }
                });
    }

    private static void assertNoticed(Subject.Maker broken) {
        assertThatThrownBy(() -> run(0, broken))
                .isInstanceOf(PromiseBroken.class)
                .hasMessageContaining("serves, and neither shows nor lists");
    }

    private static Subject.Maker without(Predicate<Action> dropped) {
        return BrokenReplicas.breaking(real ->
                new BrokenReplicas.Broken(real) {
                    @Override
                    List<Action> actions(List<Action> actions) {
                        return actions.stream().filter(dropped.negate()).toList();
                    }
                });
    }

    private static void run(long seed, Subject.Maker maker) {
        var chance = new Chance(seed);
        var checkers = Checkers.all().stream().filter(it -> it.promise().equals(PROMISE)).toList();
        var run = new Run(checkers, Setup.PLAIN);
        var network = new Network(run, chance.split(), chance.split(), maker);
        var nodes = new Nodes(3, run, network, chance.split(), maker).stream().toList();
        var a = nodes.get(0);
        var b = nodes.get(1);
        var c = nodes.get(2);
        nodes.forEach(node -> run.agenda.in(0, node::start));
        run.agenda.in(
                CUT,
                () -> {
                    b.crash(false);
                    network.cut("a", "c");
                    network.cut("b", "c");
                });
        run.agenda.in(
                HEALED - SECOND / 5,
                () ->
                        ask(
                                a,
                                Event.Kind.FORGET,
                                List.of(),
                                (id, _) -> new Input.Forget(id, "c", true)));
        run.agenda.in(
                HEALED,
                () -> {
                    network.heal("a", "c");
                    network.heal("c", "a");
                });
        run.agenda.in(OTHER_BACK, b::start);
        for (var at = CUT; at < OTHER_BACK; at += SECOND / 20) {
            var mark = new Mark(Bytes.of("mark " + at), List.of(Mark.ALL));
            run.agenda.in(at + 1, () -> write(c, mark));
        }
        for (var at = HEALED; at < END; at += SECOND / 100) {
            run.agenda.in(at, () -> read(c));
        }
        for (var crashes = 0; crashes < 3; crashes++) {
            var at = chance.between(HEALED, OTHER_BACK + 2 * SECOND);
            run.agenda.in(at, () -> c.crash(chance.percent(50)));
            run.agenda.in(at + SECOND / 20, c::start);
        }
        run.whileReissuing =
                node -> {
                    run.whileReissuing = _ -> {};
                    node.process.freeze();
                    run.agenda.in(
                            FREEZE,
                            () -> {
                                node.process.addUrgent(new Input.Stalled(true));
                                node.process.thaw();
                            });
                };
        while (run.agenda.micros() < END) {
            run.agenda.next();
        }
        assertThat(c.startedOver() && c.hasNothingAside()).isTrue();
        assertThat(checkers.getFirst().checks()).isPositive();
    }

    private static void write(SimulatedNode node, Mark mark) {
        var add = new AddWinsSet.Operation.Add(List.of(mark.element()));
        var intent = Change.all(List.of(new Change<>(Mark.set(Mark.ALL), add)));
        ask(
                node,
                Event.Kind.UPDATE,
                List.of(mark),
                (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent));
    }

    private static void read(SimulatedNode node) {
        ask(
                node,
                Event.Kind.READ,
                List.of(),
                (id, deadline) -> new Input.Await(id, VectorClock.EMPTY, deadline));
    }

    private static void ask(
            SimulatedNode node,
            Event.Kind kind,
            List<Mark> marks,
            BiFunction<CallId, Instant, Input.Request> input) {
        node.ask(
                "client",
                kind,
                VectorClock.EMPTY,
                Duration.ofSeconds(1),
                marks,
                List.of(),
                input,
                Asker.NOBODY);
    }
}
