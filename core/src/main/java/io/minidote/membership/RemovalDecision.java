package io.minidote.membership;

import io.minidote.broadcast.AntiEntropy;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides how members are removed: because they leave, because an operator forgets them, or
/// because their name has returned on a fresh disk.
///
/// The progress of each removal is in the [Membership], which only delivered transactions change.
/// From it this class derives which transaction the replica has to issue next, whether it may begin
/// to forget a member, and whether it must start over itself. Its own state, which replicas were
/// heard, may be lost in a crash.
public final class RemovalDecision {

    /// Maximum replicas for which it is remembered when they were heard.
    private static final int MOST_HEARD = 1_024;

    /// @param since how long it has been heard without a silence
    private record Heard(Instant since, Instant last) {}

    /// The report of a member that it hears a replica.
    private record Told(ReplicaId by, Instant last) {}

    private final ReplicaId self;
    private final Duration silentAfter;
    private final Map<ReplicaId, Heard> heard = new TreeMap<>();
    private final Map<ReplicaId, Told> told = new HashMap<>(); // its order has no effect
    private final Newcomers newcomers = new Newcomers();

    /// No replica in [#heard] and [#told] becomes silent earlier.
    private Instant nextSilence = Instant.MIN;

    /// The latest membership for which this replica has no transaction left to issue.
    private Membership decided = Membership.NONE;

    /// The start of the time in which this replica is excused, and could report without harm.
    private Optional<Instant> excusedSince = Optional.empty();

    /// The heard part of a membership.
    private record Present(
            Membership of, SortedSet<ReplicaId> members, SortedSet<ReplicaId> hubs) {}

    /// Null once a replica has arrived or fallen silent.
    private @Nullable Present present;

    /// The last answer of [#hears], while it is valid.
    private Optional<SortedSet<ReplicaId>> hears = Optional.empty();

    private Optional<Instant> began = Optional.empty();
    private Instant now = Instant.MIN;

    /// When this replica started, or continued after a pause in which it heard no member.
    private Instant awake = Instant.MIN;

    /// @param silentAfter time without a message after which a replica counts as silent
    public RemovalDecision(ReplicaId self, Duration silentAfter) {
        this.self = self;
        this.silentAfter = silentAfter;
    }

    // --- replicas that are heard

    public void pass(Instant now) {
        if (!now.isBefore(this.now.plus(silentAfter))) {
            awake = now;
        }
        this.now = now;
        began = began.or(() -> Optional.of(now));
        if (!now.isBefore(nextSilence)) {
            if (heard.values().removeIf(each -> silent(each.last()))) {
                present = null;
                hears = Optional.empty();
                newcomers.retain(heard.keySet());
            }
            told.values().removeIf(each -> silent(each.last()));
            nextSilence =
                    Stream.concat(
                                    heard.values().stream().map(Heard::last),
                                    told.values().stream().map(Told::last))
                            .reduce(now, (one, other) -> one.isBefore(other) ? one : other)
                            .plus(silentAfter);
        }
    }

    /// Whether this replica has run long enough, without a pause, to call members silent.
    public boolean isListening() {
        return hasListened() && !now.isBefore(awake.plus(silentAfter));
    }

    private boolean silent(Instant last) {
        return !now.isBefore(last.plus(silentAfter));
    }

    public void heard(ReplicaId from) {
        var before = heard.get(from);
        if (before != null || heard.size() < MOST_HEARD) {
            heard.put(from, new Heard(before == null ? now : before.since(), now));
            if (before == null) {
                present = null;
                hears = Optional.empty();
            }
        }
    }

    /// @param hears the replicas that the member `from` hears
    public void told(ReplicaId from, SortedSet<ReplicaId> hears, Membership membership) {
        if (membership.remains(from)) {
            var report = new Told(from, now);
            for (var each : hears) {
                if (membership.contains(each)) {
                    told.put(each, report);
                } else if (heard.containsKey(each)) {
                    newcomers.reported(each, from, now);
                }
            }
        }
    }

    /// The replicas that this replica hears; of several replicas of one name the latest.
    public SortedSet<ReplicaId> hears() {
        if (hears.isEmpty()) {
            var latest = latest();
            if (latest.size() < heard.size()) {
                return latest; // another may be the latest in a moment
            }
            hears = Optional.of(latest);
        }
        return hears.get();
    }

    private SortedSet<ReplicaId> latest() {
        var latest = new TreeMap<String, ReplicaId>();
        heard.forEach((replica, when) -> {
            var other = latest.get(replica.name());
            if (other == null || !when.last().isBefore(lastHeard(other))) {
                latest.put(replica.name(), replica);
            }
        });
        return Collections.unmodifiableSortedSet(new TreeSet<>(latest.values()));
    }

    /// Whether this replica has run long enough to have heard all reachable replicas.
    public boolean hasListened() {
        return !now.isBefore(listened());
    }

    private Instant listened() {
        return began.orElse(now).plus(silentAfter);
    }

    /// The members that remain and are heard, this one included.
    public SortedSet<ReplicaId> heard(Membership membership) {
        return present(membership).members();
    }

    /// The hubs among them.
    public SortedSet<ReplicaId> heardHubs(Membership membership) {
        return present(membership).hubs();
    }

    private Present present(Membership membership) {
        if (present == null || present.of() != membership) {
            present =
                    new Present(
                            membership,
                            heardOf(membership.remaining()),
                            heardOf(membership.hubs()));
        }
        return present;
    }

    private SortedSet<ReplicaId> heardOf(SortedSet<ReplicaId> members) {
        var heard = new TreeSet<>(members);
        heard.removeIf(each -> !hears(each));
        return Collections.unmodifiableSortedSet(heard);
    }

    /// Whether more than half of all hubs are heard.
    public boolean hearsMajority(Membership membership) {
        return 2 * heardHubs(membership).size() > membership.hubs().size();
    }

    /// Whether this replica or a reachable member hears `replica`.
    public boolean isAlive(ReplicaId replica) {
        return heard.containsKey(replica) || told.containsKey(replica);
    }

    /// Whether all members remain and are heard.
    public boolean hearsAll(Membership membership) {
        return membership.leaving().isEmpty()
                && heard(membership).size() == membership.joins().size();
    }

    private Instant lastHeard(ReplicaId replica) {
        return heard.getOrDefault(replica, new Heard(Instant.MIN, Instant.MIN)).last();
    }

    private boolean hears(ReplicaId replica) {
        return replica.equals(self) || heard.containsKey(replica);
    }

    /// The members that have heard `replica` since `since`, in words; empty if there are none.
    private Optional<String> sign(ReplicaId replica, Instant since) {
        return sign(replica, since, since);
    }

    /// @param toldSince replaces `since` for the reports of other members
    private Optional<String> sign(ReplicaId replica, Instant since, Instant toldSince) {
        var direct = heard.get(replica);
        if (direct != null && direct.last().isAfter(since)) {
            return Optional.of("was heard here %s ago".formatted(ago(direct.last())));
        }
        var indirect = told.get(replica);
        return indirect != null && indirect.last().isAfter(toldSince)
                ? Optional.of(
                        "was heard by %s, as it said %s ago"
                                .formatted(indirect.by(), ago(indirect.last())))
                : Optional.empty();
    }

    private String ago(Instant then) {
        return "%.1f s".formatted(Duration.between(then, now).toMillis() / 1_000.0);
    }

    // --- joining

    /// Why `joiner` may not join now.
    ///
    /// A living member of the same name keeps it out. That member may have sent a message just
    /// before its disk was lost, so only messages after the first one of the joiner count.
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
        var since = Optional.ofNullable(heard.get(joiner)).map(Heard::since).orElse(now);
        for (var member : membership.remaining()) {
            if (member.name().equals(joiner.name())) {
                var others = new TreeSet<>(heardHubs(membership));
                others.removeAll(List.of(self, member));
                var sign = sign(member, since, newcomers.knownToAll(joiner, others).orElse(since));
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
                ? sign(replica, Instant.MIN)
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
        if (!hasListened()) {
            return refused(
                    "this replica started a moment ago and may not have heard %s yet: try again in"
                            + " %d s",
                    replica, Duration.between(now, listened()).toSeconds() + 1);
        }
        var sign = sign(replica, Instant.MIN);
        if (sign.isPresent()) {
            return refused("%s is alive: it %s", replica, sign.get());
        }
        var all = membership.hubs();
        var silent = all.stream().filter(each -> !hears(each)).toList();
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
    public Optional<Transaction> owed(Membership membership, VectorClock delivered) {
        if (membership.equals(decided) || !membership.remains(self)) {
            return Optional.empty();
        }
        for (var member : membership.remaining()) {
            if (member.name().equals(self.name()) && !member.equals(self)) {
                return Optional.of(new Transaction.Forgotten(member));
            }
        }
        if (membership.owesCeasing(self) || isExcusedTooLong(membership, delivered)) {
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
    private boolean isExcusedTooLong(Membership membership, VectorClock delivered) {
        excusedSince =
                membership.mayCeaseUnasked(self, delivered)
                        ? excusedSince.or(() -> Optional.of(now))
                        : Optional.empty();
        return excusedSince.filter(since -> !now.isBefore(since.plus(silentAfter))).isPresent();
    }

    /// A reachable, complete replica that is not known as a member, because a leaving one has
    /// admitted it. It has events of that one which are not accepted here one by one.
    ///
    /// @param isComplete whether a replica reports that it is complete
    public Optional<ReplicaId> unknown(
            Membership membership,
            List<AntiEntropy.PeerState> peers,
            Predicate<ReplicaId> isComplete) {
        return peers.stream()
                .filter(peer ->
                        hears(peer.replica())
                                && !membership.contains(peer.replica())
                                && !membership.isForgotten(peer.replica())
                                && isComplete.test(peer.replica())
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

    /// Whether this replica is the lowest reachable hub. Then it alone retires replicas; several
    /// hubs that do so cause no harm.
    public boolean isLowestHeard(Membership membership) {
        return !membership.isEdge(self)
                && membership.hubs().headSet(self).stream().noneMatch(this::hears);
    }

    // --- leaving

    /// The reachable hubs that lack something of `needed`, in words; empty once there is a
    /// reachable hub and none lacks anything.
    public Optional<String> behind(
            VectorClock needed, Membership membership, List<AntiEntropy.PeerState> peers) {
        var others = new TreeSet<ReplicaId>();
        var behind = new TreeSet<ReplicaId>();
        for (var peer : peers) {
            if (membership.remains(peer.replica())
                    && !membership.isEdge(peer.replica())
                    && hears(peer.replica())) {
                others.add(peer.replica());
                if (!peer.clock().covers(needed)) {
                    behind.add(peer.replica());
                }
            }
        }
        if (others.isEmpty()) {
            return Optional.of(
                    membership.hasEdges() ? "no other hub is heard" : "no other member is heard");
        }
        return behind.isEmpty()
                ? Optional.empty()
                : Optional.of("not everything is yet with " + words(behind));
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
                            heardAgo(replica),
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
                                        heardAgo(replica),
                                        0)));
        return members;
    }

    private static long behind(VectorClock floor, VectorClock delivered) {
        return delivered.total() - floor.meet(delivered).total();
    }

    private Optional<Duration> heardAgo(ReplicaId replica) {
        return replica.equals(self)
                ? Optional.of(Duration.ZERO)
                : Optional.ofNullable(heard.get(replica))
                        .map(each -> Duration.between(each.last(), now));
    }
}
