package io.minidote.cli;

import static io.minidote.cli.NearHubs.FOLLOWER;
import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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

/// All tests that need three near hubs with the usual settings, and stop none. They share one
/// group.
@Tag("slow")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class NearGroupTest {

    private static NearHubs hubs;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        hubs = NearHubs.serving(folder);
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
    }

    @Nested
    class Relays extends NearRelays {
        Relays() {
            super(hubs);
        }
    }

    /// Their conversations leave typed objects behind, which an export would refuse.
    @Nested
    @Order(Integer.MAX_VALUE)
    class HandOvers extends NearHandOvers {
        HandOvers() {
            super(hubs);
        }
    }

    @Nested
    class Applications extends NearApplications {
        Applications() {
            super(hubs);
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
        assertThat(hubs.status(far).via()).contains(NearHubs.name(middle));

        there.check("INCR cuts", ":4");
        assertThat(operator.ask("MINIDOTE.ADMIN cut " + NearHubs.name(middle))).contains("cut off");
        there.check("INCR cuts", ":5");
        here.check("INCR cuts", ":5");

        assertThat(operator.ask("MINIDOTE.ADMIN heal all")).doesNotStartWith("-");
        assertThat(hubs.primary()).isEqualTo(primary);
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

    @Test
    void aPrimaryWhoseWriterStaysBusyYields() throws Exception {
        var busy = hubs.primary();
        var other = hubs.otherFollower();
        hubs.client(FOLLOWER).check("INCR busy", ":1");
        try (var _ = hubs.occupyWriter(busy)) {
            eventually(() ->
                    assertThat(hubs.status(FOLLOWER).primary()).contains(NearHubs.name(other)));
            hubs.client(FOLLOWER).check("INCR busy", ":2");
        }
        assertThat(hubs.primary()).isEqualTo(other);
    }
}
