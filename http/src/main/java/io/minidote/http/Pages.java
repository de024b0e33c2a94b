package io.minidote.http;

import io.minidote.http.Route.Right;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;

/// The files of the console, and the pages that explain problems.
final class Pages {

    /// @param name in the folder `console` of this package
    private record File(String path, String name, String type) {}

    private static final String SCRIPT = "text/javascript; charset=utf-8";

    private static final List<File> FILES =
            List.of(
                    new File("/", "index.html", "text/html; charset=utf-8"),
                    new File("/console.css", "console.css", "text/css; charset=utf-8"),
                    new File("/icon.svg", "icon.svg", "image/svg+xml"),
                    script("console"),
                    script("dom"),
                    script("api"),
                    script("bytes"),
                    script("numbers"),
                    script("controls"),
                    script("login"),
                    script("nodes"),
                    script("key"),
                    script("livekey"),
                    script("newkey"),
                    script("clients"),
                    script("commands"),
                    script("types"),
                    script("cluster"),
                    script("advice"),
                    script("replicas"),
                    script("shards"),
                    script("sites"),
                    script("edges"),
                    script("data"),
                    script("editors"),
                    script("documents"),
                    script("keyboard"),
                    script("search"),
                    script("lost"),
                    script("rights"),
                    script("drafts"),
                    script("paging"),
                    script("members"),
                    script("links"),
                    script("map"),
                    script("charts"));

    private static File script(String name) {
        return new File("/" + name + ".js", name + ".js", SCRIPT);
    }

    /// The content security policy: the console loads and runs nothing from other origins, and no
    /// other page may show it in a frame.
    private final String policy;

    /// @param consoles of other nodes, to which this one sends requests too
    Pages(List<String> consoles) {
        policy =
                "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                        + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                        + " connect-src 'self' "
                        + String.join(" ", consoles.stream().map(Origins::inPolicy).toList());
    }

    List<Route> routes() {
        var routes = new ArrayList<Route>();
        for (var file : FILES) {
            var id = "console_" + file.name().replace('.', '_');
            var cached = new Lazy<>(() -> read(file));
            routes.add(
                    Route.get(
                            file.path(),
                            id,
                            file.type(),
                            Right.NONE,
                            "A file of the console.",
                            call -> cached.get().to(call)));
        }
        routes.add(
                Route.get(
                        "/problems/{problem}",
                        "explainProblem",
                        "text/plain",
                        Right.NONE,
                        "Explains the problem of an error reply.",
                        Pages::explain));
        return routes;
    }

    private static Reply explain(Call call) {
        var word = call.variable("problem").text();
        for (var type : ProblemType.values()) {
            if (type.word().equals(word)) {
                return Reply.text(
                        200,
                        "%s (%d %s)%n%n%s%n%s%n"
                                .formatted(
                                        type.title, type.status, word, type.meaning, type.advice));
            }
        }
        throw new Problem(ProblemType.NOT_FOUND, "there is no problem of that name");
    }

    /// @param zipped the compressed reply, for clients that accept it
    private record Cached(Reply plain, Reply zipped, String tag) {

        Reply to(Call call) {
            if (tag.equals(call.headers().get("If-None-Match"))) {
                return new Reply(304, plain.type(), new byte[0]).with("ETag", tag);
            }
            var encodings = call.headers().get("Accept-Encoding");
            return encodings != null && encodings.contains("gzip") ? zipped : plain;
        }
    }

    private Cached read(File file) {
        try (var in = Pages.class.getResourceAsStream("console/" + file.name())) {
            if (in == null) {
                throw new IllegalStateException("the console lacks " + file.name());
            }
            var bytes = in.readAllBytes();
            var sum = new CRC32C();
            sum.update(bytes);
            sum.update(policy.getBytes(StandardCharsets.UTF_8));
            var tag = "\"%08x\"".formatted(sum.getValue());
            var plain =
                    new Reply(200, file.type(), bytes)
                            .with("ETag", tag)
                            .with("Vary", "Accept-Encoding")
                            .with("Cache-Control", "no-cache")
                            .with("Content-Security-Policy", policy);
            var zipped = new Reply(200, file.type(), zip(bytes), plain.headers());
            return new Cached(plain, zipped.with("Content-Encoding", "gzip"), tag);
        } catch (IOException impossible) {
            throw new UncheckedIOException("the console cannot be read", impossible);
        }
    }

    private static byte[] zip(byte[] bytes) throws IOException {
        var zipped = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(zipped)) {
            out.write(bytes);
        }
        return zipped.toByteArray();
    }
}
