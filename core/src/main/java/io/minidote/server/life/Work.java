package io.minidote.server.life;

import static io.minidote.server.life.Obstacle.CATCHING_UP;
import static io.minidote.server.life.Obstacle.COPY;
import static io.minidote.server.life.Obstacle.ENDED;
import static io.minidote.server.life.Obstacle.ENDED_BY_LEAVE;
import static io.minidote.server.life.Obstacle.EXPELLED;
import static io.minidote.server.life.Obstacle.LEAVE_ANNOUNCED;
import static io.minidote.server.life.Obstacle.LEAVING;
import static io.minidote.server.life.Obstacle.LOG_ENDED;
import static io.minidote.server.life.Obstacle.NAME_IN_USE;
import static io.minidote.server.life.Obstacle.NOT_JOINED;
import static io.minidote.server.life.Obstacle.NOT_REMAINING;
import static io.minidote.server.life.Obstacle.REISSUING;
import static io.minidote.server.life.Obstacle.STARTING;
import static io.minidote.server.life.Obstacle.STOPPING;
import static io.minidote.server.life.Obstacle.TROUBLED;
import static io.minidote.server.life.Obstacle.UNCHECKED;

import java.util.Arrays;

/// The kinds of work that depend on a replica's [Life], each with the obstacles that forbid it. A
/// row that names another row has all obstacles of that one, too.
///
/// A new condition is a constant of [Obstacle], and an entry in the rows that it forbids. The rows
/// differ for these reasons:
///
/// - A replica that checks its identity serves reads and holds updates, because reads use no dot.
///   If another node is heard under its name, it refuses both. The first tick of a start may evict
///   keys, so the check begins before it.
/// - A successor that reissues archived writes issues transactions, and takes no request of a
///   client.
/// - The catch-up after a start shuts the doors. After a freeze they stay open and hold their
///   clients, which have connections already.
/// - A leaving replica serves reads and accepts the updates of peers until it announces its leave.
///   It begins no background work.
/// - A replica that is renewed still accepts the updates of peers, because its successor continues
///   the log.
public enum Work {

    // --- for clients

    /// Takes requests, which may have to wait. Otherwise they are answered with `LOADING`.
    TAKE_REQUESTS(NOT_JOINED, ENDED, EXPELLED, NAME_IN_USE, LEAVE_ANNOUNCED, REISSUING),

    /// Keeps the doors open. After a freeze they hold their clients until [#READ].
    OPEN_DOORS(TAKE_REQUESTS, STARTING, NOT_REMAINING),

    /// Answers reads from the published view at once.
    READ(OPEN_DOORS, CATCHING_UP),

    /// Tells the members that clients may come here.
    BE_READY(READ, LEAVING, STOPPING, TROUBLED),

    // --- own transactions

    /// Gives out dots. The writer checks it for each transaction.
    ISSUE(ENDED, UNCHECKED),

    /// Acts as a member under this identity.
    SERVE(ISSUE, NOT_JOINED, EXPELLED),

    /// Runs the updates of clients without holding them. A leaving replica refuses them then.
    WRITE(SERVE, CATCHING_UP),

    /// Issues transactions in the background: evictions, folds, announcements, reissues.
    MAINTAIN(SERVE, LEAVING, NOT_REMAINING),

    // --- for peers

    /// Applies the transactions and states of peers. After an announced leave, no member would get
    /// them from this replica.
    ACCEPT_PEERS(LOG_ENDED, COPY, LEAVE_ANNOUNCED, ENDED_BY_LEAVE),

    /// Takes duties that need a replica which stays: its part in a removal, forwarding for a site.
    TAKE_DUTIES(ENDED, LEAVING),

    /// Decides as a member: forgets another one, hands on rights, looks for expired keys.
    DECIDE(TAKE_DUTIES, NOT_JOINED),

    /// Admits new members.
    ADMIT(DECIDE, EXPELLED);

    final int obstacles;

    Work(Obstacle... obstacles) {
        this.obstacles = bits(obstacles);
    }

    Work(Work basis, Obstacle... more) {
        obstacles = basis.obstacles | bits(more);
    }

    private static int bits(Obstacle... obstacles) {
        return Arrays.stream(obstacles).mapToInt(Obstacle::bit).sum();
    }
}
