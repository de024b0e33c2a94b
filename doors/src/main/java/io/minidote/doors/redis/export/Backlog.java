package io.minidote.doors.redis.export;

import io.minidote.budget.Account;
import io.minidote.budget.MemoryBudget;
import io.minidote.clock.VectorClock;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.Changes;
import io.minidote.doors.redis.types.RedisTypes;
import io.minidote.move.MoveIntent;
import io.minidote.replica.CopyNeed;
import io.minidote.replica.Intent;
import io.minidote.replica.KeyChange;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import io.minidote.replica.WithCopyNeed;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// The keys that have changed since the view that a follower has, in bounded memory.
final class Backlog implements AutoCloseable {

    /// A view, and all keys in which it may differ from the view of the previous cut, if both are
    /// taken [as reported][View#asReported].
    record Cut(View view, Map<Location, Changes> keys) {}

    /// The pause before the replica is asked again, if its queue was full.
    private static final Duration RETRY = Duration.ofMillis(10);

    private final ReplicaAccess replica;
    private final Account memory;
    private final Consumer<String> giveUp;
    private final Thread reader = Thread.currentThread();
    private final Runnable stopListening;

    // Guarded by this.
    private Map<Location, Changes> keys = new HashMap<>();
    private boolean isLost;

    /// The calling thread is unparked when there are changes.
    ///
    /// @param limit the maximum memory in bytes
    /// @param giveUp receives the reason if the follower needs all data again
    Backlog(ReplicaAccess replica, long limit, Consumer<String> giveUp) {
        this.replica = replica;
        var budget = Charges.budget();
        memory = budget.open(MemoryBudget.Holder.FOLLOWERS, Math.min(limit, budget.size() / 16));
        this.giveUp = giveUp;
        stopListening = replica.notice(this::add);
    }

    private synchronized void add(KeyChange change) {
        if (isLost) {
            return;
        }
        if (!(change instanceof KeyChange.OfKey ofKey)) {
            lose(
                    "this node has copied all data from another one, or many expired keys have returned");
            return;
        }
        if (keys.isEmpty()) {
            LockSupport.unpark(reader);
        }
        var known = keys.size();
        var changes =
                keys.computeIfAbsent(new Location(ofKey.bucket(), ofKey.key()), _ -> new Changes());
        var growth =
                keys.size() > known ? Changes.WEIGHT + ofKey.key().weight() : -changes.weight();
        RedisTypes.note(ofKey, changes);
        if (!memory.add(growth + changes.weight())) {
            lose(
                    "the changes that it lacks take more than %d bytes (limit.client-output, or a sixteenth of the heap)"
                            .formatted(memory.limit()));
        }
    }

    private void lose(String why) {
        drop();
        giveUp.accept(why);
    }

    private synchronized void drop() {
        isLost = true;
        keys = new HashMap<>();
        memory.clear();
    }

    synchronized boolean isEmpty() {
        return keys.isEmpty();
    }

    /// Takes the changes up to the newest view.
    ///
    /// It is made in the reply to an update that changes nothing. Replies follow the reports of
    /// their view on the same thread, so no other view is published meanwhile.
    Cut cut() throws IOException, InterruptedException {
        var deadline = Instant.now().plus(Follower.PATIENCE);
        while (Instant.now().isBefore(deadline)) {
            var replies = new ArrayBlockingQueue<Object>(1);
            replica.update(
                    VectorClock.EMPTY,
                    deadline,
                    new MoveIntent(
                            new WithCopyNeed(
                                    _ -> new Intent.Outcome.Done(Answer.OK), CopyNeed.NEVER)),
                    response ->
                            replies.add(response instanceof Response.Updated ? take() : response));
            replica.flush();
            switch (replies.take()) {
                case Cut cut -> {
                    return cut;
                }
                case Response.Busy _ -> Thread.sleep(RETRY);
                case Object other -> throw new IOException("the node answers " + other);
            }
        }
        throw new IOException("the node's queue stays full");
    }

    /// A [Cut], or a refusal.
    private synchronized Object take() {
        var cut = new Cut(replica.view(), keys);
        keys = new HashMap<>();
        memory.clear();
        return isLost ? new Response.Refused("changes were dropped") : cut;
    }

    @Override
    public void close() {
        stopListening.run();
        drop();
    }
}
