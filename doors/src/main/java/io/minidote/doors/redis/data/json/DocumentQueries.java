package io.minidote.doors.redis.data.json;

import static io.minidote.doors.redis.data.json.JsonRequests.JSON;
import static io.minidote.doors.redis.data.json.JsonRequests.NO_PATH;
import static io.minidote.doors.redis.data.json.JsonRequests.expected;
import static io.minidote.doors.redis.data.json.JsonRequests.noPathOr;
import static io.minidote.doors.redis.types.JsonKeys.KIND;

import io.minidote.budget.Price;
import io.minidote.crdt.json.path.Budget;
import io.minidote.crdt.json.path.DocumentEditor;
import io.minidote.crdt.json.path.JsonValues;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.json.JsonValue;
import io.minidote.json.JsonValue.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The commands that tell something about each value at a path.
final class DocumentQueries {

    private static final Answer NO_KEY = Answer.error(DocumentEditor.missingDocument().why());
    private static final Answer NO_OBJECT = noPathOr("not an object");

    /// The heap for each byte of a value in a reply that has a part for each name and scalar.
    private static final int HEAP_OF_PARTS = 20;

    /// The replies of a command without results, in which the commands of Redis all differ.
    ///
    /// @param key without the key, for a path with `$`
    /// @param legacyKey the same for a legacy path
    /// @param match if a legacy path has no match
    /// @param type if its first match has another type
    private record Missing(Answer key, Answer legacyKey, Answer match, Answer type) {}

    /// @param kind of the values that have a result; null for all
    /// @param heap for each byte of a value
    private record Query(
            @Nullable Kind kind,
            Missing missing,
            int heap,
            BiFunction<JsonValue, Budget, Answer> result) {}

    private static final Query TYPE =
            new Query(
                    null,
                    new Missing(Answer.NIL, Answer.NIL, Answer.NIL, Answer.NIL),
                    0,
                    (value, _) -> Answer.bulk(value.kind().name().toLowerCase(Locale.ROOT)));

    private static final Query STRING_LENGTH =
            new Query(
                    Kind.STRING,
                    new Missing(NO_KEY, Answer.NIL, NO_PATH, expected("string")),
                    0,
                    (value, _) -> Answer.number(value.stringLength()));

    private static final Query ARRAY_LENGTH =
            new Query(
                    Kind.ARRAY,
                    new Missing(NO_KEY, Answer.NIL, NO_PATH, noPathOr("not an array")),
                    0,
                    (value, _) -> Answer.number(value.size()));

    private static final Query OBJECT_LENGTH =
            new Query(
                    Kind.OBJECT,
                    new Missing(NO_OBJECT, Answer.NIL, Answer.NIL, expected("object")),
                    0,
                    (value, _) -> Answer.number(value.size()));

    private static final Query NAMES =
            new Query(
                    Kind.OBJECT,
                    new Missing(NO_KEY, Answer.NIL, Answer.NIL, NO_OBJECT),
                    2,
                    (value, _) -> names(value));

    private static final Query PARTS =
            new Query(
                    null,
                    new Missing(Answer.NIL, Answer.NIL, NO_PATH, NO_PATH),
                    HEAP_OF_PARTS,
                    (value, _) -> parts(value));

    /// A stable value takes little more than its text.
    private static final Query MEMORY =
            new Query(
                    null,
                    new Missing(Answer.NOTHING, Answer.ZERO, NO_PATH, NO_PATH),
                    0,
                    (value, _) -> Answer.number(value.length()));

    static final List<Command> COMMANDS =
            List.of(
                    row(
                            "type key [path]",
                            "Returns the types of values.",
                            DocumentQueries::type,
                            JsonRequests.SEARCH),
                    row("strlen", "Returns the bytes of strings.", STRING_LENGTH),
                    row("arrlen", "Returns the lengths of arrays.", ARRAY_LENGTH),
                    row("objlen", "Counts the members of objects.", OBJECT_LENGTH),
                    row("objkeys", "Returns the names in objects.", NAMES),
                    row("resp", "Returns values as nested replies.", PARTS),
                    row(
                            "arrindex key path json [start [stop]]",
                            "Finds a value in arrays.",
                            DocumentQueries::index,
                            JsonRequests.WALK),
                    JSON.container("json.debug", "Describes the storage of a document."),
                    JSON.help("json.debug"),
                    JSON.read(
                            "json.debug|memory key [path]",
                            Manner.READS,
                            Keys.SECOND,
                            "Returns the bytes of values as JSON.",
                            JsonRequests.reading(
                                    (context, request) -> ask(context, request, 2, MEMORY)),
                            JsonRequests.SEARCH,
                            Trait.NO_USE));

    private DocumentQueries() {}

    private static Command row(String name, String summary, Query query) {
        return row(
                name + " key [path]",
                summary,
                (context, request) -> ask(context, request, 1, query),
                query.heap() > 0 ? JsonRequests.WALK : JsonRequests.SEARCH);
    }

    private static Command row(
            String usage, String summary, Command.Reading action, Fact.Work work) {
        return JSON.read(
                "json." + usage,
                Manner.READS,
                Keys.ONE,
                summary,
                JsonRequests.reading(action),
                work);
    }

    /// @param key the position of the key, which the path follows
    private static Answer ask(ReadContext context, Request request, int key, Query query) {
        var document = KIND.find(context, request.bucket(), request.word(key));
        if (document.isEmpty()) {
            return Errors.WRONG_TYPE;
        }
        var path = JsonRequests.path(request, key + 1);
        var root = document.get().root();
        if (root == null) {
            return path.isLegacy() ? query.missing().legacyKey() : query.missing().key();
        }
        var budget = JsonRequests.budget();
        var matches = path.select(root, budget);
        if (path.isLegacy() && matches.isEmpty()) {
            return query.missing().match();
        }
        var used = path.isLegacy() ? matches.subList(0, 1) : matches;
        Charges.report(Price.LIST, used.size(), query.heap() * JsonValues.length(used));
        var results = new ArrayList<Answer>(used.size());
        for (var match : used) {
            results.add(
                    query.kind() == null || query.kind() == match.value().kind()
                            ? query.result().apply(match.value(), budget)
                            : path.isLegacy() ? query.missing().type() : Answer.NIL);
        }
        return path.isLegacy() ? results.getFirst() : new Answer.Many(results);
    }

    private static Answer type(ReadContext context, Request request) {
        var types = ask(context, request, 1, TYPE);
        return types instanceof Answer.Failure
                ? types
                : new Answer.ByProtocol(types, new Answer.Many(List.of(types)));
    }

    /// `stop` is excluded, and 0 stands for the end.
    private static Answer index(ReadContext context, Request request) {
        if (request.size() > 6) {
            return Errors.wrongArity("json.arrindex");
        }
        var start = request.size() > 4 ? JsonRequests.integer(request.word(4)) : 0;
        var stop = request.size() > 5 ? JsonRequests.integer(request.word(5)) : 0;
        var wanted = JsonValues.parse(request.word(3)).value();
        return ask(
                context,
                request,
                1,
                new Query(
                        Kind.ARRAY,
                        new Missing(NO_PATH, NO_PATH, NO_PATH, expected("array")),
                        0,
                        (array, budget) -> {
                            var from = DocumentEditor.nearest(start, array.size());
                            var to = stop > 0 ? stop : array.size() + stop;
                            return Answer.number(
                                    JsonValues.indexOf(array, wanted, from, to, budget));
                        }));
    }

    private static Answer names(JsonValue object) {
        var names = new ArrayList<Answer>();
        for (var members = object.children(); members.next(); ) {
            names.add(new Answer.Bulk(members.name()));
        }
        return new Answer.Many(names);
    }

    private static Answer parts(JsonValue value) {
        return switch (value.kind()) {
            case NULL -> Answer.NIL;
            case BOOLEAN -> new Answer.Status(Boolean.toString(value.isTrue()));
            case INTEGER, NUMBER -> JsonRequests.number(value.exactNumber());
            case STRING -> new Answer.Bulk(value.string());
            case ARRAY, OBJECT -> {
                var isObject = value.kind() == Kind.OBJECT;
                var parts = new ArrayList<Answer>();
                parts.add(new Answer.Status(isObject ? "{" : "["));
                for (var children = value.children(); children.next(); ) {
                    if (isObject) {
                        parts.add(new Answer.Bulk(children.name()));
                    }
                    parts.add(parts(children.value()));
                }
                yield new Answer.Many(parts);
            }
        };
    }
}
