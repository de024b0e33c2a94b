package io.minidote.link.tcp;

import io.minidote.base.Bytes;
import io.minidote.link.Standing;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The password that both ends of a connection without TLS prove, without sending it.
///
/// Each side sends a random challenge. A proof is an HMAC of both challenges and the caller's
/// hello. The caller proves first, so a stranger that calls gets nothing to test guesses against.
///
/// Release 0.8 can't prove a password. While the cluster may have such members, a node admits
/// callers without a proof if they have the name of a member, or if it has called their process.
final class PeerPassword {

    static final int CHALLENGE_BYTES = 16;
    static final int PROOF_BYTES = 32;

    private static final String MAC = "HmacSHA256";
    private static final Bytes SALT = Bytes.of("minidote peers");

    /// Makes each guess cost some milliseconds.
    private static final int ROUNDS = 20_000;

    private static final int MOST_CALLED = 1_000;
    private static final SecureRandom RANDOM = new SecureRandom();

    enum Side {
        CALLER,
        CALLED
    }

    /// The challenges of one connection.
    record Challenges(Bytes ofCaller, Bytes ofCalled) {}

    private final Supplier<String> password;

    /// The processes of release 0.8 that have answered a call of this node.
    private final LinkedHashSet<Long> called = new LinkedHashSet<>();

    private String latest = "";
    private @Nullable SecretKeySpec key;

    /// @param password is asked for each proof, so it may change
    PeerPassword(Supplier<String> password) {
        this.password = password;
    }

    static Bytes challenge() {
        var random = new byte[CHALLENGE_BYTES];
        RANDOM.nextBytes(random);
        return Bytes.owning(random);
    }

    LinkFrame.Proof proof(Side side, Challenges challenges, LinkFrame.Hello hello) {
        try {
            var mac = Mac.getInstance(MAC);
            mac.init(key());
            mac.update((byte) (side == Side.CALLER ? 1 : 2));
            mac.update(challenges.ofCaller().toArray());
            mac.update(challenges.ofCalled().toArray());
            return new LinkFrame.Proof(Bytes.owning(mac.doFinal(hello.encode(0))));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("each JDK has " + MAC, impossible);
        }
    }

    boolean isRight(
            LinkFrame.Proof shown, Side side, Challenges challenges, LinkFrame.Hello hello) {
        return MessageDigest.isEqual(
                shown.mac().toArray(), proof(side, challenges, hello).mac().toArray());
    }

    private synchronized SecretKeySpec key() throws GeneralSecurityException {
        var now = password.get();
        if (key == null || !now.equals(latest)) {
            var spec = new PBEKeySpec(now.toCharArray(), SALT.toArray(), ROUNDS, 256);
            var derived = SecretKeyFactory.getInstance("PBKDF2With" + MAC).generateSecret(spec);
            key = new SecretKeySpec(derived.getEncoded(), MAC);
            latest = now;
        }
        return key;
    }

    /// Notes a node of release 0.8 that has answered a call.
    synchronized void answeredWithoutProof(Introduction node) {
        called.add(node.process());
        if (called.size() > MOST_CALLED) {
            called.removeFirst();
        }
    }

    /// Whether a caller needs no proof.
    synchronized boolean exempts(Introduction caller, Standing standing) {
        return !standing.allProvePasswords()
                && (standing.members().contains(caller.name())
                        || called.contains(caller.process()));
    }
}
