package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.client.Reply;
import io.minidote.local.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `write.sites` at the Redis port, by HTTP and in Java.
@Tag("slow")
class CopiesTest {
    /// A write of each kind. Semicolons divide a pipeline.
    private static final List<String> WRITES =
            List.of(
                    "INCR n",
                    "DEL absent",
                    "SET k 1;GET k;SET k 2",
                    "MULTI;INCR n;EXEC",
                    "EVAL redis.call('incr',KEYS[1]) 1 n",
                    "BLPOP list 0",
                    "INCR strong:n",
                    "RPUSH strong:list x",
                    "BLPOP strong:list 0",
                    "ACL SETUSER app on");

    @TempDir private Path folder;

    private static Reply last(Peer at, String commands) throws IOException {
        return Transcript.send(List.of(commands.split(";", -1)), at.connection()).getLast();
    }

    private static String status(Peer at) throws IOException {
        return at.run("MINIDOTE.ADMIN status").text();
    }

    @Test
    void everyWriteIsAtTheOtherSiteOrIsRefused() throws Exception {
        var ports = FreePorts.find(2);
        try (var a =
                        NodeInTest.serving(
                                folder.resolve("a"),
                                Map.of(
                                        "node.name",
                                        "a",
                                        "node.site",
                                        "Berlin",
                                        "write.sites",
                                        "2",
                                        "write.timeout",
                                        "60 s",
                                        "strong.voters",
                                        "a",
                                        "test.faults",
                                        "true",
                                        "peer.port",
                                        "" + ports.get(0),
                                        "http.port",
                                        "" + ports.get(1)));
                var _ =
                        NodeInTest.serving(
                                folder.resolve("b"),
                                Map.of(
                                        "node.name",
                                        "b",
                                        "node.site",
                                        "paris",
                                        "strong.voters",
                                        "a",
                                        "join",
                                        "127.0.0.1:" + ports.get(0)));
                var client = Peer.at(a.port())) {
            Peer.until(() -> status(client).contains("berlin: a; paris: b"));
            client.run("MINIDOTE.ADMIN strong add strong:*;RPUSH list x y;RPUSH strong:list x y");
            for (var write : WRITES) {
                assertThat(client.run(write + ";WAIT 0 0").number()).as(write).isOne();
            }
            assertThat(status(client))
                    .contains(
                            "each write waits for 2 nodes at 2 sites",
                            "the loss of site berlin would stop strong writes");
            Peer.until(() -> metrics(ports.get(1)).contains("\nminidote_copies_reachable 1"));

            client.run("MINIDOTE.ADMIN cut b");
            Peer.until(() -> status(client).contains("WRITES ARE REFUSED: 1 of 2 required sites"));
            // The alert MinidoteTooFewCopies rests on this metric.
            Peer.until(() -> metrics(ports.get(1)).contains("\nminidote_copies_reachable 0"));
            for (var write : WRITES) {
                assertThat(last(client, write).toString()).as(write).contains("NOREPLICAS");
            }
            assertThat(last(client, "INCR n;GET n").text()).isEqualTo("3");
            assertThat(last(client, "INCR strong:n;GET strong:n").text()).isEqualTo("1");
            client.run(
                    "EVAL_RO return(redis.call('get',KEYS[1])) 1 n;WATCH n;MULTI;GET n;EXEC;PUBLISH news x;XREAD BLOCK 1 STREAMS s 0;MINIDOTE.AFTER NOW");
            assertThatThrownBy(() ->
                            Minidote.over(a.server().node()).counter("0", "java").increment(1))
                    .isInstanceOf(NotDone.NoReplicas.class);
            var response = post(ports.get(1));
            assertThat(response.body()).contains("no-replicas");
            assertThat(response.statusCode()).isEqualTo(503);

            client.run("MINIDOTE.ADMIN heal all");
            Peer.until(() -> post(ports.get(1)).statusCode() == 200);
        }
    }

    private static String metrics(int port) throws IOException, InterruptedException {
        try (var http = HttpClient.newHttpClient()) {
            var address = URI.create("http://127.0.0.1:" + port + "/metrics");
            return http.send(
                            HttpRequest.newBuilder(address).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private static HttpResponse<String> post(int port) throws IOException, InterruptedException {
        try (var http = HttpClient.newHttpClient()) {
            return http.send(
                    HttpRequest.newBuilder(
                                    URI.create(
                                            "http://127.0.0.1:"
                                                    + port
                                                    + "/v1/objects/0/string/greeting"))
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString("{\"assign\": \"hello\"}"))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }
}
