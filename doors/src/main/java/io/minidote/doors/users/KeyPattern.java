package io.minidote.doors.users;

import io.minidote.base.Latin1;

/// Keys that a user may read, write or both: `~app:*`, `%R~app:*`, `%W~app:*`.
record KeyPattern(RulePattern pattern, boolean reads, boolean writes) {

    boolean isAny() {
        return pattern.isAny() && reads && writes;
    }

    boolean allows(Access.KeyUse use) {
        return (reads || !use.reads()) && (writes || !use.writes()) && pattern.matches(use.key());
    }

    /// Whether it allows the same for all keys that begin like this one.
    boolean allowsAllFrom(Access.KeyUse use) {
        return (reads || !use.reads())
                && (writes || !use.writes())
                && pattern.matchesAllFrom(Latin1.text(use.key()));
    }

    boolean isAbout(KeyPattern other) {
        return pattern.text().equals(other.pattern.text());
    }

    /// What either allows.
    KeyPattern or(KeyPattern other) {
        return new KeyPattern(pattern, reads || other.reads, writes || other.writes);
    }

    /// What both allow.
    KeyPattern and(KeyPattern other) {
        return new KeyPattern(pattern, reads && other.reads, writes && other.writes);
    }

    @Override
    public String toString() {
        return (reads && writes ? "~" : reads ? "%R~" : "%W~") + pattern.text();
    }
}
