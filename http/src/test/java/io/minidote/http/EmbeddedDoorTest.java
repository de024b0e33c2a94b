package io.minidote.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.node.WrongConfiguration;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The port that a program opens for its node is protected as that of a server is.
@Timeout(60)
class EmbeddedDoorTest {

    @AutoClose private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void theUsersOfTheClusterApply() throws Exception {
        try (var server = new NodeWithRedis();
                var door = HttpDoor.open(HttpDoorOptions.at(0), server.inner())) {
            assertThat(read(door, "", "private")).isEqualTo(200);
            assertThat(server.call("ACL SETUSER ann on nopass ~shop:* +@read +@search"))
                    .isEqualTo("+OK");
            assertThat(server.call("ACL SETUSER default off")).isEqualTo("+OK");

            assertThat(read(door, "", "private")).isEqualTo(401);
            assertThat(read(door, "ann:any", "private")).isEqualTo(403);
            assertThat(read(door, "ann:any", "shop:cart")).isEqualTo(200);
        }
    }

    @Test
    void thePasswordOfTheSettingsApplies(@TempDir Path folder) throws Exception {
        var file = Files.writeString(folder.resolve("password"), "first\n");
        var settings =
                Configuration.defaults().with(Setting.REDIS_PASSWORD_FILE, Optional.of(file));
        try (var db = Minidote.inMemory(settings);
                var door = HttpDoor.open(HttpDoorOptions.at(0), db.node())) {
            assertThat(read(door, "", "k")).isEqualTo(401);
            assertThat(read(door, "default:first", "k")).isEqualTo(200);

            Files.writeString(file, "second\n");
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> read(door, "default:first", "k") == 401);
            assertThat(read(door, "default:second", "k")).isEqualTo(200);
        }
    }

    @Test
    void aPortForOtherMachinesNeedsProtection() {
        var everywhere = Configuration.defaults().with(Setting.HTTP_HOST, "0.0.0.0");
        try (var db = Minidote.inMemory(Configuration.defaults())) {
            assertThatThrownBy(() -> HttpDoor.open(HttpDoorOptions.of(everywhere, "0"), db.node()))
                    .isInstanceOf(WrongConfiguration.class)
                    .hasMessageContaining("unprotected-ports");
        }
    }

    private int read(HttpDoor door, String login, String key)
            throws IOException, InterruptedException {
        var address = "http://127.0.0.1:" + door.address().getPort();
        var request = HttpRequest.newBuilder(URI.create(address + "/v1/objects/0/string/" + key));
        if (!login.isEmpty()) {
            request.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
        }
        return client.send(request.build(), BodyHandlers.discarding()).statusCode();
    }
}
