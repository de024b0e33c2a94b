package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Content is hidden and reported at its time, long before it is removed.
class ExpiryMomentTest extends OneDoor {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Replicas replicas = Replicas.running("a", "b");

    @Test
    void readersDoNotWaitForANewView() throws IOException {
        try (var door = open(replicas.node("a"));
                var client = client(door)) {
            client.ask("SET", "k", "v", "EX", "120");
            client.ask("HSETEX", "h", "EX", "60", "FIELDS", "1", "f", "v");
            replicas.passUnnoticed(MINUTE);
            assertThat(client.ask("HGETALL", "h")).isEqualTo("[]");
            assertThat(client.ask("KEYS", "*")).isEqualTo("[\"k\"]");
            replicas.passUnnoticed(MINUTE);
            assertThat(client.ask("GET", "k")).isEqualTo("nil");
            assertThat(client.ask("PTTL", "k")).isEqualTo(":-2");
            assertThat(client.ask("EXISTS", "k", "h")).isEqualTo(":0");
            assertThat(client.ask("RANDOMKEY")).isEqualTo("nil");
            assertThat(client.ask("DBSIZE")).isEqualTo(":0");
        }
    }

    @Test
    void cachesAreInvalidatedThoughNothingCanBeRemoved() throws IOException {
        try (var door = open(replicas.node("a"));
                var client = client(door)) {
            client.ask("HSET", "h", "f", "1", "g", "2", "lasting", "3");
            client.ask("HEXPIRE", "h", "60", "FIELDS", "1", "f");
            client.ask("HEXPIRE", "h", "120", "FIELDS", "1", "g");
            client.ask("EXPIRE", "h", "180");
            replicas.cut();
            client.ask("HELLO", "3");
            client.ask("CLIENT", "TRACKING", "ON");
            for (var fields = 3; fields > 0; fields--) {
                assertThat(client.ask("HLEN", "h")).isEqualTo(":" + fields);
                replicas.pass(MINUTE);
                assertThat(client.answer()).isEqualTo(">[\"invalidate\", [\"h\"]]");
            }
        }
    }

    @Test
    void anExpiredFieldIsOneEvent() throws IOException {
        try (var door = open(replicas.node("a"));
                var listener = client(door);
                var client = client(door)) {
            client.ask("HSETEX", "h", "EX", "60", "FIELDS", "1", "f", "v");
            client.ask("HSETEX", "h", "EX", "180", "FIELDS", "1", "g", "v");
            client.ask("CONFIG", "SET", "notify-keyspace-events", "KA");
            listener.ask("SUBSCRIBE", "__keyspace@0__:h");
            for (var i = 0; i < 240; i++) {
                replicas.pass(Duration.ofSeconds(1));
            }
            client.ask("SET", "h", "v");
            for (var event : List.of("hexpired", "hexpired", "del", "set")) {
                assertThat(listener.answer()).endsWith("\"" + event + "\"]");
            }
        }
    }
}
