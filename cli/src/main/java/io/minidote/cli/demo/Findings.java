package io.minidote.cli.demo;

import java.util.List;

/// The findings of the demo, in order.
final class Findings {

    private Findings() {}

    /// @param updates the number of updates on each side while one replica is cut off
    static List<Finding> all(int updates) {
        return List.of(
                new ConcurrentUpdatesConverge(),
                new UpdatesAreSeenWhole(),
                new ClocksCarryOver(),
                new CutsHeal(updates),
                new AcknowledgedSurvivesKill(),
                new WipedComesBackWhole(),
                new NodesJoin(),
                new NamesAreUsedAgain(),
                new ForgottenComeBack(),
                new LocksHaveOneHolder());
    }
}
