package io.minidote.cli;

import io.minidote.client.CommandFailed;
import io.minidote.client.DurationConverter;
import io.minidote.client.ExitCode;
import io.minidote.client.RespConnection;
import io.minidote.client.Shards;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/// `minidote strong`: chooses the strong keys, and restarts their group.
@Command(
        name = "strong",
        description = {
            "Chooses the keys whose writes a majority of the nodes puts in one order, such as locks"
                    + " and job queues.",
            "",
            "  add PATTERN      makes keys strong, and waits until that is in force",
            "  remove PATTERN   makes them ordinary again; needs a quorum",
            "  list             the patterns, the leader and the voters",
            "  restart          continues with the reachable nodes after the loss of",
            "                   the majority; see docs/strong.md first",
            "",
            "Examples:",
            "  minidote strong add 'lock:*'",
            "  minidote strong add 'bull:mail:*' --database 2 --at 6382",
            "  minidote strong remove '2/bull:mail:*'",
            "  minidote strong list --json"
        })
final class StrongCommand extends NodeCommand {
    @Parameters(index = "0", paramLabel = "ACTION", description = "add, remove, list or restart.")
    private String action = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PATTERN",
            description =
                    "A key, or the beginning of keys and *. It also matches a hash tag. It may begin with the"
                            + " database, as in 0/lock:*.")
    private Optional<String> pattern = Optional.empty();

    @Option(
            names = "--database",
            paramLabel = "N",
            description = "The database of the keys, or the name of a bucket (default: 0).")
    private Optional<String> database = Optional.empty();

    @Option(
            names = "--literal",
            description =
                    "The keys contain characters such as ? or [. With --database, PATTERN has no database.")
    private boolean literal;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Maximum time for which add waits (default: 30s).")
    private Optional<Duration> timeout = Optional.empty();

    @Option(names = "--json", description = "Print the list as JSON.")
    private boolean json;

    @Option(
            names = "--force",
            description =
                    "Confirm a restart, or remove without a quorum: the unreachable voters have stopped.")
    private boolean force;

    @Option(
            names = Shards.ONE_SHARD,
            description = "Add or remove only at the shard of this node (default: at all shards).")
    private boolean oneShard;

    @Override
    public Integer call() {
        var words = new ArrayList<>(List.of(action));
        pattern.ifPresent(words::add);
        if (!(pattern.isPresent() ? Set.of("add", "remove") : Set.of("list", "restart"))
                .contains(action)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "strong takes add PATTERN, remove PATTERN, list or restart, not '%s'"
                            .formatted(String.join(" ", words)));
        }
        words.addFirst("strong");
        database.ifPresent(it -> words.addAll(List.of("--database", it)));
        timeout.ifPresent(it -> words.addAll(List.of("--timeout", it.toMillis() + "ms")));
        if (literal) {
            words.add("--literal");
        }
        if (json) {
            words.add("--json");
        }
        if (force) {
            words.add("--force");
        }
        if (pattern.isEmpty()) {
            return tell(words);
        }
        changeAllShards(words);
        return ExitCode.OK.number();
    }

    /// Continues after a refusal, so that a repetition completes an interrupted change.
    private void changeAllShards(List<String> words) {
        var failures = new ArrayList<CommandFailed>();
        try (var shards = Shards.connect(target, oneShard, RespConnection.FOR_EVER)) {
            for (var shard : shards.all()) {
                try {
                    spec.commandLine()
                            .getOut()
                            .println(shard.target().administer(words) + shard.owner().place());
                } catch (CommandFailed refused) {
                    failures.add(refused);
                }
            }
        } catch (IOException lost) {
            throw new CommandFailed(
                    ExitCode.UNREACHABLE,
                    "no answer from a node (%s); nothing was changed".formatted(lost.getMessage()),
                    lost);
        }
        if (!failures.isEmpty()) {
            throw new CommandFailed(
                    failures.getFirst().exitCode(),
                    failures.stream().map(Throwable::getMessage).collect(Collectors.joining("\n")));
        }
    }
}
