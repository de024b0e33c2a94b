package io.minidote.base;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/// A short hash of a series of byte strings: the first 72 bits of their SHA-256, in base64.
public final class Fingerprint {

    /// In characters.
    public static final int LENGTH = 12;

    private final MessageDigest digest = sha256();

    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("each JDK has SHA-256", impossible);
        }
    }

    public Fingerprint add(Bytes item) {
        add(item.length());
        digest.update(item.asBuffer());
        return this;
    }

    public Fingerprint add(String item) {
        return add(Bytes.of(item));
    }

    public Fingerprint add(int item) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(item).array());
        return this;
    }

    /// Adds a piece without its length, so the division into pieces does not count.
    public void addRaw(ByteBuffer piece) {
        digest.update(piece);
    }

    /// All 256 bits, for a comparison of data that clients have chosen.
    public Bytes finishWhole() {
        return Bytes.owning(digest.digest());
    }

    public Bytes finish() {
        return Bytes.copyOf(Base64.getUrlEncoder().encode(digest.digest()), 0, LENGTH);
    }
}
