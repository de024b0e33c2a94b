package io.minidote.doors.users;

import io.minidote.base.Bytes;
import java.nio.charset.StandardCharsets;

/// Rules as text in which each letter is one byte: names and patterns may have any bytes.
final class RuleText {

    private RuleText() {}

    static String of(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
    }

    /// For messages to people.
    static String shown(String text) {
        return bytes(text).text();
    }

    static Bytes bytes(String text) {
        return Bytes.owning(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
