package io.minidote.cli;

import io.minidote.client.RespConnection;
import io.minidote.link.tls.Tls;
import io.minidote.local.NodePlace;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;

/// Protects nodes as docs/installing.md does: one password, and a certificate for each node.
record Secrets(Path folder) {

    static final String PASSWORD = "s3cret";

    static Secrets make(Path folder, String... nodes) throws IOException, InterruptedException {
        Program.OPENSSL.require();
        new Shell(folder)
                .run("minidote-certificates --nodes %s secrets".formatted(String.join(",", nodes)));
        var made = new Secrets(folder.resolve("secrets"));
        for (var node : nodes) {
            Files.writeString(made.file(node, "password"), PASSWORD + "\n");
        }
        return made;
    }

    Path file(String node, String name) {
        return folder.resolve(node).resolve(name);
    }

    Path authority() {
        return folder.resolve("ca.pem");
    }

    Map<String, String> settings(String node) {
        var settings = new TreeMap<String, String>();
        settings.put("redis.password-file", file(node, "password").toString());
        settings.put("peer.tls.ca", file(node, "ca.pem").toString());
        for (var port : List.of("redis", "peer")) {
            settings.put(port + ".tls.certificate", file(node, "node.pem").toString());
            settings.put(port + ".tls.key", file(node, "node.key").toString());
        }
        return settings;
    }

    /// The command that creates the user `shop` in docs/security.md.
    static String[] exampleUser() throws IOException {
        return Files.readAllLines(Path.of("../docs/security.md")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("ACL SETUSER shop "))
                .findFirst()
                .orElseThrow()
                .split(" ");
    }

    /// The environment of a command on the machine of a node.
    static Map<String, String> environment(Map<String, String> settings) {
        var variables = new TreeMap<String, String>();
        settings.forEach((key, value) ->
                variables.put(
                        "MINIDOTE_" + key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"), value));
        return variables;
    }

    /// For a client that shows the certificate of a node, if it is asked for one.
    SSLContext tls(String node) throws IOException {
        return Tls.toNodes(
                "",
                Optional.of(authority()),
                Optional.of(file(node, "node.pem")),
                Optional.of(file(node, "node.key")));
    }

    static RespConnection logIn(int port, SSLContext tls) throws IOException {
        var connection =
                RespConnection.open(
                        NodePlace.HOST, port, ShardsInTest.PATIENCE, Optional.of(tls), true);
        connection.call("AUTH", PASSWORD);
        return connection;
    }
}
