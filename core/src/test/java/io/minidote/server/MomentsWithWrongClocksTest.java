package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.StringValue;
import io.minidote.execution.PointInTimeReplay;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Location;
import io.minidote.state.LogTimes;
import io.minidote.state.PointInTime;
import io.minidote.state.SavedState;
import io.minidote.state.Scope;
import io.minidote.state.TimeMark;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A moment has the data that a replica showed then, whatever the timestamps say.
class MomentsWithWrongClocksTest {

    private static final Bytes BUCKET = Bytes.of("b");
    private static final Location BALANCE = new Location(BUCKET, Bytes.of("balance"));
    private static final Location SESSION = new Location(BUCKET, Bytes.of("session"));

    private record Shown(Machine at, Instant time, View view) {}

    private final Cluster cluster = Cluster.running("a", "b", "c");
    private final Machine a = cluster.machine("a");
    private final Machine c = cluster.machine("c");
    private final List<Shown> shown = new ArrayList<>();

    /// The state before the log of each replica.
    private final Map<String, SavedState> first = new TreeMap<>();

    MomentsWithWrongClocksTest() {
        cluster.machines.forEach((name, at) -> first.put(name, at.saved));
    }

    private static Change<?, ?, ?> set(Location key, String value) {
        return new Change<>(key.string(), new StringValue.Operation.Assign(Bytes.of(value)));
    }

    /// Remembers the view of each replica after each second.
    private void pass(int seconds) {
        for (var i = 1; i <= 5 * seconds; i++) {
            cluster.pass(200);
            if (i % 5 == 0) {
                cluster.machines
                        .values()
                        .forEach(at -> shown.add(new Shown(at, cluster.now, at.view)));
            }
        }
        cluster.pass(300);
    }

    private View read(Machine at, PointInTime then, LogTimes times) {
        var from = then.follows(at.saved, times) ? at.saved : first.get(at.id.name());
        var replay = new PointInTimeReplay(from, then, Scope.ALL, times);
        at.log.stream().skip(from.appends() - at.logFrom).forEach(replay::accept);
        return replay.view();
    }

    private void writeBesideAWrongClock(Duration error, boolean restarts) {
        var due = new Expiry.Operation.ExpireAt(cluster.now.plusSeconds(25).toEpochMilli());
        a.update(set(BALANCE, "100"), set(SESSION, "on"), new Change<>(SESSION.expiry(), due));
        pass(1);
        cluster.isolate("c");
        c.ahead = error;
        c.restart();
        pass(1);
        c.update(set(new Location(BUCKET, Bytes.of("other")), "of c"));
        pass(1);
        c.step(new Input.Capture());
        c.ahead = Duration.ZERO;
        if (restarts) {
            c.restart();
        }
        pass(2);
        cluster.heal("c");
        pass(2);
        a.update(set(BALANCE, "250"));
        pass(1);
    }

    @ParameterizedTest
    @CsvSource({"P1D,false", "P1D,true", "-P1D,false", "-P1D,true", "PT30S,false", "PT0S,false"})
    void eachMomentHasItsView(Duration error, boolean restarts) {
        writeBesideAWrongClock(error, restarts);
        cluster.machines.values().forEach(at -> at.step(new Input.Capture()));
        pass(1);
        a.update(set(BALANCE, "0"));
        pass(1);
        cluster.machines.values().forEach(Machine::restart);
        for (var each : shown) {
            var times = LogTimes.of(each.at().marks);
            var clock = each.view().clock();
            for (var then : List.of(new PointInTime.At(each.time()), new PointInTime.Had(clock))) {
                var again = read(each.at(), then, times);
                assertThat(again.clock()).as("%s at %s", then, each.at().id).isEqualTo(clock);
                assertThat(again.read(SESSION.string()).exists())
                        .as("%s at %s", then, each.at().id)
                        .isTrue();
            }
        }
        var last = shown.stream().filter(each -> each.at() == a).toList().reversed().get(1);
        assertThat(new PointInTime.At(last.time()).follows(a.saved, LogTimes.of(a.marks)))
                .as("the snapshot serves later moments")
                .isTrue();
    }

    @Test
    void logOfAnEarlierReleaseIsReadBeyondATimestampFromTheFuture() {
        writeBesideAWrongClock(Duration.ofDays(1), false);
        var moment = new PointInTime.At(cluster.now);
        pass(1);
        a.update(set(BALANCE, "0"));
        pass(1);
        a.marks.clear();
        a.restart();
        assertThat(read(a, moment, LogTimes.of(a.marks)).read(BALANCE.string()).value())
                .isEqualTo(Bytes.of("250"));
    }

    @Test
    void mergedStateCountsFromItsArrival() {
        cluster.isolate("c");
        a.update(set(BALANCE, "100"));
        pass(1);
        a.prune();
        cluster.machine("b").prune();
        pass(2);
        var before = cluster.now;
        cluster.heal("c");
        cluster.settle();
        assertThat(c.saved.view().read(BALANCE.string()).exists()).isTrue();
        assertThat(LogTimes.of(c.marks).shownAt(c.saved)).isBetween(before, cluster.now);
    }

    @Test
    void rightClocksNeedNoMarks() {
        cluster.machines.values().forEach(at -> at.marks.clear());
        for (var i = 0; i < 50; i++) {
            (i % 2 == 0 ? a : c).update(set(BALANCE, "v" + i));
            cluster.pass(100);
        }
        assertThat(cluster.machines.values())
                .allSatisfy(at -> assertThat(at.marks).noneMatch(TimeMark::hasFrames));
    }
}
