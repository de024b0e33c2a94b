package io.minidote.link.tcp;

import static io.minidote.link.HeapShortage.outlasting;

import io.minidote.broadcast.Role;
import io.minidote.link.PeerAddress;
import io.minidote.link.PeerRelation;
import io.minidote.link.Standing;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Decides which callers this node accepts, and takes the addresses that they report.
final class CallerAdmission implements Inbound.Host {

    private static final String REJOIN =
            ", so the writes of this edge reach no hub. If the hubs were restored from a backup, run the command at this edge that minidote restore --edges prints";

    private final LocalPeer self;
    private final KnownNodes peers;
    private final PeerDiscovery discovery;

    /// Whether only members and configured peers are admitted.
    volatile BooleanSupplier refusesStrangers = () -> false;

    CallerAdmission(LocalPeer self, KnownNodes peers, PeerDiscovery discovery) {
        this.self = self;
        this.peers = peers;
        this.discovery = discovery;
    }

    @Override
    public Optional<Peer> introduced(LinkFrame.Hello hello, InetAddress from) {
        var caller = hello.from();
        if (!hello.to().isEmpty() && !hello.to().equals(self.name())) {
            throw new Inbound.Refused(
                    Refusals.OTHER_NODE.formatted(caller.name(), hello.to()) + self.name());
        }
        if (self.is(caller)) {
            return Optional.empty(); // we have asked ourselves
        }
        var relation = self.options().relation(caller.role());
        if (relation == PeerRelation.DIRECT
                && caller.address().place().isLoopback()
                && !from.isLoopbackAddress()) {
            throw refusal(
                    "%s comes from %s, where other nodes can't reach it: set peer.host or peer.advertise to an address that they can reach",
                    caller.address(), from.getHostAddress());
        }
        var standing = self.standing().get();
        demandKnown(caller.name(), standing);
        demandSameCluster(caller, standing);
        if (relation == PeerRelation.UPLINK && self.role().isEdge()) {
            throw refusal(
                    "%s is an edge, and hubs never call edges: remove its address from nodes and join at %s",
                    self.name(), caller.name());
        }
        if (relation == PeerRelation.NONE
                || relation == PeerRelation.UPLINK && hello.way() == LinkFrame.Way.DIRECT) {
            return Optional.empty(); // the welcome shows the caller that it looks for another node
        }
        if (relation == PeerRelation.UPLINK && !standing.allowsUplink(caller.name())) {
            throw refusal(
                    "%s takes no edge now, because it %s",
                    self.name(), standing.unfit().orElse("has cut the link"));
        }
        return Optional.of(admit(caller));
    }

    private void demandKnown(String name, Standing standing) {
        if (refusesStrangers.getAsBoolean()
                && !standing.members().contains(name)
                && self.options().peers().stream().noneMatch(peer -> peer.name().equals(name))) {
            throw refusal(
                    "%s asks its clients for a login or a certificate, but has no password that %s could prove: give all nodes the same peer.password-file, or peer.tls.*",
                    self.name(), name);
        }
    }

    private void demandSameCluster(Introduction caller, Standing standing) {
        var shard = standing.shard();
        if (caller.role().isEdge() && !shard.isEmpty()) {
            throw refusal(
                    "%s belongs to %s; edges need a cluster without shards", self.name(), shard);
        }
        if (!caller.shard().equals(shard)) {
            throw refusal(
                    "%s belongs to %s, %s to %s; members of a cluster need the same shard.name and shard.map",
                    caller.name(),
                    caller.shard().isEmpty() ? "no shard" : caller.shard(),
                    self.name(),
                    shard.isEmpty() ? "no shard" : shard);
        }
        var mine = standing.cluster();
        if (mine != 0 && caller.cluster() != 0 && caller.cluster() != mine) {
            throw refusal(
                    "%s belongs to cluster %016x, %s to cluster %016x%s",
                    caller.address(),
                    caller.cluster(),
                    self.name(),
                    mine,
                    caller.role().isEdge() ? REJOIN : "");
        }
        if (caller.name().equals(self.name())) {
            throw refusal(
                    "%s and this node, at %s, have one name; each node needs a name and a data directory of its own",
                    caller.address(), self.options().advertise());
        }
    }

    private Peer admit(Introduction caller) {
        var peer =
                peers.learn(caller.address(), caller.role())
                        .orElseThrow(() ->
                                refusal(
                                        "%s knows %d nodes already, which is its limit.peers",
                                        self.name(), self.options().maxPeers()));
        var pair = peer.pair();
        if (pair.isPresent() && peer.isAnother(caller)) {
            try {
                pair.get().challenge();
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        }
        peer.admit(caller);
        return peer;
    }

    private static Inbound.Refused refusal(String why, Object... values) {
        return new Inbound.Refused(why.formatted(values));
    }

    @Override
    public void opened(Peer peer, Inbound inbound, Introduction introduction) {
        peers.opened(peer, inbound, introduction);
    }

    @Override
    public void completed(ConnectionPair pair) {
        Thread.ofPlatform()
                .daemon()
                .name("link-%s-to-%s".formatted(self.name(), pair.introduction.name()))
                .start(outlasting(() -> pair.send(peers)));
    }

    @Override
    public void told(Peer from, List<PeerAddress> hubs) {
        if (from.role().isEdge() && !self.role().isEdge()) {
            return; // a hub calls no address that an edge names
        }
        for (var address : hubs) {
            if (!address.name().equals(self.name())) {
                peers.learn(address, Role.HUB);
            } else if (!address.place().equals(self.options().advertise())) {
                discovery.suspect(address.place());
            }
        }
    }

    @Override
    public void toldNeighbours(List<PeerAddress> edges) {
        for (var address : edges) {
            if (!self.role().site().isEmpty() && !address.name().equals(self.name())) {
                peers.learn(address, self.role());
            }
        }
    }
}
