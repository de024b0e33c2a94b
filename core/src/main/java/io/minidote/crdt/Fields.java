package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// The objects in a map, by their fields. Each behaves as an object of its type does at a key.
///
/// The time to live of a string is an object of the type `expiry` at the same field.
///
/// @param objects without those that equal their type's empty object
/// @param shown number of objects that clients see, except expiries
/// @param strings number of these that are of the type `string`
/// @param waits the dots that must be stable before metadata of an object can be dropped
/// @param dues when strings expire
record Fields(
        FieldObjects objects,
        int shown,
        int strings,
        Waits<Field<?, ?, ?>> waits,
        FieldExpiryIndex dues)
        implements Weighed {

    /// Maximum depth of an object in nested maps.
    static final int DEEPEST = CausalReader.DEEPEST;

    static final Fields NONE =
            new Fields(FieldObjects.NONE, 0, 0, Waits.none(), FieldExpiryIndex.NONE);

    <S extends Crdt<S, O, E>, O, E> S get(Field<S, O, E> field) {
        return isHidden(field) ? field.type().empty() : find(field);
    }

    @SuppressWarnings("unchecked") // a field is stored with an object of its type
    private <S extends Crdt<S, O, E>, O, E> S find(Field<S, O, E> field) {
        return (S)
                objects.find(field)
                        .<Crdt<?, ?, ?>>map(object -> object)
                        .orElse(field.type().empty());
    }

    private <S extends Crdt<S, O, E>, O, E> Fields with(Field<S, O, E> field, S after) {
        var before = get(field);
        if (after == before) {
            return this;
        }
        var more = (after.exists() ? 1 : 0) - (before.exists() ? 1 : 0);
        return new Fields(
                after.equals(field.type().empty())
                        ? objects.without(field)
                        : objects.with(field, after),
                shown + (field.type() == Expiry.TYPE ? 0 : more),
                strings + (field.type() == StringValue.TYPE ? more : 0),
                waits.with(field, before.awaitsStability(), after.awaitsStability()),
                dues(field, before, after));
    }

    private FieldExpiryIndex dues(Field<?, ?, ?> field, Crdt<?, ?, ?> before, Crdt<?, ?, ?> after) {
        var name = field.key();
        if (before instanceof Expiry old && after instanceof Expiry young) {
            var string = string(name);
            return dues.with(
                    name, FieldExpiryIndex.due(old, string), FieldExpiryIndex.due(young, string));
        }
        if (!dues.isEmpty()
                && before instanceof StringValue old
                && after instanceof StringValue young) {
            var expiry = expiry(name);
            return dues.with(
                    name, FieldExpiryIndex.due(expiry, old), FieldExpiryIndex.due(expiry, young));
        }
        return dues; // nearly always
    }

    /// The object as clients see it: of several lives of a string only the one that counts.
    @SuppressWarnings("unchecked") // a field is stored with an object of its type
    <S extends Crdt<S, O, E>, O, E> S seen(Field<S, O, E> field) {
        var object = get(field);
        return object instanceof Expiry expiry && !expiry.lives().isEmpty()
                ? (S) expiry.beside(string(field.key()))
                : object;
    }

    /// All lives of a string, including those that clients do not see.
    Expiry lives(Bytes name) {
        return expiry(name);
    }

    StringValue string(Bytes name) {
        return find(new Field<>(name, StringValue.TYPE));
    }

    private Expiry expiry(Bytes name) {
        return find(new Field<>(name, Expiry.TYPE));
    }

    // --- expiry

    /// The fields without expired strings, for readers only: no effect may be applied to the
    /// result.
    Fields at(long millis) {
        if (dues.isEmpty() || dues.first().getAsLong() > millis) {
            return this; // nearly always
        }
        var over = dues.strings(millis);
        return new Fields(objects, shown - over, strings - over, waits, dues.hiding(millis));
    }

    private boolean isHidden(Field<?, ?, ?> field) {
        return dues.hides()
                && (field.type() == StringValue.TYPE || field.type() == Expiry.TYPE)
                && dues.hides(due(field.key()));
    }

    /// When the string in a field expires; empty if it has no expiry, and a time long ago if there
    /// is no string.
    OptionalLong due(Bytes name) {
        return FieldExpiryIndex.due(expiry(name), string(name));
    }

    /// The first of the expired strings whose lives all members know.
    List<Bytes> over(long millis, VectorClock stable, int most) {
        return dues.over(millis, most, name -> expiry(name).isStable(stable));
    }

    // --- operations and effects

    <S extends Crdt<S, O, E>, O, E> Prepared<Field.Effect<?, ?, ?>> prepare(
            Field.Change<S, O, E> change, ReplicaId self) {
        var field = change.field();
        if (!field.type().inMaps()) {
            return Prepared.refused(
                    "a %s stands by itself, not in a map".formatted(field.type().name()));
        }
        if (change.operation() instanceof RecursiveResetMap.Operation.Update(var inner)
                && inner.field().type() == Expiry.TYPE) {
            return Prepared.refused("what is in a map that is in a map does not expire by itself");
        }
        return depth(change) > DEEPEST
                ? Prepared.refused(
                        "objects lie at most %d deep in maps, not %d"
                                .formatted(DEEPEST, depth(change)))
                : effect(field, get(field).prepare(change.operation(), self));
    }

    private static int depth(Field.Change<?, ?, ?> change) {
        return 1
                + switch (change.operation()) {
                    case Field.Change<?, ?, ?> inner -> depth(inner);
                    case RecursiveResetMap.Operation.Update(var inner) -> depth(inner);
                    default -> 0;
                };
    }

    /// The effect that undoes all updates of a field that this replica has seen; empty if there are
    /// none.
    <S extends Crdt<S, O, E>, O, E> Prepared<Field.Effect<?, ?, ?>> prepareReset(
            Field<S, O, E> field, ReplicaId self) {
        return field.type()
                .reset()
                .map(reset -> effect(field, get(field).prepare(reset, self)))
                .orElseGet(Prepared::nothing);
    }

    <S extends Crdt<S, O, E>, O, E> Prepared<Field.Effect<?, ?, ?>> confirm(
            Field.Effect<S, O, E> effect, ReplicaId self) {
        var field = effect.field();
        return effect(field, get(field).confirm(effect.effect(), self));
    }

    private static <S extends Crdt<S, O, E>, O, E> Prepared<Field.Effect<?, ?, ?>> effect(
            Field<S, O, E> field, Prepared<E> prepared) {
        return switch (prepared) {
            case Prepared.Effect<E>(var effect) -> Prepared.as(new Field.Effect<>(field, effect));
            case Prepared.Nothing<E> _ -> Prepared.nothing();
            case Prepared.Refused<E>(var why) -> Prepared.refused(field + ": " + why);
        };
    }

    /// Whether a field has changed since an earlier state.
    boolean differs(Fields earlier, Field<?, ?, ?> field) {
        return !get(field).equals(earlier.get(field));
    }

    /// See [Crdt#undoes].
    <S extends Crdt<S, O, E>, O, E> Optional<Predicate<Field.Effect<?, ?, ?>>> undoes(
            Field.Change<S, O, E> change) {
        var field = change.field();
        return get(field).undoes(change.operation()).map(undone -> of(field, undone));
    }

    <S extends Crdt<S, O, E>, O, E> Optional<Predicate<Field.Effect<?, ?, ?>>> undoesReset(
            Field<S, O, E> field) {
        return field.type()
                .reset()
                .flatMap(reset -> get(field).undoes(reset))
                .map(undone -> of(field, undone));
    }

    @SuppressWarnings("unchecked") // the effect is one of this field, hence of its type
    private static <S extends Crdt<S, O, E>, O, E> Predicate<Field.Effect<?, ?, ?>> of(
            Field<S, O, E> field, Predicate<E> undone) {
        return effect -> effect.field().equals(field) && undone.test((E) effect.effect());
    }

    <S extends Crdt<S, O, E>, O, E> Fields apply(Field.Effect<S, O, E> effect, Stamp stamp) {
        var field = effect.field();
        if (isDeleted(field, stamp)) {
            return this;
        }
        var rest = field.type() == Deletions.TYPE ? withoutString(field.key()) : this;
        return rest.with(field, rest.get(field).apply(effect.effect(), stamp));
    }

    // --- deletions that win

    static Field.Effect<?, ?, ?> deletion(Bytes name) {
        return new Field.Effect<>(new Field<>(name, Deletions.TYPE), Deletions.Operation.DELETE);
    }

    /// Whether a map whose fields can be removed accepts objects of this type.
    static boolean isRemovable(DataType<?, ?, ?> type) {
        return type.reset().isPresent() || type == Deletions.TYPE;
    }

    Deletions deletions(Bytes name) {
        return find(new Field<>(name, Deletions.TYPE));
    }

    /// Whether a deletion wins over an effect with this stamp. Deletions await stability.
    private boolean isDeleted(Field<?, ?, ?> field, Stamp stamp) {
        return !waits.firsts().isEmpty()
                && (field.type() == StringValue.TYPE || field.type() == Expiry.TYPE)
                && !deletions(field.key()).allSeen(stamp::saw);
    }

    private Fields withoutString(Bytes name) {
        return with(new Field<>(name, StringValue.TYPE), StringValue.EMPTY)
                .with(new Field<>(name, Expiry.TYPE), Expiry.EMPTY);
    }

    /// The fields with a deletion that a replica with this clock does not know.
    SortedMap<Bytes, DotFun.Entry<HybridTime>> deletedBeyond(VectorClock clock) {
        if (waits.firsts().isEmpty()) {
            return Collections.emptySortedMap(); // nearly always
        }
        var deleted = new TreeMap<Bytes, DotFun.Entry<HybridTime>>();
        objects.forEach((field, object) -> {
            if (object instanceof Deletions deletions) {
                deletions
                        .unseen(clock::contains)
                        .ifPresent(deletion -> deleted.put(field.key(), deletion));
            }
        });
        return deleted;
    }

    private Fields withoutStrings(Set<Bytes> names) {
        var rest = this;
        for (var name : names) {
            rest = rest.withoutString(name);
        }
        return rest;
    }

    /// See [DataType#removes].
    static <S extends Crdt<S, O, E>, O, E> boolean removes(Field.Effect<S, O, E> effect) {
        return effect.field().type().removes(effect.effect());
    }

    /// See [DataType#effectLevel].
    static <S extends Crdt<S, O, E>, O, E> int level(Field.Effect<S, O, E> effect) {
        return effect.field().type().effectLevel(effect.effect());
    }

    /// See [DataType#stateLevel].
    int level() {
        return fields().stream().mapToInt(this::level).max().orElse(0);
    }

    private <S extends Crdt<S, O, E>, O, E> int level(Field<S, O, E> field) {
        return field.type().stateLevel(get(field));
    }

    <S extends Crdt<S, O, E>, O, E> Prepared<Field.Change<?, ?, ?>> again(
            Field.Effect<S, O, E> effect, Predicate<Dot> saw, HybridTime time) {
        var field = effect.field();
        return switch (get(field).again(effect.effect(), saw, time)) {
            case Prepared.Effect<O>(var operation) -> Prepared.as(field.change(operation));
            case Prepared.Nothing<O> _ -> Prepared.nothing();
            case Prepared.Refused<O>(var why) -> Prepared.refused(field + ": " + why);
        };
    }

    Fields merge(VectorClock mine, Fields other, VectorClock theirs) {
        if (objects.equals(other.objects)) {
            return this;
        }
        var here = withoutStrings(other.deletedBeyond(mine).keySet());
        var there = other.withoutStrings(deletedBeyond(theirs).keySet());
        var merged = here;
        for (var field : here.fields()) {
            merged = merged.merge(field, mine, there, theirs);
        }
        for (var field : there.fields()) {
            if (here.objects.find(field).isEmpty()) {
                merged = merged.merge(field, mine, there, theirs);
            }
        }
        return merged;
    }

    private <S extends Crdt<S, O, E>, O, E> Fields merge(
            Field<S, O, E> field, VectorClock mine, Fields other, VectorClock theirs) {
        var theirObject = other.get(field);
        return get(field) == theirObject
                ? this
                : with(field, get(field).merge(mine, theirObject, theirs));
    }

    /// See [Crdt#beaten()]. Hidden assignments always await stability, so most maps need no search.
    List<Beaten> beaten() {
        var beaten = new ArrayList<Beaten>();
        if (!waits.firsts().isEmpty()) {
            fields().forEach(field -> beaten.addAll(in(field, get(field).beaten())));
        }
        return beaten;
    }

    <S extends Crdt<S, O, E>, O, E> List<Beaten> beaten(Field.Effect<S, O, E> effect) {
        return in(effect.field(), get(effect.field()).beaten(effect.effect()));
    }

    Optional<HybridTime> assignedAt(ReplicaId origin) {
        return fields().stream()
                .map(field -> get(field).assignedAt(origin))
                .flatMap(Optional::stream)
                .max(Comparator.naturalOrder());
    }

    boolean incrementedSince(ReplicaId origin, long seen) {
        return fields().stream().anyMatch(field -> get(field).incrementedSince(origin, seen));
    }

    private static List<Beaten> in(Field<?, ?, ?> field, List<Beaten> beaten) {
        return beaten.isEmpty()
                ? beaten // nearly always
                : beaten.stream().map(each -> each.in(field.key())).toList();
    }

    Fields stabilize(VectorClock stable) {
        var left = this;
        for (var field : waits.due(stable)) {
            left = left.stabilize(field, stable);
        }
        return left;
    }

    private <S extends Crdt<S, O, E>, O, E> Fields stabilize(
            Field<S, O, E> field, VectorClock stable) {
        return with(field, get(field).stabilize(stable));
    }

    /// See [Crdt#withoutUndone].
    Fields withoutUndone(Set<ReplicaId> origins, VectorClock known) {
        var left = this;
        for (var field : waits.due(known)) {
            left = left.withoutUndone(field, origins, known);
        }
        return left;
    }

    private <S extends Crdt<S, O, E>, O, E> Fields withoutUndone(
            Field<S, O, E> field, Set<ReplicaId> origins, VectorClock known) {
        return with(field, get(field).withoutUndone(origins, known));
    }

    /// The fields with metadata that waits for an event in `stable`.
    Set<Field<?, ?, ?>> awaiting(VectorClock stable) {
        return waits.due(stable);
    }

    DotSet awaitsStability() {
        return waits.firsts();
    }

    /// All fields in ascending order, including those that clients do not see.
    List<Field<?, ?, ?>> fields() {
        var fields = new ArrayList<Field<?, ?, ?>>();
        objects.forEach((field, _) -> fields.add(field));
        fields.sort(Comparator.naturalOrder());
        return fields;
    }

    <S extends Crdt<S, O, E>, O, E> void forEach(
            DataType<S, O, E> type, BiConsumer<Bytes, S> action) {
        objects.forEach(shown(type, action));
    }

    /// Looks at `count` fields of any type, from a place on: see
    /// [io.minidote.base.PersistentMap#walk].
    <S extends Crdt<S, O, E>, O, E> long walk(
            DataType<S, O, E> type, long place, int count, BiConsumer<Bytes, S> action) {
        return objects.decoded().walk(place, count, shown(type, action));
    }

    @SuppressWarnings("unchecked") // a field is stored with an object of its type
    private <S extends Crdt<S, O, E>, O, E> BiConsumer<Field<?, ?, ?>, Crdt<?, ?, ?>> shown(
            DataType<S, O, E> type, BiConsumer<Bytes, S> action) {
        return (field, object) -> {
            if (field.type() == type && object.exists() && !isHidden(field)) {
                action.accept(field.key(), (S) object);
            }
        };
    }

    /// Whether all objects are strings that clients see.
    boolean onlyStrings() {
        return strings == objects.size();
    }

    /// The field at an index: see [io.minidote.base.PersistentMap#at].
    Field<?, ?, ?> at(int index) {
        return objects.decoded().at(index).getKey();
    }

    SortedMap<Field<?, ?, ?>, Object> value() {
        var values = new TreeMap<Field<?, ?, ?>, Object>();
        objects.forEach((field, object) -> {
            if (isHidden(field) || isLeftOver(field)) {
                return;
            }
            var seen = object instanceof Expiry ? seen(field) : object;
            if (seen.exists()) {
                values.put(field, seen.value());
            }
        });
        return Collections.unmodifiableSortedMap(values);
    }

    /// Whether it is the time to live of a string that does not exist.
    private boolean isLeftOver(Field<?, ?, ?> field) {
        return field.type() == Expiry.TYPE && !string(field.key()).exists();
    }

    /// See [Crdt#anew].
    Optional<List<Field.Change<?, ?, ?>>> anew() {
        var changes = new ArrayList<Field.Change<?, ?, ?>>(shown);
        for (var field : fields()) {
            var more = anew(field);
            if (more.isEmpty()) {
                return Optional.empty();
            }
            changes.addAll(more.get());
        }
        return Optional.of(changes);
    }

    private <S extends Crdt<S, O, E>, O, E> Optional<List<Field.Change<S, O, E>>> anew(
            Field<S, O, E> field) {
        var object = seen(field);
        return object.exists()
                ? object.anew().map(operations -> operations.stream().map(field::change).toList())
                : Optional.of(List.of());
    }

    @Override
    public long weight() {
        return Weighed.object(20) + objects.weight() + waits.weight() + dues.weight();
    }

    /// Whether [#readKept] reads these fields as [PackedStrings], if they are short enough.
    boolean arePacked() {
        return objects instanceof PackedStrings
                || onlyStrings() && weight() <= 4 * PackedEntries.MOST_BYTES && arePlain();
    }

    private boolean arePlain() {
        for (var entry : objects.decoded().entries()) {
            if (!(entry.getValue() instanceof StringValue string && string.isPlain())) {
                return false;
            }
        }
        return true;
    }

    void write(CausalWriter out) {
        if (objects instanceof PackedStrings strings) {
            strings.write(out);
            return;
        }
        out.writeVarint(objects.size());
        for (var field : fields()) {
            write(field, out);
        }
    }

    private <S extends Crdt<S, O, E>, O, E> void write(Field<S, O, E> field, CausalWriter out) {
        field.write(out);
        field.type().writeState(get(field), out);
    }

    /// See [DataType#readKept].
    static Fields readKept(CausalReader in) {
        return PackedStrings.read(in)
                .map(Fields::of)
                .orElseGet(() -> read(in, Fields::isRemovable));
    }

    /// See [DataType#readEntries].
    static Fields readEntries(CausalReader in) {
        return of(PackedStrings.readRest(in));
    }

    private static Fields of(PackedStrings strings) {
        var size = strings.size();
        return new Fields(strings, size, size, Waits.none(), FieldExpiryIndex.NONE);
    }

    /// @param may accepts the types that the map may hold
    static Fields read(CausalReader in, Predicate<DataType<?, ?, ?>> may) {
        var fields = new Fields[] {NONE};
        in.readAscending(
                "fields",
                reader -> {
                    var start = reader.position();
                    var field = Field.read(reader);
                    if (!may.test(field.type())) {
                        throw reader.malformed(
                                start, "a type that this map takes", field.type().name());
                    }
                    fields[0] = fields[0].read(field, reader);
                    return field;
                },
                field -> field);
        return fields[0];
    }

    private <S extends Crdt<S, O, E>, O, E> Fields read(Field<S, O, E> field, CausalReader in) {
        var start = in.position();
        var object = in.nested(() -> field.type().readState(in));
        if (object.equals(field.type().empty())) {
            throw in.malformed(start, "something of field '" + field.key() + "'", "nothing");
        }
        return with(field, object);
    }
}
