package io.minidote.doors.redis;

import static io.minidote.doors.redis.StrongDoors.NO_QUORUM;
import static io.minidote.doors.redis.StrongDoors.check;
import static io.minidote.doors.redis.StrongDoors.replies;
import static io.minidote.doors.redis.StrongDoors.send;
import static io.minidote.doors.redis.StrongDoors.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.ScriptHash;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Intent;
import io.minidote.state.Location;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands on the strong keys `s:*`, at replicas that do not lead.
@Tag("slow")
class StrongCommandsTest {

    private StrongDoors doors;
    private RespClient b;
    private RespClient c;

    @BeforeEach
    void open() throws IOException {
        doors = new StrongDoors("s:*");
        b = doors.client("b");
        c = doors.client("c");
    }

    @AfterEach
    void close() throws IOException {
        doors.close();
    }

    private List<Bytes> forwarded(String replica) {
        return doors.replicas.node(replica).forwarded;
    }

    private void cut() {
        doors.replicas.cut();
        doors.passSeconds(20);
    }

    private void heal() {
        doors.replicas.reconnect();
        doors.passSeconds(3);
    }

    @Test
    void theClockOfTheLastUpdateNamesOneReplicaAndCoversTheOthers() throws IOException {
        check(b, "SET before 1; INCR s:n", "+OK; :1");
        doors.passSeconds(1);
        check(c, "SET mark 1", "+OK");
        var last = c.ask("MINIDOTE.CLOCK", "LAST").replace("\"", "");
        assertThat(ClockText.parse(last).toString()).contains("c#1=").doesNotContain("b#1=");
        check(b, "MINIDOTE.AFTER " + last + "; GET mark", "+OK; 1");
    }

    @Test
    void aRequestIdIsRefusedIfItCouldNotBeRemembered() throws IOException {
        check(c, "MINIDOTE.ONCE first INCR s:n", ":1");
        var large = "x".repeat((int) (Replicas.MEMORY / 64));
        c.ask("SET", "large", large);
        for (var i = 0; i < 16; i++) {
            c.ask("MINIDOTE.ONCE", "id" + i, "SET", "large", large, "GET");
        }
        for (var key : List.of("s:n", "n")) {
            assertThat(c.ask("MINIDOTE.ONCE", "new", "INCR", key))
                    .startsWith("-BUSY")
                    .contains("dedup.window.time");
        }
        check(c, "MINIDOTE.ONCE first INCR s:n; GET s:n; GET n", ":1; 1; nil");
    }

    @Test
    void readsAdditionsAndOtherKeysStayLocal() throws IOException {
        check(
                b,
                "RPUSH s:q x; LPUSH s:q y; GET s:k; INCR n; SORT s:q ALPHA; EVAL_RO return~redis.call('LLEN','s:q') 1 s:q; EVAL #!lua~flags=no-writes\nreturn~redis.call('LLEN','s:q') 0; EVAL return~redis.call('INCR','n') 0",
                ":1; :2; nil; :1; [x, y]; :2; :2; :2");
        check(
                b,
                "MULTI; RPUSH s:q z; GET s:k; INCR n; EXEC; SELECT 1; INCR s:k; SELECT 0",
                "+OK; +QUEUED; +QUEUED; +QUEUED; [:3, nil, :3]; +OK; :1; +OK");
        assertThat(b.ask("XADD", "s:log", "*", "f", "v")).startsWith("\"");
        assertThat(forwarded("b")).isEmpty();
    }

    @Test
    void aPipelineIsForwardedWithoutWaitingAndLocalWritesFollowIt() throws Exception {
        doors.replicas.commits(false);
        send(b, String.join("; ", Collections.nCopies(200, "INCR s:n")));
        until(() -> forwarded("b").size() == 200);
        send(
                b,
                "GET s:n; RPUSH s:q x; LPOP s:q; SET after 1; INCR s:n; BLPOP none 0.001; FLUSHDB; GET s:n");
        until(() -> forwarded("b").size() == 203);
        check(doors.client("b"), "GET after", "nil");
        doors.replicas.commits(true);
        for (var i = 1; i <= 200; i++) {
            assertThat(b.answer()).isEqualTo(":" + i);
        }
        assertThat(replies(b, 8)).isEqualTo("200; :1; x; +OK; :201; nil array; +OK; nil");
    }

    @Test
    void ofTwoWatchingTransactionsOneWins() throws Exception {
        check(b, "WATCH s:k", "+OK");
        check(c, "SET other 1; WATCH s:k", "+OK; +OK");
        doors.replicas.commits(false);
        for (var client : List.of(b, c)) {
            check(client, "MULTI; SET s:k 1; INCR wins; PING", "+OK; +QUEUED; +QUEUED; +QUEUED");
            send(client, "EXEC");
        }
        until(() -> forwarded("b").size() + forwarded("c").size() == 2);
        doors.replicas.commits(true);
        assertThat(List.of(b.answer(), c.answer()))
                .containsExactlyInAnyOrder("[+OK, :1, +PONG]", "nil array");
        check(b, "INCR s:k; WATCH s:k; MULTI; INCR wins; EXEC", ":2; +OK; +OK; +QUEUED; [:2]");
        assertThat(forwarded("b")).hasSize(3);
    }

    @Test
    void theExpiryOfAWatchedFieldFailsATransactionAtTheLeader() throws IOException {
        doors.replicas.isolate("c"); // so no transaction removes the field
        check(b, "HSET k lease 1 other 2; HEXPIRE k 2 FIELDS 1 lease", ":2; [:1]");
        check(b, "WATCH k; MULTI; INCR s:n", "+OK; +OK; +QUEUED");
        doors.passSeconds(3);
        check(b, "EXEC", "nil array");
    }

    @Test
    void aWatchedFieldThatExpiresOnTheWayToTheLeaderFailsATransaction() throws Exception {
        doors.replicas.stopTime();
        var node = doors.replicas.node("b");
        for (var key : List.of("s:k", "k")) {
            check(b, "HSET %s lease 1 other 2".formatted(key), ":2");
            check(b, "HPEXPIRE %s 900 FIELDS 1 lease".formatted(key), "[:1]");
            check(b, "WATCH %s; MULTI; INCR s:n".formatted(key), "+OK; +OK; +QUEUED");
            doors.replicas.lag("a");
            var asked = node.updates() + node.forwarded.size();
            send(b, "EXEC");
            until(() -> node.updates() + node.forwarded.size() > asked);
            doors.passSeconds(1);
            doors.replicas.reconnect();
            assertThat(b.answer()).as(key).isEqualTo("nil array");

            check(
                    b,
                    "WATCH %s; MULTI; SET s:done 1; EXEC".formatted(key),
                    "+OK; +OK; +QUEUED; [+OK]");
        }
    }

    @Test
    void aTransactionThatWatchesLivingFieldsRunsOnceAndInOrder() throws IOException {
        check(c, "SUBSCRIBE news", "[subscribe, news, :1]");
        check(
                b,
                "HSET s:k lease 1; HEXPIRE s:k 600 FIELDS 1 lease; WATCH s:k; MULTI; INCR s:n; INCR n; PUBLISH news one; PING; EXEC; INCR s:n; PUBLISH news two",
                ":1; [:1]; +OK; +OK; +QUEUED; +QUEUED; +QUEUED; +QUEUED; [:1, :1, :1, +PONG]; :2; :1");
        assertThat(replies(c, 2)).isEqualTo("[message, news, one]; [message, news, two]");
        assertThat(b.ask("INFO", "commandstats")).contains("cmdstat_incr:calls=3,");

        check(b, "WATCH s:k; MULTI; INCR n", "+OK; +OK; +QUEUED");
        doors.replicas.lag("b");
        check(doors.client("a"), "HSET s:k other 2", ":1");
        send(b, "EXEC");
        doors.replicas.reconnect();
        assertThat(b.answer()).isEqualTo("nil array");

        check(b, "WATCH s:k; MULTI; INCR n", "+OK; +OK; +QUEUED");
        cut();
        assertThat(b.ask("EXEC")).contains("NOQUORUM");
    }

    /// The transaction uses no dots of its own replica, so the next write there gets them.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "WATCH s:k; MULTI; INCR s:n; EXEC",
                "MINIDOTE.BEGIN; INCR s:n; MINIDOTE.COMMIT"
            })
    void aStrongTransactionIsNotTheAuthorOfTheNextWrite(String transaction) throws IOException {
        b.ask("HELLO", "3");
        check(b, "HSET s:k lease 1; HEXPIRE s:k 600 FIELDS 1 lease", ":1; [:1]");
        check(b, "CLIENT TRACKING ON NOLOOP; EXISTS k last", "+OK; :0");
        assertThat(replies(b, send(b, transaction))).contains(":1").doesNotContain("-");

        incrementWithoutDoor("k");
        check(doors.client("b"), "INCR last", ":1");
        var told = "";
        while (!told.contains("[last]")) {
            told += replies(b, 1);
        }
        assertThat(told).contains(">[invalidate, [k]]");
    }

    @Test
    void aTransactionThatWatchesLivingFieldsDoesNotNameTheNextKeyEvent() throws IOException {
        var listener = doors.client("b");
        check(
                listener,
                "CONFIG SET notify-keyspace-events KA; SUBSCRIBE __keyspace@0__:k",
                "+OK; [subscribe, __keyspace@0__:k, :1]");
        check(b, "HSET s:k lease 1; HEXPIRE s:k 600 FIELDS 1 lease", ":1; [:1]");
        check(b, "WATCH s:k; MULTI; INCRBYFLOAT s:n 1; EXEC", "+OK; +OK; +QUEUED; [1]");
        incrementWithoutDoor("k");
        assertThat(replies(listener, 1)).isEqualTo("[message, __keyspace@0__:k, incrby]");
    }

    /// As HTTP or Java would at the replica b.
    private void incrementWithoutDoor(String name) {
        var key = new Location(StrongDoors.BUCKET, Bytes.of(name)).string();
        doors.replicas
                .node("b")
                .update(
                        VectorClock.EMPTY,
                        Instant.now().plusSeconds(60),
                        writing -> {
                            var _ = writing.update(key, new StringValue.Operation.Increment(1));
                            return new Intent.Outcome.Done(Bytes.EMPTY);
                        },
                        _ -> {});
        doors.replicas.node("b").flush();
    }

    @Test
    void aScriptWithUndeclaredKeysRunsOnceAndPublishesOnce() throws IOException {
        check(c, "SUBSCRIBE news", "[subscribe, news, :1]");
        check(
                b,
                "EVAL redis.call('INCR','n')~redis.call('PUBLISH','news','one')~return~{pcall(redis.call,'INCR','s:n')} 0; INCR n; PUBLISH news two",
                "[:1, :1]; :2; :1");
        assertThat(replies(c, 2)).isEqualTo("[message, news, one]; [message, news, two]");
        check(
                b,
                "FUNCTION LOAD #!lua~name=lib\nredis.register_function('f',function(k)~return~redis.call('INCR',k[1])~end); FCALL f 1 s:n",
                "lib; :2");
        assertThat(forwarded("b")).hasSize(2);
    }

    @Test
    void theTextOfACachedScriptDoesNotTravelWithEachCall() throws IOException {
        var script = "return~redis.call('INCR',KEYS[1])--" + "x".repeat(5_000);
        var call = "EVALSHA " + ScriptHash.of(Bytes.of(script.replace('~', ' '))).text() + " 1 s:n";
        check(
                b,
                call + "; EVAL " + script + " 1 n; " + call + "; " + call,
                "-NOSCRIPT No matching script. Please use EVAL.; :1; :1; :2");
        assertThat(forwarded("b")).allMatch(command -> command.length() < 200);
    }

    @Test
    void theLeaderChecksTheRightsOfTheUser() throws IOException {
        assertThat(b.ask("ACL", "SETUSER", "ann", "on", "nopass", "~s:ann*", "+@all"))
                .isEqualTo("+OK");
        check(
                b,
                "AUTH ann x; INCR s:ann; EVAL return~redis.pcall('INCR','s:bob') 1 s:ann",
                "+OK; :1; -ERR ACL failure in script: No permissions to access a key");
    }

    @Test
    void theLoserOfABlockingPopContinuesToWait() throws Exception {
        var a = doors.client("a");
        doors.replicas.commits(false);
        send(b, "BLPOP s:q 0");
        send(c, "BLMPOP 0 1 s:q LEFT");
        check(a, "RPUSH s:q first", ":1");
        until(() -> forwarded("b").size() + forwarded("c").size() == 2);
        doors.replicas.commits(true);
        until(() -> b.hasAnswer() || c.hasAnswer());
        check(a, "RPUSH s:q second", ":1");
        assertThat(b.answer() + c.answer()).contains("first", "second");
    }

    @Test
    void aWaitingConsumerExistsEverywhere() throws Exception {
        check(b, "XGROUP CREATE s:log g $ MKSTREAM", "+OK");
        send(b, "XREADGROUP GROUP g ann BLOCK 0 STREAMS s:log >");
        until(() -> c.ask("XINFO", "CONSUMERS", "s:log", "g").contains("ann"));
        check(c, "XADD s:log 1-1 f v", "1-1");
        assertThat(replies(b, 1)).isEqualTo("[[s:log, [[1-1, [f, v]]]]]");
        check(
                c,
                "XREADGROUP GROUP g bob BLOCK 1 STREAMS s:log >; XACK s:log g 1-1",
                "nil array; :1");
    }

    @Test
    void theMinorityRefusesStrongWritesAndServesTheRest() throws IOException {
        cut();
        check(
                b,
                "INCR s:n; RPUSH s:q x; LLEN s:q; LPOP s:q; INCR n; MINIDOTE.AFTER NOW; BLPOP s:q 0.01",
                "%1$s; :1; :1; %1$s; :1; %1$s; nil array".formatted(NO_QUORUM));
        send(b, "BLPOP s:q 0");
        heal();
        assertThat(replies(b, 1)).isEqualTo("[s:q, x]");
        check(c, "MINIDOTE.AFTER NOW; EXISTS s:q s:n", "+OK; :0");
    }

    @Test
    void anUnknownResultClosesTheConnectionUnlessItHasAnId() throws Exception {
        doors.replicas.commits(false);
        send(b, "INCR before; INCR s:b; PING; INCR after");
        send(c, "MINIDOTE.ONCE id INCR s:c");
        until(() -> forwarded("b").size() + forwarded("c").size() == 2);
        until(() -> {
            doors.passSeconds(1);
            return c.hasAnswer();
        });
        assertThat(c.answer())
                .isEqualTo("-UNKNOWN id may have happened; repeat it with MINIDOTE.ONCE id");
        assertThat(replies(b, 2)).isEqualTo(":1; closed");
        doors.replicas.commits(true);
        check(doors.client("b"), "MINIDOTE.ONCE id INCR s:c; GET s:c; GET after", ":1; 1; nil");
    }

    @Test
    void aRequestIdIsUsedOnlyByARequestThatSucceeds() throws IOException {
        check(
                b,
                "SET s:k x; MINIDOTE.ONCE id INCR s:k; DEL s:k; MINIDOTE.ONCE id INCR s:k; RPUSH s:q x y",
                "+OK; -ERR value is not an integer or out of range; :1; :1; :2");
        for (var client : List.of(b, c)) {
            check(
                    client,
                    "MULTI; INCR s:k; MINIDOTE.ONCE exec EXEC; MINIDOTE.ONCE pop BLPOP s:q 0",
                    "+OK; +QUEUED; [:2]; [s:q, x]");
        }
        assertThat(c.ask("MINIDOTE.ONCE", "id", "DEL", "s:k")).contains("used for another request");
    }

    @Test
    void aCommitNeedsTheStrongKeysThatItHasReadUnchanged() throws IOException {
        check(b, "MINIDOTE.BEGIN; GET s:x; SET s:y 1", "+OK; nil; +OK");
        check(
                c,
                "MINIDOTE.BEGIN; GET s:y; SET s:x 1; INCR n; MINIDOTE.COMMIT; INCR n",
                "+OK; nil; +OK; :1; +OK; :2");
        assertThat(b.ask("MINIDOTE.COMMIT")).startsWith("-CHANGED");
        cut();
        check(
                b,
                "MINIDOTE.BEGIN; GET s:y; SET k 1; MINIDOTE.COMMIT UNCHANGED",
                "+OK; nil; +OK; " + NO_QUORUM);
        check(b, "MINIDOTE.BEGIN; GET s:y; RPUSH s:q 1; MINIDOTE.COMMIT", "+OK; nil; :1; +OK");
    }

    @Test
    void keyEventsAndStatisticsShowStrongWrites() throws IOException {
        var listeners = List.of(doors.client("a"), doors.client("b"), c);
        for (var each : listeners) {
            check(
                    each,
                    "CONFIG SET notify-keyspace-events KA; PSUBSCRIBE *",
                    "+OK; [psubscribe, *, :1]");
        }
        check(b, "SET s:k 1 EX 100; INCR s:k; INCR s:k; DEL s:k", "+OK; :2; :3; :1");
        for (var each : listeners) {
            for (var event : List.of("set", "expire", "incrby", "incrby", "del")) {
                assertThat(replies(each, 1))
                        .isEqualTo("[pmessage, *, __keyspace@0__:s:k, " + event + "]");
            }
        }
        assertThat(b.ask("INFO", "commandstats")).contains("cmdstat_incr:calls=2,");
    }

    @Test
    void commandsThatNameAnotherDatabaseFollowItsRules() throws IOException {
        cut();
        check(
                b,
                "MINIDOTE.UPDATE 1 counter_pn s:k increment 1; MINIDOTE.UPDATE 0 counter_b s:k increment 1; SELECT 1; SET s:m 1",
                "+OK; +OK; +OK; +OK");
        for (var command :
                List.of(
                        "MINIDOTE.UPDATE 0 counter_pn s:k increment 1",
                        "MINIDOTE.CLEAR 0 s:m",
                        "MOVE s:m 0",
                        "COPY s:m s:n DB 0",
                        "SWAPDB 0 1")) {
            check(b, command, NO_QUORUM);
        }
    }
}
