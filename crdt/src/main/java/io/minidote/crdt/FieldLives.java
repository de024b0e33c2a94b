package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.RecursiveResetMap.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Adapts the operations on a map to the times to live of its strings.
public record FieldLives(RecursiveResetMap map) {

    /// A write to an expired string removes it first.
    List<Operation> at(Operation operation, HybridTime time) {
        return switch (operation) {
            case Operation.Update(var change) ->
                    isOver(change.field(), time)
                            ? List.of(new Operation.Remove(List.of(change.field())), operation)
                            : List.of(operation);
            case Operation.Remove(var gone) -> {
                var left = new ArrayList<>(gone);
                yield List.of(
                        left.removeIf(field -> isOver(field, time))
                                ? new Operation.Remove(left)
                                : operation);
            }
            case Operation.Assign assign ->
                    map.expires()
                            ? FieldAssignments.split(assign, each -> at(each, time))
                            : List.of(assign);
            case Operation.Reset _,
                    Operation.ResetWithLives _,
                    Operation.Leave _,
                    Operation.Delete _ ->
                    List.of(operation);
        };
    }

    /// The operations for an update, once every member knows the times of [Expiry].
    ///
    /// @param before this map as the transaction found it
    /// @param told the latest time that other replicas may have received
    /// @return empty if the operation changes nothing
    public List<Operation> timed(
            Operation operation,
            RecursiveResetMap before,
            HybridTime time,
            HybridTime stamped,
            HybridTime told,
            ReplicaId self) {
        return switch (operation) {
            case Operation.Update(var change)
                    when change.operation() instanceof Expiry.Operation life ->
                    life(change.field().key(), life, before, stamped, self);
            case Operation.Update(var change)
                    when change.operation() instanceof StringValue.Operation update
                            && map.expires() ->
                    string(change.field().key(), update, time, stamped, told, self);
            case Operation.Assign assign when map.expires() ->
                    FieldAssignments.split(
                            assign, each -> timed(each, before, time, stamped, told, self));
            case Operation.Remove _, Operation.Reset _ when map.expires() ->
                    List.of(new Operation.Leave(at(operation, time).getFirst(), time));
            default -> at(operation, time);
        };
    }

    private List<Operation> life(
            Bytes name,
            Expiry.Operation life,
            RecursiveResetMap before,
            HybridTime stamped,
            ReplicaId self) {
        if (life.equals(Expiry.KEEP)) {
            return map.fields().lives(name).lives().isEmpty()
                    ? List.of(say(name, new FieldLives(before).keeping(name)))
                    : List.of();
        }
        var writtenAnew =
                life instanceof Expiry.Operation.Reset
                        && !map.fields().lives(name).lives().isEmpty()
                        && map.fields().string(name).assignment().isEmpty();
        return List.of(
                say(
                        name,
                        writtenAnew
                                ? new Expiry.Operation.Free(Optional.empty())
                                : life.timed(map.fields().string(name), stamped, self)));
    }

    private List<Operation> string(
            Bytes name,
            StringValue.Operation update,
            HybridTime time,
            HybridTime stamped,
            HybridTime told,
            ReplicaId self) {
        var field = new Field<>(name, StringValue.TYPE);
        var operation = new Operation.Update(field.change(update));
        var assigns = update instanceof StringValue.Operation.Assign;
        if (isOver(field, time)) {
            var removal = new Operation.Remove(List.of(field));
            return assigns
                    ? List.of(removal, operation)
                    : List.of(
                            removal,
                            operation,
                            say(name, new Expiry.Operation.Free(Optional.empty())));
        }
        var lives = map.fields().lives(name);
        if (assigns && !lives.lives().isEmpty() && !lives.isOf(stamped, self)) {
            return List.of(operation, say(name, keeping(name)));
        }
        var due = map.fields().due(name);
        if (assigns || due.isEmpty() || due.getAsLong() > told.millis()) {
            return List.of(operation);
        }
        // After a clock was set back, other replicas may have removed it as expired.
        var again = new Expiry.Operation.ExpireAt(due.getAsLong());
        return List.of(operation, say(name, again.timed(map.fields().string(name), stamped, self)));
    }

    /// The operation that marks the string in a field as new. Empty if the mark would replace a
    /// life that the transaction has not written.
    public Optional<Operation> mark(Bytes name, HybridTime stamped, ReplicaId self) {
        var lives = map.fields().lives(name);
        return lives.lives().isEmpty() || lives.isOf(stamped, self)
                ? Optional.of(say(name, new Expiry.Operation.Begin()))
                : Optional.empty();
    }

    /// The expired strings whose life [ends before][Expiry#endsBefore] their value in another map.
    public Stream<Bytes> endingBefore(
            VectorClock mine,
            Function<ReplicaId, VectorClock> confirmed,
            RecursiveResetMap other,
            VectorClock theirs,
            HybridTime now) {
        var there = other.fields();
        return map.over(now.millis(), mine)
                .filter(name -> map.fields().string(name).exists())
                .filter(name ->
                        map.get(new Field<>(name, Expiry.TYPE))
                                .endsBefore(
                                        mine,
                                        confirmed,
                                        there.lives(name),
                                        there.string(name),
                                        theirs));
    }

    private static Operation say(Bytes name, Expiry.Operation life) {
        return new Operation.Update(new Field<>(name, Expiry.TYPE).change(life));
    }

    private Expiry.Operation keeping(Bytes name) {
        return map.fields().lives(name).keeping(map.fields().string(name));
    }

    private boolean isOver(Field<?, ?, ?> field, HybridTime time) {
        if (map.due().orElse(Long.MAX_VALUE) > time.millis()) {
            return false;
        }
        var due = map.fields().due(field.key());
        return (field.type() == StringValue.TYPE || field.type() == Expiry.TYPE)
                && due.isPresent()
                && due.getAsLong() <= time.millis();
    }

    /// Leaves the time to live behind that a reset would drop, unless it has already ended.
    Field.Effect<?, ?, ?> leave(Field.Effect<?, ?, ?> reset, HybridTime time) {
        if (reset.field().type() != Expiry.TYPE) {
            return reset;
        }
        var field = new Field<>(reset.field().key(), Expiry.TYPE);
        var due = map.get(field).due();
        return due.isPresent() && due.getAsLong() > time.millis()
                ? new Field.Effect<>(field, new Expiry.Operation.Leave(due.getAsLong()))
                : reset;
    }
}
