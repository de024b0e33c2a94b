package io.minidote.programs.parts;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Stamp;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/// A field of a hash, assigned and read: where all fields expire some day it may cost more, and
/// where none does nothing.
@State(Scope.Thread)
public class Hashes {

    private static final int FIELDS = 1_000;

    @Param({"false", "true"})
    private boolean expires;

    private RecursiveResetMap hash = RecursiveResetMap.EMPTY;
    private long next = 1;

    @Setup
    public void fill() {
        for (var i = 0; i < FIELDS; i++) {
            hash = assign();
            if (expires) {
                var life = new Expiry.Operation.ExpireAt(Expiry.LATEST - i);
                hash = apply(new Field.Effect<>(new Field<>(name(), Expiry.TYPE), life));
            }
        }
    }

    private Bytes name() {
        return Bytes.of(next % FIELDS);
    }

    private RecursiveResetMap apply(Field.Effect<?, ?, ?> effect) {
        var dot = new Dot(Transactions.ORIGIN, next);
        var stamp = new Stamp(dot, dot, Transactions.before(next), Transactions.time(next));
        return hash.apply(new RecursiveResetMap.Effect.Update(effect), stamp);
    }

    /// The hash stays as it is: what comes of it is another one.
    @Benchmark
    public RecursiveResetMap assign() {
        next++;
        var value = new StringValue.Effect.Assign(Bytes.of(next), List.of());
        return apply(new Field.Effect<>(new Field<>(name(), StringValue.TYPE), value));
    }

    @Benchmark
    public StringValue read() {
        next++;
        return hash.at(Transactions.time(next)).get(new Field<>(name(), StringValue.TYPE));
    }
}
