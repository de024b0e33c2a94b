package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.transaction.Effect;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads logged effects as operations. The model needs that where no client has chosen them: for
/// reissues, evictions and expiries, for the form of a life, and for the elements of a document.
final class Effects {

    /// Receives the operations on objects that are no maps.
    interface Sink {
        void accept(Place place, DataType<?, ?, ?> type, Object operation);
    }

    private Effects() {}

    /// @param first the first dot of its transaction
    static void read(Place key, Effect<?, ?, ?> logged, Dot first, Sink sink) {
        var dot = first.plus(logged.offset());
        read(
                key,
                logged.key().type(),
                logged.effect(),
                (place, type, operation) ->
                        sink.accept(
                                place,
                                type,
                                operation instanceof JsonEffect json
                                        ? new DocumentTree.Logged(dot, json)
                                        : operation));
    }

    private static void read(
            Place place, DataType<?, ?, ?> type, @Nullable Object effect, Sink sink) {
        Consumer<Field.Effect<?, ?, ?>> inField =
                inner ->
                        read(
                                place.field(type, inner.field().key()),
                                inner.field().type(),
                                inner.effect(),
                                sink);
        switch (Objects.requireNonNull(effect)) {
            case Field.Effect<?, ?, ?> inner -> inField.accept(inner);
            case RecursiveResetMap.Effect.Update(var inner) -> inField.accept(inner);
            case RecursiveResetMap.Effect.Assign(var all) -> all.forEach(inField);
            case RecursiveResetMap.Effect.Remove(var all) -> all.forEach(inField);
            case RecursiveResetMap.Effect.Clear(var named) -> {
                resetAll(place, StringValue.TYPE, sink);
                named.forEach(inField);
            }
            case RecursiveResetMap.Effect.ClearWithLives(var named) -> {
                resetAll(place, StringValue.TYPE, sink);
                resetAll(place, Expiry.TYPE, sink);
                named.forEach(inField);
            }
            default -> sink.accept(place, type, operation(effect));
        }
    }

    private static void resetAll(Place map, DataType<?, ?, ?> type, Sink sink) {
        for (var field : map.fields(RecursiveResetMap.TYPE).values()) {
            if (!field.updates(type).isEmpty()) {
                sink.accept(field, type, type.reset().orElseThrow());
            }
        }
    }

    /// The effects of the remaining types are their operations, or have no meaning for a value.
    private static Object operation(Object effect) {
        return switch (effect) {
            case ResettableCounter.Effect.Increment(var n, _) ->
                    new ResettableCounter.Operation.Increment(n);
            case ResettableCounter.Effect.Reset _ -> new ResettableCounter.Operation.Reset();
            case BoundedCounter.Effect.Grant(var n, _) -> new BoundedCounter.Operation.Increment(n);
            case BoundedCounter.Effect.Spend spend ->
                    new BoundedCounter.Operation.Decrement(spend.n().longValue());
            case StringValue.Effect.Assign(var bytes, _, _) ->
                    new StringValue.Operation.Assign(bytes);
            case StringValue.Effect.Increment(var n, _) -> new StringValue.Operation.Increment(n);
            case StringValue.Effect.IncrementDecimal(var n, _) ->
                    new StringValue.Operation.IncrementDecimal(n);
            case StringValue.Effect.Edited edited -> edited.edit();
            case StringValue.Effect.Reset _ -> new StringValue.Operation.Reset();
            case HyperLogLog.Effect.Add(var registers, _) ->
                    new HyperLogLog.Operation.Merge(registers);
            case HyperLogLog.Effect.Reset _ -> new HyperLogLog.Operation.Reset();
            case ScoredSet.Effect scored -> operation(scored);
            case StreamEffect stream -> operation(stream);
            case Sequence.Effect list -> Lists.difference(list);
            case JsonEffect json
                    when json.changes().equals(List.of(new JsonEffect.Remove(List.of()))) ->
                    JsonOperation.RESET;
            default -> effect;
        };
    }

    private static ScoredSet.Operation operation(ScoredSet.Effect effect) {
        var scores = new TreeMap<Bytes, ScoredSet.Score>();
        return switch (effect) {
            case ScoredSet.Effect.Add(var members) -> {
                members.forEach(each -> scores.put(each.member(), each.score()));
                yield new ScoredSet.Operation.Add(scores);
            }
            case ScoredSet.Effect.AddIf(var condition, var members) -> {
                members.forEach(each -> scores.put(each.member(), each.score()));
                yield new ScoredSet.Operation.AddIf(condition, scores);
            }
            case ScoredSet.Effect.Increase(var member, var by, _) ->
                    new ScoredSet.Operation.Increase(member, by);
            case ScoredSet.Effect.Remove(var members) ->
                    new ScoredSet.Operation.Remove(
                            members.stream().map(ScoredSet.Seen::member).toList());
            case ScoredSet.Effect.Reset _ -> new ScoredSet.Operation.Reset();
            case ScoredSet.Effect.Retain(var members, _) -> new ScoredSet.Operation.Retain(members);
        };
    }

    private static Object operation(StreamEffect effect) {
        return switch (effect) {
            case StreamEffect.Add(var id, _, var heard, var packed) ->
                    new StreamOperation.Add(
                            id,
                            new StreamEntry(id, new ReplicaId("any", 1), 1, heard, packed).words());
            case StreamEffect.Delete(var ids) -> new StreamOperation.Delete(ids);
            case StreamEffect.Trim(var upTo) -> new StreamOperation.Trim(upTo);
            case StreamEffect.SetLast(var id, _) ->
                    new StreamOperation.SetLast(id, OptionalLong.empty());
            case StreamEffect.Reset() -> new StreamOperation.Reset();
            case StreamEffect.CreateGroup(var group, var after, _) ->
                    new StreamOperation.CreateGroup(group, after);
            case StreamEffect.DestroyGroup(var group) -> new StreamOperation.DestroyGroup(group);
            case StreamEffect.OfGroup other -> other;
        };
    }
}
