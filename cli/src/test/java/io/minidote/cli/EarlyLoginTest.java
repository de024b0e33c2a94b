package io.minidote.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.cli.server.Server;
import io.minidote.doors.redis.Commands;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.users.LoginBarrier;
import io.minidote.local.ClusterCertificate;
import io.minidote.local.FreePorts;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Logins at a node that does not have its users yet.
@Tag("slow")
class EarlyLoginTest {

    @TempDir private Path folder;

    private final List<Socket> sockets = new ArrayList<>();
    private List<Integer> peerPorts;

    @BeforeEach
    void storeUsers() throws IOException {
        peerPorts = FreePorts.find(2);
        try (var server = Server.open(settings(0, Map.of()));
                var operator = Peer.at(server.redis().getPort())) {
            ShardsInTest.eventually(() -> assertThat(server.node().hasLoaded()).isTrue());
            operator.run("ACL SETUSER app on >pw ~* +@all;ACL SETUSER default >stored");
        }
    }

    @AfterEach
    void disconnect() throws IOException {
        for (var socket : sockets) {
            socket.close();
        }
    }

    @Test
    void loginsWaitUntilTheDiskIsRead() throws IOException {
        try (var node = new Node();
                var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0), node, Admin.none(), NodeInfo.none())) {
            var user = send(door.address(), "AUTH app pw\r\nINCR n");
            var hello = send(door.address(), "HELLO 3 AUTH app pw");
            var unnamed = send(door.address(), "AUTH stored");
            var wrong = send(door.address(), "AUTH app other");
            var seemsOpen = send(door.address(), "AUTH default other\r\nGET n");
            assertThat(send(door.address(), "PING").readLine()).startsWith("-LOADING");

            assertThat(send(door.address(), "SHUTDOWN").readLine()).startsWith("-LOADING");
            node.start(settings(0, Map.of()));
            assertThat(user.lines().limit(2)).containsExactly("+OK", ":1");
            assertThat(hello.readLine()).startsWith("%");
            assertThat(unnamed.readLine()).isEqualTo("+OK");
            assertThat(wrong.readLine()).startsWith("-WRONGPASS");
            assertThat(seemsOpen.readLine()).startsWith("-WRONGPASS");
            assertThat(seemsOpen.readLine()).startsWith("-NOAUTH");
        }
    }

    @Test
    void aJoiningNodeKnowsItsOwnPasswordAndRefusesNoOther() throws IOException {
        var join = Map.of("join", "127.0.0.1:" + peerPorts.getFirst(), "redis.password", "own");
        try (var joining = Server.open(settings(1, join))) {
            var user = send(joining.redis(), "AUTH app pw");
            var second = send(joining.redis(), "AUTH stored");
            var own = send(joining.redis(), "AUTH own");
            var ownRequests = sockets.getLast().getOutputStream();
            assertThat(own.readLine()).isEqualTo("+OK");
            assertThat(status(joining, "default:own")).isEqualTo(200);
            assertThat(status(joining, "default:stored")).isEqualTo(503);
            assertThat(status(joining, "app:pw")).isEqualTo(503);

            try (var _ = Server.open(settings(0, Map.of("peer.password", "own")))) {
                assertThat(user.readLine()).isEqualTo("+OK");
                assertThat(second.readLine()).isEqualTo("+OK");
                ownRequests.write("INCR n\r\n".getBytes(UTF_8));
                assertThat(own.readLine()).isEqualTo(":1");
                assertThat(status(joining, "app:pw")).isEqualTo(200);
                assertThat(status(joining, "app:other")).isEqualTo(401);
            }
        }
    }

    @Test
    void noStrangerJoinsANodeWhoseUsersHavePasswords() throws IOException {
        refusesAStranger(settings(0, Map.of()));
    }

    @Test
    void noStrangerJoinsANodeWhoseClientsNeedCertificates() throws Exception {
        var tls = Files.createDirectory(folder.resolve("tls"));
        ClusterCertificate.make(tls);
        var demanding =
                Map.of(
                        "data.dir", folder.resolve("without-users").toString(),
                        "redis.tls.certificate", tls.resolve("node.pem").toString(),
                        "redis.tls.key", tls.resolve("node.key").toString(),
                        "redis.tls.ca", tls.resolve("ca.pem").toString());
        refusesAStranger(settings(0, demanding));
    }

    private void refusesAStranger(Configuration settings) throws IOException {
        try (var member = Server.open(settings)) {
            ShardsInTest.eventually(() -> assertThat(member.node().hasLoaded()).isTrue());
            var join = Map.of("join", "127.0.0.1:" + peerPorts.getFirst());
            try (var stranger = Server.open(settings(1, join))) {
                ShardsInTest.eventually(() ->
                        assertThat(stranger.node().serving().toString())
                                .contains("asks its clients for a login"));
                assertThat(member.node().view().membership().members()).hasSize(1);
            }
        }
    }

    @Test
    void aProvisionalLoginOfADisabledUserOpensNoCommand() throws IOException {
        try (var server = Server.open(settings(0, Map.of()))) {
            ShardsInTest.eventually(() -> assertThat(server.node().hasLoaded()).isTrue());
            assertThat(
                            send(server.redis(), "AUTH stored\r\nACL SETUSER default off")
                                    .lines()
                                    .limit(2))
                    .containsExactly("+OK", "+OK");
        }
        var join = Map.of("join", "127.0.0.1:" + peerPorts.getFirst(), "redis.password", "own");
        try (var joining = Server.open(settings(1, join));
                var early = Peer.at(joining.redis().getPort())) {
            var monitor = send(joining.redis(), "AUTH own\r\nMONITOR");
            early.run("AUTH own");
            assertThat(monitor.lines().limit(2)).containsExactly("+OK", "+OK");
            assertThat(new LoginBarrier(joining.node()).hasReadDisk()).isTrue();
            assertThat(
                            early.connection()
                                    .call("CONFIG", "SET", "requirepass", "x")
                                    .failsWith("LOADING"))
                    .isTrue();

            try (var member = Server.open(settings(0, Map.of("redis.password", "own")))) {
                assertThat(
                                send(member.redis(), "AUTH own\r\nGET k")
                                        .lines()
                                        .skip(1)
                                        .findFirst()
                                        .orElseThrow())
                        .matches("-(NOAUTH|LOADING).*");
                ShardsInTest.eventually(() -> assertThat(joining.node().hasLoaded()).isTrue());
                assertThat(early.connection().call("GET", "k").failsWith("NOAUTH")).isTrue();
                for (var command : Commands.ALL) {
                    if (command.isThere()
                            && !(command.action() instanceof Command.Action.Contain)
                            && !command.flags().contains("no_auth")) {
                        var request = sample(command);
                        assertThat(early.connection().call(request.split(" ")).toString())
                                .as(request)
                                .contains("NOAUTH");
                    }
                }
                assertThat(monitor.readLine()).isNull();
                assertThat(status(joining, "default:own")).isEqualTo(401);
            }
        }
    }

    @Test
    void aProvisionalLoginCannotAdminister() throws IOException {
        var join = Map.of("join", "127.0.0.1:" + peerPorts.getFirst(), "redis.password", "own");
        try (var joining = Server.open(settings(1, join));
                var early = Peer.at(joining.redis().getPort())) {
            early.run("AUTH own;MINIDOTE.ADMIN STATUS;MINIDOTE.ADMIN members");
            for (var word :
                    List.of(
                            "lost",
                            "digest",
                            "save",
                            "expel",
                            "forget",
                            "rebuild",
                            "leave",
                            "strong",
                            "hold-level",
                            "release-level")) {
                assertThat(early.connection().call("MINIDOTE.ADMIN", word).failsWith("LOADING"))
                        .as(word)
                        .isTrue();
                assertThat(administer(joining, word)).as(word).isEqualTo(503);
            }
            assertThat(administer(joining, "members")).isEqualTo(200);
            assertThat(request(joining, "/v1/lost", "default:own").getResponseCode())
                    .isEqualTo(503);
            var allowed = List.of("config|get", "monitor", "shutdown");
            for (var command : Commands.ALL) {
                if (command.isThere()
                        && !(command.action() instanceof Command.Action.Contain)
                        && command.flags().contains("admin")
                        && !allowed.contains(command.name())) {
                    assertThat(early.connection().call(sample(command).split(" ")).toString())
                            .as(command.name())
                            .contains("LOADING");
                }
            }
            assertThat(send(joining.redis(), "AUTH own\r\nSHUTDOWN").lines().limit(2))
                    .containsExactly("+OK");
        }
    }

    private static String sample(Command command) {
        return command.spoken()
                + " 1".repeat(Math.abs(command.arity()) - (command.isSubcommand() ? 2 : 1));
    }

    private static int administer(Server server, String word) throws IOException {
        var request = request(server, "/v1/admin", "default:own");
        request.setRequestProperty("Content-Type", "application/json");
        request.setDoOutput(true);
        request.getOutputStream().write("{\"words\":[\"%s\"]}".formatted(word).getBytes(UTF_8));
        return request.getResponseCode();
    }

    private Configuration settings(int node, Map<String, String> further) throws IOException {
        var settings = new TreeMap<>(further);
        settings.putAll(Map.of("redis.port", "0", "http.port", "0", "node.name", "n" + node));
        settings.put("peer.port", peerPorts.get(node).toString());
        settings.putIfAbsent("data.dir", folder.resolve("n" + node).toString());
        return NodeInTest.configuration(folder, settings);
    }

    private BufferedReader send(InetSocketAddress door, String requests) throws IOException {
        var socket = new Socket(door.getAddress(), door.getPort());
        sockets.add(socket);
        socket.setSoTimeout(300_000); // the node hashes one password after the other
        socket.getOutputStream().write((requests + "\r\n").getBytes(UTF_8));
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    private static HttpURLConnection request(Server server, String path, String login)
            throws IOException {
        var address = URI.create(server.http().replace("HTTP at ", "") + path);
        var request = (HttpURLConnection) address.toURL().openConnection();
        request.setRequestProperty(
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
        return request;
    }

    private static int status(Server server, String login) throws IOException {
        var request = request(server, "/v1/status", login);
        try {
            return request.getResponseCode();
        } finally {
            request.disconnect();
        }
    }
}
