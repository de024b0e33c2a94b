package io.minidote.doors.users;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/// A password as it is stored: salted, and hashed so slowly that guessing takes long.
///
/// What is hashed is the SHA-256 of the password in hexadecimal digits, because ACL SETUSER may be
/// given just that.
///
/// @param salt in hexadecimal digits, as the hash
record PasswordHash(int rounds, String salt, String hash) {

    /// As many as OWASP recommends for this function.
    static final int ROUNDS = 210_000;

    /// A stored password that takes longer to check is none of ours.
    private static final int MOST_ROUNDS = 10_000_000;

    private static final String ALGORITHM = "PBKDF2WithHmacSHA512";
    private static final String NAME = "pbkdf2-sha512";
    private static final int BITS = 256;

    private static final Pattern FORM =
            Pattern.compile(NAME + ":([0-9]{1,8}):([0-9a-f]{16,64}):([0-9a-f]{64})");

    /// Takes about a tenth of a second.
    static PasswordHash of(String sha256, String salt, int rounds) {
        var form =
                new PBEKeySpec(sha256.toCharArray(), HexFormat.of().parseHex(salt), rounds, BITS);
        try {
            var hash = SecretKeyFactory.getInstance(ALGORITHM).generateSecret(form).getEncoded();
            return new PasswordHash(rounds, salt, HexFormat.of().formatHex(hash));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("each JDK has " + ALGORITHM, impossible);
        }
    }

    static Optional<PasswordHash> parse(String text) {
        var match = FORM.matcher(text);
        if (!match.matches()) {
            return Optional.empty();
        }
        var rounds = Integer.parseInt(match.group(1));
        return rounds < 1 || rounds > MOST_ROUNDS
                ? Optional.empty()
                : Optional.of(new PasswordHash(rounds, match.group(2), match.group(3)));
    }

    /// Whether one computation tells both.
    boolean isLike(PasswordHash other) {
        return rounds == other.rounds && salt.equals(other.salt);
    }

    /// Takes the same time for every difference.
    boolean isSame(PasswordHash other) {
        return isLike(other)
                && MessageDigest.isEqual(
                        hash.getBytes(StandardCharsets.US_ASCII),
                        other.hash.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public String toString() {
        return "%s:%d:%s:%s".formatted(NAME, rounds, salt, hash);
    }
}
