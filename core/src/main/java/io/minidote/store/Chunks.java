package io.minidote.store;

import java.nio.ByteBuffer;

/// The source of memory for tables.
///
/// Chunks are buffers and not memory segments: each access to a segment passes a dozen methods,
/// which are slow until they are compiled, and take long to compile.
@FunctionalInterface
public interface Chunks {

    Chunks IN_HEAP = ByteBuffer::allocate;

    /// It is in the heap if the JVM may take no more memory outside: `-XX:MaxDirectMemorySize`.
    Chunks OUTSIDE =
            bytes -> {
                try {
                    return ByteBuffer.allocateDirect(bytes);
                } catch (OutOfMemoryError _) {
                    return IN_HEAP.take(bytes);
                }
            };

    /// Returns memory that contains zeros. The garbage collector frees it once neither a table nor
    /// a reader can reach it.
    ByteBuffer take(int bytes);
}
