package io.minidote.crdt;

import io.minidote.base.ByteRange;
import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Beaten;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.entries.EntryCursor;
import io.minidote.crdt.entries.EntryImage;
import io.minidote.crdt.entries.EntryMap;
import io.minidote.crdt.entries.EntryReader;
import io.minidote.crdt.entries.FieldExpiryIndex;
import io.minidote.crdt.entries.HiddenTraces;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// The objects in a map, by their fields. Each behaves as an object of its type does at a key.
///
/// The time to live of a string is an object of the type `expiry` at the same field.
///
/// @param objects without those that equal their type's empty object
/// @param shown number of objects that clients see, except expiries
/// @param strings number of these that are of the type `string`
/// @param dues when strings expire
record Fields(
        EntryMap<Field<?, ?, ?>, Crdt<?, ?, ?>> objects,
        int shown,
        int strings,
        FieldExpiryIndex dues)
        implements Weighed {

    /// Maximum depth of an object in nested maps.
    static final int DEEPEST = CausalReader.DEEPEST;

    static final Fields NONE =
            new Fields(EntryMap.empty(FieldForm.ANY), 0, 0, FieldExpiryIndex.NONE);

    <S extends Crdt<S, O, E>, O, E> S get(Field<S, O, E> field) {
        return isHidden(field) ? field.type().empty() : find(field);
    }

    @SuppressWarnings("unchecked") // a field is stored with an object of its type
    <S extends Crdt<S, O, E>, O, E> S find(Field<S, O, E> field) {
        return (S) objects.get(field);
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
        return dues.isEmpty() ? Expiry.EMPTY : find(new Field<>(name, Expiry.TYPE));
    }

    StringValue string(Bytes name) {
        return find(new Field<>(name, StringValue.TYPE));
    }

    /// The same objects beside other hidden traces.
    @SuppressWarnings("ReferenceEquality")
    Fields with(HiddenTraces<Field<?, ?, ?>, Crdt<?, ?, ?>> hidden) {
        var changed = objects.with(hidden);
        return changed == objects
                ? this
                : changed.size() == 0 ? NONE : new Fields(changed, shown, strings, dues);
    }

    // --- expiry

    /// The fields without expired strings, for readers only: no effect may be applied to the
    /// result.
    Fields at(long millis) {
        if (dues.isEmpty() || dues.first().getAsLong() > millis) {
            return this; // nearly always
        }
        var over = dues.strings(millis);
        return new Fields(objects, shown - over, strings - over, dues.hiding(millis));
    }

    boolean isHidden(Field<?, ?, ?> field) {
        return dues.hides()
                && (field.type() == StringValue.TYPE || field.type() == Expiry.TYPE)
                && dues.hides(due(field.key()));
    }

    /// When the string in a field expires; empty if it has no expiry, and a time long ago if there
    /// is no string.
    OptionalLong due(Bytes name) {
        var lives = lives(name);
        return lives.lives().isEmpty() ? OptionalLong.empty() : due(lives, string(name));
    }

    /// When a string expires, whether it exists or not; empty if it has no expiry.
    static OptionalLong due(Expiry expiry, StringValue string) {
        if (expiry.lives().isEmpty()) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(
                string.exists()
                        ? expiry.beside(string).due().orElse(Long.MAX_VALUE)
                        : FieldExpiryIndex.LEFT_OVER);
    }

    /// The first of the expired strings whose lives all members know.
    Stream<Bytes> over(long millis, VectorClock stable, int most) {
        return dues.over(millis).limit(most).filter(name -> lives(name).isStable(stable));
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

    <S extends Crdt<S, O, E>, O, E> Prepared<Field.Effect<?, ?, ?>> confirm(
            Field.Effect<S, O, E> effect, ReplicaId self) {
        var field = effect.field();
        return effect(field, get(field).confirm(effect.effect(), self));
    }

    /// See [Crdt#underRules]. Assignments and increments of strings are frequent, and their rules
    /// need no look at the object.
    <S extends Crdt<S, O, E>, O, E> Field.Effect<S, O, E> underRules(
            Field.Effect<S, O, E> effect, Stamp stamp, int level) {
        var field = effect.field();
        var inner = effect.effect();
        var isBlind =
                inner instanceof StringValue.Effect.Assign
                        || inner instanceof StringValue.Effect.Increment;
        var ruled = (isBlind ? field.type().empty() : get(field)).underRules(inner, stamp, level);
        return ruled == inner ? effect : new Field.Effect<>(field, ruled);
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

    /// @param effects each at another name
    Fields apply(List<Field.Effect<?, ?, ?>> effects, Stamp stamp) {
        var editor = new FieldEditor(this);
        for (var effect : effects) {
            editor.applyOnly(effect, stamp);
        }
        return editor.build();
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
    boolean isDeleted(Field<?, ?, ?> field, Stamp stamp) {
        return !awaitsStability().isEmpty()
                && (field.type() == StringValue.TYPE || field.type() == Expiry.TYPE)
                && !deletions(field.key()).allSeen(stamp::saw);
    }

    /// The fields with a deletion that a replica with this clock does not know.
    SortedMap<Bytes, DotFun.Entry<HybridTime>> deletedBeyond(VectorClock clock) {
        if (awaitsStability().isEmpty()) {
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
        var rest = new FieldEditor(this);
        names.forEach(rest::removeString);
        return rest.build();
    }

    /// See [DataType#removes].
    static <S extends Crdt<S, O, E>, O, E> boolean removes(Field.Effect<S, O, E> effect) {
        return effect.field().type().removes(effect.effect());
    }

    /// See [DataType#effectLevel].
    static <S extends Crdt<S, O, E>, O, E> int level(Field.Effect<S, O, E> effect) {
        return effect.field().type().effectLevel(effect.effect());
    }

    static <S extends Crdt<S, O, E>, O, E> int changedElements(Field.Effect<S, O, E> effect) {
        return effect.field().type().changedElements(effect.effect());
    }

    /// See [DataType#stateLevel].
    int level() {
        return stream().mapToInt(this::level).max().orElse(0);
    }

    private <S extends Crdt<S, O, E>, O, E> int level(Field<S, O, E> field) {
        return field.type().stateLevel(get(field));
    }

    Fields merge(VectorClock mine, Fields other, VectorClock theirs, LongConsumer room) {
        if (objects.equals(other.objects)) {
            return this;
        }
        if (objects.hidesFarLess(other.objects)) {
            return other.merge(theirs, this, mine, room);
        }
        var here = withoutStrings(other.deletedBeyond(mine).keySet());
        var there = other.withoutStrings(deletedBeyond(theirs).keySet());
        return here.objects.merge(
                there.objects,
                room,
                (field, object) ->
                        object.equals(there.get(field))
                                ? object
                                : here.merge(field, mine, there, theirs, room),
                here,
                FieldEditor::change);
    }

    private <S extends Crdt<S, O, E>, O, E> S merge(
            Field<S, O, E> field,
            VectorClock mine,
            Fields other,
            VectorClock theirs,
            LongConsumer room) {
        return get(field).merge(mine, other.get(field), theirs, room);
    }

    /// Replaces the objects of different fields.
    Fields change(
            Collection<Field<?, ?, ?>> fields,
            BiFunction<Field<?, ?, ?>, Crdt<?, ?, ?>, Crdt<?, ?, ?>> change) {
        var sorted = new ArrayList<>(fields);
        sorted.sort(null);
        var editor = new FieldEditor(this);
        for (var field : sorted) {
            var before = objects.get(field);
            editor.put(field, before, change.apply(field, before));
        }
        return editor.build();
    }

    List<Beaten> beaten() {
        var beaten = new ArrayList<Beaten>();
        forEachBeaten(beaten::add);
        beaten.sort(Comparator.comparing(Beaten::field));
        return beaten;
    }

    /// Hidden assignments always await stability, so most maps need no search.
    void forEachBeaten(Consumer<Beaten> action) {
        if (!awaitsStability().isEmpty()) {
            objects.forEach((field, object) ->
                    object.forEachBeaten(each -> action.accept(each.in(field.key()))));
        }
    }

    <S extends Crdt<S, O, E>, O, E> List<Beaten> beaten(Field.Effect<S, O, E> effect) {
        return effect.field().type() == StringValue.TYPE && awaitsStability().isEmpty()
                ? List.of()
                : in(effect.field(), get(effect.field()).beaten(effect.effect()));
    }

    Optional<HybridTime> assignedAt(ReplicaId origin) {
        return stream()
                .map(field -> get(field).assignedAt(origin))
                .flatMap(Optional::stream)
                .max(Comparator.naturalOrder());
    }

    boolean incrementedSince(ReplicaId origin, long seen) {
        return stream().anyMatch(field -> get(field).incrementedSince(origin, seen));
    }

    private static List<Beaten> in(Field<?, ?, ?> field, List<Beaten> beaten) {
        if (beaten.isEmpty()) {
            return beaten; // nearly always
        }
        var inField = new ArrayList<>(beaten);
        inField.replaceAll(each -> each.in(field.key()));
        return inField;
    }

    /// See [Crdt#withoutUndone].
    Fields withoutUndone(Set<ReplicaId> origins, VectorClock known) {
        var fixed = objects.hidden().isEmpty() ? origins : new TreeSet<>(origins);
        UnaryOperator<Crdt<?, ?, ?>> rule = object -> object.withoutUndone(fixed, known);
        return with(objects.hidden().reduce(known, rule))
                .change(awaiting(known), (_, object) -> rule.apply(object));
    }

    /// See [Crdt#foldTotals(TotalsFold)].
    Fields foldTotals(TotalsFold fold) {
        return objects.resets()
                .changeTotals(
                        object -> object.foldTotals(fold), fold.room(), this, FieldEditor::change);
    }

    Fields foldTotals(TotalsFold fold, EntryCursor cursor) {
        return cursor.changeNext(
                objects, object -> object.foldTotals(fold), this, FieldEditor::change);
    }

    /// The fields with metadata that waits for an event in `stable`, except hidden traces.
    Set<Field<?, ?, ?>> awaiting(VectorClock stable) {
        return objects.awaiting(stable);
    }

    DotSet awaitsStability() {
        return objects.awaitsStability();
    }

    /// All fields in ascending order, including those that clients do not see.
    List<Field<?, ?, ?>> fields() {
        return objects.hidden().isEmpty() ? fields(objects.tree()) : stream().sorted().toList();
    }

    /// The same, perhaps without removed strings.
    List<Field<?, ?, ?>> living() {
        return fields(objects.living());
    }

    private List<Field<?, ?, ?>> fields(ByteTree entries) {
        var fields = new ArrayList<Field<?, ?, ?>>(entries.size());
        entries.forEachByName(entry -> fields.add(objects.key(entry)));
        return fields;
    }

    <S extends Crdt<S, O, E>, O, E> void forEach(
            DataType<S, O, E> type, BiConsumer<Bytes, S> action) {
        objects.forEachLiving(shown(type, action));
    }

    /// See [RecursiveResetMap#forEachString].
    void forEachString(
            BiConsumer<ByteRange, ByteRange> action, BiConsumer<ByteRange, StringValue> edited) {
        var name = new ByteRange();
        var value = new ByteRange();
        var decoded =
                shown(
                        StringValue.TYPE,
                        (_, string) -> {
                            if (string.edits().isEmpty()) {
                                action.accept(name, value.show(string.value()));
                            } else {
                                edited.accept(name, string);
                            }
                        });
        var hides = dues.hides();
        objects.living()
                .forEachByName(entry -> {
                    if (!FieldForm.ANY.skipToString(value.showValue(entry))) {
                        return;
                    }
                    name.showName(entry);
                    if (!hides && FieldForm.skipToPlain(value)) {
                        action.accept(name, value);
                    } else {
                        objects.decode(entry, decoded);
                    }
                });
    }

    /// Looks at `count` fields of any type, from a place on: see
    /// [io.minidote.base.PersistentMap#walk].
    <S extends Crdt<S, O, E>, O, E> long walk(
            DataType<S, O, E> type, long place, int count, BiConsumer<Bytes, S> action) {
        var show = shown(type, action);
        return objects.walk(place, count, entry -> objects.decode(entry, show));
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

    /// Passes the living object at an index to `action`, if clients see it and it has this type.
    <S extends Crdt<S, O, E>, O, E> void at(
            int index, DataType<S, O, E> type, BiConsumer<Bytes, S> action) {
        objects.decode(
                objects.living().at(Objects.checkIndex(index, objects.living().size())),
                shown(type, action));
    }

    SortedMap<Field<?, ?, ?>, Object> value() {
        var values = new TreeMap<Field<?, ?, ?>, Object>();
        objects.forEachLiving((field, object) -> {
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

    /// See [Crdt#valueOf].
    SortedMap<Field<?, ?, ?>, Object> valueOf(Bytes name, Consumer<Crdt<?, ?, ?>> nested) {
        var values = new TreeMap<Field<?, ?, ?>, Object>();
        for (var entry : DataTypes.ALL) {
            var field = new Field<>(name, entry.type());
            var object = seen(field);
            if (object.exists() && !isLeftOver(field)) {
                nested.accept(object);
                values.put(field, object.value());
            }
        }
        return values;
    }

    /// Whether it is the time to live of a string that does not exist.
    private boolean isLeftOver(Field<?, ?, ?> field) {
        return field.type() == Expiry.TYPE && !string(field.key()).exists();
    }

    /// All fields in no order of meaning, without a copy.
    Iterator<Field<?, ?, ?>> unsorted() {
        return objects.keys();
    }

    Stream<Field<?, ?, ?>> stream() {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(unsorted(), 0), false);
    }

    /// An expiry follows its string, because an absent string takes none.
    void pieces(Pieces.Sink sink) {
        if (weight() <= sink.limit()) {
            sink.forEach(living().iterator(), field -> piece(field, sink));
            return;
        }
        sink.forEach(
                unsorted(),
                field -> {
                    if (field.type() != Expiry.TYPE || isLeftOver(field)) {
                        piece(field, sink);
                    }
                    if (field.type() == StringValue.TYPE
                            && !dues.isEmpty()
                            && find(field).exists()) {
                        piece(new Field<>(field.key(), Expiry.TYPE), sink);
                    }
                });
    }

    <S extends Crdt<S, O, E>, O, E> void piece(Field<S, O, E> field, Pieces.Sink sink) {
        sink.add(field, seen(field));
    }

    static <M> Extent<M> extent(Function<M, Fields> fields) {
        return new Extent<>(
                map -> fields.apply(map).elements(),
                map -> fields.apply(map).heap(),
                map -> 2 * fields.apply(map).heap());
    }

    /// Expiries are elements of the value, but clients don't count them as fields.
    private long elements() {
        return shown + dues.running();
    }

    private long heap() {
        var sum = new long[] {weight() + 3L * Extent.ELEMENT * objects.living().size()};
        if (shown > strings) {
            objects.forEachLiving((_, object) -> sum[0] += Extent.ofValue(object));
        }
        return sum[0];
    }

    @Override
    public long weight() {
        return Weighed.object(16) + objects.weight() + dues.weight();
    }

    void write(CausalWriter out) {
        objects.writer().write(out);
    }

    /// See [DataType#longestKept].
    int longestKept() {
        return objects.isSmall() && dues.dues().isSmall() ? Integer.MAX_VALUE : 0;
    }

    void writeKept(CausalWriter out) {
        objects.writeKept(out);
        out.writeVarint(shown);
        out.writeVarint(strings);
        dues.writeKept(out);
    }

    static Fields readKept(CausalReader in) {
        return new Fields(
                EntryMap.readKept(FieldForm.ANY, in),
                (int) in.readVarint(),
                (int) in.readVarint(),
                FieldExpiryIndex.readKept(in));
    }

    /// @param may accepts the types that the map may hold
    static Fields read(CausalReader in, Predicate<DataType<?, ?, ?>> may) {
        return FieldEditor.read(new EntryReader<>(new FieldForm(may), "fields", in));
    }

    void writeImage(ImageWriter image) {
        EntryImage.write(objects, image);
        image.count(shown);
        image.count(strings);
        image.tree(dues.dues());
    }

    static Fields readImage(ImageReader image) {
        var fields =
                new Fields(
                        EntryImage.read(NONE.objects, image),
                        image.count(),
                        image.count(),
                        FieldExpiryIndex.NONE.with(image.tree(ByteTree.EMPTY)));
        image.require(
                fields.strings <= fields.shown
                        && fields.shown <= fields.objects.size() - fields.dues.dues().size(),
                "an entry for each counted field");
        return fields.objects.size() == 0 ? NONE : fields;
    }
}
