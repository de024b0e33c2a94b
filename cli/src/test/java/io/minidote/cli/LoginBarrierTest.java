package io.minidote.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.local.FreePorts;
import io.minidote.local.SlowLinks;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Users change at one node, and clients reach the other one before that change does.
@Tag("slow")
class LoginBarrierTest {

    @TempDir private Path folder;

    @Test
    void aLoginIsJudgedBehindTheBarrier() throws IOException {
        var ports = FreePorts.find(4);
        try (var line = new SlowLinks(Duration.ofMillis(100), 10_000_000)) {
            var members =
                    "n0@127.0.0.1:%d,n1@127.0.0.1:%d"
                            .formatted(line.to(ports.get(0)), line.to(ports.get(1)));
            try (var a = start(0, members, ports);
                    var b = start(1, members, ports);
                    var operator = Peer.at(a.port())) {
                for (var login : List.of("AUTH app any", "HELLO 2 AUTH app any")) {
                    operator.run("ACL SETUSER app on nopass ~* +@all");
                    assertThat(replies(b, login + ";GET k")).doesNotContain("Failure");
                    operator.run("ACL SETUSER app off");
                    assertThat(replies(b, login + ";GET k")).contains("WRONGPASS");
                }
                for (var path : List.of("/v1/buckets", "/v1/status")) {
                    operator.run("ACL SETUSER app on");
                    assertThat(status(ports.get(3), path)).as(path).isEqualTo(200);
                    operator.run("ACL SETUSER app off");
                    assertThat(status(ports.get(3), path)).as(path).isEqualTo(401);
                }
                operator.run("ACL SETUSER default off");
                assertThat(replies(b, "GET k")).contains("NOAUTH");
            }
        }
    }

    private NodeInTest start(int index, String members, List<Integer> ports) throws IOException {
        return NodeInTest.serving(
                folder.resolve("n" + index),
                Map.of(
                        "node.name",
                        "n" + index,
                        "nodes",
                        members,
                        "peer.port",
                        "" + ports.get(index),
                        "http.port",
                        "" + ports.get(2 + index),
                        "found",
                        "" + (index == 0),
                        "connect.barrier",
                        "always"));
    }

    private static String replies(NodeInTest node, String commands) throws IOException {
        try (var connection = node.connect()) {
            return Transcript.send(List.of(commands.split(";", -1)), connection).toString();
        }
    }

    private static int status(int port, String path) throws IOException {
        var request =
                (HttpURLConnection)
                        URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        request.setRequestProperty("Connection", "close");
        request.setRequestProperty(
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString("app:any".getBytes(UTF_8)));
        try {
            return request.getResponseCode();
        } finally {
            request.disconnect();
        }
    }
}
