package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.protocol.Limits;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// MINIDOTE.WATCH: what is told, and where it goes on. How it is asked for is in the conversation
/// `watching.txt`.
@Timeout(60)
class ObjectWatchTest {

    private static RedisDoor open(RedisDoorOptions options, DoorNode node) throws IOException {
        return RedisDoor.open(options, node, Admin.none(), NodeInfo.none());
    }

    private static RedisDoor open(DoorNode node) throws IOException {
        return open(RedisDoorOptions.at(0), node);
    }

    /// An event, without its clock.
    private static String event(RespClient watcher) throws IOException {
        return watcher.answer().replaceFirst(", \"[^\"]*\"", "");
    }

    private static String clock(String event) {
        return event.split("\"")[3];
    }

    @Test
    void eachTransactionIsToldOnceWithWhatItChanged() throws Exception {
        try (var door = open(Replicas.running("a").node("a"));
                var me = new RespClient(door.address());
                var watcher = new RespClient(door.address())) {
            me.ask("SET", "k", "before");
            assertThat(watcher.ask("MINIDOTE.WATCH", "KEY", "0", "k", "PREFIX", "0", "user:"))
                    .isEqualTo("+OK");
            me.ask("SET", "other", "v");
            me.ask("MULTI");
            me.ask("SADD", "user:1", "x");
            me.ask("SET", "k", "v");
            me.ask("SET", "other", "v");
            me.ask("SADD", "user:1", "y");
            me.ask("EXEC");
            assertThat(event(watcher))
                    .isEqualTo(
                            "[\"change\", \"0\", \"set_aw\", \"user:1\", \"0\", \"string\", \"k\"]");
            assertThat(watcher.ask("GET", "k")).contains("only (P|S)SUBSCRIBE");
            assertThat(watcher.ask("MINIDOTE.UNWATCH")).isEqualTo("+OK");
            me.ask("SET", "k", "w");
            assertThat(watcher.ask("GET", "k")).isEqualTo("\"w\"");
        }
    }

    @Test
    void itGoesOnFromItsClockAtAnotherReplica() throws Exception {
        var replicas = Replicas.running("a", "b");
        try (var doorA = open(replicas.node("a"));
                var doorB = open(replicas.node("b"));
                var me = new RespClient(doorA.address());
                var first = new RespClient(doorA.address());
                var second = new RespClient(doorB.address())) {
            second.ask("HELLO", "3");
            first.ask("MINIDOTE.WATCH", "BUCKET", "0");
            me.ask("SET", "a", "1");
            var told = first.answer();
            assertThat(told).contains("\"string\", \"a\"");
            me.ask("SET", "b", "2");
            replicas.heal();
            assertThat(second.ask("MINIDOTE.WATCH", "FROM", clock(told), "BUCKET", "0"))
                    .isEqualTo("+OK");
            assertThat(event(second)).isEqualTo(">[\"change\", \"0\", \"string\", \"b\"]");
            assertThat(second.ask("GET", "b"))
                    .as("in RESP3 it goes on as before")
                    .isEqualTo("\"2\"");
            me.ask("SET", "c", "3");
            replicas.heal();
            assertThat(event(second)).isEqualTo(">[\"change\", \"0\", \"string\", \"c\"]");
        }
    }

    @Test
    void whatIsTooLongAgoIsAGap() throws Exception {
        try (var door = open(Replicas.running("a").node("a"));
                var me = new RespClient(door.address());
                var watcher = new RespClient(door.address())) {
            var name = "k".repeat(5 << 20);
            for (var i = 0; i < 4; i++) {
                me.ask("SET", name + i, "v"); // 20 MiB of names, and 16 are remembered
            }
            var now = me.ask("MINIDOTE.CLOCK");
            watcher.ask("MINIDOTE.WATCH", "FROM", "0", "BUCKET", "0");
            assertThat(watcher.answer()).isEqualTo("[\"gap\", " + now + "]");
            me.ask("SET", "k", "v");
            assertThat(event(watcher)).isEqualTo("[\"change\", \"0\", \"string\", \"k\"]");
        }
    }

    @Test
    void aWatchingClientThatDoesNotReadIsDisconnected() throws Exception {
        var few = new Limits(10, 100, 1 << 20, 1 << 20, 2 << 20, 100, 1 << 20, 16 << 20, 4 << 20);
        var node = Replicas.running("a").node("a");
        try (var door = open(RedisDoorOptions.at(0).with(it -> it.limits = few), node);
                var me = new RespClient(door.address());
                var watcher = new RespClient(door.address())) {
            watcher.ask("MINIDOTE.WATCH", "BUCKET", "0");
            assertThat(node.watching()).isEqualTo(1);
            var key = "k".repeat(1 << 19);
            for (var i = 0; i < 200 && node.watching() > 0; i++) {
                me.ask("SET", key, "v");
            }
            assertThat(node.watching()).isZero();
        }
    }

    @Test
    void aDisconnectedClientHasNoWatches() throws Exception {
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var me = new RespClient(door.address())) {
            try (var watcher = new RespClient(door.address())) {
                watcher.ask("MINIDOTE.WATCH", "BUCKET", "0");
                assertThat(node.watching()).isEqualTo(1);
            }
            while (node.watching() > 0) {
                me.ask("SET", "k", "v");
            }
        }
    }
}
