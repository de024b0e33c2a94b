package io.minidote.store;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.ReplicaNumbers;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// One version of a [Table]. While it is reachable, its content stays in memory: see [Views]. So
/// each method keeps its lease reachable until it has finished reading.
final class TableView<V extends Weighed> implements KeyMap<V> {

    private final Table<V> table;
    private volatile Views.Lease lease;
    private final Boxes.Version boxes;
    private final int size;

    /// The number of replicas that its records may name.
    private final int replicas;

    private final long weight;

    TableView(Table<V> table, Views.Lease lease, Boxes.Version boxes, int size, long weight) {
        this.table = table;
        this.lease = lease;
        this.boxes = boxes;
        this.size = size;
        replicas = table.numbers().size();
        this.weight = weight;
    }

    /// Continues with a later version that has the same content in other blocks.
    void renew(Views.Lease later) {
        lease = later;
    }

    Table<V> table() {
        return table;
    }

    long version() {
        return lease.version();
    }

    @Override
    public Optional<V> find(Bytes key) {
        var held = lease;
        try {
            return table.reader().find(key, held.version(), boxes);
        } finally {
            Reference.reachabilityFence(held);
        }
    }

    @Override
    public long fetch(List<Bytes> keys) {
        var places = new int[keys.size()];
        for (var i = 0; i < places.length; i++) {
            places[i] = Places.place(keys.get(i));
        }
        return table.reader().load(places, places.length);
    }

    @Override
    public void walkPlaces(long from, IntPredicate action) {
        table.reader().walkPlaces((int) from, action::test);
    }

    @Override
    public boolean isUsed(int place) {
        var held = lease;
        try {
            return table.reader().isUsed(place, held.version());
        } finally {
            Reference.reachabilityFence(held);
        }
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public long weight() {
        return weight;
    }

    @Override
    public long walk(
            long place,
            int count,
            Predicate<Bytes> wanted,
            BiConsumer<? super Bytes, ? super V> action) {
        var held = lease;
        try {
            return table.reader().walk(held.version(), boxes, place, count, wanted, action);
        } finally {
            Reference.reachabilityFence(held);
        }
    }

    @Override
    public void forEachUnmarked(BiConsumer<? super Bytes, ? super V> action) {
        var held = lease;
        try {
            table.reader().forEachUnmarked(held.version(), boxes, action);
        } finally {
            Reference.reachabilityFence(held);
        }
    }

    @Override
    public void forEachEnd(int mark, PlaceAction action) {
        var held = lease;
        try {
            table.reader().forEachEnd(held.version(), mark, action);
        } finally {
            Reference.reachabilityFence(held);
        }
    }

    @Override
    public void send(Sink<V> sink) {
        var held = lease;
        try {
            table.reader().send(held.version(), boxes, sink);
        } finally {
            Reference.reachabilityFence(held);
        }
    }

    @Override
    public ReplicaNumbers numbers() {
        var copy = new ReplicaNumbers();
        while (copy.size() < replicas) {
            copy.add(table.numbers().replica(copy.size() + 1));
        }
        return copy;
    }

    @Override
    public Editor<V> edit(Object owner) {
        if (table.isOwned(owner, this)) {
            return table;
        }
        var copy = ValueMap.<V>empty().edit(owner);
        forEach(copy::put);
        return copy;
    }
}
