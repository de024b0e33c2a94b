package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Clients that waited before CLIENT PAUSE get the elements that have arrived during it.
class PausedWaitersTest extends OneDoor {

    private static final String LIST = "RPUSH k first second third";
    private static final String SCORES = "ZADD k 1 first 2 second 3 third";
    private static final String ENTRIES =
            "EVAL for_i,v_in_ipairs(ARGV)do_redis.call('XADD','k','*','f',v)end 0 first second third";

    @Test
    void pfcountWaitsLikeAWriteAsInRedis() throws IOException {
        try (var door = open(Replicas.running("a").node("a"));
                var operator = client(door);
                var alone = client(door);
                var queued = client(door)) {
            operator.ask("PFADD", "k", "x");
            queued.ask("MULTI");
            queued.ask("PFCOUNT", "k");
            operator.ask("CLIENT", "PAUSE", "60000", "WRITE");
            alone.say("PFCOUNT", "k");
            queued.say("EXEC");
            awaitClients(operator, 3, 2);
            assertThat(operator.ask("EXISTS", "k")).isEqualTo(":1");

            operator.ask("CLIENT", "UNPAUSE");
            assertThat(alone.answer()).isEqualTo(":1");
            assertThat(queued.answer()).isEqualTo("[:1]");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "BLPOP k 0;" + LIST + "; LPOP k; true",
                "BLPOP k 0;" + LIST + "; LPOP k; false",
                "BLPOP other k 0;" + LIST + "; BLPOP k 0; true",
                "BLPOP k 0;" + LIST + "; EVAL return_redis.call('LPOP','k') 0; true",
                "BLMOVE k to LEFT LEFT 0;" + LIST + "; LPOP k; true",
                "BLMPOP 0 1 k LEFT;" + LIST + "; MINIDOTE.ONCE id LPOP k; true",
                "MINIDOTE.ONCE # BLPOP k 0;" + LIST + "; LPOP k; true",
                "BZPOPMIN k 0;" + SCORES + "; ZPOPMIN k; true",
                "XREADGROUP GROUP g # COUNT 1 BLOCK 0 STREAMS k >;"
                        + ENTRIES
                        + "; XREADGROUP GROUP g late COUNT 1 STREAMS k >; true"
            })
    void waitingClientsAreServedFirstAndInOrder(
            String wait, String push, String take, boolean isEnded) throws IOException {
        var replicas = Replicas.running("a", "b");
        try (var door = open(replicas.node("a"));
                var peerDoor = open(replicas.node("b"));
                var peer = client(peerDoor);
                var operator = client(door);
                var first = client(door);
                var second = client(door);
                var late = client(door)) {
            if (wait.startsWith("XREADGROUP")) {
                operator.ask("XGROUP", "CREATE", "k", "g", "$", "MKSTREAM");
            }
            first.say(words(wait.replace("#", "one")));
            awaitClients(operator, 4, 1);
            second.say(words(wait.replace("#", "two")));
            awaitClients(operator, 4, 2);
            operator.ask("CLIENT", "PAUSE", isEnded ? "60000" : "500", "WRITE");
            // The repeated attempts of waiting clients must not come first by chance.
            replicas.stopTime();
            assertThat(peer.ask(words(push))).doesNotStartWith("-");
            late.say(words(take));
            if (isEnded) {
                awaitClients(operator, 4, 3);
                operator.ask("CLIENT", "UNPAUSE");
            }

            assertThat(late.answer()).contains("third");
            assertThat(first.answer()).contains("first");
            assertThat(second.answer()).contains("second");
        }
    }

    @Test
    void theNextClientIsServedIfTheFirstHasStoppedWaiting() throws IOException {
        var replicas = Replicas.running("a", "b");
        try (var door = open(replicas.node("a"));
                var peerDoor = open(replicas.node("b"));
                var peer = client(peerDoor);
                var operator = client(door);
                var first = client(door);
                var second = client(door)) {
            first.say("BLPOP", "k", "30");
            awaitClients(operator, 3, 1);
            second.say("BLPOP", "k", "0");
            awaitClients(operator, 3, 2);
            operator.ask("CLIENT", "PAUSE", "60000", "WRITE");
            peer.ask("RPUSH", "k", "x");
            replicas.pass(Duration.ofSeconds(31));
            assertThat(first.answer()).doesNotContain("x");
            operator.ask("CLIENT", "UNPAUSE");

            assertThat(operator.ask("LPOP", "k")).isEqualTo("nil");
            assertThat(second.answer()).contains("x");
        }
    }

    /// In a word, `_` stands for a space.
    private static String[] words(String line) {
        var words = line.strip().split(" ");
        for (var i = 0; i < words.length; i++) {
            words[i] = words[i].replace('_', ' ');
        }
        return words;
    }
}
