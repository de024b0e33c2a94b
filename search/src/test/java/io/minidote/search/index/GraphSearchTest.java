package io.minidote.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Database;
import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.crdt.Field;
import io.minidote.crdt.StringValue;
import io.minidote.link.MemoryNetwork;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.search.SearchQuery;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import io.minidote.state.StoredIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class GraphSearchTest {

    private static final StoredIndex INDEX = StoredIndex.index(Bytes.of("0"), Bytes.of("i"));

    private final Random random = new Random(1);

    private Bytes vector() {
        var vector = new float[8];
        for (var i = 0; i < vector.length; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        return SearchQuery.vector(vector);
    }

    private static List<Bytes> nearest(IndexView view, String filter, String field, Bytes vector) {
        var query = SearchQuery.of(filter + "=>[KNN 10 @" + field + " $v]").parameter("v", vector);
        return SteppedNode.search(view, INDEX, query.words()).rows().stream()
                .map(Row::key)
                .toList();
    }

    private static void put(Database database, String key, String field, Bytes value) {
        database.map("0", key)
                .update(
                        new Field<>(Bytes.of(field), StringValue.TYPE),
                        new StringValue.Operation.Assign(value));
    }

    @Test
    void theGraphFindsNearlyAllNeighboursAndTheLatestChanges(@TempDir Path folder)
            throws IOException {
        try (var node =
                new SteppedNode(
                        Configuration.defaults().with(Setting.DATA_DIR, folder),
                        new MemoryNetwork())) {
            var database = Minidote.over(node.node);
            database.awaitServing(Duration.ofMinutes(1));
            try (var load = database.transaction()) {
                for (var i = 0; i < 3_000; i++) {
                    put(load, "k" + i, "v", vector());
                    put(load, "k" + i, "n", Bytes.of(i));
                }
                load.commit();
            }
            var space = " TYPE FLOAT32 DIM 8 DISTANCE_METRIC COSINE";
            node.define(
                    INDEX,
                    "SCHEMA n NUMERIC v VECTOR HNSW 8 EF_CONSTRUCTION 50"
                            + space
                            + " v AS exact VECTOR FLAT 6"
                            + space);
            node.refresh(Set.of(INDEX)).close();
            await().pollInSameThread()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> !node.indexer.round() && graphs(node).equals(List.of(3_000)));

            var wanted = vector();
            put(database, "k5", "v", wanted);
            try (var view = node.open(Set.of(INDEX))) {
                for (var filter : List.of("*", "@n:[0 2400]", "@n:[0 30]")) {
                    assertThat(nearest(view, filter, "v", wanted))
                            .startsWith(Bytes.of("k5"))
                            .doesNotHaveDuplicates();
                    var found =
                            Stream.generate(this::vector)
                                    .limit(20)
                                    .mapToLong(each ->
                                            nearest(view, filter, "v", each).stream()
                                                    .filter(
                                                            nearest(view, filter, "exact", each)
                                                                    ::contains)
                                                    .count())
                                    .sum();
                    assertThat(found).as(filter).isGreaterThanOrEqualTo(190);
                }
            }
        }
    }

    /// The graphs of all vectors would take twice the memory for merges.
    @Test
    void graphsWaitForMemoryAndTellCloseVectorsApart(@TempDir Path folder) throws IOException {
        try (var node =
                new SteppedNode(
                        Configuration.defaults().with(Setting.DATA_DIR, folder),
                        new MemoryNetwork())) {
            var database = Minidote.over(node.node);
            database.awaitServing(Duration.ofMinutes(1));
            var vectors =
                    IntStream.range(0, 6_400)
                            .mapToObj(i ->
                                    SearchQuery.vector(
                                            i % 80 * 1e-5f, Math.floorDiv(i, 80) * 1e-5f))
                            .toList();
            try (var load = database.transaction()) {
                for (var i = 0; i < vectors.size(); i++) {
                    put(load, "k" + i, "v", vectors.get(i));
                }
                load.commit();
            }
            node.freeHeap = 0;
            node.define(
                    INDEX,
                    "SCHEMA n NUMERIC v VECTOR HNSW 10 M 48 EF_CONSTRUCTION 40 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2");
            node.refresh(Set.of(INDEX)).close();
            awaitRest(node, lacking -> lacking >= 6_000);
            assertThat(graphs(node)).containsOnly(0);
            findThemselves(node, vectors);

            node.freeHeap = Long.MAX_VALUE;
            awaitRest(node, lacking -> lacking == 0);
            assertThat(graphs(node))
                    .hasSizeBetween(2, 3)
                    .allMatch(size -> size >= 1_000 && size <= 3_250);
            findThemselves(node, vectors);
        }
    }

    private static void awaitRest(SteppedNode node, LongPredicate withoutGraph) {
        await().pollInSameThread()
                .atMost(Duration.ofMinutes(2))
                .until(() ->
                        !node.indexer.round()
                                && node.indexes
                                        .status(INDEX)
                                        .filter(index ->
                                                !index.isMerging()
                                                        && withoutGraph.test(index.withoutGraph()))
                                        .isPresent());
    }

    private static void findThemselves(SteppedNode node, List<Bytes> vectors) {
        try (var view = node.open(Set.of(INDEX))) {
            for (var i = 0; i < vectors.size(); i += 63) {
                assertThat(nearest(view, "*", "v", vectors.get(i))).startsWith(Bytes.of("k" + i));
            }
        }
    }

    /// The size of each segment's graph.
    private static List<Integer> graphs(SteppedNode node) throws IOException {
        var files =
                node.indexes
                        .all()
                        .getFirst()
                        .withoutChanges()
                        .snapshot(node.node.view(), new SearchBudget(SearchBudget.account(0)));
        var sizes = new ArrayList<Integer>();
        for (var leaf : files.leaves()) {
            sizes.add(Neighbours.graph(leaf.reader(), "1").size());
        }
        return sizes;
    }
}
