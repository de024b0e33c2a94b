package io.minidote.torture.environment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.local.NodePlace;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// A server with one reply takes the place of the node. The first write is `INCRBY key 7`.
class IsolatedWritesTest {

    private volatile String reply = "";
    private volatile String key = "";

    @Test
    void anAcknowledgedWriteMustShowOnceOrBeListed() throws IOException {
        try (var server = new ServerSocket(0, 10, InetAddress.getByName(NodePlace.HOST))) {
            Thread.ofPlatform().daemon().start(() -> serve(server));
            var place =
                    new NodePlace("n1", server.getLocalPort(), 0, Path.of("data"), Path.of("log"));
            var writes = new IsolatedWrites(place, "n1");
            reply = ":7";
            writes.writeNext();
            var written = key;
            reply = "-LOADING";
            writes.writeNext();

            reply = "+7";
            assertThat(writes.lacking(place, "")).isEmpty();
            reply = "+14";
            assertThat(writes.lacking(place, "")).hasSize(1);
            reply = "$-1";
            assertThat(writes.lacking(place, "another key")).hasSize(1);
            assertThat(writes.lacking(place, "string 0/" + written)).isEmpty();
        }
    }

    private void serve(ServerSocket server) {
        while (!server.isClosed()) {
            try (var client = server.accept();
                    var in =
                            new BufferedReader(
                                    new InputStreamReader(client.getInputStream(), UTF_8))) {
                for (var count = in.readLine(); count != null; count = in.readLine()) {
                    for (var word = 0; word < Integer.parseInt(count.substring(1)); word++) {
                        in.readLine();
                        var text = in.readLine();
                        key = word == 1 ? text : key;
                    }
                    client.getOutputStream().write((reply + "\r\n").getBytes(UTF_8));
                }
            } catch (IOException _) {
                // The client has gone, or the test is over.
            }
        }
    }
}
