package io.minidote.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.doors.redis.InnerClient;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.link.MemoryNetwork;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.runtime.ChangeJournal;
import io.minidote.search.query.Page;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.query.SearchRequest;
import io.minidote.state.StoredIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// A node on disk whose indexer the test steps.
final class SteppedNode implements AutoCloseable {

    final Node node;
    final Indexes indexes;
    final Indexer indexer;
    final Path files;
    private final RedisDoor door;
    private final InnerClient client;

    /// How often the journal did not know all changes.
    int gaps;

    volatile Duration clockAhead = Duration.ZERO;
    volatile long freeHeap = Long.MAX_VALUE;

    SteppedNode(Configuration configuration, MemoryNetwork network) throws IOException {
        node = Node.open(configuration, network);
        node.journal().readBy(() -> {});
        files = node.folder().orElseThrow().resolve("search");
        indexes =
                new Indexes(
                        this::take,
                        () -> node.now().plus(clockAhead),
                        16 << 20,
                        new GraphMemory(4 << 20, () -> freeHeap));
        indexer = new Indexer(indexes, Optional.of(files));
        door = RedisDoor.open(RedisDoorOptions.at(0), node, Admin.none(), NodeInfo.none());
        client = door.connect("test");
    }

    private ChangeJournal.Portion take() {
        var portion = node.journal().take();
        gaps += portion.objects() == null ? 1 : 0;
        return portion;
    }

    static List<Bytes> words(String line) {
        return Stream.of(line.split(" ")).map(Bytes::of).toList();
    }

    void call(String line) throws IOException {
        if (client.call(words(line), Duration.ofMinutes(1)) instanceof Answer.Failure(var error)) {
            assertThat(error)
                    .containsAnyOf(
                            "WRONGTYPE",
                            "wrong Redis type",
                            "not an integer",
                            "no such key",
                            "OOM");
        }
    }

    void define(StoredIndex index, String definition) {
        Minidote.over(node)
                .update(
                        index.key(),
                        new LastWriterWinsRegister.Operation.Assign(
                                StoredIndex.value(words(definition))));
    }

    void administer(String... words) {
        node.administration().run(List.of(words), _ -> {});
    }

    /// The published view with an overlay if that is possible, as for a client.
    IndexView open(Set<StoredIndex> names) {
        var opened = indexes.open(names);
        return opened != null ? opened : refresh(names);
    }

    IndexView refresh(Set<StoredIndex> names) {
        var later = indexes.openLater(names);
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(2))
                .until(() -> {
                    var _ = indexer.round();
                    return later.isDone();
                });
        return later.join();
    }

    static Page search(IndexView view, StoredIndex index, List<Bytes> words) {
        var request =
                new SearchRequest(
                        view.definition(index),
                        words,
                        new SearchBudget(SearchBudget.account(1L << 30)));
        return view.search(
                index,
                Visibility.ALL,
                new SearchBudget(SearchBudget.account(1L << 30)),
                searcher -> searcher.search(request, request.offset(), request.count()));
    }

    @Override
    public void close() {
        client.close();
        door.close();
        indexer.closeFiles();
        node.close();
    }
}
