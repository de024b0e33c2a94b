package io.minidote.doors.redis.data.json;

import static io.minidote.doors.redis.data.json.JsonRequests.JSON;
import static io.minidote.doors.redis.data.json.JsonRequests.integer;
import static io.minidote.doors.redis.data.json.JsonRequests.path;
import static io.minidote.doors.redis.types.JsonKeys.KIND;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.json.path.DocumentEditor;
import io.minidote.crdt.json.path.DocumentEditor.When;
import io.minidote.crdt.json.path.DocumentError;
import io.minidote.crdt.json.path.JsonPath;
import io.minidote.crdt.json.path.JsonValues;
import io.minidote.crdt.json.path.OpenDocument;
import io.minidote.crdt.json.path.Trial;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisTypes;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonNumbers;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue.Kind;
import io.minidote.replica.DocumentInWriting;
import io.minidote.replica.ValueLimit;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The commands that change documents.
final class DocumentUpdates {

    private static final String ASSIGNS = "the newest assignment wins at each path";
    private static final String EDITS = "all concurrent changes are applied";
    private static final String REMOVES = "removes what this replica has seen";
    private static final String NO_ARRAY = "not an array";

    static final List<Command> COMMANDS =
            List.of(
                    adding(
                            "set key path json [NX|XX]",
                            "Assigns a value in a document.",
                            ASSIGNS,
                            DocumentUpdates::set,
                            Fact.Differs.NEW_DOCUMENT),
                    JSON.write(
                            "json.mset key path json [key path json …]",
                            Manner.ADDS,
                            Keys.at(1, -1, 3).as(KeyAccess.UPDATED),
                            "Assigns values in several documents.",
                            ASSIGNS,
                            changing(DocumentUpdates::setAll),
                            KeyEvent.named("json.mset"),
                            Fact.keyByKey(3)),
                    adding(
                            "merge key path json [option …]",
                            "Applies a merge patch.",
                            ASSIGNS,
                            DocumentUpdates::merge),
                    taking("del key [path]", "del", "Deletes values.", DocumentUpdates::delete),
                    taking(
                            "forget key [path]",
                            "del",
                            "The same as JSON.DEL.",
                            DocumentUpdates::delete),
                    taking(
                            "clear key [path]",
                            "clear",
                            "Empties containers, and sets numbers to 0.",
                            DocumentUpdates::clear,
                            Fact.Differs.CLEARED_VALUE),
                    calculating("numincrby", "Adds to numbers.", Arithmetic.ADD, Fact.Differs.SUM),
                    calculating(
                            "nummultby",
                            "Multiplies numbers.",
                            Arithmetic.MULTIPLY,
                            Fact.Differs.PRODUCT),
                    calculating("numpowby", "Raises numbers to a power.", Arithmetic.RAISE),
                    adding(
                            "toggle key path",
                            "Negates booleans.",
                            "two concurrent toggles change the value once",
                            DocumentUpdates::toggle),
                    adding(
                            "strappend key [path] json",
                            "Extends strings.",
                            EDITS,
                            DocumentUpdates::appendText),
                    adding(
                            "arrappend key path json …",
                            "Appends to arrays.",
                            EDITS,
                            DocumentUpdates::append),
                    adding(
                            "arrinsert key path index json …",
                            "Inserts into arrays.",
                            EDITS,
                            DocumentUpdates::insert),
                    taking(
                            "arrpop key [path [index]]",
                            "arrpop",
                            "Removes an element from arrays, and returns it.",
                            DocumentUpdates::pop),
                    taking(
                            "arrtrim key path start stop",
                            "arrtrim",
                            "Keeps a range of arrays.",
                            DocumentUpdates::trim));

    private DocumentUpdates() {}

    private static Command adding(
            String usage,
            String summary,
            String concurrent,
            Command.Changing action,
            Fact... more) {
        var facts = new ArrayList<>(List.of(more));
        facts.add(KeyEvent.named("json." + usage.substring(0, usage.indexOf(' '))));
        var assigns = concurrent.equals(ASSIGNS);
        return JSON.write(
                "json." + usage,
                Manner.ADDS,
                Keys.ONE.as(assigns ? KeyAccess.UPDATED : KeyAccess.CHANGED),
                summary,
                concurrent,
                changing(ofDocument(action)),
                facts.toArray(Fact[]::new));
    }

    private static Command taking(
            String usage, String event, String summary, Command.Changing action, Fact... more) {
        var facts = new ArrayList<>(List.of(more));
        facts.add(KeyEvent.named("json." + event));
        return JSON.write(
                "json." + usage,
                Manner.TAKES,
                Keys.ONE.as(KeyAccess.TAKEN_FROM),
                summary,
                REMOVES,
                changing(ofDocument(action)),
                facts.toArray(Fact[]::new));
    }

    private static Command calculating(
            String name, String summary, Arithmetic arithmetic, Fact... more) {
        return adding(
                name + " key path number",
                summary,
                EDITS,
                (writing, request) -> calculate(writing, request, arithmetic),
                more);
    }

    private static Command.Changing changing(Command.Changing action) {
        return (writing, request) -> {
            try {
                return action.answer(writing, request);
            } catch (DocumentError error) {
                return Answer.error(error.why());
            }
        };
    }

    private static Command.Changing ofDocument(Command.Changing action) {
        return (writing, request) ->
                fits(writing, request, 1) ? action.answer(writing, request) : Errors.WRONG_TYPE;
    }

    private static boolean fits(Writing writing, Request request, int key) {
        return RedisTypes.fits(
                writing.types(request.bucket(), request.word(key)), JsonDocument.TYPE);
    }

    private static DocumentEditor editor(Writing writing, Request request, JsonPath path) {
        return new DocumentEditor(open(writing, request, 1), path, JsonRequests.budget());
    }

    private static OpenDocument open(Writing writing, Request request, int key) {
        return new DocumentInWriting(
                writing, KIND.key(request, key), new ValueLimit(request.door().largestValue()));
    }

    private static Answer set(Writing writing, Request request) {
        var when = When.ALWAYS;
        for (var i = 4; i < request.size(); i++) {
            JsonRequests.refuseMissingOption(request, i);
            if (when != When.ALWAYS || !request.isKeyword(i, "NX") && !request.isKeyword(i, "XX")) {
                return Errors.SYNTAX;
            }
            when = request.isKeyword(i, "NX") ? When.ABSENT : When.PRESENT;
        }
        var value = toStore(request.word(3));
        var path = path(request, 2);
        if (!editor(writing, request, path).set(value, when)) {
            return Answer.NIL;
        }
        if (when != When.ABSENT) {
            noteIfWhole(writing, request, 1, path);
        }
        return Answer.OK;
    }

    /// The assignment of a root also wins against older values of other types.
    private static void noteIfWhole(Writing writing, Request request, int key, JsonPath path) {
        if (path.isRoot()) {
            var record = new Key<>(request.bucket(), request.word(key), Replacements.TYPE);
            var _ = writing.update(record, Replacements.Operation.DOCUMENT);
        }
    }

    /// As in Redis, all arguments are checked against the documents as they were before.
    private static Answer setAll(Writing writing, Request request) {
        if (request.size() % 3 != 1) {
            return Errors.wrongArity("json.mset");
        }
        var paths = new ArrayList<JsonPath>();
        charge(request.from(3));
        var values = new ArrayList<JsonText>();
        var budget = JsonRequests.budget();
        for (var i = 1; i < request.size(); i += 3) {
            if (!fits(writing, request, i)) {
                return Errors.WRONG_TYPE;
            }
            paths.add(path(request, i + 1));
            values.add(JsonValues.parse(request.word(i + 2)));
            var trial = new Trial(open(writing, request, i).root());
            new DocumentEditor(trial, paths.getLast(), budget).set(values.getLast(), When.ALWAYS);
        }
        budget = JsonRequests.budget();
        var all = true;
        for (var i = 0; i < paths.size(); i++) {
            var document = open(writing, request, 1 + 3 * i);
            all &=
                    new DocumentEditor(document, paths.get(i), budget)
                            .set(values.get(i), When.ALWAYS);
            noteIfWhole(writing, request, 1 + 3 * i, paths.get(i));
        }
        return all ? Answer.OK : Answer.NIL;
    }

    private static Answer merge(Writing writing, Request request) {
        if (request.size() > 4) {
            JsonRequests.refuseMissingOption(request, 4);
            return Errors.SYNTAX;
        }
        var patch = toStore(request.word(3));
        return editor(writing, request, path(request, 2)).merge(patch) ? Answer.OK : Answer.NIL;
    }

    /// The root is deleted as DEL does it, so that `redis.delete-wins` applies.
    private static Answer delete(Writing writing, Request request) {
        var path = path(request, 2);
        if (!path.isRoot()) {
            return Answer.number(editor(writing, request, path).delete());
        }
        var key = request.word(1);
        var exists = !writing.types(request.bucket(), key).isEmpty();
        if ((exists || request.deleting().wins(writing, request.bucket(), key))
                && request.deleting().delete(writing, request.bucket(), key)
                        instanceof Answer.Failure failure) {
            return failure;
        }
        return Answer.flag(exists);
    }

    private static Answer clear(Writing writing, Request request) {
        return request.size() > 3
                ? Errors.wrongArity("json.clear")
                : Answer.number(editor(writing, request, path(request, 2)).clear());
    }

    private static Answer calculate(Writing writing, Request request, Arithmetic arithmetic) {
        var path = path(request, 2);
        var operand = JsonValues.parse(request.word(3)).value();
        if (!operand.kind().isNumber()) {
            return Answer.error("bad input number");
        }
        var numbers = editor(writing, request, path).calculate(arithmetic, operand.exactNumber());
        return new Answer.ByProtocol(
                path.isLegacy()
                        ? last(
                                numbers,
                                "does not contains a number",
                                each -> new Answer.Bulk(JsonNumbers.print(each)))
                        : new Answer.Bulk(array(numbers)),
                each(numbers, JsonRequests::number));
    }

    private static Bytes array(List<Optional<Number>> numbers) {
        var out = new ByteWriter();
        out.writeByte('[');
        for (var i = 0; i < numbers.size(); i++) {
            if (i > 0) {
                out.writeByte(',');
            }
            out.writeRaw(numbers.get(i).map(JsonNumbers::print).orElse(JsonText.NULL.bytes()));
        }
        out.writeByte(']');
        return out.toBytes();
    }

    private static Answer toggle(Writing writing, Request request) {
        var path = path(request, 2);
        var flags = editor(writing, request, path).toggle();
        return path.isLegacy()
                ? last(flags, "not a bool", flag -> Answer.bulk(flag.toString()))
                : each(flags, flag -> Answer.flag(flag));
    }

    private static Answer appendText(Writing writing, Request request) {
        var hasPath = request.size() > 3;
        var path = hasPath ? path(request, 2) : JsonPath.LEGACY_ROOT;
        var string = toStore(request.word(hasPath ? 3 : 2));
        return string.value().kind() == Kind.STRING
                ? lengths(path, editor(writing, request, path).appendText(string), "not a string")
                : JsonRequests.expected("string");
    }

    private static Answer append(Writing writing, Request request) {
        var path = path(request, 2);
        return lengths(path, editor(writing, request, path).append(values(request, 3)), NO_ARRAY);
    }

    private static Answer insert(Writing writing, Request request) {
        var path = path(request, 2);
        var index = integer(request.word(3));
        return lengths(
                path, editor(writing, request, path).insert(index, values(request, 4)), NO_ARRAY);
    }

    private static List<JsonText> values(Request request, int from) {
        charge(request.from(from));
        return request.from(from).stream().map(JsonValues::parse).toList();
    }

    private static Answer pop(Writing writing, Request request) {
        if (request.size() > 3) {
            JsonRequests.refuseMissingOption(request, 2);
        }
        var path = path(request, 2);
        var texts =
                editor(writing, request, path)
                        .pop(request.size() > 3 ? integer(request.word(3)) : -1);
        Function<Bytes, Answer> reply =
                text -> text.length() == 0 ? Answer.NIL : new Answer.Bulk(text);
        return path.isLegacy() ? last(texts, NO_ARRAY, reply) : each(texts, reply);
    }

    private static Answer trim(Writing writing, Request request) {
        var path = path(request, 2);
        var start = integer(request.word(3));
        var stop = integer(request.word(4));
        return lengths(path, editor(writing, request, path).trim(start, stop), NO_ARRAY);
    }

    private static Answer lengths(JsonPath path, List<Optional<Long>> lengths, String otherwise) {
        return path.isLegacy()
                ? last(lengths, otherwise, Answer::number)
                : each(lengths, Answer::number);
    }

    private static <R> Answer each(List<Optional<R>> results, Function<R, Answer> reply) {
        var replies = new ArrayList<Answer>(results.size());
        results.forEach(result -> replies.add(result.map(reply).orElse(Answer.NIL)));
        return new Answer.Many(replies);
    }

    /// The reply for a legacy path: the last result.
    private static <R> Answer last(
            List<Optional<R>> results, String otherwise, Function<R, Answer> reply) {
        for (var result : results.reversed()) {
            if (result.isPresent()) {
                return reply.apply(result.get());
            }
        }
        return JsonRequests.noPathOr(otherwise);
    }

    private static JsonText toStore(Bytes text) {
        charge(List.of(text));
        return JsonValues.parse(text);
    }

    private static void charge(List<Bytes> texts) {
        Charges.report(Price.DOCUMENT, 0, texts.stream().mapToLong(Price::inRegions).sum());
    }
}
