package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.programs.Program;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The results of replayed commands, and the comparison before a switch.
@Tag("slow")
class ImportComparisonTest extends ImportFixture {

    @ParameterizedTest
    @EnumSource(names = {"REDIS_SERVER", "REDIS_8", "VALKEY"})
    void replayedCommandsHaveTheResultsOfTheSource(Program program) throws IOException {
        var source = source(program, "--appendonly", "yes", "--aof-use-rdb-preamble", "no");
        var _ = follow(source);
        source.repeat(10, "ZINCRBY z 0.1 a; ZADD y CH INCR 0.1 a; XADD s #-0 f v; XADD t #-0 f v");
        source.run(
                """
                ZADD z 1 b; ZPOPMIN z; XGROUP CREATE s g 0; XREADGROUP GROUP g ann COUNT 4 STREAMS s >;
                XGROUP CREATE s quick 0; XREADGROUP GROUP quick bob NOACK COUNT 3 STREAMS s >; XGROUP CREATE s fresh 0;
                XGROUP CREATE s back $; XGROUP SETID s back 2-0 ENTRIESREAD 2;
                XGROUP CREATE unused g $ MKSTREAM; EXPIRE t 1000; XTRIM t MAXLEN 0; XSETID t 3-0; XADD t 4-0 f v\
                """);
        var groups = source.run("XINFO GROUPS s");
        var score = Double.parseDouble(source.run("ZSCORE y a").text());
        source.run("DEL y2; ZRANGESTORE y2 y 0 (1 BYSCORE; BGREWRITEAOF");
        succeeds(switchOver(source, node, "--sample", 0));
        var old = closing(Peer.at(source.port()));
        Peer.until(() -> old.run("INFO persistence").text().contains("aof_rewrite_in_progress:0"));
        for (var round = 0; round < 2; round++) {
            assertThat(node.run("XINFO GROUPS s")).isEqualTo(groups);
            assertThat(Double.parseDouble(node.run("ZSCORE y2 a").text())).isEqualTo(score);
            assertThat(node.run("ZRANGE z 0 -1").texts()).containsExactly("b");
            for (var request : List.of("XRANGE t - +", "PEXPIRETIME t", "XINFO GROUPS unused")) {
                assertThat(node.run(request)).isEqualTo(old.run(request));
            }
            node.run("XADD unused 0-1 f v");
            succeeds(node.imports("--flush", folder.resolve("appendonlydir")));
        }
    }

    @Test
    void uncertainResultsAreFetchedWithoutARequest() throws IOException {
        var source = source(Program.VALKEY);
        var follower = follow(source);
        source.repeat(200, "SADD set m#; SET weight:m# same; GEOADD places 13.#1 52.#7 p#");
        source.run(
                """
                MULTI; SORT set BY weight:* ALPHA LIMIT 0 50 STORE sorted; RENAME sorted renamed; LMOVE renamed queue LEFT LEFT; MOVE renamed 1; EXEC;
                GEOSEARCHSTORE near places FROMLONLAT 13 52 BYRADIUS 500 km STOREDIST;
                GEORADIUS places 13 52 500 km COUNT 5 ANY STORE some\
                """);
        var expected = source.contents();
        Peer.until(() -> follower.isDone() || node.contents().equals(expected));
        assertThat(switchOver(source, node).out()).contains(": 0 differed");
    }

    /// No server here has a JSON module. Renamed commands stand for one whose results no replay
    /// has.
    @Test
    void aDocumentIsFetchedAfterACommandOfAnotherDialect() throws IOException {
        var source =
                source(
                        Program.VALKEY,
                        "--rename-command",
                        "RPUSH",
                        "JSON.CLEAR",
                        "--rename-command",
                        "LPUSH",
                        "JSON.TOGGLE");
        var _ = follow(source);
        source.repeat(
                50,
                "MULTI; JSON.CLEAR k# $.on; JSON.TOGGLE k# $.on; EXEC; JSON.TOGGLE other# $..on; JSON.TOGGLE zero# $[01]");
        var client = closing(Peer.at(source.port())).connection();
        var writes =
                CompletableFuture.supplyAsync(
                        () -> repeatUntilRefused(client, key -> List.of("JSON.CLEAR", key, "$.on")),
                        Thread.ofPlatform().daemon()::start);
        succeeds(switchOver(source, node));
        assertThat(writes.join()).isPositive();
        assertThat(node.contents()).isEqualTo(closing(Peer.at(source.port())).contents());
    }

    @Test
    void redis6IsFollowedWithItsScripts() throws IOException {
        var source = source(Program.REDIS_6, "--lua-replicate-commands", "no");
        source.run("SET early 1 EX 1000; XADD s 1-1 f v; XADD s 2-1 f v; XGROUP CREATE s g $");
        var follower = follow(source);
        source.repeat(3, "EVAL \"redis.call('SET', 'random#', math.random(1000000))\" 0");
        catchUp(source, follower);
        var request = "MGET random1 random2 random3";
        assertThat(node.run(request)).isEqualTo(source.run(request));
        assertThat(node.run("XINFO GROUPS s").many().getFirst().many().get(9).number())
                .isEqualTo(2);
        alter(node, 0, "EXPIRE early 2000");
        var switched = switchOver(source, node);
        assertThat(switched.toString()).contains("'early'", "6 keys: 1 differed", "switched");
        assertThat(node.run("TTL early").number()).isBetween(800L, 1_000L);
    }

    @Test
    void differentKeysAreNamedAndCopiedAgainWhileClientsWrite() throws IOException {
        var source = source(Program.VALKEY);
        fill(source, Program.VALKEY);
        source.repeat(1_000, "INCR counter#");
        var follower = follow(source);
        alter(node, 2, "DEL text; RPUSH text other");
        alter(
                node,
                0,
                """
                APPEND text !; EXPIRE number 5000; PERSIST hash; DEL set; SET stray 1; LSET long-list 300 x; ZINCRBY many-scores 1 x; PFADD hll z;
                HEXPIRE expiring 3000 FIELDS 1 a; XACK stream g 1-1; SREM integers 1; INCR counter7\
                """);
        var client = closing(Peer.at(source.port())).connection();
        var writes =
                CompletableFuture.supplyAsync(
                        () -> repeatUntilRefused(client, key -> List.of("INCR", key)),
                        Thread.ofPlatform().daemon()::start);
        var switched = switchOver(source, node);
        succeeds(switched);
        assertThat(writes.join()).isPositive();
        var named =
                List.of(
                        "text",
                        "number",
                        "hash",
                        "set",
                        "stray",
                        "long-list",
                        "many-scores",
                        "hll",
                        "expiring",
                        "stream",
                        "integers",
                        "counter7");
        for (var key : named) {
            assertThat(switched.err()).contains("copied again: '%s' in database 0".formatted(key));
        }
        assertThat(switched.toString()).contains("'text' in database 2", ": 13 differed");
        assertThat(node.contents()).isEqualTo(closing(Peer.at(source.port())).contents());
        assertThat(follower.join().err()).contains("'stray' in database 0 differs");
    }

    private static int repeatUntilRefused(
            RespConnection client, Function<String, List<String>> command) {
        var count = 0;
        try {
            while (client.call(command.apply("counter" + (1 + count % 20)))
                    instanceof Reply.Number) {
                count++;
                Thread.sleep(1);
            }
        } catch (IOException | InterruptedException _) {
            // The switch has disconnected the client.
        }
        return count;
    }

    @Test
    void aSampleIsComparedOnRequestAndARefusalNamesTheWay() throws IOException {
        var source = source(Program.VALKEY);
        source.repeat(300, "SET key# 1");
        var follower = follow(source);
        alter(
                node,
                0,
                IntStream.rangeClosed(1, 300)
                        .mapToObj("SET key%d 2"::formatted)
                        .collect(Collectors.joining(";")));
        source.run("ACL SETUSER default -dump");
        fails(switchOver(source, node), ExitCode.FAILED, "not switched", "NOPERM", "--sample 0");
        source.run("ACL SETUSER default +dump");
        catchUp(source, follower);
        var switched = switchOver(source, node, "--sample", 10);
        assertThat(switched.out()).containsPattern("compared (\\d|10) keys: [1-9]0? differed");
    }

    @Test
    void anImporterThatEndsWithDoubtsLeavesThemToTheNext() throws IOException {
        var source = source(Program.VALKEY);
        var follower = follow(source);
        source.repeat(200, "SADD set m#; SET weight:m# same");
        // The flush stops the importer before it has fetched the result.
        source.run(
                "MULTI; SELECT 1; SET other 1; SELECT 0; SORT set BY weight:* ALPHA STORE sorted; EXEC; SELECT 1; FLUSHDB; SELECT 0");
        fails(follower.join(), ExitCode.FAILED, "FLUSHDB");
        var _ = follow(source, "--mirror");
        var expected = source.contents();
        succeeds(switchOver(source, node, "--sample", 0));
        assertThat(node.contents()).isEqualTo(expected);
    }
}
