package io.minidote.search.index;

import io.minidote.link.HeapShortage;
import io.minidote.runtime.ChangeJournal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the files of all indexes, on a thread that begins with the first index.
public final class Indexer implements AutoCloseable {

    /// Ends the folder name of an index with vectors, so that a start knows of it before the data
    /// is loaded.
    public static final String WITH_VECTORS = "-vectors";

    private static final Logger LOG = LoggerFactory.getLogger(Indexer.class);
    private static final Duration TICK = Duration.ofMillis(25);
    private static final Duration IDLE = Duration.ofMillis(500);

    /// A stop waits this long for the last commit. The next start repairs the rest.
    private static final Duration STOP = Duration.ofSeconds(3);

    private final Indexes indexes;
    private final Optional<Path> folder;
    private final Map<Index, IndexMaintenance> maintained = new LinkedHashMap<>();
    private @Nullable Thread thread;
    private volatile boolean isClosed;

    /// @param folder empty to keep the files in memory
    public Indexer(Indexes indexes, Optional<Path> folder) {
        this.indexes = indexes;
        this.folder = folder;
    }

    /// Starts the thread, unless it runs.
    public synchronized void start() {
        if (thread == null && !isClosed) {
            thread = Thread.ofPlatform().daemon().name("minidote-indexer").start(this::run);
        }
    }

    private void run() {
        var sorter =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("minidote-index-journal").factory());
        try {
            var _ =
                    sorter.scheduleWithFixedDelay(
                            HeapShortage.outlasting(indexes::tick),
                            0,
                            TICK.toMillis(),
                            TimeUnit.MILLISECONDS);
            deleteUnusedFolders();
            while (!isClosed) {
                if (!round()) {
                    if (maintained.isEmpty() && ends()) {
                        return;
                    }
                    var _ = indexes.work.tryAcquire(IDLE.toMillis(), TimeUnit.MILLISECONDS);
                }
            }
            closeFiles();
        } catch (InterruptedException | RuntimeException | VirtualMachineError failed) {
            try {
                LOG.error("the indexer has stopped; the next search starts it again", failed);
                closeFiles();
            } finally { // the heap may still be full
                synchronized (this) {
                    thread = null;
                }
            }
        } finally {
            sorter.shutdownNow();
        }
    }

    /// The journal calls [#start] again only after a view without definitions.
    private synchronized boolean ends() {
        indexes.tick();
        var last = indexes.nextRound();
        var isOver = last.waiters().isEmpty() && !ChangeJournal.hasIndexes(last.view());
        thread = isOver ? null : thread;
        return isOver;
    }

    private void deleteUnusedFolders() {
        var used = indexes.all().stream().map(IndexMaintenance::folderName).toList();
        if (folder.isPresent() && Files.isDirectory(folder.get())) {
            try (var found = Files.list(folder.get())) {
                found.filter(each -> !used.contains(each.getFileName().toString()))
                        .forEach(IndexFiles::delete);
            } catch (IOException | UncheckedIOException failed) {
                LOG.warn("{} can't be listed: {}", folder.get(), failed.toString());
            }
        }
    }

    /// Refreshes the indexes that are due, and continues the repairs.
    ///
    /// @return whether another round should follow at once
    boolean round() {
        refresh(indexes.nextRound());
        var all = indexes.all();
        for (var index : List.copyOf(maintained.keySet())) {
            if (!all.contains(index)) {
                Objects.requireNonNull(maintained.remove(index)).close(false);
            }
        }
        var isBusy = false;
        for (var index : all) {
            isBusy |= maintenance(index).maintain(indexes.memory / 8 / all.size());
        }
        return isBusy;
    }

    private IndexMaintenance maintenance(Index index) {
        return maintained.computeIfAbsent(index, _ -> new IndexMaintenance(indexes, index, folder));
    }

    private void refresh(Indexes.Round round) {
        var fresh = new HashSet<Index>();
        serve(round, fresh);
        round.refreshes()
                .forEach((index, changes) -> {
                    if (!isClosed && maintenance(index).refresh(round.view(), changes)) {
                        fresh.add(index);
                        serve(round, fresh);
                    }
                });
    }

    private void serve(Indexes.Round round, Set<Index> fresh) {
        for (var waiter : round.waiters()) {
            if (!waiter.result().isDone()
                    && fresh.containsAll(Indexes.among(round.catalogue(), waiter.names()))) {
                var opened = indexes.withoutOverlay(round, waiter.names());
                if (!waiter.result().complete(opened)) {
                    opened.close();
                }
            }
        }
    }

    void closeFiles() {
        maintained.values().forEach(maintenance -> maintenance.close(true));
        maintained.clear();
    }

    @Override
    public void close() {
        Thread running;
        synchronized (this) {
            running = isClosed ? null : thread;
            isClosed = true;
        }
        indexes.work.release();
        try {
            if (running != null && !running.join(STOP)) {
                LOG.info("the search indexes are still being written; the next start repairs them");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
