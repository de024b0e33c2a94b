package io.minidote.server.members;

import io.minidote.broadcast.AntiEntropy;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Member;
import io.minidote.membership.Membership;
import io.minidote.server.peers.Presence;
import io.minidote.server.peers.Silence;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/// Decides how members are removed: because they leave, because an operator forgets them, or
/// because their name has returned on a fresh disk.
///
/// The progress of each removal is in the [Membership], which only delivered transactions change.
/// From it this class derives which transaction the replica has to issue next, whether it may begin
/// to forget a member, and whether it must start over itself.
///
/// **Two sides that have forgotten each other.** A replica that is told by a member of its own side
/// starts over. If the other side tells it, it compares the remaining members of both. If a member
/// remains on both sides, neither yields before that member has reported. After several forced
/// splits at once, members may wait for one that has started over; one more `forget` ends that
/// wait.
///
/// **Restored disks.** A member from an old disk is a new replica, which a complete member of its
/// side must admit. It counts only the members that can still exist: neither itself, nor members
/// with a successor. If it hears none of them, and they are no more than the other side has, it
/// starts over and joins the complete side. Its own side may still be alive and win later. It then
/// starts over again, which loses nothing.
public final class RemovalDecision {

    private final ReplicaId self;
    private final Presence peers;

    /// The wait of an excused replica before it reports unasked.
    private final Duration patience;

    /// The latest membership for which this replica has no transaction left to issue.
    private Membership decided = Membership.NONE;

    /// The start of the time in which this replica is excused, and could report without harm.
    private Optional<Instant> excusedSince = Optional.empty();

    public RemovalDecision(ReplicaId self, ExchangeLimits limits, Presence peers) {
        this.self = self;
        this.peers = peers;
        patience = Silence.ABSENT.length(limits);
    }

    // --- joining

    /// Why `joiner` may not join now.
    ///
    /// A living member of the same name keeps it out.
    ///
    /// The joiner must not have more events of a leaving member than this replica: members accept
    /// no more of them.
    ///
    /// @param brings the clock of the joiner
    public Optional<String> keepsOut(
            ReplicaId joiner, VectorClock brings, Membership membership, VectorClock delivered) {
        for (var leaver : membership.leaving().keySet()) {
            if (brings.get(leaver) > delivered.get(leaver)) {
                return Optional.of(
                        "%s is being forgotten, and %s brings updates of it that may be cut off"
                                .formatted(leaver, joiner));
            }
        }

        for (var member : membership.remaining()) {
            if (member.name().equals(joiner.name())) {
                var sign = peers.signOfLifeBeside(member, joiner);
                if (sign.isPresent()) {
                    return Optional.of(
                            "the name %s is in use: %s %s"
                                    .formatted(joiner.name(), member, sign.get()));
                }
            }
        }
        return Optional.empty();
    }

    /// An earlier replica of the joiner's name that can be forgotten. It will never report again
    /// how much it has of the leaving members, and their removal waits for that report.
    public Optional<ReplicaId> replaced(ReplicaId joiner, Membership membership) {
        return membership.remaining().stream()
                .filter(each -> each.name().equals(joiner.name()))
                .filter(each -> judge(each, false, membership) instanceof Verdict.Forget)
                .findFirst();
    }

    // --- forgetting

    /// The decision about an operator's request.
    public sealed interface Verdict {
        record Forget(ReplicaId replica) implements Verdict {}

        record Refused(String why) implements Verdict {}
    }

    /// Whether to forget a member.
    ///
    /// @param name its name, or `name#incarnation`
    public Verdict judge(String name, boolean force, Membership membership) {
        var meant =
                membership.members().stream()
                        .filter(each -> each.name().equals(name) || each.toString().equals(name))
                        .toList();
        var staying = meant.stream().filter(membership::remains).toList();
        if (meant.isEmpty() && isEarlierSelf(name)) {
            return new Verdict.Forget(ReplicaId.parse(name).orElseThrow());
        }
        if (meant.isEmpty()) {
            return refused("'%s' is no member; these are: %s", name, words(membership.members()));
        }
        if (staying.isEmpty()) {
            return new Verdict.Forget(meant.getFirst()); // it has begun already
        }
        if (staying.size() > 1) {
            return refused("'%s' may be any of %s: say which", name, words(staying));
        }
        return judge(staying.getFirst(), force, membership);
    }

    /// Whether to forget a replica whose disk is reported as destroyed. It may be forgotten
    /// already.
    public Verdict judgeDestroyed(String name, boolean force, Membership membership) {
        var verdict = judge(name, force, membership);
        var retired =
                membership.retired().keySet().stream()
                        .filter(each -> each.toString().equals(name) || each.name().equals(name))
                        .toList();
        if (membership.members().stream().noneMatch(each -> each.name().equals(name))
                && !retired.isEmpty()) {
            verdict =
                    retired.size() == 1
                            ? new Verdict.Forget(retired.getFirst())
                            : refused("'%s' may be any of %s: say which", name, words(retired));
        }
        return verdict instanceof Verdict.Forget(var replica)
                ? peers.signOfLife(replica)
                        .map(sign -> refused("%s is alive: it %s", replica, sign))
                        .orElse(verdict)
                : verdict;
    }

    /// Whether `name` is the id of an earlier replica of this node. This replica may forget it even
    /// if it is not known as a member: its join may have been cut off together with another
    /// replica.
    private boolean isEarlierSelf(String name) {
        return ReplicaId.parse(name)
                .filter(each -> each.name().equals(self.name()) && !each.equals(self))
                .isPresent();
    }

    private Verdict judge(ReplicaId replica, boolean force, Membership membership) {
        if (replica.equals(self)) {
            return refused("%s is this replica itself: it can leave", replica);
        }
        if (membership.isEdge(self) && !replica.name().equals(self.name())) {
            return refused("this node is an edge: ask a hub to forget %s", replica);
        }
        if (!peers.hasListened()) {
            return refused(
                    "this replica started a moment ago and may not have heard %s yet: try again in"
                            + " %d s",
                    replica, peers.listensFor().toSeconds() + 1);
        }
        var sign = peers.signOfLife(replica);
        if (sign.isPresent()) {
            return refused("%s is alive: it %s", replica, sign.get());
        }
        var all = membership.hubs();
        var connected = peers.connectedHubs();
        var silent = all.stream().filter(each -> !connected.contains(each)).toList();
        return force || 2 * (all.size() - silent.size()) > all.size()
                ? new Verdict.Forget(replica)
                : refused(
                        "more than half of the %d %s must be heard, but these are silent: %s;"
                                + " should they be gone for good too, force it",
                        all.size(), membership.hasEdges() ? "hubs" : "members", words(silent));
    }

    private static Verdict refused(String why, Object... values) {
        return new Verdict.Refused(why.formatted(values));
    }

    static String words(Iterable<ReplicaId> replicas) {
        var words = new ArrayList<String>();
        replicas.forEach(replica -> words.add(replica.toString()));
        return words.isEmpty() ? "nobody" : String.join(", ", words);
    }

    // --- the next transaction

    /// The forgetting or the report that this replica has to issue next, if any.
    public Optional<Transaction> owed(Membership membership, VectorClock delivered, Instant now) {
        if (membership.equals(decided) || !membership.remains(self)) {
            return Optional.empty();
        }
        for (var member : membership.remaining()) {
            if (member.name().equals(self.name()) && !member.equals(self)) {
                return Optional.of(new Transaction.Forgotten(member));
            }
        }
        if (membership.owesCeasing(self) || isExcusedTooLong(membership, delivered, now)) {
            return Optional.of(report(membership, delivered));
        }
        if (membership.leaving().isEmpty()) {
            decided = membership;
        }
        return Optional.empty();
    }

    /// The report of this replica on all leaving members.
    public static Transaction report(Membership membership, VectorClock delivered) {
        var upTo = new TreeMap<ReplicaId, Long>();
        membership.leaving().keySet().forEach(leaver -> upTo.put(leaver, delivered.get(leaver)));
        return new Transaction.Ceased(upTo);
    }

    /// Other members may not count this replica as excused: they knew of a second admission of the
    /// member that admitted it. They would wait for its report for ever.
    private boolean isExcusedTooLong(Membership membership, VectorClock delivered, Instant now) {
        excusedSince =
                membership.mayCeaseUnasked(self, delivered)
                        ? excusedSince.or(() -> Optional.of(now))
                        : Optional.empty();
        return excusedSince.filter(since -> !now.isBefore(since.plus(patience))).isPresent();
    }

    /// A reachable, complete replica that is not known as a member, because a leaving one has
    /// admitted it. It has events of that one which are not accepted here one by one.
    ///
    /// @param hasState whether a replica is complete, and its state may be taken here
    public Optional<ReplicaId> unknown(
            Membership membership,
            List<AntiEntropy.PeerState> reports,
            Predicate<ReplicaId> hasState) {
        return reports.stream()
                .filter(peer ->
                        peers.hears(peer.replica())
                                && !membership.contains(peer.replica())
                                && !membership.isForgotten(peer.replica())
                                && hasState.test(peer.replica())
                                && membership.cutOff(peer.clock()).isEmpty()
                                && hasMore(peer, membership))
                .map(AntiEntropy.PeerState::replica)
                .findFirst();
    }

    private static boolean hasMore(AntiEntropy.PeerState peer, Membership membership) {
        return membership.leaving().keySet().stream()
                .anyMatch(leaver ->
                        !membership.mayTake(leaver, peer.clock().get(leaver), peer.replica()));
    }

    // --- leaving

    /// The reachable hubs that lack something of `needed`, in words; empty once there is a
    /// reachable hub and none lacks anything.
    public Optional<String> behind(
            VectorClock needed, Membership membership, List<AntiEntropy.PeerState> reports) {
        var others = new TreeSet<ReplicaId>();
        var behind = new TreeSet<ReplicaId>();
        for (var peer : reports) {
            if (peers.isHub(peer.replica()) && peers.hears(peer.replica())) {
                others.add(peer.replica());
                if (!peer.clock().covers(needed)) {
                    behind.add(peer.replica());
                }
            }
        }
        if (others.isEmpty()) {
            return Optional.of(noHubHeard(membership));
        }
        return behind.isEmpty()
                ? Optional.empty()
                : Optional.of("not everything is yet with " + words(behind));
    }

    static String noHubHeard(Membership membership) {
        return membership.hasEdges() ? "no other hub is heard" : "no other member is heard";
    }

    // --- starting over

    /// Why this replica must start over, if its data shows that.
    public Optional<String> whyStartOver(Membership membership, VectorClock delivered) {
        if (membership.isForgotten(self)) {
            return Optional.of("the cluster has forgotten " + self);
        }
        for (var retired : membership.retired().entrySet()) {
            if (delivered.get(retired.getKey()) > retired.getValue().at()) {
                return Optional.of(beyond(retired.getKey(), delivered, retired.getValue().at()));
            }
        }
        for (var cut : membership.cuts().entrySet()) {
            if (delivered.get(cut.getKey()) > cut.getValue()) {
                return Optional.of(beyond(cut.getKey(), delivered, cut.getValue()));
            }
        }
        return Optional.empty();
    }

    /// Why this replica must start over after its join.
    ///
    /// A replica that joins through a member that has ceased to accept events of a leaving one
    /// learns of that only by its join. Until then it may have accepted events of the leaving one
    /// that no other member will ever have.
    ///
    /// @param excused the leaving members of which the join excuses it
    /// @param theirs the clock of the member that admitted it
    public static Optional<String> tookTooMuch(
            SortedSet<ReplicaId> excused, VectorClock theirs, VectorClock delivered) {
        return excused.stream()
                .filter(leaver -> delivered.get(leaver) > theirs.get(leaver))
                .findFirst()
                .map(leaver -> beyond(leaver, delivered, theirs.get(leaver)));
    }

    private static String beyond(ReplicaId replica, VectorClock delivered, long cut) {
        return "here are %d updates of %s, but the cluster goes on without it after %d"
                .formatted(delivered.get(replica), replica, cut);
    }

    /// Whether this replica's side gives way, after two sides have forgotten each other by force.
    /// The smaller side does; of equal ones the side whose first member sorts later.
    public static boolean givesWay(SortedSet<ReplicaId> mine, SortedSet<ReplicaId> theirs) {
        if (mine.size() != theirs.size()) {
            return mine.size() < theirs.size();
        }
        return !mine.isEmpty() && mine.first().compareTo(theirs.first()) > 0;
    }

    // --- status

    public List<Member> members(
            Membership membership,
            VectorClock delivered,
            Function<ReplicaId, VectorClock> counted) {
        var members = new ArrayList<Member>();
        var cuts = membership.cuts();
        for (var replica : membership.members()) {
            members.add(
                    new Member(
                            replica,
                            membership.remains(replica)
                                    ? Member.Standing.MEMBER
                                    : Member.Standing.LEAVING,
                            membership.ceased(replica),
                            Optional.ofNullable(cuts.get(replica)),
                            peers.heardAgo(replica),
                            behind(counted.apply(replica), delivered)));
        }
        membership
                .retired()
                .forEach((replica, retirement) ->
                        members.add(
                                new Member(
                                        replica,
                                        Member.Standing.RETIRED,
                                        Collections.emptyNavigableMap(),
                                        Optional.of(retirement.at()),
                                        peers.heardAgo(replica),
                                        0)));
        return members;
    }

    private static long behind(VectorClock floor, VectorClock delivered) {
        return delivered.total() - floor.meet(delivered).total();
    }
}
