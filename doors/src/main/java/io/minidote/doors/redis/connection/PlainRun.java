package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.access.Login;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import io.minidote.replica.Writing;
import org.jspecify.annotations.Nullable;

/// The plain updates that the writer applies in a row, from any connections of a door.
///
/// Without pipelines each batch has one update. The batches of a run share the check of their user
/// and the readings of the clock, which together cost a third of such an update. Only the writer's
/// thread uses it.
final class PlainRun {

    /// Identifies the run: see [io.minidote.replica.Batch#beginPlain].
    private @Nullable Object current;

    /// The latest user that has passed the check in this run.
    private @Nullable User checked;

    /// The end of the latest batch, or the begin of the run, by [System#nanoTime].
    private long since;

    /// Begins a batch.
    ///
    /// @param user had the right to its updates when they were read
    /// @return whether that user still has it
    @SuppressWarnings("ReferenceEquality") // another version of a user is another object
    boolean begin(Object run, Writing writing, Login login, User user) {
        if (run != current) {
            current = run;
            checked = null;
            since = System.nanoTime();
        }
        if (user != checked) {
            if (!login.isStill(user, UserData.of(writing))) {
                return false;
            }
            checked = user;
        }
        return true;
    }

    /// Ends a batch, and returns its duration in nanoseconds.
    long end() {
        var began = since;
        since = System.nanoTime();
        return since - began;
    }
}
