package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.pubsub.KeyEvents;
import io.minidote.programs.Program;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Keyspace notifications: as Redis's where a command of this door did it, and by what was done
/// where it comes from elsewhere.
@Timeout(60)
@Tag("slow")
class KeyEventsTest {

    private static final String MARK = "mark";

    /// One line each, in this order, for all types and all commands with a name of their own.
    private static final List<String> SAID =
            List.of(
                    "SET k v",
                    "SET k v EX 100",
                    "SET k w KEEPTTL",
                    "SETEX k 10 v",
                    "SETNX k2 v",
                    "SETNX k2 v",
                    "GETSET k2 w",
                    "MSET a 1 b 2",
                    "MSETEX 2 m 1 n 2 EX 100",
                    "SET m 2 IFEQ 1",
                    "DELEX m IFEQ 2",
                    "INCREX n",
                    "INCREX n BYFLOAT 1.5 PERSIST",
                    "INCREX n BYFLOAT 1 EX 100",
                    "HSET fields f 1 g 2",
                    "HEXPIRE fields 100 FIELDS 1 f",
                    "HPERSIST fields FIELDS 1 f",
                    "HSETEX fields EX 100 FIELDS 1 f 2",
                    "HSET fields f 3",
                    "HGETDEL fields FIELDS 1 g",
                    "XADD tokens 4102444800000 f v",
                    "XADD tokens IDMP p t * f v",
                    "XDELEX tokens IDS 1 4102444800000",
                    "XTRIM tokens MAXLEN 0 ACKED",
                    "INCR a",
                    "DECRBY a 3",
                    "INCRBYFLOAT a 1.5",
                    "APPEND k2 x",
                    "SETRANGE k2 1 y",
                    "SETBIT bits 3 1",
                    "GETEX k EX 50",
                    "GETEX k PERSIST",
                    "GETDEL k",
                    "BITOP AND dest k2 bits",
                    "BITOP AND dest none none2",
                    "DEL k2 nothere",
                    "UNLINK bits",
                    "HSET h f 1 g 2",
                    "HSETNX h x 1",
                    "HINCRBY h f 2",
                    "HINCRBYFLOAT h f 1.5",
                    "HDEL h f zz",
                    "HDEL h g x",
                    "SADD s a b c",
                    "SREM s zz",
                    "SREM s a",
                    "SMOVE s s2 b",
                    "SMOVE s s2 c",
                    "SPOP s2",
                    "SPOP s2",
                    "SADD s a b",
                    "SADD s3 a",
                    "SINTERSTORE d s s3",
                    "SDIFFSTORE d s3 s",
                    "SUNIONSTORE d s s3",
                    "ZADD z 1 a 2 b 3 c",
                    "ZADD z 5 a",
                    "ZADD z INCR 1 a",
                    "ZINCRBY z 1 a",
                    "ZREM z a",
                    "ZPOPMIN z",
                    "ZPOPMAX z",
                    "ZADD z 1 a 2 b 3 c 4 d",
                    "ZREMRANGEBYRANK z 0 0",
                    "ZREMRANGEBYSCORE z 2 2",
                    "ZUNIONSTORE zd 1 z",
                    "ZRANGESTORE ze z 0 0",
                    "ZMPOP 1 z MIN",
                    "RPUSH l a b c",
                    "LPUSH l z",
                    "LPUSHX l y",
                    "RPUSHX none y",
                    "LINSERT l BEFORE a q",
                    "LSET l 0 n",
                    "LREM l 1 n",
                    "LTRIM l 0 2",
                    "LPOP l",
                    "RPOP l",
                    "RPUSH ring 1 2 3",
                    "RPOPLPUSH ring ring",
                    "LMOVE ring ring LEFT RIGHT",
                    "LMOVE l l2 LEFT RIGHT",
                    "LPOP l2",
                    "RPUSH ends a",
                    "EXPIRE ends 100",
                    "LPOP ends",
                    "RPUSH ends a",
                    "HDEL fields f",
                    "HSETEX fields EX 100 FIELDS 2 f 1 g 2",
                    "HDEL fields f",
                    "HSET fields f 1",
                    "LPUSH l a b",
                    "BLPOP l 1",
                    "XADD x 1-1 a b",
                    "XADD x MAXLEN 1 2-1 a b",
                    "XADD x 3-1 a b",
                    "XTRIM x MAXLEN 1",
                    "XDEL x 3-1",
                    "XSETID x 9-9",
                    "XGROUP CREATE x g 0",
                    "XGROUP CREATECONSUMER x g c",
                    "XADD x 10-1 a b",
                    "XREADGROUP GROUP g reads STREAMS x >",
                    "XREADGROUP GROUP g reads STREAMS x 0",
                    "XCLAIM x g claims 0 10-1 LASTID 11-1",
                    "XAUTOCLAIM x g finds 0 0",
                    "COPY x x2",
                    "MOVE x2 1",
                    "EVAL redis.call('RESTORE','x3',90000,redis.call('DUMP','x')) 0",
                    "XGROUP SETID x g 0",
                    "XGROUP DELCONSUMER x g c",
                    "XGROUP DESTROY x g",
                    "XGROUP CREATE y g 0 MKSTREAM",
                    "DEL x",
                    "LMPOP 1 l LEFT",
                    "SET k v",
                    "EXPIRE k 100",
                    "PERSIST k",
                    "PERSIST k",
                    "EXPIRE k -1",
                    "SET k v",
                    "RENAME k k9",
                    "COPY k9 k8");

    private static RedisDoor open(DoorNode node) throws IOException {
        return RedisDoor.open(RedisDoorOptions.at(0), node, Admin.none(), NodeInfo.none());
    }

    private static RespClient subscriber(InetSocketAddress address) throws IOException {
        var client = new RespClient(address);
        client.ask("PSUBSCRIBE", "__key*__:*");
        client.ask("SUBSCRIBE", MARK);
        return client;
    }

    /// What was heard until now, of one command: in no order, for a command of several keys has
    /// none.
    private static List<String> heard(RespClient client, RespClient subscriber) throws IOException {
        client.ask("PUBLISH", MARK, "x");
        var heard = new ArrayList<String>();
        for (var next = subscriber.answer();
                !next.contains("\"" + MARK + "\"");
                next = subscriber.answer()) {
            heard.add(next.replace("[\"pmessage\", \"__key*__:*\", ", "").replace("]", ""));
        }
        return heard.stream().sorted().toList();
    }

    private static List<String> conversation(InetSocketAddress address) throws IOException {
        try (var client = new RespClient(address);
                var subscriber = subscriber(address)) {
            var told = new ArrayList<String>();
            client.ask("CONFIG", "SET", KeyEvents.SETTING, "AKEn");
            for (var line : SAID) {
                client.ask(line.split(" "));
                told.add(line + " -> " + heard(client, subscriber));
            }
            return told;
        }
    }

    @Test
    void areRedissOwnWhereACommandDidIt(@TempDir Path folder) throws IOException {
        try (var redis = new RedisServer(Program.REDIS_8, folder);
                var alone = open(Replicas.running("a").node("a"));
                var member = open(Replicas.running("a", "b").node("a"))) {
            var expected = conversation(redis.address());
            assertThat(conversation(alone.address())).containsExactlyElementsOf(expected);
            assertThat(conversation(member.address())).containsExactlyElementsOf(expected);
        }
    }

    @Test
    void lettersAreShownAsRedisShowsThem(@TempDir Path folder) throws IOException {
        try (var redis = new RedisServer(folder);
                var door = open(Replicas.running("a").node("a"));
                var theirs = new RespClient(redis.address());
                var ours = new RespClient(door.address())) {
            for (var letters :
                    List.of(
                            "",
                            "A",
                            "KEA",
                            "gxE$ltdenmKshz",
                            "Knm",
                            "Kx",
                            "AKE",
                            "Kq",
                            "hE",
                            "x")) {
                var set = new String[] {"CONFIG", "SET", KeyEvents.SETTING, letters};
                assertThat(ours.ask(set)).as(letters).isEqualTo(theirs.ask(set));
                assertThat(ours.ask("CONFIG", "GET", KeyEvents.SETTING))
                        .as(letters)
                        .isEqualTo(theirs.ask("CONFIG", "GET", KeyEvents.SETTING));
            }
        }
    }

    @Test
    void whatOthersDoIsToldByWhatItDoes() throws IOException {
        var replicas = Replicas.running("a", "b");
        try (var doorA = open(replicas.node("a"));
                var doorB = open(replicas.node("b"));
                var there = new RespClient(doorA.address());
                var here = new RespClient(doorB.address());
                var subscriber = subscriber(doorB.address())) {
            here.ask("CONFIG", "SET", KeyEvents.SETTING, "AE");
            there.ask("RPUSH", "l", "a", "b");
            replicas.heal();
            assertThat(heard(here, subscriber))
                    .containsExactly("\"__keyevent@0__:linsert\", \"l\"");
            there.ask("LPOP", "l");
            there.ask("INCRBYFLOAT", "n", "1.5");
            there.ask("MINIDOTE.UPDATE", "0", "counter_pn", "c", "increment", "1");
            replicas.heal();
            assertThat(heard(here, subscriber))
                    .containsExactly(
                            "\"__keyevent@0__:counter_pn\", \"c\"",
                            "\"__keyevent@0__:incrbyfloat\", \"n\"",
                            "\"__keyevent@0__:lrem\", \"l\"");
            there.ask("DEL", "l", "n", "c");
            replicas.heal();
            assertThat(heard(here, subscriber))
                    .containsExactly(
                            "\"__keyevent@0__:del\", \"c\"",
                            "\"__keyevent@0__:del\", \"l\"",
                            "\"__keyevent@0__:del\", \"n\"");
        }
    }

    @Test
    void whatExpiresIsToldWhenItsTimeHasCome() throws IOException {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var client = new RespClient(door.address());
                var subscriber = subscriber(door.address())) {
            client.ask("CONFIG", "SET", KeyEvents.SETTING, "Ex");
            client.ask("SET", "k", "v", "EX", "100");
            assertThat(heard(client, subscriber)).isEmpty();
            replicas.pass(Duration.ofSeconds(101));
            assertThat(heard(client, subscriber))
                    .containsExactly("\"__keyevent@0__:expired\", \"k\"");
            client.ask("CONFIG", "SET", KeyEvents.SETTING, "");
            client.ask("SET", "k", "v", "EX", "100");
            replicas.pass(Duration.ofSeconds(101));
            assertThat(heard(client, subscriber)).isEmpty();
        }
    }
}
