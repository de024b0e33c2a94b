package io.minidote.benchmark.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RedisBenchmarkTest {

    private static final String NUMBERS =
            "\"28176.95\",\"1.311\",\"0.344\",\"1.079\",\"2.887\",\"6.839\",\"113.535\"";

    private static final RedisBenchmark.Result RESULT =
            new RedisBenchmark.Result(28_176.95, 1.079, 6.839);

    @Test
    void aNameMayHaveCommas() {
        assertThat(RedisBenchmark.read("\"SET\"," + NUMBERS)).contains(RESULT);
        assertThat(RedisBenchmark.read("\"EVAL f(KEYS[1], 1)\"," + NUMBERS)).contains(RESULT);
    }

    @Test
    void whatIsNoResultIsNone() {
        assertThat(RedisBenchmark.read("")).isEmpty();
        assertThat(RedisBenchmark.read(NUMBERS)).isEmpty();
        assertThat(RedisBenchmark.read("ERR,a,b,c,d,e,f,g")).isEmpty();
    }
}
