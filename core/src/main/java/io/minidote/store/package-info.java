/// Keys with their values, in versions: the content of buckets.
///
/// A [KeyMap] is the content of a bucket at one moment. It never changes, and any thread may read
/// it; one writer continues from it with a [KeyMap.Editor]. There are two implementations. A
/// [ValueMap] is an immutable map of Java objects: small buckets use it, and so does the simulator.
/// A [Table] keeps its entries as bytes outside the heap, where the garbage collector has nothing
/// to copy and nothing to look through. `KeyMapContract` runs the same histories on both.
///
/// Start reading at [KeyMap], then [Table].
///
/// Under `-XX:MaxDirectMemorySize` the tables leave half of that memory free, at most 64 MiB.
/// Further values go to the heap.
package io.minidote.store;
