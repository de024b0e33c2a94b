package io.minidote.cli;

import static io.minidote.cli.NearHubs.FOLLOWER;
import static io.minidote.cli.ShardsInTest.eventually;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The sessions of a follower continue when the primary changes.
abstract class NearHandOvers extends NearClients {

    private static final Path CONVERSATIONS = Path.of("../doors/src/test/conversations/redis");

    private static final String REQUEST = "[a-z]*> .*";

    /// On a busy machine, each hand-over would begin the hashing of a password anew.
    private static final String NEEDS_CALM =
            "(WATCH|MINIDOTE.BEGIN|SCRIPT FLUSH|ACL SETUSER.* [<>#!]).*";

    NearHandOvers(NearHubs hubs) {
        super(hubs);
    }

    /// The other follower becomes the primary.
    @Override
    int otherNode() {
        return FOLLOWER;
    }

    @BeforeEach
    void deleteUser() throws IOException {
        assertThat(other.ask("ACL DELUSER shop")).startsWith(":"); // of an earlier conversation
    }

    /// The conversations that show nothing that differs between nodes, such as clocks.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "client",
                "field-lifetimes",
                "functions",
                "hashes",
                "hyperloglogs",
                "interactive",
                "json",
                "keys",
                "lifetimes",
                "lists",
                "once",
                "places",
                "scans",
                "scripts",
                "sets",
                "sorted-sets",
                "sorting",
                "strings",
                "transactions",
                "users",
                "watch"
            })
    void commandsAreAnsweredAsByALoneNode(String name) throws Exception {
        var lines = Files.readAllLines(CONVERSATIONS.resolve(name + ".txt"));
        var answered = new ArrayList<String>();
        hubs.handOverDuring(() -> answered.addAll(replay(lines, FOLLOWER)));
        assertThat(comparable(answered)).containsExactlyElementsOf(comparable(lines));
    }

    /// A generated id of an entry has the tag of its node, so the primary stays.
    @ParameterizedTest
    @ValueSource(strings = {"streams", "stream-references"})
    void commandsOnStreamsAreAnsweredAsAtThePrimary(String name) throws IOException {
        var lines = Files.readAllLines(CONVERSATIONS.resolve(name + ".txt"));
        var direct = replay(lines, hubs.primary());
        other.check("FLUSHALL", "+OK");
        assertThat(comparable(replay(lines, FOLLOWER)))
                .containsExactlyElementsOf(comparable(direct));
    }

    /// Returns the requests, each followed by its reply.
    ///
    /// A hand-over ends watches and interactive transactions, and other nodes keep their scripts
    /// after a flush. So the primary stays from such a command to the end of its paragraph. It
    /// stays to the very end once the operator would need a password.
    private List<String> replay(List<String> lines, int node) throws IOException {
        var clients = new HashMap<String, InlineClient>();
        var happened = new ArrayList<String>();
        var needsPassword = false;
        try {
            for (var line : lines) {
                if (line.isEmpty() && !needsPassword) {
                    endCalm();
                } else if (line.matches(REQUEST)) {
                    var said = line.split("> ", 2);
                    needsPassword |= said[1].startsWith("ACL SETUSER default >");
                    if (needsPassword || said[1].matches(NEEDS_CALM)) {
                        hubs.calm.lock();
                    }
                    if (!clients.containsKey(said[0])) {
                        clients.put(said[0], hubs.client(node));
                    }
                    clients.get(said[0]).raw(said[1] + "\r\n");
                    happened.addAll(List.of(line, clients.get(said[0]).reply()));
                }
            }
        } finally {
            endCalm();
        }
        return happened;
    }

    /// Each request with its reply, without the parts that may differ.
    private static List<String> comparable(List<String> lines) {
        return IntStream.range(0, lines.size())
                .filter(i -> lines.get(i).matches(REQUEST))
                .filter(i ->
                        !lines.get(i).equals("> SCAN 0 COUNT 1")) // it counts deleted keys, too
                .mapToObj(i ->
                        lines.get(i)
                                + " → "
                                + withoutTime(lines.get(i), withoutServer(lines.get(i + 1))))
                .toList();
    }

    private void endCalm() {
        for (var holds = hubs.calm.getHoldCount(); holds > 0; holds--) {
            hubs.calm.unlock();
        }
    }

    /// Seconds pass during hand-overs.
    private static String withoutTime(String request, String reply) {
        return request.matches("[a-z]*> (TTL|OBJECT IDLETIME) .*")
                ? reply.replaceFirst("^:\\d+$", "seconds")
                : reply;
    }

    /// HELLO and MODULE LIST show the id of the client, and the modules of the server. The one
    /// WAIT, which precedes a faulty HELLO, counts the other nodes. A server has the category
    /// `search`, which a bare door lacks.
    private static String withoutServer(String reply) {
        return reply.replaceFirst("(\"id\", :\\d+, \"mode\"|\"ReJSON\", \"ver\").*", "")
                .replace("\"scripting\", \"search\"", "\"scripting\"")
                .replaceFirst(":[0-2](?=, -ERR Syntax error in HELLO)", ":0");
    }

    @Test
    void noWriteOrMessageIsLostOrRepeated() throws Exception {
        try (var _ = new NearTraffic(hubs, "busy", FOLLOWER)) {
            for (var i = 0; i < 6; i++) {
                hubs.handOver();
            }
        }
    }

    @Test
    void halfARequestAndAnOpenTransactionContinue() throws IOException {
        one.check("SELECT 2; INCR a; MULTI; INCR a; SELECT 3", "+OK; :1; +OK; +QUEUED; +QUEUED");
        one.raw("*3\r\n$3\r\nSET\r\n$1\r\nb\r\n$400000\r\n" + "x".repeat(300_000));
        other.raw("INCRBY c 1");
        hubs.handOver();
        one.raw("x".repeat(100_000) + "\r\n");
        one.check("EXEC; STRLEN b", "+QUEUED; [:2, +OK, +OK]; :400000");
        other.check("2", ":12");
    }

    /// One thread of the primary hashes all these passwords, for longer than a hand-over waits.
    @Test
    void requestsThatWaitForAPasswordContinue() throws IOException {
        one.check("ACL SETUSER shop on >first +@all ~*", "+OK");
        var guest = hubs.client(hubs.primary());
        var passwords = IntStream.range(0, 6).mapToObj(" >p%d"::formatted).collect(joining());
        one.send("ACL SETUSER shop" + passwords + "; INCR after");
        other.check("GET after", "nil");
        guest.send("AUTH shop wrong; PING");
        hubs.handOver();
        one.expect("+OK; :1");
        assertThat(guest.next()).startsWith("-WRONGPASS");
        guest.expect("+PONG");
        other.check("AUTH shop p5", "+OK");
    }

    @Test
    void watchedKeysCountAsChanged() throws IOException {
        one.check("WATCH a", "+OK");
        hubs.handOver();
        one.check("MULTI; INCR a; EXEC", "+OK; +QUEUED; nil array");
        one.check("WATCH a; MULTI; INCR a; EXEC", "+OK; +OK; +QUEUED; [:1]");
    }

    @Test
    void anInteractiveTransactionEndsWithItsConnection() throws IOException {
        one.check("MINIDOTE.BEGIN; INCR a", "+OK; :1");
        hubs.handOver();
        one.expect("closed");
        other.check("GET a", "nil");
    }

    @Test
    void blockedCommandsContinue() throws IOException {
        other.check("XADD events 1-1 f old; XGROUP CREATE events g $", "1-1; +OK");
        var reader = hubs.client(FOLLOWER);
        var consumer = hubs.client(FOLLOWER);
        var named = hubs.client(FOLLOWER);
        one.send("BLMOVE jobs taken LEFT LEFT 0; LLEN taken");
        reader.send("XREAD BLOCK 100000 STREAMS events $");
        consumer.send("XREADGROUP GROUP g c BLOCK 0 STREAMS events >");
        named.send("MINIDOTE.ONCE pop-1 BLPOP named 100");
        hubs.awaitBlocked(4);
        hubs.handOver();
        other.check("RPUSH jobs a; XADD events 2-1 f new; RPUSH named b", ":1; 2-1; :1");
        one.expect("a; :1");
        reader.expect("[[events, [[2-1, [f, new]]]]]");
        consumer.expect("[[events, [[2-1, [f, new]]]]]");
        named.expect("[named, b]");
    }

    /// Both have passed their checks, and wait for the writer when the pause begins.
    @Test
    void writesThatAreHeldBehindTheirChecksContinue() throws Exception {
        var old = hubs.primary();
        var operator = hubs.client(old);
        one.check("EXISTS jobs", ":0");
        other.check("MULTI; INCR a; WAIT 0 0", "+OK; +QUEUED; +QUEUED");
        try {
            try (var _ = hubs.occupyWriter(old)) {
                one.raw("BLPOP jobs 0\r\nLLEN jobs\r\n");
                other.send("EXEC");
                Thread.sleep(100);
                operator.send("CLIENT PAUSE 60000 WRITE");
                Thread.sleep(100);
            }
            operator.expect("+OK");
            hubs.handOver();
        } finally {
            hubs.client(old).check("READONLY; CLIENT UNPAUSE", "+OK; +OK");
        }
        assertThat(other.next()).startsWith("[:1, :");
        other.check("GET a; RPUSH jobs a", "1; :1");
        one.expect("[jobs, a]; :0");
    }

    /// No fourth node exists, so only the time limit ends the wait.
    @Test
    void aWaitForCopiesContinues() throws IOException {
        var id = one.ask("CLIENT ID").substring(1);
        one.check("SET a 1", "+OK");
        one.send("WAIT 3 100000; GET a");
        hubs.awaitBlocked(1);
        var old = hubs.primary();
        hubs.handOver();
        eventually(() -> assertThat(hubs.status(old).tunnels()).isZero());
        eventually(() -> assertThat(other.ask("CLIENT UNBLOCK " + id)).isEqualTo(":1"));
        assertThat(one.next()).matches(":[12]");
        one.expect("1");
    }

    /// At the successor, `$` would skip the entries since the first attempt.
    @Test
    void aBlockedReaderOfAStreamKeepsItsPosition() throws IOException {
        other.check("XADD events 1-1 f old", "1-1");
        other.check("MONITOR", "+OK");
        one.send("XREAD BLOCK 0 STREAMS events $");
        hubs.awaitBlocked(1);
        hubs.handOver();
        hubs.awaitBlocked(1);
        hubs.client(FOLLOWER).check("XADD events 2-1 f new", "2-1");
        one.expect("[[events, [[2-1, [f, new]]]]]");
        var line = other.next();
        while (!line.endsWith("XREAD BLOCK 0 STREAMS events 1-1")) {
            assertThat(line).startsWith("+").doesNotContain("XADD");
            line = other.next();
        }
    }

    /// If each hand-over began the timeout anew, it would never end.
    @Test
    void aBlockedCommandKeepsItsRemainingTime() throws Exception {
        var began = System.nanoTime();
        one.send("BLPOP jobs 1.5");
        other.send("XREAD BLOCK 1500 STREAMS events $");
        hubs.handOverDuring(() -> {
            one.expect("nil array");
            assertThat(Duration.ofNanos(System.nanoTime() - began))
                    .isGreaterThan(Duration.ofMillis(1_400));
            other.expect("nil array");
            return null;
        });
    }

    @Test
    void theSuccessorHasTheScriptsAndSettings() throws IOException {
        one.check("EVAL 'return 1' 0; CONFIG SET notify-keyspace-events E$", ":1; +OK");
        other.check("SUBSCRIBE __keyevent@0__:set", "[subscribe, __keyevent@0__:set, :1]");
        hubs.handOver();
        one.check("EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0; SET a 1", ":1; +OK");
        other.expect("[message, __keyevent@0__:set, a]");
        one.check("CONFIG SET notify-keyspace-events ''", "+OK");
    }

    @Test
    void cachesAreEmptiedAndTrackedAgain() throws IOException {
        one.ask("HELLO 3");
        one.check("CLIENT TRACKING ON BCAST PREFIX a", "+OK");
        var id = other.ask("CLIENT ID").substring(1);
        other.check("SUBSCRIBE __redis__:invalidate", "[subscribe, __redis__:invalidate, :1]");
        var redirecting = hubs.client(FOLLOWER);
        redirecting.check("CLIENT TRACKING ON REDIRECT " + id, "+OK");
        var writer = hubs.client(FOLLOWER);
        for (var i = 0; i < 3; i++) {
            hubs.handOver();
            one.expect(">[invalidate, nil]");
            other.expect("[message, __redis__:invalidate, nil]");
            redirecting.check("EXISTS a" + i, ":0");
            writer.check("SET a%d 1".formatted(i), "+OK");
            assertThat(nextKeys(one)).isEqualTo(">[invalidate, [a%d]]", i);
            assertThat(nextKeys(other)).isEqualTo("[message, __redis__:invalidate, [a%d]]", i);
        }
    }

    @Test
    void aReceiverOfInvalidationsFollowsWithoutASubscription() throws IOException {
        other.ask("HELLO 3");
        var id = other.ask("CLIENT ID").substring(1);
        one.check("CLIENT TRACKING ON REDIRECT " + id, "+OK");
        for (var i = 0; i < 2; i++) {
            hubs.handOver();
            one.check("GET a" + i, "nil");
            other.expect(">[invalidate, nil]");
            one.check("SET a%d 1".formatted(i), "+OK");
            assertThat(nextKeys(other)).isEqualTo(">[invalidate, [a%d]]", i);
        }
    }

    /// The successor would wait for that receiver, and all clients with it.
    @Test
    void aSessionWhoseReceiverHasClosedEndsAtOnce() throws IOException {
        var id = other.ask("CLIENT ID").substring(1);
        one.check("CLIENT TRACKING ON REDIRECT " + id, "+OK");
        other.check("QUIT", "+OK; closed");
        hubs.handOver();
        var began = System.nanoTime();
        one.expect("closed");
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(2));
    }

    /// A session gets a nil at each node that it reaches. A follower that has not heard of the
    /// hand-over yet may send it to the old primary once more.
    private static String nextKeys(InlineClient client) throws IOException {
        var message = client.next();
        return message.endsWith("nil]") ? client.next() : message;
    }

    @Test
    void aMonitorFollowsThePrimary() throws IOException {
        one.check("MONITOR", "+OK");
        hubs.handOver();
        other.check("INCR watched", ":1");
        var line = one.next();
        while (!line.endsWith("INCR watched")) {
            assertThat(line).startsWith("+");
            line = one.next();
        }
    }

    @Test
    void aSlowReaderLeavesWithAllItsReplies() throws IOException {
        one.check("SETRANGE large 999999 x", ":1000000");
        one.raw("GET large\r\n".repeat(12));
        assertThat(one.next().length()).isEqualTo(1_000_000);
        var old = hubs.primary();
        hubs.handOver();
        eventually(() -> assertThat(hubs.status(old).tunnels()).isZero());
        for (var i = 1; i < 12; i++) {
            assertThat(one.next().length()).isEqualTo(1_000_000);
        }
    }
}
