package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Role;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.StringValue;
import io.minidote.state.StrongFact;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The rules for content that goes although no client has removed it.
///
/// A cache may evict any key of its buckets. Other content must have expired. A replica collects it
/// only when it has every extension that a member has made in time. A clock that no majority has
/// confirmed removes nothing at other members.
public final class Removals {

    /// A replica has freed the content of a place, whose life had this end.
    private record Collected(Commit commit, Place place, long end) {}

    /// A removal by a wrong clock, and the members that had data then.
    private record Unconfirmed(Commit commit, List<ReplicaId> holders) {}

    /// The usual jumps of clocks are far smaller, and so is `clock.max-drift`.
    private static final long FAR_MILLIS = Duration.ofMinutes(10).toMillis();

    private final Commits commits;
    private final List<Collected> collected = new ArrayList<>();
    private final Map<Place, List<Commit>> extensions = new HashMap<>(); // never iterated
    private Predicate<Bytes> isEvictable = _ -> false;

    /// The commits that admit each replica, and those that forget it.
    private final Map<ReplicaId, BitSet> admitted = new TreeMap<>();

    private final Map<ReplicaId, BitSet> forgotten = new TreeMap<>();
    private final Set<ReplicaId> hubs = new TreeSet<>();

    /// The latest time that each replica has reported. Its later updates must be later.
    private final Map<ReplicaId, HybridTime> told = new TreeMap<>();

    /// The same for the reports of contacts, which only the rule for silent members uses.
    private final Map<ReplicaId, HybridTime> contacted = new TreeMap<>();

    /// The commits in the views of each replica, by the times of these views.
    private final Map<ReplicaId, TreeMap<Long, BitSet>> shown = new TreeMap<>();

    /// The replicas that may break that promise: their time may have gone back since.
    private final Set<ReplicaId> setBack = new HashSet<>();

    private boolean hasClockJumped;

    /// The name of the only node whose clock is hours wrong; empty if there is none.
    private String wrongClock = "";

    /// The replicas that had such a clock as the only hub, in their present run. It was that of a
    /// majority then, so the hubs that they have admitted since have taken its time.
    private final Set<ReplicaId> confirmedAlone = new HashSet<>(); // never iterated

    /// The right time, in milliseconds since 1970.
    private long rightMillis;

    /// The commits that have removed content only by such a clock.
    private final List<Unconfirmed> unconfirmed = new ArrayList<>();

    Removals(Commits commits) {
        this.commits = commits;
    }

    /// Whether a replica may issue the effect by itself.
    static boolean needsNoClient(Effect<?, ?, ?> effect) {
        return effect.removes()
                || effect.effect() instanceof Expiry.Operation.Free
                || effect.effect() instanceof BoundedCounter.Effect.Move;
    }

    /// A replica is a cache for these buckets. The others remove what is left of its evicted keys.
    public void mayEvict(Predicate<Bytes> buckets) {
        isEvictable = isEvictable.or(buckets);
    }

    public void told(ReplicaId at, HybridTime time) {
        told.merge(at, time, HybridTime::max);
    }

    public void toldInContacts(ReplicaId at, HybridTime time) {
        contacted.merge(at, time, HybridTime::max);
    }

    public void clockJumped() {
        hasClockJumped = true;
    }

    public void onlyWrongClock(String node) {
        wrongClock = node;
    }

    public void rightTime(long millis) {
        rightMillis = millis;
    }

    /// A replica starts, and the own updates that its data lacks have never happened.
    public void started(ReplicaId at) {
        confirmedAlone.remove(at);
        var held = commits.held(at);
        Predicate<Commit> isLost = it -> it.first.replica().equals(at) && !held.get(it.number);
        collected.removeIf(each -> isLost.test(each.commit));
        extensions.values().forEach(each -> each.removeIf(isLost));
        if (told.containsKey(at)) {
            setBack.add(at);
        }
    }

    void changeMembers(Commit commit, Transaction transaction) {
        switch (transaction) {
            case Transaction.Founded _ -> admit(commit.first.replica(), Role.HUB, commit);
            case Transaction.Joined(var replica, _, var role) -> admit(replica, role, commit);
            case Transaction.Forgotten(var replica) -> add(forgotten, replica, commit);
            default -> {}
        }
    }

    private void admit(ReplicaId replica, Role role, Commit commit) {
        if (commit.time.millis() > rightMillis + FAR_MILLIS && !knowsOtherHub(commit)) {
            confirmedAlone.add(commit.first.replica());
        }
        add(admitted, replica, commit);
        if (!role.isEdge()) {
            hubs.add(replica);
        }
    }

    private static void add(Map<ReplicaId, BitSet> all, ReplicaId replica, Commit commit) {
        all.computeIfAbsent(replica, _ -> new BitSet()).set(commit.number);
    }

    private boolean isMember(ReplicaId replica, Commit knownTo) {
        return admitted.getOrDefault(replica, new BitSet()).intersects(knownTo.delivered)
                && !forgotten.getOrDefault(replica, new BitSet()).intersects(knownTo.delivered);
    }

    /// Whether the replica of a commit waited for the times that the replica of another one
    /// reports, and these times were true.
    boolean isAwaited(Commit other, Commit by) {
        var origin = other.first.replica();
        return !hasClockJumped
                && wrongClock.isEmpty()
                && !setBack.contains(origin)
                && !other.isReissue()
                && isMember(origin, by)
                && isMember(by.first.replica(), by);
    }

    /// Whether its replica knew no other member.
    boolean isUnopposed(Commit commit) {
        return admitted.keySet().stream().filter(it -> isMember(it, commit)).count() < 2;
    }

    /// Judges the removal of an object by a replica, before it enters the model.
    void judge(Commit commit, Place place, DataType<?, ?, ?> type) {
        commit.expiries.set(commit.changes.size());
        if (isEvictable.test(place.location.bucket())
                || place.key().wholeValues.givesWay(commit, place.key(), type)) {
            return;
        }
        var before = new Reader(commit.before(), Reader.BEFORE_ALL);
        if (type == Expiry.TYPE
                && before.history(place, type).latest().stream()
                        .allMatch(it -> it.operation() instanceof Expiry.Operation.Begin)) {
            return; // a mark is no life
        }
        var isLife = type == Expiry.TYPE || type == Deletions.TYPE;
        if (isLife
                ? !before.hasContent(place, Expected::mustExist)
                : !before.has(place, type, Expected::mustExist)) {
            return;
        }
        var ending =
                place.expires(type) && before.end(place) < before.end(place.key())
                        ? place
                        : place.key();
        var end = before.end(ending);
        if (end > commit.time.millis()) {
            throw new Mismatch(
                    "%s removes the %s at %s, which has %s%n%s",
                    commit,
                    type.name(),
                    place,
                    Lives.text(end),
                    before.describe(ending, Expiry.TYPE));
        }

        var removal = new Collected(commit, ending, end);
        if (isKnownElsewhere(removal)) {
            expires(commit, ending, end);
        }
        if (!isLife
                && !makesWay(removal)
                && (collected.isEmpty() || !collected.getLast().equals(removal))) {
            collected.add(removal);
            admitted.keySet().forEach(member -> requireReport(removal, member));
            extensions.getOrDefault(ending, List.of()).forEach(each -> compare(removal, each));
        }
    }

    /// False for content that only its replica has ever had. Its clock alone decides about that, as
    /// at one server.
    private boolean isKnownElsewhere(Collected removal) {
        var commit = removal.commit;
        var changes = commit.before();
        changes.and(removal.place.key().commits);
        return admitted.keySet().stream()
                .filter(member -> !member.equals(commit.first.replica()))
                .anyMatch(member -> commits.everHeld(member).intersects(changes));
    }

    /// A member that has the content could extend its life, until it has reported a time after the
    /// end that it knows. Few members do so, and [#compare] alone would rarely notice.
    private void requireReport(Collected removal, ReplicaId member) {
        var commit = removal.commit;
        var by = commit.first.replica();
        // Only the group extends the life of a strong key.
        if (member.equals(by)
                || by.name().equals(StrongFact.GROUP_NAME)
                || !isMember(member, commit)
                || hasJoinedAfter(removal.end, member)) {
            return;
        }
        var known = commit.before();
        known.and(heldBeforeWrites(member));
        var reader = new Reader(known, Reader.BEFORE_ALL);
        var end =
                hadInTime(removal, member)
                        ? Math.max(removal.end, reader.end(removal.place))
                        : removal.end;
        var reported =
                told.getOrDefault(member, HybridTime.ZERO)
                        .max(contacted.getOrDefault(member, HybridTime.ZERO));
        if (reported.millis() < end
                && !commits.everHeld(member).isEmpty()
                && isSameContent(removal, known)) {
            throw new Mismatch(
                    "%s removes %s, but %s has it with %s, and has reported only the time %d%n%s",
                    commit,
                    removal.place,
                    member,
                    Lives.text(end),
                    reported.millis(),
                    new Reader(commit.before(), Reader.BEFORE_ALL)
                            .describe(removal.place, Expiry.TYPE));
        }
    }

    /// A member that brings data of its own writes only when it has the past of an admission.
    private BitSet heldBeforeWrites(ReplicaId member) {
        var joins = admitted.getOrDefault(member, new BitSet());
        var held = (BitSet) commits.get(joins.nextSetBit(0)).delivered.clone();
        joins.stream().forEach(join -> held.and(commits.get(join).delivered));
        held.or(commits.everHeld(member));
        return held;
    }

    /// False for a member that got the content only after the end of its life. It may have got it
    /// before that life, but no extension of its clients is in time.
    private boolean hadInTime(Collected removal, ReplicaId member) {
        var early = new BitSet();
        shown.getOrDefault(member, new TreeMap<>())
                .headMap(removal.end)
                .values()
                .forEach(early::or);
        early.and(removal.commit.before());
        return new Reader(early, Reader.BEFORE_ALL).hasContent(removal.place, Expected::mustExist);
    }

    /// A restored disk may join with content whose life has ended. The removal could as well have
    /// come before that join.
    private boolean hasJoinedAfter(long end, ReplicaId member) {
        return admitted.getOrDefault(member, new BitSet()).stream()
                .allMatch(join -> commits.get(join).time.millis() > end);
    }

    /// Whether a peer has written a new value after the end of the life. A replica treats that like
    /// a write of its own client, which waits for no extension.
    private static boolean makesWay(Collected removal) {
        return Stream.of(Expiry.TYPE, StringValue.TYPE)
                .flatMap(type -> removal.place.updates(type).stream())
                .filter(it ->
                        it.operation() instanceof Expiry.Operation.Begin
                                || it.operation() instanceof StringValue.Operation.Assign)
                .anyMatch(it ->
                        !removal.commit.saw(it.commit()) && it.time().millis() >= removal.end);
    }

    /// A commit removes the content of a place, because it takes this end of its life for past.
    void expires(Commit commit, Place place, long end) {
        if (end > rightMillis + FAR_MILLIS
                && commit.first.replica().name().equals(wrongClock)
                && knowsOtherHub(commit)
                && !confirmedAlone.contains(commit.first.replica())
                && new Reader(commit.before(), Reader.BEFORE_ALL)
                        .hasContent(place, Expected::mustExist)
                && commit.tooEarly.add(place)) {
            var holders =
                    admitted.keySet().stream()
                            .filter(it ->
                                    !it.equals(commit.first.replica()) && isMember(it, commit))
                            .filter(it -> !commits.held(it).isEmpty());
            unconfirmed.add(new Unconfirmed(commit, holders.toList()));
        }
    }

    /// Edges have no vote, so the only hub is a majority by itself.
    private boolean knowsOtherHub(Commit commit) {
        return hubs.stream()
                .anyMatch(hub -> !hub.equals(commit.first.replica()) && isMember(hub, commit));
    }

    /// No other member may show such a removal. A replica without data has no content to lose.
    void judgeView(ReplicaId at, long millis, BitSet covered) {
        shown.computeIfAbsent(at, _ -> new TreeMap<>()).put(millis, covered);
        for (var each : unconfirmed) {
            var commit = each.commit;
            if (covered.get(commit.number) && each.holders.contains(at)) {
                throw new Mismatch(
                        "%s shows %s, which removes %s by a clock that no majority has confirmed",
                        at, commit, commit.tooEarly);
            }
        }
    }

    /// A client has given a life to a place.
    void extended(Commit commit, Place place) {
        var by = commit.first.replica();
        if ((hasClockJumped || setBack.contains(by))
                && commit.time.compareTo(told.getOrDefault(by, HybridTime.ZERO)) <= 0) {
            return; // others have known for a while that its time has passed
        }
        extensions.computeIfAbsent(place, _ -> new ArrayList<>()).add(commit);
        collected.stream().filter(it -> it.place.equals(place)).forEach(it -> compare(it, commit));
    }

    private void compare(Collected removal, Commit extension) {
        var commit = removal.commit;
        if (commit.saw(extension)
                || extension.saw(commit)
                || extension.time.millis() >= removal.end
                || !isMember(extension.first.replica(), commit)) {
            return;
        }
        var extended = new Reader(extension.past, Reader.BEFORE_ALL);
        if (extended.end(removal.place) > removal.end && isSameContent(removal, extension.past)) {
            throw new Mismatch(
                    "%s removes %s, which expired at %d, but lacks the extension %s%n%s",
                    commit,
                    removal.place,
                    removal.end,
                    extension,
                    extended.describe(removal.place, Expiry.TYPE));
        }
    }

    /// Whether the place has had content ever since the `other` commits last had the same. A silent
    /// member that writes the same name by itself means other content.
    private boolean isSameContent(Collected removal, BitSet other) {
        var common = removal.commit.before();
        common.and(other);
        var since = removal.commit.before();
        since.andNot(other);
        since.and(removal.place.commits);
        return Stream.concat(Stream.of(common), since.stream().mapToObj(it -> commits.get(it).past))
                .allMatch(some ->
                        new Reader(some, Reader.BEFORE_ALL)
                                .hasContent(removal.place, Expected::mustExist));
    }
}
