package io.minidote.migration.importing;

import io.minidote.base.Bytes;
import io.minidote.crdt.Pieces;
import io.minidote.doors.redis.rdb.DocumentDivider;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.rdb.RdbValue;
import io.minidote.migration.importing.Load.Existing;
import io.minidote.migration.importing.Position.Phase;
import io.minidote.migration.load.Progress;
import io.minidote.shard.Slots;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Puts the items of one source into the transactions of a [Load].
final class Loader extends Destination {

    /// The weight of a command without its words.
    private static final int CALL_WEIGHT = 400;

    /// Commands whose effects can be far larger than their words. Each ends its transaction.
    private static final Pattern COPYING =
            Pattern.compile("COPY|MOVE|RENAME.*|SORT|SWAPDB|BITOP|GEORADIUS.*|.*STORE");

    /// Commands that a primary passes on while keys or whole slots come or go.
    private static final Pattern MOVING_SLOTS = Pattern.compile("RESTORE-ASKING|CLUSTER|TRIMSLOTS");

    final Load load;
    private final int source;

    /// The slots of a primary of a Redis Cluster; null for any other source.
    private final @Nullable BitSet slots;

    private boolean startsOver;
    private long time;

    Loader(Load load, int source, Progress progress) {
        super(load.router, progress);
        this.load = load;
        this.source = source;
        slots = load.sources.isCluster() ? load.sources.slots().get(source) : null;
    }

    private void exclusively(Runnable work) {
        var _ =
                load.exclusively(() -> {
                    work.run();
                    return this;
                });
    }

    /// Whether the source has the slot of a key.
    boolean owns(Bytes key) {
        return slots == null || slots.get(Slots.of(key));
    }

    /// Continues in a history that shares the commands up to `fork` with the earlier one.
    ///
    /// @return false if a shard has writes after the fork
    boolean continueIn(String history, long fork) {
        return load.exclusively(() -> {
            if (load.positions(source).stream()
                    .anyMatch(at -> !at.source().equals(history) && !at.isWithin(fork))) {
                return false;
            }
            for (var pipeline : load.pipelines) {
                if (!pipeline.positions[source].source().equals(history)) {
                    pipeline.positions[source] = pipeline.positions[source].in(history, fork);
                }
            }
            return true;
        });
    }

    /// Lets the next [#begin] delete all keys of the source.
    void startOver() {
        startsOver = true;
    }

    /// The positions of the unfinished import at the shards, the earliest first.
    ///
    /// @throws ImportFailed if no import may run
    List<Position> unfinished() {
        return load.exclusively(
                () -> load.findUnfinished() ? load.positions(source) : List.of(Position.NONE));
    }

    @Override
    Position begin(Position start, boolean hasCommands) {
        if (hasCommands && load.existing == Existing.REPLACE) {
            throw new ImportFailed(
                    "--replace can't import commands, because other keys would change their results; import an RDB file");
        }
        return load.exclusively(() -> {
            if (hasCommands) {
                time = 0;
                advance(0);
            }
            var from = prepare(start, hasCommands);
            commit(from);
            return from;
        });
    }

    private Position prepare(Position start, boolean hasCommands) {
        if (!load.findUnfinished()) {
            // Commands would also see keys that have expired.
            load.beginAnew(load.existing == Existing.FLUSH || hasCommands);
        }
        var stored = load.positions(source).getFirst();
        if (stored.phase() == Phase.NONE) {
            return start;
        }
        if (startsOver) {
            startsOver = false;
            discard(true);
            return start;
        }
        if (!stored.isOf(start)) {
            throw Load.cannotResume(
                    stored.phase() == Phase.FLUSH
                            ? "it had not deleted all keys yet"
                            : "it had another source or other options, or the source has changed or restarted");
        }
        if (start.phase() != Phase.SNAPSHOT && start.phase() != Phase.SHARED_SNAPSHOT) {
            progress.note("resuming the unfinished import");
            return stored;
        }
        if (load.hasOtherKeys()) {
            throw Load.cannotResume("other clients have added keys");
        }
        progress.note("the snapshot was interrupted; copying a new one");
        discard(start.phase() == Phase.SNAPSHOT);
        return start;
    }

    /// Gives up the earlier copy of the source.
    private void discard(boolean deletes) {
        if (load.sources.count() == 1) {
            load.beginAnew(deletes);
        } else if (deletes) {
            clear(Position.FLUSH, 0, Long.MAX_VALUE);
        }
    }

    /// It takes many transactions, and is repeated after an interruption.
    private void clear(Position at, long fromDatabase, long toDatabase) {
        commit(at);
        for (var pipeline : load.pipelines) {
            if (!pipeline.positions[source].isPast(at)) {
                pipeline.clear(fromDatabase, toDatabase, slots);
            }
        }
    }

    /// Declares that the source ran all further commands after this time.
    void advance(long millis) {
        time = Math.max(time, millis);
        exclusively(() -> load.hold(source, time));
    }

    /// The name of a command in capital letters; empty for data.
    static String command(Item item) {
        return item instanceof Item.Call
                ? item.words().getFirst().text().toUpperCase(Locale.ROOT)
                : "";
    }

    static boolean isFlush(Item item) {
        var command = command(item);
        return command.equals("FLUSHALL") || command.equals("FLUSHDB");
    }

    @Override
    void add(Item item, Position before) {
        if (isFlush(item)) {
            progress.count(item);
            var all = command(item).equals("FLUSHALL");
            exclusively(() ->
                    clear(
                            before,
                            all ? 0 : item.database(),
                            all ? Long.MAX_VALUE : item.database() + 1));
        } else {
            DocumentDivider.divide(
                    item, capacity.sizes(), part -> addTogether(List.of(part), before, before));
        }
    }

    /// Puts items into one transaction at each shard.
    ///
    /// @param after the position that is stored if another source ends these transactions
    void addTogether(List<Item> items, Position before, Position after) {
        exclusively(() -> {
            reach(before);
            makeRoom(items);
            for (var item : items) {
                progress.count(item);
                var taken = slots == null ? item : ofPrimary(item, slots);
                if (taken != null) {
                    router.route(
                            taken,
                            (part, shard) -> put(part, load.pipelines.get(shard), before, after));
                }
            }
            reach(after);
        });
    }

    private void makeRoom(List<Item> items) {
        var more = 0L;
        for (var item : items) {
            more += weight(item);
        }
        for (var pipeline : load.pipelines) {
            if (!pipeline.hasRoom(more)) {
                load.send();
            }
        }
    }

    private void put(Item item, Pipeline pipeline, Position before, Position after) {
        var stored = pipeline.positions[source];
        if (!stored.isPast(before)) {
            pipeline.add(item, weight(item));
        } else if (after.isPast(stored)) {
            throw Load.cannotResume(
                    "the limits have changed while a shard has a part of a large transaction");
        }
    }

    /// Checks an item of a Redis Cluster. Clients change functions at all primaries, so a load may
    /// be repeated, and other changes count only at the first one.
    private @Nullable Item ofPrimary(Item item, BitSet owned) {
        if (source > 0 && IndexCommands.includes(item)) {
            return null; // each primary has the same indexes
        }
        if (command(item).equals("FUNCTION") && item.words().size() > 1) {
            if (item.words().get(1).text().equalsIgnoreCase("LOAD")) {
                return Item.library(item.words().getLast());
            }
            if (source > 0) {
                progress.omit(
                        "FUNCTION DELETE, FLUSH and RESTORE, which are taken only from the primary with the lowest slots");
                return null;
            }
        }
        if (item instanceof Item.Data data
                ? data.piece().verb() != Pieces.Verb.SKIPPED && !owned.get(Slots.of(data.key()))
                : MOVING_SLOTS.matcher(command(item)).matches()) {
            throw Sources.resharded(load.sources.servers().get(source));
        }
        return item;
    }

    /// An estimate of the item's bytes in a transaction, where each effect may repeat the key.
    long weight(Item item) {
        var words = item.words();
        var key =
                item instanceof Item.Data data
                        ? data.key()
                        : words.get(Math.min(1, words.size() - 1));
        var sum = (long) words.size() * (RdbValue.WORD_WEIGHT + key.length());
        for (var word : words) {
            sum += word.length();
        }
        return item instanceof Item.Data
                ? sum
                : sum + (COPYING.matcher(command(item)).matches() ? capacity.batch() : CALL_WEIGHT);
    }

    private void reach(Position position) {
        for (var pipeline : load.pipelines) {
            if (!pipeline.positions[source].isPast(position)) {
                pipeline.positions[source] = position;
            }
        }
    }

    @Override
    void commit(Position reached) {
        exclusively(() -> {
            reach(reached);
            load.send();
            load.drain();
        });
    }
}
