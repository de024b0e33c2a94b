package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Finds the route of a request.
final class RouteTable {

    /// @param call with the variables of the route's path
    record Found(Route route, Call call) {}

    private final List<Route> routes;

    RouteTable(List<Route> routes) {
        this.routes = List.copyOf(routes);
    }

    List<Route> routes() {
        return routes;
    }

    /// @throws Problem if the path is unknown, or does not accept the method
    Found find(Call call) {
        var segments = segments(call.path());
        var methods = new TreeSet<String>();
        for (var route : routes) {
            var variables = route.match(segments);
            if (variables.isPresent()) {
                if (route.method().equals(call.method())) {
                    return new Found(route, call.with(variables.get()));
                }
                methods.add(route.method());
            }
        }
        if (methods.isEmpty()) {
            throw new Problem(
                    ProblemType.NOT_FOUND, "there is no resource at %s", Excerpt.of(call.path()));
        }
        throw new Problem(
                        ProblemType.WRONG_METHOD,
                        "%s takes %s, not %s",
                        Excerpt.of(call.path()),
                        String.join(" and ", methods),
                        Excerpt.of(call.method()))
                .with(Problem.ALLOWED, List.copyOf(methods));
    }

    /// The segments of a path as bytes. A key need not be text, and may contain slashes, which are
    /// written `%2F`.
    private static List<Bytes> segments(String path) {
        return Stream.of(path.split("/", -1)).map(RouteTable::decode).toList();
    }

    private static Bytes decode(String segment) {
        if (segment.indexOf('%') < 0) {
            return Bytes.of(segment);
        }
        var bytes = new ByteArrayOutputStream(segment.length());
        var from = 0;
        for (var percent = segment.indexOf('%');
                percent >= 0;
                percent = segment.indexOf('%', from)) {
            bytes.writeBytes(segment.substring(from, percent).getBytes(StandardCharsets.UTF_8));
            from = percent + 3;
            if (from > segment.length()
                    || !HexFormat.isHexDigit(segment.charAt(from - 2))
                    || !HexFormat.isHexDigit(segment.charAt(from - 1))) {
                throw Problem.malformed(
                        "%s has a %% that is not followed by two hexadecimal digits",
                        Excerpt.of(segment));
            }
            bytes.write(HexFormat.fromHexDigits(segment, from - 2, from));
        }
        bytes.writeBytes(segment.substring(from).getBytes(StandardCharsets.UTF_8));
        return Bytes.owning(bytes.toByteArray());
    }
}
