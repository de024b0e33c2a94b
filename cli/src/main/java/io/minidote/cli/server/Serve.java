package io.minidote.cli.server;

import io.minidote.cli.warmup.WarmUp;
import io.minidote.client.CommandFailed;
import io.minidote.client.ConfiguredNode;
import io.minidote.client.ExitCode;
import io.minidote.clock.ReplicaId;
import io.minidote.local.NodeProcess;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.node.WrongConfiguration;
import io.minidote.node.report.Build;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// One run of a node in this process, as `minidote serve --help` describes it.
///
/// @param file the configuration file, if it is not the usual one
/// @param flags the settings on the command line, by their keys
/// @param stopWithParent whether the node stops when standard input ends
public record Serve(Optional<Path> file, Map<String, String> flags, boolean stopWithParent) {

    public Serve {
        flags = Map.copyOf(flags);
    }

    /// Reads an ordinary command line without picocli, whose classes are not in the JVM's cache.
    /// That saves a tenth of the start of an empty node.
    ///
    /// @return empty for other commands, help, other spellings and all errors
    public static Optional<Serve> parse(String... args) {
        var rest = new ArrayDeque<>(List.of(args));
        if (!"serve".equals(rest.poll())) {
            return Optional.empty();
        }
        var given = new HashMap<String, String>(); // never iterated
        while (!rest.isEmpty()) {
            var option = rest.remove();
            var hasValue = !rest.isEmpty() && !rest.element().startsWith("--");
            var value = hasValue ? rest.remove() : "";
            if (hasValue && !isOrdinary(value) || given.put(option, value) != null) {
                return Optional.empty();
            }
        }
        return of(given);
    }

    /// Picocli gives the other values a meaning of their own.
    private static boolean isOrdinary(String value) {
        return !value.isEmpty() && !value.startsWith("-") && !value.startsWith("@");
    }

    /// @param given options with their values, or with the empty text; known ones are removed
    private static Optional<Serve> of(Map<String, String> given) {
        var flags = new TreeMap<String, String>();
        for (var setting : Setting.ALL) {
            var value = given.get(setting.flag());
            if (value != null && (setting.isSwitch() || !value.isEmpty())) {
                flags.put(setting.key(), value.isEmpty() ? "true" : value);
                given.remove(setting.flag());
            }
        }
        var stopWithParent = given.remove(NodeProcess.STOP_WITH_PARENT, "");
        var file = Optional.ofNullable(given.remove(ConfiguredNode.OPTION));
        return given.isEmpty() && !file.equals(Optional.of(""))
                ? Optional.of(new Serve(file.map(Path::of), flags, stopWithParent))
                : Optional.empty();
    }

    /// @param folder has the usual configuration file
    public Configuration configuration(Path folder, Map<String, String> environment)
            throws IOException {
        try {
            return Configuration.load(folder, file, environment, new TreeMap<>(flags));
        } catch (WrongConfiguration wrong) {
            throw CommandFailed.usage(wrong);
        }
    }

    /// Returns when the node has ended.
    public void run(Map<String, String> environment, PrintWriter out) throws IOException {
        var configuration = configuration(Path.of(""), environment);
        if (file.filter(path -> !Files.isRegularFile(path)).isEmpty()) { // a pipe is read only once
            VectorInstructions.enableFor(configuration.get(Setting.DATA_DIR));
        }
        // The logging reads these properties when the first logger is created.
        System.setProperty("log.level", configuration.text(Setting.LOG_LEVEL));
        System.setProperty("log.format", configuration.text(Setting.LOG_FORMAT));
        if (stopWithParent) {
            Thread.ofPlatform().daemon().name("watch-parent").start(() -> awaitEnd(System.in));
        }
        var memory = MemoryWatch.start(configuration.memoryPlan());
        try (var server = Server.open(configuration)) {
            var stop = new Thread(() -> stop(server), "stop");
            Runtime.getRuntime().addShutdownHook(stop);
            try {
                server.replica()
                        .ifPresent(replica -> out.println(ready(configuration, server, replica)));
                out.flush();
                memory.guard(server);
                ServiceManager.reportStart(environment, server.node());
                server.replica().ifPresent(replica -> WarmUp.watch(server.node(), replica));
                server.awaitEnd();
            } finally {
                remove(stop);
            }
        }
    }

    /// Removes the shutdown hook after the node has ended by itself, so that its own exit code
    /// remains.
    private static void remove(Thread stop) {
        try {
            Runtime.getRuntime().removeShutdownHook(stop);
        } catch (IllegalStateException _) {
            // The process is already stopping.
        }
    }

    private static String ready(Configuration configuration, Server server, ReplicaId replica) {
        var peers =
                server.unjoinable()
                        .map("no peers (%s)"::formatted)
                        .or(() ->
                                Optional.of("no port for peers")
                                        .filter(_ -> configuration.onlyDialsOut()))
                        .orElseGet(() ->
                                "peers at %s:%s"
                                        .formatted(
                                                configuration.text(Setting.PEER_HOST),
                                                configuration.text(Setting.PEER_PORT)));
        return "minidote %s: Redis at %s, %s, %s, replica %s, data in %s"
                .formatted(
                        Build.current().version(),
                        Server.text(server.redis()),
                        server.http(),
                        peers,
                        replica,
                        configuration.get(Setting.DATA_DIR).toAbsolutePath().normalize());
    }

    /// An ordered stop succeeds, while the JVM would return 130 or 143 after a signal.
    private static void stop(Server server) {
        server.close();
        Runtime.getRuntime().halt(ExitCode.OK.number());
    }

    /// The parent process holds the other end of this pipe. The system closes it however the parent
    /// ends.
    private static void awaitEnd(InputStream in) {
        try {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // The pipe is broken because the parent has ended.
        }
        Runtime.getRuntime().exit(ExitCode.OK.number());
    }
}
