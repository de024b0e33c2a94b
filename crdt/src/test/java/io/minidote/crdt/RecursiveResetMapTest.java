package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.MapMeaning.Sample;
import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Stamp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RecursiveResetMapTest extends CrdtContract<RecursiveResetMap, Operation, Effect> {

    private static final Field<StringValue, StringValue.Operation, StringValue.Effect> STRING =
            new Field<>(Bytes.of("s"), StringValue.TYPE);

    private static final Field<Expiry, Expiry.Operation, Expiry.Operation> EXPIRY =
            new Field<>(Bytes.of("s"), Expiry.TYPE);

    /// The object in a field is the result of all operations on it. Removing the field and
    /// resetting the map are resets of the object.
    private static final MapMeaning<Operation> MEANING =
            map(
                    Sample.of("n", ResettableCounter.TYPE, new ResettableCounterTest()),
                    Sample.of("s", RemoveWinsSet.TYPE, new RemoveWinsSetTest()),
                    Sample.of("s", StringValue.TYPE, new StringValueTest()),
                    Sample.of("s", Expiry.TYPE, new ExpiryTest()),
                    Sample.of(
                            "m",
                            RecursiveResetMap.TYPE,
                            map(
                                    Sample.of("", EnableWinsFlag.TYPE, new EnableWinsFlagTest()),
                                    Sample.of(
                                            "n",
                                            ResettableCounter.TYPE,
                                            new ResettableCounterTest()))));

    private static final MapMeaning<Operation> STRINGS =
            map(Sample.of("s", StringValue.TYPE, new StringValueTest()));

    static MapMeaning<Operation> map(Sample<?, ?, ?>... fields) {
        return new MapMeaning<>(
                List.of(fields), Operation.Update::new, RecursiveResetMapTest::asked);
    }

    private static Optional<Object> asked(Operation operation, Field<?, ?, ?> field) {
        return switch (operation) {
            case Operation.Update(var change) ->
                    change.field().equals(field)
                            ? Optional.of(change.operation())
                            : Optional.empty();
            case Operation.Remove(var fields) ->
                    fields.contains(field) || field.equals(EXPIRY) && fields.contains(STRING)
                            ? reset(field)
                            : Optional.empty();
            case Operation.Assign _ -> throw new AssertionError("see FieldAssignmentsTest");
            case Operation.Reset _, Operation.ResetWithLives _ -> reset(field);
            case Operation.Delete(var fields) ->
                    field.equals(STRING) || field.equals(EXPIRY)
                            ? fields.contains(field.key()) ? reset(field) : Optional.empty()
                            : Optional.empty();
            case Operation.Leave(var removal, _) -> asked(removal, field);
        };
    }

    private static Optional<Object> reset(Field<?, ?, ?> field) {
        return field.type().reset().map(reset -> reset);
    }

    /// For each change of the string's expiry, whether its client saw a string.
    private final Map<Dot, Boolean> heard = new HashMap<>(); // never iterated

    @Override
    public void begin() {
        heard.clear();
    }

    /// The expiry of a string is set by clients that have seen a string, and is visible if there is
    /// one.
    @Override
    public Map<Field<?, ?, ?>, Object> value(History<Operation> all) {
        var history =
                new History<>(all.stream().filter(event -> sawDeletions(event, all)).toList());
        var counting =
                new History<>(
                        history.stream()
                                .filter(event ->
                                        !isLife(event.operation())
                                                || heard.computeIfAbsent(
                                                        event.dot(),
                                                        _ -> sawString(event, history)))
                                .toList());
        var values = MEANING.value(counting);
        values.remove(EXPIRY);
        if (values.containsKey(STRING)) {
            var lives = MapMeaning.part(EXPIRY, counting, RecursiveResetMapTest::asked);
            ExpiryTest.due(lives, assignment(counting)).ifPresent(due -> values.put(EXPIRY, due));
        }
        return values;
    }

    /// The assignment of the visible string.
    private static Optional<History.Event<?>> assignment(History<Operation> history) {
        var string = MapMeaning.part(STRING, history, RecursiveResetMapTest::asked);
        return string.stream()
                .filter(event -> event.operation() instanceof StringValue.Operation.Assign)
                .filter(event ->
                        string.after(event)
                                .noneMatch(later ->
                                        later.operation() instanceof StringValue.Operation.Assign
                                                || later.operation()
                                                        instanceof StringValue.Operation.Reset))
                .<History.Event<?>>map(event -> event)
                .max(History.BY_TIME);
    }

    /// A deletion wins over updates of the string that have not seen it.
    private static boolean sawDeletions(
            History.Event<Operation> event, History<Operation> history) {
        return !(event.operation() instanceof Operation.Update(var change))
                || !change.field().equals(STRING) && !change.field().equals(EXPIRY)
                || history.stream()
                        .filter(other -> other.operation() instanceof Operation.Delete)
                        .allMatch(deletion -> event.saw(deletion));
    }

    private static boolean isLife(Operation operation) {
        return operation instanceof Operation.Update(var change)
                && change.field().equals(EXPIRY)
                && !(change.operation() instanceof Expiry.Operation.Reset);
    }

    private static boolean sawString(History.Event<Operation> event, History<Operation> history) {
        var before = new History<>(history.stream().filter(event::saw).toList());
        return STRINGS.exists(before);
    }

    @Override
    public boolean exists(History<Operation> history) {
        return !value(history).isEmpty();
    }

    @Override
    public boolean hasLevels() {
        return true;
    }

    @Override
    DataType<RecursiveResetMap, Operation, Effect> type() {
        return RecursiveResetMap.TYPE;
    }

    @Override
    public Operation operation(Random random) {
        return switch (random.nextInt(13)) {
            case 0 -> random.nextBoolean() ? new Operation.Reset() : new Operation.ResetWithLives();
            case 12 -> new Operation.Delete(List.of(STRING.key()));
            case 1, 2 -> new Operation.Remove(List.of(field(random)));
            case 3 -> new Operation.Remove(List.of(field(random), field(random)));
            default -> MEANING.operation(random);
        };
    }

    private static Field<?, ?, ?> field(Random random) {
        var fields = MEANING.fields();
        return fields.get(random.nextInt(fields.size())).field();
    }

    private static final Field<
                    ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            COUNTER = new Field<>(Bytes.of("n"), ResettableCounter.TYPE);

    private static final Field<EnableWinsFlag, EnableWinsFlag.Operation, EnableWinsFlag.Operation>
            FLAG = new Field<>(Bytes.EMPTY, EnableWinsFlag.TYPE);

    private static final Field<RecursiveResetMap, Operation, Effect> MAP =
            new Field<>(Bytes.of("m"), RecursiveResetMap.TYPE);

    @Override
    List<Effect> effects() {
        var seen = List.of(new OriginTotals.Seen(new ReplicaId("a", 1), 5L));
        var enable =
                new Effect.Update(new Field.Effect<>(FLAG, new EnableWinsFlag.Operation.Enable()));
        return List.of(
                new Effect.Update(
                        new Field.Effect<>(
                                COUNTER, new ResettableCounter.Effect.Increment(5, true))),
                new Effect.Update(new Field.Effect<>(MAP, enable)),
                new Effect.Remove(
                        List.of(
                                new Field.Effect<>(
                                        MAP,
                                        new Effect.Remove(
                                                List.of(
                                                        new Field.Effect<>(
                                                                FLAG,
                                                                new EnableWinsFlag.Operation
                                                                        .Reset())))),
                                new Field.Effect<>(
                                        COUNTER, new ResettableCounter.Effect.Reset(seen)))),
                enable);
    }

    @Override
    Map<String, Twist<RecursiveResetMap, Operation, Effect>> broken() {
        return Map.of(
                "removing a field silences what it has not seen",
                Twist.silencesTheUnseen(effect -> effect instanceof Effect.Remove),
                "an interactive increment keeps the frame of its view",
                new Twist<>() {
                    @Override
                    public Prepared<Effect> confirm(
                            RecursiveResetMap state, Effect effect, ReplicaId self) {
                        return Prepared.as(effect);
                    }
                },
                "what is removed is forgotten before it is stable",
                Twist.forgetsTooEarly(),
                "a merge brings back what was removed",
                Twist.mergesWithoutClocks(),
                "a merge takes news for removed",
                Twist.mergesAsIfItKnewAll());
    }

    private static final ReplicaId SELF = new ReplicaId("a", 1);

    @Test
    void typesWithoutResetAreRefused() {
        var add = new GrowOnlySet.Operation.Add(List.of(Bytes.of("x")));
        var change = new Field<>(Bytes.of("k"), GrowOnlySet.TYPE).change(add);
        assertThat(RecursiveResetMap.EMPTY.prepare(new Operation.Update(change), SELF))
                .isEqualTo(
                        Prepared.refused(
                                "a set_go cannot be reset, so a map_rr cannot remove it; a map_go"
                                        + " takes it"));
    }

    @Test
    void stringsAreFoundBesideFieldsOfOtherTypes() {
        var enable = new Field.Effect<>(FLAG, new EnableWinsFlag.Operation.Enable());
        var map = RecursiveResetMap.EMPTY.apply(new Effect.Update(enable), stamp(1));
        for (var i = 2; i <= 4; i++) {
            var field = new Field<>(Bytes.of("s" + i), StringValue.TYPE);
            var assign = new StringValue.Effect.Assign(Bytes.of(i), List.of());
            map = map.apply(new Effect.Update(new Field.Effect<>(field, assign)), stamp(i));
        }
        var reset = new StringValue.Effect.Reset(List.of());
        var gone = new Field<>(Bytes.of("s3"), StringValue.TYPE);
        map = map.apply(new Effect.Remove(List.of(new Field.Effect<>(gone, reset))), stamp(5));
        assertThat(map.size()).isEqualTo(3);
        assertThat(map.strings()).isEqualTo(2);
        var found = new TreeMap<Bytes, Bytes>();
        map.forEach(StringValue.TYPE, (name, string) -> found.put(name, string.value()));
        assertThat(found)
                .isEqualTo(
                        Map.of(
                                Bytes.of("s2"), Bytes.of(2),
                                Bytes.of("s4"), Bytes.of(4)));
    }

    @Test
    void anExpiryOfAMissingStringUndoesNoEarlierOne() {
        var persist = new Operation.Update(EXPIRY.change(new Expiry.Operation.Persist()));
        var assign = new StringValue.Effect.Assign(Bytes.of("v"), List.of());
        var there =
                RecursiveResetMap.EMPTY.apply(
                        new Effect.Update(new Field.Effect<>(STRING, assign)), stamp(1));
        assertThat(there.undoes(persist)).isPresent();
        assertThat(RecursiveResetMap.EMPTY.undoes(persist)).isEmpty();
    }

    @Test
    void aBoundedCounterIsRefused() {
        var increment = new BoundedCounter.Operation.Increment(1);
        var change = new Field<>(Bytes.of("k"), BoundedCounter.TYPE).change(increment);
        assertThat(RecursiveResetMap.EMPTY.prepare(new Operation.Update(change), SELF))
                .isEqualTo(Prepared.refused("a counter_b stands by itself, not in a map"));
        assertThat(GrowOnlyMap.EMPTY.prepare(change, SELF))
                .isEqualTo(Prepared.refused("a counter_b stands by itself, not in a map"));
    }

    @Test
    void nestedMapsHaveAMaximumDepth() {
        var enable =
                (Operation)
                        new Operation.Update(FLAG.change(new EnableWinsFlag.Operation.Enable()));
        for (var depth = 1; depth < Fields.DEEPEST; depth++) {
            enable = new Operation.Update(MAP.change(enable));
        }
        assertThat(RecursiveResetMap.EMPTY.prepare(enable, SELF))
                .isInstanceOf(Prepared.Effect.class);
        assertThat(RecursiveResetMap.EMPTY.prepare(new Operation.Update(MAP.change(enable)), SELF))
                .isEqualTo(Prepared.refused("objects lie at most 32 deep in maps, not 33"));
    }

    @Test
    void operationsInsideMapsAreParsed() {
        assertThat(parsed("update", "m", "map_rr", "update", "", "flag_ew", "enable"))
                .contains(
                        new Operation.Update(
                                MAP.change(
                                        new Operation.Update(
                                                FLAG.change(
                                                        new EnableWinsFlag.Operation.Enable())))));
        assertThat(parsed("remove", "n", "counter_pn", "m", "map_rr"))
                .contains(new Operation.Remove(List.of(COUNTER, MAP)));
        assertThat(parsed("update", "n", "bag", "add")).isEmpty();
        assertThat(parsed("update", "n", "counter_pn", "enable")).isEmpty();
        assertThat(parsed("update", "n")).isEmpty();
        assertThat(parsed("remove", "n")).isEmpty();
    }

    private static Optional<Operation> parsed(String name, String... words) {
        var bytes = List.of(words).stream().map(Bytes::of).toList();
        return RecursiveResetMap.TYPE.operations().stream()
                .filter(syntax -> syntax.name().equals(name))
                .map(syntax -> syntax.parse().apply(bytes))
                .flatMap(outcome ->
                        outcome instanceof Syntax.Parsed.Operation<Operation>(var operation)
                                ? Optional.of(operation).stream()
                                : Optional.<Operation>empty().stream())
                .findFirst();
    }

    /// Visits one of a thousand objects.
    @Test
    void stabilityVisitsOnlyAffectedFields() {
        var map = RecursiveResetMap.EMPTY;
        for (var i = 1; i <= 1_000; i++) {
            var field = new Field<>(Bytes.of("s" + i), RemoveWinsSet.TYPE);
            var remove = new RemoveWinsSet.Operation.Remove(List.of(Bytes.of("x")));
            map = map.apply(new Effect.Update(new Field.Effect<>(field, remove)), stamp(i));
        }
        assertThat(map.fields().objects().size()).isEqualTo(1_000);
        assertThat(map.size()).isZero();
        assertThat(map.awaitsStability()).isEqualTo(new Dot(SELF, 1));
        map = map.stabilize(VectorClock.upTo(new Dot(SELF, 1)));
        assertThat(map.awaitsStability()).isEqualTo(new Dot(SELF, 2));
        assertThat(map.stabilize(VectorClock.upTo(new Dot(SELF, 1_000))))
                .isEqualTo(RecursiveResetMap.EMPTY);
    }

    private static Stamp stamp(long counter) {
        var dot = new Dot(SELF, counter);
        return new Stamp(
                dot, dot, VectorClock.EMPTY.with(SELF, counter - 1), new HybridTime(counter));
    }
}
