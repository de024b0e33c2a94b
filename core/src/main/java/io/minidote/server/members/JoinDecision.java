package io.minidote.server.members;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.membership.Seeds;
import io.minidote.replica.Settings;
import io.minidote.server.peers.Greeted;
import io.minidote.server.peers.Presence;
import io.minidote.server.peers.Silence;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decides how an incomplete replica becomes a member: whether it waits, asks a member, or founds a
/// cluster.
///
/// - *A peer is complete:* the replica asks it to broadcast its join, and is complete when that
///   join is delivered to it. The join comes after everything that the member had.
/// - *All configured peers are empty:* the lowest name founds the cluster, if all of them expect
///   that. Their hellos must be addressed to it. A replica without peers founds at once.
/// - *Only addresses are known:* the replica waits for a peer with data. If it knows how many
///   replicas to expect, it takes the first names it hears as its list of peers.
/// - *It has started over:* a cluster exists, so it founds none, and no peer founds one with it.
/// - *It has data and no peer is complete,* because all lost the end of their logs at once: the
///   lowest name continues when it has all that the others have. It first listens for an edge,
///   which may have stable events that all hubs have lost.
///
/// Otherwise only hubs count. An edge asks a complete hub, and otherwise waits.
///
/// Only a current hello counts for a founding, because a delayed one can be from a node that has
/// joined a cluster since. The list from `join-expect` holds for the life of the process, and two
/// such lists that found clusters have no node in common. So a listed node that never returns is
/// waited for until a restart or `--found`. If a cluster has grown beyond twice `join-expect`, a
/// wiped half that is cut off founds a second cluster.
///
/// A replica that is incomplete and hears no complete one waits for every node of its list and
/// every member in its data.
public final class JoinDecision {

    /// The next step of this replica towards the cluster.
    public sealed interface Step {
        record Wait(String why) implements Step {}

        record AwaitEdge() implements Step {}

        record FoundCluster() implements Step {}

        record Ask(ReplicaId donor) implements Step {}

        /// Broadcast this replica's own join: no other replica can.
        record JoinAlone() implements Step {}
    }

    final NearDonors nearDonors;

    private final ReplicaId self;
    private final Presence peers;
    private final Role role;
    private final Seeds seeds;

    /// Whether an earlier replica of this disk was forgotten.
    private final boolean startedOver;

    /// The names of all replicas this one was configured with, its own included.
    private final SortedSet<String> names;

    /// The names of the replicas that found the cluster together, ascending. Once [#listed] is true
    /// they stay: no replica has two lists, so two lists that found clusters have no name in
    /// common.
    private List<String> configured;

    private boolean listed;

    /// The cluster of a complete peer, once there was one.
    private long adopted;

    /// Whether an operator has stated that no other node has data.
    private boolean isAlone;

    private Optional<String> refusal = Optional.empty();
    private int attempts;

    private final ExchangeLimits limits;

    /// The time at which all hubs were first heard, and none was complete.
    private @Nullable Instant hubsMet;

    public JoinDecision(ReplicaId self, Settings settings, Presence peers) {
        this.self = self;
        this.peers = peers;
        role = settings.role();
        seeds = settings.seeds();
        limits = settings.limits();
        startedOver = settings.startedOver();
        nearDonors = new NearDonors(self, Silence.ABSENT.length(settings.limits()));
        names = new TreeSet<>(settings.peers());
        names.add(self.name());
        configured = startedOver ? List.of(self.name()) : List.copyOf(names);
        listed = !startedOver && (seeds.isEmpty() || !settings.peers().isEmpty());
    }

    public List<String> configured() {
        return configured;
    }

    /// The cluster a replica without one has decided to join; 0 before that.
    public long adopted() {
        return adopted;
    }

    /// A member has refused to admit this replica.
    public void refused(String why) {
        refusal = Optional.of(why);
    }

    /// Why the last attempt to join was refused.
    public Optional<String> refusal() {
        return refusal;
    }

    /// An operator states that all nodes for which this replica waits have no data or never return
    /// (`--found`).
    public void declareAlone() {
        isAlone = true;
    }

    /// A peer has greeted.
    ///
    /// @param mine this replica's cluster, 0 if none
    public void greeted(Greeted greeting, long mine) {
        list();
        var hello = greeting.hello();
        if (mine == 0
                && hello.phase() == Phase.COMPLETE
                && adopted == 0
                && !hello.role().isEdge()) {
            adopted = greeting.cluster();
        }
    }

    /// Makes the lowest names the list of founders, as soon as as many as expected were heard.
    private void list() {
        if (!listed
                && !startedOver
                && seeds.expect() > 0
                && peers.greetingsOfHubs().size() + 1 >= seeds.expect()) {
            var names = new TreeSet<>(hubNames());
            names.add(self.name());
            configured = names.stream().limit(seeds.expect()).toList();
            listed = true;
        }
    }

    private List<String> hubNames() {
        return peers.greetingsOfHubs().stream().map(each -> each.from().name()).toList();
    }

    /// @param takesState whether a state is arriving or being loaded. Its cluster stays adopted
    ///   without greetings: they may wait behind its chunks, and the loading needs no peer
    public Step step(
            Phase phase,
            VectorClock clock,
            Membership membership,
            boolean takesState,
            Instant now) {

        var cluster = membership.cluster() == 0 ? adopted : membership.cluster();
        var complete = heardIn(cluster, Phase.COMPLETE).stream().map(Greeted::from).toList();
        if (!complete.isEmpty()) {
            var donors =
                    phase == Phase.EMPTY && !role.isEdge()
                            ? nearDonors.among(complete, takesState, now)
                            : complete;
            return donors.isEmpty()
                    ? new Step.Wait("waiting for a member at the site " + nearDonors.site())
                    : new Step.Ask(donors.get(attempts++ % donors.size()));
        }
        if (phase == Phase.EMPTY && takesState) {
            return new Step.Wait("joining the cluster");
        }
        if (phase == Phase.EMPTY) {
            adopted = 0; // its complete members are silent, and may return without it
        }
        if (role.isEdge()) {
            return new Step.Wait("waiting for a hub: only a hub admits an edge");
        }
        return phase == Phase.EMPTY ? found() : continueWithoutMember(clock, membership, now);
    }

    private List<Greeted> heardIn(long cluster, Phase phase) {
        return peers.greetingsOfHubs().stream()
                .filter(each -> each.cluster() == cluster && each.hello().phase() == phase)
                .toList();
    }

    private Step found() {
        if (isAlone || listed && configured.equals(List.of(self.name()))) {
            return new Step.FoundCluster();
        }
        if (!listed) {
            return new Step.Wait(waitingForPeer());
        }
        for (var name : configured) {
            if (peers.roleOf(name).filter(Role::isEdge).isPresent()) {
                return new Step.Wait(
                        name
                                + " is an edge, and founds no cluster: remove it from the nodes of all hubs");
            }
        }
        var missing = missing(configured);
        if (!missing.isEmpty()) {
            return new Step.Wait("waiting to hear from " + String.join(", ", missing));
        }
        for (var each : peers.greetingsOfHubs()) {
            if (each.hello().phase() != Phase.EMPTY) {
                return new Step.Wait(
                        "waiting for %s, which has data of cluster %016x, to be complete"
                                .formatted(each.from().name(), each.cluster()));
            }
            if (each.cluster() != 0) {
                return new Step.Wait(
                        "waiting for the cluster %016x, which %s is joining"
                                .formatted(each.cluster(), each.from().name()));
            }
            if (configured.contains(each.from().name())
                    && !each.hello().configured().equals(configured)) {
                return new Step.Wait(
                        "this replica was configured with the nodes %s, but %s with %s: they must be the same"
                                .formatted(
                                        configured, each.from().name(), each.hello().configured()));
            }
        }
        if (!self.name().equals(configured.getFirst())) {
            return new Step.Wait("waiting for " + configured.getFirst() + " to found the cluster");
        }
        var unanswered =
                peers.greetingsOfHubs().stream()
                        .filter(each -> !each.isFor(self))
                        .map(each -> each.from().name())
                        .filter(configured::contains)
                        .toList();
        return unanswered.isEmpty()
                ? new Step.FoundCluster()
                : new Step.Wait("waiting for an answer from " + String.join(", ", unanswered));
    }

    private String waitingForPeer() {
        if (startedOver) {
            return "waiting for a member of the cluster that goes on without its earlier replica:"
                    + " if there is none, start one node with --new-replica --found on its data in aside/";
        }
        if (peers.greetingsOfHubs().isEmpty()) {
            return "waiting for a node at " + seeds.where();
        }
        var names = String.join(", ", hubNames());
        return seeds.expect() > 0
                ? "heard %s, but join-expect is %d nodes".formatted(names, seeds.expect())
                : ("heard %s, and none has data to join: give one of them --found if no "
                                + "node has any")
                        .formatted(names);
    }

    /// Continues without a complete member: only when every replica that could be one has reported
    /// that it is not. A log that lost its end may have lost the joins of others with it, so the
    /// configured names count too.
    private Step continueWithoutMember(VectorClock clock, Membership membership, Instant now) {
        if (isAlone) {
            return new Step.JoinAlone();
        }
        var names = new TreeSet<>(this.names);
        names.addAll(configured);
        membership.edges().keySet().forEach(edge -> names.remove(edge.name()));
        membership.hubs().forEach(hub -> names.add(hub.name()));
        var missing = missing(names);
        if (!missing.isEmpty()) {
            return new Step.Wait(
                    "waiting for a complete member, or to hear from " + String.join(", ", missing));
        }
        hubsMet = hubsMet == null ? now : hubsMet;
        var alike = heardIn(membership.cluster(), Phase.JOINING);
        for (var each : alike) {
            var theirs = each.hello().clock();
            if (!clock.covers(theirs) && !isOfOtherSide(theirs, membership)) {
                return new Step.Wait("fetching what " + each.from().name() + " has");
            }
        }
        var lowest = self.name();
        for (var each : alike) {
            lowest = lowest.compareTo(each.from().name()) < 0 ? lowest : each.from().name();
        }
        if (!lowest.equals(self.name())) {
            return new Step.Wait("waiting for " + lowest + " to go on");
        }
        return awaitsEdge(clock, membership, Duration.between(hubsMet, now))
                ? new Step.AwaitEdge()
                : new Step.JoinAlone();
    }

    /// Whether a clock has events of a retired replica beyond its cut. They can never be fetched.
    private static boolean isOfOtherSide(VectorClock clock, Membership membership) {
        return membership.retired().entrySet().stream()
                .anyMatch(retired -> clock.get(retired.getKey()) > retired.getValue().at());
    }

    /// An edge refuses updates that lack its stable events. Each edge has all events that are
    /// stable anywhere, so one is enough. An edge with a network calls within a minute, but all may
    /// be absent for weeks.
    private boolean awaitsEdge(VectorClock clock, Membership membership, Duration waited) {
        var edges = membership.edges().keySet().stream().filter(membership::remains).toList();
        return !edges.isEmpty()
                && edges.stream()
                        .flatMap(edge -> peers.greetedWith(edge).stream())
                        .noneMatch(clock::covers)
                && waited.compareTo(Silence.LOST.length(limits)) < 0;
    }

    private List<String> missing(Iterable<String> names) {
        var missing = new ArrayList<String>();
        names.forEach(name -> {
            if (!name.equals(self.name())
                    && peers.replicaOf(name).isEmpty()
                    && !peers.isForgottenAlone(name)) {
                missing.add(name);
            }
        });
        return missing;
    }

    /// The clusters of a peer and of this replica, in words, if they differ.
    public static Optional<String> stranger(Envelope envelope, long mine) {
        return mine != 0 && envelope.cluster() != 0 && envelope.cluster() != mine
                ? Optional.of(
                        "%s belongs to cluster %016x, this replica to %016x"
                                .formatted(envelope.from(), envelope.cluster(), mine))
                : Optional.empty();
    }
}
