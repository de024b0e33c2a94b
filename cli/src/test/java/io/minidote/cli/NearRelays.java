package io.minidote.cli;

import static io.minidote.cli.NearHubs.FOLLOWER;
import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients of near hubs get the replies of one Redis, at whichever node they are.
abstract class NearRelays extends NearClients {

    /// A client at the primary.
    private InlineClient direct;

    NearRelays(NearHubs hubs) {
        super(hubs);
    }

    @Override
    int otherNode() {
        return hubs.otherFollower();
    }

    @BeforeEach
    void connectToPrimary() throws IOException {
        direct = hubs.client(hubs.primary());
    }

    private long updatesOf(int node) {
        var replica = hubs.nodes.node(0, node);
        return replica.view().clock().get(replica.replica());
    }

    // --- one order

    @Test
    void idsAreUniqueAndLocksHaveOneHolder() throws IOException {
        var rivals = List.of(one, other, direct);
        var ids = new HashSet<String>();
        for (var lock = 0; lock < 50; lock++) {
            for (var rival : rivals) {
                rival.send("INCR id; SET lock:%d mine NX".formatted(lock));
            }
            var replies = new ArrayList<String>();
            for (var rival : rivals) {
                ids.add(rival.next());
                replies.add(rival.next());
            }
            assertThat(replies).containsExactlyInAnyOrder("+OK", "nil", "nil");
        }
        assertThat(ids).hasSize(150);
    }

    @Test
    void aLogoutIsNotUndoneByARefresh() throws IOException {
        for (var i = 0; i < 30; i++) {
            direct.check("SET session ann", "+OK");
            one.send("DEL session");
            other.send("SET session ann XX");
            one.expect(":1");
            assertThat(other.next()).isIn("+OK", "nil");
            direct.check("EXISTS session", ":0");
        }
    }

    @Test
    void theEntriesOfAllNodesFollowThePageThatWasRead() throws IOException {
        var last = "0-0";
        for (var i = 0; i < 30; i++) {
            one.send("XADD events * by one");
            other.send("XADD events * by other");
            var ids = List.of(one.next(), other.next());
            var page = direct.ask("XRANGE events (%s +".formatted(last));
            assertThat(page).contains(ids);
            last = page.replaceAll(".*\\[(\\d+-\\d+), .*", "$1");
        }
    }

    @Test
    void aNewConnectionAtAnyNodeSeesAnAcknowledgedWrite() throws IOException {
        for (var i = 0; i < 30; i++) {
            assertThat(hubs.ask(i % 3, "SET value " + i)).isEqualTo("+OK");
            assertThat(hubs.ask((i + 1) % 3, "GET value")).isEqualTo("" + i);
        }
    }

    @Test
    void eachSentinelNamesItsOwnNode() throws IOException {
        one.check(
                "SET a 1; SENTINEL GET-MASTER-ADDR-BY-NAME mymaster; GET a",
                "+OK; [127.0.0.1, %d]; 1".formatted(hubs.port(FOLLOWER)));
    }

    // --- the state of a session

    @Test
    void aSessionKeepsItsStateOnTheWayThereAndBack() throws IOException {
        assertThat(one.ask("HELLO 3 SETNAME ann")).contains("proto, :3");
        one.check("SELECT 4; HSET h f v; HGETALL h", "+OK; :1; %[f, v]");
        var id = one.ask("CLIENT ID");
        assertThat(one.ask("INFO")).contains("tcp_port:" + hubs.port(FOLLOWER));
        one.check("CLIENT GETNAME; HGETALL h; CLIENT ID", "ann; %[f, v]; " + id);
        one.check("RESET; HGETALL h; CLIENT GETNAME", "+RESET; []; nil");
        one.check("QUIT", "+OK; closed");
    }

    @Test
    void transactionsRunAtThePrimary() throws IOException {
        one.check(
                "MULTI; SELECT 1; INCR a; PING; EXEC; GET a",
                "+OK; +QUEUED; +QUEUED; +QUEUED; [+OK, :1, +PONG]; 1");
        other.check("MULTI; SET a", "+OK; -ERR wrong number of arguments for 'set' command");
        assertThat(other.ask("EXEC")).startsWith("-EXECABORT");

        other.check("WATCH a", "+OK");
        assertThat(other.ask("INFO server")).contains("redis_version");
        other.check("CONFIG GET databases", "[databases, 16]");
        other.check("MULTI; INCR a; EXEC; WATCH a", "+OK; +QUEUED; [:1]; +OK");
        direct.check("INCR a", ":2");
        other.check("MULTI; INCR a; EXEC", "+OK; +QUEUED; nil array");

        other.check("MINIDOTE.BEGIN; INCR a; MINIDOTE.COMMIT; GET a", "+OK; :3; +OK; 3");
    }

    @Test
    void aCommandAboutTheNodeLeavesAnInteractiveTransactionOpen() throws IOException {
        one.check("MINIDOTE.BEGIN; INCR a", "+OK; :1");
        for (var command : List.of("SAVE", "SHUTDOWN", "MINIDOTE.ADMIN status")) {
            assertThat(one.ask(command)).startsWith("-ERR").contains("end the transaction first");
        }
        one.check("MINIDOTE.COMMIT; SAVE; GET a", "+OK; +OK; 1");
    }

    @Test
    void repliesStayOffAcrossMoves() throws IOException {
        one.check("CLIENT REPLY SKIP; INCR a; INCR a", ":2");
        one.check("CLIENT REPLY SKIP; LASTSAVE; INCR a", ":3");
        one.check("CLIENT REPLY OFF; INCR a; LASTSAVE; INCR a; CLIENT REPLY ON; GET a", "+OK; 5");
    }

    @Test
    void aRequestIdCountsOnceAtAllNodes() throws IOException {
        for (var client : List.of(one, other, direct)) {
            client.check("MINIDOTE.ONCE everywhere INCR a", ":1");
        }
    }

    @Test
    void blockedClientsAreServedInTheirOrder() throws IOException {
        one.send("BLPOP jobs 0");
        hubs.awaitBlocked(1);
        other.send("BLPOP jobs 0");
        hubs.awaitBlocked(2);
        direct.check("RPUSH jobs first second", ":2");
        one.expect("[jobs, first]");
        other.expect("[jobs, second]");

        var id = one.ask("CLIENT ID").substring(1);
        one.send("BLPOP jobs 0");
        hubs.awaitBlocked(1);
        other.check("CLIENT UNBLOCK " + id, ":1");
        one.expect("nil array");

        one.send("BLPOP jobs 0");
        hubs.awaitBlocked(1);
        one.close();
        hubs.awaitBlocked(0);
        direct.check("RPUSH jobs kept; LLEN jobs", ":1; :1");
    }

    @Test
    void aClientOfAnotherNodeKillsAScript() throws IOException {
        one.send("EVAL 'while true do end' 0");
        eventually(() -> assertThat(other.ask("SCRIPT KILL")).isEqualTo("+OK"));
        assertThat(one.next()).contains("killed");
    }

    // --- messages

    @Test
    void messagesAndKeyEventsReachSubscribersAtFollowers() throws IOException {
        one.check("SUBSCRIBE news; PSUBSCRIBE __keyevent@0__:*", "[subscribe, news, :1]");
        one.expect("[psubscribe, __keyevent@0__:*, :2]");
        other.check("PUBLISH news hello; PUBSUB NUMSUB news", ":1; [news, :1]");
        one.expect("[message, news, hello]");

        other.check("READONLY; CONFIG SET notify-keyspace-events E$; SET a 1", "+OK; +OK; +OK");
        one.expect("[pmessage, __keyevent@0__:*, __keyevent@0__:set, a]");
        eventually(() ->
                assertThat(hubs.ask(FOLLOWER, "CONFIG GET notify-keyspace-events"))
                        .isEqualTo("[notify-keyspace-events, $E]"));
        other.check(
                "CONFIG SET notify-keyspace-events ''; CONFIG GET notify-keyspace-events",
                "+OK; [notify-keyspace-events, ]");
    }

    @Test
    void trackedKeysAreInvalidated() throws IOException {
        one.ask("HELLO 3");
        one.check("CLIENT TRACKING ON; GET a", "+OK; nil");
        var id = other.ask("CLIENT ID").substring(1);
        other.check("SUBSCRIBE __redis__:invalidate", "[subscribe, __redis__:invalidate, :1]");
        hubs.client(FOLLOWER)
                .check("CLIENT TRACKING ON REDIRECT %s; GET a".formatted(id), "+OK; nil");

        direct.check("SET a 1", "+OK");
        one.expect(">[invalidate, [a]]");
        other.expect("[message, __redis__:invalidate, [a]]");
    }

    @Test
    void theReceiverOfInvalidationsMayAskAboutItsNode() throws IOException {
        other.ask("HELLO 3");
        other.check("GET b", "nil");
        var id = other.ask("CLIENT ID").substring(1);
        one.check("CLIENT TRACKING ON REDIRECT %s; GET a".formatted(id), "+OK; nil");
        other.ask("INFO server");

        direct.check("SET a 1", "+OK");
        other.expect(">[invalidate, [a]]");
    }

    /// Otherwise its client would keep a cache that gets no more invalidations.
    @Test
    void aReceiverOfInvalidationsClosesIfItLeavesItsReaderBehind() throws IOException {
        var id = one.ask("CLIENT ID").substring(1);
        one.check("SUBSCRIBE __redis__:invalidate", "[subscribe, __redis__:invalidate, :1]");
        direct.check("CLIENT TRACKING ON REDIRECT %s; GET a".formatted(id), "+OK; nil");
        var operator = hubs.client(FOLLOWER);
        operator.check("MINIDOTE.WRITES OFF; MINIDOTE.WRITES ON", "+OK; +OK");
        assertThat(one.ask("PING")).isEqualTo("closed");
    }

    @Test
    void aReaderWhoseInvalidationsGoToAnotherConnectionStaysAtItsNode() throws IOException {
        var receiver = hubs.client(FOLLOWER);
        var id = receiver.ask("CLIENT ID").substring(1);
        receiver.check(
                "READONLY; SUBSCRIBE __redis__:invalidate",
                "+OK; [subscribe, __redis__:invalidate, :1]");
        one.check("READONLY; CLIENT TRACKING ON REDIRECT %s; GET a".formatted(id), "+OK; +OK; nil");
        assertThat(one.ask("SET b 1")).startsWith("-READONLY ");

        direct.check("SET a 1; GET b", "+OK; nil");
        receiver.expect("[message, __redis__:invalidate, [a]]");
    }

    @Test
    void connectionsThatAreResetAtOnceLeaveNoTunnel() throws IOException {
        var before = hubs.status(FOLLOWER).tunnels();
        for (var i = 0; i < 200; i++) {
            try (var resets = new Socket(InetAddress.getLoopbackAddress(), hubs.port(FOLLOWER))) {
                resets.setSoLinger(true, 0);
                resets.getOutputStream().write("GET a\r\n".getBytes(StandardCharsets.UTF_8));
            }
        }
        hubs.client(FOLLOWER).check("READONLY; GET a", "+OK; nil");
        eventually(() -> assertThat(hubs.status(FOLLOWER).tunnels()).isLessThanOrEqualTo(before));
    }

    // --- other clients

    @Test
    void theLogOfDenialsHasTheFailedLoginsOfAllNodes() throws IOException {
        assertThat(one.ask("AUTH mallory wrong")).startsWith("-WRONGPASS");
        eventually(() ->
                assertThat(other.ask("ACL LOG 1")).contains("mallory", "addr=" + one.address()));
    }

    @Test
    void listsAndLogsShowTheAddressOfTheClient() throws IOException {
        other.check("CONFIG SET slowlog-log-slower-than 0", "+OK");
        one.check("SET slow 1", "+OK");
        assertThat(other.ask("SLOWLOG GET 1")).contains("[SET, slow, 1], " + one.address());
        other.check("CONFIG SET slowlog-log-slower-than 10000", "+OK");
        assertThat(other.ask("CLIENT LIST"))
                .contains(
                        "addr=%s laddr=127.0.0.1:%d".formatted(one.address(), hubs.port(FOLLOWER)));

        other.check("MONITOR", "+OK");
        one.check("GET slow", "1");
        assertThat(other.next()).endsWith("[0 %s] GET slow".formatted(one.address()));

        direct.check("CLIENT KILL ADDR " + one.address(), ":1");
        one.expect("closed");
    }

    @Test
    void theConnectionsOfAUserCloseAtEveryNode() throws IOException {
        direct.check("ACL SETUSER eve on >secret ~* +@all", "+OK");
        var relayed = hubs.client(FOLLOWER);
        var reader = hubs.client(hubs.otherFollower());
        relayed.check("AUTH eve secret; SET a 1", "+OK; +OK");
        reader.check("AUTH eve secret; READONLY", "+OK; +OK");
        one.check("AUTH eve secret", "+OK");

        other.check("CLIENT KILL USER eve", ":1");
        for (var client : List.of(relayed, reader, one)) {
            client.expect("closed");
        }
        other.check("ACL DELUSER eve", ":1");
    }

    @Test
    void aUserHasItsRightsAtEveryNode() throws IOException {
        other.check("ACL SETUSER ann on >secret ~ann:* +@read +info +reset", "+OK");
        one.check("AUTH ann secret; GET ann:a", "+OK; nil");
        for (var i = 0; i < 2; i++) {
            assertThat(one.ask("GET bob:a")).startsWith("-NOPERM");
            assertThat(one.ask("SET ann:a 1")).startsWith("-NOPERM");
            assertThat(one.ask("INFO server")).contains("tcp_port:" + hubs.port(FOLLOWER));
        }
        assertThat(other.ask("ACL LOG")).contains("bob:a", "addr=" + one.address());

        other.check("ACL SETUSER ann +set; ACL LOG RESET", "+OK; +OK");
        one.check("SET ann:a 1", "+OK");
        var before = updatesOf(FOLLOWER);
        assertThat(one.ask("MINIDOTE.EXPORT BEGIN")).startsWith("-NOPERM");
        one.check("SET ann:a 2", "+OK");
        assertThat(updatesOf(FOLLOWER)).as("a refused tool is relayed").isEqualTo(before);

        other.check("ACL DELUSER ann", ":1");
        assertThat(one.ask("GET ann:a")).matches("-NOAUTH.*|closed");
    }

    // --- commands that stay at their node

    @Test
    void aReadOnlyConnectionReadsAtItsNodeUntilItWrites() throws IOException {
        one.check("SET a 1; READONLY; GET a", "+OK; +OK; 1");
        eventually(() -> assertThat(hubs.status(FOLLOWER).tunnels()).isZero());
        direct.check("CLIENT PAUSE 60000 ALL", "+OK");
        one.check("GET a; MULTI; GET a; EXEC", "1; +OK; +QUEUED; [1]");
        direct.check("CLIENT UNPAUSE", "+OK");

        var before = updatesOf(FOLLOWER);
        for (var write :
                List.of(
                        "INCR a",
                        "MINIDOTE.ONCE read-only INCR a",
                        "EVAL \"return redis.call('INCR', 'a')\" 0",
                        "PUBLISH news hello",
                        "FLUSHDB")) {
            one.check("READONLY", "+OK");
            assertThat(one.ask(write)).doesNotStartWith("-");
        }
        one.check("READONLY; MULTI; GET a; INCR a; EXEC", "+OK; +OK; +QUEUED; +QUEUED; [nil, :1]");
        assertThat(updatesOf(FOLLOWER)).isEqualTo(before);
    }

    @Test
    void aReturnedSessionWaitsUntilItsNodeHasItsWrites() throws Exception {
        one.check("SET a old", "+OK");
        try (var _ = hubs.occupyWriter(FOLLOWER)) {
            one.check("SET a new", "+OK");
            one.send("READONLY; LASTSAVE; GET a");
            one.expect("+OK");
            assertThat(one.next()).startsWith(":");
        }
        one.expect("new");
    }

    @Test
    void aFollowerThatRefusesWritesTakesItsClientsBack() throws IOException {
        var worker = hubs.client(FOLLOWER);
        worker.send("BLPOP jobs 0");
        hubs.awaitBlocked(1);
        one.check("SET a 1", "+OK");
        var operator = hubs.client(FOLLOWER);
        try {
            operator.check("MINIDOTE.WRITES OFF", "+OK");
            assertThat(one.ask("SET a 2")).startsWith("-READONLY");
            assertThat(worker.next()).startsWith("-READONLY");
            one.check("GET a", "1");
        } finally {
            operator.check("MINIDOTE.WRITES ON", "+OK");
        }
        one.check("SET a 3", "+OK");
    }

    @Test
    void toolsWorkAtAFollower(@TempDir Path folder) throws IOException {
        var at = "" + hubs.port(FOLLOWER);
        var backup = folder.resolve("all.backup").toString();
        var dump = folder.resolve("dump.rdb").toString();
        direct.check("SET a 1; RPUSH list x y", "+OK; :2");
        succeeds("backup", "--at", at, backup);
        succeeds("export", "--at", at, dump);
        for (var tool : Map.of("restore", backup, "import", dump).entrySet()) {
            direct.check("FLUSHALL; WAIT 2 0", "+OK; :2");
            succeeds(tool.getKey(), "--at", at, tool.getValue());
            eventually(() ->
                    assertThat(one.ask("DBSIZE")).isEqualTo(":2")); // a tool writes at its node
            one.check("GET a; LRANGE list 0 -1", "1; [x, y]");
        }
    }

    private static void succeeds(String... words) {
        var said = Said.by(words);
        assertThat(said.exitCode()).as(said.err()).isZero();
    }

    // --- other features

    @Test
    void searchSeesTheWritesOfAllNodes() throws IOException {
        one.check("FT.CREATE goods PREFIX 1 good: SCHEMA title TEXT", "+OK");
        other.check("HSET good:1 title shoes", ":1");
        one.check("FT.SEARCH goods shoes NOCONTENT; FT.DROPINDEX goods", "[:1, good:1]; +OK");
    }

    /// No follower can confirm it, so the wait reaches its limit.
    @Test
    void anEditOfAnIndexWaitsForItsCopy() throws Exception {
        var primary = hubs.primary();
        var before = hubs.status(primary).uncopied();
        try (var _ = hubs.occupyWriter(FOLLOWER);
                var _ = hubs.occupyWriter(hubs.otherFollower())) {
            direct.check("FT.CREATE copied PREFIX 1 copied: SCHEMA title TEXT", "+OK");
            eventually(() -> assertThat(hubs.status(primary).uncopied()).isGreaterThan(before));
        }
        direct.check("FT.DROPINDEX copied; WAIT 2 0", "+OK; :2");
    }

    @Test
    void aFollowerListsAndDisconnectsItsRelayedClients() throws Exception {
        one.check("CLIENT SETNAME ann; SET a 1", "+OK; +OK");
        var id = one.ask("CLIENT ID").substring(1);
        var clients = hubs.nodes.httpAddress(0, FOLLOWER) + "/v1/clients";
        var list = HttpRequest.newBuilder(URI.create(clients + "?contains=ann"));
        var disconnect = HttpRequest.newBuilder(URI.create(clients + "/" + id)).DELETE();
        try (var http = HttpClient.newHttpClient()) {
            assertThat(http.send(list.build(), HttpResponse.BodyHandlers.ofString()).body())
                    .contains(one.address(), "\"relayed\":true");
            var _ = http.send(disconnect.build(), HttpResponse.BodyHandlers.discarding());
        }
        one.expect("closed");
    }

    @Test
    void rawCommandsOverHttpAreRelayed() throws Exception {
        var address = URI.create(hubs.nodes.httpAddress(0, FOLLOWER) + "/v1/commands");
        var body = "{\"commands\": [\"INCR a\", \"SELECT 3\", \"INCR a\"]}";
        var request =
                HttpRequest.newBuilder(address)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body));
        direct.check("SET a 41", "+OK");
        var before = updatesOf(FOLLOWER);
        try (var http = HttpClient.newHttpClient()) {
            assertThat(http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body())
                    .contains("{\"integer\":42}", "\"database\":3");
        }
        assertThat(updatesOf(FOLLOWER)).isEqualTo(before);
    }

    @Test
    void onlyThePrimaryEvicts() throws IOException {
        one.check("CONFIG SET maxmemory-policy allkeys-lru maxmemory 2mb", "+OK");
        try {
            for (var key = 0; key < 200; key++) {
                one.check("SET key:%d %s".formatted(key, "x".repeat(30_000)), "+OK");
            }
            eventually(() ->
                    assertThat(Integer.parseInt(one.ask("DBSIZE").substring(1))).isBetween(1, 100));
            assertThat(one.ask("INFO stats")).contains("evicted_keys:0\\r");
        } finally {
            one.check("CONFIG SET maxmemory-policy noeviction maxmemory 0", "+OK");
        }
    }

    // --- bytes

    @Test
    void aClientThatEndsItsInputGetsAllReplies() throws IOException {
        one.send("INCR a; LASTSAVE; INCR a; BLPOP jobs 0; INCR a");
        one.endInput();
        one.expect(":1");
        assertThat(one.next()).startsWith(":");
        one.expect(":2; nil array; :3; closed");
    }

    @Test
    void aProtocolErrorEndsTheConnectionBehindEarlierReplies() throws IOException {
        one.raw("INCR a\r\n*1\r\n+x\r\n");
        one.expect(":1; -ERR Protocol error: expected '$', got '+'; closed");
    }

    @Test
    void valuesOfManyMegabytesPassInBothDirections() throws IOException {
        var value = "0123456789".repeat(600_000);
        for (var key : List.of("first", "again")) {
            one.raw(
                    "*3\r\n$3\r\nSET\r\n$5\r\n%s\r\n$%d\r\n%s\r\n"
                            .formatted(key, value.length(), value));
            one.expect("+OK");
        }
        assertThat(other.ask("GET again").equals(value)).isTrue();
    }

    /// The session returns for LASTSAVE while its replies fill all buffers.
    @Test
    void aClientMaySendEverythingBeforeItReads() throws IOException {
        var value = "x".repeat(40_000);
        var half = ("ECHO " + value + "\r\n").repeat(250);
        one.raw("INCR a\r\n" + half + "LASTSAVE\r\nINCR a\r\n" + half);
        for (var round = 1; round <= 2; round++) {
            one.expect(":" + round);
            for (var i = 0; i < 250; i++) {
                one.expect(value);
            }
            if (round == 1) {
                assertThat(one.next()).startsWith(":");
            }
        }
    }

    @Test
    void aSlowReaderDelaysNoOtherClientOfItsNode() throws IOException {
        direct.check("SETRANGE large 999999 x", ":1000000");
        one.raw("GET large\r\n".repeat(12));
        hubs.client(FOLLOWER).check("INCR a; INCR a", ":1; :2");
        for (var i = 0; i < 12; i++) {
            assertThat(one.next().length()).isEqualTo(1_000_000);
        }
    }
}
