package io.minidote.benchmark.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.benchmark.system.RedisBenchmark.Command;
import io.minidote.benchmark.system.RedisBenchmark.Load;
import org.junit.jupiter.api.Test;

class ClosedLoopTest {

    /// The server answers nothing before every connection has sent all that it may.
    @Test
    void eachConnectionKeepsItsPipelineFull() throws Exception {
        var load = new Load(Command.GET, 3, 5, 60, 10);
        try (var server = OpenLoopTest.Hesitant.start(load.clients() * load.pipeline())) {
            assertThat(ClosedLoop.run(server.socket().getLocalPort(), load)).isPositive();
            assertThat(server.asked().getCount()).isZero();
        }
    }
}
