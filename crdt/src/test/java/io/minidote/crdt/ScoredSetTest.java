package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.History.Event;
import io.minidote.crdt.ScoredSet.Added;
import io.minidote.crdt.ScoredSet.AddedIf;
import io.minidote.crdt.ScoredSet.Condition;
import io.minidote.crdt.ScoredSet.Effect;
import io.minidote.crdt.ScoredSet.Operation;
import io.minidote.crdt.ScoredSet.Score;
import io.minidote.crdt.ScoredSet.Scored;
import io.minidote.crdt.ScoredSet.Seen;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.Sums;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ScoredSetTest extends CrdtContract<ScoredSet, Operation, Effect> {

    /// Whether the condition of an add held for a member, by the number of the add in the history.
    private final Map<Integer, Map<Bytes, Boolean>> held = new HashMap<>();

    @Override
    public void begin() {
        held.clear();
    }

    /// A member is in the set if some add or increase of it counts. Each add gives it the add's
    /// score plus all increases that the add has not seen. Of several adds, the result is that of
    /// one server which receives them in the order of time, but first those for absent members, the
    /// latest of these first.
    @Override
    public Map<Bytes, Double> value(History<Operation> history) {
        var scores = new TreeMap<Bytes, Double>();
        history.stream()
                .flatMap(event -> raised(event.operation()))
                .distinct()
                .forEach(member ->
                        score(history, member)
                                .ifPresent(score -> scores.put(member, score.doubleValue())));
        return scores;
    }

    private Optional<Number> score(History<Operation> history, Bytes member) {
        var increases = increases(history, member);
        var shown =
                increases.isEmpty()
                        ? Optional.<Number>empty()
                        : Optional.<Number>of(plus(0, increases));
        var first = true;
        for (var add : adds(history, member)) {
            var unseen = increases.stream().filter(event -> !precedes(event, add)).toList();
            var next = plus(scores(add.operation()).get(member).number(), unseen);
            var condition = condition(add.operation());
            if (first
                    || condition.isEmpty()
                    || condition.get() == Condition.IF_ABSENT
                    || (condition.get() == Condition.IF_GREATER
                            ? compare(next, shown.orElseThrow()) > 0
                            : compare(next, shown.orElseThrow()) < 0)) {
                shown = Optional.of(next);
            }
            first = false;
        }
        return shown;
    }

    private static Number plus(double base, List<Event<Operation>> increases) {
        if (Double.isInfinite(base)) {
            return base;
        }
        return increases.stream()
                .map(event -> new BigDecimal(((Operation.Increase) event.operation()).by()))
                .reduce(new BigDecimal(base), BigDecimal::add);
    }

    private static int compare(Number one, Number other) {
        return one instanceof BigDecimal a && other instanceof BigDecimal b
                ? a.compareTo(b)
                : Double.compare(one.doubleValue(), other.doubleValue());
    }

    /// An add counts if no later add or remove of its member and no reset has seen it.
    private List<Event<Operation>> adds(History<Operation> history, Bytes member) {
        var absent = new ArrayList<Event<Operation>>();
        var others = new ArrayList<Event<Operation>>();
        history.stream()
                .filter(event -> adds(history, event, member))
                .filter(event ->
                        history.after(event)
                                .noneMatch(later ->
                                        adds(history, later, member)
                                                || removes(later.operation(), member)))
                .sorted(History.BY_TIME)
                .forEach(event ->
                        (condition(event.operation()).equals(Optional.of(Condition.IF_ABSENT))
                                        ? absent
                                        : others)
                                .add(event));
        var inOrder = new ArrayList<>(absent.reversed());
        inOrder.addAll(others);
        return inOrder;
    }

    /// An increase counts if no remove of its member and no reset has seen it, and if no
    /// unconditional add follows it in its own transaction, because a transaction is atomic.
    private List<Event<Operation>> increases(History<Operation> history, Bytes member) {
        return history.stream()
                .filter(event ->
                        event.operation() instanceof Operation.Increase(var of, _)
                                && of.equals(member))
                .filter(event ->
                        history.after(event)
                                .noneMatch(later ->
                                        removes(later.operation(), member)
                                                || later.operation()
                                                                instanceof Operation.Add(var scores)
                                                        && scores.containsKey(member)
                                                        && later.follows(event)))
                .filter(event ->
                        history.stream().noneMatch(add -> undoes(history, add, event, member)))
                .toList();
    }

    /// From format level 8 on, an add undoes the increases that precede it. Of those that it has
    /// not seen, it undoes none if its transaction takes an earlier increase back.
    private boolean undoes(
            History<Operation> history,
            Event<Operation> add,
            Event<Operation> increase,
            Bytes member) {
        if (!Capability.UNDOING_ASSIGNMENTS.isIn(add.level())
                || !precedes(increase, add)
                || !adds(history, add, member)) {
            return false;
        }
        var isAfterIncrease =
                history.stream()
                        .filter(add::follows)
                        .anyMatch(it ->
                                it.operation() instanceof Operation.Increase(var of, _)
                                        && of.equals(member)
                                        && history.after(it)
                                                .noneMatch(next ->
                                                        add.follows(next)
                                                                && takesBack(next, member)));
        return add.saw(increase)
                || !isAfterIncrease
                || history.after(add).noneMatch(it -> it.follows(add) && takesBack(it, member));
    }

    private static boolean takesBack(Event<Operation> event, Bytes member) {
        return removes(event.operation(), member)
                || event.operation() instanceof Operation.Add(var scores)
                        && scores.containsKey(member);
    }

    /// A conditional add follows the increases that it has seen, and all earlier ones of its own
    /// replica.
    private static boolean precedes(Event<Operation> increase, Event<Operation> add) {
        return add.saw(increase)
                || condition(add.operation()).isPresent()
                        && increase.dot().replica().equals(add.dot().replica())
                        && increase.dot().counter() < add.dot().counter();
    }

    private static Stream<Bytes> raised(Operation operation) {
        return switch (operation) {
            case Operation.Add _, Operation.AddIf _ -> scores(operation).keySet().stream();
            case Operation.Increase(var member, _) -> Stream.of(member);
            case Operation.Remove _, Operation.Reset _, Operation.Retain _ -> Stream.empty();
        };
    }

    private static Map<Bytes, Score> scores(Operation operation) {
        return switch (operation) {
            case Operation.Add(var scores) -> scores;
            case Operation.AddIf(_, var scores) -> scores;
            default -> Map.of();
        };
    }

    private static Optional<Condition> condition(Operation operation) {
        return operation instanceof Operation.AddIf(var condition, _)
                ? Optional.of(condition)
                : Optional.empty();
    }

    /// Whether an add sets the score of a member. For a conditional add, the scores that it had
    /// seen decide.
    private boolean adds(History<Operation> history, Event<Operation> event, Bytes member) {
        var score = scores(event.operation()).get(member);
        if (score == null || condition(event.operation()).isEmpty()) {
            return score != null;
        }
        var known = held.computeIfAbsent(event.number(), _ -> new HashMap<>());
        if (!known.containsKey(member)) {
            var seen = new History<>(history.stream().filter(event::saw).toList());
            var before = score(seen, member).map(Number::doubleValue);
            known.put(
                    member,
                    before.isEmpty()
                            || switch (condition(event.operation()).get()) {
                                case IF_GREATER -> score.number() > before.get();
                                case IF_LESS -> score.number() < before.get();
                                case IF_ABSENT -> false;
                            });
        }
        return known.get(member);
    }

    private static boolean removes(Operation operation, Bytes member) {
        return operation instanceof Operation.Reset
                || operation instanceof Operation.Remove(var members) && members.contains(member)
                || operation instanceof Operation.Retain(var kept) && !kept.contains(member);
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
    DataType<ScoredSet, Operation, Effect> type() {
        return ScoredSet.TYPE;
    }

    @Override
    public Operation operation(Random random) {
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> new Operation.Add(scores(random));
            case 12, 13, 14, 15 ->
                    new Operation.AddIf(Condition.values()[random.nextInt(3)], scores(random));
            case 3, 4, 5, 6, 7 -> {
                var by = score(random);
                yield new Operation.Increase(
                        Samples.element(random), Double.isFinite(by) ? by : 0.3);
            }
            case 8, 9 -> new Operation.Remove(Samples.elements(random));
            case 10 -> new Operation.Retain(Samples.elements(random));
            default -> new Operation.Reset();
        };
    }

    private static Map<Bytes, Score> scores(Random random) {
        var scores = new TreeMap<Bytes, Score>();
        Samples.elements(random).forEach(member -> scores.put(member, new Score(score(random))));
        return scores;
    }

    /// Scores whose sum as doubles depends on the order.
    private static double score(Random random) {
        return switch (random.nextInt(9)) {
            case 0 -> 1e300 * (random.nextInt(3) - 1);
            case 1 -> 1e-300;
            case 2 -> Double.NEGATIVE_INFINITY;
            case 3, 4, 5 -> random.nextInt(9) / 10.0 - 0.3;
            default -> random.nextInt(9) - 3;
        };
    }

    @Override
    List<Effect> effects() {
        var seen = List.of(new OriginTotals.Seen(new ReplicaId("a", 1), Sums.of(0.1)));
        var x = Bytes.of("x");
        var y = Bytes.of("y");
        return List.of(
                new Effect.Increase(x, 0.1, true),
                new Effect.Add(
                        List.of(
                                new Added(x, new Score(2), seen),
                                new Added(y, new Score(-0.5), List.of()))),
                new Effect.Increase(Bytes.EMPTY, 1e30, true),
                new Effect.Remove(List.of(new Seen(x, seen), new Seen(y, List.of()))),
                new Effect.Add(
                        List.of(new Added(y, new Score(Double.POSITIVE_INFINITY), List.of()))),
                new Effect.Reset(List.of(new Seen(x, seen))),
                new Effect.Increase(y, -3, true));
    }

    @Override
    List<Effect> laterEffects() {
        var x = Bytes.of("x");
        var y = Bytes.of("y");
        return List.of(
                new Effect.AddIf(
                        Condition.IF_GREATER,
                        List.of(
                                new AddedIf(
                                        x,
                                        new Score(900),
                                        List.of(
                                                new OriginTotals.Base(
                                                        new ReplicaId("a", 1), 1, Sums.of(0.1)))),
                                new AddedIf(y, new Score(7.5), List.of()))),
                new Effect.AddIf(
                        Condition.IF_ABSENT, List.of(new AddedIf(x, new Score(1), List.of()))),
                new Effect.AddIf(
                        Condition.IF_LESS,
                        List.of(new AddedIf(y, new Score(Double.NEGATIVE_INFINITY), List.of()))));
    }

    @Override
    Map<String, Twist<ScoredSet, Operation, Effect>> broken() {
        return Map.of(
                "an increase returns although its replica has replaced the score",
                Twist.keepsEarlierRules(effect -> effect instanceof Effect.Add),
                "the same after a conditional add",
                Twist.keepsEarlierRules(effect -> effect instanceof Effect.AddIf),
                "a remove silences adds it has not seen",
                Twist.silencesTheUnseen(effect -> effect instanceof Effect.Remove),
                "an add silences adds it has not seen",
                Twist.silencesTheUnseen(effect -> effect instanceof Effect.Add),
                "a reset forgets which increases it has seen",
                new Twist<>() {
                    @Override
                    public ScoredSet apply(ScoredSet state, Effect effect, Stamp stamp) {
                        return state.apply(
                                effect instanceof Effect.Reset
                                        ? new Effect.Reset(List.of())
                                        : effect,
                                stamp);
                    }
                },
                "an interactive increase keeps the frame of its view",
                new Twist<>() {
                    @Override
                    public Prepared<Effect> confirm(
                            ScoredSet state, Effect effect, ReplicaId self) {
                        return Prepared.as(effect);
                    }
                },
                "of conditional scores only the newest is kept",
                new Twist<>() {
                    @Override
                    public ScoredSet stabilize(ScoredSet state, VectorClock stable) {
                        var left = new ScoreEditor(state);
                        state.members()
                                .forEach((member, _) ->
                                        left.change(member, one -> one.stabilize(stable)));
                        return left.build();
                    }
                },
                "losers and totals are forgotten before they are stable",
                Twist.forgetsTooEarly(),
                "a merge brings back what was removed",
                Twist.mergesWithoutClocks(),
                "a merge takes news for removed",
                Twist.mergesAsIfItKnewAll());
    }

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 1);

    private static ScoredSet set(double... scores) {
        var set = ScoredSet.EMPTY;
        for (var i = 0; i < scores.length; i++) {
            var added = new Added(Bytes.of("m" + i), new Score(scores[i]), List.of());
            set = set.apply(new Effect.Add(List.of(added)), stamp(i + 1));
        }
        return set;
    }

    private static Stamp stamp(long counter) {
        var dot = new Dot(A, counter);
        return new Stamp(dot, dot, VectorClock.EMPTY.with(A, counter - 1), new HybridTime(counter));
    }

    @Test
    void membersAreOrderedByScoreThenByBytes() {
        var set = set(3, -1, 2.5, -1, 0);
        assertThat(set.value().keySet())
                .extracting(Bytes::text)
                .containsExactly("m1", "m3", "m4", "m2", "m0");
        assertThat(set.rank(Bytes.of("m2"))).hasValue(3);
        assertThat(set.rank(Bytes.of("nobody"))).isEmpty();
        assertThat(set.ranking().at(0)).isEqualTo(new Scored(-1, Bytes.of("m1")));
        assertThat(set.ranking().count(scored -> scored.score() < 2)).isEqualTo(3);
        assertThat(set.find(Bytes.of("m4"))).hasValue(new Scored(0, Bytes.of("m4")));
    }

    /// The score that two replicas with the same set show after each has received the other's
    /// update.
    private static double shown(double before, Operation atA, Operation laterAtB) {
        var start = set(before);
        var a = start.apply(effect(start, atA, A), concurrent(A, 10));
        var b = start.apply(effect(start, laterAtB, B), concurrent(B, 20));
        var clock = VectorClock.EMPTY.with(A, 1);
        var merged = a.merge(clock.with(A, 2), b, clock.with(B, 1));
        assertThat(merged).isEqualTo(b.merge(clock.with(B, 1), a, clock.with(A, 2)));
        return merged.find(Bytes.of("m0")).orElseThrow().score();
    }

    private static Effect effect(ScoredSet set, Operation operation, ReplicaId self) {
        return set.prepare(operation, self) instanceof Prepared.Effect<Effect>(var effect)
                ? effect
                : fail(operation + " has no effect");
    }

    private static Stamp concurrent(ReplicaId self, long time) {
        var dot = new Dot(self, self.equals(A) ? 2 : 1);
        return new Stamp(dot, dot, VectorClock.EMPTY.with(A, 1), new HybridTime(time));
    }

    private static Operation give(double score) {
        return new Operation.Add(Map.of(Bytes.of("m0"), new Score(score)));
    }

    private static Operation give(Condition condition, double score) {
        return new Operation.AddIf(condition, Map.of(Bytes.of("m0"), new Score(score)));
    }

    private static Operation increase(double by) {
        return new Operation.Increase(Bytes.of("m0"), by);
    }

    @Test
    void aConditionAlsoHoldsAgainstConcurrentScores() {
        var more = Condition.IF_GREATER;
        var less = Condition.IF_LESS;
        assertThat(shown(100, give(more, 900), give(more, 300))).isEqualTo(900);
        assertThat(shown(100, give(less, 30), give(less, 90))).isEqualTo(30);
        assertThat(shown(100, give(50), give(more, 300))).isEqualTo(300);
        assertThat(shown(100, give(more, 300), give(50))).isEqualTo(50);
        assertThat(shown(100, give(more, 300), increase(5))).isEqualTo(305);
        assertThat(shown(100, increase(500), give(more, 300))).isEqualTo(800);
    }

    /// 15 comes last, and replaces 10 because it is greater. Without the 10 it would be compared
    /// with 20, and lose.
    @Test
    void aHiddenScoreIsKeptWhileItDecidesBetweenOthers() {
        var c = new ReplicaId("c", 1);
        var set =
                set(5).apply(effect(set(5), give(Condition.IF_GREATER, 10), A), concurrent(A, 10));
        set = set.apply(effect(set(50), give(Condition.IF_LESS, 20), B), concurrent(B, 20));
        var last = new Dot(c, 1);
        set =
                set.apply(
                        effect(set(5), give(Condition.IF_GREATER, 15), c),
                        new Stamp(last, last, VectorClock.EMPTY.with(A, 1), new HybridTime(30)));
        assertThat(set.value()).containsValue(15.0);
        assertThat(set.stabilize(VectorClock.EMPTY.with(A, 2))).isEqualTo(set);
    }

    @Test
    void aMemberMovesWhenItsScoreIsIncreased() {
        var set = set(1, 2).apply(new Effect.Increase(Bytes.of("m0"), 1.5, true), stamp(3));
        assertThat(set.rank(Bytes.of("m0"))).hasValue(1);
        assertThat(set.size()).isEqualTo(2);
    }

    @Test
    void infiniteIncreasesAreRefused() {
        var increase = new Operation.Increase(Bytes.of("m"), Double.POSITIVE_INFINITY);
        assertThat(ScoredSet.EMPTY.prepare(increase, A))
                .isEqualTo(
                        Prepared.refused("a score is increased by a finite number, not Infinity"));
    }

    @Test
    void removedContentTakesNoMemory() {
        var set = set(1, 2, 3);
        for (var i = 0; i < 3; i++) {
            var gone = new Seen(Bytes.of("m" + i), List.of());
            set = set.apply(new Effect.Remove(List.of(gone)), stamp(4 + i));
        }
        assertThat(set).isEqualTo(ScoredSet.EMPTY);
        assertThat(set.weight()).isEqualTo(ScoredSet.EMPTY.weight());
    }

    /// Regardless of the order of additions.
    @Test
    void sumsOfDoublesAreExact() {
        assertThat(Sums.plus(Sums.plus(Sums.of(1e300), Sums.of(1)), Sums.of(-1e300))).isEqualTo(1L);
        assertThat(Sums.plus(Sums.of(0.1), Sums.of(-0.1))).isEqualTo(0L);
        assertThat(Sums.minus(Sums.of(0.5), Sums.of(-0.5))).isEqualTo(1L);
        assertThat(Sums.toDouble(Sums.plus(Sums.of(0.1), Sums.of(0.2)))).isEqualTo(0.1 + 0.2);
        assertThat(Sums.toDouble(Sums.of(Double.MIN_VALUE))).isEqualTo(Double.MIN_VALUE);
        assertThat(Sums.toDouble(Sums.plus(Sums.of(1e308), Sums.of(1e308)))).isInfinite();
    }

    @Test
    void theTracesOfAStableResetLeaveTogether() {
        var a = new ReplicaId("a", 1);
        var late = new Dot(new ReplicaId("b", 1), 1);
        var set = ScoredSet.EMPTY;
        var clock = VectorClock.EMPTY;
        for (var i = 1; i <= 301; i++) {
            var operation =
                    i <= 300 ? new Operation.Increase(Bytes.of(i), 1) : new Operation.Reset();
            var effect = ((Prepared.Effect<ScoredSet.Effect>) set.prepare(operation, a)).effect();
            var dot = new Dot(a, i);
            set = set.apply(effect, new Stamp(dot, dot, clock, HybridTime.ZERO));
            clock = clock.with(dot);
        }
        var concurrent = new ScoredSet.Effect.Increase(Bytes.of(7), 2, true);
        var stamp = new Stamp(late, late, VectorClock.EMPTY, HybridTime.ZERO);
        set = set.apply(concurrent, stamp);
        assertThat(set.members().isMostlyDue(clock)).isTrue();
        assertThat(set.stabilize(clock)).isEqualTo(ScoredSet.EMPTY.apply(concurrent, stamp));
        assertThat(set.stabilize(clock).rank(Bytes.of(7))).hasValue(0);
    }
}
