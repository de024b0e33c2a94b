package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.store.Layout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients don't notice when a bucket of the production layout moves from the heap to a table.
class LayoutChangeTest extends OneDoor {

    private static final String WRITES =
            """
            APPEND string #
            INCR number
            SET expiring # EXAT 4102444800
            HSET hash f# v g# w
            HEXPIREAT hash 4102444800 FIELDS 1 f#
            SADD set #
            ZADD sorted # m#
            RPUSH list #
            XADD stream #-1 f v
            PFADD seen #
            """;

    private static final String READS =
            """
            MGET string number expiring
            EXPIRETIME expiring
            HMGET hash f1 g1 f2 g2 f3 g3
            HEXPIRETIME hash FIELDS 3 f1 g1 f2
            SORT set
            ZRANGE sorted 0 -1 WITHSCORES
            LRANGE list 0 -1
            XRANGE stream - +
            PFCOUNT seen
            DBSIZE
            """;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repliesAreThoseOfTheHeap(boolean inTransaction) throws IOException {
        var growth = new StringBuilder();
        for (var i = 0; i < Layout.OUTSIDE.tableFrom(); i++) {
            growth.append("SET key:").append(i).append(" v\n");
        }
        growth.append(round(2));
        var script = round(1) + (inTransaction ? "MULTI\n" + growth + "EXEC\n" : growth) + round(3);
        assertThat(replies(Layout.OUTSIDE, script))
                .noneMatch(reply -> reply.contains("ERR"))
                .isEqualTo(replies(Layout.VALUES, script));
    }

    private static String round(int number) {
        return READS + WRITES.replace("#", Integer.toString(number)) + READS;
    }

    /// The replies of one replica to a script, and then those of its peer to the reads.
    private static List<String> replies(Layout layout, String script) throws IOException {
        var replicas = Replicas.running(layout, "a", "b");
        var replies = ask(replicas.node("a"), script);
        replicas.heal();
        replies.addAll(ask(replicas.node("b"), READS));
        return replies;
    }

    private static List<String> ask(DoorNode node, String script) throws IOException {
        var replies = new ArrayList<String>();
        try (var door = open(node);
                var client = client(door)) {
            for (var line : script.lines().toList()) {
                replies.add(client.ask(line.split(" ")));
            }
        }
        return replies;
    }
}
