package io.minidote.history.judge;

/// A reader that has seen a write of a session also sees everything that the session had read
/// before the write.
final class WritesFollowReads extends ReadsRule {

    /// For each chain, the number of its writes that the session has seen.
    private int[] seen = {};

    WritesFollowReads() {
        super("WritesFollowReads", "a write is seen after what its session had read before");
    }

    @Override
    void nextChain(Case of) {
        seen = new int[of.chains().count()];
    }

    @Override
    Horizon horizon(Case of, int transaction) {
        var chains = of.chains();
        for (var writer : of.sources(transaction)) {
            var chain = chains.chainOf(writer);
            seen[chain] = Math.max(seen[chain], chains.positionOf(writer) + 1);
        }
        return chain -> seen[chain];
    }
}
