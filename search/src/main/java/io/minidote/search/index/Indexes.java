package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.runtime.ChangeJournal;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.SearchException;
import io.minidote.state.StoredIndex;
import io.minidote.state.View;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The indexes of one node. It sorts the journal into their changed keys, and gives each search a
/// view with the corrections that the files need for it. For any thread.
public final class Indexes {

    private static final int MOST_OVERLAID = 256;
    private static final int BYTES_PER_OVERLAID = 80 << 10;

    /// A search that waits for the indexer.
    record Waiter(Set<StoredIndex> names, CompletableFuture<IndexView> result) {}

    /// The indexer's work on one view.
    ///
    /// @param waiters they can use that view after the refreshes
    record Round(
            View view,
            Map<StoredIndex, Index> catalogue,
            SequencedMap<Index, List<Overlay.Change>> refreshes,
            List<Waiter> waiters) {}

    /// Has a permit when there is work for the indexer.
    final Semaphore work = new Semaphore(0);

    final long memory;
    final GraphMemory graphs;
    private final Supplier<ChangeJournal.Portion> journal;
    private final InstantSource clock;
    private final List<Waiter> waiters = new ArrayList<>();
    private List<Index> all = List.of();

    /// The indexes by their names, and by their aliases as if these were names.
    private Map<StoredIndex, Index> catalogue = Map.of();

    private volatile List<Index> overloaded = List.of();

    /// @param memory for changed keys, overlays and buffers
    public Indexes(
            Supplier<ChangeJournal.Portion> journal,
            InstantSource clock,
            long memory,
            GraphMemory graphs) {
        this.graphs = graphs;
        this.journal = journal;
        this.clock = clock;
        this.memory = memory;
    }

    public static SearchException unknown(StoredIndex name) {
        return new SearchException(
                SearchException.Reason.NO_INDEX,
                SearchException.shortened(name.name()) + ": no such index");
    }

    private long room() {
        return memory / 4;
    }

    /// Takes the journal's entries.
    ///
    /// @return the published view, all of whose changes the indexes now know
    synchronized View sort() {
        var portion = journal.get();
        var objects = portion.objects();
        var defines = new boolean[] {objects == null};
        if (objects == null) {
            all.forEach(Index::loseTrack);
        } else {
            for (var transaction : objects) {
                transaction.forEachKey((bucket, key) -> {
                    defines[0] |= bucket.equals(StoredIndex.BUCKET);
                    for (var index : all) {
                        if (covers(index, bucket, key)) {
                            index.change(key, room());
                        }
                    }
                });
            }
        }
        if (defines[0]) {
            readDefinitions(portion.view());
            wake();
        }
        var view = portion.view().at(clock);
        var now = view.time().millis();
        var earliest = now;
        for (var index : all) {
            earliest = Math.max(earliest, index.followClock(now));
        }
        return earliest == now
                ? view
                : portion.view().at(InstantSource.fixed(Instant.ofEpochMilli(earliest)));
    }

    private static boolean covers(Index index, Bytes bucket, Bytes key) {
        return index.definition.covers(key) && index.name.bucket().equals(bucket);
    }

    private void readDefinitions(View view) {
        var indexes = new LinkedHashMap<StoredIndex, Index>();
        var named = new HashMap<StoredIndex, Index>();
        for (var stored : StoredIndex.all(view.bucket(StoredIndex.BUCKET)).reversed()) {
            var register = view.read(stored.key());
            if (stored.isAlias()) {
                for (var target : StoredIndex.words(register)) {
                    named.computeIfAbsent(
                            StoredIndex.index(stored.bucket(), stored.name()),
                            _ -> indexes.get(StoredIndex.index(stored.bucket(), target)));
                }
            } else if (!stored.isReserved()) {
                var known = catalogue.get(stored);
                Definition.in(register)
                        .ifPresent(definition ->
                                indexes.put(
                                        stored,
                                        known != null
                                                        && known.name.equals(stored)
                                                        && known.definition.hash()
                                                                == definition.hash()
                                                ? known
                                                : new Index(stored, definition)));
            }
        }
        named.putAll(indexes);
        catalogue = named;
        all = List.copyOf(indexes.sequencedValues().reversed());
    }

    private void wake() {
        if (work.availablePermits() == 0) {
            work.release();
        }
    }

    /// Keeps the journal short, also while the indexer is busy.
    synchronized void tick() {
        sort();
        overloaded = all.stream().filter(index -> index.isOverloaded(room())).toList();
        if (all.stream().anyMatch(index -> index.isDue(room()))) {
            wake();
        }
    }

    /// Whether the indexer is so far behind that clients have to slow down.
    public boolean isOverloaded() {
        return !overloaded.isEmpty();
    }

    /// The same for the updates of one key.
    public boolean isOverloaded(Bytes bucket, Bytes key) {
        return overloaded.stream().anyMatch(index -> covers(index, bucket, key));
    }

    /// The published view with these indexes; null if they are too far behind it.
    public @Nullable IndexView open(Set<StoredIndex> names) {
        var opened = overlay(names);
        if (opened != null && !opened.isLight()) {
            opened.close();
            return null;
        }
        return opened;
    }

    private synchronized @Nullable IndexView overlay(Set<StoredIndex> names) {
        var view = sort();
        var overlays = new HashMap<Index, Overlay>();
        for (var index : among(catalogue, names)) {
            index.expire(view.time().millis(), room());
            var overlay =
                    index.overlay(
                            Math.clamp(
                                    memory / 4 / BYTES_PER_OVERLAID / all.size(),
                                    8,
                                    MOST_OVERLAID));
            if (index.isDue(room())) {
                wake();
            }
            if (overlay == null) {
                return null;
            }
            overlays.put(index, overlay);
        }
        return new IndexView(view, catalogue, overlays);
    }

    static List<Index> among(Map<StoredIndex, Index> catalogue, Set<StoredIndex> names) {
        return names.stream().map(catalogue::get).filter(Objects::nonNull).toList();
    }

    /// The next view that the indexer writes to these indexes. Further updates don't delay it.
    public synchronized CompletableFuture<IndexView> openLater(Set<StoredIndex> names) {
        var waiter = new Waiter(names, new CompletableFuture<>());
        waiters.add(waiter);
        wake();
        return waiter.result;
    }

    synchronized Round nextRound() {
        var view = sort();
        all.forEach(index -> index.expire(view.time().millis(), room()));
        waiters.removeIf(waiter -> waiter.result.isDone());
        var refreshes = new LinkedHashMap<Index, List<Overlay.Change>>();
        var served = new ArrayList<Waiter>();
        for (var waiter : waiters) {
            var needed = among(catalogue, waiter.names);
            if (needed.stream().allMatch(index -> index.phase == Index.Phase.READY)) {
                served.add(waiter);
                needed.forEach(index -> refreshes.computeIfAbsent(index, Index::changes));
            }
        }
        all.stream()
                .filter(index -> index.isDue(room()))
                .forEach(index -> refreshes.computeIfAbsent(index, Index::changes));
        return new Round(view, catalogue, refreshes, served);
    }

    /// A view with the files alone. It is right if they were just refreshed with it.
    synchronized IndexView withoutOverlay(Round round, Set<StoredIndex> names) {
        var overlays = new HashMap<Index, Overlay>();
        among(round.catalogue, names).forEach(index -> overlays.put(index, index.withoutChanges()));
        return new IndexView(round.view, round.catalogue, overlays);
    }

    synchronized List<Index> all() {
        sort();
        return all;
    }

    public synchronized boolean hasVectors() {
        return all().stream().anyMatch(index -> index.definition.hasVectors());
    }

    public synchronized List<IndexStatus> statuses() {
        return all().stream().map(Index::status).toList();
    }

    /// @param name of an index or alias
    public synchronized Optional<IndexStatus> status(StoredIndex name) {
        sort();
        return Optional.ofNullable(catalogue.get(name)).map(Index::status);
    }
}
