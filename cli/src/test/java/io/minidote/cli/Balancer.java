package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntFunction;

/// HAProxy with the configuration of `deploy/haproxy`.
record Balancer(Process process, Path logFile) implements AutoCloseable {

    static String shipped() throws IOException {
        return Files.readString(Path.of("../deploy/haproxy/haproxy.cfg"));
    }

    /// The file without its shards.
    static String defaults() throws IOException {
        var text = shipped();
        return text.substring(0, text.indexOf("\nlisten "));
    }

    /// The defaults of the file with its lines for TLS, and the client certificate that they name.
    static String securedDefaults(Secrets secrets, String client) throws IOException {
        Files.writeString(
                secrets.folder().resolve("haproxy.pem"),
                Files.readString(secrets.file(client, "node.pem"))
                        + Files.readString(secrets.file(client, "node.key")));
        return defaults().replace("#default-server", "default-server");
    }

    /// The first section of the file, for a shard with any number of members.
    ///
    /// @param member the two ports of a member, as in `6379 port 8080`
    static String section(int port, int members, IntFunction<String> member) throws IOException {
        var text = shipped();
        var lines = text.substring(text.indexOf("listen s1")).lines().limit(4).toList();
        var section = new StringBuilder("\nlisten at" + port + "\n");
        section.append(lines.get(1).replace(":7001", ":" + port)).append('\n');
        for (var i = 0; i < members; i++) {
            var server = "server m%d 127.0.0.1:%s".formatted(i, member.apply(i));
            section.append(lines.get(i == 0 ? 2 : 3).replaceFirst("server .* port 8080", server));
            section.append('\n');
        }
        return section.toString();
    }

    static Balancer start(Path folder, String configuration) throws IOException {
        Program.HAPROXY.require();
        assertThat(configuration).doesNotContain(".example");
        var file = Files.writeString(folder.resolve("haproxy.cfg"), configuration);
        var log = folder.resolve("haproxy.log");
        return new Balancer(
                new ProcessBuilder("/usr/sbin/haproxy", "-db", "-n", "200", "-f", file.toString())
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start(),
                log);
    }

    String log() throws IOException {
        return Files.readString(logFile);
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
