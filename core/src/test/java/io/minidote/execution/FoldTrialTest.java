package io.minidote.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.execution.FoldTrial.Reached;
import io.minidote.execution.FoldTrial.Rules;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Folding the totals of retired replicas changes no value and no comparison.
@Tag("slow")
class FoldTrialTest {

    private static final int HISTORIES = Integer.getInteger("minidote.histories", 200);
    private static final long FIRST = Long.getLong("minidote.first-history", 0);

    /// Each broken variant fails long before this seed.
    private static final int ENOUGH = 2_000;

    @Test
    void membersThatFoldShowTheValuesOfTheirTwins() {
        var histories = new int[Reached.values().length];
        for (var seed = FIRST; seed < FIRST + HISTORIES; seed++) {
            var reached = new int[histories.length];
            new FoldTrial(seed, Rules.SOUND, reached).run();
            Arrays.setAll(histories, i -> histories[i] + Integer.signum(reached[i]));
        }

        for (var situation : Reached.values()) {
            var count = histories[situation.ordinal()];
            System.out.printf("%s in %d of %d histories%n", situation, count, HISTORIES);
            assertThat(count).as(situation.name()).isGreaterThan(HISTORIES / 100);
        }
    }

    @ParameterizedTest
    @EnumSource(names = "SOUND", mode = EnumSource.Mode.EXCLUDE)
    void aBrokenRuleIsNoticed(Rules broken) {
        assertThatThrownBy(
                        () -> {
                            for (var seed = 0; seed < ENOUGH; seed++) {
                                new FoldTrial(seed, broken, new int[Reached.values().length]).run();
                            }
                        })
                .isInstanceOf(
                        broken == Rules.DIGESTS_WITHOUT_FOLD
                                ? FoldTrial.DigestsDiffer.class
                                : FoldTrial.WrongValue.class)
                .satisfies(
                        it -> System.out.println(broken + ": " + it.getMessage().split(":", 2)[0]));
    }
}
