package io.minidote.cli.importing;

import io.minidote.local.Reply;
import io.minidote.local.RespConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Ends an import that follows its source, at a moment when both have the same data.
///
/// The source holds its writes until the cluster has all earlier ones. Then it becomes a replica of
/// port 0, where no server can listen. So it keeps its data, and refuses the held writes and all
/// later ones with READONLY. A refused write has not happened, and is safe to repeat.
public final class Switchover {

    /// @param patience the maximum wait for a small lag, before writes are held
    /// @param pause the maximum wait for the last writes, while new ones are held
    /// @param publish a shell command that directs clients to the cluster, or empty
    public record Options(
            Duration patience, Duration pause, boolean allowsSkipped, String publish) {}

    /// The time after which the source lets held writes go on if this process has died, beyond the
    /// pause of the options.
    private static final Duration RESERVE = Duration.ofSeconds(5);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(1);

    /// The time for clients to read their refusals before they are disconnected.
    private static final Duration LAST_REPLIES = Duration.ofMillis(100);

    private final SourceServer source;
    private final RespConnection connection;
    private final TargetNode node;
    private final Options options;

    /// The other members that the node can reach.
    private final long members;

    private Switchover(
            SourceServer source, RespConnection connection, TargetNode node, Options options) {
        this.source = source;
        this.connection = connection;
        this.node = node;
        this.options = options;
        members =
                node.info("replication").fields().entrySet().stream()
                        .filter(field -> field.getKey().matches("member\\d+"))
                        .map(field -> List.of(field.getValue().split(",", -1)))
                        .filter(member ->
                                member.containsAll(List.of("connected=true", "state=member"))
                                        && !member.contains("cut_off=true"))
                        .count();
    }

    public static void run(SourceServer source, TargetNode node, Options options, Progress progress)
            throws InterruptedException {
        try (var connection = source.connect()) {
            new Switchover(source, connection, node, options).run(progress);
        } catch (IOException lost) {
            throw source.unreachable(lost);
        }
    }

    private void run(Progress progress) throws IOException, InterruptedException {
        var info = source.info(connection);
        if (!info.text("role").equals("master") && !info.text("master_port").equals("0")) {
            throw notSwitched(source + " is a replica; name its primary");
        }
        awaitSmallLag();
        var began = System.nanoTime();
        source.call(
                connection,
                "CLIENT",
                "PAUSE",
                Long.toString(options.pause().plus(RESERVE).toMillis()),
                "WRITE");
        boolean isPublished;
        try {
            var deadline = began + options.pause().toNanos();
            awaitCommands(deadline);
            awaitMembers(deadline);
            makeReadOnly(deadline);
            node.endImport();
            isPublished = publish();
        } finally {
            connection.call("CLIENT", "UNPAUSE");
        }
        var held = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
        progress.say(
                "switched: writes were held for %d ms; %d replicas have all updates, and %s is read-only",
                held, members + 1, source);
        if (!isPublished) {
            throw new ImportFailed(
                    "the switch is done, but the command of --publish failed: direct the clients to the cluster");
        }
        Thread.sleep(LAST_REPLIES);
        for (var type : List.of("normal", "pubsub")) {
            if (connection.call("CLIENT", "KILL", "TYPE", type)
                    instanceof Reply.Failure(var error)) {
                progress.note(
                        "clients are still connected to the source, and read old data: %s", error);
            }
        }
    }

    /// Rehearses the wait of the switch until it is short.
    private void awaitSmallLag() throws IOException, InterruptedException {
        var deadline = System.nanoTime() + options.patience().toNanos();
        for (var allowed = options.pause().toNanos() / 50; ; allowed += allowed / 8) {
            var began = System.nanoTime();
            awaitCommands(deadline);
            var lag = System.nanoTime() - began;
            awaitMembers(deadline);
            if (lag <= Math.min(allowed, options.pause().toNanos() / 2)
                    || System.nanoTime() - deadline > 0) {
                return;
            }
        }
    }

    /// Waits until the node has all commands that the source has run so far.
    private InfoFields awaitCommands(long deadline) throws IOException, InterruptedException {
        var info = InfoFields.of(source.call(connection, "INFO", "replication").text());
        while (true) {
            var state = node.state();
            var position =
                    state.position()
                            .orElseThrow(() ->
                                    notSwitched(
                                            "no import is running; start `minidote import --follow`, and wait for its first lag"));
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
            if (follows && lag <= 0) {
                return info;
            }
            if (System.nanoTime() - deadline > 0) {
                throw notSwitched(
                        follows
                                ? "the import is still %d bytes behind; is `minidote import --follow` running?"
                                        .formatted(lag)
                                : "the import does not follow %s yet".formatted(source));
            }
            Thread.sleep(LOOK_AGAIN);
        }
    }

    /// WAIT covers everything that the latest request for the state has seen.
    private void awaitMembers(long deadline) {
        var millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
        if (node.call("WAIT", Long.toString(members), Long.toString(millis)).number() < members) {
            throw notSwitched("other members of the cluster are behind: see minidote status");
        }
    }

    private void makeReadOnly(long deadline) throws IOException, InterruptedException {
        source.call(connection, "REPLICAOF", "127.0.0.1", "0");
        try {
            // The pause may have ended early, so the offset is compared again.
            if (awaitCommands(deadline).text("slave_read_only").equals("0")) {
                throw notSwitched(
                        source + " would still take writes; set replica-read-only to yes");
            }
        } catch (ImportFailed failed) {
            source.call(connection, "REPLICAOF", "NO", "ONE");
            throw failed;
        }
    }

    private boolean publish() throws InterruptedException {
        try {
            return options.publish().isEmpty()
                    || new ProcessBuilder("sh", "-c", options.publish())
                                    .inheritIO()
                                    .start()
                                    .waitFor()
                            == 0;
        } catch (IOException _) {
            return false;
        }
    }

    private static ImportFailed notSwitched(String why) {
        return new ImportFailed("not switched: " + why);
    }
}
