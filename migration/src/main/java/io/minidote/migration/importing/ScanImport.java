package io.minidote.migration.importing;

import io.minidote.base.Bytes;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.doors.redis.rdb.BadInput;
import io.minidote.doors.redis.rdb.CommandReader;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.rdb.RdbInput;
import io.minidote.doors.redis.rdb.RedisPayload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;

/// Copies a server by SCAN and DUMP. Each key is copied at a moment of its own.
final class ScanImport {

    private static final String PAGE = "500";

    private final SourceServer source;
    private final RespConnection connection;
    private final Destination destination;

    /// Whether the server tells the times of expiries, as it does from Redis 7 on.
    private final boolean tellsTimes;

    private ScanImport(SourceServer source, RespConnection connection, Destination destination)
            throws IOException {
        this.source = source;
        this.connection = connection;
        this.destination = destination;
        var probe = connection.call("PEXPIRETIME", "");
        tellsTimes = probe instanceof Reply.Number || probe.failsWith("MOVED");
    }

    public static void run(SourceServer source, Destination destination) {
        try (var connection = source.connect()) {
            new ScanImport(source, connection, destination).run();
        } catch (IOException lost) {
            throw source.unreachable(lost);
        } catch (BadInput wrong) {
            throw source.sent(wrong);
        }
    }

    private void run() throws IOException {
        var info = source.info(connection);

        // A refusal of these commands must precede the deletions of --flush.
        source.call(connection, "SCAN", "0", "COUNT", "1");
        if (connection.call("DUMP", "minidote:probe") instanceof Reply.Failure(var error)
                && !error.startsWith("MOVED")) {
            throw source.refusal("DUMP", error);
        }
        destination.progress.note(
                "copying by SCAN and DUMP, which can't follow the source: writes during the copy may be missing");
        if (info.text("maxmemory_policy").matches(".*-l(ru|fu)")) {
            destination.progress.omit(
                    "the idle times of keys and their access frequencies, which guide eviction");
        }
        destination.progress.expect(info.keys());
        // Cursors are valid until the server restarts.
        var run = Integer.toHexString((source + info.text("run_id")).hashCode());
        var at = destination.begin(new Position(Position.Phase.SCAN, run, 0, 0), false);
        var databases = new TreeSet<>(info.databases().keySet());
        databases.add(0L); // some services list none
        for (long database : databases.tailSet(at.database())) {
            if (database != 0) {
                source.call(connection, "SELECT", Long.toString(database));
            }
            var cursor = database == at.database() ? at.cursor() : 0;
            do {
                at = new Position(Position.Phase.SCAN, run, at.offset() + 1, database, cursor);
                var reply =
                        source.call(
                                        connection,
                                        "SCAN",
                                        Long.toUnsignedString(cursor),
                                        "COUNT",
                                        PAGE)
                                .many();
                copy(reply.get(1).texts(), at);
                cursor = Long.parseUnsignedLong(reply.get(0).text());
            } while (cursor != 0);
        }
        copyLibraries(at);
        destination.commit(at);
    }

    private void copy(List<String> keys, Position at) throws IOException {
        for (var key : keys) {
            connection.send(tellsTimes ? "PEXPIRETIME" : "PTTL", key);
            connection.send("DUMP", key);
        }
        connection.flush();
        var base = tellsTimes ? 0 : System.currentTimeMillis();
        var in = new RdbInput(connection.input(), Long.MAX_VALUE, destination.progress::omit);
        for (var key : keys) {
            var time = CommandReader.line(in);
            var length = CommandReader.line(in);
            var millis = time.startsWith("-") ? Item.NEVER : number(in, time);
            var pieces =
                    Item.ofKey(
                            at.database(),
                            bytes(key),
                            millis < 0 ? Item.NEVER : base + millis,
                            item -> destination.add(item, at));
            var size = length.startsWith("-") ? -1 : number(in, length);
            var error = length.startsWith("-") ? length : time;
            var isRefused = error.startsWith("-");
            if (isRefused) {
                pieces.accept(
                        Item.reason(
                                String.valueOf(
                                        source.refusal("the key", error.substring(1))
                                                .getMessage())));
            }
            if (size < 0) {
                continue;
            }
            if (isRefused || millis < Item.NEVER) { // or deleted since the SCAN, and created again
                in.skip(size);
            } else if (!RedisPayload.read(in, size, destination.capacity.sizes(), pieces)) {
                pieces.accept(Item.reason("Minidote lacks its type"));
            }
            in.skip(2);
        }
    }

    private static long number(RdbInput in, String line) {
        return Bytes.of(line.substring(Math.min(1, line.length())))
                .integer()
                .orElseThrow(() -> in.bad("a reply has no number"));
    }

    private void copyLibraries(Position at) throws IOException {
        var reply = connection.call("FUNCTION", "DUMP");
        if (reply instanceof Reply.Failure(var error)) {
            destination.progress.note(
                    "no functions are copied, because the source refused FUNCTION DUMP: %s", error);
            return;
        }
        RedisPayload.readLibraries(bytes(reply.text()))
                .orElseThrow(() ->
                        new ImportFailed(
                                ImportFailed.Reason.BAD_DATA, source + " sent damaged functions"))
                .forEach(code -> destination.add(Item.library(code), at));
    }

    private static Bytes bytes(String text) {
        return Bytes.owning(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
