package io.minidote.cli;

import io.minidote.client.ExitCode;
import io.minidote.node.report.ComparisonReport;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `minidote verify`: compares the data of the members now.
@Command(
        name = "verify",
        description = {
            "Compares the data of all members. Clients may write meanwhile. The command shows its"
                    + " progress, and names the keys that differ and the members that the majority"
                    + " contradicts.",
            "",
            "It exits with 1 if a key differs, or if a member could not take part. At a hub, edges need not take"
                    + " part. At an edge, one hub must.",
            "",
            "Examples:",
            "  minidote verify",
            "  minidote verify --at 6382 --json"
        })
final class VerifyCommand extends NodeCommand {
    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        var told =
                await(
                        json ? List.of("verify", "--json") : List.of("verify"),
                        () ->
                                target.info("minidote")
                                        .find("comparison_percent")
                                        .map(percent -> "compared " + percent + " %"));
        return (ComparisonReport.tellsAgreement(told) ? ExitCode.OK : ExitCode.FAILED).number();
    }
}
