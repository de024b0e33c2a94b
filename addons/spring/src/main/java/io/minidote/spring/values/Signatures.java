package io.minidote.spring.values;

import io.minidote.base.Bytes;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.replica.Change;
import io.minidote.spring.store.Store;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Proves that an instance of the program has written some bytes.
///
/// The first instance that needs a key creates it. Instances that don't see each other may each
/// create one, and all of these count. A value follows its key in causal order.
final class Signatures {

    /// The ports of every release with users refuse this bucket, and `ACL` ignores a set in it.
    private static final Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> KEYS =
            new Key<>(Bytes.of("minidote:users"), Bytes.of("signing keys"), GrowOnlySet.TYPE);

    private static final String ALGORITHM = "HmacSHA256";
    private static final int LENGTH = 32;

    private final Store store;

    Signatures(Store store) {
        this.store = store;
    }

    /// The content, followed by its signature.
    ///
    /// @throws io.minidote.api.NotDone if there is no key, and the node refuses a new one
    byte[] sign(byte[] content) {
        if (keys().isEmpty()) {
            createKey();
        }
        var signed = Arrays.copyOf(content, content.length + LENGTH);
        var signature = signature(keys().iterator().next(), content);
        System.arraycopy(signature, 0, signed, content.length, LENGTH);
        return signed;
    }

    /// The content; empty unless one of the keys has signed it.
    Optional<byte[]> verify(byte[] signed) {
        if (signed.length < LENGTH) {
            return Optional.empty();
        }
        var content = Arrays.copyOf(signed, signed.length - LENGTH);
        var claimed = Arrays.copyOfRange(signed, content.length, signed.length);
        return keys().stream()
                        .anyMatch(key -> MessageDigest.isEqual(signature(key, content), claimed))
                ? Optional.of(content)
                : Optional.empty();
    }

    private Collection<Bytes> keys() {
        return store.db().read(KEYS).value();
    }

    private void createKey() {
        var key = new byte[LENGTH];
        new SecureRandom().nextBytes(key);
        var addition =
                new Change<>(KEYS, new GrowOnlySet.Operation.Add(List.of(Bytes.copyOf(key))));
        store.update(
                Store.Copies.NONE,
                LENGTH,
                writing -> writing.read(KEYS).exists() ? List.of() : List.of(addition));
    }

    private static byte[] signature(Bytes key, byte[] content) {
        try {
            var mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.toArray(), ALGORITHM));
            return mac.doFinal(content);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
