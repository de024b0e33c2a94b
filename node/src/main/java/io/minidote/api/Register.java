package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.LastWriterWinsRegister;

/// A `register_lww`: of several assignments at the same time, the newest shows.
public final class Register {

    private final ObjectPlace<LastWriterWinsRegister, LastWriterWinsRegister.Operation> place;

    Register(ObjectPlace<LastWriterWinsRegister, LastWriterWinsRegister.Operation> place) {
        this.place = place;
    }

    /// This register as a value of a program's class.
    public <T> TypedValue<T> as(Codec<T> codec) {
        return new TypedValue<>(
                place, LastWriterWinsRegister.Operation.Assign::new, this::reset, codec);
    }

    public void assign(String value) {
        place.update(new LastWriterWinsRegister.Operation.Assign(NullCheck.bytes(value, "value")));
    }

    /// Assigns unless the register exists. At a strong key one caller of all replicas succeeds. At
    /// other keys one of each replica may, and the newest assignment wins.
    ///
    /// @return whether it has assigned
    public boolean assignIfAbsent(String value) {
        return place.updateIf(
                present -> !present.exists(),
                new LastWriterWinsRegister.Operation.Assign(NullCheck.bytes(value, "value")));
    }

    public void reset() {
        place.update(new LastWriterWinsRegister.Operation.Reset());
    }

    /// Empty where nothing is assigned.
    public Bytes value() {
        return place.read().value();
    }

    /// False if the register is missing, and true if it is empty.
    public boolean exists() {
        return place.read().exists();
    }
}
