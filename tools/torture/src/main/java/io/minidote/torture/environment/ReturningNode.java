package io.minidote.torture.environment;

import io.minidote.client.Reply;
import io.minidote.local.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/// The operator's view of a node that is forgotten and returns: its status, and its archive.
public final class ReturningNode {

    private static final Pattern REPLICA = Pattern.compile("\"replica\":\"([^\"]+)\"");
    private static final Pattern NOT_READY = Pattern.compile("\"not_ready\":\"([^\"]+)\"");

    private final Nodes nodes;
    private final String node;
    private final String forgotten;

    private ReturningNode(Nodes nodes, String node, String forgotten) {
        this.nodes = nodes;
        this.node = node;
        this.forgotten = forgotten;
    }

    /// A node whose present replica is about to be forgotten.
    public static ReturningNode of(Nodes nodes, String node) throws IOException {
        var replica = status(nodes, node).flatMap(status -> find(REPLICA, status));
        return new ReturningNode(
                nodes, node, replica.orElseThrow(() -> new IOException(node + " has no status")));
    }

    /// The id of that replica.
    public String forgotten() {
        return forgotten;
    }

    /// @param asSuccessor whether only a later replica counts
    public boolean isReady(boolean asSuccessor) {
        // The second status is wholly of the successor.
        return (!asSuccessor || status(nodes, node).filter(this::isOfSuccessor).isPresent())
                && status(nodes, node)
                        .filter(it -> it.contains("\"not_ready_reasons\":[]"))
                        .isPresent();
    }

    private boolean isOfSuccessor(String status) {
        return find(REPLICA, status).filter(replica -> !replica.equals(forgotten)).isPresent();
    }

    public String obstacle() {
        return status(nodes, node)
                .map(status -> find(NOT_READY, status).orElse("it has not started over"))
                .orElse("it has no status");
    }

    /// The text of all its files `done-again.txt`.
    public String listed() throws IOException {
        var text = new StringBuilder();
        if (Files.isDirectory(archives())) {
            try (var archives = Files.newDirectoryStream(archives())) {
                for (var archive : archives) {
                    var file = archive.resolve("done-again.txt");
                    text.append(Files.exists(file) ? Files.readString(file) : "");
                }
            }
        }
        return text.toString();
    }

    /// Frees the disk, as an operator does after reading the list.
    public void deleteArchive() throws IOException {
        if (status(nodes, node).filter(it -> !it.contains("\"finished\":false")).isPresent()) {
            Folders.delete(archives());
        }
    }

    private Path archives() {
        return nodes.place(node).data().resolve("aside");
    }

    private static Optional<String> status(Nodes nodes, String node) {
        return nodes.running(node)
                .map(process -> process.probe("MINIDOTE.ADMIN", "status", "--json"))
                .map(reply -> reply instanceof Reply.Text(var status) ? status : null);
    }

    private static Optional<String> find(Pattern pattern, String status) {
        return pattern.matcher(status).results().findFirst().map(match -> match.group(1));
    }
}
