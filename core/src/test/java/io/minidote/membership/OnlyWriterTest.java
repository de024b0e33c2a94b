package io.minidote.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import org.junit.jupiter.api.Test;

class OnlyWriterTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 2);
    private static final Membership ALONE = Membership.NONE.founded(1, A);

    private static Membership without(ReplicaId other) {
        return ALONE.joined(other, A).forgotten(other).retired(other, 0, new Dot(A, 3));
    }

    @Test
    void aForgottenNodeMayWriteUntilItHasEnded() {
        assertThat(ALONE.isOnlyWriter(A)).isTrue();
        assertThat(ALONE.joined(B, A).isOnlyWriter(A)).isFalse();
        assertThat(ALONE.joined(B, A).forgotten(B).isOnlyWriter(A)).isFalse();
        assertThat(without(B).isOnlyWriter(A)).isFalse();
        assertThat(without(B).ended(B).isOnlyWriter(A)).isTrue();
    }

    @Test
    void anEarlierReplicaOfTheSameNodeDoesNotWrite() {
        assertThat(without(new ReplicaId("a", 7)).isOnlyWriter(A)).isTrue();
    }
}
