package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.lanes.StreamLeaf;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The memory of a long stream with two writers, and the cost of removing parts of it.
class StreamCostTest {

    private static final List<ReplicaId> WRITERS =
            List.of(new ReplicaId("a", 1), new ReplicaId("b", 1));
    private static final int ENTRIES = 50_000;

    private VectorClock clock = VectorClock.EMPTY;
    private EntryStream stream = EntryStream.EMPTY;

    private void update(int writer, StreamOperation operation) {
        var self = WRITERS.get(writer);
        var effect = ((Prepared.Effect<StreamEffect>) stream.prepare(operation, self)).effect();
        var dot = new Dot(self, clock.get(self) + 1);
        stream = stream.apply(effect, new Stamp(dot, dot, clock, new HybridTime(1)));
        clock = clock.with(dot);
    }

    private void fill() {
        for (var i = 0; i < ENTRIES; i++) {
            var data = Bytes.of("v".repeat(58) + (100_000 + i));
            update(
                    i % 2,
                    new StreamOperation.Append(
                            i / 50,
                            List.of(Bytes.of("kind"), Bytes.of("click"), Bytes.of("data"), data)));
        }
    }

    private void trimTo(int length) {
        update(0, new StreamOperation.Trim(stream.upToAllBut(length).orElseThrow()));
    }

    @Test
    void entriesAreCompactAndATrimDoesNotReadThem() {
        fill();
        assertThat(stream.weight() / ENTRIES).isLessThan(90);
        trimTo(ENTRIES - 100);
        assertThat(EditCostTest.allocated(1, _ -> trimTo(ENTRIES / 2))).isLessThan(100_000);
        assertThat(stream.size()).isEqualTo(ENTRIES / 2);
        assertThat(stream.weight() / stream.size()).isLessThan(90);
    }

    @Test
    void deletingAConsumerReadsOnlyItsEntries() {
        fill();
        var group = Bytes.of("g");
        update(0, new StreamOperation.CreateGroup(group, StreamId.ZERO));
        for (var i = 0; i <= 100; i++) {
            update(0, new StreamOperation.Deliver(group, Bytes.of(i), i < 100 ? 1 : ENTRIES, true));
        }
        assertThat(
                        EditCostTest.allocated(
                                100,
                                i ->
                                        update(
                                                0,
                                                new StreamOperation.DeleteConsumer(
                                                        group, Bytes.of(i)))))
                .isLessThan(20_000);
        assertThat(stream.group(group).orElseThrow().pending().size()).isEqualTo(ENTRIES - 100);
    }

    /// A leaf is packed again when most of it is trimmed, at last with a single entry.
    @Test
    void longEntriesAreTrimmedByAnyNumber() {
        var words = List.of(Bytes.of("data"), Bytes.of("v".repeat(500)));
        for (var step = 1; step <= StreamLeaf.MOST; step++) {
            while (stream.size() < 100) {
                update(0, new StreamOperation.Append(1, words));
            }
            for (var length = 100 - step; length > 0; length -= step) {
                trimTo(length);
                assertThat(stream.size()).isEqualTo(length);
            }
        }
    }
}
