package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.budget.Claim;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.backpressure.PatientClient;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Deletion;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.pubsub.Invalidations;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Writing;
import io.minidote.state.StoredIndex;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the content of databases in parts.
///
/// Each part is a transaction, small enough for the writer to finish in a few milliseconds; between
/// two parts the writer serves other requests. The keys are those of the view that is published
/// when all earlier requests of the client are answered. Each part deletes what this replica has
/// seen when the part begins. The view keeps deleted keys in memory, so a long flush takes a newer
/// one when memory is short.
///
/// If a database may have strong keys, the view has the newest ones, so a flush without a quorum is
/// refused before its first part. Strong keys have parts of their own, which come first: the others
/// need no quorum.
///
/// Used by one thread, except for the intents.
final class DatabaseFlush {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseFlush.class);

    /// Maximum number of keys in one part.
    private static final int KEYS = 1_000;

    /// A part gets no more keys when it has this weight.
    private static final long WEIGHT = 1 << 20;

    /// Maximum number of keys that one part passes over.
    private static final int PASSED = 20_000;

    /// The number of keys that are read from the view at a time.
    private static final int AHEAD = 64;

    /// The strong keys of a bucket, or its other keys.
    private record Pass(Bytes bucket, boolean isStrong) {}

    /// The result of a part.
    ///
    /// @param keys the number of keys that it has deleted
    /// @param stay the number of objects that have no reset
    /// @param large the objects whose reset lacks memory
    private record Taken(int keys, int stay, List<Large> large) {}

    /// An object that is emptied in portions.
    ///
    /// @param portions their maximum, because other clients may keep adding elements
    private record Large(Key<?, ?, ?> object, long portions) {}

    private final PatientClient client;
    private final Executor thread;
    private final Duration patience;
    private final List<Bytes> buckets;
    private final Deque<Pass> passes = new ArrayDeque<>();
    private final Deque<Large> large = new ArrayDeque<>();
    private final Deletion deleting;
    private final Invalidations invalidations;
    private Consumer<Response> answer;

    /// Covers all replies so far.
    private VectorClock session;

    private View view = View.EMPTY;

    /// The rules of the first view, so that each key belongs to one pass.
    private StrongKeys strong = View.EMPTY.strong();

    private Pass pass = new Pass(Bytes.EMPTY, false);

    /// The next keys of the pass with their weights, and the place behind them; -1 at its end.
    private final Deque<Map.Entry<Bytes, Long>> ahead = new ArrayDeque<>();

    private long place = -1;

    private long deletedWeight;

    /// The number of remaining objects, which have no reset.
    private int left;

    private long deleted;

    /// @param thread runs the next part after each reply
    /// @param patience the maximum time for which each part waits for the session's clock
    /// @param session the clock of the client
    /// @param answer receives the final result, once
    DatabaseFlush(
            PatientClient client,
            Executor thread,
            Duration patience,
            VectorClock session,
            List<Bytes> buckets,
            Deletion deleting,
            Invalidations invalidations,
            Consumer<Response> answer) {
        this.client = client;
        this.thread = thread;
        this.patience = patience;
        this.session = session;
        this.buckets = buckets;
        this.deleting = deleting;
        this.invalidations = invalidations;
        this.answer = answer;
    }

    /// The first part is empty. It is done when all earlier requests are.
    void begin() {
        ask(List.of(), this::look);
    }

    private void look() {
        if (buckets.stream().noneMatch(client.view().strong()::coversAny)) {
            plan();
            return;
        }
        client.newest(response ->
                soon(() -> {
                    if (response instanceof Response.Covered) {
                        plan();
                    } else {
                        answer.accept(response);
                    }
                }));
    }

    private void plan() {
        var invalidate = invalidations.beginFlush(buckets);
        var reply = answer;
        answer =
                response -> {
                    invalidate.run();
                    reply.accept(response);
                };
        view = client.view();
        strong = view.strong();
        buckets.stream()
                .filter(strong::coversAny)
                .forEach(bucket -> passes.add(new Pass(bucket, true)));
        buckets.forEach(bucket -> passes.add(new Pass(bucket, false)));
        next();
    }

    private void next() {
        renewViewIfMemoryIsShort();
        if (!large.isEmpty()) {
            var first = large.remove();
            ask(writing -> takeSome(writing, first.object(), first.portions()), this::next);
            return;
        }
        var part = part();
        if (!part.isEmpty()) {
            ask(part, this::next);
        } else if (!ahead.isEmpty() || place >= 0 || !passes.isEmpty()) {
            soon(this::next);
        } else if (view.objects().size(StoredIndex.BUCKET) > 0) {
            ask(this::dropIndexes, this::finish);
        } else {
            finish();
        }
    }

    private Intent.Outcome dropIndexes(Writing writing) {
        Databases.dropIndexes(writing, buckets);
        return new Intent.Outcome.Done(new Taken(0, 0, List.of()));
    }

    private void finish() {
        answer.accept(new Response.Updated(session, outcome()));
    }

    private Answer outcome() {
        return left == 0
                ? Answer.OK
                : Answer.error("objects that cannot be reset are left: %d".formatted(left));
    }

    /// The next keys, all of one pass.
    private List<Bytes> part() {
        var keys = new ArrayList<Bytes>();
        var weight = 0L;
        var passed = 0;
        while (keys.size() < KEYS && weight < WEIGHT && passed < PASSED) {
            if (!ahead.isEmpty()) {
                var next = ahead.remove();
                if (strong.covers(pass.bucket(), next.getKey()) == pass.isStrong()) {
                    keys.add(next.getKey());
                    weight += next.getValue();
                } else {
                    passed++;
                }
            } else if (place >= 0) {
                readAhead();
            } else if (keys.isEmpty() && !passes.isEmpty()) {
                pass = passes.remove();
                place = PersistentMap.START;
            } else {
                break;
            }
        }
        deletedWeight += weight;
        return keys;
    }

    private void renewViewIfMemoryIsShort() {
        var budget = Charges.budget();
        if (deletedWeight > budget.size() / 32
                && budget.free(Claim.BACKGROUND) < budget.size() / 2) {
            var newest = client.view(); // empty during a merge in place
            view = newest.objects().size(pass.bucket()) > 0 ? newest : view;
        }
    }

    private void readAhead() {
        var next =
                view.objects()
                        .walk(
                                pass.bucket(),
                                place,
                                AHEAD,
                                (key, slot) -> ahead.add(Map.entry(key, slot.weight(key))));
        place = next == PersistentMap.START ? -1 : next;
    }

    private void ask(List<Bytes> keys, Runnable then) {
        var from = pass;
        ask(writing -> takeAway(writing, from, keys), then);
    }

    private void ask(Intent part, Runnable then) {
        client.update(
                session,
                Instant.now().plus(patience),
                part,
                response -> soon(() -> heard(response, then)));
        client.flush();
    }

    private void soon(Runnable task) {
        try {
            thread.execute(() -> runOrEnd(task));
        } catch (RejectedExecutionException closed) {
            LOG.debug("the door has closed");
        }
    }

    /// A flush without an end would keep the invalidations of all later deletions back.
    private void runOrEnd(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | OutOfMemoryError failed) {
            LOG.error("a flush has failed", failed);
            heard(new Response.Refused(failed.toString()), () -> {});
        }
    }

    private void heard(Response response, Runnable then) {
        if (response instanceof Response.Updated(var clock, Taken taken)) {
            session = session.join(clock);
            left += taken.stay();
            large.addAll(taken.large());
            deleted += taken.keys();
            then.run();
        } else if (deleted > 0
                && !(response instanceof Response.Unknown)
                && Errors.of(response) instanceof Answer.Failure(var error)) {
            var why = error.replace(Errors.NOTHING_HAPPENED, "");
            var partly =
                    "%s; the flush has stopped after it deleted %d keys".formatted(why, deleted);
            answer.accept(new Response.Updated(session, new Answer.Failure(partly)));
        } else {
            answer.accept(response);
        }
    }

    private Intent.Outcome takeAway(Writing writing, Pass from, List<Bytes> keys) {
        if (from.isStrong()) {
            writing.conditions().requireStrong(); // a key may have expired only at this replica
        }
        var bucket = from.bucket();
        var gone = 0;
        var stays = 0;
        var postponed = new ArrayList<Large>();
        for (var key : keys) {
            var wins = deleting.wins(writing, bucket, key);
            var hasGone = false;
            for (var type : writing.types(bucket, key)) {
                var goes =
                        wins && type.reset().isPresent()
                                || reset(writing, new Key<>(bucket, key, type), postponed);
                stays += goes ? 0 : 1;
                hasGone |= goes;
            }
            gone += hasGone ? 1 : 0;
            if (wins) {
                writing.update(new Key<>(bucket, key, Deletions.TYPE), Deletions.Operation.DELETE);
            }
        }
        return new Intent.Outcome.Done(new Taken(gone, stays, postponed));
    }

    private static <S extends Crdt<S, O, E>, O, E> boolean reset(
            Writing writing, Key<S, O, E> key, List<Large> postponed) {
        var reset = key.type().reset();
        if (reset.isEmpty() || !(writing.update(key, reset.get()) instanceof Prepared.Refused<E>)) {
            return reset.isPresent();
        }
        var state = writing.read(key);
        return state.namedByReset() > 0
                && postponed.add(new Large(key, state.weight() / Crdt.SOME));
    }

    private static <S extends Crdt<S, O, E>, O, E> Intent.Outcome takeSome(
            Writing writing, Key<S, O, E> key, long portions) {
        var removal = writing.read(key).removalOfSome(Crdt.SOME);
        var continues =
                portions > 0
                        && removal.isPresent()
                        && writing.update(key, removal.get()) instanceof Prepared.Effect<E>;
        // The portion that empties the key is the last, because clients may write it again.
        var remains = writing.read(key).exists();
        return new Intent.Outcome.Done(
                continues && remains
                        ? new Taken(0, 0, List.of(new Large(key, portions - 1)))
                        : new Taken(0, remains ? 1 : 0, List.of()));
    }
}
