package io.minidote.doors.redis.export;

import io.minidote.base.Bytes;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.script.FunctionLibraries;
import io.minidote.doors.redis.types.Changes;
import io.minidote.doors.redis.types.KeyCommands;
import io.minidote.doors.redis.types.ModuleType;
import io.minidote.doors.redis.types.Omissions;
import io.minidote.doors.redis.types.Output;
import io.minidote.doors.redis.types.RdbOutput.Dialect;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/// Writes the commands that turn the data of one view into that of a later one.
final class Difference {

    private final Output out;
    private final int databases;
    private final Omissions omissions;

    /// Whether the follower is older than Redis 7.0.
    private final boolean isOld;

    private final KeyCommands commands;

    private final Predicate<String> knows;

    /// Whether the follower has a command, once a key that needs it was due.
    private final Map<String, Boolean> known = new HashMap<>();

    /// @param knows asks the follower whether it has a command; not within a transaction
    Difference(
            Output out,
            int databases,
            Omissions omissions,
            boolean isOld,
            Predicate<String> knows) {
        this.knows = knows;
        this.isOld = isOld;
        this.out = out;
        this.databases = databases;
        this.omissions = omissions;
        commands = new KeyCommands(out, omissions, isOld);
    }

    void write(View before, Backlog.Cut cut) {
        var after = cut.view();
        for (var at : cut.keys().keySet()) {
            // Their probes must precede the transaction.
            var _ = find(before.asReported(at), at, Omissions.IGNORED);
            var _ = find(after, at, Omissions.IGNORED);
        }
        out.command("MULTI");
        cut.keys().forEach((at, changes) -> key(at, before, after, changes));
        if (cut.keys().keySet().stream()
                .anyMatch(at -> at.bucket().equals(FunctionLibraries.BUCKET))) {
            writeFunctions(after);
        }
        out.command("EXEC");
        commands.writePostponed();
    }

    private void writeFunctions(View view) {
        var libraries = FunctionLibraries.all(ReadContext.atTimeOf(view));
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

    /// Writes the content of a view that its file for a follower lacks.
    void writeRest(View view, Dialect file) {
        var isOldest = file == Dialect.OLDEST;
        if (isOldest && !FunctionLibraries.all(ReadContext.atTimeOf(view)).isEmpty()) {
            writeFunctions(view);
        }
        RedisKey.forEach(
                view,
                at -> {
                    var key = find(view, at, omissions);
                    if (key.value() != null) {
                        commands.next(at, view, key.due());
                        key.value().complete(file, commands);
                    }
                });
    }

    /// Reports all content of a view that the follower can't hold.
    void reportOmissions(View view) {
        new RdbWriter(Dialect.FOLLOWER, omissions, _ -> {}).write(view, databases);
        RedisKey.forEach(view, at -> find(view, at, omissions));
        if (isOld) {
            writeFunctions(view);
        }
    }

    /// A key as the follower can hold it.
    private RedisKey find(View view, Location at, Omissions omitted) {
        var key = RedisKey.of(view, at, databases, omitted);
        if (key.value() != null
                && key.value().type() instanceof ModuleType type
                && !has(type.probe())) {
            omitted.add(at, "a value of the module type " + key.value().type().name);
            return RedisKey.ABSENT;
        }
        if (key.value() != null
                && key.value().state() instanceof RecursiveResetMap hash
                && hash.expires()
                && !has("HTTL FIELDS 1 f")) {
            omitted.add(at, "the expiries of fields");
        }
        return key;
    }

    private boolean has(String command) {
        return known.computeIfAbsent(command, knows::test);
    }

    private void key(Location at, View before, View after, Changes changes) {
        var old = find(before.asReported(at), at, Omissions.IGNORED);
        var now = find(after, at, omissions);
        commands.next(at, after, now.due());
        if (now.value() != null) {
            now.value().writeChange(old.value(), changes, commands);
            commands.writeExpiry(old.due().isPresent());
        } else if (old.value() != null) {
            commands.command("UNLINK");
        }
    }
}
