package io.minidote.link.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PackingAllowanceTest {
    private static final long SECOND = 1_000_000_000L;
    private final PackingAllowance allowance = new PackingAllowance(0);

    private long mebibytesAt(long now) {
        return IntStream.range(0, 100).filter(_ -> allowance.take(1 << 20, now)).count();
    }

    @Test
    void aBurstIsCompressedAndALastingLoadOnlyInPart() {
        assertThat(mebibytesAt(0)).isEqualTo(31);
        assertThat(mebibytesAt(10 * SECOND)).isEqualTo(5);
        assertThat(mebibytesAt(3_600 * SECOND)).isEqualTo(31);
    }
}
