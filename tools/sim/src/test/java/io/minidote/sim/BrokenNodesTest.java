package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.DrawnFeaturesTest.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.replica.Action;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.checker.Checkers;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Faults that show only in some conditions of a node: its layout, memory, process and volume.
@Tag("slow")
class BrokenNodesTest {

    /// Records of tables are freed while views can still read them.
    @Test
    void aTableThatFreesOldVersionsTooEarlyIsNoticed() {
        var broken =
                breaking(real ->
                        new Broken(real) {
                            @Override
                            List<Action> actions(List<Action> actions) {
                                for (var action : actions) {
                                    if (action instanceof Action.Publish(var view)) {
                                        view.objects().tables().dropOldVersions();
                                    }
                                }
                                return actions;
                            }
                        });
        var result = Simulation.run(with(Feature.TABLES).apply(0), broken, Checkers.all());
        assertThat(result.report()).containsPattern("a record of version \\d+ was freed");
    }
}
