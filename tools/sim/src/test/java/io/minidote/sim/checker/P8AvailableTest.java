package io.minidote.sim.checker;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Feeds the checker by hand, because no broken replica gives each reason for `Loading`.
class P8AvailableTest {
    private static final ReplicaId A = new ReplicaId("a", 1);

    private static final Map<String, Event> CAUSES =
            Map.of(
                    "merging the state of b in place",
                    new Event.StateFileEnded(A),
                    "catching up",
                    new Event.Thawed(A, 0),
                    Input.Drain.REFUSAL,
                    new Event.BeganDrain(A, Duration.ofSeconds(1)));

    @Test
    void eachRefusalNeedsItsOwnCauseSinceTheLatestStart() {
        CAUSES.forEach((why, cause) -> {
            assertThatCode(() -> refuse(why, cause)).doesNotThrowAnyException();
            assertThatThrownBy(() -> refuse(why, cause, new Event.Stopped(A)))
                    .hasMessageContaining(why);
            var others =
                    CAUSES.values().stream().filter(it -> !it.equals(cause)).toArray(Event[]::new);
            assertThatThrownBy(() -> refuse(why, others)).hasMessageContaining(why);
        });
    }

    /// After some events, the replica takes a write and refuses the next.
    private static void refuse(String why, Event... before) {
        var checker = new P8Available();
        List.of(before).forEach(checker::on);
        checker.on(answer(0, new Response.Updated(VectorClock.EMPTY, "")));
        checker.on(answer(1, new Response.Loading(why)));
    }

    private static Event answer(long number, Response response) {
        var request =
                new Event.Request(
                        "client",
                        number,
                        Event.Kind.UPDATE,
                        VectorClock.EMPTY,
                        Instant.MAX,
                        Optional.empty(),
                        List.of(),
                        List.of(),
                        true,
                        number);
        return new Event.Answered(A, request, response, View.EMPTY);
    }
}
