package io.minidote.migration.importing;

import io.minidote.base.Bytes;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.doors.redis.rdb.CommandReader;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.rdb.RdbInput;
import io.minidote.doors.redis.rdb.RedisPayload;
import java.io.IOException;
import java.util.function.Consumer;

/// Fetches keys with their expiries from a source, by DUMP. Values pass through in pieces.
final class DumpReader {

    final RdbInput in;

    private final SourceServer source;
    private final RespConnection connection;
    private final Destination destination;

    /// Whether the server tells the times of expiries, as it does from Redis 7 on.
    final boolean tellsTimes;

    DumpReader(
            SourceServer source,
            RespConnection connection,
            Destination destination,
            Consumer<String> omissions)
            throws IOException {
        this.source = source;
        this.connection = connection;
        this.destination = destination;
        var probe = connection.call("PEXPIRETIME", "");
        tellsTimes = probe instanceof Reply.Number || probe.failsWith("MOVED");
        in = new RdbInput(connection.input(), Long.MAX_VALUE, omissions);
    }

    /// Sends two requests, which may stay in the buffer.
    void request(KeyName name) throws IOException {
        connection.send(tellsTimes ? "PEXPIRETIME" : "PTTL", name.word());
        connection.send("DUMP", name.word());
    }

    /// Reads their replies. A key that does not exist has no items.
    ///
    /// @param now the time of the requests, in milliseconds
    void read(KeyName name, long now, Consumer<Item> items) throws IOException {
        var time = CommandReader.line(in);
        var length = CommandReader.line(in);
        var millis = time.startsWith("-") ? Item.NEVER : number(time);
        var pieces =
                Item.ofKey(
                        name.database(),
                        name.key(),
                        millis < 0 ? Item.NEVER : millis + (tellsTimes ? 0 : now),
                        items);
        var size = length.startsWith("-") ? -1 : number(length);
        var error = length.startsWith("-") ? length : time;
        var isRefused = error.startsWith("-");
        if (isRefused) {
            pieces.accept(
                    Item.reason(
                            String.valueOf(
                                    source.refusal("the key", error.substring(1)).getMessage())));
        }
        if (size < 0) {
            return;
        }
        if (isRefused || millis < Item.NEVER) { // or deleted since the SCAN, and created again
            in.skip(size);
        } else if (!RedisPayload.read(in, size, destination.capacity.sizes(), pieces)) {
            pieces.accept(Item.reason("Minidote lacks its type"));
        }
        in.skip(2);
    }

    /// The number in the first line of a reply.
    long number(String line) {
        return Bytes.of(line.substring(Math.min(1, line.length())))
                .integer()
                .orElseThrow(() -> in.bad("a reply has no number"));
    }
}
