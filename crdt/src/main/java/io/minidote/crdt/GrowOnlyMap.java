package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.entries.EntryCursor;
import io.minidote.crdt.entries.EntryUndo;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// A map of objects of any type, maps included, from which no field is removed.
///
/// An object in it can be emptied by an operation of its own. Clients do not see its field then.
public record GrowOnlyMap(Fields fields)
        implements Crdt<GrowOnlyMap, Field.Change<?, ?, ?>, Field.Effect<?, ?, ?>> {

    public static final GrowOnlyMap EMPTY = new GrowOnlyMap(Fields.NONE);

    public static final DataType<GrowOnlyMap, Field.Change<?, ?, ?>, Field.Effect<?, ?, ?>> TYPE =
            new Type();

    /// The object in a field; the type's empty object if there is none.
    public <S extends Crdt<S, O, E>, O, E> S get(Field<S, O, E> field) {
        return fields.get(field);
    }

    /// All fields in ascending order, including those that clients do not see.
    public List<Field<?, ?, ?>> names() {
        return fields.fields();
    }

    /// The same in no order of meaning, without a copy.
    public Iterable<Field<?, ?, ?>> unsortedNames() {
        return fields::unsorted;
    }

    /// Number of fields.
    public int size() {
        return fields.shown();
    }

    @Override
    public Prepared<Field.Effect<?, ?, ?>> prepare(Field.Change<?, ?, ?> change, ReplicaId self) {
        return change.field().type() == Expiry.TYPE
                ? Prepared.refused("nothing expires in a map_go: what is in it cannot be removed")
                : fields.prepare(change, self);
    }

    @Override
    public Field.Effect<?, ?, ?> underRules(Field.Effect<?, ?, ?> effect, Stamp stamp, int level) {
        return fields.underRules(effect, stamp, level);
    }

    @Override
    public Prepared<Field.Effect<?, ?, ?>> confirm(Field.Effect<?, ?, ?> effect, ReplicaId self) {
        return fields.confirm(effect, self);
    }

    @Override
    public Optional<Predicate<Field.Effect<?, ?, ?>>> undoes(Field.Change<?, ?, ?> change) {
        return fields.undoes(change);
    }

    @Override
    public boolean mayDiffer(GrowOnlyMap earlier, Field.Change<?, ?, ?> change) {
        return fields.differs(earlier.fields, change.field());
    }

    @Override
    public EntryUndo<GrowOnlyMap, Field.Change<?, ?, ?>, Field.Effect<?, ?, ?>, ?> entryUndo() {
        return new FieldUndo.Growing();
    }

    @Override
    public GrowOnlyMap apply(Field.Effect<?, ?, ?> effect, Stamp stamp) {
        return new GrowOnlyMap(fields.apply(List.of(effect), stamp));
    }

    @Override
    public Prepared<Field.Effect<?, ?, ?>> again(Field.Effect<?, ?, ?> effect, Original original) {
        return new FieldReissue(fields, original).of(effect);
    }

    @Override
    public GrowOnlyMap merge(VectorClock mine, GrowOnlyMap other, VectorClock theirs) {
        return merge(mine, other, theirs, _ -> {});
    }

    @Override
    public GrowOnlyMap merge(
            VectorClock mine, GrowOnlyMap other, VectorClock theirs, LongConsumer room) {
        return new GrowOnlyMap(fields.merge(mine, other.fields, theirs, room));
    }

    /// The value in each existing field, in the order of fields.
    @Override
    public SortedMap<Field<?, ?, ?>, Object> value() {
        return fields.value();
    }

    @Override
    public Optional<Object> valueOf(Bytes name, Consumer<Crdt<?, ?, ?>> nested) {
        return Optional.of(fields.valueOf(name, nested));
    }

    @Override
    public boolean mayRepeatNames() {
        return !fields.onlyStrings();
    }

    @Override
    public long weight() {
        return Weighed.object(4) + fields.weight();
    }

    @Override
    public boolean exists() {
        return fields.shown() > 0;
    }

    @Override
    public GrowOnlyMap stabilize(VectorClock stable) {
        return stabilize(stable, Quota.unlimited());
    }

    @Override
    public GrowOnlyMap stabilize(VectorClock stable, Quota quota) {
        return new GrowOnlyMap(new FieldResets(fields).stabilize(stable, quota));
    }

    @Override
    public GrowOnlyMap foldTotals(TotalsFold fold) {
        return with(fields.foldTotals(fold));
    }

    @Override
    public GrowOnlyMap foldTotals(TotalsFold fold, EntryCursor cursor) {
        return with(fields.foldTotals(fold, cursor));
    }

    private GrowOnlyMap with(Fields changed) {
        return changed == fields ? this : new GrowOnlyMap(changed);
    }

    @Override
    public DotSet awaitsStability() {
        return fields.awaitsStability();
    }

    private static final class Type
            extends DeclaredType<GrowOnlyMap, Field.Change<?, ?, ?>, Field.Effect<?, ?, ?>> {

        private static final int UPDATE = 1;

        Type() {
            super(
                    "map_go",
                    EMPTY,
                    new Pieces<>(
                            (map, sink) -> map.fields.pieces(sink),
                            (_, _, _) -> {
                                throw new IllegalArgumentException("only fields have pieces");
                            }),
                    Fields.extent(GrowOnlyMap::fields),
                    "a map of objects from which no field is removed");
        }

        @Override
        public List<Syntax<Field.Change<?, ?, ?>>> operations() {
            return List.of(NestedSyntax.update(change -> change));
        }

        @Override
        public int changedElements(Field.Effect<?, ?, ?> effect) {
            return Fields.changedElements(effect);
        }

        @Override
        public boolean removes(Field.Effect<?, ?, ?> effect) {
            return Fields.removes(effect);
        }

        @Override
        public int effectLevel(Field.Effect<?, ?, ?> effect) {
            return Fields.level(effect);
        }

        @Override
        public int stateLevel(GrowOnlyMap state) {
            return state.fields.level();
        }

        @Override
        public void writeEffect(Field.Effect<?, ?, ?> effect, CausalWriter out) {
            out.writeByte(UPDATE);
            Field.writeEffect(effect, out);
        }

        @Override
        public Field.Effect<?, ?, ?> readEffect(CausalReader in) {
            Codes.readKind(in, UPDATE);
            return Field.readEffect(in);
        }

        @Override
        public void writeState(GrowOnlyMap state, CausalWriter out) {
            state.fields.write(out);
        }

        @Override
        public boolean writeStable(
                GrowOnlyMap state,
                VectorClock stable,
                Set<ReplicaId> origins,
                VectorClock known,
                TotalsFold fold,
                CausalWriter out) {
            return state.fields
                    .objects()
                    .writer()
                    .write(
                            object -> fold.isEmpty() ? object : object.foldTotals(fold),
                            object -> object.stabilizeInSteps(stable),
                            out);
        }

        @Override
        public void writeImage(GrowOnlyMap state, ImageWriter image) {
            state.fields().writeImage(image);
        }

        @Override
        public GrowOnlyMap readImage(ImageReader image) {
            return new GrowOnlyMap(Fields.readImage(image));
        }

        @Override
        public GrowOnlyMap readState(CausalReader in) {
            return new GrowOnlyMap(Fields.read(in, DataType::inMaps));
        }

        @Override
        public int longestKept(GrowOnlyMap state) {
            return state.fields().longestKept();
        }

        @Override
        public void writeKept(GrowOnlyMap state, CausalWriter out) {
            state.fields().writeKept(out);
        }

        @Override
        public GrowOnlyMap readKept(CausalReader in) {
            return new GrowOnlyMap(Fields.readKept(in));
        }
    }
}
