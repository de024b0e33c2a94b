package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import io.minidote.base.Bytes;
import io.minidote.local.NodePlace;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Lettuce, ioredis and BullMQ with their default settings work at two sites, while their database
/// goes from two shards to three, and then to one.
///
/// The sites have different addresses, and MOVED names those of the first. So further clients begin
/// at the second site of each database.
@Timeout(300)
@Tag("slow")
@Tag("alone")
class ReshardingClientsTest {

    private static final List<String> COUNTERS = List.of("a", "b", "c");
    private static final String LOCK = "lock:{l}";
    private static final String RELEASE =
            "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

    @TempDir Path folder;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<RedisClusterClient> clients = new ArrayList<>();
    private final List<Future<?>> loops = new ArrayList<>();
    private final List<AtomicInteger> steps = new ArrayList<>();
    private final AtomicInteger increments = new AtomicInteger();
    private final AtomicInteger locks = new AtomicInteger();
    private volatile boolean isOver;

    @AfterEach
    void stop() {
        threads.shutdownNow();
        // Lettuce's shutdown may never end once the nodes are gone. Its threads are daemons.
        for (var client : clients) {
            var _ = client.shutdownAsync(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    void nothingIsLostOrDoubledAndNoLockHasTwoHolders() throws Exception {
        Program.NPM.require();
        NpmTest.install();
        var log = folder.resolve("node.log");
        var script =
                new ProcessBuilder("node", "src/test/npm/resharding.js")
                        .redirectError(log.toFile())
                        .start();
        try (var two = database(2);
                var three = database(3);
                var one = database(1)) {
            for (var pattern : List.of("lock:*", "{jobs}*")) {
                succeeds(Said.by("strong", "add", pattern, "--at", "" + two.port(0, 0)));
            }
            work(script, log, two.port(0, 0), two.port(0, 1));
            var token = token(two, 2);
            move(two, three);
            token += "," + token(three, 3);
            work(script, log, three.port(0, 1));
            awaitMaps(three, 3);
            two.stopAll();
            move(three, one);
            assertThat(one.call(0, 1, "MINIDOTE.AFTER", token, "0").text()).isEqualTo("OK");
            work(script, log, one.port(0, 1));
            awaitMaps(one, 1);
            three.stopAll();

            isOver = true;
            script.outputWriter().close();
            var counts = line(script, log).split(" ", 3);
            for (var loop : loops) {
                loop.get();
            }
            var total = increments.get() + Integer.parseInt(counts[0]);
            var holders = locks.get() + Integer.parseInt(counts[1]);
            for (var site : List.of(0, 1)) {
                ShardsInTest.eventually(() -> {
                    for (var key : COUNTERS) {
                        assertThat(one.call(0, site, "GET", key).text()).isEqualTo("" + total);
                    }
                    assertThat(one.call(0, site, "GET", LOCK + ":fence").text())
                            .isEqualTo("" + holders);
                });
            }
        } finally {
            script.destroyForcibly();
        }
    }

    private ShardsInTest database(int shards) throws IOException {
        return ShardsInTest.serving(folder.resolve("of" + shards), shards, 2, Map.of());
    }

    private static String token(ShardsInTest database, int shards) throws IOException {
        var parts = new ArrayList<String>();
        while (parts.size() < shards) {
            parts.add(database.call(parts.size(), 1, "MINIDOTE.CLOCK", "NODE").text());
        }
        return String.join(",", parts);
    }

    private static void succeeds(Said said) {
        assertThat(said.exitCode()).as(said.err()).isZero();
    }

    private void move(ShardsInTest from, ShardsInTest to) throws Exception {
        var source = "redis://127.0.0.1:" + from.port(0, 0);
        var at = "" + to.port(0, 0);
        var follower = threads.submit(() -> Said.by("import", "--follow", source, "--at", at));
        ShardsInTest.eventually(
                () -> assertThat(to.node(0, 1).view().objects().buckets()).contains(Bytes.of("0")));
        succeeds(
                Said.by(
                        "import",
                        "--switch",
                        source,
                        "--at",
                        at,
                        "--max-pause",
                        "8s",
                        "--timeout",
                        "120s"));
        succeeds(follower.get());
    }

    /// Waits until Lettuce knows only masters of this database.
    private void awaitMaps(ShardsInTest database, int shards) {
        var ports =
                IntStream.range(0, 2 * shards).mapToObj(i -> database.port(i / 2, i % 2)).toList();
        ShardsInTest.eventually(() -> {
            for (var client : clients) {
                assertThat(client.getPartitions().stream().filter(it -> it.getRole().isUpstream()))
                        .hasSize(shards)
                        .allMatch(node -> ports.contains(node.getUri().getPort()));
            }
        });
    }

    /// Adds clients, and waits until all clients have made progress.
    private void work(Process script, Path log, int... ports) throws Exception {
        for (var port : ports) {
            script.outputWriter().write(port + " ");
            clients.add(RedisClusterClient.create(RedisURI.create(NodePlace.HOST, port)));
            var redis = clients.getLast().connect().sync();
            repeat(() -> increment(redis));
            repeat(() -> lock(redis));
        }
        script.outputWriter().append('\n').flush();
        var before = steps.stream().map(AtomicInteger::get).toList();
        assertThat(line(script, log)).isEqualTo("ready");
        for (var i = 0; i < steps.size(); i++) {
            var index = i;
            await().pollInterval(Duration.ofMillis(20))
                    .atMost(PATIENCE)
                    .until(() ->
                            loops.get(index).isDone()
                                    || steps.get(index).get() > before.get(index));
            if (loops.get(i).isDone()) {
                loops.get(i).get();
            }
        }
    }

    private static String line(Process script, Path log) throws IOException {
        var line = script.inputReader().readLine();
        assertThat(line).as(Files.readString(log)).isNotNull();
        return line;
    }

    private void repeat(Callable<Boolean> step) {
        var count = new AtomicInteger();
        steps.add(count);
        loops.add(
                threads.submit(() -> {
                    while (!isOver) {
                        count.addAndGet(step.call() ? 1 : 0);
                        Thread.sleep(30);
                    }
                    return null;
                }));
    }

    private boolean increment(RedisAdvancedClusterCommands<String, String> redis) {
        COUNTERS.forEach(key -> send(() -> redis.incr(key)));
        increments.incrementAndGet();
        return true;
    }

    /// Lettuce closes its connection to a node that has left the map, and fails the commands that
    /// wait there or come meanwhile. The totals would show a repetition of a command that had run.
    private static <T> T send(Supplier<T> command) {
        for (var left = 20; ; left--) {
            try {
                return command.get();
            } catch (RedisException refused) {
                if (left == 0
                        || !String.valueOf(refused.getMessage())
                                .matches("Connection (is )?closed")) {
                    throw refused;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        }
    }

    private boolean lock(RedisAdvancedClusterCommands<String, String> redis)
            throws InterruptedException {
        var token = UUID.randomUUID().toString();
        if (send(() -> redis.set(LOCK, token, SetArgs.Builder.nx().px(300_000))) == null) {
            return false;
        }
        assertThat(send(() -> redis.incr(LOCK + ":holders"))).isOne();
        send(() -> redis.incr(LOCK + ":fence"));
        assertThat(send(() -> redis.decr(LOCK + ":holders"))).isZero();
        Long released =
                send(() ->
                        redis.eval(RELEASE, ScriptOutputType.INTEGER, new String[] {LOCK}, token));
        assertThat(released).isOne();
        locks.incrementAndGet();
        Thread.sleep(100);
        return true;
    }
}
