package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.minidote.api.Database;
import io.minidote.api.Document;
import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.base.Bytes;
import io.minidote.crdt.BitField;
import io.minidote.crdt.Field;
import io.minidote.crdt.ResettableCounter;
import io.minidote.doors.redis.Commands;
import io.minidote.doors.redis.command.Command;
import io.minidote.local.FreePorts;
import io.minidote.search.Search;
import io.minidote.search.redis.SearchCommands;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/// Goes through all commands, routes and Java handles at an empty node that lacks its second copy.
/// Most requests change nothing there. Each has to be refused, unless this test lists it as no
/// write.
@Tag("slow")
class EveryWriteNeedsCopiesTest {

    private static final Set<String> NO_WRITES =
            words("eval_ro evalsha_ro fcall_ro publish spublish");

    /// Commands that their connection runs. They change no data, or only carry other requests.
    private static final Set<String> OTHER_STEPS =
            words(
                    "bgrewriteaof bgsave save debug|digest exec watch wait waitaof sync psync"
                            + " ft._shard minidote.after minidote.at minidote.begin minidote.clock"
                            + " minidote.commit minidote.move minidote.offset minidote.once"
                            + " minidote.rdb minidote.watch");

    /// Arguments that are checked before the writer gets the request.
    private static final Map<String, String> ARGUMENTS =
            Map.of(
                    "sort",
                    "k STORE d",
                    "minidote.writes",
                    "ON",
                    "ft.alter",
                    "i SCHEMA ADD t TAG",
                    "ft._alterifnx",
                    "i SCHEMA ADD t TAG");

    private static final Set<String> READING_ROUTES =
            words(
                    "/v1/read /v1/admin /v1/commands /v1/clients/{client} /v1/slow-commands /v1/transactions"
                            + " /v1/transactions/{transaction} /v1/transactions/{transaction}/read"
                            + " /v1/indexes/{bucket}/{name}/search /v1/indexes/{bucket}/{name}/aggregate");

    private static final Set<String> READING_METHODS =
            words(
                    "exists value values size contains elements sum rights count get getAll entries reader"
                            + " enabled text expires score scores rank read lifetime growOnlySet growOnlyMap");

    @TempDir private static Path folder;
    private static NodeInTest node;
    private static int httpPort;

    private static Set<String> words(String text) {
        return Set.of(text.split(" "));
    }

    @BeforeAll
    static void start() throws IOException {
        httpPort = FreePorts.find(1).getFirst();
        node =
                NodeInTest.serving(
                        folder.resolve("a"),
                        Map.of(
                                "write.copies",
                                "2",
                                "write.timeout",
                                "100 ms",
                                "http.port",
                                "" + httpPort));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String replies(String commands) throws IOException {
        try (var connection = node.connect()) {
            return Transcript.send(List.of(commands.split(";", -1)), connection).toString();
        }
    }

    @Test
    void commands() throws IOException {
        var all = new ArrayList<>(Commands.ALL);
        all.addAll(SearchCommands.of(node.server().node()));
        var wrong = new TreeMap<String, String>();
        for (var command : all) {
            var name = command.name();
            var isOnData = command.changing().isPresent() || command.reading().isPresent();
            if (OTHER_STEPS.contains(name)
                    || !(isOnData
                            || (command.action() instanceof Command.Action.Flow
                                    && command.waitsForData()))) {
                continue;
            }
            var count = Math.abs(command.arity()) - (command.isSubcommand() ? 2 : 1);
            var request = command.spoken() + " " + ARGUMENTS.getOrDefault(name, "1 ".repeat(count));
            var writes = command.reading().isEmpty() && !NO_WRITES.contains(name);
            for (var form :
                    isOnData
                            ? List.of(
                                    "%s",
                                    "WATCH k;MULTI;%s;EXEC", "MINIDOTE.BEGIN;%s;MINIDOTE.COMMIT")
                            : List.of("%s")) {

                var replies =
                        replies(
                                form.replace(
                                        "%s",
                                        command.waits()
                                                ? request.replaceFirst("1 $", "0.01")
                                                : request));
                if (replies.contains("NOREPLICAS") != writes) {
                    wrong.put(form.replace("%s", request), replies);
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(replies("FT.DROPINDEX absent DD")).contains("NOREPLICAS");
        assertThat(replies("CLIENT TRACKING ON;GET k;XREAD BLOCK 1 STREAMS s 0"))
                .doesNotContain("Failure");
    }

    @Test
    void routes() throws Exception {
        try (var http = HttpClient.newHttpClient()) {
            var paths =
                    JsonMapper.shared()
                            .readTree(send(http, "GET", "/openapi.json", ""))
                            .get("paths");
            assertThat(paths.propertyNames()).containsAll(READING_ROUTES);
            for (var path : paths.propertyNames()) {
                for (var method : List.of("post", "put", "patch", "delete")) {
                    if (paths.get(path).has(method) && !READING_ROUTES.contains(path)) {
                        var target =
                                path.replace("{transaction}", begin(http))
                                        .replace("{type}", "set_aw")
                                        .replaceAll("\\{\\w+}", "0");
                        // An expiry needs its key.
                        assertThat(
                                        send(
                                                http,
                                                method.toUpperCase(Locale.ROOT),
                                                target,
                                                method.equals("delete") ? "" : body(path)))
                                .as("%s %s", method, path)
                                .contains(path.endsWith("expiry") ? "refused" : "no-replicas");
                    }
                }
            }
            assertThat(
                            send(
                                    http,
                                    "POST",
                                    "/v1/transactions/" + begin(http) + "/commit",
                                    "{\"updates\":[]}"))
                    .doesNotContain("no-replicas");
        }
    }

    private static String body(String path) {
        var removal = "{'remove':['x']}";
        return (switch (path.split("/", -1)[2]) {
                    case "objects" -> removal;
                    case "update", "transactions" ->
                            "{'updates':[{'bucket':'0','type':'set_aw','key':'k','do':"
                                    + removal
                                    + "}]}";
                    case "indexes" -> "{'definition':['SCHEMA','t','TAG']}";
                    case "keys" -> "{'seconds':1}";
                    default -> "{}";
                })
                .replace('\'', '"');
    }

    private static String begin(HttpClient http) throws Exception {
        return JsonMapper.shared()
                .readTree(send(http, "POST", "/v1/transactions", "{}"))
                .get("transaction")
                .asString();
    }

    private static String send(HttpClient http, String method, String path, String body)
            throws Exception {
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path))
                        .header(
                                "Content-Type",
                                method.equals("PATCH")
                                        ? "application/merge-patch+json"
                                        : "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body));
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    @Test
    void javaHandles() throws Exception {
        var database = Minidote.over(node.server().node());
        var refused = 0;
        for (var handle : Database.class.getMethods()) {
            if (!List.of(handle.getParameterTypes()).equals(List.of(String.class, String.class))
                    || handle.getName().equals("keys")) {
                continue;
            }
            for (var method : handle.getReturnType().getDeclaredMethods()) {
                if (Modifier.isPublic(method.getModifiers())
                        && !READING_METHODS.contains(method.getName())
                        // A typed view calls the methods of its handle.
                        && !method.getName().equals("as")) {
                    try (var transaction = database.transaction()) {
                        for (var at : List.of(database, database.session(), transaction)) {
                            var failure =
                                    catchThrowable(() -> {
                                        invoke(method, handle.invoke(at, "0", "k"));
                                        if (at.equals(transaction)) {
                                            transaction.commit();
                                        }
                                    });
                            // Some operations are invalid for an empty object.
                            assertThat(failure)
                                    .as("%s", method)
                                    .isInstanceOfAny(
                                            NotDone.NoReplicas.class, NotDone.Refused.class);
                            refused += failure instanceof NotDone.NoReplicas ? 1 : 0;
                        }
                    }
                }
            }
        }
        assertThat(refused).isGreaterThan(150);
        assertThatThrownBy(() -> Search.open(database).drop("0", "absent"))
                .isInstanceOf(NotDone.NoReplicas.class);
        try (var reading = database.transaction()) {
            assertThat(reading.counter("0", "k").value()).isZero();
            reading.commit();
        }
    }

    private static void invoke(Method method, Object handle) throws Throwable {
        var field = new Field<>(Bytes.of("f"), ResettableCounter.TYPE);
        var samples =
                List.of(
                        new ResettableCounter.Operation.Reset(),
                        "1",
                        new String[] {"1"},
                        1,
                        1L,
                        1.0,
                        true,
                        BigDecimal.ONE,
                        Instant.EPOCH,
                        Map.of("f", "v"),
                        field,
                        new Field<?, ?, ?>[] {field},
                        new BitField(false, 8, 0),
                        BitField.Overflow.WRAP,
                        Bytes.of("1"),
                        handle);
        var arguments =
                MethodType.methodType(void.class, method.getParameterTypes())
                        .wrap()
                        .parameterList()
                        .stream()
                        .map(type ->
                                samples.stream().filter(type::isInstance).findFirst().orElseThrow())
                        .toArray();
        if (handle instanceof Document && arguments.length > 0) {
            arguments[0] = "$";
        }
        try {
            method.invoke(handle, arguments);
        } catch (InvocationTargetException failed) {
            throw failed.getCause();
        }
    }
}
