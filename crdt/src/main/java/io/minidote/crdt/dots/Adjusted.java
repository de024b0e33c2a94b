package io.minidote.crdt.dots;

import io.minidote.base.FewElements;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A value for which the newest assignment wins, and increments that add to every assignment whose
/// issuer had not seen them.
///
/// The visible value is the newest assignment that no assignment or reset has seen, plus the
/// increments that are not undone. Without an assignment, increments count from 0. A reset and a
/// [replacement][#replace] undo the increments that they have seen. So an increment concurrent with
/// an assignment survives it.
///
/// An assignment below format level 8 undoes no increments. It keeps those that it has seen as its
/// _bases_: they don't add to its value, but to that of a concurrent assignment which wins.
///
/// @param assigned the assignments that no later update has seen, nearly always one or none
/// @param totals the sums of the increments, per origin
public record Adjusted<V extends Weighed>(
        DotFun<Adjusted.Assigned<V>> assigned, OriginTotals totals) implements Weighed {

    private static final Adjusted<?> NOTHING =
            new Adjusted<Weighed>(DotFun.empty(), OriginTotals.NONE);

    /// @param packed the time of its issue, as [HybridTime] packs it, because there are millions of
    ///   these
    /// @param bases the increments that its issuer had seen and that are not undone; they do not
    ///   add to the value
    public record Assigned<V extends Weighed>(long packed, V value, List<OriginTotals.Base> bases)
            implements DotFun.Timed {
        public Assigned {
            bases = List.copyOf(bases);
        }

        public Assigned(HybridTime time, V value, List<OriginTotals.Base> bases) {
            this(time.packed(), value, bases);
        }

        @Override
        public HybridTime time() {
            return new HybridTime(packed);
        }

        @Override
        public long weight() {
            return Weighed.object(16) + value.weight() + Weighed.list(bases);
        }
    }

    @SuppressWarnings("unchecked") // holds nothing, so it holds only Vs
    public static <V extends Weighed> Adjusted<V> nothing() {
        return (Adjusted<V>) NOTHING;
    }

    /// A single assignment without increments.
    public static <V extends Weighed> Adjusted<V> plain(
            ReplicaId replica, long counter, long time, V value) {
        return new Adjusted<>(
                new DotFun.Entry<>(replica, counter, new Assigned<>(time, value, List.of())),
                OriginTotals.NONE);
    }

    /// The assignment, if this value is [#plain].
    public DotFun.@Nullable Entry<Assigned<V>> asPlain() {
        return totals.isEmpty()
                        && assigned instanceof DotFun.Entry<Assigned<V>> only
                        && only.value().bases().isEmpty()
                ? only
                : null;
    }

    /// @param seen the increments its issuer had seen, except in its own transaction
    public Adjusted<V> assign(V value, List<OriginTotals.Seen> seen, Stamp stamp) {
        return assignOn(value, seen.isEmpty() ? List.of() : bases(seen, stamp.seen()), stamp);
    }

    /// @param seen the increments its issuer had seen, and all of its own replica
    public Adjusted<V> assignOn(V value, List<OriginTotals.Base> seen, Stamp stamp) {
        var covered = TotalsFold.covered(seen, totals, stamp.seen());
        var added = new Assigned<>(stamp.time(), value, totals.relevant(covered));
        return new Adjusted<>(assigned.withoutSeen(stamp).with(stamp.dot(), added), totals);
    }

    /// An assignment that also undoes the increments it has seen.
    ///
    /// @param seen those increments, except in its own transaction
    public Adjusted<V> replace(V value, List<OriginTotals.Seen> seen, Stamp stamp) {
        return of(withOnly(value, stamp), totals.without(seen, stamp));
    }

    /// The same for an assignment that also names increments of its own transaction. A later
    /// operation may have dropped these from the transaction. Then that one undoes the rest.
    ///
    /// @param seen the increments its issuer had seen, and all of its own replica
    public Adjusted<V> replaceOn(V value, List<OriginTotals.Base> seen, Stamp stamp) {
        var self = stamp.dot().replica();
        var undone =
                FewElements.without(
                        TotalsFold.covered(seen, totals, stamp.seen()),
                        base -> base.origin().equals(self) && base.upTo() > totals.last(self));
        return of(withOnly(value, stamp), totals.without(undone, stamp.dot()));
    }

    /// The assignments after one without bases.
    private DotFun<Assigned<V>> withOnly(V value, Stamp stamp) {
        return assigned.withoutSeen(stamp)
                .with(stamp.dot(), new Assigned<>(stamp.time(), value, List.of()));
    }

    private static List<OriginTotals.Base> bases(List<OriginTotals.Seen> seen, VectorClock clock) {
        var bases = new OriginTotals.Base[seen.size()];
        for (var i = 0; i < bases.length; i++) {
            var of = seen.get(i);
            bases[i] = new OriginTotals.Base(of.origin(), clock.get(of.origin()), of.total());
        }
        return List.of(bases);
    }

    /// @param begins whether a frame begins with it: see [OriginTotals]
    public Adjusted<V> increment(Number n, boolean begins, Dot dot) {
        return of(assigned, totals.plus(n, begins, dot));
    }

    /// @param seen the increments its issuer had seen, except in its own transaction
    public Adjusted<V> reset(List<OriginTotals.Seen> seen, Stamp stamp) {
        return of(assigned.withoutSeen(stamp), totals.without(seen, stamp));
    }

    /// Whether a reset leaves only totals that it has undone itself.
    public boolean isUndoneBy(List<OriginTotals.Seen> seen, Stamp stamp) {
        return totals.areUndoneBy(seen, stamp)
                && (assigned.isEmpty() || assigned.withoutSeen(stamp).isEmpty());
    }

    public Adjusted<V> merge(VectorClock mine, Adjusted<V> other, VectorClock theirs) {
        return of(
                assigned.merge(mine, other.assigned, theirs),
                totals.merge(mine, other.totals, theirs));
    }

    public Adjusted<V> stabilize(VectorClock stable) {
        return stabilize(DotFun.withoutBeaten(assigned, stable), stable);
    }

    /// @param left the assignments that may still become visible
    public Adjusted<V> stabilize(DotFun<Assigned<V>> left, VectorClock stable) {
        var rest = totals.stabilize(stable);
        return left == assigned && rest == totals ? this : of(left, rest);
    }

    /// See `Crdt.withoutUndone`.
    public Adjusted<V> withoutUndone(Set<ReplicaId> origins, VectorClock known) {
        var rest = totals.withoutUndone(origins, known);
        return rest == totals ? this : of(assigned, rest);
    }

    /// See `Crdt.foldTotals`.
    public Adjusted<V> foldTotals(TotalsFold fold) {
        var folded = fold.apply(totals);
        return folded == totals
                ? this
                : of(
                        assigned.map(value ->
                                new Assigned<>(
                                        value.packed(),
                                        value.value(),
                                        fold.apply(value.bases(), totals))),
                        folded);
    }

    /// Of several assignments all but one are beaten.
    public boolean isUnstable() {
        return !(assigned instanceof DotFun.Entry || assigned.isEmpty())
                || !totals.isEmpty() && !totals.awaitsStability().isEmpty();
    }

    public DotSet awaitsStability() {
        return awaitsStability(DotFun.beaten(assigned));
    }

    /// @param beaten the assignments that can be dropped once they are stable
    public DotSet awaitsStability(DotSet beaten) {
        if (beaten.isEmpty() && totals.isEmpty()) {
            return beaten; // nearly always
        }
        return beaten.with(totals.awaitsStability()).firsts();
    }

    /// Drops bases that have no effect beside `totals`, so that equal histories give equal states.
    private static <V extends Weighed> Adjusted<V> of(
            DotFun<Assigned<V>> assigned, OriginTotals totals) {
        var some =
                !assigned.isEmpty() && assigned.anyMatch(entry -> !entry.value().bases().isEmpty());
        return new Adjusted<>(
                some
                        ? assigned.map(value ->
                                new Assigned<>(
                                        value.time(),
                                        value.value(),
                                        totals.relevant(value.bases())))
                        : assigned,
                totals);
    }

    public boolean exists() {
        return !assigned.isEmpty() || totals.live();
    }

    public boolean isEmpty() {
        return assigned.isEmpty() && totals.isEmpty();
    }

    /// The newest assigned value; empty if there are only increments.
    public Optional<V> newest() {
        var newest = DotFun.newest(assigned);
        return newest.isEmpty() ? Optional.empty() : Optional.of(newest.get().value().value());
    }

    /// The sum of the increments that clients see.
    public Number sum() {
        var newest = DotFun.newest(assigned);
        return newest.isEmpty() ? totals.sum() : totals.sum(newest.get().value().bases());
    }

    @Override
    public long weight() {
        return Weighed.object(8) + assigned.weight() + totals.weight();
    }

    public void write(CausalWriter out, BiConsumer<CausalWriter, V> writeValue, Codes.Sum form) {
        assigned.write(
                out,
                (_, value) -> {
                    out.writeVarint(value.packed());
                    writeValue.accept(out, value.value());
                    OriginTotals.writeBases(out, value.bases(), form);
                });
        totals.write(out, form);
    }

    public static <V extends Weighed> Adjusted<V> read(
            CausalReader in, Function<CausalReader, V> readValue, Codes.Sum form) {
        DotFun<Assigned<V>> assigned =
                DotFun.read(
                        in,
                        _ ->
                                new Assigned<>(
                                        in.readVarint(Long.MAX_VALUE, "a time"),
                                        readValue.apply(in),
                                        OriginTotals.readBases(in, form)));
        return new Adjusted<>(assigned, OriginTotals.read(in, form));
    }
}
