package io.minidote.base;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// The text of a file as editors and shells save it: in UTF-8, UTF-16 or UTF-32, with or without a
/// byte-order mark.
public final class SavedText {

    private SavedText() {}

    /// The text without its byte-order mark. Malformed bytes become U+FFFD.
    public static String decode(byte[] bytes) {
        return new String(bytes, charset(bytes)).replaceFirst("^\uFEFF+", "");
    }

    /// Without a mark, the zero bytes of a Latin first character show the encoding.
    public static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        var first = (bytes[0] & 0xFF) << 8 | bytes[1] & 0xFF;
        if (first == 0xFFFE || first > 0xFF && bytes[1] == 0) {
            return bytes.length >= 4 && bytes[2] == 0 && bytes[3] == 0
                    ? StandardCharsets.UTF_32LE
                    : StandardCharsets.UTF_16LE;
        }
        if (first == 0) {
            return bytes.length >= 4 && bytes[3] != 0
                    ? StandardCharsets.UTF_32BE
                    : StandardCharsets.UTF_8;
        }
        return first == 0xFEFF || bytes[0] == 0
                ? StandardCharsets.UTF_16BE
                : StandardCharsets.UTF_8;
    }
}
