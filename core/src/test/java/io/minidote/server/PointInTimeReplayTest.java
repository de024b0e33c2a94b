package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.execution.PointInTimeReplay;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.LogTimes;
import io.minidote.state.PointInTime;
import io.minidote.state.SavedState;
import io.minidote.state.Scope;
import io.minidote.state.View;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Earlier moments, from a complete log. The simulator checks the values under all faults of
/// replicas and disks.
@InEachLayout
class PointInTimeReplayTest {

    private static final Bytes BUCKET = Bytes.of("b");

    private static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SET =
            new Key<>(BUCKET, Bytes.of("set"), AddWinsSet.TYPE);

    private static final Key<
                    ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            COUNTER = new Key<>(BUCKET, Bytes.of("counter"), ResettableCounter.TYPE);

    private Cluster cluster;
    private Machine a;
    private Machine b;

    @BeforeEach
    void run() {
        cluster = Cluster.running("a", "b");
        a = cluster.machine("a");
        b = cluster.machine("b");
    }

    private static Change<?, ?, ?> add(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Add(List.of(Bytes.of(element))));
    }

    private static Change<?, ?, ?> remove(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Remove(List.of(Bytes.of(element))));
    }

    private static Change<?, ?, ?> increment(long n) {
        return new Change<>(COUNTER, new ResettableCounter.Operation.Increment(n));
    }

    private static PointInTimeReplay retrace(
            Machine at, SavedState from, PointInTime then, Scope scope) {
        var retracing = new PointInTimeReplay(from, then, scope, LogTimes.of(at.marks));
        for (var frame : at.log.subList((int) from.appends(), at.log.size())) {
            assertThat(retracing.accept(frame)).isInstanceOf(Decoded.Value.class);
        }
        return retracing;
    }

    private static PointInTimeReplay retrace(Machine at, PointInTime then) {
        return retrace(at, SavedState.NOTHING, then, Scope.ALL);
    }

    private static Object elements(View view) {
        return view.read(SET).value().stream().map(Bytes::text).toList();
    }

    @Test
    void aClockShowsWhatItCoversAndNothingThatWasConcurrent() {
        a.update(add("first"));
        cluster.settle();
        a.update(add("of a"));
        b.update(add("of b"), remove("first"));
        var atB = b.view.clock();
        cluster.settle();
        a.update(add("last"));

        var view = retrace(a, new PointInTime.Had(atB)).view();
        assertThat(elements(view)).isEqualTo(List.of("of b"));
        assertThat(view.clock()).isEqualTo(atB);
    }

    @Test
    void aSavedStateOfBeforeSavesTheWay() {
        a.update(add("first"), increment(1));
        a.step(new Input.Capture());
        var saved = a.saved;
        a.update(remove("first"), increment(2));
        var clock = a.view.clock();
        a.update(add("last"), increment(4));

        var then = new PointInTime.Had(clock);
        assertThat(then.follows(saved, LogTimes.NONE)).isTrue();
        var view = retrace(a, saved, then, Scope.ALL).view();
        assertThat(elements(view)).isEqualTo(List.of());
        assertThat(view.read(COUNTER).value()).isEqualTo(3L);
        assertThat(new PointInTime.Had(VectorClock.EMPTY).follows(saved, LogTimes.NONE)).isFalse();
    }

    @Test
    void ofOtherKeysNothingIsKept() {
        a.update(add("first"), increment(1));
        var then = new PointInTime.Had(a.view.clock());
        var view = retrace(a, SavedState.NOTHING, then, Scope.of(List.of(SET.key()))).view();
        assertThat(elements(view)).isEqualTo(List.of("first"));
        assertThat(view.read(COUNTER).value()).isEqualTo(0L);
    }

    @Test
    void aTimeShowsWhatHadHappenedHereByThen() {
        a.update(add("first"));
        var time = cluster.now;
        cluster.tickAll(1);
        a.update(add("last"));
        assertThat(elements(retrace(a, new PointInTime.At(time)).view()))
                .isEqualTo(List.of("first"));
        assertThat(elements(retrace(a, new PointInTime.At(cluster.now)).view()))
                .isEqualTo(List.of("first", "last"));
        assertThat(retrace(a, new PointInTime.At(time.minusSeconds(3_600))).refusal().orElseThrow())
                .startsWith("there was no data at 20");
    }

    @Test
    void whatExpiredLaterWasThere() {
        var expiry = new Key<>(SET.bucket(), SET.key(), Expiry.TYPE);
        var due = cluster.now.toEpochMilli() + 1_000;
        a.update(add("first"), new Change<>(expiry, new Expiry.Operation.ExpireAt(due)));
        var clock = a.view.clock();
        var time = cluster.now;
        cluster.settle();
        assertThat(elements(a.view)).isEqualTo(List.of());

        assertThat(elements(retrace(a, new PointInTime.Had(clock)).view()))
                .isEqualTo(List.of("first"));
        assertThat(elements(retrace(a, new PointInTime.At(time.plusMillis(999))).view()))
                .isEqualTo(List.of("first"));
        assertThat(elements(retrace(a, new PointInTime.At(time.plusMillis(1_000))).view()))
                .isEqualTo(List.of());
    }

    @Test
    void aClockThatNoReplicaGaveOutIsRefused() {
        a.update(add("first"), increment(1));
        var before = a.view.clock();
        var middle = before.cutTo(a.id, before.get(a.id) - 1);
        assertThat(retrace(a, new PointInTime.Had(middle)).refusal().orElseThrow())
                .startsWith("the clock ends at a#")
                .contains("in the middle of the transaction from ");

        cluster.settle();
        b.update(add("second"));
        cluster.settle();
        var open = VectorClock.EMPTY.with(b.id, a.view.clock().get(b.id));
        assertThat(retrace(a, new PointInTime.Had(open)).refusal().orElseThrow())
                .contains("but not {a#")
                .endsWith("which that follows: no replica gave it out");
    }
}
