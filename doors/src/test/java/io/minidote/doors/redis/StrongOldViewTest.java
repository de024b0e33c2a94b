package io.minidote.doors.redis;

import static io.minidote.doors.redis.StrongDoors.NO_QUORUM;
import static io.minidote.doors.redis.StrongDoors.check;
import static io.minidote.doors.redis.StrongDoors.replies;
import static io.minidote.doors.redis.StrongDoors.send;
import static io.minidote.doors.redis.StrongDoors.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Writes of the strong keys `s:*` at the replica c, which is cut off or lags.
@Tag("slow")
class StrongOldViewTest {

    private StrongDoors doors;
    private RespClient a;
    private RespClient c;

    @BeforeEach
    void open() throws IOException {
        doors = new StrongDoors("s:*");
        a = doors.client("a");
        c = doors.client("c");
    }

    @AfterEach
    void close() throws IOException {
        doors.close();
    }

    private void isolate() {
        doors.passSeconds(1);
        doors.replicas.isolate("c");
    }

    private void heal() {
        doors.replicas.reconnect();
        doors.passSeconds(8);
    }

    private void checkEverywhere(String commands, String replies) throws IOException {
        for (var name : List.of("a", "b", "c")) {
            check(doors.client(name), commands, replies);
        }
    }

    /// Sends commands at c while it lags, and ends the lag when they have reached the leader.
    private String whileLagging(String commands) throws Exception {
        var before = doors.replicas.node("c").forwarded.size();
        var count = send(c, commands);
        until(() -> doors.replicas.node("c").forwarded.size() > before || c.hasAnswer());
        doors.replicas.reconnect();
        return replies(c, count);
    }

    // --- pushes

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RPUSH s:q x",
                "MINIDOTE.ONCE id RPUSH s:q x",
                "MULTI; RPUSH s:q x; INCR n; EXEC",
                "MINIDOTE.BEGIN; RPUSH s:q x; MINIDOTE.COMMIT"
            })
    void aPushInACutKeepsAListWhoseLifeTheGroupHasExtended(String push) throws IOException {
        check(a, "RPUSH s:q a b; PEXPIRE s:q 9000", ":2; :1");
        isolate();
        check(a, "PERSIST s:q", ":1");
        doors.passSeconds(12);
        assertThat(replies(c, send(c, push))).doesNotContain("-");
        heal();
        checkEverywhere("LRANGE s:q 0 -1; TTL s:q", "[a, b, x]; :-1");
    }

    @Test
    void anEntryInACutKeepsTheEntriesAndGroupsOfAStream() throws IOException {
        check(
                a,
                "XADD s:log 99999999999999-1 f v; XGROUP CREATE s:log g 0; PEXPIRE s:log 9000",
                "99999999999999-1; +OK; :1");
        isolate();
        check(a, "PEXPIREAT s:log 99999999999999", ":1");
        doors.passSeconds(12);
        assertThat(c.ask("XADD", "s:log", "*", "f", "w")).startsWith("\"99999999999999-");
        heal();
        checkEverywhere(
                "XLEN s:log; XPENDING s:log g - + 1; PEXPIRETIME s:log", ":2; []; :99999999999999");
    }

    @Test
    void onlyPushesAfterTheEndOfALifeOutliveIt() throws IOException {
        check(
                a,
                "RPUSH s:late a; PEXPIRE s:late 9000; RPUSH s:early a; PEXPIRE s:early 9000; RPUSH s:short a",
                ":1; :1; :1; :1; :1");
        isolate();
        check(c, "RPUSH s:early x", ":2");
        check(a, "PEXPIRE s:short 1000", ":1");
        check(a, "RPUSH s:taken a; PEXPIRE s:taken 5000; LPOP s:taken", ":1; :1; a");
        doors.passSeconds(12);
        check(c, "LPUSH s:late x; RPUSH s:short x; RPUSH s:taken x", ":2; :2; :1");
        heal();
        checkEverywhere("LRANGE s:taken 0 -1", "[x]");
        checkEverywhere(
                "LRANGE s:late 0 -1; TTL s:late; EXISTS s:early; LRANGE s:short 0 -1; TTL s:short",
                "[x]; :-1; :0; [x]; :-1");
    }

    @Test
    void aPushAtALaggingReplicaAsksTheGroupAndKeepsThePipelineInOrder() throws Exception {
        check(
                a,
                "RPUSH s:q a b; PEXPIRE s:q 1500; RPUSH s:r a; PEXPIRE s:r 1500",
                ":2; :1; :1; :1");
        doors.replicas.lag("c");
        check(a, "PERSIST s:q", ":1");
        doors.replicas.pass(Duration.ofMillis(1_600));
        var before = doors.replicas.node("c").updates();
        send(c, "RPUSH s:r x; RPUSH s:q x; RPUSH s:q y; LRANGE s:r 0 -1");
        until(() -> doors.replicas.node("c").updates() > before);
        doors.replicas.reconnect();
        assertThat(replies(c, 4)).isEqualTo(":1; :3; :4; [x]");
        heal();
        checkEverywhere("LRANGE s:q 0 -1; LRANGE s:r 0 -1; TTL s:r", "[a, b, x, y]; [x]; :-1");
    }

    @Test
    void aPushSucceedsBeforeItsReplicaHasNoticedTheCut() throws Exception {
        check(a, "RPUSH s:q a b; PEXPIRE s:q 1500", ":2; :1");
        doors.replicas.isolate("c");
        check(a, "PERSIST s:q", ":1");
        doors.replicas.pass(Duration.ofMillis(1_600));
        send(c, "RPUSH s:q x");
        until(() -> {
            doors.replicas.pass(Duration.ofMillis(50));
            return c.hasAnswer();
        });
        assertThat(c.answer()).isEqualTo(":3");
        heal();
        checkEverywhere("LRANGE s:q 0 -1", "[a, b, x]");
    }

    @Test
    void noLocalWriteRemovesOrProlongsALock() throws IOException {
        check(a, "SET s:held me PX 9000; SET s:free me PX 9000", "+OK; +OK");
        isolate();
        check(a, "PERSIST s:held", ":1");
        doors.passSeconds(12);
        for (var key : List.of("s:held", "s:free")) {
            check(c, "RPUSH " + key + " x", NO_QUORUM);
            check(c, "MINIDOTE.UPDATE 0 counter_b " + key + " increment 1", "+OK");
        }
        heal();
        checkEverywhere("GET s:held", "me");
        assertThat(c.ask("GET", "s:free")).doesNotContain("me");
    }

    @Test
    void theEndOfAListIsAnExpiryAtEveryReplica() throws IOException {
        var listeners = List.of(doors.client("a"), doors.client("c"));
        for (var each : listeners) {
            check(
                    each,
                    "CONFIG SET notify-keyspace-events Kgx; PSUBSCRIBE *",
                    "+OK; [psubscribe, *, :1]");
        }
        check(a, "RPUSH s:q a; PEXPIRE s:q 1500", ":1; :1");
        doors.passSeconds(8);
        check(a, "RPUSH s:q a; DEL s:q", ":1; :1");
        for (var each : listeners) {
            for (var event : List.of("expire", "expired", "del")) {
                assertThat(replies(each, 1)).endsWith("s:q, " + event + "]");
            }
        }
    }

    // --- flushes

    private static String setMany(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> prefix + i + " v")
                .collect(Collectors.joining(" ", "MSET ", ""));
    }

    @Test
    void aFlushWithoutAQuorumDeletesNothing() throws IOException {
        check(a, setMany("k", 10_000) + "; SET s:k v; SELECT 1; SET k v", "+OK; +OK; +OK; +OK");
        isolate();
        doors.passSeconds(4);
        check(c, "FLUSHALL; FLUSHDB; DBSIZE", NO_QUORUM + "; " + NO_QUORUM + "; :10001");
        check(c, "SELECT 1; DBSIZE; FLUSHDB; DBSIZE", "+OK; :1; +OK; :0");
    }

    @Test
    void aFlushThatStopsSaysHowFarItHasCome() throws Exception {
        check(c, setMany("s:", 2_500) + "; SET k v", "+OK; +OK");
        doors.replicas.isolateWhen("c", view -> view.bucket(StrongDoors.BUCKET).count() < 2_000);
        send(c, "FLUSHALL; DBSIZE");
        until(() -> {
            doors.replicas.pass(Duration.ofMillis(20));
            return c.hasAnswer();
        });
        assertThat(c.answer())
                .startsWith("-LOADING NOQUORUM")
                .endsWith("the flush has stopped after it deleted 1000 keys")
                .doesNotContain("nothing has happened");
        assertThat(c.answer()).isEqualTo(":1501");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FLUSHALL",
                "FLUSHDB",
                "MULTI; FLUSHALL; EXEC",
                "EVAL return~redis.call('FLUSHDB') 0",
                "SWAPDB 0 1",
                "MOVE s:k 1",
                "RENAME s:k k"
            })
    void aLaggingReplicaRemovesAKeyThatItHasNotSeen(String commands) throws Exception {
        doors.replicas.lag("c");
        check(a, "SET s:k v", "+OK");
        assertThat(whileLagging(commands)).doesNotContain("-");
        checkEverywhere("MINIDOTE.AFTER NOW; GET s:k", "+OK; nil");
    }

    // --- interactive transactions

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEL s:k",
                "GETDEL s:k",
                "SET s:k w XX",
                "EXPIRE s:k 100",
                "COPY s:k k",
                "EVAL return~redis.call('DEL','s:k') 0",
                "FLUSHDB",
                "SWAPDB 0 1"
            })
    void aCommitGoesThroughTheGroupThoughItsWriteFindsNothing(String write) throws IOException {
        isolate();
        check(a, "SET s:k v", "+OK");
        doors.passSeconds(4);
        var commands = "MINIDOTE.BEGIN; " + write;
        assertThat(replies(c, send(c, commands + "; MINIDOTE.COMMIT"))).endsWith(NO_QUORUM);
        assertThat(replies(c, send(c, commands))).doesNotContain("-");
        heal();
        assertThat(c.ask("MINIDOTE.COMMIT")).startsWith("-CHANGED");
        assertThat(replies(c, send(c, commands + "; MINIDOTE.COMMIT"))).endsWith("; +OK");
    }

    // --- request ids

    @ParameterizedTest
    @ValueSource(strings = {"BLPOP s:q 0.01", "BLPOP s:q 0", "BLMOVE s:q s:r LEFT LEFT 0.01"})
    void aRepeatedBlockingPopGetsTheFirstReply(String pop) throws Exception {
        var once = "MINIDOTE.ONCE id " + pop;
        doors.replicas.lag("c");
        check(a, "RPUSH s:q job", ":1");
        var first = replies(a, send(a, once));
        assertThat(first).contains("job");
        assertThat(whileLagging(once)).isEqualTo(first);
    }

    @Test
    void aBlockingPopWithAnIdFindsNothingOnlyIfTheGroupSaysSo() throws IOException {
        check(c, "MINIDOTE.ONCE id BLPOP s:q 0.01", "nil array");
        isolate();
        doors.passSeconds(4);
        check(c, "MINIDOTE.ONCE id BLPOP s:q 0.01", NO_QUORUM);
    }
}
