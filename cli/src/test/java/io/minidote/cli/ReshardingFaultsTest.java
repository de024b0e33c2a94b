package io.minidote.cli;

import static io.minidote.cli.Moves.run;
import static io.minidote.cli.ShardsInTest.PATIENCE;
import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.budget.HeapFull;
import io.minidote.client.CommandFailed;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.local.NodePlace;
import io.minidote.migration.move.Access;
import io.minidote.migration.move.DatabaseMove;
import io.minidote.node.Node;
import io.minidote.state.Move;
import io.minidote.state.MoveFact.Phase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Moves that are interrupted, lack a member, or have large keys that change.
@Timeout(180)
@Tag("slow")
class ReshardingFaultsTest {

    /// The first belongs to the first of two shards.
    private static final List<String> KEYS = List.of("b", "a");

    private static final Key<StringValue, StringValue.Operation, StringValue.Effect> ROUND =
            new Key<>(Bytes.of("0"), Bytes.of("round"), StringValue.TYPE);

    @TempDir Path folder;

    /// The network between an importer and the nodes. It breaks for good before a request, so that
    /// the importer can undo nothing, as if it had been killed.
    private static final class Network {
        private final Predicate<String> breaksAt;
        private volatile boolean isBroken;

        Network(Predicate<String> breaksAt) {
            this.breaksAt = breaksAt;
        }

        Access to(int port) {
            return new Access() {
                @Override
                public RespConnection connect() throws IOException {
                    return relayed(port);
                }

                @Override
                public Access at(String host, int other) {
                    return to(other);
                }

                @Override
                public String host() {
                    return NodePlace.HOST;
                }

                @Override
                public int port() {
                    return port;
                }
            };
        }

        private RespConnection relayed(int port) throws IOException {
            try (var relay = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                var connection =
                        RespConnection.open(NodePlace.HOST, relay.getLocalPort(), PATIENCE);
                var importer = relay.accept();
                var node = new Socket(InetAddress.getLoopbackAddress(), port);
                Thread.ofVirtual().start(() -> pass(importer, node, this::stops));
                Thread.ofVirtual().start(() -> pass(node, importer, _ -> isBroken));
                return connection;
            }
        }

        /// The importer asks all shards at once. No request may overtake the one that breaks.
        private synchronized boolean stops(String request) {
            if (!isBroken && breaksAt.test(request)) {
                isBroken = true;
            }
            return isBroken;
        }

        private static void pass(Socket from, Socket to, Predicate<String> breaks) {
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                var buffer = new byte[1 << 16];
                for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
                    if (breaks.test(new String(buffer, 0, length, StandardCharsets.ISO_8859_1))) {
                        return;
                    }
                    to.getOutputStream().write(buffer, 0, length);
                }
            } catch (IOException _) {
                // One side has closed.
            }
        }
    }

    /// Runs a switch through a network that breaks, and returns its error; null if it succeeds.
    private static CommandFailed switches(
            int from, int to, Duration pause, Predicate<String> breaksAt) {
        var network = new Network(breaksAt);
        var move =
                new DatabaseMove(
                        network.to(from), network.to(to), "minidote import "::concat, _ -> {});
        var options = new DatabaseMove.Options(PATIENCE, pause, () -> {}, false);
        try {
            move.switchOver(options);
            return null;
        } catch (CommandFailed failed) {
            return failed;
        }
    }

    static CommandFailed switches(int from, int to, Predicate<String> breaksAt) {
        return switches(from, to, Duration.ofSeconds(8), breaksAt);
    }

    /// The request of this number among those with a word.
    static Predicate<String> at(String word, int number) {
        var count = new AtomicInteger();
        return request ->
                request.contains("\r\n" + word + "\r\n") && count.incrementAndGet() == number;
    }

    private static List<Move> moves(ShardsInTest database, int shards) {
        return IntStream.range(0, shards).mapToObj(i -> database.node(i, 0).view().move()).toList();
    }

    @Test
    void anInterruptionAtAnyStepLeavesAtMostOneDatabaseWritable() throws Exception {
        try (var from = ShardsInTest.serving(folder.resolve("old"), 2, 1, Map.of());
                var to = ShardsInTest.serving(folder.resolve("new"), 2, 1, Map.of())) {
            var counts = new long[2];
            var seen = EnumSet.noneOf(Phase.class);
            var steps = 0;
            for (var step = 1; ; steps++) {
                var failed = switches(from.port(0, 0), to.port(0, 0), at("STEP", step));
                if (failed == null) {
                    break;
                }
                // A request that has passed may still be under way.
                for (var shard = 0; shard < 2; shard++) {
                    from.call(shard, 0, "MINIDOTE.MOVE", "STATE");
                    to.call(shard, 0, "MINIDOTE.MOVE", "STATE");
                }
                var old = moves(from, 2);
                var next = moves(to, 2);
                old.forEach(move -> seen.add(move.phase()));
                next.forEach(move -> seen.add(move.phase()));
                var hasArrived = next.stream().anyMatch(move -> move.phase() == Phase.ARRIVED);
                if (hasArrived) {
                    assertThat(old).noneMatch(Move::takesWrites);
                } else if (old.stream().anyMatch(move -> move.phase() != Phase.CANCELLED)) {
                    assertThat(next).noneMatch(Move::takesReads);
                }
                if (!old.stream().allMatch(Move::takesWrites)) {
                    assertThat(failed).hasMessageContaining("minidote import --switch");
                }
                for (var shard = 0; shard < 2; shard++) {
                    var serving =
                            old.get(shard).takesWrites()
                                    ? from
                                    : next.get(shard).takesWrites() ? to : null;
                    if (serving != null) {
                        assertThat(serving.call(shard, 0, "INCR", KEYS.get(shard)).number())
                                .isEqualTo(++counts[shard]);
                    }
                }
                step = hasArrived ? 2 : step + 1;
            }
            assertThat(steps).isGreaterThanOrEqualTo(16);
            assertThat(Said.by("backup", "--at", "" + from.port(0, 0), folder + "/backup").err())
                    .contains("has moved");
            assertThat(seen).containsAll(EnumSet.range(Phase.PREPARED, Phase.MOVED));
            for (var shard = 0; shard < 2; shard++) {
                assertThat(to.call(shard, 0, "INCR", KEYS.get(shard)).number())
                        .isEqualTo(counts[shard] + 1);
                assertThat(from.call(shard, 0, "INCR", KEYS.get(shard)).failsWith("MOVED"))
                        .isTrue();
            }
        }
    }

    @Test
    void aSwitchRepeatsRefusedRequests() throws Exception {
        try (var from = ShardsInTest.serving(folder.resolve("old"), 1, 1, Map.of());
                var to = ShardsInTest.serving(folder.resolve("new"), 2, 1, Map.of());
                var network = new Forwarder(to.port(0, 0))) {
            for (var key : KEYS) {
                from.call(0, 0, "RPUSH", key, "x").number();
            }
            var isRefused = at("APPLY", 1).or(at("SEALED", 1)).or(at("ARRIVED", 1));
            network.refusal = request -> isRefused.test(request) ? "ERR " + HeapFull.WHY : null;
            var said =
                    Moves.imports(from.port(0, 0), network.port(), "--switch", "--max-pause", "8s");

            assertThat(said.exitCode()).as(said.err()).isZero();
            assertThat((said.out() + said.err()).lines())
                    .filteredOn(line -> line.contains(HeapFull.WHY))
                    .hasSize(3);
            for (var shard = 0; shard < 2; shard++) {
                assertThat(to.call(shard, 0, "LRANGE", KEYS.get(shard), "0", "-1").texts())
                        .containsExactly("x");
            }
        }
    }

    @Test
    void theCopyLastsUntilTheEndOfAHugeKey() throws Exception {
        try (var from = ShardsInTest.serving(folder, 1, 1, Map.of())) {
            for (var i = 0; i < 20; i++) {
                from.call(0, 0, "RPUSH", "list", "x".repeat(100_000)).number();
            }
            var reply =
                    from.call(0, 0, "MINIDOTE.MOVE", "NEXT", "id", "4000000", "16383", "", "0", "0")
                            .many();
            assertThat(reply.get(reply.indexOf(new Reply.Text("copying")) + 1).number()).isOne();
        }
    }

    @Test
    void everyMemberHoldsItsWritesUntilTheSwitchEnds() throws Exception {
        try (var from = ShardsInTest.serving(folder.resolve("old"), 1, 2, Map.of());
                var to = ShardsInTest.serving(folder.resolve("new"), 1, 2, Map.of())) {
            var source = from.port(0, 0);
            var target = to.port(0, 0);
            for (var absent : List.of(from, to)) {
                absent.stop(0, 1);
                var said = Moves.imports(source, target, "--switch", "--timeout", "1500ms");
                assertThat(said.exitCode()).isNotZero();
                assertThat(said.err())
                        .contains(
                                "member s1-b of the " + (absent == from ? "old" : "new"),
                                "nothing was switched");
                from.call(0, 0, "INCR", "n").number();
                absent.start(0, 1, Map.of());
                absent.awaitServing();
            }

            // A member is lost just before the hold.
            var late =
                    switches(
                            source,
                            target,
                            Duration.ofSeconds(2),
                            request -> {
                                if (request.contains("HELD")) {
                                    from.stop(0, 1);
                                }
                                return false;
                            });
            assertThat(late)
                    .hasMessageContainingAll("member s1-b of the old", "takes writes again");
            assertThat(from.call(0, 0, "INCR", "n").number()).isEqualTo(3);
            from.start(0, 1, Map.of());
            from.awaitServing();

            // A held write runs when the move is abandoned.
            assertThat(switches(source, target, at("SEALED", 1))).isNotNull();
            try (var client = from.connect(0, 1)) {
                client.send("INCR", "n");
                client.flush();
                awaitHeld(from.node(0, 1));
                assertThat(Moves.imports(source, target, "--abandon").exitCode()).isZero();
                assertThat(client.receive().number()).isEqualTo(4);
            }
            assertThat(to.call(0, 0, "SET", "stray", "1").text()).isEqualTo("OK");
            assertThat(Moves.imports(source, target, "--switch").err()).contains("--flush");
            to.call(0, 0, "FLUSHALL").text();

            // A member restarts during the hold, and its held requests are redirected.
            assertThat(switches(source, target, at("MOVED", 1))).hasMessageContaining("--switch");
            from.stop(0, 1);
            from.start(0, 1, Map.of());
            from.awaitServing();
            try (var client = from.connect(0, 1)) {
                for (var request : List.of("INCR n", "GET n", "MULTI", "INCR n", "EXEC")) {
                    client.send(request.split(" "));
                }
                client.flush();
                awaitHeld(from.node(0, 1));
                Moves.switches(source, target);
                var moved = new Reply.Failure("MOVED 3432 127.0.0.1:" + target);
                var replies = new ArrayList<Reply>();
                while (replies.size() < 5) {
                    replies.add(client.receive());
                }
                assertThat(replies)
                        .containsExactly(
                                moved,
                                moved,
                                new Reply.Text("OK"),
                                new Reply.Text("QUEUED"),
                                moved);
            }
            assertThat(to.call(0, 1, "GET", "n").text()).isEqualTo("4");
        }
    }

    @Test
    void bothDatabasesMayHavePasswordsAndTls() throws Exception {
        var secrets = Secrets.make(folder, "s1-a", "s2-a");
        try (var from = new ShardsInTest(folder.resolve("old"), 2, 1, Map.of());
                var to = new ShardsInTest(folder.resolve("new"), 2, 1, Map.of())) {
            for (var shard = 0; shard < 4; shard++) {
                (shard < 2 ? from : to)
                        .start(shard % 2, 0, secrets.settings(ShardsInTest.name(shard % 2, 0)));
            }
            from.awaitServing();
            to.awaitServing();
            var tls = secrets.tls("s1-a");
            try (var client = Secrets.logIn(from.port(0, 0), tls)) {
                run(client, "ACL SETUSER app on >app ~* +@all -flushall");
            }
            try (var client = Secrets.logIn(from.port(1, 0), tls)) {
                run(client, "SET a 1", "ACL SETUSER app on >app ~* +@all -flushall");
                assertThat(client.call("AUTH", "app", "app").text()).isEqualTo("OK");
                assertThat(client.call("MINIDOTE.MOVE", "STATE").failsWith("NOPERM")).isTrue();
            }
            var password = secrets.file("s1-a", "password").toString();
            var authority = secrets.authority().toString();
            var said =
                    Moves.imports(
                            from.port(0, 0),
                            to.port(0, 0),
                            "--switch",
                            "--max-pause",
                            "8s",
                            "--source-password-file",
                            password,
                            "--source-tls-ca",
                            authority,
                            "--password-file",
                            password,
                            "--tls-ca",
                            authority,
                            "--publish",
                            "touch " + folder.resolve("published"));
            assertThat(said.exitCode()).as(said.err()).isZero();
            assertThat(said.out() + said.err())
                    .contains(
                            "run: minidote import --switch rediss://127.0.0.1:" + from.port(0, 0),
                            "--source-password-file " + password,
                            "--publish 'touch ")
                    .doesNotContain(Secrets.PASSWORD);
            assertThat(folder.resolve("published")).exists();
            try (var client = Secrets.logIn(to.port(1, 0), tls)) {
                assertThat(client.call("AUTH", "app", "app").text()).isEqualTo("OK");
                assertThat(client.call("GET", "a").text()).isEqualTo("1");
            }
        }
    }

    private static void awaitHeld(Node node) {
        eventually(() -> {
            var waiting = new CompletableFuture<Integer>();
            node.inspect(status -> waiting.complete(status.waitingRequests()));
            assertThat(waiting.get()).isPositive();
        });
    }

    @Test
    void anInterruptedCopyResumesAndLargeKeysTravelAsChanges() throws Exception {
        try (var from = ShardsInTest.serving(folder.resolve("old"), 1, 2, Map.of());
                var to = ShardsInTest.serving(folder.resolve("new"), 1, 1, Map.of());
                var a = from.connect(0, 0);
                var b = from.connect(0, 1)) {
            var source = from.port(0, 0);
            var target = to.port(0, 0);
            fill(a);
            run(b, "MINIDOTE.AFTER " + a.call("MINIDOTE.CLOCK").text());
            assertThat(switches(source, target, at("APPLY", 2))).isNotNull();
            assertThat(switches(source, target, at("NEXT", 2))).isNotNull();
            var follower = Moves.follows(source, target);
            eventually(() ->
                    assertThat(to.node(0, 0).view().bucket(Bytes.of("app")).count()).isEqualTo(2));
            awaitRound(a, to, 0);
            var copied = received(to);

            var random = new Random(57);
            for (var round = 0; round < 30; round++) {
                change(round % 2 == 0 ? a : b, random);
                run(a, "MINIDOTE.AFTER " + b.call("MINIDOTE.CLOCK").text());
                awaitRound(a, to, round + 1);
                run(b, "MINIDOTE.AFTER " + a.call("MINIDOTE.CLOCK").text());
            }
            var expected = Moves.data(from.node(0, 0));
            expected.remove("app/rw"); // no command expresses its changes
            awaitRound(a, to, 30);
            assertThat(Moves.data(to.node(0, 0)).entrySet().containsAll(expected.entrySet()))
                    .isTrue();
            assertThat(received(to) - copied).isLessThan(copied / 4);

            // The restart of the source's member loses the list of changed keys.
            from.stop(0, 0);
            run(b, "DEL key:1", "DEL set");
            from.start(0, 0, Map.of());
            from.awaitServing();
            change(b, random);
            Moves.switches(source, target);
            assertThat(Moves.data(to.node(0, 0)))
                    .isEqualTo(Moves.data(from.node(0, 1)))
                    .doesNotContainKey("0/key:1");
            assertThat(follower.get().exitCode()).as(follower.get().err()).isZero();
        }
    }

    /// Waits until the follower has carried all earlier changes. The second mark is in a later
    /// round.
    private static void awaitRound(RespConnection old, ShardsInTest to, int round)
            throws IOException {
        for (var mark : List.of("first", "" + round)) {
            run(old, "SET round " + mark);
            eventually(() ->
                    assertThat(to.node(0, 0).view().read(ROUND).value()).isEqualTo(Bytes.of(mark)));
        }
    }

    private static long received(ShardsInTest database) throws IOException {
        var info = database.call(0, 0, "INFO", "stats").text();
        return Long.parseLong(info.replaceFirst("(?s).*total_net_input_bytes:(\\d+).*", "$1"));
    }

    private static void fill(RespConnection client) throws IOException {
        var script =
                """
                local text = string.rep('x', 100)
                for i = 1, 1000 do
                  redis.call('RPUSH', '{b}list', text .. i)
                  redis.call('HSET', '{b}hash', i, text)
                  redis.call('ZADD', '{b}scores', i / 7, text .. i)
                  redis.call('XADD', '{b}stream', i .. '-1', 'f', text)
                end
                redis.call('SETRANGE', '{b}text', 100000, text)
                redis.call('XGROUP', 'CREATE', '{b}stream', 'g', 0)
                """;
        assertThat(client.call("EVAL", script, "1", "{b}list"))
                .isNotInstanceOf(Reply.Failure.class);
        var elements =
                String.join(
                        " ",
                        IntStream.range(0, 2_000).mapToObj("element:%030d"::formatted).toList());
        run(
                client,
                "SADD set " + elements,
                "MINIDOTE.UPDATE app set_rw rw add " + elements,
                "MINIDOTE.UPDATE app set_aw aw add " + elements);
        run(
                client,
                IntStream.range(0, 3_000)
                        .mapToObj("SET key:%d 1"::formatted)
                        .toArray(String[]::new));
    }

    private static void change(RespConnection client, Random random) throws IOException {
        var n = 1 + random.nextInt(900);
        var requests =
                new ArrayList<>(
                        List.of(
                                "RPUSH {b}list r" + n,
                                "LPOP {b}list",
                                "LSET {b}list " + n + " set",
                                "LINSERT {b}list BEFORE set i" + n,
                                "LREM {b}list 1 set",
                                "HINCRBY {b}hash count 1",
                                "HDEL {b}hash " + n,
                                "HEXPIRE {b}hash 100000 FIELDS 1 " + (n + 1),
                                "HPERSIST {b}hash FIELDS 1 " + (n + 1),
                                "EXPIRE {b}hash " + (100_000 + n),
                                "ZINCRBY {b}scores 0.1 z",
                                "ZPOPMIN {b}scores",
                                "SADD set s" + n,
                                "SPOP set",
                                "SETRANGE {b}text " + 100 * n + " new",
                                "APPEND {b}text more",
                                "XADD {b}stream * f " + n,
                                "XREADGROUP GROUP g c" + n % 3 + " COUNT 2 STREAMS {b}stream >",
                                "XACK {b}stream g " + n % 20 + "-1",
                                "XCLAIM {b}stream g thief 0 " + n % 20 + "-1",
                                "XDEL {b}stream " + n % 40 + "-1",
                                "XTRIM {b}stream MINID " + n % 5,
                                "MINIDOTE.UPDATE app set_aw aw add a" + n,
                                "MINIDOTE.UPDATE app set_rw rw add a" + n));
        requests.removeIf(_ -> random.nextInt(3) == 0);
        run(client, requests.toArray(String[]::new));
    }
}
