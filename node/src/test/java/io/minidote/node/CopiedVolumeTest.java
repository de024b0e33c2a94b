package io.minidote.node;

import static io.minidote.node.Nodes.SET;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.awaitServing;
import static io.minidote.node.Nodes.elements;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Change;
import io.minidote.replica.Response;
import io.minidote.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A copy of a volume has the same bytes and inodes as the original.
@Timeout(60)
@Tag("slow")
class CopiedVolumeTest {

    @TempDir private Path folder;

    /// Puts the log and the snapshots of one data directory into another, which stays where it is.
    private static void copy(Path from, Path to) throws IOException {
        for (var part : List.of("log", "snapshots")) {
            Files.createDirectories(to.resolve(part));
            for (var old : Files.list(to.resolve(part)).toList()) {
                Files.delete(old);
            }
            for (var file : Files.list(from.resolve(part)).toList()) {
                Files.copy(
                        file,
                        to.resolve(part).resolve(file.getFileName()),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static List<String> add(Node node, String what, int count) {
        var elements = new ArrayList<String>();
        for (var i = 0; i < count; i++) {
            elements.add(what + i);
            added(node, what + i);
        }
        return elements;
    }

    /// The identity check is made to claim that the members have none of the replica's events.
    @Test
    void aNodeThatWronglyTakesItselfForACopyRepeatsOnlyItsUnsentUpdates() throws IOException {
        var sales = new Key<>(SET.bucket(), Bytes.of("sales"), ResettableCounter.TYPE);
        LongFunction<Change<?, ?, ?>> sale =
                n -> new Change<>(sales, new ResettableCounter.Operation.Increment(n));
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            var b = nodes.get("b");
            var before = b.storage().replica();
            Nodes.update(b, VectorClock.EMPTY, sale.apply(1000));
            await().atMost(Nodes.LONG).until(() -> nodes.get("a").view().read(sales).exists());
            Nodes.told(b, "cut", "a");
            Nodes.update(b, VectorClock.EMPTY, sale.apply(18));
            nodes.close("b");
            try (var data = DataDirectory.open(nodes.data("b"), "b", 1)) {
                data.setAside(7);
                Files.writeString(Path.of(data.notesOn(before).path("parted")), "0");
            }

            var again = nodes.open("b");

            await().atMost(Nodes.LONG)
                    .until(() -> again.started().reissuer.progress().getFirst().finished());
            assertThat(again.view().read(sales).value()).isEqualTo(1018L);
        }
    }

    /// The copy runs while no member is reachable, and does more than the original did.
    @Test
    void whatTheOriginalAndItsCopyDidIsThereWhenTheCopyMeetsTheOthers() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            var all = new ArrayList<String>();
            nodes.close("a");
            awaitServing(nodes.open("a")); // the first run that the others are told of
            all.addAll(add(nodes.get("a"), "common", 3));
            nodes.close("a");
            copy(nodes.data("a"), folder.resolve("copy"));
            awaitServing(nodes.open("a"));
            all.addAll(add(nodes.get("a"), "original", 4));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> elements(nodes.get("b")).containsAll(all));
            nodes.close("a");
            nodes.close("b");

            copy(folder.resolve("copy"), nodes.data("a"));
            awaitServing(nodes.open("a"));
            assertThat(elements(nodes.get("a"))).hasSize(3);
            all.addAll(add(nodes.get("a"), "copy", 9));
            nodes.open("b");

            for (var name : List.of("a", "b")) {
                await().atMost(Nodes.LONG)
                        .untilAsserted(() ->
                                assertThat(elements(nodes.get(name)))
                                        .containsExactlyInAnyOrderElementsOf(all));
            }
            assertThat(Nodes.update(nodes.get("a"), nodes.get("b").view().clock(), Nodes.add("x")))
                    .isInstanceOf(Response.Updated.class);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> nodes.get("b").view().read(SET).value().size() == all.size() + 1);
        }
    }

    /// The archive then has the name of the second replica, and the updates of the first.
    @Test
    void aCopyThatBecomesANewReplicaTooLateRepeatsAllItsWrites() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            await().atMost(Nodes.LONG).until(() -> nodes.get("a").view().level() == Upgrade.LEVEL);
            var all = new ArrayList<>(add(nodes.get("a"), "common", 3));
            nodes.close("a");
            copy(nodes.data("a"), folder.resolve("copy"));
            awaitServing(nodes.open("a"));
            all.addAll(add(nodes.get("a"), "original", 4));
            for (var name : List.of("b", "c")) {
                await().atMost(Nodes.LONG).until(() -> elements(nodes.get(name)).containsAll(all));
            }
            List.of("a", "b", "c").forEach(nodes::close);

            copy(folder.resolve("copy"), nodes.data("a"));
            awaitServing(nodes.open("a"));
            all.addAll(add(nodes.get("a"), "copy", 9));
            nodes.close("a");
            try (var data = DataDirectory.open(nodes.data("a"), "a", 1)) {
                data.renew(7);
            }
            nodes.open("b");
            nodes.open("c");
            var a = nodes.open("a");
            await().atMost(Nodes.LONG)
                    .until(() ->
                            !a.storage().setAside().isEmpty() && a.readiness().reasons().isEmpty());
            assertThat(elements(a)).containsExactlyInAnyOrderElementsOf(all);
        }
    }

    /// The removal of the copied replica waits for c, as it would for an edge that is offline.
    @ParameterizedTest
    @ValueSource(ints = {0, 9})
    void theSuccessorOfACopyServesWithItsWritesWhileAMemberIsAway(int writes) throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            await().atMost(Nodes.LONG).until(() -> nodes.get("a").view().level() == Upgrade.LEVEL);
            var copied = nodes.get("a").storage().replica();
            var all = new ArrayList<>(add(nodes.get("a"), "common", 3));
            nodes.close("a");
            copy(nodes.data("a"), folder.resolve("copy"));
            awaitServing(nodes.open("a"));
            all.addAll(add(nodes.get("a"), "original", 4));
            await().atMost(Nodes.LONG).until(() -> elements(nodes.get("b")).containsAll(all));
            nodes.close("b");
            add(nodes.get("a"), "only at c", 1);
            await().atMost(Nodes.LONG).until(() -> elements(nodes.get("c")).contains("only at c0"));
            nodes.close("a");
            nodes.close("c");

            copy(folder.resolve("copy"), nodes.data("a"));
            var a = nodes.open("a");
            awaitServing(a);
            all.addAll(add(a, "copy", writes));
            nodes.open("b");

            await().atMost(Nodes.LONG)
                    .until(() ->
                            !a.storage().setAside().isEmpty() && a.readiness().reasons().isEmpty());
            assertThat(elements(a)).containsExactlyInAnyOrderElementsOf(all);
            assertThat(a.view().membership().retired()).doesNotContainKey(copied);

            all.add("only at c0");
            nodes.open("c");
            for (var name : List.of("a", "b", "c")) {
                await().atMost(Nodes.LONG)
                        .until(() ->
                                nodes.get(name).view().membership().retired().containsKey(copied));
                assertThat(elements(nodes.get(name))).containsExactlyInAnyOrderElementsOf(all);
            }
        }
    }
}
