package io.minidote.doors.redis.export;

import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.script.FunctionLibraries;
import io.minidote.doors.redis.types.RdbOutput.Dialect;
import io.minidote.state.View;

/// Chooses the file for a follower that may be older than Redis 7.0.
///
/// Redis 6.2 and 7 greet alike, and delete their data before they read a file. So both get a file
/// that 6.2 reads, and then a [Probe] with a command that only 7 knows.
final class FollowerVersion {

    static final String COMMAND_OF_7 = "EXPIRETIME";

    private volatile boolean isRecent;
    private volatile boolean hasHistory;

    /// The follower has sent an option that Redis 6.2 lacks.
    void noteRecent() {
        isRecent = true;
    }

    /// @param named whether its PSYNC has named a replication id
    void noteHistory(boolean named) {
        hasHistory = named;
    }

    /// Functions are in the first file, so that Redis 7 is never online without them. Redis 6.2
    /// fails to read it, and asks again without a replication id.
    Dialect dialect(View view) {
        return isRecent
                        || (hasHistory
                                && !FunctionLibraries.all(ReadContext.atTimeOf(view)).isEmpty())
                ? Dialect.FOLLOWER
                : Dialect.OLDEST;
    }
}
