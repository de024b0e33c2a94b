package io.minidote.link.tcp;

import static io.minidote.link.LinkLog.LOG;

import io.minidote.link.Link;
import io.minidote.link.PeerAddress;
import io.minidote.link.PeerRelation;
import io.minidote.link.Place;
import io.minidote.link.Standing;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Looks for peers where the node was told to look, and asks which nodes are there.
///
/// Names are looked up again and again: all the time while no peer is connected, and now and then
/// otherwise, since other machines may stand behind them. Places of nodes that we hear are not
/// asked. A slow answer may block this thread; no other thread waits for it.
///
/// An edge looks only for the edges of its site, while one may be missing, and ever more rarely. It
/// asks a hub or an edge of another site only once.
final class PeerDiscovery implements Runnable {

    private static final long ROUND_MILLIS = 500;

    /// How often is looked while a peer is connected, in rounds.
    private static final int SELDOM = 20;

    private static final long ANSWER_NANOS = 2_000_000_000L;

    /// How many places said to be another node of our name wait to be asked; more are forgotten.
    private static final int MAX_RIVALS = 8;

    private record Spot(InetAddress host, Place place) {}

    private final LocalPeer self;
    private final KnownNodes peers;
    private final Lookup lookup;
    private final Refusals refusals;
    private final Link.Receiver receiver;
    private final CountDownLatch closed;

    /// The nodes that answered in the last round, by the place that was asked.
    private Map<Spot, String> answered = new HashMap<>();

    /// At an edge: the nodes that have answered, and are not of its site.
    private final Set<String> elsewhere = new HashSet<>();

    private final ArrayDeque<Place> rivals = new ArrayDeque<>();
    private List<PeerAddress> told;

    /// The address at which peers reached this node last. Guarded by this.
    private Optional<PeerAddress> own;

    /// Its address in the last run, unless that still leads to this node.
    private Optional<Place> former;

    /// The connection of the current question, or of the last one.
    private volatile @Nullable PeerClient asking;

    /// @param closed counted down when the link is closed
    PeerDiscovery(
            LocalPeer self,
            KnownNodes peers,
            Lookup lookup,
            Refusals refusals,
            Link.Receiver receiver,
            CountDownLatch closed) {
        this.self = self;
        this.peers = peers;
        this.lookup = lookup;
        this.refusals = refusals;
        this.receiver = receiver;
        this.closed = closed;
        var learnt = self.options().learnt();
        told = learnt.stream().filter(each -> !each.name().equals(self.name())).toList();
        own = learnt.stream().filter(each -> each.name().equals(self.name())).findFirst();
        former = own.map(PeerAddress::place).filter(it -> !it.equals(self.options().advertise()));
    }

    /// Another node with our own name is reported there; we shall ask.
    void suspect(Place place) {
        synchronized (rivals) {
            if (rivals.size() < MAX_RIVALS && !rivals.contains(place)) {
                rivals.add(place);
            }
        }
    }

    /// Gives up on a node that takes too long to answer, even in a handshake.
    void watch() {
        var current = asking;
        if (current != null && System.nanoTime() - current.openedAt > ANSWER_NANOS) {
            current.abandon();
        }
    }

    @Override
    public void run() {
        var round = 0L;
        try {
            do {
                if (self.role().isEdge()
                        ? isDueAtEdge(round)
                        : round % SELDOM == 0 || !peers.anyConnected()) {
                    look();
                    askFormer();
                }
                round++;
                askRivals();
                remember();
            } while (!closed.await(ROUND_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException closing) {
            LOG.debug("{}: the search was interrupted", self.name());
        }
    }

    private boolean isDueAtEdge(long round) {
        var longest =
                Math.max(1, self.options().edgePace().longestPause().toMillis() / ROUND_MILLIS);
        var isDue = round < longest ? Long.bitCount(round) <= 1 : round % longest == 0;
        return isDue && !self.role().site().isEmpty() && mayLackNeighbour(self.standing().get());
    }

    /// A neighbour that is no member yet looks for this edge itself.
    private boolean mayLackNeighbour(Standing standing) {
        return !standing.members().contains(self.name())
                || standing.edges().entrySet().stream()
                        .anyMatch(edge ->
                                edge.getValue().equals(self.role()) && !isKnown(edge.getKey()));
    }

    private void look() throws InterruptedException {
        var answers = new HashMap<Spot, String>();
        for (var spot : spots()) {
            var before = answered.get(spot);
            if (before != null && (isKnown(before) || elsewhere.contains(before))) {
                answers.put(spot, before);
            } else {
                var name = ask(spot);
                if (!name.isEmpty()) {
                    answers.put(spot, name);
                }
            }
        }
        answered = answers;
    }

    /// After a swap of two addresses, only its own former address leads a node to the other one.
    ///
    /// The hello is meant for this node itself. So any other node refuses it and gives its name,
    /// and a stranger learns no address.
    private void askFormer() throws InterruptedException {
        if (former.isEmpty()) {
            return;
        }
        if (peers.direct().allMatch(Peer::connected)) {
            former = Optional.empty();
            return;
        }
        var place = former.get();
        try {
            var host = lookup.addresses(place.host()).getFirst();
            var line = new PeerClient(self, host, place, () -> {});
            asking = line;
            try {
                if (self.is(line.introduce(self.name(), ANSWER_NANOS))) {
                    former = Optional.empty();
                }
            } finally {
                line.abandon();
            }
        } catch (PeerClient.Refused refused) {
            var other = refusals.otherNode(refused.why, self.name());
            other.ifPresent(name -> peers.sighted(name, place));
            if (other.filter(this::isKnown).isPresent()) {
                former = Optional.empty();
            }
        } catch (InterruptedException closing) {
            throw closing;
        } catch (Exception broken) {
            LOG.debug("{}: nobody answers at {}: {}", self.name(), place, "" + broken);
        }
    }

    private boolean isKnown(String name) {
        return name.equals(self.name()) || peers.find(name).filter(Peer::connected).isPresent();
    }

    /// Everywhere that is to be looked, as names stand for it now.
    private Set<Spot> spots() {
        var spots = new HashSet<Spot>();
        var places = new ArrayList<>(self.options().join());
        for (var address : self.options().peers()) {
            if (self.role().isEdge()
                    && peers.find(address.name()).filter(Peer::isRoleKnown).isEmpty()) {
                places.add(address.place());
            }
        }
        for (var place : places) {
            try {
                for (var host : lookup.addresses(place.host())) {
                    if (spots.size() < self.options().maxPeers()) {
                        spots.add(new Spot(host, place));
                    }
                }
            } catch (IOException unknown) {
                refused(place, "there is no host of that name now");
            }
        }
        return spots;
    }

    private void askRivals() throws InterruptedException {
        while (true) {
            Place place;
            synchronized (rivals) {
                if (rivals.isEmpty()) {
                    return;
                }
                place = rivals.remove();
            }
            try {
                ask(new Spot(lookup.addresses(place.host()).getFirst(), place));
            } catch (IOException unknown) {
                LOG.debug("{}: nobody is at {}", self.name(), place);
            }
        }
    }

    /// Asks which node is there, and takes note of it.
    ///
    /// @return its name; empty if there was no answer, or a refusal
    private String ask(Spot spot) throws InterruptedException {
        var at = new Place(spot.host().getHostAddress(), spot.place().port());
        var line = new PeerClient(self, spot.host(), spot.place(), () -> {});
        asking = line;
        try {
            var introduction = line.introduce("", ANSWER_NANOS);
            refusals.welcome(at);
            refusals.welcome(spot.place());
            if (self.options().relation(introduction.role()) != PeerRelation.DIRECT) {
                elsewhere.add(introduction.name());
                peers.find(introduction.name())
                        .ifPresent(it -> peers.stated(it, introduction.role()));
            } else if (!self.is(introduction)) {
                peers.learn(introduction.address(), introduction.role())
                        .ifPresentOrElse(
                                peer -> peer.reachability.met(line.own()),
                                () ->
                                        LOG.debug(
                                                "{}: no room to know {}",
                                                self.name(),
                                                introduction.address()));
            }
            return introduction.name();
        } catch (PeerClient.Refused refused) {
            refused(at, refused.why);
        } catch (InterruptedException closing) {
            throw closing;
        } catch (Exception broken) {
            LOG.debug("{}: nobody answers at {}: {}", self.name(), at, "" + broken);
        } finally {
            line.abandon();
        }
        return "";
    }

    /// At an edge, the place may be a hub's. Its [Uplink] reports those while they matter.
    private void refused(Place place, String why) {
        if (!self.role().isEdge() || why.contains(Refusals.NAME_IN_USE.formatted(self.name()))) {
            refusals.refused(place, why);
        }
    }

    /// Also called before the link closes, so that a short run loses no address.
    synchronized void remember() {
        var learnt = peers.learnt();
        if (!learnt.equals(told)) {
            told = learnt;
            receiver.learnt(learnt);
        }
        var reached = peers.own();
        if (reached.isPresent() && !reached.equals(own)) {
            own = reached;
            receiver.reachedAt(reached.get());
        }
    }
}
