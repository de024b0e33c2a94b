package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.doors.users.Access;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import io.minidote.http.Route.Right;
import io.minidote.json.JsonText;
import io.minidote.search.SearchQuery;
import io.minidote.search.index.IndexStatus;
import io.minidote.search.index.Indexes;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.redis.SearchRights;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Source;
import io.minidote.search.schema.Value;
import io.minidote.search.service.IndexCounts;
import io.minidote.search.service.IndexEdit;
import io.minidote.search.service.Lookup;
import io.minidote.search.service.ReplicaFailure;
import io.minidote.search.service.SearchCaller;
import io.minidote.search.service.SearchService;
import io.minidote.state.StoredIndex;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Requests about search indexes. Each needs the right to the FT command that does the same.
record SearchRoutes(HttpBackend backend, ReplicaRequests replica) {

    private static final String INDEX = "/v1/indexes/{bucket}/{name}";

    List<Route> routes() {
        return List.of(
                Route.get(
                        "/v1/indexes",
                        "listIndexes",
                        "Indexes",
                        Right.READ,
                        "Lists the search indexes with their state at this node.",
                        guarded(this::list)),
                Route.get(
                        INDEX,
                        "readIndex",
                        "Index",
                        Right.READ,
                        "Returns the definition, size and progress of an index.",
                        guarded(this::read)),
                Route.post(
                                INDEX,
                                "createIndex",
                                "Index",
                                "Nothing",
                                Right.WRITE,
                                "Creates an index, unless it exists with this definition.",
                                guarded(this::create))
                        .by("PUT"),
                Route.delete(
                        INDEX,
                        "dropIndex",
                        "Nothing",
                        Right.WRITE,
                        "Drops an index if it exists. Its keys stay.",
                        guarded(this::drop)),
                Route.post(
                        INDEX + "/search",
                        "search",
                        "Query",
                        "Results",
                        Right.READ,
                        "Returns the documents that match a query.",
                        guarded(call -> results(call, Lookup.Kind.SEARCH))),
                Route.post(
                        INDEX + "/aggregate",
                        "aggregate",
                        "Query",
                        "Results",
                        Right.READ,
                        "Groups and computes the matches of a query.",
                        guarded(call -> results(call, Lookup.Kind.AGGREGATE))));
    }

    private static Route.Handler guarded(Route.Handler handler) {
        return call -> {
            try {
                return handler.answer(call);
            } catch (ReplicaFailure failed) {
                throw Problem.of(failed.response());
            } catch (SearchException failed) {
                throw new Problem(
                        switch (failed.reason()) {
                            case INVALID -> ProblemType.MALFORMED;
                            case NO_INDEX -> ProblemType.NOT_FOUND;
                            case EXISTS -> ProblemType.REFUSED;
                            case DENIED -> ProblemType.DENIED;
                            case LIMIT, NOT_READY -> ProblemType.BUSY;
                        },
                        failed.getMessage());
            }
        };
    }

    /// Waits for the client's clock, and checks its right to a command.
    private SearchService service(Call call, String command) {
        var move = replica.view(call, command, List.of()).move();
        if (!move.takesReads()) {
            throw ShardRouting.refusal(move, Access.of(command, List.of()));
        }
        return SearchService.of(backend.node().orElseThrow());
    }

    private static StoredIndex name(Call call) {
        return StoredIndex.index(call.variable("bucket"), call.variable("name"));
    }

    private static Optional<User> user(Call call, View view) {
        return call.user().flatMap(identity -> identity.in(UserData.of(view)));
    }

    private static SearchCaller caller(Call call, String command) {
        return call.user()
                .map(user -> new SearchCaller(user.name(), command))
                .orElse(SearchCaller.NODE);
    }

    private Reply list(Call call) {
        var reply = Json.object();
        var indexes = reply.putArray("indexes");
        service(call, "ft.info")
                .indexes()
                .statuses()
                .forEach(index -> indexes.add(describe(index)));
        return Reply.json(reply).at(replica.access().view());
    }

    private static ObjectNode describe(IndexStatus index) {
        var json = Json.object();
        json.set("bucket", Json.of(index.bucket()));
        json.set("name", Json.of(index.name()));
        json.putArray("definition")
                .addAll(index.definition().words().stream().map(Json::of).toList());
        json.put("documents", index.documents())
                .put("failures", index.failures())
                .put("progress", index.progress())
                .put("bytes", index.bytes())
                .put("backlog", index.backlog());
        return index.trouble().isEmpty() ? json : json.put("trouble", index.trouble());
    }

    private Reply read(Call call) {
        var service = service(call, "ft.info");
        return run(
                service,
                call,
                Lookup.Kind.INFO,
                List.of(),
                (_, page) -> {
                    var totals = IndexCounts.of(page);
                    return describe(
                                    service.indexes()
                                            .status(name(call))
                                            .orElseThrow(() -> Indexes.unknown(name(call))))
                            .put("documents", totals.counts().documents())
                            .put("failures", totals.counts().failures())
                            .put("progress", totals.progress());
                });
    }

    private Reply create(Call call) {
        var service = service(call, "ft.create");
        var body = call.json();
        Json.demandOnly(body, "the body", "definition");
        var words = words(body, "definition");
        return edit(
                service,
                call,
                "ft.create",
                IndexEdit.Kind.CREATE,
                words,
                () ->
                        service.indexes()
                                .status(name(call))
                                .filter(index ->
                                        index.definition().hash() == Definition.parse(words).hash())
                                .isPresent());
    }

    private Reply drop(Call call) {
        return edit(
                service(call, "ft.dropindex"),
                call,
                "ft.dropindex",
                IndexEdit.Kind.DROP,
                List.of(),
                () -> true);
    }

    /// @param isDone whether a repetition finds the wanted result
    private Reply edit(
            SearchService service,
            Call call,
            String command,
            IndexEdit.Kind kind,
            List<Bytes> words,
            BooleanSupplier isDone) {
        var user = user(call, replica.access().view());
        var edit = new IndexEdit(kind, name(call).bucket(), name(call).name(), words);
        try {
            var _ =
                    service.edit(
                            edit,
                            caller(call, command),
                            prefix -> SearchRights.mayWrite(user, command, prefix));
        } catch (SearchException refused) {
            if (refused.reason() != edit.reasonOfRepetition() || !isDone.getAsBoolean()) {
                throw refused;
            }
        }
        return Reply.json(Json.object()).at(replica.access().view());
    }

    private Reply results(Call call, Lookup.Kind kind) {
        return run(
                service(call, kind.command()),
                call,
                kind,
                query(call.json()),
                (definition, page) -> {
                    var weight = page.rows().stream().mapToLong(Row::weight).sum();
                    RequestMemory.demandReplyFits(weight);
                    RequestMemory.takeForReply(Price.PORTION, 0, weight);
                    var reply = Json.object().put("total", page.total());
                    var results = reply.putArray("results");
                    for (var row : page.rows()) {
                        var result = results.addObject();
                        if (kind == Lookup.Kind.SEARCH) {
                            result.set("key", Json.of(row.key()));
                        }
                        if (row.score() != 0) {
                            result.put("score", row.score());
                        }
                        var fields = result.putObject("fields");
                        row.fields()
                                .forEach((name, value) ->
                                        fields.set(
                                                ValueJson.name(name),
                                                definition.isJson()
                                                                && name.equals(Source.ROOT)
                                                                && JsonText.parse(value.bytes())
                                                                        instanceof JsonText document
                                                        ? Json.raw(document.bytes())
                                                        : json(value)));
                    }
                    return reply;
                });
    }

    private Reply run(
            SearchService service,
            Call call,
            Lookup.Kind kind,
            List<Bytes> words,
            BiFunction<Definition, Page, ObjectNode> reply) {
        Function<View, Lookup> lookup =
                view ->
                        new Lookup(
                                kind,
                                name(call),
                                words,
                                SearchRights.visibility(user(call, view), kind.command()),
                                caller(call, kind.command()),
                                ShardRouting.otherShards());
        try (var opened = service.open(List.of(lookup.apply(replica.access().view())))) {
            var page = service.run(opened, lookup.apply(opened.view())).page();
            return Reply.json(reply.apply(opened.definition(name(call)), page)).at(opened.view());
        }
    }

    private static JsonNode json(Value value) {
        var nodes = Json.MAPPER.getNodeFactory();
        return switch (value) {
            case Value.Text(var bytes) -> Json.of(bytes);
            case Value.Real(var number) ->
                    number == (int) number
                            ? nodes.numberNode((int) number)
                            : nodes.numberNode(number);
            case Value.Many(var values) ->
                    Json.array().addAll(values.stream().map(SearchRoutes::json).toList());
            case Value.Null _ -> nodes.nullNode();
        };
    }

    private static List<Bytes> query(JsonNode body) {
        Json.demandOnly(body, "the body", "query", "parameters", "options");
        var words =
                new ArrayList<>(
                        List.of(
                                Json.bytes(body.path("query"), "query"),
                                Bytes.of("DIALECT"),
                                Bytes.of(2)));
        var parameters = body.path("parameters");
        if (!parameters.isMissingNode() && !parameters.isObject()) {
            throw Problem.malformed("parameters must be an object");
        }
        words.addAll(List.of(Bytes.of("PARAMS"), Bytes.of(2L * parameters.size())));
        for (var each : parameters.properties()) {
            words.add(Bytes.of(each.getKey()));
            words.add(
                    each.getValue().isArray()
                            ? vector(each.getValue())
                            : word(each.getValue(), "a parameter"));
        }
        words.addAll(body.has("options") ? words(body, "options") : List.of());
        return words;
    }

    private static Bytes vector(JsonNode array) {
        var vector = new float[array.size()];
        for (var i = 0; i < vector.length; i++) {
            if (!array.get(i).isNumber()) {
                throw Problem.malformed("a vector must be a list of numbers");
            }
            vector[i] = array.get(i).numberValue().floatValue();
        }
        return SearchQuery.vector(vector);
    }

    private static List<Bytes> words(JsonNode body, String member) {
        if (!body.path(member).isArray()) {
            throw Problem.malformed("%s must be a list of words", member);
        }
        return body.path(member)
                .valueStream()
                .map(word -> word(word, "a word of " + member))
                .toList();
    }

    private static Bytes word(JsonNode node, String what) {
        return node.isNumber() ? Bytes.of(node.numberValue().toString()) : Json.bytes(node, what);
    }
}
