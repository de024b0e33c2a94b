package io.minidote.memory;

/// One measurement of a process, in bytes.
///
/// @param resident its resident memory, without mapped files of data; 0 if the system does not tell
/// @param heap the present size of the heap
/// @param content the objects in the heap that have survived a collection, garbage included
/// @param largestHeap the JVM's limit of the heap
/// @param tables the tables outside the heap, with their old versions and free blocks
/// @param buffers the buffers of connections
public record MemoryUse(
        long resident, long heap, long content, long largestHeap, long tables, long buffers) {

    /// The memory of the JVM itself and of native libraries. The resident size shows too little of
    /// it while parts of the heap are untouched.
    public long jvm() {
        return Math.max(MemoryPlan.jvm(heap), resident - heap - tables - buffers);
    }

    /// The same with only the resident part of the heap. A heap that `-Xms` keeps large is mostly
    /// untouched.
    public MemoryUse withTouchedHeap() {
        var touched = Math.min(heap, Math.max(content, resident - jvm() - tables - buffers));
        return new MemoryUse(resident, touched, content, largestHeap, tables, buffers);
    }
}
