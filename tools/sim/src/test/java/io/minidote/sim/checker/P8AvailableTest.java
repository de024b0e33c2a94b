package io.minidote.sim.checker;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.replica.Response;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.time.Duration;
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

    @Test
    void aFreezeDoesNotRenewAnIdentityCheckThatHasEnded() {
        assertThatCode(() -> refuseAfterAFreeze(100_000, false, 1_000_000))
                .doesNotThrowAnyException();
        assertThatCode(() -> refuseAfterAFreeze(400_000, false, 700_000))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> refuseAfterAFreeze(400_000, false, 1_000_000))
                .hasMessageContaining("catching up");
        assertThatThrownBy(() -> refuseAfterAFreeze(100_000, true, 1_000_000))
                .hasMessageContaining("catching up");
    }

    /// @param frozenAt the time of the last step before the freeze
    /// @param hasIssued whether the replica has issued a transaction by then
    /// @param delay the time from the end of the freeze to the refused request
    private static void refuseAfterAFreeze(long frozenAt, boolean hasIssued, long delay) {
        var checker = new P8Available();
        var empty = View.EMPTY;
        var member = Membership.NONE.founded(1, A);
        checker.on(new Event.BeganIdentityCheck(A, Duration.ofMillis(300)));
        checker.on(
                new Event.Published(
                        A,
                        new View(
                                empty.clock(),
                                empty.stable(),
                                empty.time(),
                                empty.objects(),
                                member,
                                empty.answers())));
        checker.on(new Event.Stepped(A, 0, Instant.EPOCH, false));
        checker.on(new Event.Stepped(A, frozenAt, Instant.EPOCH, false));
        checker.on(answer(frozenAt, new Response.Covered(empty)));
        if (hasIssued) {
            checker.on(
                    new Event.Appended(
                            A,
                            new Tagged<>(
                                    new Dot(A, 1),
                                    1,
                                    empty.clock(),
                                    empty.clock(),
                                    empty.time(),
                                    new Transaction.Founded(1))));
        }
        checker.on(new Event.Thawed(A, 2_000_000));
        checker.on(answer(2_000_000 + delay, new Response.Loading("catching up")));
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
