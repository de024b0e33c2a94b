package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.server.exchange.PushPause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PushPauseTest {

    private static final Key<StringValue, StringValue.Operation, StringValue.Effect> KEY =
            new Key<>(Bytes.of("b"), Bytes.of("k"), StringValue.TYPE);

    private final Cluster cluster = Cluster.running("a", "b");
    private final Machine a = cluster.machine("a");

    /// The number of transactions in each message that `a` has sent since the pause began.
    private final List<Integer> pushes = new ArrayList<>();

    @BeforeEach
    void beginPause() {
        cluster.pass(1_000); // the next greeting is far away
        a.step(new Input.Pace(Duration.ofMillis(10)));
        assign("first");
        a.onAction =
                action -> {
                    if (action instanceof Action.Send(_, var envelope)
                            && envelope.message() instanceof PeerMessage.Updates updates) {
                        pushes.add(updates.frames().size());
                    }
                };
    }

    private void assign(String value) {
        assertThat(a.update(new Change<>(KEY, new StringValue.Operation.Assign(Bytes.of(value)))))
                .isInstanceOf(Response.Updated.class);
    }

    @Test
    void theTransactionsOfAPauseLeaveInOneMessage() {
        assign("second");
        cluster.pass(9);
        assign("third");
        assertThat(pushes).isEmpty();
        assertThat(a.replica.isIdle(Duration.ofMillis(1))).isFalse();

        cluster.pass(1);
        assertThat(pushes).containsExactly(2);
        assertThat(cluster.machine("b").value(KEY)).isEqualTo(a.value(KEY));
    }

    @Test
    void onlyTheExemptPeerGetsEachTransactionAtOnce() {
        a.step(new Input.Pace(Duration.ofMillis(10), Optional.of("b")));
        assign("second");
        assign("third");
        assertThat(pushes).containsExactly(1, 1);

        a.step(new Input.Pace(Duration.ofMillis(10), Optional.of("another")));
        assign("fourth");
        cluster.pass(9);
        assign("fifth");
        assertThat(pushes).containsExactly(1, 1);
        assertThat(a.replica.isIdle(Duration.ofMillis(1))).isFalse();

        cluster.pass(1);
        assertThat(pushes).containsExactly(1, 1, 2);
        assertThat(cluster.machine("b").value(KEY)).isEqualTo(a.value(KEY));
    }

    @Test
    void manyBytesEndThePause() {
        var half = "x".repeat(PushPause.ENOUGH_BYTES / 2);
        assign(half);
        assertThat(pushes).isEmpty();
        assign(half);
        assertThat(pushes).containsExactly(2);

        assign("short");
        assertThat(pushes).containsExactly(2);
    }

    @Test
    void aReportEndsThePause() {
        a.step(new Input.Pace(Duration.ofHours(1)));
        assign("second");
        cluster.pass(cluster.settings("a").limits().reportEvery().toMillis());
        assertThat(pushes).containsExactly(1);
    }

    @Test
    void withoutAPauseEachTransactionLeavesAtOnce() {
        assign("second");
        a.step(new Input.Pace(Duration.ZERO));
        assign("third");
        assertThat(pushes).containsExactly(1, 1);
    }
}
