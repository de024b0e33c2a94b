package io.minidote.base;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/// The text of a file in UTF-8, with or without a byte-order mark.
public final class SavedText {

    private SavedText() {}

    /// The text without its byte-order mark.
    ///
    /// @throws IllegalArgumentException with cause and remedy, if the bytes are no such text
    public static String decode(byte[] bytes) {
        for (var each : bytes) {
            if (each == 0) {
                throw new IllegalArgumentException(
                        "it has zero bytes, as UTF-16 and binary files have; save the file as UTF-8");
            }
        }
        var in = ByteBuffer.wrap(bytes);
        try {
            var text = StandardCharsets.UTF_8.newDecoder().decode(in).toString();
            return text.replaceFirst("^\uFEFF+", "");
        } catch (CharacterCodingException malformed) {
            var before = new String(bytes, 0, in.position() + 1, StandardCharsets.UTF_8);
            throw new IllegalArgumentException(
                    "line %d has a byte that is no UTF-8 (0x%02X); save the file as UTF-8"
                            .formatted(before.lines().count(), in.get()),
                    malformed);
        }
    }
}
