package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.base.NullCheck;
import io.minidote.base.PersistentMap;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotMap;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.RemoveWinsDots;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.Waits;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// A set in which a remove wins over a concurrent add.
///
/// The rules of [RemoveWinsDots] hold for each element. An element that was never removed takes as
/// much memory as in an [AddWinsSet]. A remove is remembered until it is stable, even if the
/// element is absent, because an add may be concurrent.
///
/// @param live the elements in the set, each with the adds that speak for it
/// @param removed the elements with removes that speak against them; none of them is in `live`
/// @param waits the dots that must be stable before something in `removed` can be dropped
public record RemoveWinsSet(
        DotMap<Bytes> live, PersistentMap<Bytes, RemoveWinsDots> removed, Waits<Bytes> waits)
        implements Crdt<RemoveWinsSet, RemoveWinsSet.Operation, RemoveWinsSet.Operation> {

    public static final RemoveWinsSet EMPTY =
            new RemoveWinsSet(DotMap.empty(), PersistentMap.empty(), Waits.none());

    public static final DataType<RemoveWinsSet, Operation, Operation> TYPE = new Type();

    public sealed interface Operation {

        /// @param elements one or more; all of them get the dot of this add
        record Add(List<Bytes> elements) implements Operation {
            public Add {
                elements = NullCheck.copy(elements, "elements");
            }
        }

        /// @param elements one or more, in the set or not
        record Remove(List<Bytes> elements) implements Operation {
            public Remove {
                elements = NullCheck.copy(elements, "elements");
            }
        }

        /// Undoes adds and removes alike.
        record Reset() implements Operation {}
    }

    public boolean contains(Bytes element) {
        return live.contains(element);
    }

    public int size() {
        return live.size();
    }

    @Override
    public Prepared<Operation> prepare(Operation operation, ReplicaId self) {
        var nothing =
                switch (operation) {
                    case Operation.Add(var elements) -> elements.isEmpty();
                    case Operation.Remove(var elements) -> elements.isEmpty();
                    case Operation.Reset() -> live.isEmpty() && removed.isEmpty();
                };
        return nothing ? Prepared.nothing() : Prepared.as(operation);
    }

    @Override
    public RemoveWinsSet apply(Operation operation, Stamp stamp) {
        return switch (operation) {
            case Operation.Add(var elements) -> change(elements, (_, one) -> one.added(stamp));
            case Operation.Remove(var elements) -> change(elements, (_, one) -> one.removed(stamp));
            case Operation.Reset() -> change(touched(), (_, one) -> one.without(stamp::saw));
        };
    }

    private RemoveWinsDots of(Bytes element) {
        return removed.find(element)
                .orElseGet(() -> new RemoveWinsDots(live.get(element), DotSet.EMPTY));
    }

    /// All elements with adds or removes that are remembered.
    private Iterable<Bytes> touched() {
        return () -> Iterators.concat(live.dots().keys(), removed.keys());
    }

    private RemoveWinsSet change(
            Iterable<Bytes> elements, BiFunction<Bytes, RemoveWinsDots, RemoveWinsDots> change) {
        var changed = this;
        for (var element : elements) {
            var before = changed.of(element);
            changed = changed.with(element, before, change.apply(element, before));
        }
        return changed;
    }

    private RemoveWinsSet with(Bytes element, RemoveWinsDots before, RemoveWinsDots after) {
        if (after.equals(before)) {
            return this;
        }
        return new RemoveWinsSet(
                live.put(element, after.there() ? after.adds() : DotSet.EMPTY),
                after.removes().isEmpty() ? removed.without(element) : removed.with(element, after),
                waits.with(element, before.awaitsStability(), after.awaitsStability()));
    }

    @Override
    public Prepared<Operation> again(Operation effect, Original original) {
        return prepare(
                switch (effect) {
                    case Operation.Add(var elements) ->
                            new Operation.Add(
                                    elements.stream()
                                            .filter(element ->
                                                    of(element).takesAdd(original.in(element)))
                                            .toList());
                    case Operation.Remove(var elements) -> {
                        elements.forEach(element -> of(element).noteRemove(original.in(element)));
                        yield effect;
                    }
                    case Operation.Reset() -> {
                        var seen = new ArrayList<Bytes>();
                        var sawAll = true;
                        for (var element : touched()) {
                            var isSeen = of(element).isResetBy(original.in(element));
                            sawAll &= isSeen;
                            if (isSeen && contains(element)) {
                                seen.add(element);
                            }
                        }
                        yield sawAll ? effect : new Operation.Remove(seen);
                    }
                },
                original.self());
    }

    @Override
    public RemoveWinsSet merge(VectorClock mine, RemoveWinsSet other, VectorClock theirs) {
        if (equals(other)) {
            return this;
        }
        BiFunction<Bytes, RemoveWinsDots, RemoveWinsDots> rule =
                (element, _) -> of(element).merge(mine, other.of(element), theirs);
        return change(touched(), rule).change(other.touched(), rule);
    }

    @Override
    public RemoveWinsSet merge(
            VectorClock mine, RemoveWinsSet other, VectorClock theirs, LongConsumer room) {
        room.accept(
                Extent.ofChanges(
                        live.dots().differences(other.live.dots())
                                + removed.differences(other.removed),
                        (long) size() + removed.size()));
        return merge(mine, other, theirs);
    }

    @Override
    public SortedSet<Bytes> value() {
        return live.keys();
    }

    @Override
    public Optional<Object> valueOf(Bytes name, Consumer<Crdt<?, ?, ?>> nested) {
        return Optional.of(contains(name) ? List.of(name) : List.of());
    }

    @Override
    public long weight() {
        return Weighed.object(12) + live.weight() + removed.weight() + waits.weight();
    }

    @Override
    public boolean exists() {
        return !live.isEmpty();
    }

    @Override
    public RemoveWinsSet stabilize(VectorClock stable) {
        return stabilize(stable, Quota.unlimited());
    }

    @Override
    public RemoveWinsSet stabilize(VectorClock stable, Quota quota) {
        return change(waits.due(stable, quota), (_, one) -> one.stabilize(stable));
    }

    @Override
    public DotSet awaitsStability() {
        return waits.firsts();
    }

    private static final class Type extends SimpleType<RemoveWinsSet, Operation> {

        Type() {
            super(
                    "set_rw",
                    EMPTY,
                    Pieces.divisible(
                            Pieces.elements(RemoveWinsSet::value, Operation.Add::new),
                            set -> set.live.dots().keys()),
                    Extent.shared(set -> set.live.size()),
                    "a set in which a remove wins over a concurrent add",
                    List.of(
                            elements(
                                    "add",
                                    "adds elements, unless there is a remove it has not seen",
                                    Operation.Add::new,
                                    Operation.Add::elements),
                            elements(
                                    "remove",
                                    "removes elements, also against adds that have not seen it",
                                    Operation.Remove::new,
                                    Operation.Remove::elements),
                            plain(
                                    "reset",
                                    "undoes the adds and removes it has seen",
                                    new Operation.Reset())));
        }

        @Override
        public int changedElements(Operation effect) {
            return switch (effect) {
                case Operation.Add it -> it.elements().size();
                case Operation.Remove it -> it.elements().size();
                case Operation.Reset _ -> 1;
            };
        }

        @Override
        public void writeState(RemoveWinsSet state, CausalWriter out) {
            state.live.write(out, CausalWriter::writeBytes);
            out.writeVarint(state.removed.size());
            for (var entry : state.removed.sorted(Comparator.naturalOrder())) {
                out.writeBytes(entry.getKey());
                entry.getValue().write(out);
            }
        }

        @Override
        public void writeImage(RemoveWinsSet state, ImageWriter image) {
            DotMap.writeImage(state.live, image);
            image.count(state.removed.size());
            state.removed.forEach((element, dots) -> dots.write(image.element(element)));
        }

        @Override
        public RemoveWinsSet readImage(ImageReader image) {
            var state =
                    new RemoveWinsSet(DotMap.readImage(image), PersistentMap.empty(), Waits.none());
            for (var left = image.count(); left > 0; left--) {
                state =
                        state.with(
                                image.element(),
                                RemoveWinsDots.NOTHING,
                                RemoveWinsDots.read(image.rest()));
            }
            var _ = image.offer(state.removed);
            return state;
        }

        @Override
        public RemoveWinsSet readState(CausalReader in) {
            var state =
                    new RemoveWinsSet(
                            DotMap.read(in, CausalReader::readBytes),
                            PersistentMap.empty(),
                            Waits.none());
            var start = in.position();
            for (var entry :
                    in.readAscending(
                            "elements",
                            reader -> Map.entry(reader.readBytes(), RemoveWinsDots.read(reader)),
                            Map.Entry::getKey)) {
                if (state.contains(entry.getKey()) || entry.getValue().removes().isEmpty()) {
                    throw in.malformed(
                            start,
                            "elements that are removed and not in the set",
                            "'" + entry.getKey() + "'");
                }
                state = state.with(entry.getKey(), RemoveWinsDots.NOTHING, entry.getValue());
            }
            return state;
        }
    }
}
