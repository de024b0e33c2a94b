package io.minidote.membership;

/// The assumptions of a replica about the releases of its members.
public enum Release {
    /// It announces that it accepts the formats of this release, and uses them when all members
    /// have announced the same.
    ANNOUNCED,

    /// It assumes that all members accept them, and announces nothing. For tests that expect exact
    /// clocks: an announcement is a transaction like any other.
    ASSUMED,

    /// It behaves like a member of the release with format level 7. For the simulator.
    LEVEL_SEVEN,

    /// It behaves like a member of the release with format level 6. For the simulator.
    LEVEL_SIX,

    /// It behaves like a member of the release with format level 5. For the simulator.
    LEVEL_FIVE,

    /// It behaves like a member of the release with format level 4. For the simulator.
    LEVEL_FOUR,
    /// It behaves like a member of the release with format level 3. For the simulator.
    LEVEL_THREE,

    /// It behaves like a member of the release with format level 2. For the simulator.
    LEVEL_TWO,

    /// It behaves like a member of the release with format level 1. For the simulator.
    LEVEL_ONE,

    /// It behaves like a member of the first release: it announces nothing and uses nothing new.
    /// For the simulator.
    EARLIER;

    /// The highest format level that the replica reads.
    public int level() {
        return switch (this) {
            case ANNOUNCED, ASSUMED -> Upgrade.LEVEL;
            case LEVEL_SEVEN -> 7;
            case LEVEL_SIX -> 6;
            case LEVEL_FIVE -> 5;
            case LEVEL_FOUR -> 4;
            case LEVEL_THREE -> 3;
            case LEVEL_TWO -> 2;
            case LEVEL_ONE -> 1;
            case EARLIER -> 0;
        };
    }

    /// Whether the replica makes announcements, and follows those of the members.
    public boolean announces() {
        return this != ASSUMED && this != EARLIER;
    }

    /// The highest format level that the replica may write.
    public int writes(Upgrade upgrade) {
        return this == ASSUMED && !upgrade.members().isEmpty()
                ? level()
                : Math.min(level(), upgrade.level());
    }
}
