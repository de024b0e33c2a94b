package io.minidote.crdt;

import io.minidote.base.ByteRange;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.LazyList;
import io.minidote.base.NullCheck;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.budget.Price;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Beaten;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.entries.BulkList;
import io.minidote.crdt.entries.EntryCursor;
import io.minidote.crdt.entries.EntryUndo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// A map of objects of any type that can be reset, including maps. Removing a field resets the
/// object in it.
///
/// So a remove undoes the updates of the object that its issuer had seen, and concurrent updates
/// survive: their meaning is defined by the object's type. A field exists while clients see an
/// object in it.
///
/// A type that cannot be reset is refused, because removing its field would have no effect.
///
/// A string in a map can expire, as a key can: its time to live is an [Expiry] at the same field.
public record RecursiveResetMap(Fields fields)
        implements Crdt<RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect> {

    public static final RecursiveResetMap EMPTY = new RecursiveResetMap(Fields.NONE);

    public static final DataType<RecursiveResetMap, Operation, Effect> TYPE =
            new RecursiveResetMapType();

    /// The reset of a map with more fields does not name each.
    private static final int MOST_NAMED = 128;

    public sealed interface Operation {

        record Update(Field.Change<?, ?, ?> change) implements Operation {}

        /// Assigns several strings as one change, which costs far less than an [Update] of each.
        ///
        /// @param strings one or more names with their values; of equal names the last one counts
        record Assign(List<Map.Entry<Bytes, Bytes>> strings) implements Operation {
            public Assign {
                if (!(strings instanceof BulkList)) {
                    strings = FieldAssignments.ordered(NullCheck.of(strings, "strings"));
                }
            }
        }

        /// @param fields one or more
        record Remove(List<Field<?, ?, ?>> fields) implements Operation {
            public Remove {
                fields = NullCheck.copy(fields, "fields");
            }
        }

        record Reset() implements Operation {}

        /// A reset that leaves no times to live to concurrent updates, and so need not name them.
        record ResetWithLives() implements Operation {}

        /// Removes the strings in fields, and wins over concurrent updates of them: see
        /// [Deletions].
        ///
        /// @param fields one or more
        record Delete(List<Bytes> fields) implements Operation {

            public Delete {
                fields = NullCheck.copy(fields, "fields");
            }
        }

        /// A removal that leaves the times to live of strings to updates which it has not seen: see
        /// [Expiry].
        ///
        /// @param removal either of the two above
        /// @param time of the removal
        record Leave(Operation removal, HybridTime time) implements Operation {}
    }

    public sealed interface Effect {

        record Update(Field.Effect<?, ?, ?> effect) implements Effect {}

        /// @param assignments one or more assignments, each of another field. They are in the order
        ///   of their fields, unless they are a [BulkList]
        record Assign(List<Field.Effect<?, ?, ?>> assignments) implements Effect {
            public Assign {
                assignments = LazyList.copyOf(assignments);
            }
        }

        /// @param resets one or more resets or deletions, each of another field, in their order
        record Remove(List<Field.Effect<?, ?, ?>> resets) implements Effect {
            public Remove {
                resets = List.copyOf(resets);
            }

            /// The fields whose deletion wins over concurrent updates.
            public List<Bytes> deletions() {
                return names(resets, field -> field.type() == Deletions.TYPE);
            }
        }

        /// Resets all fields. Its stamp tells which assignments of strings it has seen.
        ///
        /// @param resets of the fields that have more than these, in their order
        record Clear(List<Field.Effect<?, ?, ?>> resets) implements Effect {
            public Clear {
                resets = LazyList.copyOf(resets);
            }
        }

        /// A [Clear] that also drops the times to live that its stamp has seen.
        record ClearWithLives(List<Field.Effect<?, ?, ?>> resets) implements Effect {
            public ClearWithLives {
                resets = LazyList.copyOf(resets);
            }
        }

        /// The named fields whose strings or times to live are changed. A [Clear] gives none,
        /// because its names may not fit into the memory together.
        default List<Bytes> strings() {
            return switch (this) {
                case Update(var effect) ->
                        isAboutString(effect.field()) ? List.of(effect.field().key()) : List.of();
                case Assign(var all) -> names(all, _ -> true);
                case Clear _, ClearWithLives _ -> List.of();
                case Remove(var resets) -> names(resets, RecursiveResetMap::isAboutString);
            };
        }
    }

    private static boolean isAboutString(Field<?, ?, ?> field) {
        return field.type() == StringValue.TYPE
                || field.type() == Expiry.TYPE
                || field.type() == Deletions.TYPE;
    }

    /// The names of some fields, each once.
    ///
    /// @param effects in the order of their fields
    private static List<Bytes> names(
            List<Field.Effect<?, ?, ?>> effects, Predicate<Field<?, ?, ?>> wanted) {
        var names = new ArrayList<Bytes>();
        for (var effect : effects) {
            var field = effect.field();
            if (wanted.test(field) && (names.isEmpty() || !names.getLast().equals(field.key()))) {
                names.add(field.key());
            }
        }
        return names;
    }

    /// The object in a field; the type's empty object if there is none.
    public <S extends Crdt<S, O, E>, O, E> S get(Field<S, O, E> field) {
        return fields.seen(field);
    }

    /// Whether a field has a string or its metadata, such as the life that a removal has left.
    public boolean holdsString(Bytes name) {
        return fields.string(name) != StringValue.EMPTY || !fields.lives(name).lives().isEmpty();
    }

    /// The strings with metadata that may be dropped once the events in `stable` are stable.
    public List<Bytes> stringsAwaiting(VectorClock stable) {
        return fields.awaiting(stable).stream()
                .filter(RecursiveResetMap::isAboutString)
                .map(Field::key)
                .distinct()
                .toList();
    }

    /// The number of removed objects that [#stringsAwaiting] leaves out, because they are many.
    public int hiddenTraces() {
        return fields.objects().hidden().size();
    }

    // --- expiry

    /// Whether a string in the map has an expiry.
    public boolean expires() {
        return !fields.dues().isEmpty();
    }

    /// When the first string expires, in milliseconds since 1970. It may have expired already.
    public OptionalLong due() {
        return fields.dues().first();
    }

    /// When the next string expires after `millis`.
    public OptionalLong dueAfter(long millis) {
        return fields.dues().after(millis);
    }

    /// Some of the expired strings whose times to live all members know.
    ///
    /// @param millis since 1970
    public List<Bytes> over(long millis, VectorClock stable, int most) {
        return firstOver(millis, stable, most).toList();
    }

    /// The same, read on demand.
    public Stream<Bytes> firstOver(long millis, VectorClock stable, int most) {
        return fields.over(millis, stable, Math.max(0, most));
    }

    /// All such strings that meet a condition.
    public List<Bytes> over(long millis, VectorClock stable, Predicate<Bytes> condition) {
        return over(millis, stable).filter(condition).toList();
    }

    /// All such strings, which are read on demand.
    public Stream<Bytes> over(long millis, VectorClock stable) {
        return fields.over(millis, stable, Integer.MAX_VALUE);
    }

    @Override
    public RecursiveResetMap at(HybridTime time) {
        var seen = fields.at(time.millis());
        return seen == fields ? this : new RecursiveResetMap(seen);
    }

    @Override
    public List<Operation> at(Operation operation, HybridTime time) {
        return new FieldLives(this).at(operation, time);
    }

    /// The fields with a winning deletion that a replica with this clock does not know.
    public SortedMap<Bytes, DotFun.Entry<HybridTime>> deletedBeyond(VectorClock clock) {
        return fields.deletedBeyond(clock);
    }

    // --- contents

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

    /// Number of fields of the type `string`, in constant time.
    public int strings() {
        return fields.strings();
    }

    /// Passes the fields of one type to `action`, in ascending order.
    public <S extends Crdt<S, O, E>, O, E> void forEach(
            DataType<S, O, E> type, BiConsumer<Bytes, S> action) {
        fields.forEach(type, action);
    }

    /// Shows the names and bytes of the strings in ascending order, without an object for a plain
    /// one. A range is valid until the action returns.
    ///
    /// @param edited gets the strings with edits instead, because their bytes may take long to
    ///   build
    public void forEachString(
            BiConsumer<ByteRange, ByteRange> action, BiConsumer<ByteRange, StringValue> edited) {
        fields.forEachString(action, edited);
    }

    /// Passes those of the next `count` fields that have one type to `action`, from a place on: see
    /// [io.minidote.base.PersistentMap#walk].
    public <S extends Crdt<S, O, E>, O, E> long walk(
            DataType<S, O, E> type, long place, int count, BiConsumer<Bytes, S> action) {
        return fields.walk(type, place, count, action);
    }

    /// Whether another map has the same number of objects, including those that clients do not see.
    public boolean hasAsMany(RecursiveResetMap other) {
        return fields.objects().size() == other.fields.objects().size();
    }

    /// Whether both maps hold [only strings][#onlyStrings], and this one holds `count` more.
    public boolean hasMoreStrings(RecursiveResetMap other, int count) {
        return onlyStrings()
                && other.onlyStrings()
                && fields.objects().size() - other.fields.objects().size() == count;
    }

    /// Whether the map holds only strings that clients see.
    public boolean onlyStrings() {
        return fields.onlyStrings();
    }

    /// Number of objects, including expiries and some that clients do not see.
    public int objects() {
        return fields.objects().living().size();
    }

    /// The bytes that a read of all fields copies at most.
    public long bytes() {
        return fields.objects().living().bytes();
    }

    /// Passes one of the [#objects] to `action`, if it is a string that clients see.
    public void stringAt(int index, BiConsumer<Bytes, StringValue> action) {
        fields.at(index, StringValue.TYPE, action);
    }

    @Override
    public Prepared<Effect> prepare(Operation operation, ReplicaId self) {
        return switch (operation) {
            case Operation.Update(var change) -> prepare(change, self);
            case Operation.Assign assign ->
                    Prepared.as(FieldAssignments.prepare(assign, fields, 0));
            case Operation.Remove(var gone) -> reset(withLives(gone), self);
            case Operation.Reset() -> reset(resettable(), self);
            case Operation.ResetWithLives() ->
                    Prepared.as(
                            new Effect.ClearWithLives(
                                    new FieldResets(fields, true)
                                            .prepareClear(self, reset -> reset)));
            case Operation.Delete(var gone) ->
                    Prepared.as(
                            new Effect.Remove(
                                    gone.stream()
                                            .distinct()
                                            .sorted()
                                            .<Field.Effect<?, ?, ?>>map(Fields::deletion)
                                            .toList()));
            case Operation.Leave(var removal, var time) ->
                    prepare(removal, self)
                                    instanceof Prepared.Effect<Effect>(Effect.Remove(var all))
                            ? Prepared.as(
                                    new Effect.Remove(all.stream().map(leaving(time)).toList()))
                            : Prepared.nothing();
        };
    }

    @Override
    public Prepared<Effect> prepare(Operation operation, ReplicaId self, int level) {
        if (operation instanceof Operation.Assign assign) {
            return Prepared.as(FieldAssignments.prepare(assign, fields, level));
        }
        var removal = operation instanceof Operation.Leave leave ? leave.removal() : operation;
        if (!(removal instanceof Operation.Reset)
                || Capability.isPlain(level)
                || size() <= MOST_NAMED) {
            return prepare(operation, self);
        }
        UnaryOperator<Field.Effect<?, ?, ?>> adapt =
                operation instanceof Operation.Leave(_, var time) ? leaving(time) : reset -> reset;
        return Prepared.as(new Effect.Clear(new FieldResets(fields).prepareClear(self, adapt)));
    }

    private UnaryOperator<Field.Effect<?, ?, ?>> leaving(HybridTime time) {
        return reset -> new FieldLives(this).leave(reset, time);
    }

    @Override
    public boolean scansToReset() {
        return fields.objects().resets().needsNames();
    }

    @Override
    public long namedByReset() {
        return fields.objects().resets().countNamed();
    }

    @Override
    public long memoryOfReset() {
        return fields.objects()
                .resets()
                .memory(field ->
                        FieldResets.isHideable(field) || field.type() == Expiry.TYPE
                                ? 0
                                : Price.RESET.of(1, 0));
    }

    /// The part of [#namedByReset] that [Operation.ResetWithLives] does not name.
    public int lives() {
        return fields.dues().dues().size();
    }

    @Override
    public Optional<Operation> removalOfSome(int most) {
        var some =
                fields.objects()
                        .some(
                                most,
                                size(),
                                (field, object) ->
                                        field.type() != Expiry.TYPE
                                                && object.exists()
                                                && !fields.isHidden(field));
        return some.isEmpty() ? Optional.empty() : Optional.of(new Operation.Remove(some));
    }

    /// The fields for a reset. The remains of earlier removals can be many while a member is away,
    /// and are left out where that saves a pass over them.
    private Collection<Field<?, ?, ?>> resettable() {
        var changed = fields.objects().resets().besideInert();
        return changed == null ? fields.living() : withLives(changed);
    }

    /// Removing a string also removes its expiry.
    ///
    /// @return each field once, in ascending order
    private Collection<Field<?, ?, ?>> withLives(List<Field<?, ?, ?>> gone) {
        var all = new TreeSet<Field<?, ?, ?>>();
        for (var field : gone) {
            all.add(field);
            if (field.type() == StringValue.TYPE && expires()) {
                all.add(new Field<>(field.key(), Expiry.TYPE));
            }
        }
        return all;
    }

    private Prepared<Effect> prepare(Field.Change<?, ?, ?> change, ReplicaId self) {
        if (isAboutNothing(change)) {
            return Prepared.nothing();
        }
        var type = change.field().type();
        if (type.inMaps() && type.reset().isEmpty()) {
            return Prepared.refused(
                    "a %s cannot be reset, so a map_rr cannot remove it; a map_go takes it"
                            .formatted(type.name()));
        }
        return update(fields.prepare(change, self));
    }

    /// Whether it changes the time to live of a string that does not exist: an absent string does
    /// not expire.
    private boolean isAboutNothing(Field.Change<?, ?, ?> change) {
        return change.field().type() == Expiry.TYPE
                && !(change.operation() instanceof Expiry.Operation.Reset)
                && !get(new Field<>(change.field().key(), StringValue.TYPE)).exists();
    }

    private static Prepared<Effect> update(Prepared<Field.Effect<?, ?, ?>> prepared) {
        return switch (prepared) {
            case Prepared.Effect<Field.Effect<?, ?, ?>>(var effect) ->
                    Prepared.as(new Effect.Update(effect));
            case Prepared.Nothing<Field.Effect<?, ?, ?>> _ -> Prepared.nothing();
            case Prepared.Refused<Field.Effect<?, ?, ?>>(var why) -> Prepared.refused(why);
        };
    }

    private Prepared<Effect> reset(Collection<Field<?, ?, ?>> gone, ReplicaId self) {
        var resets = new FieldResets(fields).prepareResets(gone, self);
        return resets.isEmpty() ? Prepared.nothing() : Prepared.as(new Effect.Remove(resets));
    }

    @Override
    public Effect underRules(Effect effect, Stamp stamp, int level) {
        return FieldAssignments.underRules(effect, fields, stamp, level);
    }

    /// Assignments and resets are always valid.
    @Override
    public Prepared<Effect> confirm(Effect effect, ReplicaId self) {
        return switch (effect) {
            case Effect.Update(var update) -> update(fields.confirm(update, self));
            case Effect.Assign _, Effect.Remove _, Effect.Clear _, Effect.ClearWithLives _ ->
                    Prepared.as(effect);
        };
    }

    @Override
    public Optional<Predicate<Effect>> undoes(Operation operation) {
        return switch (operation) {
            case Operation.Update(var change) ->
                    isAboutNothing(change)
                            ? Optional.empty()
                            : fields.undoes(change).map(RecursiveResetMap::updates);
            case Operation.Remove(var gone) -> {
                var all = withLives(gone);
                yield Optional.of(
                        updates(update ->
                                all.contains(update.field())
                                        && fields.undoesReset(update.field())
                                                .filter(undone -> undone.test(update))
                                                .isPresent()));
            }
            case Operation.Assign assign ->
                    Optional.of(updates(update -> FieldAssignments.undoes(assign, update)));
            case Operation.Reset _, Operation.ResetWithLives _ ->
                    Optional.of(effect -> !deletes(effect));
            case Operation.Delete _ -> Optional.empty();
            case Operation.Leave(var removal, _) -> undoes(removal);
        };
    }

    @Override
    public boolean mayDiffer(RecursiveResetMap earlier, Operation operation) {
        return !(operation instanceof Operation.Update(var change))
                || fields.differs(earlier.fields, change.field());
    }

    @Override
    public EntryUndo<RecursiveResetMap, Operation, Effect, ?> entryUndo() {
        return new FieldUndo.Removable();
    }

    private static boolean deletes(Effect effect) {
        return effect instanceof Effect.Remove removal && !removal.deletions().isEmpty();
    }

    private static Predicate<Effect> updates(Predicate<Field.Effect<?, ?, ?>> undone) {
        return effect -> effect instanceof Effect.Update(var update) && undone.test(update);
    }

    @Override
    public RecursiveResetMap apply(Effect effect, Stamp stamp) {
        return new RecursiveResetMap(
                switch (effect) {
                    case Effect.Update(var update) -> fields.apply(List.of(update), stamp);
                    case Effect.Assign(var all) -> FieldAssignments.apply(all, fields, stamp);
                    case Effect.Remove(var resets) -> new FieldResets(fields).remove(resets, stamp);
                    case Effect.Clear(var resets) -> new FieldResets(fields).clear(resets, stamp);
                    case Effect.ClearWithLives(var resets) ->
                            new FieldResets(fields, true).clear(resets, stamp);
                });
    }

    @Override
    public Prepared<Effect> again(Effect effect, Original original) {
        return new FieldReissue(fields, original).of(effect);
    }

    @Override
    public RecursiveResetMap merge(VectorClock mine, RecursiveResetMap other, VectorClock theirs) {
        return merge(mine, other, theirs, _ -> {});
    }

    @Override
    public RecursiveResetMap merge(
            VectorClock mine, RecursiveResetMap other, VectorClock theirs, LongConsumer room) {
        return new RecursiveResetMap(fields.merge(mine, other.fields, theirs, room));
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

    /// Searches without a copy of the fields.
    public boolean hasAny(Predicate<Field<?, ?, ?>> wanted) {
        return fields.stream().anyMatch(wanted);
    }

    @Override
    public List<Beaten> beaten() {
        return fields.beaten();
    }

    @Override
    public void forEachBeaten(Consumer<Beaten> action) {
        fields.forEachBeaten(action);
    }

    @Override
    public List<Beaten> beaten(Effect effect) {
        if (effect instanceof Effect.Update(var update)) {
            return fields.beaten(update);
        }
        if (!(effect instanceof Effect.Assign(var all)) || awaitsStability().isEmpty()) {
            return List.of();
        }
        var beaten = new ArrayList<Beaten>();
        for (var each : all) {
            beaten.addAll(fields.beaten(each));
        }
        return beaten;
    }

    @Override
    public Optional<HybridTime> assignedAt(ReplicaId origin) {
        return fields.assignedAt(origin);
    }

    @Override
    public boolean incrementedSince(ReplicaId origin, long seen) {
        return fields.incrementedSince(origin, seen);
    }

    @Override
    public RecursiveResetMap stabilize(VectorClock stable) {
        return stabilize(stable, Quota.unlimited());
    }

    @Override
    public RecursiveResetMap stabilize(VectorClock stable, Quota quota) {
        return new RecursiveResetMap(new FieldResets(fields).stabilize(stable, quota));
    }

    @Override
    public RecursiveResetMap withoutUndone(Set<ReplicaId> origins, VectorClock known) {
        return with(fields.withoutUndone(origins, known));
    }

    @Override
    public RecursiveResetMap foldTotals(TotalsFold fold) {
        return with(fields.foldTotals(fold));
    }

    @Override
    public RecursiveResetMap foldTotals(TotalsFold fold, EntryCursor cursor) {
        return with(fields.foldTotals(fold, cursor));
    }

    private RecursiveResetMap with(Fields changed) {
        return changed == fields ? this : new RecursiveResetMap(changed);
    }

    @Override
    public DotSet awaitsStability() {
        return fields.awaitsStability();
    }
}
