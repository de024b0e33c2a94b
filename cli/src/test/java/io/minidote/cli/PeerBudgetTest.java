package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.local.Folders;
import io.minidote.local.NodeProcess;
import io.minidote.programs.Cases;
import io.minidote.programs.Child;
import io.minidote.programs.OnlyLong;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Nodes with 512 MiB stay below 90 % of them while they send, merge and reload their data.
@Tag("slow")
class PeerBudgetTest extends BudgetScenario {

    /// Each of the large values fills a region of the heap, so they don't fit twice.
    @ParameterizedTest(name = "{0} values of {1} bytes")
    @MethodSource
    void aPeerJoinsAndLaterMergesAStateInWhichAllValuesAreNew(int keys, int bytes)
            throws Exception {
        write(keys, "a".repeat(bytes), 2);
        var donor = "127.0.0.1:" + node.place().peerPort();
        var peer = start(place("n2"), "--join", donor);
        try {
            peer.awaitServing(PATIENCE);
            assertWithinBudget(peer);
            peer.kill();
            Files.delete(peer.place().log());
            var last = "c".repeat(bytes);
            for (var value : List.of("b".repeat(bytes), "d".repeat(bytes), last)) {
                write(keys, value, 2);
            }
            try (var client = connect()) {
                for (var i = 0;
                        i < 3;
                        i++) { // the log is pruned up to the snapshot before the last
                    client.incr("snapshots");
                    client.save();
                }
            }

            peer = start(peer.place(), "--join", donor);
            var back = peer;
            await().atMost(PATIENCE)
                    .until(() -> back.probe("GET", "snapshots").equals(new Reply.Text("3")));
            assertThat(peer.probe("GET", "k0").text()).isEqualTo(last);
            assertThat(peer.place().log())
                    .content()
                    .contains("put the state of another node on disk")
                    .doesNotContain("a reader still holds");
            assertWithinBudget(peer);
            assertWithinBudget();
        } finally {
            peer.kill();
        }
    }

    static List<Arguments> aPeerJoinsAndLaterMergesAStateInWhichAllValuesAreNew() {
        return Cases.first(1, Arguments.of(5500, 20000), Arguments.of(140, 600000));
    }

    /// The first node's writes don't fit beside the peer's, but it has deleted them.
    @Test
    @OnlyLong
    void healedNodesPassWritesThatWereDeleted() throws Exception {
        var peer = joinedPeer();
        try (var client = connect()) {
            peer.probe("MINIDOTE.ADMIN", "cut", "n1").orFail();
            var value = "v".repeat(100_000);
            write(1_150, value, 1);
            client.flushDB();
            setAll(peer, "b", 600, value);
            heal(peer);
            await().atMost(PATIENCE).until(() -> client.dbSize() == 601);
            assertThat(peer.probe("DBSIZE")).isEqualTo(new Reply.Number(601));
            assertWithinBudget(peer);
            assertWithinBudget();
        } finally {
            peer.kill();
        }
    }

    @Test
    @OnlyLong
    void anAbandonedMoveKeepsNoDataDuringAMergeInPlace() throws Exception {
        write(140, "a".repeat(600_000), 2);
        var peer = joinedPeer();
        try (var client = connect()) {
            peer.probe("MINIDOTE.MOVE", "NEXT", "move", "1000000", "16383", "", "0", "0").orFail();
            peer.probe("MINIDOTE.ADMIN", "cut", "n1").orFail();
            for (var letter : List.of("b", "c", "d")) {
                write(140, letter.repeat(600_000), 2);
                client.save();
            }
            heal(peer);
            assertThat(peer.place().log())
                    .content()
                    .contains("in place,")
                    .doesNotContain("a reader still holds");
            assertWithinBudget(peer);
        } finally {
            peer.kill();
        }
    }

    @Test
    @OnlyLong
    void aCrashDuringAMergeInPlaceLosesNoWrite() throws Exception {
        write(140, "a".repeat(600_000), 2);
        var peer = joinedPeer();
        try (var client = connect()) {
            peer.probe("MINIDOTE.ADMIN", "cut", "n1").orFail();
            peer.probe("INCR", "own").orFail();
            for (var letter : List.of("b", "c", "d")) {
                write(140, letter.repeat(600_000), 2);
                client.save();
            }
            peer.probe("MINIDOTE.ADMIN", "heal", "all", "--timeout", "1ms");
            var log = peer.place().log();
            var merging = peer;
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() ->
                            merging.probe("GET", "own").toString().contains("in place: writing")
                                    || Files.readString(log).contains("in place,"));
            peer.kill();
            var atKill = Files.readString(log);
            peer = start(peer.place());
            for (var member : List.of(peer, node)) {
                awaitReply(member, "d", "GETRANGE", "k139", "0", "0");
                awaitReply(member, "1", "GET", "own");
                assertThat(member.probe("DBSIZE").number()).isEqualTo(141);
                assertWithinBudget(member);
            }
            assumeThat(atKill).as("the log at the kill").doesNotContain("in place,");
        } finally {
            peer.kill();
        }
    }

    private NodeProcess joinedPeer(String... more) throws Exception {
        var settings = new ArrayList<>(List.of(more));
        settings.addAll(
                List.of("--test-faults=true", "--join", "127.0.0.1:" + node.place().peerPort()));
        var peer = start(place("n2"), settings.toArray(String[]::new));
        peer.awaitServing(PATIENCE);
        return peer;
    }

    /// Returns when the peer has all writes of the first node.
    private void heal(NodeProcess peer) {
        node.probe("SET", "healed", "yes").orFail();
        peer.probe("MINIDOTE.ADMIN", "heal", "all", "--timeout", "1ms");
        awaitReply(peer, "yes", "GET", "healed");
    }

    /// The copy takes minutes. The donor must neither wait for it, nor keep the new values for it.
    @Test
    void aFullDonorTakesOverwritesBesideASlowJoin() throws Exception {
        kill();
        node = start(place("n1"), "--peer-max-rate", "4Mbit/s");
        node.awaitServing(PATIENCE);
        var value = incompressible();
        try (var client = node.connect(PATIENCE)) {
            var keys = fill(client, value);
            client.call("DEL", "k0").orFail();
            var peer = start(place("n2"), "--join", "127.0.0.1:" + node.place().peerPort());
            try {
                await().atMost(PATIENCE)
                        .until(() -> peer.probe("GET", "k1").toString().contains("%"));
                for (var key = 1; key < keys; key++) {
                    client.call("SET", "k" + key, value).orFail();
                }
                assertThat(peer.probe("GET", "k1")).matches(it -> it.failsWith("LOADING"));
            } finally {
                peer.kill();
            }
        }
        assertWithinBudget();
    }

    @Test
    @OnlyLong
    void aHalfReceivedStateGivesWayToTheDataOfClients() throws Exception {
        var peer =
                start(
                        place("n2"),
                        "--join",
                        "127.0.0.1:" + node.place().peerPort(),
                        "--peer-max-rate",
                        "120Mbit/s");
        var value = incompressible();
        try {
            peer.awaitServing(PATIENCE);
            kill();
            try (var client = peer.connect(PATIENCE)) {
                for (var i = 1; i <= 270; i++) {
                    client.call("SET", "theirs" + i % 90, value).orFail();
                    if (i > 267) { // the log is pruned up to the snapshot before the last
                        client.call("SAVE").orFail();
                    }
                }
            }
            node = start(node.place());
            var states = node.place().data().resolve("snapshots").toFile();
            await().atMost(PATIENCE)
                    .until(() ->
                            Arrays.stream(states.listFiles())
                                    .anyMatch(file -> file.length() > 50 << 20));
            Operator.signal("STOP", peer);
            await().atMost(PATIENCE)
                    .until(() ->
                            node.probe("MINIDOTE.ADMIN", "status")
                                    .toString()
                                    .contains("interrupted"));
            node.awaitServing(PATIENCE);
            try (var client = node.connect(PATIENCE)) {
                assertThat(fill(client, value)).isGreaterThan(85);
            }
        } finally {
            peer.kill();
        }
        assertWithinBudget();
    }

    /// The data does not fit twice.
    @Test
    @OnlyLong
    void aFullNodeWhoseLogWasRestoredContinuesAsANewReplica() throws Exception {
        write(140, "a".repeat(600_000), 2);
        var peer = joinedPeer();
        try {
            var log = peer.place().data().resolve("log");
            var copy = folder.resolve("copy");
            Operator.signal("STOP", peer);
            Child.of("cp", "-a", log.toString(), copy.toString()).run();
            Operator.signal("CONT", peer);
            awaitReply(peer, "OK", "SET", "later", "yes");
            awaitReply(node, "yes", "GET", "later");
            peer.kill();
            Folders.delete(log);
            Files.move(copy, log);

            peer = start(peer.place(), "--join", "127.0.0.1:" + node.place().peerPort());

            awaitReply(peer, "yes", "GET", "later");
            assertThat(peer.probe("DBSIZE").number()).isEqualTo(141);
            assertThat(peer.place().log())
                    .content()
                    .contains("going on as a new replica")
                    .doesNotContain("a reader still holds");
            assertWithinBudget(peer);
        } finally {
            peer.kill();
        }
    }

    @Test
    void aMemberWithoutDiskForAStateIsNotReadyUntilItGetsMore() throws Exception {
        try (var disk = SmallDisk.mount(folder.resolve("n2"), "60m")) {
            var peer =
                    joinedPeer(
                            "--log-segment-bytes=4MiB",
                            "--limit-value=1MiB",
                            "--limit-transaction=2MiB");
            try {
                peer.probe("MINIDOTE.ADMIN", "cut", "n1").orFail();
                setAll(peer, "own", 1_000, "b".repeat(10_000));
                for (var i = 0; i < 5; i++) {
                    write(3_000, "a".repeat(20_000), 1);
                    try (var client = connect()) {
                        client.save();
                    }
                }
                peer.probe("MINIDOTE.ADMIN", "heal", "all", "--timeout", "1ms");

                await().atMost(PATIENCE)
                        .untilAsserted(() ->
                                assertThat(peer.place().log())
                                        .content()
                                        .contains("give the disk more room")
                                        .containsPattern(
                                                "not ready: .* has no room for the state"));
                assertThat(peer.probe("DBSIZE").number()).isEqualTo(1_000);

                disk.resize("400m");
                heal(peer);
                assertThat(peer.probe("DBSIZE").number()).isEqualTo(4_001);
                assertWithinBudget(peer);
            } finally {
                peer.kill();
            }
        }
    }

    @Test
    void aForgottenNodeRepeatsItsUpdatesOnlyAsTheyFit() throws Exception {
        var peer = joinedPeer();
        try (var client = peer.connect(PATIENCE)) {
            client.call("MINIDOTE.ADMIN", "cut", "n1").orFail();
            client.call("SET", "k0", "\0".repeat(20 << 20)).orFail();
            for (var key = 0; key < 120; key++) {
                client.call("SET", "own" + key, "b".repeat(600_000)).orFail();
            }
            write(140, "a".repeat(600_000), 1);
            await().atMost(PATIENCE)
                    .until(() ->
                            !(node.probe("MINIDOTE.ADMIN", "forget", "n2", "--force")
                                    instanceof Reply.Failure));

            node.probe("SET", "healed", "yes").orFail();
            peer.probe("MINIDOTE.ADMIN", "heal", "all", "--timeout", "1ms");
            await().atMost(PATIENCE)
                    .failFast(() -> !peer.isAlive())
                    .until(() ->
                            Files.readString(peer.place().log()).contains("had wait for memory"));
            assertThat(peer.probe("GET", "healed").toString()).contains("LOADING");
            for (var key = 1; key < 140; key++) {
                node.probe("DEL", "k" + key).orFail();
            }

            awaitReply(node, "b", "GETRANGE", "own119", "0", "0");
            awaitReply(peer, "yes", "GET", "healed");
            assertThat(node.probe("DBSIZE").number()).isEqualTo(122);
            assertWithinBudget(peer);
        } finally {
            peer.kill();
        }
    }

    private static void awaitReply(NodeProcess at, String reply, String... words) {
        await().atMost(PATIENCE)
                .failFast(() -> !at.isAlive())
                .until(() -> at.probe(words).equals(new Reply.Text(reply)));
    }

    private static void setAll(NodeProcess at, String prefix, int keys, String value)
            throws Exception {
        try (var client = at.connect(PATIENCE)) {
            for (var key = 0; key < keys; key++) {
                client.call("SET", prefix + key, value).orFail();
            }
        }
    }
}
