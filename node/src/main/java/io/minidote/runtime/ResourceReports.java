package io.minidote.runtime;

import io.minidote.base.Capability;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage.EdgeResources;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.PeerCodec;
import io.minidote.link.Link;
import io.minidote.link.Priority;
import io.minidote.replica.Status;
import io.minidote.storage.FileDisk;
import io.minidote.storage.NodeStorage;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// The certificates and disks of edges. No monitor reaches an edge behind NAT, so it reports them
/// to its uplink.
///
/// That hub keeps the report while the edge is offline, until the edge calls another hub. So at
/// most one hub shows an edge, and no outdated report raises an alert.
public final class ResourceReports {

    private static final Duration LOOK_EVERY = Duration.ofSeconds(2);

    /// The link may be metered, and loses a message only rarely.
    private static final Duration REPEAT_EVERY = Duration.ofMinutes(10);

    private record Told(EdgeResources resources, Instant at) {}

    private final Optional<Link> link;
    private final NodeStorage storage;

    /// At a hub: the latest report of each edge.
    private final Map<ReplicaId, EdgeResources> reports = new ConcurrentHashMap<>();

    /// At an edge: the latest report on the present connection, by the name of the hub.
    private final Map<String, Told> told = new ConcurrentHashMap<>();

    private Instant next = Instant.EPOCH;

    ResourceReports(Optional<Link> link, NodeStorage storage) {
        this.link = link;
        this.storage = storage;
    }

    /// Sends the report of an edge if it is due, and drops the outdated ones at a hub.
    ///
    /// @param free measures the free bytes of the disk
    void step(Instant now, Status status, Supplier<OptionalLong> free) {
        if (link.isEmpty() || now.isBefore(next)) {
            return;
        }
        next = now.plus(LOOK_EVERY);
        reports.keySet().removeIf(edge -> isOutdated(edge, status));
        var hub = status.edges().uplink();
        if (hub.isEmpty() || !Capability.RESOURCES_OF_EDGES.isIn(status.upgrade().level())) {
            return;
        }
        var own = measure(free.get());
        if (isDue(hub.get().name(), own, now)) {
            told.put(hub.get().name(), new Told(own, now));
            var envelope = new Envelope(status.self(), status.membership().cluster(), own);
            link.get().send(hub.get().name(), PeerCodec.write(envelope), Priority.URGENT);
        }
    }

    /// The status may be older than the connection that has brought a report.
    private boolean isOutdated(ReplicaId edge, Status status) {
        var connection = link.orElseThrow().status().peers().get(edge.name());
        var visit = status.edges().edges().get(edge);
        return status.membership().isForgotten(edge)
                || (connection == null || !connection.connected())
                        && (visit == null
                                || visit.uplink()
                                        .filter(hub -> !hub.equals(status.self()))
                                        .isPresent());
    }

    private EdgeResources measure(OptionalLong free) {
        var end =
                link.orElseThrow().certificateEnds().values().stream()
                        .min(Comparator.naturalOrder());
        var size = storage.folder().map(FileDisk::size).orElseGet(OptionalLong::empty);
        return new EdgeResources(
                Math.max(0, end.map(Instant::getEpochSecond).orElse(0L)),
                free.isPresent() ? size.orElse(0) : 0,
                Math.max(0, free.orElse(0)));
    }

    private boolean isDue(String hub, EdgeResources own, Instant now) {
        var before = told.get(hub);
        return before == null
                || !now.isBefore(before.at().plus(REPEAT_EVERY))
                || own.certificateEnd() != before.resources().certificateEnd()
                || own.diskSize() != before.resources().diskSize()
                || Math.abs(own.diskFree() - before.resources().diskFree()) > own.diskSize() / 100;
    }

    /// @param edge is a member
    public void received(ReplicaId edge, EdgeResources resources) {
        reports.keySet().removeIf(each -> each.name().equals(edge.name()) && !each.equals(edge));
        reports.put(edge, resources);
    }

    public void disconnected(String peer) {
        told.remove(peer);
    }

    /// The latest reports by the names of the edges.
    public SortedMap<String, EdgeResources> byName() {
        var byName = new TreeMap<String, EdgeResources>();
        reports.forEach((edge, resources) -> byName.put(edge.name(), resources));
        return byName;
    }
}
