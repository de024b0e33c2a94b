package io.minidote.strong;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Writing;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// The commit of an interactive transaction as a strong transaction. Such a transaction is made on
/// the newest state, so it requires some objects to be as in its view: those that the client has
/// named, the strong ones that it changes, and lists, whose operations name positions. If it
/// empties a bucket, that must have no new strong key.
public final class StrongCommit {
    private StrongCommit() {}

    /// @param drafted the intent after a run on `view`
    public static Intent of(
            Intent intent, TransactionBuilder drafted, View view, List<Key<?, ?, ?>> unchanged) {
        var required = new LinkedHashMap<Key<?, ?, ?>, Crdt<?, ?, ?>>();
        unchanged.forEach(key -> required.put(key, view.read(key)));
        drafted.strongWrites().decided().forEach(key -> required.put(key, view.read(key)));
        var buckets = List.copyOf(drafted.strongWrites().decidedBuckets());
        return intent.instead(writing -> {
            var changed = new ArrayList<Key<?, ?, ?>>();
            required.forEach((key, then) -> {
                Crdt<?, ?, ?> now = writing.read(key);
                if (now != then && !now.value().equals(then.value())) {
                    changed.add(key);
                }
            });
            if (changed.isEmpty()) {
                buckets.forEach(bucket -> addNew(writing, view, bucket, changed));
            }
            return changed.isEmpty()
                    ? intent.on(writing)
                    : new Intent.Outcome.Done(new Response.Changed(changed));
        });
    }

    /// Adds the strong objects of a bucket that the view lacks.
    private static void addNew(Writing writing, View view, Bytes bucket, List<Key<?, ?, ?>> added) {
        var keys = new ArrayList<Bytes>();
        var all = writing.bucket(bucket);
        var place = 0L;
        do {
            place =
                    all.walk(
                            place,
                            Integer.MAX_VALUE,
                            key -> writing.conditions().strong().covers(bucket, key),
                            (key, _) -> keys.add(key));
        } while (place != 0);
        for (var key : keys) {
            for (var type : writing.types(bucket, key)) {
                var object = new Key<>(bucket, key, type);
                if (!view.read(object).exists()) {
                    added.add(object);
                }
            }
        }
    }
}
