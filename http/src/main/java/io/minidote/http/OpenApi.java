package io.minidote.http;

import io.minidote.crdt.DataTypes;
import io.minidote.http.Route.Right;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.node.ObjectNode;

/// Builds the OpenAPI document from the routes and the data types.
final class OpenApi {

    private static final String CONTENT = "content";
    private static final String DESCRIPTION = "description";
    private static final String SCHEMA = "schema";
    private static final String STRING = "string";
    private static final String TYPE = "type";

    private OpenApi() {}

    static Route route(List<Route> routes, String version) {
        var document = new Lazy<>(() -> Json.write(document(routes, version)));
        return Route.get(
                "/openapi.json",
                "describeApi",
                "application/json",
                Right.NONE,
                "Returns this description of all requests.",
                _ -> new Reply(200, Reply.JSON, document.get()));
    }

    static ObjectNode document(List<Route> routes, String version) {
        var document = Json.object();
        document.put("openapi", "3.1.0");
        var info = document.putObject("info");
        info.put("title", "Minidote");
        info.put("version", version);
        info.put(
                DESCRIPTION,
                "A causally consistent, active-active CRDT database. Replies carry the header"
                        + " Minidote-Clock; a request that hands it back, to any node, sees everything"
                        + " that the client has seen.");
        info.putObject("license").put("name", "Apache-2.0").put("identifier", "Apache-2.0");
        document.putArray("servers").addObject().put("url", "/");
        var paths = document.putObject("paths");
        routes.forEach(route ->
                paths.withObjectProperty(route.path())
                        .set(route.method().toLowerCase(Locale.ROOT), operation(route)));
        var components = document.putObject("components");
        schemas(components.putObject("schemas"));
        parameters(components.putObject("parameters"));
        return document;
    }

    private static ObjectNode operation(Route route) {
        var operation = Json.object();
        operation.put("operationId", route.id());
        operation.put("summary", route.summary());
        var parameters = operation.putArray("parameters");
        for (var name : route.variables()) {
            var parameter = parameters.addObject();
            parameter.put("name", name);
            parameter.put("in", "path");
            parameter.put("required", true);
            parameter.putObject(SCHEMA).put(TYPE, STRING);
        }
        for (var each : route.parameters()) {
            var parameter = parameters.addObject();
            parameter.put("name", each.name());
            parameter.put("in", "query");
            parameter.put(DESCRIPTION, each.meaning());
            parameter.putObject(SCHEMA).put(TYPE, each.schema());
        }
        if (route.right() == Right.READ || route.right() == Right.WRITE) {
            refer(parameters.addObject(), "parameters", "Clock");
            refer(parameters.addObject(), "parameters", "Prefer");
        }
        if (route.right() == Right.WRITE) {
            refer(parameters.addObject(), "parameters", "RequestId");
        }
        route.body()
                .filter(body -> !body.equals("Nothing"))
                .ifPresent(body -> {
                    var request = operation.putObject("requestBody");
                    request.put("required", true);
                    schema(request.putObject(CONTENT), body);
                });
        var responses = operation.putObject("responses");
        var done = responses.putObject(route.id().equals("beginTransaction") ? "201" : "200");
        done.put(DESCRIPTION, "Done.");
        schema(done.putObject(CONTENT), route.answer());
        var problem = responses.putObject("default");
        problem.put(DESCRIPTION, "The request failed; `type` is the address of an explanation.");
        refer(
                problem.putObject(CONTENT).putObject("application/problem+json").putObject(SCHEMA),
                "schemas",
                "Problem");
        return operation;
    }

    /// @param name of a schema, or the content type if there is no schema
    private static void schema(ObjectNode content, String name) {
        if (name.indexOf('/') > 0) {
            content.putObject(name).putObject(SCHEMA).put(TYPE, STRING);
        } else {
            refer(content.putObject(Reply.JSON).putObject(SCHEMA), "schemas", name);
        }
    }

    private static void refer(ObjectNode node, String kind, String name) {
        node.put("$ref", "#/components/%s/%s".formatted(kind, name));
    }

    private static void parameters(ObjectNode parameters) {
        header(
                parameters.putObject("Clock"),
                Call.CLOCK,
                "The clock of an earlier reply. The request waits until this node has everything that it"
                        + " covers. `now` waits for the newest writes of strong keys.");
        header(
                parameters.putObject("Prefer"),
                "Prefer",
                "`wait=10` waits up to 10 seconds for what the clock covers. With `return=minimal`, the reply to an update is `{}`, and the user needs no right to read.");
        header(
                parameters.putObject("RequestId"),
                Call.REQUEST_ID,
                "Any text that no other request of this user has. A repetition does not update again, and gets the first reply.");
    }

    private static void header(ObjectNode parameter, String name, String description) {
        parameter.put("name", name);
        parameter.put("in", "header");
        parameter.put(DESCRIPTION, description);
        parameter.putObject(SCHEMA).put(TYPE, STRING);
    }

    private static void schemas(ObjectNode schemas) {
        var bytes = schemas.putObject("Bytes");
        bytes.put(DESCRIPTION, "A text, or bytes that are no UTF-8 in base64.");
        var either = bytes.putArray("oneOf");
        either.addObject().put(TYPE, STRING);
        var encoded = either.addObject().put(TYPE, "object");
        encoded.putObject("properties").putObject("base64").put(TYPE, STRING);
        encoded.putArray("required").add("base64");

        addName(object(schemas, "ObjectName", "The name of an object.", TYPE, "key"));

        var object = object(schemas, "Object", "An object with its value.", TYPE, "key", "value");
        addName(object);
        object.putObject("value")
                .put(
                        DESCRIPTION,
                        "As the data type has it. Integers beyond 2^53 are texts, so that no client"
                                + " rounds them.");
        object.putObject("size").put(TYPE, "integer");
        object.putObject("matches").put(TYPE, "integer");
        object.putObject("indexes").put(TYPE, "array").putObject("items").put(TYPE, "integer");

        schemas.putObject("Document").put(DESCRIPTION, "Any JSON.");
        operations(schemas.putObject("Operations"));
        list(schemas, "Objects", "objects", "Object");
        var reading = list(schemas, "Reading", "objects", "ObjectName");
        reading.putObject("at").put(TYPE, STRING).put(DESCRIPTION, "An earlier time, or a clock.");
        var update = object(schemas, "Update", "Operations on one object.", TYPE, "key", "do");
        addName(update);
        refer(update.putObject("do"), "schemas", "Operations");
        list(schemas, "Updating", "updates", "Update");
        var committing = list(schemas, "Committing", "updates", "Update");
        var unchanged = committing.putObject("unchanged").put(TYPE, "array");
        refer(unchanged.putObject("items"), "schemas", "ObjectName");

        var transaction =
                object(schemas, "Transaction", "An open transaction.", "transaction", "open_until");
        transaction.putObject("transaction").put(TYPE, STRING);
        transaction.putObject("open_until").put(TYPE, STRING).put("format", "date-time");

        var words = object(schemas, "Administration", "A command with its arguments.", "words");
        words.putObject("words").put(TYPE, "array").putObject("items").put(TYPE, STRING);
        object(schemas, "Told", "The result of the command.", "said")
                .putObject("said")
                .put(TYPE, STRING);

        var commands = object(schemas, "Commands", "Redis commands.", "commands");
        commands.putObject("database").put(TYPE, "integer");
        commands.putObject("commands")
                .put(TYPE, "array")
                .put(DESCRIPTION, "Each is a line as redis-cli takes it, or a list of words.")
                .putObject("items");
        var replies = object(schemas, "Replies", "Replies to commands.", "replies", "database");
        replies.putObject("database").put(TYPE, "integer");
        replies.putObject("replies")
                .put(TYPE, "array")
                .put(
                        DESCRIPTION,
                        "Each is bytes, null, a list, or an object with `status`, `integer` or"
                                + " `error`. Commands without a reply have not run.")
                .putObject("items");

        object(schemas, "TimeToLive", "The time from now until a key expires.", "seconds")
                .putObject("seconds")
                .put(TYPE, "integer")
                .put("minimum", 1);

        object(schemas, "Index", "A search index.", "definition")
                .putObject("definition")
                .put(TYPE, "array")
                .put(DESCRIPTION, "The words of FT.CREATE after the name.")
                .putObject("items");
        list(schemas, "Indexes", "indexes", "Index");
        var query = object(schemas, "Query", "A query in dialect 2.", "query");
        query.putObject("query").put(TYPE, STRING);
        query.putObject("parameters")
                .put(TYPE, "object")
                .put(DESCRIPTION, "The values of `$name`. A list of numbers is a FLOAT32 vector.");
        query.putObject("options")
                .put(TYPE, "array")
                .put(DESCRIPTION, "The words of FT.SEARCH or FT.AGGREGATE after the query.")
                .putObject("items");
        var result = object(schemas, "Result", "A document or a row.", "fields");
        refer(result.putObject("key"), "schemas", "Bytes");
        result.putObject("score").put(TYPE, "number");
        result.putObject("fields").put(TYPE, "object");
        list(schemas, "Results", "results", "Result").putObject("total").put(TYPE, "integer");

        for (var free :
                List.of(
                        "Nothing",
                        "Buckets",
                        "Keys",
                        "KeyContent",
                        "Types",
                        "Status",
                        "LostWrites",
                        "Clients",
                        "SlowCommands",
                        "Rights",
                        "Pulse")) {
            schemas.putObject(free).put(TYPE, "object");
        }
        var problem =
                object(schemas, "Problem", "Problem details (RFC 9457).", TYPE, "title", "status");
        for (var member : List.of(TYPE, "title", "detail")) {
            problem.putObject(member).put(TYPE, STRING);
        }
        problem.putObject("status").put(TYPE, "integer");
    }

    /// @return the properties of the object
    private static ObjectNode object(
            ObjectNode schemas, String name, String description, String... required) {
        var schema = schemas.putObject(name).put(TYPE, "object").put(DESCRIPTION, description);
        List.of(required).forEach(schema.putArray("required")::add);
        return schema.putObject("properties");
    }

    /// @return the properties of the object
    private static ObjectNode list(ObjectNode schemas, String name, String member, String of) {
        var properties = object(schemas, name, "A list called " + member + ".", member);
        var list = properties.putObject(member).put(TYPE, "array");
        refer(list.putObject("items"), "schemas", of);
        return properties;
    }

    private static void addName(ObjectNode properties) {
        refer(properties.putObject("bucket"), "schemas", "Bytes");
        var types = properties.putObject(TYPE).put(TYPE, STRING).putArray("enum");
        DataTypes.ALL.forEach(entry -> types.add(entry.type().name()));
        refer(properties.putObject("key"), "schemas", "Bytes");
    }

    private static void operations(ObjectNode schema) {
        var text = new StringBuilder();
        text.append(
                "An operation by its name, such as `\"reset\"`; an object with its name and its"
                        + " argument, or a list of its arguments, such as `{\"increment\": 5}`; or a"
                        + " list of those. The operations of each type:\n");
        for (var entry : DataTypes.ALL) {
            text.append("\n- `").append(entry.type().name()).append("`: ");
            var separator = "";
            for (var syntax : entry.type().operations()) {
                text.append(separator).append('`').append(syntax).append('`');
                separator = ", ";
            }
        }
        schema.put(DESCRIPTION, text.toString());
        var either = schema.putArray("oneOf");
        either.addObject().put(TYPE, STRING);
        either.addObject().put(TYPE, "object");
        either.addObject().put(TYPE, "array").putObject("items");
    }
}
