package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.cli.server.Server;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.redis.backup.Portion;
import io.minidote.local.FreePorts;
import io.minidote.migration.backup.BackupCommand;
import io.minidote.migration.backup.BackupFile;
import io.minidote.migration.load.Capacity;
import io.minidote.node.Configuration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster of two returns to its backup. Its limits are so low that keys of 40 kB are large.
@Tag("slow")
class RestoreTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int LARGEST_VALUE = 4096;

    @TempDir private static Path folder;

    private static Server a;
    private static Server b;
    private static RespConnection atA;
    private static RespConnection atB;
    private static Path file;

    @BeforeAll
    static void start() throws IOException {
        var ports = FreePorts.find(2);
        a = open("a", Map.of("peer.port", "" + ports.get(0)));
        atA = connect(a);
        b =
                open(
                        "b",
                        Map.of(
                                "peer.port",
                                "" + ports.get(1),
                                "join",
                                "127.0.0.1:" + ports.get(0),
                                "limit.transaction",
                                "32KiB"));
        atB = connect(b);
        until(() -> Capacity.of(atA.call(Capacity.REQUEST)).transaction() < 32 << 10);
        file = folder.resolve("all.backup");
    }

    @AfterAll
    static void stop() {
        atA.close();
        atB.close();
        b.close();
        a.close();
    }

    private static Server open(String name, Map<String, String> more) throws IOException {
        var settings = new HashMap<>(more);
        settings.put("node.name", name);
        settings.put("data.dir", folder.resolve(name).toString());
        settings.put("redis.port", "0");
        settings.put("http.port", "off");
        settings.put("log.sync", "os");
        settings.put("log.segment.bytes", "4MiB");
        settings.put("limit.value", "" + LARGEST_VALUE);
        settings.put("limit.client-output", "256KiB");
        settings.put("test.faults", "true");
        settings.put("peer.near", "off");
        return Server.open(Configuration.load(folder, Optional.empty(), Map.of(), settings));
    }

    private static RespConnection connect(Server server) throws IOException {
        var connection = RespConnection.open("127.0.0.1", server.redis().getPort(), PATIENCE);
        until(() -> !connection.call("GET", "k").failsWith("LOADING"));
        return connection.inBytes();
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).atMost(PATIENCE).until(condition);
    }

    @BeforeEach
    void empty() throws IOException {
        writeFile(List.of());
        succeeds("restore --flush");
        catchUp(atB, atA);
    }

    private static void writeFile(List<BackupFile.Entry> entries) throws IOException {
        try (var backup = new BackupFile.Writer(file, "0 OPEN")) {
            for (var entry : entries) {
                backup.add(entry);
            }
            backup.complete();
        }
    }

    private static Said run(String command) {
        var words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of("--at", "" + a.redis().getPort(), file.toString()));
        return Said.by(words.toArray(String[]::new));
    }

    private static Said succeeds(String command) {
        var said = run(command);
        assertThat(said.exitCode()).as("%s", said).isZero();
        return said;
    }

    private static Reply ask(RespConnection at, String request) throws IOException {
        var reply = at.call(request.split(" "));
        assertThat(reply).as("%.80s", request).isNotInstanceOf(Reply.Failure.class);
        return reply;
    }

    private static void update(RespConnection at, String... updates) throws IOException {
        for (var update : updates) {
            ask(at, "MINIDOTE.UPDATE " + update);
        }
    }

    private static void catchUp(RespConnection at, RespConnection with) throws IOException {
        ask(with, "GET k");
        ask(at, "MINIDOTE.AFTER " + ask(with, "MINIDOTE.CLOCK").text());
    }

    /// Each key in one entry, as in old backups. Equal values are equal bytes.
    private static List<BackupFile.Entry> wholeKeys(RespConnection at) throws IOException {
        var all = new ArrayList<BackupFile.Entry>();
        ask(at, "MINIDOTE.EXPORT BEGIN");
        var more = true;
        while (more) {
            more = all.addAll(BackupCommand.entries(ask(at, "MINIDOTE.EXPORT NEXT")));
        }
        return all;
    }

    private static Map<String, Integer> digests(RespConnection at) throws IOException {
        var digests = new TreeMap<String, Integer>();
        wholeKeys(at).forEach(entry -> digests.put(entry.name().toString(), entry.hashCode()));
        return digests;
    }

    @Test
    void largeKeysOfEveryTypeReturn() throws IOException {
        var writes =
                List.of(
                        "HSET hash # v",
                        "SADD set #",
                        "ZADD scores -1.5 #",
                        "RPUSH list #",
                        "XADD stream * f #",
                        "MINIDOTE.UPDATE shop set_rw k add #",
                        "MINIDOTE.UPDATE shop set_2p revoked add #",
                        "MINIDOTE.UPDATE shop set_go seen add #",
                        "MINIDOTE.UPDATE shop map_go totals update # counter_pn increment 2",
                        "MINIDOTE.UPDATE shop map_rr deep update m map_rr update l sequence insert 0 #");
        for (var write : writes) {
            for (var i = 10; i < 30; i++) {
                ask(atA, write.replace("#", ("" + i).repeat(LARGEST_VALUE / 2)));
            }
        }
        ask(atA, "XGROUP CREATE stream g 0");
        ask(atA, "XREADGROUP GROUP g ann COUNT 15 STREAMS stream >");
        ask(atA, "PEXPIREAT list 4102444800000");
        ask(atA, "HPEXPIREAT hash 4102444800000 FIELDS 1 " + "29".repeat(LARGEST_VALUE / 2));
        ask(atA, "SET text " + "x".repeat(LARGEST_VALUE));
        ask(
                atA,
                "PFADD visitors "
                        + String.join(
                                " ", IntStream.range(0, 4000).mapToObj(i -> "v" + i).toList()));
        var saved = digests(atA);

        writeFile(wholeKeys(atA));
        ask(atA, "RPUSH list newer");
        assertThat(succeeds("restore --flush").out())
                .isEqualTo("restored %d keys\n".formatted(saved.size()));
        assertThat(digests(atA)).isEqualTo(saved);

        assertThat(succeeds("backup").out()).startsWith("saved %d keys".formatted(saved.size()));
        ask(atA, "HSET hash newer v");
        succeeds("restore");
        catchUp(atB, atA);
        assertThat(digests(atB)).isEqualTo(saved);
    }

    @Test
    void aDocumentReturnsFromABackupAndFromItsDump() throws IOException {
        ask(atA, "JSON.SET d $ {\"n\":1,\"l\":[9223372036854775807]}");
        ask(atA, "JSON.NUMINCRBY d $.n 0.5");
        ask(atA, "JSON.ARRINSERT d $.l 0 \"" + "x".repeat(3_000) + "\"");
        var text = ask(atA, "JSON.GET d").text();
        assertThat(text).startsWith("{\"n\":1.5,\"l\":[\"xxx");
        var dump = ask(atA, "DUMP d").text();
        succeeds("backup");
        ask(atA, "JSON.CLEAR d");
        succeeds("restore --flush");
        atA.call("RESTORE", "e", "0", dump).text();
        catchUp(atB, atA);
        assertThat(ask(atB, "JSON.MGET d e .").texts()).containsExactly(text, text);
    }

    @Test
    void aKeyLargerThanAnyReplyIsSaved() throws IOException {
        var text = String.join(",", IntStream.range(0, 60_000).mapToObj(i -> "" + i).toList());
        writeFile(List.of(assignment("text", StringValue.TYPE, text)));
        succeeds("restore");
        succeeds("backup");
        succeeds("restore --flush");
        assertThat(
                        ask(atA, "GETRANGE text 0 199999").text()
                                + ask(atA, "GETRANGE text 200000 -1").text())
                .isEqualTo(text);
    }

    private static BackupFile.Entry assignment(String key, DataType<?, ?, ?> type, String value) {
        var piece =
                new Piece(
                        List.of(new Field<>(Bytes.EMPTY, type)),
                        Pieces.Verb.ASSIGN,
                        List.of(Bytes.of(value)));
        return new BackupFile.Entry("0", key, 0, "").with(new Portion(false, List.of(piece)));
    }

    @Test
    void namedBucketsAndTypesWithoutAResetReturn() throws IOException {
        update(
                atA,
                "0 counter_b stock increment 5",
                "0 set_2p tokens add t1 t2",
                "shop set_2p emptied add e",
                "0 map_go sums update n counter_pn increment 3",
                "0 map_rr nested update s set_2p add x",
                "0 counter_pn wide increment " + Long.MAX_VALUE,
                "0 counter_pn wide increment 9",
                "0 set_go grown add old");
        ask(atA, "SET minidote:users only-a-key");
        var read =
                "MINIDOTE.READ 0 counter_b stock 0 set_2p tokens shop set_2p emptied 0 map_go sums 0 map_rr nested"
                        + " 0 counter_pn wide shop string newer shop counter_b seats shop map_go other";
        var saved = ask(atA, read);
        succeeds("backup");

        catchUp(atB, atA);
        update(
                atB,
                "0 counter_b stock increment 100",
                "shop counter_b seats increment 7",
                "shop string newer assign x",
                "shop set_2p emptied remove e",
                "0 map_rr nested remove s set_2p",
                "0 map_go sums update m flag_ew enable",
                "shop map_go other update l sequence insert 0 x",
                "0 set_go grown add new");
        catchUp(atA, atB);
        assertThat(succeeds("restore --flush").err())
                .contains("merged with the backup", "'grown' in 0")
                .doesNotContain("sums");
        catchUp(atB, atA);
        assertThat(ask(atB, read)).isEqualTo(saved);
        assertThat(ask(atB, "GET minidote:users").text()).isEqualTo("only-a-key");
    }

    @Test
    void elementsThatCannotReturnAreReported() throws IOException {
        update(
                atA,
                "0 map_go banned update s set_2p add x",
                "0 map_go banned update t string assign old");
        succeeds("backup");
        update(
                atA,
                "0 map_go banned update s set_2p remove x",
                "0 map_go banned update t string assign new");
        var said = run("restore --flush");
        assertThat(said.exitCode()).isEqualTo(ExitCode.FAILED.number());
        assertThat(said.err()).contains("'banned' in 0: it lacks the elements");
        assertThat(ask(atA, "MINIDOTE.READ 0 map_go banned").toString()).contains("old");
    }

    @Test
    void concurrentValuesReturn() throws IOException {
        ask(atA, "MINIDOTE.BEGIN");
        update(
                atA,
                "0 register_mv colour assign red",
                "0 map_rr car update colour register_mv assign red");
        update(
                atB,
                "0 register_mv colour assign blue",
                "0 map_rr car update colour register_mv assign blue");
        ask(atA, "MINIDOTE.COMMIT");
        catchUp(atA, atB);
        ask(atA, "PEXPIREAT colour 4102444800000");
        var read = "MINIDOTE.READ 0 register_mv colour 0 map_rr car 0 expiry colour";
        var saved = ask(atA, read);
        assertThat(saved.toString()).contains("red", "blue");
        succeeds("backup");
        succeeds("restore --flush");
        catchUp(atB, atA);
        assertThat(ask(atB, read)).isEqualTo(saved);
    }

    private static void deletesNothing(String reason) throws IOException {
        ask(atA, "SET own stays");
        var refused = run("restore --flush");
        assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED.number());
        assertThat(refused.err()).contains("nothing was deleted", reason);
        assertThat(ask(atA, "GET own").text()).isEqualTo("stays");
    }

    @Test
    void nothingIsDeletedForAnElementThatAMemberRefuses() throws IOException {
        writeFile(
                List.of(
                        assignment("small", StringValue.TYPE, "x"),
                        assignment("own", LastWriterWinsRegister.TYPE, "x".repeat(40_000))));
        deletesNothing("raise limit.value");
        assertThat(run("restore").err()).contains("not restored: 1 keys");
        assertThat(ask(atA, "MGET small own").texts()).containsExactly("x", "stays");
    }

    @Test
    void nothingIsDeletedForAUserWithoutTheRightToALaterKey() throws IOException {
        writeFile(
                List.of(
                        assignment("own", StringValue.TYPE, "x"),
                        assignment("zone", StringValue.TYPE, "x")));
        ask(atA, "ACL SETUSER default resetkeys ~[a-y]*");
        try {
            deletesNothing("NOPERM");
            ask(atA, "ACL SETUSER default %R~*");
            deletesNothing("NOPERM");
        } finally {
            ask(atA, "ACL SETUSER default allkeys");
        }
    }

    @Test
    void nothingIsDeletedWhileRightsOfACounterAreOutOfReach() throws IOException {
        update(atB, "shop counter_b seats increment 7");
        catchUp(atA, atB);
        ask(atA, "MINIDOTE.ADMIN cut b");
        try {
            deletesNothing("'seats' in shop must return to 0");
        } finally {
            ask(atA, "MINIDOTE.ADMIN heal b");
        }
    }

    @Test
    void aCheckChangesNothing() throws IOException {
        var entry = assignment("own", StringValue.TYPE, "saved");
        writeFile(List.of(entry));
        ask(atA, "SET own stays");
        var noNode = "" + FreePorts.find(1).getFirst();
        assertThat(Said.by("restore", "--check", "--at", noNode, file.toString()).exitCode())
                .isZero();
        assertThat(succeeds("restore --check --flush").out())
                .contains("intact: 1 keys", "can take it");
        assertThat(ask(atA, "GET own").text()).isEqualTo("stays");

        for (var damaged :
                List.of(
                        new BackupFile.Entry("0", "own", 0, entry.data() + "x"),
                        entry.with(new Portion(true, List.of())),
                        assignment("own", AddWinsSet.TYPE, "no operation of a set"),
                        assignment("own", Expiry.TYPE, "1"))) {
            writeFile(List.of(damaged));
            var said = run("restore --check");
            assertThat(said.exitCode()).isEqualTo(ExitCode.DATA_REFUSED.number());
            assertThat(said.err()).contains("'own' in 0");
        }
    }

    @Test
    void matchRestoresOnlyTheMatchingKeys() throws IOException {
        ask(atA, "MSET product:tea 3 price:tea 4 sales 10 Product:other 1");
        for (var i = 0; i < 30; i++) {
            ask(atA, "RPUSH product:all " + "x".repeat(2_000));
        }
        var script = atA.call("SCRIPT", "LOAD", "return 1").text();
        succeeds("backup");
        ask(atA, "MSET product:tea 0 price:tea 0 sales 12 Product:other 2 product:new 1");
        ask(atA, "DEL product:all");
        ask(atA, "SCRIPT FLUSH");

        assertThat(run("restore --match product:* --flush").err()).contains("can't have --flush");
        assertThat(run("restore --match " + script).err()).contains("no key of the backup matches");
        assertThat(succeeds("restore --match product:* --match price:???").out())
                .contains("restored 3 keys")
                .doesNotContain("users");

        catchUp(atB, atA);
        assertThat(ask(atB, "MGET product:tea price:tea sales Product:other product:new").texts())
                .containsExactly("3", "4", "12", "2", "1");
        assertThat(ask(atB, "LLEN product:all")).isEqualTo(new Reply.Number(30));
    }

    @Test
    void savedUsersReplaceOthersOnlyOnRequest() throws IOException {
        ask(atA, "ACL SETUSER ann on >secret ~shop:* &news +@read (~log:* +xadd)");
        var saved = ask(atA, "ACL LIST");
        succeeds("backup --no-users");
        assertThat(run("restore --users").err()).contains("has no users");
        succeeds("backup");

        ask(atA, "ACL SETUSER ann nopass allkeys +@all (~more +get)");
        ask(atA, "ACL SETUSER bob on");
        var changed = ask(atA, "ACL LIST");
        assertThat(succeeds("restore --flush").out()).contains("also has 2 users");
        assertThat(ask(atA, "ACL LIST")).isEqualTo(changed);
        succeeds("restore --users");
        assertThat(ask(atA, "ACL USERS").texts()).contains("bob");
        succeeds("restore --users --flush");
        catchUp(atB, atA);
        assertThat(ask(atB, "ACL LIST")).isEqualTo(saved);
        try (var ann = connect(b)) {
            ask(ann, "AUTH ann secret");
        }
    }
}
