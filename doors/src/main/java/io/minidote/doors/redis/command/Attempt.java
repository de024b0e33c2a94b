package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import io.minidote.budget.HeapFull;
import io.minidote.budget.Price;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Extent;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.execution.InteractiveTransaction;
import io.minidote.replica.ChangeSize;
import io.minidote.replica.Intent;
import io.minidote.replica.RefusalCode;
import io.minidote.replica.Writing;
import io.minidote.state.Bucket;
import io.minidote.transaction.Announcement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs commands inside a transaction. If a command fails after it has made some of its changes,
/// the whole transaction fails, because no part of a command may remain. So it does if a command is
/// refused for memory: later commands rely on it, and the client could not foresee that.
public class Attempt implements Writing, ReadContext {

    /// From this weight on, the copies of a transaction may be logged in parts.
    private static final long LARGE_COPIES = 8 << 20;

    /// Begins the error of a script that the heap, or its own limit, has stopped.
    private static final String NO_MEMORY = "ERR not enough memory";

    private final Writing writing;

    private final Charges memory = Charges.current();

    /// The running command, and the charges before it has listed anything.
    private @Nullable Request running;

    private long chargedBefore;

    private int changes;

    /// The weight of its copies so far.
    private long copied;

    /// The reason why the transaction fails, or empty.
    private String failed = "";

    /// The refusal of an update as too large, or empty. Its command may have ignored it.
    private String tooLarge = "";

    public Attempt(Writing writing) {
        this.writing = writing;
    }

    /// Runs a command as a transaction of its own. A blocking command may wait for an element.
    public static Intent.Outcome run(Writing writing, Command.Changing changing, Request request) {
        var attempt = new Attempt(writing);
        return attempt.outcome(attempt.answer(changing, request), request);
    }

    /// The outcome of a transaction with one command, which may wait for an element.
    public Intent.Outcome outcome(Answer answer, Request request) {
        return answer
                        instanceof
                        Answer.Later(
                                var objects,
                                var atMost,
                                _,
                                var again,
                                var meanwhile,
                                var retry)
                ? new Intent.Outcome.Expects(
                        objects,
                        atMost,
                        Answer.NO_ARRAY,
                        later -> run(later, (then, _) -> again.apply(then), request),
                        meanwhile,
                        retry,
                        null)
                : outcome(answer);
    }

    public Answer answer(Command.Changing changing, Request request) {
        var before = changes;
        Answer answer;
        try {
            memory.charge(Price.WRITE, request.size(), 0);
            running = request;
            chargedBefore = memory.total();
            answer = changing.answer(this, request);
            if (answer instanceof Answer.Later later) {
                memory.charge(Price.KEY, later.objects().size(), 0);
            }
        } catch (HeapFull full) {
            failed = HeapFull.WHY;
            return Errors.HEAP_FULL;
        }
        if (!tooLarge.isEmpty() && !lacksMemory(answer)) {
            answer = Answer.error(tooLarge);
        }
        if (answer instanceof Answer.Failure(var error)
                && (changes > before || lacksMemory(answer))
                && failed.isEmpty()) {
            failed = error.startsWith("ERR ") ? error.substring(4) : error;
        }
        return answer;
    }

    private static boolean lacksMemory(Answer answer) {
        return answer instanceof Answer.Failure(var error)
                && (RefusalCode.TOOLARGE.marks(error) || error.startsWith(NO_MEMORY));
    }

    /// Whether commands run in an interactive transaction, and so on the thread of their
    /// connection.
    public static boolean isInteractive(Writing writing) {
        return writing instanceof Attempt attempt
                ? isInteractive(attempt.writing)
                : writing instanceof InteractiveTransaction;
    }

    public boolean hasFailed() {
        return !failed.isEmpty();
    }

    /// The outcome of the transaction.
    ///
    /// @param answer its reply if it has not failed
    public Intent.Outcome outcome(Answer answer) {
        return failed.isEmpty()
                ? new Intent.Outcome.Done(answer)
                : new Intent.Outcome.Refused(failed);
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        Charges.element();
        return writing.read(key);
    }

    @Override
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
        return writing.types(bucket, key);
    }

    @Override
    public void fetch(Bytes bucket, List<Bytes> keys) {
        writing.fetch(bucket, keys);
    }

    @Override
    public boolean isOnlyWriter() {
        return writing.isOnlyWriter();
    }

    @Override
    public Dot next() {
        return writing.next();
    }

    @Override
    public HybridTime time() {
        return writing.time();
    }

    @Override
    public long expiredUpTo() {
        return writing.expiredUpTo();
    }

    @Override
    public void announce(Announcement announcement) {
        writing.announce(announcement);
        changes++;
    }

    @Override
    public Conditions conditions() {
        return writing.conditions();
    }

    @Override
    public void changesAll(Bytes bucket) {
        writing.changesAll(bucket);
    }

    @Override
    public int level() {
        return writing.level();
    }

    @Override
    public void copies(long weight) {
        copied += weight;
        if (copied > LARGE_COPIES) {
            memory.charge(Price.PARTS, 0, copied);
        }
        writing.copies(weight);
    }

    @Override
    public Bucket bucket(Bytes bucket) {
        return writing.bucket(bucket);
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> Prepared<E> update(Key<S, O, E> key, O operation) {
        memory.step();
        if (operation instanceof JsonOperation.All(var changes)) {
            memory.charge(Price.LEAF, changes.size(), 0);
        } else if (running != null && memory.total() - chargedBefore >= Price.LIST.of(2, 0)) {
            chargeResult(key, operation, running.weight());
        }
        var prepared = writing.update(key, operation);
        if (prepared instanceof Prepared.Effect<E>) {
            changes++;
        } else if (prepared instanceof Prepared.Refused<E>(var why)
                && RefusalCode.TOOLARGE.marks(why)) {
            tooLarge = why;
        }
        return prepared;
    }

    @Override
    public long now() {
        return writing.time().millis();
    }

    /// Charges an operation that may be made of stored elements. The door has admitted the bytes of
    /// the request, and a single long value can't be split.
    private <S extends Crdt<S, O, E>, O, E> void chargeResult(
            Key<S, O, E> key, O operation, long admitted) {
        var size = ChangeSize.ofOperation(operation);
        if (size.bytes() <= admitted) {
            return;
        }
        var heap =
                Price.RESULT.of(size.elements(), size.bytes() - Math.max(admitted, size.longest()));
        if (operation instanceof AddWinsSet.Operation.Remove
                || operation instanceof ScoredSet.Operation.Remove) {
            var others = Math.max(0, Extent.elements(writing.read(key)) - size.elements());
            heap +=
                    Math.min(
                            size.bytes() / size.elements() * others,
                            Price.LEAF.of(size.elements(), 0));
        }
        memory.charge(Price.COPY, 0, heap);
    }
}
