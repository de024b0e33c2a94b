package io.minidote.crdt.json.path;

/// The work that the paths of one request may take. A step is the visit of a value, or the test of
/// a character by one state of a regular expression.
public final class Budget {

    public static final long STEPS = 5_000_000;

    /// Reading this number of bytes counts as a step.
    private static final int BYTES_PER_STEP = 128;

    private long left = STEPS;

    /// @throws DocumentError if the budget is used up
    void spend(long steps) {
        left -= steps;
        if (left < 0) {
            throw new DocumentError(
                    "the path takes more than %d steps in this document; select fewer values, with fewer wildcards, filters and '..'"
                            .formatted(STEPS));
        }
    }

    /// Counts a pass over some text.
    void read(long bytes) {
        spend(1 + bytes / BYTES_PER_STEP);
    }
}
