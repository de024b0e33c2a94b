package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.local.FreePorts;
import io.minidote.programs.Child;
import io.minidote.programs.OnlyLong;
import io.minidote.programs.Program;
import java.io.IOException;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the code of docs/web-sessions.md in a shop at two sites.
@Tag("slow")
class WebSessionsPageTest {

    private static final String PAGE = "web-sessions.md";

    @TempDir private Path folder;

    @AutoClose private final HttpClient browser = HttpClient.newHttpClient();

    /// With a limit of 0, each clock is too long for a cookie.
    @ParameterizedTest
    @ValueSource(strings = {"1024", "0"})
    void expressKeepsACartAcrossSites(String limit) throws Exception {
        Program.NPM.require();
        Recipe.linkLibraries(folder);
        var code = Recipe.of(PAGE, "Express").code();
        assertThat(code.getFirst()).contains("clock.length > 1024");
        Files.writeString(
                folder.resolve("clock-cookie.js"), code.getFirst().replace("1024", limit));
        Files.writeString(
                folder.resolve("shop.js"),
                Files.readString(Recipe.PROGRAMS.resolve("shop.js"))
                        .replace("// The lines of the page.", code.getLast()));
        check(Child.of("node", "shop.js"));
    }

    @Test
    @OnlyLong
    void springKeepsACartAcrossSites() throws Exception {
        Program.MAVEN.require();
        var jars = folder.resolve("jars");
        Child.of(
                        "mvn",
                        "--quiet",
                        "--batch-mode",
                        "dependency:build-classpath",
                        "-Dmdep.outputFile=" + jars)
                .in(Recipe.PROGRAMS.resolve("spring"))
                .with(Map.of("MAVEN_OPTS", "-XX:TieredStopAtLevel=1"))
                .expect(0);
        Files.writeString(
                folder.resolve("ClockCookie.java"), Recipe.of(PAGE, "Spring").code().getFirst());
        Files.copy(Recipe.PROGRAMS.resolve("spring/Shop.java"), folder.resolve("Shop.java"));
        check(Recipe.java(Files.readString(jars), "Shop.java"));
    }

    private void check(Child shop) throws Exception {
        var ports = FreePorts.find(3);
        var peers = ports.getLast().toString();
        var output = folder.resolve("output");
        try (var a =
                        NodeInTest.serving(
                                folder.resolve("a"),
                                Map.of(
                                        "node.name",
                                        "a",
                                        "peer.port",
                                        peers,
                                        "test.faults",
                                        "true"));
                var b =
                        NodeInTest.serving(
                                folder.resolve("b"),
                                Map.of("node.name", "b", "join", "127.0.0.1:" + peers));
                var operator = Peer.at(a.port())) {
            var process =
                    shop.and(ports.get(0) + ":" + a.port(), ports.get(1) + ":" + b.port())
                            .in(folder)
                            .start(output);
            try {
                await().atMost(Duration.ofMinutes(3))
                        .until(() ->
                                !process.isAlive() || Files.readString(output).contains("is open"));
                assertThat(output).content().contains("is open");
                for (var path : List.of("/add", "/add-and-redirect", "/add-silently")) {
                    changeSites(operator, ports.get(0), ports.get(1), path);
                }
            } finally {
                process.destroyForcibly().waitFor();
            }
        }
    }

    private void changeSites(Peer operator, int here, int there, String path) throws Exception {
        operator.run("MINIDOTE.ADMIN cut b");
        var cookies = new TreeMap<String, String>();
        visit(here, path + "?item=milk", cookies);
        assertThat(visit(there, "/cart", cookies)).as(path).startsWith("503");

        // Without a valid clock, the other site shows that it lacks the session.
        for (var wrong : List.of("", "x.y", cookies.get("clock") + "0")) {
            var changed = new TreeMap<>(cookies);
            changed.put("clock", wrong);
            assertThat(visit(there, "/cart", changed)).isEqualTo("200 cart:");
        }

        operator.run("MINIDOTE.ADMIN heal all");
        assertThat(served(there, "/add?item=bread", cookies)).isEqualTo("200 cart: milk bread");
        assertThat(served(here, "/cart", cookies)).isEqualTo("200 cart: milk bread");
    }

    private String served(int port, String path, Map<String, String> cookies) {
        return await().pollDelay(Duration.ZERO)
                .atMost(Peer.PATIENCE)
                .until(() -> visit(port, path, cookies), reply -> !reply.startsWith("503"));
    }

    /// Returns status and body, and updates the cookies.
    private String visit(int port, String path, Map<String, String> cookies)
            throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .version(HttpClient.Version.HTTP_1_1)
                        .timeout(Peer.PATIENCE)
                        .header(
                                "Cookie",
                                cookies.entrySet().stream()
                                        .map(Object::toString)
                                        .collect(Collectors.joining("; ")));
        var response = browser.send(request.build(), HttpResponse.BodyHandlers.ofString());
        for (var header : response.headers().allValues("Set-Cookie")) {
            HttpCookie.parse(header).forEach(each -> cookies.put(each.getName(), each.getValue()));
        }
        return response.statusCode() + " " + response.body();
    }
}
