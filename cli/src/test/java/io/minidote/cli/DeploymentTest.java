package io.minidote.cli;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.node.Configuration;
import io.minidote.node.OpenPorts;
import io.minidote.node.PortWarnings;
import io.minidote.node.Setting;
import io.minidote.programs.Child;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/// The files in `deploy/`, held to this build: settings, ports, paths and links exist, and no
/// shipped configuration opens a port without protection.
@Tag("slow")
class DeploymentTest {

    private static final Path ROOT = Path.of("..");
    private static final Path DEPLOY = ROOT.resolve("deploy");
    private static final Pattern VARIABLE = Pattern.compile("\\b(MINIDOTE_[A-Z_]+)=(\\S+)");
    private static final Pattern LINK = Pattern.compile("]\\(([^)#:]+)(?:#[^)]*)?\\)");

    private static final List<Integer> PORTS =
            List.of(
                    Setting.REDIS_PORT.byDefault(),
                    Setting.PEER_PORT.byDefault(),
                    Setting.HTTP_PORT.byDefault().orElseThrow());

    /// Files that `minidote-certificates` and the instructions beside it make.
    private static final List<String> SECRETS =
            List.of("node.pem", "node.key", "ca.pem", "password");

    @TempDir private Path folder;

    private static String read(String file) throws IOException {
        return Files.readString(DEPLOY.resolve(file));
    }

    /// The settings of the image.
    private static Map<String, String> image() throws IOException {
        return VARIABLE.matcher(read("container/Containerfile"))
                .results()
                .collect(toMap(each -> each.group(1), each -> each.group(2)));
    }

    /// Loads what a container is given, as `minidote serve` does.
    private Configuration load(Map<String, String> environment) throws IOException {
        var all = new HashMap<>(image());
        all.computeIfPresent("MINIDOTE_DEFAULT_CONFIG", (_, file) -> folder + file);
        all.putAll(environment);
        all.keySet().removeIf(name -> !name.startsWith("MINIDOTE_"));
        return Configuration.load(folder, Optional.empty(), all, Map.of());
    }

    private static void checkSecrets(Configuration configuration, String mountedAt) {
        for (var setting :
                List.of(
                        Setting.REDIS_PASSWORD_FILE,
                        Setting.REDIS_TLS_CERTIFICATE,
                        Setting.REDIS_TLS_KEY,
                        Setting.PEER_TLS_CERTIFICATE,
                        Setting.PEER_TLS_KEY,
                        Setting.PEER_TLS_CA)) {
            assertThat(configuration.get(setting))
                    .hasValueSatisfying(file -> {
                        assertThat(file.getParent()).isEqualTo(Path.of(mountedAt));
                        assertThat(file.getFileName().toString()).isIn(SECRETS);
                    });
        }
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    static <T> T at(Object yaml, Object... path) {
        var place = yaml;
        for (var step : path) {
            place =
                    step instanceof Integer index
                            ? ((List<?>) place).get(index)
                            : ((Map<?, ?>) place).get(step);
            assertThat(place).as("%s", step).isNotNull();
        }
        return (T) place;
    }

    @Test
    void theImageOpensItsPortsOnlyWithAPassword() throws IOException {
        var image = read("container/Containerfile");
        assertThat(image)
                .contains(
                        "EXPOSE " + String.join(" ", PORTS.stream().map(String::valueOf).toList()))
                .contains("/dev/tcp/127.0.0.1/" + PORTS.getLast(), "GET /livez ")
                .contains("VOLUME " + image().get("MINIDOTE_DATA_DIR"));
        assertThat(load(Map.of()).get(Setting.UNPROTECTED_PORTS))
                .isEqualTo(OpenPorts.Policy.REFUSE);
        assertThat(PortWarnings.of(load(Map.of()))).hasSize(2);
        assertThat(PortWarnings.of(load(Map.of("MINIDOTE_REDIS_PASSWORD", "s3cret")))).isEmpty();
    }

    @Test
    void aMountedFileOverridesTheImageButNotTheEnvironment() throws IOException {
        var mounted =
                Files.createDirectories(folder.resolve("etc/minidote")).resolve("minidote.toml");
        Files.writeString(
                mounted, "write.copies = 2\nunprotected-ports = 'allow'\nhttp.host = '::1'");
        var configuration = load(Map.of("MINIDOTE_HTTP_HOST", "127.0.0.2"));
        assertThat(configuration.get(Setting.WRITE_COPIES)).isEqualTo(2);
        assertThat(configuration.text(Setting.UNPROTECTED_PORTS)).isEqualTo("allow");
        assertThat(configuration.get(Setting.REDIS_HOST)).isEqualTo("0.0.0.0");
        assertThat(configuration.get(Setting.HTTP_HOST)).isEqualTo("127.0.0.2");

        Files.writeString(folder.resolve("minidote.toml"), "write.copies = 3");
        assertThat(load(Map.of()).get(Setting.WRITE_COPIES)).isEqualTo(3);
    }

    @Test
    void composeStartsThreeProtectedNodes() throws IOException {
        Map<String, Object> compose = new Yaml().load(read("container/compose.yaml"));
        Map<String, Object> services = at(compose, "services");
        assertThat(services).hasSize(3);
        for (var service : services.entrySet()) {
            var configuration = load(at(service.getValue(), "environment"));
            assertThat(configuration.get(Setting.NODE_NAME)).isEqualTo(service.getKey());
            assertThat(configuration.get(Setting.NODES))
                    .hasSize(3)
                    .allSatisfy(node -> assertThat(services).containsKey(node.host()));
            assertThat(PortWarnings.of(configuration)).isEmpty();
            checkSecrets(configuration, "/secrets");
            List<String> volumes = at(service.getValue(), "volumes");
            assertThat(volumes)
                    .containsExactly(
                            service.getKey() + ":" + configuration.text(Setting.DATA_DIR),
                            "./secrets/%s:/secrets:ro".formatted(service.getKey()));
            List<String> ports = at(service.getValue(), "ports");
            assertThat(ports).allMatch(port -> PORTS.contains(Integer.valueOf(port.split(":")[2])));
        }
    }

    @Test
    void kubernetesStartsThreeProtectedNodes() throws IOException {
        checkPods(read("kubernetes/minidote.yaml"), "minidote");
    }

    @Test
    void kubernetesStartsEachShardBehindItsOwnService() throws Exception {
        var manifests =
                io.minidote.local.Shell.run(
                        "bash", DEPLOY.resolve("kubernetes/shards.sh").toString(), "3");
        for (var name : List.of("minidote-s1", "minidote-s2", "minidote-s3")) {
            var shards = checkPods(manifests, name).shards().orElseThrow();
            assertThat(shards.all()).hasSize(3);
            assertThat(shards.own().address()).isEqualTo(name + ".shop.svc:6379");
        }
    }

    private Configuration checkPods(String manifests, String name) throws IOException {
        var kinds = new HashMap<String, Object>();
        for (var document : new Yaml().loadAll(manifests)) {
            kinds.put(at(document, "kind") + " " + at(document, "metadata", "name"), document);
        }
        var set = kinds.get("StatefulSet " + name);
        for (var service : List.of(name, name + "-peers")) {
            assertThat(
                            DeploymentTest.<Object>at(
                                    kinds.get("Service " + service), "spec", "selector"))
                    .isEqualTo(Map.of("app", name))
                    .isEqualTo(at(set, "spec", "template", "metadata", "labels"));
        }
        assertThat(kinds).containsKey("Service " + at(set, "spec", "serviceName"));
        // The nodes wait for each other at a start, and only evictions respect the budget.
        assertThat(DeploymentTest.<String>at(set, "spec", "podManagementPolicy"))
                .isEqualTo("Parallel");
        assertThat(DeploymentTest.<Map<String, Object>>at(set, "spec", "updateStrategy"))
                .containsEntry("type", "OnDelete")
                .containsEntry("rollingUpdate", null);
        assertThat(
                        DeploymentTest.<Map<String, Object>>at(
                                kinds.get("PodDisruptionBudget " + name), "spec"))
                .containsEntry("maxUnavailable", 1)
                .containsEntry("selector", at(set, "spec", "selector"));
        var pod = at(set, "spec", "template", "spec");
        assertThat(
                        DeploymentTest.<Object>at(
                                kinds.get("Service " + name),
                                "spec",
                                "sessionAffinityConfig",
                                "clientIP"))
                .isEqualTo(Map.of("timeoutSeconds", 86_400));
        Map<String, Object> spread = at(pod, "topologySpreadConstraints", 0);
        assertThat(spread)
                .containsEntry("topologyKey", "topology.kubernetes.io/zone")
                .containsEntry("labelSelector", at(set, "spec", "selector"));
        var container = at(pod, "containers", 0);
        var environment = new HashMap<String, String>();
        List<Map<String, Object>> variables = at(container, "env");
        for (var variable : variables) {
            environment.put(
                    at(variable, "name"),
                    // Another name would come from the pod.
                    String.valueOf(variable.getOrDefault("value", "minidote-0"))
                            .replace("$(NAMESPACE)", "shop"));
        }
        var configuration = load(environment);
        assertThat(PortWarnings.of(configuration)).isEmpty();
        assertThat(configuration.get(Setting.NODE_SITE)).isNotEmpty();
        // A further pod waits for the first ones, however many new pods it hears.
        environment.put("MINIDOTE_NODE_NAME", name + "-3");
        var further = load(environment);
        assertThat(further.get(Setting.JOIN_EXPECT)).isZero();
        assertThat(further.peers())
                .hasSize(at(set, "spec", "replicas"))
                .allSatisfy(first -> {
                    assertThat(first.name()).matches(name + "-[012]");
                    assertThat(first.host())
                            .isEqualTo(first.name() + "." + at(set, "spec", "serviceName"));
                });
        assertThat(configuration.text(Setting.JOIN))
                .isEqualTo(at(set, "spec", "serviceName") + ":" + Setting.PEER_PORT.byDefault());
        checkSecrets(configuration, "/secrets");

        List<Map<String, Object>> mounts = at(container, "volumeMounts");
        assertThat(mounts.stream().map(mount -> mount.get("mountPath")))
                .contains(configuration.text(Setting.DATA_DIR), "/tmp")
                .containsAll(SECRETS.stream().map(file -> "/secrets/" + file).toList());
        assertThat(mounts.stream().map(mount -> mount.get("subPathExpr")))
                .contains("$(MINIDOTE_NODE_NAME).pem", "$(MINIDOTE_NODE_NAME).key");
        List<Map<String, Object>> ports = at(container, "ports");
        assertThat(ports.stream().<Object>map(port -> port.get("containerPort")))
                .containsExactlyElementsOf(PORTS);
        for (var probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            assertThat(DeploymentTest.<String>at(container, probe, "httpGet", "path"))
                    .isIn("/livez", "/readyz");
            assertThat(DeploymentTest.<String>at(container, probe, "httpGet", "port"))
                    .isEqualTo("http");
            assertThat(DeploymentTest.<String>at(container, probe, "httpGet", "scheme"))
                    .isEqualTo("HTTPS");
        }
        assertThat(read("container/Containerfile"))
                .contains("--uid " + at(pod, "securityContext", "runAsUser"));
        return configuration;
    }

    /// With its example lines switched on.
    @Test
    void theConfigurationOfPackagesIsProtected() throws IOException {
        var lines = read("conf/minidote.toml").replaceAll("(?m)^# ([a-z.-]+ = )", "$1");
        var file = Files.writeString(folder.resolve("some.toml"), lines);
        var configuration = Configuration.load(folder, Optional.of(file), Map.of(), Map.of());
        assertThat(PortWarnings.of(configuration)).isEmpty();
        assertThat(configuration.get(Setting.UNPROTECTED_PORTS)).isEqualTo(OpenPorts.Policy.REFUSE);
    }

    /// What the archive has beside the program stands in the build, as patterns.
    @Test
    void linksOfTheManualLeadToFilesOfTheArchive() throws IOException {
        var included =
                Pattern.compile("<fileset dir=\"\\.\\.\" includes=\"([^\"]+)\"")
                        .matcher(Files.readString(Path.of("pom.xml")));
        assertThat(included.find()).isTrue();
        var patterns =
                Stream.of(included.group(1).split(" "))
                        .map(each -> FileSystems.getDefault().getPathMatcher("glob:" + each))
                        .toList();
        var pages = new ArrayList<Path>();
        try (var docs = Files.walk(ROOT.resolve("docs"));
                var top = Files.list(ROOT)) {
            Stream.concat(docs, top)
                    .filter(file -> file.toString().endsWith(".md"))
                    .forEach(pages::add);
        }
        assertThat(pages).hasSizeGreaterThan(15);
        for (var page : pages) {
            var link = LINK.matcher(Files.readString(page));
            while (link.find()) {
                var target = page.resolveSibling(link.group(1)).normalize();
                assertThat(target).as("%s", page).exists();
                var inArchive = ROOT.relativize(target);
                assertThat(patterns)
                        .as("%s names %s, which the archive lacks", page, inArchive)
                        .anyMatch(each ->
                                each.matches(inArchive) || each.matches(inArchive.resolve("x")));
            }
        }
    }

    /// The key of the authority is kept elsewhere; a second authority would lock out the nodes.
    @Test
    void anAuthorityIsNotReplaced() throws Exception {
        Files.writeString(folder.resolve("ca.pem"), "an authority");
        var script = DEPLOY.resolve("bin").resolve("minidote-certificates").toString();
        var said = Child.of(script, folder.toString(), "localhost").expect(1);
        assertThat(said).contains("has an authority already");
        assertThat(folder.resolve("ca.pem")).hasContent("an authority");
    }

    /// The doors and the node may each take `shutdown.timeout`.
    @Test
    void supervisorsWaitForACleanStop() throws IOException {
        var longest = 2 * Setting.SHUTDOWN_TIMEOUT.byDefault().toSeconds();
        var option =
                Pattern.compile(
                        "(?:stop_grace_period: |GracePeriodSeconds: |TimeoutStopSec=|--stop-timeout )(\\d+)");
        for (var file :
                List.of(
                        "container/compose.yaml",
                        "kubernetes/minidote.yaml",
                        "systemd/minidote.service",
                        "../docs/installing.md")) {
            assertThat(option.matcher(read(file)).results())
                    .as(file)
                    .isNotEmpty()
                    .allMatch(seconds -> Long.parseLong(seconds.group(1)) > longest);
        }
    }

    @Test
    void systemdGivesUpOnlyWhereWaitingCannotHelp() throws IOException {
        assertThat(read("systemd/minidote.service").lines())
                .contains(
                        "Restart=on-failure",
                        "StartLimitIntervalSec=0",
                        "RestartPreventExitStatus=%d %d %d"
                                .formatted(
                                        ExitCode.USAGE.number(),
                                        ExitCode.DATA_REFUSED.number(),
                                        ExitCode.NOTHING_TO_RUN_ON.number()));
    }
}
