package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A wrong clock hides keys and fields. Clients learn that they return when it is corrected.
@Timeout(20)
class ReturningKeysTest extends OneDoor {

    private static final int PER_STEP = 10;
    private static final Duration ERROR = Duration.ofHours(1);
    private static final String CHANGED = ">[\"invalidate\", [\"k\"]]";

    private final Replicas replicas = Replicas.reporting(PER_STEP, "a");
    private RedisDoor door;
    private RespClient client;
    private RespClient other;

    @BeforeEach
    void connect() throws IOException {
        door = open(replicas.node("a"));
        client = client(door);
        other = client(door);
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        other.close();
        door.close();
    }

    /// Writes a hash whose field `f` ends in ten minutes, with the key or alone.
    private void write(boolean isField) throws IOException {
        other.ask("HSET", "k", "f", "v", "lasting", "v");
        assertThat(
                        isField
                                ? other.ask("HEXPIRE", "k", "600", "FIELDS", "1", "f")
                                : other.ask("EXPIRE", "k", "600"))
                .contains(":1");
    }

    private void hide() {
        replicas.pass(ERROR);
    }

    private void correct() {
        replicas.pass(ERROR.negated());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTrackingClientDropsItsNil(boolean isField) throws IOException {
        write(isField);
        hide();
        client.ask("HELLO", "3");
        client.ask("CLIENT", "TRACKING", "ON");
        assertThat(client.ask("HEXISTS", "k", "f")).isEqualTo(":0");
        correct();
        assertThat(client.answer()).isEqualTo(CHANGED);
    }

    @Test
    void theWholeCacheIsDroppedIfTooManyKeysReturn() throws IOException {
        var script = "for i = 0, ARGV[1] do redis.call('SET', i, 'v', 'EX', 600) end";
        other.ask("EVAL", script, "0", "" + PER_STEP);
        hide();
        client.ask("HELLO", "3");
        client.ask("CLIENT", "TRACKING", "ON");
        assertThat(client.ask("EXISTS", "7")).isEqualTo(":0");
        correct();
        assertThat(client.answer()).startsWith(">[\"invalidate\", ").doesNotContain("7");
        assertThat(other.ask("DBSIZE")).isEqualTo(":" + (PER_STEP + 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSubscriberGetsTheEventRestore(boolean isField) throws IOException {
        write(isField);
        other.ask("CONFIG", "SET", "notify-keyspace-events", "KA");
        client.ask("SUBSCRIBE", "__keyspace@0__:k");
        hide();
        assertThat(client.answer()).contains("expired\"");
        correct();
        assertThat(client.answer()).contains("\"restore\"");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheWatchesOfTheKeyGetAGap(boolean isField) throws IOException {
        write(isField);
        client.ask("MINIDOTE.WATCH", "KEY", "0", "k");
        other.ask("MINIDOTE.WATCH", "PREFIX", "0", "other");
        hide();
        correct();
        assertThat(client.answer()).startsWith("[\"gap\"");
        assertThat(other.ask("PING")).containsIgnoringCase("pong");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void execFailsIfAWatchedKeyHasReturned(boolean isField) throws IOException {
        write(isField);
        other.ask("WATCH", "k");
        hide();
        client.ask("WATCH", "k");
        correct();
        assertThat(exec(client)).as("watched while it was hidden").doesNotContain("OK");
        assertThat(exec(other)).as("watched before it was hidden").doesNotContain("OK");
        client.ask("WATCH", "k");
        assertThat(exec(client)).as("watched after its return").isEqualTo("[+OK]");
    }

    @Test
    void execSucceedsIfOnlyOtherKeysHaveReturned() throws IOException {
        write(false);
        other.ask("SET", "later", "v", "EX", "100000");
        client.ask("WATCH", "later", "missing");
        hide();
        correct();
        assertThat(exec(client)).isEqualTo("[+OK]");
    }

    private static String exec(RespClient client) throws IOException {
        client.ask("MULTI");
        client.ask("SET", "result", "v");
        return client.ask("EXEC");
    }

    @Test
    void aBlockedClientGetsTheReturnedElementFirst() throws IOException {
        other.ask("RPUSH", "k", "x");
        other.ask("EXPIRE", "k", "600");
        hide();
        client.say("BLPOP", "k", "0");
        awaitClients(other, 2, 1);
        other.ask("SET", "behind", "BLPOP");
        correct();
        assertThat(other.ask("LPOP", "k")).isEqualTo("nil");
        assertThat(client.answer()).isEqualTo("[\"k\", \"x\"]");
    }
}
