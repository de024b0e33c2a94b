package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.programs.Program;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What Redis dumps can be restored here, and its libraries in both directions.
@Tag("slow")
class RedisPayloadTest {

    private static final String LIBRARY =
            "#!lua name=sums\nredis.register_function('add', function(_, args) return args[1] + args[2] end)";

    private static String[] words(String first, String key, int count, String each) {
        var words = new ArrayList<>(List.of(first, key));
        for (var i = 0; i < count; i++) {
            for (var word : each.split(" ")) {
                words.add(word.replace("#", Integer.toString(i * 37 - 50)));
            }
        }
        return words.toArray(String[]::new);
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS_SERVER", "REDIS_8", "VALKEY"})
    void everyKindOfValueComesFromRedis(Program program, @TempDir Path folder) throws IOException {
        var replicas = Replicas.running("a");
        try (var redis = new RedisServer(program, folder);
                var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0),
                                replicas.node("a"),
                                Admin.none(),
                                NodeInfo.none());
                var there = new RespClient(redis.address(), StandardCharsets.ISO_8859_1);
                var here = new RespClient(door.address(), StandardCharsets.ISO_8859_1)) {
            var requests =
                    Stream.concat(
                                    Stream.of("5", "-300", "70000", "text", "ab".repeat(9_000))
                                            .map(value -> new String[] {"SET", "k", value}),
                                    Stream.of(3, 600)
                                            .flatMap(count ->
                                                    Stream.of(
                                                            words("RPUSH", "k", count, "# x#"),
                                                            words(
                                                                    "RPUSH",
                                                                    "k",
                                                                    count,
                                                                    "y".repeat(99)),
                                                            words("SADD", "k", count, "#"),
                                                            words("SADD", "k", count, "#000000"),
                                                            words("SADD", "k", count, "x#"),
                                                            words(
                                                                    "HSET",
                                                                    "k",
                                                                    count,
                                                                    "f# #000000000"),
                                                            words("ZADD", "k", count, "#.5 m#"))))
                            .collect(Collectors.toCollection(ArrayList::new));
            if (program == Program.REDIS_8) { // these are read in several pieces
                requests.add(words("SADD", "k", 50_000, "member#"));
                requests.add(words("HSET", "k", 30_000, "f# value#"));
                requests.add(words("ZADD", "k", 30_000, "#.5 member#"));
            }
            for (var request : requests) {
                there.ask("DEL", "k");
                there.ask(request);
                var payload = there.askBytes("DUMP", "k");
                var name = String.join(" ", List.of(request).subList(0, 3));
                assertThat(here.ask("RESTORE", "k", "0", payload, "REPLACE"))
                        .as(name)
                        .isEqualTo("+OK");
                var look =
                        switch (request[0]) {
                            case "SET" -> new String[] {"GET", "k"};
                            case "RPUSH" -> new String[] {"LRANGE", "k", "0", "-1"};
                            case "SADD" -> new String[] {"SORT", "k", "ALPHA"};
                            case "HSET" ->
                                    new String[] {"HMGET", "k", "f-50", "f-13", "f24", "f61"};
                            default -> new String[] {"ZRANGE", "k", "0", "-1", "WITHSCORES"};
                        };
                assertThat(here.ask(look)).as(name).isEqualTo(there.ask(look));
                assertThat(here.ask("RESTORE", "k", "0", payload + "x", "REPLACE"))
                        .isEqualTo("-ERR DUMP payload version or checksum are wrong");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS_SERVER", "REDIS_8", "VALKEY"})
    void streamsComeWithTheirGroups(Program program, @TempDir Path folder) throws IOException {
        var replicas = Replicas.running("a");
        try (var redis = new RedisServer(program, folder);
                var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0),
                                replicas.node("a"),
                                Admin.none(),
                                NodeInfo.none());
                var there = new RespClient(redis.address(), StandardCharsets.ISO_8859_1);
                var here = new RespClient(door.address(), StandardCharsets.ISO_8859_1)) {
            for (var i = 1; i <= 250; i++) {
                var other = i % 7 == 0 ? "other" : "n";
                there.ask("XADD", "k", i * 1_000L + "-" + i % 3, other, "" + i, "text", "x" + i);
            }
            there.ask("XDEL", "k", "5000-2", "250000-1");
            there.ask("XGROUP", "CREATE", "k", "g", "0");
            there.ask("XGROUP", "CREATE", "k", "h", "$");
            there.ask("XREADGROUP", "GROUP", "g", "ann", "COUNT", "3", "STREAMS", "k", ">");
            there.ask("XREADGROUP", "GROUP", "g", "bob", "COUNT", "2", "STREAMS", "k", ">");
            there.ask("XACK", "k", "g", "2000-2");
            assertThat(here.ask("RESTORE", "k", "0", there.askBytes("DUMP", "k"))).isEqualTo("+OK");
            there.ask("XADD", "read", "1-1", "a", "b");
            there.ask("XGROUP", "CREATE", "read", "g", "0");
            there.ask("XREADGROUP", "GROUP", "g", "ann", "STREAMS", "read", ">");
            here.ask("RESTORE", "read", "0", there.askBytes("DUMP", "read"));
            for (var look :
                    List.of(
                            "XRANGE k - +",
                            "XPENDING k g",
                            "XINFO GROUPS read",
                            "XGROUP CREATECONSUMER k g bob",
                            "XREADGROUP GROUP g carl COUNT 2 STREAMS k >",
                            "XREADGROUP GROUP g ann STREAMS k 0",
                            "XREADGROUP GROUP h ann STREAMS k >",
                            "XADD k 250000-0 a b",
                            "XADD k 250000-* a b")) {
                assertThat(here.ask(look.split(" ")))
                        .as(look)
                        .isEqualTo(there.ask(look.split(" ")));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS_SERVER", "REDIS_8", "VALKEY"})
    void librariesGoThereAndComeBack(Program program, @TempDir Path folder) throws IOException {
        var replicas = Replicas.running("a");
        try (var redis = new RedisServer(program, folder);
                var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0),
                                replicas.node("a"),
                                Admin.none(),
                                NodeInfo.none());
                var there = new RespClient(redis.address(), StandardCharsets.ISO_8859_1);
                var here = new RespClient(door.address(), StandardCharsets.ISO_8859_1)) {
            here.ask("FUNCTION", "LOAD", LIBRARY);
            var ours = here.askBytes("FUNCTION", "DUMP");
            assertThat(there.ask("FUNCTION", "RESTORE", ours)).isEqualTo("+OK");
            var theirs = there.askBytes("FUNCTION", "DUMP");
            assertThat(here.ask("FUNCTION", "RESTORE", theirs))
                    .isEqualTo("-ERR Library 'sums' already exists");
            assertThat(here.ask("FUNCTION", "RESTORE", theirs, "FLUSH")).isEqualTo("+OK");
            assertThat(here.ask("FCALL", "add", "0", "1", "2")).isEqualTo(":3");
        }
    }
}
