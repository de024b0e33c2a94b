package io.minidote.doors.redis.export;

import io.minidote.doors.redis.types.Output;
import java.util.concurrent.atomic.AtomicInteger;

/// Finds out whether a follower knows a command. It gets a transaction with that command, and its
/// acknowledgements tell whether it has run the transaction.
final class Probe {

    /// The offsets that a server acknowledges within the transaction, and after it.
    private volatile long within = -1;

    private volatile long after = -1;

    private final AtomicInteger repliesWithin = new AtomicInteger();
    private volatile boolean repliedAfter;

    /// Returns the offset whose acknowledgement ends the probe.
    ///
    /// @param command takes one key
    long send(String command, Output out) {
        out.command("PING");
        within = out.count();
        out.command("MULTI");
        out.command(command, "");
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
    boolean isRefused() {
        return repliedAfter && repliesWithin.get() < 2;
    }
}
