package io.minidote.crdt.sequence;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.sequence.Runs.Place;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A leaf of removed runs, compressed by [TombstoneCoder].
///
/// While a member is away no removal becomes stable, and each element that passes through a queue
/// leaves a run behind. The member may insert beside any of them, and digests cover them, so they
/// are kept without loss.
final class Tombstones extends RunNode {

    private static final int MOST_RUNS = 1_024;

    /// This many runs on each side of a changed one stay uncompressed: they are likely to change
    /// next. The changed run lies in the middle of a leaf.
    private static final int OPENED = RunLeaf.MOST_RUNS * 3 / 2;

    /// Blocks that were compressed on their own: each is a number of runs and their code.
    private final Bytes blocks;

    private final ReplicaNumbers numbers;
    private volatile @Nullable WeakReference<List<Run>> decoded;

    private Tombstones(Bytes blocks, long count, long[] bounds, ReplicaNumbers numbers) {
        super(0, count, 0, bounds, blocks.weight());
        this.blocks = blocks;
        this.numbers = numbers;
    }

    /// @param runs one or more, none of which a move has brought
    static Tombstones of(List<Run> runs, ReplicaNumbers numbers) {
        var bounds = RunBounds.none(numbers);
        runs.forEach(run -> RunBounds.add(bounds, run, numbers));
        var out = new ByteWriter();
        out.writeVarint(runs.size());
        out.writeBytes(TombstoneCoder.encode(runs, numbers));
        var made = new Tombstones(out.toBytes(), runs.size(), bounds, numbers);
        made.decoded = new WeakReference<>(new ArrayList<>(runs));
        return made;
    }

    private @Nullable Tombstones with(List<Run> runs) {
        return runs.isEmpty() ? null : of(runs, numbers);
    }

    private @Nullable List<Run> cached() {
        var reference = decoded;
        return reference == null ? null : reference.get();
    }

    @Override
    List<Run> runs() {
        var runs = cached();
        if (runs == null) {
            runs = new ArrayList<>((int) size);
            for (var in = new ByteReader(blocks); in.remaining() > 0; ) {
                runs.addAll(TombstoneCoder.decode((int) in.readVarint(), in.readBytes(), numbers));
            }
            decoded = new WeakReference<>(runs);
        }
        return runs;
    }

    /// A long block compresses better than short ones. So the blocks become one each time the leaf
    /// has doubled its size.
    @Override
    @Nullable RunNode joinedLeaf(RunNode next) {
        if (!(next instanceof Tombstones other) || Math.max(size, next.size) >= MOST_RUNS / 2) {
            return null;
        }
        var end = blocks.length();
        var both =
                new Tombstones(
                        blocks.replace(0, end, end, end, other.blocks),
                        size + other.size,
                        RunBounds.union(bounds, other.bounds),
                        later(numbers, other.numbers));
        var head = cached();
        var tail = other.cached();
        if (head != null && tail != null) {
            var runs = new ArrayList<>(head);
            runs.addAll(tail);
            both.decoded = new WeakReference<>(runs);
        }
        return Long.highestOneBit(both.size) > Math.max(size, other.size)
                ? both.with(both.runs())
                : both;
    }

    @Override
    Place place(long sought, boolean isShown, long rank, long before) {
        return new Place(rank + sought, before, runs().get((int) sought), 0);
    }

    @Override
    boolean search(NameSearch search, long rank, long before) {
        var runs = runs();
        var start = Math.clamp(search.near() - rank - 1, 0, runs.size());
        for (var step = 0; step < runs.size(); step++) {
            var i = (start + step) % runs.size();
            if (search.meets(runs.get(i))
                    && search.offer(new Place(rank + i, before, runs.get(i), 0))) {
                return true;
            }
        }
        return false;
    }

    @Override
    @Nullable RunNode splice(long rank, int count, List<Run> added, ReplicaNumbers numbers) {
        var leaves = new ArrayList<RunNode>(3);
        if (count == 0 && (rank == 0 || rank == size)) {
            add(leaves, 0, RunLeaf.of(added, numbers));
            leaves.add(rank == 0 ? leaves.size() : 0, this);
            return replacedBy(leaves);
        }
        var runs = runs();
        var at = (int) rank;
        var from = Math.max(0, at - OPENED);
        var to = Math.min(runs.size(), at + OPENED);
        var changed = new ArrayList<>(runs.subList(from, at));
        changed.addAll(added);
        changed.addAll(runs.subList(at + count, to));
        add(leaves, 0, with(runs.subList(0, from)));
        add(leaves, 0, RunLeaf.of(changed, numbers));
        add(leaves, 0, with(runs.subList(to, runs.size())));
        return replacedBy(leaves);
    }

    @Override
    @Nullable RunNode stabilizeContent(VectorClock stable, RunBounds.Known known) {
        var left = new ArrayList<Run>();
        runs().forEach(run -> run.stabilize(stable, left));
        return with(left);
    }

    void writeImage(ReplicaNumbers all, ImageWriter image) {
        RunBounds.write(bounds, all, image.item(blocks));
    }

    static Tombstones readImage(int count, ReplicaNumbers numbers, ImageReader image) {
        var blocks = image.itemBytes();
        var sum = 0L;
        for (var in = new ByteReader(blocks); in.remaining() > 0; in.skipBytes()) {
            sum += in.readVarint(count, "removed runs");
        }
        image.require(sum == count, "the number of removed runs");
        return new Tombstones(blocks, count, RunBounds.read(numbers, image.rest()), numbers);
    }
}
