package io.minidote.migration.importing;

import io.minidote.budget.HeapFull;
import io.minidote.client.CommandFailed;
import io.minidote.client.DurationConverter;
import io.minidote.client.ExitCode;
import io.minidote.client.RespConnection;
import io.minidote.client.Shards;
import io.minidote.client.Target;
import io.minidote.doors.redis.ingest.JsonDialect;
import io.minidote.migration.load.Progress;
import io.minidote.migration.load.Protection;
import io.minidote.migration.load.ServerClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `minidote import`: copies the data of Redis or Valkey into a cluster.
@Command(
        name = "import",
        description = {
            "Copies the data of Redis or Valkey into the cluster of a running node, or into all its shards.",
            "",
            "With --follow and --switch the source may be a Minidote database, to change the number of shards.",
            "",
            "The same command resumes an interrupted import. Skipped keys are listed, and make the exit code 1.",
            "",
            "Examples:",
            "  minidote import --dry-run dump.rdb         needs no node",
            "  minidote import appendonlydir",
            "  minidote import --follow redis://old:6379  runs until the switch",
            "  minidote import --switch redis://old:6379"
        })
public final class ImportCommand implements Callable<Integer> {

    /// Options of which at most one may be given.
    private static final List<List<String>> EXCLUSIVE =
            List.of(
                    List.of("--dry-run", "--follow", "--switch", "--abandon"),
                    List.of("--flush", "--replace", "--switch", "--abandon"),
                    List.of("--follow", "--replace"),
                    List.of("--follow", "--scan", "--switch"));

    @Spec private CommandSpec spec;
    @Mixin private Target target = new Target();

    @ArgGroup(exclusive = false, heading = "%nTo log in to the source:%n")
    private SourceAccess access = new SourceAccess();

    @Parameters(
            paramLabel = "SOURCE",
            arity = "0..1",
            description =
                    "An RDB file or an append-only file, also in gzip or as - for standard input; a folder of them; or redis[s]://HOST[:PORT]. One node of a Redis Cluster stands for all.")
    private String source = "";

    @Option(
            names = "--dry-run",
            description =
                    "Change nothing: report the memory needed and the keys that would be skipped. With --at, by the limits of that node.")
    private boolean dryRun;

    @Option(
            names = "--flush",
            description = "Delete all keys and functions first, and never resume.")
    private boolean flush;

    @Option(
            names = "--replace",
            description =
                    "Import into a cluster that has data, and overwrite keys of the same name.")
    private boolean replace;

    @Option(
            names = "--scan",
            description = "Copy by SCAN and DUMP, also if the source allows PSYNC.")
    private boolean scan;

    @Option(
            names = "--json-dialect",
            paramLabel = "redis|valkey",
            description =
                    "For an append-only file: the JSON module that ran its commands (default: that of the server in its RDB preamble).")
    private String jsonDialect = "";

    @Option(
            names = "--follow",
            description = "After the copy, apply the writes of the source until the switch.")
    private boolean follow;

    @Option(
            names = "--mirror",
            description =
                    "With --follow: if the source is flushed or can't continue, delete the keys here too instead of stopping.")
    private boolean mirror;

    @Option(
            names = "--spool",
            paramLabel = "FOLDER",
            description =
                    "The place for data that is received and not yet applied (default: the temporary folder).")
    private Path spool = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--switch",
            description =
                    "End the import that follows this source: wait for its last writes, and make it read-only.")
    private boolean switches;

    @Option(
            names = "--publish",
            paramLabel = "COMMAND",
            description =
                    "With --switch: a shell command that directs clients to the cluster. It runs while writes are held.")
    private String publish = "";

    @Option(
            names = "--max-pause",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "With --switch: give up when writes were held this long (default: 1s).")
    private Duration pause = Duration.ofSeconds(1);

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description =
                    "With --switch: the wait for a small lag, before writes are held (default: 30s).")
    private Duration timeout = Duration.ofSeconds(30);

    @Option(
            names = "--allow-skipped",
            description = "With --switch: accept that keys or commands were skipped.")
    private boolean allowSkipped;

    @Option(
            names = Protection.ALLOW_OPEN,
            description = "Accept that the source needs a login, and the cluster needs none.")
    private boolean allowsOpen;

    @Option(
            names = "--sample",
            paramLabel = "KEYS",
            description =
                    "With --switch: first compare this many random keys with the source, or none with 0 (default: all).")
    private long sample = Long.MAX_VALUE;

    @Option(
            names = "--abandon",
            description =
                    "End an unfinished import, and keep its data. Takes a source only if that is a Minidote database.")
    private boolean abandon;

    @Option(
            names = "--force",
            description =
                    "For a Minidote source. With --switch: accept that the new database has another login, or that the users of the old shards differ. With --abandon: let it take writes, even if the new database may serve.")
    private boolean force;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var server = source.matches("(?s)[\\w+.-]+:/.*") ? access.server(source) : null;
        checkOptions(server != null);
        var progress = new Progress(spec.commandLine().getOut(), spec.commandLine().getErr());
        try {
            if (server != null && (follow || switches || abandon) && MinidoteSource.isAt(server)) {
                move(
                        new MinidoteSource(
                                server, target, spec.commandLine().getParseResult(), progress));
                return ExitCode.OK.number();
            }
            require(
                    source.isEmpty() || !abandon,
                    "--abandon takes a SOURCE only if that is a Minidote node");
            var sources = server == null ? Sources.NONE : Sources.of(server);
            var isComplete =
                    dryRun && !has("--at")
                            ? copy(sources, new DryRun(Router.USUAL, sources, progress))
                            : runAtNodes(sources, progress);
            return (isComplete ? ExitCode.OK : ExitCode.FAILED).number();
        } catch (ImportFailed failed) {
            var exitCode =
                    switch (failed.reason()) {
                        case BAD_DATA -> ExitCode.DATA_REFUSED;
                        case UNREACHABLE, TARGET_LOST -> ExitCode.UNREACHABLE;
                        case REFUSED, ENDED -> ExitCode.FAILED;
                    };
            throw new CommandFailed(exitCode, String.valueOf(failed.getMessage()), failed);
        } catch (HeapFull full) {
            throw new CommandFailed(
                    ExitCode.FAILED,
                    "a value is too large for the importer's heap: raise -Xmx in MINIDOTE_JAVA_OPTS",
                    full);
        }
    }

    private void move(MinidoteSource from) throws InterruptedException {
        if (follow) {
            from.follow(flush);
        } else if (switches) {
            from.switchOver(timeout, pause, publish, force);
        } else {
            from.abandon(force);
        }
    }

    private boolean has(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    private void checkOptions(boolean isServer) {
        require(
                source.isEmpty() ? abandon : isServer || !abandon,
                "Expected either SOURCE or --abandon");
        for (var options : EXCLUSIVE) {
            var given = options.stream().filter(this::has).toList();
            require(given.size() < 2, String.join(" and ", given) + " exclude each other");
        }
        require(
                isServer || !(follow || switches || scan),
                "--follow, --switch and --scan need the address of a server");
        require(
                jsonDialect.matches("(?i)|redis|valkey"),
                "--json-dialect takes redis or valkey, not " + jsonDialect);
        require(jsonDialect.isEmpty() || !isServer && !abandon, "--json-dialect needs a file");
        require(sample >= 0, "--sample takes a number of keys, not " + sample);
        require(switches || abandon || !force, "--force needs --switch or --abandon");
        require(follow || !mirror, "--mirror needs --follow");
        for (var option :
                List.of("--publish", "--max-pause", "--timeout", "--allow-skipped", "--sample")) {
            require(switches || !has(option), option + " needs --switch");
        }
        require(
                pause.toDays() < 1 && timeout.toDays() < 1,
                "--max-pause and --timeout must be shorter than a day");
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }

    private boolean runAtNodes(Sources sources, Progress progress)
            throws IOException, InterruptedException {
        var patience = switches ? timeout.plus(pause).plusSeconds(1) : RespConnection.FOR_EVER;
        if (abandon) {
            MinidoteSource.abandonAt(target, force, progress);
        }
        var begins = !switches && !abandon;
        if (begins) {
            // A new shard serves once it reaches the others, so they can be asked after that.
            try (var connection = target.connect()) {
                TargetNode.awaitServing(connection, progress);
            }
        }
        try (var shards = Shards.reach(target, false, patience)) {
            if (begins) {
                for (var shard : shards.all()) {
                    TargetNode.awaitServing(shard.connection(), progress);
                }
            }
            if (!abandon && !dryRun) {
                requireSafe(sources, shards);
            }
            var nodes = TargetNode.of(shards);
            var existing =
                    flush
                            ? Load.Existing.FLUSH
                            : replace ? Load.Existing.REPLACE : Load.Existing.REFUSE;
            if (abandon) {

                nodes.forEach(TargetNode::endImport);
                spec.commandLine().getOut().println("the cluster has no unfinished import now");
            } else if (switches) {
                Switchover.run(
                        sources,
                        nodes,
                        new Switchover.Options(timeout, pause, allowSkipped, sample, publish),
                        progress);
            } else if (follow) {
                new Reconnection(target, spool, mirror, progress)
                        .follow(new Load(nodes, sources, existing, progress));
            } else {
                return copy(
                        sources,
                        dryRun
                                ? new DryRun(Router.of(nodes), sources, progress)
                                : new Load(nodes, sources, existing, progress));
            }
            return true;
        }
    }

    /// Refuses a database that would drop living keys, or show them to clients without a login.
    private void requireSafe(Sources sources, Shards shards) {
        var needed =
                allowsOpen
                        ? Protection.NONE
                        : sources.servers().stream()
                                .map(SourceServer::protection)
                                .reduce(Protection.NONE, Protection::and);
        for (var shard : shards.all()) {
            var name = "the node" + shard.owner().place();
            ServerClock.requireNotAhead(shard.connection(), name);
            if (!needed.equals(Protection.NONE)) {
                Protection.of(shard.target())
                        .require(needed, name, "Give the nodes a redis.password or users first");
            }
        }
    }

    private boolean copy(Sources sources, Import work) throws IOException {
        var servers = sources.servers();
        if (servers.isEmpty()) {
            var dialect =
                    jsonDialect.isEmpty()
                            ? JsonDialect.UNKNOWN
                            : JsonDialect.valueOf(jsonDialect.toUpperCase(Locale.ROOT));
            FileImport.run(Path.of(source), work.destination(0), spool, dialect);
        }
        for (var i = 0; i < servers.size(); i++) {
            if (scan) {
                ScanImport.run(servers.get(i), work.destination(i));
            } else {
                new PsyncImport(servers.get(i), work.destination(i), spool).copy();
            }
        }
        sources.requireSameSlots();
        return work.finish();
    }
}
