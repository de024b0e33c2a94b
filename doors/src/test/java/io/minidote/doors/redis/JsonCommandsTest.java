package io.minidote.doors.redis;

import static io.minidote.doors.redis.StrongDoors.check;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Documents with the other features of the door. The conversation `json.txt` has the replies of
/// each command.
class JsonCommandsTest extends OneDoor {

    private final Replicas replicas = Replicas.running("a", "b");
    private RedisDoor here;
    private RedisDoor there;
    private RespClient a;
    private RespClient b;

    @BeforeEach
    void open() throws IOException {
        here = open(replicas.node("a"));
        there = open(replicas.node("b"));
        a = client(here);
        b = client(there);
    }

    @AfterEach
    void close() throws IOException {
        a.close();
        b.close();
        here.close();
        there.close();
    }

    @Test
    void concurrentCommandsMerge() throws IOException {
        check(a, "JSON.SET k $ {\"o\":{\"n\":1},\"n\":1,\"gone\":[1],\"on\":false}", "+OK");
        replicas.cut();
        check(a, "JSON.NUMINCRBY k ..n 1; JSON.DEL k .gone; JSON.TOGGLE k $.on", "2; :1; [:1]");
        check(
                b,
                "JSON.NUMINCRBY k $..n 5; JSON.ARRPOP k .gone; JSON.TOGGLE k $.on",
                "[6,6]; 1; [:1]");
        check(b, "JSON.MERGE k $ {\"o\":{\"new\":1}}", "+OK");
        replicas.heal();
        for (var client : List.of(a, b)) {
            assertThat(client.ask("JSON.GET", "k").replaceAll("[\\\\\"]", ""))
                    .isEqualTo("{o:{n:7,new:1},n:7,on:true}");
        }
    }

    @Test
    void aRefusedCommandChangesNothingAndLeavesItsTransactionAlone() throws IOException {
        var deepest = "[".repeat(127) + "]".repeat(127);
        check(a, "JSON.SET deep $ " + deepest, "+OK");
        check(a, "JSON.SET k $ [1,9223372036854775807,[],[[]]]", "+OK");
        var before = a.ask("JSON.MGET", "k", "deep", "$");
        var refused =
                List.of(
                        "JSON.SET k $ [" + deepest + "]",
                        "JSON.SET k $[0] " + deepest,
                        "JSON.MSET k $[0] 2 k $[1] " + deepest,
                        "JSON.MERGE k $[0] " + deepest,
                        "JSON.ARRAPPEND k $..* " + deepest.substring(2, 252),
                        "JSON.ARRINSERT k $..* 1 0",
                        "JSON.NUMINCRBY k $[*] 1",
                        "JSON.SET k $[0] 1e999",
                        "JSON.SET k $[0] \"\\ud800\"",
                        "JSON.DEL deep $" + "..*".repeat(8));
        for (var command : refused) {
            check(a, "MULTI; " + command + "; SET done 1", "+OK; +QUEUED; +QUEUED");
            assertThat(a.ask("EXEC")).as(command).startsWith("[-ERR ").endsWith("+OK]");
        }
        assertThat(a.ask("JSON.MGET", "k", "deep", "$")).isEqualTo(before);
    }

    @Test
    void repliesAndDocumentsCannotGrowWithoutLimit() throws IOException {
        var text = '"' + "x".repeat(1 << 20) + '"';
        check(a, "JSON.SET k $ [" + "0,".repeat(999) + "0]", "+OK");
        assertThat(a.ask("JSON.SET", "k", "$[*]", text)).contains("each of 1000 values");
        assertThat(a.ask("JSON.SET", "k", "$[:32]", text)).contains("limit.value");
        assertThat(a.ask("JSON.GET", "k", "INDENT", text)).contains("less indentation");
        assertThat(a.ask("JSON.SET", "k", "$[0]", text)).isEqualTo("+OK");
        assertThat(a.ask("JSON.GET", "k", "$[" + "0,".repeat(999) + "0]")).contains("fewer values");
    }

    @Test
    void aFileIsTakenInUtf8WithOrWithoutAMark() throws IOException {
        var text = "{\r\n\t\"a\": \"é🛒\"\r\n}\r\n";
        var wide = Bytes.owning(text.getBytes(StandardCharsets.UTF_16));
        assertThat(a.ask(Bytes.of("JSON.SET"), Bytes.of("k"), Bytes.of("$"), wide))
                .contains("UTF-16", "as UTF-8");
        for (var mark : List.of("", "\uFEFF")) {
            var file = Bytes.owning((mark + text).getBytes(StandardCharsets.UTF_8));
            assertThat(a.ask(Bytes.of("JSON.SET"), Bytes.of("k"), Bytes.of("$"), file))
                    .isEqualTo("+OK");
            check(a, "JSON.RESP k .a; DEL k", "é🛒; :1");
        }
        var latin = Bytes.owning("\"é\"".getBytes(StandardCharsets.ISO_8859_1));
        assertThat(a.ask(Bytes.of("JSON.SET"), Bytes.of("k"), Bytes.of("$"), latin))
                .contains("UTF-8");
    }

    @Test
    void aDocumentExpiresAndIsEvicted() throws IOException {
        check(a, "JSON.SET k $ {}; EXPIRE k 100; JSON.SET k $ {\"n\":1}", "+OK; :1; +OK");
        replicas.pass(Duration.ofSeconds(101));
        check(b, "JSON.GET k; JSON.SET k $ [] NX; TTL k; JSON.GET k", "nil; +OK; :-1; []");
        check(b, "EXPIRE k 100; JSON.DEL k; JSON.SET k $ 1; TTL k", ":1; :1; +OK; :-1");

        replicas.node("a").eviction().lowerLimit(1 << 20);
        var document = "[\"" + "x".repeat(20_000) + "\"]";
        check(a, "CONFIG SET maxmemory-policy allkeys-lru", "+OK");
        for (var i = 0; i < 100; i++) {
            check(a, "JSON.SET d" + i + " $ " + document, "+OK");
        }
        assertThat(Integer.parseInt(a.ask("DBSIZE").substring(1))).isBetween(10, 60);
        assertThat(Integer.parseInt(a.ask("MEMORY", "USAGE", "d99").substring(1)))
                .isBetween(20_000, 26_000);
    }

    @Test
    void rightsFollowTheCategoryAndTheKeys() throws IOException {
        a.ask("ACL SETUSER u on nopass ~doc:* %R~seen +@json -json.clear".split(" "));
        check(a, "AUTH u x", "+OK");
        check(a, "JSON.SET doc:1 $ 1; JSON.GET seen; JSON.MGET doc:1 seen .", "+OK; nil; [1, nil]");
        for (var command :
                List.of(
                        "GET doc:1",
                        "JSON.CLEAR doc:1",
                        "JSON.SET seen $ 1",
                        "JSON.MSET doc:1 $ 2 other $ 2",
                        "JSON.MGET doc:1 other $",
                        "JSON.DEBUG MEMORY other")) {
            assertThat(a.ask(command.split(" "))).as(command).startsWith("-NOPERM");
        }
    }

    @Test
    void changesAreToldAsKeyEventsAndToCaches() throws IOException {
        try (var near = client(here);
                var far = client(there)) {
            for (var subscriber : List.of(near, far)) {
                check(subscriber, "CONFIG SET notify-keyspace-events Kdg", "+OK");
                subscriber.ask("SUBSCRIBE", "__keyspace@0__:k");
            }
            b.ask("HELLO", "3");
            check(b, "CLIENT TRACKING ON; JSON.GET k", "+OK; nil");
            for (var command :
                    List.of(
                            "SET k $ {\"n\":1,\"a\":[]}",
                            "NUMINCRBY k .n 1",
                            "ARRAPPEND k .a 1",
                            "DEL k .missing",
                            "FORGET k .n",
                            "DEL k")) {
                assertThat(a.ask(("JSON." + command).split(" "))).doesNotStartWith("-");
            }
            assertThat(b.answer()).isEqualTo(">[\"invalidate\", [\"k\"]]");
            assertThat(events(near))
                    .containsExactly(
                            "json.set",
                            "json.numincrby",
                            "json.arrappend",
                            "json.del",
                            "json.del",
                            "del");
            assertThat(events(far))
                    .containsExactly(
                            "json.set", "json.numincrby", "json.arrinsert", "json.del", "del");
        }
    }

    /// Up to the deletion of the key.
    private static List<String> events(RespClient subscriber) throws IOException {
        var events = new ArrayList<String>();
        while (!events.contains("del")) {
            events.add(subscriber.answer().replaceAll(".*\"([^\"]*)\"]", "$1"));
        }
        return events;
    }

    @Test
    void strongDocumentsHaveOneOrder() throws IOException {
        try (var doors = new StrongDoors("s:*")) {
            var one = doors.client("b");
            var other = doors.client("c");
            other.ask("HELLO", "3");
            doors.replicas.lag("c");
            check(
                    one,
                    "JSON.SET s:k $ {\"n\":0,\"jobs\":[1,2]} NX; JSON.NUMINCRBY s:k $.n 1",
                    "+OK; [1]");
            var count =
                    StrongDoors.send(
                            other,
                            "JSON.SET s:k $ {} NX; JSON.NUMINCRBY s:k $.n 1; JSON.ARRPOP s:k .jobs");
            doors.replicas.reconnect();
            assertThat(StrongDoors.replies(other, count)).isEqualTo("nil; [:2]; 2");
            check(one, "JSON.ARRPOP s:k .jobs; JSON.DEL s:k; EXISTS s:k", "1; :1; :0");
            assertThat(doors.replicas.node("b").forwarded).isNotEmpty();
        }
    }

    @Test
    void infoListsTheModules() throws IOException {
        var line = "module:name=ReJSON,ver=80800,api=1,";
        assertThat(a.ask("INFO", "MODULES")).startsWith("\"# Modules").contains(line);
        assertThat(a.ask("INFO")).contains(line);
        assertThat(a.ask("INFO", "modules").split("module:name=", -1))
                .hasSameSizeAs(a.ask("MODULE", "LIST").split("\"name\"", -1));
    }

    @Test
    void integersUpToTwoToThe64AreExact() throws IOException {
        check(a, "JSON.SET k $ [9223372036854775808,9223372036854775808,1]", "+OK");
        check(a, "JSON.NUMINCRBY k $[1] 1", "[9223372036854775809]");
        check(b, "JSON.ARRINDEX k . 9223372036854775809", ":1");
        check(b, "JSON.GET k $[?(@>9223372036854775808)]", "[9223372036854775809]");
        check(a, "JSON.NUMMULTBY k $[2] 18446744073709551615", "[18446744073709551615]");
        check(a, "JSON.NUMINCRBY k $[2] 1", "-ERR numeric overflow");
        check(a, "JSON.NUMINCRBY k $[0] -1", "[9223372036854775807]");
        check(b, "JSON.GET k", "[9223372036854775807,9223372036854775809,18446744073709551615]");
    }
}
