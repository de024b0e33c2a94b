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
/// each method keeps the view reachable until it has finished reading.
final class TableView<V extends Weighed> implements KeyMap<V> {

    private final Table<V> table;
    private final long version;
    private final Boxes.Version boxes;
    private final int size;

    /// The number of replicas that its records may name.
    private final int replicas;

    private final long weight;

    TableView(Table<V> table, long version, Boxes.Version boxes, int size, long weight) {
        this.table = table;
        this.version = version;
        this.boxes = boxes;
        this.size = size;
        replicas = table.numbers().size();
        this.weight = weight;
    }

    /// See [Table#fitted].
    TableView<V> fitted(Object owner) {
        return table.fitted(owner, this);
    }

    Table<V> table() {
        return table;
    }

    long version() {
        return version;
    }

    @Override
    public Optional<V> find(Bytes key) {
        try {
            return table.reader().find(key, version, boxes);
        } finally {
            Reference.reachabilityFence(this);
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
        try {
            return table.reader().isUsed(place, version);
        } finally {
            Reference.reachabilityFence(this);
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
        try {
            return table.reader().walk(version, boxes, place, count, wanted, action);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public void forEachUnmarked(BiConsumer<? super Bytes, ? super V> action) {
        try {
            table.reader().forEachUnmarked(version, boxes, action);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public void forEachEnd(int mark, PlaceAction action) {
        try {
            table.reader().forEachEnd(version, mark, action);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public void send(Sink<V> sink) {
        try {
            table.reader().send(version, boxes, sink);
        } finally {
            Reference.reachabilityFence(this);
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
