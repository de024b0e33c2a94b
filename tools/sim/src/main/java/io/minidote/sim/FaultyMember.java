package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.dots.Stamp;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.MemberFault;
import io.minidote.sim.random.Chance;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;

/// The last part of a run with a faulty member. One member of the recovered cluster turns faulty
/// while all write. Then the operator expels it, and another member restarts.
final class FaultyMember {

    private static final long NOTICED_MICROS = 3_000_000;
    private static final long EXPELLED_MICROS = 4_000_000;
    private static final long PAUSE_MICROS = 300_000;

    /// The key and the value of the update that the fault is about.
    private static final String MARKED = "the marked update";

    private final Run run;
    private final Nodes nodes;
    private final Network network;
    private final Chance chance;
    private final SimulatedNode faulty;
    private final List<SimulatedNode> others;
    private boolean isWriting = true;

    private FaultyMember(
            Run run, Nodes nodes, Network network, Chance chance, SimulatedNode faulty) {
        this.run = run;
        this.nodes = nodes;
        this.network = network;
        this.chance = chance;
        this.faulty = faulty;
        others = nodes.without(faulty);
    }

    /// @param pass lets a number of microseconds pass
    static void act(Run run, Nodes nodes, Network network, MemberFault fault, LongConsumer pass) {
        var chance = new Chance(run.setup.seed() + 9).split();
        var faulty = nodes.pick(chance);
        if (fault == MemberFault.WITHHELD_UPDATES) {
            faulty = entry(run, nodes).orElse(faulty);
        }
        new FaultyMember(run, nodes, network, chance, faulty).act(fault, pass);
    }

    /// A node that is the source of another origin.
    private static Optional<SimulatedNode> entry(Run run, Nodes nodes) {
        return nodes.stream()
                .filter(node -> run.sites.latestEntry.equals(Optional.of(node.name())))
                .findFirst();
    }

    private void act(MemberFault fault, LongConsumer pass) {
        run.tell(new Event.TurnedFaulty(faulty.self(), fault));
        keepWriting();
        pass.accept(chance.between(0, PAUSE_MICROS));
        strike(fault, chance.pick(others));
        pass.accept(NOTICED_MICROS);
        run.tell(new Event.Expelling(others.stream().map(SimulatedNode::self).toList()));
        ask(
                chance.pick(others),
                Event.Kind.FORGET,
                (id, _) -> new Input.Expel(id, faulty.name(), false));
        pass.accept(PAUSE_MICROS);
        chance.pick(others).crash(true);
        pass.accept(PAUSE_MICROS);
        isWriting = false;
        pass.accept(EXPELLED_MICROS);
        run.tell(
                new Event.Expelled(
                        others.stream()
                                .map(node -> new Event.Outcome(node.self(), node.published()))
                                .toList()));
    }

    private void strike(MemberFault fault, SimulatedNode victim) {
        switch (fault) {
            case ALTERED_STATE -> faulty.restartWith(saved -> altered(saved, faulty.self()));
            case TWO_PAYLOADS -> tamper(List.of(victim), "the forged update");
            case MALFORMED_FRAME -> tamper(others, "");
            case POISONED_EFFECT ->
                    others.forEach(
                            node -> node.hintAtEachStart(new Input.Poison(Bytes.of(MARKED))));
            case WITHHELD_UPDATES ->
                    network.withhold(sent ->
                            sent.from().equals(faulty.self())
                                    && sent.message() instanceof PeerMessage.Updates updates
                                    && !updates.origin().equals(sent.from()));
            case FALSE_REPORT -> lie(victim, chance.pick(List.of(1, 40)));
        }
        write(faulty, MARKED);
    }

    /// The state with an element at the marked key that no update has added.
    static SavedState altered(SavedState saved, ReplicaId self) {
        var view = saved.view();
        var key = new Key<>(Bytes.of("faults"), Bytes.of(MARKED), GrowOnlySet.TYPE);
        var dot = new Dot(self, 1);
        var objects = view.objects().builder();
        objects.put(
                key,
                objects.get(key)
                        .apply(
                                new GrowOnlySet.Operation.Add(List.of(Bytes.of(self.name()))),
                                new Stamp(dot, dot, VectorClock.EMPTY, view.time())));
        return new SavedState(
                saved.appends(),
                new View(
                        view.clock(),
                        view.stable(),
                        view.time(),
                        objects.build(),
                        view.membership(),
                        view.answers()),
                saved.heads(),
                saved.time(),
                saved.chains());
    }

    private void lie(SimulatedNode victim, int times) {
        var lie =
                new Envelope(
                        faulty.self(),
                        faulty.published().membership().cluster(),
                        new PeerMessage.YouAreForgotten(
                                victim.self(), new TreeSet<>(List.of(faulty.self()))));
        for (var i = 0; i < times; i++) {
            run.agenda.in(i * 50_000L, () -> network.send(faulty.name(), victim.name(), lie));
        }
    }

    /// Replaces the marked text in all frames for some nodes.
    private void tamper(List<SimulatedNode> receivers, String text) {
        network.tamper((to, sent) ->
                !receivers.contains(to)
                        ? sent.message()
                        : switch (sent.message()) {
                            case PeerMessage.Updates(
                                            var origin,
                                            var frames,
                                            var end,
                                            var isForwarded,
                                            var run) ->
                                    new PeerMessage.Updates(
                                            origin, replaced(frames, text), end, isForwarded, run);
                            case PeerMessage.Brief(var origin, var frames, var run) ->
                                    new PeerMessage.Brief(origin, replaced(frames, text), run);
                            default -> sent.message();
                        });
    }

    private static List<Frame> replaced(List<Frame> frames, String text) {
        return frames.stream()
                .map(frame -> {
                    var changed =
                            new String(frame.bytes().toArray(), StandardCharsets.ISO_8859_1)
                                    .replace(MARKED, text);
                    return new Frame(
                            frame.first(),
                            frame.dots(),
                            Bytes.owning(changed.getBytes(StandardCharsets.ISO_8859_1)));
                })
                .toList();
    }

    private void keepWriting() {
        if (isWriting) {
            write(nodes.pick(chance), "load " + chance.below(5));
            run.agenda.in(chance.between(1_000, 30_000), this::keepWriting);
        }
    }

    private static void write(SimulatedNode node, String text) {
        var key = new Key<>(Bytes.of("faults"), Bytes.of(text), LastWriterWinsRegister.TYPE);
        var assign = new Change<>(key, new LastWriterWinsRegister.Operation.Assign(Bytes.of(text)));
        ask(
                node,
                Event.Kind.UPDATE,
                (id, deadline) ->
                        new Input.Update(
                                id, VectorClock.EMPTY, deadline, Change.all(List.of(assign))));
    }

    private static void ask(
            SimulatedNode node,
            Event.Kind kind,
            BiFunction<CallId, Instant, Input.Request> request) {
        node.ask(
                Operator.NAME,
                kind,
                VectorClock.EMPTY,
                Duration.ofSeconds(5),
                List.of(),
                List.of(),
                request,
                Asker.NOBODY);
    }
}
