package io.minidote.migration.backup;

import io.minidote.migration.load.Protection;
import java.util.List;
import java.util.stream.Stream;

/// What the head of a backup tells about the access to the saved database.
///
/// @param protection the strongest one of its shards
/// @param usersDiffer whether its shards had different users
record SavedAccess(Protection protection, boolean usersDiffer) {

    private static final String DIFFER = "USERS-DIFFER";

    /// @param head the clock of the backup, and the words of [#words]
    static SavedAccess read(String head) {
        var words = List.of(head.split(" "));
        return new SavedAccess(
                Stream.of(Protection.values())
                        .filter(each -> words.contains(each.name()))
                        .reduce(Protection.OPEN, Protection.STRONGER),
                words.contains(DIFFER));
    }

    /// Each has a space before it.
    String words() {
        return (protection == Protection.OPEN ? "" : " " + protection)
                + (usersDiffer ? " " + DIFFER : "");
    }
}
