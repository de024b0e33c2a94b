package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Decimal;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Edit;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Draws operations on one key of a type with totals, for a [FoldTrial].
final class FoldOperations {

    /// Strings have the most rules.
    static final List<DataType<?, ?, ?>> TYPES =
            List.of(
                    StringValue.TYPE,
                    StringValue.TYPE,
                    StringValue.TYPE,
                    StringValue.TYPE,
                    ResettableCounter.TYPE,
                    RecursiveResetMap.TYPE,
                    RecursiveResetMap.TYPE,
                    ScoredSet.TYPE,
                    ScoredSet.TYPE,
                    HyperLogLog.TYPE,
                    GrowOnlyMap.TYPE);

    private static final Bytes BUCKET = Bytes.of("0");

    private final SplittableRandom random;
    private final Key<?, ?, ?> key;

    // The shares of kinds of operations, in percent.
    private final int resets;
    private final int assignments;
    private final int edits;
    private final int lives;

    FoldOperations(SplittableRandom random, String name, DataType<?, ?, ?> type) {
        this.random = random;
        key = new Key<>(BUCKET, Bytes.of(name), type);
        resets = pick(List.of(2, 6, 15, 30));
        assignments = pick(List.of(0, 5, 20, 40));
        edits = pick(List.of(0, 20, 50));
        lives = pick(List.of(0, 0, 8));
    }

    Key<?, ?, ?> key() {
        return key;
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <S extends Crdt<S, O, E>, O, E> Change<?, ?, ?> change(
            DataType<S, O, E> type, O operation) {
        return new Change<>(new Key<>(BUCKET, key.key(), type), operation);
    }

    /// @param millis the time of day
    Change<?, ?, ?> next(long millis) {
        var type = key.type();
        if (type == GrowOnlyMap.TYPE) {
            return change(GrowOnlyMap.TYPE, field(true));
        }
        if (chance(lives)) {
            return chance(25)
                    ? change(Deletions.TYPE, Deletions.Operation.DELETE)
                    : change(Expiry.TYPE, life(millis));
        }
        if (type == StringValue.TYPE) {
            return change(StringValue.TYPE, string());
        }
        if (type == ResettableCounter.TYPE) {
            return change(ResettableCounter.TYPE, counter());
        }
        if (type == ScoredSet.TYPE) {
            return change(ScoredSet.TYPE, scores());
        }
        return type == HyperLogLog.TYPE
                ? change(HyperLogLog.TYPE, estimate())
                : change(RecursiveResetMap.TYPE, hash(millis));
    }

    private Expiry.Operation life(long millis) {
        return chance(20)
                ? new Expiry.Operation.Persist()
                : new Expiry.Operation.ExpireAt(millis + random.nextInt(1, 1_000));
    }

    private Bytes name() {
        return Bytes.of(chance(70) ? "x" : "y");
    }

    private ResettableCounter.Operation counter() {
        return chance(resets)
                ? new ResettableCounter.Operation.Reset()
                : new ResettableCounter.Operation.Increment(
                        chance(3) ? Long.MAX_VALUE : random.nextInt(-20, 99));
    }

    private StringValue.Operation string() {
        if (chance(resets)) {
            return new StringValue.Operation.Reset();
        }
        if (chance(assignments)) {
            // Edits of the long one become bytes only in groups.
            return new StringValue.Operation.Assign(
                    chance(85)
                            ? Bytes.of(random.nextInt(99))
                            : Bytes.of(pick(List.of("1.50", "text", "x".repeat(2_500)))));
        }
        if (chance(edits)) {
            var digit = Bytes.of(random.nextInt(1, 10));
            return chance(50) ? new Edit.Append(digit) : new Edit.SetRange(0, digit);
        }
        return chance(4)
                ? new StringValue.Operation.IncrementDecimal(
                        Decimal.read(Bytes.of(pick(List.of("0.5", "-0.5", "2")))).orElseThrow())
                : new StringValue.Operation.Increment(random.nextInt(-20, 99));
    }

    private ScoredSet.Operation scores() {
        if (chance(resets)) {
            return pick(
                    List.of(
                            new ScoredSet.Operation.Reset(),
                            new ScoredSet.Operation.Remove(List.of(name())),
                            new ScoredSet.Operation.Retain(List.of(name()))));
        }
        if (chance(assignments)) {
            var scores = Map.of(name(), new ScoredSet.Score(random.nextInt(200)));
            return chance(edits)
                    ? new ScoredSet.Operation.AddIf(
                            pick(List.of(ScoredSet.Condition.values())), scores)
                    : new ScoredSet.Operation.Add(scores);
        }
        return new ScoredSet.Operation.Increase(name(), chance(3) ? 0.1 : random.nextInt(-20, 99));
    }

    private HyperLogLog.Operation estimate() {
        return chance(resets)
                ? new HyperLogLog.Operation.Reset()
                : new HyperLogLog.Operation.Add(List.of(Bytes.of(random.nextInt(50))));
    }

    private RecursiveResetMap.Operation hash(long millis) {
        if (chance(resets)) {
            return pick(
                    List.of(
                            new RecursiveResetMap.Operation.Reset(),
                            new RecursiveResetMap.Operation.ResetWithLives(),
                            new RecursiveResetMap.Operation.Delete(List.of(name())),
                            new RecursiveResetMap.Operation.Remove(
                                    List.of(new Field<>(name(), StringValue.TYPE)))));
        }
        if (chance(assignments / 3)) {
            return new RecursiveResetMap.Operation.Assign(
                    List.of(Map.entry(name(), Bytes.of(1)), Map.entry(name(), Bytes.of(2))));
        }
        return new RecursiveResetMap.Operation.Update(
                chance(lives)
                        ? new Field<>(name(), Expiry.TYPE).change(life(millis))
                        : field(true));
    }

    private Field.Change<?, ?, ?> field(boolean mayNest) {
        return switch (random.nextInt(mayNest ? 10 : 9)) {
            case 0 -> new Field<>(name(), ResettableCounter.TYPE).change(counter());
            case 1 -> new Field<>(name(), ScoredSet.TYPE).change(scores());
            case 2 -> new Field<>(name(), HyperLogLog.TYPE).change(estimate());
            case 9 ->
                    new Field<>(name(), RecursiveResetMap.TYPE)
                            .change(new RecursiveResetMap.Operation.Update(field(false)));
            default -> new Field<>(name(), StringValue.TYPE).change(string());
        };
    }
}
