package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests in a batch have the replies, the data and the checks of single ones.
@Tag("slow")
class BatchChecksTest extends OneDoor {

    private static final List<String> NUMBERS =
            List.of(
                    "0",
                    "1",
                    "-7",
                    "120",
                    "9223372036854775807",
                    "-9223372036854775808",
                    "1.5",
                    "x");

    private static final List<String> SCORES =
            List.of("0", "-0", "2.5", "inf", "nan", "1e999", "x");
    private static final List<String> VALUES = List.of("", "a", "é", "12", "v".repeat(9_000));

    private static final List<String> READS =
            List.of(
                    "GET %s",
                    "GET %s",
                    "SMEMBERS %s",
                    "HGETALL %s",
                    "ZRANGE %s 0 -1 WITHSCORES",
                    "LRANGE %s 0 -1");

    private static final int KEYS = 60;

    private final DoorNode node = Replicas.running("a").node("a");

    private static String pick(Random random, List<String> all) {
        return all.get(random.nextInt(all.size()));
    }

    /// Nearly always a request for the type that the key usually has.
    private static List<String> any(Random random) {
        var number = random.nextInt(KEYS);
        var key = "k" + number;
        var name = "m" + random.nextInt(4);
        var value = pick(random, VALUES);
        return switch (random.nextInt(12) == 0 ? random.nextInt(16) : number % READS.size()) {
            case 0 -> List.of("SET", key, value);
            case 1 ->
                    random.nextBoolean()
                            ? List.of(pick(random, List.of("INCR", "decr")), key)
                            : List.of(
                                    pick(random, List.of("INCRBY", "DECRBY")),
                                    key,
                                    pick(random, NUMBERS));
            case 2 -> List.of("SADD", key, name);
            case 3 -> List.of("HSET", key, name, value);
            case 4 -> List.of("ZADD", key, pick(random, SCORES), name);
            case 5 -> List.of(pick(random, List.of("LPUSH", "RPUSH")), key, value);
            case 6, 7, 8, 9 -> List.of("DEL", key);
            case 10 -> List.of("PEXPIRE", key, "900000");
            case 11 -> List.of("MULTI");
            case 12, 13 -> List.of("EXEC");
            case 14 -> List.of("SELECT", Integer.toString(random.nextInt(2)));
            default -> read(number);
        };
    }

    private static List<String> read(int key) {
        return List.of(READS.get(key % READS.size()).formatted("k" + key).split(" "));
    }

    /// The calls of each command, without their times.
    private static String calls(RespClient client) throws IOException {
        return client.ask("INFO", "commandstats").replaceAll("usec=\\d+,usec_per_call=[\\d.]+", "");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void repliesDataAndStatisticsAreTheSameInTablesAndOnTheHeap(long seed) throws IOException {
        var random = new Random(seed);
        try (var door = open(node);
                var other = open(Replicas.running("b").node("b"));
                var inTables = client(door);
                var onHeap = client(other)) {
            for (var round = 0; round < 25; round++) {
                var requests = new ArrayList<List<String>>();
                for (var left = 1 + random.nextInt(200); left > 0; left--) {
                    requests.add(any(random));
                }
                requests.add(List.of("EXEC"));
                for (var key = 0; key < KEYS; key++) {
                    requests.add(read(key));
                }
                inTables.say(requests);
                onHeap.say(requests);
                for (var request : requests) {
                    assertThat(inTables.answer()).as("%s", request).isEqualTo(onHeap.answer());
                }
            }
            assertThat(calls(inTables)).contains("cmdstat_sadd:calls=").isEqualTo(calls(onHeap));
        }
    }

    private static void fillTable(RespClient client) throws IOException {
        assertThat(client.ask("MSET", "a", "1", "b", "2")).isEqualTo("+OK");
    }

    @Test
    void theEmptyNameIsFoundAmongPackedEntries() throws IOException {
        try (var door = open(node);
                var me = client(door)) {
            fillTable(me);
            me.ask("HSET", "hash", "", "v");
            me.ask("SADD", "set", "");
            me.ask("ZADD", "scores", "2", "");
            assertThat(me.ask("HGET", "hash", "")).isEqualTo("\"v\"");
            assertThat(me.ask("SISMEMBER", "set", "")).isEqualTo(":1");
            assertThat(me.ask("ZSCORE", "scores", "")).isEqualTo("\"2\"");
            assertThat(me.ask("DEL", "hash", "set", "scores")).isEqualTo(":3");
            assertThat(me.ask("EXISTS", "hash", "set", "scores")).isEqualTo(":0");
        }
    }

    private void awaitUpdates(int count) {
        var until = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (node.updates() < count && System.nanoTime() - until < 0) {
            LockSupport.parkNanos(100_000);
        }
        assertThat(node.updates()).isEqualTo(count);
    }

    @Test
    void eachRequestOfAPipelineNeedsItsRight() throws IOException {
        try (var door = open(node);
                var me = client(door)) {
            fillTable(me);
            me.ask("ACL", "SETUSER", "u", "on", "nopass", "~own:*", "+incr");
            assertThat(me.ask("AUTH", "u", "any")).isEqualTo("+OK");
            me.say(
                    List.of(
                            List.of("INCR", "own:1"),
                            List.of("INCR", "other"),
                            List.of("INCR", "own:1"),
                            List.of("SET", "own:2", "v")));
            assertThat(me.answer()).isEqualTo(":1");
            assertThat(me.answer()).startsWith("-NOPERM");
            assertThat(me.answer()).isEqualTo(":2");
            assertThat(me.answer()).startsWith("-NOPERM");
        }
    }

    /// The door still sees the earlier rights when it reads the update.
    @Test
    void aRightThatEndsBeforeTheUpdateRunsIsNoticed() throws IOException {
        try (var door = open(node);
                var admin = client(door);
                var me = client(door)) {
            fillTable(admin);
            admin.ask("ACL", "SETUSER", "u", "on", "nopass", "~*", "+@all");
            assertThat(me.ask("AUTH", "u", "any")).isEqualTo("+OK");
            node.stopDisk();
            var before = node.updates();
            admin.say("ACL", "SETUSER", "u", "-incr");
            awaitUpdates(before + 1);
            me.say("INCR", "n");
            awaitUpdates(before + 2);
            node.flush();
            node.startDisk();
            assertThat(admin.answer()).isEqualTo("+OK");
            assertThat(me.answer()).startsWith("-NOPERM");
        }
    }

    /// Updates of a user that follow each other share one check.
    @Test
    void aRightThatEndsBetweenTwoUpdatesIsNoticed() throws IOException {
        try (var door = open(node);
                var admin = client(door);
                var early = client(door);
                var late = client(door)) {
            fillTable(admin);
            admin.ask("ACL", "SETUSER", "u", "on", "nopass", "~*", "+@all");
            assertThat(early.ask("AUTH", "u", "any")).isEqualTo("+OK");
            assertThat(late.ask("AUTH", "u", "any")).isEqualTo("+OK");
            node.stopDisk();
            var before = node.updates();
            early.say("INCR", "m");
            awaitUpdates(before + 1);
            admin.say("ACL", "SETUSER", "u", "-incr");
            awaitUpdates(before + 2);
            late.say("INCR", "n");
            awaitUpdates(before + 3);
            node.flush();
            node.startDisk();
            assertThat(early.answer()).isEqualTo(":1");
            assertThat(admin.answer()).isEqualTo("+OK");
            assertThat(late.answer()).startsWith("-NOPERM");
        }
    }

    @Test
    void aMonitorAndTheSlowLogSeeEachUpdate() throws IOException {
        try (var door = open(node);
                var monitor = client(door);
                var me = client(door)) {
            fillTable(me);
            assertThat(monitor.ask("MONITOR")).isEqualTo("+OK");
            assertThat(me.ask("INCR", "n")).isEqualTo(":1");
            assertThat(monitor.answer()).endsWith("\"INCR\" \"n\"");
            assertThat(monitor.ask("RESET")).isEqualTo("+RESET");
            me.ask("CONFIG", "SET", "slowlog-log-slower-than", "0");
            assertThat(me.ask("INCR", "n")).isEqualTo(":2");
            assertThat(me.ask("SLOWLOG", "GET", "1")).contains("[\"INCR\", \"n\"]");
        }
    }

    @Test
    void maxmemoryRefusesThem() throws IOException {
        try (var door = open(node);
                var me = client(door)) {
            fillTable(me);
            me.ask("CONFIG", "SET", "maxmemory", "1");
            assertThat(me.ask("INCR", "n")).startsWith("-OOM");
        }
    }

    @Test
    void aWatchNoticesThemUnlessTheMemberWasThere() throws IOException {
        try (var door = open(node);
                var me = client(door);
                var other = client(door)) {
            fillTable(me);
            for (var expected : List.of("nil array", "[]")) {
                me.ask("WATCH", "set");
                other.ask("SADD", "set", "member");
                me.ask("MULTI");
                assertThat(me.ask("EXEC")).isEqualTo(expected);
            }
        }
    }
}
