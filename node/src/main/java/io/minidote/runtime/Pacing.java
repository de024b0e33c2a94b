package io.minidote.runtime;

import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Input;
import io.minidote.turn.Mail;
import java.time.Duration;
import java.util.List;

/// Decides how long messages between busy replicas may wait for further ones.
///
/// Each message costs both nodes system calls and a wake-up, and the receiver a turn with a sync.
/// So while many clients write here and peers write too, the transactions of a few turns leave
/// together, and messages of peers join the next turn of clients.
///
/// If all peers are distant, the updates of a steady stream are collected for an eighth of the
/// round trip. The sender does that. The receiver does it only for updates that come one by one;
/// others at most join the next turn of its own steady clients.
///
/// The replies of a primary need only one follower. So the updates of a steady stream are collected
/// for all other peers, which saves most of their syncs. Otherwise nothing waits.
///
/// Times are those of [System#nanoTime].
final class Pacing {
    /// Each decision rests on the turns of this time.
    private static final long PERIOD_NANOS = Duration.ofMillis(50).toNanos();

    private static final long LONGEST_PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    /// Number of turns of clients whose transactions leave together.
    private static final int TURNS_TOGETHER = 8;

    /// With fewer requests in a turn, a client may wait for each update to arrive at a peer. A
    /// pipeline counts once.
    private static final int MANY_REQUESTS = 4;

    /// From this round trip on, the wait for a shared turn adds little to the way of an update.
    private static final long DISTANT_NANOS = Duration.ofMillis(20).toNanos();

    private static final long LONGEST_SHARE_NANOS = Duration.ofMillis(10).toNanos();

    private static final long PAUSE_OF_PRIMARY_NANOS = Duration.ofMillis(10).toNanos();

    private volatile long clientsExpectedUntil;

    /// Until then a few updates of peers need no turn of their own.
    private volatile long sharedUntil;

    // Only the thread that takes a turn uses the rest.

    /// The pause that the load of a busy replica asks for.
    private long pauseNanos;

    /// Until then messages don't wait for clients, because clients wait for messages: for strong
    /// keys, copies, rights, a barrier or a drain.
    private long urgentUntil;

    /// The wait for a shared turn that the distance of the peers allows.
    private long shareNanos;

    /// Whether such a wait would have covered several turns of clients in the latest period.
    private boolean hasSteadyClients;

    /// The same for the pause of a primary.
    private boolean hasFrequentClients;

    /// Whether the updates of peers wait here.
    private boolean sharesTurns;

    private long decidedAt;
    private long nanosInTurns;
    private int turnsOfClients;
    private int requests;
    private int transactionsOfPeers;

    /// The number of messages that these have come in.
    private int pushesOfPeers;

    Pacing(long now) {
        decidedAt = now;
        clientsExpectedUntil = now;
        urgentUntil = now;
        sharedUntil = now;
    }

    /// @param roundTrip that of the nearest peer
    void notePeers(Duration roundTrip) {
        var nanos = roundTrip.toNanos();
        shareNanos = nanos < DISTANT_NANOS ? 0 : Math.min(nanos / 8, LONGEST_SHARE_NANOS);
    }

    /// Whether messages may be left in the mailbox, so that the loop must not rest.
    boolean defersMessages(long now) {
        return sharesTurns || expectsClients(now);
    }

    /// Whether messages of peers should wait for the next turn of clients. For any thread.
    boolean expectsClients(long now) {
        return now - clientsExpectedUntil < 0;
    }

    /// Whether the mailbox has something that needs a turn. While clients are expected, messages of
    /// peers don't: a turn of their own would cost a sync, and delay the replies of the turn
    /// before. For any thread.
    boolean isUrgent(Mailbox mailbox, long now) {
        if (expectsClients(now)) {
            return mailbox.hasMoreThanMessages();
        }
        return now - sharedUntil < 0 ? mailbox.hasMoreThanFewUpdates() : mailbox.isUrgent();
    }

    /// Whether own transactions are collected for distant peers.
    boolean collectsUpdates() {
        return hasSteadyClients;
    }

    /// The pause between two pushes of own transactions to the peers, for a turn with this mail.
    long pauseNanos(long now, List<Mail> mails) {
        return collectsUpdates() && now - urgentUntil >= 0 && !isAwaited(mails)
                ? Math.max(pauseNanos, shareNanos)
                : pauseNanos;
    }

    /// The same at a primary, for the peers whose copies no reply needs.
    long pauseOfPrimaryNanos(long now, List<Mail> mails) {
        return hasFrequentClients && now - urgentUntil >= 0 && !isAwaited(mails)
                ? PAUSE_OF_PRIMARY_NANOS
                : 0;
    }

    /// A client waits for messages, so the next ones must not wait for clients.
    void hurry(long now) {
        urgentUntil = now + LONGEST_PAUSE_NANOS;
    }

    /// Counts a turn.
    void count(long began, long ended, List<Mail> mails) {
        if (isAwaited(mails)) {
            hurry(ended);
        }
        var before = requests;
        for (var mail : mails) {
            if (mail instanceof Mail.Request) {
                requests++;
            } else if (mail instanceof Mail.Message message) {
                var transactions = transactions(message.input().envelope().message());
                transactionsOfPeers += transactions;
                pushesOfPeers += Math.min(1, transactions);
            }
        }
        if (requests > before) {
            turnsOfClients++;
            clientsExpectedUntil = ended - urgentUntil < 0 ? ended : ended + pauseNanos;
        }
        nanosInTurns += ended - began;
        if (ended - decidedAt >= PERIOD_NANOS) {
            decide(ended);
        }
        sharedUntil = sharesTurns && ended - urgentUntil >= 0 ? began + shareNanos : began;
    }

    private static boolean isAwaited(List<Mail> mails) {
        for (var mail : mails) {
            if (isAwaited(mail)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isAwaited(Mail mail) {
        return switch (mail) {
            case Mail.Request request ->
                    request.input() instanceof Input.Strong
                            || request.input() instanceof Input.Drain;
            case Mail.Message message -> isAwaited(message.input().envelope().message());
            case Mail.Event event -> event.input() instanceof Input.ClientsHeld;
        };
    }

    private static boolean isAwaited(PeerMessage message) {
        return message instanceof PeerMessage.Strong
                || message instanceof PeerMessage.AskForReport
                || message instanceof PeerMessage.AskForRights
                || message instanceof PeerMessage.AskForSlice
                || message instanceof PeerMessage.AskForClock
                || message instanceof PeerMessage.ShownClock;
    }

    private static int transactions(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Updates updates -> updates.frames().size();
            case PeerMessage.Brief brief -> brief.frames().size();
            default -> 0;
        };
    }

    private void decide(long now) {
        var period = now - decidedAt;
        pauseNanos =
                isBusy(period)
                        ? Math.min(TURNS_TOGETHER * period / turnsOfClients, LONGEST_PAUSE_NANOS)
                        : 0;
        hasSteadyClients = isSteady(turnsOfClients, period);
        hasFrequentClients = turnsOfClients * PAUSE_OF_PRIMARY_NANOS >= 2 * period;
        var comeOneByOne = 2 * pushesOfPeers > transactionsOfPeers;
        sharesTurns = isSteady(transactionsOfPeers, period) && (comeOneByOne || hasSteadyClients);
        decidedAt = now;
        nanosInTurns = 0;
        turnsOfClients = 0;
        requests = 0;
        transactionsOfPeers = 0;
        pushesOfPeers = 0;
    }

    private boolean isSteady(int events, long period) {
        return events * shareNanos >= 2 * period;
    }

    private boolean isBusy(long period) {
        return turnsOfClients > 0
                && nanosInTurns >= period / 4
                && requests >= MANY_REQUESTS * turnsOfClients
                && 2 * transactionsOfPeers >= turnsOfClients;
    }
}
