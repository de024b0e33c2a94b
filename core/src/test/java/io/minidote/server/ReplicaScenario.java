package io.minidote.server;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Response;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Replicas of one cluster, and helpers that several tests of them share.
@InEachLayout
abstract class ReplicaScenario {

    static final Bytes BUCKET = Bytes.of("b");

    static final Key<ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            COUNTER = new Key<>(BUCKET, Bytes.of("counter"), ResettableCounter.TYPE);

    static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SET =
            new Key<>(BUCKET, Bytes.of("set"), AddWinsSet.TYPE);

    static final Key<StringValue, StringValue.Operation, StringValue.Effect> STRING =
            new Key<>(BUCKET, Bytes.of("string"), StringValue.TYPE);

    static Change<?, ?, ?> increment(long n) {
        return new Change<>(COUNTER, new ResettableCounter.Operation.Increment(n));
    }

    static Change<?, ?, ?> add(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Add(List.of(Bytes.of(element))));
    }

    static Change<?, ?, ?> assign(String value) {
        return new Change<>(STRING, new StringValue.Operation.Assign(Bytes.of(value)));
    }

    static Change<?, ?, ?> incrementString() {
        return new Change<>(STRING, new StringValue.Operation.Increment(1));
    }

    static VectorClock clockOf(Response response) {
        return ((Response.Updated) response).clock();
    }

    static Set<Object> clocks(Cluster cluster) {
        var clocks = new TreeSet<Object>((a, b) -> a.toString().compareTo(b.toString()));
        cluster.machines.values().forEach(machine -> clocks.add(machine.view.clock()));
        return clocks;
    }
}
