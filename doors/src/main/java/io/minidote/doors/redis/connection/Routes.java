package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.statistics.CommandStats;
import org.jspecify.annotations.Nullable;

/// The [Route] of each command of a door. From any thread.
final class Routes {

    private final CommandTable table;
    private final Route[] all;

    Routes(CommandTable table, CommandStats stats) {
        this.table = table;
        all =
                table.all().stream()
                        .map(each -> Route.of(each, stats.of(each)))
                        .toArray(Route[]::new);
    }

    /// The route of a request; null if it names no command.
    @Nullable Route find(Bytes[] words) {
        var index = words.length == 0 ? -1 : table.indexOf(words);
        return index < 0 ? null : all[index];
    }
}
