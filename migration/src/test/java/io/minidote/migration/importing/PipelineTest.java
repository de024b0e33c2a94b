package io.minidote.migration.importing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.RespConnection;
import io.minidote.doors.heap.HeapFull;
import io.minidote.doors.redis.ingest.ImportBatch;
import io.minidote.migration.load.Capacity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PipelineTest {

    private static final String APPLIED = "*0\r\n";
    private static final String NO_HEAP = "-ERR " + HeapFull.WHY + "\r\n";
    private static final String MISPLACED = "-" + ImportBatch.MOVED_ON + " elsewhere\r\n";

    @Test
    @SuppressWarnings("try") // the end of the connection ends the requests
    void transactionsAreRepeatedInOrderAfterALackOfHeap() throws IOException {
        var loopback = InetAddress.getLoopbackAddress();
        try (var server = new ServerSocket(0, 1, loopback);
                var connection =
                        RespConnection.open(
                                loopback.getHostAddress(),
                                server.getLocalPort(),
                                Duration.ofSeconds(10));
                var node = server.accept()) {
            node.getOutputStream()
                    .write(
                            (APPLIED + NO_HEAP + MISPLACED + NO_HEAP + APPLIED + APPLIED)
                                    .getBytes(US_ASCII));
            var pipeline =
                    new Pipeline(
                            new TargetNode(connection, null),
                            new Router.Limits(Capacity.USUAL, 16, null),
                            Sources.NONE,
                            null);
            List.of(701, 702, 703).forEach(pipeline::send);
            pipeline.drain();

            connection.close();
            assertThat(
                            new String(node.getInputStream().readAllBytes(), US_ASCII)
                                    .lines()
                                    .filter(line -> line.matches("70.")))
                    .containsExactly("701", "702", "703", "702", "702", "703");
        }
    }
}
