package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.Intent.Outcome;
import io.minidote.replica.Writing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The requests of one holder of a [FencedLock]. The keys are those of the recipe for Redis
/// clients: a string with the holder's random token and an expiry, and a string that counts the
/// holders.
final class LockRequests {

    private static final String FENCE = ":fence";
    private static final Duration LONGEST = Duration.ofDays(36_500);

    /// A waiting caller watches its own replica, which costs the group nothing.
    private static final Duration LOOK_EVERY = Duration.ofMillis(10);

    private static final Duration ASK_EVERY = Duration.ofSeconds(1);

    private final Minidote database;
    private final Key<StringValue, StringValue.Operation, StringValue.Effect> holder;
    private final Key<StringValue, StringValue.Operation, StringValue.Effect> fence;
    private final Key<Expiry, Expiry.Operation, Expiry.Operation> expiry;
    private final Bytes token = Bytes.of(UUID.randomUUID().toString());

    LockRequests(Minidote database, String bucket, String key) {
        NullCheck.of(bucket, "bucket");
        NullCheck.of(key, "key");
        if (key.endsWith(FENCE)) {
            throw new NotDone.Refused(
                    "'%s' ends with %s, as the key of a fencing number does; choose another name"
                            .formatted(key, FENCE));
        }
        this.database = database;
        holder = new Key<>(Bytes.of(bucket), Bytes.of(key), StringValue.TYPE);
        fence = new Key<>(holder.bucket(), Bytes.of(key + FENCE), StringValue.TYPE);
        expiry = new Key<>(holder.bucket(), holder.key(), Expiry.TYPE);
        database.slots.demand(List.of(holder, fence), each -> each);
    }

    /// Takes the lock if it is free. A repetition after an unknown result finds its own token.
    Optional<FencedLock> tryTake(Duration lease) {
        var millis = millis(lease);
        var result = run(strong(writing -> takeIfFree(writing, millis)));
        return result instanceof Bytes number
                ? Optional.of(new FencedLock(this, Long.parseLong(number.text())))
                : Optional.empty();
    }

    private Outcome takeIfFree(Writing writing, long millis) {
        if (!isHeld(writing) && !writing.types(holder.bucket(), holder.key()).isEmpty()) {
            return new Outcome.Done(false);
        }
        var assignment = new Change<>(holder, new StringValue.Operation.Assign(token));
        var count = new Change<>(fence, new StringValue.Operation.Increment(1));
        var outcome = Change.all(List.of(assignment, end(writing, millis), count)).on(writing);
        return outcome instanceof Outcome.Done
                ? new Outcome.Done(writing.read(fence).value())
                : outcome;
    }

    /// Waits for the holder, and for a majority.
    FencedLock take(Duration lease, Duration patience) {
        var began = System.nanoTime();
        var limit = Math.max(0, TimeUnit.NANOSECONDS.convert(patience));
        while (true) {
            NotDone obstacle;
            try {
                var lock = tryTake(lease);
                if (lock.isPresent()) {
                    return lock.get();
                }
                obstacle =
                        new NotDone.Busy(
                                "the lock " + this,
                                "it has another holder; wait longer, or try again");
            } catch (NotDone.NoQuorum | NotDone.NoReplicas | NotDone.Unknown failed) {
                obstacle = failed;
            }
            var left = limit - (System.nanoTime() - began);
            if (left <= 0 || !awaitFree(Math.min(left, ASK_EVERY.toNanos()))) {
                throw obstacle;
            }
        }
    }

    /// Waits until this replica shows no holder, or the time is over.
    ///
    /// @return false if the thread is interrupted
    private boolean awaitFree(long nanos) {
        var began = System.nanoTime();
        do {
            LockSupport.parkNanos(Math.min(nanos, LOOK_EVERY.toNanos()));
            if (Thread.currentThread().isInterrupted()) {
                return false;
            }
        } while (System.nanoTime() - began < nanos && database.read(holder).exists());
        return true;
    }

    boolean renew(Duration lease) {
        var millis = millis(lease);
        return run(strong(writing -> ifHeld(writing, end(writing, millis)))).equals(true);
    }

    /// Also works after the pattern was removed.
    boolean release() {
        Intent reset =
                writing -> {
                    writing.conditions().requireStrong();
                    return ifHeld(writing, new Change<>(holder, new StringValue.Operation.Reset()));
                };
        return run(reset).equals(true);
    }

    private Outcome ifHeld(Writing writing, Change<?, ?, ?> change) {
        if (!isHeld(writing)) {
            return new Outcome.Done(false);
        }
        var outcome = Change.all(List.of(change)).on(writing);
        return outcome instanceof Outcome.Done ? new Outcome.Done(true) : outcome;
    }

    private boolean isHeld(Writing writing) {
        return writing.read(holder).value().equals(token);
    }

    private Change<?, ?, ?> end(Writing writing, long millis) {
        return new Change<>(
                expiry, new Expiry.Operation.ExpireAt(writing.time().millis() + millis));
    }

    /// Lets the group decide, also if the intent changes nothing.
    private Intent strong(Intent intent) {
        return writing -> {
            for (var key : List.of(holder, fence)) {
                if (!writing.conditions().strong().covers(key.bucket(), key.key())) {
                    return new Outcome.Refused(
                            "a lock needs strong keys, but '%s' is none: call makeStrong(\"%s\", \"%s*\") first"
                                    .formatted(
                                            key.key().text(),
                                            key.bucket().text(),
                                            holder.key().text()));
                }
            }
            writing.conditions().requireStrong();
            return intent.on(writing);
        };
    }

    private Object run(Intent intent) {
        return database.run(intent, VectorClock.EMPTY).result();
    }

    private static long millis(Duration lease) {
        NullCheck.of(lease, "lease");
        if (lease.compareTo(Duration.ofMillis(1)) < 0 || lease.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    "a lease lasts from a millisecond to 100 years, not " + lease);
        }
        return lease.toMillis();
    }

    @Override
    public String toString() {
        return holder.bucket().text() + "/" + holder.key().text();
    }
}
