package io.minidote.doors.redis.export;

import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.script.FunctionLibraries;
import io.minidote.doors.redis.types.Output;
import io.minidote.doors.redis.types.RdbOutput.Dialect;
import io.minidote.state.View;
import java.util.concurrent.atomic.AtomicInteger;

/// Finds out whether a follower is older than Redis 7.0.
///
/// Redis 6.2 and 7 greet alike, and delete their data before they read a file. So both get a file
/// that 6.2 reads, and then a transaction that only 7 runs. Their acknowledgements tell them apart.
final class FollowerVersion {

    private volatile boolean isRecent;
    private volatile boolean hasHistory;

    /// The offsets that a server acknowledges within the probe, and after it.
    private volatile long within = -1;

    private volatile long after = -1;

    private final AtomicInteger repliesWithin = new AtomicInteger();
    private volatile boolean repliedAfter;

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
                                && !FunctionLibraries.all(
                                                ReadContext.of(view, view.time()::instant))
                                        .isEmpty())
                ? Dialect.FOLLOWER
                : Dialect.OLDEST;
    }

    /// Returns the offset whose acknowledgement ends the probe.
    long probe(Output out) {
        out.command("PING");
        within = out.count();
        out.command("MULTI");
        out.command("EXPIRETIME", "");
        // A periodic acknowledgement may have this offset too, but only one.
        out.command("REPLCONF", "GETACK", "*");
        out.command("REPLCONF", "GETACK", "*");
        out.command("EXEC");
        after = out.count();
        out.command("REPLCONF", "GETACK", "*");
        out.flush();
        return after;
    }

    void acknowledge(long offset) {
        if (offset == within) {
            repliesWithin.incrementAndGet();
        } else if (offset == after) {
            repliedAfter = true;
        }
    }

    /// False for a tool that ignores GETACK.
    boolean isOld() {
        return repliedAfter && repliesWithin.get() < 2;
    }
}
