package io.minidote.codec;

/// The result of decoding a chunk of a state with limited memory. The reader can continue only
/// after an accepted chunk.
public sealed interface ChunkResult {
    record Accepted() implements ChunkResult {}

    record Malformed(String why) implements ChunkResult {}

    /// The process has no memory for an object of the chunk.
    record NoRoom() implements ChunkResult {}
}
