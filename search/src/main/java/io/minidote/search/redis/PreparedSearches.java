package io.minidote.search.redis;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.UserData;
import io.minidote.node.Node;
import io.minidote.search.query.Row;
import io.minidote.search.schema.SearchException;
import io.minidote.search.service.Census;
import io.minidote.search.service.Lookup;
import io.minidote.search.service.Plan;
import io.minidote.search.service.SearchService;
import io.minidote.state.Bucket;
import io.minidote.state.StoredIndex;
import io.minidote.state.View;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs the searches of one request or transaction before the door does. The door then reads the
/// same view, and finds their replies in its context.
record PreparedSearches(Node node) implements Fact.Preparation {

    /// The fact of each row that reads an index.
    record Reads(Lookup.Kind kind) implements Fact {}

    private record Context(ReadContext data, Function<Request, Answer> replies)
            implements ReadContext {
        @Override
        public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
            return data.read(key);
        }

        @Override
        public Bucket bucket(Bytes bucket) {
            return data.bucket(bucket);
        }

        @Override
        public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
            return data.types(bucket, key);
        }

        @Override
        public long now() {
            return data.now();
        }

        @Override
        public Object moment() {
            return data.moment();
        }

        @Override
        public ReadContext metered(Request request) {
            return new Context(data.metered(request), replies);
        }
    }

    /// The action of these rows.
    static Answer reply(ReadContext context, Request request) {
        return context instanceof Context prepared
                ? prepared.replies.apply(request)
                : Answer.error(
                        request.keyword(0)
                                + " runs alone, or in a MULTI without writes and WATCH;"
                                + " not in scripts, after MINIDOTE.BEGIN or with MINIDOTE.AT");
    }

    @Override
    public CompletableFuture<ReadContext> prepare(List<Request> requests, String otherShards) {
        var searches =
                requests.stream()
                        .filter(request -> request.command().fact(Reads.class) != null)
                        .toList();
        try {
            var brief = searches.size() == 1 ? briefly(searches.getFirst()) : null;
            return brief != null
                    ? CompletableFuture.completedFuture(brief)
                    : SearchService.inBackground(() -> run(searches, otherShards))
                            .exceptionally(failed ->
                                    failed(Objects.requireNonNullElse(failed.getCause(), failed)));
        } catch (RuntimeException failed) {
            return CompletableFuture.completedFuture(failed(failed));
        }
    }

    private ReadContext failed(Throwable failure) {
        var error = SearchReplies.failure(failure);
        return context(node.view().at(node::now), _ -> error);
    }

    private ReadContext context(View view, Function<Request, Answer> replies) {
        return new Context(ReadContext.of(view, node::now), replies);
    }

    /// @param view has the rights of the user
    private static Lookup lookup(Request request, View view, String token) {
        return new Lookup(
                Objects.requireNonNull(request.command().fact(Reads.class)).kind,
                StoredIndex.index(request.bucket(), request.word(1)),
                request.from(2),
                SearchRights.visibility(request, UserData.of(view)),
                SearchRights.caller(request),
                token);
    }

    private @Nullable ReadContext briefly(Request request) {
        var service = SearchService.of(node);
        try (var view =
                service.indexes()
                        .open(Set.of(StoredIndex.index(request.bucket(), request.word(1))))) {
            if (view == null) {
                return null;
            }
            var result = service.runBriefly(view, lookup(request, view.view(), ""));
            if (result == null) {
                return null;
            }
            var reply = reply(request, view.view(), result);
            return context(view.view(), _ -> reply);
        }
    }

    private ReadContext run(List<Request> requests, String token) {
        var service = SearchService.of(node);
        try (var view =
                        service.open(
                                requests.stream()
                                        .map(request -> lookup(request, node.view(), token))
                                        .toList());
                var held = service.effort()) {
            var replies = new IdentityHashMap<Request, Answer>();
            for (var request : requests) {
                var lookup = lookup(request, view.view(), token);
                replies.put(
                        request,
                        SearchReplies.guarded(() -> {
                            if (lookup.kind() == Lookup.Kind.INFO && !view.knows(lookup.index())) {
                                throw unknownIndex();
                            }
                            var result = service.run(view, lookup);
                            var reply = reply(request, view.view(), result);
                            if (request != requests.getLast()) {
                                result.page().rows().forEach(row -> held.hold(row.weight()));
                            }
                            return reply;
                        }));
            }
            return context(view.view(), request -> Objects.requireNonNull(replies.get(request)));
        }
    }

    private static SearchException unknownIndex() {
        return new SearchException(SearchException.Reason.NO_INDEX, "Unknown index name");
    }

    private Answer reply(Request request, View view, SearchService.Result result) {
        var service = SearchService.of(node);
        var page = result.page();
        return switch (result.plan()) {
            case Plan.Find(var search) -> SearchReplies.search(search, page);
            case Plan.Aggregate(var aggregation) ->
                    aggregation.cursorCount() == 0
                            ? SearchReplies.rows(page)
                            : SearchReplies.cursor(
                                    service.cursors()
                                            .open(
                                                    SearchRights.ownerOfCursor(
                                                            request, UserData.of(view)),
                                                    page,
                                                    aggregation));
            case Plan.Tags _ ->
                    new Answer.Distinct(Answer.bytes(page.rows().stream().map(Row::key).toList()));
            case Plan.Count _ ->
                    InfoReply.of(
                            service.indexes()
                                    .status(StoredIndex.index(request.bucket(), request.word(1)))
                                    .orElseThrow(PreparedSearches::unknownIndex),
                            Census.of(page),
                            service.cursors().size());
        };
    }
}
