package io.minidote.execution;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Of concurrent replacements the newest wins, in every order of delivery.
class ReplacementTrialTest {

    private static final int SEEDS = Integer.getInteger("minidote.seeds", 100);

    /// The failures of some seeds, the shortest first.
    private static List<String> failures(int seeds, boolean writesRecords) {
        var failures = new ArrayList<String>();
        for (var seed = 0; seed < seeds; seed++) {
            try {
                new ReplacementTrial(seed, writesRecords).run();
            } catch (AssertionError wrong) {
                failures.add(String.valueOf(wrong.getMessage()));
            } catch (RuntimeException thrown) {
                throw new AssertionError("seed " + seed, thrown);
            }
        }
        failures.sort((one, other) -> one.length() - other.length());
        return failures;
    }

    @Test
    void allMembersShowTheNewestReplacementAndTheConcurrentAdds() {
        var failures = failures(SEEDS, true);
        assertThat(failures.stream().limit(3)).as("%d seeds fail", failures.size()).isEmpty();
    }

    @Test
    void replacementsWithoutRecordsAreNoticed() {
        assertThat(failures(12, false)).isNotEmpty().allMatch(it -> it.contains("has a wrong"));
    }
}
