package io.minidote.storage;

import static java.util.Objects.requireNonNull;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.codec.SavedCodec;
import io.minidote.execution.ArchiveReplay;
import io.minidote.execution.Parts;
import io.minidote.membership.ArchivedRuns;
import io.minidote.membership.RunHistory;
import io.minidote.state.ArchivedKeys;
import io.minidote.state.Objects;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.Transaction;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads a replica's own transactions from its archived log, with their clocks and times.
///
/// A frame has these as differences to the frame before it, which may have been pruned. The clock
/// of the first remaining frame is that of the log at its place. Its time follows from the [Head]
/// in a snapshot, minus the differences up to there.
public final class ArchivedLog {

    /// Stands for the unknown time of a first frame. Differences can't make it negative.
    private static final HybridTime SOME_TIME = new HybridTime(Long.MAX_VALUE / 2);

    private static final int READ_BYTES = 1 << 20;

    private final Disk log;
    private final Disk snapshots;

    public ArchivedLog(Disk log, Disk snapshots) {
        this.log = log;
        this.snapshots = snapshots;
    }

    /// @param frameBytes the length of its frame
    public record Entry(Tagged<Transaction> whole, int frameBytes) {}

    /// The transactions of one origin in their order. One in parts follows them as a whole, unless
    /// some were pruned. Without a snapshot, those of a pruned log have the time zero and have seen
    /// nothing.
    public final class Cursor implements Closeable {

        private final ReplicaId origin;
        private final Map<Long, Head> heads;
        private final Search search;
        private final Recovery recovery;
        private final Parts.Collector collector = new Parts.Collector();

        /// The rest of the latest group.
        private final Deque<Frame> frames = new ArrayDeque<>();

        private Head latest = Head.START;

        private Cursor(ReplicaId origin) throws IOException {
            this.origin = origin;
            heads = heads(origin);
            search = new Search(heads);
            if (heads.size() > 1) {
                salvage(origin, search::next);
            }
            recovery = new Recovery(log, 0, this::found, Progress.SILENT);
            try {
                recovery.open();
            } catch (IOException failed) {
                Segments.close(recovery.segments());
                throw failed;
            }
        }

        private void found(Frame frame) {
            if (frame.first().replica().equals(origin)) {
                frames.add(frame);
            }
        }

        /// The next transaction; null at the end of the log.
        public @Nullable Entry next() throws IOException {
            while (frames.isEmpty() && !recovery.isRead()) {
                recovery.readGroup();
            }
            var frame = frames.poll();
            return frame == null
                    ? null
                    : new Entry(collector.next(decode(frame)), frame.bytes().length());
        }

        private Tagged<Transaction> decode(Frame frame) {
            var counter = frame.first().counter();
            var before = latest.counter() == counter - 1 ? latest : heads.get(counter - 1);
            var first = search.found.get(counter);
            if (before == null && first == null) {
                return value(frame, FrameCodec.readAlone(frame));
            }
            var tagged =
                    value(
                            frame,
                            before != null
                                    ? FrameCodec.read(frame, before)
                                    : FrameCodec.readAt(
                                            frame, requireNonNull(first).after(), first.time()));
            latest = Head.of(tagged);
            return tagged;
        }

        /// The counter from which on the log has all events of the origin. It is known at the end.
        public long wholeFrom() {
            return recovery.origins().wholeFrom(origin);
        }

        @Override
        public void close() throws IOException {
            Segments.close(recovery.segments());
        }
    }

    public Cursor open(ReplicaId origin) throws IOException {
        return new Cursor(origin);
    }

    /// Passes all transactions of a [Cursor] to `each`.
    ///
    /// @return the counter from which on the log has all events of `origin`
    public long read(ReplicaId origin, Consumer<Tagged<Transaction>> each) throws IOException {
        try (var cursor = open(origin)) {
            for (var entry = cursor.next(); entry != null; entry = cursor.next()) {
                each.accept(entry.whole());
            }
            return cursor.wholeFrom();
        }
    }

    /// Reads the state that the updates of `origin` after `cut` had seen at their keys. The oldest
    /// snapshot is used, because it has the fewest of these updates.
    public ArchivedKeys keysSeen(ReplicaId origin, long cut) throws IOException {
        var keys = new ArchivedKeys();
        var replay = new ArchiveReplay(keys);
        var _ =
                read(
                        origin,
                        whole -> {
                            if (whole.first().counter() > cut) {
                                replay.expect(whole.payload());
                            }
                        });
        if (keys.isEmpty()) {
            return keys;
        }
        var saved =
                readOldestSnapshot(clock -> {
                    var shared = clock.cutTo(origin, cut);
                    return it -> replay.addSaved(it, clock, shared);
                });
        Consumer<Frame> each =
                frame -> {
                    var first = frame.first();
                    if (!saved.contains(first)
                            && !(first.replica().equals(origin) && first.counter() > cut)
                            && FrameCodec.readAlone(frame)
                                    instanceof Decoded.Value<Tagged<Transaction>>(var tagged)) {
                        replay.addShared(tagged.payload());
                    }
                };
        readFrames(each);
        return keys;
    }

    /// Reads the runs of all origins. The newest snapshot has those that a merged state has
    /// brought.
    public ArchivedRuns runs() throws IOException {
        var runs = new ArchivedRuns();
        var saved =
                readFirstOf(snapshots.list().reversed(), _ -> it -> runs.add(it.key(), it.state()));
        readFrames(frame -> {
            if (!saved.contains(frame.first())
                    && frame.dots() <= RunHistory.DOTS
                    && FrameCodec.readAlone(frame)
                            instanceof Decoded.Value<Tagged<Transaction>>(var tagged)) {
                runs.add(tagged);
            }
        });
        return runs;
    }

    private void readFrames(Consumer<Frame> each) throws IOException {
        var recovery = new Recovery(log, 0, each, Progress.SILENT);
        try {
            recovery.read();
        } finally {
            Segments.close(recovery.segments());
        }
    }

    /// Returns the clock of the snapshot, which is empty if there is no undamaged one.
    ///
    /// @param each gives the consumer of the objects, for that clock
    public VectorClock readOldestSnapshot(
            Function<VectorClock, Consumer<Objects.Entry<?, ?, ?>>> each) throws IOException {
        return readFirstOf(snapshots.list(), each);
    }

    private VectorClock readFirstOf(
            List<String> names, Function<VectorClock, Consumer<Objects.Entry<?, ?, ?>>> each)
            throws IOException {
        for (var name : names) {
            if (SnapshotFormat.isFileName(name)) {
                var stored = new StoredSnapshot(snapshots, name, SnapshotFormat.logIndex(name));
                try {
                    stored.check(Progress.SILENT);
                } catch (CorruptFile _) {
                    continue;
                }
                var clock = stored.summary().view().clock();
                var reader = SavedCodec.Reader.streaming(each.apply(clock));
                try (var chunks = stored.chunks(Progress.SILENT)) {
                    chunks.allInto(reader, Runnable::run);
                }
                var _ = reader.finish();
                return clock;
            }
        }
        return VectorClock.EMPTY;
    }

    /// Adds the reissues of a successor whose log is this one.
    public void addReissues(ReplicaId successor, ReissuedDots dots) throws IOException {
        dots.pruned(successor, read(successor, dots::add) - 1);
    }

    /// The same for a log that is in use.
    public static void addReissues(OperationLog log, ReplicaId successor, ReissuedDots dots)
            throws IOException {
        var collector = new Parts.Collector();
        var next = 1L;
        while (true) {
            var frames = log.read(successor, next, READ_BYTES);
            for (var frame : frames) {
                dots.add(collector.next(value(frame, FrameCodec.readAlone(frame))));
                next = frame.last() + 1;
            }
            if (frames.isEmpty()) {
                var wholeFrom = log.wholeFrom(successor);
                if (wholeFrom <= next) {
                    return;
                }
                dots.pruned(successor, wholeFrom - 1);
                next = wholeFrom;
            }
        }
    }

    private static Tagged<Transaction> value(Frame frame, Decoded<Tagged<Transaction>> decoded) {
        if (decoded instanceof Decoded.Value<Tagged<Transaction>>(var tagged)) {
            return tagged;
        }
        throw new UncheckedIOException(
                new IOException("a log has %s: %s".formatted(frame.first(), decoded)));
    }

    /// The heads of an origin in the undamaged snapshots and at its beginning, by their counters.
    private Map<Long, Head> heads(ReplicaId origin) throws IOException {
        var heads = new HashMap<Long, Head>();
        heads.put(0L, Head.START);
        for (var name : snapshots.list()) {
            if (SnapshotFormat.isFileName(name)) {
                try {
                    var stored = new StoredSnapshot(snapshots, name, SnapshotFormat.logIndex(name));
                    var head = stored.summary().heads().getOrDefault(origin, Head.START);
                    heads.put(head.counter(), head);
                } catch (CorruptFile _) {
                    // Another snapshot may have a head.
                }
            }
        }
        return heads;
    }

    /// Passes each frame of an origin to `each`, with the clock of the log after it.
    private void salvage(ReplicaId origin, BiConsumer<Frame, Supplier<VectorClock>> each)
            throws IOException {
        var found = new Recovery[1];
        Consumer<Frame> replay =
                frame -> {
                    if (frame.first().replica().equals(origin)) {
                        each.accept(frame, found[0].origins()::clock);
                    }
                };
        found[0] = new Recovery(log, 0, replay, Progress.SILENT);
        try {
            found[0].read();
        } finally {
            Segments.close(found[0].segments());
        }
    }

    /// Finds the clock and the time of each frame whose predecessor is missing.
    private static final class Search {

        private final Map<Long, Head> heads;

        /// The head after each such frame, by its first counter.
        final Map<Long, Head> found = new HashMap<>();

        private long next = 1;
        private long firstCounter;
        private Head first = Head.START;

        /// The head after the latest frame, counted from [#SOME_TIME]; null between searches.
        private @Nullable Head latest;

        Search(Map<Long, Head> heads) {
            this.heads = heads;
        }

        void next(Frame frame, Supplier<VectorClock> clock) {
            var counter = frame.first().counter();
            if (counter != next) {
                var after = clock.get().cutTo(frame.first().replica(), counter - 1);
                firstCounter = counter;
                first = new Head(frame.last(), after, SOME_TIME);
                latest = first;
            } else if (latest != null) {
                latest =
                        FrameCodec.read(frame, latest)
                                        instanceof Decoded.Value<Tagged<Transaction>>(var tagged)
                                ? Head.of(tagged)
                                : null;
            }
            next = frame.last() + 1;
            var saved = heads.get(frame.last());
            if (latest != null && saved != null && saved.after().equals(latest.after())) {
                var elapsed = latest.time().packed() - SOME_TIME.packed();
                var time = new HybridTime(saved.time().packed() - elapsed);
                found.put(firstCounter, new Head(first.counter(), first.after(), time));
                latest = null;
            }
        }
    }
}
