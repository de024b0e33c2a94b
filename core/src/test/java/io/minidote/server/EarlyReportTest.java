package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EarlyReportTest {

    /// No time passes, so no regular report is due.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQuarterOfTheSmallestWindowIsAcknowledgedAtOnce(boolean hasOtherNews) {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        var key = new Key<>(Bytes.of(0), Bytes.of("k"), StringValue.TYPE);
        for (var length : hasOtherNews ? List.of(1, 2, 1 << 20) : List.of(1, 1 << 20)) {
            a.update(
                    new Change<>(
                            key, new StringValue.Operation.Assign(Bytes.of("v".repeat(length)))));
            cluster.deliverAll();
        }
        assertThat(b.view.clock()).isEqualTo(a.view.clock());
        assertThat(b.sent.get("a"))
                .isInstanceOfSatisfying(
                        PeerMessage.Delivered.class,
                        report -> assertThat(report.clock()).isEqualTo(a.view.clock()));
    }
}
