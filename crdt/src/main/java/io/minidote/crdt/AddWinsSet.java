package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.NullCheck;
import io.minidote.base.PersistentMap;
import io.minidote.base.TreeEntry;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotMap;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.entries.BulkEntries;
import io.minidote.crdt.entries.BulkForm;
import io.minidote.crdt.entries.BulkList;
import io.minidote.crdt.entries.EntryImage;
import io.minidote.crdt.entries.SetMembers;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// A set in which an add wins over a concurrent remove.
///
/// An element is in the set while at least one _dot_ speaks for it: the name of an add that no
/// remove has seen. A remove silences the dots its issuer had seen, so an add concurrent with it
/// keeps its dot, and the element stays.
///
/// Nothing is kept for a removed element. Causal delivery makes that safe: the effect that brings a
/// dot always arrives before any effect that silences it.
public final class AddWinsSet
        implements Crdt<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> {

    public static final AddWinsSet EMPTY = new AddWinsSet(SetMembers.EMPTY);

    public static final DataType<AddWinsSet, Operation, Operation> TYPE = new Type();

    public sealed interface Operation {

        /// @param elements one or more; all of them get the dot of this add
        record Add(List<Bytes> elements) implements Operation {
            public Add {
                elements =
                        elements instanceof BulkList
                                ? elements
                                : NullCheck.copy(elements, "elements");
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

    private final SetMembers members;

    private AddWinsSet(SetMembers members) {
        this.members = members;
    }

    /// The elements, each with the dots that speak for it.
    public SetMembers members() {
        return members;
    }

    /// A copy of [#members] as objects.
    public DotMap<Bytes> live() {
        var all = PersistentMap.<Bytes, DotSet>empty().builder();
        members.forEach(all::put);
        return new DotMap<>(all.build());
    }

    public boolean contains(Bytes element) {
        return members.entries().contains(element);
    }

    /// The same before an update of the element, which then needs no second search.
    private boolean hasForUpdate(Bytes element) {
        return !members.entries().get(element).isEmpty();
    }

    public int size() {
        return members.size();
    }

    @Override
    public Prepared<Operation> prepare(Operation operation, ReplicaId self) {
        return prepare(operation, self, 0);
    }

    @Override
    public Prepared<Operation> prepare(Operation operation, ReplicaId self, int level) {
        return switch (operation) {
            case Operation.Add(BulkList<Bytes> elements) when Capability.isPlain(level) ->
                    Prepared.as(new Operation.Add(List.copyOf(elements)));
            case Operation.Add(var elements) ->
                    elements.isEmpty() ? Prepared.nothing() : Prepared.as(operation);
            case Operation.Remove(var elements) -> {
                var present = new ArrayList<Bytes>(elements.size());
                for (var element : elements) {
                    if (hasForUpdate(element)) {
                        present.add(element);
                    }
                }
                yield present.isEmpty()
                        ? Prepared.nothing()
                        : Prepared.as(new Operation.Remove(present));
            }
            case Operation.Reset() -> size() == 0 ? Prepared.nothing() : Prepared.as(operation);
        };
    }

    @Override
    public AddWinsSet apply(Operation operation, Stamp stamp) {
        return new AddWinsSet(
                switch (operation) {
                    case Operation.Add(var elements) -> members.add(elements, stamp);
                    case Operation.Remove(var elements) ->
                            members.change(elements, dots -> dots.without(stamp::saw));
                    case Operation.Reset() -> members.reset(stamp);
                });
    }

    @Override
    public Prepared<Operation> again(Operation effect, Original original) {
        Predicate<Bytes> isSeen = element -> original.sawAll(members.entries().get(element));
        return prepare(
                switch (effect) {
                    case Operation.Add(var elements) ->
                            new Operation.Add(elements.stream().filter(isSeen).toList());
                    case Operation.Remove(var elements) ->
                            new Operation.Remove(elements.stream().filter(isSeen).toList());
                    case Operation.Reset() -> {
                        var seen = new ArrayList<Bytes>();
                        members.forEach((element, dots) -> {
                            if (original.sawAll(dots)) {
                                seen.add(element);
                            }
                        });
                        yield seen.size() == size() ? effect : new Operation.Remove(seen);
                    }
                },
                original.self());
    }

    @Override
    public AddWinsSet merge(VectorClock mine, AddWinsSet other, VectorClock theirs) {
        return merge(mine, other, theirs, _ -> {});
    }

    @Override
    public AddWinsSet merge(
            VectorClock mine, AddWinsSet other, VectorClock theirs, LongConsumer room) {
        return new AddWinsSet(members.merge(mine, other.members, theirs, room));
    }

    @Override
    public SortedSet<Bytes> value() {
        return members.sorted();
    }

    @Override
    public Optional<Object> valueOf(Bytes name, Consumer<Crdt<?, ?, ?>> nested) {
        return Optional.of(contains(name) ? List.of(name) : List.of());
    }

    @Override
    public SortedSet<Bytes> value(int most) {
        if (most >= size()) {
            return value();
        }
        var first = new TreeSet<Bytes>();
        members.forEach((member, _) -> {
            if (first.add(member) && first.size() > most) {
                first.pollLast();
            }
        });
        return first;
    }

    @Override
    public boolean readsSome() {
        return true;
    }

    @Override
    public long weight() {
        return Weighed.object(4) + members.weight();
    }

    @Override
    public boolean exists() {
        return size() > 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AddWinsSet that && members.equals(that.members);
    }

    @Override
    public int hashCode() {
        return members.hashCode();
    }

    @Override
    public String toString() {
        return members.toString();
    }

    private static final class Type extends SimpleType<AddWinsSet, Operation> {

        /// The kind of an add whose elements are [BulkEntries].
        private static final int ADD_BULK = 4;

        private static final Pieces<AddWinsSet, Operation> LISTED =
                Pieces.divisible(
                        Pieces.elements(
                                AddWinsSet::value,
                                words -> new Operation.Add(BulkList.ofMembers(words))),
                        set -> set.members.names().iterator(TreeEntry::name));

        Type() {
            super(
                    "set_aw",
                    EMPTY,
                    new Pieces<>(Type::pieces, LISTED.reader()),
                    Extent.packed(AddWinsSet::size, 3 * Extent.ELEMENT / 2),
                    "a set in which an add wins over a concurrent remove",
                    List.of(
                            elements(
                                    "add",
                                    "adds elements",
                                    Operation.Add::new,
                                    Operation.Add::elements),
                            elements(
                                    "remove",
                                    "removes elements, except for adds it has not seen",
                                    Operation.Remove::new,
                                    Operation.Remove::elements),
                            plain(
                                    "reset",
                                    "removes all elements, except for adds it has not seen",
                                    new Operation.Reset())));
        }

        private static void pieces(AddWinsSet set, Pieces.Sink sink) {
            if (!sink.takesAllVerbs()
                    || !sink.offer(
                            new Operation.Add(BulkList.ofNames(BulkEntries.of(set.members))))) {
                LISTED.writer().accept(set, sink);
            }
        }

        @Override
        public void writeEffect(Operation effect, CausalWriter out) {
            if (effect instanceof Operation.Add(BulkList<Bytes> elements)) {
                out.writeByte(ADD_BULK);
                elements.bulk().write(out);
            } else {
                super.writeEffect(effect, out);
            }
        }

        @Override
        public Operation readEffect(CausalReader in) {
            return in.skip(ADD_BULK)
                    ? new Operation.Add(BulkList.ofNames(BulkEntries.read(BulkForm.MEMBERS, in)))
                    : super.readEffect(in);
        }

        /// A large copy is not compared with the set that it replaces.
        @Override
        public boolean leavesAsItIs(Supplier<AddWinsSet> state, Operation effect) {
            if (!(effect instanceof Operation.Add(var elements))
                    || elements instanceof BulkList && elements.size() > SOME) {
                return false;
            }
            var set = state.get();
            for (var element : elements) {
                if (!set.hasForUpdate(element)) {
                    return false;
                }
            }
            return true;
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
        public void writeState(AddWinsSet state, CausalWriter out) {
            state.members.entries().writer().write(out);
        }

        @Override
        public void writeImage(AddWinsSet state, ImageWriter image) {
            EntryImage.write(state.members.entries(), image);
        }

        @Override
        public AddWinsSet readImage(ImageReader image) {
            return new AddWinsSet(SetMembers.readImage(image));
        }

        @Override
        public AddWinsSet readState(CausalReader in) {
            return new AddWinsSet(SetMembers.read(in));
        }

        @Override
        public void writeKept(AddWinsSet state, CausalWriter out) {
            state.members.entries().writeKept(out);
        }

        @Override
        public AddWinsSet readKept(CausalReader in) {
            return new AddWinsSet(SetMembers.readKept(in));
        }

        @Override
        public int longestKept(AddWinsSet state) {
            return state.members.entries().isSmall() ? Integer.MAX_VALUE : 0;
        }
    }
}
