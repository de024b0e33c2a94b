package io.minidote.base;

/// The effects, states, messages and rules that releases have added, each with its format level. A
/// level includes all lower ones; the first release has level 0.
public enum Capability {
    /// Streams, deletions that win, timed expiries, long strings, and users as data.
    EXTENDED_DATA(1),
    /// Messages about silent members, clocks of machines, runs, subscribers and capacity.
    MEMBER_REPORTS(1),

    STRONG_KEYS(2),
    /// Transactions that are longer than a frame.
    PARTS(2),
    /// Removals that don't name each element.
    SHORT_REMOVALS(2),
    /// Several fields of a map under one dot.
    FIELD_ASSIGNMENTS(2),
    /// Snapshots that are written slice by slice during a merge.
    DRAFTS(2),
    /// Imports that hold back the expiry of keys.
    EXPIRY_HOLDS(2),
    /// Comparisons of the members' data.
    COMPARISONS(2),
    /// Messages about faulty members, and hash chains in saved states.
    FAULT_REPORTS(2),

    DOCUMENTS(3),
    /// Several requests in one transaction.
    SECTIONS(3),
    /// Moves to another database.
    MOVES(3),

    /// Shorter order keys and unsigned integers in documents.
    EXTENDED_DOCUMENTS(4),
    /// Copies of a stream's consumers with their times.
    CONSUMER_TIMES(4),
    /// Reports on request, for clients that wait for copies.
    PROMPT_REPORTS(4),
    /// Messages about readiness, health and shown clocks.
    FAILOVER(4),

    /// Snapshots with objects as they lie in memory.
    IMAGES(5),
    /// Resets of a map that also drop the times to live.
    RESETS_WITH_LIVES(5),
    RESUMABLE_TRANSFERS(5),
    /// Members take turns to pause for a merge in place.
    PAUSE_TURNS(5),
    /// Members take turns to leave.
    LEAVE_TICKETS(5),
    /// A drain reaches members through others.
    RELAYED_DRAINS(5),
    /// A member reports the runs of a peer even if it knows none.
    EMPTY_RUNS(5),
    /// Only the leader removes expired strong keys.
    LEADER_REMOVES(5),

    /// Forwarding within sites, reports of changes, and reports through third members.
    ROUTES(6),
    /// A reset takes no memory for each incremented element that it names.
    HIDDEN_TRACES(6),

    /// The answer to a probe names the transactions that have arrived.
    TAKEN_EVENTS(7),
    /// Fold marks of retired replicas, and their totals as one.
    FOLDS(7),
    /// A member reports a time as agreed only if most members' clocks have agreed on it.
    MAJORITY_TIME(7),
    /// Effects that carry whole sets, sorted sets and hashes in the order of their trees.
    BULK_VALUES(7),
    /// Values of the Spring starter that have only their signed form.
    SIGNED_VALUES(7),
    /// Groups of leaving replicas retire, and the reports of silent members are stored and fetched.
    /// Earlier releases follow all of that, so it does not wait for the cluster's level.
    VISITS(7),
    /// A member tells a peer how many events that peer has reported.
    RETURNED_FLOORS(7),
    /// A forgotten replica asks for the progress of its removal, and waits for its end.
    REMOVAL_WAITS(7),
    /// Short forms of greetings that are nearly the same as earlier ones.
    REPEATS(7),
    /// Members that dial out only, and have no vote.
    EDGES(7),

    /// Values of the Spring starter whose signature covers their place, and keys with an end.
    SIGNED_PLACES(8),
    /// A batch of updates names the run of the update before it.
    CHAINED_BATCHES(8),
    /// Peers without TLS prove a password.
    PEER_PASSWORDS(8);

    /// The level of this release.
    public static final int NEWEST_LEVEL = 8;

    private final int level;

    Capability(int level) {
        this.level = level;
    }

    public int level() {
        return level;
    }

    /// Whether a format level includes this capability.
    public boolean isIn(int level) {
        return level >= this.level;
    }
}
