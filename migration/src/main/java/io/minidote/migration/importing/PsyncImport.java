package io.minidote.migration.importing;

import io.minidote.base.Bytes;
import io.minidote.client.InfoFields;
import io.minidote.doors.redis.ingest.JsonDialect;
import io.minidote.doors.redis.rdb.BadInput;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.rdb.RdbFile;
import io.minidote.migration.importing.Position.Phase;
import io.minidote.migration.load.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Copies a server as its replica: a snapshot, and on request the commands after it.
final class PsyncImport {

    /// Begins the replication id of a Minidote node, and so of each server that replicates one.
    private static final String OWN_HISTORY =
            HexFormat.of().formatHex(Bytes.of("minidote").toArray());

    private static final Pattern FULL = Pattern.compile("\\+FULLRESYNC (\\w+) (\\d{1,18})");
    private static final Duration RETRY_EVERY = Duration.ofMillis(200);

    /// It changes with a failover.
    private SourceServer source;

    private JsonDialect dialect = JsonDialect.UNKNOWN;

    private final Destination destination;
    private final Progress progress;
    private final Path spool;

    /// The position in the commands that the node has reached.
    private @Nullable Position position;

    /// The time at which the link was last lost, by [System#nanoTime].
    private OptionalLong lostAt = OptionalLong.empty();

    public PsyncImport(SourceServer source, Destination destination, Path spool) {
        this.source = source;
        this.destination = destination;
        this.spool = spool;
        progress = destination.progress;
    }

    /// Copies one snapshot.
    public void copy() {
        if (destination instanceof Loader loader
                && loader.unfinished().getFirst().phase() == Phase.SCAN) {
            ScanImport.run(source, destination);
            return;
        }
        try (var link = new ReplicaLink(source, spool, progress)) {
            var reply = synchronize(link, prepare(), false);
            if (reply != null) {
                destination.commit(snapshot(link, reply, false));
                return;
            }
        } catch (IOException lost) {
            throw source.ended(lost);
        } catch (BadInput wrong) {
            throw source.sent(wrong);
        }
        ScanImport.run(source, destination);
    }

    /// Follows all sources until another command ends the import.
    ///
    /// @param mirrors whether to delete the keys of a source when it is flushed or sends a new
    ///   snapshot
    public static void follow(Load load, Path spool, boolean mirrors, Progress progress)
            throws InterruptedException {
        var servers = load.sources.servers();
        try (var threads = Executors.newCachedThreadPool()) {
            var ends = new ExecutorCompletionService<Loader>(threads);
            for (var i = 0; i < servers.size(); i++) {
                var loader = load.destination(i);
                var replication = new PsyncImport(servers.get(i), loader, spool);
                var _ =
                        ends.submit(() -> {
                            replication.follow(loader, mirrors);
                            return loader;
                        });
            }
            try {
                for (var i = 0; i < servers.size(); i++) {
                    ends.take().get();
                }
            } finally {
                threads.shutdownNow();
            }
        } catch (ExecutionException stopped) {
            if (stopped.getCause() instanceof ImportFailed failed
                    && failed.reason() == ImportFailed.Reason.ENDED) {
                progress.say("%s", String.valueOf(failed.getMessage()));
                return;
            }
            throw stopped.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(stopped);
        }
        load.sources.requireSameSlots();
        load.finish();
        throw new ImportFailed(
                "the keys are copied, but the import can't follow a source that forbids PSYNC");
    }

    /// Returns only after a copy by SCAN.
    private void follow(Loader loader, boolean mirrors) throws InterruptedException {
        var stored = loader.unfinished().getFirst();
        position = stored.phase() == Phase.COMMANDS ? loader.begin(stored, true) : null;
        var comparison = new Comparison(loader);
        if (stored.isUnsure()) {
            comparison.doubtAll();
        }
        while (true) {
            try {
                var from = prepare();
                try (var link = new ReplicaLink(source, spool, progress)) {
                    var reply = synchronize(link, from, true);
                    if (reply == null) {
                        ScanImport.run(source, loader);
                        return;
                    }
                    followOn(link, reply, loader, comparison, mirrors);
                }
            } catch (BadInput wrong) {
                throw source.sent(wrong);
            } catch (IOException lost) {
                if (position == null
                        || lostAt.isEmpty()
                        || System.nanoTime() - lostAt.getAsLong()
                                > SourceServer.PATIENCE.toNanos()) {
                    throw source.ended(lost);
                }
                loader.commit(position); // notices the end of the import
            }
            Thread.sleep(RETRY_EVERY);
        }
    }

    /// Returns when the link is lost.
    private void followOn(
            ReplicaLink link, String reply, Loader loader, Comparison comparison, boolean mirrors)
            throws IOException {
        if (position != null && reply.startsWith("+CONTINUE")) {
            var history = reply.substring("+CONTINUE".length()).strip();
            if (!history.isEmpty() && !history.equals(position.source())) {
                position = continueIn(history, position, loader);
            }
        } else {
            if (position != null) {
                loader.commit(position);
                startOver(position, reply, mirrors);
                loader.startOver();
                position = null;
            }
            position = snapshot(link, reply, true);
            loader.commit(position);
            progress.say("imported %s", progress.counts());
        }
        position =
                new CommandStream(source, link, loader, comparison, position, mirrors, dialect)
                        .run();
        lostAt = OptionalLong.of(System.nanoTime());
    }

    /// Finds the server and the offset at which the import continues after a failover.
    ///
    /// The old primary has sent pings and Sentinel's messages that the new one lacks. So it has to
    /// fetch all data, and forgets its history. The import goes back to the last shared command.
    private InfoFields afterFailover(Position reached, InfoFields info) throws IOException {
        var history = reached.source();
        var isDown = info.text("master_link_status").equals("down");
        var knows =
                info.text("master_replid").equals(history)
                        || info.text("master_replid2").equals(history);
        if (info.number("master_port", 0) > 0 && (isDown || !knows)) {
            var primary = source.at(info.text("master_host"), (int) info.number("master_port", 0));
            try (var connection = primary.connect()) {
                var its = primary.info(connection);
                if (its.text("master_replid2").equals(history)) {
                    progress.note(
                            "%s has become a replica; following %s in its place", source, primary);
                    source = primary;
                    return its;
                }
            } catch (IOException | ImportFailed _) {
                // The named server decides.
            }
        }
        if (isDown) {
            throw new IOException("it is a replica without a link to its primary");
        }
        return info;
    }

    /// The last offset that the history of a server shares with its earlier one.
    private static long fork(InfoFields info) {
        return info.number("second_repl_offset", 0) - 1;
    }

    /// PSYNC has checked only the earliest position. Another shard may have writes that the new
    /// primary lacks.
    private Position continueIn(String history, Position reached, Loader loader)
            throws IOException {
        try (var connection = source.connect()) {
            var fork = fork(source.info(connection));
            if (!loader.continueIn(history, fork)) {
                throw Load.cannotResume("a shard has writes that %s has lost".formatted(source));
            }
            progress.note("the source has failed over or restarted, and continues without a gap");
            return reached.in(history, fork);
        }
    }

    private void startOver(Position reached, String reply, boolean mirrors) {
        var cause =
                String.format(
                        Locale.ROOT,
                        "%s can't continue at offset %,d: %s",
                        source,
                        reached.offset(),
                        reply.contains(reached.source())
                                ? "its repl-backlog-size was too small for the break"
                                : "it has restarted or failed over, or is another server");
        if (!mirrors) {
            throw new ImportFailed(
                    cause
                            + ". The imported data is unchanged; --flush replaces it by a new copy, --abandon keeps it");
        }
        progress.note("%s; replacing all keys by a new copy", cause);
    }

    /// Checks the source. Returns the position for PSYNC, or null for a snapshot.
    private @Nullable Position prepare() throws IOException {
        InfoFields info;
        try (var connection = source.connect()) {
            var text = source.call(connection, "INFO").text();
            info = InfoFields.of(text);
            dialect = JsonDialect.ofServer(text);
        }
        inspect(source, info);
        progress.expect(info.keys());
        if (position == null) {
            progress.note("waiting for a snapshot of %s", source);
            return null;
        }
        info = afterFailover(position, info);
        return info.text("master_replid2").equals(position.source())
                        && position.isWithin(fork(info))
                ? position.in(position.source(), fork(info))
                : position;
    }

    /// Returns the reply to PSYNC, or null if the source forbids it.
    private @Nullable String synchronize(ReplicaLink link, @Nullable Position from, boolean follows)
            throws IOException {
        var reply = link.synchronize(from, follows);
        if (!reply.startsWith("-")) {
            if (reply.contains(OWN_HISTORY)) {
                throw loop(source);
            }
            return reply;
        }
        var refusal = source.refusal("PSYNC", reply.substring(1));
        if (position != null) {
            throw refusal;
        }
        progress.note("%s", String.valueOf(refusal.getMessage()));
        return null;
    }

    /// Refuses a Sentinel, and a source whose data may be that of the target, which --flush would
    /// delete at both.
    static void inspect(SourceServer source, InfoFields info) {
        if (info.find("sentinel_masters").isPresent()) {
            var primaries =
                    info.fields().keySet().stream()
                            .filter(name -> name.matches("master\\d+"))
                            .map(name -> InfoFields.ofList(info.text(name)))
                            .map(primary ->
                                    "%s://%s (%s)"
                                            .formatted(
                                                    source.tls().isPresent() ? "rediss" : "redis",
                                                    primary.text("address"),
                                                    primary.text("name")))
                            .collect(Collectors.joining(", "));
            throw new ImportFailed(
                    source
                            + " is a Sentinel, which has no data; name one of its primaries: "
                            + primaries);
        }
        if (!info.text("minidote_version").isEmpty()
                || info.text("master_replid").startsWith(OWN_HISTORY)) {
            throw loop(source);
        }
    }

    private static ImportFailed loop(SourceServer source) {
        return new ImportFailed(
                source
                        + " is a Minidote node or replicates one; `import --follow` at the node itself moves a database, and `backup` and `restore` copy it");
    }

    /// Reads a snapshot. Returns the position after it.
    private Position snapshot(ReplicaLink link, String reply, boolean follows) throws IOException {
        var in = link.in;
        var full = FULL.matcher(reply);
        in.require(full.matches(), "the reply to PSYNC is unknown");
        var history = full.group(1);
        var size = link.line();
        if (size.startsWith("-")) {
            throw source.refusal("a snapshot", size.substring(1));
        }
        var start = in.position();
        progress.follow(
                () -> in.position() - start, Bytes.of(size.replace("$", "")).integer().orElse(0));
        var file = new RdbFile(in, destination.capacity.sizes());
        var phase =
                destination instanceof Loader loader
                                && loader.load.existing == Load.Existing.REPLACE
                        ? Phase.SHARED_SNAPSHOT
                        : Phase.SNAPSHOT;
        destination.begin(new Position(phase, history, 0, 0), follows);
        file.read(item ->
                destination.add(
                        item,
                        new Position(
                                phase,
                                history,
                                progress.keys()
                                        + (item.continues() || item instanceof Item.Call ? 0 : 1),
                                0)));
        var found =
                size.startsWith("$EOF:")
                        ? "$EOF:" + Bytes.owning(in.bytes(40)).text()
                        : "$" + (in.position() - start);
        in.require(size.equals(found), "the snapshot has another length than was announced");
        return follows
                ? new Position(
                        Phase.COMMANDS,
                        history,
                        Long.parseLong(full.group(2)),
                        file.streamDatabase())
                : new Position(phase, history, progress.keys(), 0);
    }
}
