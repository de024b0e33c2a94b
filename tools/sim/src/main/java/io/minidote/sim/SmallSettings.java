package io.minidote.sim;

import io.minidote.broadcast.ExchangeLimits;
import io.minidote.eviction.Eviction;
import io.minidote.membership.Seeds;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.Settings;
import io.minidote.replica.WatchLimits;
import io.minidote.state.DedupWindow;
import java.time.Duration;

/// The settings of simulated replicas. Their limits are small, so that short runs reach them.
final class SmallSettings {

    static final Duration GREETING = Duration.ofMillis(100);

    /// `start.catch-up`
    static final Duration CATCH_UP = Duration.ofMillis(700);

    private static final ExpirySettings EXPIRING = new ExpirySettings(Duration.ofMillis(40), 2);

    /// Longer than any jump of a clock and larger than any run, so every retry is recognised.
    private static final DedupWindow DEDUP = new DedupWindow(Duration.ofDays(10_000), 100_000);

    private static final WatchLimits WATCHES = new WatchLimits(10, 4_000);

    private SmallSettings() {}

    private static ExchangeLimits limits(Run run) {
        var transaction = run.setup.hasLargeKeys() ? 65_536 : 2_048;
        return new ExchangeLimits(
                transaction,
                transaction,
                run.is(Setup.Kind.ONLY_SITES) || run.setup.hasLargeKeys() ? 100_000 : 6_000,
                4_096,
                2L * transaction,
                1_024,
                2,
                Duration.ofMillis(30),
                GREETING,
                Duration.ofMillis(150));
    }

    static Settings of(SimulatedNode node, long freshCluster, long salt) {
        return new Settings(
                node.peers(),
                Seeds.NONE,
                node.startedOver(),
                freshCluster,
                limits(node.run()),
                Duration.ofSeconds(60),
                5,
                5,
                2,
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
