package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Keys that Redis sends with MIGRATE arrive whole.
@Tag("slow")
class MigrateTest {

    @Test
    void listsAndHyperLogLogsArriveWhole(@TempDir Path folder) throws IOException {
        var replicas = Replicas.running("a");
        try (var redis = new RedisServer(folder);
                var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0),
                                replicas.node("a"),
                                Admin.none(),
                                NodeInfo.none());
                var there = new RespClient(redis.address(), StandardCharsets.ISO_8859_1);
                var here = new RespClient(door.address(), StandardCharsets.ISO_8859_1)) {
            var migrate =
                    "MIGRATE 127.0.0.1 %d k 0 30000 COPY REPLACE"
                            .formatted(door.address().getPort())
                            .split(" ");
            there.ask("CONFIG", "SET", "list-max-listpack-size", "-4");
            for (var length : List.of(125, 126, 16_377, 16_378, 16_379, 2_097_146)) {
                there.ask("DEL", "k");
                there.ask("RPUSH", "k", "a", "x".repeat(length), "b", "c");
                assertThat(there.ask(migrate)).isEqualTo("+OK");
                assertThat(here.ask("LLEN", "k")).as("%d bytes", length).isEqualTo(":4");
            }

            for (var count : List.of(0, 3, 900, 20_000)) { // the last one is dense
                there.ask("DEL", "k");
                there.ask(
                        Stream.concat(
                                        Stream.of("PFADD", "k"),
                                        IntStream.range(0, count).mapToObj(i -> "e" + i))
                                .toArray(String[]::new));
                assertThat(there.ask(migrate)).isEqualTo("+OK");
                assertThat(here.ask("TYPE", "k")).isEqualTo("+hyperloglog");
                answerAlike(here, there, "PFCOUNT k", "PFADD k e1", "PFADD k new", "PFCOUNT k");
            }

            // Sparse, with one register of rank 2. The high bit in the header marks a stale count.
            var sparse = "HYLL\1" + "\0".repeat(10) + "\200\204\177\376";
            var set = "SET k " + sparse + " PXAT 4102444800000";
            answerAlike(here, there, set, "PFCOUNT k", "PFMERGE other k", "PFCOUNT other");
            answerAlike(here, there, set, "PFADD k x", "PFCOUNT k", "PEXPIRETIME k");
            answerAlike(
                    here,
                    there,
                    set,
                    "PFADD other y",
                    "PFMERGE k other",
                    "PFCOUNT k",
                    "PEXPIRETIME k");

            for (var text :
                    List.of(
                            "HYLL",
                            sparse + "\0",
                            sparse.substring(0, 18),
                            sparse.replace('\1', '\0'))) {
                there.ask("SET", "k", text);
                assertThat(there.ask(migrate)).isEqualTo("+OK");
                answerAlike(here, there, "GET k");
                assertThat(here.ask("PFADD", "k", "x")).startsWith("-WRONGTYPE");
            }
        }
    }

    private static void answerAlike(RespClient here, RespClient there, String... requests)
            throws IOException {
        for (var request : requests) {
            assertThat(here.ask(request.split(" ")))
                    .as(request)
                    .isEqualTo(there.ask(request.split(" ")));
        }
    }
}
