package io.minidote.cli.size;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.client.Reply;
import io.minidote.crdt.DataTypes;
import io.minidote.doors.redis.types.RedisTypes;
import io.minidote.local.Folders;
import io.minidote.local.NodePlace;
import io.minidote.local.NodeProcess;
import io.minidote.shard.Slots;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/// One operation on a [FullNode], with the check of its result.
record Cell(Operation operation, Victim victim) {

    /// In the order of a run. Those from [#JOIN] on have two members.
    enum Operation {
        START,
        SNAPSHOT,
        BACKUP,
        EXPORT,
        RESHARDING,
        JOIN,
        COMPARISON,
        RETURN,
        MERGE,
        DELETION;

        boolean hasTarget() {
            return this != START && this != SNAPSHOT;
        }
    }

    /// The node that is killed in the middle. It starts again, and the operation must still
    /// succeed.
    enum Victim {
        NONE,
        SOURCE,
        TARGET,
        /// First the source, then the target.
        BOTH;

        boolean includes(Victim side) {
            return this == side || this == BOTH;
        }
    }

    private interface Progress {
        /// @param bytes the data that a copy must have delivered
        boolean isUnderWay(long bytes) throws Exception;
    }

    /// A copy is under way when this part of it has arrived.
    private static final int PART = 8;

    /// The time before a kill in an operation that shows no progress.
    private static final Duration MOMENT = Duration.ofMillis(100);

    static List<Cell> of(Operation operation) {
        return Stream.of(Victim.NONE, Victim.SOURCE, Victim.TARGET)
                .filter(victim -> victim != Victim.TARGET || operation.hasTarget())
                .map(victim -> new Cell(operation, victim))
                .toList();
    }

    static Cell withAllKills(Operation operation) {
        return new Cell(operation, operation.hasTarget() ? Victim.BOTH : Victim.SOURCE);
    }

    /// Whether the next cell can continue with the same nodes.
    boolean keepsData() {
        return operation != Operation.RESHARDING && operation != Operation.DELETION;
    }

    /// The form of a drawn cell in the sample. No kill repeats a whole load, and a snapshot and a
    /// join get all kills.
    Cell inSample() {
        return switch (operation) {
            case BACKUP, EXPORT, RESHARDING -> new Cell(operation, Victim.NONE);
            case SNAPSHOT, JOIN -> withAllKills(operation);
            case START, COMPARISON, RETURN, MERGE, DELETION -> this;
        };
    }

    /// Whether it needs the digest from before the first kill.
    boolean restarts() {
        return !operation.hasTarget();
    }

    void run(FullNode full) throws Exception {
        if (operation.compareTo(Operation.JOIN) > 0 && full.peer == null) {
            new Cell(Operation.JOIN, Victim.NONE).join(full);
        }
        switch (operation) {
            case START -> start(full);
            case SNAPSHOT -> snapshot(full);
            case BACKUP -> throughFile(full, "restore", full.values(), "backup");
            case EXPORT ->
                    throughFile(
                            full,
                            "import",
                            ofRedis(full.values()),
                            "export",
                            "--for=redis",
                            "--allow-skipped");
            case RESHARDING -> reshard(full);
            case JOIN -> join(full);
            case COMPARISON -> compare(full);
            case RETURN -> comeBack(full);
            case MERGE -> merge(full);
            case DELETION -> delete(full);
        }
    }

    /// Follows [FullNode#keepCopy].
    private void start(FullNode full) throws Exception {
        if (victim != Victim.NONE) {
            full.node.kill().start();
            full.await(
                    "the port",
                    () ->
                            !full.node
                                    .probe("PING")
                                    .equals(new Reply.Failure(NodeProcess.NOBODY_LISTENS)));
            interrupt(full, full.node, _ -> after(MOMENT));
        }
        assertThat(full.node.digest()).isEqualTo(full.digest());
    }

    private void snapshot(FullNode full) throws Exception {
        if (victim != Victim.NONE) {
            full.node.call("BGSAVE", "SCHEDULE");
            interrupt(full, full.node, _ -> after(MOMENT));
        }
        full.node.call("SAVE");
        assertThat(full.node.kill().start().serving().digest()).isEqualTo(full.digest());
        assertThat(full.node.log()).contains("wrote a snapshot").doesNotContain("passed over");
    }

    private static Map<String, Long> ofRedis(Map<String, Long> values) {
        var kept = new TreeMap<>(values);
        kept.keySet()
                .removeIf(name -> RedisTypes.of(DataTypes.named(name).orElseThrow()).isEmpty());
        return kept;
    }

    private void throughFile(
            FullNode full, String reader, Map<String, Long> expected, String... writer)
            throws Exception {
        var folder = Files.createTempDirectory(full.folder, reader);
        var file = folder.resolve("data").toString();
        var write =
                Stream.concat(Stream.of(writer), Stream.of("--at", full.node.address(), file))
                        .toArray(String[]::new);
        if (victim.includes(Victim.SOURCE)) {
            kill(
                    full,
                    full.node,
                    () ->
                            Stream.of(folder.toFile().listFiles())
                                    .anyMatch(each -> each.length() > 0),
                    write);
        }
        full.run(write);
        var target = full.another().start().serving();
        var read = new String[] {reader, "--flush", "--at", target.address(), file};
        if (victim.includes(Victim.TARGET)) {
            kill(full, target, () -> target.usedMemory() > full.size.data / PART, read);
        }
        full.run(read);
        assertThat(ValueSums.of(target)).isEqualTo(expected);
        Folders.delete(folder);
    }

    private void reshard(FullNode full) throws Exception {
        var expected = full.values();
        var first = full.another();
        var second = full.another();
        var map = "--shard-map=s1@%s,s2@%s".formatted(first.address(), second.address());
        first.start(map, "--shard-name=s1");
        second.start(map, "--shard-name=s2").serving();
        first.serving();
        var move =
                new String[] {
                    "import",
                    "redis://" + full.node.address(),
                    "--at",
                    first.address(),
                    "--switch",
                    "--max-pause",
                    "8s",
                    "--timeout",
                    "300s"
                };
        var owner =
                Slots.of(Bytes.of(full.firsts.getLast().key())) < Slots.COUNT / 2 ? first : second;
        interrupt(full, owner, bytes -> owner.usedMemory() > bytes, move);
        full.run(move);
        assertThat(ValueSums.of(first, second)).isEqualTo(expected);
    }

    private void join(FullNode full) throws Exception {
        if (full.peer != null) {
            full.startOver();
        }
        full.peer =
                full.another().start("--join", NodePlace.HOST + ":" + full.node.place.peerPort());
        awaitTransfer(full, 0);
    }

    private void compare(FullNode full) throws Exception {
        var verify = new String[] {"verify", "--at", full.node.address()};
        interrupt(full, full.peer, _ -> after(Duration.ofSeconds(1)), verify);
        awaitUpdates(full);
        full.run(verify);
    }

    private void comeBack(FullNode full) throws Exception {
        var transfers = transfers(full);
        full.peer.kill();
        diverge(full, full.node, 1);
        var before = full.peer.stateBytes();
        full.peer.start();
        awaitTransfer(full, before);
        assertThat(transfers(full)).as("state transfers").isGreaterThan(transfers);
    }

    private void merge(FullNode full) throws Exception {
        var transfers = transfers(full);
        full.node.call("MINIDOTE.ADMIN", "cut", full.peer.place.name());
        var here = diverge(full, full.node, 2);
        var there = diverge(full, full.peer, 3);
        var before = full.peer.stateBytes();
        full.node.probe("MINIDOTE.ADMIN", "heal", "all", "--timeout", "1ms");
        awaitTransfer(full, before);
        assertThat(transfers(full)).as("state transfers").isGreaterThan(transfers);
        for (var member : List.of(full.node, full.peer)) {
            try (var connection = member.connect()) {
                connection.call("SELECT", "1");
                assertThat(connection.call("EXISTS", here, there).number())
                        .as("the writes of both sides")
                        .isEqualTo(2);
            }
        }
    }

    private static long transfers(FullNode full) throws IOException {
        return (full.node.log() + full.peer.log())
                .lines()
                .filter(line -> line.contains("fetched the state of"))
                .count();
    }

    /// Changes a key of each shape, and then lets the log of these changes go.
    ///
    /// @return a new key in database 1
    private static String diverge(FullNode full, SmallNode at, int number) throws Exception {
        var value = full.shorterValue();
        FullNode.assign(at, "room", value);
        var key = "side" + value.length();
        FullNode.assign(at, key, "");
        for (var first : full.firsts) {
            var change =
                    first.shape().type().hasJsonValues()
                            ? List.of(List.of("JSON.ARRAPPEND", first.key(), "$", "" + number))
                            : new Shape.Batch(first.shape(), first.key(), -number, 1, 10)
                                    .commands();
            for (var command : change) {
                at.call(command.toArray(String[]::new));
            }
        }
        for (var i = 0; i < full.size.missedBytes / value.length(); i++) {
            FullNode.assign(at, "room", value);
        }
        for (var i = 0; i < 2; i++) { // the log is pruned up to the snapshot before the last
            FullNode.assign(at, "room", value);
            at.call("SAVE");
        }
        return key;
    }

    /// Types without a reset are emptied as a restore does it.
    private void delete(FullNode full) throws Exception {
        if (full.firsts.stream().allMatch(first -> first.shape().type().reset().isPresent())) {
            full.node.call("FLUSHDB");
            assertThat(full.node.call("DBSIZE").number()).isZero();
        } else {
            for (var first : full.firsts) {
                if (first.shape().type().reset().isPresent()) {
                    full.node.call("DEL", first.key());
                } else if (!first.shape().type().name().equals("counter_b")) {
                    // A copied directory is a new replica, without the rights of a counter_b.
                    full.await("an empty key", () -> clears(full.node, first.key()));
                }
            }
        }
        interrupt(full, full.peer, _ -> after(MOMENT));
        awaitEqual(full);
        for (var first : full.firsts) {
            // Nothing empties a set_go, and a counter_b remains.
            if (!Set.of("set_go", "counter_b").contains(first.shape().type().name())) {
                assertThat(full.peer.call("EXISTS", first.key()).number()).as(first.key()).isZero();
            }
        }
    }

    /// A refusal for lack of rights requests them from the other member.
    private static boolean clears(SmallNode node, String key) throws IOException {
        try (var connection = node.connect()) {
            var reply = connection.call("MINIDOTE.CLEAR", "0", key, "8000000");
            return !reply.toString().contains("NORIGHTS") && !reply.orFail().text().equals("MORE");
        }
    }

    private void awaitTransfer(FullNode full, long bytesBefore) throws Exception {
        // The other member may be the only one that needs a state.
        var latest = Instant.now().plusSeconds(20);
        interrupt(
                full,
                full.peer,
                bytes ->
                        full.peer.stateBytes() > bytesBefore + bytes
                                || Instant.now().isAfter(latest));
        awaitEqual(full);
    }

    private static void awaitUpdates(FullNode full) throws Exception {
        for (var pair : List.of(List.of(full.node, full.peer), List.of(full.peer, full.node))) {
            full.await(
                    "the updates of " + pair.getFirst().place.name(),
                    () ->
                            pair.getFirst().probe("MINIDOTE.CLOCK", "NODE")
                                            instanceof Reply.Text(var clock)
                                    && !(pair.getLast().probe("MINIDOTE.AFTER", clock, "2000")
                                            instanceof Reply.Failure));
        }
    }

    /// Digests differ until both members have dropped the same metadata.
    private static void awaitEqual(FullNode full) throws Exception {
        awaitUpdates(full);
        for (var attempt = 1;
                !full.node.serving().digest().equals(full.peer.serving().digest());
                attempt++) {
            assertThat(attempt).withFailMessage("the digests differ").isLessThan(8);
            Thread.sleep(Duration.ofSeconds(attempt));
        }
    }

    private static boolean after(Duration pause) throws InterruptedException {
        Thread.sleep(pause);
        return true;
    }

    /// Kills each victim. A second kill waits for more progress.
    private void interrupt(FullNode full, SmallNode target, Progress progress, String... command)
            throws Exception {
        var part = full.size.data / PART;
        if (victim.includes(Victim.SOURCE)) {
            kill(full, full.node, () -> progress.isUnderWay(part), command);
        }
        if (victim.includes(Victim.TARGET)) {
            var bytes = victim == Victim.BOTH ? part * 3 / 2 : part;
            kill(full, target, () -> progress.isUnderWay(bytes), command);
        }
    }

    /// Kills a node in the middle of an operation, and starts it again.
    ///
    /// @param command begins the operation, unless it is empty
    private static void kill(
            FullNode full, SmallNode node, Callable<Boolean> isUnderWay, String... command)
            throws Exception {
        var tool = command.length == 0 ? null : full.begin(command);
        full.await("the middle", () -> isUnderWay.call() || tool != null && !tool.isAlive());
        node.kill();
        if (tool != null) {
            tool.destroyForcibly().waitFor();
        }
        node.start().serving();
    }

    @Override
    public String toString() {
        return (operation + "/" + victim).toLowerCase(Locale.ROOT);
    }
}
