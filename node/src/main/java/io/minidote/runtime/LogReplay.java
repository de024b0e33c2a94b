package io.minidote.runtime;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.FrameCodec;
import io.minidote.server.Replica;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import io.minidote.state.StablePoint;
import io.minidote.storage.CorruptFile;
import io.minidote.storage.OperationLog;
import io.minidote.store.Tables;
import io.minidote.transaction.Transaction;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/// Applies the frames of a log to a replica. The thread that reads the log also decodes it; another
/// one applies what has been decoded, a batch at a time and in order.
final class LogReplay implements Consumer<Frame> {

    /// Maximum changes in a batch: their objects fit into the processor's caches.
    private static final int BATCH = 512;

    /// Maximum bytes of the frames in a batch, except for its last one.
    private static final int BATCH_BYTES = 128 << 10;

    /// Old versions are dropped when tables have this many bytes of them, and after [#BATCH_BYTES]
    /// of log. Those can replace a hundred times their size in a large collection.
    private static final int OLD_BYTES = 4 << 20;

    /// Maximum batches that wait to be applied.
    private static final int AHEAD = 4;

    private final Replica replica;
    private final String log;

    /// The latest decoded transaction of each origin.
    private final Map<ReplicaId, Head> heads; // never iterated

    private final Deque<CompletableFuture<Void>> applied = new ArrayDeque<>();
    private List<Tagged<Transaction>> batch = new ArrayList<>(BATCH);
    private final Map<Long, StablePoint> points;
    private long frames;
    private int changes;
    private long bytes;
    private long batchBytes;

    /// The objects of the snapshot, which the replica keeps until its first step.
    private final Objects saved;

    private final Tables tables;

    /// Bytes of the frames that were applied since old versions were dropped.
    private long sinceDrop;

    /// @param start the snapshot that the replica was made from
    /// @param points by their number of frames
    /// @param log its path, for messages
    LogReplay(Replica replica, SavedState start, Map<Long, StablePoint> points, String log) {
        this.replica = replica;
        heads = new HashMap<>(start.heads());
        frames = start.appends();
        this.points = points;
        this.log = log;
        saved = replica.recovered();
        tables = saved.tables();
        applied.add(CompletableFuture.completedFuture(null));
    }

    Replica replica() {
        return replica;
    }

    /// Bytes of the frames in the log.
    long bytes() {
        return bytes;
    }

    @Override
    public void accept(Frame frame) {
        var origin = frame.first().replica();
        switch (FrameCodec.read(frame, heads.getOrDefault(origin, Head.START))) {
            case Decoded.Value<Tagged<Transaction>>(var tagged) -> {
                heads.put(origin, Head.of(tagged));
                replica.hash(frame);
                batch.add(tagged);
                changes += tagged.payload().effects().size();
            }
            case Decoded.Malformed<Tagged<Transaction>> malformed -> {
                await();
                throw new UncheckedIOException(
                        new CorruptFile(log, 0, frame.first() + " " + malformed));
            }
        }
        bytes += OperationLog.cost(frame);
        batchBytes += frame.bytes().length();
        var point = points.get(++frames);
        if (point != null) {
            apply();
            submit(() -> replica.restore(point, this::dropOldVersions));
        } else if (Math.max(batch.size(), changes) >= BATCH || batchBytes >= BATCH_BYTES) {
            apply();
        }
    }

    private void apply() {
        var next = batch;
        var length = batchBytes;
        batchBytes = 0;
        batch = new ArrayList<>(BATCH);
        changes = 0;
        submit(() -> replay(next, length));
        if (length > AHEAD * BATCH_BYTES) {
            await(applied.getLast());
        }
    }

    private void submit(Runnable work) {
        applied.add(applied.getLast().thenRunAsync(work));
        if (applied.size() > AHEAD) {
            await(applied.remove());
        }
    }

    private void replay(List<Tagged<Transaction>> next, long length) {
        replica.replay(next);
        sinceDrop += length;
        if (sinceDrop >= BATCH_BYTES || tables.oldBytes() >= OLD_BYTES) {
            dropOldVersions();
        }
    }

    /// No client reads during a replay, so replaced values need not wait for the garbage collector.
    private void dropOldVersions() {
        sinceDrop = 0;
        if (replica.recovered() != saved && saved != Objects.NONE) {
            saved.takeBack("the log has newer data");
        }
        tables.dropOldVersions();
    }

    /// Returns when all frames so far have been applied.
    void await() {
        apply();
        await(applied.getLast());
    }

    /// The result of work on another thread, or the exception that it has thrown.
    static <T> T await(CompletableFuture<T> work) {
        try {
            return work.join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof RuntimeException broken) {
                throw broken;
            }
            if (failed.getCause() instanceof Error error) {
                throw error;
            }
            throw failed;
        }
    }
}
