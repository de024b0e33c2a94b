package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.replica.Action;
import io.minidote.state.SavedState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LongTurnsTest {
    private static final long MILLI = 1_000_000;
    private final List<String> warnings = new ArrayList<>();
    private final LongTurns turns = new LongTurns(warnings::add);

    private void turn(long beganMillis, long stepMillis, long diskMillis, Action... actions) {
        var began = beganMillis * MILLI;
        var stepped = began + stepMillis * MILLI;
        turns.count(began, stepped, stepped + diskMillis * MILLI, List.of(actions));
    }

    @Test
    void aTurnUnderASecondIsNotReported() {
        turn(0, 500, 499);
        assertThat(warnings).isEmpty();
    }

    @Test
    void aWarningNamesTheCause() {
        turn(0, 100, 900);
        turn(1_000, 2_100, 300, new Action.Adopt(SavedState.NOTHING));
        assertThat(warnings)
                .containsExactly(
                        "updates and timeouts waited for 1.0 s: 0.1 s to apply updates, 0.9 s to write and sync",
                        "updates and timeouts waited for 2.4 s: 2.1 s to merge the state of another node, 0.3 s to write and sync");
    }

    @Test
    void aShorterTurnIsReportedOnlyAfterAMinute() {
        turn(0, 0, 3_000);
        turn(30_000, 0, 2_000);
        assertThat(warnings).hasSize(1);
        turn(61_000, 0, 2_000);
        assertThat(warnings).hasSize(2);
    }
}
