package io.minidote.crdt.json.path;

/// The work that the paths of one request may take. A step is the visit of a value, or the test of
/// a character by one state of a regular expression.
///
/// The budget grows with the searched documents, so that an endless search in a small one is
/// refused within milliseconds.
public final class Budget {

    private static final long LEAST = 300_000;
    private static final long MOST = 5_000_000;
    private static final int STEPS_PER_BYTE = 16;

    /// Reading this number of bytes counts as a step.
    private static final int BYTES_PER_STEP = 128;

    private long allowed = LEAST;
    private long spent;

    /// Adds the steps for a document of this length.
    void allow(long bytes) {
        allowed = Math.min(MOST, allowed + STEPS_PER_BYTE * bytes);
    }

    /// @throws DocumentError if the budget is used up
    void spend(long steps) {
        spent += steps;
        if (spent > allowed) {
            throw new DocumentError(
                    "the path takes more than %d steps in this document; use fewer wildcards, filters and '..'"
                            .formatted(allowed));
        }
    }

    /// Counts a pass over some text.
    void read(long bytes) {
        spend(1 + bytes / BYTES_PER_STEP);
    }
}
