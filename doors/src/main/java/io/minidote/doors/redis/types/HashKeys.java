package io.minidote.doors.redis.types;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.types.RdbOutput.Dialect;
import java.util.LongSummaryStatistics;
import java.util.OptionalLong;
import java.util.function.Consumer;

/// Hashes: the strings in a map, with their expiries.
public final class HashKeys
        extends RedisType<RecursiveResetMap, RecursiveResetMap.Operation, Effect> {

    public static final HashKeys KIND = new HashKeys();

    private static final int HASH = 4;
    private static final int EXPIRING_HASH_OF_VALKEY = 22;
    private static final int EXPIRING_HASH_OF_REDIS = 24;

    /// The latest expiry of a field that Redis accepts.
    private static final long LATEST_OF_FIELD = (1L << 46) - 1;

    private HashKeys() {
        super(RecursiveResetMap.TYPE, "hash", "hashtable", 'h');
    }

    @Override
    public String event(Effect effect) {
        return switch (effect) {
            case Effect.Update(Field.Effect<?, ?, ?>(_, StringValue.Effect.Increment _)) ->
                    "hincrby";
            case Effect.Update(Field.Effect<?, ?, ?>(_, StringValue.Effect.IncrementDecimal _)) ->
                    "hincrbyfloat";
            case Effect.Update(Field.Effect<?, ?, ?>(_, Expiry.Operation life)) ->
                    expiryEvent(life).equals(KeyEvent.NONE)
                            ? KeyEvent.NONE
                            : "h" + expiryEvent(life);
            case Effect.Update _, Effect.Assign _ -> "hset";
            case Effect.Remove _ -> "hdel";
            case Effect.Clear _, Effect.ClearWithLives _ -> unnamed(type(), effect);
        };
    }

    /// The event for the expiry of a key. That of a field begins with an h.
    public static String expiryEvent(Expiry.Operation life) {
        return switch (life) {
            case Expiry.Operation.ExpireAt _ -> "expire";
            case Expiry.Operation.Persist _ -> "persist";
            case Expiry.Operation.Give given when given.since().isEmpty() ->
                    given.persists() ? "persist" : "expire";
            default -> KeyEvent.NONE;
        };
    }

    @Override
    public boolean isExported(RecursiveResetMap hash, Consumer<String> omitted) {
        if (hash.strings() < hash.size()) {
            omitted.accept("fields that are no strings");
        }
        return hash.strings() > 0;
    }

    @Override
    public void writeRdb(RecursiveResetMap hash, RdbOutput out) {
        var dues = new LongSummaryStatistics();
        if (hash.expires()) {
            hash.forEach(StringValue.TYPE, (field, _) -> due(hash, field).ifPresent(dues));
        }
        if (dues.getCount() > 0 && out.dialect == Dialect.ANY) {
            out.omit("the expiries of fields (see minidote export --for)");
        }
        if (dues.getCount() > 0) {
            out.leaveRest();
        }
        var form = dues.getCount() == 0 ? Dialect.ANY : out.dialect;
        switch (form) {
            case ANY, FOLLOWER, OLDEST -> out.begin(HASH);
            case VALKEY -> out.begin(EXPIRING_HASH_OF_VALKEY);
            case REDIS -> {
                out.begin(EXPIRING_HASH_OF_REDIS);
                out.littleEndian(dues.getMin());
            }
        }
        out.number(hash.strings());
        hash.forEach(
                StringValue.TYPE,
                (field, value) -> {
                    var due = due(hash, field);
                    if (form == Dialect.REDIS) {
                        out.number(due.isEmpty() ? 0 : due.getAsLong() - dues.getMin() + 1);
                    }
                    out.string(field);
                    out.string(value.value());
                    if (form == Dialect.VALKEY) {
                        out.littleEndian(due.orElse(-1));
                    }
                });
    }

    @Override
    public void complete(RecursiveResetMap hash, Dialect file, KeyCommands out) {
        if (hash.expires()) {
            hash.forEach(StringValue.TYPE, (field, _) -> expire(hash, field, out));
        }
    }

    @Override
    public void create(RecursiveResetMap hash, KeyCommands out) {
        out.command("UNLINK");
        hash.forEach(
                StringValue.TYPE, (field, string) -> out.command("HSET", field, string.value()));
        if (hash.expires()) {
            out.postpone(() -> complete(hash, Dialect.ANY, out));
        }
    }

    @Override
    void note(Effect effect, Dot dot, Changes changes) {
        switch (effect) {
            case Effect.Update(var inner) -> changes.name(inner.field().key());
            case Effect.Assign(var all) -> all.forEach(each -> changes.name(each.field().key()));
            case Effect.Remove(var all) -> all.forEach(each -> changes.name(each.field().key()));
            case Effect.Clear _, Effect.ClearWithLives _ -> changes.addWhole();
        }
    }

    @Override
    public boolean writeDifference(
            RecursiveResetMap old, RecursiveResetMap hash, Changes changes, KeyCommands out) {
        var view = out.view();
        changes.names().forEach(name -> field(hash, name, out));
        old.over(view.time().millis(), view.clock())
                .filter(name -> string(old, name).exists())
                .forEach(name -> field(hash, name, out));
        return true;
    }

    private static StringValue string(RecursiveResetMap hash, Bytes name) {
        return hash.get(new Field<>(name, StringValue.TYPE));
    }

    private static void field(RecursiveResetMap hash, Bytes name, KeyCommands out) {
        var string = string(hash, name);
        if (!string.exists()) {
            out.command("HDEL", name);
            return;
        }
        out.command("HSET", name, string.value());
        if (hash.expires()) {
            // Redis before 7.4 refuses HPEXPIREAT, and would drop a transaction that contains it.
            out.postpone(() -> expire(hash, name, out));
        }
    }

    private static void expire(RecursiveResetMap hash, Bytes field, KeyCommands out) {
        due(hash, field).ifPresent(due -> out.command("HPEXPIREAT", due, "FIELDS", 1, field));
    }

    /// The expiry of a field.
    private static OptionalLong due(RecursiveResetMap hash, Bytes field) {
        var due =
                hash.expires()
                        ? hash.get(new Field<>(field, Expiry.TYPE)).due()
                        : OptionalLong.empty();
        return due.orElse(0) > LATEST_OF_FIELD ? OptionalLong.of(LATEST_OF_FIELD) : due;
    }
}
