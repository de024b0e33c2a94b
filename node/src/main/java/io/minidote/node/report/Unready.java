package io.minidote.node.report;

import io.minidote.replica.ReplicaAccess;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A reason why clients should avoid a node.
///
/// @param text the reason in words, with its details
public record Unready(Kind kind, String text) {
    public enum Kind {
        LOADING,
        FROZEN,
        DISK_HANGS,
        CONTRADICTED,
        WRONG_CLOCK,
        RETURNING,
        DISK_FULL,
        MEMORY_FULL,
        BEHIND,
        INDEXING;

        /// Whether the node stays ready if its clients have no better one.
        public boolean needsHealthyMember() {
            return switch (this) {
                case LOADING, FROZEN, DISK_HANGS, CONTRADICTED, WRONG_CLOCK, RETURNING -> false;
                case DISK_FULL, MEMORY_FULL, BEHIND, INDEXING -> true;
            };
        }

        /// The name in metrics and JSON.
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static List<Unready> of(ReplicaAccess.Serving serving) {
        return serving instanceof ReplicaAccess.Serving.NotYet(var progress)
                ? List.of(new Unready(Kind.LOADING, progress))
                : List.of();
    }

    /// All reasons in one line; empty if the node is ready.
    public static Optional<String> text(List<Unready> reasons) {
        return reasons.stream().map(Unready::text).reduce((first, next) -> first + "; " + next);
    }
}
