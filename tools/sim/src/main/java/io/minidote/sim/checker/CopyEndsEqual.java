package io.minidote.sim.checker;

import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Expiry;
import io.minidote.membership.Upgrade;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/// A copy that follows the reported changes of a node equals the node's view. Moves, Redis servers
/// that follow, and the caches of tracking clients rely on this.
///
/// Looked at: all keys of each [Event.Copied].
public final class CopyEndsEqual extends Checker {

    public static final String PROMISE = "a copy ends equal";

    CopyEndsEqual() {
        super(PROMISE);
    }

    /// The content of all keys that clients see. The feed leaves out the progress of an upgrade.
    public static Map<Location, Map<Object, Object>> content(View view) {
        var all = new LinkedHashMap<Location, Map<Object, Object>>();
        for (var bucket : view.objects().buckets()) {
            if (!bucket.equals(Upgrade.BUCKET)) {
                view.forEachKey(
                        bucket,
                        key -> {
                            var at = new Location(bucket, key);
                            all.put(at, content(view, at));
                        });
            }
        }
        return all;
    }

    /// The parts of a key with their values: its objects, the fields of its maps, and its expiry.
    public static Map<Object, Object> content(View view, Location key) {
        var parts = new LinkedHashMap<Object, Object>();
        for (var type : view.types(key.bucket(), key.key())) {
            var value = value(view, key, type);
            if (value instanceof Map<?, ?> fields) {
                fields.forEach((field, each) -> parts.put(List.of(type.name(), field), each));
            }
            parts.put(type.name(), value instanceof Map ? "fields" : value);
        }
        if (!parts.isEmpty()) {
            view.read(key.expiry()).due().ifPresent(due -> parts.put(Expiry.TYPE.name(), due));
        }
        return parts;
    }

    private static <S extends Crdt<S, O, E>, O, E> Object value(
            View view, Location key, DataType<S, O, E> type) {
        return view.read(key.object(type)).value();
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Copied(var at, var copy, var view)) {
            var shown = content(view);
            var keys = new LinkedHashSet<>(shown.keySet());
            keys.addAll(copy.keySet());
            for (var key : keys) {
                var original = shown.getOrDefault(key, Map.of());
                var copied = copy.getOrDefault(key, Map.of());
                check(
                        original.equals(copied),
                        "%s shows %s at %s, and its follower has %s",
                        at,
                        original,
                        key,
                        copied);
            }
        }
    }
}
