package io.minidote.runtime;

import io.minidote.store.Chunks;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chunks outside the heap until the JVM refuses one, and in the heap from then on. Before each
/// refusal the JVM collects garbage and waits for half a second, so it is not asked again.
final class OutsideChunks implements Chunks {

    private static final Logger LOG = LoggerFactory.getLogger("io.minidote.node.Node");

    private final Chunks outside;
    private volatile boolean wasRefused;

    OutsideChunks(Chunks outside) {
        this.outside = outside;
    }

    @Override
    public ByteBuffer take(int bytes) {
        if (wasRefused) {
            return IN_HEAP.take(bytes);
        }
        var chunk = outside.take(bytes);
        if (!chunk.isDirect()) {
            noteRefusal();
        }
        return chunk;
    }

    private synchronized void noteRefusal() {
        if (!wasRefused) {
            wasRefused = true;
            LOG.warn("-XX:MaxDirectMemorySize is used up: further data is kept in the heap");
        }
    }
}
