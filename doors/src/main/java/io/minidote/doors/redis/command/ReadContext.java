package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.users.UserData;
import io.minidote.replica.Writing;
import io.minidote.state.Bucket;
import io.minidote.state.Objects;
import io.minidote.state.View;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// The state that a read sees, be it the published view or a transaction in the making: one moment,
/// with everything before it.
public interface ReadContext extends UserData {

    /// The types of which a client sees an object at this key, in the order of the catalogue.
    List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key);

    /// Loads the memory of keys that are about to be read, where that can be done for several at a
    /// time: see [io.minidote.store.KeyMap#fetch].
    default void fetch(Bytes bucket, List<Bytes> keys) {}

    /// What time it is, in milliseconds since 1970: what is seen has not expired long before that.
    long now();

    /// The format level whose rules are in force.
    int level();

    /// @param clock that of the replica: a view may be older than now, and a life goes on
    static ReadContext of(View view, InstantSource clock) {
        return new ReadContext() {

            /// A command asks for the types at a key and then for its object.
            private Bytes latestBucket = Bytes.EMPTY;

            private Bytes latestKey = Bytes.EMPTY;
            private Optional<Objects.Found> latest = Optional.empty();

            /// Means nothing, but keeps the loads from being optimized away.
            private long fetched;

            @Override
            public void fetch(Bytes bucket, List<Bytes> keys) {
                fetched += view.objects().fetch(bucket, keys);
            }

            private Objects.Found find(Bytes bucket, Bytes key) {
                if (latest.isEmpty() || key != latestKey || !bucket.equals(latestBucket)) {
                    latest = Optional.of(view.find(bucket, key));
                    latestBucket = bucket;
                    latestKey = key;
                }
                return latest.get();
            }

            @Override
            public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
                Charges.element();
                return find(key.bucket(), key.key()).get(key.type());
            }

            @Override
            public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
                return find(bucket, key).types();
            }

            @Override
            public long now() {
                return Math.max(view.time().millis(), clock.millis());
            }

            @Override
            public int level() {
                return view.level();
            }

            @Override
            public Bucket bucket(Bytes bucket) {
                return view.bucket(bucket);
            }

            @Override
            public Object moment() {
                return view.clock();
            }
        };
    }

    static ReadContext of(Writing writing) {
        return writing instanceof Attempt attempt ? attempt : new Attempt(writing);
    }

    /// Reads a view at its own time, so that nothing expires meanwhile.
    static ReadContext atTimeOf(View view) {
        return of(view, view.time()::instant);
    }
}
