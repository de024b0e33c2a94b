package io.minidote.base;

import java.nio.charset.StandardCharsets;

/// Text with one character for each byte, so that bytes that are no UTF-8 stay distinct.
public final class Latin1 {

    private Latin1() {}

    public static String text(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
    }

    public static Bytes bytes(String text) {
        return Bytes.owning(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
