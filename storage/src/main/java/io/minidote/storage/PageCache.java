package io.minidote.storage;

/// Keeps snapshots out of the system's page cache, because each is written or read in one pass.
///
/// A cached snapshot displaces the log and the search indexes. A virtual machine may also have to
/// get each new page from its host, and its disk can stall when it returns gigabytes of them.
final class PageCache {

    /// A multiple of the largest piece that Linux caches as a whole.
    static final long STEP = 4 << 20;

    private PageCache() {}

    /// The reader or writer of a file has moved from one position to another. The latest pages
    /// stay, because only synced pages can leave the cache.
    static void dropBehind(DiskFile file, long from, long to) {
        var first = boundaryBefore(from);
        var end = boundaryBefore(to);
        if (first < end) {
            file.uncache(first, end - first);
        }
    }

    private static long boundaryBefore(long position) {
        return Math.max(0, position - IncrementalSync.LONGEST_INTERVAL) / STEP * STEP;
    }
}
