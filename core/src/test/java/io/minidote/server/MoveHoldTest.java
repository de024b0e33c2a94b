package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.move.MoveIntent;
import io.minidote.move.MoveStep;
import io.minidote.state.MoveFact.Phase;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The hold of a move stops the writes of all members, and misses no answered one.
class MoveHoldTest extends StrongScenario {

    @BeforeEach
    void prepare() {
        step(Phase.PREPARED);
        pass(200);
    }

    private void step(Phase phase) {
        var _ = update(a, new MoveIntent(new MoveStep(1, "move", phase, List.of())));
        assertThat(a.view.move().phase()).isEqualTo(phase);
    }

    private boolean isConfirmed() {
        return Stream.of(a, b, c).allMatch(member -> a.view.move().isConfirmedBy(member.id));
    }

    @Test
    void theConfirmationOfAMemberFollowsItsWritesDuringACut() {
        cluster.cut("a", "c");
        cluster.cut("b", "c");
        step(Phase.HELD);
        var written = update(c, count("n"));
        pass(1_000);
        assertThat(written.get()).isEqualTo("1");
        assertThat(isConfirmed()).isFalse();

        cluster.heal("c");
        for (var i = 0; i < 50 && !isConfirmed(); i++) {
            pass(100);
        }
        assertThat(isConfirmed()).isTrue();
        assertThat(a.value(string("n"))).isEqualTo(Bytes.of(1));
    }

    @Test
    void theConfirmationOfAMemberFollowsItsStrongCalls() {
        var called = send(b, "s:n");
        step(Phase.HELD);
        cluster.pass(300);
        assertThat(a.view.move().isConfirmedBy(b.id)).isFalse();

        pass(1_000);
        assertThat(called.get()).isEqualTo("1");
        assertThat(isConfirmed()).isTrue();
    }

    @Test
    void heldWritesRunAfterACancellation() {
        step(Phase.HELD);
        var written = update(b, count("n"));
        pass(1_000);
        assertThat(written.get()).isEqualTo("waits");
        step(Phase.CANCELLED);
        pass(200);
        assertThat(written.get()).isEqualTo("1");
    }

    @Test
    void aWriteThatIsHeldTooLongIsRefusedAndNeverRuns() {
        step(Phase.HELD);
        var written = update(b, count("n"));
        pass(11_000);
        assertThat(written.get()).isEqualTo("Loading");
        step(Phase.CANCELLED);
        pass(500);
        assertThat(update(b, count("n")).get()).isEqualTo("1");
    }
}
