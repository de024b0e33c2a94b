package io.minidote.torture.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.torture.fault.FaultRecord;
import io.minidote.torture.fault.Kill;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OneRedisTest {

    @Test
    void aRepeatedNumberIsFoundDespiteOneFailure() {
        assertThat(repeatedAt(20).findings())
                .containsExactly("n2 gave 7 at 21.0 s, after n1 had given 7");
        assertThat(repeatedAt(20, killed(19, "n1")).held()).isFalse();
    }

    @Test
    void overlappingFailuresEndThePromiseForAWhile() {
        assertThat(repeatedAt(20, killed(19, "n1", "n2")).unseen()).isTrue();
        assertThat(repeatedAt(20, killed(15, "n1"), killed(19, "n2")).unseen()).isTrue();
        assertThat(repeatedAt(40, killed(19, "n1", "n2")).held()).isFalse();
    }

    private static Verdict repeatedAt(int second, FaultRecord... struck) {
        var numbers = new OneRedis();
        var at = Duration.ofSeconds(second);
        numbers.add("n1", at.minusSeconds(1), at, 7);
        numbers.add("n2", at, at.plusSeconds(1), 7);
        return numbers.judge(List.of(struck));
    }

    private static FaultRecord killed(int second, String... nodes) {
        var at = Duration.ofSeconds(second);
        return new FaultRecord(new Kill(List.of(nodes)), at, at.plusSeconds(2), true, "");
    }
}
