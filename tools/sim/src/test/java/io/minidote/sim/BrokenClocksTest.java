package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static io.minidote.sim.BrokenReplicas.publishing;
import static io.minidote.sim.DrawnFeaturesTest.with;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import io.minidote.state.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replicas that keep the traces of a wrong clock on purpose: a checker notices.
@Tag("slow")
class BrokenClocksTest {

    private static final String NO_TRACE = "wrong clocks leave no trace";

    @Test
    void momentsFollowTheTimestamps() {
        checker(NO_TRACE)
                .withOnly(Feature.WRONG_CLOCKS)
                .from(95)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return actions.stream()
                                                .filter(it -> !(it instanceof Action.MarkTime))
                                                .toList();
                                    }
                                }));
    }

    /// One replica lives two minutes in the past, so it follows no timestamp of the others.
    @Test
    void aTimestampIsEarlierThanItsPast() {
        checker("later than its past")
                .withOnly(Feature.MANY_SESSIONS)
                .within(10)
                .notices((self, settings, saved) ->
                        new Broken(Subject.real(self, settings, saved)) {
                            @Override
                            Input input(Input input) {
                                return input instanceof Input.Tick(var now, var clock)
                                                && self.name().equals("b")
                                        ? new Input.Tick(now, clock.minusSeconds(120))
                                        : input;
                            }
                        });
    }

    @Test
    void theTimeNeverGoesBack() {
        checker("wrong clocks end soon")
                .in(BrokenReplicas.script(Setup.Kind.ONLY_WRONG_CLOCKS))
                .from(15)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private Instant latest = Instant.EPOCH;

                                    @Override
                                    Input input(Input input) {
                                        if (input instanceof Input.Tick(var now, var clock)) {
                                            latest = clock.isAfter(latest) ? clock : latest;
                                            return new Input.Tick(now, latest);
                                        }
                                        return input;
                                    }
                                }));
    }

    @Test
    void theClocksOfSilentMembersKeepCounting() {
        checker("wrong clocks end soon")
                .in(BrokenReplicas.script(Setup.Kind.ONLY_WRONG_CLOCKS))
                .within(30)
                .notices(breaking(RepeatsReports::new));
    }

    /// Receives the latest report of each peer's clock again in every step.
    private static final class RepeatsReports extends Broken {
        private final Map<ReplicaId, Input> reports = new TreeMap<>();

        RepeatsReports(Subject real) {
            super(real);
        }

        @Override
        public List<Action> step(List<Input> inputs) {
            var all = new ArrayList<>(inputs);
            for (var input : inputs) {
                if (input instanceof Input.Received(var envelope)
                        && envelope.message() instanceof PeerMessage.TimeOfDay) {
                    reports.put(envelope.from(), input);
                } else if (input
                        instanceof
                        Input.Received(
                                Envelope(var from, var cluster, PeerMessage.Report report))) {
                    report.greeting()
                            .ifPresent(time ->
                                    reports.put(
                                            from,
                                            new Input.Received(new Envelope(from, cluster, time))));
                }
            }
            all.addAll(reports.values());
            return super.step(all);
        }
    }

    @Test
    void aReplicaThatIsCutOffReturnsToItsOwnClock() {
        checker("right time")
                .withOnly(Feature.WRONG_CLOCKS)
                .from(2)
                .notices(breaking(ForgetsVotes::new));
    }

    /// Takes the clock of a peer that has been silent for a second to be its own.
    private static final class ForgetsVotes extends Broken {
        private final Map<Envelope, Instant> heard = new LinkedHashMap<>();

        ForgetsVotes(Subject real) {
            super(real);
        }

        @Override
        public List<Action> step(List<Input> inputs) {
            var all = new ArrayList<>(inputs);
            if (inputs.getFirst() instanceof Input.Tick(var now, var clock)) {
                for (var input : inputs) {
                    if (input instanceof Input.Received(Envelope(var from, var cluster, _))) {
                        heard.put(new Envelope(from, cluster, new PeerMessage.Accused()), now);
                    }
                }
                var own = new PeerMessage.TimeOfDay(clock, Optional.empty());
                heard.forEach((peer, at) -> {
                    if (at.plusSeconds(1).isBefore(now)) {
                        all.add(new Input.Received(new Envelope(peer.from(), peer.cluster(), own)));
                    }
                });
            }
            return super.step(all);
        }
    }

    @Test
    void keysStayCountedAtTheWrongTime() {
        checker("counts match keys")
                .from(1)
                .in(with(Feature.WRONG_CLOCKS, Feature.EXPIRY))
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private View before = View.EMPTY;

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return publishing(actions, this::stale);
                                    }

                                    private View stale(View next) {
                                        var isBack = next.time().compareTo(before.time()) < 0;
                                        var shown = isBack ? at(before, next.time()) : next;
                                        before = next;
                                        return shown;
                                    }
                                }));
    }

    private static View at(View view, HybridTime time) {
        return new View(
                view.clock(),
                view.stable(),
                time,
                view.objects(),
                view.membership(),
                view.answers());
    }
}
