package io.minidote.doors.redis.rdb;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.doors.heap.Charges;
import io.minidote.json.JsonNumbers;
import io.minidote.json.JsonStrings;
import io.minidote.json.JsonText;
import io.minidote.json.ParsedJson;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Reads a value of the module type ReJSON-RL. It is one string: JSON text in version 3, and CBOR
/// (RFC 8949) with typed arrays (RFC 8746) in version 4.
public final class RdbDocument {

    /// The id of the type in a file: nine letters of six bits, and ten bits for the version.
    public static final long TEXT_ID = 0x45E2_5238_DF91_2C03L;

    /// The marks in the data of a module.
    public static final int STRING = 5;

    public static final int END = 0;

    private static final long CBOR_ID = TEXT_ID + 1;
    private static final int VERSION_BITS = 10;

    /// The major types of CBOR.
    private static final int UNSIGNED = 0;

    private static final int NEGATIVE = 1;
    private static final int BYTES = 2;
    private static final int TEXT = 3;
    private static final int ARRAY = 4;
    private static final int MAP = 5;
    private static final int TAG = 6;

    /// The module's own tag for an array of bfloat16.
    private static final long BFLOAT = 0x1_0000;

    /// A document that Minidote can't hold.
    static final class Unfit extends Exception {
        private static final long serialVersionUID = 1;

        Unfit(String why) {
            super(why, null, false, false);
        }
    }

    private final ByteBuffer in;
    private final ByteWriter out = new ByteWriter();
    private final Charges memory = Charges.current();

    private RdbDocument(Bytes cbor) {
        in = cbor.asBuffer();
    }

    static boolean hasId(long id) {
        return id >>> VERSION_BITS == TEXT_ID >>> VERSION_BITS;
    }

    /// Reads the data after the id, also if it then throws.
    ///
    /// @return the compact text
    static Bytes read(RdbInput in, long id, int longest) throws IOException, Unfit {
        if (id != TEXT_ID && id != CBOR_ID) {
            RdbValue.skipModuleData(in);
            throw new Unfit(
                    "Minidote reads the versions 3 and 4 of the module type ReJSON-RL, not "
                            + (id & (1 << VERSION_BITS) - 1));
        }
        in.require(in.octet() == STRING, "a JSON document is no string");
        var string = in.stringUpTo(longest);
        in.require(in.octet() == END, "a JSON document has more than one string");
        if (string == null) {
            throw new Unfit(RdbValue.tooLong("a value", in.skippedLength()));
        }
        return switch (JsonText.parse(id == CBOR_ID ? fromCbor(string, longest, in) : string)) {
            case JsonText text -> text.bytes();
            case ParsedJson.Invalid(var why) ->
                    throw new Unfit("the JSON is not valid here: " + why);
        };
    }

    private static Bytes fromCbor(Bytes cbor, int longest, RdbInput source) throws Unfit {
        var document = new RdbDocument(cbor);
        document.out.limit(longest);
        try {
            document.value(0);
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            throw source.bad("the CBOR of a JSON document is damaged");
        } catch (ByteWriter.TooLong _) {
            throw new Unfit("as text, the JSON document is longer than limit.value allows");
        }
        source.require(!document.in.hasRemaining(), "bytes follow the CBOR of a JSON document");
        return document.out.toBytes();
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("no CBOR of a document");
        }
    }

    private void value(int depth) throws Unfit {
        memory.step();
        var head = in.get() & 0xFF;
        var argument = argument(head);
        switch (head >> 5) {
            case UNSIGNED -> write(Long.toUnsignedString(argument));
            case NEGATIVE -> {
                require(argument >= 0);
                write(Long.toString(~argument));
            }
            case TEXT -> out.writeRaw(JsonStrings.quote(bytes(argument)));
            case ARRAY, MAP -> container(head >> 5 == MAP, argument, depth + 1);
            case TAG -> typedArray(argument);
            default -> simple(head, argument);
        }
    }

    /// The module writes no items of indefinite length.
    private long argument(int head) {
        var small = head & 31;
        require(small < 28);
        return switch (small) {
            case 24 -> in.get() & 0xFF;
            case 25 -> in.getChar();
            case 26 -> Integer.toUnsignedLong(in.getInt());
            case 27 -> in.getLong();
            default -> small;
        };
    }

    private Bytes bytes(long length) {
        require(length >= 0 && length <= in.remaining());
        var bytes = new byte[(int) length];
        in.get(bytes);
        return Bytes.owning(bytes);
    }

    private void container(boolean isObject, long count, int depth) throws Unfit {
        if (depth > JsonText.DEEPEST) {
            throw new Unfit("the JSON document has more than " + JsonText.DEEPEST + " levels");
        }
        require(count >= 0);
        out.writeByte(isObject ? '{' : '[');
        for (var i = 0L; i < count; i++) {
            if (i > 0) {
                out.writeByte(',');
            }
            if (isObject) {
                var head = in.get() & 0xFF;
                require(head >> 5 == TEXT);
                out.writeRaw(JsonStrings.quote(bytes(argument(head))));
                out.writeByte(':');
            }
            value(depth);
        }
        out.writeByte(isObject ? '}' : ']');
    }

    private void simple(int head, long bits) {
        switch (head) {
            case 0xF4 -> write("false");
            case 0xF5 -> write("true");
            case 0xF6 -> write("null");
            case 0xF9 -> write(Float.float16ToFloat((short) bits));
            case 0xFA -> write(Float.intBitsToFloat((int) bits));
            case 0xFB -> write(Double.longBitsToDouble(bits));
            default -> require(false);
        }
    }

    private void typedArray(long tag) {
        var head = in.get() & 0xFF;
        require(head >> 5 == BYTES && tag >= 0 && tag <= BFLOAT);
        var numbers = bytes(argument(head)).asBuffer().order(ByteOrder.LITTLE_ENDIAN);
        out.writeByte('[');
        while (numbers.hasRemaining()) {
            memory.step();
            if (numbers.position() > 0) {
                out.writeByte(',');
            }
            typedNumber((int) tag, numbers);
        }
        out.writeByte(']');
    }

    private void typedNumber(int tag, ByteBuffer numbers) {
        switch (tag) {
            case 64 -> write(Integer.toString(numbers.get() & 0xFF));
            case 69 -> write(Integer.toString(numbers.getChar()));
            case 70 -> write(Integer.toUnsignedString(numbers.getInt()));
            case 71 -> write(Long.toUnsignedString(numbers.getLong()));
            case 72 -> write(Integer.toString(numbers.get()));
            case 77 -> write(Integer.toString(numbers.getShort()));
            case 78 -> write(Integer.toString(numbers.getInt()));
            case 79 -> write(Long.toString(numbers.getLong()));
            case 84 -> write(Float.float16ToFloat(numbers.getShort()));
            case 85 -> write(numbers.getFloat());
            case 86 -> write(numbers.getDouble());
            case (int) BFLOAT -> write(Float.intBitsToFloat(numbers.getChar() << 16));
            default -> require(false);
        }
    }

    private void write(String text) {
        out.writeRaw(Bytes.of(text));
    }

    /// JSON has no infinity; the module reads it as null, too.
    private void write(double number) {
        out.writeRaw(
                Double.isFinite(number)
                        ? JsonNumbers.print(Double.valueOf(number))
                        : JsonText.NULL.bytes());
    }
}
