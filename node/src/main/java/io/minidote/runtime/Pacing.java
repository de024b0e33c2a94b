package io.minidote.runtime;

import io.minidote.broadcast.PeerMessage;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;

/// Decides how long messages between busy replicas may wait for further ones.
///
/// Each message costs both nodes system calls and a wake-up, and the receiver a turn with a sync.
/// So while many clients write here and peers write too, the messages of a few turns leave
/// together, and messages of peers join the next turn of clients. Otherwise nothing waits: a node
/// with time to spare would only show updates later.
///
/// Times are those of [System#nanoTime].
final class Pacing {
    /// Each decision rests on the turns of this time.
    private static final long PERIOD_NANOS = Duration.ofMillis(50).toNanos();

    private static final long LONGEST_PAUSE_NANOS = Duration.ofMillis(10).toNanos();

    /// Number of turns of clients whose messages leave together.
    private static final int TURNS_TOGETHER = 8;

    /// With fewer requests in a turn, a client may wait for each update to arrive at a peer. A
    /// pipeline counts once.
    private static final int MANY_REQUESTS = 4;

    private final LongConsumer link;
    private final Gathering gathering;

    private volatile long clientsExpectedUntil;

    // Only the thread that takes a turn uses the rest.

    private long pauseNanos;
    private long decidedAt;
    private long nanosInTurns;
    private int turnsOfClients;
    private int requests;
    private int mostRequests;
    private int messagesWithUpdates;

    /// @param link is told the pause between two sends to a peer
    /// @param gathering is told the most requests in a turn while the replica is busy
    Pacing(long now, LongConsumer link, Gathering gathering) {
        this.gathering = gathering;
        this.link = link;
        decidedAt = now;
        clientsExpectedUntil = now;
    }

    /// Whether messages of peers should wait for the next turn of clients. For any thread.
    boolean expectsClients(long now) {
        return now - clientsExpectedUntil < 0;
    }

    /// Counts a turn.
    void count(long began, long ended, List<Mailbox.Mail> mails) {
        var before = requests;
        for (var mail : mails) {
            if (mail instanceof Mailbox.Mail.Request) {
                requests++;
            } else if (mail instanceof Mailbox.Mail.Message message
                    && hasUpdates(message.input().envelope().message())) {
                messagesWithUpdates++;
            }
        }
        if (requests > before) {
            turnsOfClients++;
            mostRequests = Math.max(mostRequests, requests - before);
            clientsExpectedUntil = ended + pauseNanos;
        }
        nanosInTurns += ended - began;
        if (ended - decidedAt >= PERIOD_NANOS) {
            decide(ended);
        }
    }

    private static boolean hasUpdates(PeerMessage message) {
        return message instanceof PeerMessage.Updates || message instanceof PeerMessage.Brief;
    }

    private void decide(long now) {
        var period = now - decidedAt;
        pauseNanos =
                isBusy(period)
                        ? Math.min(TURNS_TOGETHER * period / turnsOfClients, LONGEST_PAUSE_NANOS)
                        : 0;
        link.accept(pauseNanos);
        gathering.decide(now, pauseNanos > 0 ? mostRequests : 0);
        decidedAt = now;
        nanosInTurns = 0;
        turnsOfClients = 0;
        requests = 0;
        mostRequests = 0;
        messagesWithUpdates = 0;
    }

    private boolean isBusy(long period) {
        return turnsOfClients > 0
                && nanosInTurns >= period / 4
                && requests >= MANY_REQUESTS * turnsOfClients
                && 2 * messagesWithUpdates >= turnsOfClients;
    }
}
