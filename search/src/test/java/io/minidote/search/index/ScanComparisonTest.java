package io.minidote.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.crdt.Field;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.types.RedisTypes;
import io.minidote.link.MemoryNetwork;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.search.query.Row;
import io.minidote.search.schema.Value;
import io.minidote.state.StoredIndex;
import io.minidote.state.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.util.IORunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// A search equals a scan of its view, at each stage of the indexing work. The seed chooses
/// updates, faults, queries and the indexer's steps; replication and expiry run in real time.
@Tag("slow")
class ScanComparisonTest {

    private static final Bytes BUCKET = Bytes.of("0");
    private static final StoredIndex HASHES = StoredIndex.index(BUCKET, Bytes.of("hashes"));
    private static final StoredIndex DOCUMENTS = StoredIndex.index(BUCKET, Bytes.of("documents"));
    private static final Set<StoredIndex> BOTH = Set.of(HASHES, DOCUMENTS);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int KEYS = 80;

    /// A document as a scan reads it. A missing field is empty.
    private record Item(String key, String tag, String number, String text) {
        int sorted() {
            return number.isEmpty() ? Integer.MAX_VALUE : Integer.parseInt(number);
        }
    }

    private record Question(String text, Predicate<Item> matches) {}

    @TempDir Path folder;

    private final MemoryNetwork network = new MemoryNetwork();
    private final List<SteppedNode> nodes = new ArrayList<>();
    private final Random random = new Random(0);
    private Function<SteppedNode, IndexView> views = node -> node.open(BOTH);
    private long matches;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Boolean.getBoolean("minidote.long") ? 20 : 1);
    }

    @BeforeEach
    void start() throws IOException {
        nodes.add(open(0));
        nodes.add(open(1));
        awaitAgreement();
        nodes.get(0).define(HASHES, "PREFIX 1 k SCHEMA t TAG n NUMERIC w TEXT");
        nodes.get(1)
                .define(
                        DOCUMENTS,
                        "ON JSON PREFIX 1 k SCHEMA $.t AS t TAG $.n AS n NUMERIC $.w AS w TEXT");
        awaitAgreement();
    }

    private SteppedNode open(int number) throws IOException {
        var settings =
                Map.of(
                        "node.name",
                        "n" + number,
                        "nodes",
                        "n0@memory:1,n1@memory:2",
                        "data.dir",
                        folder.resolve("n" + number).toString(),
                        "test.faults",
                        "true",
                        "memory.max",
                        "2MiB",
                        Setting.MAXMEMORY_POLICY.key(),
                        "allkeys-random",
                        Setting.LOG_SEGMENT_BYTES.key(),
                        "1MiB",
                        Setting.SNAPSHOT_LOG_BYTES.key(),
                        "1MiB",
                        Setting.LOG_RETENTION_BYTES.key(),
                        "1MiB",
                        Setting.LOG_HISTORY_BYTES.key(),
                        "0");
        return new SteppedNode(
                Configuration.load(folder, Optional.empty(), Map.of(), settings)
                        .with(Setting.LIMIT_TAIL, 256L << 10),
                network);
    }

    @AfterEach
    void stop() {
        nodes.forEach(SteppedNode::close);
    }

    private void awaitAgreement() {
        nodes.forEach(each -> Minidote.over(each.node).awaitServing(PATIENCE));
        await().atMost(PATIENCE)
                .until(() ->
                        nodes.get(0).node.view().clock().equals(nodes.get(1).node.view().clock()));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void searchesEqualScans(int seed) throws IOException {
        random.setSeed(seed);
        var faults =
                new ArrayList<IORunnable>(
                        List.of(
                                this::cut,
                                this::transfer,
                                this::evict,
                                () -> restart(false),
                                () -> restart(true)));
        Collections.shuffle(faults, random);
        work(100);
        for (var fault : faults) {
            fault.run();
            work(60);
        }
        assertThat(matches).isGreaterThan(1_000);
    }

    @Test
    void searchesWithoutTheOverlayDiffer() throws IOException {
        work(20);
        views = node -> node.indexes.withoutOverlay(node.indexes.nextRound(), BOTH);
        assertThatThrownBy(() -> work(100))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("the scan for");
    }

    /// Without its peer a replica removes no expired content, so the journal has no trace of it.
    @Test
    void expiryAloneChangesTheResults() throws IOException {
        var node = nodes.getFirst();
        node.administer("cut", "n1");
        for (var line : List.of("HSET k1 t a", "HSET k2 t a n 1", "HSET k3 t a n malformed")) {
            node.call(line);
        }
        node.refresh(BOTH).close();
        for (var line :
                List.of(
                        "PEXPIRE k1 500",
                        "HPEXPIRE k2 500 FIELDS 1 t",
                        "HPEXPIRE k3 500 FIELDS 1 n")) {
            node.call(line);
        }
        node.refresh(BOTH).close();
        await().atMost(PATIENCE)
                .until(() ->
                        scan(node.node.view().at(node.node::now), HASHES)
                                .anyMatch(item -> item.key.equals("k3")));
        try (var view = node.open(BOTH)) {
            assertThat(SteppedNode.search(view, HASHES, SteppedNode.words("@t:{a}")).rows())
                    .extracting(Row::key)
                    .containsExactly(Bytes.of("k3"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "EXPIRE k1 1000, false",
        "EXPIRE k1 1000, true",
        "HEXPIRE k1 1000 FIELDS 1 t, false",
        "HEXPIRE k1 1000 FIELDS 2 t n, true"
    })
    void expiredContentReturnsWhenTheClockIsSetBack(String expiry, boolean isFirstBuild)
            throws IOException {
        var node = nodes.getFirst();
        node.call("HSET k1 t a n 1");
        node.call(expiry);
        if (!isFirstBuild) {
            node.refresh(BOTH).close();
        }
        var query = SteppedNode.words("@t:{a}");

        node.clockAhead = Duration.ofHours(1);
        try (var view = node.refresh(BOTH)) {
            assertThat(SteppedNode.search(view, HASHES, query).rows()).isEmpty();
        }
        node.clockAhead = Duration.ZERO;

        try (var view = node.open(BOTH)) {
            assertThat(SteppedNode.search(view, HASHES, query).rows()).hasSize(1);
        }
    }

    // --- faults

    private void cut() throws IOException {
        nodes.getFirst().administer("cut", "n1");
        work(80);
        nodes.getFirst().administer("heal", "all");
    }

    /// The log of n0 is pruned during a cut, so n1 fetches its state.
    private void transfer() throws IOException {
        var donor = nodes.getFirst();
        donor.administer("cut", "n1");
        work(40);
        var gaps = nodes.getLast().gaps;
        var segments =
                filesIn(folder.resolve("n0/log")).stream()
                        .filter(file -> file.getFileName().toString().startsWith("segment"))
                        .toList();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .atMost(PATIENCE)
                .until(() -> {
                    donor.call("SET padding " + "x".repeat(200_000));
                    return segments.stream().allMatch(Files::notExists);
                });
        // Nor may its memory still have the updates.
        donor.call("SET padding " + "y".repeat(200_000));
        donor.call("SET padding " + "z".repeat(200_000));
        donor.administer("heal", "all");
        work(20);
        awaitAgreement();
        compare(nodes.getLast());
        assertThat(nodes.getLast().gaps).isGreaterThan(gaps);
    }

    private void evict() throws IOException {
        var node = nodes.getFirst();
        for (var i = 0; i < 60; i++) {
            node.call("HSET klarge%d t t0 padding %s".formatted(i, "x".repeat(50_000)));
            compare(node);
        }
        assertThat(scan(node.node.view(), HASHES).filter(item -> item.key.startsWith("klarge")))
                .hasSizeBetween(1, 45);
        for (var i = 0; i < 60; i++) {
            node.call("DEL klarge" + i);
        }
    }

    /// The files lack the latest changes, as after a crash.
    private void restart(boolean damages) throws IOException {
        var number = random.nextInt(2);
        var node = nodes.get(number);
        for (var i = 0; i < 30; i++) {
            node.call(update());
        }
        node.close();
        var files =
                filesIn(node.files).stream().filter(file -> file.toFile().length() > 0).toList();
        assertThat(files).isNotEmpty();
        if (damages) {
            var file = files.get(random.nextInt(files.size()));
            var bytes = Files.readAllBytes(file);
            bytes[random.nextInt(bytes.length)] ^= 1;
            Files.write(file, bytes);
        }
        nodes.set(number, open(number));
        awaitAgreement();
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    // --- clients

    private void work(int steps) throws IOException {
        for (var i = 0; i < steps; i++) {
            var node = nodes.get(random.nextInt(2));
            node.call(update());
            switch (random.nextInt(20)) {
                case 0 -> node.refresh(BOTH).close();
                case 1, 2 -> node.indexer.round();
                default -> compare(node);
            }
        }
    }

    private String update() {
        var key = "k" + random.nextInt(KEYS);
        var field = List.of("t", "n", "w").get(random.nextInt(3));
        var values =
                new Object[] {
                    key, random.nextInt(3), random.nextInt(10), random.nextInt(4), random.nextInt(4)
                };
        return switch (random.nextInt(16)) {
            case 0 -> "DEL " + key;
            case 1 -> "HDEL " + key + " " + field;
            case 2 -> "PEXPIRE " + key + " " + random.nextInt(1, 300);
            case 3, 4 -> "HPEXPIRE " + key + " " + random.nextInt(1, 300) + " FIELDS 1 " + field;
            case 5 -> "HINCRBY " + key + " n 1";
            case 6 ->
                    random.nextBoolean()
                            ? "HSET " + key + " n malformed"
                            : "SET " + key + " text PX 200";
            case 7 -> "RENAME " + key + " k" + random.nextInt(KEYS);
            case 8 -> "JSON.DEL " + key + " $." + field;
            case 9, 10, 11 ->
                    "JSON.SET %s $ {\"t\":\"t%d\",\"n\":%d,\"w\":\"w%d,w%d\"}".formatted(values);
            default -> "HSET %s t t%d n %d w w%d,w%d".formatted(values);
        };
    }

    private Question question(int depth) {
        var some = random.nextInt(3);
        var kind = random.nextInt(depth == 0 ? 5 : 9);
        if (kind < 5) {
            return List.of(
                            new Question("*", _ -> true),
                            new Question("@t:{t" + some + "}", item -> item.tag.equals("t" + some)),
                            new Question(
                                    "@n:[(" + some + " 7]",
                                    item -> item.sorted() > some && item.sorted() <= 7),
                            new Question(
                                    "w" + some + (random.nextBoolean() ? "*" : ""),
                                    item -> item.text.contains("w" + some)),
                            new Question(
                                    "\"w1 w" + some + "\"",
                                    item -> item.text.equals("w1,w" + some)))
                    .get(kind);
        }
        var one = question(depth - 1);
        var other = question(depth - 1);
        return switch (kind) {
            case 5 -> new Question("-(" + one.text + ")", one.matches.negate());
            case 6 -> new Question(one.text + " " + other.text, one.matches.and(other.matches));
            default ->
                    new Question(
                            "(" + one.text + " | " + other.text + ")",
                            one.matches.or(other.matches));
        };
    }

    private void compare(SteppedNode node) {
        var seen = node.node.view().clock();
        try (var view = views.apply(node)) {
            assertThat(view.view().clock().covers(seen)).isTrue();
            for (var index : List.of(HASHES, DOCUMENTS)) {
                var question = question(2);
                var expected =
                        scan(view.view(), index)
                                .filter(question.matches)
                                .sorted(
                                        Comparator.comparingInt(Item::sorted)
                                                .thenComparing(Item::key))
                                .toList();
                var words =
                        new ArrayList<>(
                                SteppedNode.words("SORTBY n LIMIT 0 15 RETURN 3 t n w DIALECT 2"));
                words.addFirst(Bytes.of(question.text));
                var page = SteppedNode.search(view, index, words);
                assertThat(page.total())
                        .as("the scan for %s", question.text)
                        .isEqualTo(expected.size());
                assertThat(
                                page.rows().stream()
                                        .map(row ->
                                                item(
                                                        row.key(),
                                                        name ->
                                                                row.fields()
                                                                        .getOrDefault(
                                                                                name, Value.nil())
                                                                        .bytes())))
                        .as("the scan for %s", question.text)
                        .isEqualTo(expected.stream().limit(15).toList());
                matches += page.total();
            }
        }
    }

    private static Stream<Item> scan(View view, StoredIndex index) {
        var items = new ArrayList<Item>();
        view.forEachKey(
                BUCKET,
                key -> {
                    var found = view.find(BUCKET, key);
                    var type = RedisTypes.shown(found.types()).orElseThrow();
                    if (index.equals(HASHES) && type == RecursiveResetMap.TYPE) {
                        items.add(
                                item(
                                        key,
                                        name ->
                                                found.get(RecursiveResetMap.TYPE)
                                                        .get(new Field<>(name, StringValue.TYPE))
                                                        .value()));
                    } else if (index.equals(DOCUMENTS) && type == JsonDocument.TYPE) {
                        var root = Objects.requireNonNull(found.get(JsonDocument.TYPE).root());
                        items.add(
                                item(
                                        key,
                                        name ->
                                                Optional.ofNullable(root.member(name))
                                                        .map(Value::of)
                                                        .orElse(Value.nil())
                                                        .bytes()));
                    }
                });
        return items.stream().filter(item -> item.number.matches("\\d*"));
    }

    private static Item item(Bytes key, UnaryOperator<Bytes> fields) {
        UnaryOperator<String> text = name -> fields.apply(Bytes.of(name)).text();
        return new Item(key.text(), text.apply("t"), text.apply("n"), text.apply("w"));
    }
}
