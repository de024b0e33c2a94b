package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Run.Content;
import io.minidote.crdt.Run.Value;
import io.minidote.crdt.Runs.Place;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// A list of byte strings, or a text of characters, for concurrent editing.
///
/// An element stays between its neighbours. Concurrent inserts at the same place are not
/// interleaved: see [SequenceTree]. Of several concurrent moves of an element the newest wins
/// ([Moving]), and so does the newest of several assignments. A remove takes out the elements that
/// it names, even if they are set or moved concurrently.
///
/// A removed element is kept until its removal is stable, because concurrent inserts may hang on
/// it. Of a stable element only the name and the bytes are kept, and the name of its assignment if
/// it was set. Elements that were typed or pasted together share a [Run].
public final class Sequence implements Crdt<Sequence, Sequence.Operation, Sequence.Effect> {

    public static final Sequence EMPTY = new Sequence(Runs.NONE);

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
                parts = List.copyOf(parts);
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
        }

        record Reset() implements Effect {}
    }

    /// On which side of another an element hangs: before it or behind it.
    public enum Side {
        LEFT,
        RIGHT
    }

    /// The parent of an element.
    ///
    /// @param parent another element; empty for the beginning of the sequence
    /// @param level greater than the levels of all siblings that the issuer saw; of the children on
    ///   one side of a parent, the one with the greatest level is closest to the parent
    public record Hook(Optional<Position> parent, Side side, long level) implements Weighed {
        @Override
        public long weight() {
            return Weighed.object(16)
                    + parent.map(position -> Weighed.object(4) + position.weight()).orElse(0L);
        }
    }

    /// Present until the runs are decoded because an operation needs them.
    private final Optional<PackedRuns> packed;

    private Optional<Runs> runs;

    Sequence(Runs runs) {
        packed = Optional.empty();
        this.runs = Optional.of(runs);
    }

    private Sequence(PackedRuns packed) {
        this.packed = Optional.of(packed);
        runs = Optional.empty();
    }

    /// See [DataType#readKept].
    static Sequence readKept(CausalReader in) {
        var start = in.position();
        var packed = PackedRuns.read(in);
        if (packed.isEmpty()) {
            in.returnTo(start);
            return TYPE.readState(in);
        }
        return new Sequence(packed.get());
    }

    private static Sequence of(Runs runs) {
        return runs.size() == 0 ? EMPTY : new Sequence(runs);
    }

    Runs runs() {
        var known = runs; // read once: other threads set it without ordering
        if (known.isEmpty()) {
            known = Optional.of(packed.orElseThrow().decode());
            runs = known;
        }
        return known.get();
    }

    Optional<PackedRuns> packed() {
        return packed;
    }

    public long size() {
        return packed.isPresent() ? packed.get().size() : runs().tree().shown();
    }

    /// The element at an index; empty if there is none.
    public Optional<Bytes> get(long index) {
        return index < 0 || index >= size()
                ? Optional.empty()
                : Optional.of(showing(index)).map(at -> at.run().shown(at.index()));
    }

    /// The elements from index `from` up to, not including, index `to`. Neither may exceed the
    /// size.
    public List<Bytes> slice(long from, long to) {
        if (from >= to) {
            return List.of();
        }
        var elements = new ArrayList<Bytes>((int) Math.min(to - from, Integer.MAX_VALUE - 8));
        forEach(
                from,
                to,
                (run, begin, end) -> {
                    for (var i = begin; i < end; i++) {
                        elements.add(run.shown(i));
                    }
                });
        return Collections.unmodifiableList(elements);
    }

    /// Visits the indexes of the elements that an insert, a delete or a set names, as far as they
    /// exist.
    public void indexesOf(Effect effect, Dot dot, LongConsumer action) {
        List<Names> names =
                switch (effect) {
                    case Effect.Insert(var hook, var elements) ->
                            Run.of(dot, hook, elements).stream().map(Run::names).toList();
                    case Effect.Delete delete -> delete.names();
                    case Effect.Set set -> List.of(new Names(set.name(), true, 1));
                    default -> List.of();
                };
        for (var each : names) {
            for (var i = 0; i < each.count(); i++) {
                runs().showing(each.at(i))
                        .ifPresent(at ->
                                action.accept(runs().tree().shownBefore(at.label()) + at.index()));
            }
        }
    }

    private Place showing(long index) {
        var placed = runs().tree().showing(index);
        return new Place(placed, (int) (index - runs().tree().shownBefore(placed.label())));
    }

    private Optional<Place> shown(long index) {
        return index < 0 || index >= size() ? Optional.empty() : Optional.of(showing(index));
    }

    /// All elements joined; for characters this is their text.
    public Bytes text() {
        var parts = new ArrayList<Bytes>();
        runs().forEach(run -> {
            if (run.content() instanceof Content.Plain(var elements)) {
                parts.add(elements.joined());
            } else {
                for (var i = 0; i < run.shown(); i++) {
                    parts.add(run.shown(i));
                }
            }
        });
        return parts.isEmpty() ? Bytes.EMPTY : Elements.of(parts).joined();
    }

    @Override
    public Prepared<Effect> prepare(Operation operation, ReplicaId self) {
        return switch (operation) {
            case Operation.Insert(var index, var elements) -> {
                var at = index < 0 ? size() + 1 + index : index;
                yield at < 0 || at > size()
                        ? refused("insert", index, size() + 1)
                        : Prepared.as(new Effect.Insert(hook(at), elements));
            }
            case Operation.Delete delete -> without(List.of(delete));
            case Operation.DeleteEach(var parts) -> without(parts);
            case Operation.Set(var index, var element) ->
                    shown(fromStart(index))
                            .map(place -> place.run().names().at(place.index()))
                            .map(name -> Prepared.<Effect>as(new Effect.Set(name, element)))
                            .orElseGet(() -> refused("set", index, size()));
            case Operation.Move(var index, var count, var to) -> {
                var at = to < 0 ? size() + 1 + to : to;
                yield at < 0 || at > size()
                        ? refused("move", to, size() + 1)
                        : move(fromStart(index), count, at, self);
            }
            case Operation.Reset() ->
                    exists() ? Prepared.as(new Effect.Reset()) : Prepared.nothing();
        };
    }

    /// The hook of an insert at an index.
    private Hook hook(long at) {
        if (packed.isPresent() && at == 0) {
            return packed.get().front();
        }
        return packed.isPresent() && at == size()
                ? packed.get().back()
                : SequenceTree.between(runs(), shown(at - 1), shown(at));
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
        forEach(
                from,
                to,
                (run, begin, end) -> {
                    names.add(run.names().slice(begin, end));
                    moved.add(run);
                });
        return Prepared.as(
                new Effect.Move(
                        SequenceTree.between(runs(), shown(at - 1), shown(at)),
                        Names.joined(names),
                        Moving.latest(moved, self)));
    }

    private long fromStart(long index) {
        return index < 0 ? size() + index : index;
    }

    private long end(long from, long count) {
        return count <= 0 ? 0 : from > size() - count ? size() : from + count;
    }

    private Prepared<Effect> without(List<Operation.Delete> deletes) {
        var names = new ArrayList<Names>();
        for (var each : deletes) {
            var from = fromStart(each.index());
            forEach(
                    Math.max(0, from),
                    end(from, each.count()),
                    (run, begin, end) -> names.add(run.names().slice(begin, end)));
        }
        return names.isEmpty()
                ? Prepared.nothing()
                : Prepared.as(new Effect.Delete(Names.joined(Names.sorted(Names.distinct(names)))));
    }

    /// Receives the elements of a run from index `begin` up to, not including, `end`.
    private interface Parts {
        void accept(Run run, int begin, int end);
    }

    /// Passes the elements from index `from` up to, not including, index `to` to `action`.
    private void forEach(long from, long to, Parts action) {
        if (from >= to) {
            return;
        }
        var first = showing(from);
        if (to - from <= first.run().size() - first.index()) {
            action.accept(first.run(), first.index(), (int) (first.index() + to - from));
            return;
        }
        var last = showing(to - 1);
        runs().tree()
                .forEach(
                        first.label(),
                        last.label(),
                        placed -> {
                            var begin = placed.label() == first.label() ? first.index() : 0;
                            var end =
                                    placed.label() == last.label()
                                            ? last.index() + 1
                                            : placed.run().shown();
                            if (begin < end) {
                                action.accept(placed.run(), begin, end);
                            }
                        });
    }

    @Override
    public Sequence apply(Effect effect, Stamp stamp) {
        return switch (effect) {
            case Effect.Insert(var hook, var elements) ->
                    packed.flatMap(bytes -> bytes.insert(stamp.dot(), hook, elements, false))
                            .map(Sequence::new)
                            .orElseGet(() -> insert(hook, elements, stamp));
            case Effect.Delete(var names) -> of(runs().without(names, stamp.dot()));
            case Effect.Set(var name, var element) ->
                    of(
                            runs().showing(name)
                                    .map(place ->
                                            with(place, new Value(element, stamp.time()), stamp))
                                    .orElse(runs()));
            case Effect.Move move -> of(Moving.move(runs(), move, stamp));
            case Effect.Reset() -> of(reset(stamp));
        };
    }

    @Override
    public Sequence applySettled(Effect effect, Stamp stamp, VectorClock settled) {
        if (packed.isPresent() && effect instanceof Effect.Insert(var hook, var elements)) {
            var inserted = packed.get().insert(stamp.dot(), hook, elements, true);
            if (inserted.isPresent()) {
                return new Sequence(inserted.get());
            }
        }
        return Crdt.super.applySettled(effect, stamp, settled);
    }

    private Sequence insert(Hook hook, Elements elements, Stamp stamp) {
        var brought = Run.of(stamp.dot(), hook, elements);
        return of(SequenceTree.insert(runs(), hook, brought, stamp::saw));
    }

    private Runs with(Place place, Value value, Stamp stamp) {
        var run = place.run();
        return switch (run.content()) {
            case Content.Gone _ -> runs();
            case Content.Plain _ -> set(place, new DotFun.Entry<>(stamp.dot(), value));
            case Content.Assigned(var values) ->
                    set(place, values.without(stamp::saw).with(stamp.dot(), value));
        };
    }

    private Runs set(Place place, DotFun<Value> values) {
        var part = place.run().slice(place.index(), place.index() + 1);
        return runs().with(part, part.with(new Content.Assigned(values)));
    }

    /// Removes all elements whose inserts the reset has seen, wherever they are.
    private Runs reset(Stamp stamp) {
        var left = new ArrayList<Run>();
        runs().forEach(run -> {
            var seen = run.names().countKnown(stamp::saw);
            if (seen > 0) {
                left.add(run.slice(0, seen).without(stamp.dot()));
            }
            if (seen < run.size()) {
                left.add(run.slice(seen, run.size()));
            }
        });
        return Runs.of(left);
    }

    /// An insert is reissued beside its former neighbour or, if that is missing, beside the element
    /// that was reissued last.
    @Override
    public Prepared<Operation> again(Effect effect, Predicate<Dot> saw, HybridTime time) {
        if (!(effect instanceof Effect.Insert(var hook, var elements))) {
            return Prepared.refused(
                    effect instanceof Effect.Move
                            ? "it moves elements that may have moved since"
                            : "it takes something away");
        }
        if (hook.parent().isEmpty()) {
            return Prepared.as(new Operation.Insert(0, elements));
        }
        var parent = hook.parent().get();
        var place = runs().find(parent).or(() -> newest(parent.replica().name(), saw));
        if (place.isEmpty()) {
            return Prepared.refused("its neighbour is missing");
        }
        var at = place.get();
        var before = runs().tree().shownBefore(at.label());
        var run = at.run();
        return Prepared.as(
                new Operation.Insert(
                        run.shown() == 0
                                ? before
                                : before + at.index() + (hook.side() == Side.RIGHT ? 1 : 0),
                        elements));
    }

    /// The element with the greatest counter, of those that `saw` accepts and that a replica of
    /// this name has inserted.
    private Optional<Place> newest(String name, Predicate<Dot> saw) {
        var newest = Optional.<Position>empty();
        for (var run : runs().list()) {
            var last = run.last();
            if (last.replica().name().equals(name)
                    && saw.test(last.dot())
                    && (newest.isEmpty() || last.counter() > newest.get().counter())) {
                newest = Optional.of(last);
            }
        }
        return newest.flatMap(runs()::find);
    }

    @Override
    public Sequence merge(VectorClock mine, Sequence other, VectorClock theirs) {
        return of(new SequenceMerge(runs(), mine, other.runs(), theirs).merged());
    }

    @Override
    public List<Bytes> value() {
        return slice(0, size());
    }

    @Override
    public boolean exists() {
        return size() > 0;
    }

    @Override
    public Sequence stabilize(VectorClock stable) {
        if (packed.isPresent() && packed.get().awaited().isEmpty()) {
            return this;
        }
        var stabilized = packed.flatMap(bytes -> bytes.stabilize(stable));
        if (stabilized.isPresent()) {
            return new Sequence(stabilized.get());
        }
        var left = runs().stabilize(stable);
        return left == runs() ? this : of(left);
    }

    @Override
    public DotSet awaitsStability() {
        return packed.isPresent() ? packed.get().awaited() : runs().awaitsStability();
    }

    @Override
    public Optional<List<Operation>> anew() {
        return Optional.of(List.of(Operation.Insert.elements(0, value())));
    }

    @Override
    public long weight() {
        return Weighed.object(8) + (packed.isPresent() ? packed.get().weight() : runs().weight());
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof Sequence that
                        && size() == that.size() // the empty one differs without decoding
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
