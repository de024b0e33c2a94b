package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.programs.Cases;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// When memory is nearly full, keys go as `maxmemory-policy` says, at all replicas.
@Timeout(120)
@Tag("slow")
class EvictionTest {

    private static final int MEMORY = 1 << 20;
    private static final String VALUE = "v".repeat(1_000);

    private Replicas replicas;
    private RedisDoor here;
    private RedisDoor there;
    private RespClient a;
    private RespClient b;

    @BeforeEach
    void open() throws IOException {
        replicas = Replicas.running("a", "b");
        here = open("a");
        there = open("b");
        a = new RespClient(here.address());
        b = new RespClient(there.address());
    }

    private RedisDoor open(String name) throws IOException {
        replicas.node(name).eviction().lowerLimit(MEMORY);
        return RedisDoor.open(
                RedisDoorOptions.at(0).with(it -> it.memory = MEMORY),
                replicas.node(name),
                Admin.none(),
                NodeInfo.none());
    }

    @AfterEach
    void close() throws IOException {
        a.close();
        b.close();
        here.close();
        there.close();
    }

    private static void choose(String policy, RespClient... clients) throws IOException {
        for (var client : clients) {
            assertThat(client.ask("CONFIG", "SET", "maxmemory-policy", policy)).isEqualTo("+OK");
        }
    }

    /// Sets many keys with long values.
    private static void fill(RespClient client, String prefix, int from, int to, String... more)
            throws IOException {
        for (var i = from; i < to; i++) {
            var words =
                    IntStream.range(0, 3 + more.length)
                            .mapToObj(at -> at < 3 ? "" : more[at - 3])
                            .toArray(String[]::new);
            words[0] = "SET";
            words[1] = prefix + i;
            words[2] = VALUE;
            assertThat(client.ask(words)).isEqualTo("+OK");
        }
    }

    private long weight(String node) {
        return replicas.node(node).view().objects().weight();
    }

    @ParameterizedTest
    @MethodSource
    void writesGoOnAndTheDataStaysWithinItsMemory(String policy) throws IOException {
        choose(policy, a, b);
        for (var i = 0; i < 4; i++) {
            fill(a, "a", i * 500, i * 500 + 500);
            fill(b, "b", i * 500, i * 500 + 500);
        }
        assertThat(weight("a")).isBetween(MEMORY / 2L, (long) MEMORY);
        assertThat(weight("b")).isEqualTo(weight("a"));
        assertThat(a.ask("EXISTS", "a1999", "b1999")).isNotEqualTo(":0");
        assertThat(a.ask("INFO", "stats")).containsPattern("evicted_keys:[1-9]");
    }

    static List<String> writesGoOnAndTheDataStaysWithinItsMemory() {
        return Cases.first(1, "allkeys-lru", "allkeys-lfu", "allkeys-random");
    }

    @Test
    void whatIsUsedStays() throws IOException {
        choose("allkeys-lfu", a);
        for (var i = 0; i < 3_000; i++) {
            fill(a, "k", i, i + 1);
            assertThat(a.ask("GET", "k0")).as("after %d", i).isNotEqualTo("nil");
        }
        assertThat(a.ask("OBJECT", "FREQ", "k0")).isNotEqualTo(":5");
    }

    @Test
    void onlyWhatExpiresIsVolatile() throws IOException {
        choose("volatile-ttl", a);
        fill(a, "forever", 0, 300);
        fill(a, "soon", 0, 200, "EX", "100");
        fill(a, "later", 0, 1_000, "EX", "100000");
        assertThat(a.ask(exist("forever", 300))).isEqualTo(":300");
        assertThat(a.ask(exist("soon", 200))).isIn(":0", ":1", ":2", ":3");
    }

    private static String[] exist(String prefix, int count) {
        return IntStream.range(-1, count)
                .mapToObj(i -> i < 0 ? "EXISTS" : prefix + i)
                .toArray(String[]::new);
    }

    /// Replicas that are cut off evict a hash while the other one changes a part of it.
    @Test
    void nothingIsLeftOfEvictedKeysInParts() throws IOException {
        choose("allkeys-random", a, b);
        for (var i = 0; i < 300; i++) {
            a.ask("HSET", "h" + i, "one", VALUE, "two", "2");
        }
        replicas.cut();
        for (var i = 0; i < 300; i++) {
            b.ask("HSET", "h" + i, "two", "3");
        }
        fill(a, "k", 0, 2_000);
        replicas.heal();
        for (var client : List.of(a, b)) {
            for (var i = 0; i < 300; i++) {
                assertThat(client.ask("HLEN", "h" + i)).isIn(":0", ":2");
            }
        }
    }

    @Test
    void aLowerLimitHolds() throws IOException {
        fill(a, "k", 0, 100);
        assertThat(a.ask("CONFIG", "SET", "maxmemory", "1.5 KiB", "search.timeout", "0.25s"))
                .isEqualTo("+OK");
        assertThat(a.ask("CONFIG", "GET", "maxmemory", "search.timeout")).contains("1536", "250");
        assertThat(a.ask("CONFIG", "SET", "maxmemory", "50kb")).isEqualTo("+OK");
        assertThat(a.ask("SET", "more", "x")).startsWith("-OOM ");
        assertThat(a.ask("DEL", "k1")).isEqualTo(":1");
        choose("allkeys-random", a);
        fill(a, "more", 0, 200);
        assertThat(weight("a")).isLessThan(60 << 10);
    }

    @Test
    void aFullCacheTakesEveryKindOfWrite() throws IOException {
        choose("allkeys-lru", a, b);
        fill(a, "k", 0, 1_100);
        assertThat(a.ask("SET", "large", VALUE.repeat(300))).isEqualTo("+OK");
        a.ask("MULTI");
        a.ask("SET", "queued", VALUE.repeat(100));
        assertThat(a.ask("EXEC")).isEqualTo("[+OK]");
        assertThat(a.ask("SETBIT", "bits", "800000", "1")).isEqualTo(":0");
        assertThat(
                        a.ask(
                                "EVAL",
                                "return redis.call('SET', KEYS[1], ('x'):rep(100000))",
                                "1",
                                "made"))
                .isEqualTo("+OK");
        assertThat(b.ask("EXISTS", "large", "queued", "bits", "made")).isEqualTo(":4");
        assertThat(weight("a")).isLessThanOrEqualTo(MEMORY);
    }

    @Test
    void aFullQueueCanBeDrainedWithoutAPolicy() throws IOException {
        a.ask("XGROUP", "CREATE", "jobs", "workers", "0", "MKSTREAM");
        a.ask("XADD", "jobs", "1-1", "data", VALUE);
        fill(a, "k", 0, 2);
        a.ask("CONFIG", "SET", "maxmemory", "1");
        assertThat(a.ask("XADD", "jobs", "*", "data", VALUE)).startsWith("-OOM ");
        assertThat(a.ask("XREADGROUP", "GROUP", "workers", "w", "STREAMS", "jobs", ">"))
                .contains("1-1");
        assertThat(a.ask("XCLAIM", "jobs", "workers", "other", "0", "1-1", "JUSTID"))
                .contains("1-1");
        assertThat(a.ask("XACK", "jobs", "workers", "1-1")).isEqualTo(":1");
        assertThat(a.ask("EXPIRE", "k1", "100")).isEqualTo(":1");
        assertThat(a.ask("EVAL", "return redis.call('XLEN', KEYS[1])", "1", "jobs"))
                .isEqualTo(":1");
        assertThat(a.ask("EVAL", "return redis.call('DEL', KEYS[1])", "1", "k0")).isEqualTo(":1");
    }

    @Test
    void anEvictionIsAKeyEvent() throws IOException {
        a.ask("CONFIG", "SET", "notify-keyspace-events", "AK");
        a.ask("SET", "old", VALUE.repeat(600), "EX", "100");
        choose("allkeys-lru", a);
        try (var listener = new RespClient(here.address())) {
            listener.ask("SUBSCRIBE", "__keyspace@0__:old");
            a.ask("SET", "new", VALUE.repeat(600));
            assertThat(listener.answer()).contains("evicted");
        }
    }
}
