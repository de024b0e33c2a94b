package io.minidote.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.local.NodePlace;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ExpensivePipelineTest {
    private static final int COMMANDS = 1_200;

    /// It is slow until the other client has written. Then its counts are negative.
    private static final String SCRIPT =
            "local n = redis.call('INCR', 'n') if redis.call('EXISTS', 'other') == 1 then return -n end"
                    + " for i = 1, 500000 do local a = i % 7 end return n";

    @Test
    void anotherClientPassesAPipelineThatIsLongerThanTheQueue(@TempDir Path folder)
            throws IOException {
        try (var node = NodeInTest.serving(folder.resolve("data"), Map.of("limit.queue", "1024"));
                var other = node.connect();
                var pipeline = new Socket(NodePlace.HOST, node.port())) {
            pipeline.setSoTimeout(120_000);
            var sha = ((Reply.Text) other.call("SCRIPT", "LOAD", SCRIPT)).text();
            pipeline.getOutputStream()
                    .write(("EVALSHA " + sha + " 0\r\n").repeat(COMMANDS).getBytes(US_ASCII));
            await().pollInterval(Duration.ofMillis(5))
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> other.call("GET", "n") instanceof Reply.Text);
            other.call("SET", "other", "1");

            var replies =
                    new BufferedReader(new InputStreamReader(pipeline.getInputStream(), US_ASCII));
            for (var n = 1; n <= COMMANDS; n++) {
                assertThat(replies.readLine()).isIn(":" + -n, ":" + (n < 250 ? n : -n));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laterWriteStaysBehindThePipelineOfAnEndedConnection(boolean isKilled, @TempDir Path folder)
            throws IOException {
        try (var node = NodeInTest.serving(folder.resolve("data"), Map.of());
                var next = node.connect();
                var pipeline = new Socket(NodePlace.HOST, node.port())) {
            var sha = ((Reply.Text) next.call("SCRIPT", "LOAD", SCRIPT)).text();
            pipeline.getOutputStream()
                    .write(("EVALSHA " + sha + " 0\r\n").repeat(30).getBytes(US_ASCII));
            if (!isKilled) {
                pipeline.shutdownOutput();
            }
            await().pollInterval(Duration.ofMillis(5))
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> next.call("GET", "n") instanceof Reply.Text);
            if (isKilled) {
                next.call("CLIENT", "KILL", "TYPE", "normal");
            }
            assertThat(next.call("INCR", "n").number()).isEqualTo(31);
        }
    }
}
