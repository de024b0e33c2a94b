package io.minidote.migration.exporting;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.Shards;
import io.minidote.client.Target;
import io.minidote.migration.load.OutputFile;
import io.minidote.migration.load.Progress;
import io.minidote.migration.load.Protection;
import io.minidote.migration.load.ServerClock;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `minidote export`: moves the data to Redis or Valkey.
@Command(
        name = "export",
        description = {
            "Writes the data that a node has at one moment as an RDB file, which Redis 7.0 or later and"
                    + " Valkey load. If they can't hold some data, it lists that, and needs --allow-skipped. The file has all shards, each read"
                    + " at a slightly different moment.",
            "",
            "To move without stopping, let Redis follow a node by REPLICAOF, and then use --switch.",
            "",
            "Examples:",
            "  minidote export dump.rdb",
            "  minidote export --for valkey --at db1.example.org:6379 dump.rdb",
            "  minidote export --switch redis://cache:6379 --at db1:6379 --also db2:6379"
        })
public final class ExportCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;

    @Mixin private Target target = new Target();

    @Option(
            names = "--for",
            paramLabel = "SERVER",
            description =
                    "redis (7.4 or later) or valkey (9 or later): keep the expiries of hash fields, in"
                            + " a file that only this server loads (default: any).")
    private String server = "any";

    @Option(
            names = "--switch",
            paramLabel = "ADDRESS",
            description =
                    "In place of FILE: end the writes at all nodes, and make this"
                            + " follower of the node a primary.")
    private @Nullable String follower;

    @Option(
            names = "--switch-password-file",
            paramLabel = "FILE",
            description = "The password of that follower (default: the login of the nodes).")
    private @Nullable Path password;

    @Option(
            names = "--also",
            paramLabel = "[HOST:]PORT",
            split = ",",
            description =
                    "With --switch: the Redis ports of all other members. They get the login of the node.")
    private List<String> others = new ArrayList<>();

    @Option(
            names = "--allow-skipped",
            description = "Accept that the file or the follower lacks data that it can't hold.")
    private boolean allowsSkipped;

    @Option(
            names = Protection.ALLOW_OPEN,
            description =
                    "With --switch: accept that the nodes need a login, and the follower needs none.")
    private boolean allowsOpen;

    @Option(names = Shards.ONE_SHARD, description = "Export or switch only the shard of the node.")
    private boolean oneShard;

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description =
                    "The file or pipe to write, or - for standard output. An existing file is replaced.")
    private @Nullable Path file;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var out = spec.commandLine().getOut();
        if (!List.of("any", "redis", "valkey").contains(server)) {
            throw new CommandFailed(
                    ExitCode.USAGE, "--for takes any, redis or valkey, not '%s'".formatted(server));
        }
        if (file != null && follower == null && others.isEmpty()) {
            write(file, OutputFile.isStandard(file) ? spec.commandLine().getErr() : out);
        } else if (file == null && follower != null) {
            try (var node = target.connect()) {
                ServerClock.requireNotAhead(node, "the node");
                if (!oneShard && Shards.isShard(node)) {
                    throw new CommandFailed(
                            ExitCode.FAILED,
                            "the node is a shard, so its follower has only a part of the keys; --one-shard switches that part");
                }
            }
            var redis =
                    password == null ? target.atFollower(follower) : target.at(follower, password);
            if (!allowsOpen) {
                Protection.of(redis)
                        .require(
                                Protection.of(target),
                                follower,
                                "Give it a password or users first");
            }
            try (var back = new SwitchBack(allowsSkipped, spec.commandLine().getErr())) {
                var held = back.run(target, others, redis);
                out.println(
                        "%s is the primary now, after %d ms without writes; the nodes answer writes with READONLY"
                                .formatted(follower, held.toMillis()));
            }
        } else {
            throw new CommandFailed(
                    ExitCode.USAGE, "give either FILE, or --switch and perhaps --also");
        }
        return ExitCode.OK.number();
    }

    private void write(Path file, PrintWriter report) throws IOException {
        try (var output = new OutputFile(file);
                var shards = Shards.reach(target, oneShard, Duration.ofMinutes(1))) {
            var progress = new Progress(report, spec.commandLine().getErr());
            var joined = new JoinedRdb(output, server, report, progress);
            for (var shard : shards.all()) {
                ServerClock.requireNotAhead(shard.connection(), "the node" + shard.owner().place());
                joined.append(shard.connection());
            }
            if (joined.omitted > 0 && !allowsSkipped) {
                // A pipe has got a file without an end, which no server loads.
                throw new CommandFailed(
                        ExitCode.FAILED,
                        "no file was written, because it can't hold the %d listed items; --allow-skipped writes it without them"
                                .formatted(joined.omitted));
            }
            joined.end();
            output.complete();
            progress.say(
                    "exported %,d keys to %s (%,d bytes); left out: %,d",
                    joined.keys, file, output.size(), joined.omitted);
        } finally {
            report.flush();
        }
    }
}
