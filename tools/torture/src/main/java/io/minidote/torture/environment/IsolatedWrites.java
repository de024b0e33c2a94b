package io.minidote.torture.environment;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.NodePlace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A client that writes at one node, and remembers the acknowledged writes. Each write has keys of
/// its own, so a read shows whether it was lost, repeated in part, or repeated twice.
public final class IsolatedWrites {

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /// Commands, a read, and its reply after them. `@` stands for the name of the write.
    private record Kind(List<String> commands, String read, Reply expected) {}

    private static final List<Kind> KINDS =
            List.of(
                    new Kind(List.of("INCRBY @ 7"), "GET @", new Reply.Text("7")),
                    new Kind(List.of("SET @ 1", "SET @ 2"), "GET @", new Reply.Text("2")),
                    new Kind(List.of("SET @ 1", "DEL @"), "EXISTS @", new Reply.Number(0)),
                    new Kind(List.of("RPUSH @ a b", "RPUSH @ c"), "LLEN @", new Reply.Number(3)),
                    new Kind(List.of("HSET @ a 1 b 2", "HDEL @ a"), "HLEN @", new Reply.Number(1)),
                    new Kind(
                            List.of("SADD @ t", "SMOVE @ @done t"),
                            "SDIFF @done @",
                            new Reply.Many(List.of(new Reply.Text("t")))));

    private record Write(String name, Kind kind) {}

    private final NodePlace place;
    private final String prefix;
    private final List<Write> acknowledged = new ArrayList<>();
    private int begun;

    /// @param unique a word that no other writer uses
    public IsolatedWrites(NodePlace place, String unique) {
        this.place = place;
        prefix = "isolated-%s-%d-".formatted(unique, System.nanoTime());
    }

    /// A write counts only if the node acknowledges all its commands.
    public void writeNext() {
        var write = new Write(prefix + begun + ".", KINDS.get(begun++ % KINDS.size()));
        try (var connection = connect(place)) {
            for (var command : write.kind().commands()) {
                if (connection.call(words(command, write)) instanceof Reply.Failure) {
                    return;
                }
            }
            acknowledged.add(write);
        } catch (IOException _) {
            // The node is down.
        }
    }

    public boolean isEmpty() {
        return acknowledged.isEmpty();
    }

    /// The acknowledged writes that a node does not show, in words.
    ///
    /// @param listed a text with the keys of excused writes
    public List<String> lacking(NodePlace at, String listed) throws IOException {
        var lacking = new ArrayList<String>();
        try (var connection = connect(at)) {
            connection.call("READONLY"); // its primary must not answer for it

            for (var write : acknowledged) {
                var read = words(write.kind().read(), write);
                var reply = connection.call(read);
                if (!reply.equals(write.kind().expected()) && !listed.contains(write.name())) {
                    lacking.add(
                            "%s gives %s after %s".formatted(read, reply, write.kind().commands()));
                }
            }
        }
        return lacking;
    }

    private static List<String> words(String command, Write write) {
        return List.of(command.replace("@", write.name()).split(" ", -1));
    }

    private static RespConnection connect(NodePlace place) throws IOException {
        return RespConnection.open(place.host(), place.redisPort(), PATIENCE);
    }
}
