package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Key;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The name of an object in requests and replies: bucket, type and key.
final class ObjectName {

    static final String BUCKET = "bucket";
    static final String TYPE = "type";
    static final String KEY = "key";

    /// The bucket of the Redis door's database 0.
    private static final Bytes USUAL_BUCKET = Bytes.of("0");

    private ObjectName() {}

    /// The object in the path of a request.
    static Key<?, ?, ?> of(Call call) {
        return new Key<>(
                call.variable(BUCKET), call.variable(KEY), type(call.variable(TYPE).text()));
    }

    /// @param what the name of the object in an error
    static Key<?, ?, ?> parse(JsonNode node, String what) {
        if (!node.isObject() || !node.path(TYPE).isString() || !node.has(KEY)) {
            throw Problem.malformed(
                    "%s is %s, but must be an object with the members type, key and, unless it is 0,"
                            + " bucket",
                    what, Excerpt.of(node.toString()));
        }
        // A client may send back an object of a reply unchanged.
        Json.demandOnly(node, what, BUCKET, TYPE, KEY, "do", "value", "size", "matches", "indexes");
        var bucket =
                node.has(BUCKET)
                        ? Json.bytes(node.path(BUCKET), "the bucket of " + what)
                        : USUAL_BUCKET;
        var type = type(node.path(TYPE).stringValue());
        return new Key<>(bucket, Json.bytes(node.path(KEY), "the key of " + what), type);
    }

    private static DataType<?, ?, ?> type(String name) {
        return DataTypes.named(name)
                .orElseThrow(() ->
                        new Problem(
                                ProblemType.NOT_FOUND,
                                "there is no data type '%s': there are %s",
                                Excerpt.of(name),
                                DataTypes.ALL.stream()
                                        .map(entry -> entry.type().name())
                                        .collect(Collectors.joining(", "))));
    }

    /// The members that [#parse] reads.
    static ObjectNode json(Key<?, ?, ?> key) {
        var json = Json.object();
        json.set(BUCKET, Json.of(key.bucket()));
        json.put(TYPE, key.type().name());
        json.set(KEY, Json.of(key.key()));
        return json;
    }

    /// The object with its whole value.
    static ObjectNode json(Key<?, ?, ?> key, Crdt<?, ?, ?> state) {
        return json(key).set("value", ValueJson.of(key.type(), state));
    }
}
