package io.minidote.sim;

import io.minidote.broadcast.ExchangeLimits;
import io.minidote.eviction.Eviction;
import io.minidote.membership.Seeds;
import io.minidote.replica.CopyRule;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.Settings;
import io.minidote.replica.WatchLimits;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.state.DedupWindow;
import java.time.Duration;
import java.util.List;

/// The settings of simulated replicas. Their limits are small, so that short runs reach them. With
/// [Feature#OTHER_LIMITS], each start draws the least or a large value for some.
final class SmallSettings {

    static final Duration GREETING = Duration.ofMillis(100);

    /// `start.catch-up`
    static final Duration CATCH_UP = Duration.ofMillis(700);

    private static final ExpirySettings EXPIRING = new ExpirySettings(Duration.ofMillis(40), 2);

    /// Longer than any jump of a clock and larger than any run, so every retry is recognised.
    private static final DedupWindow DEDUP = new DedupWindow(Duration.ofDays(10_000), 100_000);

    private static final WatchLimits WATCHES = new WatchLimits(10, 4_000);

    private SmallSettings() {}

    /// The choice of one start among the values of each limit.
    private record Limits(boolean areDrawn, Chance chance) {
        int of(int usual, int least, int large) {
            return areDrawn ? chance.pick(List.of(usual, least, large)) : usual;
        }
    }

    private static ExchangeLimits limits(Run run, Limits limits) {
        var transaction = run.setup.hasLargeKeys() ? 65_536 : 2_048;
        var waiting = run.is(Setup.Kind.ONLY_SITES) || run.setup.hasLargeKeys() ? 100_000 : 6_000;
        return new ExchangeLimits(
                transaction,
                transaction,
                limits.of(waiting, transaction, 100_000),
                limits.of(4_096, 1_024, 65_536),
                limits.of(2 * transaction, transaction, 1_000_000),
                limits.of(1_024, 1_024, 16_384),
                limits.of(2, 1, 4),
                Duration.ofMillis(30),
                GREETING,
                Duration.ofMillis(150));
    }

    /// Without [Sites], the nodes alternate between two sites. Each start draws a rule.
    static CopyRule copyRule(SimulatedNode node) {
        var mostSites = node.isEdge() ? 1 : 2; // an edge refuses write.sites
        return new CopyRule(
                node.run().has(Feature.SITES)
                        ? node.run().sites.of(node.name())
                        : "site" + (node.name().hashCode() & 1),
                node.chance().pick(List.of(1, 2, 2, 3)),
                Math.min(node.chance().pick(List.of(1, 1, 2)), mostSites),
                Duration.ofMillis(300));
    }

    static Settings of(SimulatedNode node, long freshCluster, long salt) {
        var limits =
                new Limits(
                        node.run().has(Feature.OTHER_LIMITS),
                        Feature.OTHER_LIMITS.chance(freshCluster));
        node.run().tally.add(Count.LIMITS_DRAWN, limits.areDrawn() ? 1 : 0);
        return new Settings(
                node.peers(),
                Seeds.NONE,
                node.startedOver(),
                freshCluster,
                limits(node.run(), limits),
                Duration.ofSeconds(60),
                limits.of(5, 1, 100),
                limits.of(5, 1, 100),
                limits.of(2, 1, 20),
                Duration.ofSeconds(1),
                node.memory(),
                DEDUP,
                WATCHES,
                node.run().has(Feature.CHANGE_FEED)
                        ? new ExpirySettings(
                                EXPIRING.delay(), EXPIRING.keys(), DeadlineClient.PER_STEP)
                        : EXPIRING,
                node.release(),
                node.run().has(Feature.EVICTION) && !node.isEdge()
                        ? CacheClient.eviction(salt)
                        : new Eviction(),
                node.run().roles.settings(node.name()));
    }
}
