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
import io.minidote.search.query.Effort;
import io.minidote.search.query.Row;
import io.minidote.state.StoredIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.lucene.codecs.hnsw.HnswGraphProvider;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.CodecReader;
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
                    .until(() -> !node.indexer.round() && hasGraph(node));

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

    private static boolean hasGraph(SteppedNode node) throws IOException {
        var files =
                node.indexes
                        .all()
                        .getFirst()
                        .withoutChanges()
                        .snapshot(node.node.view(), new Effort(new AtomicLong()));
        var vectors = ((CodecReader) files.leaves().getFirst().reader()).getVectorReader();
        return ((HnswGraphProvider)
                                ((PerFieldKnnVectorsFormat.FieldsReader) vectors)
                                        .getFieldReader("1"))
                        .getGraph("1")
                        .size()
                == 3_000;
    }
}
