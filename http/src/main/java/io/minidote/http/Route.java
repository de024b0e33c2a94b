package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A kind of request. The router, the OpenAPI document and the table in docs/http.md are derived
/// from the routes.
///
/// @param path with variables in braces
/// @param id the name of the operation for generated clients
/// @param body the schema of the request's body, if it has one
/// @param answer the schema of the reply, or the type of its content
record Route(
        String method,
        String path,
        String id,
        String summary,
        Right right,
        List<Parameter> parameters,
        Optional<String> body,
        String answer,
        Handler handler) {

    private static final Pattern VARIABLE = Pattern.compile("\\{([a-z]+)}");

    /// The values of a switch. An empty value means true.
    private static final Set<String> BOOLEAN = Set.of("true", "false", "");

    /// The right that a request needs.
    enum Right {
        NONE,
        READ,
        WRITE,
        ADMINISTER
    }

    /// @param schema a type of OpenAPI: `string`, `integer`, `boolean`
    record Parameter(String name, String schema, String meaning) {}

    /// Runs on a virtual thread and may wait.
    @FunctionalInterface
    interface Handler {
        HttpAnswer answer(Call call);
    }

    Route {
        parameters = List.copyOf(parameters);
    }

    static Route get(
            String path, String id, String answer, Right right, String summary, Handler handler) {
        return new Route(
                "GET", path, id, summary, right, List.of(), Optional.empty(), answer, handler);
    }

    static Route post(
            String path,
            String id,
            String body,
            String answer,
            Right right,
            String summary,
            Handler handler) {
        return new Route(
                "POST", path, id, summary, right, List.of(), Optional.of(body), answer, handler);
    }

    static Route delete(
            String path, String id, String answer, Right right, String summary, Handler handler) {
        return new Route(
                "DELETE", path, id, summary, right, List.of(), Optional.empty(), answer, handler);
    }

    /// The same request with another method.
    Route by(String other) {
        return new Route(other, path, id, summary, right, parameters, body, answer, handler);
    }

    Route with(String name, String schema, String meaning) {
        var more = new ArrayList<>(parameters);
        more.add(new Parameter(name, schema, meaning));
        return new Route(method, path, id, summary, right, more, body, answer, handler);
    }

    /// Refuses unknown parameters, because they may be misspelt. Requests outside the API accept
    /// any, because programs that collect metrics add some.
    void demandKnown(Call call) {
        if (!path.startsWith("/v1/")) {
            return;
        }
        for (var name : call.query().keySet()) {
            var known = parameters.stream().filter(each -> each.name().equals(name)).findFirst();
            if (known.isEmpty()) {
                throw Problem.malformed(
                        "there is no parameter %s here: %s",
                        Excerpt.of(name),
                        parameters.isEmpty()
                                ? "this request takes none"
                                : "there are "
                                        + parameters.stream()
                                                .map(Parameter::name)
                                                .collect(Collectors.joining(", ")));
            }
            if (known.get().schema().equals("boolean") && !BOOLEAN.containsAll(call.all(name))) {
                throw Problem.malformed("the parameter %s must be true or false", name);
            }
        }
    }

    /// The names of the variables in the path, in order.
    List<String> variables() {
        return VARIABLE.matcher(path).results().map(match -> match.group(1)).toList();
    }

    /// The values of the variables; empty if the path does not belong to this route.
    Optional<Map<String, Bytes>> match(List<Bytes> segments) {
        var own = path.split("/", -1);
        if (own.length != segments.size()) {
            return Optional.empty();
        }
        var values = new TreeMap<String, Bytes>();
        for (var i = 0; i < own.length; i++) {
            var variable = VARIABLE.matcher(own[i]);
            if (variable.matches()) {
                values.put(variable.group(1), segments.get(i));
            } else if (!segments.get(i).equals(Bytes.of(own[i]))) {
                return Optional.empty();
            }
        }
        return Optional.of(values);
    }
}
