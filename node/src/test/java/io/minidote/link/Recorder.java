package io.minidote.link;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// A receiver that writes down what it is told.
public final class Recorder implements Link.Receiver {

    private final List<String> hints = new ArrayList<>();
    private final List<String> froms = new ArrayList<>();
    private final List<Bytes> messages = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();

    private int arrivals;
    private int interruptions;
    private Standing standing = Standing.NONE;
    private List<PeerAddress> learnt = List.of();

    @Override
    public synchronized void connected(String peer) {
        hints.add("+" + peer);
    }

    @Override
    public synchronized void disconnected(String peer) {
        hints.add("-" + peer);
    }

    @Override
    public synchronized void received(String peer, Bytes message) {
        froms.add(peer);
        messages.add(message);
    }

    @Override
    public synchronized void lost(String peer) {
        losses.add(peer);
    }

    @Override
    public synchronized void arriving(String peer) {
        arrivals++;
    }

    @Override
    public synchronized void interrupted(String peer) {
        interruptions++;
    }

    /// How often an interrupted backlog was reported.
    public synchronized int interruptions() {
        return interruptions;
    }

    /// The peers for which messages were reported as lost.
    public synchronized List<String> losses() {
        return List.copyOf(losses);
    }

    /// How often an incomplete message was reported.
    public synchronized int arrivals() {
        return arrivals;
    }

    @Override
    public synchronized Standing standing() {
        return standing;
    }

    @Override
    public synchronized void learnt(List<PeerAddress> addresses) {
        learnt = List.copyOf(addresses);
    }

    /// What the node is from now on.
    public synchronized void stand(long cluster, String... members) {
        standing = new Standing(cluster, new TreeSet<>(List.of(members)));
    }

    /// The cluster has no member of release 0.8 any more.
    public synchronized void upgrade() {
        standing =
                new Standing(
                        standing.cluster(),
                        standing.members(),
                        "",
                        standing.banned(),
                        standing.edges(),
                        standing.unfit(),
                        Set.of(),
                        true);
    }

    /// The node refuses these names from now on.
    public synchronized void ban(String... names) {
        standing =
                new Standing(
                        standing.cluster(),
                        standing.members(),
                        "",
                        Set.of(names),
                        standing.edges(),
                        standing.unfit(),
                        Set.of(),
                        standing.allProvePasswords());
    }

    /// These members are edges from now on.
    public synchronized void record(Map<String, Role> edges) {
        standing =
                new Standing(
                        standing.cluster(),
                        standing.members(),
                        "",
                        standing.banned(),
                        edges,
                        standing.unfit(),
                        Set.of(),
                        standing.allProvePasswords());
    }

    /// The node serves no edges from now on, or again.
    public synchronized void unfit(Optional<String> why) {
        standing =
                new Standing(
                        standing.cluster(),
                        standing.members(),
                        "",
                        standing.banned(),
                        standing.edges(),
                        why,
                        Set.of(),
                        standing.allProvePasswords());
    }

    /// What was last said to be worth knowing.
    public synchronized List<PeerAddress> learnt() {
        return learnt;
    }

    /// `+b` for connected, `-b` for disconnected.
    public synchronized List<String> hints() {
        return List.copyOf(hints);
    }

    public synchronized List<Bytes> received() {
        return List.copyOf(messages);
    }

    public synchronized List<Bytes> received(String from) {
        var theirs = new ArrayList<Bytes>();
        for (var i = 0; i < froms.size(); i++) {
            if (froms.get(i).equals(from)) {
                theirs.add(messages.get(i));
            }
        }
        return theirs;
    }

    synchronized void forget() {
        hints.clear();
        froms.clear();
        messages.clear();
    }
}
