package io.minidote.local;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A child process that runs `minidote serve`, on the Java and from the class path of this one.
public final class NodeProcess {

    /// The option that has a child stop when its parent is gone. It is for us, not for people.
    public static final String STOP_WITH_PARENT = "--stop-with-parent";

    /// The option with which a node runs the commands of its own clients, as at a distant site. By
    /// default the nodes of one machine are near, and act as one Redis.
    public static final String NOT_NEAR = "--peer-near=off";

    /// What [#probe] gives for a node that does not answer at all.
    public static final String NOBODY_LISTENS = "nobody listens";

    private static final String MAIN = "io.minidote.cli.Main";

    /// The property that names an installation. Where it is set, nodes start by its launcher, as
    /// users start them, and not from the classes of this process: acceptance tests set it, and
    /// need half the processor time for each start.
    private static final String INSTALLATION = "minidote.installation";

    /// The property with more options for the JVM of nodes that an installation starts.
    private static final String OPTIONS = "minidote.installation.options";

    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(10);
    private static final int LAST_LINES = 12;

    /// How options of this Java begin that a node is started with as well: those of the launcher,
    /// but for the share of the memory.
    private static final List<String> HANDED_ON =
            List.of(
                    "-XX:+",
                    "-XX:-",
                    "-XX:AOTCache=",
                    "-XX:MaxGCPauseMillis=",
                    "-XX:CICompilerCount=",
                    "-XX:Tier0",
                    "-XX:Tier2",
                    "-XX:Tier3",
                    "-XX:Tier4",
                    "-XX:Loop",
                    "-XX:NmethodSweepActivity=",
                    "-XX:G1",
                    "-XX:NewSize=",
                    "-XX:MaxNewSize=",
                    "-XX:GCTimeRatio=",
                    "-XX:SurvivorRatio=",
                    "-XX:TargetSurvivorRatio=",
                    "-XX:MaxTenuringThreshold=",
                    "-XX:InitialHeapSize=",
                    "-XX:InitiatingHeapOccupancyPercent=",
                    "-XX:MinHeapFreeRatio=",
                    "-XX:MaxHeapFreeRatio=",
                    "-XX:TrimNativeHeapInterval=",
                    "-XX:MaxInlineLevel=",
                    "-XX:InlineSmallCode=",
                    "-XX:FreqInlineSize=",
                    "-Dminidote.memory=",
                    "--add-modules=jdk.incubator.",
                    "-Djava.io.tmpdir=",
                    "-Dio.netty.",
                    "-Xlog:",
                    "--enable-native-access");

    private final NodePlace place;
    private final Process process;

    /// How long the log file was when the process began: what came before is not its own.
    private final long logBefore;

    private NodeProcess(NodePlace place, Process process, long logBefore) {
        this.place = place;
        this.process = process;
        this.logBefore = logBefore;
    }

    /// Starts a node; it may not serve yet.
    ///
    /// @param nodes how many nodes share this machine's memory
    /// @param settings more arguments of `serve`
    public static NodeProcess start(
            NodePlace place, Surroundings surroundings, int nodes, List<String> settings)
            throws IOException {
        var command = new ArrayList<>(surroundings.prefix());
        var installation = installation(surroundings);
        var share = "-XX:MaxRAMPercentage=" + Math.max(1, 60 / nodes);
        if (installation.isPresent()) {
            command.add(installation.get().resolve("bin").resolve("minidote").toString());
        } else {
            command.addAll(java(surroundings, share));
        }
        command.addAll(
                List.of(
                        "serve",
                        STOP_WITH_PARENT,
                        "--node-name",
                        place.name(),
                        "--peer-host",
                        place.host(),
                        "--peer-port",
                        Integer.toString(place.peerPort()),
                        "--redis-host",
                        place.host(),
                        "--redis-port",
                        Integer.toString(place.redisPort()),
                        "--data-dir",
                        place.data().toString()));
        if (surroundings.classPath().isEmpty()) {
            // Another build may know nothing of HTTP.
            command.add("--http-port");
            command.add(place.httpPort().map(port -> Integer.toString(port)).orElse("off"));
        }
        if (!place.host().startsWith("127.") && !settings.contains("--unprotected-ports")) {
            // The address is in a network of namespaces that the caller has made.
            command.addAll(List.of("--unprotected-ports", "allow"));
        }
        command.addAll(settings);
        var builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(Redirect.appendTo(place.log().toFile()));
        // What this process was configured with in its environment is not meant for each child.
        builder.environment().keySet().removeIf(NodeProcess::configures);
        if (installation.isPresent()) {
            builder.environment().put("MINIDOTE_JAVA_HOME", System.getProperty("java.home"));
            builder.environment()
                    .put("MINIDOTE_JAVA_OPTS", share + " " + System.getProperty(OPTIONS, ""));
        }
        var logBefore = Files.exists(place.log()) ? Files.size(place.log()) : 0;
        return new NodeProcess(place, builder.start(), logBefore);
    }

    /// The words that run `minidote` from the classes of this process, with the default heap.
    public static List<String> program() {
        return java(Surroundings.USUAL, "-XX:MaxRAMPercentage=25");
    }

    /// Every variable of ours but the ones about logs and debugging is a setting of one node.
    private static boolean configures(String variable) {
        return variable.startsWith("MINIDOTE_")
                && !variable.startsWith("MINIDOTE_LOG_")
                && !variable.equals("MINIDOTE_DEBUG");
    }

    private static Optional<Path> installation(Surroundings surroundings) {
        return surroundings.classPath().isPresent()
                ? Optional.empty()
                : Optional.ofNullable(System.getProperty(INSTALLATION)).map(Path::of);
    }

    /// The Java of this process and its options, with a share of the memory.
    private static List<String> java(Surroundings surroundings, String share) {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (var option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (isHandedOn(option)) {
                command.add(option);
            }
        }
        command.add(share);
        command.add("-Dstdout.encoding=UTF-8");
        command.add("-Dstderr.encoding=UTF-8");
        command.add("-cp");
        command.add(
                surroundings.classPath().orElseGet(() -> System.getProperty("java.class.path")));
        command.add(MAIN);
        return command;
    }

    /// A node uses the profiles of the start cache, although this process does not.
    static boolean isHandedOn(String option) {
        return HANDED_ON.stream().anyMatch(option::startsWith)
                && !option.equals("-XX:-AOTReplayTraining");
    }

    public NodePlace place() {
        return place;
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /// Completed when the process has ended, with the number it ended with.
    public CompletableFuture<Integer> ended() {
        return process.onExit().thenApply(Process::exitValue);
    }

    /// A new connection to the node's Redis door.
    public RespConnection connect() throws IOException {
        return connect(PATIENCE);
    }

    /// @param patience how long connecting, and then any single reply, may take
    public RespConnection connect(Duration patience) throws IOException {
        return RespConnection.open(place.host(), place.redisPort(), patience);
    }

    /// Waits until the node serves clients.
    ///
    /// @throws NodeFailed if it ends instead, or takes longer than `patience`
    public void awaitServing(Duration patience) throws InterruptedException {
        var until = Instant.now().plus(patience);
        var last = NOBODY_LISTENS;
        while (true) {
            if (!process.isAlive()) {
                throw new NodeFailed(
                        "%s ended with exit status %d before it served; its last lines:%n%s"
                                .formatted(place.name(), process.exitValue(), lastLines()),
                        process.exitValue());
            }
            // Only a node that serves says what it has seen.
            var reply = probe("MINIDOTE.CLOCK");
            if (reply instanceof Reply.Text) {
                return;
            }
            if (reply instanceof Reply.Failure(var error)) {
                last = error;
            }
            if (Instant.now().isAfter(until)) {
                throw new NodeFailed(
                        "%s does not serve after %d s: %s; its last lines:%n%s"
                                .formatted(place.name(), patience.toSeconds(), last, lastLines()),
                        0);
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }

    /// What the node answers now; [#NOBODY_LISTENS] if it cannot be asked yet.
    public Reply probe(String... words) {
        try (var connection = connect()) {
            return connection.call(words);
        } catch (IOException _) {
            return new Reply.Failure(NOBODY_LISTENS);
        }
    }

    /// Asks the process to end and waits for it; ends it if it takes longer than `patience`.
    public void stop(Duration patience) throws InterruptedException {
        process.destroy();
        if (!process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS)) {
            kill();
        }
    }

    /// `SIGKILL`: the process has no say in it.
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        process.waitFor();
    }

    /// Asks the process to end, and does not wait.
    void ask() {
        process.destroy();
    }

    private String lastLines() {
        try (var log = Files.newInputStream(place.log())) {
            log.skipNBytes(logBefore);
            var lines = new String(log.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
            return String.join(
                    System.lineSeparator(),
                    lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
        } catch (IOException unreadable) {
            return "(" + place.log() + " cannot be read: " + unreadable.getMessage() + ")";
        }
    }

    /// Whether the JVM has failed before it ran any code of the node. It does so if a `SIGTERM`
    /// arrives while it sets up its modules.
    public boolean failedBeforeMain() {
        return lastLines().contains("Error occurred during initialization of VM");
    }

    /// A node did not become or stay what it was to be.
    public static final class NodeFailed extends RuntimeException {
        private final int exitStatus;

        NodeFailed(String message, int exitStatus) {
            super(message);
            this.exitStatus = exitStatus;
        }

        /// What it ended with; 0 where it did not end.
        public int exitStatus() {
            return exitStatus;
        }
    }
}
