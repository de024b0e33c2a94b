package io.minidote.cli;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `minidote admin`: sends any request of `MINIDOTE.ADMIN`.
@Command(
        name = "admin",
        description = {
            "Sends a request of an operator to a running node, like MINIDOTE.ADMIN at its Redis port.",
            "",
            "  status [--json]    the state of the node",
            "  members [--json]   the members, and what each lacks",
            "  lost [--json]      writes that lost against concurrent ones",
            "  digest [CLOCK]     a checksum of each bucket; equal at nodes with equal",
            "                     clocks. CLOCK is the stable clock of another node",
            "  verify [--json]    compares the data of the members: see minidote verify",
            "  rebuild            fetches all data again: see minidote rebuild",
            "  save [--wait]      writes a snapshot; --wait answers when it is on disk",
            "  leave              leaves the cluster and stops: see minidote leave",
            "  forget MEMBER      removes a member that will not return",
            "  expel NAME         bans a faulty member: see minidote expel",
            "  strong ...         the strong keys: see minidote strong",
            "  found              creates a cluster, or continues with the data here. Only",
            "                     if the nodes it waits for have none or never return. A node",
            "                     with data in aside/ creates a cluster only with --force",
            "  hold-level         holds the format level, so that the next upgrade can be",
            "                     rolled back: see docs/upgrading.md",
            "  release-level      ends the hold; then there is no way back",
            "  shutdown           stops the node",
            "  cut PEER           drops all messages to and from a peer; needs test.faults",
            "  heal PEER|all      ends a cut, and answers when both sides have caught up",
            "",
            "Examples:",
            "  minidote admin members",
            "  minidote admin digest --at 6382",
            "  minidote admin cut n2 --at 6381"
        })
final class AdminCommand extends NodeCommand {

    @Parameters(paramLabel = "WORD", arity = "1..*", description = "The request and its options.")
    private List<String> words = List.of();

    @Override
    public Integer call() {
        return tell(words);
    }
}
