package io.minidote.migration.backup;

import io.minidote.migration.load.Protection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What the head of a backup tells about the access to the saved database.
///
/// @param protection the strongest one of its shards; empty in a backup of 0.8.0 or earlier
/// @param usersDiffer whether its shards had different users
/// @param isScoped whether the saved node was an edge that had only its scope
record SavedAccess(Optional<Protection> protection, boolean usersDiffer, boolean isScoped) {

    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String DIFFER = "USERS-DIFFER";
    private static final String SCOPED = "SCOPED";

    /// @param head the clock of the backup, and the words of [#words]
    static SavedAccess read(String head) {
        var words = List.of(head.split(" "));
        return new SavedAccess(
                Stream.of(Protection.Level.values())
                        .filter(level -> words.contains(level.name()))
                        .map(level -> new Protection(level, words.contains(CERTIFICATE)))
                        .reduce(Protection::and),
                words.contains(DIFFER),
                words.contains(SCOPED));
    }

    /// Each has a space before it.
    String words() {
        return protection
                        .map(it ->
                                " " + it.level() + (it.needsCertificate() ? " " + CERTIFICATE : ""))
                        .orElse("")
                + (usersDiffer ? " " + DIFFER : "")
                + (isScoped ? " " + SCOPED : "");
    }

    /// Whether a server would show more than the saved database may have shown.
    boolean exceeds(Protection server) {
        return protection.map(server::isWeakerThan).orElseGet(server::admitsStrangers);
    }
}
