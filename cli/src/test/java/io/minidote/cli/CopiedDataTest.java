package io.minidote.cli;

import static io.minidote.cli.Operator.replica;
import static io.minidote.cli.Operator.says;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.ExitCode;
import io.minidote.local.Folders;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.programs.OnlyLong;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Data directories that are copied, put back and started elsewhere while clients write.
@Tag("slow")
class CopiedDataTest extends LivingCluster {

    @Test
    void dataSetBackGoesOnAsANewReplicaAndNoUpdateIsLostOrConfused() throws Exception {
        var data = cluster.node(2).place().data();
        var copy = folder.resolve("copy of n3");
        cluster.node(2).stop(SOON);
        copy(data, copy);
        cluster.restart(2).awaitServing(SOON);
        var before = replica(cluster.node(2));
        try (var load = Load.on("set back", List.of(cluster.node(2)))) {
            load.awaitMore(100);
            assertThat(load.stop()).containsOnly(0);
            load.demandWholeAt(cluster.node(0));
            cluster.node(2).stop(SOON);
            for (var part : List.of("log", "snapshots")) {
                Folders.delete(data.resolve(part));
                copy(copy.resolve(part), data.resolve(part));
            }
            cluster.restart(2).awaitServing(SOON);
            cluster.nodes().forEach(load::demandWholeAt);
        }
        try (var load = Load.on("after it was set back", List.of(cluster.node(2)))) {
            load.awaitMore(200); // more than there were before: dots given out twice would show
            assertThat(load.stop()).containsOnly(0);
            cluster.nodes().forEach(load::demandWholeAt);
        }
        assertThat(replica(cluster.node(2))).startsWith("n3#").isNotEqualTo(before);
    }

    /// n3's folder is copied, n3 goes on, and then the copy is started elsewhere. While n3 is alive
    /// the copy is kept out. It goes on as a new replica, and so does n3 once it comes back.
    @Test
    @OnlyLong
    void aCopiedFolderGoesOnElsewhereAsANewReplicaAndNoUpdateIsLostOrConfused() throws Exception {
        var copy = folder.resolve("n3 elsewhere");
        cluster.node(2).stop(SOON);
        copy(cluster.node(2).place().data(), copy);
        cluster.restart(2).awaitServing(SOON);
        var before = replica(cluster.node(2));
        try (var load = Load.on("after the copy", List.of(cluster.node(2)))) {
            load.awaitMore(100);
            assertThat(load.stop()).containsOnly(0);
            load.demandWholeAt(cluster.node(0));
            load.demandWholeAt(cluster.node(1));
            var ports = FreePorts.find(2);
            var place =
                    new NodePlace(
                            "n3",
                            ports.get(0),
                            ports.get(1),
                            copy,
                            folder.resolve("n3 elsewhere.log"));
            var elsewhere = cluster.join(place, 0);
            try {
                await().atMost(SOON)
                        .untilAsserted(() ->
                                assertThat(elsewhere.probe("GET", "anything").toString())
                                        .contains("LOADING", "the name n3 is in use by n3@"));
                cluster.node(2).stop(SOON);
                elsewhere.awaitServing(SOON);
                assertThat(replica(elsewhere)).startsWith("n3#").isNotEqualTo(before);
                load.demandWholeAt(elsewhere);
                load(
                        elsewhere,
                        "at the copy",
                        200); // more than there were: dots given out twice would show
                awaitForgotten(cluster.node(0), before);
                assertThat(says(elsewhere, "leave").exitCode()).isEqualTo(0);
                assertThat(elsewhere.ended()).succeedsWithin(SOON).isEqualTo(0);
            } finally {
                elsewhere.kill();
                cluster.remove(3);
                cluster.node(2).stop(SOON);
                cluster.restart(2).awaitServing(SOON);
            }
            await().atMost(SOON)
                    .untilAsserted(() ->
                            assertThat(replica(cluster.node(2)))
                                    .startsWith("n3#")
                                    .isNotEqualTo(before));
            cluster.node(2).awaitServing(SOON);
            cluster.nodes().forEach(load::demandWholeAt);
        }
    }

    /// Lets one client write at a node until so many updates are acknowledged; all of them come to
    /// be at the first and the second.
    private static void load(NodeProcess node, String name, int updates) throws Exception {
        try (var load = Load.on(name, List.of(node))) {
            load.awaitMore(updates);
            assertThat(load.stop()).containsOnly(0);
            load.demandWholeAt(cluster.node(0));
            load.demandWholeAt(cluster.node(1));
        }
    }

    @Test
    @OnlyLong
    void aFolderRestoredFromAnOlderCopyGoesOnAsANewReplica() throws Exception {
        var data = cluster.node(2).place().data();
        var copy = folder.resolve("older copy of n3");
        cluster.node(2).stop(SOON);
        copy(data, copy);
        cluster.restart(2).awaitServing(SOON);
        var before = replica(cluster.node(2));
        try (var load = Load.on("after the backup", List.of(cluster.node(2)))) {
            load.awaitMore(100);
            assertThat(load.stop()).containsOnly(0);
            load.demandWholeAt(cluster.node(0));
            cluster.node(2).stop(SOON);
            Folders.delete(data);
            copy(copy, data);
            cluster.restart(2).awaitServing(SOON);
            // At once, or when the members have answered: the disk may give the copy the same
            // inode.
            await().atMost(SOON)
                    .untilAsserted(() ->
                            assertThat(replica(cluster.node(2)))
                                    .startsWith("n3#")
                                    .isNotEqualTo(before));
            cluster.node(2).awaitServing(SOON);
            try (var more = Load.on("after the restore", List.of(cluster.node(2)))) {
                more.awaitMore(200);
                assertThat(more.stop()).containsOnly(0);
                cluster.nodes().forEach(more::demandWholeAt);
            }
            cluster.nodes().forEach(load::demandWholeAt);
        }
    }

    @Test
    void aCopiedFolderIsNotAnotherNodes() throws Exception {
        var copy = folder.resolve("n3 as n6");
        cluster.node(2).stop(SOON);
        copy(cluster.node(2).place().data(), copy);
        cluster.restart(2).awaitServing(SOON);
        var said = Said.by("serve", "--node-name", "n6", "--data-dir", copy.toString());
        assertThat(said.exitCode()).isEqualTo(ExitCode.DATA_REFUSED.number());
        assertThat(said.err()).contains("n3", "n6", copy.toString());
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var paths = Files.walk(from)) {
            for (var path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path).toString()));
            }
        }
    }
}
