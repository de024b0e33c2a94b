package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Source;
import io.minidote.state.StoredIndex;
import io.minidote.state.View;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.apache.lucene.document.LongPoint;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.PointValues;
import org.jspecify.annotations.Nullable;

/// The state of one index that searches and the indexer share: its reader, and the keys that have
/// changed since. The lock of [Indexes] guards it.
final class Index {

    /// A search that meets this number of changed keys asks for a refresh.
    private static final int MANY = 64;

    /// Fewer changed keys are no overload.
    private static final int BATCH = 1_024;

    private static final int BYTES_PER_CHANGE = 120;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /// After a shorter step back of the clock, expired content stays hidden from searches.
    private static final long SMALL_STEP_MILLIS = 1_000;

    enum Phase {
        /// The files differ from the data in unknown keys.
        STALE,
        REPAIRING,

        /// The files differ from the data only in the changed and the expired keys.
        READY
    }

    final StoredIndex name;
    final Definition definition;
    final LongAdder searches = new LongAdder();
    Phase phase = Phase.STALE;

    // The indexer reports these without the lock.
    volatile double progress;
    volatile String trouble = "";
    volatile long nanosPerKey = 100_000;
    volatile long bytes;
    volatile int documents;
    volatile int failures;
    volatile boolean isMerging;
    volatile long withoutGraph;

    /// Set by a search that could not read the files.
    volatile boolean isDamaged;

    private Map<Bytes, Overlay.Change> changes = new HashMap<>();
    private long changedBytes;
    private long changedSince;
    private boolean wantsRefresh;
    private @Nullable DirectoryReader reader;
    private long seed;
    private @Nullable Overlay overlay;

    /// The documents that expire before this time are among the changes.
    private long nextExpiry = View.NEVER;

    /// The files may lack content that has expired up to this time. The indexer raises it without
    /// the lock.
    private final AtomicLong latestExpiry = new AtomicLong();

    Index(StoredIndex name, Definition definition) {
        this.name = name;
        this.definition = definition;
    }

    /// @param room the memory for changed keys. Beyond it they are forgotten, and a repair finds
    ///   them
    void change(Bytes key, long room) {
        if (phase == Phase.STALE) {
            return;
        }
        changedSince = changes.isEmpty() ? System.nanoTime() : changedSince;
        changedBytes +=
                changes.put(key, new Overlay.Change(key)) == null
                        ? BYTES_PER_CHANGE + key.length()
                        : 0;
        overlay = null;
        if (changedBytes > room) {
            loseTrack();
        }
    }

    void loseTrack() {
        phase = Phase.STALE;
        progress = 0;
        changes = new HashMap<>();
        changedBytes = 0;
        overlay = null;
    }

    /// Reads a key for the files.
    Source source(View view, Bytes key) {
        var source = Source.in(view, name.bucket(), key, definition);
        latestExpiry.accumulateAndGet(source.since(), Math::max);
        return source;
    }

    /// A clock that is set back shows expired content again. No journal names its keys, so a repair
    /// has to find them.
    ///
    /// @return the earliest time from `now` on for which the files are right
    long followClock(long now) {
        var latest = latestExpiry.get();
        if (latest > now + SMALL_STEP_MILLIS) {
            latestExpiry.set(0);
            loseTrack();
            return now;
        }
        return Math.max(now, latest);
    }

    /// Counts the expiry of a key or field as a change.
    void expire(long now, long room) {
        if (reader == null || now < nextExpiry || phase != Phase.READY) {
            return;
        }
        try {
            var files = Snapshot.of(reader, new int[0], List.of());
            var expired =
                    files.weigh(LongPoint.newRangeQuery(Layout.UNTIL, nextExpiry, now), false);
            for (var leaf : files.leaves()) {
                var values = new LeafValues(leaf.reader());
                files.forEach(
                        expired,
                        false,
                        leaf,
                        new SearchBudget(SearchBudget.account(0)),
                        (document, _) -> change(Layout.bytes(values.key(document)), room));
            }
            nextExpiry = now + 1;
        } catch (IOException _) {
            isDamaged = true;
            loseTrack();
        }
    }

    /// Null if a search has to wait for the indexer.
    @Nullable Overlay overlay(int mostKeys) {
        wantsRefresh |= changes.size() >= Math.min(MANY, mostKeys);
        if (phase != Phase.READY || changes.size() > mostKeys) {
            return null;
        }
        if (overlay == null) {
            overlay = with(changes());
        }
        return overlay;
    }

    /// The files alone, which are right for the view of their latest refresh.
    Overlay withoutChanges() {
        return with(List.of());
    }

    private Overlay with(List<Overlay.Change> changed) {
        return new Overlay(
                name.bucket(), definition, Objects.requireNonNull(reader), seed, changed);
    }

    List<Overlay.Change> changes() {
        return List.copyOf(changes.values());
    }

    boolean isDue(long room) {
        return !changes.isEmpty()
                && (wantsRefresh
                        || exceeds(SECOND / 3, room / 6)
                        || System.nanoTime() - changedSince >= SECOND);
    }

    /// Whether the backlog takes over a second, or half of its memory.
    boolean isOverloaded(long room) {
        return trouble.isEmpty() && exceeds(SECOND, room / 2);
    }

    private boolean exceeds(long nanos, long memory) {
        return changes.size() >= BATCH && changes.size() * nanosPerKey > nanos
                || changedBytes > memory;
    }

    /// @param written the changes that the reader has
    void refreshed(DirectoryReader newest, long seed, List<Overlay.Change> written)
            throws IOException {
        var first = PointValues.getMinPackedValue(newest, Layout.UNTIL);
        nextExpiry = first == null ? View.NEVER : LongPoint.decodeDimension(first, 0);
        reader = newest;
        this.seed = seed;
        overlay = null;
        for (var change : written) {
            changedBytes -=
                    changes.remove(change.key, change) ? BYTES_PER_CHANGE + change.key.length() : 0;
        }
        if (!written.isEmpty()) {
            changes = new HashMap<>(changes); // a large table would slow down each overlay
            changedSince = System.nanoTime();
            wantsRefresh = false;
        }
    }

    IndexStatus status() {
        return new IndexStatus(
                name.bucket(),
                name.name(),
                definition,
                phase == Phase.READY,
                phase == Phase.READY ? 1 : progress,
                documents,
                failures,
                bytes,
                changes.size(),
                isMerging,
                withoutGraph,
                searches.sum(),
                trouble);
    }
}
