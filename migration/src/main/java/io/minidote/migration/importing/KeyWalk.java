package io.minidote.migration.importing;

import io.minidote.client.InfoFields;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The keys of a source or of a node, page by page: all of them, or a random sample.
final class KeyWalk {

    @FunctionalInterface
    interface Refusal {
        ImportFailed of(String command, String error) throws IOException;
    }

    private static final int PAGE = 256;

    private final NavigableMap<Long, Long> left = new TreeMap<>();
    private final boolean isSample;
    private String cursor = "0";

    /// @param databases the number of the first database that is left out
    /// @param sample the number of keys, at least
    KeyWalk(InfoFields keyspace, int databases, long sample) {
        var total = keyspace.keys();
        isSample = sample < total;
        if (!isSample) {
            left.put(0L, 0L); // some services list none
        }
        keyspace.databases()
                .headMap((long) databases)
                .forEach((database, keys) ->
                        left.put(database, (long) Math.ceil((double) keys / total * sample)));
    }

    boolean isOver() {
        return left.isEmpty();
    }

    /// The next keys, all of one database. A key may come twice.
    List<KeyName> next(RespConnection server, Refusal refusal) throws IOException {
        long database = left.firstKey();
        ask(server, refusal, 1, "SELECT", "" + database);
        var words = isSample ? sample(server, refusal, database) : scan(server, refusal, database);
        return words.stream().map(word -> KeyName.of(database, word)).toList();
    }

    private List<String> scan(RespConnection server, Refusal refusal, long database)
            throws IOException {
        var reply = ask(server, refusal, 1, "SCAN", cursor, "COUNT", "" + PAGE).getFirst().many();
        cursor = reply.getFirst().text();
        if (cursor.equals("0")) {
            left.remove(database);
        }
        return reply.getLast().texts();
    }

    private List<String> sample(RespConnection server, Refusal refusal, long database)
            throws IOException {
        long wanted = left.getOrDefault(database, 0L);
        var count = (int) Math.min(PAGE, wanted);
        var words = new ArrayList<String>();
        for (var reply : ask(server, refusal, count, "RANDOMKEY")) {
            if (reply instanceof Reply.Text(var word)) {
                words.add(word);
            }
        }
        left.put(database, wanted - count);
        left.remove(database, 0L);
        return words;
    }

    /// Sends a request several times together. It must succeed.
    private static List<Reply> ask(
            RespConnection server, Refusal refusal, int times, String... request)
            throws IOException {
        for (var i = 0; i < times; i++) {
            server.send(request);
        }
        server.flush();
        var replies = new ArrayList<Reply>();
        while (replies.size() < times) {
            replies.add(server.receive());
        }
        for (var reply : replies) {
            if (reply instanceof Reply.Failure(var error)) {
                throw refusal.of(request[0], error);
            }
        }
        return replies;
    }
}
