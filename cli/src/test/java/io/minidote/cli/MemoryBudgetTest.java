package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.client.Reply;
import io.minidote.programs.Cases;
import io.minidote.programs.Child;
import io.minidote.programs.OnlyLong;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/// A node with 512 MiB stays below 90 % of them, and keeps all that it has acknowledged.
@Tag("slow")
class MemoryBudgetTest extends BudgetScenario {

    @ParameterizedTest(name = "{0} values of {1} bytes from {2} clients")
    @MethodSource
    void overwritesDuringSnapshotsAndTheirReplay(int keys, int bytes, int clients)
            throws Exception {
        for (var letter : List.of("a", "b", "c", "d")) {
            write(keys, letter.repeat(bytes), clients);
        }
        assertWithinBudget();
        kill();
        start();
        var last = "d".repeat(bytes);
        try (var client = connect()) {
            assertThat(IntStream.range(0, keys).filter(key -> !last.equals(client.get("k" + key))))
                    .isEmpty();
        }
        assertWithinBudget();
    }

    static List<Arguments> overwritesDuringSnapshotsAndTheirReplay() {
        return Cases.first(1, Arguments.of(5500, 20000, 4), Arguments.of(110, 1000000, 110));
    }

    /// Each key leaves metadata until it is stable, and all of it together exceeds the heap.
    @Test
    @OnlyLong
    void replayDropsStableMetadata() throws Exception {
        var script =
                "for i = ARGV[1], ARGV[1] + 999 do redis.call('PFADD', 'k' .. i, 'visitor') end";
        try (var client = connect()) {
            for (var first = 0; first < 800_000; first += 1_000) {
                client.eval(script, 0, "" + first);
            }
        }
        kill();
        start();
        assertThat(node.probe("DBSIZE")).isEqualTo(new Reply.Number(800_000));
        assertWithinBudget();
    }

    /// The first values lie in tables, and the later ones in the heap.
    @Test
    @OnlyLong
    void freedMemoryServesOtherSizes() throws Exception {
        write(6_000, "a".repeat(20_000), 1);
        try (var client = connect()) {
            client.del(
                    IntStream.range(0, 6_000)
                            .filter(key -> key % 4 > 0)
                            .mapToObj(key -> "k" + key)
                            .toArray(String[]::new));
            var large = "b".repeat(70_000);
            for (var key = 0; key < 1_400; key++) {
                client.set("large" + key, large);
            }
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(mebibytes(client, "tables")).isLessThan(64));
            assertThat(client.get("k4")).isEqualTo("a".repeat(20_000));
        }
        assertWithinBudget();
    }

    @Test
    void cacheChangesTheSizeOfItsValuesWithoutLongPauses() throws Exception {
        try (var client = connect()) {
            client.configSet("maxmemory-policy", "allkeys-lru");
            var began = Instant.now();
            for (var bytes : List.of(700, 7_000, 70_000, 20_000)) {
                write((140 << 20) / bytes, "c".repeat(bytes), 1);
                await().atMost(PATIENCE)
                        .untilAsserted(
                                () -> assertThat(mebibytes(client, "used")).isGreaterThan(124));
            }
            assertThat(Duration.ofMillis(memoryField(client, "paused_millis")))
                    .isLessThan(Duration.between(began, Instant.now()).dividedBy(4));
        }
        assertWithinBudget();
    }

    /// Such values leave a third or a half of their regions of the heap unused.
    @ParameterizedTest
    @MethodSource
    @OnlyLong
    void cacheSurvivesValuesThatWasteTheHeap(int bytes) throws Exception {
        try (var client = connect()) {
            client.configSet("maxmemory-policy", "allkeys-lru");
            write(7_000, "a".repeat(20_000), 1);
            var value = "b".repeat(bytes);
            for (var key = 0; key < (400 << 20) / bytes; key++) {
                client.set("large" + key, value);
            }
            assertThat(mebibytes(client, "used")).isGreaterThan(64);
        }
        assertPeakBelow(node, 95);
    }

    static List<Integer> cacheSurvivesValuesThatWasteTheHeap() {
        return Cases.first(1, 530_000, 355_000);
    }

    @ParameterizedTest
    @MethodSource
    @OnlyLong
    void nodeSurvivesTheLargestRemovalThatItAccepts(String add, String remove) throws Exception {
        try (var client = node.connect(PATIENCE)) {
            for (var first = 1; first <= 6_000; first += 20) {
                for (var i = first; i < first + 20; i++) {
                    client.send((add + " " + i + "m".repeat(20_000)).split(" ", -1));
                }
                client.flush();
                for (var i = 0; i < 20; i++) {
                    client.receive().orFail();
                }
            }
            for (var count = 2_800;
                    client.call((remove + " " + count).split(" ", -1))
                            instanceof Reply.Failure refusal;
                    count = count * 3 / 4) {
                assertThat(refusal.toString()).contains("not enough memory");
                assertThat(count).isGreaterThan(200);
            }
        }
        assertWithinBudget();
    }

    static List<Arguments> nodeSurvivesTheLargestRemovalThatItAccepts() {
        return Cases.first(
                1,
                Arguments.of("ZADD k 1", "ZPOPMIN k"),
                Arguments.of("SADD k", "SPOP k"),
                Arguments.of("ZADD k 1", "ZREMRANGEBYRANK k 1"));
    }

    private static long mebibytes(Jedis client, String part) {
        return memoryField(client, part) >> 20;
    }

    private static long memoryField(Jedis client, String name) {
        return Long.parseLong(
                client.info("memory").replaceAll("(?s).*\nmemory_" + name + ":(\\d+).*", "$1"));
    }

    @Test
    void snapshotOfALargeCollectionNeedsNoCopyOfIt() throws Exception {
        var value = "v".repeat(5_000);
        try (var client = connect()) {
            for (var i = 0; i < 180; i++) {
                client.rpush("list", Collections.nCopies(100, value + i).toArray(String[]::new));
            }
            client.rpush("list", value.repeat(400), "last");
            assertThat(readsDuring(CompletableFuture.runAsync(client::save))).isPositive();
        }
        assertWithinBudget();
        kill();
        start();
        assertThat(node.place().log())
                .content()
                .contains("wrote a snapshot")
                .doesNotContain("passed over");
        try (var client = connect()) {
            assertThat(client.lrange("list", 17_999, -1))
                    .containsExactly(value + 179, value.repeat(400), "last");
        }
        assertWithinBudget();
    }

    /// Counts the reads that begin and end while a snapshot is incomplete.
    private int readsDuring(Future<?> save) throws Exception {
        var snapshots = node.place().data().resolve("snapshots").toFile();
        BooleanSupplier isSaving =
                () -> snapshots.list((_, name) -> name.endsWith(".new")).length > 0;
        var reads = 0;
        try (var client = connect()) {
            while (!save.isDone()) {
                if (isSaving.getAsBoolean() && client.dbSize() > 0 && isSaving.getAsBoolean()) {
                    reads++;
                }
                Thread.sleep(2);
            }
        }
        save.get();
        return reads;
    }

    @Test
    @OnlyLong
    void oneSetOfShortMembersThatFillsTheNodeOpensAgain() throws Exception {
        restartWithOptimiser();
        // Members in the order of their places are added quickly. The last ones leave much garbage.
        var ordered =
                LongStream.range(0, 6_400_000)
                        .map(i -> PersistentMap.place(Bytes.of(i)) << 24 | i)
                        .sorted()
                        .map(each -> each & 0xFF_FFFF);
        var members = LongStream.concat(ordered, LongStream.range(6_400_000, 7_000_000)).toArray();
        try (var client = connect()) {
            for (var from = 0; from < members.length; from += 50_000) {
                var some =
                        Arrays.stream(members, from, from + 50_000)
                                .mapToObj(Long::toString)
                                .toArray(String[]::new);
                // A large request may be refused until the next collection.
                await().atMost(PATIENCE)
                        .pollDelay(Duration.ZERO)
                        .ignoreException(JedisDataException.class)
                        .untilAsserted(() -> client.sadd("set", some));
            }
        }
        assertWithinBudget();
        kill();
        Files.delete(node.place().log());
        start(); // replays the log
        try (var client = connect()) {
            client.bgsave();
        }
        await().atMost(PATIENCE)
                .until(() -> Files.readString(node.place().log()).contains("wrote a snapshot"));
        assertWithinBudget();
        kill();
        start();

        try (var client = connect()) {
            assertThat(client.scard("set")).isEqualTo(members.length);
        }
        assertWithinBudget();
    }

    /// Each field leaves some KiB of garbage, partly among the old objects.
    @Test
    @OnlyLong
    void expiringFieldsFillTheNodeUpToItsLimit() throws Exception {
        try (var client = node.connect(PATIENCE)) {
            Reply reply = new Reply.Number(1);
            for (var i = 0; i < 1_000 && reply instanceof Reply.Number; i++) {
                var words = new ArrayList<>(List.of("HSETEX", "h", "EX", "86400", "FIELDS", "500"));
                for (var j = 0; j < 500; j++) {
                    words.addAll(List.of(i + ":" + j, "v".repeat(700)));
                }
                reply = client.call(words);
            }
            assertThat(reply).matches(it -> it.failsWith("OOM"));
            try (var info = connect()) {
                await().atMost(Duration.ofSeconds(10))
                        .untilAsserted(() ->
                                assertThat(mebibytes(info, "used"))
                                        .as(() -> info.info("memory"))
                                        .isGreaterThan(120));
            }
            assertThat(client.call("HSCAN", "h", "0", "COUNT", "2000").orFail().many()).hasSize(2);
            assertThat(progressOfASlowBackup())
                    .isSorted()
                    .anyMatch(percent -> percent < 50)
                    .anyMatch(percent -> percent > 50 && percent < 99);
            assertThat(client.call("DEL", "h").orFail().number()).isOne();
        }
        assertWithinBudget();
    }

    /// Returns the reported percentages. The reader of the backup pauses twice until a report is
    /// due: after a sixth and after two thirds of the compressed bytes.
    private List<Integer> progressOfASlowBackup() throws Exception {
        var whole = folder.resolve("whole");
        var _ = backUp(whole.toString());
        var bytes = Files.size(whole);
        var pipe = folder.resolve("pipe").toString();
        Child.of("mkfifo", pipe).run();
        var reader =
                Child.of(
                                "sh",
                                "-c",
                                "{ head -c %d; sleep 2; head -c %d; sleep 2; cat; } <pipe"
                                        .formatted(bytes / 6, bytes / 2))
                        .in(folder)
                        .start(folder.resolve("backup"));
        try {
            return Pattern.compile("saved \\d+ of \\d+ MiB \\((\\d+) %")
                    .matcher(backUp(pipe))
                    .results()
                    .map(found -> Integer.valueOf(found.group(1)))
                    .toList();
        } finally {
            reader.destroy();
        }
    }

    /// Returns the reports of the progress.
    private String backUp(String file) {
        var said = Said.by("backup", "--at", "" + node.place().redisPort(), file);
        assertThat(said.exitCode()).as(said.err()).isZero();
        return said.err();
    }

    @Test
    void stalledBackupIsEndedWhenUpdatesNeedItsMemory() throws Exception {
        write(3_000, "a".repeat(20_000), 2);
        try (var backup = node.connect()) {
            backup.call("MINIDOTE.EXPORT", "BEGIN");
            write(3_000, "b".repeat(20_000), 2);
        }
        assertThat(node.place().log()).content().contains("ended a backup");
        try (var client = connect()) {
            assertThat(client.info("memory"))
                    .contains("memory_total:536870912", "maxmemory:134217728")
                    .containsPattern("memory_paused_millis:[1-9]");
        }
        assertWithinBudget();
    }

    @Test
    void searchesAndIndexesListNoMillionsOfMatches() throws Exception {
        try (var client = node.connect(PATIENCE)) {
            client.call("JSON.SET", "many", "$", "[]").orFail();
            for (var i = 0; i < 18; i++) {
                client.call("JSON.ARRAPPEND", "many", "$", "[" + "7,".repeat(249_999) + "7]")
                        .orFail();
            }
            client.call("FT.CREATE all ON JSON SCHEMA $[*][*] AS n NUMERIC".split(" ", -1))
                    .orFail();
            client.call("FT.CREATE one ON JSON SCHEMA $[0][0] AS n NUMERIC".split(" ", -1))
                    .orFail();
            await().atMost(PATIENCE)
                    .failFast(() -> !node.isAlive())
                    .until(() ->
                            client.call("FT.INFO", "all")
                                    .toString()
                                    .contains("100000 indexed values"));
            await().atMost(PATIENCE)
                    .until(() ->
                            client.call("FT.SEARCH", "one", "*", "NOCONTENT")
                                    .toString()
                                    .contains("many"));
            assertThat(
                            client.call("FT.SEARCH one * RETURN 1 $[*][*]".split(" ", -1))
                                    .many()
                                    .getLast()
                                    .texts())
                    .containsExactly("$[*][*]", "7");
            assertThat(client.call("JSON.GET", "many", "$[*][*].none").text()).isEqualTo("[]");
        }
        assertWithinBudget();
    }

    /// Each string takes two regions of the heap.
    @Test
    void documentsOfLongStringsAreRefusedBeforeTheHeapIsFull() throws Exception {
        var document =
                Collections.nCopies(29, '"' + incompressible() + '"').toString().replace(" ", "");
        try (var client = node.connect(PATIENCE)) {
            client.call("JSON.SET", "k0", "$", document).orFail();
            client.call("JSON.SET", "k1", "$", document).orFail();
            var replies = new ArrayList<Reply>();
            for (var i = 2; i < 5; i++) {
                replies.add(client.call("JSON.SET", "k" + i, "$", document));
            }
            assertThat(replies.getLast()).isInstanceOf(Reply.Failure.class);
            assertThat(client.call("JSON.ARRLEN", "k1").orFail().number()).isEqualTo(29);
        }
        assertWithinBudget();
    }

    /// The list leaves room for one copy of a long value, but not for two.
    @Test
    @OnlyLong
    void longestValuesLeaveANodeWhoseHeapIsFull() throws Exception {
        kill();
        node = start(place("n2"), "--memory-max", "180 MiB");
        node.awaitServing(PATIENCE);
        var longest = "v".repeat(29 << 20);
        try (var client = node.connect(PATIENCE)) {
            client.call("XADD", "stream", "*", "field", longest).orFail();
            client.call("SADD", "set", longest).orFail();
            client.call("JSON.SET", "document", "$", "[\"" + longest + "\"]").orFail();
            Reply reply;
            do {
                reply = client.call("RPUSH", "list", longest.substring(0, 1 << 20));
            } while (reply instanceof Reply.Number);
            assertThat(reply.failsWith("OOM")).isTrue();
        }
        for (var command : List.of("backup", "export")) {
            var said =
                    Said.by(
                            command,
                            "--at",
                            "" + node.place().redisPort(),
                            folder.resolve(command).toString());
            assertThat(said.exitCode()).as(said.err()).isZero();
            assertThat(said.out()).contains("4 keys");
        }
        assertThat(movedBytes()).isGreaterThan(3L * longest.length());
        assertWithinBudget();
    }

    /// Takes all batches of a resharding.
    private long movedBytes() throws IOException {
        try (var client = node.connect(PATIENCE).inBytes()) {
            var bytes = 0L;
            var feed = "";
            for (var number = 0; number < 1_000; number++) {
                var reply =
                        client.call(
                                        "MINIDOTE.MOVE",
                                        "NEXT",
                                        "move",
                                        "32000000",
                                        "16383",
                                        feed,
                                        "" + number,
                                        "0")
                                .orFail()
                                .many();
                feed = reply.get(1).text();
                var loads = reply.getLast().texts();
                if (loads.isEmpty()) {
                    break;
                }
                bytes += loads.getFirst().length();
            }
            return bytes;
        }
    }

    /// Each append leaves a note in the document. Decoded, they exceed the free heap.
    @Test
    @OnlyLong
    void aFullNodeHashesADocumentOfManyAppends() throws Exception {
        try (var client = node.connect(PATIENCE)) {
            client.call("JSON.SET", "document", "$", "[]").orFail();
            for (var i = 0; i < 600; i++) {
                client.call(
                                "EVAL",
                                "for i = 1, 2000 do redis.call('JSON.ARRAPPEND', KEYS[1], '$', 1) end",
                                "1",
                                "document")
                        .orFail();
            }
            var _ = fill(client, incompressible());

            assertThat(client.call("MINIDOTE.ADMIN", "digest").text()).contains("bucket 0");
        }
        assertWithinBudget();
    }

    /// Such reads leave notes in the node: a denial, a reader's place and an earlier view.
    @Test
    @OnlyLong
    void readsKeepNeitherLongNamesNorValues() throws Exception {
        var name = "n".repeat(3 << 20);
        try (var client = node.connect(PATIENCE);
                var denied = node.connect(PATIENCE)) {
            client.call("ACL", "SETUSER", "guest", "on", "nopass", "+get").orFail();
            denied.call("AUTH", "guest", "any").orFail();
            client.call("SET", "long", name).orFail();
            for (var i = 1; i <= 70; i++) {
                client.call("XADD", name, "" + i, "f", "v").orFail();
            }
            assertThat(client.call("COPY", name, name + "2").toString())
                    .contains("not enough memory");
            var then = Instant.now().plusMillis(100);
            for (var i = 0; i < 70; i++) {
                assertThat(denied.call("GET", i + name).failsWith("NOPERM")).isTrue();
                client.call("XREAD", "COUNT", "1", "STREAMS", name, "" + i).orFail();
            }
            await().until(() -> Instant.now().isAfter(then.plusSeconds(1)));
            for (var i = 0; i < 70; i++) {
                assertThat(
                                client.call(
                                                "MINIDOTE.AT",
                                                "" + then.plusMillis(i),
                                                "STRLEN",
                                                "long")
                                        .number())
                        .isEqualTo(name.length());
            }
        }
        assertWithinBudget();
    }
}
