package io.minidote.sim;

import io.minidote.membership.Release;
import io.minidote.sim.bound.CrossesOnce;
import io.minidote.sim.bound.NoWaitExpires;
import io.minidote.sim.bound.NothingSentTwice;
import io.minidote.sim.bound.QuietWhenIdle;
import io.minidote.sim.bound.StabilityAdvances;
import io.minidote.sim.bound.TransfersResume;
import io.minidote.sim.bound.WaitersAreServed;
import io.minidote.sim.bound.WrongClocksEndSoon;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Checkers;
import io.minidote.sim.checker.MemberFault;
import io.minidote.sim.edge.CostFollowsScope;
import io.minidote.sim.edge.LiarIsConfined;
import io.minidote.sim.edge.NoHonestExpelled;
import io.minidote.sim.edge.NothingLeaks;
import io.minidote.sim.edge.ScopeIsHistory;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.sim.random.Chance;
import io.minidote.state.MemoryLimit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The features and faults that a seed stands for.
///
/// Seeds from [SimulationOptions#DRAWN_FROM] on draw each [Feature] independently. Lower seeds lie
/// in ranges with fixed features. Remembered seeds and tests depend on these ranges.
record Setup(long seed, Kind kind, Set<Feature> features) {

    /// All kinds but the first three are _scripts_: they have few faults, so bounds on bytes and
    /// time hold in them.
    enum Kind {
        DRAWN,
        FIXED,
        /// The nodes are full caches, and a [CacheClient] is the only client.
        ONLY_CACHE,
        /// The links are slow, and that is the only fault.
        ONLY_SLOW,
        /// Nodes restart cleanly and check their identity, and nothing fails.
        ONLY_RESTARTS,
        /// The nodes are at several sites, and nothing fails.
        ONLY_SITES,
        /// Edges come and go among crashes and cuts, and then stay idle.
        ONLY_EDGES,
        /// The members visit a hub in turns.
        ONLY_VISITS,
        /// Empty nodes fetch states, one at a time, and are interrupted.
        ONLY_TRANSFERS,
        /// One clock is hours wrong, or all but one.
        ONLY_WRONG_CLOCKS,
        /// Clients wait for elements, and nothing fails.
        ONLY_QUEUES
    }

    /// From this seed on, every third one has nodes that pause between pushes.
    static final long PACED_FROM = 10_000_000;

    /// From there on, the last of this number of seeds is [Kind#ONLY_CACHE].
    static final int CACHE_EVERY = 11;

    /// In the first million from there, the second of this number of seeds has rate limits.
    static final int LIMIT_EVERY = 4;

    /// This and the next million seeds have strong keys.
    static final long STRONG_FROM = 14_000_000;

    /// This and the next million seeds have [SlowLinks]. Even ones are [Kind#ONLY_SLOW].
    static final long SLOW_FROM = 17_000_000;

    /// The rest of those seeds have strong keys, too.
    static final long SLOW_AND_STRONG_FROM = 17_900_000;

    /// This and the next million seeds also change JSON documents.
    static final long DOCUMENTS_FROM = 19_000_000;

    /// The rest of those seeds have strong keys, too.
    static final long DOCUMENTS_AND_STRONG_FROM = 19_900_000;

    /// This and the next million seeds are [Kind#ONLY_RESTARTS].
    static final long RESTARTS_FROM = 20_000_000;

    /// The rest of those seeds have a [BusyWriter], too.
    static final long BUSY_RESTARTS_FROM = 20_900_000;

    /// This and the next million seeds have sites. Even ones are [Kind#ONLY_SITES], and odd ones
    /// [Kind#ONLY_RESTARTS].
    static final long SITES_FROM = 21_000_000;

    /// This and the next million seeds have [LargeKeyChanges], and the room for them.
    static final long LARGE_KEYS_FROM = 22_000_000;

    /// The rest of those seeds copy large collections, too.
    static final long LARGE_COPIES_FROM = 22_900_000;

    /// This and the next million seeds have the [#SCRIPTS] in turn.
    static final long SCRIPTS_FROM = 23_000_000;

    static final List<Kind> SCRIPTS =
            List.of(
                    Kind.ONLY_EDGES,
                    Kind.ONLY_VISITS,
                    Kind.ONLY_TRANSFERS,
                    Kind.ONLY_WRONG_CLOCKS,
                    Kind.ONLY_QUEUES);

    /// This and the next million seeds end with [Forks], each with the next script.
    static final long FORKS_FROM = 26_000_000;

    /// This and the next million seeds have edges with scopes. Every tenth is [Kind#ONLY_EDGES],
    /// and the others draw their further features.
    static final long SCOPES_FROM = 27_000_000;

    /// Number of seeds of which one has nodes of two releases.
    private static final int MIXED_EVERY = 5;

    /// Number of seeds with strong keys of which one has the [#CLIENTS], too.
    private static final int ALL_CLIENTS_EVERY = 9;

    private static final List<Feature> CLIENTS =
            List.of(
                    Feature.MANY_SESSIONS,
                    Feature.QUEUES,
                    Feature.STREAMS,
                    Feature.BOUNDED_COUNTERS,
                    Feature.EXPIRY);

    /// The features of all fixed ranges.
    private static final List<Feature> ALWAYS =
            List.of(
                    Feature.WATCHES,
                    Feature.EARLIER_VIEWS,
                    Feature.MEMORY_LIMIT,
                    Feature.UNRELIABLE_LINKS,
                    Feature.DAMAGED_MESSAGES,
                    Feature.CUTS,
                    Feature.CRASHES,
                    Feature.DISK_ERRORS,
                    Feature.FULL_DISKS,
                    Feature.DAMAGED_DISKS,
                    Feature.CLOCK_JUMPS,
                    Feature.JOINS,
                    Feature.LEAVES,
                    Feature.LOST_DISKS,
                    Feature.COPIED_DISKS,
                    Feature.FORGETTING);

    /// A [FaultyMember] must be noticed within a fixed time, at nodes that only its clients change.
    private static final List<Feature> ONLY_HONEST =
            List.of(
                    Feature.STRONG_KEYS,
                    Feature.SLOW_LINKS,
                    Feature.TRANSFER_FAULTS,
                    Feature.WRONG_ROUTES,
                    Feature.EDGES,
                    Feature.FORKS,
                    Feature.EVICTION,
                    Feature.WRITE_COPIES,
                    Feature.OTHER_LIMITS);

    /// Remembered seeds whose faults need a cluster of hubs.
    private static final Set<Long> ONLY_HUBS =
            Set.of(
                    100_000_050L,
                    100_000_106L,
                    100_000_363L,
                    100_110_995L,
                    100_200_120L,
                    100_201_607L,
                    100_201_763L,
                    100_410_850L,
                    100_500_477L,
                    200_025_884L,
                    731_000_438L,
                    731_001_308L,
                    731_002_703L,
                    910_400_155L,
                    910_500_677L);

    /// Leaves no room for all updates of peers.
    static final MemoryLimit TIGHT_MEMORY = new MemoryLimit(12_000, 3_000);

    /// For tests that bring their own clients and faults.
    static final Setup PLAIN = new Setup(0, Kind.FIXED, EnumSet.copyOf(ALWAYS));

    static Setup of(SimulationOptions options) {
        var isHonest = options.faulty().isEmpty();
        var setup =
                options.seed() >= SimulationOptions.DRAWN_FROM
                        ? drawn(options.seed(), isHonest)
                        : fixed(options.seed(), isHonest);
        if (options.faulty().equals(Optional.of(MemberFault.WITHHELD_UPDATES))) {
            // The layout must keep an entry.
            setup.features().add(Feature.SITES);
            setup.features()
                    .removeAll(
                            EnumSet.of(
                                    Feature.LEAVES,
                                    Feature.LOST_DISKS,
                                    Feature.FORGETTING,
                                    Feature.SIMULTANEOUS_COMMANDS));
        }
        return setup;
    }

    private static Setup drawn(long seed, boolean isHonest) {
        var features = EnumSet.allOf(Feature.class);
        features.removeIf(it -> !it.isDrawnBy(seed) || !isHonest && ONLY_HONEST.contains(it));
        if (ONLY_HUBS.contains(seed)) {
            features.remove(Feature.EDGES);
        }
        return new Setup(seed, Kind.DRAWN, features);
    }

    private static Setup scripted(long seed) {
        var kind = SCRIPTS.get((int) (seed % SCRIPTS.size()));
        return new Setup(
                seed,
                kind,
                switch (kind) {
                    case ONLY_EDGES -> EnumSet.of(Feature.EDGES, Feature.CRASHES, Feature.CUTS);
                    case ONLY_VISITS -> EnumSet.of(Feature.YEARS);
                    case ONLY_TRANSFERS ->
                            EnumSet.of(
                                    Feature.TRANSFER_FAULTS,
                                    Feature.CRASHES,
                                    Feature.MANY_SESSIONS);
                    case ONLY_WRONG_CLOCKS ->
                            EnumSet.of(
                                    seed % 2 == 0
                                            ? Feature.WRONG_CLOCKS
                                            : Feature.SKEWED_CLUSTER_TIME,
                                    Feature.EXPIRY);
                    default -> EnumSet.of(Feature.QUEUES, Feature.MANY_SESSIONS);
                });
    }

    /// A scope needs the newest format level, and the checkers of forks compare whole states.
    private static Setup scoped(long seed) {
        if (seed % 10 == 0) {
            return new Setup(
                    seed,
                    Kind.ONLY_EDGES,
                    EnumSet.of(Feature.EDGES, Feature.CRASHES, Feature.CUTS));
        }
        var features = EnumSet.copyOf(drawn(seed, true).features());
        features.add(Feature.EDGES);
        features.removeAll(EnumSet.of(Feature.MIXED_RELEASES, Feature.FORKS));
        return new Setup(seed, Kind.DRAWN, features);
    }

    private static Setup fixed(long seed, boolean isHonest) {
        if (isHonest && isIn(seed, SCOPES_FROM)) {
            return scoped(seed);
        }
        if (isHonest && isIn(seed, SCRIPTS_FROM)) {
            return scripted(seed);
        }
        if (isHonest && isIn(seed, FORKS_FROM)) {
            var features = EnumSet.of(Feature.FORKS);
            if (forkScript(seed) == Forks.Script.NEIGHBOUR || seed % 5 == 0) {
                features.add(Feature.EDGES);
            }
            return new Setup(seed, Kind.FIXED, features);
        }
        if (isHonest && isIn(seed, SITES_FROM)) {
            return seed % 2 == 0
                    ? new Setup(
                            seed, Kind.ONLY_SITES, EnumSet.of(Feature.SITES, Feature.MANY_SESSIONS))
                    : new Setup(
                            seed, Kind.ONLY_RESTARTS, EnumSet.of(Feature.SITES, Feature.FAILOVER));
        }
        if (isHonest && isIn(seed, RESTARTS_FROM)) {
            return new Setup(
                    seed,
                    Kind.ONLY_RESTARTS,
                    seed < BUSY_RESTARTS_FROM
                            ? EnumSet.of(Feature.FAILOVER)
                            : EnumSet.of(Feature.FAILOVER, Feature.BUSY_WRITER));
        }
        var isSlow = isHonest && isIn(seed, SLOW_FROM);
        var isStrong =
                isHonest
                        && (isIn(seed, STRONG_FROM)
                                || isIn(seed, SLOW_AND_STRONG_FROM)
                                || isIn(seed, DOCUMENTS_AND_STRONG_FROM));
        var isOnlySlow = isSlow && seed % 2 == 0;
        var isLarge = isIn(seed, LARGE_KEYS_FROM);
        var isCache =
                isHonest
                        && !isLarge
                        && !isStrong
                        && !isSlow
                        && (seed - PACED_FROM) % CACHE_EVERY == CACHE_EVERY - 1;
        var features = EnumSet.allOf(Feature.class);
        features.removeIf(feature ->
                !switch (feature) {
                    case STRONG_KEYS -> isStrong;
                    case SLOW_LINKS -> isSlow;
                    case UNRELIABLE_LINKS, DAMAGED_MESSAGES -> !isSlow;
                    case EVICTION -> isCache;
                    case MEMORY_LIMIT -> !isLarge;
                    case WHOLE_COPIES -> isIn(seed, LARGE_COPIES_FROM);
                    case DOCUMENTS -> isIn(seed, DOCUMENTS_FROM);
                    case MIXED_RELEASES -> seed % MIXED_EVERY == 0 && !isStrong && !isOnlySlow;
                    case PACED_PUSHES -> seed >= PACED_FROM && seed % 3 == 0;
                    case RATE_LIMITS ->
                            isIn(seed, PACED_FROM) && seed % LIMIT_EVERY == 1 && !isCache;
                    default -> ALWAYS.contains(feature);
                });
        if (!isCache && (!isStrong || seed % ALL_CLIENTS_EVERY == 0)) {
            features.addAll(CLIENTS);
            if (seed % 2 == 0 || isIn(seed, DOCUMENTS_FROM)) {
                features.add(Feature.PIPELINES);
            }
        }
        return new Setup(
                seed,
                isCache ? Kind.ONLY_CACHE : isOnlySlow ? Kind.ONLY_SLOW : Kind.FIXED,
                features);
    }

    /// Whether a seed lies between `from` and the next full million.
    private static boolean isIn(long seed, long from) {
        return seed >= from && seed / 1_000_000 == from / 1_000_000;
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    /// Whether the run has only the faults of its [Kind].
    boolean isScripted() {
        return kind != Kind.DRAWN && kind != Kind.FIXED && kind != Kind.ONLY_CACHE;
    }

    /// The checkers of every run, and the bound of this script. Each run needs its own.
    List<Checker> checkers() {
        var checkers = new ArrayList<>(Checkers.all());
        switch (kind) {
            case DRAWN, FIXED, ONLY_CACHE -> {}
            case ONLY_SLOW -> checkers.add(new NothingSentTwice());
            case ONLY_RESTARTS -> checkers.add(new NoWaitExpires());
            case ONLY_SITES -> checkers.add(new CrossesOnce());
            case ONLY_EDGES -> checkers.add(new QuietWhenIdle());
            case ONLY_VISITS -> checkers.add(new StabilityAdvances());
            case ONLY_TRANSFERS -> checkers.add(new TransfersResume());
            case ONLY_WRONG_CLOCKS -> checkers.add(new WrongClocksEndSoon());
            case ONLY_QUEUES -> checkers.add(new WaitersAreServed());
        }
        if (hasScopes()) {
            checkers.addAll(
                    List.of(new NothingLeaks(), new NoHonestExpelled(), new ScopeIsHistory()));
            if (kind == Kind.ONLY_EDGES) {
                checkers.add(new CostFollowsScope());
            }
            if (hasLiar()) {
                checkers.removeIf(Checker::judgesFaultyMembers); // they judge other faults
                checkers.add(new LiarIsConfined());
            }
        }
        return checkers;
    }

    static Forks.Script forkScript(long seed) {
        var scripts = Forks.Script.values();
        return isIn(seed, FORKS_FROM)
                ? scripts[(int) ((seed - FORKS_FROM) % scripts.length)]
                : Forks.Script.DRAWN;
    }

    boolean hasScopes() {
        return isIn(seed, SCOPES_FROM) && has(Feature.EDGES);
    }

    /// Whether the run ends with an edge that alters its messages.
    boolean hasLiar() {
        return hasScopes() && seed % 20 == 10;
    }

    boolean hasLargeKeys() {
        return isIn(seed, LARGE_KEYS_FROM);
    }

    Groups.Engine engine() {
        if (!has(Feature.STRONG_KEYS)) {
            return Groups.Engine.NONE;
        }
        return seed % 2 == 0 ? Groups.Engine.LIBRARY : Groups.Engine.LATE_LOG;
    }

    /// The release with which a node begins.
    ///
    /// @param salt a random number of the node
    Release firstRelease(long salt) {
        return has(Feature.MIXED_RELEASES) && (kind != Kind.DRAWN || new Chance(salt).percent(70))
                ? Release.LEVEL_SEVEN
                : Release.ANNOUNCED;
    }

    /// The memory of a node. [TightMemory] raises a limit that the merged data exceeds.
    MemoryLimit memory(long salt) {
        if (kind == Kind.ONLY_CACHE) {
            return CacheClient.MEMORY;
        }
        if (has(Feature.MEMORY_LIMIT_FOR_PEERS) && salt % 3 == 0) {
            return TIGHT_MEMORY;
        }
        if (has(Feature.MEMORY_LIMIT) && salt % (kind == Kind.DRAWN ? 2 : 8) == 0) {
            return new MemoryLimit(20_000, 1L << 40);
        }
        return has(Feature.EVICTION) ? new MemoryLimit(35_000, 1L << 40) : MemoryLimit.NONE;
    }

    /// The number of events before the faults stop. The pieces on a slow link and the messages of a
    /// group are events, too. Sites and edges bring more nodes.
    long events(long steps) {
        var events = steps * (has(Feature.SLOW_LINKS) ? 4 : has(Feature.STRONG_KEYS) ? 2 : 1);
        events *= has(Feature.SITES) || has(Feature.EDGES) ? 2 : 1;
        // A run that draws its features has fewer than half of the clients.
        return kind == Kind.DRAWN ? events / 2 : events;
    }

    /// Whether the run continues until the replicas have compared their clocks, which takes many
    /// events.
    boolean looksAtClocks() {
        return has(Feature.WRONG_CLOCKS)
                || has(Feature.SKEWED_CLUSTER_TIME)
                || has(Feature.CLOCK_JUMPS) && seed % (kind == Kind.DRAWN ? 9 : 4) == 0;
    }
}
