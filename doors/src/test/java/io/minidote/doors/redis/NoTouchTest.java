package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class NoTouchTest extends OneDoor {

    private static long idle(RespClient client, String key) throws IOException {
        return Long.parseLong(client.ask("OBJECT", "IDLETIME", key).substring(1));
    }

    @Test
    void noTouchAppliesToExactlyTheUpdatesBehindItInAPipeline() throws Exception {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var client = client(door)) {
            client.ask("MSET", "used", "1", "untouched", "1");
            Thread.sleep(Duration.ofSeconds(2)); // idle times are whole seconds

            client.say(
                    List.of(
                            List.of("INCR", "used"),
                            List.of("CLIENT", "NO-TOUCH", "ON"),
                            List.of("INCR", "untouched"),
                            List.of("CLIENT", "NO-TOUCH", "OFF")));
            for (var expected : List.of(":2", "+OK", ":2", "+OK")) {
                assertThat(client.answer()).isEqualTo(expected);
            }

            assertThat(idle(client, "used")).isLessThan(idle(client, "untouched"));
        }
    }

    @Test
    void askingAboutAKeyIsNoUse() throws Exception {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var client = client(door)) {
            client.ask("SET", "key", "1");
            Thread.sleep(Duration.ofSeconds(2)); // idle times are whole seconds

            for (var question : List.of("ENCODING", "FREQ", "IDLETIME", "REFCOUNT")) {
                client.ask("OBJECT", question, "key");
                assertThat(idle(client, "key")).as(question).isGreaterThanOrEqualTo(2);
            }
        }
    }
}
