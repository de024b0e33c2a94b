package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.Workload;
import io.minidote.sim.tally.Count;
import io.minidote.sim.workload.Decision;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// A session that sends [Decision]s to any node: as commands, several without waiting, or as
/// intents. Some of its strong transactions change the causal keys of the [Workload].
final class StrongClient {
    private final String name;
    private final Nodes nodes;
    private final Run run;
    private final Chance chance;
    private final Workload workload;
    private VectorClock seen = VectorClock.EMPTY;
    private String holder = "";
    private int tokens;
    private boolean done;

    StrongClient(String name, Nodes nodes, Run run, Chance chance, Workload workload) {
        this.name = name;
        this.nodes = nodes;
        this.run = run;
        this.chance = chance;
        this.workload = workload;
    }

    void stop() {
        done = true;
    }

    void act() {
        if (done) {
            return;
        }
        run.agenda.in(chance.between(1_000, 120_000), this::act);
        var at = nodes.pick(chance);
        if (!at.published().strong().has(Decision.RULE)) {
            return;
        }
        if (chance.percent(20)) {
            var changes = workload.intent(List.of());
            Intent intent =
                    writing -> {
                        writing.conditions().requireStrong();
                        return changes.on(writing);
                    };
            ask(at, (id, deadline) -> new Input.Update(id, seen, deadline, intent), Asker.NOBODY);
            return;
        }
        for (var left = chance.between(1, 3); left > 0; left--) {
            decide(at, next());
        }
    }

    private Decision next() {
        var kind = chance.pick(List.of(Decision.Kind.values()));
        return new Decision(
                kind,
                switch (kind) {
                    case ACQUIRE -> name;
                    case PUSH -> name + "." + ++tokens;
                    case RELEASE -> holder;
                    case INCREMENT, READ_NEWEST, POP -> "";
                });
    }

    private void ask(
            SimulatedNode at, BiFunction<CallId, Instant, Input.Request> input, Asker asker) {
        at.ask(
                name,
                Event.Kind.UPDATE,
                seen,
                Duration.ofMillis(300),
                List.of(),
                List.of(),
                input,
                asker);
    }

    private void decide(SimulatedNode at, Decision decision) {
        var isCommand = decision.kind() == Decision.Kind.READ_NEWEST || chance.percent(65);
        ask(
                at,
                (id, deadline) ->
                        isCommand
                                ? new Input.Strong(id, seen, deadline, List.of(decision.bytes()))
                                : new Input.Update(
                                        id, seen, deadline, decision.intent(run.groups::era)),
                new Call(at, decision));
    }

    private final class Call implements Asker {
        private final SimulatedNode at;
        private final Decision decision;
        private final long begin = run.agenda.micros();
        private final VectorClock session = seen;
        private final String era;

        Call(SimulatedNode at, Decision decision) {
            this.at = at;
            this.decision = decision;
            era = run.groups.era(at.published().strong());
        }

        @Override
        public void answered(Response response) {
            switch (response) {
                case Response.Updated(var clock, Bytes result) -> {
                    seen = seen.join(clock);
                    run.tally.add(Count.STRONG_DECIDED);
                    if (result.length() > 0) {
                        var answer = Decision.Answer.read(result);
                        holder = decision.kind() == Decision.Kind.ACQUIRE ? answer.value() : holder;
                        tell(Optional.of(answer));
                    } else if (era.equals(run.groups.era(at.published().strong()))) {
                        tell(
                                Optional.of(
                                        new Decision.Answer(
                                                era,
                                                at.published()
                                                        .read(Decision.counter(era))
                                                        .value()
                                                        .text())));
                    }
                }
                case Response.Unknown _ -> {
                    run.tally.add(Count.STRONG_UNKNOWN);
                    lost();
                }
                case Response.NoQuorum _ -> run.tally.add(Count.NO_QUORUM);
                default -> seen = VectorClock.EMPTY; // the clock may name events that are lost
            }
        }

        @Override
        public void lost() {
            tell(Optional.empty());
        }

        private void tell(Optional<Decision.Answer> answer) {
            run.tell(
                    new Event.Decided(
                            decision, answer, begin, run.agenda.micros(), session, at.published()));
        }
    }
}
