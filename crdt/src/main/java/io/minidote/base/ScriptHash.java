package io.minidote.base;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// The name of a script: the SHA-1 of its text, in hexadecimal digits.
public final class ScriptHash {

    private ScriptHash() {}

    public static Bytes of(Bytes text) {
        try {
            return Bytes.of(
                    HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-1").digest(text.toArray())));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JDK has SHA-1", e);
        }
    }
}
