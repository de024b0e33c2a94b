package io.minidote.doors.users;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.base.Latin1;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Checks passwords.
///
/// A stored password takes a tenth of a second to check, on one thread for all clients. What was
/// right once is recognised at once afterwards, so a connection for each request stays cheap. A
/// failure is answered late, and later with each one from the same address.
final class Logins implements AutoCloseable {

    private static final String MAC = "HmacSHA256";

    /// How many right passwords are remembered.
    private static final int MOST_REMEMBERED = 10_000;

    /// How many wrong passwords are remembered: a program that has the wrong one tries it often.
    private static final int MOST_WRONG = 1_000;

    /// How many checks may wait for the thread.
    private static final int MOST_WAITING = 10_000;

    private static final long LONGEST_REST = TimeUnit.MILLISECONDS.toNanos(200);

    /// Made anew with each start, so what is remembered is worth nothing elsewhere.
    private final SecretKeySpec secret;

    /// What was right lately: the password as [#mac] has it, by the hash that is stored.
    private final Map<PasswordHash, byte[]> right = recent(MOST_REMEMBERED);

    /// A password that none of these hashes is of.
    private record Tried(List<PasswordHash> hashes, Bytes mac) {}

    private final Map<Tried, Boolean> wrong = recent(MOST_WRONG);

    private final FailedLogins failures = new FailedLogins();

    /// That of `default` in the configuration, as [#mac] has it.
    private volatile Optional<byte[]> configured = Optional.empty();

    /// How long a check took last, in nanoseconds. A refusal without one is as late, so it does not
    /// show whether there is such a user.
    private volatile long usual = TimeUnit.MILLISECONDS.toNanos(100);

    private final FairExecutor checking = new FairExecutor("check-passwords", MOST_WAITING);
    private final ScheduledThreadPoolExecutor late =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().daemon().name("refuse-logins").factory());

    Logins() {
        var key = new byte[32];
        new SecureRandom().nextBytes(key);
        secret = new SecretKeySpec(key, MAC);
        late.setKeepAliveTime(10, TimeUnit.SECONDS);
        late.allowCoreThreadTimeOut(true);
    }

    static <K, V> Map<K, V> recent(int most) {
        return new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1;

            @Override
            protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                return size() > most;
            }
        };
    }

    void password(Optional<Bytes> password) {
        configured = password.map(each -> mac(digest(each)));
    }

    boolean hasPassword() {
        return configured.isPresent();
    }

    void login(
            Optional<User> user,
            Bytes name,
            Bytes password,
            String from,
            Consumer<Boolean> answer) {
        var digest = digest(password);
        if (user.isPresent() && user.get().isOn() && isKnown(user.get(), digest)) {
            failures.forget(from);
            answer.accept(true);
            return;
        }
        var checked = user.filter(User::isOn).filter(each -> !each.passwords().isEmpty());
        var hasRoom =
                checked.isPresent()
                        && checking.execute(from, () -> check(checked.get(), digest, from, answer));
        if (!hasRoom) {
            refuse(name, from, usual, answer);
        }
    }

    /// After a wrong password the thread rests for as long as a check takes, so that guessing does
    /// not take a whole processor.
    private void check(User user, String digest, String from, Consumer<Boolean> answer) {
        var began = System.nanoTime();
        if (isRight(user, digest)) {
            failures.forget(from);
            answer.accept(true);
        } else {
            refuse(user.name(), from, 0, answer);
            LockSupport.parkNanos(Math.min(System.nanoTime() - began, LONGEST_REST));
        }
    }

    /// @param nanos how much later than it would be by the number of failures
    private void refuse(Bytes name, String from, long nanos, Consumer<Boolean> answer) {
        var failure = failures.add(name, from);
        try {
            var _ =
                    late.schedule(
                            () -> answer.accept(false),
                            failure.delay().toNanos() + nanos,
                            TimeUnit.NANOSECONDS);
            if (failure.isFirstUntold()) {
                var _ = late.schedule(failures::tell, 1, TimeUnit.MINUTES);
            }
        } catch (RejectedExecutionException _) {
            answer.accept(false); // the door is closing
        }
    }

    /// Whether a password is right, as far as that can be told at once.
    private boolean isKnown(User user, String digest) {
        var mac = mac(digest);
        if (user.name().equals(Users.DEFAULT) && configured.isPresent()) {
            if (MessageDigest.isEqual(configured.get(), mac)) {
                return true;
            }
        } else if (user.needsNoPassword()) {
            return true;
        }
        synchronized (right) {
            for (var hash : user.passwords()) {
                var known = right.get(hash);
                if (known != null && MessageDigest.isEqual(known, mac)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isRight(User user, String digest) {
        if (isKnown(user, digest)) {
            return true; // another connection was faster
        }
        var tried = new Tried(user.passwords(), Bytes.owning(mac(digest)));
        synchronized (wrong) {
            if (wrong.containsKey(tried)) {
                return false;
            }
        }
        var began = System.nanoTime();
        var computed = new ArrayList<PasswordHash>();
        for (var hash : user.passwords()) {
            var same = computed.stream().filter(hash::isLike).findFirst();
            var mine = same.orElseGet(() -> PasswordHash.of(digest, hash.salt(), hash.rounds()));
            if (same.isEmpty()) {
                computed.add(mine);
            }
            if (hash.isSame(mine)) {
                synchronized (right) {
                    right.put(hash, mac(digest));
                }
                return true;
            }
        }
        usual = System.nanoTime() - began;
        synchronized (wrong) {
            wrong.put(tried, true);
        }
        return false;
    }

    private static String digest(Bytes password) {
        return HexFormat.of().formatHex(Fingerprint.sha256().digest(password.toArray()));
    }

    private byte[] mac(String digest) {
        try {
            var mac = Mac.getInstance(MAC);
            mac.init(secret);
            return mac.doFinal(HexFormat.of().parseHex(digest));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("each JDK has " + MAC, impossible);
        }
    }

    // --- rules with passwords

    /// @param salt for new passwords
    /// @param stored the passwords that the user has
    void prepare(
            List<String> rules,
            String salt,
            List<PasswordHash> stored,
            Consumer<Users.Rules> answer)
            throws WrongRule {
        if (rules.stream().noneMatch(rule -> hashed(rule).isPresent())) {
            answer.accept(new Users.Rules(rules.stream().map(Rule::of).toList()));
            return;
        }
        var hasRoom =
                checking.execute(
                        "",
                        () ->
                                answer.accept(
                                        new Users.Rules(
                                                rules.stream()
                                                        .map(rule -> prepare(rule, salt, stored))
                                                        .toList())));
        if (!hasRoom) {
            throw new WrongRule("too many passwords are being checked; try again");
        }
    }

    /// The SHA-256 of the password that a rule has in the clear or hashed that way.
    private static Optional<String> hashed(String rule) {
        if (rule.startsWith(">") || rule.startsWith("<")) {
            return Optional.of(digest(Latin1.bytes(rule.substring(1))));
        }
        return rule.matches("[#!][0-9a-f]{64}") ? Optional.of(rule.substring(1)) : Optional.empty();
    }

    private static Rule prepare(String rule, String salt, List<PasswordHash> stored) {
        var digest = hashed(rule);
        if (digest.isEmpty()) {
            return Rule.of(rule);
        }
        var hashes = new ArrayList<PasswordHash>();
        hashes.add(PasswordHash.of(digest.get(), salt, PasswordHash.ROUNDS));
        if (rule.startsWith("<") || rule.startsWith("!")) {
            for (var other : stored) {
                if (hashes.stream().noneMatch(other::isLike)) {
                    hashes.add(PasswordHash.of(digest.get(), other.salt(), other.rounds()));
                }
            }
        }
        return new Rule(rule, hashes);
    }

    @Override
    public void close() {
        checking.close();
        late.shutdownNow();
    }
}
