package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.link.tls.Tls;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.programs.OnlyLong;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Types the commands of docs/upgrading.md on three machines with the last release, while a client
/// writes: an upgrade, a rollback, and an upgrade for good. Then an edge joins. Each machine has a
/// folder in place of `/opt` and `/usr/local`.
@Timeout(1_800)
@Tag("slow")
@OnlyLong
class UpgradeUnderLoadTest {

    private static final List<String> HUBS = List.of("a", "b", "c");
    private static final String EDGE = "till";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir private Path folder;

    /// For each node: peers, Redis, HTTP.
    private List<Integer> ports = List.of();

    private final AtomicLong acknowledged = new AtomicLong();
    private volatile boolean writes = true;

    @AfterEach
    void stop() throws Exception {
        writes = false;
        InstallingPageTest.run(
                folder, "for each in shop/*/service; do [ ! -e $each ] || $each stop; done");
    }

    @Test
    void clusterIsUpgradedRolledBackUpgradedAndJoinedByAnEdge() throws Exception {
        Program.OPENSSL.require();
        install(Released.requireJar().getParent().getParent());
        var load = new FutureTask<>(this::write);
        Thread.ofPlatform().daemon().start(load);
        awaitWrites();

        assertThat(type("a", "## Check and back up", 0)).contains("serves");
        onEachMachine(0);
        assertThat(status("")).contains("each node can go back");
        onEachMachine(1);
        assertThat(status("")).contains("this level is held");
        for (var name : HUBS) {
            run(name, "rm -r %s/opt/minidote-NEW".formatted(name));
        }
        onEachMachine(0);
        type("a", "## Release the level", 0);
        await().atMost(PATIENCE).until(() -> status("--json").contains("\"complete\":true"));

        run(
                "a",
                "minidote init $PWD; minidote init --edges %s --all $PWD; %s/service start"
                        .formatted(machine(EDGE, HUBS.size()), EDGE));
        awaitWrites();
        writes = false;
        var count = Long.toString(load.get());
        for (var node = 0; node <= HUBS.size(); node++) {
            awaitValue(node, "count", count);
        }
        try (var edge = connect(HUBS.size())) {
            edge.call("SET", "sale", "tea").orFail();
        }
        for (var node = 0; node < HUBS.size(); node++) {
            awaitValue(node, "sale", "tea");
        }
    }

    private void install(Path earlier) throws Exception {
        ports = FreePorts.find(3 * (HUBS.size() + 1));
        var machines = new StringJoiner(",");
        HUBS.forEach(name -> machines.add(machine(name, HUBS.indexOf(name))));
        InstallingPageTest.run(
                folder,
                """
                '%1$s/bin/minidote' init --nodes %3$s shop; cd shop
                mkdir packed; ln -s '%2$s/bin' packed; tar czf minidote-NEW.tar.gz packed
                for each in a b c; do
                    mkdir $each/{opt,bin}; ln -s '%1$s' $each/opt/minidote-OLD
                    ln -s $PWD/$each/opt/minidote-OLD/bin/* $each/bin
                    PATH=$PWD/$each/bin:$PATH $each/service start
                done
                """
                        .formatted(earlier, System.getProperty("minidote.installation"), machines));
    }

    private String machine(String name, int node) {
        return "%s@127.0.0.1:%d:%d:%d"
                .formatted(
                        name,
                        ports.get(3 * node),
                        ports.get(3 * node + 1),
                        ports.get(3 * node + 2));
    }

    /// Types a block of the archive's section on one machine after another.
    private void onEachMachine(int block) throws Exception {
        for (var name : HUBS) {
            type(name, "### The archive", block);
            awaitWrites();
        }
    }

    private String type(String name, String heading, int block) throws Exception {
        return run(
                name,
                InstallingPageTest.blocks("upgrading", heading)
                        .get(block)
                        .replaceAll("\\ba/", name + "/")
                        .replace(" /opt/", " $PWD/%s/opt/".formatted(name))
                        .replace(" /usr/local/bin", " $PWD/%s/bin".formatted(name)));
    }

    private String status(String flags) throws Exception {
        return run("a", "minidote status --config a/minidote.toml " + flags);
    }

    private String run(String name, String commands) throws Exception {
        assertThat(commands).doesNotContain(" /opt", " /usr/local");
        return InstallingPageTest.run(
                folder.resolve("shop"), "PATH=$PWD/%s/bin:$PATH\n%s".formatted(name, commands));
    }

    /// Increments a counter, and changes the node after each failure. The request id makes a retry
    /// count once.
    ///
    /// @return the number of increments
    private long write() throws InterruptedException {
        var node = 0;
        var isOpen = false;
        while (writes || isOpen) {
            try (var client = connect(node)) {
                do {
                    isOpen = true;
                    var id = "increment-" + acknowledged.get();
                    if (client.call("MINIDOTE.ONCE", id, "INCR", "count")
                            instanceof Reply.Failure) {
                        break;
                    }
                    isOpen = false;
                    acknowledged.incrementAndGet();
                    Thread.sleep(5);
                } while (writes);
            } catch (IOException _) {
                // The node stops or starts.
            }
            node = (node + 1) % HUBS.size();
            Thread.sleep(20);
        }
        return acknowledged.get();
    }

    private void awaitWrites() {
        var wanted = acknowledged.get() + 100;
        await().atMost(PATIENCE).until(() -> acknowledged.get() >= wanted);
    }

    private void awaitValue(int node, String key, String value) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    try (var client = connect(node)) {
                        assertThat(client.call("GET", key)).isEqualTo(new Reply.Text(value));
                    }
                });
    }

    private RespConnection connect(int node) throws IOException {
        var own = folder.resolve("shop").resolve(node < HUBS.size() ? HUBS.get(node) : EDGE);
        var tls =
                Tls.toNodes(
                        "", Optional.of(own.resolve("ca.pem")), Optional.empty(), Optional.empty());
        var client =
                RespConnection.open(
                        NodePlace.HOST, ports.get(3 * node + 1), PATIENCE, Optional.of(tls), true);
        client.call("AUTH", Files.readString(own.resolve("password")).strip());
        return client;
    }
}
