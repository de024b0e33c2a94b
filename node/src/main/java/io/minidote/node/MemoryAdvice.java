package io.minidote.node;

/// Decides whether a lack of memory for the updates of peers needs an operator. The node first
/// tries to cure it, by collections and by merging a peer's state.
///
/// One thread reports the checks of [Readiness], and any thread reads.
final class MemoryAdvice {

    /// The checks within which the node begins to fetch a state, if that can help: 30 s.
    static final int PATIENCE = 60;

    enum Lack {
        NONE,
        WAITING,
        /// A state is being fetched or merged.
        FETCHING,
        /// A state did not fit either.
        REFUSED
    }

    private int waited;
    private volatile boolean isDue;

    /// Returns whether the advice has become due. It stays so during further attempts.
    boolean check(Lack lack) {
        var wasDue = isDue;
        waited = lack == Lack.WAITING ? waited + 1 : 0;
        isDue = lack != Lack.NONE && (wasDue || lack == Lack.REFUSED || waited >= PATIENCE);
        return isDue && !wasDue;
    }

    String text() {
        return "the memory has no room for the updates of other members; "
                + (isDue
                        ? "remove data, or raise memory.max"
                        : "the node tries to catch up by itself");
    }
}
