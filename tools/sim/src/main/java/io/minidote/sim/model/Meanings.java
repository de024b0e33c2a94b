package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DisableWinsFlag;
import io.minidote.crdt.Edit;
import io.minidote.crdt.EnableWinsFlag;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.MultiValueRegister;
import io.minidote.crdt.Registers;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.crdt.registers.Ranks;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The value of each type as a function of its history, as docs/data-types.md describes it. A map
/// has no meaning of its own: see [Place].
final class Meanings {

    private Meanings() {}

    /// Objects that can't be reset neither expire, nor does a deletion remove them.
    static boolean expires(DataType<?, ?, ?> type) {
        return type.reset().isPresent() && type != BoundedCounter.TYPE;
    }

    /// Whether its operations name positions, and so mean something only beside the value that
    /// their client saw.
    static boolean isObserved(DataType<?, ?, ?> type) {
        return type == Sequence.TYPE || type == JsonDocument.TYPE;
    }

    static Expected of(DataType<?, ?, ?> type, History all) {
        return switch (type.empty()) {
            case ResettableCounter _ -> counter(all);
            case BoundedCounter _ -> boundedCounter(all);
            case AddWinsSet _ -> Sets.addWins(all);
            case RemoveWinsSet _ -> Sets.removeWins(all);
            case TwoPhaseSet _ -> Sets.twoPhase(all);
            case GrowOnlySet _ -> Sets.growOnly(all);
            case ScoredSet _ -> Scores.of(all);
            case MultiValueRegister _ -> multiValue(all);
            case LastWriterWinsRegister _ -> lastWriterWins(all);
            case EnableWinsFlag _ ->
                    flag(!all.latest().of(EnableWinsFlag.Operation.Enable.class).isEmpty());
            case DisableWinsFlag _ -> disableWins(all.latest());
            case StringValue _ -> Strings.of(all);
            case HyperLogLog _ -> hyperLogLog(all);
            case EntryStream _ -> Streams.of(all);
            case Sequence _ -> Lists.of(all);
            case JsonDocument _ -> Documents.of(all);
            default ->
                    throw new IllegalArgumentException("the model lacks the type " + type.name());
        };
    }

    /// The form in which an operation enters a history: with the decisions of its replica.
    ///
    /// @param effect gives only what the replica is free to choose; null if there is none
    /// @param seen the history that its client saw
    static Object decided(
            Object operation, @Nullable Object effect, Commit commit, Supplier<History> seen) {
        return switch (operation) {
            case ScoredSet.Operation.Add(var scores) ->
                    new ScoredSet.Operation.Add(new TreeMap<>(scores)); // a bulk is slow to search
            case Edit edit -> Strings.ranked(edit, commit, seen.get());
            case ScoredSet.Operation.AddIf add -> Scores.whereItHolds(add, seen.get());
            case StreamOperation.Append(_, var words) when effect instanceof StreamEffect.Add add ->
                    Streams.appended(add.id(), words, seen.get());
            case StreamOperation.TrimSparingLate(var upTo)
                    when effect instanceof StreamEffect.Trim(var id) ->
                    new StreamOperation.Trim(id.compareTo(upTo) < 0 ? id : upTo);
            case BoundedCounter.Operation.Reset()
                    when effect instanceof BoundedCounter.Effect.Spend share ->
                    new BoundedCounter.Operation.Decrement(share.n().longValue());
            default -> operation;
        };
    }

    /// The sum of the increments that no reset has seen.
    private static Expected counter(History all) {
        var counted =
                all.of(ResettableCounter.Operation.Increment.class)
                        .unseenBy(all.of(ResettableCounter.Operation.Reset.class));
        return Expected.exactly(
                counted.operations(ResettableCounter.Operation.Increment.class)
                        .mapToLong(ResettableCounter.Operation.Increment::n)
                        .reduce(0, Math::addExact),
                !counted.isEmpty());
    }

    private static Expected boundedCounter(History all) {
        var sum = 0L;
        for (var update : all.updates()) {
            sum +=
                    switch (update.operation()) {
                        case BoundedCounter.Operation.Increment(var n) -> n;
                        case BoundedCounter.Operation.Decrement(var n) -> -n;
                        default -> 0;
                    };
        }
        return Expected.exactly(sum, sum != 0);
    }

    private static Expected multiValue(History all) {
        return Expected.elements(
                all.latest()
                        .operations(MultiValueRegister.Operation.Assign.class)
                        .map(MultiValueRegister.Operation.Assign::value)
                        .sorted()
                        .distinct()
                        .toList());
    }

    private static Expected lastWriterWins(History all) {
        var newest =
                all.latest()
                        .of(LastWriterWinsRegister.Operation.Assign.class)
                        .newest()
                        .map(it ->
                                ((LastWriterWinsRegister.Operation.Assign) it.operation()).value());
        return Expected.exactly(newest.orElse(Bytes.EMPTY), newest.isPresent());
    }

    private static Expected disableWins(History latest) {
        return flag(
                !latest.of(DisableWinsFlag.Operation.Enable.class).isEmpty()
                        && latest.of(DisableWinsFlag.Operation.Disable.class).isEmpty());
    }

    private static Expected flag(boolean isSet) {
        return Expected.exactly(isSet, isSet);
    }

    /// The estimate for all elements whose adds no reset has seen. The hash function and the
    /// estimator are those of the database.
    private static Expected hyperLogLog(History all) {
        var counted =
                all.of(it -> !(it instanceof HyperLogLog.Operation.Reset))
                        .unseenBy(all.of(HyperLogLog.Operation.Reset.class));
        var claims =
                counted.stream()
                        .flatMapToInt(update ->
                                switch ((HyperLogLog.Operation) update.operation()) {
                                    case HyperLogLog.Operation.Add(var elements) ->
                                            Registers.of(elements).claims();
                                    case HyperLogLog.Operation.Merge(var others) -> others.claims();
                                    case HyperLogLog.Operation.Reset() -> IntStream.empty();
                                });
        var highest = new TreeMap<Integer, Integer>();
        claims.forEach(claim -> highest.merge(Ranks.register(claim), claim, Math::max));
        return Expected.exactly(
                Registers.of(highest.values().stream().mapToInt(it -> it)).estimate(),
                !counted.isEmpty());
    }
}
