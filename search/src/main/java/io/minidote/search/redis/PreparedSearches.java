package io.minidote.search.redis;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.heap.Reruns;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.UserData;
import io.minidote.node.Node;
import io.minidote.search.index.IndexView;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.schema.Arguments;
import io.minidote.search.schema.SearchException;
import io.minidote.search.service.Cursors;
import io.minidote.search.service.IndexCounts;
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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs the searches of one request or transaction before the door does. The door then reads the
/// same view, and finds their replies in its context.
record PreparedSearches(Node node) implements Fact.Preparation {

    /// The fact of each row that reads an index.
    record Reads(Lookup.Kind kind) implements Fact {}

    /// The fact of FT.CURSOR.
    record ReadsCursor() implements Fact {}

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
        public int level() {
            return data.level();
        }

        @Override
        public Object moment() {
            return data.moment();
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

    /// The action of FT.CURSOR, which also works without a preparation.
    Answer cursor(ReadContext context, Request request) {
        return context instanceof Context prepared
                ? prepared.replies.apply(request)
                : Charges.once(request.from(0), () -> cursorAtOnce(request));
    }

    /// The rows return to their cursor if the transaction or script fails.
    private Reruns.Done<Answer> cursorAtOnce(Request request) {
        var undo = new AtomicReference<@Nullable Runnable>();
        var reply =
                SearchReplies.guarded(
                        () -> SearchReplies.cursor(cursor(request, false, undo::set)));
        return new Reruns.Done<>(reply, undo.get());
    }

    /// Null after a deletion.
    ///
    /// @param undo see [Cursors#read]
    private Cursors.@Nullable Portion cursor(
            Request request, boolean mayWait, Consumer<Runnable> undo) {
        var cursors = SearchService.of(node).cursors();
        var owner = SearchRights.ownerOfCursor(request, UserData.of(node.view()));
        var id =
                request.word(3)
                        .integer()
                        .orElseThrow(() -> SearchException.invalid("Bad cursor ID"));
        var in = new Arguments(request.from(4));
        return switch (request.keyword(1)) {
            case "READ" ->
                    cursors.read(
                            owner, id, in.take("COUNT") ? in.count("COUNT") : 0, mayWait, undo);
            case "DEL" -> {
                cursors.delete(owner, id);
                yield null;
            }
            default -> throw SearchException.invalid("Unknown subcommand");
        };
    }

    private static boolean isLookup(Request request) {
        return request.command().fact(Reads.class) != null;
    }

    @Override
    public CompletableFuture<ReadContext> prepare(List<Request> requests, String otherShards) {
        var searches =
                requests.stream()
                        .filter(request ->
                                isLookup(request)
                                        || request.command().fact(ReadsCursor.class) != null)
                        .toList();
        try {
            var brief =
                    searches.size() == 1 && isLookup(searches.getFirst())
                            ? briefly(searches.getFirst())
                            : null;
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
            var reply = reply(request, result);
            return context(view.view(), _ -> reply);
        }
    }

    private ReadContext run(List<Request> requests, String token) {
        var service = SearchService.of(node);
        try (var view =
                        service.open(
                                requests.stream()
                                        .filter(PreparedSearches::isLookup)
                                        .map(request -> lookup(request, node.view(), token))
                                        .toList());
                var held = service.budget()) {
            var replies = new IdentityHashMap<Request, Answer>();
            for (var request : requests) {
                Consumer<Page> keep =
                        page -> {
                            if (request != requests.getLast()) {
                                page.rows().forEach(row -> held.hold(row.weight()));
                            }
                        };
                replies.put(
                        request, SearchReplies.guarded(() -> answer(request, view, token, keep)));
            }
            return context(view.view(), request -> Objects.requireNonNull(replies.get(request)));
        }
    }

    /// @param keep counts the memory of a reply that waits for later ones
    private Answer answer(Request request, IndexView view, String token, Consumer<Page> keep) {
        if (!isLookup(request)) {
            var portion = cursor(request, true, _ -> {});
            if (portion != null) {
                try {
                    keep.accept(portion.page());
                } catch (SearchException lost) {
                    if (portion.cursor() != 0) {
                        SearchService.of(node)
                                .cursors()
                                .delete(
                                        SearchRights.ownerOfCursor(
                                                request, UserData.of(node.view())),
                                        portion.cursor());
                    }
                    throw lost;
                }
            }
            return SearchReplies.cursor(portion);
        }
        var lookup = lookup(request, view.view(), token);
        if (lookup.kind() == Lookup.Kind.INFO && !view.knows(lookup.index())) {
            throw unknownIndex();
        }
        var result =
                SearchService.of(node)
                        .run(
                                view,
                                lookup,
                                SearchRights.ownerOfCursor(request, UserData.of(view.view())));
        keep.accept(result.page());
        return reply(request, result);
    }

    private static SearchException unknownIndex() {
        return new SearchException(SearchException.Reason.NO_INDEX, "Unknown index name");
    }

    private Answer reply(Request request, SearchService.Result result) {
        var service = SearchService.of(node);
        var page = result.page();
        return switch (result.plan()) {
            case Plan.Find(var search) -> SearchReplies.search(search, page);
            case Plan.Aggregate(var aggregation) ->
                    aggregation.cursorCount() == 0
                            ? SearchReplies.rows(page)
                            : SearchReplies.cursor(new Cursors.Portion(page, result.cursor()));
            case Plan.Tags _ ->
                    new Answer.Distinct(Answer.bytes(page.rows().stream().map(Row::key).toList()));
            case Plan.Count _ ->
                    InfoReply.of(
                            service.indexes()
                                    .status(StoredIndex.index(request.bucket(), request.word(1)))
                                    .orElseThrow(PreparedSearches::unknownIndex),
                            IndexCounts.of(page),
                            service.cursors().size());
        };
    }
}
