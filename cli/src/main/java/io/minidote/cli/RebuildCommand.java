package io.minidote.cli;

import io.minidote.client.DurationConverter;
import io.minidote.client.ExitCode;
import io.minidote.client.Target;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `minidote rebuild`: replaces the data of a running node by that of another member.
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
final class RebuildCommand implements Callable<Integer> {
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
                List.of("rebuild", "--timeout", timeout.toMillis() + "ms"),
                () ->
                        target.info("replication")
                                .find("progress")
                                .or(() -> LeaveCommand.waitingFor(target)));
        return ExitCode.OK.number();
    }
}
