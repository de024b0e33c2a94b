package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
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
import java.util.SortedSet;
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

    public static final AddWinsSet EMPTY = new AddWinsSet(Members.EMPTY);

    public static final DataType<AddWinsSet, Operation, Operation> TYPE = new Type();

    public sealed interface Operation {

        /// @param elements one or more; all of them get the dot of this add
        record Add(List<Bytes> elements) implements Operation {
            public Add {
                elements = List.copyOf(elements);
            }
        }

        /// @param elements one or more
        record Remove(List<Bytes> elements) implements Operation {
            public Remove {
                elements = List.copyOf(elements);
            }
        }

        record Reset() implements Operation {}
    }

    /// An add of more elements decodes a packed set.
    private static final int FEW = 8;

    /// The elements of a small set, each with a single dot; present until they are decoded.
    private final Optional<PackedEntries> packed;

    private Optional<Members> members;

    private AddWinsSet(Members members) {
        packed = Optional.empty();
        this.members = Optional.of(members);
    }

    private AddWinsSet(PackedEntries packed) {
        this.packed = Optional.of(packed);
        members = Optional.empty();
    }

    /// The elements, each with the dots that speak for it.
    public Members members() {
        var known = members; // read once: other threads set it without ordering
        if (known.isEmpty()) {
            known = Optional.of(read(packed.orElseThrow()));
            members = known;
        }
        return known.get();
    }

    /// A copy of [#members] as objects.
    public DotMap<Bytes> live() {
        var all = PersistentMap.<Bytes, DotSet>empty().builder();
        members().forEach(all::put);
        return new DotMap<>(all.build());
    }

    private static Members read(PackedEntries packed) {
        var in = packed.all();
        var all = new Members.Builder();
        for (var i = 0; i < packed.size(); i++) {
            all.add(in.readBytes(), in.readDots());
        }
        return all.build();
    }

    public boolean contains(Bytes element) {
        return packed.isPresent() ? packed.get().contains(element) : members().contains(element);
    }

    public int size() {
        return packed.isPresent() ? packed.get().size() : members().size();
    }

    @Override
    public Prepared<Operation> prepare(Operation operation, ReplicaId self) {
        return switch (operation) {
            case Operation.Add(var elements) ->
                    elements.isEmpty() ? Prepared.nothing() : Prepared.as(operation);
            case Operation.Remove(var elements) -> {
                var present = elements.stream().filter(this::contains).toList();
                yield present.isEmpty()
                        ? Prepared.nothing()
                        : Prepared.as(new Operation.Remove(present));
            }
            case Operation.Reset() -> size() == 0 ? Prepared.nothing() : Prepared.as(operation);
        };
    }

    @Override
    public AddWinsSet apply(Operation operation, Stamp stamp) {
        var changed = packed.flatMap(entries -> apply(entries, operation, stamp));
        if (changed.isPresent()) {
            return new AddWinsSet(changed.get());
        }
        return new AddWinsSet(
                switch (operation) {
                    case Operation.Add(var elements) ->
                            members()
                                    .change(
                                            elements,
                                            dots -> dots.without(stamp::saw).with(stamp.dot()));
                    case Operation.Remove(var elements) ->
                            members().change(elements, dots -> dots.without(stamp::saw));
                    case Operation.Reset() -> members().without(stamp::saw);
                });
    }

    /// @return empty if the elements have to be decoded
    private static Optional<PackedEntries> apply(
            PackedEntries packed, Operation operation, Stamp stamp) {
        return switch (operation) {
            case Operation.Add(var elements) when elements.size() <= FEW -> {
                var changed = Optional.of(packed);
                for (var element : elements) {
                    changed =
                            changed.filter(entries -> isSeen(entries, element, stamp))
                                    .flatMap(entries ->
                                            entries.with(element, 0, stamp.dot(), _ -> {}));
                }
                yield changed;
            }
            case Operation.Remove(var elements) when elements.size() <= FEW -> {
                var changed = Optional.of(packed);
                for (var element : elements) {
                    changed =
                            changed.filter(entries -> isSeen(entries, element, stamp))
                                    .flatMap(entries -> entries.without(element));
                }
                yield changed;
            }
            default -> Optional.empty();
        };
    }

    /// Whether the issuer of an update had seen the add of an element, if there is one.
    private static boolean isSeen(PackedEntries entries, Bytes element, Stamp stamp) {
        var dots = entries.find(element);
        return dots.isEmpty() || dots.get().readDots().without(stamp::saw).isEmpty();
    }

    @Override
    public Prepared<Operation> again(Operation effect, Predicate<Dot> saw, HybridTime time) {
        return effect instanceof Operation.Add
                ? Prepared.as(effect)
                : Prepared.refused("it takes something away");
    }

    @Override
    public AddWinsSet merge(VectorClock mine, AddWinsSet other, VectorClock theirs) {
        return new AddWinsSet(members().merge(mine, other.members(), theirs));
    }

    @Override
    public SortedSet<Bytes> value() {
        return members().sorted();
    }

    @Override
    public Optional<List<Operation>> anew() {
        return Optional.of(List.of(new Operation.Add(List.copyOf(value()))));
    }

    @Override
    public long weight() {
        return Weighed.object(8)
                + (packed.isPresent() ? packed.get().weight() : members().weight());
    }

    @Override
    public boolean exists() {
        return size() > 0;
    }

    /// Writes the effect that adds one element.
    static void writeAdd(Bytes element, CausalWriter out) {
        out.writeByte(Type.ADD);
        out.writeVarint(1);
        out.writeBytes(element);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof AddWinsSet that
                        && size() == that.size() // the empty one differs without decoding
                        && members().equals(that.members());
    }

    @Override
    public int hashCode() {
        return members().hashCode();
    }

    @Override
    public String toString() {
        return members().toString();
    }

    private static final class Type implements DataType<AddWinsSet, Operation, Operation> {

        private static final int ADD = 1;
        private static final int REMOVE = 2;
        private static final int RESET = 3;

        @Override
        public String name() {
            return "set_aw";
        }

        @Override
        public String meaning() {
            return "a set in which an add wins over a concurrent remove";
        }

        @Override
        public AddWinsSet empty() {
            return EMPTY;
        }

        @Override
        public List<Syntax<Operation>> operations() {
            return List.of(
                    Syntax.elements("add", "adds elements", Operation.Add::new),
                    Syntax.elements(
                            "remove",
                            "removes elements, except for adds it has not seen",
                            Operation.Remove::new),
                    Syntax.plain(
                            "reset",
                            "removes all elements, except for adds it has not seen",
                            new Operation.Reset()));
        }

        @Override
        public boolean removes(Operation effect) {
            return !(effect instanceof Operation.Add);
        }

        @Override
        public boolean leavesAsItIs(Supplier<AddWinsSet> state, Operation effect) {
            if (!(effect instanceof Operation.Add(var elements))) {
                return false;
            }
            var set = state.get();
            for (var element : elements) {
                if (!set.contains(element)) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public void writeEffect(Operation effect, CausalWriter out) {
            switch (effect) {
                case Operation.Add(var elements) -> Codes.writeElements(out, ADD, elements);
                case Operation.Remove(var elements) -> Codes.writeElements(out, REMOVE, elements);
                case Operation.Reset() -> out.writeByte(RESET);
            }
        }

        @Override
        public Operation readEffect(CausalReader in) {
            return switch (Codes.readKind(in, RESET)) {
                case ADD -> new Operation.Add(Codes.readElements(in));
                case REMOVE -> new Operation.Remove(Codes.readElements(in));
                default -> new Operation.Reset();
            };
        }

        @Override
        public void writeState(AddWinsSet state, CausalWriter out) {
            if (state.packed.isPresent()) {
                state.packed.get().write(out, (in, copy) -> copy.writeDots(in.readDots()));
            } else {
                state.members().write(out);
            }
        }

        @Override
        public AddWinsSet readState(CausalReader in) {
            return new AddWinsSet(Members.read(in));
        }

        @Override
        public AddWinsSet readKept(CausalReader in) {
            return PackedEntries.read(in, Type::skip)
                    .map(AddWinsSet::new)
                    .orElseGet(() -> readState(in));
        }

        @Override
        public boolean isPacked(AddWinsSet state) {
            return state.packed.isPresent();
        }

        @Override
        public AddWinsSet readEntries(CausalReader in) {
            return new AddWinsSet(PackedEntries.readRest(in, Type::skip));
        }

        /// Skips the dots of an element, if it is just one.
        private static boolean skip(CausalReader in) {
            if (!in.skip(1)) {
                return false;
            }
            in.skipVarints(2); // the number of the replica, and the counter
            return true;
        }

        @Override
        public int longestKept(AddWinsSet state) {
            return state.packed.isPresent()
                            || state.weight() <= 4 * PackedEntries.MOST_BYTES
                                    && state.members().haveOneDot()
                    ? PackedEntries.MOST_BYTES
                    : DataType.super.longestKept(state);
        }

        @Override
        public String toString() {
            return name();
        }
    }
}
