package io.minidote.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/// One open file of a [Disk]. Any thread may read while one other writes.
public interface DiskFile extends Closeable {

    long size() throws IOException;

    /// Fills `into` with the bytes from `at` on; with fewer only at the end of the file. Returns
    /// their number.
    int read(long at, ByteBuffer into) throws IOException;

    /// Writes all of `from`, and makes the file longer if necessary.
    void write(long at, ByteBuffer from) throws IOException;

    /// The same for the last bytes in use. Some bytes behind them may become zeros.
    default void writeLast(long at, ByteBuffer from) throws IOException {
        write(at, from);
    }

    /// Makes everything written before survive a crash. After a failure the content on disk is
    /// unknown.
    void sync() throws IOException;

    /// Tells the system that some bytes won't be read soon. The content does not change.
    default void uncache(long at, long length) {}

    /// A peer waits for this new file, so it is synced less often while it is written.
    default void hurry() {}
}
