package io.minidote.crdt.json.path;

import java.util.function.LongConsumer;

/// The work that the paths of one request may take. A step is the visit of a value, or the test of
/// a character by one state of a regular expression.
///
/// The budget grows with the searched documents, so that an endless search in a small one is
/// refused within milliseconds.
public final class Budget {

    private static final long LEAST = 300_000;
    private static final long MOST = 5_000_000;
    private static final int STEPS_PER_BYTE = 16;

    /// The greatest number of values that wildcards, slices, filters and `..` may visit.
    private static final long MOST_VISITS = 5_000_000;

    /// Each of them raises [#MOST] by the steps for a comparison and a match.
    private static final int STEPS_PER_VISIT = 16;

    /// The heap for a match, and the number of matches for which it is asked at once.
    private static final long MATCH_BYTES = 128;

    private static final int MATCHES_AT_ONCE = 1 << 14;

    /// Reading this number of bytes counts as a step.
    private static final int BYTES_PER_STEP = 128;

    private long allowed = LEAST;
    private long spent;
    private long visits;
    private long mostMatches = MOST_VISITS;
    private final LongConsumer heap;

    public Budget() {
        this(_ -> {});
    }

    /// @param heap gets the bytes that further matches will take, and throws if there is no room
    public Budget(LongConsumer heap) {
        this.heap = heap;
    }

    /// Counts a member or element in a pass over its container.
    void visit() {
        if (++visits > MOST_VISITS) {
            throw new DocumentError(
                    "the path visits more than %d values; use fewer wildcards, filters and '..'"
                            .formatted(MOST_VISITS));
        }
    }

    void limitMatches(int most) {
        mostMatches = most;
    }

    /// Follows each addition to a list of matches.
    void hold(int matches) {
        if (matches > mostMatches) {
            throw new DocumentError(
                    "the path has more than %d matches; select fewer values"
                            .formatted(mostMatches));
        }
        if (matches % MATCHES_AT_ONCE == 0) {
            heap.accept(MATCH_BYTES * MATCHES_AT_ONCE);
        }
    }

    /// Adds the steps for a document of this length.
    void allow(long bytes) {
        allowed += STEPS_PER_BYTE * bytes;
    }

    /// @throws DocumentError if the budget is used up
    void spend(long steps) {
        spent += steps;
        var limit = Math.min(allowed, MOST + STEPS_PER_VISIT * visits);
        if (spent > limit) {
            throw new DocumentError(
                    "the path takes more than %d steps in this document; use fewer wildcards, filters and '..'"
                            .formatted(limit));
        }
    }

    /// Counts a pass over some text.
    void read(long bytes) {
        spend(1 + bytes / BYTES_PER_STEP);
    }
}
