package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Streams at two replicas, where answers depend on generated ids or on the time.
@Timeout(60)
@Tag("slow")
class StreamsTest {

    private static final long HOUR = Duration.ofHours(1).toMillis();

    private final Replicas replicas = Replicas.running("a", "b");
    private final List<AutoCloseable> open = new ArrayList<>();
    private RespClient a;
    private RespClient b;

    @BeforeEach
    void open() throws IOException {
        a = client("a");
        b = client("b");
    }

    private RespClient client(String name) throws IOException {
        var door =
                RedisDoor.open(OneDoor.OPTIONS, replicas.node(name), Admin.none(), NodeInfo.none());
        var client = new RespClient(door.address());
        open.addAll(List.of(client, door));
        return client;
    }

    @AfterEach
    void close() throws Exception {
        for (var each : open) {
            each.close();
        }
    }

    private static String ask(RespClient client, String request) throws IOException {
        return client.ask(request.split(" "));
    }

    /// Adds an entry with a generated sequence, and returns its id.
    private static String add(RespClient client, int millis) throws IOException {
        return ask(client, "XADD s " + millis + "-* f v").replace("\"", "");
    }

    private static String plus(String id, int more) {
        var dash = id.indexOf('-') + 1;
        return id.substring(0, dash) + (Long.parseLong(id.substring(dash)) + more);
    }

    private static String read(RespClient client, String id) throws IOException {
        return ask(client, "XREAD STREAMS s " + id);
    }

    private static String only(String id) {
        return "[[\"s\", [[\"%s\", [\"f\", \"v\"]]]]]".formatted(id);
    }

    @Test
    void aReaderMayCalculateItsId() throws IOException {
        var ids = List.of(add(a, 1), add(b, 2), add(a, 3), add(b, 4), add(a, 5));
        var last = ids.getLast();
        for (var id : List.of(plus(last, 1), plus(last, 7), "5-9007199254740991", "6-999999")) {
            assertThat(read(b, id)).as(id).isEqualTo("nil array");
        }
        for (var id : List.of(plus(ids.get(3), 1), plus(last, -1), "4-4294967295")) {
            assertThat(read(b, id)).as(id).isEqualTo(only(last));
        }
    }

    @Test
    void aReaderThatAddsOneGetsALateEntryOnce() throws IOException {
        replicas.cut();
        var late = add(b, 1);
        var first = add(a, 2);
        assertThat(read(a, "0")).isEqualTo(only(first));
        assertThat(read(b, plus(first, 1))).as("b has no entry of a").isEqualTo(only(late));
        replicas.heal();
        assertThat(read(a, plus(first, 1))).isEqualTo(only(late));
        assertThat(read(a, plus(late, 1))).isEqualTo("nil array");
    }

    private static long field(String answer, String name) {
        return Long.parseLong(answer.replaceAll(".*\"" + name + "\", :(-?\\d+).*", "$1"));
    }

    private static long ofConsumer(RespClient client, String name) throws IOException {
        return field(ask(client, "XINFO CONSUMERS s g"), name);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XREADGROUP GROUP g ann STREAMS s >",
                "XREADGROUP GROUP g ann STREAMS s 0",
                "XCLAIM s g ann 0 9-9",
                "XAUTOCLAIM s g ann 0 0"
            })
    void aPollShowsAtEveryReplicaThatAConsumerIsAlive(String poll) throws IOException {
        ask(a, "XGROUP CREATE s g 0 MKSTREAM");
        ask(a, poll);
        assertThat(ofConsumer(b, "inactive")).isEqualTo(-1);
        var id = add(a, 1);
        ask(a, "XREADGROUP GROUP g ann STREAMS s >");
        ask(a, "XACK s g " + id);
        replicas.pass(Duration.ofHours(2));
        assertThat(ofConsumer(a, "idle")).isGreaterThan(HOUR);
        ask(a, poll);
        for (var client : List.of(a, b)) {
            assertThat(ofConsumer(client, "idle")).isLessThan(HOUR);
            assertThat(ofConsumer(client, "inactive")).isBetween(HOUR, 3 * HOUR);
            var full = ask(client, "XINFO STREAM s FULL");
            assertThat(field(full, "seen-time") - field(full, "active-time"))
                    .isBetween(HOUR, 3 * HOUR);
        }
        ask(a, "RENAME s t");
        assertThat(field(ask(b, "XINFO CONSUMERS t g"), "inactive")).isBetween(HOUR, 3 * HOUR);
    }

    @Test
    void aPollAtASingleNodeWritesNothing() throws IOException {
        var single = Replicas.running("a");
        var node = single.node("a");
        try (var door = RedisDoor.open(OneDoor.OPTIONS, node, Admin.none(), NodeInfo.none());
                var client = new RespClient(door.address())) {
            ask(client, "XGROUP CREATE s g 0 MKSTREAM");
            ask(client, "XGROUP CREATECONSUMER s g ann");
            single.pass(Duration.ofHours(2));
            var before = node.view().clock();
            ask(client, "XREADGROUP GROUP g ann STREAMS s >");
            assertThat(ofConsumer(client, "idle")).isLessThan(HOUR);
            assertThat(node.view().clock()).isEqualTo(before);
            ask(client, "COPY s t");
            assertThat(field(ask(client, "XINFO CONSUMERS t g"), "idle")).isLessThan(HOUR);
        }
    }

    @Test
    void aCopyKeepsTheIdleTimesOfConsumers() throws IOException {
        ask(a, "XGROUP CREATE s g 0 MKSTREAM");
        add(a, 1);
        ask(a, "XREADGROUP GROUP g ann STREAMS s >");
        replicas.pass(Duration.ofHours(2));
        ask(a, "COPY s t");
        assertThat(ask(b, "XINFO STREAM t FULL")).isEqualTo(ask(b, "XINFO STREAM s FULL"));
        for (var request : List.of("RENAME t s", "MOVE s 1", "SWAPDB 0 1")) {
            assertThat(ask(a, request)).isIn("+OK", ":1");
        }
        assertThat(ofConsumer(b, "idle")).isBetween(HOUR, 3 * HOUR);
    }

    @Test
    void aPollIsNoChangeForWatch() throws IOException {
        ask(a, "XGROUP CREATE s g 0 MKSTREAM");
        ask(a, "XGROUP CREATECONSUMER s g ann");
        replicas.pass(Duration.ofSeconds(5));
        ask(b, "WATCH s");
        ask(a, "XREADGROUP GROUP g ann STREAMS s >");
        ask(b, "MULTI");
        ask(b, "INCR n");
        assertThat(ask(b, "EXEC")).isEqualTo("[:1]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PING",
                "XTRIM s MAXLEN 1",
                "XTRIM s MAXLEN 0",
                "XGROUP DELCONSUMER s g ann"
            })
    void aCopyKeepsTheProgressOfGroups(String before) throws IOException {
        for (var millis = 1; millis <= 3; millis++) {
            add(millis == 2 ? b : a, millis);
        }
        ask(a, "XGROUP CREATE s g 0");
        ask(a, "XGROUP CREATE s fresh $");
        ask(a, "XREADGROUP GROUP g ann COUNT 2 STREAMS s >");
        ask(a, before);
        var groups = ask(a, "XINFO GROUPS s");
        assertThat(groups).contains("\"entries-read\", nil", "\"entries-read\", :");
        ask(a, "COPY s copied");
        a.ask("EVAL", "redis.call('RESTORE', 'restored', 0, redis.call('DUMP', 's'))", "0");
        ask(a, "RENAME s renamed");
        for (var key : List.of("copied", "restored", "renamed")) {
            assertThat(ask(b, "XINFO GROUPS " + key)).as(key).isEqualTo(groups);
        }
    }
}
