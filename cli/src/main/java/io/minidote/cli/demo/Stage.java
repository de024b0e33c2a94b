package io.minidote.cli.demo;

import io.minidote.base.Decoded;
import io.minidote.client.InfoFields;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/// The nodes of the demo, and operations on them that findings share.
final class Stage {

    static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(10);

    /// A condition to wait for.
    interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    private final LocalCluster cluster;
    private final Path folder;

    /// @param folder that contains the folders of the nodes
    Stage(LocalCluster cluster, Path folder) {
        this.cluster = cluster;
        this.folder = folder;
    }

    LocalCluster cluster() {
        return cluster;
    }

    int size() {
        return cluster.size();
    }

    NodeProcess node(int index) {
        return cluster.node(index);
    }

    String name(int index) {
        return node(index).place().name();
    }

    /// The indexes of all nodes except one.
    List<Integer> others(int index) {
        return IntStream.range(0, size()).filter(other -> other != index).boxed().toList();
    }

    RespConnection connect(int index) throws IOException {
        return node(index).connect();
    }

    /// Sends one request that must succeed, on a connection of its own.
    Reply call(int index, String... words) throws IOException {
        try (var connection = connect(index)) {
            return ok(connection.call(words));
        }
    }

    /// Cuts all links of a node to the others.
    void cutOff(int index) throws IOException {
        tell(index, "cut");
    }

    /// Repairs all links of a node to the others.
    void heal(int index) throws IOException {
        tell(index, "heal");
    }

    /// Repairs all links without a wait for each, which would be in vain while its other end is
    /// cut.
    void healAll() throws IOException {
        for (var i = 0; i < size(); i++) {
            call(i, "MINIDOTE.ADMIN", "heal", "all", "--timeout", "0s");
        }
    }

    private void tell(int index, String word) throws IOException {
        try (var connection = connect(index)) {
            for (var other : others(index)) {
                ok(connection.call("MINIDOTE.ADMIN", word, name(other)));
            }
        }
    }

    /// Starts another node, which only knows the address of the first.
    NodeProcess startAnother() throws IOException {
        var ports = FreePorts.find(2);
        var name = "n" + (size() + 1);
        return cluster.join(LocalCluster.place(folder, name, ports.get(0), ports.get(1)), 0);
    }

    NodeProcess startEdge(String name) throws IOException {
        call(0, "MINIDOTE.ADMIN", "grant", "set", name, "all");
        var ports = FreePorts.find(2);
        return cluster.addEdge(LocalCluster.place(folder, name, ports.get(0), ports.get(1)));
    }

    /// The replica id of a node, which distinguishes it from earlier replicas of the same name.
    String replica(int index) throws IOException {
        return info(index, "replica");
    }

    /// The value of a line in `INFO replication`.
    String info(int index, String name) throws IOException {
        try (var connection = connect(index)) {
            return InfoFields.ask(connection, "replication")
                    .find(name)
                    .orElseThrow(() ->
                            new DoesNotHold("%s does not say its %s".formatted(name(index), name)));
        }
    }

    /// Whether a node has completed the removal of a forgotten replica.
    boolean hasForgotten(int index, String replica) throws IOException {
        try (var connection = connect(index)) {
            return InfoFields.ask(connection, "replication").members().stream()
                    .anyMatch(member ->
                            member.is("replica", replica) && member.is("state", "retired"));
        }
    }

    /// The clock of the data that a node shows to its clients.
    VectorClock clock(int index) throws IOException {
        return clock(clockText(index));
    }

    /// The same clock as text, as clients present it.
    String clockText(int index) throws IOException {
        try (var connection = connect(index)) {
            // After a read, the clock of the connection covers everything that the node shows.
            ok(connection.call("DBSIZE"));
            return ok(connection.call("MINIDOTE.CLOCK")).text();
        }
    }

    private List<VectorClock> clocks() throws IOException {
        var clocks = new ArrayList<VectorClock>();
        for (var i = 0; i < size(); i++) {
            clocks.add(clock(i));
        }
        return clocks;
    }

    private static VectorClock clock(String text) {
        return switch (ClockText.parse(text)) {
            case Decoded.Value<VectorClock>(var clock) -> clock;
            case Decoded.Malformed<VectorClock> malformed ->
                    throw new DoesNotHold("a node says that its clock is " + malformed);
        };
    }

    /// Demands that a node already has everything that `clock` covers.
    void demandHas(int index, VectorClock clock) throws IOException {
        try (var connection = connect(index)) {
            var reply = connection.call("MINIDOTE.AFTER", ClockText.print(clock), "1");
            DoesNotHold.unless(
                    !(reply instanceof Reply.Failure),
                    "%s serves, but lacks earlier data: %s",
                    name(index),
                    reply);
        }
    }

    /// Waits until a condition is true.
    static void await(String what, Condition condition) throws IOException, InterruptedException {
        var until = Instant.now().plus(PATIENCE);
        while (!condition.holds()) {
            DoesNotHold.unless(
                    Instant.now().isBefore(until),
                    "waited %d s in vain until %s",
                    PATIENCE.toSeconds(),
                    what);
            Thread.sleep(LOOK_AGAIN);
        }
    }

    /// Waits until all nodes have the same clock. There must be no writes.
    ///
    /// @return the clock
    VectorClock awaitEqualClocks() throws IOException, InterruptedException {
        var until = Instant.now().plus(PATIENCE);
        while (true) {
            var clocks = clocks();
            if (allEqual(clocks)) {
                return clocks.getFirst();
            }
            demandTime(until, "the clocks", clocks);
            Thread.sleep(LOOK_AGAIN);
        }
    }

    /// Demands that all nodes have equal states. Their clocks must be equal.
    ///
    /// @return the number of buckets compared
    int demandEqualDigests() throws IOException, InterruptedException {
        var until = Instant.now().plus(PATIENCE);
        var stable = VectorClock.EMPTY;
        while (true) {
            var digests = digests(stable);
            // States are comparable only if all nodes have dropped the metadata of the same
            // updates. So each must reach the highest stable clock.
            for (var digest : digests) {
                stable = stable.join(digest.stable());
            }
            if (allEqual(digests.stream().map(Digests::stable).toList())) {
                var first = digests.getFirst();
                for (var i = 1; i < size(); i++) {
                    DoesNotHold.unlessEqual("the digest at " + name(i), first, digests.get(i));
                }
                DoesNotHold.unless(!first.buckets().isEmpty(), "the digests cover no data");
                return first.buckets().size();
            }
            demandTime(until, "the stable clocks", digests);
        }
    }

    /// The reply to `MINIDOTE.ADMIN digest`.
    ///
    /// @param buckets the name and digest of each bucket
    private record Digests(VectorClock clock, VectorClock stable, List<String> buckets) {}

    private List<Digests> digests(VectorClock stable) throws IOException {
        var all = new ArrayList<Digests>();
        for (var i = 0; i < size(); i++) {
            var lines =
                    call(i, "MINIDOTE.ADMIN", "digest", ClockText.print(stable))
                            .text()
                            .lines()
                            .toList();
            all.add(
                    new Digests(
                            clock(word(lines, "clock ")),
                            clock(word(lines, "stable ")),
                            lines.stream().filter(line -> line.startsWith("bucket ")).toList()));
        }
        return all;
    }

    private static String word(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .findFirst()
                .map(line -> line.substring(name.length()))
                .orElseThrow(() -> new DoesNotHold("a digest has no line '%s'".formatted(name)));
    }

    private static boolean allEqual(List<?> values) {
        return values.stream().distinct().count() == 1;
    }

    private static void demandTime(Instant until, String what, List<?> values) {
        DoesNotHold.unless(
                Instant.now().isBefore(until),
                "after %d s %s still differ: %s",
                PATIENCE.toSeconds(),
                what,
                values);
    }

    /// Demands that a read returns the same at every node.
    void demandEverywhere(String what, Reply expected, String... read) throws IOException {
        for (var i = 0; i < size(); i++) {
            demandAt(i, what, expected, read);
        }
    }

    void demandAt(int index, String what, Reply expected, String... read) throws IOException {
        try (var connection = connect(index)) {
            DoesNotHold.unlessEqual(
                    "%s at %s".formatted(what, name(index)), expected, connection.call(read));
        }
    }

    /// Returns a reply, and fails if it is an error.
    static Reply ok(Reply reply) {
        if (reply instanceof Reply.Failure(var error)) {
            throw new DoesNotHold("a node refused a valid request: " + error);
        }
        return reply;
    }

    /// Takes the replies to MULTI, to this number of commands, and to EXEC.
    static void receiveTransaction(RespConnection connection, int commands) throws IOException {
        for (var i = 0; i <= commands; i++) {
            ok(connection.receive());
        }
        ok(connection.receive()).many().forEach(Stage::ok);
    }

    /// Adds 1 to the counter `count` of a bucket, several times.
    static void count(RespConnection connection, String bucket, int times) throws IOException {
        for (var i = 0; i < times; i++) {
            ok(connection.call("MINIDOTE.UPDATE", bucket, "counter_pn", "count", "increment", "1"));
        }
    }

    /// The reply to MINIDOTE.READ of one counter or flag.
    static Reply value(long number) {
        return new Reply.Many(List.of(new Reply.Number(number)));
    }

    /// The same for a set or register.
    static Reply value(Collection<String> texts) {
        return new Reply.Many(
                List.of(new Reply.Many(texts.stream().<Reply>map(Reply.Text::new).toList())));
    }

    /// The refusals of a new node before it served, and the time until then.
    record Start(long refusals, Duration time) {}

    /// Reads a key from the start of a node on. The first reply with data must have this value.
    static Start awaitFirstReply(NodeProcess node, String key, String value)
            throws InterruptedException {
        var began = Instant.now();
        var refusals = 0L;
        var reply = node.probe("GET", key);
        for (;
                reply.failsWith("LOADING") || reply.failsWith(NodeProcess.NOBODY_LISTENS);
                reply = node.probe("GET", key)) {
            refusals += reply.failsWith("LOADING") ? 1 : 0;
            DoesNotHold.unless(
                    node.isAlive() && began.plus(PATIENCE).isAfter(Instant.now()),
                    "it did not serve within %s: %s",
                    Times.of(PATIENCE),
                    reply);
            Thread.sleep(Duration.ofMillis(2));
        }
        DoesNotHold.unlessEqual("its first reply with data", new Reply.Text(value), reply);
        return new Start(refusals, Duration.between(began, Instant.now()));
    }
}
