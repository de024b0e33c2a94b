package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Chain;
import io.minidote.broadcast.ComparisonMessage;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.comparison.HashJob;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.checker.Checkers;
import io.minidote.sim.checker.MemberFault;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.state.SavedState;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each kind of faulty member is noticed, and the checkers notice replicas without a defence.
@Tag("slow")
class FaultyMemberTest {

    private static final int SEEDS = Boolean.getBoolean("minidote.long") ? 25 : 1;

    /// An input without an effect.
    private static final Input NOTHING = new Input.Unwatch(-1);

    private static LongFunction<SimulationOptions> with(MemberFault fault) {
        return seed -> new SimulationOptions(seed, 3, 1_500, Optional.of(fault));
    }

    private static Subject.Maker changing(UnaryOperator<Input> change) {
        return breaking(real ->
                new Broken(real) {
                    @Override
                    Input input(Input input) {
                        return change.apply(input);
                    }
                });
    }

    private static void assertFails(MemberFault fault, Subject.Maker broken, String why) {
        assertThat(Simulation.run(with(fault).apply(1), broken, Checkers.all()).report())
                .contains("broke faulty member", why, "--faulty " + fault);
    }

    @ParameterizedTest
    @EnumSource
    void isNoticedAndExpelled(MemberFault fault) {
        for (var seed = 0; seed < SEEDS; seed++) {
            var result = Simulation.run(with(fault).apply(seed));
            assertThat(result.failure()).as(result.report()).isEmpty();
        }
    }

    /// In the first seed the entry reports a delay, because it waits for updates that depend on the
    /// withheld ones. In the second its neighbour is stopping.
    @ParameterizedTest
    @ValueSource(longs = {100_400_003, 100_400_023})
    void aWithholdingEntryIsReplaced(long seed) {
        var result =
                Simulation.run(
                        new SimulationOptions(
                                seed, 3, 5_000, Optional.of(MemberFault.WITHHELD_UPDATES)));
        assertThat(result.failure()).as(result.report()).isEmpty();
    }

    @Test
    void checksumsLeaveOutTheData() {
        assertFails(
                MemberFault.ALTERED_STATE,
                changing(FaultyMemberTest::withoutSums),
                "no member has noticed");
    }

    private static Input withoutSums(Input input) {
        if (input instanceof Input.Hashed(var result)
                && result.answer() instanceof ComparisonMessage.Sums sums) {
            var empty =
                    new ComparisonMessage.Sums(
                            sums.round(),
                            sums.range(),
                            sums.keys(),
                            Collections.nCopies(sums.subranges().size(), 0L));
            return new Input.Hashed(
                    new HashJob.Result(
                            result.coordinator(), result.ask(), empty, result.skipped()));
        }
        return input;
    }

    @Test
    void aStartChangesTheData() {
        checker("no false difference")
                .from(1)
                .notices((self, settings, saved) ->
                        Subject.real(self, settings, FaultyMember.altered(saved, self)));
    }

    @Test
    void replicasIgnoreHashChains() {
        assertFails(
                MemberFault.TWO_PAYLOADS,
                changing(input ->
                        input instanceof Input.Received(Envelope(_, _, PeerMessage.Chains _))
                                ? NOTHING
                                : input),
                "no member has noticed");
    }

    @Test
    void replicasForgetTheUpdateThatHasThrown() {
        assertFails(
                MemberFault.POISONED_EFFECT,
                changing(input -> input instanceof Input.Hold ? NOTHING : input),
                "no member has noticed");
    }

    @Test
    void replicasDoNotExpel() {
        assertFails(
                MemberFault.MALFORMED_FRAME,
                changing(input ->
                        input instanceof Input.Expel(var id, _, _) ? new Input.Inspect(id) : input),
                "still has");
    }

    @Test
    void replicasObeyOnePeer() {
        Subject.Maker credulous =
                (self, settings, saved) ->
                        new Broken(Subject.real(self, settings, saved)) {
                            private boolean isTold;

                            @Override
                            Input input(Input input) {
                                isTold |=
                                        input
                                                        instanceof
                                                        Input.Received(
                                                                Envelope(
                                                                        _,
                                                                        _,
                                                                        PeerMessage.YouAreForgotten
                                                                                claim))
                                                && claim.told().equals(self);
                                return input;
                            }

                            @Override
                            List<Action> actions(List<Action> actions) {
                                return isTold
                                        ? List.of(
                                                new Action.StartOver(
                                                        "told so",
                                                        OptionalLong.empty(),
                                                        Optional.empty()))
                                        : actions;
                            }
                        };
        assertFails(MemberFault.FALSE_REPORT, credulous, "has dropped its data");
    }

    @Test
    void aSnapshotLosesItsHashes() {
        checker("no false alarm")
                .from(1)
                .notices((self, settings, saved) -> {
                    var chains = new TreeMap<>(saved.chains());
                    chains.replaceAll((_, chain) ->
                            new Chain(
                                    chain.since(),
                                    List.of(new Chain.Mark(chain.marks().getLast().counter(), 0))));
                    return Subject.real(
                            self,
                            settings,
                            new SavedState(
                                    saved.appends(),
                                    saved.view(),
                                    saved.heads(),
                                    saved.time(),
                                    chains));
                });
    }
}
