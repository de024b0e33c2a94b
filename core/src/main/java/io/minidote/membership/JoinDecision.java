package io.minidote.membership;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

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
///   lowest name continues when it has all that the others have.
///
/// Only hubs count in all of this. An edge asks a complete hub, and otherwise waits.
public final class JoinDecision {

    /// The next step of this replica towards the cluster.
    public sealed interface Step {
        record Wait(String why) implements Step {}

        record FoundCluster() implements Step {}

        record Ask(ReplicaId donor) implements Step {}

        /// Broadcast this replica's own join: no other replica can.
        record JoinAlone() implements Step {}
    }

    private record Heard(ReplicaId from, long cluster, PeerMessage.Hello hello, Instant at) {}

    public final NearDonors nearDonors;

    private final ReplicaId self;
    private final Role role;
    private final Seeds seeds;
    private final boolean startedOver;

    /// The names of all replicas this one was configured with, its own included.
    private final SortedSet<String> names;

    /// The names of the replicas that found the cluster together, ascending. Once [#listed] is true
    /// they stay: no replica has two lists, so two lists that found clusters have no name in
    /// common.
    private List<String> configured;

    private boolean listed;
    private final Duration silentAfter;

    /// The latest greeting of each peer, by name.
    private final Map<String, Heard> heard = new TreeMap<>();

    /// Forgotten replicas that are not complete, by name, with the time of their last greeting.
    private final Map<String, Instant> incomplete = new TreeMap<>();

    /// Forgotten replicas that are complete, by name, with the time of their last greeting: members
    /// of another side.
    private final Map<String, Instant> elsewhere = new TreeMap<>();

    /// The cluster of a complete peer, once there was one.
    private long adopted;

    /// Whether an operator has stated that no other node has data.
    private boolean isAlone;

    private Optional<String> refusal = Optional.empty();
    private int attempts;

    /// @param seeds where to find other nodes whose names are unknown
    /// @param startedOver whether an earlier replica of this disk was forgotten
    /// @param peers the names of the other replicas it was configured with
    public JoinDecision(
            ReplicaId self,
            Role role,
            Seeds seeds,
            boolean startedOver,
            List<String> peers,
            Duration silentAfter) {
        this.self = self;
        this.silentAfter = silentAfter;
        this.role = role;
        this.seeds = seeds;
        nearDonors = new NearDonors(self, silentAfter);
        this.startedOver = startedOver;
        names = new TreeSet<>(peers);
        names.add(self.name());
        configured = startedOver ? List.of(self.name()) : List.copyOf(names);
        listed = !startedOver && (seeds.isEmpty() || !peers.isEmpty());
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

    /// Records the greeting of a peer.
    ///
    /// @param mine this replica's cluster, 0 if none
    /// @return whether it contains anything new
    public boolean hello(Envelope envelope, PeerMessage.Hello hello, long mine, Instant now) {
        var name = envelope.from().name();
        var before = heard.get(name);
        if (before != null && isOlder(envelope.from(), hello.phase(), before)) {
            return false;
        }
        heard.put(name, new Heard(envelope.from(), envelope.cluster(), hello, now));
        list();
        if (mine == 0
                && hello.phase() == Phase.COMPLETE
                && adopted == 0
                && !hello.role().isEdge()) {
            adopted = envelope.cluster();
        }
        return before == null
                || !before.from().equals(envelope.from())
                || before.hello().phase() != hello.phase()
                || !isCurrent(before.hello()) && isCurrent(hello);
    }

    /// Whether a report was overtaken by a later one: a replica that has had data is never empty
    /// again.
    private static boolean isOlder(ReplicaId from, Phase phase, Heard before) {
        return from.equals(before.from())
                && phase == Phase.EMPTY
                && before.hello().phase() != Phase.EMPTY;
    }

    /// Whether a hello may count for a founding. One with another addressee may be older than this
    /// replica: its sender may have joined the cluster of an earlier replica of this name since.
    private boolean isCurrent(PeerMessage.Hello hello) {
        return hello.addressee().map(self::equals).orElse(true);
    }

    /// Records the greeting of a forgotten replica. This replica does not wait for an incomplete
    /// one.
    public void helloOfForgotten(ReplicaId forgotten, boolean isComplete, Instant now) {
        (isComplete ? incomplete : elsewhere).remove(forgotten.name());
        (isComplete ? elsewhere : incomplete).put(forgotten.name(), now);
    }

    /// The number of forgotten replicas that are complete: members of another side.
    public int elsewhere() {
        return elsewhere.size();
    }

    /// Makes the lowest names the list of founders, as soon as as many as expected were heard.
    private void list() {
        if (!listed && !startedOver && seeds.expect() > 0 && hubs().size() + 1 >= seeds.expect()) {
            var names = new TreeSet<>(hubNames());
            names.add(self.name());
            configured = names.stream().limit(seeds.expect()).toList();
            listed = true;
        }
    }

    /// Counts the latest greeting of a replica as if it had arrived again.
    public void repeatGreeting(ReplicaId replica, Instant now) {
        heard.computeIfPresent(
                replica.name(),
                (_, it) ->
                        it.from().equals(replica)
                                ? new Heard(replica, it.cluster(), it.hello(), now)
                                : it);
    }

    /// The latest greetings of the hubs.
    private List<Heard> hubs() {
        return heard.values().stream().filter(each -> !each.hello().role().isEdge()).toList();
    }

    private List<String> hubNames() {
        return hubs().stream().map(each -> each.from().name()).toList();
    }

    public void forget(String name) {
        heard.remove(name);
    }

    /// Whether `replica` reports that it is complete.
    public boolean isComplete(ReplicaId replica) {
        return heard.values().stream()
                .anyMatch(each ->
                        each.from().equals(replica) && each.hello().phase() == Phase.COMPLETE);
    }

    public boolean isCompleteHub(ReplicaId replica) {
        return isComplete(replica) && roleOf(replica.name()).filter(Role::isEdge).isEmpty();
    }

    /// Whether a replica has reported that it lacks its own join.
    public boolean isJoining(ReplicaId replica) {
        return hears(replica) && !isComplete(replica);
    }

    /// Whether a complete hub of this cluster is heard whose join is missing in `membership`.
    public boolean hearsUnknownHub(Membership membership) {
        return heardIn(membership.cluster(), Phase.COMPLETE).stream()
                .map(Heard::from)
                .anyMatch(hub -> !membership.contains(hub) && !membership.isForgotten(hub));
    }

    /// The role that the node of this name has stated, if it was heard lately.
    public Optional<Role> roleOf(String name) {
        return Optional.ofNullable(heard.get(name)).map(each -> each.hello().role());
    }

    /// The replica that was heard last under a name.
    public Optional<ReplicaId> replicaOf(String name) {
        return Optional.ofNullable(heard.get(name)).map(Heard::from);
    }

    /// Whether `replica` itself has been heard lately.
    public boolean hears(ReplicaId replica) {
        return replicaOf(replica.name()).filter(replica::equals).isPresent();
    }

    /// Whether another has been heard under the name of `replica`.
    public boolean hasSuccessor(ReplicaId replica) {
        return replicaOf(replica.name()).isPresent() && !hears(replica);
    }

    /// The names of the reachable peers.
    public SortedSet<String> heard(Instant now) {
        forgetSilent(now);
        return new TreeSet<>(heard.keySet());
    }

    private void forgetSilent(Instant now) {
        heard.values().removeIf(each -> each.at().plus(silentAfter).isBefore(now));
        incomplete.values().removeIf(at -> at.plus(silentAfter).isBefore(now));
        elsewhere.values().removeIf(at -> at.plus(silentAfter).isBefore(now));
    }

    /// @param takesState whether a state is arriving or being loaded. Its cluster stays adopted
    ///   without greetings: they may wait behind its chunks, and the loading needs no peer
    public Step step(
            Phase phase,
            VectorClock clock,
            Membership membership,
            boolean takesState,
            Instant now) {
        forgetSilent(now);
        var cluster = membership.cluster() == 0 ? adopted : membership.cluster();
        var complete = heardIn(cluster, Phase.COMPLETE).stream().map(Heard::from).toList();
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
        return phase == Phase.EMPTY ? found() : continueWithoutMember(clock, membership);
    }

    private List<Heard> heardIn(long cluster, Phase phase) {
        return hubs().stream()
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
            if (roleOf(name).filter(Role::isEdge).isPresent()) {
                return new Step.Wait(
                        name
                                + " is an edge, and founds no cluster: remove it from the nodes of all hubs");
            }
        }
        var missing = missing(configured);
        if (!missing.isEmpty()) {
            return new Step.Wait("waiting to hear from " + String.join(", ", missing));
        }
        for (var each : hubs()) {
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
                hubs().stream()
                        .filter(each -> !isCurrent(each.hello()))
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
        if (hubs().isEmpty()) {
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
    private Step continueWithoutMember(VectorClock clock, Membership membership) {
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
        var alike = heardIn(membership.cluster(), Phase.JOINING);
        for (var each : alike) {
            if (!clock.covers(each.hello().clock())) {
                return new Step.Wait("fetching what " + each.from().name() + " has");
            }
        }
        var lowest = self.name();
        for (var each : alike) {
            lowest = lowest.compareTo(each.from().name()) < 0 ? lowest : each.from().name();
        }
        return lowest.equals(self.name())
                ? new Step.JoinAlone()
                : new Step.Wait("waiting for " + lowest + " to go on");
    }

    private List<String> missing(Iterable<String> names) {
        var missing = new ArrayList<String>();
        names.forEach(name -> {
            if (!name.equals(self.name())
                    && !heard.containsKey(name)
                    && !incomplete.containsKey(name)) {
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
