package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.ScoredSet.Condition;
import io.minidote.crdt.ScoredSet.Operation;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The meaning of a sorted set.
final class Scores {

    private Scores() {}

    static Expected of(History all) {
        var scores = scores(all);
        var ranking = new ArrayList<>(scores.entrySet());
        ranking.sort(
                Map.Entry.<Bytes, Double>comparingByValue()
                        .thenComparing(Map.Entry.comparingByKey()));
        return new Expected(
                ranking,
                shown -> new ArrayList<>(((Map<?, ?>) shown).entrySet()).equals(ranking),
                !ranking.isEmpty(),
                !ranking.isEmpty(),
                true);
    }

    /// A conditional add of only those members for which its client saw the condition hold.
    static Operation whereItHolds(Operation.AddIf add, History seen) {
        var before = scores(seen);
        var holding = new TreeMap<>(add.scores());
        holding.entrySet()
                .removeIf(each -> {
                    var old = before.get(each.getKey());
                    return old != null && !replaces(add.condition(), each.getValue().number(), old);
                });
        return new Operation.AddIf(add.condition(), holding);
    }

    private static boolean replaces(Condition condition, double score, double old) {
        return switch (condition) {
            case IF_GREATER -> score > old;
            case IF_LESS -> score < old;
            case IF_ABSENT -> false;
        };
    }

    private static Map<Bytes, Double> scores(History all) {
        var retains = all.of(Operation.Retain.class);
        var scores = new HashMap<Bytes, Double>();
        all.unseenBy(all.of(Operation.Reset.class))
                .byElement(Scores::named)
                .forEach((member, own) -> {
                    var dropping =
                            retains.of(it -> !((Operation.Retain) it).members().contains(member));
                    score(member, own.unseenBy(dropping)).ifPresent(it -> scores.put(member, it));
                });
        return scores;
    }

    /// Each add gives its score plus the increases that it has not seen. Concurrent adds run in the
    /// order of time, but those for absent members first, and the oldest of these counts.
    private static Optional<Double> score(Bytes member, History all) {
        var own = all.unseenBy(all.of(Operation.Remove.class));
        var adds = own.of(it -> it instanceof Operation.Add || it instanceof Operation.AddIf);
        var plain = all.of(Operation.Add.class);
        var undoing =
                all.of(it -> it instanceof Operation.Add || it instanceof Operation.AddIf)
                        .where(Update::undoesIncrements);
        var increases =
                own.of(Operation.Increase.class)
                        .where(it -> undoing.stream().noneMatch(add -> follows(add, it)))
                        .where(it -> !plain.where(it::sharesCommit).saw(it));
        var concurrent = adds.latest().stream().sorted(Update.BY_TIME).toList();
        var ordered = new ArrayList<>(concurrent.reversed());
        ordered.removeIf(add -> condition(add) != Condition.IF_ABSENT);
        concurrent.stream()
                .filter(add -> condition(add) != Condition.IF_ABSENT)
                .forEach(ordered::add);
        var shown = Optional.<Double>empty();
        for (var add : ordered) {
            var condition = condition(add);
            var unseen = increases.where(it -> !follows(add, it));
            var score =
                    plus(
                            Objects.requireNonNull(given(add.operation()).get(member)).number(),
                            unseen);
            if (shown.isEmpty()
                    || condition == null
                    || condition == Condition.IF_ABSENT
                    || replaces(condition, score, shown.get())) {
                shown = Optional.of(score);
            }
        }
        return shown.isPresent() || increases.isEmpty() ? shown : Optional.of(plus(0, increases));
    }

    /// A conditional add also follows the earlier increases of its replica that it has not seen.
    private static boolean follows(Update add, Update increase) {
        return condition(add) == null ? add.saw(increase) : add.follows(increase);
    }

    private static double plus(double base, History increases) {
        return Double.isInfinite(base) || increases.isEmpty()
                ? base
                : increases
                        .operations(Operation.Increase.class)
                        .map(increase -> new BigDecimal(increase.by()))
                        .reduce(new BigDecimal(base), BigDecimal::add)
                        .doubleValue();
    }

    private static @Nullable Condition condition(Update add) {
        return add.operation() instanceof Operation.AddIf(var condition, _) ? condition : null;
    }

    private static Map<Bytes, ScoredSet.Score> given(Object operation) {
        return switch (operation) {
            case Operation.Add(var scores) -> scores;
            case Operation.AddIf(_, var scores) -> scores;
            default -> Collections.emptyMap();
        };
    }

    private static Collection<Bytes> named(Object operation) {
        return switch (operation) {
            case Operation.Increase(var member, _) -> List.of(member);
            case Operation.Remove(var members) -> members;
            default -> given(operation).keySet();
        };
    }
}
