package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.budget.Price;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.execution.InteractiveTransaction;
import io.minidote.replica.Change;
import io.minidote.replica.ChangeSize;
import io.minidote.replica.Intent;
import io.minidote.replica.RefusalCode;
import io.minidote.replica.RequestId;
import io.minidote.replica.ValueLimit;
import io.minidote.replica.Watched;
import io.minidote.shard.Slots;
import io.minidote.state.TakenBack;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// An interactive transaction: sees one moment and what it has done itself, and happens as a whole
/// when it is committed.
///
/// What others do meanwhile is concurrent with it, and their updates and its own are brought
/// together as the types say; unless it is to happen only [#ifUnchanged]. Closing it without a
/// commit aborts it. For one thread at a time.
public final class Transaction extends Database implements AutoCloseable {

    private enum State {
        OPEN,
        COMMITTED,
        ABORTED
    }

    private final Minidote database;
    private final ValueLimit limit;
    private final long number;
    private final InteractiveTransaction sketch;
    private boolean ifUnchanged;
    private boolean mayWrite;
    private Consumer<VectorClock> onCommit = _ -> {};
    private State state = State.OPEN;

    /// The first key that it read, or its first change. Later steps may differ when the transaction
    /// runs again, because they depend on the data.
    private Optional<Object> firstStep = Optional.empty();

    /// The heap for its changes, which are made twice: here, and by the commit.
    private final ChangeReservation memory = new ChangeReservation();

    /// The refusal of a change for lack of memory, which the commit repeats.
    private Optional<String> lackOfMemory = Optional.empty();

    /// The slot of its keys so far, in a database with shards.
    private int slot = Slots.NONE;

    Transaction(Minidote database, ValueLimit limit, long number, InteractiveTransaction sketch) {
        this.database = database;
        this.limit = limit;
        this.number = number;
        this.sketch = sketch;
    }

    /// From now on this transaction is committed only if everything it has read, before or after
    /// this call, still shows the same at this replica then: the first of two that read and change
    /// the same wins, be it a remote one. Else the commit throws [NotDone.Changed].
    public Transaction ifUnchanged() {
        requireOpen();
        ifUnchanged = true;
        return this;
    }

    void onCommit(Consumer<VectorClock> action) {
        onCommit = action;
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        requireOpen();
        slot = database.slots.add(slot, key);
        firstStep = firstStep.or(() -> Optional.of(key));
        database.used(key);
        try {
            return sketch.read(key);
        } catch (TakenBack ended) {
            throw new NotDone.Busy("limit.old-versions", ended.why());
        }
    }

    /// Tries the changes out, so that this transaction sees them. A refused one is thrown at once;
    /// those before it stand. After a refusal for lack of memory, the commit is refused too.
    @Override
    public void update(List<Change<?, ?, ?>> changes) {
        var more = NullCheck.copy(changes, "changes");
        requireOpen();
        mayWrite |= !more.isEmpty();
        try {
            more.forEach(this::update);
        } catch (TakenBack ended) {
            throw new NotDone.Busy("limit.old-versions", ended.why());
        }
    }

    private <S extends Crdt<S, O, E>, O, E> void update(Change<S, O, E> change) {
        slot = database.slots.add(slot, change.key());
        firstStep = firstStep.or(() -> Optional.of(change));
        var size = ChangeSize.of(List.of(change));
        var refusal = limit.refusal(size.longest());
        if (refusal.isEmpty()) {
            refusal = memory.add(2 * size.heap());
            lackOfMemory = refusal.isPresent() ? refusal : lackOfMemory;
        }
        if (refusal.isPresent()) {
            throw new NotDone.Refused(refusal.get());
        }
        if (sketch.update(change.key(), change.operation(), limit)
                instanceof Prepared.Refused<E>(var why)) {
            if (RefusalCode.TOOLARGE.marks(why)) {
                lackOfMemory = Optional.of(change.key() + ": " + why);
            }
            memory.charge(Price.COPY, 0, -2 * size.heap());
            throw new NotDone.Refused(change.key() + ": " + why);
        }
    }

    @Override
    Stream<Bytes> scan(Watched.OfPrefix keys) {
        requireOpen();
        database.slots.demand(keys);
        try {
            var changed = sketch.changedKeys(keys.bucket());
            return Stream.concat(
                    changed.keySet().stream()
                            .filter(key -> key.startsWith(keys.prefix()))
                            .filter(key -> changed.getOrDefault(key, false)),
                    KeyScan.of(() -> sketch.unchangedKeys(keys.bucket()), keys.prefix())
                            .filter(key -> !changed.containsKey(key)));
        } catch (TakenBack ended) {
            throw new NotDone.Busy("limit.old-versions", ended.why());
        }
    }

    @Override
    <S extends Crdt<S, O, E>, O, E, R> R inOneStep(
            Change<S, O, E> sample, Function<OpenObject<S, O>, R> step) {
        mayWrite = true;
        return step.apply(
                new OpenObject<>() {
                    @Override
                    public S read() {
                        return Transaction.this.read(sample.key());
                    }

                    @Override
                    public void update(O operation) {
                        Transaction.this.update(sample.key(), operation);
                    }
                });
    }

    /// Makes it happen, everywhere and as a whole.
    ///
    /// @return a clock that covers it
    public VectorClock commit() {
        requireOpen();
        state = State.COMMITTED;
        return submit(intent());
    }

    /// The same, once: if a transaction with this request id has happened, this one does not. A
    /// caller without an answer to a commit may run the whole transaction again, here or elsewhere.
    ///
    /// @throws NotDone.Refused if the id was used for a request that began with another read or
    ///   change
    public VectorClock commit(RequestId request) {
        NullCheck.of(request, "request");
        requireOpen();
        state = State.COMMITTED;
        return submit(Minidote.once(intent(), request, firstStep));
    }

    private Intent intent() {
        if (lackOfMemory.isPresent()) {
            var refused = new Intent.Outcome.Refused(lackOfMemory.get());
            return _ -> refused;
        }
        var intent = sketch.intent(number);
        return mayWrite ? intent : intent.reading();
    }

    private VectorClock submit(Intent intent) {
        var clock = database.commit(number, sketch.unchanged(ifUnchanged), intent).clock();
        onCommit.accept(clock);
        return clock;
    }

    /// Ends it as if it had never been.
    public void abort() {
        requireOpen();
        state = State.ABORTED;
        database.abort(number);
    }

    @Override
    public void close() {
        if (state == State.OPEN) {
            abort();
        }
    }

    private void requireOpen() {
        if (state != State.OPEN) {
            throw new IllegalStateException(
                    state == State.COMMITTED
                            ? "the transaction was committed before"
                            : "the transaction was aborted before");
        }
    }
}
