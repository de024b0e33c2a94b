package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.local.FreePorts;
import io.minidote.programs.Child;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs all recipes of docs/clients.md at once. Only their addresses change.
///
/// Four workers share each client. In each round, a worker increments its counter, reads it, and
/// reads that of another worker. It prints `count KEY` and the three replies, or `failed KEY` and
/// an error.
@Tag("slow")
@Tag("alone")
class ClientsPageTest {

    private static final List<String> WORKERS =
            Stream.of("redis-py", "ioredis", "lettuce", "jedis", "redigo", "haproxy")
                    .flatMap(client -> IntStream.range(0, 4).mapToObj(i -> client + ":" + i))
                    .toList();

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private record Round(long incremented, long own, long other) {
        boolean follows(Round last) {
            return incremented == last.incremented + 1 && own == incremented && other >= last.other;
        }
    }

    @TempDir private Path folder;

    /// By the files of their output.
    private final Map<Path, Process> programs = new TreeMap<>();

    private ThreeSites sites;

    @BeforeEach
    void startSites() throws Exception {
        List.of(Program.REDIS_PY, Program.NPM, Program.GO, Program.HAPROXY)
                .forEach(Program::require);
        sites = new ThreeSites(folder);
        for (var site : ThreeSites.ALL) {
            sites.start(site);
        }
        copyRecipes();
        ThreeSites.ALL.forEach(sites::awaitServing);
    }

    @AfterEach
    void stop() throws IOException {
        stopClients();
        if (sites != null) {
            sites.close();
        }
    }

    @Test
    void clientsLeaveAFrozenNodeAndMissNothingInARollingRestart() throws Exception {
        var port = FreePorts.find(1).getFirst();
        try (var _ = Balancer.start(folder, balancer(port))) {
            startClients(port);
            sites.signal("STOP", 1);
            awaitRounds();
            sites.signal("CONT", 1);
            awaitHandBack();
            sites.awaitUpdatesOf(1);
            awaitRounds();

            // A freeze may hide and repeat increments, so only the later rounds are checked.
            var unchecked = rounds();
            for (var site : List.of(2, 3, 1)) {
                sites.restart(site);
                awaitHandBack();
            }
            stopClients();
            checkRoundsAfter(unchecked);
        }
    }

    private void awaitHandBack() throws IOException {
        awaitRounds();
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() ->
                        assertThat(sites.call(1, "CLIENT", "LIST").toString())
                                .contains("name=balanced"));
        awaitRounds();
    }

    private void checkRoundsAfter(Map<String, List<Round>> unchecked) throws IOException {
        var rounds = rounds();
        var anomalies = new ArrayList<String>();
        rounds.forEach((worker, all) -> {
            for (var i = unchecked.get(worker).size(); i < all.size(); i++) {
                if (!all.get(i).follows(all.get(i - 1))) {
                    anomalies.add("%s: %s after %s".formatted(worker, all.get(i), all.get(i - 1)));
                }
            }
        });
        assertThat(anomalies).as(remarks()).isEmpty();

        var read = Stream.concat(Stream.of("MGET"), WORKERS.stream()).toArray(String[]::new);
        for (var site : ThreeSites.ALL) {
            // A worker's last increment may have had no reply.
            eventually(() ->
                    assertThat(sites.call(site, read).texts())
                            .zipSatisfy(
                                    WORKERS,
                                    (count, worker) ->
                                            assertThat(
                                                            Long.parseLong(count)
                                                                    - rounds.get(worker)
                                                                            .getLast()
                                                                            .own())
                                                    .as(worker)
                                                    .isBetween(0L, 1L)));
        }
    }

    private void copyRecipes() throws Exception {
        copy("Python", "recipe.py", "counters.py");
        copy("Node", "recipe.js", "counters.js");
        copy("Go", "recipe.go", "counters.go");
        copy("Java with Lettuce", "WithLettuce.java", "Counters.java");
        var jedis = copy("Java with Jedis", "WithJedis.java");
        var keytool =
                jedis.text()
                        .lines()
                        .filter(line -> line.startsWith("    keytool"))
                        .findFirst()
                        .orElseThrow();
        var shell = new Shell(folder);
        shell.run("PATH='%s/bin' %s".formatted(System.getProperty("java.home"), keytool));
        // With an empty cache, Go compiles its standard library first.
        shell.run(
                "CGO_ENABLED=0 GO111MODULE=off GOPATH=/usr/share/gocode GOCACHE=${XDG_CACHE_HOME:-~/.cache}/minidote/go go build counters.go recipe.go");
        Recipe.linkLibraries(folder);
    }

    private Recipe copy(String heading, String file, String... users) throws IOException {
        var recipe = Recipe.of("clients.md", heading);
        Files.writeString(
                folder.resolve(file),
                recipe.code()
                        .getFirst()
                        .replace("10.0.0.", ThreeSites.NETWORK)
                        .replace("6379", "" + sites.redisPort()));
        for (var user : users) {
            Files.copy(Recipe.PROGRAMS.resolve(user), folder.resolve(user));
        }
        return recipe;
    }

    private String balancer(int port) throws IOException {
        var section =
                Balancer.section(port, 3, _ -> sites.redisPort() + " port " + sites.httpPort());
        for (var site : ThreeSites.ALL) {
            section =
                    section.replaceFirst(
                            "(server \\w+) 127.0.0.1", "$1 " + ThreeSites.NETWORK + site);
        }
        return Balancer.defaults()
                        .replace(
                                "#default-server check-ssl ca-file secrets/",
                                "default-server check-ssl ca-file ")
                + section;
    }

    private void startClients(int balancer) throws IOException {
        start("java", Recipe.java(libraries(), "Counters.java"));
        start("python", Child.of("/usr/bin/python3", "counters.py"));
        start("node", Child.of("node", "counters.js", "" + balancer));
        start("go", Child.of("./counters"));
        awaitRounds();
    }

    /// The class path of an application, which lacks Minidote's native sockets.
    private static String libraries() {
        return Stream.of(System.getProperty("java.class.path").split(":"))
                .filter(path -> path.endsWith(".jar"))
                .filter(path ->
                        !Path.of(path)
                                .getFileName()
                                .toString()
                                .matches(".*(minidote|epoll|uring|tcnative|logback|junit).*"))
                .collect(Collectors.joining(":"));
    }

    private void start(String name, Child program) throws IOException {
        var output = folder.resolve(name + ".out");
        programs.put(output, program.in(folder).start(output));
    }

    private void stopClients() {
        programs.values().forEach(program -> program.destroyForcibly().onExit().join());
    }

    /// Waits until each worker has completed further rounds. None may have seen an error.
    private void awaitRounds() throws IOException {
        var before = rounds();
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(600))
                .failFast(() ->
                        assertThat(programs.values()).as(remarks()).allMatch(Process::isAlive))
                .untilAsserted(() -> {
                    var now = rounds();
                    assertThat(WORKERS)
                            .as(remarks())
                            .filteredOn(worker ->
                                    now.get(worker).size() < before.get(worker).size() + 10)
                            .isEmpty();
                });
        assertThat(remarks().lines()).noneMatch(line -> line.startsWith("failed "));
    }

    private Map<String, List<Round>> rounds() throws IOException {
        var rounds = new TreeMap<String, List<Round>>();
        WORKERS.forEach(worker -> rounds.put(worker, new ArrayList<>()));
        for (var line : lines()) {
            var words = line.split(" ", -1);
            if (words[0].equals("count")) {
                rounds.get(words[1])
                        .add(
                                new Round(
                                        Long.parseLong(words[2]),
                                        Long.parseLong(words[3]),
                                        Long.parseLong(words[4])));
            }
        }
        return rounds;
    }

    /// Errors, and the messages of the libraries.
    private String remarks() throws IOException {
        return String.join(
                "\n", lines().stream().filter(line -> !line.startsWith("count ")).toList());
    }

    /// The complete lines of all programs.
    private List<String> lines() throws IOException {
        var lines = new ArrayList<String>();
        for (var output : programs.keySet()) {
            var text = Files.readString(output);
            text.substring(0, text.lastIndexOf('\n') + 1).lines().forEach(lines::add);
        }
        return lines;
    }
}
