package io.minidote.runtime;

import io.minidote.store.Chunks;
import io.minidote.store.Layout;
import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// Memory for tables that another thread has already written zeros to.
///
/// The system provides memory when it is first written to. That took up to a sixth of the time of
/// updates that add data, in the one thread that carries them out.
final class ChunkReserve implements Chunks {

    private static final int SIZE = Layout.OUTSIDE.chunkBytes();

    /// Maximum number of chunks in reserve: 4 MiB.
    private static final int MOST = (4 << 20) / SIZE;

    /// There is one chunk in reserve for this number of taken ones, so that a small node stays
    /// small.
    private static final int TAKEN_FOR_ONE = 8;

    private final BlockingQueue<ByteBuffer> ready = new ArrayBlockingQueue<>(MOST);
    private final Chunks source = new OutsideChunks();
    private final AtomicBoolean isFilling = new AtomicBoolean();

    private final ThreadPoolExecutor filler =
            new ThreadPoolExecutor(
                    1,
                    1,
                    1,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().daemon().name("minidote-memory").factory());

    private final AtomicInteger taken = new AtomicInteger();

    ChunkReserve() {
        filler.allowCoreThreadTimeOut(true);
    }

    @Override
    public ByteBuffer take(int bytes) {
        if (bytes != SIZE) {
            return source.take(bytes);
        }
        var next = ready.poll();
        taken.incrementAndGet();
        // Waking the thread takes about as long as filling a chunk, so it fills several.
        if (2 * ready.size() < wanted() && isFilling.compareAndSet(false, true)) {
            filler.execute(this::fill);
        }
        return next == null ? source.take(bytes) : next;
    }

    private int wanted() {
        return Math.min(MOST, taken.get() / TAKEN_FOR_ONE);
    }

    private void fill() {
        isFilling.set(false);
        while (ready.size() < wanted() && ready.offer(source.take(SIZE))) {}
    }
}
