package io.minidote.cli;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The commands that print the report of their name, as text or as JSON.
abstract class Reports extends NodeCommand {

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Override
    public Integer call() {
        return tell(json ? List.of(spec.name(), "--json") : List.of(spec.name()));
    }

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
    static final class StatusCommand extends Reports {}

    @Command(
            name = "members",
            description = {
                "Shows the members of the cluster as a running node sees them: the state of each replica,"
                        + " whether it is reachable, how many updates it lacks, and for how long.",
                "",
                "Examples:",
                "  minidote members",
                "  minidote members --at 6382",
                "  minidote members --at db1.example.org:6379 --json"
            })
    static final class MembersCommand extends Reports {}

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
    static final class LostCommand extends Reports {}
}
