package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.time.Pace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The final phase that judges availability. Every node of a quiet cluster gets a write. Then all
/// links fail, and it gets another, a request with a clock that it lacks, and one after a start.
final class Probes {

    static final String NAME = "probe";

    private static final Change<?, ?, ?> INCREMENT =
            new Change<>(
                    new Key<>(Bytes.of(NAME), Bytes.of("count"), ResettableCounter.TYPE),
                    new ResettableCounter.Operation.Increment(1));

    /// Maximum time for an answer, also from a node that has yet to start.
    private static final long PATIENCE_MICROS = 3_000_000;

    private static final long AGAIN_MICROS = 50_000;
    private static final Duration TIMEOUT = Duration.ofMillis(100);

    /// The times between the cut and the writes. Few runs wait long, because that is costly.
    private static final List<Long> SILENCE_MICROS =
            List.of(0L, 200_000L, 200_000L, 400_000L, 400_000L, 1_000_000L, 2_000_000L, 7_000_000L);

    private final Run run;
    private final Pace pace;
    private final Nodes nodes;
    private final Network network;
    private final Chance chance;

    Probes(Run run, Pace pace, Nodes nodes, Network network) {
        this.run = run;
        this.pace = pace;
        this.nodes = nodes;
        this.network = network;
        chance = Feature.CUTS.chance(run.setup.seed()).split().split();
    }

    void writeEverywhere(String situation) {
        ask(situation, nodes.stream().map(node -> new Probe(node, VectorClock.EMPTY)).toList());
    }

    /// Heals the links afterwards.
    void cutAllOff() {
        var isReported = chance.percent(50);
        for (var node : nodes) {
            for (var other : nodes.without(node)) {
                network.cutFor(Integer.MAX_VALUE, node.name(), other.name());
                if (isReported) {
                    node.hint(new Input.Disconnected(other.name()));
                }
            }
        }
        var silence = chance.pick(SILENCE_MICROS);
        pace.runFor(silence);
        writeEverywhere("cut off for %d ms".formatted(silence / 1_000));
        var node = nodes.pick(chance);
        var lacking = nodes.without(node).stream().map(other -> ownEvents(other, node)).toList();
        ask(
                "cut off, and asked for updates of others",
                lacking.stream()
                        .filter(clock -> !clock.isEmpty())
                        .limit(1)
                        .map(clock -> new Probe(node, clock))
                        .toList());
        if (chance.percent(50)) {
            var losses = node.sync.losses();
            node.crash(chance.percent(50));
            node.start();
            // P8 leaves out a node that must join again, as after a power loss with a weak sync.
            if (node.sync.losses() == losses) {
                ask("started while it is cut off", List.of(new Probe(node, VectorClock.EMPTY)));
            }
        }
        network.healAll();
    }

    /// The events of `origin` that `node` lacks, unless it has begun to remove that replica.
    private static VectorClock ownEvents(SimulatedNode origin, SimulatedNode node) {
        var id = origin.self();
        var view = node.published();
        return view.membership().remains(id)
                ? view.clock()
                        .lacking(VectorClock.EMPTY.with(id, origin.published().clock().get(id)))
                : VectorClock.EMPTY;
    }

    private void ask(String situation, List<Probe> probes) {
        probes.forEach(Probe::send);
        pace.runUntil(() -> probes.stream().allMatch(it -> it.isDone), PATIENCE_MICROS);
        for (var probe : probes) {
            probe.isDone = true;
            run.tell(
                    new Event.Probed(
                            probe.node.self(),
                            situation,
                            probe.lacking,
                            probe.answer,
                            probe.weight));
        }
    }

    /// A write, which is repeated while its node is down or loads. One that has to wait for its
    /// clock is also repeated while watches take all places of `limit.waiting-requests`.
    private final class Probe implements Asker {
        final SimulatedNode node;
        final VectorClock lacking;
        Optional<Response> answer = Optional.empty();
        long weight;
        boolean isDone;

        Probe(SimulatedNode node, VectorClock lacking) {
            this.node = node;
            this.lacking = lacking;
        }

        void send() {
            if (!isDone) {
                node.ask(
                        NAME,
                        Event.Kind.UPDATE,
                        lacking,
                        TIMEOUT,
                        List.of(),
                        List.of(),
                        (id, deadline) ->
                                new Input.Update(
                                        id, lacking, deadline, Change.all(List.of(INCREMENT))),
                        this);
            }
        }

        @Override
        public void answered(Response response) {
            var view = node.published();
            answer = Optional.of(response);
            weight = view.objects().weight() + view.answers().weight();
            var findsNoPlace = !lacking.isEmpty() && response instanceof Response.Busy;
            isDone |= !(response instanceof Response.Loading || findsNoPlace);
            lost();
        }

        @Override
        public void lost() {
            run.agenda.in(AGAIN_MICROS, this::send);
        }
    }
}
