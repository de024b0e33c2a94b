package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.FewElements;
import io.minidote.clock.CausalReader;
import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.entries.BulkEntries;
import io.minidote.crdt.entries.BulkForm;
import io.minidote.crdt.entries.BulkList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The assignment of several strings in a map as one change. Each string has the result of an
/// assignment of its own; all share one dot.
///
/// A later operation of the same transaction does not drop the effect. It has seen the effect, so
/// it replaces the values anyway.
public final class FieldAssignments {

    private static final Comparator<Map.Entry<Bytes, Bytes>> BY_NAME =
            (one, other) -> one.getKey().compareTo(other.getKey());

    private static final BulkForm BULK = BulkForm.strings(DataTypes.number(StringValue.TYPE));

    private FieldAssignments() {}

    /// The cheapest operations that assign values to names at a format level.
    public static List<Operation> of(List<Map.Entry<Bytes, Bytes>> strings, int level) {
        if (strings.size() == 1) {
            return List.of(single(strings.getFirst()));
        }
        return Capability.isPlain(level) || strings.isEmpty()
                ? strings.stream().map(FieldAssignments::single).toList()
                : List.of(new Operation.Assign(strings));
    }

    static void pieces(RecursiveResetMap map, Pieces.Sink sink) {
        if (sink.takesAllVerbs() && !Capability.isPlain(sink.level())) {
            copy(map.fields(), sink);
        } else if (sink.takesAllVerbs() && map.onlyStrings()) {
            var words = new ArrayList<Bytes>(2 * map.size());
            map.forEach(
                    StringValue.TYPE,
                    (name, string) -> {
                        words.add(name);
                        words.add(string.value());
                    });
            sink.add(Pieces.Verb.FIELDS, words);
        } else {
            map.fields().pieces(sink);
        }
    }

    /// Offers the short strings in bulk, then the long ones. The other objects follow as pieces, so
    /// each expiry finds its string.
    private static void copy(Fields fields, Pieces.Sink sink) {
        var longer = new ArrayList<Map.Entry<Bytes, Bytes>>();
        var others = new ArrayList<Field<?, ?, ?>>();
        var bulk =
                BulkEntries.of(
                        BULK,
                        fields.objects(),
                        fields.dues().hides(),
                        (field, object) -> {
                            if (!(object instanceof StringValue string)) {
                                others.add(field);
                                return null;
                            }
                            return string.exists() && !fields.isHidden(field)
                                    ? ifShort(field.key(), string.value(), longer)
                                    : null;
                        });
        of(bulk, longer, sink.level()).forEach(sink::offer);
        others.sort(null);
        others.forEach(field -> fields.piece(field, sink));
    }

    /// The value if [BulkEntries] can hold it. Otherwise the string joins the `longer` ones.
    private static @Nullable Bytes ifShort(
            Bytes name, Bytes value, List<Map.Entry<Bytes, Bytes>> longer) {
        if (value.length() <= BulkForm.LONGEST_STRING) {
            return value;
        }
        longer.add(Map.entry(name, value));
        return null;
    }

    private static List<Operation> of(
            BulkEntries bulk, List<Map.Entry<Bytes, Bytes>> longer, int level) {
        var operations = new ArrayList<Operation>(2);
        if (bulk.size() > 0) {
            operations.add(new Operation.Assign(new BulkList<>(bulk, Map::entry)));
        }
        operations.addAll(of(longer, level));
        return operations;
    }

    static List<Operation> operations(Pieces.Verb verb, List<Bytes> all, Pieces.Target target) {
        var words = all.iterator();
        if (verb == Pieces.Verb.FIELDS
                && all.size() >= 2 * BulkEntries.FROM
                && !Capability.isPlain(target.level())) {
            var bulk = new BulkEntries.Builder(BULK);
            var longer = new ArrayList<Map.Entry<Bytes, Bytes>>();
            while (words.hasNext()) {
                var name = words.next();
                var value = ifShort(name, words.next(), longer);
                if (value != null) {
                    bulk.add(name, value);
                }
            }
            return of(bulk.build(), longer, target.level());
        }
        if (verb == Pieces.Verb.FIELDS) {
            var strings = new ArrayList<Map.Entry<Bytes, Bytes>>(all.size() / 2);
            while (words.hasNext()) {
                strings.add(Map.entry(words.next(), words.next()));
            }
            return of(strings, target.level());
        }
        Pieces.require(verb == Pieces.Verb.EXPIRING_FIELDS);
        var operations = new ArrayList<Operation>();
        while (words.hasNext()) {
            var string = Map.entry(words.next(), words.next());
            var due = Math.min(Pieces.number(words.next()), Expiry.LATEST);
            if (due == 0 || due > target.expired()) {
                operations.add(single(string));
            }
            if (due != 0 && due > target.expired()) {
                var life = new Field<>(string.getKey(), Expiry.TYPE);
                operations.add(
                        new Operation.Update(life.change(new Expiry.Operation.ExpireAt(due))));
            }
        }
        return operations;
    }

    private static Operation single(Map.Entry<Bytes, Bytes> string) {
        return new Operation.Update(
                field(string).change(new StringValue.Operation.Assign(string.getValue())));
    }

    private static Field<StringValue, StringValue.Operation, StringValue.Effect> field(
            Map.Entry<Bytes, Bytes> string) {
        return new Field<>(string.getKey(), StringValue.TYPE);
    }

    /// The last entry of each name, in ascending order.
    static List<Map.Entry<Bytes, Bytes>> ordered(List<Map.Entry<Bytes, Bytes>> strings) {
        var sorted = new ArrayList<>(strings);
        sorted.replaceAll(FieldAssignments::immutable);
        sorted.sort(BY_NAME);
        var count = 0;
        for (var i = 0; i < sorted.size(); i++) {
            if (i + 1 == sorted.size()
                    || !sorted.get(i).getKey().equals(sorted.get(i + 1).getKey())) {
                sorted.set(count++, sorted.get(i));
            }
        }
        return List.copyOf(count < sorted.size() ? sorted.subList(0, count) : sorted);
    }

    /// An entry of [Map#entry] is not copied.
    private static Map.Entry<Bytes, Bytes> immutable(Map.Entry<Bytes, Bytes> string) {
        try {
            return Map.Entry.copyOf(string);
        } catch (NullPointerException _) {
            throw new NullPointerException("strings contains null");
        }
    }

    /// The steps of each single assignment.
    static List<Operation> split(
            Operation.Assign assign, Function<Operation, List<Operation>> steps) {
        return assign.strings().stream()
                .flatMap(each -> steps.apply(single(each)).stream())
                .toList();
    }

    static Effect prepare(Operation.Assign assign, Fields fields, int level) {
        var strings = assign.strings();
        if (strings instanceof BulkList<?> list) {
            // A bulk effect names no increments that its issuer has seen.
            if (!Capability.isPlain(level)
                    && (fields.strings() == 0 || !fields.objects().resets().needsNames())) {
                return effect(list.bulk());
            }
            strings = ordered(strings);
        }
        var effects = new Field.Effect<?, ?, ?>[strings.size()];
        for (var i = 0; i < effects.length; i++) {
            var string = strings.get(i);
            var field = field(string);
            var before =
                    fields.objects().plainDot(field) == null
                            ? fields.get(field)
                            : StringValue.EMPTY;
            effects[i] = new Field.Effect<>(field, before.assigning(string.getValue()));
        }
        return new Effect.Assign(List.of(effects));
    }

    /// See [Crdt#underRules]. A bulk effect has seen no increments, so no rule concerns it.
    static Effect underRules(Effect effect, Fields fields, Stamp stamp, int level) {
        if (effect instanceof Effect.Update(var update)) {
            var ruled = fields.underRules(update, stamp, level);
            return ruled.effect() == update.effect() ? effect : new Effect.Update(ruled);
        }
        if (effect instanceof Effect.Assign(var all)
                && !(all instanceof BulkList<?>)
                && FewElements.anyMatch(all, FieldAssignments::hasSeenIncrements)) {
            var ruled = new ArrayList<>(all);
            ruled.replaceAll(each -> fields.underRules(each, stamp, level));
            return new Effect.Assign(ruled);
        }
        return effect;
    }

    private static boolean hasSeenIncrements(Field.Effect<?, ?, ?> effect) {
        return effect.effect() instanceof StringValue.Effect.Assign it && !it.seen().isEmpty();
    }

    private static Effect effect(BulkEntries bulk) {
        return new Effect.Assign(
                new BulkList<Field.Effect<?, ?, ?>>(
                        bulk,
                        (name, value) ->
                                new Field.Effect<>(
                                        new Field<>(name, StringValue.TYPE), assigning(value))));
    }

    private static StringValue.Effect assigning(Bytes value) {
        return new StringValue.Effect.Assign(value, List.of());
    }

    /// Bulk entries are not adopted beside a deletion that may win over one of them.
    static Fields apply(List<Field.Effect<?, ?, ?>> assignments, Fields fields, Stamp stamp) {
        if (!(assignments instanceof BulkList<?> list)
                || !list.bulk().outweighs(fields.objects())
                || !fields.deletedBeyond(stamp.seen()).isEmpty()) {
            return fields.apply(assignments, stamp);
        }
        var adopted = list.bulk().adopt(Fields.NONE.objects(), stamp);
        return list.bulk()
                .restore(
                        fields.objects(),
                        adopted,
                        (_, before, value) -> ((StringValue) before).apply(assigning(value), stamp),
                        new Fields(adopted, adopted.size(), adopted.size(), Fields.NONE.dues()),
                        FieldEditor::change);
    }

    /// See [StringValue#undoes].
    static boolean undoes(Operation.Assign assign, Field.Effect<?, ?, ?> earlier) {
        return earlier.effect() instanceof StringValue.Effect effect
                && !(effect instanceof StringValue.Effect.Reset)
                && has(assign.strings(), earlier.field().key());
    }

    private static boolean has(List<Map.Entry<Bytes, Bytes>> strings, Bytes name) {
        return strings instanceof BulkList<?> list
                ? list.bulk().find(name) != null
                : Collections.binarySearch(strings, Map.entry(name, Bytes.EMPTY), BY_NAME) >= 0;
    }

    static Effect readBulk(CausalReader in) {
        return effect(BulkEntries.read(BULK, in));
    }

    static Field.Effect<?, ?, ?> read(CausalReader in) {
        var start = in.position();
        var effect = Field.readEffect(in);
        if (!(effect.effect() instanceof StringValue.Effect.Assign)) {
            throw in.malformed(start, "the assignment of a string", "another effect");
        }
        return effect;
    }
}
