package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.data.Payload;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The commands that read whole collections from their leaves, beside the decoded objects.
@Tag("slow")
class WholeValuesTest extends OneDoor {

    private static final Bytes BUCKET = Bytes.of("0");

    private static final List<Integer> LENGTHS =
            List.of(0, 1, 9, 10, 99, 100, 127, 128, 999, 1_000, 2_048, 2_049, 20_000);

    /// `$f` is a name, `$v` a value, and `$n` a number.
    private static final List<String> UPDATES =
            List.of(
                    "HSET hash $f $v",
                    "HSET hash $f $v $f $n",
                    "HDEL hash $f",
                    "HINCRBY hash $f $n",
                    "HINCRBYFLOAT hash $f 0.5",
                    "MINIDOTE.HDEL hash $f",
                    "MINIDOTE.UPDATE 0 map_rr hash update $f string append x",
                    "SADD set $f $v",
                    "SREM set $f",
                    "ZADD zset $n $f",
                    "ZADD zset GT $n $f",
                    "ZADD zset -inf $v",
                    "ZINCRBY zset $n $f",
                    "ZREM zset $f");

    /// These keep DUMP from reading the leaves of a hash.
    private static final List<String> RARE_UPDATES =
            List.of(
                    "HPEXPIRE hash 1500 FIELDS 1 $f",
                    "MINIDOTE.UPDATE 0 map_rr hash update $f set_aw add x");

    private static String[] update(Random random, boolean mayBeRare) {
        var from = mayBeRare && random.nextInt(8) == 0 ? RARE_UPDATES : UPDATES;
        var words = from.get(random.nextInt(from.size())).split(" ");
        for (var i = 0; i < words.length; i++) {
            words[i] =
                    switch (words[i]) {
                        case "$f" -> "f".repeat(random.nextInt(3)) + random.nextInt(6);
                        case "$v" -> "v".repeat(LENGTHS.get(random.nextInt(LENGTHS.size())));
                        case "$n" -> Integer.toString(random.nextInt(-2, 3));
                        default -> words[i];
                    };
        }
        return words;
    }

    private static RespClient binaryClient(RedisDoor door) throws IOException {
        return new RespClient(door.address(), StandardCharsets.ISO_8859_1);
    }

    @Test
    void repliesAndPayloadsAreThoseOfTheDecodedObjects() throws IOException {
        var replicas = Replicas.running("a", "b");
        var node = replicas.node("a");
        try (var here = open(node);
                var there = open(replicas.node("b"));
                var a = binaryClient(here);
                var b = binaryClient(there)) {
            for (var seed = 0; seed < 12; seed++) {
                var random = new Random(seed);
                a.ask("FLUSHALL");
                for (var round = 0; round < 4; round++) {
                    replicas.cut();
                    for (var step = 0; step < 20; step++) {
                        (random.nextBoolean() ? a : b).ask(update(random, seed % 2 == 1));
                    }
                    replicas.pass(Duration.ofSeconds(1));
                    compare(node, a);
                    replicas.heal();
                    compare(node, a);
                }
            }
        }
    }

    private static void compare(DoorNode node, RespClient client) throws IOException {
        var pairs = new ArrayList<Bytes>();
        var names = new ArrayList<Bytes>();
        var values = new ArrayList<Bytes>();
        dumped(node, client, "hash", RecursiveResetMap.TYPE)
                .forEach(
                        StringValue.TYPE,
                        (name, string) -> {
                            pairs.addAll(List.of(name, string.value()));
                            names.add(name);
                            values.add(string.value());
                        });
        assertThat(client.ask("HGETALL", "hash")).isEqualTo(array(pairs));
        assertThat(client.ask("HKEYS", "hash")).isEqualTo(array(names));
        assertThat(client.ask("HVALS", "hash")).isEqualTo(array(values));
        var members = dumped(node, client, "set", AddWinsSet.TYPE).value();
        assertThat(client.ask("SMEMBERS", "set")).isEqualTo(array(List.copyOf(members)));
        dumped(node, client, "zset", ScoredSet.TYPE);
    }

    /// Returns an object, and checks that DUMP gives the bytes of a copy by operations.
    private static <S extends Crdt<S, O, E>, O, E> S dumped(
            DoorNode node, RespClient client, String key, DataType<S, O, E> type)
            throws IOException {
        var object = node.view().read(new Key<>(BUCKET, Bytes.of(key), type));
        if (object.exists()) {
            var copy = new Payload.Item<>(type, object).anew().orElseThrow();
            assertThat(client.askBytes("DUMP", key).getBytes(StandardCharsets.ISO_8859_1))
                    .as(key)
                    .isEqualTo(Payload.write(List.of(copy)).toArray());
        }
        return object;
    }

    private static String array(List<Bytes> strings) {
        return strings.stream().map(each -> '"' + each.text() + '"').toList().toString();
    }

    @Test
    void largeCollectionsAreReadWithoutAnObjectForEachElement() throws IOException {
        var size = 10_000;
        var node = Replicas.running("a").node("a");
        try (var door = open(node);
                var client = binaryClient(door)) {
            for (var command : List.of("HSET hash", "SADD set", "ZADD zset")) {
                var words = new ArrayList<>(List.of(command.split(" ")));
                for (var i = 0; i < size; i++) {
                    words.addAll(List.of(Integer.toString(i), Integer.toString(i)));
                }
                client.ask(words.toArray(String[]::new));
            }
            compare(node, client);

            var hash = dumped(node, client, "hash", RecursiveResetMap.TYPE);
            var set = dumped(node, client, "set", AddWinsSet.TYPE);
            var scores = dumped(node, client, "zset", ScoredSet.TYPE);
            for (var walk :
                    List.<Runnable>of(
                            () -> hash.forEachString((_, _) -> {}, (_, _) -> {}),
                            () -> set.members().forEachSorted(_ -> {}),
                            () -> scores.forEachByMember((_, _) -> {}))) {
                walk.run();
                var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
                var before = threads.getCurrentThreadAllocatedBytes();
                walk.run();
                assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                        .as("the arrays for sorting take 14 bytes for each element")
                        .isLessThan(24L * size);
            }
        }
    }
}
