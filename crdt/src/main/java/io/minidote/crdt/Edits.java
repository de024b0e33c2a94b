package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Edits.Entry;
import io.minidote.crdt.Edits.Folded;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// The edits of a string that no assignment and no reset has seen, in the order in which they are
/// applied.
///
/// An edit comes after all edits it has seen, and so after all that were stable when it arrived:
/// see [EditRanks].
///
/// The stable edits at the beginning are _settled_: no further edit comes between or before them,
/// and an effect that silences one of them silences all. So they need no names, and are _folded_
/// from time to time into the bytes of the assignment to which they apply.
///
/// An assignment silences the edits that it has seen for good. Otherwise no edit could be folded
/// before all assignments are stable.
///
/// Increments of `BITFIELD` travel as additions, so concurrent ones all count. One that has fitted
/// at its own replica may overflow behind a concurrent one. Every replica then drops or saturates
/// it by its own rule.
final class Edits implements Weighed {

    /// This many edits count as one element of a [Quota].
    private static final int IN_ELEMENT = 4;

    /// This many edits are unpacked at a time on their way to the settled ones.
    private static final int SETTLED_TOGETHER = 1_024;

    /// A read applies this many edits within milliseconds.
    private static final int FEW = 32_768;

    /// A read applies this many edits in about the time of a request.
    private static final int SOME = 64;

    static final Edits NONE =
            new Edits(Folded.NOTHING, EditLog.EMPTY, EditLog.EMPTY, EditCache.NONE);

    /// The position of the last edit in the bytes of the assignment.
    private final Folded folded;

    /// The settled edits after it.
    private final EditLog settled;

    private final EditLog open;

    /// Derived from the edits. Threads may replace it concurrently: each version is immutable.
    private EditCache cache;

    /// @param seen the increments that its issuer had seen and that are not undone
    record Entry(long rank, Dot dot, Edit edit, List<OriginTotals.Base> seen)
            implements Comparable<Entry>, Weighed {
        Entry {
            seen = List.copyOf(seen);
        }

        @Override
        public int compareTo(Entry other) {
            var order = Long.compare(rank, other.rank);
            return order != 0 ? order : dot.compareTo(other.dot);
        }

        /// Decides when edits are folded, and so must be equal in all releases.
        @Override
        public long weight() {
            return Weighed.object(20) + dot.weight() + edit.weight() + Weighed.list(seen);
        }

        Folded.UpTo place() {
            return new Folded.UpTo(rank, dot);
        }

        Entry withRank(long other) {
            return new Entry(other, dot, edit, seen);
        }
    }

    /// A position in the order of edits, up to which they are folded.
    sealed interface Folded extends Weighed {

        /// Even the assignment to which the edits apply is not known to be stable.
        record Nothing() implements Folded {
            @Override
            public long rank() {
                return 0;
            }

            @Override
            public long weight() {
                return 0;
            }
        }

        /// @param rank 0 if no edit is folded yet; then `dot` is that of the assignment
        record UpTo(long rank, Dot dot) implements Folded {
            @Override
            public long weight() {
                return Weighed.object(12) + dot.weight();
            }
        }

        Folded NOTHING = new Nothing();

        long rank();

        default boolean reaches(long rank, Dot dot) {
            return this instanceof UpTo to
                    && (to.rank > rank || to.rank == rank && to.dot.compareTo(dot) >= 0);
        }

        default boolean reaches(Entry entry) {
            return reaches(entry.rank, entry.dot);
        }

        default boolean reaches(Folded other) {
            return !(other instanceof UpTo to) || reaches(to.rank, to.dot);
        }

        private Folded further(Folded other) {
            return reaches(other) ? this : other;
        }
    }

    private Edits(Folded folded, EditLog settled, EditLog open, EditCache cache) {
        this.folded = folded;
        this.settled = settled;
        this.open = open;
        this.cache = cache;
    }

    /// @param settledUpTo position of the last settled edit
    private static Edits of(Folded folded, Folded settledUpTo, Stream<Entry> entries) {
        var logs = new EditLog[] {EditLog.EMPTY, EditLog.EMPTY};
        entries.forEachOrdered(entry -> {
            var log = settledUpTo.reaches(entry) ? 0 : 1;
            logs[log] = logs[log].with(entry);
        });
        return new Edits(folded, logs[0], logs[1], EditCache.NONE);
    }

    Folded folded() {
        return folded;
    }

    EditLog settled() {
        return settled;
    }

    /// Number of bytes that the edits append.
    long appended() {
        return settled.sums().appended() + open.sums().appended();
    }

    /// The minimum length of any string after the edits, before any append.
    long furthest() {
        return Math.max(settled.sums().furthest(), open.sums().furthest());
    }

    /// Whether there are no edits apart from folded ones.
    boolean isEmpty() {
        return settled.isEmpty() && open.isEmpty();
    }

    @Override
    public long weight() {
        return isEmpty() && folded instanceof Folded.Nothing
                ? 0
                : Weighed.object(16)
                        + folded.weight()
                        + settled.weight()
                        + open.weight()
                        + cacheWeight();
    }

    /// The cache has a copy of each changed page.
    private long cacheWeight() {
        return appended()
                + Math.min(furthest(), 2 * (settled.sums().weight() + open.sums().weight()));
    }

    /// The bytes after all edits, of which there is at least one.
    Editing applyTo(Adjusted<Bytes> adjusted) {
        var ascend =
                settled.isEmpty()
                        || open.isEmpty()
                        || !settled.last().place().reaches(open.first());
        var completed = (ascend ? cache : EditCache.NONE).completed(adjusted, settled, open);
        if (ascend) {
            cache = completed;
        }
        return completed.editing().beside(adjusted.totals());
    }

    private Stream<Entry> stream() {
        return Stream.concat(
                StreamSupport.stream(settled.spliterator(), false),
                StreamSupport.stream(open.spliterator(), false));
    }

    boolean contains(Dot dot) {
        return stream().anyMatch(entry -> entry.dot.equals(dot));
    }

    /// Whether there are edits, including folded ones, that `saw` does not accept.
    boolean hasOthers(Predicate<Dot> saw) {
        return folded instanceof Folded.UpTo(_, var dot) && !saw.test(dot)
                || stream().anyMatch(entry -> !saw.test(entry.dot));
    }

    /// The same for the edits that an original has not seen. Those of an origin are not passed one
    /// by one if it has seen all, so that many edits are reissued in linear time.
    boolean hasUnseen(Original original) {
        return folded instanceof Folded.UpTo(_, var dot) && !original.saw(dot)
                || settled.hasUnseen(original)
                || open.hasUnseen(original);
    }

    /// The rank of the next edit below format level 8.
    long nextRank() {
        return Math.min(last().rank() + 1, EditRanks.HIGHEST);
    }

    /// The place of the last edit, folded or not.
    Folded last() {
        return open.isEmpty() ? settledUpTo() : open.last().place();
    }

    /// See [StringValue#continues].
    boolean continues(Edits earlier, int count) {
        if (earlier.open.isEmpty()) {
            return true; // all its edits are stable
        }
        var place = earlier.last();
        var left = count;
        for (var log : List.of(settled, open)) {
            for (var _ : log.after(place)) {
                left--;
            }
        }
        return left == 0;
    }

    /// Whether there is an unstable edit with this dot, or a later one of its replica.
    boolean hasFrom(Dot dot) {
        return open.hasFrom(dot);
    }

    /// These edits in their order, of which there is one. They belong to the latest transaction of
    /// their replica.
    List<Entry> from(Dot dot) {
        return open.from(dot);
    }

    /// Raises the edits of a transaction to the rank of its next one. Its appends may have
    /// continued a run at a lower rank, and no concurrent edit may come between.
    ///
    /// @param first the first dot of the transaction
    Edits raised(Dot first, long rank) {
        var raised = open.raised(first, rank);
        return raised == open
                ? this
                : new Edits(folded, settled, raised, cache.raised(first, rank, open));
    }

    public Edits with(Entry entry) {
        return new Edits(folded, settled, open.with(entry), cache.before(entry));
    }

    /// Silences the edits that an effect has seen.
    Edits without(Stamp stamp) {
        return isEmpty() ? this : with(settled.without(stamp), open.without(stamp));
    }

    private Edits with(EditLog stable, EditLog others) {
        return stable == settled && others == open
                ? this
                : new Edits(folded, stable, others, EditCache.NONE);
    }

    /// The same edits, applied to another assignment.
    Edits unsettled() {
        if (isEmpty()) {
            return NONE;
        }
        return settled.isEmpty()
                ? new Edits(Folded.NOTHING, settled, open, EditCache.NONE)
                : of(Folded.NOTHING, Folded.NOTHING, stream());
    }

    /// The position of the last edit that is settled or folded.
    private Folded settledUpTo() {
        return settled.isEmpty() ? folded : settled.last().place();
    }

    /// Drops seen increments that have no effect beside `totals`, so that equal histories give
    /// equal states.
    Edits relevant(OriginTotals totals) {
        return withSeen(totals::relevant, least -> totals.relevant(least) != least);
    }

    /// Replaces the seen increments of each edit.
    Edits withSeen(UnaryOperator<List<OriginTotals.Base>> rule) {
        return withSeen(rule, _ -> true);
    }

    /// @param mayChange tests the [least increments][EditLog.Sums#least] that some edits have seen
    private Edits withSeen(
            UnaryOperator<List<OriginTotals.Base>> rule,
            Predicate<List<OriginTotals.Base>> mayChange) {
        return isEmpty()
                ? this
                : with(settled.withSeen(rule, mayChange), open.withSeen(rule, mayChange));
    }

    /// Either both sides apply to the same assignment, or the assignment of one side is not
    /// settled.
    Edits merge(VectorClock mine, Edits other, VectorClock theirs) {
        if (equals(other)) {
            return this;
        }
        var further = folded.further(other.folded);
        var kept =
                Stream.concat(
                        stream().filter(other.has().or(entry -> !theirs.contains(entry.dot))),
                        other.stream()
                                .filter(has().negate().and(entry -> !mine.contains(entry.dot))));
        return of(
                further,
                settledUpTo().further(other.settledUpTo()),
                kept.filter(entry -> !further.reaches(entry)));
    }

    /// A test for the edits here. It must be called in ascending order.
    private Predicate<Entry> has() {
        var rest = stream().iterator();
        return new Predicate<>() {
            private @Nullable Entry reached;

            @Override
            public boolean test(Entry entry) {
                while ((reached == null || reached.compareTo(entry) < 0) && rest.hasNext()) {
                    reached = rest.next();
                }
                return reached != null && reached.compareTo(entry) == 0;
            }
        };
    }

    /// The remaining edits after those up to `upTo` were folded.
    Edits folded(Folded upTo) {
        return new Edits(upTo, settled.behind(upTo), open.behind(upTo), EditCache.NONE);
    }

    /// The same for a fold that has turned `before` into `after`. The cache stays if many edits
    /// remain.
    Edits folded(Folded upTo, Adjusted<Bytes> before, Adjusted<Bytes> after) {
        var rest = folded(upTo);
        if (isBusy(rest.open, after)) {
            rest.cache = cache.folded(upTo, before, after);
        }
        return rest;
    }

    /// Whether it is better to keep the bytes from before a fold than to apply these edits again.
    /// That would take long, or the edits take about as much memory as the bytes.
    private static boolean isBusy(EditLog open, Adjusted<Bytes> adjusted) {
        return open.size() > FEW
                || open.size() > SOME
                        && open.sums().weight() * StringValue.SHARE_FOLDED
                                >= adjusted.newest().map(Bytes::length).orElse(0);
    }

    /// The dot that must be stable before something more can be settled.
    ///
    /// @param on the assignment to which the edits apply, if there is one
    DotSet awaits(DotSet on) {
        if (isEmpty()) {
            return DotSet.EMPTY;
        }
        return folded instanceof Folded.Nothing && !on.isEmpty()
                ? on
                : open.isEmpty() ? DotSet.EMPTY : open.first().dot();
    }

    /// Settles the edits as far as `stable` and the quota allow.
    Edits settle(VectorClock stable, Adjusted<Bytes> adjusted, Quota quota) {
        var on = isEmpty() ? DotSet.EMPTY : StringValue.on(adjusted);
        if (!awaits(on).anyMatch(stable::contains)) {
            return this;
        }
        var more = settled;
        var some = new ArrayList<Entry>();
        Folded upTo = Folded.NOTHING;
        var count = 0;
        for (var entry : open) {
            if (!stable.contains(entry.dot) || !quota.allowsMore(count)) {
                break;
            }
            quota.spend(++count % IN_ELEMENT == 0 ? 1 : 0);
            some.add(entry);
            upTo = entry.place();
            if (some.size() == SETTLED_TOGETHER) {
                more = more.with(some);
                some.clear();
            }
        }
        var start =
                folded instanceof Folded.Nothing && on instanceof Dot assigned
                        ? new Folded.UpTo(0, assigned)
                        : folded;
        var rest = open.behind(upTo);
        var known = cache;
        var dropsCache = known.hasOutlivedFold() && !isBusy(rest, adjusted);
        return new Edits(start, more.with(some), rest, dropsCache ? EditCache.NONE : known);
    }

    /// See [Crdt#packed].
    Edits packed() {
        var packed = open.packed();
        return packed == open ? this : new Edits(folded, settled, packed, cache);
    }

    /// Nearly all strings have no edits, which takes one byte.
    void write(CausalWriter out) {
        write(
                out,
                log -> {
                    out.writeVarint(log.size());
                    log.forEach(entry -> writeEntry(entry, out));
                });
    }

    private void write(CausalWriter out, Consumer<EditLog> writeLog) {
        switch (folded) {
            case Folded.Nothing() -> out.writeVarint(isEmpty() ? 0 : 1);
            case Folded.UpTo(var rank, var dot) -> {
                out.writeVarint(rank + 2);
                out.writeDot(dot);
                writeLog.accept(settled);
            }
        }
        if (!isEmpty() || folded instanceof Folded.UpTo) {
            writeLog.accept(open);
        }
    }

    void writeImage(ImageWriter image) {
        write(image.item(), log -> log.writeImage(image));
    }

    static void writeEntry(Entry entry, CausalWriter out) {
        out.writeVarint(entry.rank);
        out.writeDot(entry.dot);
        Edit.write(entry.edit, out);
        OriginTotals.writeBases(out, entry.seen, Codes.Sum.MIXED);
    }

    static Edits readImage(ImageReader image) {
        return read(image.item(), _ -> EditLog.readImage(image));
    }

    static Edits read(CausalReader in) {
        return read(in, Edits::readEntries);
    }

    private static Edits read(CausalReader in, Function<CausalReader, EditLog> readLog) {
        var kind = in.readVarint(EditRanks.HIGHEST + 2, "a rank");
        if (kind == 0) {
            return NONE;
        }
        if (kind > 1) {
            return new Edits(
                    new Folded.UpTo(kind - 2, in.readDot()),
                    readLog.apply(in),
                    readLog.apply(in),
                    EditCache.NONE);
        }
        var start = in.position();
        var open = readLog.apply(in);
        if (open.isEmpty()) {
            throw in.malformed(start, "at least one edit", "none");
        }
        return new Edits(Folded.NOTHING, EditLog.EMPTY, open, EditCache.NONE);
    }

    private static EditLog readEntries(CausalReader in) {
        var log = EditLog.EMPTY;
        for (var left = in.readVarint(Integer.MAX_VALUE, "a count of edits"); left > 0; left--) {
            var start = in.position();
            var entry = readEntry(in);
            if (!log.isEmpty() && log.last().compareTo(entry) >= 0) {
                throw in.malformed(start, "edits in ascending order", entry.dot.toString());
            }
            log = log.with(entry);
        }
        return log;
    }

    static Entry readEntry(CausalReader in) {
        var rank = in.readCounter();
        var dot = in.readDot();
        var edit = Edit.read(in);
        return new Entry(rank, dot, edit, OriginTotals.readBases(in, Codes.Sum.MIXED));
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof Edits that
                        && folded.equals(that.folded)
                        && settled.equals(that.settled)
                        && open.equals(that.open);
    }

    @Override
    public int hashCode() {
        return Objects.hash(folded, settled, open);
    }

    @Override
    public String toString() {
        return "folded %s, settled %s, open %s".formatted(folded, settled, open);
    }
}
