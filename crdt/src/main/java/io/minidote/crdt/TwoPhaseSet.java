package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotMap;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// A set in which a removed element never comes back, and a remove wins over a concurrent add.
///
/// A reset permanently removes every element that its issuer saw. The element's first adds, those
/// that saw no other add of it, tell whether the issuer saw it: an issuer that saw any add of it
/// saw one of these. So an add that has seen the element changes nothing.
///
/// Removed elements are remembered permanently: that is the purpose of the type.
///
/// @param live the elements in the set, each with its first adds
/// @param removed the elements that will never be in it again; none of them is in `live`
public record TwoPhaseSet(DotMap<Bytes> live, PersistentMap<Bytes, TwoPhaseSet.Removed> removed)
        implements Crdt<TwoPhaseSet, TwoPhaseSet.Operation, TwoPhaseSet.Operation> {

    public static final TwoPhaseSet EMPTY = new TwoPhaseSet(DotMap.empty(), PersistentMap.empty());

    public static final DataType<TwoPhaseSet, Operation, Operation> TYPE = new Type();

    /// The record of a removed element.
    public enum Removed implements Weighed {
        FOR_EVER;

        @Override
        public long weight() {
            return 0;
        }
    }

    public sealed interface Operation {

        /// @param elements one or more
        record Add(List<Bytes> elements) implements Operation {
            public Add {
                elements = NullCheck.copy(elements, "elements");
            }
        }

        /// @param elements one or more
        record Remove(List<Bytes> elements) implements Operation {
            public Remove {
                elements = NullCheck.copy(elements, "elements");
            }
        }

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
        return switch (operation) {
            case Operation.Add(var elements) -> {
                var gone = elements.stream().filter(removed::contains).findFirst();
                yield gone.isPresent()
                        ? Prepared.refused(
                                "'%s' was removed, and what a set_2p has removed never comes back;"
                                                .formatted(gone.get())
                                        + " a set_aw takes elements again")
                        : some(elements, element -> !contains(element), Operation.Add::new);
            }
            case Operation.Remove(var elements) ->
                    some(elements, this::contains, Operation.Remove::new);
            case Operation.Reset() -> live.isEmpty() ? Prepared.nothing() : Prepared.as(operation);
        };
    }

    private static Prepared<Operation> some(
            List<Bytes> elements,
            Predicate<Bytes> matter,
            Function<List<Bytes>, Operation> operation) {
        var left = elements.stream().filter(matter).toList();
        return left.isEmpty() ? Prepared.nothing() : Prepared.as(operation.apply(left));
    }

    /// An element may have been removed since the transaction's view.
    @Override
    public Prepared<Operation> confirm(Operation effect, ReplicaId self) {
        return effect instanceof Operation.Add
                        && prepare(effect, self) instanceof Prepared.Refused<Operation> refused
                ? refused
                : Prepared.as(effect);
    }

    @Override
    public TwoPhaseSet apply(Operation operation, Stamp stamp) {
        return switch (operation) {
            case Operation.Add(var elements) -> {
                var added = live;
                for (var element : elements) {
                    if (!removed.contains(element)
                            && !added.get(element).anyMatch(stamp::saw)
                            && !added.get(element).contains(stamp.dot())) {
                        added = added.with(element, stamp.dot());
                    }
                }
                yield new TwoPhaseSet(added, removed);
            }
            case Operation.Remove(var elements) -> without(elements);
            case Operation.Reset() -> reset(stamp);
        };
    }

    /// The removed elements keep their bytes, so only the nodes of their map are new.
    private TwoPhaseSet reset(Stamp stamp) {
        var rest = PersistentMap.<Bytes, DotSet>empty().builder();
        var gone = removed.builder();
        Predicate<Dot> saw = stamp::saw;
        live.forEach((element, adds) -> {
            if (adds.anyMatch(saw)) {
                gone.put(element, Removed.FOR_EVER);
            } else {
                rest.put(element, adds);
            }
        });
        return new TwoPhaseSet(DotMap.of(rest.build()), gone.build());
    }

    private TwoPhaseSet without(Iterable<Bytes> elements) {
        var rest = live;
        var gone = removed.builder();
        for (var element : elements) {
            rest = rest.without(element);
            if (!removed.contains(element)) {
                gone.put(element, Removed.FOR_EVER);
            }
        }
        return new TwoPhaseSet(rest, gone.build());
    }

    @Override
    public Prepared<Operation> again(Operation effect, Original original) {
        return switch (effect) {
            case Operation.Add(var elements) ->
                    some(
                            elements,
                            element -> !removed.contains(element) && !contains(element),
                            Operation.Add::new);
            case Operation.Remove(var elements) ->
                    some(elements, element -> !removed.contains(element), Operation.Remove::new);
            case Operation.Reset() -> {
                var seen =
                        live.keys().stream()
                                .filter(element -> original.sawAny(live.get(element)))
                                .toList();
                if (seen.size() < size()) {
                    original.note("elements that were also added concurrently stay");
                }
                yield prepare(
                        seen.size() < size() ? new Operation.Remove(seen) : effect,
                        original.self());
            }
        };
    }

    /// All replicas agree on the first adds of an element, so the first adds of both sides are
    /// those of the merged history.
    @Override
    public TwoPhaseSet merge(VectorClock mine, TwoPhaseSet other, VectorClock theirs) {
        var merged = new TwoPhaseSet(live.merge(mine, other.live, theirs), removed);
        return merged.without(other.removed::keys).without(removed::keys);
    }

    @Override
    public TwoPhaseSet merge(
            VectorClock mine, TwoPhaseSet other, VectorClock theirs, LongConsumer room) {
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
        return Weighed.object(8) + live.weight() + removed.weight();
    }

    @Override
    public boolean exists() {
        return !live.isEmpty();
    }

    private static final class Type extends SimpleType<TwoPhaseSet, Operation> {

        Type() {
            super(
                    "set_2p",
                    EMPTY,
                    Pieces.divisible(
                            Pieces.elements(TwoPhaseSet::value, Operation.Add::new),
                            set -> set.live.dots().keys()),
                    Extent.shared(set -> set.live.size()),
                    "a set in which a removed element never comes back",
                    List.of(
                            elements(
                                    "add",
                                    "adds elements; refused for removed ones",
                                    Operation.Add::new,
                                    Operation.Add::elements),
                            elements(
                                    "remove",
                                    "removes elements for ever",
                                    Operation.Remove::new,
                                    Operation.Remove::elements),
                            plain(
                                    "reset",
                                    "removes every element it has seen for ever",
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
        public void writeState(TwoPhaseSet state, CausalWriter out) {
            state.live.write(out, CausalWriter::writeBytes);
            out.writeAll(state.removed.sortedKeys(), out::writeBytes);
        }

        @Override
        public void writeImage(TwoPhaseSet state, ImageWriter image) {
            DotMap.writeImage(state.live, image);
            image.count(state.removed.size());
            state.removed.forEach((element, _) -> image.element(element));
        }

        @Override
        public TwoPhaseSet readImage(ImageReader image) {
            return new TwoPhaseSet(DotMap.readImage(image), image.map(_ -> Removed.FOR_EVER));
        }

        @Override
        public TwoPhaseSet readState(CausalReader in) {
            var live = DotMap.read(in, CausalReader::readBytes);
            var start = in.position();
            var removed = PersistentMap.<Bytes, Removed>empty().builder();
            for (var element : in.readAscending("elements", CausalReader::readBytes)) {
                if (live.contains(element)) {
                    throw in.malformed(
                            start, "elements that are not in the set", "'" + element + "'");
                }
                removed.put(element, Removed.FOR_EVER);
            }
            return new TwoPhaseSet(live, removed.build());
        }
    }
}
