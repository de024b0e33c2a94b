package io.minidote.sim;

import io.minidote.replica.CopyRule;
import io.minidote.replica.Input;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BrokenCopiesTest {
    private static final BrokenReplicas.Search P16 =
            BrokenReplicas.checker("P16 copies")
                    .in(index ->
                            SimulationOptions.of(
                                    LongStream.iterate(
                                                    SimulationOptions.DRAWN_FROM, seed -> seed + 1)
                                            .filter(Feature.WRITE_COPIES::isDrawnBy)
                                            .skip(index)
                                            .findFirst()
                                            .orElseThrow()));

    private static Subject.Maker following(UnaryOperator<CopyRule> wrong) {
        return BrokenReplicas.breaking(real ->
                new BrokenReplicas.Broken(real) {
                    @Override
                    Input input(Input input) {
                        return input instanceof Input.RequireCopies(var rule)
                                ? new Input.RequireCopies(wrong.apply(rule))
                                : input;
                    }
                });
    }

    @Test
    void aReplicaThatWaitsForOneCopyTooFew() {
        P16.notices(
                following(rule ->
                        new CopyRule(
                                rule.site(),
                                Math.max(1, rule.copies() - 1),
                                rule.sites(),
                                rule.timeout())));
    }

    @Test
    void aReplicaThatCountsEachNodeAsASite() {
        P16.from(6)
                .notices(
                        following(rule ->
                                new CopyRule(
                                        rule.site(),
                                        Math.max(rule.copies(), rule.sites()),
                                        1,
                                        rule.timeout())));
    }

    @Test
    void aReplicaThatWaitsOnlyAfterAChange() {
        P16.notices(
                BrokenReplicas.breaking(real ->
                        new BrokenReplicas.Broken(real) {
                            @Override
                            Input input(Input input) {
                                return input
                                                instanceof
                                                Input.Update(
                                                        var id,
                                                        var clock,
                                                        var deadline,
                                                        var intent)
                                        ? new Input.Update(id, clock, deadline, intent.reading())
                                        : input;
                            }
                        }));
    }
}
