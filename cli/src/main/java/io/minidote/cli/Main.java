package io.minidote.cli;

import io.minidote.cli.server.Serve;
import io.minidote.client.CommandFailed;
import io.minidote.client.Environment;
import io.minidote.client.ExitCode;
import io.minidote.client.PluginCommand;
import io.minidote.migration.backup.BackupCommand;
import io.minidote.migration.backup.RestoreCommand;
import io.minidote.migration.exporting.ExportCommand;
import io.minidote.migration.importing.ImportCommand;
import io.minidote.node.PathText;
import io.minidote.node.report.Build;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/// The `minidote` command. A subcommand is a `Callable<Integer>` that returns the number of an
/// [ExitCode]. Its class is in [#COMMANDS], or is a [PluginCommand].
@Command(
        name = "minidote",
        description = "A causally consistent, active-active CRDT database.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        scope = ScopeType.INHERIT,
        synopsisSubcommandLabel = "COMMAND",
        commandListHeading = "%nCommands:%n",
        optionListHeading = "%nOptions:%n",
        usageHelpAutoWidth = true)
public final class Main implements Runnable, Environment {

    /// In the order of `--help`.
    private static final List<Class<?>> COMMANDS =
            List.of(
                    DemoCommand.class,
                    ClusterCommand.class,
                    InitCommand.class,
                    ServeCommand.class,
                    Reports.StatusCommand.class,
                    Reports.MembersCommand.class,
                    Reports.LostCommand.class,
                    VerifyCommand.class,
                    Departures.RebuildCommand.class,
                    Departures.LeaveCommand.class,
                    ForgetCommand.class,
                    StrongCommand.class,
                    GrantCommand.class,
                    ExpelCommand.class,
                    AdminCommand.class,
                    BackupCommand.class,
                    RestoreCommand.class,
                    ImportCommand.class,
                    ExportCommand.class,
                    InspectCommand.class,
                    RehearseCommand.class);

    /// The commands of the plug-in in `tools/`.
    private static final List<String> TOOLS = List.of("simulate", "check", "torture", "bench");

    private static final String DEBUG_VARIABLE = "MINIDOTE_DEBUG";

    @Spec private CommandSpec spec;

    @Option(
            names = "--debug",
            scope = ScopeType.INHERIT,
            description = "Show stack traces; so does " + DEBUG_VARIABLE + "=1 in the environment.")
    private boolean debug;

    private final Map<String, String> environment;
    private final Logins logins;

    private Main(Map<String, String> environment, Logins logins) {
        this.logins = logins;
        this.environment = environment;
    }

    public static void main(String[] args) {
        var out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        var err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        System.exit(run(System.getenv(), out, err, args));
    }

    /// Runs the command with `args`. Writes to `out` and `err`, and returns the exit code.
    public static int run(
            Map<String, String> environment, PrintWriter out, PrintWriter err, String... args) {
        var main = new Main(environment, Logins.in(args));
        try {
            var serve = Serve.parse(args);
            return serve.isPresent()
                    ? main.serve(serve.get(), out, err)
                    : main.execute(out, err, args);
        } catch (InvalidPathException wrong) {
            return main.failed(wrong, err);
        } catch (NoClassDefFoundError lacking) {
            return main.failed(lacksTool(args).orElseThrow(() -> lacking), err);
        }
    }

    private int serve(Serve serve, PrintWriter out, PrintWriter err) {
        try {
            serve.run(settings(), out);
            return ExitCode.OK.number();
        } catch (IOException | RuntimeException failure) {
            return failed(failure, err);
        }
    }

    private int execute(PrintWriter out, PrintWriter err, String... args) {
        var line = new CommandLine(this);
        addCommands(line, args);
        var lacking = lacksTool(args);
        if (lacking.isPresent() && !line.getSubcommands().keySet().containsAll(TOOLS)) {
            return failed(lacking.get(), err);
        }
        line.setOut(out)
                .setErr(err)
                .registerConverter(Path.class, Main::path)
                .setParameterExceptionHandler(this::misused)
                .setExecutionExceptionHandler((e, command, _) -> failed(e, command.getErr()));
        // Options such as --json and --timeout are passed on to the node.
        Optional.ofNullable(line.getSubcommands().get("admin"))
                .ifPresent(admin -> admin.setUnmatchedOptionsArePositionalParams(true));
        line.getCommandSpec()
                .usageMessage()
                .exitCodeListHeading("%nExit codes:%n")
                .exitCodeList(ExitCode.list());
        return line.execute(args);
    }

    private static Path path(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException wrong) {
            throw new TypeConversionException(noPath(wrong));
        }
    }

    private static String noPath(InvalidPathException wrong) {
        return "'%s' is no path: %s".formatted(wrong.getInput(), PathText.why(wrong));
    }

    /// Adds the command that is named first. All of them if there is none: reading their
    /// annotations takes a third of the time until a small command begins.
    private static void addCommands(CommandLine line, String... args) {
        var name = (args.length == 0 ? "" : args[0]) + "Command";
        var named =
                COMMANDS.stream()
                        .filter(each -> each.getSimpleName().equalsIgnoreCase(name))
                        .toList();
        (named.isEmpty() ? COMMANDS : named)
                .forEach(each -> line.addSubcommand(new CommandLine(each)));
        if (named.isEmpty()) {
            try {
                ServiceLoader.load(PluginCommand.class, Main.class.getClassLoader())
                        .forEach(line::addSubcommand);
            } catch (ServiceConfigurationError | NoClassDefFoundError _) {
                // The other commands work without the jars of a plug-in.
            }
            line.addSubcommand(new CommandLine(HelpCommand.class));
        }
    }

    /// The error for a command of the tools, if their jars are missing.
    private static Optional<CommandFailed> lacksTool(String... args) {
        return Stream.of(args)
                .dropWhile("help"::equals)
                .findFirst()
                .filter(TOOLS::contains)
                .map(name ->
                        new CommandFailed(
                                ExitCode.USAGE,
                                "'%s' needs the jars of the test tools, which this installation lacks; the released archive has them in lib/"
                                        .formatted(name)));
    }

    @Override
    public String build() {
        return Build.current().toString();
    }

    @Override
    public Map<String, String> settings() {
        var settings = new TreeMap<>(environment);
        settings.remove(DEBUG_VARIABLE);
        return settings;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing command: say what to do");
    }

    private int misused(ParameterException e, String[] args) {
        var line = e.getCommandLine();
        var err = line.getErr();
        err.println("minidote: " + withoutLogin(String.valueOf(e.getMessage())));
        UnmatchedArgumentException.printSuggestions(e, err);
        err.println("Try '" + line.getCommandSpec().qualifiedName() + " --help'.");
        trace(e, err);
        return ExitCode.USAGE.number();
    }

    /// A message may quote an address with a password.
    private String withoutLogin(String message) {
        return logins.removeFrom(message).replaceAll("://.*@", "://");
    }

    private int failed(Exception e, PrintWriter err) {
        var exitCode = ExitCode.FAILED;
        if (e instanceof CommandFailed failure) {
            err.println("minidote: " + logins.removeFrom(String.valueOf(failure.getMessage())));
            exitCode = failure.exitCode();
        } else if (e instanceof InvalidPathException wrong) {
            err.println("minidote: " + withoutLogin(noPath(wrong)));
            exitCode = ExitCode.USAGE;
        } else if (e instanceof FileSystemException file) {
            err.println("minidote: " + logins.removeFrom(why(file)));
        } else {
            err.println(
                    "minidote: unexpected: "
                            + logins.removeFrom(e.toString())
                            + "; --debug shows where");
        }
        trace(e, err);
        return exitCode.number();
    }

    /// The message of a file system exception is often only a path.
    private static String why(FileSystemException failed) {
        return failed.getFile()
                + switch (failed) {
                    case NoSuchFileException _ -> " is not there";
                    case AccessDeniedException _ ->
                            " is not open to user " + System.getProperty("user.name");
                    case FileAlreadyExistsException _ -> " is there already";
                    default -> ": " + failed.getReason();
                };
    }

    private void trace(Exception e, PrintWriter err) {
        if (debug || !environment.getOrDefault(DEBUG_VARIABLE, "").isEmpty()) {
            var trace = new StringWriter();
            e.printStackTrace(new PrintWriter(trace));
            err.println(withoutLogin(trace.toString().stripTrailing()));
        }
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {
                "minidote " + Build.current(),
                "Java %s (%s), %s %s"
                        .formatted(
                                Runtime.version(),
                                System.getProperty("java.vendor"),
                                System.getProperty("os.name"),
                                System.getProperty("os.arch"))
            };
        }
    }
}
