package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Types the commands of docs/moving.md while an application writes.
@Timeout(180)
@Tag("slow")
class MovingPageTest {

    @TempDir Path folder;

    private final AtomicIntegerArray steps = new AtomicIntegerArray(2);
    private volatile boolean stops;

    @Test
    void anApplicationMovesToTwoReplicasAndBack() throws Exception {
        Program.REDIS_CLI.require();
        var peerPort = FreePorts.find(1).getFirst().toString();
        try (var valkey = Peer.source(Program.VALKEY, folder.resolve("valkey"));
                var a =
                        NodeInTest.serving(
                                folder.resolve("a"),
                                Map.of("node.name", "a", "peer.port", peerPort));
                var b =
                        NodeInTest.serving(
                                folder.resolve("b"),
                                Map.of("node.name", "b", "join", NodePlace.HOST + ":" + peerPort));
                var atB = Peer.at(b.port())) {
            var old = valkey.address().getPort();
            var ports = Map.of("6379", old, "6381", a.port(), "6382", b.port());
            Files.writeString(folder.resolve("ports"), old + " " + old + "\n");
            var running = new ArrayList<>(List.of(start(() -> write(0)), start(() -> write(1))));
            try {
                for (var line : Files.readAllLines(Path.of("../docs/moving.md"))) {
                    if (!line.matches(" {4}(minidote|redis-cli) .*") || line.contains(" bench ")) {
                        continue;
                    }
                    var command =
                            Pattern.compile("63\\d\\d")
                                    .matcher(line.strip())
                                    .replaceAll(port -> "" + ports.get(port.group()));
                    if (command.endsWith("&")) {
                        running.add(start(() -> type(command.replace("&", ""))));
                        Peer.until(() -> atB.run("EXISTS counter").number() == 1);
                        assertThat(atB.connection().call("SET", "early", "1"))
                                .matches(it -> it.failsWith("READONLY"));
                        ImportFixture.fails(
                                atB.imports("--follow", "redis://127.0.0.1:" + old),
                                ExitCode.FAILED,
                                "runs at the replica a");
                    } else {
                        type(command);
                    }
                    if (command.contains("REPLICAOF")) {
                        try (var replica = Peer.at(old)) {
                            Peer.until(() ->
                                    replica.run("INFO replication")
                                            .text()
                                            .contains("master_link_status:up"));
                            ImportFixture.fails(
                                    atB.imports("--flush", replica.url()),
                                    ExitCode.FAILED,
                                    "replicates one");
                        }
                    } else if (command.contains("export --switch")) {
                        Files.writeString(folder.resolve("ports"), old + " " + old + "\n");
                    }
                    awaitSteps();
                }
            } finally {
                stops = true;
            }
            for (var each : running) {
                each.get();
            }
            check(old);
            assertThat(Integer.parseInt(atB.run("GET counter").text()))
                    .isBetween(100, steps.get(0) + steps.get(1) - 1);
        }
    }

    private static Future<Object> start(Callable<Object> work) {
        var task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    private void awaitSteps() {
        var wanted = List.of(steps.get(0) + 20, steps.get(1) + 20);
        Peer.until(() -> steps.get(0) >= wanted.get(0) && steps.get(1) >= wanted.get(1));
    }

    /// `minidote` runs in this JVM, with the words that the shell finds.
    private Object type(String command) throws Exception {
        var shell = new Shell(folder);
        if (!command.startsWith("minidote")) {
            return assertThat(shell.run(command)).isEqualTo("OK");
        }
        var words =
                shell.run(command.replaceFirst("minidote", "printf '%s\\\\n'"))
                        .replace("> ports", "> " + folder.resolve("ports"));
        var said = Said.by(words.lines().toArray(String[]::new));
        ImportFixture.succeeds(said);
        return said;
    }

    /// One client. After a refusal it reads its address again, and repeats the command.
    private Object write(int client) throws Exception {
        var peer = connect(client);
        while (!stops) {
            var step = steps.get(client);
            var session = "session:" + client + ":" + step % 50;
            for (var command :
                    List.of(
                            "INCR counter",
                            "RPUSH queue%d %d".formatted(client, step),
                            "LMOVE queue%d done LEFT RIGHT".formatted(client),
                            "HINCRBY " + session + " visits 1",
                            "EXPIRE " + session + " 1000")) {
                while (isRefused(peer, command)) {
                    peer.close();
                    peer = connect(client);
                }
            }
            steps.incrementAndGet(client);
            Thread.sleep(1);
        }
        peer.close();
        return client;
    }

    private static boolean isRefused(Peer peer, String command) {
        try {
            return peer.connection().call(command.split(" ", -1)).failsWith("READONLY");
        } catch (IOException disconnected) {
            return true;
        }
    }

    private Peer connect(int client) throws Exception {
        var ports = "";
        while (!ports.endsWith("\n")) {
            Thread.sleep(2);
            ports = Files.readString(folder.resolve("ports"));
        }
        return Peer.at(Integer.parseInt(ports.strip().split(" ", -1)[client]));
    }

    private void check(int port) throws IOException {
        try (var valkey = Peer.at(port)) {
            var all =
                    IntStream.concat(
                                    IntStream.range(0, steps.get(0)),
                                    IntStream.range(0, steps.get(1)))
                            .sorted()
                            .mapToObj(Integer::toString)
                            .toList();
            assertThat(valkey.run("GET counter").text()).isEqualTo("" + all.size());
            assertThat(valkey.run("SORT done").texts()).isEqualTo(all);
            assertThat(valkey.run("KEYS queue*").many()).isEmpty();
            var visits = 0;
            for (var session : valkey.run("KEYS session:*").texts()) {
                visits += Integer.parseInt(valkey.run("HGET " + session + " visits").text());
                assertThat(valkey.run("TTL " + session).number()).isPositive();
            }
            assertThat(visits).isEqualTo(all.size());
        }
    }
}
