package io.minidote.cli;

import io.minidote.client.DurationConverter;
import io.minidote.client.ExitCode;
import io.minidote.client.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `minidote leave`: removes a running node from its cluster without losing data.
@Command(
        name = "leave",
        description = {
            "Removes a running node from its cluster. The node refuses updates, waits until the reachable"
                    + " members have all its data, leaves and stops. Meanwhile the command shows the"
                    + " members that it waits for.",
            "",
            "If the time passes first, the node stays a member and accepts updates again, and the command"
                    + " exits with 1. A node that has left and is started again joins as a new replica.",
            "",
            "Examples:",
            "  minidote leave",
            "  minidote leave --at 6383 --timeout 30s"
        })
final class LeaveCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;
    @Mixin private Target target = new Target();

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
        LongRequest.run(
                spec.commandLine(),
                target,
                List.of("leave", "--timeout", timeout.toMillis() + "ms"),
                () -> waitingFor(target));
        return ExitCode.OK.number();
    }

    /// The members that lack updates of the node, in words.
    static Optional<String> waitingFor(Target target) {
        var lacking = new ArrayList<String>();
        for (var member : target.info("replication").members()) {
            var updates = member.number("lacks_updates", 0);
            if (member.is("self", "false") && member.is("state", "member") && updates > 0) {
                lacking.add(
                        "%s, which lacks %s updates".formatted(member.text("replica"), updates));
            }
        }
        return lacking.isEmpty()
                ? Optional.empty()
                : Optional.of("waiting for " + String.join(" and ", lacking));
    }
}
