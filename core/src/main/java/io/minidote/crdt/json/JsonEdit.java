package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.json.Arithmetic;
import java.util.List;

/// A change of a scalar that applies to whichever value wins. It leaves a value of another kind as
/// it is, and so does a calculation that would overflow.
public sealed interface JsonEdit {

    record Calculate(Arithmetic arithmetic, Number operand) implements JsonEdit {}

    /// @param content with its escapes, without quotes
    record Append(Bytes content) implements JsonEdit {}

    record Switch(boolean to) implements JsonEdit {}

    /// The kinds in bytes. Each arithmetic has one for integers, and the next for doubles.
    int FALSE = 0;

    int TRUE = 1;
    int APPEND = 2;
    int CALCULATE = 3;

    List<Arithmetic> ARITHMETICS = List.of(Arithmetic.ADD, Arithmetic.MULTIPLY, Arithmetic.RAISE);

    /// @param value a [Long], [Double] or [Boolean]
    default Object applyTo(Object value) {
        if (this instanceof Calculate(var arithmetic, var operand)
                && value instanceof Number number) {
            var result = arithmetic.apply(number, operand);
            return result == null ? value : result;
        }
        return this instanceof Switch(var to) && value instanceof Boolean ? (Object) to : value;
    }

    static void write(JsonEdit edit, CausalWriter out) {
        switch (edit) {
            case Switch(var to) -> out.writeByte(to ? TRUE : FALSE);
            case Append(var content) -> {
                out.writeByte(APPEND);
                PathStep.writeString(content, out);
            }
            case Calculate(var arithmetic, var operand) ->
                    write(CALCULATE + 2 * ARITHMETICS.indexOf(arithmetic), operand, out);
        }
    }

    private static void write(int kind, Number operand, ByteWriter out) {
        if (operand instanceof Long whole) {
            out.writeByte(kind);
            out.writeSigned(whole);
        } else {
            out.writeByte(kind + 1);
            out.writeLong(Double.doubleToLongBits(operand.doubleValue()));
        }
    }

    static JsonEdit read(CausalReader in) {
        var kind = (int) in.readVarint(CALCULATE + 2L * ARITHMETICS.size() - 1, "a kind of edit");
        if (kind < CALCULATE) {
            return kind == APPEND ? new Append(PathStep.readString(in)) : new Switch(kind == TRUE);
        }
        var arithmetic = ARITHMETICS.get((kind - CALCULATE) / 2);
        if ((kind - CALCULATE) % 2 == 0) {
            return new Calculate(arithmetic, in.readSigned());
        }
        var operand = Double.longBitsToDouble(in.readLong());
        if (!Double.isFinite(operand)) {
            throw in.malformed(in.position(), "a finite number", Double.toString(operand));
        }
        return new Calculate(arithmetic, operand);
    }
}
