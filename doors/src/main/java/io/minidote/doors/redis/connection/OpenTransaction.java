package io.minidote.doors.redis.connection;

import io.minidote.budget.HeapFull;
import io.minidote.crdt.Key;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.access.RequestSlots;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Limits;
import io.minidote.doors.redis.strong.LocalAttempt;
import io.minidote.execution.InteractiveTransaction;
import io.minidote.replica.CopyNeed;
import io.minidote.replica.Intent;
import io.minidote.replica.WithCopyNeed;
import io.minidote.shard.Slots;
import io.minidote.state.TakenBack;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// The commands of a client from MINIDOTE.BEGIN to MINIDOTE.COMMIT. Each is answered at once, from
/// the transaction's view and its own changes, which other clients do not see before the commit.
/// Runs on the connection's event loop.
final class OpenTransaction {

    private final long number;
    private final Limits limits;

    /// Empty once a commit is impossible.
    private Optional<InteractiveTransaction> sketch;

    /// The memory of its changes, which the commit makes once more.
    private final AtomicLong changes = new AtomicLong();

    private String over = "";
    private long bytes;
    private CopyNeed copyNeed = CopyNeed.IF_CHANGED;
    private int slot = Slots.NONE;
    private Optional<Request> first = Optional.empty();

    /// @param number the replica's number of the transaction
    OpenTransaction(long number, InteractiveTransaction sketch, Limits limits) {
        this.number = number;
        this.limits = limits;
        this.sketch = Optional.of(sketch);
    }

    long number() {
        return number;
    }

    /// Makes a commit impossible, and releases the memory. Only an abort remains.
    ///
    /// @param why the reason, as text
    void end(String why) {
        sketch = Optional.empty();
        over = why;
    }

    /// OK if a commit is possible; otherwise the reason.
    Answer state() {
        return sketch.isPresent()
                ? Answer.OK
                : Answer.error(
                        "the transaction has failed, and has changed nothing: %s; MINIDOTE.ABORT ends it"
                                .formatted(over));
    }

    /// Runs a command that reads or changes data.
    Answer answer(Command command, Request request) {
        var common = RequestSlots.add(slot, command, request);
        if (common == Slots.SEVERAL) {
            return RequestSlots.CROSS_SLOT;
        }
        slot = common;
        first = first.or(() -> Optional.of(request));
        bytes += request.weight();
        if (bytes > limits.query()) {
            end("its commands have more than %d bytes (limit.query)".formatted(limits.query()));
        }
        if (sketch.isEmpty()) {
            return state();
        }
        var here = sketch.get();
        var reading = command.reading();
        try (var _ = Charges.open()) {
            return reading.isPresent()
                    ? reading.get().answer(ReadContext.of(here), request)
                    : Charges.behind(changes, () -> change(here, command, request));
        } catch (HeapFull full) {
            end(HeapFull.WHY);
            return state();
        } catch (TakenBack ended) {
            end(ended.why());
            return state();
        }
    }

    /// The changes of a single command cannot be undone. So a command that fails after its first
    /// change ends the transaction.
    private Answer change(InteractiveTransaction here, Command command, Request request) {
        if (command.copyNeed(request, here) == CopyNeed.ALWAYS) {
            copyNeed = CopyNeed.ALWAYS;
        }
        var attempt = LocalAttempt.interactive(here, command, request);
        var answer = attempt.answer(command.changing().orElseThrow(), request);
        if (attempt.outcome(answer) instanceof Intent.Outcome.Refused(var why)) {
            end("a command failed after some of its changes, or for lack of memory: " + why);
        }
        return answer;
    }

    /// The first command. Later ones may differ when the client runs the transaction again, because
    /// they depend on the answers.
    Optional<Request> first() {
        return first;
    }

    long weight() {
        return bytes;
    }

    List<Key<?, ?, ?>> unchanged(boolean all) {
        return sketch.map(open -> open.unchanged(all)).orElse(List.of());
    }

    /// All changes, as one intent.
    Intent intent() {
        var intent = new WithCopyNeed(sketch.orElseThrow().intent(Answer.OK), copyNeed);
        try {
            Charges.bytes(Math.min(changes.get(), Charges.budget().size() / 2));
            return intent;
        } catch (HeapFull _) {
            return intent.instead(_ -> new Intent.Outcome.Refused(HeapFull.WHY));
        }
    }
}
