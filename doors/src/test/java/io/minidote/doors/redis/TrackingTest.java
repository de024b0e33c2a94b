package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients with a cache of their own are told what has changed behind it, at whichever replica.
@Timeout(60)
@Tag("slow")
class TrackingTest {

    private static final String CHANGED = ">[\"invalidate\", [\"k\"]]";

    private Replicas replicas;
    private RedisDoor here;
    private RedisDoor there;
    private RespClient client;
    private RespClient other;

    @BeforeEach
    void open() throws IOException {
        replicas = Replicas.running("a", "b");
        here = open("a");
        there = open("b");
        client = new RespClient(here.address());
        other = new RespClient(there.address());
        client.ask("HELLO", "3");
    }

    private RedisDoor open(String name) throws IOException {
        return RedisDoor.open(
                RedisDoorOptions.at(0), replicas.node(name), Admin.none(), NodeInfo.none());
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        other.close();
        here.close();
        there.close();
    }

    @Test
    void aChangeAtAnotherReplicaIsToldOnce() throws IOException {
        assertThat(client.ask("CLIENT", "TRACKING", "ON")).isEqualTo("+OK");
        assertThat(client.ask("GET", "k")).isEqualTo("nil");
        other.ask("SET", "k", "1");
        assertThat(client.answer()).isEqualTo(CHANGED);
        other.ask("SET", "k", "2");
        assertThat(client.ask("GET", "k")).isEqualTo("\"2\"");
        other.ask("SET", "k", "3");
        assertThat(client.answer()).isEqualTo(CHANGED);
    }

    @Test
    void whatScriptsAndTransactionsReadIsTrackedToo() throws IOException {
        client.ask("CLIENT", "TRACKING", "ON");
        client.ask("EVAL", "return redis.call('GET', 'k')", "0");
        other.ask("SET", "k", "1");
        assertThat(client.answer()).isEqualTo(CHANGED);
        client.ask("MULTI");
        client.ask("GET", "k");
        assertThat(client.ask("EXEC")).isEqualTo("[\"1\"]");
        other.ask("DEL", "k");
        assertThat(client.answer()).isEqualTo(CHANGED);
    }

    @Test
    void aReadOfTooManyKeysIsInvalidatedAtOnce() throws IOException {
        client.ask("CLIENT", "TRACKING", "ON");
        assertThat(client.ask(("EXISTS" + " k".repeat(250_000)).split(" "))).isEqualTo(":0");
        assertThat(client.answer()).startsWith(">[\"invalidate\", [\"k\", ");
    }

    @Test
    void whatExpiresIsTold() throws IOException {
        other.ask("SET", "k", "1", "PX", "10000");
        client.ask("CLIENT", "TRACKING", "ON");
        client.ask("GET", "k");
        replicas.pass(Duration.ofSeconds(11));
        assertThat(client.answer()).isEqualTo(CHANGED);
    }

    @Test
    void broadcastsAreAboutPrefixes() throws IOException {
        client.ask("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "user:", "PREFIX", "k");
        other.ask("MSET", "x", "1", "user:1", "1", "k", "1");
        assertThat(List.of(client.answer(), client.answer()))
                .containsExactlyInAnyOrder(">[\"invalidate\", [\"user:1\"]]", CHANGED);
    }

    @Test
    void aClientChoosesWhatIsTracked() throws IOException {
        client.ask("CLIENT", "TRACKING", "ON", "OPTIN", "NOLOOP");
        client.ask("GET", "x");
        client.ask("CLIENT", "CACHING", "YES");
        client.ask("GET", "k");
        client.ask("GET", "y");
        client.ask("SET", "k", "mine");
        other.ask("MSET", "x", "1", "y", "1");
        client.ask("CLIENT", "CACHING", "YES");
        client.ask("GET", "k");
        other.ask("SET", "k", "1");
        assertThat(client.answer()).isEqualTo(CHANGED);
    }

    /// As rueidis reads what it keeps, with the time that is left.
    @Test
    void aClientChoosesThatATransactionIsTracked() throws IOException {
        client.ask("CLIENT", "TRACKING", "ON", "OPTIN");
        client.ask("CLIENT", "CACHING", "YES");
        client.ask("MULTI");
        client.ask("PTTL", "k");
        client.ask("GET", "k");
        client.ask("EXEC");
        client.ask("GET", "x");
        other.ask("SET", "x", "1");
        other.ask("SET", "k", "1");
        assertThat(client.answer()).isEqualTo(CHANGED);
    }

    @Test
    void aChoiceInATransactionIsAboutWhatFollowsThere() throws IOException {
        client.ask("CLIENT", "TRACKING", "ON", "OPTIN");
        client.ask("MULTI");
        client.ask("GET", "before");
        client.ask("CLIENT", "CACHING", "YES");
        client.ask("GET", "k");
        client.ask("CLIENT", "TRACKINGINFO");
        assertThat(client.ask("EXEC")).startsWith("[nil, +OK, nil, ").contains("caching-yes");
        client.ask("GET", "behind");
        other.ask("SET", "before", "1");
        other.ask("SET", "behind", "1");
        other.ask("SET", "k", "1");
        assertThat(client.answer()).isEqualTo(CHANGED);

        client.ask("CLIENT", "TRACKING", "OFF");
        client.ask("CLIENT", "TRACKING", "ON", "OPTOUT");
        client.ask("MULTI");
        client.ask("CLIENT", "CACHING", "NO");
        client.ask("GET", "before");
        assertThat(client.ask("EXEC")).startsWith("[+OK, ");
        client.ask("GET", "k");
        other.ask("SET", "before", "2");
        other.ask("SET", "k", "2");
        assertThat(client.answer()).isEqualTo(CHANGED);
    }

    @Test
    void aTransactionTurnsTrackingOnForWhatFollowsThere() throws IOException {
        client.ask("MULTI");
        client.ask("GET", "before");
        client.ask("CLIENT", "TRACKING", "ON");
        client.ask("GET", "k");
        assertThat(client.ask("EXEC")).isEqualTo("[nil, +OK, nil]");
        other.ask("SET", "before", "1");
        other.ask("SET", "k", "1");
        assertThat(client.answer()).isEqualTo(CHANGED);

        client.ask("MULTI");
        client.ask("CLIENT", "TRACKING", "OFF");
        client.ask("CLIENT", "TRACKING", "ON", "OPTIN");
        client.ask("GET", "before");
        client.ask("CLIENT", "CACHING", "YES");
        client.ask("GET", "k");
        client.ask("SET", "mine", "1");
        assertThat(client.ask("EXEC")).isEqualTo("[+OK, +OK, \"1\", +OK, \"1\", +OK]");
        other.ask("SET", "before", "2");
        other.ask("SET", "k", "2");
        assertThat(client.answer()).isEqualTo(CHANGED);
    }

    @Test
    void aTransactionThatIsRefusedLeavesTrackingAsItWas() throws IOException {
        client.ask("WATCH", "watched");
        other.ask("SET", "watched", "1");
        client.ask("MULTI");
        client.ask("CLIENT", "TRACKING", "ON");
        client.ask("GET", "k");
        assertThat(client.ask("EXEC")).isEqualTo("nil");
        other.ask("SET", "k", "1");
        assertThat(client.ask("CLIENT", "GETREDIR")).isEqualTo(":-1");

        client.ask("CLIENT", "TRACKING", "ON");
        client.ask("GET", "k");
        client.ask("WATCH", "watched");
        other.ask("SET", "watched", "2");
        client.ask("MULTI");
        client.ask("CLIENT", "TRACKING", "OFF");
        assertThat(client.ask("EXEC")).isEqualTo("nil");
        other.ask("SET", "k", "2");
        assertThat(client.answer()).isEqualTo(CHANGED);
    }

    @Test
    void aClientThatSwitchesToPrefixesIsNotToldOfWhatItHadRead() throws IOException {
        try (var another = new RespClient(here.address())) {
            another.ask("CLIENT", "TRACKING", "ON");
            client.ask("CLIENT", "TRACKING", "ON");
            client.ask("GET", "read");
            client.ask("CLIENT", "TRACKING", "OFF");
            client.ask("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "k");
            other.ask("SET", "read", "1");
            other.ask("SET", "k", "1");
            assertThat(client.answer()).isEqualTo(CHANGED);
        }
    }

    @Test
    void anotherConnectionHearsInRedisTwo() throws IOException {
        try (var old = new RespClient(here.address());
                var listener = new RespClient(here.address())) {
            var id = listener.ask("CLIENT", "ID").substring(1);
            listener.ask("SUBSCRIBE", "__redis__:invalidate");
            assertThat(old.ask("CLIENT", "TRACKING", "ON", "REDIRECT", id)).isEqualTo("+OK");
            assertThat(old.ask("CLIENT", "GETREDIR")).isEqualTo(":" + id);
            old.ask("GET", "k");
            other.ask("SET", "k", "1");
            assertThat(listener.answer())
                    .isEqualTo("[\"message\", \"__redis__:invalidate\", [\"k\"]]");
        }
    }

    /// Answers that were made before a change come before it is told: what the client keeps in the
    /// end is what there is.
    @Test
    void noValueIsKeptThatHasChanged() throws Exception {
        client.ask("CLIENT", "TRACKING", "ON");
        var writer =
                Thread.ofVirtual()
                        .start(() -> {
                            try {
                                for (var i = 1; i <= 2_000; i++) {
                                    other.ask("SET", "k", Integer.toString(i));
                                }
                            } catch (IOException lost) {
                                throw new AssertionError(lost);
                            }
                        });
        var kept = "";
        for (var i = 0; i < 500; i++) {
            // The update makes the read behind it wait for the writer.
            client.say(List.of(List.of("SET", "mine", "x"), List.of("GET", "k")));
            for (var answers = 0; answers < 2; ) {
                var answer = client.answer();
                if (answer.startsWith(">")) {
                    kept = "";
                } else {
                    answers++;
                    kept = answer;
                }
            }
        }
        writer.join();
        client.say("PING");
        for (var answer = client.answer(); !answer.equals("+PONG"); answer = client.answer()) {
            assertThat(answer).isEqualTo(CHANGED);
            kept = "";
        }
        assertThat(kept).isIn("", "\"2000\"");
    }

    @Test
    void shardedChannelsAreHeardAtEveryReplica() throws IOException {
        try (var listener = new RespClient(there.address())) {
            assertThat(listener.ask("SSUBSCRIBE", "news"))
                    .isEqualTo("[\"ssubscribe\", \"news\", :1]");
            assertThat(client.ask("SPUBLISH", "news", "hello")).isEqualTo(":1");
            assertThat(listener.answer()).isEqualTo("[\"smessage\", \"news\", \"hello\"]");
            assertThat(client.ask("PUBLISH", "news", "hello")).isEqualTo(":0");
            assertThat(client.ask("PUBSUB", "SHARDCHANNELS")).isEqualTo("[\"news\"]");
            assertThat(client.ask("PUBSUB", "SHARDNUMSUB", "news")).isEqualTo("[\"news\", :1]");
            assertThat(client.ask("PUBSUB", "CHANNELS")).isEqualTo("[]");
        }
    }

    @Test
    void theReplyOfAServedCommandPrecedesItsInvalidation() throws IOException {
        client.ask("CLIENT", "TRACKING", "ON");
        try (var near = new RespClient(here.address())) {
            for (var pusher : List.of(near, other, near)) {
                client.ask("EXISTS", "k", "x");
                client.say("BLMOVE", "jobs", "k", "LEFT", "LEFT", "0");
                for (var i = 0; !near.ask("INFO", "clients").contains("blocked_clients:1"); i++) {
                    assertThat(i).isLessThan(100_000);
                }
                pusher.ask("INCR", "x");
                assertThat(client.answer()).isEqualTo(CHANGED.replace('k', 'x'));
                pusher.ask("RPUSH", "jobs", "a");
                assertThat(List.of(client.answer(), client.answer()))
                        .containsExactly("\"a\"", CHANGED);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FLUSHALL",
                "FLUSHDB ASYNC",
                "MULTI;FLUSHALL;EXEC",
                "EVAL redis.call('FLUSHDB') 0"
            })
    void aFlushInvalidatesAllKeysOnce(String flush) throws IOException {
        try (var near = new RespClient(here.address());
                var broadcast = new RespClient(here.address())) {
            near.ask("EVAL", "for i = 1, 1500 do redis.call('SET', i, i) end", "0");
            client.ask("CLIENT", "TRACKING", "ON");
            client.ask("MGET", "1", "2", "1500");
            broadcast.ask("HELLO", "3");
            broadcast.ask("CLIENT", "TRACKING", "ON", "BCAST");
            for (var request : flush.split(";", -1)) {
                near.ask(request.split(" "));
            }
            for (var each : List.of(client, broadcast)) {
                assertThat(each.answer()).isEqualTo(">[\"invalidate\", nil]");
                assertThat(each.ask("GET", "k")).isEqualTo("nil");
            }
            near.ask("SET", "k", "1");
            near.ask("DEL", "k");
            assertThat(List.of(client.answer(), broadcast.answer(), broadcast.answer()))
                    .containsOnly(CHANGED);
        }
    }

    @Test
    void theTableIsCountedAndALowerLimitInvalidatesItsSurplus() throws IOException {
        try (var near = new RespClient(here.address())) {
            client.ask("CLIENT", "TRACKING", "ON");
            client.ask("MGET", "a", "b", "c", "a");
            near.ask("CLIENT", "TRACKING", "ON");
            near.ask("MGET", "a", "b", "c");
            assertThat(near.ask("INFO", "stats"))
                    .contains("tracking_total_keys:3", "tracking_total_items:6");
            near.ask("CONFIG", "SET", "tracking-table-max-keys", "1");
            assertThat(List.of(client.answer(), client.answer()))
                    .doesNotHaveDuplicates()
                    .allMatch(each -> each.startsWith(">[\"invalidate\", ["));
            assertThat(client.ask("INFO", "stats"))
                    .contains("tracking_total_keys:1", "tracking_total_items:2");
        }
        other.ask("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "a", "PREFIX", "b");
        assertThat(other.ask("INFO", "stats")).contains("tracking_total_prefixes:2");
    }
}
