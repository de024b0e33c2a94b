package io.minidote.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Frame;
import io.minidote.membership.Release;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Status;
import io.minidote.server.life.Permits;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.sim.workload.Mark;
import io.minidote.state.StablePoint;
import io.minidote.state.View;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;

/// Each promise is broken on purpose around the real replica: its checker notices, within a few
/// seeds and without the help of the others. Where clients can see it, so does the judge of
/// histories.
final class BrokenReplicas {

    static final int SEEDS = 120;

    /// The limit of a search. Each change of the replica changes all runs, so it is high enough for
    /// a fault that shows in one seed of a hundred.
    static final int MANY_SEEDS = 1_000;

    private BrokenReplicas() {}

    /// A replica with something in between: what it is told and what it wants pass through here.
    abstract static class Broken implements Subject {

        private final Subject real;

        Broken(Subject real) {
            this.real = real;
        }

        @Override
        public void replay(Frame frame) {
            real.replay(frame);
        }

        @Override
        public StablePoint stablePoint() {
            return real.stablePoint();
        }

        @Override
        public void restore(StablePoint point) {
            real.restore(point);
        }

        @Override
        public List<Action> step(List<Input> inputs) {
            return actions(real.step(inputs.stream().map(this::input).toList()));
        }

        @Override
        public Permits permits() {
            return real.permits();
        }

        @Override
        public Status status() {
            return real.status();
        }

        @Override
        public long waitingBytes() {
            return real.waitingBytes();
        }

        @Override
        public boolean lacksDiskForState() {
            return real.lacksDiskForState();
        }

        /// More steps of the real replica in the middle of one.
        final List<Action> stepAgain(Input... inputs) {
            return real.step(List.of(inputs));
        }

        Input input(Input input) {
            return input;
        }

        List<Action> actions(List<Action> actions) {
            return actions;
        }
    }

    static Subject.Maker breaking(Function<Subject, Subject> how) {
        return (self, settings, saved) -> how.apply(Subject.real(self, settings, saved));
    }

    /// The same replicas of release 0.8.0. Later ones refuse an update that is concurrent with
    /// their stable events, so a wrong stable clock leaves no difference there.
    static Subject.Maker refusingNothing(Subject.Maker maker) {
        return (self, settings, saved) ->
                maker.make(self, settings.with(Release.LEVEL_SEVEN), saved);
    }

    /// A search for a seed in which the checker of `promise` notices a broken replica, without the
    /// help of the others.
    static Search checker(String promise) {
        return new Search(promise, 0, MANY_SEEDS, SimulationOptions::of, Setup::of);
    }

    /// @param first tried before the others: the seed that showed the fault last mostly saves the
    ///   search
    record Search(
            String promise,
            int first,
            int seeds,
            LongFunction<SimulationOptions> options,
            Function<SimulationOptions, Setup> setups) {

        Search from(int seed) {
            return new Search(promise, seed, seeds, options, setups);
        }

        Search within(int count) {
            return new Search(promise, first, count, options, setups);
        }

        Search in(LongFunction<SimulationOptions> simulation) {
            return new Search(promise, first, seeds, simulation, setups);
        }

        /// Searches runs without other features. These are short, and have each of their faults
        /// often, so the search ends soon even without a hint.
        Search withOnly(Feature feature, Feature... others) {
            return new Search(
                    promise,
                    first,
                    seeds,
                    options,
                    it -> new Setup(it.seed(), Setup.Kind.DRAWN, EnumSet.of(feature, others)));
        }

        /// @param rules of the judge that what clients see of it breaks
        void notices(Subject.Maker broken, String... rules) {
            theCheckerNotices(broken);
            theJudgeNotices(Set.of(rules), broken);
        }

        private void theCheckerNotices(Subject.Maker broken) {

            var seen = new TreeSet<String>();
            for (var i = 0; i < seeds; i++) {
                var seed = (first + i) % seeds;
                var setup = setups.apply(options.apply(seed));
                // A checker remembers its run.
                var checkers =
                        setup.checkers().stream()
                                .filter(checker -> checker.promise().equals(promise))
                                .toList();
                assertThat(checkers).as("the checker of %s", promise).hasSize(1);
                var result = new Simulation(options.apply(seed), setup, broken, checkers).run();
                if (result.failure().isPresent()) {
                    seen.add(result.failure().get().promise());
                    if (seen.contains(promise)) {
                        assertThat(result.report())
                                .contains(promise, "the last steps of", "minidote simulate --seed");
                        if (i > 0) {
                            System.out.printf(
                                    "%s: from(%d) saves the search from seed %d%n",
                                    promise, seed, first);
                        }
                        return;
                    }
                }
            }
            assertThat(seen).as("broken promises within %d seeds", seeds).contains(promise);
        }

        private static void theJudgeNotices(Set<String> rules, Subject.Maker broken) {
            var noticed = new TreeSet<String>();
            for (var seed = 0L; seed < SEEDS && !noticed.containsAll(rules); seed++) {
                noticed.addAll(Recorder.broken(SimulationOptions.of(seed), broken));
            }
            assertThat(noticed).as("broken rules within %d seeds", SEEDS).containsAll(rules);
        }
    }

    /// The runs of one of the [Setup#SCRIPTS], by their numbers.
    static LongFunction<SimulationOptions> script(Setup.Kind kind) {
        return number ->
                new SimulationOptions(
                        Setup.SCRIPTS_FROM
                                + number * Setup.SCRIPTS.size()
                                + Setup.SCRIPTS.indexOf(kind),
                        3,
                        kind == Setup.Kind.ONLY_TRANSFERS ? 5_000 : 2_000);
    }

    static List<Action> publishing(List<Action> actions, UnaryOperator<View> change) {
        return actions.stream()
                .map(action ->
                        action instanceof Action.Publish(var view)
                                ? new Action.Publish(change.apply(view))
                                : action)
                .toList();
    }

    /// The view `basis` with the marks of another.
    static View mixed(View basis, View marked) {
        var objects = basis.objects().builder();
        var all = Mark.set(Mark.ALL);
        objects.put(all, marked.read(all));
        return new View(
                basis.clock(),
                basis.stable(),
                basis.time(),
                objects.build(),
                marked.membership(),
                marked.answers());
    }

    enum Again implements CallId {
        AGAIN
    }
}
