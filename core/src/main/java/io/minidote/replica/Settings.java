package io.minidote.replica;

import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.Role;
import io.minidote.eviction.Eviction;
import io.minidote.membership.Release;
import io.minidote.membership.Seeds;
import io.minidote.state.DedupWindow;
import io.minidote.state.MemoryLimit;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;

/// The settings of a replica.
///
/// @param peers the names of the other configured replicas
/// @param seeds the addresses of nodes whose names are unknown
/// @param startedOver whether an earlier replica of this node was forgotten: then a cluster exists,
///   and this replica founds none by itself
/// @param freshCluster a random number for each start, not 0: the name of a cluster that this
///   replica founds, and the first number of its state transfers and interactive transactions
/// @param maxDrift `clock.max-drift`: a remote time further ahead is not followed
/// @param waitingRequests `limit.waiting-requests`: maximum requests that wait for their clocks
/// @param expectingRequests `limit.expecting-requests`: maximum requests that wait for objects
/// @param openTransactions `limit.open-transactions`: maximum open interactive transactions
/// @param openFor `transaction.timeout`: maximum duration of one
/// @param memory `memory.max` and `memory.reserve`: the limits of the data's weight
/// @param dedup `dedup.window`: the time and number of remembered request ids
/// @param watches `limit.watches` and `limit.watch-history`
/// @param expiring `expiry.delay` and `limit.expired`: the removal of expired content
/// @param release the assumption about the releases of the members
/// @param eviction `maxmemory-policy` and the use of keys, which change while the replica runs
/// @param edges `node.role` and `edge.forget-after`
public record Settings(
        List<String> peers,
        Seeds seeds,
        boolean startedOver,
        long freshCluster,
        ExchangeLimits limits,
        Duration maxDrift,
        int waitingRequests,
        int expectingRequests,
        int openTransactions,
        Duration openFor,
        MemoryLimit memory,
        DedupWindow dedup,
        WatchLimits watches,
        ExpirySettings expiring,
        Release release,
        Eviction eviction,
        EdgeSettings edges) {

    public Settings {
        peers = List.copyOf(new TreeSet<>(peers));
        if (freshCluster == 0) {
            throw new IllegalArgumentException("a cluster's random name is not 0: that means none");
        }
    }

    /// The settings for tests that expect exact clocks: the replica announces no release, and
    /// assumes that all others run the same.
    public static Settings of(List<String> peers, long freshCluster) {
        return of(peers, Seeds.NONE, freshCluster);
    }

    public static Settings of(List<String> peers, Seeds seeds, long freshCluster) {
        return new Settings(
                peers,
                seeds,
                false,
                freshCluster,
                ExchangeLimits.DEFAULT,
                Duration.ofSeconds(60),
                10_000,
                10_000,
                1_000,
                Duration.ofSeconds(60),
                MemoryLimit.NONE,
                DedupWindow.USUAL,
                WatchLimits.USUAL,
                ExpirySettings.USUAL,
                Release.ASSUMED,
                new Eviction(),
                EdgeSettings.USUAL);
    }

    public Settings with(ExpirySettings expiring) {
        return with(startedOver, memory, dedup, release, expiring, edges);
    }

    public Settings with(MemoryLimit memory) {
        return with(startedOver, memory, dedup, release, expiring, edges);
    }

    public Settings with(DedupWindow dedup) {
        return with(startedOver, memory, dedup, release, expiring, edges);
    }

    public Settings with(Release release) {
        return with(startedOver, memory, dedup, release, expiring, edges);
    }

    public Settings with(EdgeSettings edges) {
        return with(startedOver, memory, dedup, release, expiring, edges);
    }

    public Role role() {
        return edges.role();
    }

    public boolean isEdge() {
        return edges.role().isEdge();
    }

    /// The same settings after the data of a forgotten replica was archived.
    public Settings afterStartingOver() {
        return with(true, memory, dedup, release, expiring, edges);
    }

    private Settings with(
            boolean startedOver,
            MemoryLimit memory,
            DedupWindow dedup,
            Release release,
            ExpirySettings expiring,
            EdgeSettings edges) {
        return new Settings(
                peers,
                seeds,
                startedOver,
                freshCluster,
                limits,
                maxDrift,
                waitingRequests,
                expectingRequests,
                openTransactions,
                openFor,
                memory,
                dedup,
                watches,
                expiring,
                release,
                eviction,
                edges);
    }
}
