package io.minidote.budget;

import org.jspecify.annotations.Nullable;

/// The heap of this process, as a [MemoryBudget] measures and collects it. For any thread.
///
/// The default methods describe a JVM of which nothing more is known. A server's JVM also measures
/// its process. The heap of an embedding program takes trials instead of collections.
public interface Heap {

    /// The JVM's limit.
    long largest();

    /// The largest heap for which the process has memory.
    default long size() {
        return largest();
    }

    /// The used heap, with its garbage.
    long used();

    /// Whether this code may request collections. Otherwise [#hasRoom] decides.
    default boolean collects() {
        return true;
    }

    /// Whether a trial finds room for `bytes` more. Only a heap without collections is asked.
    default boolean hasRoom(long bytes) {
        return false;
    }

    /// Frees all garbage if it [#collects], and returns when that is done.
    void collect();

    /// Frees only the new garbage, in milliseconds.
    default void collectYoung() {}

    /// Waits for the snapshot in progress, which keeps old versions in the heap.
    ///
    /// @return whether a snapshot has ended
    default boolean awaitSnapshot() {
        return false;
    }

    /// Measures the process now; null if only the heap is a limit.
    default @Nullable Headroom measure() {
        return null;
    }

    /// The latest regular measurement, for the claims that must be quick; null if there is none.
    default @Nullable Headroom latest() {
        return null;
    }
}
