package io.minidote.cli;

import static io.minidote.cli.NearHubs.FOLLOWER;
import static io.minidote.cli.ShardsInTest.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.near.NearGroup;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// All tests that need three near hubs with the usual settings, and stop none. They share one
/// group.
@Tag("slow")
@Tag("alone")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class NearGroupTest {

    private static NearHubs hubs;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        hubs = NearHubs.serving(folder, Map.of());
        hubs.client(FOLLOWER)
                .check("CONFIG SET proto-max-bulk-len 8mb", "+OK"); // as at a bare door
    }

    @AfterAll
    static void stop() throws IOException {
        if (hubs != null) {
            hubs.close();
        }
    }

    @AfterEach
    void disconnect() throws IOException {
        hubs.closeClients();
        hubs.restoreFollower();
    }

    @Nested
    class Relays extends NearRelays {
        Relays() {
            super(NearGroupTest.hubs);
        }
    }

    /// Their conversations leave typed objects behind, which an export would refuse.
    @Nested
    @Order(Integer.MAX_VALUE)
    class HandOvers extends NearHandOvers {
        HandOvers() {
            super(NearGroupTest.hubs);
        }
    }

    @Nested
    class Applications extends NearApplications {
        Applications() {
            super(NearGroupTest.hubs);
        }
    }

    @Test
    void cutsCloseNoConnection() throws Exception {
        var primary = hubs.primary();
        var middle = hubs.otherFollower();
        var far = NearHubs.FOLLOWER;
        var operator = hubs.client(far);
        var here = hubs.client(primary);
        var there = hubs.client(far);
        there.check("INCR cuts", ":1");

        assertThat(operator.ask("MINIDOTE.ADMIN cut " + NearHubs.name(primary)))
                .contains("cut off");
        there.check("INCR cuts", ":2");
        here.check("INCR cuts", ":3");
        assertThat(hubs.primary()).isEqualTo(primary);
        eventually(() -> assertThat(hubs.status(far).via()).contains(NearHubs.name(middle)));

        there.check("INCR cuts", ":4");
        assertThat(operator.ask("MINIDOTE.ADMIN cut " + NearHubs.name(middle))).contains("cut off");
        there.check("INCR cuts", ":5");
        here.check("INCR cuts", ":5");

        assertThat(operator.ask("MINIDOTE.ADMIN heal all")).doesNotStartWith("-");
        assertThat(hubs.primary()).isEqualTo(primary);
        eventually(() -> assertThat(here.ask("GET cuts")).isEqualTo("6"));
        here.check("INCR cuts", ":7");
        there.check("INCR cuts", ":8");
    }

    /// A follower decides by its own data whether a new client has to log in.
    @Test
    void everyFollowerHasAChangedUserWhenTheReplyComes() throws Exception {
        var operator = hubs.client(hubs.primary());
        var followers = List.of(FOLLOWER, hubs.otherFollower());
        try {
            for (var round = 0; round < 20; round++) {
                for (var follower : followers) {
                    var isOpen = round % 2 == 1;
                    operator.check(
                            "ACL SETUSER default " + (isOpen ? "resetpass" : "nopass"), "+OK");
                    operator.check(
                            "ACL SETUSER default " + (isOpen ? "nopass" : "resetpass"), "+OK");
                    assertThat(hubs.client(follower).ask("PING"))
                            .startsWith(isOpen ? "+PONG" : "-NOAUTH");
                }
            }
        } finally {
            operator.check("ACL SETUSER default nopass", "+OK");
        }
    }

    /// One follower confirms the deletion at once, and the other is busy for a moment.
    @ParameterizedTest
    @CsvSource({
        "ACL DELUSER gone, :1",
        "MINIDOTE.ONCE deletion ACL DELUSER gone, :1",
        "MULTI; ACL DELUSER gone; EXEC, +OK; +QUEUED; [:1]",
        "MINIDOTE.BEGIN; ACL DELUSER gone; MINIDOTE.COMMIT, +OK; :1; +OK"
    })
    void noFollowerServesADeletedUserAfterTheReply(String commands, String replies)
            throws Exception {
        var operator = hubs.client(hubs.primary());
        var watcher = hubs.client(hubs.primary());
        var reader = hubs.client(FOLLOWER);
        operator.check("ACL SETUSER gone on nopass ~* +@all", "+OK");
        eventually(() -> assertThat(statusOverHttp("gone:any")).isEqualTo(200));
        reader.check("AUTH gone any; READONLY; GET absent", "+OK; +OK; nil");
        Callable<?> deletion =
                () -> {
                    var began = System.nanoTime();
                    operator.check(commands, replies);
                    if (System.nanoTime() - began < NearGroup.WAIT_FOR_ALL.toNanos()) {
                        assertThat(reader.ask("GET absent")).matches("-NOAUTH.*|closed");
                        assertThat(statusOverHttp("gone:any")).isEqualTo(401);
                    }
                    return null;
                };
        Future<?> deleted;
        try (var _ = hubs.occupyWriter(FOLLOWER)) {
            deleted = NearHubs.inBackground(deletion);
            eventually(() -> assertThat(watcher.ask("ACL GETUSER gone")).isEqualTo("nil"));
            watcher.check("SET copied 1", "+OK");
            Thread.sleep(50); // an early reply has come by now
        }
        deleted.get();
    }

    private static int statusOverHttp(String login) throws IOException, InterruptedException {
        var address = URI.create(hubs.nodes.httpAddress(0, FOLLOWER) + "/v1/buckets");
        var basic = "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
        var request = HttpRequest.newBuilder(address).header("Authorization", basic).build();
        try (var http = HttpClient.newHttpClient()) {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }

    @Test
    void aBackupAtAFollowerLacksNoAcknowledgedWrite(@TempDir Path folder) throws Exception {
        var file = folder.resolve("all.backup").toString();
        var at = "" + hubs.port(FOLLOWER);
        var writer = hubs.client(hubs.primary());
        var tool = hubs.client(FOLLOWER);
        writer.check("FLUSHALL", "+OK");
        tool.check("READONLY; GET absent", "+OK; nil"); // it has passed the barrier
        try (var _ = hubs.occupyWriter(FOLLOWER)) {
            writer.check("SET saved 1", "+OK");
            assertThat(tool.ask("MINIDOTE.EXPORT BEGIN")).startsWith("-TIMEOUT");
        }
        assertThat(Said.by("backup", "--at", at, file).out()).contains("saved 1 keys");
        var earlier = Said.by("backup", "--moment", "" + Instant.now(), "--at", at, file);
        assertThat(earlier.out()).as(earlier.err()).contains("saved 1 keys");
    }

    @Test
    void aPrimaryWhoseWriterStaysBusyYields() throws Exception {
        var busy = hubs.primary();
        var other = hubs.otherFollower();
        hubs.client(FOLLOWER).check("INCR busy", ":1");
        int successor;
        try (var _ = hubs.occupyWriter(busy)) {
            successor = hubs.primaryOf(other, FOLLOWER);
            hubs.client(FOLLOWER).check("INCR busy", ":2");
        }
        assertThat(hubs.primary()).isEqualTo(successor);
    }
}
