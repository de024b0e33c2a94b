package io.minidote.doors.redis.export;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Field;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.protocol.Doubles;
import io.minidote.doors.redis.script.FunctionLibraries;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the commands that turn the data of one view into that of a later one.
final class Difference {

    /// Strings are compared in blocks of this length. Those of one block are sent whole.
    private static final int BLOCK = 256;

    private final Output out;
    private final int databases;
    private final Omissions omissions;

    /// Whether the follower is older than Redis 7.0.
    private final boolean isOld;

    /// A word that no client can know.
    private final String marker = UUID.randomUUID().toString();

    /// Redis before 7.4 refuses HPEXPIREAT, and would drop a transaction that contains it. So the
    /// expiries of fields follow the EXEC.
    private final List<Runnable> fieldExpiries = new ArrayList<>();

    private Bytes selected = Bytes.EMPTY;

    Difference(Output out, int databases, Omissions omissions, boolean isOld) {
        this.isOld = isOld;
        this.out = out;
        this.databases = databases;
        this.omissions = omissions;
    }

    void write(View before, Backlog.Cut cut) {
        var after = cut.view();
        out.command("MULTI");
        cut.keys().forEach((at, parts) -> key(at, before, after, parts));
        if (cut.keys().keySet().stream()
                .anyMatch(at -> at.bucket().equals(FunctionLibraries.BUCKET))) {
            writeFunctions(after);
        }
        out.command("EXEC");
        fieldExpiries.forEach(Runnable::run);
        fieldExpiries.clear();
    }

    private void writeFunctions(View view) {
        var libraries = FunctionLibraries.all(ReadContext.of(view, view.time()::instant));
        if (isOld) {
            libraries.forEach((name, _) ->
                    omissions.add(
                            new Location(FunctionLibraries.BUCKET, Bytes.of(name)),
                            "functions, which need Redis 7.0,"));
        } else {
            out.command("FUNCTION", "FLUSH");
            libraries.values().forEach(code -> out.command("FUNCTION", "LOAD", code));
        }
    }

    /// Writes the parts of a view that its file for a follower lacks.
    void writeRest(View view, RdbWriter.Dialect file) {
        var isOldest = file == RdbWriter.Dialect.OLDEST;
        if (isOldest
                && !FunctionLibraries.all(ReadContext.of(view, view.time()::instant)).isEmpty()) {
            writeFunctions(view);
        }
        RedisKey.forEach(
                view,
                at -> {
                    switch (RedisKey.of(view, at, databases, Omissions.IGNORED).value()) {
                        case RecursiveResetMap hash when hash.expires() ->
                                hash.forEach(
                                        StringValue.TYPE, (field, _) -> expire(at, hash, field));
                        case EntryStream stream when !RdbStreamWriter.isPortable(stream) ->
                                key(at, View.EMPTY, view, new ChangedParts());
                        case EntryStream stream when isOldest && !isOld -> {
                            select(at);
                            new StreamDifference(out, at, stream, stream, omissions, false)
                                    .writeCounters();
                        }
                        case null, default -> {}
                    }
                });
    }

    private void select(Location at) {
        if (!selected.equals(at.bucket())) {
            selected = at.bucket();
            out.command("SELECT", selected);
        }
    }

    private void key(Location at, View before, View after, ChangedParts parts) {
        var old = RedisKey.of(before, at, databases, Omissions.IGNORED);
        var now = RedisKey.of(after, at, databases, omissions);
        var was = old.value();
        var is = now.value();
        if (was == null && is == null) {
            return;
        }
        select(at);
        if (was == null || is == null || parts.isWhole() || !change(at, was, is, parts, after)) {
            replace(at, is);
        }
        if (now.due().isPresent()) {
            out.command("PEXPIREAT", at.key(), now.due().getAsLong());
        } else if (is != null && old.due().isPresent()) {
            out.command("PERSIST", at.key());
        }
    }

    private void replace(Location at, @Nullable Crdt<?, ?, ?> value) {
        var key = at.key();
        if (!(value instanceof StringValue)) {
            out.command("UNLINK", key);
        }
        switch (value) {
            case null -> {}
            case StringValue string -> out.command("SET", key, string.value());
            case HyperLogLog log -> out.command("SET", key, HyperLogLogString.of(log));
            case Sequence list ->
                    RedisKey.forEach(list, 0, list.size(), each -> out.command("RPUSH", key, each));
            case AddWinsSet set -> RedisKey.forEach(set, each -> out.command("SADD", key, each));
            case ScoredSet set -> RedisKey.forEach(set, each -> score(key, each));
            case RecursiveResetMap hash -> {
                hash.forEach(
                        StringValue.TYPE,
                        (field, string) -> out.command("HSET", key, field, string.value()));
                if (hash.expires()) {
                    fieldExpiries.add(() ->
                            hash.forEach(StringValue.TYPE, (field, _) -> expire(at, hash, field)));
                }
            }
            case EntryStream stream ->
                    new StreamDifference(out, at, EntryStream.EMPTY, stream, omissions, isOld)
                            .write(new ChangedParts());
            default -> throw new IllegalStateException("no commands for " + at);
        }
    }

    /// @return false if the key must be replaced
    private boolean change(
            Location at, Crdt<?, ?, ?> was, Crdt<?, ?, ?> is, ChangedParts parts, View after) {
        var key = at.key();
        var names = parts.all(ChangedParts.Name.class).stream().map(ChangedParts.Name::name);
        switch (is) {
            case StringValue string when was instanceof StringValue old -> {
                return edit(key, old, string, parts);
            }
            case HyperLogLog log when was instanceof HyperLogLog old -> {
                return overwrite(key, HyperLogLogString.of(old), HyperLogLogString.of(log));
            }
            case Sequence list when was instanceof Sequence old -> {
                return new ListDifference(out, key, marker).write(old, list, parts);
            }
            case AddWinsSet set when was instanceof AddWinsSet ->
                    names.forEach(
                            name -> out.command(set.contains(name) ? "SADD" : "SREM", key, name));
            case ScoredSet set when was instanceof ScoredSet ->
                    names.forEach(name ->
                            set.find(name)
                                    .ifPresentOrElse(
                                            each -> score(key, each),
                                            () -> out.command("ZREM", key, name)));
            case RecursiveResetMap hash when was instanceof RecursiveResetMap old -> {
                var expired =
                        old.over(
                                after.time().millis(),
                                after.clock(),
                                name -> string(old, name).exists());
                Stream.concat(names, expired.stream()).forEach(name -> field(at, hash, name));
            }
            case EntryStream stream when was instanceof EntryStream old -> {
                return new StreamDifference(out, at, old, stream, omissions, isOld).write(parts);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void score(Bytes key, ScoredSet.Scored scored) {
        out.command("ZADD", key, Doubles.text(scored.score()), scored.member());
    }

    private static StringValue string(RecursiveResetMap hash, Bytes name) {
        return hash.get(new Field<>(name, StringValue.TYPE));
    }

    private void field(Location at, RecursiveResetMap hash, Bytes name) {
        var string = string(hash, name);
        if (!string.exists()) {
            out.command("HDEL", at.key(), name);
            return;
        }
        out.command("HSET", at.key(), name, string.value());
        if (hash.expires()) {
            fieldExpiries.add(() -> expire(at, hash, name));
        }
    }

    private void expire(Location at, RecursiveResetMap hash, Bytes field) {
        var due = RedisKey.due(hash, field);
        if (due.isPresent()) {
            select(at);
            out.command("HPEXPIREAT", at.key(), due.getAsLong(), "FIELDS", 1, field);
        }
    }

    private boolean edit(Bytes key, StringValue old, StringValue string, ChangedParts parts) {
        var length = old.length();
        if (length <= BLOCK || string.length() < length) {
            return false;
        }
        if (parts.lowestRank() < old.nextRank()) {
            // A concurrent edit comes before known ones, and may have moved their bytes.
            return overwrite(key, old.value(), string.value());
        }
        for (var span : parts.all(ChangedParts.Span.class)) {
            var to = (int) Math.min(span.to(), length);
            if (span.from() < to) {
                out.command("SETRANGE", key, span.from(), string.slice((int) span.from(), to));
            }
        }
        if (string.length() > length) {
            out.command("APPEND", key, string.slice(length, string.length()));
        }
        return true;
    }

    /// Sends the blocks that differ, and the first one: there Redis caches the count of a
    /// HyperLogLog.
    private boolean overwrite(Bytes key, Bytes old, Bytes now) {
        if (now.length() < old.length()) {
            return false;
        }
        for (var from = 0; from < now.length(); from += BLOCK) {
            var to = Math.min(from + BLOCK, now.length());
            var block = now.slice(from, to);
            if (from == 0 || to > old.length() || !block.equals(old.slice(from, to))) {
                out.command("SETRANGE", key, from, block);
            }
        }
        return true;
    }
}
