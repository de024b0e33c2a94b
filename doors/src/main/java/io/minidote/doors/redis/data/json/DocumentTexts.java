package io.minidote.doors.redis.data.json;

import static io.minidote.doors.redis.data.json.JsonRequests.JSON;
import static io.minidote.doors.redis.types.JsonKeys.KIND;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.json.path.Budget;
import io.minidote.crdt.json.path.DocumentError;
import io.minidote.crdt.json.path.JsonPath;
import io.minidote.crdt.json.path.JsonValues;
import io.minidote.crdt.json.path.Match;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.json.JsonPrinter;
import io.minidote.json.JsonStrings;
import io.minidote.json.JsonValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// JSON.GET and JSON.MGET, which reply with JSON text.
final class DocumentTexts {

    /// Overlapping matches and indentation can make a reply far longer than its document.
    private static final int LONGEST = 1 << 29;

    private static final List<String> LAYOUT = List.of("INDENT", "NEWLINE", "SPACE");

    static final List<Command> COMMANDS =
            List.of(
                    JSON.read(
                            "json.get key [INDENT text] [NEWLINE text] [SPACE text] [path …]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns values of a document as JSON.",
                            JsonRequests.reading(DocumentTexts::get),
                            JsonRequests.SEARCH),
                    JSON.read(
                            "json.mget key … path",
                            Manner.READS,
                            Keys.ALL_BUT_LAST,
                            "Returns the values at one path of several documents.",
                            JsonRequests.reading(DocumentTexts::getAll),
                            JsonRequests.SEARCH));

    private DocumentTexts() {}

    private static Answer get(ReadContext context, Request request) {
        if (request.size() == 2 || request.size() == 3 && !isOption(request, 2)) {
            var path = JsonRequests.path(request, 2);
            return KIND.look(
                    context,
                    request,
                    document ->
                            document.exists()
                                    ? reply(text(document, path, JsonRequests.budget()))
                                    : Answer.NIL);
        }
        var paths = new LinkedHashMap<Bytes, JsonPath>();
        var count = 0;
        var layout = new Bytes[] {Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY};
        for (var i = 2; i < request.size(); i++) {
            JsonRequests.refuseMissingOption(request, i);
            if (!isOption(request, i)) {
                paths.put(request.word(i), JsonPath.parse(request.word(i)));
                count++;
            } else if (!request.isKeyword(i, "NOESCAPE")) {
                if (i + 1 == request.size()) {
                    return Errors.wrongArity("json.get");
                }
                layout[LAYOUT.indexOf(request.keyword(i))] = request.word(i + 1);
                i++;
            }
        }
        var printer = new JsonPrinter(layout[0], layout[1], layout[2]);
        var isSeveral = count > 1;
        return KIND.look(
                context,
                request,
                document -> {
                    var root = document.root();
                    if (root == null) {
                        return Answer.NIL;
                    }
                    var first =
                            paths.isEmpty() ? JsonPath.LEGACY_ROOT : paths.firstEntry().getValue();
                    var text =
                            isSeveral
                                    ? byPath(root, paths)
                                    : text(document, first, JsonRequests.budget());
                    return reply(text == null ? null : print(printer, text));
                });
    }

    private static boolean isOption(Request request, int word) {
        return request.isKeyword(word, "INDENT")
                || request.isKeyword(word, "NEWLINE")
                || request.isKeyword(word, "SPACE")
                || request.isKeyword(word, "NOESCAPE");
    }

    private static Answer reply(@Nullable Bytes text) {
        return text == null ? JsonRequests.NO_PATH : new Answer.Bulk(text);
    }

    private static Answer getAll(ReadContext context, Request request) {
        var path = JsonPath.parse(request.word(request.size() - 1));
        var budget = JsonRequests.budget();
        var replies = new ArrayList<Answer>();
        for (var i = 1; i < request.size() - 1; i++) {
            var text =
                    KIND.find(context, request.bucket(), request.word(i))
                            .map(document -> text(document, path, budget));
            replies.add(text.<Answer>map(Answer.Bulk::new).orElse(Answer.NIL));
        }
        return new Answer.Many(replies);
    }

    /// Null without a document, or if a legacy path has no match.
    private static @Nullable Bytes text(JsonDocument document, JsonPath path, Budget budget) {
        var root = document.root();
        if (root == null) {
            return null;
        }
        var matches = path.select(root, budget);
        if (!path.isLegacy()) {
            var out = writer(JsonValues.length(matches));
            JsonValues.write(matches, out);
            return out.toBytes();
        }
        if (matches.isEmpty()) {
            return null;
        }
        Charges.bytes(2 * matches.getFirst().value().length());
        return matches.getFirst().value().text();
    }

    /// An object with a member for each path. One path with `$` gives all of them its form. Null if
    /// a legacy path has no match.
    private static @Nullable Bytes byPath(JsonValue root, SequencedMap<Bytes, JsonPath> paths) {
        var isLegacy = paths.values().stream().allMatch(JsonPath::isLegacy);
        var budget = JsonRequests.budget();
        var found = new LinkedHashMap<Bytes, List<Match>>();
        var length = 2L;
        for (var path : paths.values()) {
            var matches = path.select(root, budget);
            if (isLegacy && matches.isEmpty()) {
                return null;
            }
            var name = JsonStrings.quote(path.text());
            var shown = isLegacy ? matches.subList(0, 1) : matches;
            found.put(name, shown);
            length += name.length() + 2 + JsonValues.length(shown);
        }
        var out = writer(length);
        found.forEach((name, matches) -> {
            out.writeByte(out.length() == 0 ? '{' : ',');
            out.writeRaw(name);
            out.writeByte(':');
            if (isLegacy) {
                matches.getFirst().value().writeTo(out);
            } else {
                JsonValues.write(matches, out);
            }
        });
        out.writeByte('}');
        return out.toBytes();
    }

    private static ByteWriter writer(long length) {
        if (length > LONGEST) {
            throw tooLong(LONGEST);
        }
        Charges.bytes(2 * length);
        return new ByteWriter((int) length);
    }

    /// Each byte may begin a line, which the deepest documents indent more than a hundred times. A
    /// limit in proportion to the text keeps that within the heap.
    private static Bytes print(JsonPrinter printer, Bytes text) {
        if (printer.equals(JsonPrinter.COMPACT)) {
            return text;
        }
        var limit = (int) Math.min(LONGEST, (4L << 20) + 8L * text.length());
        Charges.bytes(4L * text.length());
        try {
            return printer.print(text, limit);
        } catch (ByteWriter.TooLong _) {
            throw tooLong(limit);
        }
    }

    private static DocumentError tooLong(int limit) {
        return new DocumentError(
                "the reply would have more than %d bytes; ask for fewer values, or less indentation"
                        .formatted(limit));
    }
}
