package io.minidote.migration.importing;

import io.minidote.base.Latin1;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.doors.redis.rdb.BadInput;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.rdb.RedisPayload;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;

/// Copies a server by SCAN and DUMP. Each key is copied at a moment of its own.
final class ScanImport {

    private static final String PAGE = "500";

    private final SourceServer source;
    private final RespConnection connection;
    private final Destination destination;

    private final DumpReader dumps;

    private ScanImport(SourceServer source, RespConnection connection, Destination destination)
            throws IOException {
        this.source = source;
        this.connection = connection;
        this.destination = destination;
        dumps = new DumpReader(source, connection, destination, destination.progress::omit);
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
        copyIndexes(at);
        destination.commit(at);
    }

    private void copy(List<String> keys, Position at) throws IOException {
        var names = keys.stream().map(key -> KeyName.of(at.database(), key)).toList();
        for (var name : names) {
            dumps.request(name);
        }
        connection.flush();
        var now = System.currentTimeMillis();
        for (var name : names) {
            dumps.read(name, now, item -> destination.add(item, at));
        }
    }

    private void copyLibraries(Position at) throws IOException {
        var reply = SourceServer.callOptional(connection, "FUNCTION", "DUMP");
        if (reply instanceof Reply.Failure(var error)) {
            if (source.info(connection).number("number_of_libraries", 0) > 0) {
                skip("functions", "the source refused FUNCTION DUMP: " + error, at);
            }
            return;
        }
        RedisPayload.readLibraries(Latin1.bytes(reply.text()))
                .orElseThrow(() ->
                        new ImportFailed(
                                ImportFailed.Reason.BAD_DATA, source + " sent damaged functions"))
                .forEach(code -> destination.add(Item.library(code), at));
    }

    private void copyIndexes(Position at) throws IOException {
        if (at.database() != 0) {
            source.call(connection, "SELECT", "0");
        }
        var list = SourceServer.callOptional(connection, "FT._LIST");
        if (list.failsWith("NOPERM")) {
            skip("search indexes", "the source refused FT._LIST", at);
        }
        for (var name : list instanceof Reply.Many ? list.texts() : List.<String>of()) {
            destination.progress.omit(
                    "the aliases of search indexes, and the options that FT.INFO does not show");
            try {
                var words =
                        IndexInfo.definition(
                                SourceServer.callOptional(connection, "FT.INFO", name));
                Item.index(Latin1.bytes(name), words.stream().map(Latin1::bytes).toList())
                        .forEach(item -> destination.add(item, at));
            } catch (Reply.UnexpectedReply _) {
                skip(
                        name,
                        "FT.INFO does not show the definition of this search index; repeat its FT.CREATE",
                        at);
            }
        }
    }

    private void skip(String name, String why, Position at) {
        destination.add(Item.skipped(0, Latin1.bytes(name), why), at);
    }
}
