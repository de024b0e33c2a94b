package io.minidote.torture.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MovingCounterTest {
    @ParameterizedTest
    @CsvSource({"7, 7, true, true", "8, 8, true, true", "6, 7, false, true", "6, 6, true, false"})
    void aLateValueBreaksFailoverAndAMissingOneBreaksCopies(
            long first, long last, boolean failover, boolean copies) {
        var counter = new MovingCounter();
        counter.acknowledged(7);
        counter.readAfterLoss("at n2", first, last);
        assertThat(counter.verdicts()).extracting(Verdict::held).containsExactly(failover, copies);
    }
}
