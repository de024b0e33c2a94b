package io.minidote.crdt.json.path;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import io.minidote.json.JsonValue.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A JSON Patch (RFC 6902): steps that each change or test one place.
public final class JsonPatch {

    private static final Pattern WRONG_ESCAPE = Pattern.compile("~(?![01])");
    private static final Bytes END = Bytes.of("-");

    private enum Verb {
        ADD,
        REMOVE,
        REPLACE,
        MOVE,
        COPY,
        TEST
    }

    /// A JSON Pointer (RFC 6901).
    private record Pointer(String text, List<Bytes> tokens) {
        @Override
        public String toString() {
            return '"' + Excerpt.of(text) + '"';
        }
    }

    /// @param from equal to `path` unless the step moves or copies
    /// @param value JSON's null if the step has none
    private record Step(Verb verb, Pointer path, Pointer from, JsonText value) {}

    private final List<Step> steps;

    private JsonPatch(List<Step> steps) {
        this.steps = steps;
    }

    /// @throws DocumentError if the value is no patch
    public static JsonPatch parse(JsonValue patch) {
        if (patch.kind() != Kind.ARRAY) {
            throw new DocumentError("a JSON Patch must be an array of operations");
        }
        var steps = new ArrayList<Step>();
        for (var each = patch.children(); each.next(); ) {
            try {
                steps.add(step(each.value()));
            } catch (DocumentError wrong) {
                throw at(steps.size(), wrong);
            }
        }
        return new JsonPatch(steps);
    }

    private static DocumentError at(int index, DocumentError error) {
        return new DocumentError("operation %d of the patch: %s".formatted(index + 1, error.why()));
    }

    private static Step step(JsonValue step) {
        var verb = verb(string(step, "op"));
        var path = pointer(string(step, "path"));
        var from = verb == Verb.MOVE || verb == Verb.COPY ? pointer(string(step, "from")) : path;
        var value = step.member(Bytes.of("value"));
        if (value == null && (verb == Verb.ADD || verb == Verb.REPLACE || verb == Verb.TEST)) {
            throw new DocumentError("the member value is missing");
        }
        if (verb == Verb.MOVE && path.text().startsWith(from.text() + "/")) {
            throw new DocumentError("%s can't be moved into itself".formatted(from));
        }
        return new Step(verb, path, from, value == null ? JsonText.NULL : JsonText.of(value));
    }

    private static String string(JsonValue step, String name) {
        var member = step.member(Bytes.of(name));
        if (member == null || member.kind() != Kind.STRING) {
            throw new DocumentError("it must be an object with a string called " + name);
        }
        return member.string().text();
    }

    private static Verb verb(String name) {
        for (var verb : Verb.values()) {
            if (verb.name().toLowerCase(Locale.ROOT).equals(name)) {
                return verb;
            }
        }
        throw new DocumentError(
                "op is '%s', but must be add, remove, replace, move, copy or test"
                        .formatted(Excerpt.of(name)));
    }

    private static Pointer pointer(String text) {
        var parts = text.split("/", JsonText.DEEPEST + 2);
        if (!parts[0].isEmpty() || WRONG_ESCAPE.matcher(text).find()) {
            throw new DocumentError(
                    "'%s' is no JSON Pointer such as /items/0; ~0 stands for ~, and ~1 for /"
                            .formatted(Excerpt.of(text)));
        }
        var tokens = new ArrayList<Bytes>();
        for (var i = 1; i < parts.length; i++) {
            tokens.add(Bytes.of(parts[i].replace("~1", "/").replace("~0", "~")));
        }
        return new Pointer(text, tokens);
    }

    /// @param limit of the bytes that all steps together copy and move
    /// @throws DocumentError if a step fails. The caller must then drop the transaction
    public void applyTo(OpenDocument document, long limit) {
        var budget = new Budget();
        var copied = 0L;
        for (var i = 0; i < steps.size(); i++) {
            try {
                copied += apply(steps.get(i), document, budget);
                if (copied > limit) {
                    throw new DocumentError(
                            "the patch copies more than the %d bytes of limit.value; divide it"
                                    .formatted(limit));
                }
            } catch (DocumentError failed) {
                throw at(i, failed);
            }
        }
    }

    /// @return the number of bytes that it has copied
    private static long apply(Step step, OpenDocument document, Budget budget) {
        if (step.verb() == Verb.ADD) {
            add(step.path(), step.value(), document);
            return 0;
        }
        var source = find(step.from(), step.from().tokens().size(), document);
        switch (step.verb()) {
            case REMOVE -> document.apply(new JsonOperation.Remove(source.place()));
            case REPLACE -> document.apply(new JsonOperation.Assign(source.place(), step.value()));
            case TEST -> {
                budget.allow(step.value().bytes().length());
                if (!JsonValues.equal(source.value(), step.value().value(), true, budget)) {
                    throw new DocumentError(
                            "the test fails: %s has another value".formatted(step.path()));
                }
            }
            case ADD, MOVE, COPY -> {
                if (step.verb() == Verb.MOVE && step.from().equals(step.path())) {
                    return 0;
                }
                var value = JsonText.of(source.value());
                if (step.verb() == Verb.MOVE) {
                    document.apply(new JsonOperation.Remove(source.place()));
                }
                add(step.path(), value, document);
                return value.bytes().length();
            }
        }
        return 0;
    }

    private static void add(Pointer path, JsonText value, OpenDocument document) {
        if (path.tokens().isEmpty()) {
            document.apply(new JsonOperation.Assign(JsonPlace.ROOT, value));
            return;
        }
        var parent = find(path, path.tokens().size() - 1, document);
        var last = path.tokens().getLast();
        if (parent.value().kind() == Kind.OBJECT) {
            document.apply(new JsonOperation.Assign(parent.place().member(last), value));
            return;
        }
        var size = parent.value().size();
        var index = last.equals(END) ? size : index(last);
        if (parent.value().kind() != Kind.ARRAY || index < 0 || index > size) {
            throw new DocumentError(
                    "%s is neither a member of an object nor a position in an array"
                            .formatted(path));
        }
        document.apply(new JsonOperation.Insert(parent.place(), index, List.of(value)));
    }

    /// The value at the first tokens of a pointer.
    private static Match find(Pointer pointer, int count, OpenDocument document) {
        var root = document.root();
        if (root == null) {
            throw new DocumentError("the document does not exist");
        }
        var match = new Match(JsonPlace.ROOT, root);
        for (var token : pointer.tokens().subList(0, count)) {
            var next = child(match, token);
            if (next == null) {
                throw new DocumentError(
                        "%s leads to no value at '%s'"
                                .formatted(pointer, Excerpt.of(token.text())));
            }
            match = next;
        }
        return match;
    }

    private static @Nullable Match child(Match parent, Bytes token) {
        if (parent.value().kind() == Kind.OBJECT) {
            return Search.member(parent, token);
        }
        return index(token) < 0 ? null : Search.element(parent, index(token));
    }

    /// Negative if the token is no index.
    private static int index(Bytes token) {
        return Math.clamp(token.integer().orElse(-1), -1, Integer.MAX_VALUE);
    }
}
