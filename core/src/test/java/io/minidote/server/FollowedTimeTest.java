package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.Input;
import io.minidote.replica.KeyChange;
import io.minidote.server.Cluster.Machine;
import io.minidote.server.ExpiringTogetherTest.Kind;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The feed reports each change of a key while the time jumps in both directions, expiries are
/// reported in parts, and views are skipped.
class FollowedTimeTest {

    private static final int SEEDS = Boolean.getBoolean("minidote.long") ? 600 : 30;
    private static final Bytes BUCKET = Bytes.of("0");

    private static final List<Location> KEYS =
            IntStream.range(0, 8).mapToObj(i -> new Location(BUCKET, Bytes.of(i))).toList();

    @Test
    void aCacheThatDropsTheReportedKeysIsNeverStale() {
        for (var seed = 0; seed < SEEDS; seed++) {
            run(seed);
        }
    }

    private static void run(int seed) {
        var random = new Random(seed);
        var cluster = Cluster.running("a");
        var a = cluster.machine("a");
        cluster.expiring = new ExpirySettings(Duration.ofMillis(300), 2, 1 + seed % 6);
        a.restart();
        cluster.settle();
        a.step(new Input.Notify(true));
        var cache = new HashMap<Location, Object>();
        for (var step = 0; step < 200; step++) {
            act(cluster, a, random);
            dropReported(a, cache);
            var isBehind = a.view.objects().counted().isPaused();
            for (var key : KEYS) {
                var shown = content(a.view, key);
                if (cache.containsKey(key) && !isBehind) {
                    assertThat(cache.get(key))
                            .as("seed %d, step %d, %s", seed, step, key)
                            .isEqualTo(shown);
                }
                cache.putIfAbsent(key, shown);
            }
            assertThat(a.view.bucket(BUCKET).count())
                    .as("count of seed %d, step %d", seed, step)
                    .isEqualTo(
                            KEYS.stream()
                                    .filter(key ->
                                            a.view.asReported(key).bucket(BUCKET).has(key.key()))
                                    .count());
        }
    }

    private static void act(Cluster cluster, Machine a, Random random) {
        var kind = random.nextBoolean() ? Kind.KEY : Kind.FIELD;
        var key = KEYS.get(random.nextInt(KEYS.size()));
        var due = (cluster.now.toEpochMilli() / 200 + random.nextInt(6)) * 200;
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> a.update(kind.assign(key), kind.expire(key, due));
            case 3 -> a.update(kind.assign(key));
            case 4 ->
                    a.update(
                            new Change<>(key.string(), new StringValue.Operation.Reset()),
                            new Change<>(key.map(), new RecursiveResetMap.Operation.Reset()));
            case 5 -> a.ahead = Duration.ofMillis(random.nextInt(4) * random.nextLong(3_000));
            case 6 -> {
                a.holdDisk = !a.holdDisk && random.nextBoolean();
                a.persist();
            }
            case 7 -> cluster.now = cluster.now.plusMillis(random.nextInt(300));
            default -> a.step();
        }
    }

    private static void dropReported(Machine a, Map<Location, Object> cache) {
        for (var notice : a.notices) {
            if (notice instanceof KeyChange.OfKey ofKey) {
                cache.remove(new Location(ofKey.bucket(), ofKey.key()));
            } else {
                cache.clear();
            }
        }
        a.notices.clear();
    }

    private static Object content(View view, Location key) {
        return List.of(
                view.types(key.bucket(), key.key()),
                view.read(key.string()).value(),
                view.read(key.map()).value());
    }
}
