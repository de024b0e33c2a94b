package io.minidote.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.memory.MemoryPlan;
import org.junit.jupiter.api.Test;

class MemoryWatchTest {

    private static final long GIB = 1L << 30;

    @Test
    void fixedHeapThatExceedsTheTotalIsNamedWithASizeThatFits() {
        var plan = new MemoryPlan(2 * GIB, GIB, GIB / 2);
        assertThat(MemoryWatch.fixedHeapWarning(8 * GIB, plan))
                .contains("fixed size of 8192 MiB", "may exceed memory.total", "-Xmx1024m");
        assertThat(MemoryWatch.fixedHeapWarning(GIB, plan)).doesNotContain("exceed");
    }
}
