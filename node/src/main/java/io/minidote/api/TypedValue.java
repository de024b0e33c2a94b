package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import java.util.Optional;
import java.util.function.Function;

/// A string or register, viewed through a [Codec]: see [Text#as] and [Register#as]. Of concurrent
/// assignments the newest wins.
public final class TypedValue<T> {

    /// A data type that holds one value.
    private record Cell<S extends Crdt<S, O, ?>, O>(
            ObjectPlace<S, O> place, Function<Bytes, O> assignment) {

        Optional<Bytes> read() {
            var state = place.read();
            return state.exists() ? Optional.of((Bytes) state.value()) : Optional.empty();
        }

        void assign(Bytes value) {
            place.update(assignment.apply(value));
        }

        boolean assignIfAbsent(Bytes value) {
            return place.updateIf(present -> !present.exists(), assignment.apply(value));
        }
    }

    private final Cell<?, ?> cell;
    private final Runnable reset;
    private final GuardedCodec<T> codec;

    <S extends Crdt<S, O, ?>, O> TypedValue(
            ObjectPlace<S, O> place,
            Function<Bytes, O> assignment,
            Runnable reset,
            Codec<T> codec) {
        cell = new Cell<>(place, assignment);
        this.reset = reset;
        this.codec = new GuardedCodec<>(codec, place);
    }

    /// Empty if the value is missing. A value of no bytes is present.
    public Optional<T> get() {
        return cell.read().map(codec::decode);
    }

    /// Replaces the value. An expiry stays.
    public void set(T value) {
        cell.assign(codec.encode(value, "value"));
    }

    /// Sets a missing value, as [Text#assignIfAbsent] does.
    ///
    /// @return whether the value was missing
    public boolean setIfAbsent(T value) {
        return cell.assignIfAbsent(codec.encode(value, "value"));
    }

    /// Removes the value. A concurrent [#set] survives.
    public void clear() {
        reset.run();
    }
}
