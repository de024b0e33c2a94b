package io.minidote.cli;

import io.minidote.cli.demo.Demo;
import io.minidote.client.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `minidote demo`: runs three replicas on this machine, and demonstrates their guarantees.
@Command(
        name = "demo",
        description = {
            "Shows and checks the promises of Minidote on three nodes, and on a fourth that joins them.",
            "",
            "First, two near nodes act as one Redis. Then three nodes stand for distant sites.",
            "",
            "The processes start on free ports of this machine, with their data in a temporary"
                    + " folder. They are cut off from each other, restarted, killed, forgotten, and one loses its"
                    + " disk. After each step the replies to clients are compared with the expected"
                    + " ones. The demo takes one to two minutes, and exits with 0 only if every promise"
                    + " held.",
            "",
            "Examples:",
            "  minidote demo",
            "  minidote demo --keep",
            "  minidote demo --updates 100000"
        })
final class DemoCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;

    @Option(names = "--keep", description = "Keep the data and the logs, and say where they are.")
    private boolean keep;

    @Option(
            names = "--updates",
            paramLabel = "N",
            defaultValue = "20000",
            description =
                    "Number of updates on each side while one node is cut off"
                            + " (default: ${DEFAULT-VALUE}).")
    private int updates;

    @Override
    public Integer call() throws Exception {
        if (updates < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--updates is at least 1, not " + updates);
        }
        var held = new Demo(spec.commandLine().getOut(), updates, keep).run();
        return (held ? ExitCode.OK : ExitCode.FAILED).number();
    }
}
