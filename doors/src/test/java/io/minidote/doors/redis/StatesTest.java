package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Any command may come in any state: in a transaction, behind a subscription, while nothing is
/// answered, with any words.
@Timeout(120)
@Tag("slow")
class StatesTest {

    private static final int CONVERSATIONS = Integer.getInteger("minidote.states", 500);
    private static final int LONGEST = 12;

    /// These end the conversation, or let it or all others wait for as long as they say.
    private static final Set<String> LEFT_OUT =
            Set.of(
                    "quit",
                    "shutdown",
                    "wait",
                    "waitaof",
                    "minidote.after",
                    "debug|sleep",
                    "client|kill",
                    "client|pause");

    private static final List<String> NAMES =
            Commands.ALL.stream()
                    .map(Command::name)
                    .filter(name -> !LEFT_OUT.contains(name))
                    .toList();

    /// Every second command is one of these, or one would seldom be in any state.
    private static final List<String> CHANGING =
            List.of(
                    "multi",
                    "exec",
                    "discard",
                    "watch",
                    "subscribe",
                    "psubscribe",
                    "hello",
                    "client|reply");

    private static final List<String> WORDS =
            List.of(
                    "a",
                    "b",
                    "c",
                    "0",
                    "1",
                    "2",
                    "-1",
                    "1.5",
                    "",
                    "*",
                    "ON",
                    "OFF",
                    "SKIP",
                    "3",
                    "WITHSCORES",
                    "COUNT",
                    "MATCH",
                    "LEFT",
                    "NX",
                    "string",
                    "\u0000");

    @Test
    void afterAnyConversationAResetMakesANewClient() throws IOException {
        var replicas = Replicas.running("a");
        try (var door =
                RedisDoor.open(
                        RedisDoorOptions.at(0),
                        replicas.node("a"),
                        Admin.none(),
                        NodeInfo.none())) {
            for (var seed = 0; seed < CONVERSATIONS; seed++) {
                var said = conversation(new Random(seed));
                var heard = new ArrayList<String>();
                try (var client = new RespClient(door.address())) {
                    client.say(said);
                    // A client that waits for an element stops waiting when its input ends.
                    client.endInput();
                    for (var next = client.answer(); !next.equals("closed"); ) {
                        heard.add(next);
                        next = client.answer();
                    }
                }
                assertThat(heard)
                        .as(() -> String.join("\n", said.stream().map(Object::toString).toList()))
                        .endsWith("+RESET", "\"here\"");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "MONITOR, RESET",
        "SUBSCRIBE news, RESET",
        "SUBSCRIBE news, UNSUBSCRIBE",
        "PSUBSCRIBE n*, PUNSUBSCRIBE",
        "MINIDOTE.WATCH BUCKET 0, RESET",
        "MINIDOTE.WATCH BUCKET 0, MINIDOTE.UNWATCH"
    })
    void noMessageFollowsTheEndOfItsSubscription(String begin, String end) throws IOException {
        var replicas = Replicas.running("a");
        try (var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0),
                                replicas.node("a"),
                                Admin.none(),
                                NodeInfo.none());
                var client = new RespClient(door.address());
                var other = new RespClient(door.address())) {
            for (var round = 0; round < 200; round++) {
                assertThat(client.ask(begin.split(" "))).doesNotStartWith("-");
                other.say(List.of(List.of("PUBLISH", "news", "text"), List.of("INCR", "n")));
                client.say(List.of(List.of("PING"), List.of(end), List.of("ECHO", "here")));
                for (var answer = ""; !answer.equals("\"here\""); answer = client.answer()) {
                    assertThat(answer).isNotEqualTo("closed");
                }
                assertThat(List.of(other.answer(), other.answer()))
                        .allMatch(each -> each.startsWith(":"));
                assertThat(client.ask("PING")).isEqualTo("+PONG");
            }
        }
    }

    private static List<List<String>> conversation(Random random) {
        var said = new ArrayList<List<String>>();
        for (var length = 1 + random.nextInt(LONGEST); length > 0; length--) {
            var names = random.nextBoolean() ? CHANGING : NAMES;
            var request = new ArrayList<>(List.of(one(random, names).split("\\|")));
            for (var words = random.nextInt(5); words > 0; words--) {
                request.add(one(random, WORDS));
            }
            said.add(request);
        }
        said.add(List.of("RESET"));
        said.add(List.of("ECHO", "here"));
        return said;
    }

    private static String one(Random random, List<String> of) {
        return of.get(random.nextInt(of.size()));
    }
}
