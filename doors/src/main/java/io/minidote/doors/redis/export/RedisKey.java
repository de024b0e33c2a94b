package io.minidote.doors.redis.export;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamEntry;
import io.minidote.crdt.StreamId;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.data.KeySpace;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// A key as Redis holds it.
///
/// @param value the object that Redis commands see; null if Redis has no such key
/// @param due the time of its expiry, in milliseconds since 1970
record RedisKey(@Nullable Crdt<?, ?, ?> value, OptionalLong due) {

    static final RedisKey ABSENT = new RedisKey(null, OptionalLong.empty());

    /// In place of a number of databases: each bucket counts as one.
    static final int ALL_BUCKETS = -1;

    /// Number of elements that are read at a time.
    static final int PAGE = 128;

    /// The latest expiry of a field that Redis accepts.
    private static final long LATEST_OF_FIELD = (1L << 46) - 1;

    private static final List<DataType<?, ?, ?>> TYPES =
            List.of(
                    StringValue.TYPE,
                    RecursiveResetMap.TYPE,
                    AddWinsSet.TYPE,
                    ScoredSet.TYPE,
                    Sequence.TYPE,
                    HyperLogLog.TYPE,
                    EntryStream.TYPE);

    /// @param databases number of buckets that are databases
    static RedisKey of(View view, Location at, int databases, Omissions omissions) {
        var found = view.find(at.bucket(), at.key());
        var types = found.types();
        if (types.isEmpty()) {
            return ABSENT;
        }
        var index = at.bucket().integer().orElse(-1);
        if (databases != ALL_BUCKETS && (index < 0 || index >= databases)) {
            if (!at.bucket().text().startsWith("minidote:")) {
                omissions.add(at, "a key of a bucket that is no database");
            }
            return ABSENT;
        }
        var shown = KeySpace.shown(types).orElseThrow();
        Crdt<?, ?, ?> value = null;
        for (var type : types) {
            if (type == shown && TYPES.contains(type)) {
                value = found.get(type);
            } else {
                omissions.add(at, "an object of the type " + type.name());
            }
        }
        if (value instanceof RecursiveResetMap hash && hash.strings() < hash.size()) {
            omissions.add(at, "fields that are no strings");
            value = hash.strings() == 0 ? null : hash;
        }
        return value == null ? ABSENT : new RedisKey(value, found.get(Expiry.TYPE).due());
    }

    /// Visits the keys of all buckets, bucket by bucket.
    static void forEach(View view, Consumer<Location> action) {
        for (var bucket : view.objects().buckets()) {
            view.forEachKey(bucket, key -> action.accept(new Location(bucket, key)));
        }
    }

    /// The expiry of a field.
    static OptionalLong due(RecursiveResetMap hash, Bytes field) {
        var due =
                hash.expires()
                        ? hash.get(new Field<>(field, Expiry.TYPE)).due()
                        : OptionalLong.empty();
        return due.orElse(0) > LATEST_OF_FIELD ? OptionalLong.of(LATEST_OF_FIELD) : due;
    }

    static void forEach(AddWinsSet set, Consumer<Bytes> action) {
        walk(place -> set.members().walk(place, PAGE, action));
    }

    static void forEach(ScoredSet set, Consumer<ScoredSet.Scored> action) {
        walk(place -> set.walk(place, PAGE, action));
    }

    private static void walk(LongUnaryOperator step) {
        var place = 0L;
        do {
            place = step.applyAsLong(place);
        } while (place != 0);
    }

    /// Visits the elements from index `from` up to, not including, `to`.
    static void forEach(Sequence list, long from, long to, Consumer<Bytes> action) {
        for (var at = from; at < to; at += PAGE) {
            list.slice(at, Math.min(at + PAGE, to)).forEach(action);
        }
    }

    /// Visits the entries with ids from `from` to `to`. Clients at two replicas may have chosen the
    /// same id; Redis gets the first such entry.
    static void forEach(
            EntryStream stream, StreamId from, StreamId to, Consumer<StreamEntry> action) {
        for (var next = Optional.of(from); next.isPresent(); ) {
            var page = stream.range(next.get(), to, PAGE);
            for (var i = 0; i < page.size(); i++) {
                if (i == 0 || !page.get(i).id().equals(page.get(i - 1).id())) {
                    action.accept(page.get(i));
                }
            }
            next =
                    page.size() < PAGE || page.getLast().id().equals(to)
                            ? Optional.empty()
                            : page.getLast().id().next();
        }
    }
}
