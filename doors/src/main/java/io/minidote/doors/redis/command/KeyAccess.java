package io.minidote.doors.redis.command;

import java.util.List;

/// The ways in which commands use a key. The rights that a user needs follow from them.
public enum KeyAccess {
    /// The reply tells something about the key, but not its value.
    LOOKED_AT("RO"),
    READ("RO", "access"),

    /// Redis's PFCOUNT, which stores its result.
    READ_AND_CACHED("RW", "access"),

    /// The reply tells the value, which may change in any way.
    CHANGED("RW", "access", "update"),
    UPDATED("RW", "update"),
    UPDATED_AND_SHORTENED("RW", "update", "delete"),
    EXTENDED("RW", "insert"),
    READ_AND_EXTENDED("RW", "access", "insert"),
    SHORTENED("RW", "delete"),
    TAKEN_FROM("RW", "access", "delete"),
    REPLACED("OW", "update"),
    MADE("OW", "insert"),
    REMOVED("RM", "delete");

    private final List<String> flags;

    KeyAccess(String... flags) {
        this.flags = List.of(flags);
    }

    /// As COMMAND GETKEYSANDFLAGS shows them.
    public List<String> flags() {
        return flags;
    }

    public boolean reads() {
        return flags.contains("access");
    }

    public boolean writes() {
        return flags.contains("update") || flags.contains("insert") || flags.contains("delete");
    }
}
