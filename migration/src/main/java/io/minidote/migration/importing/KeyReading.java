package io.minidote.migration.importing;

import io.minidote.base.Bytes;
import io.minidote.client.InfoFields;
import io.minidote.client.RespConnection;
import io.minidote.doors.redis.rdb.CommandReader;
import io.minidote.shard.Slots;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keys of a source, each with the offset of its commands at which it was read.
///
/// A transaction reads the offset and the keys; a Redis Cluster needs one for each slot. The values
/// wait in the connection until the import has reached their offset.
final class KeyReading {

    /// The keys of one transaction.
    ///
    /// @param millis the time of the source
    record Moment(String history, long offset, long millis, List<KeyName> keys) {}

    private final SourceServer source;
    private final DumpReader dumps;
    private final Deque<List<KeyName>> unread;
    private @Nullable Moment moment;

    /// @param keys of one database
    KeyReading(
            SourceServer source,
            RespConnection connection,
            DumpReader dumps,
            List<KeyName> keys,
            boolean isCluster)
            throws IOException {
        this.source = source;
        this.dumps = dumps;
        unread =
                new ArrayDeque<>(
                        keys.stream()
                                .collect(
                                        Collectors.groupingBy(
                                                name -> isCluster ? Slots.of(name.key()) : 0))
                                .values());
        source.call(connection, "SELECT", "" + keys.getFirst().database());
        for (var together : unread) {
            connection.send("MULTI");
            connection.send("INFO", "replication");
            connection.send("TIME");
            for (var name : together) {
                dumps.request(name);
            }
            connection.send("EXEC");
        }
        connection.flush();
        advance();
    }

    /// The keys whose values come next; null after the last ones.
    @Nullable Moment moment() {
        return moment;
    }

    /// Begins the next transaction, after all values of the earlier one were read.
    void advance() throws IOException {
        var keys = unread.poll();
        if (keys == null) {
            moment = null;
            return;
        }
        for (var i = 0; i < 2 * keys.size() + 4; i++) {
            line(); // OK, each QUEUED, and the length of the results
        }
        var info = InfoFields.of(text());
        line();
        var millis = 1_000 * dumps.number(":" + text()) + dumps.number(":" + text()) / 1_000;
        moment =
                new Moment(
                        info.text("master_replid"),
                        info.number("master_repl_offset", -1),
                        millis,
                        keys);
    }

    private String line() throws IOException {
        var line = CommandReader.line(dumps.in);
        if (line.startsWith("-")) {
            throw source.refusal("a transaction with INFO, TIME and DUMP", line.substring(1));
        }
        return line;
    }

    private String text() throws IOException {
        var text = Bytes.owning(dumps.in.bytes((int) dumps.number(line()))).text();
        dumps.in.skip(2);
        return text;
    }
}
