package io.minidote.search.index;

import io.minidote.state.TakenBack;
import io.minidote.state.View;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.LockObtainFailedException;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The indexer's work on one index: refreshes, repairs and commits. After a failure it begins again
/// without the files.
final class IndexMaintenance {

    private static final Logger LOG = LoggerFactory.getLogger(IndexMaintenance.class);
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long COMMIT_EVERY = 60 * SECOND;
    private static final long COMMIT_AT_REST = 10 * SECOND;
    private static final long REPAIR_SLICE = SECOND / 50;

    /// A batch of this size is a bulk load, and tells the time per key.
    private static final int MEASURED = 1_000;

    private final Indexes indexes;
    private final Index index;
    private final Optional<Path> folder;
    private @Nullable IndexFiles files;
    private @Nullable DirectoryReader reader;
    private @Nullable Repair repair;
    private long committed = System.nanoTime();
    private long written = committed;
    private long retry = committed;

    IndexMaintenance(Indexes indexes, Index index, Optional<Path> root) {
        this.indexes = indexes;
        this.index = index;
        folder = root.map(parent -> parent.resolve(folderName(index)));
    }

    static String folderName(Index index) {
        return HexFormat.of().toHexDigits(index.name.key().key().hash(index.definition.hash()))
                + (index.definition.hasVectors() ? Indexer.WITH_VECTORS : "");
    }

    /// @return whether the files now have these changes
    boolean refresh(View view, List<Overlay.Change> changes) {
        var open = files;
        try {
            if (open == null || !changes.isEmpty() && !hasRoom(open)) {
                return false;
            }
            var began = System.nanoTime();
            var known = new KeyLookup(publish(open, List.of()));
            open.limitBuffer(indexes.memory / 8);
            if (changes.size() >= MEASURED) {
                open.beginLoad();
            }
            for (var change : changes) {
                open.update(index.source(view, change.key), known, true);
            }
            publish(open, changes);
            written = System.nanoTime();
            if (changes.size() >= MEASURED) {
                index.nanosPerKey = (written - began) / changes.size();
            }
            return true;
        } catch (TakenBack _) {
            return false; // a merge in place; a repair follows it
        } catch (IOException | RuntimeException | VirtualMachineError failed) {
            fail(failed);
            return false;
        }
    }

    /// @param buffer the memory that it may keep between two calls
    /// @return whether another round should follow at once
    boolean maintain(long buffer) {
        try {
            if (index.isDamaged) {
                throw new IOException("a search could not read its files");
            }
            if (System.nanoTime() - retry < 0) {
                return false;
            }
            var open =
                    files == null
                            ? IndexFiles.open(
                                    index.definition,
                                    folder,
                                    Math.min(2 << 20, buffer),
                                    indexes.graphs)
                            : files;
            files = open;
            if (beginsRepair()) {
                endRepair();
                repair = new Repair(index, open, publish(open, List.of()));
            }
            var running = repair;
            if (running == null) {
                rest(open);
                return false;
            }
            open.limitBuffer(buffer);
            open.beginLoad();
            return repair(running, open);
        } catch (TakenBack _) {
            return false; // a merge in place; a repair follows it
        } catch (IOException | RuntimeException | VirtualMachineError failed) {
            fail(failed);
            return false;
        }
    }

    private boolean beginsRepair() {
        synchronized (indexes) {
            var isStale = index.phase == Index.Phase.STALE;
            index.phase = isStale ? Index.Phase.REPAIRING : index.phase;
            return isStale;
        }
    }

    private boolean repair(Repair running, IndexFiles open) throws IOException {
        if (!hasRoom(open)) {
            return false;
        }
        var view = indexes.sort();
        var known = new KeyLookup(Objects.requireNonNull(reader));
        written = System.nanoTime();
        while (!running.step(view, known)) {
            if (System.nanoTime() - written > REPAIR_SLICE) {
                commitAfter(COMMIT_EVERY, open);
                return true;
            }
        }
        endRepair();
        publish(open, List.of());
        synchronized (indexes) {
            index.phase = index.phase == Index.Phase.REPAIRING ? Index.Phase.READY : index.phase;
        }
        return true;
    }

    private void rest(IndexFiles open) throws IOException {
        var isIdle = System.nanoTime() - written > 2 * SECOND;
        if (isIdle && hasRoom(open)) {
            open.rest();
        }
        var isMerging = open.isMerging();
        publish(open, List.of());
        index.isMerging = isMerging;
        index.withoutGraph = open.withoutGraph();
        commitAfter(isIdle && !isMerging ? COMMIT_AT_REST : COMMIT_EVERY, open);
    }

    private void commitAfter(long nanos, IndexFiles open) throws IOException {
        if (System.nanoTime() - committed > nanos && hasRoom(open)) {
            open.commit();
            committed = System.nanoTime();
        }
    }

    private boolean hasRoom(IndexFiles open) {
        var has = open.hasRoom(index.bytes);
        report(has ? "" : "the disk is nearly full");
        return has;
    }

    private void report(String trouble) {
        if (!trouble.isEmpty() && !trouble.equals(index.trouble)) {
            LOG.warn("the search index {} is not updated: {}", index.name.name(), trouble);
        }
        index.trouble = trouble;
    }

    /// Lets searches see everything that was written.
    private DirectoryReader publish(IndexFiles open, List<Overlay.Change> changes)
            throws IOException {
        var earlier = reader;
        var reopened = open.reopen(earlier);
        var newest = reopened != null ? reopened : Objects.requireNonNull(earlier);
        reader = newest;
        if (reopened != null || !changes.isEmpty()) {
            synchronized (indexes) {
                index.refreshed(newest, open.seed(), changes);
            }
        }
        if (reopened != null) {
            IOUtils.close(earlier);
            measure(newest);
        }
        return newest;
    }

    private void measure(DirectoryReader newest) throws IOException {
        var bytes = 0L;
        for (var leaf : newest.leaves()) {
            bytes += ((SegmentReader) leaf.reader()).getSegmentInfo().sizeInBytes();
        }
        index.bytes = bytes;
        index.failures = new IndexSearcher(newest).count(new TermQuery(Layout.FAILED));
        index.documents = newest.numDocs() - index.failures;
    }

    private void endRepair() {
        if (repair != null) {
            repair.close();
            repair = null;
        }
    }

    private void fail(Throwable failure) {
        LOG.debug("indexing failed", failure);
        report(failure.toString());
        close(failure instanceof LockObtainFailedException);
        index.isDamaged = false;
        retry = System.nanoTime() + SECOND;
    }

    void close(boolean keepsFiles) {
        synchronized (indexes) {
            index.loseTrack();
        }
        endRepair();
        IOUtils.closeWhileHandlingException(reader);
        reader = null;
        if (files != null) {
            if (keepsFiles) {
                IOUtils.closeWhileHandlingException(files::commit);
            }
            files.close();
            files = null;
        }
        if (!keepsFiles) {
            folder.ifPresent(IndexFiles::delete);
        }
    }
}
