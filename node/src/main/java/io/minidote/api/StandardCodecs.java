package io.minidote.api;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minidote.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;

/// The conversions behind the constants of [Codec].
final class StandardCodecs {

    private StandardCodecs() {}

    /// [String#getBytes] would store a lone surrogate as a question mark.
    static byte[] utf8(String text) throws CharacterCodingException {
        var buffer = UTF_8.newEncoder().encode(CharBuffer.wrap(text));
        var bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    static String text(byte[] bytes) throws CharacterCodingException {
        return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    }

    static byte[] digits(Number integer) {
        return integer.toString().getBytes(US_ASCII);
    }

    /// Like Redis, it writes 2.0 as `2`.
    static byte[] decimal(Double number) {
        if (number.isNaN()) {
            throw new IllegalArgumentException("Redis clients can't read NaN");
        }
        var text = number.toString();
        return (text.endsWith(".0") ? text.substring(0, text.length() - 2) : text)
                .getBytes(US_ASCII);
    }

    static Double number(byte[] bytes) {
        return Bytes.copyOf(bytes)
                .number()
                .orElseThrow(() -> new NumberFormatException("the bytes are no decimal number"));
    }
}
