package io.minidote.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Key;
import io.minidote.crdt.ScoredSet;
import io.minidote.replica.Change;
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

    @Test
    void itIsRefusedAndChangesNothing() {
        for (var from = 0; from < MEMBERS; from += 2_000) {
            var _ =
                    run(
                            IntStream.range(from, from + 2_000)
                                    .<Change<?, ?, ?>>mapToObj(i ->
                                            new Change<>(
                                                    SCORES,
                                                    new ScoredSet.Operation.Increase(
                                                            Bytes.of(i), 1)))
                                    .toList());
        }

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
