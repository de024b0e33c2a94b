package io.minidote.replica;

import io.minidote.crdt.Crdt;
import io.minidote.crdt.Edit;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import java.util.Optional;
import java.util.function.Supplier;

/// The checks of `limit.value` for operations of any data type.
public record ValueLimit(long bytes) {

    public static final ValueLimit NONE = new ValueLimit(Long.MAX_VALUE);

    /// The reason why a value of this length is refused; empty if it is within the limit.
    public Optional<String> refusal(long length) {
        return length <= bytes
                ? Optional.empty()
                : Optional.of(
                        "a value of %d bytes is larger than limit.value allows, %d bytes"
                                .formatted(length, bytes));
    }

    /// Prepares an operation, unless it extends a value beyond the limit, also inside maps.
    public <S extends Crdt<S, O, E>, O, E> Prepared<E> update(
            Writing writing, Key<S, O, E> key, O operation) {
        Supplier<S> state = () -> writing.read(key);
        // A document that is restored in pieces has more metadata than its original.
        var most =
                key.type().hasJsonValues() && writing.conditions().isLoad()
                        ? bytes + Math.min(bytes / 16, Long.MAX_VALUE - bytes)
                        : bytes;
        var ofType = key.type().reach(operation, state, most);
        var refusal = refusal(Math.max(reach(operation, state::get), ofType > most ? ofType : 0));
        return refusal.isPresent()
                ? Prepared.refused(refusal.get())
                : writing.update(key, operation);
    }

    /// How far an operation writes into a string; 0 if it is no edit.
    private static long reach(Object operation, Supplier<Crdt<?, ?, ?>> state) {
        return switch (operation) {
            case Edit edit when edit.isEmpty() -> 0;
            case Edit.Append append -> ((StringValue) state.get()).length() + append.appends();
            case Edit edit -> edit.reaches();
            case RecursiveResetMap.Operation.Update(var change) ->
                    reach(
                            change.operation(),
                            () -> ((RecursiveResetMap) state.get()).get(change.field()));
            case Field.Change<?, ?, ?> change ->
                    reach(
                            change.operation(),
                            () -> ((GrowOnlyMap) state.get()).get(change.field()));
            default -> 0;
        };
    }
}
