package io.minidote.cli;

import io.minidote.scope.EdgeScope;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// The options that describe the scope of an edge.
final class ScopeOptions {

    @Option(
            names = "--write",
            paramLabel = "KEYS",
            description =
                    "Keys that the edge reads and changes: a key, or a prefix and *. They are in database 0, unless a"
                            + " database or bucket and / precede them, as in 2/cart:* or */shop17:*.")
    private List<String> writable = new ArrayList<>();

    @Option(names = "--read", paramLabel = "KEYS", description = "Keys that it only reads.")
    private List<String> readable = new ArrayList<>();

    @Option(
            names = "--channel",
            paramLabel = "NAMES",
            description = "Channels on which it publishes and receives: a name, or a prefix and *.")
    private List<String> channels = new ArrayList<>();

    @Option(
            names = "--login",
            paramLabel = "NAMES",
            description = "Users that can log in at it, beside its own password.")
    private List<String> users = new ArrayList<>();

    @Option(names = "--index", paramLabel = "NAMES", description = "Search indexes that it has.")
    private List<String> indexes = new ArrayList<>();

    @Option(names = "--functions", description = "It has the libraries of functions.")
    private boolean functions;

    @Option(
            names = "--signing-keys",
            description = "It has the keys with which the Spring starter signs values.")
    private boolean signingKeys;

    @Option(
            names = "--all",
            description = "All keys, channels, users, indexes, functions and signing keys.")
    private boolean all;

    /// The words of [EdgeScope#parse]; empty if no option was given. Each option may be repeated.
    List<String> words(CommandLine line) {
        var words = new ArrayList<String>();
        writable.forEach(keys -> words.addAll(List.of("write", keys)));
        readable.forEach(keys -> words.addAll(List.of("read", keys)));
        channels.forEach(names -> words.addAll(List.of("channel", names)));
        users.forEach(names -> words.addAll(List.of("user", names)));
        indexes.forEach(names -> words.addAll(List.of("index", names)));
        if (functions) {
            words.add("functions");
        }
        if (signingKeys) {
            words.add("signing-keys");
        }
        if (all && !words.isEmpty()) {
            throw new ParameterException(line, "--all leaves nothing to add: give it alone");
        }
        try {
            var _ = EdgeScope.parse(words);
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(line, String.valueOf(wrong.getMessage()));
        }
        return all ? List.of("all") : words;
    }
}
