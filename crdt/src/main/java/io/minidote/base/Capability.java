package io.minidote.base;

/// The effects, states, messages and rules that this release has added, each with its format level.
/// A level includes all lower ones. Every peer has what the previous release has.
public enum Capability {

    /// Values of the Spring starter whose signature covers their place, and keys with an end.
    SIGNED_PLACES(8),
    /// A batch of updates names the run of the update before it.
    CHAINED_BATCHES(8),

    /// A transaction names the runs of the events that it depends on.
    NAMED_RUNS(8),
    /// An edge fetches a state in place of a transaction beyond its `limit.transaction`.
    OWN_LIMITS_OF_EDGES(8),
    /// Hubs take no administration from an edge.
    JUDGED_EDGES(8),
    /// An edge joins only with a grant, and keeps to its scope.
    SCOPED_EDGES(8),
    /// An edge tells its uplink the end of its certificates and the room on its disk.
    RESOURCES_OF_EDGES(8),
    /// Moves in a sequence that name the places which they leave, and rotations of lists as moves.
    PLACED_MOVES(8),
    /// Objects of merge patches that compete with other values by time, and ranks of edits by time.
    TIMED_DOCUMENTS(8),
    /// Peers without TLS prove a password.
    PEER_PASSWORDS(8),
    /// Assignments of strings and scores that undo the increments they have seen.
    UNDOING_ASSIGNMENTS(8),
    /// Entries of a stream that share an id are each pending.
    EQUAL_IDS(8),
    /// Edits of strings in the order of time, with transactions and appends kept together.
    TIMED_EDITS(8),
    /// Records of replacements of whole values, and marks of new values.
    WHOLE_VALUES(8),

    /// Near hubs elect a primary, and relay their Redis clients to it.
    NEAR_GROUPS(8);

    /// The level of this release.
    public static final int NEWEST_LEVEL = 8;

    /// The level of the previous release. No cluster works below it, whatever its members have
    /// announced.
    public static final int OLDEST_LEVEL = 7;

    /// Stands for a level where only the plain effects are wanted, which name each element: in the
    /// fields of maps, and in dumps, whose bytes are equal for equal values.
    public static final int PLAIN_LEVEL = 0;

    private final int level;

    Capability(int level) {
        this.level = level;
    }

    /// Whether a level asks for [the plain effects][#PLAIN_LEVEL].
    public static boolean isPlain(int level) {
        return level < OLDEST_LEVEL;
    }

    public int level() {
        return level;
    }

    /// Whether a format level includes this capability.
    public boolean isIn(int level) {
        return level >= this.level;
    }
}
