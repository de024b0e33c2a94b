package io.minidote.cli;

import static io.minidote.cli.Operator.member;
import static io.minidote.cli.Operator.members;
import static io.minidote.cli.Operator.replica;
import static io.minidote.cli.Operator.says;
import static io.minidote.cli.Operator.signal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.ExitCode;
import io.minidote.clock.ReplicaId;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.programs.OnlyLong;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// What operators and machines do to nodes while clients write.
@Tag("slow")
class LivingClusterTest extends LivingCluster {

    @Test
    void rollingRestartLosesNothingAndNoClientSeesMoreThanAReconnect() throws Exception {
        try (var load = Load.on("rolling", cluster.nodes())) {
            for (var i = 0; i < 3; i++) {
                load.awaitMore(100);
                var node = cluster.node(i);
                node.stop(SOON);
                assertThat(node.ended()).succeedsWithin(SOON).isEqualTo(ExitCode.OK.number());
                load.awaitMore(100);
                cluster.restart(i).awaitServing(SOON);
            }
            load.awaitMore(100);
            assertThat(load.stop()).allMatch(reconnects -> reconnects <= 3);
            cluster.nodes().forEach(load::demandWholeAt);
            assertThat(Files.readString(cluster.node(0).place().log()))
                    .contains(
                            "n2 is not reachable any more",
                            "n2 is reachable again, after",
                            "n3 is not reachable any more",
                            "n3 is reachable again, after");
        }
    }

    @Test
    void othersServeWhileAMemberIsStoppedBySignal() throws Exception {
        var stopped = cluster.node(2);
        var others = List.of(cluster.node(0), cluster.node(1));
        var replica = replica(stopped);
        signal("STOP", stopped);
        try (var load = Load.on("stopped", others)) {
            load.awaitMore(1_000);
            assertThat(load.stop()).containsOnly(0);
            others.forEach(load::demandWholeAt);
            assertThat(member(others.getFirst(), replica).get("lacks_updates").longValue())
                    .isPositive();
            signal("CONT", stopped);
            load.demandWholeAt(stopped);
        } finally {
            signal("CONT", stopped);
        }
    }

    @Test
    @OnlyLong
    void aNodeJoinsByAnAddressUnderLoadAndLeavesAgain() throws Exception {
        try (var load = Load.on("join", cluster.nodes())) {
            load.awaitMore(100);
            var joined = join("n4");
            joined.awaitServing(SOON);
            load.awaitMore(100);
            try (var there = Load.on("at the new one", List.of(joined))) {
                there.awaitMore(100);
                assertThat(there.stop()).containsOnly(0);
                var id = replica(joined);
                var left = says(joined, "leave", "--timeout", "1min");
                assertThat(left.exitCode()).as(left.err()).isEqualTo(ExitCode.OK.number());
                assertThat(left.out()).startsWith(id + " has left");
                assertThat(joined.ended()).succeedsWithin(SOON).isEqualTo(ExitCode.OK.number());
                cluster.remove(3);
                assertThat(load.stop()).containsOnly(0);
                cluster.nodes().forEach(load::demandWholeAt);
                cluster.nodes().forEach(there::demandWholeAt);
                cluster.nodes().forEach(node -> awaitForgotten(node, id));
            }
        }
    }

    @Test
    void aDeadMemberIsForgottenAndComesBackWithWhatOnlyItHad() throws Exception {
        var gone = join("n5");
        gone.awaitServing(SOON);
        var id = replica(gone);
        var here = cluster.node(0);
        await().atMost(SOON) // until it has run for long enough to know the living members
                .untilAsserted(() -> {
                    var alive = says(here, "forget", "n5");
                    assertThat(alive.exitCode()).isEqualTo(ExitCode.FAILED.number());
                    assertThat(alive.err()).contains(id + " is alive");
                });
        assertThat(says(here, "forget", "nobody").err()).contains("'nobody' is no member", id);
        assertThat(says(here, "forget", "n1").err()).contains("it can leave");

        for (var name : List.of("n1", "n2", "n3")) {
            assertThat(says(gone, "admin", "cut", name).exitCode()).isEqualTo(0);
        }
        try (var load = Load.on("nobody heard of it", List.of(gone))) {
            load.awaitMore(100);
            assertThat(load.stop()).containsOnly(0);
            gone.kill();
            await().atMost(SOON).until(() -> says(here, "forget", "n5").exitCode() == 0);
            cluster.nodes().subList(0, 3).forEach(node -> awaitForgotten(node, id));

            var back = cluster.restart(3);
            back.awaitServing(SOON);
            cluster.nodes().forEach(load::demandWholeAt);
            assertThat(replica(back)).startsWith("n5#").isNotEqualTo(id);
            assertWhatIsAsideCanBeLookedAt(back, id);
            assertThat(says(back, "leave").exitCode()).isEqualTo(0);
            assertThat(back.ended()).succeedsWithin(SOON).isEqualTo(ExitCode.OK.number());
            cluster.remove(3);
        }
    }

    private static void assertWhatIsAsideCanBeLookedAt(NodeProcess node, String replica)
            throws IOException {
        var id = ReplicaId.parse(replica).orElseThrow(); // its text has no leading zeros
        var aside =
                node.place()
                        .data()
                        .resolve("aside/%s-%016x".formatted(id.name(), id.incarnation()));
        var log = Said.by("inspect", "log", aside.toString());
        assertThat(log.exitCode()).as(log.err()).isEqualTo(0);
        assertThat(log.out()).contains(replica + ":", "nobody heard of it");
        var snapshot = Said.by("inspect", "snapshot", aside.toString());
        assertThat(snapshot.exitCode()).as(snapshot.err()).isEqualTo(0);
        assertThat(snapshot.out()).contains("whole, ");
        await().atMost(SOON).until(() -> Files.exists(aside.resolve("done-again.txt")));
    }

    @Test
    void aSecondNodeOfALiveNameIsKeptOutAndTheFirstGoesOn() throws Exception {
        var before = replica(cluster.node(2));
        var twin = join("twin", "n3");
        try {
            await().atMost(SOON)
                    .untilAsserted(() ->
                            assertThat(twin.probe("GET", "anything").toString())
                                    .contains("LOADING", "n3", "name"));
            try (var load = Load.on("with a twin", cluster.nodes().subList(0, 3))) {
                load.awaitMore(300);
                assertThat(load.stop()).containsOnly(0);
                cluster.nodes().subList(0, 3).forEach(load::demandWholeAt);
            }
            assertThat(replica(cluster.node(2))).isEqualTo(before);
            assertThat(members(cluster.node(0), "n3"))
                    .filteredOn(LivingClusterTest::isMember)
                    .hasSize(1);
        } finally {
            twin.kill();
            cluster.remove(3);
        }
    }

    @Test
    void aNodeOfAnotherClusterStaysAStranger() throws Exception {
        var ports = FreePorts.find(2);
        var place = LocalCluster.place(folder, "stranger", ports.get(0), ports.get(1));
        try (var other = LocalCluster.start(List.of(place), List.of(), () -> {})) {
            other.awaitServing();
            assertThat(other.node(0).probe("INCR", "elsewhere").number()).isEqualTo(1);
        }
        var stranger = cluster.join(place, 0);
        try {
            stranger.awaitServing(SOON); // its own cluster is all it needs
            await().atMost(SOON)
                    .until(() -> Files.readString(place.log()).contains("belongs to cluster"));
            assertThat(stranger.probe("GET", "elsewhere").text()).isEqualTo("1");
            assertThat(cluster.node(0).probe("EXISTS", "elsewhere").number()).isZero();
            assertThat(members(cluster.node(0), "stranger")).noneMatch(LivingClusterTest::isMember);
        } finally {
            stranger.kill();
            cluster.remove(3);
        }
    }

    @Test
    void logOfARunningNodeCanBeInspected() {
        assertThat(cluster.node(0).probe("SADD", "inspected", "what I wrote").number()).isOne();
        var said = Said.by("inspect", "log", folder.resolve("n1").toString());
        assertThat(said.exitCode()).as(said.out()).isEqualTo(0);
        assertThat(said.out()).contains("set_aw inspected", "what I wrote");
    }

    @Test
    void dataDirectoryOfARunningNodeIsRefused() {
        var said =
                Said.by(
                        "serve",
                        "--node-name",
                        "n1",
                        "--data-dir",
                        folder.resolve("n1").toString(),
                        "--redis-port",
                        "0");
        assertThat(said.exitCode()).isEqualTo(ExitCode.DATA_REFUSED.number());
        assertThat(said.err()).contains("in use", "pid " + cluster.node(0).pid());
    }

    private static boolean isMember(JsonNode member) {
        return member.get("state").stringValue().equals("member");
    }

    /// Starts one more node, which knows the address of the first and nothing else.
    private static NodeProcess join(String name) throws IOException {
        return join(name, name);
    }

    /// @param where the name of its folder
    private static NodeProcess join(String where, String name) throws IOException {
        var ports = FreePorts.find(2);
        var place = LocalCluster.place(folder, where, ports.get(0), ports.get(1));
        return cluster.join(
                new NodePlace(name, place.redisPort(), place.peerPort(), place.data(), place.log()),
                0);
    }
}
