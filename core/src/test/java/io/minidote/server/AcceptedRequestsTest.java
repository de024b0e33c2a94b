package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Fences behind requests that wait inside the replica.
class AcceptedRequestsTest extends StrongScenario {

    @Test
    void fencesFollowAnEarlierStrongRequest() {
        var strong = send(b, "s:count");
        var settle = ask(b, Input.Settle::new);
        var drain = ask(b, id -> new Input.Drain(id, Instant.MAX));
        cluster.pass(200); // without a commit
        assertThat(settle.get()).isEqualTo("waits");
        assertThat(drain.get()).isEqualTo("waits");

        pass(500);
        assertThat(strong.get()).isEqualTo("1");
        assertThat(settle.get()).isEqualTo("Acknowledged");
        assertThat(drain.get()).isEqualTo("Acknowledged");
    }

    @Test
    void aLaterRequestDoesNotDelayAFence() {
        var _ = send(b, "s:count");
        var settle = ask(b, Input.Settle::new);
        var later = send(b, "s:count");
        assertThat(commit(proposed.remove())).isTrue();
        cluster.pass(200);
        assertThat(later.get()).isEqualTo("waits");
        assertThat(settle.get()).isEqualTo("Acknowledged");
    }

    @Test
    void aDrainReportsAStrongRequestThatOutlastsIt() {
        var _ = send(b, "s:count");
        var drain = ask(b, id -> new Input.Drain(id, cluster.now.plusMillis(100)));
        cluster.pass(200);
        assertThat(drain.get()).isEqualTo("Acknowledged");
        assertThat(b.wanted)
                .contains(new Action.DrainExpired("requests on strong keys are unanswered"));
    }

    @Test
    void aRequestHeldByACatchUpDelaysASettleAndIsRefusedByADrain() {
        cluster.fate = _ -> List.of();
        b.step(new Input.Connected("a"), new Input.CatchUp(FailoverSettings.USUAL));
        b.step(
                new Input.Update(
                        new Cluster.Asked("held"), VectorClock.EMPTY, Instant.MAX, count("k")));
        var settle = ask(b, Input.Settle::new);
        assertThat(settle.get()).isEqualTo("waits");

        var _ = ask(b, id -> new Input.Drain(id, Instant.MAX));
        assertThat(b.answer("held")).isEqualTo(new Response.Loading(Input.Drain.REFUSAL));
        assertThat(settle.get()).isEqualTo("Acknowledged");
    }
}
