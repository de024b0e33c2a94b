package io.minidote.codec;

import io.minidote.clock.CausalWriter;
import io.minidote.crdt.Crdt;
import io.minidote.state.Objects;

/// Writes the chunks that releases below [io.minidote.base.Capability#IMAGES] read. An object lies
/// in one chunk, whose beginning goes to the sink in pieces.
final class ConvertedChunks {
    private final int chunkBytes;
    private final SavedCodec.Sink sink;
    private final CausalWriter out;

    /// The bytes of all earlier chunks that the writer still counts.
    private long before;

    /// @param chunkBytes size at which a chunk ends
    ConvertedChunks(int chunkBytes, SavedCodec.Sink sink) {
        this.chunkBytes = chunkBytes;
        this.sink = sink;
        out = new CausalWriter(chunkBytes + (chunkBytes >> 2));
        out.drainInto(sink::early);
    }

    static <S extends Crdt<S, O, E>, O, E> void write(
            Objects.Entry<S, O, E> object, CausalWriter out) {
        FrameCodec.writeKey(object.key(), out);
        object.key().type().writeState(object.state(), out);
    }

    /// The writer for the next key or answer.
    CausalWriter next() {
        if (out.total() - before >= chunkBytes) {
            flush();
        }
        return out;
    }

    /// Ends the current chunk.
    void flush() {
        if (out.total() == before) {
            return;
        }
        if (out.length() > CausalWriter.LARGE) {
            out.drain();
        }
        sink.chunk(out.toBytes());
        out.truncate(0, 0);
        before = out.total();
    }
}
