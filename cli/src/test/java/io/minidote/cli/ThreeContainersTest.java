package io.minidote.cli;

import static io.minidote.cli.DeploymentTest.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.link.tls.Tls;
import io.minidote.local.FreePorts;
import io.minidote.programs.Loopback;
import io.minidote.programs.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/// Three nodes from the container image, with the variables, mounts and probes of the Kubernetes
/// manifest.
///
/// They share this machine's network. So each has its own loopback address, and a hosts file stands
/// in for the headless Service.
@Tag("slow")
class ThreeContainersTest {

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String PASSWORD = "s3cret";

    @TempDir private Path folder;
    private final List<Pod> pods = List.of(new Pod(0), new Pod(1), new Pod(2));
    private final Map<Pod, Process> running = new HashMap<>();
    private SSLContext tls;
    private HttpClient http = HttpClient.newHttpClient();
    private ContainerImage image;
    private Object podSpec;

    /// By their names in the manifest.
    private Map<String, Integer> ports;

    private record Pod(int number) {
        String name() {
            return "minidote-" + number;
        }

        String host() {
            return "127.0.0." + (11 + number);
        }
    }

    @BeforeEach
    void prepare() throws Exception {
        Program.OPENSSL.require();
        Loopback.require(pods.stream().map(Pod::host).toArray(String[]::new));
        image = new ContainerImage(folder.resolve("image"));
        image.build();
        for (var document :
                new Yaml()
                        .loadAll(Files.readString(Path.of("../deploy/kubernetes/minidote.yaml")))) {
            if ("StatefulSet".equals(at(document, "kind"))) {
                podSpec = at(document, "spec", "template", "spec");
            }
        }
        Files.writeString(
                folder.resolve("hosts"),
                pods.stream()
                        .map(pod ->
                                "%s minidote-peers %s.minidote-peers\n"
                                        .formatted(pod.host(), pod.name()))
                        .collect(Collectors.joining("", "127.0.0.1 localhost\n", "")));
        new Shell(folder)
                .run(
                        """
                        set -e; umask 022
                        minidote-certificates --nodes minidote-0,minidote-1,minidote-2 secrets minidote 127.0.0.{11,12,13}
                        for n in minidote-{0,1,2}; do
                            mkdir -p $n/{data,tmp}; cp secrets/$n/node.pem secrets/$n.pem; cp secrets/$n/node.key secrets/$n.key
                        done
                        echo %s >secrets/password
                        mkdir etc; (echo 'write.copies = 2'; echo 'write.timeout = "1.5 min"') >etc/minidote.toml
                        echo 'multi on' >host.conf
                        chown -R 10001 secrets minidote-?
                        """
                                .formatted(PASSWORD));
        var authority = Optional.of(folder.resolve("secrets/ca.pem"));
        tls = Tls.toNodes("", authority, Optional.empty(), Optional.empty());
        http.close();
        http = HttpClient.newBuilder().sslContext(tls).build();
        var free = FreePorts.find(3);
        ports = Map.of("redis", free.get(0), "peers", free.get(1), "http", free.get(2));
    }

    @AfterEach
    void kill() throws Exception {
        for (var process : running.values()) {
            nodeIn(process).ifPresent(ProcessHandle::destroyForcibly);
            if (!process.waitFor(PATIENCE)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }
        http.close();
    }

    @Test
    void threeNodesTakeWritesThroughARollingRestart() throws Exception {
        checkImage();
        start(pods.getFirst());
        assertThat(probe(pods.getFirst(), "readinessProbe")).isEqualTo(503);
        start(pods.get(1));
        start(pods.get(2));
        pods.forEach(pod -> awaitProbe(pod, "readinessProbe"));
        var count = 0;
        for (var pod : pods) {
            checkProcess(pod);
            increment(pod);
            stop(pod);
            increment(pods.get((pod.number() + 1) % pods.size()));
            count += 2;
            start(pod);
            awaitProbe(pod, "readinessProbe");
            awaitProbe(pod, "livenessProbe");
            var expected = new Reply.Text("" + count);
            for (var each : pods) {
                await().atMost(PATIENCE)
                        .untilAsserted(
                                () -> assertThat(call(each, "GET", "count")).isEqualTo(expected));
            }
        }
        assertThat(image.run(options(pods.getFirst()), List.of("minidote", "status")).expect(0))
                .contains("zone-0", "zone-1", "zone-2")
                .doesNotContain("UNPROTECTED", "retired", "leaving");

        // Only the mounted file asks for two copies.
        stop(pods.get(2));
        stop(pods.get(1));
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(get(pods.getFirst(), "/metrics").body())
                                .contains("\nminidote_copies_reachable 0"));
        assertThat(call(pods.getFirst(), "INCR", "count").toString()).contains("NOREPLICAS");
    }

    /// The image has the modules for agents, and licences outside of the folder that slim images
    /// drop.
    private void checkImage() throws IOException {
        var look =
                "cd /usr/lib/minidote && runtime/bin/java --list-modules && ls licenses runtime/legal/java.base";
        assertThat(image.run(List.of(), List.of("sh", "-c", look)).expect(0))
                .contains("jdk.management.agent@", "jdk.httpserver@")
                .contains("LGPL-2.1.txt", "zstd.txt", "slf4j.txt", "ASSEMBLY_EXCEPTION");
    }

    private void checkProcess(Pod pod) {
        var process = Path.of("/proc/" + nodeIn(running.get(pod)).orElseThrow().pid());
        assertThat(process.resolve("status"))
                .content()
                .contains(
                        "Uid:\t" + at(podSpec, "securityContext", "runAsUser"),
                        "CapEff:\t0000000000000000");
        assertThat(process.resolve("cmdline"))
                .content()
                .contains("/usr/lib/minidote/runtime/", "-XX:+UseCompactObjectHeaders");
    }

    private Map<String, String> variables(Pod pod) {
        var fields =
                Map.of(
                        "metadata.name",
                        pod.name(),
                        "metadata.namespace",
                        "shop",
                        "metadata.labels['topology.kubernetes.io/zone']",
                        "zone-" + pod.number());
        var variables = new TreeMap<String, String>();
        List<Map<String, Object>> listed = at(podSpec, "containers", 0, "env");
        for (var variable : listed) {
            variables.put(
                    at(variable, "name"),
                    variable.get("value") instanceof String value
                            ? expand(value, variables)
                            : fields.get(
                                    DeploymentTest.<String>at(
                                            variable, "valueFrom", "fieldRef", "fieldPath")));
        }
        Map.of("REDIS", "redis", "PEER", "peers", "HTTP", "http")
                .forEach((setting, port) -> {
                    variables.put("MINIDOTE_" + setting + "_HOST", pod.host());
                    variables.put("MINIDOTE_" + setting + "_PORT", "" + ports.get(port));
                });
        variables.replaceAll((_, value) -> value.replace(":7800", ":" + ports.get("peers")));
        // All connections come from 127.0.0.1.
        variables.compute(
                "MINIDOTE_PEER_ADVERTISE", (_, any) -> any.replace("0.0.0.0", pod.host()));
        String memory = at(podSpec, "containers", 0, "resources", "limits", "memory");
        variables.put(
                "MINIDOTE_JAVA_OPTS",
                "-XX:TieredStopAtLevel=1 -XX:MaxRAM=" + memory.replace("i", ""));
        return variables;
    }

    private static String expand(String text, Map<String, String> variables) {
        return Pattern.compile("\\$\\((\\w+)\\)")
                .matcher(text)
                .replaceAll(name -> variables.get(name.group(1)));
    }

    private List<String> options(Pod pod) {
        var volumes =
                new ArrayList<>(List.of("hosts:/etc/hosts:ro", "host.conf:/etc/host.conf:ro"));
        // A ConfigMap is mounted as one file, or as the whole folder.
        volumes.add(
                pod.number() == 0
                        ? "etc/minidote.toml:/etc/minidote/minidote.toml:ro"
                        : "etc:/etc/minidote:ro");
        var variables = variables(pod);
        List<Map<String, Object>> mounts = at(podSpec, "containers", 0, "volumeMounts");
        for (var mount : mounts) {
            volumes.add(
                    mount.getOrDefault("subPath", mount.get("subPathExpr")) instanceof String file
                            ? "%s/%s:%s:ro"
                                    .formatted(
                                            mount.get("name"),
                                            expand(file, variables),
                                            mount.get("mountPath"))
                            : "%s/%s:%s"
                                    .formatted(
                                            pod.name(), mount.get("name"), mount.get("mountPath")));
        }
        var options = new ArrayList<String>();
        volumes.forEach(volume -> options.add("--volume=" + folder + "/" + volume));
        variables.forEach((name, value) -> options.add("--env=" + name + "=" + value));
        return options;
    }

    private Path log(Pod pod) {
        return folder.resolve(pod.name() + ".log");
    }

    private void start(Pod pod) throws IOException {
        running.put(pod, image.run(options(pod), image.command()).start(log(pod)));
        awaitProbe(pod, "startupProbe");
    }

    private void stop(Pod pod) throws Exception {
        var process = running.get(pod);
        nodeIn(process).orElseThrow().destroy();
        assertThat(process.waitFor(PATIENCE)).isTrue();
        assertThat(process.exitValue()).as("%s", Files.readString(log(pod))).isZero();
        running.remove(pod);
    }

    /// The last in the chain of buildah's processes.
    private static Optional<ProcessHandle> nodeIn(Process buildah) {
        return buildah.descendants()
                .filter(each -> each.children().findAny().isEmpty())
                .findFirst();
    }

    private void awaitProbe(Pod pod, String probe) {
        await(probe + " of " + pod)
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(IOException.class)
                .failFast(() ->
                        assertThat(running.get(pod).isAlive())
                                .as("%s", Files.readString(log(pod)))
                                .isTrue())
                .until(() -> probe(pod, probe) == 200);
    }

    private int probe(Pod pod, String probe) throws Exception {
        return get(pod, at(podSpec, "containers", 0, probe, "httpGet", "path")).statusCode();
    }

    private HttpResponse<String> get(Pod pod, String path) throws Exception {
        var address = URI.create("https://%s:%d%s".formatted(pod.host(), ports.get("http"), path));
        var request = HttpRequest.newBuilder(address).timeout(PATIENCE);
        if (path.equals("/metrics")) {
            request.header(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(
                                            ("default:" + PASSWORD)
                                                    .getBytes(StandardCharsets.UTF_8)));
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /// On a busy machine a node may refuse a write, or drop its connection after a stall. The write
    /// has not run then.
    private void increment(Pod pod) {
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(call(pod, "INCR", "count")).isInstanceOf(Reply.Number.class));
    }

    private Reply call(Pod pod, String... words) {
        try (var client =
                RespConnection.open(
                        pod.host(), ports.get("redis"), PATIENCE, Optional.of(tls), true)) {
            client.call("AUTH", PASSWORD);
            return client.call(words);
        } catch (IOException failed) {
            return new Reply.Failure(failed.toString());
        }
    }
}
