package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Program;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/// Chromium without a screen, told what to do by its DevTools protocol. A test class that uses it
/// holds the resource lock [#LOCK].
final class Browser implements WebSocket.Listener {

    static final String LOCK = "browser";

    private static final Lazy<Browser> SHARED = new Lazy<>(Browser::start);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final Map<String, Integer> CODES =
            Map.of("Tab", 9, "Enter", 13, "Escape", 27, "ArrowUp", 38, "ArrowDown", 40);

    private final Process process;
    private final HttpClient client = HttpClient.newHttpClient();
    private final WebSocket socket;
    private final StringBuilder part = new StringBuilder();
    private final AtomicInteger ids = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> calls = new ConcurrentHashMap<>();

    /// Errors that pages have met, such as exceptions and what their policy forbids.
    final List<String> errors = new CopyOnWriteArrayList<>();

    /// The answer to the browser's own dialog for a password.
    private volatile Map<String, String> dialogAnswer = Map.of();

    /// The browser of all tests, with an empty page. It ends with the JVM.
    static Browser shared() {
        Program.CHROMIUM.require();
        var browser = SHARED.get();
        browser.open(URI.create("about:blank"));
        browser.call("Fetch.disable", Map.of());
        browser.errors.clear();
        return browser;
    }

    private static Browser start() {
        try {
            return new Browser(Files.createTempDirectory("minidote-browser-"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Browser(Path profile) throws IOException {
        process =
                new ProcessBuilder(
                                "chromium",
                                "--headless=new",
                                "--no-sandbox",
                                "--disable-gpu",
                                "--disable-dev-shm-usage",
                                "--hide-scrollbars",
                                "--no-first-run",
                                "--disable-background-networking",
                                "--remote-debugging-port=0",
                                "--user-data-dir=" + profile,
                                "about:blank")
                        .redirectErrorStream(true)
                        .redirectOutput(profile.resolve("browser.log").toFile())
                        .start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(profile)));
        var port = profile.resolve("DevToolsActivePort");
        Awaitility.await().atMost(PATIENCE).until(() -> Files.exists(port) && Files.size(port) > 8);
        var number = Files.readAllLines(port).getFirst();
        // The port may answer before the first tab exists.
        Awaitility.await().atMost(PATIENCE).until(() -> page(number).isPresent());
        socket = client.newWebSocketBuilder().buildAsync(page(number).orElseThrow(), this).join();
        call("Runtime.enable", Map.of());
        call("Log.enable", Map.of());
        call("Page.enable", Map.of());
        size(1200, 705, false);
    }

    private Optional<URI> page(String port) throws IOException {
        var list = URI.create("http://127.0.0.1:" + port + "/json");
        try {
            var pages = client.send(HttpRequest.newBuilder(list).build(), BodyHandlers.ofString());
            return Json.MAPPER
                    .readTree(pages.body())
                    .valueStream()
                    .filter(each -> each.path("type").stringValue().equals("page"))
                    .map(each -> URI.create(each.path("webSocketDebuggerUrl").stringValue()))
                    .findFirst();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        }
    }

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
        part.append(text);
        if (last) {
            hear(Json.MAPPER.readTree(part.toString()));
            part.setLength(0);
        }
        from.request(1);
        return CompletableFuture.completedFuture(null);
    }

    private void hear(JsonNode message) {
        if (message.has("id")) {
            calls.remove(message.path("id").intValue()).complete(message);
        } else if (message.path("method").stringValue().startsWith("Fetch.")) {
            Thread.ofVirtual().start(() -> resume(message.path("params")));
        } else if (message.path("method").stringValue().equals("Runtime.exceptionThrown")
                || message.at("/params/entry/level").asString("").equals("error")) {
            errors.add(message.path("params").toString());
        }
    }

    private void resume(JsonNode paused) {
        var id = paused.path("requestId").stringValue();
        if (paused.has("authChallenge")) {
            call(
                    "Fetch.continueWithAuth",
                    Map.of("requestId", id, "authChallengeResponse", dialogAnswer));
        } else {
            call("Fetch.continueRequest", Map.of("requestId", id));
        }
    }

    private JsonNode call(String method, Map<String, ?> parameters) {
        var id = ids.incrementAndGet();
        var answer = new CompletableFuture<JsonNode>();
        calls.put(id, answer);
        var message = Json.object().put("id", id).put("method", method);
        message.set("params", Json.MAPPER.valueToTree(parameters));
        synchronized (socket) {
            socket.sendText(message.toString(), true).join();
        }
        var got = answer.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        assertThat(got.has("error")).as(got.toString()).isFalse();
        return got.path("result");
    }

    void size(int width, int height, boolean isDark) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        call(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(
                                Map.of(
                                        "name",
                                        "prefers-color-scheme",
                                        "value",
                                        isDark ? "dark" : "light"))));
    }

    /// Types this password whenever the browser itself asks for one.
    void answerDialogs(String user, String password) {
        dialogAnswer =
                Map.of("response", "ProvideCredentials", "username", user, "password", password);
        call(
                "Fetch.enable",
                Map.of(
                        "handleAuthRequests",
                        true,
                        "patterns",
                        List.of(Map.of("urlPattern", "*/v1/*"))));
    }

    void open(URI address) {
        call("Page.navigate", Map.of("url", address.toString()));
    }

    /// The value of an expression in the page.
    String evaluate(String script) {
        var result =
                call(
                        "Runtime.evaluate",
                        Map.of("expression", script, "awaitPromise", true, "returnByValue", true));
        assertThat(result.has("exceptionDetails")).as(result.toString()).isFalse();
        return result.path("result").path("value").asString("");
    }

    /// Waits until a script says what it should.
    void await(String script, String value) {
        Awaitility.await(script)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(evaluate(script)).isEqualTo(value));
    }

    /// Waits until the elements that a selector finds have these texts.
    void awaitTexts(String selector, String... texts) {
        await(
                "JSON.stringify([...document.querySelectorAll(`%s`)].map(each => each.textContent))"
                        .formatted(selector),
                Json.MAPPER.writeValueAsString(texts));
    }

    /// Waits until the first element that a selector finds contains a text.
    void awaitPart(String selector, String part) {
        await(
                "(text => text?.includes(`%2$s`) ? `%2$s` : text)(document.querySelector(`%1$s`)?.textContent)"
                        .formatted(selector, part),
                part);
    }

    /// Replaces the content of a field, once it exists.
    void fill(String selector, String value) {
        awaitElement(selector);
        evaluate(
                """
                (field => {
                  field.value = %s;
                  ['input', 'change'].forEach(type => field.dispatchEvent(new Event(type)));
                })(document.querySelector(`%s`))
                """
                        .formatted(Json.MAPPER.writeValueAsString(value), selector));
    }

    void awaitElement(String selector) {
        await("(document.querySelector(`%s`) !== null) + ''".formatted(selector), "true");
    }

    /// Clicks every element that a selector finds, once there is one.
    void click(String selector) {
        awaitElement(selector);
        evaluate(
                "document.querySelectorAll(`%s`).forEach(each => each.click())"
                        .formatted(selector));
    }

    /// Presses keys, one after the other: a name such as `Tab`, or a character.
    void press(String... keys) {
        for (var key : keys) {
            var pressed = new HashMap<String, Object>(Map.of("type", "keyDown", "key", key));
            pressed.put("windowsVirtualKeyCode", CODES.getOrDefault(key, (int) key.charAt(0)));
            if (key.length() == 1 || key.equals("Enter")) {
                pressed.put("text", key.equals("Enter") ? "\r" : key);
            }
            call("Input.dispatchKeyEvent", pressed);
            call("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key));
        }
    }

    /// Presses Tab until the focus is on an element that a selector finds.
    void tabTo(String selector) {
        for (var i = 0; i < 100; i++) {
            press("Tab");
            if (evaluate("document.activeElement.matches(`%s`) + ''".formatted(selector))
                    .equals("true")) {
                return;
            }
        }
        throw new AssertionError("Tab does not reach " + selector);
    }

    byte[] picture() {
        var data = call("Page.captureScreenshot", Map.of("format", "png"));
        return Base64.getDecoder().decode(data.path("data").stringValue());
    }

    private void stop(Path profile) {
        var children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
        try (var files = Files.walk(profile)) {
            files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
