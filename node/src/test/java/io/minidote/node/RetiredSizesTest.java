package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.ask;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.link.PeerAddress;
import io.minidote.programs.Ports;
import io.minidote.replica.Change;
import io.minidote.replica.Response;
import io.minidote.state.Location;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sixty members have incremented counters and the fields of a hash, and are retired.
@Tag("slow")
class RetiredSizesTest {

    private static final int RETIRED = 60;
    private static final List<String> VISITORS =
            IntStream.range(0, 10).mapToObj(i -> "visitor" + i).toList();

    private static final Location COUNTER = new Location(Bytes.of("0"), Bytes.of("counter"));
    private static final Location HASH = new Location(Bytes.of("0"), Bytes.of("hash"));
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir private Path folder;

    @Test
    void theyAddLittleToKeysTheStatusAndAnIdleLink() throws IOException {
        var names = Stream.concat(Stream.of("a", "b"), VISITORS.stream()).toArray(String[]::new);
        try (var nodes =
                new Nodes(folder, names).with(Setting.LOG_SEGMENT_BYTES, 1L << 20).openAll()) {
            retireSixty(nodes);
        }
        var ports = Ports.free(2);
        var addresses =
                List.of(
                        new PeerAddress("a", "127.0.0.1", ports.getFirst()),
                        new PeerAddress("b", "127.0.0.1", ports.getLast()));
        try (var a = overTcp("a", addresses);
                var b = overTcp("b", addresses)) {
            Nodes.awaitServing(a);
            Nodes.awaitServing(b);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> {
                        var view = a.view();
                        assertThat(view.read(COUNTER.string()).weight()).isLessThanOrEqualTo(320);
                        assertThat(view.read(HASH.map()).weight()).isLessThanOrEqualTo(20_000);
                    });
            assertThat(a.view().read(COUNTER.string()).value()).isEqualTo(Bytes.of(RETIRED));
            assertThat(a.view().membership().retired()).hasSize(RETIRED);
            assertThat(told(a, "status", "--json")).hasSizeLessThanOrEqualTo(6_000);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(bytesPerSecond(a)).isBetween(1L, 120L));
            assertThat(a.started().malformed()).isZero();
        }
    }

    private static void retireSixty(Nodes nodes) throws IOException {
        var a = nodes.get("a");
        for (var retired = VISITORS.size(); retired <= RETIRED; retired += VISITORS.size()) {
            for (var name : VISITORS) {
                Nodes.awaitServing(nodes.get(name));
                var answer = Nodes.update(nodes.get(name), VectorClock.EMPTY, increments());
                var clock = ((Response.Updated) answer).clock();
                await().atMost(LONG)
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> a.view().clock().covers(clock));
            }
            VISITORS.forEach(nodes::close);
            for (var name : VISITORS) {
                if (retired < RETIRED) {
                    ClusterTest.wipe(nodes.data(name));
                    nodes.open(name);
                } else {
                    await().atMost(LONG)
                            .until(() ->
                                    ask(a, "forget", name, "--force")
                                            instanceof Administration.Answer.Told);
                }
            }
            var expected = retired;
            await().atMost(PATIENCE)
                    .until(() -> a.view().membership().retired().size() == expected);
        }
    }

    private static Change<?, ?, ?>[] increments() {
        var one = new StringValue.Operation.Increment(1);
        var changes = new ArrayList<Change<?, ?, ?>>();
        changes.add(new Change<>(COUNTER.string(), one));
        for (var i = 0; i < 100; i++) {
            var field = new Field<>(Bytes.of("field" + i), StringValue.TYPE);
            changes.add(
                    new Change<>(
                            HASH.map(), new RecursiveResetMap.Operation.Update(field.change(one))));
        }
        return changes.toArray(Change<?, ?, ?>[]::new);
    }

    private Node overTcp(String name, List<PeerAddress> addresses) throws IOException {
        return Node.open(
                Configuration.defaults()
                        .with(Setting.NODES, addresses)
                        .with(Setting.NODE_NAME, name)
                        .with(Setting.LOG_SEGMENT_BYTES, 16L << 20)
                        .with(Setting.DATA_DIR, folder.resolve(name)));
    }

    /// The TCP payload of both directions, in the next five seconds.
    private static long bytesPerSecond(Node a) throws InterruptedException {
        var start = System.nanoTime();
        var before = wireBytes(a);
        Thread.sleep(5_000);
        return (wireBytes(a) - before) * 1_000_000_000 / (System.nanoTime() - start);
    }

    private static long wireBytes(Node a) {
        var line = a.started().link.orElseThrow().status().peers().get("b").line();
        return line.wireBytes() + line.receivedWireBytes();
    }
}
