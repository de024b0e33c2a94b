package io.minidote.doors.redis.connection;

import io.minidote.budget.HeapFull;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.heap.Reruns;
import io.minidote.doors.redis.access.MoveRefusals;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.strong.Forwardable;
import io.minidote.doors.users.User;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Writing;
import io.minidote.shard.Slots;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A command or a transaction as the [Intent] that the writer runs, in a batch or alone.
abstract class WriterCall implements Intent, Intent.Facts, Forwardable {

    private static final Outcome NOT_RUN = new Outcome.Refused("it was given up");

    final CommandRunner.Each runners;
    private final Reruns runs = new Reruns();
    private @Nullable BatchRun batch;
    private int index;

    WriterCall(CommandRunner.Each runners) {
        this.runners = runners;
    }

    /// @param user the client's, in the state of `writing`
    abstract Outcome run(Writing writing, Optional<User> user);

    /// Makes the reply from a view. Only for a call that [only looks][#onlyLooks].
    abstract Answer read(CommandRunner runner, ReadContext context);

    /// Whether its reply takes so little memory that measuring would cost more than making it.
    abstract boolean isSmall();

    abstract boolean changesUsers();

    boolean mayBlock() {
        return false;
    }

    /// The slot of its keys.
    int slot() {
        return Slots.NONE;
    }

    /// MOVED if it was refused because the database has moved; otherwise null.
    final @Nullable Answer redirection(Object result, Client client) {
        var move = client.replica().view().move();
        return result instanceof Response.Refused && move.hasMoved()
                ? MoveRefusals.moved(move, slot())
                : null;
    }

    /// The reply if it was given up.
    Answer givenUp(Answer why) {
        return why;
    }

    final void join(BatchRun run, int place) {
        batch = run;
        index = place;
    }

    final void leaveBatch() {
        batch = null;
    }

    @Override
    public final Facts facts() {
        return this;
    }

    @Override
    public final Outcome on(Writing writing) {
        try (var _ = Charges.open(writing, runs)) {
            return runInBatch(writing);
        } catch (HeapFull _) {
            return onlyLooks()
                    ? new Outcome.Done(Errors.HEAP_FULL)
                    : new Outcome.Refused(HeapFull.WHY);
        } finally {
            runs.undoUnused();
        }
    }

    /// Undoes its effects outside the data, because the writer's answer has none of its results.
    final void undo() {
        runs.undoAll();
    }

    private Outcome runInBatch(Writing writing) {
        var shared = batch;
        if (shared == null) {
            return run(writing, runners.atWriter().user(ReadContext.of(writing)));
        }
        if (!shared.begin()) {
            return NOT_RUN;
        }
        // The writer runs many calls of a pipeline before their first reply is sent.
        var outcome =
                isSmall()
                        ? run(writing, shared.user(writing))
                        : Charges.behind(shared.unsent(), () -> run(writing, shared.user(writing)));
        if (changesUsers()) {
            shared.forgetUser();
        }
        if (outcome instanceof Outcome.Expects && mayBlock()) {
            shared.stopAt(index);
            return NOT_RUN;
        }
        return outcome;
    }
}
