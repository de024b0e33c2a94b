package io.minidote.crdt.dots;

import io.minidote.base.FewElements;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// The sum of increments: one total per origin, however many increments there were, and the part of
/// it that resets have undone.
///
/// A reset undoes the increments that its issuer had seen. For each origin these are a prefix of
/// its increments, so the reset carries their total. Of several resets the one with the longest
/// prefix decides: two resets that have seen the same increments undo them once.
///
/// A total counts from the dot `first`; the increments since then are its _frame_. If all earlier
/// increments of an origin are undone, its next increment begins a new frame, and the effect says
/// so. Every replica that applies this effect has applied those resets, so all replicas begin the
/// frame alike. Frames make it possible to drop an entry: it goes when a stable reset has undone
/// all of it. No increment of that frame can arrive later, because its origin would have issued it
/// before it had the reset.
///
/// An example with three replicas: a increments, b resets, and c receives both. Before a receives
/// the reset, it increments again. That second increment belongs to a's first frame. The reset is
/// not stable before every replica has it, so every replica that adds the increment still has its
/// frame.
///
/// The totals of retired replicas become a single one: see [TotalsFold].
///
/// There are many counters, and most are incremented at one replica only. A single [Entry]
/// represents such a counter, without a list.
///
/// One sum for all origins could not say which increments a reset has seen, and a dot for each
/// increment would grow for ever.
public sealed interface OriginTotals extends Weighed {

    OriginTotals NONE = new Several(List.of());

    /// The total of one origin that an effect's issuer had seen, in the frame that the issuer knew.
    record Seen(ReplicaId origin, Number total) {}

    /// The total of an origin's first `upTo` dots, in the frame of the last of them. Later
    /// increments are counted from it.
    record Base(ReplicaId origin, long upTo, Number total) implements Weighed {
        @Override
        public long weight() {
            return Weighed.object(16) + Sums.weight(total);
        }
    }

    /// The part of one total that resets have undone.
    sealed interface Undone extends Weighed {

        record Nothing() implements Undone {
            @Override
            public long weight() {
                return 0;
            }
        }

        /// @param upTo number of the origin's dots that the furthest reset had seen
        /// @param total sum of the increments with those dots
        /// @param reset the dot of that reset; the least one if several resets had seen as much
        record UpTo(long upTo, Number total, Dot reset) implements Undone {
            @Override
            public long weight() {
                return Weighed.object(16) + Sums.weight(total) + reset.weight();
            }
        }

        Undone NOTHING = new Nothing();

        default long upTo() {
            return this instanceof UpTo undone ? undone.upTo : 0;
        }

        default Number total() {
            return this instanceof UpTo undone ? undone.total : Sums.ZERO;
        }

        private Undone further(Undone other) {
            if (this instanceof UpTo mine && other instanceof UpTo theirs) {
                var order = Long.compare(mine.upTo, theirs.upTo);
                return order > 0 || order == 0 && mine.reset.compareTo(theirs.reset) <= 0
                        ? mine
                        : theirs;
            }
            return this instanceof UpTo ? this : other;
        }
    }

    /// @param first the counter of the increment that began the frame
    /// @param last the counter of the latest increment
    /// @param total sum of the increments from `first` to `last`
    record Entry(ReplicaId origin, long first, long last, Number total, Undone undone)
            implements OriginTotals {

        @Override
        public long weight() {
            return Weighed.object(28) + Sums.weight(total) + undone.weight();
        }

        @Override
        public boolean live() {
            return last > undone.upTo();
        }

        /// Whether its increments have lost with a replacement. The dot of that reset is one of the
        /// undone ones, and its stability does not tell that the origin knows of the loss. So the
        /// entry stays until a client's reset names it, or a new frame begins.
        private boolean hasLost() {
            return undone instanceof Undone.UpTo(var upTo, _, var reset)
                    && reset.counter() == upTo
                    && reset.replica().equals(origin);
        }

        // Each increment calls the following methods. These versions need no list of one entry.

        @Override
        public boolean isEmpty() {
            return false;
        }

        @Override
        public boolean begins(ReplicaId origin) {
            return !this.origin.equals(origin) || !live();
        }

        @Override
        public OriginTotals plus(Number n, boolean begins, Dot dot) {
            if (begins || !origin.equals(dot.replica())) {
                return OriginTotals.super.plus(n, begins, dot);
            }
            return plus(n, dot.counter());
        }

        private Entry plus(Number n, long counter) {
            return new Entry(origin, first, Math.max(last, counter), Sums.plus(total, n), undone);
        }

        @Override
        public List<Seen> seen() {
            return live() || hasLost() ? List.of(new Seen(origin, total)) : List.of();
        }

        @Override
        public boolean areUndoneBy(List<Seen> seen, Stamp reset) {
            return seen.size() == 1 && isUndoneBy(seen.getFirst(), reset);
        }

        private boolean isUndoneBy(Seen seen, Stamp reset) {
            return live()
                    && last <= reset.seen().get(origin)
                    && origin.equals(seen.origin)
                    && total.equals(seen.total);
        }

        @Override
        public Number sum(List<Base> bases) {
            return bases.isEmpty()
                    ? Sums.minus(total, undone.total())
                    : OriginTotals.super.sum(bases);
        }

        @Override
        public DotSet awaitsStability() {
            return undone instanceof Undone.UpTo(_, _, var reset) && !live() && !hasLost()
                    ? reset
                    : DotSet.EMPTY;
        }

        private void writeTotal(CausalWriter out, Codes.Sum form) {
            out.writeReplica(origin);
            out.writeVarint(first);
            out.writeVarint(last - first);
            form.write(out, total);
            out.writeVarint(undone.upTo());
            if (undone instanceof Undone.UpTo(_, var total, var reset)) {
                form.write(out, total);
                out.writeDot(reset);
            }
        }

        @Override
        public void write(CausalWriter out, Codes.Sum form) {
            out.writeVarint(1);
            writeTotal(out, form);
        }

        private boolean forgettable(VectorClock stable) {
            return undone instanceof Undone.UpTo(_, _, var reset)
                    && !live()
                    && !hasLost()
                    && stable.contains(reset);
        }

        /// Whether a replica with this clock has had this entry.
        private boolean isKnownAt(VectorClock clock) {
            return clock.get(origin) >= first || hasFolded();
        }

        private Entry with(Undone furthest) {
            return furthest.equals(undone) ? this : new Entry(origin, first, last, total, furthest);
        }

        /// Whether more is undone here than in `other`: a later frame has begun, or more of the
        /// same frame is undone.
        private boolean undoes(Entry other) {
            return first > other.first
                    || first == other.first && undone.upTo() > other.undone.upTo();
        }

        private Entry merge(Entry other) {
            if (origin.equals(TotalsFold.RETIRED)) {
                return TotalsFold.merge(this, other);
            }
            if (first != other.first) {
                return first > other.first ? this : other;
            }
            return (last >= other.last ? this : other).with(undone.further(other.undone));
        }
    }

    /// @param entries none, or at least two in ascending order of origins
    record Several(List<Entry> entries) implements OriginTotals {

        public Several {
            entries = List.copyOf(entries);
        }

        /// Visits each origin. Every change copies the entries, so it takes as long.
        @Override
        public long weight() {
            return entries.isEmpty() ? 0 : Weighed.object(4) + Weighed.list(entries);
        }
    }

    /// @param entries in ascending order of origins
    static OriginTotals of(List<Entry> entries) {
        return switch (entries.size()) {
            case 0 -> NONE;
            case 1 -> entries.getFirst();
            default -> new Several(entries);
        };
    }

    /// In ascending order of origins.
    default List<Entry> entries() {
        return this instanceof Entry only ? List.of(only) : ((Several) this).entries;
    }

    default boolean isEmpty() {
        return this == NONE || entries().isEmpty();
    }

    /// The same totals with another entry at an index.
    private OriginTotals with(int index, Entry entry) {
        if (this instanceof Entry) {
            return entry;
        }
        return new Several(FewElements.replace(entries(), index, index + 1, entry));
    }

    /// Whether some increment is not undone.
    default boolean live() {
        return this != NONE && FewElements.anyMatch(entries(), Entry::live);
    }

    /// Whether there is a [folded total][TotalsFold], undone or not.
    default boolean hasFolded() {
        if (this instanceof Entry only) {
            return only.origin.equals(TotalsFold.RETIRED);
        }
        return !isEmpty() && entries().getFirst().hasFolded();
    }

    /// Whether the next increment of `origin` begins a frame.
    default boolean begins(ReplicaId origin) {
        var index = index(origin);
        return index < 0 || !entries().get(index).live();
    }

    /// The counter of the latest remembered increment of `origin`; 0 if there is none.
    default long last(ReplicaId origin) {
        var index = index(origin);
        return index < 0 ? 0 : entries().get(index).last;
    }

    /// Adds to the total of the dot's origin, or begins a new one. A total from a damaged or
    /// hostile state may claim to count beyond `dot`; it keeps that claim.
    default OriginTotals plus(Number n, boolean begins, Dot dot) {
        if (isEmpty()) {
            return frame(n, dot);
        }
        var index = index(dot.replica());
        if (index < 0) {
            var more = new ArrayList<>(entries());
            more.add(-index - 1, frame(n, dot));
            return of(more);
        }
        if (begins) {
            return with(index, frame(n, dot));
        }
        return with(index, entries().get(index).plus(n, dot.counter()));
    }

    private static Entry frame(Number n, Dot dot) {
        return new Entry(dot.replica(), dot.counter(), dot.counter(), n, Undone.NOTHING);
    }

    /// The totals that an effect carries in order to undo all increments seen here.
    default List<Seen> seen() {
        if (isEmpty()) {
            return List.of(); // true of nearly all strings that are assigned
        }
        var seen = new ArrayList<Seen>();
        for (var entry : entries()) {
            if (entry.live() || entry.hasLost()) {
                seen.add(new Seen(entry.origin, entry.total));
            }
        }
        return List.copyOf(seen);
    }

    /// Whether there are totals, and a reset is the first to undo all of each.
    default boolean areUndoneBy(List<Seen> seen, Stamp reset) {
        var entries = entries();
        var areUndone = !seen.isEmpty() && seen.size() == entries.size();
        for (var i = 0; areUndone && i < entries.size(); i++) {
            areUndone = entries.get(i).isUndoneBy(seen.get(i), reset);
        }
        return areUndone;
    }

    /// The totals that a reset carries if it has seen all these increments.
    default List<Seen> seenBy(Stamp reset) {
        var entries = entries();
        var seen = new ArrayList<Seen>(entries.size());
        for (var entry : entries) {
            if (entry.live()
                    || entry.undone instanceof Undone.UpTo(_, _, var other) && !reset.saw(other)) {
                seen.add(new Seen(entry.origin, entry.total));
            }
        }
        return seen;
    }

    /// The totals that an effect carries in order to count all increments seen here, in the order
    /// of origins.
    default List<Base> bases() {
        var bases = new ArrayList<Base>();
        for (var entry : entries()) {
            if (entry.live()) {
                bases.add(new Base(entry.origin, entry.last, entry.total));
            }
        }
        return List.copyOf(bases);
    }

    /// The increments that an effect has seen when its transaction commits: those in the
    /// transaction's view, and all that this replica has made until the commit.
    ///
    /// @param seen the increments in that view, in the order of origins
    default List<Base> withOwn(List<Base> seen, ReplicaId self) {
        if (isEmpty() && seen.isEmpty()) {
            return seen;
        }
        var all = new ArrayList<>(seen);
        all.removeIf(base -> base.origin().equals(self));
        for (var base : bases()) {
            if (base.origin().equals(self)) {
                all.add(base);
            }
        }
        all.sort(Comparator.comparing(Base::origin));
        return all;
    }

    /// Undoes the increments that the issuer of an effect had seen. Increments of its own
    /// transaction need no undoing: `Crdt.undoes` has removed them from the transaction.
    default OriginTotals without(List<Seen> seen, Stamp stamp) {
        var bases = new ArrayList<Base>(seen.size());
        for (var of : seen) {
            bases.add(new Base(of.origin(), stamp.seen().get(of.origin()), of.total()));
        }
        return without(TotalsFold.covered(bases, this, stamp.seen()), stamp.dot());
    }

    /// Undoes the increments that `bases` count.
    default OriginTotals without(List<Base> bases, Dot reset) {
        var changed = this;
        for (var base : bases) {
            var index = index(base.origin());
            if (index >= 0 && base.upTo() >= entries().get(index).first) {
                var undone = new Undone.UpTo(base.upTo(), base.total(), reset);
                var entry = changed.entries().get(index);
                changed = changed.with(index, entry.with(entry.undone.further(undone)));
            }
        }
        return changed;
    }

    /// For each origin the later frame wins completely, because everything before it was undone.
    /// Within one frame the later total wins, and the longer undone part.
    ///
    /// An entry that only one side has is new to the other side, or was dropped there. It was
    /// dropped if the other side's clock covers the frame's first dot, because an entry disappears
    /// only when it is dropped or replaced by a later frame. Then it can be dropped here, too: the
    /// reset that undid it was stable, so the other side had all increments of that frame.
    ///
    /// Both sides must have folded the same origins. A folded total that only one side has was
    /// undone at the other.
    default OriginTotals merge(VectorClock mine, OriginTotals other, VectorClock theirs) {
        if (equals(other)) {
            return this;
        }
        var here = entries();
        var there = other.entries();
        var merged = new ArrayList<Entry>();
        var a = 0;
        var b = 0;
        while (a < here.size() || b < there.size()) {
            var order =
                    a == here.size()
                            ? 1
                            : b == there.size()
                                    ? -1
                                    : here.get(a).origin.compareTo(there.get(b).origin);
            if (order == 0) {
                merged.add(here.get(a++).merge(there.get(b++)));
            } else {
                var entry = order < 0 ? here.get(a++) : there.get(b++);
                var absentAt = order < 0 ? theirs : mine;
                if (!entry.isKnownAt(absentAt)) {
                    merged.add(entry);
                }
            }
        }
        return of(merged);
    }

    /// Whether `other` knows of a reset that undid increments which are live here: it has a later
    /// frame, a longer undone part, or no entry for the origin any more.
    default boolean undoneIn(OriginTotals other, VectorClock theirs) {
        for (var entry : entries()) {
            var index = other.index(entry.origin);
            if (entry.live()
                    && (index < 0
                            ? entry.isKnownAt(theirs)
                            : other.entries().get(index).undoes(entry))) {
                return true;
            }
        }
        return false;
    }

    /// Whether `origin` has incremented after its first `seen` events.
    default boolean hasSince(ReplicaId origin, long seen) {
        return entries().stream()
                .anyMatch(entry -> entry.origin.equals(origin) && entry.last > seen);
    }

    default OriginTotals stabilize(VectorClock stable) {
        if (this instanceof Entry only) {
            return only.forgettable(stable) ? NONE : this;
        }
        if (isEmpty()) {
            return this;
        }
        var left = FewElements.without(entries(), entry -> entry.forgettable(stable));
        return left == entries() ? this : of(left);
    }

    /// See `Crdt.withoutUndone`.
    default OriginTotals withoutUndone(Set<ReplicaId> origins, VectorClock known) {
        var left =
                entries().stream()
                        .filter(entry ->
                                !origins.contains(entry.origin) || !entry.forgettable(known))
                        .toList();
        return left.size() == entries().size() ? this : of(left);
    }

    /// The dots of the resets that must be stable before an entry can be dropped.
    default DotSet awaitsStability() {
        var resets = DotSet.EMPTY;
        var entries = entries();
        for (var i = 0; i < entries.size(); i++) {
            if (!entries.get(i).live()) {
                resets = resets.with(entries.get(i).awaitsStability());
            }
        }
        return resets;
    }

    /// The sum of all increments that are not undone.
    default Number sum() {
        return sum(List.of());
    }

    /// The sum of all increments that are neither undone nor counted in `bases`.
    default Number sum(List<Base> bases) {
        var sum = Sums.ZERO;
        var small = 0L; // the totals of 32 bits, which need no object for each addition
        var entries = entries();
        for (var i = 0; i < entries.size(); i++) {
            var entry = entries.get(i);
            var from = entry.undone.total();
            for (var j = 0; j < bases.size(); j++) {
                var base = bases.get(j);
                if (base.origin().equals(entry.origin) && counts(base, entry)) {
                    from = base.total();
                }
            }
            if (entry.total instanceof Long total
                    && total == total.intValue()
                    && Sums.ZERO.equals(from)) {
                small += total;
            } else {
                sum = Sums.plus(sum, Sums.minus(entry.total, from));
            }
        }
        return Sums.plus(sum, small);
    }

    /// The elements of `bases` that count more than is undone here. The others will never count
    /// again, because frames and undone parts only advance.
    default List<Base> relevant(List<Base> bases) {
        if (bases.isEmpty()) {
            return bases;
        }
        return FewElements.without(
                bases,
                base -> {
                    var index = index(base.origin());
                    return index < 0 || !counts(base, entries().get(index));
                });
    }

    private static boolean counts(Base base, Entry entry) {
        return base.upTo() >= entry.first && base.upTo() > entry.undone.upTo();
    }

    /// The index of `origin` in [#entries], or -1 minus its insertion point.
    default int index(ReplicaId origin) {
        var entries = entries();
        for (var i = 0; i < entries.size(); i++) {
            if (entries.get(i).origin.equals(origin)) {
                return i;
            }
        }
        var before = 0;
        while (before < entries.size() && entries.get(before).origin.compareTo(origin) < 0) {
            before++;
        }
        return -before - 1;
    }

    default void write(CausalWriter out, Codes.Sum form) {
        if (isEmpty()) {
            out.writeVarint(0);
            return;
        }
        var entries = entries();
        out.writeVarint(entries.size());
        for (var i = 0; i < entries.size(); i++) {
            entries.get(i).writeTotal(out, form);
        }
    }

    static OriginTotals read(CausalReader in, Codes.Sum form) {
        if (in.skip(0)) {
            return NONE;
        }
        if (in.skip(1)) {
            return readEntry(in, form); // true of most counters
        }
        return of(in.readAscending("origins", reader -> readEntry(reader, form), Entry::origin));
    }

    private static Entry readEntry(CausalReader in, Codes.Sum form) {
        var origin = in.readReplica();
        var first = in.readCounter();
        var last = first + in.readVarint(Long.MAX_VALUE / 2, "a number of dots");
        var total = form.read(in);
        var start = in.position();
        var upTo = in.readVarint(Long.MAX_VALUE, "a counter");
        if (upTo == 0) {
            return new Entry(origin, first, last, total, Undone.NOTHING);
        }
        if (upTo < first) {
            throw in.malformed(start, "a counter from " + first, Long.toString(upTo));
        }
        var undone = new Undone.UpTo(upTo, form.read(in), in.readDot());
        return new Entry(origin, first, last, total, undone);
    }

    static void writeSeen(CausalWriter out, List<Seen> seen, Codes.Sum form) {
        out.writeVarint(seen.size());
        for (var of : seen) {
            out.writeReplica(of.origin());
            form.write(out, of.total());
        }
    }

    static List<Seen> readSeen(CausalReader in, Codes.Sum form) {
        return in.skip(0)
                ? List.of()
                : List.copyOf(
                        in.readAscending(
                                "origins",
                                reader -> new Seen(reader.readReplica(), form.read(reader)),
                                Seen::origin));
    }

    static void writeBases(CausalWriter out, List<Base> bases, Codes.Sum form) {
        out.writeVarint(bases.size());
        for (var base : bases) {
            out.writeReplica(base.origin());
            out.writeVarint(base.upTo());
            form.write(out, base.total());
        }
    }

    static List<Base> readBases(CausalReader in, Codes.Sum form) {
        if (in.skip(0)) {
            return List.of();
        }
        return List.copyOf(
                in.readAscending(
                        "origins",
                        reader ->
                                new Base(
                                        reader.readReplica(),
                                        reader.readCounter(),
                                        form.read(reader)),
                        Base::origin));
    }
}
