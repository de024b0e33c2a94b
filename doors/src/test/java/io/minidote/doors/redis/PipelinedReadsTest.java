package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Reads that are sent together share their view and their checks.
@Timeout(60)
class PipelinedReadsTest {

    private static final Pattern COUNTED =
            Pattern.compile("cmdstat_get:calls=\\d+|failed_calls=[1-9]\\d*|keyspace_[a-z]+:\\d+");

    @Test
    void readsAreAnsweredAndCountedAsOneByOne() throws Exception {
        try (var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0),
                                Replicas.running("a").node("a"),
                                Admin.none(),
                                NodeInfo.none());
                var me = new RespClient(door.address());
                var other = new RespClient(door.address())) {
            me.ask("MSET", "text", "x", "empty", "", "long", "x".repeat(70_000), "number", "7");
            me.ask("INCR", "number");
            me.ask("SET", "expires", "soon", "EX", "1000");
            me.ask("SET", "expired", "v", "PX", "1");
            me.ask("RPUSH", "list", "a");

            var names =
                    List.of("text", "empty", "long", "number", "expires", "expired", "list", "no");
            var sent = new ByteArrayOutputStream();
            for (var i = 0; i < 100; i++) {
                sent.writeBytes(
                        RespClient.request(
                                i % 5 == 0 ? "get" : "GET", names.get(i % names.size())));
            }
            var counted = new ArrayList<String>();
            var answers = new ArrayList<List<String>>();
            for (var client : List.of(me, other)) {
                me.ask("CONFIG", "RESETSTAT");
                if (client == me) {
                    client.raw(sent.toByteArray());
                }
                var said = new ArrayList<String>();
                for (var i = 0; i < 100; i++) {
                    said.add(
                            client == me
                                    ? client.answer()
                                    : client.ask("GET", names.get(i % names.size())));
                }
                answers.add(said);
                counted.add(
                        COUNTED.matcher(me.ask("INFO", "commandstats") + me.ask("INFO", "stats"))
                                .results()
                                .map(MatchResult::group)
                                .collect(Collectors.joining(" ")));
            }
            var together = new ArrayList<>(List.of("MGET"));
            for (var i = 0; i < 100; i++) {
                together.add(names.get(i % names.size()));
            }
            assertThat(me.ask(together.toArray(String[]::new)))
                    .isEqualTo(
                            answers.getFirst().stream()
                                    .map(answer -> answer.startsWith("-WRONGTYPE") ? "nil" : answer)
                                    .toList()
                                    .toString());
            assertThat(answers.getFirst()).isEqualTo(answers.getLast()).contains("nil", "\"8\"");
            assertThat(counted.getFirst()).isEqualTo(counted.getLast()).contains("calls=100");
        }
    }
}
