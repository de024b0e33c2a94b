package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static io.minidote.sim.DrawnFeaturesTest.with;

import io.minidote.replica.Action;
import io.minidote.replica.KeyChange;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.checker.CopyEndsEqual;
import io.minidote.sim.options.Feature;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replicas that leave changes out of their feed on purpose: a checker notices.
@Tag("slow")
class BrokenFeedTest {

    @Test
    void theReturnOfKeysIsNotReported() {
        checker(CopyEndsEqual.PROMISE)
                .from(5)
                .in(with(Feature.CHANGE_FEED, Feature.WRONG_CLOCKS))
                .notices(breaking(real -> new Silent(real, KeyChange.Returned.class)));
    }

    @Test
    void theExpiryOfFieldsIsNotReported() {
        checker(CopyEndsEqual.PROMISE)
                .in(with(Feature.CHANGE_FEED))
                .notices(breaking(real -> new Silent(real, KeyChange.FieldsExpired.class)));
    }

    /// Drops one kind of reports.
    private static final class Silent extends Broken {
        private final Class<? extends KeyChange> kind;

        Silent(Subject real, Class<? extends KeyChange> kind) {
            super(real);
            this.kind = kind;
        }

        @Override
        List<Action> actions(List<Action> actions) {
            return actions.stream().map(this::filtered).toList();
        }

        private Action filtered(Action action) {
            return action instanceof Action.Notify(var notices)
                    ? new Action.Notify(
                            notices.stream().filter(it -> !kind.isInstance(it)).toList())
                    : action;
        }
    }
}
