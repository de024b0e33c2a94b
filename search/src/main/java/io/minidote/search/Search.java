package io.minidote.search;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.clock.VectorClock;
import io.minidote.node.Node;
import io.minidote.replica.Response;
import io.minidote.runtime.ApiFailures;
import io.minidote.search.index.IndexView;
import io.minidote.search.index.Visibility;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Value;
import io.minidote.search.service.IndexCounts;
import io.minidote.search.service.IndexEdit;
import io.minidote.search.service.Lookup;
import io.minidote.search.service.ReplicaFailure;
import io.minidote.search.service.SearchCaller;
import io.minidote.search.service.SearchService;
import io.minidote.state.StoredIndex;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// The search indexes of an embedded replica. For any thread; it ends with the replica.
///
/// A wrong request throws [io.minidote.api.NotDone.Refused]. One that exceeds a limit, or whose
/// index is not ready within ten seconds, throws [io.minidote.api.NotDone.Busy].
public final class Search {

    /// @param definition the words of FT.CREATE after the name
    /// @param failures the keys that are excluded because of a malformed value
    /// @param progress below 1 while this replica builds the index
    public record Description(
            List<String> definition, long documents, long failures, double progress) {
        public Description {
            definition = NullCheck.copy(definition, "definition");
        }
    }

    private final Minidote database;
    private final SearchService service;

    private Search(Minidote database) {
        this.database = database;
        service = SearchService.of(database.node());
    }

    /// From now on, the replica maintains the indexes of its cluster.
    public static Search open(Minidote database) {
        return new Search(NullCheck.of(database, "database"));
    }

    public static Search open(Node node) {
        return open(Minidote.over(node));
    }

    /// Creates an index at all replicas.
    ///
    /// @param definition the words of FT.CREATE after the name
    /// @return a clock that covers the index
    public VectorClock create(String bucket, String index, String... definition) {
        return edit(
                IndexEdit.Kind.CREATE,
                bucket,
                NullCheck.bytes(index, "index"),
                NullCheck.bytes(definition, "definition"));
    }

    /// @param fields the words of FT.ALTER after `SCHEMA ADD`
    public VectorClock addFields(String bucket, String index, String... fields) {
        return edit(
                IndexEdit.Kind.ALTER,
                bucket,
                NullCheck.bytes(index, "index"),
                NullCheck.bytes(fields, "fields"));
    }

    /// Drops an index and its aliases. The keys stay.
    public VectorClock drop(String bucket, String index) {
        return edit(IndexEdit.Kind.DROP, bucket, NullCheck.bytes(index, "index"), List.of());
    }

    /// Adds an alias, or moves it to another index.
    public VectorClock alias(String bucket, String alias, String index) {
        return edit(
                IndexEdit.Kind.UPDATE_ALIAS,
                bucket,
                NullCheck.bytes(alias, "alias"),
                List.of(NullCheck.bytes(index, "index")));
    }

    public VectorClock removeAlias(String bucket, String alias) {
        return edit(
                IndexEdit.Kind.DELETE_ALIAS, bucket, NullCheck.bytes(alias, "alias"), List.of());
    }

    public List<String> indexes(String bucket) {
        await(VectorClock.EMPTY);
        return texts(
                SearchService.names(
                        database.node().view().bucket(StoredIndex.BUCKET),
                        NullCheck.bytes(bucket, "bucket")));
    }

    public Description describe(String bucket, String index) {
        var lookup = lookup(Lookup.Kind.INFO, bucket, index, List.of());
        return read(
                lookup,
                VectorClock.EMPTY,
                (view, page) -> {
                    var totals = IndexCounts.of(page);
                    return new Description(
                            texts(view.definition(lookup.index()).words()),
                            totals.counts().documents(),
                            totals.counts().failures(),
                            totals.progress());
                });
    }

    /// FT.SEARCH
    public SearchResult find(String bucket, String index, SearchQuery query) {
        return results(Lookup.Kind.SEARCH, bucket, index, query);
    }

    /// FT.AGGREGATE, with the steps of [SearchQuery#with]. It returns all rows, and no cursor.
    public SearchResult aggregate(String bucket, String index, SearchQuery query) {
        return results(Lookup.Kind.AGGREGATE, bucket, index, query);
    }

    private SearchResult results(Lookup.Kind kind, String bucket, String index, SearchQuery query) {
        return read(
                lookup(kind, bucket, index, NullCheck.of(query, "query").words()),
                query.clock(),
                (view, page) ->
                        new SearchResult(
                                page.total(),
                                page.rows().stream()
                                        .map(row ->
                                                item(
                                                        kind == Lookup.Kind.SEARCH
                                                                ? row.key()
                                                                : Bytes.EMPTY,
                                                        row))
                                        .toList(),
                                view.view().clock()));
    }

    private static SearchResult.Item item(Bytes key, Row row) {
        var fields = new LinkedHashMap<String, Object>();
        row.fields()
                .forEach((name, value) -> {
                    if (!value.equals(Value.nil())) {
                        fields.put(name.text(), plain(value));
                    }
                });
        return new SearchResult.Item(key, row.score(), fields);
    }

    private static Object plain(Value value) {
        return switch (value) {
            case Value.Real(var number) -> number;
            case Value.Many(var values) -> values.stream().map(Search::plain).toList();
            case Value.Text _, Value.Null _ -> value.bytes();
        };
    }

    private static List<String> texts(List<Bytes> words) {
        return words.stream().map(Bytes::text).toList();
    }

    private static Lookup lookup(Lookup.Kind kind, String bucket, String index, List<Bytes> words) {
        return new Lookup(
                kind,
                StoredIndex.index(
                        NullCheck.bytes(bucket, "bucket"), NullCheck.bytes(index, "index")),
                words,
                Visibility.ALL,
                SearchCaller.NODE,
                "");
    }

    private void await(VectorClock clock) {
        var _ = database.readObjects(List.of(), clock);
    }

    private <T> T read(Lookup lookup, VectorClock clock, BiFunction<IndexView, Page, T> result) {
        await(clock);
        return translated(() -> {
            try (var view = service.open(List.of(lookup))) {
                return result.apply(view, service.run(view, lookup).page());
            }
        });
    }

    private VectorClock edit(IndexEdit.Kind kind, String bucket, Bytes name, List<Bytes> words) {
        return translated(() ->
                service.edit(
                        new IndexEdit(kind, NullCheck.bytes(bucket, "bucket"), name, words),
                        SearchCaller.NODE,
                        _ -> true));
    }

    private static <T> T translated(Supplier<T> request) {
        try {
            return request.get();
        } catch (ReplicaFailure failed) {
            throw ApiFailures.of(failed.response());
        } catch (SearchException failed) {
            throw ApiFailures.of(
                    switch (failed.reason()) {
                        case LIMIT, NOT_READY -> new Response.Busy("search", failed.getMessage());
                        case INVALID, NO_INDEX, EXISTS, DENIED ->
                                new Response.Refused(failed.getMessage());
                    });
        }
    }
}
