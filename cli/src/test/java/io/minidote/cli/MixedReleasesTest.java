package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.Folders;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import io.minidote.torture.verdict.Agreement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/// A cluster of the last release is upgraded node by node, while clients write at each node. The
/// first and the last node begin as processes of that release. The second joins the mixed cluster.
/// Before the last upgrade, the first node is rolled back once.
@Timeout(600)
@Tag("slow")
class MixedReleasesTest {

    private static final Duration SOON = Duration.ofSeconds(120);
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final int NODES = 3;
    private static final int LAST = NODES - 1;
    private static final List<String> SITES = List.of("x", "x", "y");
    private static final List<Integer> FOUNDERS = List.of(0, LAST);

    /// The minimum of acknowledged writes before a node stops, and again after its start.
    private static final int WRITES = 200;

    /// A database that the samples don't use.
    private static final String DATABASE = "9";

    @TempDir private Path folder;

    private final Map<Integer, NodeProcess> earlier = new TreeMap<>();
    private final Map<Integer, NodeInTest> upgraded = new TreeMap<>();
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private final Set<Integer> members = new TreeSet<>(FOUNDERS);

    /// Those of the nodes that begin as processes of the release.
    private final List<String> arguments = new ArrayList<>();

    private List<NodePlace> places = List.of();

    private int drawn;
    private volatile boolean writing;
    private volatile int enough;

    @AfterEach
    void stop() throws InterruptedException {
        writing = false;
        for (var node : earlier.values()) {
            node.kill();
        }
        upgraded.values().forEach(node -> clients.execute(node::close));
        clients.close();
    }

    @Test
    void theLastReleaseIsUpgradedAndRolledBackUnderLoad() throws Exception {
        start("--http-port=off", "--script-timeout=60s");
        awaitNewFormats();
        for (var database : List.of("0", DATABASE)) {
            call(0, "MINIDOTE.ADMIN", "strong", "add", "lock:*", "--database", database).text();
        }
        eachNodeDrawsTheNextNumber();
        for (var i = 0; i < LAST; i++) {
            upgrade(i);
            eachNodeDrawsTheNextNumber();
        }
        earlierNodeReadsEveryTypeFromAnUpgradedOne();
        rollBack();
        eachNodeDrawsTheNextNumber();
        upgrade(0);
        try (var connection = connect(LAST)) {
            Transcript.of(Released.LAST, "updates").check(connection);
        }
        statesAreEqual();
        earlierNodeJoinsWithAnEmptyDisk();
        assertThat(upgradeStatus(0)).contains("\"complete\":false");
        awaitOneEntryOfTheLastNode();
        upgrade(LAST);
        awaitNewFormats();
        awaitOneGroup();
        awaitOneEntryOfTheLastNode();
        everyNodeSeesWhatEachWrites();
        eachNodeDrawsTheNextNumber();
        noWriteIsLost();
    }

    /// The first node returns to the release. That reads today's snapshot, the log behind it and
    /// the other files, and continues as the same replica.
    private void rollBack() throws Exception {
        var replica = replica(0);
        call(0, "SAVE").text();
        everyNodeSeesWhatEachWrites();
        upgraded.remove(0).close();
        earlier.put(
                0, NodeProcess.start(places.getFirst(), build(), NODES, withSite(0, arguments)));
        earlier.get(0).awaitServing(SOON);
        assertThat(replica(0)).isEqualTo(replica);
        assertThat(places.getFirst().log()).content().doesNotContain("passed over");
        try (var connection = connect(0)) {
            Transcript.of(Released.LAST, "reads").check(connection);
        }
        everyNodeSeesWhatEachWrites();
        noWriteIsLost();
    }

    /// Waits until one node gets the last node's updates directly, and the other through it.
    private void awaitOneEntryOfTheLastNode() throws IOException {
        var origin = replica(LAST);
        await().atMost(SOON)
                .untilAsserted(() -> {
                    var sources = new ArrayList<String>();
                    for (var i = 0; i < LAST; i++) {
                        var status = call(i, "MINIDOTE.ADMIN", "status", "--json").text();
                        sources.add(
                                JsonMapper.shared()
                                        .readTree(status)
                                        .path("sources")
                                        .path(origin)
                                        .asString(""));
                    }
                    assertThat(sources).doesNotContain("").filteredOn(origin::equals).hasSize(1);
                });
    }

    private List<String> withSite(int index, List<String> flags) {
        var all = new ArrayList<>(flags);
        all.add("--node-site=" + SITES.get(index));
        return all;
    }

    private String replica(int index) throws IOException {
        var status = call(index, "MINIDOTE.ADMIN", "status", "--json").text();
        return JsonMapper.shared().readTree(status).required("replica").asString();
    }

    private void earlierNodeJoinsWithAnEmptyDisk() throws Exception {
        earlier.get(LAST).kill();
        Folders.delete(places.get(LAST).data());
        var joining =
                List.of(
                        "--http-port=off",
                        "--join=" + NodePlace.HOST + ":" + places.getFirst().peerPort());
        earlier.put(
                LAST, NodeProcess.start(places.get(LAST), build(), NODES, withSite(LAST, joining)));
        earlier.get(LAST).awaitServing(SOON);
        everyNodeSeesWhatEachWrites();
        statesAreEqual();
    }

    /// A request id makes it safe to ask again while the voters change.
    private void eachNodeDrawsTheNextNumber() {
        for (var at : members) {
            var id = "draw-" + ++drawn;
            var reply =
                    await().pollInterval(PAUSE)
                            .atMost(SOON)
                            .ignoreExceptionsInstanceOf(IOException.class)
                            .until(
                                    () -> call(at, "MINIDOTE.ONCE", id, "INCR", "lock:number"),
                                    Reply.Number.class::isInstance);
            assertThat(reply.number()).isEqualTo(drawn);
        }
    }

    private static Surroundings build() throws IOException {
        // These nodes live for seconds, so their start is most of their work.
        var options =
                "JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions"
                        + " -XX:-BytecodeVerificationRemote -Dio.netty.jfr.enabled=false";
        return new Surroundings(
                List.of("env", options), Optional.of(Released.requireJar().toString()));
    }

    private void start(String... flags) throws Exception {
        var build = build();
        var ports = FreePorts.find(2 * NODES);
        places =
                LocalCluster.places(
                        folder, ports.subList(0, NODES), ports.subList(NODES, 2 * NODES));
        arguments.addAll(List.of(flags));
        arguments.add("--nodes=" + peers());
        for (var index : FOUNDERS) {
            earlier.put(
                    index,
                    NodeProcess.start(places.get(index), build, NODES, withSite(index, arguments)));
        }
        for (var node : earlier.values()) {
            node.awaitServing(SOON);
        }
    }

    private String peers() {
        return String.join(",", FOUNDERS.stream().map(places::get).map(NodePlace::peer).toList());
    }

    /// Starts today's build at a place, after it has stopped the earlier one there.
    private void upgrade(int index) throws Exception {
        writing = true;
        var writers = new ArrayList<Future<?>>();
        IntStream.range(0, NODES)
                .forEach(at -> writers.add(clients.submit(() -> write(at, index))));
        awaitWrites();
        var finding = Map.entry("join", NodePlace.HOST + ":" + places.get(LAST).peerPort());
        if (FOUNDERS.contains(index)) {
            earlier.get(index).stop(SOON);
            finding = Map.entry("nodes", peers());
        }
        var place = places.get(index);
        var settings =
                Map.of(
                        "node.name",
                        place.name(),
                        "node.site",
                        SITES.get(index),
                        finding.getKey(),
                        finding.getValue(),
                        "peer.port",
                        Integer.toString(place.peerPort()),
                        "redis.port",
                        Integer.toString(place.redisPort()),
                        "peer.password",
                        "which the release can't prove",
                        "script.timeout",
                        "60s",
                        "log.segment.bytes",
                        "64MiB"); // the default: the samples have large values
        var near = new HashMap<>(settings);
        near.putAll(NodeInTest.NEAR);
        upgraded.put(index, NodeInTest.serving(place.data(), near));
        members.add(index);
        awaitWrites();
        everyNodeSeesWhatEachWrites();
        writing = false;
        for (var writer : writers) {
            writer.get();
        }
    }

    /// Adds elements in small pipelines, and connects again when the node has ended. The pauses
    /// leave processor time to the node that starts.
    private Void write(int index, int round) throws InterruptedException {
        for (var n = 0; writing; pause()) {
            try (var connection = connect(index)) {
                var selected = connection.call("SELECT", DATABASE) instanceof Reply.Text;
                for (; selected && writing; pause()) {
                    add(connection, "%d:%d:%d:".formatted(index, round, n++));
                }
            } catch (IOException _) {
                // The node is being upgraded.
            }
        }
        return null;
    }

    private void pause() throws InterruptedException {
        Thread.sleep(acknowledged.size() < enough ? PAUSE : PAUSE.multipliedBy(5));
    }

    private void add(RespConnection connection, String prefix) throws IOException {
        var elements =
                IntStream.range(0, acknowledged.size() < enough ? 10 : 1)
                        .mapToObj(i -> prefix + i)
                        .toList();
        for (var element : elements) {
            connection.send("SADD", "all", element);
        }
        connection.flush();
        for (var element : elements) {
            if (connection.receive() instanceof Reply.Number) {
                acknowledged.add(element);
            }
        }
    }

    private void awaitWrites() {
        enough = acknowledged.size() + WRITES;
        await().pollInterval(PAUSE).atMost(SOON).until(() -> acknowledged.size() >= enough);
    }

    /// The nodes are near, and act as one Redis from the new format level on.
    private void awaitOneGroup() {
        await().pollInterval(PAUSE)
                .atMost(SOON)
                .untilAsserted(() -> {
                    var primaries = new HashSet<String>();
                    for (var at : members) {
                        var status = call(at, "MINIDOTE.ADMIN", "status", "--json").text();
                        var near = JsonMapper.shared().readTree(status).required("near");
                        assertThat(near.required("members").size()).isEqualTo(NODES);
                        primaries.add(near.path("primary").asString(""));
                    }
                    assertThat(primaries).hasSize(1).doesNotContain("");
                });
    }

    private void awaitNewFormats() {
        members.forEach(at ->
                await().pollInterval(PAUSE)
                        .atMost(SOON)
                        .until(() -> upgradeStatus(at).contains("\"complete\":true")));
    }

    private void earlierNodeReadsEveryTypeFromAnUpgradedOne() throws IOException {
        var writes = Released.LAST.lines("writes.redis");
        // In one pipeline with strong writes, its long scripts would count against
        // strong.timeout.
        var byStrength =
                writes.stream()
                        .collect(Collectors.partitioningBy(line -> line.startsWith("SET lock:")));
        send(0, byStrength.get(true));
        send(0, byStrength.get(false));
        try (var connection = connect(LAST)) {
            Transcript.of(Released.LAST, "reads").check(connection);
        }
    }

    private void send(int index, List<String> writes) throws IOException {
        try (var connection = connect(index)) {
            assertThat(Transcript.send(writes, connection))
                    .filteredOn(Reply.Failure.class::isInstance)
                    // The updates try an id below the last one of a stream.
                    .allMatch(reply -> reply.failsWith("ERR The ID specified in XADD"));
        }
        everyNodeSeesWhatEachWrites();
    }

    private void noWriteIsLost() throws IOException, InterruptedException {
        statesAreEqual();
        for (var i = 0; i < NODES; i++) {
            var lost = new HashSet<>(acknowledged);
            call(i, "SMEMBERS", "all").texts().forEach(lost::remove);
            assertThat(lost).as(places.get(i).name()).isEmpty();
        }
    }

    private void statesAreEqual() throws InterruptedException {
        var witnesses = IntStream.range(0, NODES).mapToObj(this::witness).toList();
        assertThat(new Agreement(witnesses, List.of()).await(SOON).states().text()).startsWith("✓");
    }

    private Agreement.Witness witness(int index) {
        return new Agreement.Witness(
                places.get(index).name(),
                stable -> {
                    var reply = call(index, "MINIDOTE.ADMIN", "digest", stable);
                    if (reply instanceof Reply.Failure(var error)) {
                        throw new IOException(error);
                    }
                    return reply.text();
                });
    }

    private void everyNodeSeesWhatEachWrites() throws IOException {
        for (var from : members) {
            try (var there = connect(from)) {
                there.call("SELECT", DATABASE);
                var n = there.call("INCR", "round").number();
                var clock = there.call("MINIDOTE.CLOCK").text();
                for (var to : members) {
                    seesRound(to, clock, n);
                }
            }
        }
    }

    /// Uses one session: a group may form meanwhile, and another node then runs the read.
    private void seesRound(int index, String clock, long round) throws IOException {
        try (var connection = connect(index)) {
            connection.call("SELECT", DATABASE);
            assertThat(connection.call("MINIDOTE.AFTER", clock, "30000").text()).isEqualTo("OK");
            assertThat(connection.call("GET", "round").text()).isEqualTo(Long.toString(round));
        }
    }

    private String upgradeStatus(int index) throws IOException {
        var status = call(index, "MINIDOTE.ADMIN", "status", "--json").text();
        var start = status.indexOf("\"upgrade\":{");
        return status.substring(start, status.indexOf('}', start) + 1);
    }

    private Reply call(int index, String... words) throws IOException {
        try (var connection = connect(index)) {
            connection.call("SELECT", DATABASE);
            return connection.call(words);
        }
    }

    private RespConnection connect(int index) throws IOException {
        return RespConnection.open(NodePlace.HOST, places.get(index).redisPort(), SOON);
    }
}
