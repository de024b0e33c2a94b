package io.minidote.storage;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import io.minidote.broadcast.Frame;
import io.minidote.clock.ReplicaId;
import io.minidote.execution.InPlaceMerge;
import io.minidote.replica.MergePlan;
import io.minidote.store.Layout;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/// The files of an [InPlaceMerge]. Nothing else may write or prune them meanwhile.
///
/// The snapshot of the result commits the merge, and [OperationLog#open] completes it. After an
/// earlier crash the node has its own data.
public final class MergeFiles implements InPlaceMerge.Source, Closeable {
    private final Snapshots snapshots;
    private final OperationLog log;
    private final Progress progress;
    private final Runnable collect;
    private final List<StoredSnapshot.Chunks> opened = new ArrayList<>();

    /// @param progress of reading the donor's file
    /// @param collect frees the memory of a failed attempt
    public MergeFiles(Snapshots snapshots, OperationLog log, Progress progress, Runnable collect) {
        this.snapshots = snapshots;
        this.log = log;
        this.progress = progress;
        this.collect = collect;
    }

    private interface Read<T> {
        T get() throws IOException;
    }

    private static <T> T unchecked(Read<T> read) {
        try {
            return read.get();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// @param fits whether the process has room for this many more bytes
    /// @throws io.minidote.execution.MergeRefused if the result does not fit into the memory
    public InPlaceMerge.Result merge(MergePlan plan, Layout layout, LongPredicate fits)
            throws IOException {
        Invariant.check(
                log.persisted() + 1 == plan.header().appends() && log.clock().equals(plan.mine()),
                "the log has %s, but the replica has ended with %s",
                log.clock(),
                plan.mine());
        try {
            return new InPlaceMerge(plan, this, layout, fits).run();
        } catch (UncheckedIOException failed) {
            throw Objects.requireNonNull(failed.getCause());
        }
    }

    @Override
    public Supplier<Optional<Bytes>> theirs() {
        return open(() -> snapshots.received().chunks(progress));
    }

    @Override
    public Supplier<Optional<Bytes>> mine() {
        return open(() ->
                snapshots.stored(SnapshotFormat.fileName(log.appended())).chunks(Progress.SILENT));
    }

    private Supplier<Optional<Bytes>> open(Read<StoredSnapshot.Chunks> file) {
        var chunks = unchecked(file);
        opened.add(chunks);
        return () -> unchecked(chunks::next);
    }

    @Override
    public List<Frame> frames(ReplicaId origin, long from, int bytes) {
        return unchecked(() -> log.read(origin, from, bytes));
    }

    @Override
    public void dropped() {
        collect.run();
    }

    /// Deletes the donor's file: the snapshot of the result needs its room.
    @Override
    public void close() throws IOException {
        for (var chunks : opened) {
            chunks.close();
        }
        snapshots.disk().deleteIfPresent(IncomingState.NAME);
    }
}
