package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.programs.Cases;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A following importer, while its source or its target fails over.
@Tag("slow")
class ImportFailoverTest extends ImportFixture {

    private Peer replicaOf(Peer primary, Program program) throws IOException {
        var replica =
                closing(
                        Peer.at(
                                closing(
                                                Peer.source(
                                                        program,
                                                        folder.resolve("replica"),
                                                        "--replicaof",
                                                        NodePlace.HOST,
                                                        "" + primary.port()))
                                        .address()
                                        .getPort()));
        Peer.until(() -> replica.run("INFO replication").text().contains("link_status:up"));
        return replica;
    }

    @ParameterizedTest
    @MethodSource
    void failoverPromotesTheRealReplica(Program program) throws IOException {
        var primary = source(program);
        var follower = follow(primary);
        var replica = replicaOf(primary, program);
        catchUp(primary, follower);
        primary.run("FAILOVER TIMEOUT 30000");
        Peer.until(() -> replica.run("INFO replication").text().contains("role:master"));
        catchUp(replica, follower);
        succeeds(switchOver(replica, node));
    }

    static List<Program> failoverPromotesTheRealReplica() {
        return Cases.first(
                1, Program.VALKEY, Program.REDIS_6, Program.REDIS_SERVER, Program.REDIS_8);
    }

    /// These are the steps of SENTINEL FAILOVER, which takes ten seconds.
    @ParameterizedTest
    @MethodSource
    void messagesThatTheNewPrimaryLacksDoNotStopTheImport(Program program) throws IOException {
        var primary = source(program);
        var replica = replicaOf(primary, program);
        var follower = follow(primary);
        primary.run("INCR count; WAIT 2 0");
        replica.run("REPLICAOF NO ONE; INCR count");
        primary.run(
                "PUBLISH __sentinel__:hello text; WAIT 1 0; REPLICAOF %s %d"
                        .formatted(NodePlace.HOST, replica.port()));
        catchUp(replica, follower);
        assertThat(node.run("GET count").text()).isEqualTo("2");
        succeeds(switchOver(replica, node));
        assertThat(follower.join().err()).contains("has become a replica", "without a gap");
    }

    static List<Program> messagesThatTheNewPrimaryLacksDoNotStopTheImport() {
        return Cases.first(1, Program.REDIS_SERVER, Program.VALKEY);
    }

    @Test
    void sentinelDoesNotListTheImporterAndIsNoSource() throws Exception {
        var primary = source(Program.REDIS_SERVER);
        var _ = follow(primary);
        var replica = replicaOf(primary, Program.REDIS_SERVER);
        var port = FreePorts.find(1).getFirst();
        var settings =
                Files.writeString(
                        folder.resolve("sentinel.conf"),
                        "bind 127.0.0.1\nport %d\nsentinel monitor main 127.0.0.1 %d 1\n"
                                .formatted(port, primary.port()));
        var process =
                new ProcessBuilder(Program.REDIS_SERVER.server(), settings.toString(), "--sentinel")
                        .start();
        closing(() -> process.destroyForcibly().waitFor());
        assertThat(
                        process.inputReader()
                                .lines()
                                .anyMatch(line ->
                                        line.contains("+slave")
                                                && line.contains(":" + replica.port())))
                .isTrue();
        var sentinel = closing(Peer.at(port));
        assertThat(sentinel.run("SENTINEL REPLICAS main").many()).hasSize(1);
        fails(
                node.imports(sentinel.url()),
                ExitCode.FAILED,
                "is a Sentinel",
                primary.url() + " (main)");
    }

    @Test
    void aSourceDoesNotWaitForTheImporterToShutDown() throws IOException {
        var source = source(Program.REDIS_SERVER, "--shutdown-timeout", "600");
        var _ = follow(source);
        source.connection().send("SHUTDOWN");
        source.connection().flush();
        assertThat(source.connection().input().read()).isEqualTo(-1);
    }

    @Test
    void anOverrunOfTheOutputBufferIsNamed() throws IOException {
        var source =
                source(
                        Program.REDIS_8,
                        "--rdb-key-save-delay",
                        "60000000",
                        "--repl-backlog-size",
                        "16kb",
                        "--client-output-buffer-limit",
                        "replica 32kb 0 0");
        source.run("SET key 1");
        var follower = startFollowing(node.port(), source);
        Peer.until(() -> source.run("INFO persistence").text().contains("bgsave_in_progress:1"));
        source.repeat(20, "SET key " + "x".repeat(20_000));
        fails(follower.join(), ExitCode.UNREACHABLE, "overran", "client-output-buffer-limit");
    }

    @Test
    void theImporterFollowsTheBalancerToAnotherMember() throws IOException {
        var source = source(Program.VALKEY);
        var members = closing(ShardsInTest.serving(folder.resolve("members"), 1, 2, Map.of()));
        var balancer = closing(new Forwarder(members.port(0, 0)));
        var follower = startFollowing(balancer.port(), source);
        for (var round = 0; round < 4; round++) {
            var member = closing(Peer.at(members.port(0, round % 2)));
            catchUp(source, member, follower);
            assertThat(member.run("MGET count")).isEqualTo(source.run("MGET count"));
            source.repeat(1_000, "INCR count");
            balancer.switchTo(members.port(0, 1 - round % 2));
        }
        catchUp(source, closing(Peer.at(members.port(0, 0))), follower);
        catchUp(source, closing(Peer.at(members.port(0, 1))), follower);

        // The second member alone has an increment. The first one returns, and applies it again.
        members.stop(0, 0);
        balancer.switchTo(members.port(0, 1));
        source.run("INCR count");
        catchUp(source, closing(Peer.at(members.port(0, 1))), follower);
        members.stop(0, 1);
        members.start(0, 0, Map.of());
        members.awaitServing();
        balancer.switchTo(members.port(0, 0));
        var first = closing(Peer.at(members.port(0, 0)));
        catchUp(source, first, follower);
        fails(switchOver(source, first), ExitCode.FAILED, "not switched", "minidote forget");
        members.start(0, 1, Map.of());
        Peer.until(() -> first.run("GET count").text().equals("4002"));
        var switched = switchOver(source, first, "--sample", 0);
        assertThat(switched.toString()).contains("copied again: 'count'", "switched: writes");
        assertThat(first.run("GET count").text()).isEqualTo("4001");
        succeeds(follower.join());
    }
}
