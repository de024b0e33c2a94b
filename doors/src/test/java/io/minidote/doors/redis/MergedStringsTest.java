package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.membership.Release;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The results of concurrent commands on strings, fields, scores and streams. Each command is newer
/// than the one before it.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MergedStringsTest extends OneDoor {

    private final Replicas replicas = Replicas.running("a", "b");
    private RedisDoor doorOfA;
    private RedisDoor doorOfB;
    private RespClient a;
    private RespClient b;

    /// Replaces `k` in commands, and is new for each case.
    private int key;

    @BeforeAll
    void connect() throws IOException {
        doorOfA = open(replicas.node("a"));
        doorOfB = open(replicas.node("b"));
        a = client(doorOfA);
        b = client(doorOfB);
    }

    @AfterAll
    void close() throws IOException {
        a.close();
        b.close();
        doorOfA.close();
        doorOfB.close();
    }

    @BeforeEach
    void takeNewKey() {
        key++;
    }

    /// Runs commands that semicolons separate, and returns the last reply.
    private String ask(RespClient client, String commands) throws IOException {
        var reply = "";
        for (var command : commands.isEmpty() ? new String[0] : commands.split("; ", -1)) {
            replicas.pass(Duration.ofMillis(2));
            var words =
                    Stream.of(command.split(" ", -1)).map(it -> it.equals("k") ? "k" + key : it);
            reply = client.ask(words.toArray(String[]::new));
        }
        return reply;
    }

    /// Runs commands at both replicas in turns, while these are cut off.
    private void apart(RespClient first, String... turns) throws IOException {
        replicas.cut();
        var client = first;
        for (var turn : turns) {
            assertThat(ask(client, turn)).as(turn).doesNotStartWith("-");
            client = client.equals(a) ? b : a;
        }
        replicas.heal();
        replicas.pass(Duration.ofSeconds(20)); // the time to which healing has moved the clocks
    }

    private void shows(String command, String reply) throws IOException {
        assertThat(List.of(ask(a, command), ask(b, command))).as(command).containsOnly(reply);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    PING | MULTI; APPEND k c; APPEND k a; EXEC | MULTI; APPEND k D; APPEND k O; EXEC | PING | GET k | "caDO"
                    SET k - | APPEND k c; APPEND k a | APPEND k D; APPEND k O | APPEND k t | GET k | "-catDO"
                    APPEND k - | APPEND k c | APPEND k D; APPEND k O | APPEND k a | GET k | "-caDO"
                    SET k .. | MULTI; SETRANGE k 0 a; SETRANGE k 1 a; EXEC | MULTI; SETRANGE k 1 b; SETRANGE k 0 b; EXEC | PING | GET k | "bb"
                    PING | BITFIELD k SET u8 0 97 SET u8 8 97 | BITFIELD k SET u8 8 98 SET u8 0 98 | PING | GET k | "bb"
                    PING | MULTI; SET k a; APPEND k 1; EXEC | MULTI; SET k b; APPEND k 2; EXEC | PING | GET k | "b2"
                    APPEND k - | PING | SETRANGE k 0 b | MULTI; APPEND k x; SETRANGE k 0 a; EXEC | GET k | "ax"
                    PING | SETBIT k 1 1; SETBIT k 0 1 | SETBIT k 0 0 | PING | GETBIT k 0 | :0
                    PING | SETBIT k 0 1 | SETBIT k 1 1; SETBIT k 2 1; SETBIT k 0 0 | SETBIT k 0 1 | GETBIT k 0 | :1
                    SET k 0 | INCRBY k 5; GETSET k 0 | SET k 0 | PING | GET k | "0"
                    SET k 0 | INCRBY k 5; SET k 1; INCR k | SET k 10 | PING | GET k | "11"
                    SET k 0 | INCRBYFLOAT k 0.5; MSET k 1 | SETEX k 9000 7 | PING | GET k | "7"
                    SET k 0 | INCRBY k 5; GETDEL k | SET k 0 | PING | GET k | "0"
                    SET k 0 | INCRBY k 5 | SET k 10 | PING | GET k | "15"
                    HSET k f 0 | HINCRBY k f 5; HSET k f 0 | HSET k f 0 | PING | HGET k f | "0"
                    HSET k f 0 | HINCRBY k f 5; HSET k f 0 g 0 | HSET k f 1 g 1 | PING | HGET k f | "1"
                    HSET k f 0 | HINCRBY k f 5; HSETEX k EX 9000 FIELDS 1 f 0 | HSET k f 1 | PING | HGET k f | "1"
                    ZADD k 0 m | ZINCRBY k 5 m; ZADD k 0 m | ZADD k 0 m | PING | ZSCORE k m | "0"
                    ZADD k 0 m | ZINCRBY k 5 m; ZADD k GT 9 m | ZADD k 1 m | PING | ZSCORE k m | "1"
                    ZADD k 0 m | MULTI; ZINCRBY k 5 m; ZADD k LT 2 m; EXEC | ZADD k 1 m | PING | ZSCORE k m | "1"
                    SET k 9223372036854775707 | INCRBY k 60 | INCRBY k 60 | PING | GET k | "9223372036854775827"
                    """)
    void bothShow(String before, String one, String other, String last, String read, String reply)
            throws IOException {
        for (var first : List.of(a, b)) {
            takeNewKey();
            ask(first, before);
            apart(first, one, other, last);
            shows(read, reply);
        }
    }

    private static String transaction(Random random, char mark) {
        var commands = new StringBuilder("MULTI");
        for (var left = random.nextInt(2, 5); left > 0; left--) {
            commands.append("; ")
                    .append(
                            switch (random.nextInt(5)) {
                                case 0, 1 -> "APPEND k " + mark + left;
                                case 2 ->
                                        "SETRANGE k %d %c%d"
                                                .formatted(random.nextInt(6), mark, left);
                                case 3 ->
                                        "SETBIT k %d %d"
                                                .formatted(random.nextInt(40), random.nextInt(2));
                                default ->
                                        "BITFIELD k INCRBY u8 #%d 3".formatted(random.nextInt(5));
                            });
        }
        return commands + "; EXEC";
    }

    @Test
    void transactionsOfEditsHaveTheResultOfOneServer() throws IOException {
        var random = new Random(1);
        for (var i = 0; i < 10; i++) {
            var turns = new String[] {transaction(random, 'x'), transaction(random, 'Y')};
            takeNewKey();
            var serial = ask(a, turns[0] + "; " + turns[1] + "; GET k");
            takeNewKey();
            apart(i % 2 == 0 ? a : b, turns);
            shows("GET k", serial);
        }
    }

    @ParameterizedTest
    @CsvSource({"SET k, INCRBY k", "APPEND k, INCRBY k", "HSET k f, HINCRBY k f"})
    void aSumBeyond64BitsCanComeBack(String set, String add) throws IOException {
        ask(a, set + " " + (Long.MAX_VALUE - 100));
        apart(a, add + " 60", add + " 60");
        assertThat(ask(a, add + " -10")).contains("would overflow");
        assertThat(ask(a, add + " -100")).isEqualTo(":" + (Long.MAX_VALUE - 80));
        assertThat(ask(b, add + " 1")).isEqualTo(":" + (Long.MAX_VALUE - 79));
    }

    @Test
    void anAssignedNumberBeyond64BitsIsNoInteger() throws IOException {
        assertThat(ask(a, "SET k 9223372036854775808; DECRBY k 100")).contains("not an integer");
    }

    @Test
    void aTypedCounterBeyond64BitsCanComeBack() throws IOException {
        var add = "MINIDOTE.UPDATE 0 counter_pn k increment " + Long.MAX_VALUE;
        apart(a, add, add);
        ask(a, "MINIDOTE.UPDATE 0 counter_pn k decrement " + Long.MAX_VALUE);
        shows("MINIDOTE.READ 0 counter_pn k", "[:%d]".formatted(Long.MAX_VALUE));
    }

    @Test
    void anAppendedEntryHasThePresentTime() throws IOException {
        var before = replicas.now().toEpochMilli();
        ask(a, "MINIDOTE.UPDATE 0 stream k append f v");
        assertThat(ask(a, "XTRIM k MINID " + before)).isEqualTo(":0");
        assertThat(ask(a, "XTRIM k MINID " + (before + 60_000))).isEqualTo(":1");
    }

    private static String read(String consumer, String id) {
        return "XREADGROUP GROUP g %s COUNT 1 STREAMS k %s".formatted(consumer, id);
    }

    /// Two entries with one id, of which ann has read the first, and bob the second.
    private void readEqualIds(boolean whileApart) throws IOException {
        ask(a, "XGROUP CREATE k g 0 MKSTREAM");
        if (whileApart) {
            apart(
                    a,
                    "XADD k 5-1 f one; " + read("ann", ">"),
                    "XADD k 5-1 f two; " + read("bob", ">"));
        } else {
            apart(a, "XADD k 5-1 f one", "XADD k 5-1 f two");
            assertThat(ask(a, read("ann", ">"))).contains("one").doesNotContain("two");
            assertThat(ask(a, read("bob", ">"))).contains("two").doesNotContain("one");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void entriesWithOneIdAreBothPending(boolean whileApart) throws IOException {
        readEqualIds(whileApart);
        shows("XPENDING k g", "[:2, \"5-1\", \"5-1\", [[\"ann\", \"1\"], [\"bob\", \"1\"]]]");
        assertThat(ask(b, "XPENDING k g - + 10")).contains("ann", "bob");
        assertThat(ask(b, "XPENDING k g - + 10 ann")).contains("ann").doesNotContain("bob");
        assertThat(ask(b, "XPENDING k g - + 10 bob")).contains("bob").doesNotContain("ann");
        assertThat(ask(b, "XINFO GROUPS k")).contains("\"pending\", :2");
        assertThat(ask(b, "XINFO CONSUMERS k g")).doesNotContain("\"pending\", :0");

        assertThat(ask(a, "XACK k g 5-1")).isEqualTo(":1");
        shows("XPENDING k g", "[:1, \"5-1\", \"5-1\", [[\"bob\", \"1\"]]]");
        assertThat(ask(b, "XAUTOCLAIM k g eve 0 0")).contains("two");
        assertThat(ask(b, "XACK k g 5-1 5-1")).isEqualTo(":2");
        shows("XPENDING k g - + 10", "[]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XCLAIM k g eve 0 5-1",
                "XREADGROUP GROUP g ann STREAMS k 0",
                "XREADGROUP GROUP g bob STREAMS k 0",
                "XREADGROUP GROUP g eve COUNT 1 CLAIM 0 STREAMS k >"
            })
    void entriesWithOneIdAreBothDeliveredAgain(String command) throws IOException {
        readEqualIds(true);
        assertThat(ask(a, command)).contains("one", "two");
        assertThat(ask(a, "XACKDEL k g IDS 1 5-1; XLEN k")).isEqualTo(":2");
        assertThat(ask(a, "XACKDEL k g IDS 1 5-1; XLEN k")).isEqualTo(":0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", "bob"})
    void theDeletionOfAConsumerCountsItsEntryOfAnEqualId(String consumer) throws IOException {
        readEqualIds(true);
        assertThat(ask(a, "XGROUP DELCONSUMER k g " + consumer)).isEqualTo(":1");
        assertThat(ask(b, "XPENDING k g")).startsWith("[:1,").doesNotContain(consumer);
    }

    @Test
    void belowFormatLevelEightAnIdIsPendingOnce() throws IOException {
        var earlier = Replicas.running(Release.LEVEL_SEVEN, "a", "b");
        try (var here = open(earlier.node("a"));
                var there = open(earlier.node("b"));
                var ann = client(here);
                var bob = client(there)) {
            ask(ann, "XGROUP CREATE k g 0 MKSTREAM");
            earlier.cut();
            ask(ann, "XADD k 5-1 f one; " + read("ann", ">"));
            ask(bob, "XADD k 5-1 f two; " + read("bob", ">"));
            earlier.heal();
            assertThat(ask(ann, "XLEN k")).isEqualTo(":2");
            assertThat(ask(ann, "XPENDING k g")).startsWith("[:1,");
            assertThat(ask(ann, "XPENDING k g - + 10")).containsOnlyOnce("5-1");
            assertThat(ask(ann, "XINFO GROUPS k")).contains("\"pending\", :1");
        }
    }

    @Test
    void aReaderOfSingleEntriesGetsBothWithOneId() throws IOException {
        apart(a, "XADD k 5-1 f one", "XADD k 5-1 f two");
        assertThat(ask(a, "XREAD COUNT 1 STREAMS k 0")).contains("one");
        assertThat(ask(a, "XREAD COUNT 1 STREAMS k 5-1")).contains("two");
    }

    @Test
    void oneReadOfEntriesWithOneIdNeedsTwoAcknowledgements() throws IOException {
        apart(a, "XADD k 5-1 f one", "XADD k 5-1 f two");
        ask(a, "XGROUP CREATE k g 0; XREADGROUP GROUP g ann STREAMS k >");
        for (var acknowledged : List.of(":1", ":1", ":0")) {
            assertThat(ask(a, "XACK k g 5-1")).isEqualTo(acknowledged);
        }
    }
}
