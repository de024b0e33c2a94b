package io.minidote.store;

import java.lang.invoke.VarHandle;

/// Replaced records of a [Table], each kept until no reader can reach it.
///
/// A record is visible to the versions from its own up to the one that replaced it. Once the views
/// of all older versions are gone, its block is free. While an old view is pinned, the records that
/// it sees are kept. The records between these and the newest ones are removed from their chains.
/// So a view that is held for long costs one record for each key changed since, and not one for
/// each change.
///
/// A reader that follows a chain to an old record may be at a record that is removed from it. That
/// memory is reused only after another collection, and [#reuses] changes before that: a reader that
/// notices the change searches again.
final class Retired {

    /// The key of the record was removed, not given another value.
    private static final int ENDED = 1;

    /// Numbers of an entry: record and successor; version of the successor, kind of block, flags.
    private static final int NUMBERS = 2;

    private static final int REPLACED_NUMBERS = NUMBERS + 1;

    /// Number of records loaded at a time.
    private static final int TOGETHER = 64;

    private static final int KEPT_NUMBERS = NUMBERS + 2;

    private static final int MANY_DELAYED = 1 << 18;

    private final Records records;
    private final Places places;
    private final Views views;

    /// In the order of versions. Each entry includes the version of the record itself, because
    /// loading it again would take long.
    private final LongQueue replaced = new LongQueue();

    /// The records that pinned views see. Each entry has the newest view that was pinned at that
    /// time, and the place that is removed together with the record.
    private final LongQueue kept = new LongQueue();

    /// Bytes of the records in [#kept].
    private long keptBytes;

    /// Bytes of all records here.
    private long allBytes;

    /// The records that were removed from their chains since the last collection.
    private final LongQueue unlinked = new LongQueue();

    /// Number of records that were kept, or removed from their chains, since no view was pinned.
    private long delayed;

    /// The number of them at which [#suspectsPins] is true next.
    private long suspicious = MANY_DELAYED;

    private volatile long reuses;

    /// Never used: without it the compiler would remove the reads in [#load].
    @SuppressWarnings("UnusedVariable")
    private long loaded;

    Retired(Records records, Places places, Views views) {
        this.records = records;
        this.places = places;
        this.views = views;
    }

    /// @param successor the record that replaces it, or 0
    void add(int record, int successor, long version) {
        var ended = successor != 0 && records.form(successor) == Records.GONE ? ENDED : 0;

        add(record, records.kind(record) << 8 | ended, records.version(record), successor, version);
    }

    /// The same if the values of both records are bytes.
    ///
    /// @param from the version of the record
    void addBytes(int record, int kind, long from, int successor, long version) {
        add(record, kind << 8, from, successor, version);
    }

    private void add(int record, int kindAndFlags, long from, int successor, long version) {
        replaced.add((long) record << 32 | Integer.toUnsignedLong(successor));
        replaced.add(version << 16 | kindAndFlags);
        replaced.add(from);
        allBytes += bytes(kindAndFlags);
    }

    /// Whether the latest record was replaced in this version.
    boolean hasAnyOf(long version) {
        return !replaced.isEmpty()
                && until(replaced.get(replaced.size() - REPLACED_NUMBERS + 1)) == version;
    }

    long allBytes() {
        return allBytes;
    }

    /// Number of replaced records that are not free yet.
    int size() {
        return replaced.size() / REPLACED_NUMBERS
                + kept.size() / KEPT_NUMBERS
                + unlinked.size() / NUMBERS;
    }

    /// Bytes that can't be reused because of old views. Most of these views are gone already, but
    /// have lived so long that only a collection of the whole heap detects it.
    long keptBytes() {
        return keptBytes;
    }

    /// Whether pinned views have cost so much time that a collection should find out if they are
    /// gone. The last view of an idle node has lived long, and would stay pinned under any later
    /// load.
    ///
    /// It is true ever more rarely while views stay pinned.
    boolean suspectsPins() {
        if (views.pinnedCount() == 0) {
            delayed = 0;
            suspicious = MANY_DELAYED;
        }
        if (delayed < suspicious) {
            return false;
        }
        suspicious *= 2;
        return true;
    }

    /// The number of times that memory was reused which a reader may have been reading.
    long reuses() {
        return reuses;
    }

    /// Frees records that no reader can reach any more.
    ///
    /// @param most maximum number of records to examine, so that no batch has to wait for long
    /// @param version of the current batch
    /// @return whether it has reached `most`
    boolean reclaim(int most, long version) {
        if (views.look() && !unlinked.isEmpty()) {
            reuses++;
            VarHandle.fullFence();
            for (var i = 0; i < unlinked.size(); i += NUMBERS) {
                free(unlinked.get(i), unlinked.get(i + 1));
            }
            unlinked.drop(unlinked.size());
        }
        var left = most;
        while (left-- > 0 && !kept.isEmpty() && views.areGone(kept.get(NUMBERS))) {
            keptBytes -= bytes(kept.get(1));
            end(kept.get(0), kept.get(1), (int) kept.get(NUMBERS + 1), version);
            kept.drop(KEPT_NUMBERS);
        }
        for (var i = 0;
                left-- > 0 && !replaced.isEmpty() && until(replaced.get(1)) <= views.gone() + 1;
                i++) {
            if (i % TOGETHER == 0 && views.isPinned(0, until(replaced.get(1)))) {
                load();
            }
            examine(replaced.get(0), replaced.get(1), replaced.get(NUMBERS), version);
            replaced.drop(REPLACED_NUMBERS);
        }
        return left < 0;
    }

    /// Loads the records that [#examine] will examine next, all at once.
    private void load() {
        for (var i = 0; i < Math.min(TOGETHER, replaced.size() / REPLACED_NUMBERS); i++) {
            var at = i * REPLACED_NUMBERS;
            if (views.isPinned(replaced.get(at + NUMBERS), until(replaced.get(at + 1)))) {
                continue; // it is kept without being read
            }
            var names = replaced.get(at);
            var successor = (int) names;
            loaded += records.previous(record(names));
            loaded += successor == 0 ? 0 : records.previous(successor);
        }
    }

    private static long until(long facts) {
        return facts >>> 16;
    }

    private static int record(long names) {
        return (int) (names >>> 32);
    }

    /// @param from the version of the record
    private void examine(long names, long facts, long from, long version) {
        var until = until(facts);
        if (!views.isPinned(0, until)) {
            end(names, facts, endingPlace(names, facts), version);
            return;
        }
        delayed++;
        if (views.isPinned(from, until)) {
            keep(names, facts);
        } else {
            var record = record(names);
            var successor = (int) names;
            if (successor != 0 && records.previous(successor) == record) {
                records.setPrevious(successor, records.previous(record));
            }
            unlinked.add(names);
            unlinked.add(facts);
            if ((facts & ENDED) != 0) {
                keep(Integer.toUnsignedLong(successor), facts); // its place is removed later
            }
        }
    }

    private void keep(long names, long facts) {
        kept.add(names);
        kept.add(facts);
        kept.add(views.newestPinned());
        kept.add(endingPlace(names, facts));
        keptBytes += bytes(facts);
    }

    private static int kind(long facts) {
        return (int) facts >>> 8 & 0xFF;
    }

    private static int bytes(long facts) {
        return Blocks.bytes(kind(facts));
    }

    /// Available as long as the successor is in use.
    private int endingPlace(long names, long facts) {
        return (facts & ENDED) != 0 ? records.number((int) names) : 0;
    }

    /// Frees a record when no reader can reach it, nor any record behind it. If it was the last one
    /// of its place, the place is removed, too.
    private void end(long names, long facts, int place, long version) {
        free(names, facts);
        var successor = (int) names;
        if ((facts & ENDED) != 0
                && places.find(place) == successor
                && records.version(successor) == until(facts)) {
            places.remove(place);
            add(successor, 0, version);
        }
    }

    private void free(long names, long facts) {
        if (record(names) != 0) {
            records.blocks.free(record(names), kind(facts));
            allBytes -= bytes(facts);
        }
    }
}
