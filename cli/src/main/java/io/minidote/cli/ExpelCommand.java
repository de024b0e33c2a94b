package io.minidote.cli;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `minidote expel`: bans a member that is faulty or no longer trusted.
@Command(
        name = "expel",
        description = {
            "Bans a member that is faulty or no longer trusted, even while it runs. Any other member can"
                    + " carry this out.",
            "",
            "All members close its connections, forget it, and refuse its name from then on. Its updates"
                    + " that have reached a member stay. The others are lost, so move its clients first.",
            "",
            "Examples:",
            "  minidote expel n3",
            "  minidote expel n3 --at 6382"
        })
final class ExpelCommand extends NodeCommand {

    @Parameters(paramLabel = "NAME", description = "The name of a present or former member.")
    private String name = "";

    @Option(
            names = "--force",
            description = "Expel it although no majority of the members is reachable.")
    private boolean force;

    @Override
    public Integer call() {
        var words = force ? List.of("expel", name, "--force") : List.of("expel", name);
        return tell(words);
    }
}
