package io.minidote.cli;

import io.minidote.cli.server.Serve;
import io.minidote.client.ConfiguredNode;
import io.minidote.client.Environment;
import io.minidote.client.ExitCode;
import io.minidote.local.NodeProcess;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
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
            "  minidote serve --node-name a --nodes a@10.0.0.1:7800,b@10.0.0.2:7800 \\",
            "      --redis-password-file password",
            "  minidote serve --node-name c --peer-host 10.0.0.3 --join 10.0.0.1:7800 \\",
            "      --redis-password-file password",
            "  minidote serve --print-config"
        },
        modelTransformer = ServeCommand.Settings.class)
final class ServeCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;
    @ParentCommand private Environment environment;

    @Option(
            names = ConfiguredNode.OPTION,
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
        var serve = new Serve(Optional.ofNullable(file), flags(), stopWithParent);
        var out = spec.commandLine().getOut();
        if (print) {
            out.print(serve.configuration(Path.of(""), environment.settings()).print());
            out.flush();
        } else {
            serve.run(environment.settings(), out);
        }
        return ExitCode.OK.number();
    }

    private Map<String, String> flags() {
        var flags = new TreeMap<String, String>();
        for (var setting : Setting.ALL) {
            String given = spec.findOption(setting.flag()).getValue();
            if (given != null) {
                flags.put(setting.key(), given);
            }
        }
        return flags;
    }
}
