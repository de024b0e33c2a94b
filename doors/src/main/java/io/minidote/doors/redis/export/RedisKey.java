package io.minidote.doors.redis.export;

import io.minidote.crdt.Crdt;
import io.minidote.crdt.Expiry;
import io.minidote.doors.redis.types.Changes;
import io.minidote.doors.redis.types.KeyCommands;
import io.minidote.doors.redis.types.Omissions;
import io.minidote.doors.redis.types.RdbOutput;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.doors.redis.types.RedisTypes;
import io.minidote.state.Location;
import io.minidote.state.StoredIndex;
import io.minidote.state.View;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A key as Redis holds it.
///
/// @param value the object that Redis commands see; null if Redis has no such key
/// @param due the time of its expiry, in milliseconds since 1970
record RedisKey(@Nullable Value<?> value, OptionalLong due) {

    /// An object with its type.
    record Value<S extends Crdt<S, ?, ?>>(RedisType<S, ?, ?> type, S state) {

        @SuppressWarnings("unchecked") // the object is of this type
        private static <S extends Crdt<S, O, E>, O, E> @Nullable Value<S> of(
                RedisType<S, O, E> type, Crdt<?, ?, ?> state, Consumer<String> omitted) {
            return type.isExported((S) state, omitted) ? new Value<>(type, (S) state) : null;
        }

        void writeRdb(RdbOutput out) {
            type.writeRdb(state, out);
        }

        void complete(RdbOutput.Dialect file, KeyCommands out) {
            type.complete(state, file, out);
        }

        @SuppressWarnings("unchecked") // the types are equal
        void writeChange(@Nullable Value<?> old, Changes changes, KeyCommands out) {
            if (old == null
                    || old.type != type
                    || changes.isWhole()
                    || !type.writeDifference((S) old.state, state, changes, out)) {
                type.create(state, out);
            }
        }
    }

    static final RedisKey ABSENT = new RedisKey(null, OptionalLong.empty());

    /// In place of a number of databases: each bucket counts as one.
    static final int ALL_BUCKETS = -1;

    /// @param databases number of buckets that are databases
    static RedisKey of(View view, Location at, int databases, Omissions omissions) {
        var found = view.find(at.bucket(), at.key());
        var types = found.types();
        if (types.isEmpty()) {
            return ABSENT;
        }
        var index = at.bucket().integer().orElse(-1);
        if (databases != ALL_BUCKETS && (index < 0 || index >= databases)) {
            if (at.bucket().equals(StoredIndex.BUCKET)) {
                StoredIndex.at(at.key())
                        .ifPresent(stored -> IndexCommand.report(view, stored, omissions));
            } else if (!at.bucket().text().startsWith("minidote:")) {
                omissions.add(at, "a key of a bucket that is no database");
            }
            return ABSENT;
        }
        var shown = RedisTypes.shown(types).orElseThrow();
        Value<?> value = null;
        for (var type : types) {
            var kind = type == shown ? RedisTypes.of(type).orElse(null) : null;
            if (kind == null) {
                omissions.add(at, "an object of the type " + type.name());
            } else {
                value = Value.of(kind, found.get(type), content -> omissions.add(at, content));
            }
        }
        return value == null ? ABSENT : new RedisKey(value, found.get(Expiry.TYPE).due());
    }

    /// Visits the keys of all buckets, bucket by bucket.
    static void forEach(View view, Consumer<Location> action) {
        for (var bucket : view.objects().buckets()) {
            view.forEachKey(bucket, key -> action.accept(new Location(bucket, key)));
        }
    }
}
