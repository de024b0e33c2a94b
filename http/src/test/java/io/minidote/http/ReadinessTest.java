package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.node.report.Unready;
import io.minidote.replica.ClockComparison;
import io.minidote.replica.ReplicaAccess.Serving;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a load balancer is told.
@Tag("slow")
class ReadinessTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 2);
    private static final ReplicaId C = new ReplicaId("c", 3);

    private static Reply ready(ReplicaId self, Map<ReplicaId, Duration> ahead) {
        var clocks = new ClockComparison(new TreeMap<>(ahead), Duration.ofMinutes(1));
        return NodeRoutes.ready(
                clocks.troubleOf(self).stream()
                        .map(why -> new Unready(Unready.Kind.WRONG_CLOCK, why))
                        .toList());
    }

    @Test
    void onlyTheNodeWithTheWrongClockIsNotReady() {
        var ahead = Map.of(A, Duration.ZERO, B, Duration.ofSeconds(1), C, Duration.ofMinutes(10));
        assertThat(ready(A, ahead).status()).isEqualTo(200);
        assertThat(ready(B, ahead).status()).isEqualTo(200);
        var wrong = ready(C, ahead);
        assertThat(wrong.status()).isEqualTo(503);
        assertThat(text(wrong)).isEqualTo("the clock of " + C + " is 600 s ahead\n");
    }

    @Test
    void ofTwoClocksNoneIsKnownToBeWrong() {
        var ahead = Map.of(A, Duration.ZERO, B, Duration.ofMinutes(10));
        assertThat(ready(A, ahead).status()).isEqualTo(200);
        assertThat(ready(B, ahead).status()).isEqualTo(200);
    }

    @Test
    void aNodeThatDoesNotServeYetSaysWhy() {
        var reply = NodeRoutes.ready(Unready.of(new Serving.NotYet("waiting for b")));
        assertThat(reply.status()).isEqualTo(503);
        assertThat(text(reply)).isEqualTo("waiting for b\n");
    }

    private static String text(Reply reply) {
        return new String(reply.body(), StandardCharsets.UTF_8);
    }
}
