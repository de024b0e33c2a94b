package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.dots.Codes;

/// A change of one part of a string. The other parts stay as they are.
///
/// If the string is too short for the edit, zero bytes fill the gap.
public sealed interface Edit extends StringValue.Operation, Weighed {

    /// The greatest length to which an edit can extend a string, 512 MiB. Only concurrent appends
    /// together can exceed it.
    int LONGEST = 512 << 20;

    record Append(Bytes bytes) implements Edit {
        @Override
        public long weight() {
            return Weighed.object(4) + bytes.weight();
        }
    }

    /// Overwrites the bytes from `offset` on.
    record SetRange(long offset, Bytes bytes) implements Edit {
        public SetRange {
            notNegative(offset);
        }

        @Override
        public long weight() {
            return Weighed.object(12) + bytes.weight();
        }
    }

    /// @param offset in bits; 0 is the highest bit of the first byte
    record SetBit(long offset, boolean on) implements Edit {
        public SetBit {
            notNegative(offset);
        }

        @Override
        public long weight() {
            return Weighed.object(9);
        }
    }

    /// Overwrites some bits with a number.
    ///
    /// @param n a number that fits into the field
    record SetField(BitField field, long n) implements Edit {
        public SetField {
            if (!NullCheck.of(field, "field").fits(n)) {
                throw new IllegalArgumentException(
                        "%d does not fit into %s".formatted(n, field.bits()));
            }
        }

        @Override
        public long weight() {
            return Weighed.object(12) + field.weight();
        }
    }

    /// Adds to the number in some bits, as it is when the edit is applied.
    ///
    /// @param n may be negative
    record IncrementField(BitField field, long n, BitField.Overflow overflow) implements Edit {
        @Override
        public long weight() {
            return Weighed.object(16) + field.weight();
        }
    }

    private static void notNegative(long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("an offset counts from 0, not " + offset);
        }
    }

    /// Whether it changes no string.
    default boolean isEmpty() {
        return switch (this) {
            case Append(var bytes) -> bytes.length() == 0;
            case SetRange(_, var bytes) -> bytes.length() == 0;
            case SetBit _, SetField _, IncrementField _ -> false;
        };
    }

    /// Whether it overwrites something.
    default boolean replaces() {
        return switch (this) {
            case Append _, IncrementField _ -> false;
            case SetRange _, SetBit _, SetField _ -> true;
        };
    }

    /// Number of bytes that it appends to any string.
    default long appends() {
        return this instanceof Append(var bytes) ? bytes.length() : 0;
    }

    /// The minimum length of any string after the edit. Limited so that a great offset does not
    /// make it negative.
    default long reaches() {
        return switch (this) {
            case Append _ -> 0;
            case SetRange(var offset, var bytes) ->
                    Math.min(offset, Long.MAX_VALUE - bytes.length()) + bytes.length();
            case SetBit(var offset, _) -> offset / Byte.SIZE + 1;
            case SetField(var field, _) -> field.reaches();
            case IncrementField(var field, _, _) -> field.reaches();
        };
    }

    int APPEND = 1;
    int SET_RANGE = 2;
    int SET_BIT = 3;
    int SET_FIELD = 4;
    int INCREMENT_FIELD = 5;

    static void write(Edit edit, CausalWriter out) {
        switch (edit) {
            case Append(var bytes) -> {
                out.writeByte(APPEND);
                out.writeBytes(bytes);
            }
            case SetRange(var offset, var bytes) -> {
                out.writeByte(SET_RANGE);
                out.writeVarint(offset);
                out.writeBytes(bytes);
            }
            case SetBit(var offset, var on) -> {
                out.writeByte(SET_BIT);
                out.writeBoolean(on);
                out.writeVarint(offset);
            }
            case SetField(var field, var n) -> {
                out.writeByte(SET_FIELD);
                field.write(out);
                out.writeSigned(n);
            }
            case IncrementField(var field, var n, var overflow) -> {
                out.writeByte(INCREMENT_FIELD);
                field.write(out);
                out.writeSigned(n);
                out.writeByte(overflow.ordinal());
            }
        }
    }

    static Edit read(CausalReader in) {
        var start = in.position();
        var edit =
                switch (Codes.readKind(in, INCREMENT_FIELD)) {
                    case APPEND -> new Append(in.readBytes());
                    case SET_RANGE ->
                            new SetRange(in.readVarint(LONGEST, "an offset"), in.readBytes());
                    case SET_BIT -> {
                        var on = in.readBoolean();
                        yield new SetBit(in.readVarint(Long.MAX_VALUE, "an offset"), on);
                    }
                    case SET_FIELD -> readSetField(in);
                    default -> {
                        var field = BitField.read(in);
                        var n = in.readSigned();
                        var overflows = BitField.Overflow.values();
                        yield new IncrementField(
                                field,
                                n,
                                overflows[
                                        (int) in.readVarint(overflows.length - 1, "an overflow")]);
                    }
                };
        if (edit.reaches() > LONGEST) {
            throw in.malformed(
                    start,
                    "an edit that reaches at most %d bytes".formatted(LONGEST),
                    Long.toString(edit.reaches()));
        }
        return edit;
    }

    private static SetField readSetField(CausalReader in) {
        var field = BitField.read(in);
        var start = in.position();
        var n = in.readSigned();
        if (!field.fits(n)) {
            throw in.malformed(start, "a number of " + field.bits(), Long.toString(n));
        }
        return new SetField(field, n);
    }
}
