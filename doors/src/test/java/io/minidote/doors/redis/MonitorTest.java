package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Monitors get the commands of a client in the order of Redis.
class MonitorTest extends OneDoor {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    MULTI; SET k v; PING; GET k; EXEC                      | MULTI SET PING GET EXEC
                    SET k v; MULTI; GET k; EXEC                            | SET MULTI GET EXEC
                    WATCH k; SET k v; MULTI; GET k; EXEC                   | WATCH SET MULTI EXEC
                    MULTI; GET; EXEC                                       | MULTI EXEC
                    EVAL redis.call('GET','k') 0; PING                     | EVAL GET PING
                    MULTI; EVAL_RO redis.call('GET','k') 0; INCR n; EXEC   | MULTI EVAL_RO GET INCR EXEC
                    MINIDOTE.BEGIN; EVAL redis.call('GET','k') 0           | MINIDOTE.BEGIN EVAL GET
                    """)
    void alsoOfAPipeline(String sent, String shown) throws IOException {
        try (var door = open(Replicas.running("a").node("a"));
                var monitor = client(door);
                var client = client(door)) {
            monitor.ask("MONITOR");
            client.say(
                    Stream.of((sent + "; ECHO end").split("; "))
                            .map(each -> List.of(each.split(" ")))
                            .toList());
            for (var name : (shown + " ECHO").split(" ")) {
                assertThat(monitor.answer()).contains("] \"" + name + "\"");
            }
        }
    }

    @Test
    void linesAreQuotedAndLimited() throws IOException {
        try (var door = open(Replicas.running("a").node("a"));
                var monitor = client(door);
                var client = client(door)) {
            monitor.ask("MONITOR");
            client.ask("SET", "k", "a\"b\n");
            assertThat(monitor.answer())
                    .matches("\\+\\d+\\.\\d{6} \\[0 127.*] \"SET\" \"k\" \"a\\\\\"b\\\\n\"");
            client.ask("EVAL", "return redis.call('GET', ('\\254'):rep(2e6))", "0");
            assertThat(monitor.answer()).contains("\"EVAL\" ");
            assertThat(monitor.answer())
                    .contains("[0 lua] \"GET\" \"\\xfe")
                    .endsWith("\"...")
                    .hasSizeLessThan(5 << 20);
        }
    }
}
