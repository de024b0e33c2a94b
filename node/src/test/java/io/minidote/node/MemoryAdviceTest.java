package io.minidote.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.node.MemoryAdvice.Lack;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryAdviceTest {

    /// Each phase lasts for half of the patience.
    @ParameterizedTest
    @CsvSource({
        "NONE, NONE, WAITING, false",
        "FETCHING, FETCHING, FETCHING, false",
        "WAITING, FETCHING, WAITING, false",
        "NONE, WAITING, WAITING, true",
        "WAITING, FETCHING, REFUSED, true",
        "FETCHING, REFUSED, FETCHING, true",
        "REFUSED, NONE, WAITING, false"
    })
    void advisesOnlyWhenAnOperatorMustAct(Lack first, Lack second, Lack third, boolean advises) {
        var advice = new MemoryAdvice();
        for (var lack : new Lack[] {first, second, third}) {
            for (var i = 0; i < MemoryAdvice.PATIENCE / 2; i++) {
                advice.check(lack);
            }
        }
        assertThat(advice.text().contains("raise memory.max")).isEqualTo(advises);
    }
}
