package io.minidote.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.link.MemoryNetwork;
import io.minidote.node.Configuration;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.query.SearchRequest;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Source;
import io.minidote.state.StoredIndex;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A full node has no room to copy a long JSON value that an index or a search can't use.
class LongValuesTest {

    private static final int LENGTH = 5 << 20;
    private static final StoredIndex INDEX = StoredIndex.index(Bytes.of("0"), Bytes.of("i"));

    private static SteppedNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        var settings =
                Map.of("node.name", "a", "nodes", "a@memory:1", "data.dir", folder.toString());

        node =
                new SteppedNode(
                        Configuration.load(folder, Optional.empty(), Map.of(), settings),
                        new MemoryNetwork());
        Minidote.over(node.node).awaitServing(Duration.ofMinutes(1));
        node.call("JSON.SET k $ {\"n\":1,\"text\":\"%s\"}".formatted("x".repeat(LENGTH)));
        node.call("JSON.SET k $.sparse [%s7]".formatted("null,".repeat(LENGTH / 10)));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SCHEMA $.text TEXT",
                "SCHEMA $.text TAG SORTABLE",
                "LANGUAGE_FIELD $.text SCHEMA $.n NUMERIC",
                "SCORE_FIELD $.text SCHEMA $.n NUMERIC"
            })
    void theIndexerCopiesNoLongString(String schema) {
        try (var view = open(schema)) {
            var definition = view.definition(INDEX);
            var source = source(definition);
            assertThat(source.isShown()).isTrue();
            assertThat(
                            allocated(() ->
                                    KeyDocument.of(
                                            definition,
                                            source,
                                            KeyDocument.fingerprint(definition, source, 0))))
                    .isLessThan(LENGTH / 4);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"*", "* RETURN 1 $.text", "* RETURN 1 $.sparse", "* NOCONTENT SORTBY t"})
    void aSearchIsRefusedBeforeTheCopy(String query) {
        try (var view = open("SCHEMA $.sparse AS s NUMERIC $.text AS t TEXT NOINDEX")) {
            assertThat(
                            allocated(() ->
                                    assertThatThrownBy(() -> search(view, query))
                                            .hasMessageContaining("exceed search.memory")))
                    .isLessThan(LENGTH / 4);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"$.text", "$.sparse"})
    void aColumnCopiesNoLongValue(String path) {
        try (var view = open("SCHEMA " + path + " TAG")) {
            var definition = view.definition(INDEX);
            var field = definition.attributes().getFirst();
            var value = source(definition).select(field.path(), 1).getFirst().value();
            assertThat(allocated(() -> LeafColumn.write(field, value, new ArrayList<>())))
                    .isLessThan(LENGTH / 4);
        }
    }

    private static Source source(Definition definition) {
        return Source.in(node.node.view(), INDEX.bucket(), Bytes.of("k"), definition);
    }

    private static IndexView open(String schema) {
        node.define(INDEX, "ON JSON " + schema);
        return node.refresh(Set.of(INDEX));
    }

    private static void search(IndexView view, String query) {
        try (var budget = new SearchBudget(SearchBudget.account(LENGTH / 4))) {
            var request =
                    new SearchRequest(view.definition(INDEX), SteppedNode.words(query), budget);
            var _ =
                    view.search(
                            INDEX,
                            Visibility.ALL,
                            budget,
                            searcher -> searcher.search(request, 0, 1));
        }
    }

    /// The bytes of the second run, which loads no classes.
    private static long allocated(Runnable work) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        work.run();
        var before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
