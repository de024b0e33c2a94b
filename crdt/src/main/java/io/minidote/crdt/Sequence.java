package io.minidote.crdt;

import io.minidote.base.ByteRange;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.NullCheck;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.GappedRuns;
import io.minidote.crdt.sequence.Hook;
import io.minidote.crdt.sequence.JoinedChanges;
import io.minidote.crdt.sequence.Moving;
import io.minidote.crdt.sequence.Names;
import io.minidote.crdt.sequence.Position;
import io.minidote.crdt.sequence.RangeRemoval;
import io.minidote.crdt.sequence.RangeRemoval.Kind;
import io.minidote.crdt.sequence.Run;
import io.minidote.crdt.sequence.Run.Content;
import io.minidote.crdt.sequence.Run.Value;
import io.minidote.crdt.sequence.Runs;
import io.minidote.crdt.sequence.Runs.Place;
import io.minidote.crdt.sequence.SequenceMerge;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/// A list of byte strings, or a text of characters, for concurrent editing.
///
/// An element stays between its neighbours. Concurrent inserts at the same place are not
/// interleaved: see `SequenceTree`. Of several concurrent moves of an element the newest wins
/// ([Moving]), and so does the newest of several assignments. A remove takes out the elements that
/// it names, even if they are set or moved concurrently.
///
/// A removed element is kept until its removal is stable, because concurrent inserts may hang on
/// it. Of a stable element only the name and the bytes are kept, and the name of its assignment if
/// it was set. Elements that were typed or pasted together share a [Run].
public final class Sequence implements Crdt<Sequence, Sequence.Operation, Sequence.Effect> {

    public static final Sequence EMPTY = new Sequence(GappedRuns.NONE);

    public static final DataType<Sequence, Operation, Effect> TYPE = new SequenceType();

    /// Indexes count from 0. A negative index counts from the end: -1 is the last element or, for
    /// the place of an insert, the place after the last element.
    public sealed interface Operation {

        record Insert(long index, Elements elements) implements Operation {

            /// @param text at least one character
            public static Insert text(long index, String text) {
                return new Insert(
                        index,
                        Elements.characters(Bytes.of(text))
                                .orElseThrow(() ->
                                        new IllegalArgumentException(
                                                "a text of one or more characters, not '"
                                                        + text
                                                        + "'")));
            }

            /// @param elements one or more
            public static Insert elements(long index, List<Bytes> elements) {
                return new Insert(index, Elements.of(elements));
            }
        }

        /// Deletes at most `count` elements, from `index` on.
        record Delete(long index, long count) implements Operation {}

        /// Several deletions at once. Each index refers to the state before all of them.
        record DeleteEach(List<Delete> parts) implements Operation {
            public DeleteEach {
                parts = NullCheck.copy(parts, "parts");
            }
        }

        record Set(long index, Bytes element) implements Operation {}

        /// Moves at most `count` elements, from `index` on.
        ///
        /// @param to the index for an insert at the new place, before any of the elements has left
        record Move(long index, long count, long to) implements Operation {}

        record Reset() implements Operation {}
    }

    public sealed interface Effect {

        record Insert(Hook hook, Elements elements) implements Effect {}

        /// @param names one or more
        record Delete(List<Names> names) implements Effect {
            public Delete {
                names = List.copyOf(names);
            }
        }

        /// @param name of the element
        record Set(Position name, Bytes element) implements Effect {}

        /// @param hook the new parent of the first element
        /// @param names one or more, in the order of their elements
        /// @param after lower bound of the move's time: no earlier move of these elements that the
        ///   issuer has seen and that may be unstable is newer, even if the issuer's clock is
        ///   behind
        record Move(Hook hook, List<Names> names, HybridTime after) implements Effect {
            public Move {
                names = List.copyOf(names);
            }

            public boolean isOfOneElement() {
                return names.size() == 1 && names.getFirst().count() == 1;
            }
        }

        /// A move whose cost does not grow with earlier moves of its elements. Needs format level
        /// 8.
        ///
        /// @param places one or more: those at which its issuer saw the elements, in their order
        record MoveFrom(Move move, List<Names> places) implements Effect {
            public MoveFrom {
                places = List.copyOf(places);
            }
        }

        /// Removes the elements whose inserts it has seen, and marks removed ones once more. So its
        /// cost grows with the removals that are not yet stable.
        record Reset() implements Effect {}

        /// A [Delete] of all elements that its issuer saw. Only the fields of maps still use
        /// [Reset].
        record Clear() implements Effect {}

        /// A [Delete] of the elements that its issuer saw in some ranges.
        ///
        /// @param ranges one or more
        record DeleteRanges(List<Range> ranges) implements Effect {
            public DeleteRanges {
                ranges = List.copyOf(ranges);
            }
        }
    }

    /// The places from `first` to `last`. The issuer saw an element at both.
    public record Range(Position first, Position last) {}

    /// A delete is sent as ranges if its stretches have more runs than this on average.
    private static final int FEW_RUNS = 4;

    private final GappedRuns content;

    private Sequence(GappedRuns content) {
        this.content = content;
    }

    static Sequence of(Runs runs) {
        return of(GappedRuns.of(runs));
    }

    private static Sequence of(GappedRuns content) {
        return content.isEmpty() ? EMPTY : new Sequence(content);
    }

    /// See [GappedRuns#closed].
    Runs runs() {
        return content.closed();
    }

    /// See [GappedRuns#hasPushes].
    boolean hasPushes() {
        return content.hasPushes();
    }

    /// Whether each tree is one leaf.
    boolean isSmall() {
        return content.isSmall();
    }

    public long size() {
        return content.size();
    }

    /// About the average length of its elements, and rather more.
    public long elementBytes() {
        return content.elementWeight();
    }

    /// The element at an index; empty if there is none.
    public Optional<Bytes> get(long index) {
        return index < 0 || index >= size() ? Optional.empty() : Optional.of(content.get(index));
    }

    /// The elements from index `from` up to, not including, index `to`. Neither may exceed the
    /// size.
    public List<Bytes> slice(long from, long to) {
        if (to - from <= 1) {
            return from >= to ? List.of() : List.of(content.get(from));
        }
        var slice = new ArrayList<Bytes>(Math.toIntExact(to - from));
        forEach(from, to, element -> slice.add(element.toBytes()));
        return Collections.unmodifiableList(slice);
    }

    /// Shows the same elements without an object for each. A range is valid until the action
    /// returns.
    public void forEach(long from, long to, Consumer<ByteRange> action) {
        content.show(from, Math.toIntExact(to - from), action);
    }

    /// The first index of an element in the same range as that of [#slice], or -1.
    public long indexOf(Bytes element, long from, long to) {
        return content.elements().indexOf(element, from, to, false);
    }

    /// The last such index, or -1.
    public long lastIndexOf(Bytes element, long from, long to) {
        return content.elements().indexOf(element, from, to, true);
    }

    /// Visits the indexes of the elements that an insert, a delete, a set or a move from named
    /// places concerns, as far as they exist.
    public void indexesOf(Effect effect, Dot dot, LongConsumer action) {
        var runs = runs();
        switch (effect) {
            case Effect.Insert(_, var elements) ->
                    indexesOf(
                            runs,
                            new Names(Position.of(dot, 0), elements.size() == 1, elements.size()),
                            action);
            case Effect.Delete(var names) -> names.forEach(each -> indexesOf(runs, each, action));
            case Effect.MoveFrom(var move, _) ->
                    move.names().forEach(each -> indexesOf(runs, each, action));
            case Effect.Set(var name, _) ->
                    Optional.ofNullable(runs.showing(name))
                            .map(Place::shownBefore)
                            .ifPresent(action::accept);
            default -> {}
        }
    }

    private static void indexesOf(Runs runs, Names names, LongConsumer action) {
        for (var place : runs.showing(names)) {
            var stretch = place.run().stretch(names);
            var first = place.before() + place.run().indexOf(stretch.first());
            LongStream.range(first, first + stretch.shown()).forEach(action);
        }
    }

    /// Visits indexes in a range whose elements a later state lacks. It omits runs that are partly
    /// left, and the whole range if that is longer than the later state or not here.
    public void indexesRemoved(Range range, Sequence later, LongConsumer action) {
        var runs = runs();
        var first = runs.find(range.first());
        var last = runs.find(range.last());
        if (first == null
                || last == null
                || last.shownBefore() - first.shownBefore() > later.size()) {
            return;
        }
        var to = last.at(last.index() + 1).shownBefore();
        var left = later.runs();
        for (var next = first.shownBefore(); next < to; ) {
            var names = content.names(next, to);
            if (left.holding(names).stream().allMatch(place -> place.run().shown() == 0)) {
                LongStream.range(next, next + names.count()).forEach(action);
            }
            next += names.count();
        }
    }

    /// All elements joined; for characters this is their text.
    public Bytes text() {
        var out = new ByteWriter();
        content.elements().writeJoined(out);
        return out.toBytes();
    }

    @Override
    public Prepared<Effect> prepare(Operation operation, ReplicaId self) {
        return prepare(operation, self, Capability.PLAIN_LEVEL);
    }

    @Override
    public Prepared<Effect> prepare(Operation operation, ReplicaId self, int level) {
        var hasRanges = !Capability.isPlain(level);
        return switch (operation) {
            case Operation.Insert(var index, var elements) -> {
                var at = index < 0 ? size() + 1 + index : index;
                yield at < 0 || at > size()
                        ? refused("insert", index, size() + 1)
                        : Prepared.as(new Effect.Insert(content.hook(at), elements));
            }
            case Operation.Delete delete -> without(List.of(delete), hasRanges);
            case Operation.DeleteEach(var stretches) -> without(stretches, hasRanges);
            case Operation.Set(var index, var element) -> {
                var at = fromStart(index);
                if (at < 0 || at >= size()) {
                    yield refused("set", index, size());
                }
                var place = content.showing(at);
                yield Prepared.as(new Effect.Set(place.run().names().at(place.index()), element));
            }
            case Operation.Move(var index, var count, var to) -> {
                var at = to < 0 ? size() + 1 + to : to;
                yield at < 0 || at > size()
                        ? refused("move", to, size() + 1)
                        : move(fromStart(index), count, at, self);
            }
            case Operation.Reset() ->
                    exists()
                            ? Prepared.as(hasRanges ? new Effect.Clear() : new Effect.Reset())
                            : Prepared.nothing();
        };
    }

    private static Prepared<Effect> refused(String operation, long index, long size) {
        return Prepared.refused(
                size == 0
                        ? "%s takes the index of an element, and there is none".formatted(operation)
                        : "%s takes an index from %d to %d here, not %d"
                                .formatted(operation, -size, size - 1, index));
    }

    /// No effect if the elements are at that place already.
    private Prepared<Effect> move(long index, long count, long at, ReplicaId self) {
        var from = Math.max(0, index);
        var to = end(index, count);
        if (from >= to || from <= at && at <= to) {
            return Prepared.nothing();
        }
        var names = new ArrayList<Names>();
        var moved = new ArrayList<Run>();
        for (var next = from; next < to; next += names.getLast().count()) {
            names.add(content.names(next, to));
            moved.add(content.showing(next).run());
        }
        return Prepared.as(
                new Effect.Move(content.hook(at), Names.joined(names), Moving.latest(moved, self)));
    }

    @Override
    public Effect underRules(Effect effect, Stamp stamp, int level) {
        return effect instanceof Effect.Move move && Capability.PLACED_MOVES.isIn(level)
                ? new Effect.MoveFrom(move, Moving.places(runs(), move.names()))
                : effect;
    }

    private long fromStart(long index) {
        return index < 0 ? size() + index : index;
    }

    private long end(long from, long count) {
        return count <= 0 ? 0 : from > size() - count ? size() : from + count;
    }

    private Prepared<Effect> without(List<Operation.Delete> stretches, boolean hasRanges) {
        var names = new ArrayList<Names>(1);
        for (var stretch : stretches) {
            var from = fromStart(stretch.index());
            var to = end(from, stretch.count());
            for (var next = Math.max(0, from); next < to; next += names.getLast().count()) {
                if (hasRanges && names.size() / FEW_RUNS >= stretches.size()) {
                    // Pushes that continue each other count as one run, as they do in the trees.
                    return hasPushes()
                            ? of(runs()).without(stretches, true)
                            : Prepared.as(new Effect.DeleteRanges(ranges(stretches)));
                }
                names.add(content.names(next, to));
            }
        }
        return switch (names.size()) {
            case 0 -> Prepared.nothing();
            case 1 -> Prepared.as(new Effect.Delete(List.of(names.getFirst())));
            default ->
                    Prepared.as(
                            new Effect.Delete(Names.joined(Names.sorted(Names.distinct(names)))));
        };
    }

    /// Ranges that do not overlap, so that none removes an end of another.
    private List<Range> ranges(List<Operation.Delete> stretches) {
        var sorted = new ArrayList<>(stretches);
        sorted.sort(Comparator.comparingLong(stretch -> fromStart(stretch.index())));
        var ranges = new ArrayList<Range>();
        var done = 0L;
        for (var stretch : sorted) {
            var from = Math.max(done, fromStart(stretch.index()));
            var to = end(fromStart(stretch.index()), stretch.count());
            if (from < to) {
                ranges.add(
                        new Range(
                                content.showing(from).position(),
                                content.showing(to - 1).position()));
                done = to;
            }
        }
        return ranges;
    }

    @Override
    public Sequence apply(Effect effect, Stamp stamp) {
        return of(apply(effect, stamp, false));
    }

    @Override
    public Sequence applyStable(Effect effect, Stamp stamp, VectorClock stable) {
        return of(apply(effect, stamp, content.isStable()).stabilize(stable));
    }

    /// @param isStable whether hooks and removed elements may be left out, as they are stable at
    ///   once
    private GappedRuns apply(Effect effect, Stamp stamp, boolean isStable) {
        var removal = isStable ? Kind.STABLE : Kind.VISIBLE;
        return switch (effect) {
            case Effect.Insert(var hook, var elements) -> {
                var brought =
                        brought(isStable ? Optional.empty() : Optional.of(hook), elements, stamp);
                yield content.with(hook, brought.first(), List.of(brought), stamp);
            }
            case Effect.Delete(var names) ->
                    isStable
                            ? GappedRuns.of(runs().without(names, null))
                            : content.without(names, stamp.dot()).bounded();
            case Effect.Set(var name, var element) -> GappedRuns.of(set(name, element, stamp));
            case Effect.Move(var hook, var names, var after) ->
                    GappedRuns.of(Moving.move(runs(), hook, names, after, stamp));
            case Effect.MoveFrom(var move, var places) ->
                    GappedRuns.of(
                            Moving.moveFrom(runs(), move.hook(), places, move.after(), stamp));
            case Effect.Reset() -> withoutAll(stamp, isStable ? removal : Kind.RESET);
            case Effect.Clear() -> withoutAll(stamp, removal);
            case Effect.DeleteRanges(var ranges) -> {
                var left = runs();
                for (var range : ranges) {
                    var last = left.find(range.last());
                    var first = left.find(range.first());
                    if (first != null && last != null) {
                        left = new RangeRemoval(left, first, last, stamp, removal).apply();
                    }
                }
                yield GappedRuns.of(left);
            }
        };
    }

    private GappedRuns withoutAll(Stamp stamp, Kind kind) {
        return GappedRuns.of(new RangeRemoval(runs(), null, null, stamp, kind).apply());
    }

    private static Run brought(Optional<Hook> hook, Elements elements, Stamp stamp) {
        return new Run(
                Position.of(stamp.dot(), 0),
                elements.size() == 1,
                hook,
                Optional.empty(),
                Content.Plain.of(elements.view()));
    }

    /// Applies effects of one transaction in their order, faster than one by one.
    public Sequence applyAll(List<Effect> effects, List<Stamp> stamps) {
        var changes = new JoinedChanges(content);
        for (var i = 0; i < effects.size(); i++) {
            var effect = effects.get(i);
            var stamp = stamps.get(i);
            if (effect instanceof Effect.Insert(var hook, var elements)) {
                changes.insert(hook, brought(Optional.of(hook), elements, stamp), stamp);
            } else if (effect instanceof Effect.Delete(var names)) {
                changes.delete(names, stamp.dot());
            } else {
                changes = new JoinedChanges(of(changes.result()).apply(effect, stamp).content);
            }
        }
        return of(changes.result());
    }

    private Runs set(Position name, Bytes element, Stamp stamp) {
        var runs = runs();
        var place = runs.showing(name);
        if (place == null) {
            return runs;
        }
        var stretch = runs.filled(place).slice(place.index(), place.index() + 1);
        var others =
                stretch.content() instanceof Content.Assigned(var values)
                        ? values.without(stamp::saw)
                        : DotFun.<Value>empty();
        var assigned =
                new Content.Assigned(others.with(stamp.dot(), new Value(element, stamp.time())));
        return runs.replace(place, 1, List.of(stretch.with(assigned)));
    }

    @Override
    public Prepared<Effect> again(Effect effect, Original original) {
        return new SequenceReissue(this, original).of(effect);
    }

    @Override
    public Sequence merge(VectorClock mine, Sequence other, VectorClock theirs) {
        return merge(mine, other, theirs, _ -> {});
    }

    @Override
    public Sequence merge(VectorClock mine, Sequence other, VectorClock theirs, LongConsumer room) {
        return of(new SequenceMerge(runs(), mine, other.runs(), theirs).merged(room));
    }

    @Override
    public List<Bytes> value() {
        return slice(0, size());
    }

    @Override
    public List<Bytes> value(int most) {
        return slice(0, Math.min(most, size()));
    }

    /// All elements, each of which is copied when it is read. The list serves one thread.
    public List<Bytes> view() {
        return content.elements().view(0, Math.toIntExact(size()));
    }

    @Override
    public boolean readsSome() {
        return true;
    }

    @Override
    public boolean exists() {
        return size() > 0;
    }

    @Override
    public Sequence stabilize(VectorClock stable) {
        var left = content.stabilize(stable);
        return left == content ? this : of(left);
    }

    @Override
    public Sequence packed() {
        var packed = content.packed();
        return packed == content ? this : of(packed);
    }

    @Override
    public DotSet awaitsStability() {
        return content.awaitsStability();
    }

    @Override
    public boolean isUnstable() {
        return !content.isStable();
    }

    @Override
    public long load(int depth) {
        return content.load(depth);
    }

    @Override
    public long weight() {
        return Weighed.object(4) + content.weight();
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof Sequence that
                        && size() == that.size()
                        && content.isEmpty() == that.content.isEmpty()
                        && runs().equals(that.runs());
    }

    @Override
    public int hashCode() {
        return runs().hashCode();
    }

    @Override
    public String toString() {
        return runs().toString();
    }
}
