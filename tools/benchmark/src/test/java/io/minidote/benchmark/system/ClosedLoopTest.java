package io.minidote.benchmark.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClosedLoopTest {

    /// The server answers nothing before every connection has sent all that it may.
    @Test
    void eachConnectionKeepsItsPipelineFull() throws Exception {
        try (var server = OpenLoopTest.Hesitant.start(3 * 5);
                var loop = new ClosedLoop(server.socket().getLocalPort(), 3)) {
            assertThat(loop.run(OpenLoopTest.GET, 5, Duration.ZERO)).isEqualTo(3 * 5 * 2);
            assertThat(server.asked().getCount()).isZero();
        }
    }
}
