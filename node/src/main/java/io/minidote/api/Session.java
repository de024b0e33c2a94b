package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.replica.Change;
import io.minidote.replica.RequestId;
import io.minidote.replica.Watched;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// A client's requests, one after another: each sees all that the session has seen and done before.
///
/// Its [#clock] may be carried to another replica, as an object or as text
/// ([io.minidote.codec.ClockText]), and a session there goes on from it. Threads may share one.
public final class Session extends Database {

    private final Minidote database;
    private VectorClock clock;

    public Session(Minidote database, VectorClock clock) {
        this.database = NullCheck.of(database, "database");
        this.clock = NullCheck.of(clock, "clock");
    }

    /// Everything this session has seen and done.
    public synchronized VectorClock clock() {
        return clock;
    }

    private synchronized void saw(VectorClock more) {
        clock = clock.join(more);
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        database.slots.demand(key);
        var view = database.view(clock());
        saw(view.clock());
        database.used(key);
        return view.read(key);
    }

    /// The values of all keys at one moment.
    public List<Object> read(List<Key<?, ?, ?>> keys) {
        var values = database.readObjects(keys, clock());
        saw(values.clock());
        return values.values();
    }

    @Override
    public void update(List<Change<?, ?, ?>> changes) {
        saw(database.updateObjects(changes, clock()));
    }

    /// The same, once, however often it is asked for: see [Minidote#updateObjects(List,
    /// VectorClock, RequestId)].
    public void update(List<Change<?, ?, ?>> changes, RequestId request) {
        saw(database.updateObjects(changes, clock(), request));
    }

    @Override
    Stream<Bytes> scan(Watched.OfPrefix keys) {
        database.slots.demand(keys);
        var view = database.view(clock());
        saw(view.clock());
        return KeyScan.of(view, keys.bucket(), keys.prefix());
    }

    @Override
    <S extends Crdt<S, O, E>, O, E, R> R inOneStep(
            Change<S, O, E> sample, Function<OpenObject<S, O>, R> step) {
        var single = database.step(sample, step);
        var updated = database.run(single.intent(), clock());
        saw(updated.clock());
        return single.result(updated);
    }

    /// Begins an interactive transaction on a view with all that this session has seen and done.
    public Transaction transaction() {
        var transaction = database.transaction(clock());
        transaction.onCommit(this::saw);
        return transaction;
    }
}
