package io.minidote.membership;

import io.minidote.broadcast.Role;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.scope.EdgeScope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The members of the cluster. Only delivered transactions and merges change it, so replicas that
/// have delivered the same transactions agree on it.
///
/// A replica is a member from its join on. `Transaction.Forgotten` begins its forgetting, whether
/// it leaves by itself or was lost: then it is _leaving_. The members that _remain_ accept nothing
/// more from it, and report in a `Transaction.Ceased` how many of its events they have. When all
/// have reported, the largest number is the _cut_ ([#cuts]): later events never reach any member.
/// `Transaction.Retired` ends the forgetting.
///
/// A replica that joins through a member that has already ceased is _excused_: it need not report,
/// and its number does not count. Only on this point replicas can differ, because it depends on the
/// order in which they deliver concurrent admissions.
///
/// @param cluster the cluster's name, 0 before its founding has been delivered
/// @param joins every member, the leaving ones included, with the leaving members of which it is
///   excused
/// @param leaving every member whose forgetting has begun, with the reported number of its events
///   at each member
/// @param retired every replica whose forgetting is complete
/// @param reissued of each forgotten replica the counter up to which its successor has reissued its
///   updates
/// @param ended the forgotten replicas that can't do anything again: they have left by themselves,
///   or their disks are destroyed
/// @param edges the members that are edges, with their roles. All others are hubs
/// @param hubs the remaining members that are no edges. The constructor derives them, because they
///   are read with each step
public record Membership(
        long cluster,
        NavigableMap<ReplicaId, SortedSet<ReplicaId>> joins,
        NavigableMap<ReplicaId, NavigableMap<ReplicaId, Long>> leaving,
        NavigableMap<ReplicaId, Retirement> retired,
        NavigableMap<ReplicaId, Long> reissued,
        SortedSet<ReplicaId> ended,
        NavigableMap<ReplicaId, Role> edges,
        SortedSet<ReplicaId> hubs) {

    /// The largest supported number of members. Hubs admit no further edge.
    public static final int MOST_MEMBERS = 100;

    public static final Membership NONE =
            new Membership(
                    0,
                    new TreeMap<>(),
                    new TreeMap<>(),
                    new TreeMap<>(),
                    new TreeMap<>(),
                    new TreeSet<>(),
                    new TreeMap<>());

    /// The end of a forgetting.
    ///
    /// @param at the cut
    /// @param by the first event of the `Transaction.Retired`: a replica that has it has all events
    ///   up to the cut
    /// @param wasEdge whether the replica was an edge
    public record Retirement(long at, Dot by, boolean wasEdge) {

        public Retirement(long at, Dot by) {
            this(at, by, false);
        }

        private Retirement or(Retirement other) {
            return new Retirement(
                    Math.min(at, other.at),
                    by.compareTo(other.by) <= 0 ? by : other.by,
                    wasEdge || other.wasEdge);
        }
    }

    public Membership {
        joins = Collections.unmodifiableNavigableMap(new TreeMap<>(joins));
        leaving = Collections.unmodifiableNavigableMap(new TreeMap<>(leaving));
        retired = Collections.unmodifiableNavigableMap(new TreeMap<>(retired));
        reissued = Collections.unmodifiableNavigableMap(new TreeMap<>(reissued));
        ended = Collections.unmodifiableSortedSet(new TreeSet<>(ended));
        edges = Collections.unmodifiableNavigableMap(new TreeMap<>(edges));
        var others = new TreeSet<>(joins.navigableKeySet());
        others.removeAll(leaving.keySet());
        others.removeAll(edges.keySet());
        hubs = Collections.unmodifiableSortedSet(others);
    }

    public Membership(
            long cluster,
            NavigableMap<ReplicaId, SortedSet<ReplicaId>> joins,
            NavigableMap<ReplicaId, NavigableMap<ReplicaId, Long>> leaving,
            NavigableMap<ReplicaId, Retirement> retired,
            NavigableMap<ReplicaId, Long> reissued,
            SortedSet<ReplicaId> ended,
            NavigableMap<ReplicaId, Role> edges) {
        this(
                cluster,
                joins,
                leaving,
                retired,
                reissued,
                ended,
                edges,
                Collections.emptySortedSet());
    }

    public boolean contains(ReplicaId replica) {
        return joins.containsKey(replica);
    }

    /// Whether `replica` is a member and its forgetting has not begun.
    public boolean remains(ReplicaId replica) {
        return contains(replica) && !leaving.containsKey(replica);
    }

    /// Whether the forgetting of `replica` has begun, or is complete.
    public boolean isForgotten(ReplicaId replica) {
        return leaving.containsKey(replica) || retired.containsKey(replica);
    }

    public SortedSet<ReplicaId> members() {
        return joins.navigableKeySet();
    }

    /// The members whose forgetting has not begun.
    public SortedSet<ReplicaId> remaining() {
        if (leaving.isEmpty()) {
            return members(); // nearly always, and asked for with each batch
        }
        var remaining = new TreeSet<>(joins.keySet());
        remaining.removeAll(leaving.keySet());
        return Collections.unmodifiableSortedSet(remaining);
    }

    /// Whether no other node can be making updates. A forgotten one can, unless it has ended: it
    /// may even have forgotten this one, and be the only member on its side.
    public boolean isOnlyWriter(ReplicaId self) {
        if (leaving.isEmpty() && retired.isEmpty()) {
            return joins.size() < 2; // nearly always
        }
        return remaining().size() < 2
                && Stream.concat(leaving.keySet().stream(), retired.keySet().stream())
                        .allMatch(gone -> ended.contains(gone) || gone.name().equals(self.name()));
    }

    // --- hubs and edges

    public boolean hasEdges() {
        return !edges.isEmpty();
    }

    /// False for a replica that is no member.
    public boolean isEdge(ReplicaId replica) {
        return edges.containsKey(replica);
    }

    /// The same, also for a retired replica.
    public boolean isOrWasEdge(ReplicaId replica) {
        var retirement = retired.get(replica);
        return retirement == null ? isEdge(replica) : retirement.wasEdge();
    }

    public Role role(ReplicaId member) {
        return edges.getOrDefault(member, Role.HUB);
    }

    /// The scope with which an edge was admitted. Any other replica has all.
    public EdgeScope scope(ReplicaId member) {
        return role(member).scope();
    }

    /// Whether a member is an edge that gets only a part of the data.
    public boolean isScoped(ReplicaId member) {
        return !scope(member).isAll();
    }

    /// Whether the edges with a scope get the frames of an origin unfiltered, and so can hand them
    /// in. That holds for the origins with the same scope. [EdgeScope#NONE] also stands for hidden
    /// scopes, so it equals no other.
    public boolean staysWhole(ReplicaId origin, EdgeScope scope) {
        return scope(origin).equals(scope) && !scope.equals(EdgeScope.NONE);
    }

    /// The same members, with other roles for the edges.
    public Membership withRoles(UnaryOperator<Role> change) {
        var roles = new TreeMap<>(edges);
        roles.replaceAll((_, role) -> change.apply(role));
        return new Membership(cluster, joins, leaving, retired, reissued, ended, roles);
    }

    /// Whether these are two edges at one site, with one scope.
    public boolean shareSite(ReplicaId one, ReplicaId other) {
        return !one.equals(other) && role(one).sharesSiteWith(role(other));
    }

    /// The remaining edges at the site of `edge`, with that edge itself.
    public SortedSet<ReplicaId> siteOf(ReplicaId edge) {
        var site = new TreeSet<>(remaining());
        site.removeIf(member -> !member.equals(edge) && !shareSite(edge, member));
        return Collections.unmodifiableSortedSet(site);
    }

    /// Whether `member` counts when `self` waits for members: a hub counts the hubs, and an edge
    /// its own site.
    public boolean counts(ReplicaId self, ReplicaId member) {
        return isEdge(self) ? member.equals(self) || shareSite(self, member) : !isEdge(member);
    }

    /// The remaining members that `self` [#counts], with itself.
    public SortedSet<ReplicaId> countedBy(ReplicaId self) {
        return isEdge(self) ? siteOf(self) : hubs();
    }

    // --- what transactions change

    /// A cluster is founded once; a later founding changes nothing.
    public Membership founded(long cluster, ReplicaId by) {
        return this.cluster != 0
                ? this
                : new Membership(cluster, joins, leaving, retired, reissued, ended, edges)
                        .joined(by, by);
    }

    /// Several members may admit the same replica. Then it is excused only if all of them had
    /// ceased.
    ///
    /// @param by the member that admitted it
    public Membership joined(ReplicaId replica, ReplicaId by) {
        if (retired.containsKey(replica)) {
            return this;
        }
        var more = new TreeMap<>(joins);
        more.merge(replica, excusedBy(by), Membership::common);
        return new Membership(cluster, more, leaving, retired, reissued, ended, edges);
    }

    /// Records the role with which a replica was admitted.
    public Membership withRole(ReplicaId member, Role role) {
        var end = retired.get(member);
        if (role.isEdge() && end != null) {
            var more = new TreeMap<>(retired);
            more.put(member, new Retirement(end.at(), end.by(), true));
            return new Membership(cluster, joins, leaving, more, reissued, ended, edges);
        }
        if (!role.isEdge() || !contains(member)) {
            return this;
        }
        var more = merged(edges, ofOne(member, role), Membership::either);
        return new Membership(cluster, joins, leaving, retired, reissued, ended, more);
    }

    /// Concurrent admissions differ only if the node's settings or its grant have changed between
    /// them. A replica with two scopes has none.
    private static Role either(Role one, Role other) {
        var role = one.site().compareTo(other.site()) <= 0 ? one : other;
        return one.scope().equals(other.scope()) ? role : role.with(EdgeScope.NONE);
    }

    /// Begins the forgetting of `replica`, even if its join has not been delivered here.
    public Membership forgotten(ReplicaId replica) {
        if (retired.containsKey(replica)) {
            return this;
        }
        var more = new TreeMap<>(leaving);
        more.putIfAbsent(replica, Collections.emptyNavigableMap());
        return new Membership(cluster, joins, more, retired, reissued, ended, edges);
    }

    /// The report of a scoped edge does not count: it may have skipped events that no member has.
    public Membership ceased(ReplicaId by, NavigableMap<ReplicaId, Long> upTo) {
        if (isScoped(by)) {
            return this;
        }
        var more = new TreeMap<>(leaving);
        upTo.forEach((leaver, counter) ->
                more.computeIfPresent(
                        leaver, (_, ceased) -> merged(ceased, ofOne(by, counter), Math::max)));
        return new Membership(cluster, joins, more, retired, reissued, ended, edges);
    }

    public Membership retired(ReplicaId replica, long at, Dot by) {
        return new Membership(
                        cluster,
                        joins,
                        leaving,
                        merged(
                                retired,
                                ofOne(replica, new Retirement(at, by, isEdge(replica))),
                                Retirement::or),
                        reissued,
                        ended,
                        edges)
                .withoutRetired();
    }

    public Membership reissued(ReplicaId of, long upTo) {
        return new Membership(
                cluster,
                joins,
                leaving,
                retired,
                merged(reissued, ofOne(of, upTo), Math::max),
                ended,
                edges);
    }

    public Membership ended(ReplicaId replica) {
        return new Membership(
                cluster, joins, leaving, retired, reissued, both(ended, List.of(replica)), edges);
    }

    /// The members after both histories: retired overrides leaving, and leaving overrides joined.
    public Membership merge(Membership other) {
        return new Membership(
                        cluster == 0 ? other.cluster : cluster,
                        merged(joins, other.joins, Membership::common),
                        merged(leaving, other.leaving, (a, b) -> merged(a, b, Math::max)),
                        merged(retired, other.retired, Retirement::or),
                        merged(reissued, other.reissued, Math::max),
                        both(ended, other.ended),
                        merged(edges, other.edges, Membership::either))
                .withoutRetired();
    }

    /// Drops everything but the retirement of retired replicas.
    private Membership withoutRetired() {
        var joins = new TreeMap<ReplicaId, SortedSet<ReplicaId>>();
        this.joins.forEach((member, excused) -> {
            if (!retired.containsKey(member)) {
                joins.put(member, without(excused));
            }
        });
        var leaving = new TreeMap<ReplicaId, NavigableMap<ReplicaId, Long>>();
        this.leaving.forEach((leaver, ceased) -> {
            if (!retired.containsKey(leaver)) {
                var rest = new TreeMap<>(ceased);
                rest.keySet().removeAll(retired.keySet());
                leaving.put(leaver, Collections.unmodifiableNavigableMap(rest));
            }
        });
        var edges = new TreeMap<>(this.edges);
        edges.keySet().removeAll(retired.keySet());
        return new Membership(cluster, joins, leaving, retired, reissued, ended, edges);
    }

    private SortedSet<ReplicaId> without(Collection<ReplicaId> excused) {
        var rest = new TreeSet<>(excused);
        rest.removeAll(retired.keySet());
        return Collections.unmodifiableSortedSet(rest);
    }

    private static <V> NavigableMap<ReplicaId, V> merged(
            NavigableMap<ReplicaId, V> one,
            NavigableMap<ReplicaId, V> other,
            BinaryOperator<V> both) {
        var merged = new TreeMap<>(one);
        other.forEach((replica, value) -> merged.merge(replica, value, both));
        return Collections.unmodifiableNavigableMap(merged);
    }

    private static <V> NavigableMap<ReplicaId, V> ofOne(ReplicaId replica, V value) {
        var one = new TreeMap<ReplicaId, V>();
        one.put(replica, value);
        return one;
    }

    private static SortedSet<ReplicaId> both(
            SortedSet<ReplicaId> one, Collection<ReplicaId> other) {
        var both = new TreeSet<>(one);
        both.addAll(other);
        return both;
    }

    private static SortedSet<ReplicaId> common(
            SortedSet<ReplicaId> one, SortedSet<ReplicaId> other) {
        var common = new TreeSet<>(one);
        common.retainAll(other);
        return Collections.unmodifiableSortedSet(common);
    }

    // --- queries

    /// The leaving members of which a replica that joins through `by` is excused.
    public SortedSet<ReplicaId> excusedBy(ReplicaId by) {
        var excused = new TreeSet<ReplicaId>();
        leaving.forEach((leaver, ceased) -> {
            if (ceased.containsKey(by) || excused(by, leaver)) {
                excused.add(leaver);
            }
        });
        return Collections.unmodifiableSortedSet(excused);
    }

    private boolean excused(ReplicaId member, ReplicaId leaver) {
        return excused(member).contains(leaver);
    }

    /// The leaving members of which `member` is excused.
    public SortedSet<ReplicaId> excused(ReplicaId member) {
        return joins.getOrDefault(member, Collections.emptySortedSet());
    }

    /// Whether `member` has yet to report how much it has of a leaving member.
    public boolean owesCeasing(ReplicaId member) {
        return leaving.keySet().stream().anyMatch(leaver -> owesCeasing(member, leaver));
    }

    private boolean owesCeasing(ReplicaId member, ReplicaId leaver) {
        return !ceased(leaver).containsKey(member) && !excused(member, leaver) && !isScoped(member);
    }

    /// Whether the cut of `leaver` does not wait for `member`, an edge of another site. Such an
    /// edge has the events of a leaving edge only from hubs, so it has no more than they report.
    /// That does not hold while a hub is leaving: it may never report. Nor does it hold for a
    /// successor of the same name, which may have the disk of the leaver.
    ///
    /// No cut waits for a scoped edge. If it has more, it starts over.
    private boolean isDistant(ReplicaId member, ReplicaId leaver) {
        return isScoped(member)
                || isEdge(leaver)
                        && isEdge(member)
                        && !shareSite(member, leaver)
                        && !member.name().equals(leaver.name())
                        && leaving.keySet().stream().allMatch(this::isEdge);
    }

    private boolean isAwaited(ReplicaId member, ReplicaId leaver) {
        return owesCeasing(member, leaver) && !isDistant(member, leaver);
    }

    /// Whether `hub` has more events of a leaving edge than it has reported. It has to report again
    /// before it retires another hub: that one may have given these events to distant edges, whose
    /// reports then no longer count.
    public boolean hasUnreported(ReplicaId hub, VectorClock delivered) {
        return leaving.keySet().stream()
                .filter(this::isEdge)
                .anyMatch(edge -> delivered.get(edge) > ceased(edge).getOrDefault(hub, 0L));
    }

    /// Whether `member` has not reported on a leaving member, and its report would raise no cut.
    public boolean mayCeaseUnasked(ReplicaId member, VectorClock delivered) {
        return !isScoped(member)
                && leaving.values().stream().anyMatch(ceased -> !ceased.containsKey(member))
                && leaving.keySet().stream()
                        .allMatch(leaver -> delivered.get(leaver) <= mostReported(leaver));
    }

    /// The cuts that are known here: those of the largest _closed group_ of leaving replicas. A
    /// group is closed when every member outside it has reported on the whole group. Then no member
    /// accepts anything from the group, so the largest reported number is final.
    ///
    /// Example: a has reported on f, and then receives more of f from g. If g is lost before its
    /// own report, f and g form a group, and a reports again on both. If g has reported, its number
    /// counts, and f has a cut whether or not g is leaving by now.
    ///
    /// A cut may still be too low: a leaving replica may have admitted another one, which has more
    /// of its events. Only `Transaction.Retired` decides that there is no such replica.
    public NavigableMap<ReplicaId, Long> cuts() {
        if (leaving.isEmpty() || remaining().isEmpty()) {
            return Collections.emptyNavigableMap();
        }
        var cuts = new TreeMap<ReplicaId, Long>();
        leaving.keySet().forEach(leaver -> cuts.put(leaver, 0L));
        var outside = new ArrayDeque<>(remaining());
        while (!outside.isEmpty() && !cuts.isEmpty()) {
            var member = outside.remove();
            for (var leaver : List.copyOf(cuts.keySet())) {
                if (isAwaited(member, leaver)) {
                    cuts.remove(leaver);
                    if (contains(leaver)) {
                        outside.add(leaver);
                    }
                } else {
                    cuts.merge(leaver, ceased(leaver).getOrDefault(member, 0L), Math::max);
                }
            }
        }
        return cuts;
    }

    /// The cut of a leaving replica, if it is among the [#cuts].
    public Optional<Long> cut(ReplicaId leaver) {
        return Optional.ofNullable(cuts().get(leaver));
    }

    /// The remaining members whose reports the cut of a leaving replica waits for. Some may have
    /// reported on it, but not on another replica of its group.
    public SortedSet<ReplicaId> awaitedFor(ReplicaId leaver) {
        var awaited = new TreeSet<ReplicaId>();
        var group = new ArrayList<>(List.of(leaver));
        for (var i = 0; i < group.size(); i++) {
            for (var member : members()) {
                if (!group.contains(member) && isAwaited(member, group.get(i))) {
                    (remains(member) ? awaited : group).add(member);
                }
            }
        }
        return awaited;
    }

    /// The [#cuts] up to which all remaining members have the events.
    ///
    /// That alone allows nothing to be dropped, because a cut may be too low. So stability waits
    /// for leaving members until they are retired. A replica that joined through a leaving one has
    /// everything that the leaving one had reported.
    ///
    /// @param floors the reported floor of each member
    public NavigableMap<ReplicaId, Long> readyToRetire(Function<ReplicaId, VectorClock> floors) {
        var ready = new TreeMap<>(cuts());
        for (var member : ready.isEmpty() ? List.<ReplicaId>of() : remaining()) {
            var floor = floors.apply(member);
            ready.entrySet()
                    .removeIf(cut ->
                            floor.get(cut.getKey()) < cut.getValue()
                                    && !isDistant(member, cut.getKey()));
        }
        return ready;
    }

    public NavigableMap<ReplicaId, Long> ceased(ReplicaId leaver) {
        return leaving.getOrDefault(leaver, Collections.emptyNavigableMap());
    }

    /// Whether `member` remains and its number of events of `leaver` counts for the cut.
    public boolean hasSay(ReplicaId member, ReplicaId leaver) {
        return remains(member)
                && (!excused(member, leaver) && !isDistant(member, leaver)
                        || ceased(leaver).containsKey(member));
    }

    /// Whether the events of `leaver` that a transaction of `member` has seen are within the cut.
    /// An excused member that owes a report on another leaving member reports on `leaver`, too.
    public boolean vouchesFor(ReplicaId member, ReplicaId leaver) {
        return hasSay(member, leaver)
                || remains(member) && owesCeasing(member) && !isDistant(member, leaver);
    }

    /// Whether events of `origin` up to `last` may be accepted from `from`. Events of a leaving
    /// replica are accepted only if a member that has a say in its cut has them: others may have
    /// events beyond the cut.
    public boolean mayTake(ReplicaId origin, long last, ReplicaId from) {
        if (retired.containsKey(origin)) {
            return false; // all its events up to the cut are here
        }
        return !leaving.containsKey(origin)
                || hasSay(from, origin) && cut(origin).map(cut -> last <= cut).orElse(true)
                || last <= mostReported(origin);
    }

    /// The largest number of events of `leaver` that a remaining member has reported.
    private long mostReported(ReplicaId leaver) {
        return ceased(leaver).entrySet().stream()
                .filter(each -> remains(each.getKey()))
                .mapToLong(Map.Entry::getValue)
                .max()
                .orElse(0);
    }

    /// Whether the update of a forgotten replica that ends with `last` has been reissued.
    public boolean hasReissued(Dot last) {
        return reissued.getOrDefault(last.replica(), 0L) >= last.counter();
    }

    // --- rights of forgotten replicas

    /// The one member that may spend the rights of `forgotten`, once that is certain.
    ///
    /// `forgotten` must have ended, so that it spends nothing more, and be retired, so that all
    /// members have all its spending. Its heir is the member that retired it; if several did, the
    /// one with the least event. Once that event is stable, the events of the others have arrived,
    /// too, so no other member takes itself for the heir. If the heir has ended as well, its own
    /// heir inherits everything.
    ///
    /// Two sides that forgot each other have an heir each. Only one of them acts: a side inherits
    /// nothing if as many members as it has, or more, may exist elsewhere.
    ///
    /// @param stable the clock that every hub has; only hubs retire replicas
    public Optional<ReplicaId> heir(ReplicaId forgotten, VectorClock stable) {
        var heir = forgotten;
        for (var left = retired.size();
                left > 0;
                left--) { // as often as there may be heirs of heirs
            var retirement = retired.get(heir);
            if (retirement == null || !ended.contains(heir) || !stable.contains(retirement.by())) {
                return Optional.empty();
            }
            heir = retirement.by().replica();
            if (remains(heir)) {
                return isLargerSide() ? Optional.of(heir) : Optional.empty();
            }
        }
        return Optional.empty();
    }

    /// Whether more hubs remain than there are names under which a forgotten hub may still run.
    private boolean isLargerSide() {
        var elsewhere = new TreeSet<String>();
        for (var replicas : List.of(leaving.keySet(), retired.keySet())) {
            replicas.stream()
                    .filter(each -> !ended.contains(each) && !isOrWasEdge(each))
                    .forEach(each -> elsewhere.add(each.name()));
        }
        remaining().forEach(member -> elsewhere.remove(member.name()));
        return hubs().size() > elsewhere.size();
    }

    // --- clocks

    /// An event in `clock` that is beyond the cut of its replica: no member has it.
    public Optional<Dot> cutOff(VectorClock clock) {
        if (retired.isEmpty()) {
            return Optional.empty(); // nearly always
        }
        for (var each : retired.entrySet()) {
            var counter = clock.get(each.getKey());
            if (counter > each.getValue().at()) {
                return Optional.of(new Dot(each.getKey(), counter));
            }
        }
        return Optional.empty();
    }

    /// `clock` without redundant entries of retired replicas, for clients: a replica that covers
    /// the abridged clock also covers the whole one.
    public VectorClock abridged(VectorClock clock) {
        return abridged(clock, clock);
    }

    /// `clock` without redundant entries of retired replicas: a replica that has the end of a
    /// forgetting has all events of the forgotten one.
    ///
    /// @param reader the clock of the receiver: an entry is left out only if the receiver can
    ///   restore it
    public VectorClock abridged(VectorClock clock, VectorClock reader) {
        if (retired.isEmpty()) {
            return clock; // nearly always
        }
        var redundant = new TreeMap<ReplicaId, Long>();
        for (var each : retired.entrySet()) {
            var retirement = each.getValue();
            if (clock.get(each.getKey()) == retirement.at()
                    && clock.contains(retirement.by())
                    && reader.contains(retirement.by())) {
                redundant.put(each.getKey(), 0L);
            }
        }
        return clock.with(redundant);
    }

    /// `clock` with the entries that [#abridged] has left out.
    public VectorClock completed(VectorClock clock) {
        if (retired.isEmpty()) {
            return clock; // nearly always
        }
        // The replica that has ended a forgetting may have retired, too.
        var endedBy = new HashMap<ReplicaId, List<ReplicaId>>(); // never iterated
        retired.forEach((replica, end) ->
                endedBy.computeIfAbsent(end.by().replica(), _ -> new ArrayList<>()).add(replica));
        var restored = new TreeMap<ReplicaId, Long>();
        var open = new ArrayDeque<>(clock.replicas());
        while (!open.isEmpty()) {
            var by = open.remove();
            var known = restored.getOrDefault(by, clock.get(by));
            for (var replica : endedBy.getOrDefault(by, List.of())) {
                var end = Objects.requireNonNull(retired.get(replica));
                if (end.by().counter() <= known
                        && clock.get(replica) < end.at()
                        && restored.put(replica, end.at()) == null) {
                    open.add(replica);
                }
            }
        }
        return clock.with(restored);
    }
}
