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

/// `minidote lost`: shows writes of a running node that lost against concurrent ones.
@Command(
        name = "lost",
        description = {
            "Shows the latest writes of a running node that lost against concurrent ones: key, value, both"
                    + " times, and the node whose write won. Each is shown at the node where it was made.",
            "",
            "Examples:",
            "  minidote lost",
            "  minidote lost --at 6382",
            "  minidote lost --at db1.example.org:6379 --json"
        })
final class LostCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;
    @Mixin private Target target = new Target();

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Override
    public Integer call() {
        var words = json ? List.of("lost", "--json") : List.of("lost");
        spec.commandLine().getOut().println(target.administer(words));
        return ExitCode.OK.number();
    }
}
