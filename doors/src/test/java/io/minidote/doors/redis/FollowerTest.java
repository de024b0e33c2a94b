package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.budget.MemoryBudget;
import io.minidote.budget.PlainHeap;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.protocol.Limits;
import io.minidote.programs.Cases;
import io.minidote.programs.Program;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A real Redis or Valkey follows the replica `a`, while clients write at `a` and `b`.
@Tag("slow")
class FollowerTest extends OneDoor {

    private static final int ROUNDS = Boolean.getBoolean("minidote.long") ? 400 : 20;

    private static final int PER_STEP = 10;

    /// `#` is a digit, and `@` a recent id of the stream.
    private static final List<String> WRITES =
            List.of(
"""
SET k# v#; SET k# # EXAT 410244480#; INCR k#; DEL k#; SADD k# #; RPUSH k# #; PERSIST k#; RENAME k# k#
COPY list k# REPLACE; COPY hash k# REPLACE; COPY x k# REPLACE; MOVE k# 1; MINIDOTE.DEL k#
APPEND text ##; SETRANGE text 3## ##; SETBIT text 2### 1; BITFIELD text INCRBY i64 2### -#
SADD set # #; SREM set #; ZADD z #.# #; ZINCRBY z 0.# #; ZADD z GT inf #; ZPOPMIN z; PFADD few ##; PFADD many ####
HSET hash # #; HINCRBY hash # #; HDEL hash #; HEXPIREAT hash 410244480# FIELDS 1 #; HPERSIST hash FIELDS 1 #
LPUSH list # #; RPUSH list # # #; LPOP list; RPOP list 2; LSET list # #; LREM list 1 #; LINSERT list AFTER # #
LTRIM list 1 2#; RPOPLPUSH list list; EXPIREAT list 410244480#
XADD x + f #; XADD x + f #; XADD x + g # h #; XDEL x @; XTRIM x MAXLEN 1#; XGROUP CREATE x g 0 MKSTREAM
XREADGROUP GROUP g c# COUNT 2 STREAMS x >; XACK x g @ @; XCLAIM x g c# 0 @; XGROUP DELCONSUMER x g c#
XGROUP CREATE x h# $; XGROUP DESTROY x h#\
"""
                            .split("; |\n"));

    /// Returns all data of two databases; with an argument also the expiries of fields.
    private static final String ALL_DATA =
"""
local all, call = {}, redis.call
local function sorted(words) table.sort(words) return words end
local function add(value) all[#all + 1] = value end
for database = 0, 1 do
  call('SELECT', database)
  for _, key in ipairs(sorted(call('KEYS', '*'))) do
    local kind = call('TYPE', key).ok
    add({key, call('PEXPIRETIME', key)})
    if key == 'few' or key == 'many' then add(call('PFCOUNT', key))
    elseif kind == 'string' then add(redis.sha1hex(call('GET', key)))
    elseif kind == 'list' then add(call('LRANGE', key, 0, -1))
    elseif kind == 'set' then add(sorted(call('SMEMBERS', key)))
    elseif kind == 'zset' then add(call('ZRANGE', key, 0, -1, 'WITHSCORES'))
    elseif kind == 'hash' then
      for _, field in ipairs(sorted(call('HKEYS', key))) do
        add({field, call('HGET', key, field), ARGV[1] and call('HPEXPIRETIME', key, 'FIELDS', 1, field)})
      end
    else
      local entries = call('XRANGE', key, '-', '+')
                  for i, entry in ipairs(entries) do -- concurrent copies repeat ids
                    if i == 1 or entries[i - 1][1] ~= entry[1] then add(entry) end
                  end
                  add(key:sub(1, 1) ~= 'k' and call('XREVRANGE', key, '+', '-', 'COUNT', 9))
      for _, group in ipairs(call('XINFO', 'GROUPS', key)) do
        add(group[2])
        for _, entry in ipairs(call('XPENDING', key, group[2], '-', '+', 100000)) do
          add({entry[1], entry[2], entry[4]})
        end
      end
    end
  end
end
return all
""";

    @TempDir private Path folder;

    private final Replicas replicas = Replicas.reporting(PER_STEP, "a", "b");
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private RedisDoor door;
    private RespClient a;
    private RespClient b;
    private RespClient redis;
    private Program program;
    private String history;
    private int entries = 10;

    private <T extends AutoCloseable> T closedLater(T resource) {
        opened.push(resource);
        return resource;
    }

    @BeforeEach
    void openDoors() throws IOException {
        door = closedLater(open(replicas.node("a")));
        a = closedLater(client(door));
        b = closedLater(client(closedLater(open(replicas.node("b")))));
    }

    @AfterEach
    void closeAll() throws Exception {
        for (var each : opened) {
            each.close();
        }
    }

    private void follow(Program server) throws IOException {
        program = server;
        var options = new ArrayList<>(List.of("--sanitize-dump-payload", "yes"));
        if (server != Program.REDIS_6) {
            options.addAll(List.of("--enable-debug-command", "yes"));
        }
        redis =
                closedLater(
                        new RespClient(
                                closedLater(
                                                new RedisServer(
                                                        server,
                                                        folder,
                                                        options.toArray(String[]::new)))
                                        .address()));
        redis.ask("REPLICAOF", "127.0.0.1", "" + door.address().getPort());
        awaitInfo(redis, "master_link_status", "up"::equals);
        history = info(redis, "master_replid");
    }

    private static String info(RespClient server, String name) throws IOException {
        return server.ask("INFO").replaceFirst(".*?n" + name + ":([^\\\\]*).*", "$1");
    }

    private static void awaitInfo(RespClient server, String name, Predicate<String> condition)
            throws IOException {
        for (var i = 0; i < 20_000 && !condition.test(info(server, name)); i++) {
            LockSupport.parkNanos(1_000_000);
        }
        assertThat(info(server, name)).matches(condition, name);
    }

    /// @return the bytes that the follower has got since the file
    private long catchUp() throws IOException {
        var offset = Long.parseLong(a.ask("MINIDOTE.OFFSET", history).substring(1));
        awaitInfo(redis, "slave_repl_offset", reached -> Long.parseLong(reached) >= offset);
        return offset;
    }

    private void assertSameData() throws IOException {
        var request =
                program == Program.REDIS_SERVER || program == Program.REDIS_6
                        ? new String[] {"EVAL", ALL_DATA, "0"}
                        : new String[] {"EVAL", ALL_DATA, "0", "fields"};
        if (program == Program.REDIS_6) {
            request[1] =
                    ALL_DATA.replace("call('PEXPIRETIME', key)", "math.min(0, call('TTL', key))");
        }
        assertThat(Comparison.shortest(redis.ask(request)))
                .startsWith("[")
                .isEqualTo(a.ask(request));
    }

    private void repeat(int times, String arguments) throws IOException {
        assertThat(
                        a.ask(
                                "EVAL",
                                "for i = 1, %d do redis.call(%s) end".formatted(times, arguments),
                                "0"))
                .isEqualTo("nil");
    }

    private void writeAtRandom(Random random) throws IOException {
        var isCut = random.nextBoolean();
        if (isCut) {
            replicas.cut();
        }
        for (var client : List.of(b, a)) {
            var requests = new ArrayList<List<String>>();
            for (var i = 0; i < 20; i++) {
                var line =
                        Pattern.compile("[#@+]")
                                .matcher(WRITES.get(random.nextInt(WRITES.size())))
                                .replaceAll(mark ->
                                        Integer.toString(
                                                switch (mark.group()) {
                                                    case "#" -> random.nextInt(10);
                                                    case "@" -> entries - random.nextInt(10);
                                                    default -> ++entries;
                                                }));
                requests.add(List.of(line.split(" ")));
            }
            client.say(requests);
            for (var _ : requests) {
                client.answer();
            }
        }
        if (isCut) {
            if (redis != null) {
                catchUp();
            }
            replicas.heal();
            replicas.pass(Duration.ofSeconds(20));
        }
    }

    @ParameterizedTest
    @MethodSource
    void theFollowerHasTheMergedWritesOfBothReplicas(Program server) throws IOException {
        var random = new Random(server.name().hashCode());
        repeat(
                30,
                "'PFADD', 'many', unpack((function() local t = {} for j = 1, 50 do t[j] = i .. j end return t end)())");
        for (var i = 0; i < 10; i++) {
            writeAtRandom(random);
        }
        follow(server);
        for (var i = 0; i < ROUNDS; i++) {
            writeAtRandom(random);
            catchUp();
            assertSameData();
        }
        if (server == Program.REDIS_8
                || server == Program.VALKEY) { // older ones refuse the expiries of fields
            assertThat(info(redis, "unexpected_error_replies")).isEqualTo("0");
        }
        assertThat(redis.ask("DEBUG", "RELOAD")).isEqualTo("+OK");
        assertSameData();
    }

    static List<Program> theFollowerHasTheMergedWritesOfBothReplicas() {
        return Cases.first(
                1, Program.VALKEY, Program.REDIS_6, Program.REDIS_SERVER, Program.REDIS_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "only field", "one field"})
    void nothingStaysOfManyKeysWithOneDeadline(String kind) throws IOException {
        follow(Program.REDIS_SERVER);
        var keys = 20 * PER_STEP;
        var due = replicas.now().plusSeconds(600).toEpochMilli();
        var fields = kind.equals("one field") ? "'f', 'v', 'lasting', 'v'" : "'f', 'v'";
        var expire =
                kind.equals("key") ? "'PEXPIREAT', i, %d" : "'HPEXPIREAT', i, %d, 'FIELDS', 1, 'f'";
        var script =
                "for i = 1, ARGV[1] do redis.call('HSET', i, %s) redis.call(%s) end"
                        .formatted(fields, expire.formatted(due));
        assertThat(a.ask("EVAL", script, "0", "" + keys)).isEqualTo("nil");
        catchUp();
        replicas.pass(Duration.ofSeconds(601));
        for (var step = 0; step < keys / PER_STEP; step++) {
            catchUp();
        }
        assertThat(redis.ask("DBSIZE")).isEqualTo(kind.equals("one field") ? ":" + keys : ":0");
        var count =
                "local n = 0 for i = 1, ARGV[1] do n = n + redis.call('HEXISTS', i, 'f') end return n";
        assertThat(redis.ask("EVAL", count, "0", "" + keys)).isEqualTo(":0");
        assertThat(info(redis, "master_replid")).isEqualTo(history);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keysAndFieldsReturnWhenAWrongClockIsCorrected(boolean isEarly) throws IOException {
        var alone = Replicas.running("a"); // it has no peer to compare its clock with
        door = closedLater(open(alone.node("a")));
        a = closedLater(client(door));
        a.ask("SET", "string", "v", "EX", "600");
        a.ask("HSET", "hash", "f", "v", "lasting", "v");
        a.ask("HEXPIRE", "hash", "600", "FIELDS", "1", "f");
        if (isEarly) {
            follow(Program.REDIS_SERVER);
        }
        alone.pass(Duration.ofHours(1));
        if (!isEarly) {
            follow(Program.REDIS_SERVER);
        }
        catchUp();
        assertThat(redis.ask("EXISTS", "string")).isEqualTo(":0");
        alone.pass(Duration.ofHours(-1));
        catchUp();
        assertThat(redis.ask("HLEN", "hash")).isEqualTo(":2");
        assertSameData();
    }

    /// It would refuse a file with a document, and discard each transaction with a JSON command.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFollowerWithoutTheModuleGetsEverythingButDocuments(boolean isEarly) throws IOException {
        a.ask("SET", "replaced", "text");
        if (isEarly) {
            a.ask("JSON.SET", "early", "$", "{}");
        }
        follow(isEarly ? Program.REDIS_SERVER : Program.VALKEY);
        var script =
                "redis.call('DEL', 'replaced') redis.call('JSON.SET', 'replaced', '$', '1')"
                        + " return redis.call('SET', 'beside', 'kept')";
        assertThat(a.ask("EVAL", script, "0")).isEqualTo("+OK");
        catchUp();
        assertThat(redis.ask("KEYS", "*")).isEqualTo("[\"beside\"]");
        assertThat(a.ask("INFO", "replication")).contains("omitted=" + (isEarly ? 2 : 1));
    }

    @Test
    void aSmallChangeOfALargeKeySendsFewBytes() throws IOException {
        for (var arguments :
                List.of(
                        "'RPUSH', 'list', i",
                        "'SADD', 'set', i",
                        "'ZADD', 'z', i, i",
                        "'HSET', 'hash', i, i",
                        "'XADD', 'x', i, 'f', i")) {
            repeat(500, arguments);
        }
        a.ask("XADD", "odd", "1", "f", "v".repeat(16_378));
        repeat(
                6,
                "'XADD', 'wide', i * 100000, i, ('v'):rep(({63, 64, 4095, 4096, 16377, 16379})[i])");
        a.ask("SET", "text", "t".repeat(100_000));
        a.ask("XGROUP", "CREATE", "x", "g", "0");
        a.ask("XREADGROUP", "GROUP", "g", "c", "COUNT", "400", "STREAMS", "x", ">");
        follow(Program.REDIS_SERVER);
        for (var line :
                List.of(
                        "LPUSH list v",
                        "RPOP list",
                        "LTRIM list 2 -3",
                        "LSET list 200 v",
                        "LREM list 1 300",
                        "LINSERT list BEFORE 250 v",
                        "EXPIRE list 1000",
                        "SADD set v",
                        "SPOP set",
                        "ZINCRBY z 1 7",
                        "ZPOPMAX z",
                        "HSET hash 7 v",
                        "HDEL hash 8",
                        "HEXPIRE hash 1000 FIELDS 1 9",
                        "APPEND text v",
                        "SETBIT text 9999 1",
                        "XADD x MAXLEN 500 * f v",
                        "XDEL x 77",
                        "XACK x g 78",
                        "XREADGROUP GROUP g c COUNT 1 STREAMS x >")) {
            var before = catchUp();
            assertThat(b.ask(line.split(" "))).doesNotStartWith("-");
            replicas.pass(Duration.ofSeconds(1));
            assertThat(catchUp() - before).as(line).isBetween(50L, 700L);
        }
        assertSameData();
    }

    @Test
    void expiriesFunctionsAndFlushesArrive() throws IOException {
        var library = "#!lua name=%1$s\nredis.register_function('%1$s', function() return 7 end)";
        a.ask("FUNCTION", "LOAD", library.formatted("early"));
        a.ask("SET", "k", "v", "EX", "1000");
        a.ask("HSET", "hash", "stays", "1", "goes", "2");
        a.ask("HEXPIRE", "hash", "1000", "FIELDS", "1", "goes");
        follow(Program.REDIS_SERVER);
        assertThat(redis.ask("FUNCTION", "LIST")).contains("early");
        b.ask("FUNCTION", "DELETE", "early");
        b.ask("FUNCTION", "LOAD", library.formatted("late"));
        b.ask("MINIDOTE.UPDATE", "0", "counter_pn", "stock", "increment", "1");
        replicas.pass(Duration.ofSeconds(2000));
        catchUp();
        assertThat(redis.ask("FUNCTION", "LIST")).contains("late").doesNotContain("early");
        assertThat(redis.ask("KEYS", "*")).isEqualTo("[\"hash\"]");
        assertThat(redis.ask("HKEYS", "hash")).isEqualTo("[\"stays\"]");
        assertThat(info(a, "follower0")).contains("state=online", "omitted=2");
        a.ask("FLUSHALL");
        catchUp();
        assertThat(redis.ask("DBSIZE")).isEqualTo(":0");
    }

    @Test
    void redis6FollowsWithoutTheFunctions() throws IOException {
        var library = "#!lua name=%1$s\nredis.register_function('%1$s', function() return 7 end)";
        a.ask("FUNCTION", "LOAD", library.formatted("early"));
        a.ask("SET", "k", "v");
        follow(Program.REDIS_6);
        a.ask("MULTI");
        a.ask("FUNCTION", "LOAD", library.formatted("late"));
        a.ask("SET", "with", "v");
        a.ask("EXEC");
        catchUp();
        assertSameData();
        assertThat(info(a, "follower0")).contains("omitted=2");
    }

    @Test
    void redis7GetsTheCountersThatItsFileLacks() throws IOException {
        repeat(10, "'XADD', 'x', 'MAXLEN', 7, i, 'f', i");
        a.ask("XGROUP", "CREATE", "x", "g", "0");
        a.ask("XREADGROUP", "GROUP", "g", "c", "COUNT", "4", "STREAMS", "x", ">");
        follow(Program.REDIS_SERVER);
        catchUp();
        assertThat(redis.ask("XINFO", "GROUPS", "x")).isEqualTo(a.ask("XINFO", "GROUPS", "x"));
        assertThat(redis.ask("XINFO", "STREAM", "x")).contains("\"entries-added\", :10");
        assertThat(info(redis, "unexpected_error_replies")).isEqualTo("0");
    }

    @Test
    void theFollowerFetchesAllDataAgainAfterAStateWasMerged() throws IOException {
        follow(Program.VALKEY);
        replicas.node("a").reportMerge();
        a.ask("SET", "k", "v");
        awaitInfo(redis, "master_replid", id -> !id.equals(history));
        awaitInfo(redis, "master_link_status", "up"::equals);
        history = info(redis, "master_replid");
        catchUp();
        assertSameData();
    }

    @Test
    void aGroupGetsALateEntryAfterTheSwitch() throws IOException {
        a.ask("XGROUP", "CREATE", "x", "g", "0", "MKSTREAM");
        a.ask("XADD", "x", "1", "f", "first");
        follow(Program.REDIS_8);
        replicas.cut();
        b.ask("XADD", "x", "2", "f", "late");
        a.ask("XADD", "x", "3", "f", "third");
        a.ask("XREADGROUP", "GROUP", "g", "c", "STREAMS", "x", ">");
        catchUp();
        replicas.heal();
        catchUp();
        redis.ask("REPLICAOF", "NO", "ONE");
        assertThat(redis.ask("XREADGROUP", "GROUP", "g", "c", "STREAMS", "x", ">"))
                .contains("late")
                .doesNotContain("first");
    }

    @Test
    void aStalledFollowerCostsMemoryByKeyAndIsClosedAtTheLimit() throws IOException {
        var limits = new Limits(10, 1024, 1024, 1024, 1024, 100, 20_000, 20_000, 20_000);
        var small = closedLater(open(OPTIONS.with(it -> it.limits = limits), replicas.node("a")));
        var observer = closedLater(client(small));
        var stalled = closedLater(client(small));
        stalled.ask("REPLCONF", "capa", "eof");
        assertThat(stalled.ask("PSYNC", "?", "-1")).startsWith("+FULLRESYNC");
        for (var i = 0; i < 300; i++) {
            a.ask("INCR", "hot");
        }
        assertThat(info(observer, "connected_followers")).isEqualTo("1");
        repeat(300, "'SET', i, i");
        awaitInfo(observer, "connected_followers", "0"::equals);
    }

    @Test
    void aUserWhoMayReadOnlySomeKeysGetsNoCopy() throws IOException {
        a.ask("ACL", "SETUSER", "u", "on", "nopass", "+@all", "~mine:*");
        a.ask("AUTH", "u", "any");
        for (var line : List.of("SYNC", "PSYNC ? -1", "MINIDOTE.RDB ANY")) {
            assertThat(a.ask(line.split(" "))).startsWith("-NOPERM");
        }
    }

    @Test
    void aStalledExportCanBeEnded() throws IOException {
        repeat(40, "'SETRANGE', i, 1000000, 'x'");
        var stalled = closedLater(client(door));
        assertThat(stalled.ask("MINIDOTE.RDB", "ANY")).contains("data");
        assertThat(info(a, "connected_followers")).isEqualTo("1");
        door.endFollowers("a test");
        awaitInfo(a, "connected_followers", "0"::equals);
    }

    /// A list of all removed elements could exceed the heap.
    @Test
    void keysWithLargeTrimsAreReplaced() throws IOException {
        repeat(3_000, "'XADD', 'x', i, 'f', 'v'");
        repeat(3_000, "'RPUSH', 'list', i");
        a.ask("XGROUP", "CREATE", "x", "g", "0");
        a.ask("XREADGROUP", "GROUP", "g", "c", "COUNT", "1500", "STREAMS", "x", ">");
        follow(Program.VALKEY);
        catchUp();
        var usual = Charges.budget();
        Charges.use(new MemoryBudget(new PlainHeap(256 << 10, () -> 0, () -> {})));
        try {
            a.ask("XTRIM", "x", "MAXLEN", "1800");
            a.ask("LTRIM", "list", "1200", "-1");
            catchUp();
        } finally {
            Charges.use(usual);
        }
        assertSameData();
        assertThat(redis.ask("INFO", "commandstats")).contains("cmdstat_unlink:calls=2,");
    }
}
