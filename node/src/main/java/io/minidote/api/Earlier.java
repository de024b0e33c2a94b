package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.replica.Change;
import io.minidote.replica.Watched;
import io.minidote.state.View;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// All objects as they were at an earlier moment. Holds on to their memory for as long as it is
/// held itself.
public final class Earlier extends Database {

    private final View view;
    private final Minidote database;

    Earlier(View view, Minidote database) {
        this.database = database;
        this.view = view;
    }

    /// What had happened by then. At any replica [Minidote#at(VectorClock)] shows the same with it.
    public VectorClock clock() {
        return view.membership().abridged(view.clock());
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        database.slots.demand(key);
        database.used(key);
        return view.read(key);
    }

    /// @throws NotDone.Refused always
    @Override
    public void update(List<Change<?, ?, ?>> changes) {
        var _ = NullCheck.copy(changes, "changes");
        throw refusal();
    }

    @Override
    Stream<Bytes> scan(Watched.OfPrefix keys) {
        database.slots.demand(keys);
        return KeyScan.of(view, keys.bucket(), keys.prefix());
    }

    @Override
    <S extends Crdt<S, O, E>, O, E, R> R inOneStep(
            Change<S, O, E> sample, Function<OpenObject<S, O>, R> step) {
        throw refusal();
    }

    private static NotDone refusal() {
        return new NotDone.Refused("what was at an earlier moment cannot be changed");
    }
}
