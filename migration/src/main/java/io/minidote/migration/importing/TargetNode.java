package io.minidote.migration.importing;

import io.minidote.client.InfoFields;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.client.Shards;
import io.minidote.client.SlotOwner;
import io.minidote.doors.redis.ingest.Ingest;
import io.minidote.migration.load.Capacity;
import io.minidote.migration.load.Overload;
import io.minidote.migration.load.Progress;
import io.minidote.migration.load.Room;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/// The requests of an import to one node of a shard. Each failure is an [ImportFailed].
record TargetNode(RespConnection connection, SlotOwner shard) {

    static final String INGEST = "MINIDOTE.INGEST";

    private static final int ASK_EVERY_MILLIS = 100;
    private static final int MOST_ASKED = 600;

    /// The time in which a node that has just started reaches the running members.
    private static final Duration CONNECTING = Duration.ofSeconds(2);

    /// @param token the layout of the sources, their positions and a serial number, separated by
    ///   semicolons; empty if no import is unfinished
    /// @param obstacle the reason why the import can't resume at this node, or empty
    record State(String token, long skipped, String obstacle) {
        /// The position of each source; empty if the stored import has other sources, or if there
        /// is none.
        List<Position> positions(Sources sources) {
            var parts = List.of(token.split(";", -1));
            return parts.size() == sources.count() + 2 && parts.getFirst().equals(sources.layout())
                    ? parts.subList(1, parts.size() - 1).stream().map(Position::parse).toList()
                    : List.of();
        }
    }

    static List<TargetNode> of(Shards shards) {
        return shards.all().stream()
                .map(shard -> new TargetNode(shard.connection(), shard.owner()))
                .toList();
    }

    /// Waits for up to a minute while a node answers `LOADING`, as it does just after its start.
    /// The next request reports any other failure.
    public static void awaitServing(RespConnection connection, Progress progress)
            throws InterruptedException {
        try {
            for (var asked = 0; ; asked++) {
                if (!(connection.call("MINIDOTE.CLOCK") instanceof Reply.Failure(var error))
                        || !error.startsWith("LOADING")) {
                    return;
                }
                if (asked == MOST_ASKED) {
                    throw new ImportFailed("after a minute the node still answers: " + error);
                }
                if (asked == 0) {
                    progress.note("waiting for the node: %s", error);
                }
                Thread.sleep(ASK_EVERY_MILLIS);
            }
        } catch (IOException _) {
            // The connection stays broken.
        }
    }

    Router.Limits limits() {
        return new Router.Limits(
                Capacity.of(call(Capacity.REQUEST.toArray(String[]::new))),
                Integer.parseInt(call("CONFIG", "GET", "databases").texts().getLast()),
                Room.of("this node" + shard.place(), info("memory")));
    }

    /// Ends the unfinished import, and keeps its data.
    public void endImport() {
        call(INGEST, "END");
    }

    State state() {
        return state(Overload.PATIENCE);
    }

    State state(Duration patience) {
        var state = call(patience, INGEST, "STATE").many();
        return new State(state.get(0).text(), state.get(1).number(), state.get(2).text());
    }

    String note(Ingest.Note note) {
        return call(INGEST, "NOTE", note.name()).text();
    }

    void note(Ingest.Note note, String text) {
        call(INGEST, "NOTE", note.name(), text);
    }

    /// The id of its replica.
    String replica() {
        return info("replication").members().stream()
                .filter(member -> member.is("self", "true"))
                .map(member -> member.text("replica"))
                .findFirst()
                .orElse("");
    }

    /// The other hubs that it can reach. `WAIT` counts no edges.
    List<InfoFields> reachable() {
        return info("replication").members().stream()
                .filter(member ->
                        member.is("connected", "true")
                                && member.is("state", "member")
                                && !member.is("role", "edge")
                                && !member.is("cut_off", "true"))
                .toList();
    }

    /// Whether the node has all transactions of the import at an earlier replica, after a wait of
    /// up to `patience`.
    boolean hasAllOf(String former, Duration patience) throws InterruptedException {
        var deadline = System.nanoTime() + patience.toNanos();
        var isMember =
                (Predicate<InfoFields>)
                        member ->
                                member.text("replica").equals(former)
                                        && member.text("state").matches("member|leaving")
                                        && !member.is("self", "true");
        if (info("replication").members().stream().noneMatch(isMember)) {
            return true;
        }
        var seenAt = System.nanoTime();
        do {
            var members = reachable();
            if (members.stream().anyMatch(isMember)) {
                seenAt = System.nanoTime();
                // A replica that acknowledges the updates of this one has reported its own, too.
                var _ = state();
                if (call("WAIT", "" + members.size(), "" + ASK_EVERY_MILLIS * 10).number()
                                >= members.size()
                        && reachable().stream()
                                .anyMatch(
                                        isMember.and(member ->
                                                member.number("ahead_updates", 1) == 0
                                                        && !member.text("heard_seconds_ago")
                                                                .isEmpty()))) {
                    return true;
                }
            }
            Thread.sleep(ASK_EVERY_MILLIS);
        } while (System.nanoTime() - deadline < 0
                && System.nanoTime() - seenAt < CONNECTING.toNanos());
        return false;
    }

    InfoFields info(String section) {
        return InfoFields.of(call("INFO", section).text());
    }

    Reply call(String... words) {
        return call(Overload.PATIENCE, words);
    }

    /// @param patience the longest wait for the end of an [Overload]
    Reply call(Duration patience, String... words) {
        var reply =
                ask(node ->
                        Overload.outlast(
                                node.call(words), patience, _ -> {}, () -> node.call(words)));
        requireRunning(reply);
        if (reply instanceof Reply.Failure(var error)) {
            throw new ImportFailed(
                    error.startsWith("ERR unknown command")
                            ? "--at names no Minidote node of this release"
                            : "the node answered: " + error + shard.place());
        }
        return reply;
    }

    @FunctionalInterface
    interface Question<T> {
        T ask(RespConnection node) throws IOException;
    }

    /// Uses the connection, and reports its loss.
    <T> T ask(Question<T> question) {
        try {
            return question.ask(connection);
        } catch (IOException lost) {
            throw lost(lost);
        }
    }

    /// A node that stops answers its last requests before it closes their connections.
    void requireRunning(Reply reply) {
        if (reply instanceof Reply.Failure(var error) && error.startsWith("STOPPED")) {
            throw lost(new IOException(error));
        }
    }

    void flush() {
        try {
            connection.flush();
        } catch (IOException lost) {
            throw lost(lost);
        }
    }

    ImportFailed lost(IOException lost) {
        return new ImportFailed(
                ImportFailed.Reason.TARGET_LOST,
                "the connection to the node is lost (%s)%s; %s"
                        .formatted(lost.getMessage(), shard.place(), Pipeline.RESUME));
    }
}
