package io.minidote.sim;

import io.minidote.clock.ReplicaId;
import io.minidote.sim.checker.Event;
import io.minidote.state.LogTimes;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import io.minidote.state.View;
import io.minidote.storage.OperationLog;
import io.minidote.storage.Snapshots;
import io.minidote.storage.TimeTravel;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/// Remembers some views that a replica has published, and checks that reads of these moments give
/// the same.
final class Revisits {

    /// Number of views of which one is remembered.
    private static final int REMEMBER_EVERY = 9;

    private static final int REMEMBERED = 3;

    private final Run run;
    private final ReplicaId self;
    private final OperationLog log;
    private final Snapshots snapshots;
    private final Deque<View> remembered = new ArrayDeque<>();
    private long publications;

    Revisits(Run run, ReplicaId self, OperationLog log, Snapshots snapshots) {
        this.run = run;
        this.self = self;
        this.log = log;
        this.snapshots = snapshots;
    }

    void published(View view) {
        if (publications++ % REMEMBER_EVERY == 0) {
            remembered.add(view);
            if (remembered.size() > REMEMBERED) {
                remembered.remove();
            }
        }
    }

    /// Reads one of them again, by its clock and by its time.
    void next() throws IOException {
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
        var found = TimeTravel.to(then, Scope.ALL, log, snapshots, LogTimes.NONE, _ -> true);
        run.tell(new Event.Revisited(self, view, then, found));
        return found;
    }
}
