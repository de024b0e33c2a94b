package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Quota;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.History.Event;
import io.minidote.crdt.StringValue.Effect;
import io.minidote.crdt.StringValue.Operation;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.MixedSum;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.Sums;
import io.minidote.crdt.draft.Draft;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StringValueTest extends CrdtContract<StringValue, Operation, Effect> {

    /// The newest assignment that no assignment or reset has seen; then every edit that none has
    /// seen, each after the increments it has seen; then the other increments. Integer increments
    /// apply to an integer or to an empty string, decimal ones to every number.
    @Override
    public Bytes value(History<Operation> history) {
        var newest = newest(history);
        var left = increments(history, newest);
        var shown = newest.map(event -> amendments(history, event).getLast().getValue());
        for (var edit : edits(history)) {
            var counted = left.stream().filter(event -> precedes(event, edit)).toList();
            left.removeAll(counted);
            var before = plus(shown, counted).orElse(Bytes.EMPTY);
            shown = Optional.of(edited(before, (Edit) edit.operation()));
        }
        return plus(shown, left).orElse(Bytes.EMPTY);
    }

    @Override
    public boolean exists(History<Operation> history) {
        var newest = newest(history);
        return newest.isPresent()
                || !increments(history, newest).isEmpty()
                || !edits(history).isEmpty();
    }

    private static Optional<Event<Operation>> newest(History<Operation> history) {
        return history.stream()
                .filter(event -> event.operation() instanceof Operation.Assign)
                .filter(event -> history.after(event).noneMatch(StringValueTest::replaces))
                .max(History.BY_TIME);
    }

    private static boolean replaces(Event<Operation> event) {
        return event.operation() instanceof Operation.Assign
                || event.operation() instanceof Operation.Reset;
    }

    /// An increment counts if neither the newest assignment nor any reset has seen it, and if no
    /// assignment follows it in its own transaction, because a transaction is atomic. From format
    /// level 8 on, every assignment that has seen it undoes it.
    private static List<Event<Operation>> increments(
            History<Operation> history, Optional<Event<Operation>> newest) {
        return history.stream()
                .filter(event -> increments(event.operation()))
                .filter(event -> newest.isEmpty() || !newest.get().saw(event))
                .filter(event ->
                        history.after(event)
                                .noneMatch(later ->
                                        later.operation() instanceof Operation.Reset
                                                || later.operation() instanceof Operation.Assign
                                                        && (later.follows(event)
                                                                || Capability.UNDOING_ASSIGNMENTS
                                                                        .isIn(later.level()))))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /// An edit follows the increments it has seen, and all earlier ones of its own replica.
    private static boolean precedes(Event<Operation> increment, Event<Operation> edit) {
        return edit.saw(increment)
                || increment.dot().replica().equals(edit.dot().replica())
                        && increment.dot().counter() < edit.dot().counter();
    }

    private static final Bytes ZERO = Bytes.of(0);

    private static boolean increments(Operation operation) {
        return operation instanceof Operation.Increment
                || operation instanceof Operation.IncrementDecimal;
    }

    private static Optional<Bytes> plus(Optional<Bytes> shown, List<Event<Operation>> increments) {
        var integer = shown.map(bytes -> bytes.integer().isPresent()).orElse(true);
        var decimals = false;
        var sum = BigDecimal.ZERO;
        for (var event : increments) {
            switch (event.operation()) {
                case Operation.Increment(var n) ->
                        sum = sum.add(integer ? BigDecimal.valueOf(n) : BigDecimal.ZERO);
                case Operation.IncrementDecimal(var n) -> {
                    decimals = true;
                    sum = sum.add(new BigDecimal(n.toString()));
                }
                default -> throw new AssertionError(event);
            }
        }
        var hidden = increments.isEmpty() || !integer && !decimals;
        if (hidden || !Double.isFinite(shown.orElse(ZERO).number().orElse(Double.NaN))) {
            return shown;
        }
        var all = new BigDecimal(shown.orElse(ZERO).text()).add(sum);
        return Optional.of(
                Bytes.of(all.signum() == 0 ? "0" : all.stripTrailingZeros().toPlainString()));
    }

    /// An assignment with its value, then the edits that are a part of it, each with the value
    /// after it: those that directly follow it in its transaction, while the value is short and not
    /// empty.
    private static List<Map.Entry<Event<Operation>, Bytes>> amendments(
            History<Operation> history, Event<Operation> assignment) {
        var value = ((Operation.Assign) assignment.operation()).bytes();
        var parts = new ArrayList<>(List.of(Map.entry(assignment, value)));
        if (value.length() == 0 || !Capability.TIMED_EDITS.isIn(assignment.level())) {
            return parts;
        }
        for (var next : history.after(assignment).filter(it -> it.follows(assignment)).toList()) {
            if (!(next.operation() instanceof Edit edit)) {
                break;
            } else if (!edit.isEmpty()) {
                value = edited(value, edit);
                if (value.length() > StringValue.LONGEST_AMENDED) {
                    break;
                }
                parts.add(Map.entry(next, value));
            }
        }
        return parts;
    }

    /// The other edits that change something and that no assignment or reset has seen, in the order
    /// of their ranks and dots.
    private static List<Event<Operation>> edits(History<Operation> history) {
        var amending = new BitSet();
        history.stream()
                .filter(event -> event.operation() instanceof Operation.Assign)
                .flatMap(event -> amendments(history, event).stream())
                .forEach(part -> amending.set(part.getKey().number()));
        var ranks = new HashMap<Integer, Long>();
        var order =
                Comparator.<Event<Operation>, Long>comparing(event -> ranks.get(event.number()))
                        .thenComparing(Event::dot);
        var edits = new ArrayList<Event<Operation>>();
        for (var event : history.events()) {
            if (event.operation() instanceof Edit edit
                    && !edit.isEmpty()
                    && !amending.get(event.number())) {
                var there =
                        unreplaced(
                                edits.stream().filter(event::saw),
                                history.stream().filter(event::saw));
                var last = there.stream().max(order);
                var rank = rank(event, last, last.map(it -> ranks.get(it.number())).orElse(0L));
                ranks.put(event.number(), rank);
                if (Capability.TIMED_EDITS.isIn(event.level())) {
                    there.stream()
                            .filter(event::follows)
                            .forEach(it -> ranks.put(it.number(), rank));
                }
                edits.add(event);
            }
        }
        return unreplaced(edits.stream(), history.stream()).stream().sorted(order).toList();
    }

    private static List<Event<Operation>> unreplaced(
            Stream<Event<Operation>> edits, Stream<Event<Operation>> by) {
        var replaced = new BitSet();
        by.filter(StringValueTest::replaces).forEach(replacing -> replaced.or(replacing.seen()));
        return edits.filter(edit -> !replaced.get(edit.number())).toList();
    }

    /// An edit comes after the last one that it has seen. From format level 8 on, an append stays
    /// with that one if it is of its own replica, and every other edit goes by its time.
    private static long rank(Event<Operation> edit, Optional<Event<Operation>> last, long before) {
        if (!Capability.TIMED_EDITS.isIn(edit.level())) {
            return before + 1;
        }
        var time = EditRanks.of(edit.time());
        if (before < EditRanks.TIMED
                || !last.orElseThrow().dot().replica().equals(edit.dot().replica())) {
            return Math.max(before + 1, time);
        }
        return edit.operation() instanceof Edit.Append ? before : Math.max(before, time);
    }

    private static Bytes edited(Bytes before, Edit edit) {
        return switch (edit) {
            case Edit.Append(var more) -> {
                var bytes = Arrays.copyOf(before.toArray(), before.length() + more.length());
                more.copyTo(bytes, before.length());
                yield Bytes.owning(bytes);
            }
            case Edit.SetRange(var offset, var range) -> {
                var end = (int) offset + range.length();
                var bytes = Arrays.copyOf(before.toArray(), Math.max(before.length(), end));
                range.copyTo(bytes, (int) offset);
                yield Bytes.owning(bytes);
            }
            case Edit.SetBit(var offset, var on) -> {
                var at = (int) offset / 8;
                var bytes = Arrays.copyOf(before.toArray(), Math.max(before.length(), at + 1));
                var bit = 0x80 >> offset % 8;
                bytes[at] = (byte) (on ? bytes[at] | bit : bytes[at] & ~bit);
                yield Bytes.owning(bytes);
            }
            case Edit.SetField(var field, var n) ->
                    withField(before, field, _ -> BigInteger.valueOf(n));
            case Edit.IncrementField(var field, var n, var overflow) ->
                    withField(
                            before,
                            field,
                            there -> sum(field, there, BigInteger.valueOf(n), overflow));
        };
    }

    /// The string as one long number, which contains the field.
    private static Bytes withField(Bytes before, BitField field, UnaryOperator<BigInteger> change) {
        var end = (int) field.offset() + field.width();
        var bytes = Arrays.copyOf(before.toArray(), Math.max(before.length(), (end + 7) / 8));
        var behind = bytes.length * 8 - end;
        var all = new BigInteger(1, bytes);
        var size = BigInteger.TWO.pow(field.width());
        var bits = all.shiftRight(behind).mod(size);
        var negative = field.signed() && bits.testBit(field.width() - 1);
        var after = change.apply(negative ? bits.subtract(size) : bits).mod(size);
        var changed = all.add(after.subtract(bits).shiftLeft(behind)).toByteArray();
        for (var i = 1; i <= bytes.length; i++) {
            bytes[bytes.length - i] = i > changed.length ? 0 : changed[changed.length - i];
        }
        return Bytes.owning(bytes);
    }

    private static BigInteger sum(
            BitField field, BigInteger there, BigInteger n, BitField.Overflow overflow) {
        var sum = there.add(n);
        var size = BigInteger.TWO.pow(field.width());
        var least = field.signed() ? size.shiftRight(1).negate() : BigInteger.ZERO;
        var most = least.add(size).subtract(BigInteger.ONE);
        if (sum.compareTo(least) >= 0 && sum.compareTo(most) <= 0) {
            return sum;
        }
        return switch (overflow) {
            case WRAP -> sum;
            case SATURATE -> sum.compareTo(least) < 0 ? least : most;
            case FAIL -> there;
        };
    }

    @Override
    public boolean hasLevels() {
        return true;
    }

    @Override
    DataType<StringValue, Operation, Effect> type() {
        return StringValue.TYPE;
    }

    @Override
    public Operation operation(Random random) {
        return switch (random.nextInt(30)) {
            case 0, 1 -> new Operation.Assign(Bytes.of(random.nextInt(100)));
            case 2 -> new Operation.Assign(Samples.element(random));
            case 3 -> new Operation.Assign(random.nextBoolean() ? Bytes.EMPTY : LONG);
            case 4, 5, 6 -> new Operation.Reset();
            case 7, 8, 9, 10 -> new Operation.Increment(Samples.integer(random));
            case 11, 28, 29 -> new Operation.IncrementDecimal(decimal(random));
            case 12, 13, 14 -> new Edit.Append(Samples.element(random));
            case 15, 16 -> new Edit.Append(Bytes.of(random.nextInt(10)));
            case 17 -> new Edit.Append(random.nextBoolean() ? Bytes.EMPTY : LONG);
            case 18, 19 -> new Edit.SetRange(random.nextInt(4), Bytes.of(random.nextInt(30)));
            case 20 -> new Edit.SetRange(random.nextInt(3), Bytes.of("text"));
            case 21 -> new Edit.SetRange(random.nextInt(5), Bytes.EMPTY);
            case 22, 23 -> new Edit.SetField(field(random), random.nextInt(2));
            case 24, 25 ->
                    new Edit.IncrementField(
                            field(random),
                            random.nextInt(7) == 0 ? random.nextLong() : random.nextInt(9) - 4,
                            BitField.Overflow.values()[random.nextInt(3)]);
            default -> new Edit.SetBit(random.nextInt(40), random.nextBoolean());
        };
    }

    /// Tenths that doubles can't represent, and integers.
    private static Decimal decimal(Random random) {
        return Decimal.of(BigDecimal.valueOf(random.nextInt(41) - 20, 1)).orElseThrow();
    }

    private static BitField field(Random random) {
        var signed = random.nextBoolean();
        var widths = List.of(2, 3, 8, 13, 63, signed ? 64 : 1);
        return new BitField(signed, widths.get(random.nextInt(widths.size())), random.nextInt(20));
    }

    /// Several edits are folded into a string of this length at a time.
    static final Bytes LONG = Bytes.of("long ".repeat(1_000));

    @Override
    List<Effect> effects() {
        var seen = List.of(new OriginTotals.Seen(new ReplicaId("a", 1), 5L));
        var counted = List.of(new OriginTotals.Base(new ReplicaId("a", 1), 1, 5L));
        return List.of(
                new Effect.Increment(5, true),
                new Effect.Assign(Bytes.of("text"), List.of()),
                new Effect.Increment(-300, false),
                new Effect.Assign(Bytes.of("12"), seen),
                new Effect.Reset(List.of()),
                new Effect.Edited(new Edit.Append(Bytes.of("more")), 1, List.of()),
                new Effect.Edited(new Edit.SetRange(300, Bytes.of("there")), 2, counted),
                new Effect.Edited(new Edit.SetBit(7, true), 200, List.of()),
                new Effect.Edited(new Edit.SetField(new BitField(true, 5, 300), -16), 3, List.of()),
                new Effect.Edited(
                        new Edit.IncrementField(
                                new BitField(false, 63, 2), 1000, BitField.Overflow.SATURATE),
                        4,
                        List.of()));
    }

    @Override
    List<Effect> laterEffects() {
        var a = new ReplicaId("a", 1);
        var sum = Sums.plus(-7L, MixedSum.of(decimal("0.25").exact()));
        return List.of(
                new Effect.IncrementDecimal(decimal("-0.125"), true),
                new Effect.IncrementDecimal(decimal("1e20"), true),
                new Effect.Assign(Bytes.of("1.5"), List.of(new OriginTotals.Seen(a, sum))),
                new Effect.Edited(
                        new Edit.Append(Bytes.of("0")),
                        201,
                        List.of(new OriginTotals.Base(a, 8, sum))),
                new Effect.Reset(List.of(new OriginTotals.Seen(a, sum))),
                new Effect.IncrementDecimal(decimal("0.00000000000000001"), false));
    }

    static Decimal decimal(String text) {
        return Decimal.read(Bytes.of(text)).orElseThrow();
    }

    @Override
    Map<String, Twist<StringValue, Operation, Effect>> broken() {
        var broken = new HashMap<String, Twist<StringValue, Operation, Effect>>();
        broken.put(
                "an increment returns although its replica has replaced the value",
                Twist.keepsEarlierRules(effect -> effect instanceof Effect.Assign));
        broken.put(
                "edits are ordered by their number, and interleaved",
                Twist.keepsEarlierRules(effect -> effect instanceof Effect.Edited));
        broken.put(
                "an edit forgets which increments it has seen",
                editing((edit, rank, _) -> new Effect.Edited(edit, rank, List.of())));
        broken.put(
                "edits are ordered by dots alone",
                editing((edit, _, seen) -> new Effect.Edited(edit, 1, seen)));
        broken.put(
                "an assignment lets edits stand that it has seen",
                new Twist<>() {
                    @Override
                    public StringValue apply(StringValue state, Effect effect, Stamp stamp) {
                        var after = state.apply(effect, stamp);
                        return effect instanceof Effect.Assign
                                ? new StringValue(after.adjusted(), state.edits())
                                : after;
                    }
                });
        broken.put(
                "edits are folded into what may still lose",
                new Twist<>() {
                    @Override
                    public StringValue stabilize(StringValue state, VectorClock stable) {
                        var settled =
                                new StringValue(
                                        state.adjusted(),
                                        state.edits()
                                                .settle(
                                                        Trial.EVERYTHING,
                                                        Adjusted.nothing(),
                                                        Quota.unlimited()));
                        return settled.stabilize(stable);
                    }
                });
        broken.put(
                "a merge takes the shorter fold",
                new Twist<>() {
                    @Override
                    public StringValue merge(
                            StringValue state,
                            VectorClock mine,
                            StringValue other,
                            VectorClock theirs) {
                        return state.edits().folded().reaches(other.edits().folded())
                                ? other.merge(theirs, unfolded(state), mine)
                                : state.merge(mine, unfolded(other), theirs);
                    }

                    private StringValue unfolded(StringValue state) {
                        return new StringValue(state.adjusted(), state.edits().unsettled());
                    }
                });
        broken.put(
                "an assignment forgets which increments it has seen",
                new Twist<>() {
                    @Override
                    public StringValue apply(StringValue state, Effect effect, Stamp stamp) {
                        return state.apply(
                                effect instanceof Effect.Assign(var bytes, _, _)
                                        ? new Effect.Assign(bytes, List.of())
                                        : effect,
                                stamp);
                    }
                });
        broken.put(
                "an interactive increment keeps the frame of its view",
                new Twist<>() {
                    @Override
                    public Prepared<Effect> confirm(
                            StringValue state, Effect effect, ReplicaId self) {
                        return Prepared.as(effect);
                    }
                });
        broken.put(
                "an assignment silences assignments it has not seen",
                Twist.silencesTheUnseen(effect -> effect instanceof Effect.Assign));
        broken.put(
                "losers and totals are forgotten before they are stable", Twist.forgetsTooEarly());
        broken.put("a merge brings back what was replaced", Twist.mergesWithoutClocks());
        return broken;
    }

    private interface Rewriting {
        Effect.Edited rewrite(Edit edit, long rank, List<OriginTotals.Base> seen);
    }

    private static Twist<StringValue, Operation, Effect> editing(Rewriting rewriting) {
        return new Twist<>() {
            @Override
            public StringValue apply(StringValue state, Effect effect, Stamp stamp) {
                return state.apply(
                        effect instanceof Effect.Edited it && !it.isTimed()
                                ? rewriting.rewrite(it.edit(), it.rank(), it.seen())
                                : effect,
                        stamp);
            }
        };
    }

    private static final ReplicaId SELF = new ReplicaId("a", 1);

    static Draft<StringValue, Operation, Effect> draft() {
        return new Draft<>(
                StringValue.EMPTY,
                StringValue.EMPTY,
                SELF,
                offset ->
                        new Stamp(
                                new Dot(SELF, offset + 1),
                                new Dot(SELF, 1),
                                VectorClock.EMPTY,
                                HybridTime.ZERO));
    }

    @Test
    void onlyIntegersAreIncremented() {
        var draft = draft();
        draft.update(new Operation.Assign(Bytes.of("ten")), 0);
        assertThat(draft.update(new Operation.Increment(1), 1))
                .isEqualTo(Prepared.refused("value is not an integer or out of range"));
        assertThat(draft.view().value()).isEqualTo(Bytes.of("ten"));
    }

    @Test
    void theLengthMatchesTheValue() {
        for (var seed = 0; seed < 200; seed++) {
            var random = new Random(seed);
            var draft = draft();
            for (var i = 0; i < 10; i++) {
                draft.update(
                        switch (random.nextInt(6)) {
                            case 0 -> new Operation.Assign(Bytes.of(random.nextInt(1000)));
                            case 1 -> new Operation.Increment(random.nextInt(-500, 500));
                            case 2, 3 -> new Edit.Append(Bytes.of(random.nextInt(100)));
                            case 4 -> new Edit.SetRange(random.nextInt(8), Bytes.of("x"));
                            default -> new Edit.SetBit(random.nextInt(64), true);
                        },
                        i);
                assertThat(draft.view().length()).isEqualTo(draft.view().value().length());
            }
        }
    }

    @Test
    void theGreatestIntegerIsNotIncremented() {
        var draft = draft();
        draft.update(new Operation.Assign(Bytes.of(Long.MAX_VALUE)), 0);
        assertThat(draft.update(new Operation.Increment(1), 1))
                .isEqualTo(Prepared.refused("increment or decrement would overflow"));
    }

    @Test
    void oppositeIncrementsLeaveAnExistingZero() {
        var draft = draft();
        draft.update(new Operation.Increment(5), 0);
        draft.update(new Operation.Increment(-5), 1);
        assertThat(draft.view().value()).isEqualTo(Bytes.of("0"));
        assertThat(draft.view().exists()).isTrue();
    }

    @Test
    void anAssignmentReplacesTheIncrementsOfItsOwnTransaction() {
        var draft = draft();
        draft.update(new Operation.Increment(5), 0);
        draft.update(new Operation.Assign(Bytes.of("1")), 1);
        draft.update(new Operation.Increment(1), 2);
        assertThat(draft.effects())
                .containsExactly(
                        new Draft.Placed<>(1, new Effect.Assign(Bytes.of("1"), List.of())),
                        new Draft.Placed<>(2, new Effect.Increment(1, true)));
        assertThat(draft.state().value()).isEqualTo(Bytes.of("2"));
    }
}
