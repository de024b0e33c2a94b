package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.stream.StreamReaders;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamReadersTest {

    private static final Bytes BUCKET = Bytes.of("0");
    private static final Bytes KEY = Bytes.of("log");
    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 1);

    private EntryStream stream = EntryStream.EMPTY;
    private StreamReaders readers = new StreamReaders(10);

    /// Adds an entry at a replica that has seen nothing of the other one.
    private void add(ReplicaId at, long counter, long millis) {
        var dot = new Dot(at, counter);
        var seen = VectorClock.EMPTY.with(at, counter - 1);
        var effect =
                ((Prepared.Effect<StreamEffect>)
                                EntryStream.EMPTY.prepare(
                                        new StreamOperation.Add(new StreamId(millis, 0), List.of()),
                                        at))
                        .effect();
        stream = stream.apply(effect, new Stamp(dot, dot, seen, new HybridTime(millis)));
    }

    private List<Long> read(String reader, long last, int most) {
        var before = readers.read(reader, BUCKET, KEY, new StreamId(last, 0), stream, List::of);
        var answer = stream.unread(before, most);
        if (!answer.isEmpty()) {
            readers.answered(reader, BUCKET, KEY, before, answer);
        }
        return answer.stream().map(entry -> entry.id().millis()).toList();
    }

    @Test
    void aRememberedReaderGetsALateEntryOnce() {
        add(A, 1, 3);
        assertThat(read("ann", 0, 9)).containsExactly(3L);
        add(B, 1, 2);
        assertThat(read("ann", 3, 9)).containsExactly(2L);
        assertThat(read("ann", 2, 9)).isEmpty();
        add(A, 2, 4);
        assertThat(read("ann", 2, 9)).containsExactly(4L);
        assertThat(read("ann", 4, 9)).isEmpty();
    }

    @Test
    void aForgottenReaderMissesNoEntry() {
        add(A, 1, 3);
        add(B, 1, 2);
        assertThat(read("ann", 0, 9)).containsExactly(2L, 3L);
        readers = new StreamReaders(10);
        assertThat(read("ann", 3, 9)).containsExactly(2L);
        assertThat(read("ann", 2, 9)).isEmpty();
    }

    @Test
    void smallReadsReachTheEnd() {
        for (var i = 1; i <= 5; i++) {
            add(A, i, 2 * i);
            add(B, i, 2 * i + 1);
        }
        var last = 0L;
        for (var id = 2L; id <= 11; id++) {
            assertThat(read("ann", last, 1)).containsExactly(id);
            last = id;
        }
        assertThat(read("ann", last, 1)).isEmpty();
    }

    /// As in Redis, an entry with a reused id does not count as new.
    @Test
    void readersOfADeletedStreamContinueAfterTheirLastId() {
        add(A, 1, 5);
        assertThat(read("ann", 0, 9)).containsExactly(5L);
        var dot = new Dot(A, 2);
        stream =
                stream.apply(
                        new StreamEffect.Reset(),
                        new Stamp(dot, dot, stream.everything(), HybridTime.ZERO));
        assertThat(stream).isEqualTo(EntryStream.EMPTY);
        add(A, 3, 1);
        add(A, 4, 6);
        assertThat(read("ann", 5, 9)).containsExactly(6L);
    }
}
