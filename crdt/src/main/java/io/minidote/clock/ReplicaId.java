package io.minidote.clock;

import java.util.Optional;
import java.util.regex.Pattern;

/// The name of one copy of the database, never used again: the node's configured name and 64 bits
/// that were random when its data directory was made. A fresh disk is a new replica.
public record ReplicaId(String name, long incarnation) implements Comparable<ReplicaId> {

    public static final int MAX_NAME_LENGTH = 64;

    private static final Pattern INCARNATION = Pattern.compile("[0-9a-f]{1,16}");

    public ReplicaId {
        if (!isName(name)) {
            throw new IllegalArgumentException(
                    "a replica's name has 1 to %d letters, digits, dots, dashes and underscores, and begins with a letter or digit; this one is '%s'"
                            .formatted(MAX_NAME_LENGTH, name));
        }
    }

    public static boolean isName(String name) {
        if (name.isEmpty() || name.length() > MAX_NAME_LENGTH || !isAlphanumeric(name.charAt(0))) {
            return false;
        }
        for (var i = 1; i < name.length(); i++) {
            if (!isAlphanumeric(name.charAt(i)) && "._-".indexOf(name.charAt(i)) < 0) {
                return false;
            }
        }
        return true;
    }

    private static boolean isAlphanumeric(char each) {
        return each >= 'a' && each <= 'z'
                || each >= 'A' && each <= 'Z'
                || each >= '0' && each <= '9';
    }

    /// What [#toString] has written.
    public static Optional<ReplicaId> parse(String text) {
        var hash = text.indexOf('#');
        return hash > 0
                        && isName(text.substring(0, hash))
                        && INCARNATION.matcher(text.substring(hash + 1)).matches()
                ? Optional.of(
                        new ReplicaId(
                                text.substring(0, hash),
                                Long.parseUnsignedLong(text.substring(hash + 1), 16)))
                : Optional.empty();
    }

    @Override
    public int compareTo(ReplicaId other) {
        var order = this == other ? 0 : name.compareTo(other.name);
        return order == 0 ? Long.compare(incarnation, other.incarnation) : order;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof ReplicaId that
                        && incarnation == that.incarnation
                        && name.equals(that.name);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(incarnation) * 31 + name.hashCode();
    }

    /// `name#incarnation`, the latter in hexadecimal digits.
    @Override
    public String toString() {
        return name + "#" + Long.toHexString(incarnation);
    }
}
