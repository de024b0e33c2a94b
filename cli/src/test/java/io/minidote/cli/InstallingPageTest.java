package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.RespConnection;
import io.minidote.link.tls.Tls;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.programs.OnlyLong;
import io.minidote.programs.Program;
import io.minidote.programs.RedisServer;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Types the commands of docs/installing.md and docs/security.md. Only addresses change: each
/// machine is a folder, with ports of its own on loopback.
@Timeout(600)
@Tag("slow")
class InstallingPageTest {

    /// Both work on the folder that is named after the host.
    private static final String MACHINES =
            """
            ssh() { (cd "machines/$1" && shift && bash -c "$*"); }
            scp() { local to=${!#}; mkdir -p "machines/${to%%:*}" && cp "${@:1:$#-1}" "machines/${to/://}"; }
            """;

    private static final List<String> NAMES = List.of("a", "b", "c");

    /// For the nodes and the balancer of two shards.
    private static final int PORTS = 8;

    @TempDir private Path temporary;

    private Path folder;
    private RedisServer valkey;
    private Map<String, Object> data;

    @BeforeEach
    void startValkey() throws IOException {
        Program.OPENSSL.require();
        Program.REDIS_CLI.require();
        folder = Files.createDirectory(temporary.resolve("my files"));
        valkey = Peer.source(Program.VALKEY, temporary.resolve("valkey"));
        try (var source = Peer.at(valkey.address().getPort())) {
            source.run(
                    "SET greeting hello;HSET user name Ada;RPUSH jobs a b;ZADD top 1 a;SET code 7 EX 9999");
            source.repeat(50, "SET key# #");
            data = source.contents();
        }
    }

    @AfterEach
    void stop() throws Exception {
        if (valkey != null) {
            valkey.close();
            run(
                    "shopt -s nullglob; for each in machines/10.*/*/service; do $each stop & done; wait");
        }
    }

    @Test
    void threeSecuredReplicasHaveTheDataAfterEightCommands() throws Exception {
        var blocks = blocks("## Three secured replicas");
        install(blocks.getFirst());
        for (var name : NAMES) {
            eventually(() -> assertThat(contents(name)).isEqualTo(data));
            checkProtection(name);
        }
        assertThat(type(blocks.getLast()))
                .contains("serves")
                .doesNotContain("UNPROTECTED")
                .endsWith("hello");
        assertThat(folder.resolve("machines/10.0.0.1/monday.backup")).isNotEmptyFile();

        type(blocks("### A further machine").getFirst());
        eventually(() -> assertThat(contents("d")).isEqualTo(data));

        var all = List.of("a", "b", "c", "d");
        changePassword(all, "OK");
        renewCertificates(all);
        replaceAuthority(all);

        // A second copy finds its ports taken.
        assertThat(run("! shop/d/service start")).contains("the node has ended");
    }

    @Test
    @OnlyLong
    void twoSecuredShardsHaveTheDataAfterEightCommands() throws Exception {
        Program.HAPROXY.require();
        var blocks = blocks("## Two secured shards");
        install(blocks.getFirst());
        for (var name : NAMES) {
            eventually(() -> {
                var first = contentsOfShard(name + "/s1");
                var both = new TreeMap<>(contentsOfShard(name + "/s2"));
                assertThat(both)
                        .isNotEmpty()
                        .doesNotContainKeys(first.keySet().toArray(String[]::new));
                both.putAll(first);
                assertThat(both).isEqualTo(data);
            });
        }
        checkProtection("b/s2");
        assertThat(type(blocks.getLast())).contains("serves", "s2").endsWith("hello");

        changePassword(List.of("a/s1", "a/s2", "b/s1", "b/s2", "c/s1", "c/s2"), "OK\nOK");

        // The second shard has the greeting.
        run("kill -9 $(cat machines/10.0.0.1/a/s2/minidote.pid)");
        var read = blocks.getLast().lines().toList().getLast();
        eventually(() -> assertThat(type(read + " || true")).isEqualTo("hello"));
        assertThat(run("ssh 10.0.0.1 a/service start"))
                .containsOnlyOnce("runs already")
                .containsOnlyOnce("Redis at");
        eventually(() -> assertThat(contentsOfShard("a/s2")).containsKey("0/greeting"));
    }

    private void changePassword(List<String> nodes, String replies) throws Exception {
        var old = password();
        var steps = blocks("security", "### Changing the password");
        assertThat(follow(steps.get(0))).isEqualTo(replies);
        assertThat(password()).isNotEqualTo(old);
        eventually(() ->
                assertThat(List.of(logIn(nodes.getLast(), old), logIn(nodes.getLast(), password())))
                        .containsOnly("OK"));
        follow(steps.get(1));
        for (var node : nodes) {
            eventually(() ->
                    assertThat(run("cat machines/10.*/" + node + "/minidote.log"))
                            .contains("the password changed"));
        }
        assertThat(logIn(nodes.getFirst(), old)).isEqualTo("OK");
        assertThat(follow(steps.get(2))).isEqualTo(replies);
        for (var node : nodes) {
            eventually(() -> assertThat(logIn(node, old)).contains("WRONGPASS"));
            assertThat(logIn(node, password())).isEqualTo("OK");
        }
    }

    private void renewCertificates(List<String> nodes) throws Exception {
        var old = run("cp shop/ca.pem client.pem; cat shop/a/node.pem");
        follow(blocks("security", "### Renewing certificates").getFirst());
        assertThat(run("cat shop/a/node.pem")).isNotEqualTo(old);
        awaitCertificates(nodes);
    }

    private void replaceAuthority(List<String> nodes) throws Exception {
        var steps = blocks("security", "### Replacing the authority");
        run("cp shop/a/node.pem stolen.pem");
        for (var step : steps) {
            follow(step);
            awaitCertificates(nodes);
            run("cp shop/ca.pem client.pem");
        }
        assertThat(
                        run(
                                "for ca in shop/ca.pem machines/10.*/*/ca.pem; do openssl verify -trusted $ca stolen.pem || true; done"))
                .contains("verification failed")
                .doesNotContain("OK");
        eventually(() -> assertThat(follow("ask password 'SET replaced yes'")).isEqualTo("OK"));
        for (var node : nodes) {
            eventually(() -> assertThat(contents(node)).containsKey("0/replaced"));
        }
        run("minidote-certificates --renew shop");
    }

    /// Waits until each node presents the certificate in its folder to a client with `client.pem`.
    private void awaitCertificates(List<String> nodes) throws Exception {
        for (var node : nodes) {
            var wanted = run("cat shop/%c/node.pem".formatted(node.charAt(0)));
            var client =
                    "openssl s_client -CAfile client.pem -connect %s:%d || true"
                            .formatted(NodePlace.HOST, port(node));
            eventually(() -> assertThat(run(client)).contains(wanted, "Verification: OK"));
        }
    }

    /// Runs a step of docs/security.md. It finds all machines at loopback, as machines.txt says.
    private String follow(String step) throws Exception {
        run("mkdir -p machines/127.0.0.1; cd machines/127.0.0.1; ln -sf ../10.*/? .");
        return run(blocks("security", "## Changing secrets").getFirst() + "\n" + step);
    }

    private void install(String commands) throws Exception {
        assertThat(commands.lines())
                .hasSizeLessThanOrEqualTo(8)
                .noneMatch(line -> line.matches(".*[;&|(].*"));
        type(commands);
    }

    private static List<String> blocks(String heading) throws IOException {
        return blocks("installing", heading);
    }

    /// The blocks of commands between a heading and the next one.
    static List<String> blocks(String name, String heading) throws IOException {
        var page = Files.readString(Path.of("../docs/" + name + ".md")) + "\n#";
        var start = page.indexOf("\n" + heading + "\n");
        return Pattern.compile("(?m)(^ {4}.*\n)+")
                .matcher(page.substring(start, page.indexOf("\n#", start + 1)))
                .results()
                .map(block -> block.group().strip())
                .toList();
    }

    private String type(String commands) throws Exception {
        var text =
                commands.replace("10.0.0.9:6379", NodePlace.HOST + ":" + valkey.address().getPort())
                        .replace("-h 10.0.0.1", "-h " + NodePlace.HOST);
        for (var machine = 1; machine <= 4; machine++) {
            if (text.contains("@10.0.0." + machine)) {
                text =
                        text.replace(
                                "@10.0.0." + machine,
                                "@" + NodePlace.HOST + ":" + firstOfFreePorts());
            }
        }
        if (text.contains("-p 6379")) {
            text = text.replace("-p 6379", "-p " + port("a"));
        }
        if (text.contains("-p 7001")) {
            text =
                    text.replace(
                            "-p 7001",
                            "-p " + settings("a/s1").shards().orElseThrow().own().port());
        }
        assertThat(text.replaceAll("ssh \\S+|(?m)\\S+:[a-d]?$", ""))
                .as("no command leaves loopback")
                .doesNotContain("10.0.0.");
        return run(text);
    }

    private String run(String commands) throws Exception {
        return run(folder, commands);
    }

    /// Runs commands with the installed program, and with folders in place of machines.
    static String run(Path folder, String commands) throws Exception {
        return new Shell(folder)
                .run(
                        "set -e; PATH='%s/bin':$PATH; export MINIDOTE_JAVA_HOME='%s' MINIDOTE_JAVA_OPTS='%s'\n"
                                        .formatted(
                                                System.getProperty("minidote.installation"),
                                                System.getProperty("java.home"),
                                                System.getProperty(
                                                        "minidote.installation.options", ""))
                                + MACHINES
                                + commands);
    }

    static int firstOfFreePorts() throws IOException {
        for (var attempt = 0; attempt < 10; attempt++) {
            var ports = FreePorts.find(PORTS);
            if (ports.getLast() - ports.getFirst() == PORTS - 1) {
                return ports.getFirst();
            }
        }
        throw new IOException("no free ports follow each other");
    }

    private Configuration settings(String node) throws IOException {
        return Configuration.load(folder.resolve("shop/" + node + "/minidote.toml"));
    }

    private int port(String node) throws IOException {
        return settings(node).get(Setting.REDIS_PORT);
    }

    private String password() throws IOException {
        return Files.readString(folder.resolve("shop/password")).strip();
    }

    /// Checks the name in the certificate.
    private RespConnection connect(String node) throws IOException {
        var tls =
                Tls.toNodes(
                        "",
                        Optional.of(folder.resolve("shop/ca.pem")),
                        Optional.empty(),
                        Optional.empty());
        return RespConnection.open(
                        NodePlace.HOST, port(node), Peer.PATIENCE, Optional.of(tls), true)
                .inBytes();
    }

    private String logIn(String node, String password) throws IOException {
        try (var connection = connect(node)) {
            var reply = connection.call("AUTH", password);
            return reply.failsWith("WRONGPASS") ? "WRONGPASS" : reply.text();
        }
    }

    /// Shards have `connect.hand-back`: a node closes its connections once for each member that
    /// became ready after it.
    private Map<String, Object> contentsOfShard(String node) throws IOException {
        for (var other = 1; other < NAMES.size(); other++) {
            try {
                return contents(node);
            } catch (EOFException closed) {
                var log =
                        "machines/10.0.0.%d/%s/minidote.log"
                                .formatted(NAMES.indexOf(node.substring(0, 1)) + 1, node);
                if (!Files.readString(folder.resolve(log)).contains("(connect.hand-back)")) {
                    throw closed;
                }
            }
        }
        return contents(node);
    }

    private Map<String, Object> contents(String node) throws IOException {
        try (var peer = new Peer(port(node), connect(node))) {
            peer.run("AUTH " + password());
            return peer.contents();
        }
    }

    private void checkProtection(String node) throws IOException {
        try (var secured = connect(node)) {
            assertThat(secured.call("GET", "greeting").failsWith("NOAUTH")).isTrue();
        }
    }

    static void eventually(ThrowingRunnable check) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .atMost(Peer.PATIENCE)
                .untilAsserted(check);
    }
}
