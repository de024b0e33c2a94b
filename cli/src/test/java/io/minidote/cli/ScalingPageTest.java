package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.PATIENCE;
import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.link.tls.Tls;
import io.minidote.local.PortBlock;
import io.minidote.programs.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/// Types the move of docs/scaling.md while a cluster client writes with the old login. It uses the
/// first of the page's three machines, on loopback.
@Tag("slow")
@Timeout(400)
class ScalingPageTest {

    /// One key of each of three shards.
    private static final List<String> KEYS = List.of("b", "c", "a");

    @TempDir private Path folder;

    private final AtomicLong rounds = new AtomicLong();
    private volatile boolean stops;

    @AfterEach
    void stop() throws Exception {
        stops = true;
        run(
                """
                shopt -s nullglob
                for each in machines/*/*.pid; do kill "$(<"$each")" || true; done
                for each in machines/*/*/service; do $each stop & done; wait
                """);
    }

    /// The options of the old database. Each move starts about ten processes.
    static List<String> oldShards() {
        return Boolean.getBoolean("minidote.long") ? List.of("", "--shards 2") : List.of("");
    }

    @ParameterizedTest
    @MethodSource("oldShards")
    void aSecuredDatabaseMovesToThreeShardsAndKeepsItsClients(String shards) throws Exception {
        Program.OPENSSL.require();
        Program.HAPROXY.require();
        try (var block = PortBlock.claim()) {
            int first = block.ports().getFirst();
            var steps = steps(first + 1);
            assertThat(steps).hasSize(6);
            run(
                    "minidote init %s --nodes a@127.0.0.1:%d shop; scp -rp shop/a 10.0.0.1:; ssh 10.0.0.1 a/service start"
                            .formatted(shards, first));
            if (shards.isEmpty()) {
                run(steps.getFirst());
            }
            run(steps.get(1) + steps.get(2));
            for (var node : List.of(shards.isEmpty() ? "a" : "a/s1", "shop2-a/s1")) {
                eventually(() ->
                        assertThat(
                                        Said.by(
                                                        "status",
                                                        "--config",
                                                        folder
                                                                + "/machines/10.0.0.1/"
                                                                + node
                                                                + "/minidote.toml")
                                                .out())
                                .contains(" serves")
                                .doesNotContain("loading", "down"));
            }

            var application = new FutureTask<>(this::count);
            Thread.ofPlatform().daemon().start(application);
            awaitRounds(application);
            assertThat(
                            run(
                                    steps.get(3).replace(" &", " >progress 2>&1 &")
                                            + "for _ in {1..1200}; do grep -qs lag progress && break; sleep 0.1; done; grep lag progress\n"
                                            + steps.get(4).stripTrailing()
                                            + " --max-pause 8s --timeout 60s; wait $!"))
                    .contains("switched;");
            awaitRounds(application);
            run(steps.get(5));
            awaitRounds(application);
            stops = true;
            var counted = application.get();
            try (var client = connect("shop2")) {
                assertThat(KEYS.stream().map(client::scard)).containsOnly(counted);
            }
        }
    }

    /// The blocks of commands, without those for the second and third machine.
    private static List<String> steps(int oldPort) throws IOException {
        var page = Files.readString(Path.of("../docs/scaling.md"));
        var start = page.indexOf("## Changing the number of shards");
        var steps =
                Pattern.compile("(?m)(^ {4}.*\n)+")
                        .matcher(page.substring(start, page.indexOf("\n#", start)))
                        .results()
                        .map(block ->
                                block.group()
                                        .replaceAll(".* 10\\.0\\.0\\.[23].*\n", "")
                                        .replace("10.0.0.1:6379", "127.0.0.1:" + oldPort))
                        .toList();
        assertThat(String.join("", steps).replaceAll("ssh \\S+|scp .*", ""))
                .as("no command leaves loopback")
                .doesNotContain("10.0.0.");
        return steps;
    }

    private long count() throws IOException, InterruptedException {
        try (var client = connect("shop")) {
            while (!stops) {
                for (var key : KEYS) {
                    client.sadd(key, Long.toString(rounds.get()));
                    assertThat(client.scard(key)).isEqualTo(rounds.get() + 1);
                }
                rounds.incrementAndGet();
                Thread.sleep(20);
            }
        }
        return rounds.get();
    }

    private void awaitRounds(FutureTask<?> application) {
        var wanted = rounds.get() + 3;
        eventually(() -> assertThat(application.isDone() || rounds.get() >= wanted).isTrue());
    }

    /// Takes only the address from a database's folder. The login is always the old one.
    @SuppressWarnings("deprecation") // its successor takes no SSLContext
    private RedisClusterClient connect(String database) throws IOException {
        var address =
                URI.create(
                        Files.readAllLines(folder.resolve(database + "/clients.txt")).getFirst());
        var tls =
                Tls.toNodes(
                        "",
                        Optional.of(folder.resolve("shop/ca.pem")),
                        Optional.empty(),
                        Optional.empty());
        return RedisClusterClient.builder()
                .nodes(Set.of(new HostAndPort(address.getHost(), address.getPort())))
                .clientConfig(
                        DefaultJedisClientConfig.builder()
                                .ssl(true)
                                .sslSocketFactory(tls.getSocketFactory())
                                .password(Files.readString(folder.resolve("shop/password")).strip())
                                .timeoutMillis((int) PATIENCE.toMillis())
                                .build())
                .maxAttempts(100)
                .maxTotalRetriesDuration(PATIENCE)
                .build();
    }

    private String run(String commands) throws Exception {
        return InstallingPageTest.run(folder, "PATH=$PATH:/usr/sbin\n" + commands);
    }
}
