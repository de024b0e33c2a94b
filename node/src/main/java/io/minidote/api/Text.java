package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.BitField;
import io.minidote.crdt.Decimal;
import io.minidote.crdt.Edit;
import io.minidote.crdt.StringValue;
import java.math.BigDecimal;

/// A `string`: what Redis clients see as a string.
public final class Text {

    private final ObjectPlace<StringValue, StringValue.Operation> place;

    Text(ObjectPlace<StringValue, StringValue.Operation> place) {
        this.place = place;
    }

    /// This string as a value of a program's class.
    public <T> TypedValue<T> as(Codec<T> codec) {
        return new TypedValue<>(place, StringValue.Operation.Assign::new, this::reset, codec);
    }

    public void assign(String text) {
        place.update(new StringValue.Operation.Assign(NullCheck.bytes(text, "text")));
    }

    /// Assigns unless the string exists. At a strong key one caller of all replicas succeeds. At
    /// other keys one of each replica may, and the newest assignment wins.
    ///
    /// @return whether it has assigned
    public boolean assignIfAbsent(String text) {
        return place.updateIf(
                present -> !present.exists(),
                new StringValue.Operation.Assign(NullCheck.bytes(text, "text")));
    }

    /// @param n may be negative
    public void increment(long n) {
        place.update(new StringValue.Operation.Increment(n));
    }

    /// Adds a number that may have a fraction, with at most 17 digits behind the point. Concurrent
    /// ones add up exactly.
    ///
    /// @param n may be negative
    public void increment(BigDecimal n) {
        NullCheck.of(n, "n");
        place.update(
                new StringValue.Operation.IncrementDecimal(
                        Decimal.of(n)
                                .orElseThrow(() ->
                                        new IllegalArgumentException(
                                                "a number of at most 5000 digits is added, not "
                                                        + n))));
    }

    public void append(String text) {
        place.update(new Edit.Append(NullCheck.bytes(text, "text")));
    }

    /// Writes over the bytes from `offset` on; zero bytes fill the gap where there is one.
    public void setRange(long offset, String text) {
        place.update(new Edit.SetRange(offset, NullCheck.bytes(text, "text")));
    }

    /// @param offset counts bits from 0, which is the highest of the first byte
    public void setBit(long offset, boolean on) {
        place.update(new Edit.SetBit(offset, on));
    }

    /// Writes a number over some bits.
    public void setField(BitField field, long n) {
        place.update(new Edit.SetField(field, n));
    }

    /// Adds to the number that some bits are, as do others at the same time.
    ///
    /// @param n may be negative
    public void incrementField(BitField field, long n, BitField.Overflow overflow) {
        NullCheck.of(field, "field");
        NullCheck.of(overflow, "overflow");
        place.update(new Edit.IncrementField(field, n, overflow));
    }

    public void reset() {
        place.update(new StringValue.Operation.Reset());
    }

    /// Empty where the string does not exist.
    public Bytes value() {
        return place.read().value();
    }

    /// False if the string is missing, and true if it is empty.
    public boolean exists() {
        return place.read().exists();
    }
}
