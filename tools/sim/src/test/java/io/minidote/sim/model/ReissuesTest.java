package io.minidote.sim.model;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Sequence;
import io.minidote.state.Location;
import io.minidote.transaction.Transaction;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A forgotten replica has emptied a list, to which the cluster has added an element. The model
/// does not know which elements the reissue removes.
class ReissuesTest {

    private static final ReplicaId FORGOTTEN = new ReplicaId("x", 1);
    private static final ReplicaId SUCCESSOR = new ReplicaId("x", 2);
    private static final List<Bytes> POPPED = List.of(Bytes.of("popped"));
    private static final List<Bytes> PUSHED = List.of(Bytes.of("pushed"));

    private final Commits commits = new Commits();
    private final Place list = new Place(new Location(Bytes.of("0"), Bytes.of("jobs")));
    private final Commit reissue;

    ReissuesTest() {
        var hub = new ReplicaId("a", 1);
        var first = change(new Dot(hub, 1), new Lists.Difference(POPPED, List.of(), true));
        var second = change(new Dot(hub, 2), new Lists.Difference(PUSHED, List.of(), true), first);
        var original =
                change(
                        new Dot(FORGOTTEN, 1),
                        new Lists.Difference(List.of(), POPPED, false),
                        first);
        list.add(Expiry.TYPE, original.update(new Expiry.Operation.Reset(), null));
        reissue =
                change(new Dot(SUCCESSOR, 1), new Lists.Difference(List.of(), null, false), second);
        reissue.original = original;
        original.issues.add(reissue);
    }

    private Commit change(Dot dot, Lists.Difference difference, Commit... after) {
        var seen = new BitSet();
        List.of(after).forEach(it -> seen.or(it.past));
        var commit = commits.imagined(dot, HybridTime.ofMillis(1), seen);
        list.add(Sequence.TYPE, commit.update(difference, null));
        return commit;
    }

    private void judge() {
        new Reissues(commits)
                .judge(
                        reissue,
                        new Transaction.Reissued(
                                FORGOTTEN, 1, reissue.time, List.of(), Optional.empty()));
    }

    @Test
    void restOfTheListHasTheSameLife() {
        assertThatCode(this::judge).doesNotThrowAnyException();
    }

    @Test
    void anotherLifeIsNoticed() {
        list.add(Expiry.TYPE, reissue.update(new Expiry.Operation.ExpireAt(9), null));

        assertThatThrownBy(this::judge)
                .isInstanceOf(Mismatch.class)
                .hasMessageContaining("a life until 9");
    }

    @Test
    void removalOfTheWholeListIsNoticed() {
        list.add(Sequence.TYPE, reissue.update(new Sequence.Operation.Reset(), null));

        assertThatThrownBy(this::judge).isInstanceOf(Mismatch.class);
    }
}
