package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.base.PersistentSortedSet;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/// A set that only grows. No element is ever removed, so the set needs no dots.
public record GrowOnlySet(PersistentSortedSet<Bytes> elements)
        implements Crdt<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> {

    public static final GrowOnlySet EMPTY = new GrowOnlySet(PersistentSortedSet.empty());

    public static final DataType<GrowOnlySet, Operation, Operation> TYPE = new Type();

    public sealed interface Operation {

        /// @param elements one or more
        record Add(List<Bytes> elements) implements Operation {
            public Add {
                elements = NullCheck.copy(elements, "elements");
            }
        }
    }

    public boolean contains(Bytes element) {
        return elements.contains(element);
    }

    public int size() {
        return elements.size();
    }

    @Override
    public Prepared<Operation> prepare(Operation operation, ReplicaId self) {
        return switch (operation) {
            case Operation.Add(var added) -> {
                var news = added.stream().filter(element -> !contains(element)).toList();
                yield news.isEmpty() ? Prepared.nothing() : Prepared.as(new Operation.Add(news));
            }
        };
    }

    @Override
    public GrowOnlySet apply(Operation operation, Stamp stamp) {
        return switch (operation) {
            case Operation.Add(var added) -> new GrowOnlySet(elements.with(added));
        };
    }

    @Override
    public Prepared<Operation> again(Operation effect, Original original) {
        return prepare(effect, original.self());
    }

    @Override
    public GrowOnlySet merge(VectorClock mine, GrowOnlySet other, VectorClock theirs) {
        return merge(mine, other, theirs, _ -> {});
    }

    @Override
    public GrowOnlySet merge(
            VectorClock mine, GrowOnlySet other, VectorClock theirs, LongConsumer room) {
        var missing = new ArrayList<Bytes>();
        other.elements.forEach(element -> {
            if (!contains(element)) {
                missing.add(element);
            }
        });
        room.accept(Extent.ofChanges(missing.size(), size()));
        return new GrowOnlySet(elements.with(missing));
    }

    @Override
    public SortedSet<Bytes> value() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(elements.list()));
    }

    @Override
    public Optional<Object> valueOf(Bytes name, Consumer<Crdt<?, ?, ?>> nested) {
        return Optional.of(contains(name) ? List.of(name) : List.of());
    }

    @Override
    public long weight() {
        return Weighed.object(4) + elements.weight();
    }

    @Override
    public boolean exists() {
        return !elements.isEmpty();
    }

    private static final class Type extends SimpleType<GrowOnlySet, Operation> {

        Type() {
            super(
                    "set_go",
                    EMPTY,
                    Pieces.divisible(
                            Pieces.elements(GrowOnlySet::value, Operation.Add::new),
                            set ->
                                    IntStream.range(0, set.size())
                                            .mapToObj(set.elements::at)
                                            .iterator()),
                    Extent.shared(set -> set.elements.size()),
                    "a set that only grows",
                    List.of(
                            elements(
                                    "add",
                                    "adds elements for ever",
                                    Operation.Add::new,
                                    Operation.Add::elements)));
        }

        @Override
        public int changedElements(Operation effect) {
            return effect instanceof Operation.Add it ? it.elements().size() : 1;
        }

        @Override
        public void writeState(GrowOnlySet state, CausalWriter out) {
            out.writeVarint(state.size());
            state.elements.forEach(out::writeBytes);
        }

        @Override
        public void writeImage(GrowOnlySet state, ImageWriter image) {
            image.count(state.size());
            state.elements.forEach(image::element);
        }

        @Override
        public GrowOnlySet readImage(ImageReader image) {
            var elements = new ArrayList<Bytes>();
            for (var left = image.count(); left > 0; left--) {
                var element = image.element();
                image.require(
                        elements.isEmpty() || elements.getLast().compareTo(element) < 0,
                        "elements in their order");
                elements.add(element);
            }
            image.requireRoom((long) elements.size() * Weighed.object(16));
            return new GrowOnlySet(image.offer(PersistentSortedSet.of(elements)));
        }

        @Override
        public GrowOnlySet readState(CausalReader in) {
            var elements = in.readAscending("elements", CausalReader::readBytes);
            return new GrowOnlySet(EMPTY.elements.with(elements));
        }
    }
}
