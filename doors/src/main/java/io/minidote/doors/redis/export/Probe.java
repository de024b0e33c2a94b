package io.minidote.doors.redis.export;

import io.minidote.doors.redis.types.Output;
import java.util.ArrayList;
import java.util.List;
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
    /// @param command its name and its arguments after the key, with spaces between them
    long send(String command, Output out) {
        out.command("PING");
        within = out.count();
        out.command("MULTI");
        var words = new ArrayList<>(List.of(command.split(" ")));
        words.add(1, "");
        out.command(words.toArray());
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
