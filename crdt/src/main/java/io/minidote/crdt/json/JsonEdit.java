package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.json.Arithmetic;
import java.math.BigInteger;
import java.util.List;

/// A change of a scalar that applies to whichever value wins. It leaves a value of another kind as
/// it is, and so does a calculation that would overflow.
public sealed interface JsonEdit {

    /// @param isExact only with an integer as operand, and always with one above 2⁶³ − 1
    record Calculate(Arithmetic arithmetic, Number operand, boolean isExact) implements JsonEdit {}

    /// @param content with its escapes, without quotes
    record Append(Bytes content) implements JsonEdit {}

    record Switch(boolean to) implements JsonEdit {}

    /// The kinds in bytes. Each arithmetic has one for integers, and the next for doubles.
    int FALSE = 0;

    int TRUE = 1;
    int APPEND = 2;
    int CALCULATE = 3;

    /// From here on each arithmetic has an exact kind for signed integers, and one for greater
    /// ones.
    int EXACT = 9;

    List<Arithmetic> ARITHMETICS = List.of(Arithmetic.ADD, Arithmetic.MULTIPLY, Arithmetic.RAISE);

    /// Whether it keeps all digits of an integer above 2⁶³ − 1. Other edits round it to a double,
    /// and must do so at each replica.
    default boolean isExact() {
        return false;
    }

    private Object input(Object value) {
        return value instanceof BigInteger great && !isExact()
                ? (Object) great.doubleValue()
                : value;
    }

    /// @param value a [Number] or a [Boolean]
    default Object applyTo(Object value) {
        var input = input(value);
        if (this instanceof Calculate(var arithmetic, var operand, _)
                && input instanceof Number number) {
            var result = arithmetic.apply(number, operand);
            return result == null ? input : result;
        }
        return this instanceof Switch(var to) && input instanceof Boolean ? (Object) to : input;
    }

    default boolean overflows(Object value) {
        return this instanceof Calculate(var arithmetic, var operand, _)
                && input(value) instanceof Number number
                && arithmetic.apply(number, operand) == null;
    }

    static void write(JsonEdit edit, CausalWriter out) {
        switch (edit) {
            case Switch(var to) -> out.writeByte(to ? TRUE : FALSE);
            case Append(var content) -> {
                out.writeByte(APPEND);
                PathStep.writeString(content, out);
            }
            case Calculate(var arithmetic, var operand, var isExact) ->
                    write(
                            (isExact ? EXACT : CALCULATE) + 2 * ARITHMETICS.indexOf(arithmetic),
                            operand,
                            out);
        }
    }

    private static void write(int kind, Number operand, ByteWriter out) {
        if (operand instanceof Long whole) {
            out.writeByte(kind);
            out.writeSigned(whole);
        } else {
            out.writeByte(kind + 1);
            out.writeLong(
                    operand instanceof BigInteger
                            ? operand.longValue()
                            : Double.doubleToLongBits(operand.doubleValue()));
        }
    }

    static JsonEdit read(CausalReader in) {
        var kind = (int) in.readVarint(EXACT + 2L * ARITHMETICS.size() - 1, "a kind of edit");
        if (kind < CALCULATE) {
            return kind == APPEND ? new Append(PathStep.readString(in)) : new Switch(kind == TRUE);
        }
        var arithmetic = ARITHMETICS.get((kind - CALCULATE) / 2 % ARITHMETICS.size());
        if ((kind - CALCULATE) % 2 == 0) {
            return new Calculate(arithmetic, in.readSigned(), kind >= EXACT);
        }
        if (kind >= EXACT) {
            var bits = in.readLong();
            if (bits >= 0) {
                throw in.malformed(in.position(), "an integer of 64 bits", Long.toString(bits));
            }
            return new Calculate(arithmetic, new BigInteger(Long.toUnsignedString(bits)), true);
        }
        var operand = Double.longBitsToDouble(in.readLong());
        if (!Double.isFinite(operand)) {
            throw in.malformed(in.position(), "a finite number", Double.toString(operand));
        }
        return new Calculate(arithmetic, operand, false);
    }
}
