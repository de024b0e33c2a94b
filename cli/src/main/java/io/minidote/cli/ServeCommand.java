package io.minidote.cli;

import io.minidote.clock.ReplicaId;
import io.minidote.local.NodeProcess;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.node.WrongConfiguration;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/// `minidote serve`: runs one replica until it is told to stop.
///
/// Every [Setting] is an option. This class names only the settings that it uses itself.
@Command(
        name = "serve",
        abbreviateSynopsis = true,
        sortOptions = false,
        description = {
            "Runs one node until SIGTERM or Ctrl-C. Then it answers the requests in progress and exits"
                    + " with 0.",
            "",
            "Each option that has a default here is also a key of minidote.toml in the current folder"
                    + " (--data-dir is data.dir) and an environment variable (MINIDOTE_DATA_DIR)."
                    + " Options override the environment, which overrides the file.",
            "",
            "Examples:",
            "  minidote serve",
            "  minidote serve --redis-port 7000 --data-dir /var/lib/minidote",
            "  minidote serve --node-name a --nodes a@10.0.0.1:7800,b@10.0.0.2:7800",
            "  minidote serve --node-name c --peer-host 10.0.0.3 --join 10.0.0.1:7800",
            "  minidote serve --print-config"
        },
        modelTransformer = ServeCommand.Settings.class)
final class ServeCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;
    @ParentCommand private Main main;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The file to read instead of ./" + Configuration.FILE + ".")
    private @Nullable Path file;

    @Option(
            names = "--print-config",
            description = "Print all settings in force with their sources, and exit.")
    private boolean print;

    @Option(
            names = NodeProcess.STOP_WITH_PARENT,
            hidden = true,
            description = "Stop when standard input ends.")
    private boolean stopWithParent;

    /// Adds an option for each setting.
    static final class Settings implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec spec) {
            Setting.ALL.forEach(setting -> spec.addOption(option(setting)));
            return spec;
        }

        private static <T> OptionSpec option(Setting<T> setting) {
            var option =
                    OptionSpec.builder(setting.flag())
                            .type(String.class)
                            .order(1) // after the options of all commands
                            .description(
                                    "%s (default: %s)"
                                            .formatted(setting.meaning(), byDefault(setting))
                                            // Escaped, because picocli treats the text as a format.
                                            .replace("%", "%%"));
            return setting.isSwitch()
                    ? option.arity("0..1").fallbackValue("true").paramLabel("true|false").build()
                    : option.arity("1").paramLabel("VALUE").build();
        }

        private static <T> String byDefault(Setting<T> setting) {
            var text = setting.print(setting.byDefault());
            return text.isEmpty() ? "none" : text;
        }
    }

    @Override
    public Integer call() throws IOException {
        var configuration = configuration();
        var out = spec.commandLine().getOut();
        if (print) {
            out.print(configuration.print());
            out.flush();
            return ExitCode.OK.number();
        }
        // The logging reads these properties when the first logger is created.
        System.setProperty("log.level", configuration.text(Setting.LOG_LEVEL));
        System.setProperty("log.format", configuration.text(Setting.LOG_FORMAT));
        if (stopWithParent) {
            Thread.ofPlatform().daemon().name("watch-parent").start(() -> awaitEnd(System.in));
        }
        try (var server = Server.open(configuration)) {
            var stop = new Thread(() -> stop(server), "stop");
            Runtime.getRuntime().addShutdownHook(stop);
            try {
                server.replica()
                        .ifPresent(replica -> out.println(ready(configuration, server, replica)));
                out.flush();
                IdleHeap.start();
                server.awaitEnd();
            } finally {
                remove(stop);
            }
        }
        return ExitCode.OK.number();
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

    private Configuration configuration() throws IOException {
        var flags = new TreeMap<String, String>();
        for (var setting : Setting.ALL) {
            String given = spec.findOption(setting.flag()).getValue();
            if (given != null) {
                flags.put(setting.key(), given);
            }
        }
        try {
            return Configuration.load(
                    Path.of(""), Optional.ofNullable(file), main.settings(), flags);
        } catch (WrongConfiguration wrong) {
            throw new CommandFailed(ExitCode.USAGE, String.valueOf(wrong.getMessage()), wrong);
        }
    }

    private static String ready(Configuration configuration, Server server, ReplicaId replica) {
        var peers =
                server.unjoinable()
                        .map("no peers (%s)"::formatted)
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
