package io.minidote.node;

import io.minidote.clock.ReplicaId;
import io.minidote.consensus.GroupOptions;
import io.minidote.link.Link;
import io.minidote.near.NearStatus;
import io.minidote.node.report.CertificateReport;
import io.minidote.node.report.FaultsReport;
import io.minidote.node.report.NearReport;
import io.minidote.node.report.ShardReport;
import io.minidote.node.report.ShardStatus;
import io.minidote.node.report.SitesReport;
import io.minidote.node.report.StatusReport;
import io.minidote.node.report.StrongReport;
import io.minidote.node.report.UplinkReport;
import io.minidote.replica.Status;
import io.minidote.runtime.LagTracker;
import io.minidote.runtime.Loop;
import io.minidote.storage.UnsharedUpdates;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Collects the values of a node for its reports.
final class Reports {

    private Reports() {}

    static StatusReport status(Node node, Status replica) {
        var runtime = node.started();
        var loop = runtime.loop;
        var lags = new TreeMap<ReplicaId, LagTracker.Lag>();
        for (var peer : replica.peers()) {
            lags.put(peer.replica(), loop.statusReader().behind(replica.persisted(), peer.clock()));
        }
        var sites = SitesReport.of(replica, loop.statusReader().traffic().totals());
        return new StatusReport(
                replica,
                node.serving(),
                runtime.readiness.reasons(),
                node.refusesRedisWrites(),
                node.view().move(),
                shards(node, replica),
                strong(node, replica),
                node.age(),
                loop.statusReader().peakMemory(),
                runtime.memory.report(System.nanoTime()),
                lags,
                runtime.storage.log().path(""),
                loop.writer().appendedBytes(),
                disk(loop, replica),
                loop.writer().diskFull(),
                runtime.mailbox.requests(),
                runtime.mailbox.bytes(),
                runtime.mailbox.dropped(),
                runtime.malformed(),
                new FaultsReport(replica, unnamed(node)),
                certificates(node),
                runtime.link.map(here -> here.status()),
                sites,
                near(node.near().status(), sites),
                uplink(node, replica),
                runtime.cuttable.map(here -> here.cuts()).orElseGet(TreeSet::new),
                loop.capacities().reports(),
                runtime.reissuer.progress(),
                node.searchAdvice.get(),
                runtime.storage.folder().isPresent()
                        ? unprotected(runtime.configuration)
                        : List.of()); // in memory there are no ports
    }

    private static NearReport near(NearStatus near, SitesReport sites) {
        var role =
                switch (near.role()) {
                    case ALONE -> NearReport.Role.NONE;
                    case PRIMARY -> NearReport.Role.PRIMARY;
                    case FOLLOWER -> NearReport.Role.FOLLOWER;
                    case GATHERING, ENDING, SEEKING -> NearReport.Role.CHANGING;
                    case WITHDRAWN -> NearReport.Role.WITHDRAWN;
                };
        var site = sites.sites().of(sites.self());
        var distantAtSite =
                sites.members().stream()
                        .filter(hub -> !site.isEmpty() && sites.sites().of(hub).equals(site))
                        .map(ReplicaId::name)
                        .filter(near.distant()::containsKey)
                        .toList();
        return new NearReport(
                role,
                near.members(),
                near.primary(),
                near.via(),
                near.absent(),
                near.down(),
                near.distant(),
                distantAtSite,
                near.tunnels(),
                near.changes(),
                near.uncopied());
    }

    static Optional<UplinkReport> uplink(Node node, Status replica) {
        var edge = replica.edges();
        var unsent = node.loop().statusReader().unsentUpdates();
        return node.configuration().isEdge()
                ? Optional.of(new UplinkReport(edge.uplink(), edge.contactAgo(), unsent))
                : Optional.empty();
    }

    private static List<String> unprotected(Configuration configuration) {
        return configuration.get(Setting.UNPROTECTED_PORTS) == OpenPorts.Policy.ALLOW
                ? List.of()
                : PortWarnings.of(configuration);
    }

    private static StatusReport.Disk disk(Loop loop, Status replica) {
        return new StatusReport.Disk(
                loop.log().bytes(),
                Duration.between(loop.log().begun(), Instant.now()),
                loop.archive().heldBack(),
                UnsharedUpdates.of(replica).prunedFrom(loop.log(), replica.persisted()),
                loop.archive().snapshotBytes(),
                loop.archive().largestSnapshot(loop.log()),
                loop.archive().savedAt(),
                Math.max(0, loop.log().appended() - loop.archive().savedTransactions()),
                loop.archive().isSaving());
    }

    /// None in a database without shards.
    private static List<ShardStatus> shards(Node node, Status status) {
        var own = node.shard().orElse(null);
        if (own == null) {
            return List.of();
        }
        var here = ShardReport.of(ShardReport.state(node.view(), node.serving(), status));
        return own.map().all().stream()
                .map(shard ->
                        shard.equals(own.map().own())
                                ? new ShardStatus(shard, true, here, Optional.empty())
                                : new ShardStatus(
                                        shard, false, own.report(shard), own.trouble(shard)))
                .toList();
    }

    static StrongReport strong(Node node, Status status) {
        return StrongReport.of(
                status, GroupOptions.of(node.configuration().get(Setting.STRONG_VOTERS)));
    }

    private static CertificateReport certificates(Node node) {
        var ends = new TreeMap<>(node.certificateEnds());
        ends.putAll(node.doorCertificateEnds());
        return new CertificateReport(ends, Instant.now());
    }

    private static List<String> unnamed(Node node) {
        return node.started().link.map(Link::unnamedCertificates).orElse(List.of());
    }

    /// Why a ban does not keep a hostile node out.
    static Optional<String> caveat(Node node) {
        return node.configuration().get(Setting.PEER_TLS_CERTIFICATE).isEmpty()
                ? Optional.of("without peer.tls.* an expelled node can return under another name")
                : FaultsReport.caveat(unnamed(node));
    }
}
