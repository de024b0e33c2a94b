package io.minidote.cli;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `minidote forget`: removes a member that will not return.
@Command(
        name = "forget",
        description = {
            "Removes a member that will not return, so that the others stop keeping updates for it. Any other"
                    + " member can carry this out.",
            "",
            "More than half of all members must be reachable, and none of them may still reach the lost"
                    + " one. If the lost node returns, it joins as a new replica. Updates that only"
                    + " it had are then repeated, or listed in a file.",
            "",
            "Examples:",
            "  minidote forget n3",
            "  minidote forget n3#56b065cae0992f02 --at 6382",
            "  minidote forget n3 --force        all unreachable members are lost, too",
            "  minidote forget n3 --disk-destroyed"
        })
final class ForgetCommand extends NodeCommand {

    @Parameters(
            paramLabel = "NAME|ID",
            description = "The member's name, or its id as minidote members shows it.")
    private String member = "";

    @Option(
            names = "--force",
            description =
                    "Forget it although no majority of the members is reachable. If the unreachable members "
                            + "still run elsewhere, one side will have to join the other again.")
    private boolean force;

    @Option(
            names = "--disk-destroyed",
            description =
                    "Neither its disk nor a copy of its data exists, so the others may spend its share of each "
                            + "bounded counter. Can also be stated later. If the member returns after all, its share may "
                            + "have been spent twice.")
    private boolean diskDestroyed;

    @Override
    public Integer call() {
        var words = new ArrayList<>(List.of("forget", member));
        if (force) {
            words.add("--force");
        }
        if (diskDestroyed) {
            words.add("--disk-destroyed");
        }
        return tell(words);
    }
}
