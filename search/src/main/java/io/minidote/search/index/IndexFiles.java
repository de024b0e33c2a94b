package io.minidote.search.index;

import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.lucene.index.ConcurrentMergeScheduler;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.MergeScheduler;
import org.apache.lucene.index.Term;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.LockObtainFailedException;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.store.NRTCachingDirectory;
import org.apache.lucene.util.IOUtils;
import org.apache.lucene.util.Version;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Lucene files of one index. They are derived data: damaged ones are deleted. Only the indexer
/// uses this class.
final class IndexFiles {

    private static final Logger LOG = LoggerFactory.getLogger(IndexFiles.class);

    /// Lucene reports the features of the JVM there. The reference keeps the level.
    @SuppressWarnings("unused")
    private static final java.util.logging.Logger LUCENE_LOG = quietLog();

    /// Indexing stops at this much free space, so that the log can go on.
    private static final long DISK_RESERVE = 128 << 20;

    /// A bulk load counts as running for this long after its latest batch.
    private static final Duration LOAD = Duration.ofSeconds(5);

    private static final double MIB = 1 << 20;
    private static final String VERSION = Layout.VERSION + " " + Version.LATEST;

    /// The files are from before an upgrade or a rollback.
    private static final class OtherVersion extends IOException {
        private static final long serialVersionUID = 1;
    }

    private final Definition definition;
    private final Optional<Path> folder;
    private final Directory directory;
    private final Merges merges;
    private final IndexWriter writer;
    private final long seed;
    private long loadBegan;

    private IndexFiles(Definition definition, Optional<Path> folder, long cache, GraphMemory graphs)
            throws IOException {
        this.definition = definition;
        this.folder = folder;
        directory =
                folder.isEmpty()
                        ? new ByteBuffersDirectory()
                        : new NRTCachingDirectory(
                                new MMapDirectory(folder.get()), cache / MIB / 2, cache / MIB);
        merges = new Merges(definition, graphs);
        try {
            seed =
                    DirectoryReader.indexExists(directory)
                            ? verifiedSeed(directory)
                            : new SecureRandom().nextLong();
            writer =
                    new IndexWriter(
                            directory,
                            new IndexWriterConfig(null)
                                    .setCodec(new VectorCodec(definition, graphs))
                                    .setMaxBufferedDocs(merges.largestFlush())
                                    .setMergePolicy(merges)
                                    .setMergeScheduler(scheduler(graphs))
                                    .setMaxFullFlushMergeWaitMillis(0)
                                    .setCommitOnClose(false));
            writer.setLiveCommitData(
                    Map.of("version", VERSION, "seed", Long.toString(seed)).entrySet());
        } catch (IOException | RuntimeException failed) {
            IOUtils.closeWhileHandlingException(directory);
            throw failed;
        }
    }

    /// @param cache the memory for small new files
    static IndexFiles open(
            Definition definition, Optional<Path> folder, long cache, GraphMemory graphs)
            throws IOException {
        try {
            return new IndexFiles(definition, folder, cache, graphs);
        } catch (IOException | RuntimeException unusable) {
            if (folder.isEmpty() || unusable instanceof LockObtainFailedException) {
                throw unusable;
            }
            if (unusable instanceof OtherVersion) {
                LOG.info(
                        "the search index in {} is built again, because another release has"
                                + " written its files",
                        folder.get());
            } else {
                LOG.warn(
                        "the search index in {} is built again from the keys, because its files"
                                + " can't be read: {}",
                        folder.get(),
                        unusable.toString());
            }
            delete(folder.get());
            return new IndexFiles(definition, folder, cache, graphs);
        }
    }

    private static java.util.logging.Logger quietLog() {
        var log = java.util.logging.Logger.getLogger("org.apache.lucene");
        if (log.getLevel() == null) {
            log.setLevel(java.util.logging.Level.SEVERE);
        }
        return log;
    }

    private static MergeScheduler scheduler(GraphMemory graphs) {
        var scheduler =
                new ConcurrentMergeScheduler() {
                    @Override
                    protected void doMerge(MergeSource source, MergePolicy.OneMerge merge)
                            throws IOException {
                        try {
                            super.doMerge(source, merge);
                        } finally {
                            graphs.release();
                        }
                    }

                    @Override
                    protected void handleMergeException(Throwable failure) {
                        LOG.warn("a merge of search index files failed: {}", failure.toString());
                    }
                };
        scheduler.setMaxMergesAndThreads(16, 1);
        return scheduler;
    }

    private static long verifiedSeed(Directory directory) throws IOException {
        try (var reader = DirectoryReader.open(directory)) {
            var data = reader.getIndexCommit().getUserData();
            if (!VERSION.equals(data.get("version"))) {
                throw new OtherVersion();
            }
            for (var leaf : reader.leaves()) {
                leaf.reader().checkIntegrity();
            }
            return Long.parseLong(data.getOrDefault("seed", ""));
        }
    }

    static void delete(Path folder) {
        try {
            IOUtils.rm(folder);
        } catch (IOException failed) {
            LOG.warn("{} could not be deleted: {}", folder, failed.toString());
        }
    }

    long seed() {
        return seed;
    }

    /// A merge may need the size of the index once more.
    boolean hasRoom(long size) {
        return folder.isEmpty()
                || !Files.exists(folder.get())
                || folder.get().toFile().getUsableSpace() > DISK_RESERVE + size;
    }

    void limitBuffer(long bytes) {
        writer.getConfig().setRAMBufferSizeMB(Math.clamp(bytes / MIB, 0.25, 32));
    }

    /// Declares that many documents follow.
    void beginLoad() {
        merges.isLoading = true;
        loadBegan = System.nanoTime();
    }

    /// @param known the documents so far
    /// @param isFirst whether this key was certainly not written since `known` was read
    void update(Source source, KeyLookup known, boolean isFirst) throws IOException {
        var fingerprint = KeyDocument.fingerprint(definition, source, seed);
        var old = known.find(source.key()).fingerprint();
        if (fingerprint == old) {
            return;
        }
        merges.isIdle = false;
        var key = new Term(Layout.KEY, Layout.term(source.key()));
        if (fingerprint == KeyDocument.ABSENT) {
            writer.deleteDocuments(key);
        } else if (isFirst && old == KeyDocument.ABSENT) {
            writer.addDocument(KeyDocument.of(definition, source, fingerprint));
        } else {
            writer.updateDocument(key, KeyDocument.of(definition, source, fingerprint));
        }
    }

    /// A reader of all updates so far; null if `earlier` is one.
    @Nullable DirectoryReader reopen(@Nullable DirectoryReader earlier) throws IOException {
        merges.isLoading = merges.isLoading && System.nanoTime() - loadBegan < LOAD.toNanos();
        return earlier == null
                ? DirectoryReader.open(writer)
                : DirectoryReader.openIfChanged(earlier, writer);
    }

    /// Begins the merges that have waited for a pause or for memory.
    void rest() throws IOException {
        merges.isIdle = true;
        writer.maybeMerge();
    }

    long withoutGraph() {
        return merges.withoutGraph;
    }

    /// Whether a merge runs, or may follow the latest updates.
    boolean isMerging() {
        return !merges.isIdle
                || writer.hasPendingMerges()
                || !writer.getMergingSegments().isEmpty();
    }

    void commit() throws IOException {
        if (writer.hasUncommittedChanges()) {
            writer.commit();
        }
    }

    void close() {
        IOUtils.closeWhileHandlingException(writer, directory);
    }
}
