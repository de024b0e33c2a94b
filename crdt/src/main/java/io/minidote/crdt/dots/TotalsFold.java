package io.minidote.crdt.dots;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.OriginTotals.Base;
import io.minidote.crdt.dots.OriginTotals.Entry;
import io.minidote.crdt.dots.OriginTotals.Undone;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;

/// Replaces the totals of retired replicas by their sum, the _folded total_. It is an entry of
/// [OriginTotals] whose origin is [#RETIRED]. Each replica folds at its own time, without an
/// effect.
///
/// A total may be folded once the fold mark of its origin is stable. Every later effect has then
/// seen all folded increments, and all resets that have undone a part of them. So the effect covers
/// either the whole folded total, or the same increments in the separate totals of a replica that
/// has not folded yet: see [#covered].
///
/// An example: x and y have added 3 and 4, and are retired. a has folded them to 7, and b has not.
/// A reset by a names the folded total, and so undoes the totals of x and y at b. A reset by b
/// names x and y, and undoes the folded total at a.
///
/// @param origins the retired replicas
/// @param stable the stable clock of the state that is folded
/// @param isForDigest whether the result must be equal at all replicas with the same events. It
///   then also lacks the undone totals of these origins
/// @param room see `Crdt.merge`
public record TotalsFold(
        Set<ReplicaId> origins, VectorClock stable, boolean isForDigest, LongConsumer room) {

    /// The origin of a folded total. It is the least of all ids, so that entry is the first.
    public static final ReplicaId RETIRED = new ReplicaId("0", Long.MIN_VALUE);

    /// Changes nothing.
    public static final TotalsFold NONE = of(Collections.emptySet(), VectorClock.EMPTY);

    /// A folded total counts as a single increment with this counter.
    private static final long COUNTER = 1;

    public static TotalsFold of(Set<ReplicaId> origins, VectorClock stable) {
        return new TotalsFold(origins, stable, false, _ -> {});
    }

    public static TotalsFold forDigest(Set<ReplicaId> origins, VectorClock stable) {
        return new TotalsFold(origins, stable, true, _ -> {});
    }

    public boolean isEmpty() {
        return origins.isEmpty();
    }

    private boolean includes(ReplicaId origin) {
        return origin.equals(RETIRED) || origins.contains(origin);
    }

    /// Whether the result of [#apply(OriginTotals)] differs from `totals`.
    public boolean changes(OriginTotals totals) {
        for (var entry : totals.entries()) {
            if (entry.live()
                    ? origins.contains(entry.origin())
                    : isForDigest && includes(entry.origin())) {
                return true;
            }
        }
        return false;
    }

    /// Whether that result has a folded total that is not undone.
    public boolean leavesTotal(OriginTotals totals) {
        return totals.entries().stream().anyMatch(it -> it.live() && includes(it.origin()));
    }

    /// The totals after the fold. Undone ones stay until their resets are stable, so that no object
    /// vanishes.
    public OriginTotals apply(OriginTotals totals) {
        if (!changes(totals)) {
            return totals;
        }
        var rest = new ArrayList<Entry>();
        var sum = Sums.ZERO;
        for (var entry : totals.entries()) {
            if (!includes(entry.origin()) || !entry.live() && !isForDigest) {
                rest.add(entry);
            } else if (entry.live()) {
                sum = Sums.plus(sum, Sums.minus(entry.total(), entry.undone().total()));
            }
        }
        if (leavesTotal(totals)) {
            rest.removeIf(entry -> entry.origin().equals(RETIRED));
            rest.addFirst(new Entry(RETIRED, COUNTER, COUNTER, sum, Undone.NOTHING));
        }
        return OriginTotals.of(rest);
    }

    /// The bases of an assignment after the fold. It may have seen only a part of the folded total.
    ///
    /// @param before the totals before the fold
    List<Base> apply(List<Base> bases, OriginTotals before) {
        var rest = new ArrayList<Base>();
        var sum = Sums.ZERO;
        var hasSeenAny = false;
        for (var base : before.relevant(bases)) {
            var entry = before.entries().get(before.index(base.origin()));
            if (entry.live() && includes(base.origin())) {
                sum = Sums.plus(sum, Sums.minus(base.total(), entry.undone().total()));
                hasSeenAny = true;
            } else {
                rest.add(base);
            }
        }
        if (hasSeenAny) {
            rest.addFirst(new Base(RETIRED, COUNTER, sum));
        }
        return rest;
    }

    /// The bases of an effect that counts as having seen the whole folded total.
    ///
    /// @param after the totals after the fold
    public static List<Base> withWhole(List<Base> bases, OriginTotals after) {
        return after.relevant(covered(bases, after, VectorClock.EMPTY));
    }

    /// The totals that an arriving effect covers, in the order of origins. Its issuer may have
    /// folded more or fewer of them than this replica.
    ///
    /// It covers the whole folded total here, named or not. If it names a folded total, it also
    /// covers each unnamed total whose last increment it has seen.
    ///
    /// @param seen the clock of its issuer's view
    public static List<Base> covered(List<Base> named, OriginTotals totals, VectorClock seen) {
        var namesFolded = !named.isEmpty() && named.getFirst().origin().equals(RETIRED);
        if (!namesFolded && !totals.hasFolded()) {
            return named; // nearly always
        }
        var covered = new ArrayList<Base>();
        for (var entry : totals.entries()) {
            var origin = entry.origin();
            var base = named.stream().filter(each -> each.origin().equals(origin)).findFirst();
            if (origin.equals(RETIRED)) {
                covered.add(new Base(RETIRED, COUNTER, entry.total()));
            } else if (base.isPresent()) {
                covered.add(base.get());
            } else if (namesFolded && entry.live() && entry.last() <= seen.get(origin)) {
                covered.add(new Base(origin, seen.get(origin), entry.total()));
            }
        }
        return covered;
    }

    /// Merges the folded totals of two states that have folded the same origins. A reset that only
    /// one side has, has seen all their increments. So they are equal, or one side has undone them.
    static Entry merge(Entry one, Entry other) {
        return one.live() ? other : one;
    }
}
