package io.minidote.doors.redis.client;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.statistics.CommandStats;
import org.jspecify.annotations.Nullable;

/// The [RedisRoute] of each command of a door. From any thread.
public final class RedisRoutes {

    private final CommandTable table;
    private final RedisRoute[] all;

    RedisRoutes(CommandTable table, CommandStats stats) {
        this.table = table;
        all =
                table.all().stream()
                        .map(each -> RedisRoute.of(each, stats.of(each)))
                        .toArray(RedisRoute[]::new);
    }

    /// The route of a request; null if it names no command.
    public @Nullable RedisRoute find(Bytes[] words) {
        var index = words.length == 0 ? -1 : table.indexOf(words);
        return index < 0 ? null : all[index];
    }
}
