package io.minidote.cli;

import io.minidote.client.ExitCode;
import io.minidote.client.Target;
import io.minidote.node.report.ComparisonReport;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `minidote verify`: compares the data of the members now.
@Command(
        name = "verify",
        description = {
            "Compares the data of all members. Clients may write meanwhile. The command shows its"
                    + " progress, and names the keys that differ and the members that the majority"
                    + " contradicts.",
            "",
            "It exits with 1 if a key differs, or if a member could not take part.",
            "",
            "Examples:",
            "  minidote verify",
            "  minidote verify --at 6382 --json"
        })
final class VerifyCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Mixin private Target target = new Target();

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        var told =
                LongRequest.run(
                        spec.commandLine(),
                        target,
                        json ? List.of("verify", "--json") : List.of("verify"),
                        () ->
                                target.info("minidote")
                                        .find("comparison_percent")
                                        .map(percent -> "compared " + percent + " %"));
        return (ComparisonReport.tellsAgreement(told) ? ExitCode.OK : ExitCode.FAILED).number();
    }
}
