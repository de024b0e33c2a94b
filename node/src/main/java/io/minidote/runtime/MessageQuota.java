package io.minidote.runtime;

import java.time.Duration;
import java.util.List;

/// The bytes of peers' messages that one turn may take: as many as the replica applies in a
/// twentieth to a tenth of a second.
///
/// Updates of clients wait meanwhile. No fixed number will do: a node is slowest just after its
/// start, when it has most to catch up on.
///
/// Only the thread that takes a turn uses it.
final class MessageQuota {
    static final long LEAST = 16 << 10;
    static final long MOST = 4 << 20;
    private static final long LONG_STEP_NANOS = Duration.ofMillis(100).toNanos();

    private long bytes = LEAST;

    long bytes() {
        return bytes;
    }

    /// Adapts the quota to the duration of a step. A long step with requests says nothing: it may
    /// have run a script.
    void stepped(List<Mailbox.Mail> mails, long nanos) {
        var taken = 0L;
        var hasRequests = false;
        for (var mail : mails) {
            taken += mail instanceof Mailbox.Mail.Message message ? message.bytes() : 0;
            hasRequests |= mail instanceof Mailbox.Mail.Request;
        }
        if (nanos < LONG_STEP_NANOS / 2) {
            bytes = Math.clamp(2 * taken + LEAST, bytes, MOST);
        } else if (nanos > LONG_STEP_NANOS && taken > 0 && !hasRequests) {
            bytes = Math.clamp(taken * LONG_STEP_NANOS / nanos, LEAST, bytes);
        }
    }
}
