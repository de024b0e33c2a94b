package io.minidote.broadcast;

import io.minidote.base.Invariant;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the causally stable events from the reports of the members. An event is stable when the
/// floor of every member covers it. Then no later event is concurrent with it.
///
/// A report counts only when this replica has delivered everything in the reported clock. Example:
/// `c` has joined through `b`, and `a` does not know that yet. If `a` counted b's next report, it
/// would take events for stable that `c` lacks. That report comes after the join in b's clock, so
/// `a` counts it only after the join.
///
/// Stability has a time, too: all events of all members up to that time have been delivered here,
/// and each later event has seen all stable ones.
public final class Stability {

    /// The report of a member.
    ///
    /// @param floor the events that `clock` and all open views of the sender have in common
    /// @param time `clock` covers every update of the sender up to this time
    /// @param contacts present while members are silent
    public record Report(
            VectorClock clock, VectorClock floor, HybridTime time, Optional<Contacts> contacts) {

        private static final Report NOTHING =
                new Report(VectorClock.EMPTY, VectorClock.EMPTY, HybridTime.ZERO);

        public Report(VectorClock clock, VectorClock floor, HybridTime time) {
            this(clock, floor, time, Optional.empty());
        }

        /// Reports may overtake each other, and no value in them ever decreases.
        private Report and(Report other) {
            return new Report(
                    clock.join(other.clock),
                    floor.join(other.floor),
                    time.max(other.time),
                    contacts.filter(newer -> !isAfter(other.contacts, newer)).or(other::contacts));
        }

        /// The same without the parts that have a later time.
        private Report upTo(HybridTime horizon) {
            var isAhead = time.compareTo(horizon) > 0;
            return isAhead || contacts.isPresent() && contacts.get().time().compareTo(horizon) > 0
                    ? new Report(clock, floor, isAhead ? HybridTime.ZERO : time, Optional.empty())
                    : this;
        }

        private static boolean isAfter(Optional<Contacts> one, Contacts other) {
            return one.isPresent() && one.get().time().compareTo(other.time()) >= 0;
        }
    }

    /// The replicas that the sender of a report heard at the time of the report, and the most that
    /// all others could have from it.
    public record Contacts(HybridTime time, SortedSet<ReplicaId> heard, VectorClock given) {}

    /// The progress of a group of members that hears no other member.
    ///
    /// @param time everything that the group did up to then has been delivered here
    /// @param stable what the whole group knows
    /// @param given the most that others can have from the group, up to that time. It may omit
    ///   origins outside the group
    public record Island(
            SortedSet<ReplicaId> group, HybridTime time, VectorClock stable, VectorClock given) {

        /// Since 1970.
        public long millis() {
            return time.millis();
        }
    }

    /// The reports that count, by member. The accepted reports of each replica, joined.
    private final Map<ReplicaId, Report> counted = new HashMap<>(); // never iterated

    /// The first report of each member that does not count yet. A newer one does not replace it:
    /// otherwise none might ever count.
    private final Map<ReplicaId, Report> awaited =
            new HashMap<>(); // iterated only to test each by itself

    /// The newest report after the awaited one.
    private final Map<ReplicaId, Report> newest = new HashMap<>(); // never iterated

    private VectorClock stable;

    /// The members whose reports were compared last.
    private List<ReplicaId> compared = List.of();

    /// Whether a report has shown progress since then.
    private boolean hasProgress;

    /// The member whose report has shown progress last. Mostly that is this replica, with each of
    /// its writes.
    private @Nullable ReplicaId latest;

    /// The floor and the time that all other members have in common; null if unknown. The floor may
    /// be a larger one that is stable.
    private @Nullable Report ofOthers;

    /// The member that had the lowest floor in the latest search.
    private @Nullable ReplicaId lowest;

    /// The floor that was added to the stable events last.
    private VectorClock added = VectorClock.EMPTY;

    /// The time that all members have reached by their counted reports.
    private HybridTime time = HybridTime.ZERO;

    private HybridTime horizon = new HybridTime(Long.MAX_VALUE);

    /// @param stable what was stable when this replica stopped
    public Stability(VectorClock stable) {
        this.stable = stable;
    }

    public VectorClock stable() {
        return stable;
    }

    /// All events of the members up to this time have been delivered here, and each later one has
    /// seen all stable events. It starts at zero when this replica starts or a member joins.
    public HybridTime time() {
        return time.compareTo(horizon) > 0 ? HybridTime.ZERO : time;
    }

    /// Later times come from a wrong clock. They promise nothing, because their sender goes back
    /// when its clock is corrected.
    public void ignoreTimesAfter(HybridTime horizon) {
        if (horizon.compareTo(this.horizon) < 0) {
            ofOthers = null;
        }
        this.horizon = horizon;
    }

    /// The counted floor of `replica`.
    public VectorClock counted(ReplicaId replica) {
        return of(replica).floor();
    }

    /// The counted reports of `replica` as one, for a member that does not hear it.
    public Report reportOf(ReplicaId replica) {
        var its = of(replica);
        return new Report(its.clock(), its.floor(), its.time());
    }

    /// The same with its contacts.
    public Report wholeReportOf(ReplicaId replica) {
        return of(replica);
    }

    private Report of(ReplicaId replica) {
        return counted.getOrDefault(replica, Report.NOTHING).upTo(horizon);
    }

    /// A group with the members that it hears by its counted reports, and those that these hear.
    ///
    /// @param mayJoin the members that may be added
    public SortedSet<ReplicaId> extended(SortedSet<ReplicaId> group, Predicate<ReplicaId> mayJoin) {
        var all = new TreeSet<>(group);
        var unread = new ArrayDeque<>(group);
        while (!unread.isEmpty()) {
            var contacts = of(unread.remove()).contacts();
            for (var heard : contacts.map(Contacts::heard).orElse(Collections.emptySortedSet())) {
                if (mayJoin.test(heard) && all.add(heard)) {
                    unread.add(heard);
                }
            }
        }
        return Collections.unmodifiableSortedSet(all);
    }

    /// The progress of a group, if its counted reports show that it hears no other member.
    public Optional<Island> island(SortedSet<ReplicaId> group) {
        var reports = new ArrayList<Contacts>();
        for (var member : group) {
            var contacts = of(member).contacts();
            if (contacts.isEmpty() || !group.containsAll(contacts.get().heard())) {
                return Optional.empty();
            }
            reports.add(contacts.get());
        }
        return reports.stream()
                .map(Contacts::time)
                .min(Comparator.naturalOrder())
                .map(time ->
                        new Island(
                                group,
                                time,
                                VectorClock.meet(group.stream().map(this::counted).toList()),
                                reports.stream()
                                        .map(it -> SentBounds.forGroup(it.given(), group))
                                        .reduce(VectorClock.EMPTY, VectorClock::join)));
    }

    /// The state of a replica has been merged. Its stable events are stable here, too.
    public void merge(VectorClock other) {
        stable = stable.join(other);
    }

    public void report(ReplicaId from, Report report, VectorClock delivered) {
        if (delivered.covers(report.clock())) {
            count(from, report);
        } else if (awaited.putIfAbsent(from, report) != null) {
            // A relayed report may be older than the one that waits.
            newest.merge(
                    from,
                    report,
                    (old, next) -> old.clock().covers(next.clock()) ? old.and(next) : next);
        }
    }

    /// Counts the reports that newly delivered events allow to count.
    ///
    /// @param members the members that count for stability
    /// @return the stable events; never fewer than before
    public VectorClock advance(VectorClock delivered, Collection<ReplicaId> members) {
        awaited.entrySet()
                .removeIf(waiting -> {
                    var covered = delivered.covers(waiting.getValue().clock());
                    if (covered) {
                        count(waiting.getKey(), waiting.getValue());
                    }
                    return covered;
                });
        if (!newest.isEmpty()) {
            for (var member : members) {
                var behind = awaited.containsKey(member) ? null : newest.remove(member);
                if (behind != null) {
                    report(member, behind, delivered);
                }
            }
        }
        if (!areCompared(members)) {
            compared = List.copyOf(members);
            hasProgress = true;
            latest = null;
            lowest = null;
            ofOthers = null;
        }
        if (hasProgress && !compared.isEmpty()) {
            hasProgress = false;
            compare();
        }
        return stable;
    }

    /// Finds the floor and the time that all members have reached. While only one of them advances,
    /// the cost does not depend on their number.
    private void compare() {
        if (latest == null || ofOthers == null && !compared.contains(latest)) {
            latest = compared.getFirst();
        }
        if (ofOthers == null) {
            ofOthers = ofAllBut(latest);
        }
        var one = of(latest);
        var others = ofOthers == null ? one : ofOthers;
        time = earlier(one.time(), others.time());
        if (others.floor() != added) {
            added = others.floor().meet(one.floor());
            stable = stable.join(added);
        }
    }

    /// While the floor of one member is stable, no other floor has an effect. So an absent member
    /// saves the comparison of the clocks.
    private @Nullable Report ofAllBut(ReplicaId one) {
        var held = lowest == null || lowest.equals(one) ? null : counted(lowest);
        var isHeld = held != null && stable.covers(held);
        var floor = isHeld ? held : null;
        var earliest = new HybridTime(Long.MAX_VALUE);
        for (var member : compared) {
            if (!member.equals(one)) {
                var its = of(member);
                earliest = earlier(earliest, its.time());
                if (!isHeld) {
                    floor = floor == null ? its.floor() : floor.meet(its.floor());
                    lowest = floor == its.floor() ? member : lowest;
                }
            }
        }
        return floor == null ? null : new Report(floor, floor, earliest);
    }

    private static HybridTime earlier(HybridTime one, HybridTime other) {
        return other.compareTo(one) < 0 ? other : one;
    }

    private void count(ReplicaId from, Report report) {
        var before = of(from);
        var now = before.and(report).upTo(horizon);
        counted.put(from, now);
        if (!now.floor().equals(before.floor()) || !now.time().equals(before.time())) {
            hasProgress = true;
            if (!from.equals(latest)) {
                latest = from;
                ofOthers = null;
            }
        }
    }

    /// Whether no member has reported progress since the last comparison: the usual case with many
    /// members.
    private boolean areCompared(Collection<ReplicaId> members) {
        if (compared == members || compared.size() != members.size()) {
            return compared == members;
        }
        var before = compared.iterator();
        for (var member : members) {
            if (!member.equals(before.next())) {
                return false;
            }
        }
        return true;
    }

    /// Checks the result of the shortcuts in [#compare]. Metadata of stable events is dropped, so
    /// all of them must be here.
    public void audit(VectorClock delivered) {
        Invariant.check(
                delivered.covers(stable),
                "%s is stable, but only %s was delivered",
                stable,
                delivered);
        for (var member : compared) {
            var clock = of(member).clock();
            Invariant.check(
                    delivered.covers(clock),
                    "the report %s of %s counts, but only %s was delivered",
                    clock,
                    member,
                    delivered);
        }
        if (!hasProgress && !compared.isEmpty()) {
            var common = VectorClock.meet(compared.stream().map(this::counted).toList());
            Invariant.check(
                    stable.covers(common),
                    "all floors cover %s, but only %s is stable",
                    common,
                    stable);
        }
    }
}
