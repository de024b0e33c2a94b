package io.minidote.cli;

import static io.minidote.cli.Moves.run;
import static io.minidote.cli.ShardsInTest.PATIENCE;
import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.api.Watch;
import io.minidote.base.Bytes;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Watched;
import io.minidote.shard.Slots;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/// One move from a cluster of two members without shards to two shards, and its results.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("slow")
class ReshardingTest {

    private static final String LIBRARY =
            "#!lua name=%s\nredis.register_function('%<s', function() return 7 end)";

    private static final String[] EVERY_TYPE = {
        "SET s text EX 100000",
        "INCRBY n 5",
        "HSET h a 1 b 2",
        "HEXPIRE h 100000 FIELDS 1 a",
        "RPUSH l 1 2 3",
        "SADD set x y",
        "ZADD z 0.1 a 2 b",
        "PFADD hll a b c",
        "XADD x 1-1 a 1",
        "XADD x 2-1 a 2",
        "XGROUP CREATE x g 0",
        "XREADGROUP GROUP g ann COUNT 1 STREAMS x >",
        "SET gone 1",
        "MINIDOTE.UPDATE 0 json doc set $ {\"n\":1,\"tags\":[\"a\"]}",
        "MINIDOTE.UPDATE app counter_pn pn increment 3",
        "MINIDOTE.UPDATE app counter_b stock increment 9",
        "MINIDOTE.UPDATE app set_rw rw add a b",
        "MINIDOTE.UPDATE app set_2p tp add a b",
        "MINIDOTE.UPDATE app set_2p ended add a",
        "MINIDOTE.UPDATE app set_2p ended remove a",
        "MINIDOTE.UPDATE app set_go go add a",
        "MINIDOTE.UPDATE app register_lww lww assign v",
        "MINIDOTE.UPDATE app flag_ew ew enable",
        "MINIDOTE.UPDATE app flag_dw dw enable",
        "MINIDOTE.UPDATE app map_rr rr update cart set_aw add milk",
        "MINIDOTE.UPDATE app map_go mg update tags set_2p add a b",
        "MINIDOTE.UPDATE app map_go emptied update tags set_2p add a",
        "MINIDOTE.UPDATE app map_rr rr update tags set_2p add a b",
        "MINIDOTE.UPDATE 0 counter_pn s increment 1",
        "SELECT 3",
        "SET other database",
        "SELECT 0"
    };

    private static final String[] CHANGES = {
        "INCRBY n 2",
        "HDEL h b",
        "LPOP l",
        "DEL gone",
        "PERSIST s",
        "XREADGROUP GROUP g bob STREAMS x >",
        "MINIDOTE.UPDATE app set_2p tp remove a",
        "MINIDOTE.UPDATE app map_go mg update tags set_2p remove a",
        "MINIDOTE.UPDATE app flag_dw dw disable",
        "MINIDOTE.UPDATE app map_go emptied update tags set_2p remove a",
        "MINIDOTE.UPDATE app map_rr rr update tags set_2p remove a",
        "SET lock:a ann NX PX 10000000",
        "INCRBY lock:a:fence 41",
        "MINIDOTE.ONCE pay-1 INCRBY paid 10",
        "MINIDOTE.LIMIT sms 10 1000000000000 4",
        "FUNCTION DELETE dropped"
    };

    private ShardsInTest from;
    private ShardsInTest to;
    private String token;
    private VectorClock clock;
    private String script;
    private Reply whileFilling;
    private Reply blocked;
    private Reply blockedStrong;
    private RespConnection subscriber;
    private Watch watch;
    private Map<String, String> copied;

    @BeforeAll
    void move(@TempDir Path folder) throws Exception {
        from = new ShardsInTest(folder.resolve("old"), 1, 2, Map.of());
        from.dropShards();
        from.start(0, 0, Map.of("http.port", "" + from.httpPort(0, 0)));
        from.start(0, 1, Map.of());
        to = new ShardsInTest(folder.resolve("new"), 2, 1, Map.of());
        to.start(0, 0, Map.of("http.port", "" + to.httpPort(0, 0)));
        from.awaitServing();
        try (var a = from.connect(0, 0);
                var b = from.connect(0, 1);
                var popper = from.connect(0, 1);
                var strongPopper = from.connect(0, 1)) {
            run(a, "MINIDOTE.ADMIN strong add lock:* --timeout 60s");
            run(a, EVERY_TYPE);
            run(a, "ACL SETUSER shop on >secret ~* +@read");
            a.call("FUNCTION", "LOAD", LIBRARY.formatted("kept")).text();
            a.call("FUNCTION", "LOAD", LIBRARY.formatted("dropped")).text();
            script = a.call("SCRIPT", "LOAD", "return 8").text();
            run(a, "MINIDOTE.BEGIN", "MINIDOTE.UPDATE app register_mv mv assign one");
            run(b, "MINIDOTE.BEGIN", "MINIDOTE.UPDATE app register_mv mv assign two");
            run(a, "MINIDOTE.COMMIT");
            run(b, "MINIDOTE.COMMIT", "MINIDOTE.AFTER " + a.call("MINIDOTE.CLOCK").text());

            var follower = Moves.follows(from.port(0, 0), to.port(0, 0));
            to.start(1, 0, Map.of()); // the first shard serves only then
            to.awaitServing();
            eventually(() -> assertThat(newData()).isEqualTo(Moves.data(from.node(0, 1))));
            whileFilling = to.call(Moves.owner("s", 2), 0, "GET", "s");
            run(a, "MINIDOTE.UPDATE app counter_b stock decrement 2");
            run(b, CHANGES);
            token = b.call("MINIDOTE.CLOCK").text();
            clock = from.node(0, 1).view().clock();
            popper.send("BLPOP", "empty", "0");
            popper.flush();
            strongPopper.send("BLPOP", "lock:queue", "0");
            strongPopper.flush();
            subscriber = from.connect(0, 1);
            run(subscriber, "SUBSCRIBE news");
            watch =
                    Minidote.over(from.node(0, 1))
                            .watch(List.of(new Watched.OfBucket(Bytes.of("9"))));

            assertThat(Moves.switches(from.port(0, 0), to.port(0, 0)).out()).contains("switched");
            assertThat(follower.get().exitCode()).as(follower.get().err()).isZero();
            blocked = popper.receive();
            blockedStrong = strongPopper.receive();
        }
        copied = newData();
    }

    @AfterAll
    void stop() throws IOException {
        try (var _ = from;
                var _ = to;
                var _ = subscriber) {
            // closed
        }
    }

    private Map<String, String> newData() {
        return Moves.data(to.node(0, 0), to.node(1, 0));
    }

    /// Sends a request to the new owner of a key.
    private Reply call(String key, String request) throws IOException {
        return to.call(Moves.owner(key, 2), 0, request.split(" "));
    }

    private Reply moved(String key) {
        return new Reply.Failure(
                "MOVED %d 127.0.0.1:%d"
                        .formatted(Slots.of(Bytes.of(key)), to.port(Moves.owner(key, 2), 0)));
    }

    @Test
    void allTypesBucketsAndExpiriesArrive() {
        assertThat(copied).isEqualTo(Moves.data(from.node(0, 0))).doesNotContainKey("0/gone");
        assertThat(copied.get("app/mv")).contains("one", "two");
        assertThat(copied).hasSizeGreaterThan(20);
    }

    @Test
    void removedElementsOfATwoPhaseSetStayBanned() throws IOException {
        for (var key : List.of("tp", "ended")) {
            assertThat(call(key, "MINIDOTE.UPDATE app set_2p " + key + " add a").toString())
                    .contains("never comes back");
        }
    }

    @Test
    void theNewDatabaseServesNoDataBeforeTheSwitch() {
        assertThat(whileFilling.toString()).contains("LOADING", "after the switch");
    }

    @Test
    void everyShardHasUsersFunctionsScriptsAndPatterns() throws IOException {
        for (var shard = 0; shard < 2; shard++) {
            assertThat(to.call(shard, 0, "AUTH", "shop", "secret").text()).isEqualTo("OK");
            assertThat(to.call(shard, 0, "FCALL", "kept", "0").number()).isEqualTo(7);
            assertThat(to.call(shard, 0, "FCALL", "dropped", "0").toString()).contains("not found");
            assertThat(to.call(shard, 0, "EVALSHA", script, "0").number()).isEqualTo(8);
            assertThat(to.call(shard, 0, "MINIDOTE.EXPORT", "PATTERNS").texts())
                    .containsExactly("0", "lock:*");
        }
    }

    @Test
    void locksFencingNumbersRequestIdsAndLimitsContinue() throws IOException {
        assertThat(call("lock:a", "SET lock:a bob NX")).isEqualTo(new Reply.Nil());
        assertThat(call("lock:a:fence", "INCR lock:a:fence").number()).isEqualTo(42);
        assertThat(call("paid", "MINIDOTE.ONCE pay-1 INCRBY paid 10").number()).isEqualTo(10);
        assertThat(call("paid", "GET paid").text()).isEqualTo("10");
        assertThat(call("sms", "MINIDOTE.LIMIT sms 10 1000000000000 6").many().subList(0, 2))
                .containsExactly(new Reply.Number(1), new Reply.Number(0));
    }

    @Test
    void clocksOfTheOldDatabaseAreAccepted() throws Exception {
        for (var shard = 0; shard < 2; shard++) {
            try (var client = to.connect(shard, 0)) {
                run(client, "MINIDOTE.AFTER " + token + " 0", "PUBLISH news 1");
                run(client, "MINIDOTE.BEGIN " + token + " 0");
            }
            Minidote.over(to.node(shard, 0)).readObjects(List.of(), clock);
            // Only the replicas of the old database count as arrived.
            var foreign = ClockText.print(clock.with(new ReplicaId("other", 1), 1));
            assertThat(
                            to.call(
                                            shard,
                                            0,
                                            "MINIDOTE.AFTER",
                                            "s%d:%s".formatted(shard + 1, foreign),
                                            "0")
                                    .toString())
                    .contains("TIMEOUT", "other");
        }
        assertThat(Moves.owner("n", 2)).isZero();
        var response = get(to.httpPort(0, 0));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(JsonMapper.shared().readTree(response.body()).required("value").asString())
                .isEqualTo("7");
        var next = response.headers().firstValue("Minidote-Clock").orElseThrow();
        assertThat(next).contains("s1:");
        assertThat(to.call(0, 0, "MINIDOTE.AFTER", next, "0").text()).isEqualTo("OK");
    }

    private HttpResponse<String> get(int port) throws Exception {
        var url = URI.create("http://127.0.0.1:%d/v1/objects/0/string/n".formatted(port));
        try (var client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(url).header("Minidote-Clock", token).build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void oldNodesRedirectAlsoAfterARestart() throws IOException {
        from.stop(0, 1);
        from.start(0, 1, Map.of());
        from.awaitServing();
        for (var site = 0; site < 2; site++) {
            for (var key : List.of("a", "b", "lock:a")) {
                assertThat(from.call(0, site, "GET", key)).isEqualTo(moved(key));
                assertThat(from.call(0, site, "INCR", key)).isEqualTo(moved(key));
                assertThat(from.call(0, site, "EVAL", "return 1", "1", key)).isEqualTo(moved(key));
            }
            for (var request :
                    List.of(
                            "PUBLISH a b",
                            "SUBSCRIBE a",
                            "SCAN 0",
                            "FLUSHALL",
                            "SCRIPT LOAD return")) {
                assertThat(from.call(0, site, request.split(" ")).toString())
                        .as(request)
                        .containsIgnoringCase("moved")
                        .contains("127.0.0.1:");
            }
            for (var map : List.of("SLOTS", "SHARDS")) {
                assertThat(from.call(0, site, "CLUSTER", map))
                        .isEqualTo(to.call(0, 0, "CLUSTER", map));
            }
            assertThat(from.call(0, site, "CLUSTER", "NODES").text().lines())
                    .containsAll(
                            to.call(0, 0, "CLUSTER", "NODES")
                                    .text()
                                    .replace("myself,", "")
                                    .lines()
                                    .toList())
                    .filteredOn(line -> line.contains("myself"))
                    .singleElement()
                    .asString()
                    .endsWith("connected");
        }
        var status = Said.by("status", "--at", "" + from.port(0, 1));
        assertThat(status.out()).contains("has moved to 127.0.0.1:" + to.port(0, 0));
    }

    @Test
    void waitingClientsAreReleased() {
        assertThat(blocked).isEqualTo(moved("empty"));
        assertThat(blockedStrong).isEqualTo(moved("lock:queue"));
        assertThatThrownBy(subscriber::receive)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("closed");
        assertThatThrownBy(() -> watch.next(PATIENCE)).hasMessageContaining("has moved");
    }

    @Test
    void httpAndJavaLearnTheNewAddress() throws Exception {
        var address = "127.0.0.1:" + to.port(0, 0);
        var reply = get(from.httpPort(0, 0));
        assertThat(reply.statusCode()).isEqualTo(421);
        assertThat(reply.body()).contains("has moved", address);
        var old = Minidote.over(from.node(0, 0));
        var key = new Key<>(Bytes.of("0"), Bytes.of("n"), StringValue.TYPE);
        assertThatThrownBy(() -> old.read(key))
                .isInstanceOf(NotDone.Refused.class)
                .hasMessageContaining(address);
        assertThatThrownBy(() -> old.string("0", "n").assign("1"))
                .isInstanceOf(NotDone.Refused.class)
                .hasMessageContaining(address);
    }

    @Test
    void theCommandsChangeNothingAfterwards() {
        assertThat(Moves.switches(from.port(0, 0), to.port(0, 0)).out()).contains("moved already");
        var back = Moves.imports(to.port(0, 0), from.port(0, 0), "--follow", "--flush");
        assertThat(back.err()).contains("has moved to another database");
        var itself = Moves.imports(to.port(0, 0), to.port(1, 0), "--follow", "--flush");
        assertThat(itself.err()).contains("the same database");
        assertThat(Moves.imports(from.port(0, 0), to.port(0, 0), "--abandon").err())
                .contains("serves already");
    }

    @Test
    void aScanOfTheClusterFollowsItsCursorThroughAllShards() throws IOException {
        var found = new ArrayList<String>();
        var cursor = "0";
        for (var page = 0; page == 0 || page < 1_000 && !cursor.equals("0"); page++) {
            var owner = Moves.owner(cursor, 2);
            if (page > 0) {
                assertThat(to.call(1 - owner, 0, "CLUSTERSCAN", cursor)).isEqualTo(moved(cursor));
            }
            var reply = to.call(owner, 0, "CLUSTERSCAN", cursor, "COUNT", "2").many();
            cursor = reply.getFirst().text();
            found.addAll(reply.getLast().texts());
        }
        var keys = new ArrayList<>(to.call(0, 0, "KEYS", "*").texts());
        keys.addAll(to.call(1, 0, "KEYS", "*").texts());
        assertThat(found).hasSizeGreaterThan(8).containsExactlyInAnyOrderElementsOf(keys);
    }
}
