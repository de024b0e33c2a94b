package io.minidote.cli;

import io.minidote.client.DurationConverter;
import io.minidote.client.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The commands for which a node first hands its updates to the other members.
abstract class Departures extends NodeCommand {

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            defaultValue = "5min",
            converter = DurationConverter.class,
            description =
                    "Maximum time to wait, such as 500ms, 30s or 1h (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Override
    public Integer call() throws InterruptedException {
        await(List.of(spec.name(), "--timeout", timeout.toMillis() + "ms"), this::progress);
        return ExitCode.OK.number();
    }

    /// The members that lack updates of the node, in words.
    Optional<String> progress() {
        var lacking = new ArrayList<String>();
        for (var member : target.info("replication").members()) {
            var updates = member.number("lacks_updates", 0);
            var isAwaited = member.is("state", "member") && !member.is("role", "edge");
            if (member.is("self", "false") && isAwaited && updates > 0) {
                lacking.add(
                        "%s, which lacks %s updates".formatted(member.text("replica"), updates));
            }
        }
        return lacking.isEmpty()
                ? Optional.empty()
                : Optional.of("waiting for " + String.join(" and ", lacking));
    }

    @Command(
            name = "leave",
            description = {
                "Removes a running node from its cluster. The node pauses its clients, waits until the reachable"
                        + " members have all its data, leaves and stops. Meanwhile the command shows the"
                        + " members that it waits for.",
                "",
                "Nodes that get this command at the same time leave one after the other. The last member"
                        + " stays, and its command exits with 1.",
                "",
                "If the time passes first, the node stays a member and accepts updates again, and the command"
                        + " exits with 1. A hub that has left and is started again joins as a new replica. An"
                        + " edge does so only with --new-replica.",
                "",
                "Examples:",
                "  minidote leave",
                "  minidote leave --at 6383 --timeout 30s"
            })
    static final class LeaveCommand extends Departures {}

    @Command(
            name = "rebuild",
            description = {
                "Replaces the data of a running node by that of another member. The node refuses updates,"
                        + " waits until the reachable members have all its writes, moves its data to aside/"
                        + " and joins again as a new replica. The command ends when the node serves again.",
                "",
                "If the time passes before the members have its writes, the node keeps its data, and the"
                        + " command exits with 1.",
                "",
                "Examples:",
                "  minidote rebuild",
                "  minidote rebuild --at 6383 --timeout 1h"
            })
    static final class RebuildCommand extends Departures {
        @Override
        Optional<String> progress() {
            return target.info("replication").find("progress").or(super::progress);
        }
    }
}
