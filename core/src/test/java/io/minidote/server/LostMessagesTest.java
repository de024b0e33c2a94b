package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LostMessagesTest {

    /// Larger clusters send brief frames.
    @ParameterizedTest
    @ValueSource(strings = {"a b", "a b c d e f"})
    void transactionsBehindALostOneAreNoTrouble(String names) {
        var cluster = Cluster.running(names.split(" "));
        var b = cluster.machine("b");
        for (var isLost : List.of(false, true, false)) {
            cluster.fate = message -> isLost ? List.of() : List.of(message);
            cluster.machine("a").update(VectorClock.EMPTY, StrongScenario.count("n"));
            cluster.pass(50);
        }
        cluster.pass(10_000);

        assertThat(b.value(StrongScenario.string("n"))).isEqualTo(Bytes.of(3));
        var status = ((Response.Inspected) b.ask(Input.Inspect::new)).status();
        assertThat(status.droppedFrames()).isZero();
    }
}
