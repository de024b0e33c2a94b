package io.minidote.cli.init;

import io.minidote.client.CommandFailed;
import io.minidote.client.Target;
import io.minidote.scope.EdgeScope;
import io.minidote.scope.FirstGrants;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine;

/// The grants of the edges that `minidote init` adds. A new cluster has them in the settings of its
/// hubs. A cluster of an earlier run gets them from a request to a hub.
///
/// @param words the scope from the options; see [#scope]
/// @param isOffline whether no hub may be called
public record EdgeGrants(List<String> words, boolean isOffline) {

    /// Has the grants for the settings of the hubs.
    static final String FILE = "first-grants.txt";

    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final int MOST_HUBS = 3;

    /// Unless the options name keys to write, an edge writes those that begin with its site or
    /// name, and has such channels. So the edges of a site get equal scopes.
    EdgeScope scope(Member edge) {
        var all = new ArrayList<>(words);
        if (EdgeScope.parse(words).writable().isEmpty()) {
            var own = (edge.site().isEmpty() ? edge.name() : edge.site()) + ":*";
            all.addAll(List.of("write", own, "channel", own));
        }
        return EdgeScope.parse(all);
    }

    /// @throws InitRefused if a settings file can't hold the patterns
    void check() {
        for (var word : words) {
            if (word.chars().anyMatch(it -> it <= ' ' || ";\"\\".indexOf(it) >= 0)) {
                throw new InitRefused(
                        "the pattern '%s' has a space, semicolon, quote or backslash; grant it later, by minidote grant set",
                        word);
            }
        }
    }

    /// Records the grants of a new cluster.
    void writeFirst(Path folder, List<Member> edges) throws IOException {
        var byName = new TreeMap<String, EdgeScope>();
        edges.forEach(edge -> byName.put(edge.name(), scope(edge)));
        GeneratedFiles.replace(
                folder.resolve(FILE),
                new FirstGrants(byName).toString().replace("; ", "\n") + "\n");
    }

    static FirstGrants readFirst(Path folder) throws IOException {
        var file = folder.resolve(FILE);
        try {
            return Files.exists(file)
                    ? FirstGrants.parse(Files.readString(file))
                    : FirstGrants.NONE;
        } catch (IllegalArgumentException wrong) {
            throw new InitRefused("%s: %s", file, String.valueOf(wrong.getMessage()));
        }
    }

    void printFirst(List<Member> edges, PrintWriter out) {
        out.printf("%nThe hubs' settings grant these scopes. minidote grant changes them:%n");
        edges.forEach(edge -> out.printf("  %s: %s%n", edge.name(), scope(edge)));
    }

    /// Asks a hub for the grants, and prints the commands for those that it has not stored. Without
    /// options, an edge keeps a grant that it has.
    void request(Path folder, Plan hubs, List<Member> edges, PrintWriter out) {
        var hub = isOffline ? Optional.<Member>empty() : reachable(hubs);
        var why = isOffline ? "No hub was asked" : "No hub is reachable from here";
        var open = new ArrayList<>(edges);
        out.println();
        if (hub.isPresent()) {
            var target = target(folder, hub.get());
            try {
                for (; !open.isEmpty(); open.removeFirst()) {
                    out.println("granted " + grant(target, open.getFirst()));
                }
            } catch (CommandFailed failed) {
                why = "The grant has failed (%s)".formatted(failed.getMessage());
            }
        }
        if (!open.isEmpty()) {
            out.printf("%s. No edge joins without a grant, so run this at a hub:%n", why);
            var settings = hubs.members().getFirst().settings();
            open.forEach(edge -> out.printf("  %s --config %s%n", command(edge), settings));
        }
    }

    private static Optional<Member> reachable(Plan hubs) {
        return hubs.members().stream().limit(MOST_HUBS).filter(EdgeGrants::listens).findFirst();
    }

    private static boolean listens(Member hub) {
        try (var socket = new Socket()) {
            var host = hub.host().toString().replaceAll("[\\[\\]]", "");
            socket.connect(new InetSocketAddress(host, hub.redis()), (int) PATIENCE.toMillis());
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// The hub gets the password only if the folder's authority has signed its certificate.
    private static Target target(Path folder, Member hub) {
        return CommandLine.populateCommand(
                new Target(),
                "--at=" + hub.host().at(hub.redis()),
                "--tls-ca=" + folder.resolve(Secrets.CA),
                "--password-file=" + folder.resolve(Secrets.PASSWORD));
    }

    private String grant(Target hub, Member edge) {
        if (words.isEmpty()) {
            var kept =
                    hub.administer(List.of("grant", "list"))
                            .lines()
                            .filter(line -> line.startsWith(edge.name() + ": "))
                            .findFirst();
            if (kept.isPresent()) {
                return "earlier: " + kept.get();
            }
        }
        var request = new ArrayList<>(List.of("grant", "set", edge.name()));
        request.addAll(scope(edge).words());
        return hub.administer(request);
    }

    private String command(Member edge) {
        var command = new StringBuilder("minidote grant set " + edge.name());
        for (var part : scope(edge).parts()) {
            command.append(" --")
                    .append(part.getFirst().equals("user") ? "login" : part.getFirst());
            part.stream().skip(1).forEach(it -> command.append(' ').append(NextSteps.quoted(it)));
        }
        return command.toString();
    }
}
