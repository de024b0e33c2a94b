package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.elements;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.membership.Upgrade;
import io.minidote.node.report.Unready;
import io.minidote.storage.DataDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// c writes while it is cut off, is forgotten, and returns while b is away.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ReturnReadinessTest {

    @TempDir private Path folder;

    private static void forgetWhileAnotherIsAway(Nodes nodes) {
        var a = nodes.get("a");
        await().atMost(LONG).until(() -> a.view().level() == Upgrade.LEVEL);
        nodes.close("b");
        told(nodes.get("c"), "cut", "a");
        added(nodes.get("c"), "sale");
        await().atMost(LONG)
                .until(() ->
                        Nodes.ask(a, "forget", "c", "--force")
                                instanceof Administration.Answer.Told);
    }

    private static void awaitReturning(Node node, String words) {
        awaitUnready(node, Unready.Kind.RETURNING, words);
    }

    private static void awaitUnready(Node node, Unready.Kind kind, String words) {
        await().atMost(LONG)
                .until(() ->
                        node.readiness().reasons().stream()
                                .anyMatch(it -> it.kind() == kind && it.text().contains(words)));
    }

    private static void assertReadyOnlyWith(Node node, String... writes) {
        await().atMost(LONG)
                .pollInterval(Duration.ofMillis(1))
                .until(() ->
                        !node.storage().setAside().isEmpty()
                                && node.readiness().reasons().isEmpty());
        assertThat(elements(node)).containsAll(List.of(writes));
    }

    @Test
    void theNodeKeepsItsWritesAndIsNotReadyUntilTheyAreRepeated() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            forgetWhileAnotherIsAway(nodes);
            told(nodes.get("c"), "heal", "all", "--timeout", "0s");
            awaitReturning(nodes.get("c"), "was forgotten");
            added(nodes.get("c"), "meanwhile");

            nodes.close("c");
            var c = nodes.open("c");
            awaitReturning(c, "was forgotten");
            assertThat(elements(c)).containsExactly("meanwhile", "sale");
            assertThat(told(c, "status", "--json"))
                    .contains("\"not_ready_reasons\":[\"returning\"]");
            told(c, "cut", "b");

            nodes.open("b");
            assertReadyOnlyWith(c, "meanwhile", "sale");
        }
    }

    @Test
    void aSuccessorLoadsWhileItWaitsForTheRemovalOrForAReadableArchive() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            forgetWhileAnotherIsAway(nodes);
            nodes.close("c");
            Path segment;
            try (var data = DataDirectory.open(nodes.data("c"), "c", 1)) {
                data.setAside(7); // as a copy does at once
                var log = data.logAside(data.earlier().getLast()).orElseThrow();
                var names = log.list().stream().filter(name -> name.endsWith(".log"));
                segment = Path.of(log.path(names.findFirst().orElseThrow()));
            }
            flipFirstByte(segment);
            var c = nodes.open("c");
            awaitUnready(c, Unready.Kind.LOADING, "start or forget the absent members");

            nodes.open("b");
            awaitUnready(c, Unready.Kind.LOADING, segment.getFileName().toString());
            flipFirstByte(segment);
            assertReadyOnlyWith(c, "sale");
        }
    }

    private static void flipFirstByte(Path path) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            var first = file.read();
            file.seek(0);
            file.write(~first);
        }
    }

    @Test
    void aNodeThatHasLeftIsReadyBeforeItsRemovalIsComplete() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            var before = nodes.get("c").storage().replica();
            nodes.close("b");
            added(nodes.get("c"), "sale");
            told(nodes.get("c"), "leave");
            nodes.close("c");

            var c = nodes.open("c");
            assertReadyOnlyWith(c, "sale");
            assertThat(c.view().membership().leaving()).containsKey(before);
        }
    }
}
