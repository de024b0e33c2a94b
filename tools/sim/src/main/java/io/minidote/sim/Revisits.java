package io.minidote.sim;

import io.minidote.clock.ReplicaId;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.WrongClocksLeaveNoTrace;
import io.minidote.sim.options.Feature;
import io.minidote.sim.tally.Count;
import io.minidote.sim.time.DriftingClock;
import io.minidote.state.LogTimes;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import io.minidote.state.TimeMark;
import io.minidote.state.View;
import io.minidote.storage.Disk;
import io.minidote.storage.DiskFull;
import io.minidote.storage.OperationLog;
import io.minidote.storage.Snapshots;
import io.minidote.storage.TimeMarks;
import io.minidote.storage.TimeTravel;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// Remembers some views that a replica has published, and checks that reads of these moments give
/// the same. Only runs with a [WrongClock] keep the time marks of the log.
final class Revisits {

    /// Number of views of which one is remembered.
    private static final int REMEMBER_EVERY = 9;

    private static final int REMEMBERED = 3;

    private final Run run;
    private final ReplicaId self;
    private final OperationLog log;
    private final Snapshots snapshots;
    private final Deque<View> remembered = new ArrayDeque<>();
    private final Optional<TimeMarks> marks;
    private long publications;

    Revisits(Run run, ReplicaId self, Disk disk, OperationLog log, Snapshots snapshots)
            throws IOException {
        this.run = run;
        this.self = self;
        this.log = log;
        this.snapshots = snapshots;
        marks =
                run.has(Feature.WRONG_CLOCKS) || run.has(Feature.SKEWED_CLUSTER_TIME)
                        ? Optional.of(TimeMarks.open(disk, log.appended()))
                        : Optional.empty();
    }

    void mark(TimeMark mark) throws IOException {
        try {
            if (marks.isPresent()) {
                marks.get().add(mark);
            }
        } catch (DiskFull _) {
            // The write is repeated after the next snapshot.
        }
    }

    void published(View view) {
        if (publications++ % REMEMBER_EVERY == 0) {
            remembered.add(view);
            if (remembered.size() > REMEMBERED) {
                remembered.remove();
            }
        }
    }

    /// Reads earlier moments, after a snapshot.
    void next(View latest) throws IOException {
        if (run.has(Feature.EARLIER_VIEWS)) {
            readRemembered();
        }
        if (marks.isPresent()) {
            readAround(latest, marks.get().times());
            try {
                marks.get().prune(log.replayableFrom());
            } catch (DiskFull _) {
                // The same.
            }
        }
    }

    /// Reads a moment before the run, and one after the latest view.
    private void readAround(View latest, LogTimes times) throws IOException {
        var margin = WrongClocksLeaveNoTrace.MARGIN;
        var now = DriftingClock.BEGINNING.plusNanos(run.agenda.micros() * 1_000);
        var before = read(new PointInTime.At(DriftingClock.BEGINNING.minus(margin), false), times);
        var after = read(new PointInTime.At(now.plus(margin), false), times);
        run.tell(new Event.MomentsRead(self, latest, before, after));
    }

    private TimeTravel.Found read(PointInTime then, LogTimes times) throws IOException {
        return TimeTravel.to(then, Scope.ALL, log, snapshots, times, _ -> true);
    }

    /// Reads a view again, by its clock and by the timestamp of its latest event.
    private void readRemembered() throws IOException {
        if (remembered.isEmpty()) {
            return;
        }
        var view = remembered.remove();
        remembered.add(view);
        if (revisit(view, new PointInTime.Had(view.clock()))
                instanceof TimeTravel.Found.Seen(var again)) {
            run.tally.add(Count.VIEW_REVISITED);
            if (!again.clock().isEmpty()) {
                revisit(view, new PointInTime.At(again.time().instant()));
            }
        } else {
            run.tally.add(Count.VIEW_TOO_EARLY);
        }
    }

    private TimeTravel.Found revisit(View view, PointInTime then) throws IOException {
        var found = read(then, LogTimes.NONE);
        run.tell(new Event.Revisited(self, view, then, found));
        return found;
    }
}
