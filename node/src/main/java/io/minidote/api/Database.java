package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DisableWinsFlag;
import io.minidote.crdt.EnableWinsFlag;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.MultiValueRegister;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.replica.Change;
import io.minidote.replica.Watched;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Objects by bucket and key, each with the operations of its type.
///
/// The same handles come from a [Minidote], from a [Session], which sees everything it has seen or
/// done before, from a [Transaction], which sees one moment and happens as a whole, and from
/// [Earlier], which does not change any more. An object without updates is as its type begins: 0,
/// empty, disabled.
///
/// All calls wait, so they are at home on virtual threads, and throw a [NotDone].
public abstract sealed class Database permits Minidote, Session, Transaction, Earlier {

    /// The object's state: its value, and what its type lets one ask more cheaply.
    public abstract <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key);

    /// Makes all changes, from left to right, or none.
    public abstract void update(List<Change<?, ?, ?>> changes);

    /// Makes one change.
    public <S extends Crdt<S, O, E>, O, E> void update(Key<S, O, E> key, O operation) {
        update(List.of(new Change<>(key, operation)));
    }

    /// The keys of a bucket that begin with a prefix, in no meaningful order. With shards, these
    /// are the keys of this shard.
    ///
    /// The stream is lazy, and shows the moment of this call. It keeps that moment's data in memory
    /// until it ends or is closed. It examines every key of the bucket.
    ///
    /// @param prefix empty for all keys
    public Stream<String> keys(String bucket, String prefix) {
        return keys(NullCheck.bytes(bucket, "bucket"), NullCheck.bytes(prefix, "prefix"))
                .map(Bytes::text);
    }

    /// The same for keys that are no UTF-8 text.
    public Stream<Bytes> keys(Bytes bucket, Bytes prefix) {
        return scan(new Watched.OfPrefix(bucket, prefix));
    }

    abstract Stream<Bytes> scan(Watched.OfPrefix keys);

    /// Reads and updates one object without another update in between. For a strong key the group
    /// orders that. The function may run several times.
    ///
    /// @param sample names the object, and is as large as the data that the function brings
    abstract <S extends Crdt<S, O, E>, O, E, R> R inOneStep(
            Change<S, O, E> sample, Function<OpenObject<S, O>, R> step);

    private <S extends Crdt<S, O, E>, O, E> ObjectPlace<S, O> place(
            String bucket, String name, DataType<S, O, E> type) {
        var key = new Key<>(NullCheck.bytes(bucket, "bucket"), NullCheck.bytes(name, "key"), type);
        return new ObjectPlace<>() {
            @Override
            public S read() {
                return Database.this.read(key);
            }

            @Override
            public void update(O operation) {
                Database.this.update(key, operation);
            }

            @Override
            public boolean updateIf(Predicate<S> condition, O operation) {
                return inOneStep(
                        new Change<>(key, operation),
                        object -> {
                            var holds = condition.test(object.read());
                            if (holds) {
                                object.update(operation);
                            }
                            return holds;
                        });
            }

            @Override
            public String toString() {
                return key.toString();
            }
        };
    }

    public Counter counter(String bucket, String key) {
        return new Counter(place(bucket, key, ResettableCounter.TYPE));
    }

    public Bounded boundedCounter(String bucket, String key) {
        return new Bounded(place(bucket, key, BoundedCounter.TYPE));
    }

    public EnableWins flag(String bucket, String key) {
        return new EnableWins(place(bucket, key, EnableWinsFlag.TYPE));
    }

    public DisableWins disableWinsFlag(String bucket, String key) {
        return new DisableWins(place(bucket, key, DisableWinsFlag.TYPE));
    }

    public AddWins set(String bucket, String key) {
        return new AddWins(place(bucket, key, AddWinsSet.TYPE));
    }

    public RemoveWins removeWinsSet(String bucket, String key) {
        return new RemoveWins(place(bucket, key, RemoveWinsSet.TYPE));
    }

    public TwoPhase twoPhaseSet(String bucket, String key) {
        return new TwoPhase(place(bucket, key, TwoPhaseSet.TYPE));
    }

    public GrowOnly growOnlySet(String bucket, String key) {
        return new GrowOnly(place(bucket, key, GrowOnlySet.TYPE));
    }

    public Register register(String bucket, String key) {
        return new Register(place(bucket, key, LastWriterWinsRegister.TYPE));
    }

    public MultiRegister multiValueRegister(String bucket, String key) {
        return new MultiRegister(place(bucket, key, MultiValueRegister.TYPE));
    }

    public Text string(String bucket, String key) {
        return new Text(place(bucket, key, StringValue.TYPE));
    }

    public Items sequence(String bucket, String key) {
        return new Items(place(bucket, key, Sequence.TYPE));
    }

    public EventLog stream(String bucket, String key) {
        return new EventLog(place(bucket, key, EntryStream.TYPE));
    }

    public Scores sortedSet(String bucket, String key) {
        return new Scores(place(bucket, key, ScoredSet.TYPE));
    }

    public Distinct hyperLogLog(String bucket, String key) {
        return new Distinct(place(bucket, key, HyperLogLog.TYPE));
    }

    public Document json(String bucket, String key) {
        return new Document(this, bucket, key);
    }

    public Entries map(String bucket, String key) {
        return new Entries(place(bucket, key, RecursiveResetMap.TYPE));
    }

    public GrowingEntries growOnlyMap(String bucket, String key) {
        return new GrowingEntries(place(bucket, key, GrowOnlyMap.TYPE));
    }

    /// The time to live of a key, with all its objects.
    public Lifetime lifetime(String bucket, String key) {
        return new Lifetime(place(bucket, key, Expiry.TYPE));
    }
}
