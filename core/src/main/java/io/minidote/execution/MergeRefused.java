package io.minidote.execution;

import io.minidote.replica.Input.FetchFailed.Cause;
import io.minidote.state.MemoryLimit;
import java.util.function.LongPredicate;

/// Ends a merge of two states that can't succeed. The merge has changed nothing.
public final class MergeRefused extends RuntimeException {
    private static final long serialVersionUID = 1;

    public enum Kind {
        /// The merged data exceeds `memory.max` and `memory.reserve`.
        WEIGHT,
        /// The process has no memory for this way to merge.
        ROOM,
        /// A file or a part of the log is missing or malformed, or the histories differ.
        INPUT
    }

    private final Kind kind;

    MergeRefused(Kind kind, String why) {
        super(why);
        this.kind = kind;
    }

    /// Throws unless the process has room for `bytes` more.
    static void requireRoom(LongPredicate fits, long bytes) {
        if (!fits.test(bytes)) {
            throw ofRoom();
        }
    }

    static MergeRefused ofRoom() {
        return new MergeRefused(
                Kind.ROOM,
                "the process has no memory for the merge; remove data, or raise memory.total");
    }

    public static MergeRefused ofWeight(MemoryLimit limit) {
        return new MergeRefused(
                Kind.WEIGHT,
                "the merged data would weigh more than %s; remove data, or raise memory.max"
                        .formatted(limit));
    }

    public Kind kind() {
        return kind;
    }

    /// The kind, as the replica is told it.
    public Cause reason() {
        return kind == Kind.INPUT ? Cause.DAMAGE : Cause.MEMORY;
    }

    public String why() {
        return String.valueOf(getMessage());
    }
}
