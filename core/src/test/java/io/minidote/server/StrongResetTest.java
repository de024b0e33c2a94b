package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.ScoredSet;
import io.minidote.replica.Change;
import io.minidote.state.Location;
import io.minidote.store.Layout;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The removal of a strong key whose reset has no memory to name its elements.
@Tag("slow")
class StrongResetTest extends StrongScenario {
    private static final int MEMBERS = 52_000;
    private static final Key<ScoredSet, ScoredSet.Operation, ScoredSet.Effect> SCORES =
            new Key<>(BUCKET, Bytes.of("s:large"), ScoredSet.TYPE);

    StrongResetTest() {
        super(withoutRoom());
    }

    private static Cluster withoutRoom() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.layout = Layout.TINY.within(_ -> false);
        cluster.machine("a").restart();
        cluster.settle();
        return cluster;
    }

    private String run(List<Change<?, ?, ?>> changes) {
        var answer = update(a, Change.all(changes));
        pass(200);
        return answer.get();
    }

    private void increment(int members, String suffix) {
        for (var from = 0; from < members; from += 2_000) {
            var _ =
                    run(
                            IntStream.range(from, from + 2_000)
                                    .<Change<?, ?, ?>>mapToObj(i ->
                                            new Change<>(
                                                    SCORES,
                                                    new ScoredSet.Operation.Increase(
                                                            Bytes.of(i + suffix), 1)))
                                    .toList());
        }
    }

    @Test
    void anExpiredOneGoesInPortions() {
        increment(10_000, "m".repeat(300));
        var until = new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + 500);
        var _ = run(List.of(new Change<>(Location.of(SCORES).expiry(), until)));
        pass(1_000);
        var longest = 0;
        for (var step = 0; step < 300; step++) {
            cluster.pass(100);
            if (!proposed.isEmpty()) {
                longest = Math.max(longest, proposed.element().entry().length());
                var _ = commit(proposed.remove());
            }
            assertThat(b.view.read(SCORES).size()).isZero();
        }

        assertThat(longest).isBetween(100_000, 2 << 20);
        assertThat(b.view.objects().weight()).isLessThan(100_000);
        assertThat(status(a).expiredKeys()).isOne();
    }

    @Test
    void itIsRefusedAndChangesNothing() {
        increment(MEMBERS, "m".repeat(170));

        assertThat(run(List.of(new Change<>(SCORES, new ScoredSet.Operation.Reset()))))
                .isEqualTo("Refused");
        assertThat(
                        run(
                                List.of(
                                        new Change<>(
                                                new Key<>(BUCKET, SCORES.key(), Deletions.TYPE),
                                                Deletions.Operation.DELETE))))
                .isEqualTo("Refused");
        assertThat(b.view.read(SCORES).size()).isEqualTo(MEMBERS);
    }
}
