package io.minidote.migration.importing;

import io.minidote.client.RespConnection;
import io.minidote.doors.redis.ingest.ItemCodec;
import io.minidote.doors.redis.ingest.JsonDialect;
import io.minidote.doors.redis.rdb.CommandReader;
import io.minidote.doors.redis.rdb.Item;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Applies the commands that arrive on one link, and reports the lag.
final class CommandStream {

    /// The clock of a source may be set back, or differ from that of its primary, by this much.
    private static final Duration CLOCK_MARGIN = Duration.ofMinutes(1);

    private static final int MOST_SAMPLES = 10_000;

    /// An offset that the source had reached.
    ///
    /// @param sourceMillis its time then; 0 if commands of earlier times may still follow
    /// @param nanos by [System#nanoTime]
    private record Sample(long offset, long sourceMillis, long nanos) {}

    private final SourceServer source;
    private final ReplicaLink link;
    private final Loader loader;
    private final Comparison comparison;
    private final boolean mirrors;
    private final JsonDialect dialect;
    private final CommandReader commands;

    /// The offset of the source minus the position in the link's input.
    private final long shift;

    private final Deque<Sample> unreached = new ArrayDeque<>();
    private @Nullable RespConnection control;

    /// The end of the commands that the loader has.
    private Position position;

    /// The commands after the position: the beginning of a transaction of the source.
    private final List<Item> open = new ArrayList<>();

    private long openWeight;

    /// The end of the latest command that changes data.
    private long written;

    /// The position that the shards have.
    private @Nullable Position committed;

    CommandStream(
            SourceServer source,
            ReplicaLink link,
            Loader loader,
            Comparison comparison,
            Position position,
            boolean mirrors,
            JsonDialect dialect) {
        this.dialect = dialect;
        this.source = source;
        this.link = link;
        this.loader = loader;
        this.position = position;
        this.comparison = comparison;
        this.mirrors = mirrors;
        written = position.offset() - position.quiet();
        commands = loader.capacity.commands(link.in, position.database());
        shift = position.offset() - link.in.position();
    }

    /// Returns the node's position when the link is lost.
    Position run() {
        loader.progress.expect(0);
        try {
            report();
            while (true) {
                if (!commands.isInTransaction()) {
                    compare();
                }
                if (link.hasInput(comparison.isReady() && !commands.isInTransaction() ? 0 : 100)) {
                    readCommand();
                    if (!link.hasInput(0)) {
                        commit();
                    }
                }
                if (loader.progress.isDue()) {
                    report();
                }
            }
        } catch (IOException lost) {
            commit();
            loader.progress.note(
                    "lost the connection to %s at offset %,d (%s); connecting again",
                    source, position.offset(), source.whyEnded(lost));
            return position;
        } finally {
            closeControl();
            comparison.close();
        }
    }

    private void compare() {
        comparison.step(
                source,
                position,
                !link.hasInput(0),
                () -> {
                    if (!position.equals(committed)) {
                        commit();
                    }
                });
        if (position.isUnsure() != comparison.isUnsure()) {
            position = position.unsure(comparison.isUnsure());
            commit();
        }
    }

    private Position here() {
        var offset = shift + link.in.position();
        return new Position(
                Position.Phase.COMMANDS,
                position.source(),
                offset,
                commands.database(),
                0,
                offset - written,
                comparison.isUnsure());
    }

    /// A transaction of the source stays whole, unless it flushes or may be too large for the node.
    private void readCommand() throws IOException {
        var before = here();
        var item = commands.next();
        if (item != null && !Loader.command(item).endsWith("PUBLISH")) {
            written = shift + link.in.position();
        }
        if (item != null && Loader.isFlush(item)) {
            flush(item, before);
            return;
        }
        if (item != null && comparison.admits(item, dialect)) {
            var weight = loader.weight(item);
            if (openWeight + weight > loader.capacity.transaction() / 2) {
                passOn(before);
            }
            open.add(dialect.translated(item));
            openWeight += weight;
        }
        if (!commands.isInTransaction()) {
            passOn(here());
        }
    }

    private void flush(Item item, Position before) {
        var cause =
                String.format(
                        Locale.ROOT,
                        "%s ran %s at offset %,d",
                        source,
                        ItemCodec.name(item),
                        before.offset());
        if (!mirrors) {
            commit();
            throw new ImportFailed(
                    cause
                            + ". The cluster has the data from before; --mirror deletes it here too and continues, --abandon keeps it");
        }
        loader.progress.note("%s; deleting the keys here too", cause);
        passOn(before);
        loader.add(item, before);
        position = here();
    }

    private void passOn(Position end) {
        loader.addTogether(open, position, end);
        open.clear();
        openWeight = 0;
        position = end;
    }

    private void commit() {
        loader.commit(position);
        committed = position;
        link.applied(position.offset());
    }

    /// The lag in time is the age of the oldest offset that the node has not reached.
    private void report() {
        commit();
        var newest = sample();
        while (!unreached.isEmpty() && unreached.element().offset() <= position.offset()) {
            loader.advance(unreached.remove().sourceMillis() - CLOCK_MARGIN.toMillis());
        }
        var seconds =
                unreached.isEmpty()
                        ? 0
                        : TimeUnit.NANOSECONDS.toSeconds(
                                System.nanoTime() - unreached.element().nanos());
        var lag =
                newest == null
                        ? "unknown"
                        : String.format(
                                Locale.ROOT,
                                "%,d bytes, under %,d s",
                                Math.max(0, newest.offset() - position.offset()),
                                seconds + 1);
        loader.progress.note(
                "following: %,d commands applied, lag %s", loader.progress.commands(), lag);
    }

    /// Returns null if the source does not answer. The received commands are applied all the same.
    private @Nullable Sample sample() {
        try {
            if (control == null) {
                control = source.connect();
            }
            var info = source.info(control);
            link.isAwaited(info.find("shutdown_in_milliseconds").isPresent());
            loader.load.sources.requireSameSlots(source, control);
            if (!info.text("master_replid").equals(position.source())) {
                return null;
            }
            var millis =
                    info.number("server_time_usec", 1_000 * System.currentTimeMillis()) / 1_000;
            var sample =
                    new Sample(
                            info.number("master_repl_offset", 0),
                            info.text("master_link_status").equals("down") ? 0 : millis,
                            System.nanoTime());
            if (unreached.size() < MOST_SAMPLES) {
                unreached.add(sample);
            }
            return sample;
        } catch (IOException _) {
            closeControl();
            return null;
        }
    }

    private void closeControl() {
        if (control != null) {
            control.close();
            control = null;
        }
    }
}
