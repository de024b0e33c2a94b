package io.minidote.spring.values;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The signing keys of a cluster and their ends, as the elements of a set that only grows.
///
/// A signature covers some bytes and their place, and begins with the id of its key. A *plain* key,
/// of release 0.8, signs only the bytes.
final class KeyRing {

    /// The length of a signature, of a secret, and so of a plain key.
    static final int LENGTH = 32;

    /// Unsigned JSON ends like a key with this id.
    static final long UNSIGNED = 0;

    /// The first bytes of the other elements.
    private static final byte KEY = (byte) 0xFE;

    private static final byte END = (byte) 0xFF;

    private static final int END_LENGTH = 1 + 2 * Long.BYTES;
    private static final String ALGORITHM = "HmacSHA256";

    private final Map<Long, Bytes> keys = new LinkedHashMap<>();
    private final Map<Long, Bytes> plainKeys = new LinkedHashMap<>();
    private final Map<Long, Instant> ends = new HashMap<>();

    KeyRing(Collection<Bytes> elements) {
        for (var element : elements) {
            if (element.length() == LENGTH) {
                plainKeys.put(id(element), element);
            } else if (element.length() == 1 + LENGTH && element.at(0) == KEY) {
                keys.put(id(element), element);
            } else if (element.length() == END_LENGTH && element.at(0) == END) {
                var end = element.slice(1, END_LENGTH).asBuffer();
                ends.merge(
                        end.getLong(),
                        Instant.ofEpochMilli(end.getLong()),
                        (one, other) -> one.isBefore(other) ? one : other);
            }
        }
    }

    // --- new elements

    static Bytes newKey() {
        var key = random(1 + LENGTH);
        key[0] = KEY;
        return Bytes.owning(key);
    }

    static Bytes newPlainKey() {
        return Bytes.owning(random(LENGTH));
    }

    /// Of several ends of a key, the earliest counts.
    static Bytes end(long id, Instant time) {
        var end = ByteBuffer.allocate(END_LENGTH).put(END).putLong(id);
        return Bytes.owning(end.putLong(time.toEpochMilli()).array());
    }

    private static byte[] random(int length) {
        var bytes = new byte[length];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }

    private static long id(Bytes key) {
        return ByteBuffer.wrap(Fingerprint.sha256().digest(key.toArray())).getLong();
    }

    // --- the keys

    List<Long> ids() {
        var ids = new ArrayList<>(keys.keySet());
        ids.addAll(plainKeys.keySet());
        return ids;
    }

    boolean hasPlainKey() {
        return !plainKeys.isEmpty();
    }

    List<Long> endlessPlainKeys() {
        return plainKeys.keySet().stream().filter(id -> !hasEnd(id)).toList();
    }

    /// The key for new signatures.
    Optional<Long> current() {
        return keys.keySet().stream().filter(id -> !hasEnd(id)).findFirst();
    }

    boolean hasEnd(long id) {
        return ends.containsKey(id);
    }

    /// Whether some key that still counts has an end.
    boolean hasEndAfter(Instant time) {
        return ends.values().stream().anyMatch(time::isBefore);
    }

    boolean lasts(long id, Instant time) {
        return time.isBefore(ends.getOrDefault(id, Instant.MAX));
    }

    // --- signatures

    /// There must be a [#current] key.
    byte[] sign(Bytes place, byte[] bytes) {
        return sign(current().orElseThrow(), place, bytes);
    }

    byte[] signPlainly(byte[] bytes) {
        return mac(plainKeys.values().iterator().next()).doFinal(bytes);
    }

    boolean accepts(byte[] signature, Bytes place, byte[] bytes, Instant now) {
        if (signature.length != LENGTH) {
            return false;
        }
        var id = ByteBuffer.wrap(signature).getLong();
        return keys.containsKey(id)
                && lasts(id, now)
                && MessageDigest.isEqual(sign(id, place, bytes), signature);
    }

    boolean acceptsPlainly(byte[] signature, byte[] bytes, Instant now) {
        return plainKeys.entrySet().stream()
                .anyMatch(key ->
                        lasts(key.getKey(), now)
                                && MessageDigest.isEqual(
                                        mac(key.getValue()).doFinal(bytes), signature));
    }

    /// Whether some bytes end with a signature that names a key without an end. Verifies nothing.
    boolean namesEndlessKey(Bytes signed) {
        if (signed.length() < LENGTH) {
            return false;
        }
        var id = signed.slice(signed.length() - LENGTH, signed.length()).asBuffer().getLong();
        return keys.containsKey(id) && !hasEnd(id);
    }

    private byte[] sign(long id, Bytes place, byte[] bytes) {
        var mac = mac(Objects.requireNonNull(keys.get(id)));
        mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(place.length()).array());
        mac.update(place.asBuffer());
        var code = Arrays.copyOf(mac.doFinal(bytes), LENGTH - Long.BYTES);
        return ByteBuffer.allocate(LENGTH).putLong(id).put(code).array();
    }

    private static Mac mac(Bytes key) {
        try {
            var mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.toArray(), ALGORITHM));
            return mac;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
