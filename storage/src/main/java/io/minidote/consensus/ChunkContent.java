package io.minidote.consensus;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import java.util.List;

/// The bytes of a snapshot's chunk, in parts. Its large entries are shared with the log.
record ChunkContent(List<Bytes> parts) {

    int length() {
        return parts.stream().mapToInt(Bytes::length).sum();
    }

    Bytes joined() {
        return parts.size() == 1
                ? parts.getFirst()
                : ByteWriter.joined(parts.toArray(Bytes[]::new));
    }
}
