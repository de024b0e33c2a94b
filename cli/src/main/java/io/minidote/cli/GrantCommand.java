package io.minidote.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/// `minidote grant`: decides which edges may join, and with which scope.
@Command(
        name = "grant",
        description = {
            "Lets an edge join, and sets its scope: the keys, channels and users that it gets."
                    + " Run it at a hub.",
            "",
            "  set NAME      replaces the whole grant; each option may be repeated",
            "  remove NAME   keeps the edge from joining again",
            "  show NAME     the grant, and whether the edge has joined with it",
            "  list          the same for all edges",
            "",
            "An edge that gets another scope hands in its writes, and fetches its data again. It"
                    + " serves no clients meanwhile. See docs/edge.md.",
            "",
            "Examples:",
            "  minidote grant set shop17 --write 'shop17:*' --read 'product:*'",
            "  minidote grant set depot --all",
            "  minidote grant list --json"
        })
final class GrantCommand extends NodeCommand {

    @Parameters(index = "0", paramLabel = "ACTION", description = "set, remove, show or list.")
    private String action = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            description = "The node.name of the edge.")
    private Optional<String> name = Optional.empty();

    @Mixin private ScopeOptions scope = new ScopeOptions();

    @Option(names = "--json", description = "Print the list as JSON.")
    private boolean json;

    @Override
    public Integer call() {
        var words = new ArrayList<>(List.of(action));
        name.ifPresent(words::add);
        if (!(name.isPresent() ? Set.of("set", "remove", "show") : Set.of("list"))
                .contains(action)) {
            throw misuse(
                    "grant takes set NAME, remove NAME, show NAME or list, not '%s'"
                            .formatted(String.join(" ", words)));
        }
        var granted = scope.words(spec.commandLine());
        if (granted.isEmpty() == action.equals("set")) {
            throw misuse(
                    granted.isEmpty()
                            ? "grant set needs a scope, such as --write '%s:*', or --all"
                                    .formatted(name.orElseThrow())
                            : "only grant set takes a scope");
        }
        if (json && name.isPresent()) {
            throw misuse("only grant list takes --json");
        }
        words.addFirst("grant");
        words.addAll(json ? List.of("--json") : granted);
        return tell(words);
    }

    private ParameterException misuse(String why) {
        return new ParameterException(spec.commandLine(), why);
    }
}
