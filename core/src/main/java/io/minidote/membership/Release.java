package io.minidote.membership;

import io.minidote.base.Capability;

/// The assumptions of a replica about the releases of its members.
public enum Release {
    /// It announces that it accepts the formats of this release, and uses them when all members
    /// have announced the same.
    ANNOUNCED,

    /// It assumes that all members accept them, and announces nothing. For tests that expect exact
    /// clocks: an announcement is a transaction like any other.
    ASSUMED,

    /// It behaves like a member of the release with format level 7. For the simulator.
    LEVEL_SEVEN;

    /// The highest format level that the replica reads.
    public int level() {
        return this == LEVEL_SEVEN ? Capability.OLDEST_LEVEL : Upgrade.LEVEL;
    }

    /// Whether the replica makes announcements, and follows those of the members.
    public boolean announces() {
        return this != ASSUMED;
    }

    /// The highest format level that the replica may write.
    public int writes(Upgrade upgrade) {
        return this == ASSUMED && !upgrade.members().isEmpty()
                ? level()
                : Math.min(level(), upgrade.level());
    }
}
