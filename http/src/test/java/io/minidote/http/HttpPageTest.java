package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What docs/http.md and docs/monitoring.md say. `-Dminidote.rewrite=true` writes the tables anew,
/// to be read as a diff.
@Timeout(60)
@Tag("slow")
class HttpPageTest {

    private static final Path HTTP = Path.of("../docs/http.md");
    private static final Path MONITORING = Path.of("../docs/monitoring.md");
    private static final int FIRST_PORT = 8081;

    /// A line of Prometheus's text format: a name, labels and a number.
    private static final Pattern SAMPLE =
            Pattern.compile(
                    "[a-z_]+(\\{(\\w+=\"([^\"\\\\]|\\\\[\\\\\"n])*\",?)*})? [-+0-9.eE]+(Inf|NaN)?");

    /// What is typed, and what then stands on the screen.
    private record Line(String command, String answer) {}

    @Test
    void examplesAnswerAsTheyStand() throws Exception {
        Program.CURL.require();
        try (var web = Web.of("n1", "n2", "n3")) {
            for (var line : lines()) {
                var command = line.command().replaceFirst("curl ", "curl -s ");
                for (var i = 0; i < 3; i++) {
                    command = command.replace(":" + (FIRST_PORT + i), ":" + web.port(i));
                }
                if (command.contains(" -d ")) {
                    assertThat(run(command)).as(line.command()).isEqualTo(line.answer());
                } else {
                    // Another replica may be a moment behind; reading again does no harm.
                    var reading = command;
                    await(line.command())
                            .atMost(Duration.ofSeconds(20))
                            .untilAsserted(() -> assertThat(run(reading)).isEqualTo(line.answer()));
                }
            }
        }
    }

    private static List<Line> lines() throws IOException {
        var lines = new ArrayList<Line>();
        var answer = new StringBuilder();
        var command = "";
        for (var line : Stream.concat(Files.lines(HTTP), Stream.of("end")).toList()) {
            var isExample = line.startsWith("    ") || line.isEmpty() && !command.isEmpty();
            if (!command.isEmpty() && (!isExample || line.startsWith("    $ "))) {
                lines.add(new Line(command, answer.toString().strip()));
                command = "";
            }
            if (line.startsWith("    $ ")) {
                command = line.substring(6);
                answer.setLength(0);
            } else {
                answer.append(line.strip()).append('\n');
            }
        }
        assertThat(lines).hasSizeGreaterThan(6);
        return lines;
    }

    private static String run(String command) throws IOException, InterruptedException {
        var process = new ProcessBuilder("bash", "-c", command).redirectErrorStream(true).start();
        var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return said.strip().replaceAll("id: AQ[\\w-]+", "id: AQ…");
    }

    @Test
    void tablesAreWhatTheCodeHas() throws Exception {
        try (var server = new NodeWithRedis();
                var door = HttpDoor.open(HttpDoorOptions.at(0), server)) {
            var routes = new StringBuilder("| request | |\n|---|---|\n");
            for (var route : door.dispatcher.routes()) {
                if (route.path().startsWith("/v1/")) {
                    routes.append(row(route));
                }
            }
            check(HTTP, "routes", routes.toString());
            var problems = new StringBuilder("| problem | status | meaning |\n");
            problems.append("|---|---|---|\n");
            for (var type : ProblemType.values()) {
                problems.append(
                        "| `%s` | %d | %s. %s |%n"
                                .formatted(type.word(), type.status, type.title, type.meaning));
            }
            check(HTTP, "problems", problems.toString());
            var metrics = new StringBuilder("| metric | |\n|---|---|\n");
            for (var metric : server.metrics()) {
                metrics.append(metric);
            }
            check(MONITORING, "metrics", metrics.toString());
        }
    }

    @Test
    void metricsAreListedByTheNamesThatPrometheusReads() throws Exception {
        try (var web = Web.of("n1")) {
            var metrics =
                    await().atMost(Duration.ofMinutes(1))
                            .until(
                                    () -> web.get(0, "/metrics").response().body(),
                                    text -> text.contains("minidote_info"));
            var names =
                    Pattern.compile("# TYPE (minidote\\w*)")
                            .matcher(metrics)
                            .results()
                            .map(type -> "| `%s` |".formatted(type.group(1)))
                            .toList();
            assertThat(MONITORING).content().contains(names);
        }
    }

    private static String row(Route route) {
        var parameters = new StringBuilder();
        for (var parameter : route.parameters()) {
            parameters.append(" `?%s=`: %s".formatted(parameter.name(), parameter.meaning()));
        }
        return "| `%s %s` | %s%s |%n"
                .formatted(route.method(), route.path(), route.summary(), parameters);
    }

    private static void check(Path page, String name, String table) throws IOException {
        var text = Files.readString(page);
        var begin = "<!-- " + name + " -->\n";
        var from = text.indexOf(begin) + begin.length();
        var to = text.indexOf("<!-- /" + name + " -->");
        if (Boolean.getBoolean("minidote.rewrite")) {
            Files.writeString(page, text.substring(0, from) + table + text.substring(to));
        } else {
            assertThat(text.substring(from, to)).isEqualTo(table);
        }
    }

    /// Errors of scripts are told apart by their first word, which may be anything.
    @Test
    void textsOfClientsStayInsideTheLabelsOfMetrics() throws Exception {
        Program.CURL.require();
        try (var server = new NodeWithRedis();
                var door = HttpDoor.open(HttpDoorOptions.at(0), server)) {
            for (var word : List.of("A\\nminidote_ready", "B\\\"}9", "C\\\\")) {
                assertThat(
                                server.call(
                                        "EVAL \"return redis.error_reply(ARGV[1])\" 0 \""
                                                + word
                                                + " x\""))
                        .startsWith("-");
            }
            var metrics = run("curl -s http://127.0.0.1:" + door.address().getPort() + "/metrics");
            assertThat(metrics.lines())
                    .anyMatch(line -> line.startsWith("minidote_redis_errors_total{error=\"B"))
                    .allMatch(line -> line.startsWith("# ") || SAMPLE.matcher(line).matches());
            assertThat(metrics.lines().filter(line -> line.startsWith("minidote_ready")))
                    .hasSize(1);
        }
    }

    @Test
    void alertsAndDashboardNameMetricsThatAreThere() throws Exception {
        try (var server = new NodeWithRedis()) {
            var names = server.metricNames();
            for (var file : List.of("prometheus/minidote.rules.yml", "grafana/minidote.json")) {
                var text = Files.readString(Path.of("../deploy", file));
                var matcher = Pattern.compile("minidote_[a-z_]+[a-z]").matcher(text);
                while (matcher.find()) {
                    var name = matcher.group().replaceFirst("_(total|bucket|count|sum)$", "");
                    assertThat(names).as(file).contains(name);
                }
            }
        }
    }
}
