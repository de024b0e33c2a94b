package io.minidote.sim.checker;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Response;
import io.minidote.state.View;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Feeds the checker by hand, because few seeds isolate a member for so long.
class P8AvailableTest {
    private static final ReplicaId A = new ReplicaId("a", 1);

    @Test
    void aPauseAfterALongIsolationIsNotExcused() {
        assertThatCode(() -> pauseAt(1_000_000, true)).doesNotThrowAnyException();
        assertThatCode(() -> pauseAt(1_600_000, false)).doesNotThrowAnyException();
        assertThatThrownBy(() -> pauseAt(1_600_000, true)).hasMessageContaining("in place");
    }

    private static void pauseAt(long micros, boolean isCutOff) {
        var checker = new P8Available();
        checker.on(new Event.Stepped(A, 0, Instant.EPOCH, isCutOff));
        checker.on(answer(0, new Response.Covered(View.EMPTY)));
        checker.on(new Event.Stepped(A, micros, Instant.EPOCH, isCutOff));
        checker.on(answer(micros, new Response.Loading("merging the state of b in place")));
    }

    private static Event answer(long micros, Response response) {
        var read =
                new Event.Request(
                        "client",
                        micros,
                        Event.Kind.READ,
                        VectorClock.EMPTY,
                        Instant.MAX,
                        Optional.empty(),
                        List.of(),
                        List.of(),
                        true,
                        micros);
        return new Event.Answered(A, read, response, View.EMPTY);
    }
}
