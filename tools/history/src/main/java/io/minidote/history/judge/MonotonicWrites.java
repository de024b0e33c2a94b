package io.minidote.history.judge;

/// A reader that has seen a write of a session also sees the writes of the session's earlier
/// transactions.
final class MonotonicWrites extends HorizonRule {

    /// For each chain, the number of transactions before the last one that the session has read
    /// from.
    private int[] seen = {};

    MonotonicWrites() {
        super("MonotonicWrites", "the writes of a session are seen in its order");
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
            seen[chain] = Math.max(seen[chain], chains.positionOf(writer));
        }
        return chain -> seen[chain];
    }
}
