package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.memory.MemoryUse;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The commands, flags, status fields, HTTP requests and metrics of the last release still exist.
@Tag("slow")
class ReleasedInterfacesTest {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

    /// Some fields and metrics appear only in a cluster.
    private static final List<NodeInTest> nodes = new ArrayList<>();

    @TempDir private static Path folder;
    private static String httpPort;

    /// Has the metrics about other shards.
    private static ShardsInTest shards;

    @BeforeAll
    static void start() throws IOException {
        var ports = FreePorts.find(2);
        var peerPort = ports.getFirst().toString();
        httpPort = ports.getLast().toString();
        var first = Map.of("node.name", "a", "peer.port", peerPort, "http.port", httpPort);
        nodes.add(NodeInTest.serving(folder.resolve("a"), first));
        var second =
                Map.of(
                        "node.name",
                        "b",
                        "node.site",
                        "paris",
                        "join",
                        NodePlace.HOST + ":" + peerPort);
        nodes.add(NodeInTest.serving(folder.resolve("b"), second));
        shards = new ShardsInTest(folder, 2, 1, Map.of());
        shards.start(0, 0, Map.of("http.port", "" + shards.httpPort(0, 0)));
        // Some fields appear only with strong keys.
        await().atMost(SOON)
                .until(() ->
                        call("MINIDOTE.ADMIN", "strong", "add", "lock:*") instanceof Reply.Text);
    }

    @AfterAll
    static void stop() throws IOException {
        shards.close();
        nodes.forEach(NodeInTest::close);
    }

    @Test
    void redisCommandsRemain() throws IOException {
        assertRemain(Released.LAST.lines("commands.txt"), call("COMMAND", "LIST").texts());
    }

    @Test
    void flagsRemain() throws IOException {
        var helps = new TreeMap<String, String>();
        for (var line : Released.LAST.lines("flags.txt")) {
            var words = line.split(" ", 2);
            var help =
                    helps.computeIfAbsent(
                            words[0],
                            command -> Said.by((command + " --help").strip().split(" ")).out());
            assertThat(help).as(line).containsPattern(words[1] + "(?![\\w-])");
        }
    }

    @Test
    void statusFieldsRemain() throws IOException {
        call("SAVE"); // some fields appear only after a snapshot
        // Only `minidote serve` measures its process.
        nodes.getFirst()
                .server()
                .node()
                .memoryGuard()
                .reportProcess(
                        new MemoryUse(0, 0, 0, Runtime.getRuntime().maxMemory(), 0, 0),
                        false,
                        System.nanoTime());
        var fields = Released.LAST.lines("status-fields.txt");
        await().atMost(SOON)
                .untilAsserted(() ->
                        assertRemain(
                                fields, paths(call("MINIDOTE.ADMIN", "status", "--json").text())));
    }

    @Test
    void httpRequestsKeepTheirParametersAndFields() throws IOException {
        var released = paths(Files.readString(Released.LAST.sample("openapi.json")));
        assertRemain(released, paths(get("/openapi.json")));
    }

    @Test
    void metricsKeepTheirTypesAndLabels() throws IOException {
        // Some metrics appear only after an update, an error or a snapshot, or with an index.
        call("SET", "key", "text");
        call("INCR", "key");
        call("FT._CREATEIFNX", "index", "SCHEMA", "t", "TAG");
        call("SAVE");
        get("/livez");
        // A name without a type is a metric that only a node in trouble has.
        var released = Released.LAST.lines("metrics.txt");
        var typed = released.stream().filter(line -> line.contains(" ")).toList();
        await().atMost(SOON).untilAsserted(() -> assertRemain(typed, metrics()));
        assertThat(Files.readString(Path.of("../docs/monitoring.md")))
                .contains(released.stream().filter(line -> !typed.contains(line)).toList());
    }

    private static void assertRemain(Collection<String> released, Collection<String> present) {
        assertThat(released).isNotEmpty().filteredOn(one -> !present.contains(one)).isEmpty();
    }

    /// The name, type and labels of each metric.
    private static Set<String> metrics() throws IOException {
        var metrics = new TreeSet<String>();
        var metric = "";
        for (var line :
                (get("/metrics") + get("" + shards.httpPort(0, 0), "/metrics")).lines().toList()) {
            if (line.startsWith("# TYPE ")) {
                metric = line.substring("# TYPE ".length());
                metrics.add(metric); // a sample has no labels if its node had no value
            } else if (!line.startsWith("#")) {
                var labels = LABEL.matcher(line).results().map(label -> label.group(1)).sorted();
                metrics.add((metric + " " + String.join(",", labels.toList())).strip());
            }
        }
        return metrics;
    }

    /// The path of each field in a document, and the values of the fields that are names.
    private static Set<String> paths(String json) {
        var paths = new TreeSet<String>();
        JsonMapper.shared()
                .readTree(json)
                .forEachEntry((name, value) -> collect(name, value, paths));
        return paths;
    }

    private static void collect(String path, JsonNode node, Set<String> paths) {
        paths.add(path);
        if (node.isArray()) {
            paths.add(path + "[]");
            node.forEach(element -> collect(path + "[]", element, paths));
        } else if (node.isObject()) {
            node.forEachEntry((name, value) -> collect(path + "." + name, value, paths));
        } else if (path.matches(".*\\.(name|operationId|\\$ref|enum\\[])")) {
            paths.add(path + "=" + node);
        }
    }

    private static Reply call(String... words) throws IOException {
        try (var connection = nodes.getFirst().connect()) {
            return connection.call(words);
        }
    }

    private static String get(String path) throws IOException {
        return get(httpPort, path);
    }

    private static String get(String port, String path) throws IOException {
        var url = URI.create("http://%s:%s%s".formatted(NodePlace.HOST, port, path)).toURL();
        var connection = url.openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout((int) SOON.toMillis());
        try (var in = connection.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
