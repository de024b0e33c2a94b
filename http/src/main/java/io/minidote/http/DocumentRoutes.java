package io.minidote.http;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.json.path.Budget;
import io.minidote.crdt.json.path.DocumentError;
import io.minidote.crdt.json.path.JsonPatch;
import io.minidote.crdt.json.path.JsonPath;
import io.minidote.crdt.json.path.JsonValues;
import io.minidote.crdt.json.path.OpenDocument;
import io.minidote.http.Route.Right;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue.Kind;
import io.minidote.replica.Change;
import io.minidote.replica.DocumentInWriting;
import io.minidote.replica.Intent;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Requests whose bodies and replies are a JSON document itself, or a patch for it.
final class DocumentRoutes {

    private static final String DOCUMENT = "/v1/documents/{bucket}/{key}";
    private static final String SCHEMA = "Document";
    private static final String PATH = "path";
    private static final String MERGE_PATCH = "application/merge-patch+json";
    private static final String JSON_PATCH = "application/json-patch+json";
    private static final String EXISTS = "the document exists";

    private final ReplicaRequests replica;

    DocumentRoutes(ReplicaRequests replica) {
        this.replica = replica;
    }

    List<Route> routes() {
        return List.of(
                Route.get(
                                DOCUMENT,
                                "readDocument",
                                SCHEMA,
                                Right.READ,
                                "Returns a JSON document.",
                                this::read)
                        .with(PATH, "string", "Only the matches, as an array.")
                        .with(ReplicaRequests.AT, "string", "An earlier moment."),
                Route.post(
                                DOCUMENT,
                                "putDocument",
                                SCHEMA,
                                SCHEMA,
                                Right.WRITE,
                                "Assigns a document; with `If-None-Match: *` only a new one.",
                                this::put)
                        .by("PUT"),
                Route.post(
                                DOCUMENT,
                                "patchDocument",
                                SCHEMA,
                                SCHEMA,
                                Right.WRITE,
                                "Patches a document.",
                                this::patch)
                        .by("PATCH"),
                Route.delete(
                        DOCUMENT,
                        "deleteDocument",
                        SCHEMA,
                        Right.WRITE,
                        "Deletes a document.",
                        this::delete));
    }

    private static Key<JsonDocument, JsonOperation, JsonEffect> key(Call call) {
        return new Key<>(
                call.variable(ObjectName.BUCKET), call.variable(ObjectName.KEY), JsonDocument.TYPE);
    }

    private Reply read(Call call) {
        var path =
                call.bytes(PATH).stream()
                        .findFirst()
                        .map(text -> valid("the parameter path", () -> JsonPath.parse(text)));
        var key = key(call);
        var view =
                replica.viewOf(List.of(key), call, call.parameter(ReplicaRequests.AT).orElse(""));
        var root = view.read(key).root();
        if (root == null) {
            throw new Problem(ProblemType.NOT_FOUND, "there is no document %s", key);
        }
        if (path.isEmpty()) {
            reserve(root.length());
            return new Reply(200, Reply.JSON, root.text().toArray()).at(view);
        }
        var matches =
                valid(
                        "the parameter path",
                        () ->
                                path.get()
                                        .select(
                                                root,
                                                new Budget(bytes ->
                                                        RequestMemory.takeForReply(
                                                                Price.COPY, 0, bytes))));
        reserve(JsonValues.length(matches));
        var out = new ByteWriter();
        JsonValues.write(matches, out);
        return new Reply(200, Reply.JSON, out.toArray()).at(view);
    }

    private static void reserve(long length) {
        RequestMemory.demandReplyFits(length);
        RequestMemory.takeForReply(Price.PORTION, 0, length);
    }

    private Reply put(Call call) {
        var text = body(call, Price.BODY);
        var condition = call.headers().get(HttpHeaderNames.IF_NONE_MATCH, "").strip();
        if (!condition.equals("*")) {
            return update(
                    call,
                    "put",
                    text,
                    document -> document.apply(new JsonOperation.Assign(JsonPlace.ROOT, text)));
        }
        try {
            return update(
                    call,
                    "create",
                    text,
                    document -> {
                        if (document.root() != null) {
                            throw new DocumentError(EXISTS);
                        }
                        document.apply(new JsonOperation.Create(JsonPlace.ROOT, text));
                    });
        } catch (Problem problem) {
            throw EXISTS.equals(problem.getMessage())
                    ? new Problem(ProblemType.EXISTS, EXISTS)
                    : problem;
        }
    }

    /// Without one of the two content types, an array is a JSON Patch.
    private Reply patch(Call call) {
        var text = body(call, Price.PATCH);
        var type = call.headers().get(HttpHeaderNames.CONTENT_TYPE, "").toLowerCase(Locale.ROOT);
        var kind = text.value().kind();
        if (type.startsWith(JSON_PATCH) || !type.startsWith(MERGE_PATCH) && kind == Kind.ARRAY) {
            var patch = valid("the body", () -> JsonPatch.parse(text.value()));
            return update(
                    call,
                    JSON_PATCH,
                    text,
                    document -> patch.applyTo(document, replica.valueLimit().bytes()));
        }
        return update(
                call,
                MERGE_PATCH,
                text,
                document -> {
                    if (document.root() == null && kind == Kind.OBJECT) {
                        // Without a target the type would keep the nulls of the patch, as Redis
                        // does.
                        document.apply(new JsonOperation.Create(JsonPlace.ROOT, JsonText.of("{}")));
                    }
                    document.apply(new JsonOperation.Merge(JsonPlace.ROOT, text));
                });
    }

    private Reply delete(Call call) {
        return update(
                call, "delete", JsonText.NULL, document -> document.apply(JsonOperation.RESET));
    }

    /// @param name tells the request from others with the same body and id
    private Reply update(Call call, String name, JsonText body, Consumer<OpenDocument> steps) {
        if (call.headers().contains(HttpHeaderNames.IF_MATCH)) {
            throw Problem.malformed(
                    "documents have no ETag for If-Match; use the operation test of a JSON Patch");
        }
        var key = key(call);
        var limit = replica.valueLimit();
        Intent intent =
                writing -> {
                    if (writing.conditions().strong().covers(key.bucket(), key.key())) {
                        writing.conditions().requireStrong();
                    }
                    try {
                        steps.accept(new DocumentInWriting(writing, key, limit));
                        return new Intent.Outcome.Done(name);
                    } catch (DocumentError error) {
                        return new Intent.Outcome.Refused(error.why());
                    }
                };
        var sample = new Change<>(key, new JsonOperation.Assign(JsonPlace.ROOT, body));
        return ObjectUpdate.ofValue(call, replica, name, sample, name.equals(JSON_PATCH), intent)
                .run();
    }

    private static JsonText body(Call call, Price price) {
        RequestMemory.takeForRequest(price, 0, call.body().readableBytes());
        return valid(
                "the body",
                () -> JsonValues.parse(Bytes.owning(ByteBufUtil.getBytes(call.body()))));
    }

    private static <T> T valid(String what, Supplier<T> reading) {
        try {
            return reading.get();
        } catch (DocumentError error) {
            throw Problem.malformed("%s is invalid: %s", what, error.why());
        }
    }
}
