package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.SET;
import static io.minidote.node.Nodes.add;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.join;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.budget.HeapFull;
import io.minidote.budget.ScarceMemory;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.memory.ProcessMemory;
import io.minidote.replica.Change;
import io.minidote.replica.ClientCallback;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whichever work lacks memory, the writer serves others during the collection, and the work
/// continues after it.
@Isolated
@Tag("slow")
class ShortageTest {

    private static final Response REFUSED = new Response.Refused(HeapFull.WHY);

    private static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> OTHER =
            new Key<>(SET.bucket(), Bytes.of("other"), AddWinsSet.TYPE);

    /// Asks for memory after its change, which must not remain.
    private static final Intent LARGE =
            writing -> {
                var _ = add("large").on(writing);
                if (!ProcessMemory.fitsBeside(1 << 20)) {
                    throw new HeapFull();
                }
                return new Intent.Outcome.Done(Bytes.of("done"));
            };

    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUpdateRunsAgain(boolean helps) throws Exception {
        try (var nodes = new Nodes(folder, "a").openAll()) {
            var a = nodes.get("a");
            var response = ask(a, helps, it -> a.update(VectorClock.EMPTY, deadline(), LARGE, it));
            assertDone(a, response, helps);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInteractiveTransactionStaysOpenMeanwhile(boolean helps) throws Exception {
        try (var nodes = new Nodes(folder, "a").openAll()) {
            var a = nodes.get("a");
            var opened = new CompletableFuture<Response>();
            a.open(VectorClock.EMPTY, deadline(), opened::complete);
            var number = ((Response.Opened) join(opened)).transaction();
            assertDone(a, ask(a, helps, it -> a.commit(number, List.of(), LARGE, it)), helps);
        }
    }

    /// A short command lacks memory at the leader, and a long one at its caller.
    @ParameterizedTest
    @CsvSource({
        "a, 1, true",
        "a, 1, false",
        "b, 1, true",
        "b, 1, false",
        "a, 4194304, true",
        "a, 4194304, false"
    })
    void aStrongCallRunsAgain(String caller, int length, boolean helps) throws Exception {
        try (var nodes = new Nodes(folder, "a", "b").with(Setting.STRONG_TIMEOUT, LONG).openAll()) {
            var node = nodes.get(caller);
            nodes.get("a").evaluateWith(_ -> LARGE);
            nodes.get("b").evaluateWith(_ -> LARGE);
            told(node, "strong", "add", "set", "--database", "bucket");
            added(node, "first");
            var commands = List.of(Bytes.of("c".repeat(length)));
            var response =
                    ask(
                            node,
                            helps,
                            it -> node.strong(VectorClock.EMPTY, deadline(), commands, it));
            assertDone(
                    node,
                    (Response)
                            ((Response.UpdatedEach) response)
                                    .results().stream()
                                            .map(it ->
                                                    it instanceof Response
                                                            ? it
                                                            : new Response.Updated(
                                                                    VectorClock.EMPTY, it))
                                            .findFirst()
                                            .orElseThrow(),
                    helps);
        }
    }

    @Test
    void aLargeFrameIsSentAgain() throws Exception {
        var many = IntStream.range(0, 200_000).mapToObj(i -> Bytes.of("e" + i)).toList();
        try (var nodes = new Nodes(folder, "a", "b").openAll();
                var memory = new ScarceMemory(ProcessMemory.BUDGET, true)) {
            var b = nodes.get("b");
            var _ =
                    Nodes.update(
                            nodes.get("a"),
                            VectorClock.EMPTY,
                            new Change<>(SET, new AddWinsSet.Operation.Add(many)));
            serveOther(b, memory);
            await().atMost(LONG).until(() -> b.view().read(SET).value().size() == many.size());
        }
    }

    /// A refusal would lead to a merge in place, which begins another incarnation.
    @Test
    void aMergeContinuesBesideTheClients() throws Exception {
        try (var nodes = pruning().openAll()) {
            var b = nodes.get("b");
            told(b, "cut", "a");
            var oldest = nodes.data("a").resolve("log/segment-0000000001.log");
            for (var i = 0; i < 5000 && Files.exists(oldest); i++) {
                added(nodes.get("a"), i % 3 + "x".repeat(200_000));
            }
            nodes.close("a"); // its memory still has the updates
            var a = nodes.open("a");
            Nodes.awaitServing(a);
            var log = b.loop().log();
            try (var memory = new ScarceMemory(ProcessMemory.BUDGET, true)) {
                // Only a key with news of both sides needs memory, so b writes while it decodes.
                memory.atOtherThreads = () -> added(b, "own" + System.nanoTime());
                b.administration().run(List.of("heal", "all"), _ -> {});
                memory.awaitCollection();
                await().during(Duration.ofMillis(500)).until(() -> longElements(b) == 0);
                serveOther(b, memory);
                await().atMost(LONG).until(() -> longElements(b) == 3);
                await().atMost(LONG).until(() -> Nodes.elements(a).equals(Nodes.elements(b)));
            }
            assertThat(b.loop().log()).isSameAs(log);
            assertThat(b.view().read(OTHER).value()).hasSize(1);
        }
    }

    private static long longElements(Node node) {
        return Nodes.elements(node).stream().filter(it -> it.length() > 100).count();
    }

    private Nodes pruning() {
        return new Nodes(folder, "a", "b")
                .with(Setting.SNAPSHOT_LOG_BYTES, 1L << 20)
                .with(Setting.LOG_RETENTION_BYTES, 1L << 20);
    }

    private static Instant deadline() {
        return Instant.now().plus(LONG);
    }

    private static Response ask(Node node, boolean helps, Consumer<Consumer<Response>> request)
            throws IllegalAccessException {
        try (var memory = new ScarceMemory(ProcessMemory.BUDGET, helps)) {
            var answer = new CompletableFuture<Response>();
            request.accept(answer::complete);
            node.flush();
            serveOther(node, memory);
            return join(answer);
        }
    }

    private static void serveOther(Node node, ScarceMemory memory) {
        memory.awaitCollection();
        var change = new Change<>(OTHER, new AddWinsSet.Operation.Add(List.of(Bytes.of("other"))));
        var answer = new CompletableFuture<Response>();
        node.update(
                VectorClock.EMPTY,
                deadline(),
                Change.all(List.of(change)),
                new ClientCallback(OTHER, answer::complete));
        node.flush();
        assertThat(join(answer)).isInstanceOf(Response.Updated.class);
        memory.endCollection();
    }

    private static void assertDone(Node node, Response response, boolean isDone) {
        if (isDone) {
            assertThat(response).isInstanceOf(Response.Updated.class);
        } else {
            assertThat(response).isEqualTo(REFUSED);
        }
        assertThat(Nodes.elements(node).contains("large")).isEqualTo(isDone);
    }
}
