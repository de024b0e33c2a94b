package io.minidote.cli;

import io.minidote.client.ExitCode;
import io.minidote.client.Target;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `minidote status`: shows the state of a running node.
@Command(
        name = "status",
        description = {
            "Shows the state of a running node: whether it serves, the members of its cluster and what each"
                    + " lacks, memory, log, snapshots, and waiting requests.",
            "",
            "Examples:",
            "  minidote status",
            "  minidote status --at 6382",
            "  minidote status --at db1.example.org:6379 --json"
        })
final class StatusCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;
    @Mixin private Target target = new Target();

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Override
    public Integer call() {
        var words = json ? List.of("status", "--json") : List.of("status");
        spec.commandLine().getOut().println(target.administer(words));
        return ExitCode.OK.number();
    }
}
