package io.minidote.migration.importing;

import io.minidote.client.InfoFields;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.migration.load.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Ends an import that follows its source, at a moment when both have the same data.
///
/// The source holds its writes until the cluster has all earlier ones. Then it becomes a replica of
/// port 0, where no server can listen. So it keeps its data, and refuses the held writes and all
/// later ones with READONLY. A refused write has not happened, and is safe to repeat.
///
/// The primaries of a Redis Cluster hold their writes together. They can't become replicas, so they
/// demand more replicas than they have, and refuse writes with NOREPLICAS.
final class Switchover {

    /// @param patience the maximum wait for a small lag, before writes are held
    /// @param pause the maximum wait for the last writes, while new ones are held
    /// @param sample the number of keys to compare
    /// @param publish a shell command that directs clients to the cluster, or empty
    public record Options(
            Duration patience,
            Duration pause,
            boolean allowsSkipped,
            long sample,
            String publish) {}

    /// The time after which the source lets held writes go on if this process has died, beyond the
    /// pause of the options.
    private static final Duration RESERVE = Duration.ofSeconds(5);

    private static final Duration FETCHING = Duration.ofSeconds(2);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(1);

    /// The time for clients to read their refusals before they are disconnected.
    private static final Duration LAST_REPLIES = Duration.ofMillis(100);

    /// The settings with which a primary refuses writes.
    private static final Map<String, String> NO_WRITES =
            Map.of("min-replicas-to-write", "1000000", "min-replicas-max-lag", "10");

    private record Primary(SourceServer server, RespConnection connection) {
        Reply call(String... words) {
            try {
                return server.call(connection, words);
            } catch (IOException lost) {
                throw server.unreachable(lost);
            }
        }

        InfoFields replication() {
            return InfoFields.of(call("INFO", "replication").text());
        }
    }

    private final Sources sources;
    private final List<Primary> primaries = new ArrayList<>();
    private final List<TargetNode> nodes;
    private final Options options;
    private final Progress progress;

    /// For each node: the other members that it can reach.
    private final long[] members;

    private Switchover(
            Sources sources, List<TargetNode> nodes, Options options, Progress progress) {
        this.sources = sources;
        this.nodes = nodes;
        this.options = options;
        this.progress = progress;
        members = nodes.stream().mapToLong(node -> node.reachable().size()).toArray();
    }

    public static void run(
            Sources sources, List<TargetNode> nodes, Options options, Progress progress)
            throws InterruptedException {
        var work = new Switchover(sources, nodes, options, progress);
        try {
            sources.servers().forEach(work::connect);
            work.run();
        } finally {
            work.primaries.forEach(primary -> primary.connection().close());
        }
    }

    private void connect(SourceServer source) {
        try {
            primaries.add(new Primary(source, source.connect()));
        } catch (IOException lost) {
            throw source.unreachable(lost);
        }
        var info = primaries.getLast().replication();
        if (!info.text("role").equals("master") && !info.text("master_port").equals("0")) {
            throw notSwitched(source + " is a replica; name its primary");
        }
    }

    private void run() throws InterruptedException {
        noteMissingUsers();
        awaitSmallLag();
        // A source that is read-only was compared by an interrupted switch.
        if (!primaries.getFirst().replication().text("master_port").equals("0")) {
            ComparisonRequest.run(nodes, options.sample(), options.patience(), progress);
        }
        awaitFetchedKeys();
        awaitSmallLag();
        var began = System.nanoTime();
        boolean isPublished;
        try {
            for (var primary : primaries) {
                primary.call(
                        "CLIENT",
                        "PAUSE",
                        Long.toString(options.pause().plus(RESERVE).toMillis()),
                        "WRITE");
            }
            var deadline = began + options.pause().toNanos();
            awaitCommands(deadline, true);
            awaitMembers(deadline);
            makeReadOnly(deadline);
            nodes.forEach(TargetNode::endImport);
            awaitWritableMembers();
            isPublished = publish(options.publish());
        } finally {
            for (var primary : primaries) {
                attempt(primary, "writes may be held for some more seconds", "CLIENT", "UNPAUSE");
            }
        }
        var held = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
        progress.say(
                "switched: writes were held for %d ms; %d replicas have all updates, and %s",
                held,
                Arrays.stream(members).sum() + nodes.size(),
                sources.isCluster()
                        ? "the primaries of the source refuse writes"
                        : sources.servers().getFirst() + " is read-only");
        primaries.forEach(this::keepReadOnly);
        if (sources.isCluster()) {
            progress.note(
                    "the switch can't ensure that a replica of the source refuses writes after a failover: stop the source");
        }
        if (!isPublished) {
            throw new ImportFailed(
                    "the switch is done, but the command of --publish failed: direct the clients to the cluster");
        }
        Thread.sleep(LAST_REPLIES);
        for (var type : List.of("normal", "pubsub")) {
            for (var primary : primaries) {
                attempt(
                        primary,
                        "clients are still connected, and read old data",
                        "CLIENT",
                        "KILL",
                        "TYPE",
                        type);
            }
        }
    }

    /// An import copies no users.
    private void noteMissingUsers() {
        for (var node : nodes) {
            var missing = new TreeSet<String>();
            for (var primary : primaries) {
                try {
                    missing.addAll(primary.call("ACL", "USERS").texts());
                } catch (ImportFailed _) {
                    // The importer needs no right to them.
                }
            }
            node.call("ACL", "USERS").texts().forEach(missing::remove);
            if (!missing.isEmpty()) {
                progress.note(
                        "the node%s lacks these users of the source: %s",
                        node.shard().place(), String.join(", ", missing));
            }
        }
    }

    /// A member refuses the writes of clients until it has the end of the import.
    private void awaitWritableMembers() {
        try {
            awaitMembers(
                    System.nanoTime() + Math.min(options.pause().toNanos(), RESERVE.toNanos()));
        } catch (ImportFailed _) {
            progress.note("some members take writes only when they have caught up");
        }
    }

    /// Stores the new role in the source's file of settings.
    private void keepReadOnly(Primary primary) {
        attempt(
                primary,
                "the switch can't ensure that the source refuses writes after a restart, so keep clients away from it",
                "CONFIG",
                "REWRITE");
    }

    /// Sends a request whose failure must not keep it from the other primaries.
    private void attempt(Primary primary, String otherwise, String... words) {
        try {
            primary.call(words);
        } catch (ImportFailed failed) {
            progress.note("%s: %s", otherwise, String.valueOf(failed.getMessage()));
        }
    }

    /// Lets the importer fetch its doubtful keys. Clients may keep adding some, so the rest follows
    /// while writes are held. Without a comparison, all keys may still be doubtful.
    private void awaitFetchedKeys() throws InterruptedException {
        var deadline =
                System.nanoTime()
                        + (options.sample() > 0 ? FETCHING : options.patience()).toNanos();
        for (var node : nodes) {
            while (node.state().positions(sources).stream().anyMatch(Position::isUnsure)
                    && System.nanoTime() - deadline < 0) {
                Thread.sleep(LOOK_AGAIN);
            }
        }
    }

    /// Rehearses the wait of the switch until it is short.
    private void awaitSmallLag() throws InterruptedException {
        var deadline = System.nanoTime() + options.patience().toNanos();
        for (var allowed = options.pause().toNanos() / 50; ; allowed += allowed / 8) {
            var began = System.nanoTime();
            awaitCommands(deadline, false);
            var lag = System.nanoTime() - began;
            awaitMembers(deadline);
            if (lag <= Math.min(allowed, options.pause().toNanos() / 2)
                    || System.nanoTime() - deadline > 0) {
                return;
            }
        }
    }

    /// Waits until the nodes have all commands that the sources have run so far.
    ///
    /// @param isSure whether to wait for the comparison of doubtful keys, too
    private List<InfoFields> awaitCommands(long deadline, boolean isSure)
            throws InterruptedException {
        var infos = primaries.stream().map(Primary::replication).toList();
        for (var node : nodes) {
            for (var i = 0; i < infos.size(); i++) {
                awaitCommands(node, i, infos.get(i), deadline, isSure);
            }
        }
        return infos;
    }

    private void awaitCommands(
            TargetNode node, int source, InfoFields info, long deadline, boolean isSure)
            throws InterruptedException {
        while (true) {
            var state = node.state(Duration.ofNanos(deadline - System.nanoTime()));
            var positions = state.positions(sources);
            if (positions.isEmpty()) {
                throw notSwitched(
                        state.token().isEmpty()
                                ? "no import is running; start `minidote import --follow`, and wait for its first lag"
                                : "the import has another source, or the slots of the source have moved");
            }
            var position = positions.get(source);
            if (!state.obstacle().isEmpty()) {
                throw notSwitched("the import can't be ended here: " + state.obstacle());
            }
            if (state.skipped() > 0 && !options.allowsSkipped()) {
                throw notSwitched(
                        "the import has skipped %d keys or commands; --allow-skipped switches without them"
                                .formatted(state.skipped()));
            }
            var follows =
                    position.phase() == Position.Phase.COMMANDS
                            && position.source().equals(info.text("master_replid"));
            var lag = info.number("master_repl_offset", Long.MAX_VALUE) - position.offset();
            if (follows && lag <= 0 && !(isSure && position.isUnsure())) {
                return;
            }
            if (System.nanoTime() - deadline > 0) {
                throw notSwitched(
                        follows && lag <= 0
                                ? "the importer has yet to compare keys that may differ; is `minidote import --follow` running?"
                                : follows
                                        ? "the import is still %d bytes behind; is `minidote import --follow` running?"
                                                .formatted(lag)
                                        : "the import does not follow %s yet"
                                                .formatted(sources.servers().get(source)));
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }

    /// WAIT covers everything that the latest request for the state has seen.
    private void awaitMembers(long deadline) {
        for (var i = 0; i < members.length; i++) {
            var millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
            if (nodes.get(i)
                            .call(
                                    Duration.ZERO,
                                    "WAIT",
                                    Long.toString(members[i]),
                                    Long.toString(millis))
                            .number()
                    < members[i]) {
                throw notSwitched("other members of the cluster are behind: see minidote status");
            }
        }
    }

    private void makeReadOnly(long deadline) throws InterruptedException {
        var undo = new ArrayList<Runnable>();
        try {
            for (var primary : primaries) {
                refuseWrites(
                        primary,
                        words ->
                                undo.add(() ->
                                        attempt(
                                                primary,
                                                "it still needs " + String.join(" ", words),
                                                words)));
            }
            sources.requireSameSlots();
            // The pause may have ended early, so the offsets are compared again.
            for (var info : awaitCommands(deadline, true)) {
                if (sources.isCluster() && !info.text("role").equals("master")) {
                    throw notSwitched("a primary has failed over; repeat the command");
                }
                if (info.text("slave_read_only").equals("0")) {
                    throw notSwitched(
                            "the source would still take writes; set replica-read-only to yes");
                }
            }
        } catch (ImportFailed failed) {
            undo.forEach(Runnable::run);
            throw failed;
        }
    }

    /// @param undo gets the requests that let it take writes again
    private void refuseWrites(Primary primary, Consumer<String[]> undo) {
        if (sources.isCluster()) {
            NO_WRITES.forEach((name, value) -> {
                var before = primary.call("CONFIG", "GET", name).texts();
                primary.call("CONFIG", "SET", name, value);
                undo.accept(new String[] {"CONFIG", "SET", name, before.getLast()});
            });
        } else {
            primary.call("REPLICAOF", "127.0.0.1", "0");
            undo.accept(new String[] {"REPLICAOF", "NO", "ONE"});
        }
    }

    /// Runs the command of --publish, and returns whether it has succeeded.
    static boolean publish(String command) throws InterruptedException {
        try {
            return command.isEmpty()
                    || new ProcessBuilder("sh", "-c", command).inheritIO().start().waitFor() == 0;
        } catch (IOException _) {
            return false;
        }
    }

    static ImportFailed notSwitched(String why) {
        return new ImportFailed("not switched: " + why);
    }
}
