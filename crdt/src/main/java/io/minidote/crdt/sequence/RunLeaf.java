package io.minidote.crdt.sequence;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.clock.CausalReader;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.sequence.Runs.Place;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A few runs as [Cells], each written by [RunCodec#cells]. A change decodes only the runs that it
/// concerns.
public final class RunLeaf extends RunNode {

    public static final RunLeaf EMPTY =
            new RunLeaf(
                    Bytes.EMPTY, 0, 0, RunBounds.none(ReplicaNumbers.NONE), ReplicaNumbers.NONE);

    static final int MOST_RUNS = 32;

    /// Maximum length of a leaf with several runs. Only concurrent updates make a run long.
    private static final int MOST_BYTES = 4_096;

    private final Bytes cells;
    private final ReplicaNumbers numbers;
    private @Nullable NameFilter filter;

    private RunLeaf(Bytes cells, int count, long shown, long[] bounds, ReplicaNumbers numbers) {
        super(0, count, shown, bounds, cells.weight());
        this.cells = cells;
        this.numbers = numbers;
    }

    /// The replacement of a leaf by any number of runs.
    public static @Nullable RunNode of(List<Run> runs, ReplicaNumbers numbers) {
        return EMPTY.replace(0, 0, runs, numbers, true);
    }

    /// Reads the first numbers of cells, without making objects.
    private static final class Heads {
        private final CausalReader in;
        private final int count;
        private int size;
        private int kind;
        private int replica;
        private long counter;
        private long offset;

        Heads(Bytes cells, int count, ReplicaNumbers numbers) {
            in = new CausalReader(cells, numbers);
            this.count = count;
        }

        /// Reads size and kind, and returns the number of visible elements.
        int shown(int index) {
            in.returnTo(Cells.start(in.all(), count, index));
            size = (int) in.readVarint();
            kind = in.readByte();
            return RunCodec.isGone(kind) ? 0 : size;
        }

        /// Also reads the name.
        int read(int index) {
            var shown = shown(index);
            replica = (int) in.readVarint();
            counter = in.readVarint();
            offset = RunCodec.isTyped(kind) ? 0 : in.readVarint();
            return shown;
        }

        long firstKey() {
            return RunBounds.key(counter, offset);
        }

        long lastKey() {
            return RunBounds.lastKey(RunCodec.isTyped(kind), counter, offset, size);
        }

        /// The counter of a run that continues this one.
        long nextCounter() {
            return RunCodec.isTyped(kind) ? counter + size : counter;
        }

        Run run(int index) {
            in.returnTo(Cells.start(in.all(), count, index));
            return RunCodec.readCell(in);
        }
    }

    private Heads heads() {
        return new Heads(cells, (int) size, numbers);
    }

    /// A leaf with exact bounds.
    private static RunLeaf measured(Bytes cells, int count, ReplicaNumbers numbers) {
        var heads = new Heads(cells, count, numbers);
        var bounds = RunBounds.none(numbers);
        var shown = 0L;
        for (var i = 0; i < count; i++) {
            shown += heads.read(i);
            if (RunCodec.isPlain(heads.kind)) {
                RunBounds.addKeys(bounds, heads.replica, heads.firstKey(), heads.lastKey());
                if (RunCodec.hangs(heads.kind)) {
                    RunBounds.addAwaited(bounds, heads.replica, heads.counter);
                }
            } else {
                RunBounds.add(bounds, heads.run(i), numbers);
            }
        }
        return new RunLeaf(cells, count, shown, bounds, numbers);
    }

    @Override
    long[] measurePlaces() {
        var heads = heads();
        var places = new long[bounds.length];
        for (var i = 0; i < size; i++) {
            heads.read(i);
            RunBounds.addKeys(places, heads.replica, heads.firstKey(), heads.lastKey());
        }
        return places;
    }

    @Override
    public List<Run> runs() {
        var heads = heads();
        var runs = new ArrayList<Run>((int) size);
        for (var i = 0; i < size; i++) {
            runs.add(heads.run(i));
        }
        return runs;
    }

    /// The runs from an index on, which are decoded on demand.
    Iterator<Run> runsFrom(int index) {
        var heads = heads();
        var next = new int[] {index};
        return Iterators.until(() -> next[0] < size ? heads.run(next[0]++) : null);
    }

    @Override
    RunNode packed() {
        return shown == 0 && bounds[RunBounds.MOVED] == 0 ? Tombstones.of(runs(), numbers) : this;
    }

    NameFilter filter() {
        var known = filter; // read once: other threads set it without ordering
        if (known == null) {
            known = NameFilter.of(runs());
            filter = known;
        }
        return known;
    }

    @Override
    Place place(long sought, boolean isShown, long rank, long before) {
        var heads = heads();
        var i = sought <= (isShown ? shown : size) / 2 ? 0 : (int) size;
        var elements = i == 0 ? 0 : shown;
        while ((isShown ? elements : i) > sought) {
            elements -= heads.shown(--i);
        }
        for (var next = heads.shown(i);
                (isShown ? elements + next : i + 1) <= sought;
                next = heads.shown(++i)) {
            elements += next;
        }
        return new Place(
                rank + i, before + elements, heads.run(i), isShown ? (int) (sought - elements) : 0);
    }

    @Override
    boolean search(NameSearch search, long rank, long before) {
        var decodesRuns = search.followsMoves() && bounds[RunBounds.MOVED] > 0;
        if ((decodesRuns || search.needsFilters()) && !search.passes(filter())) {
            return false;
        }
        var heads = heads();
        var elements = before;
        for (var i = 0; i < size; i++) {
            var next = heads.read(i);
            if (!search.skips(next)
                    && (search.meets(heads.replica, heads.firstKey(), heads.lastKey())
                            || search.followsMoves()
                                    && RunCodec.isMoved(heads.kind)
                                    && search.hasElementsOf(heads.run(i)))
                    && search.offer(new Place(rank + i, elements, heads.run(i), 0))) {
                return true;
            }
            elements += next;
        }
        return false;
    }

    @Override
    @Nullable RunNode splice(long rank, int count, List<Run> added, ReplicaNumbers numbers) {
        return replace((int) rank, (int) rank + count, added, numbers, true);
    }

    /// Replaces some runs, and joins runs that continue each other.
    ///
    /// @param keepsAwaited whether `added` have the hooks and removals of the runs they replace
    private @Nullable RunNode replace(
            int from, int to, List<Run> added, ReplicaNumbers numbers, boolean keepsAwaited) {
        var heads = heads();
        var runs = new ArrayList<Run>(added.size());
        var begin = from;
        var end = to;
        var following = -1L;
        if (to < size) {
            heads.read(to);
            following = heads.counter;
        }
        if (from > 0) {
            heads.read(from - 1);
            if (heads.nextCounter()
                    == (added.isEmpty() ? following : added.getFirst().first().counter())) {
                runs.add(heads.run(--begin));
            }
        }
        for (var i = 0; i < added.size(); i++) {
            Run.append(runs, added.get(i));
        }
        if (!runs.isEmpty() && runs.getLast().nextCounter() == following) {
            Run.append(runs, heads.run(end++));
        }
        var count = (int) size - (end - begin) + runs.size();
        if (count == 0) {
            return null;
        }
        var written = RunCodec.cells(runs, numbers);
        if (count > MOST_RUNS || count > 1 && cells.length() + Cells.length(written) > MOST_BYTES) {
            return split(begin, end, written, numbers);
        }
        var made = Cells.splice(cells, (int) size, begin, end, Cells.of(written), written.size());
        var elements = shown;
        var awaitsLess = !keepsAwaited;
        for (var i = begin; i < end; i++) {
            elements -= heads.shown(i);
            awaitsLess |= RunCodec.isAssigned(heads.kind) && !RunBounds.isStable(bounds);
        }
        if (awaitsLess) {
            return measured(made, count, numbers);
        }
        var wider = runs.isEmpty() ? bounds : RunBounds.copy(bounds, numbers);
        for (var i = 0; i < runs.size(); i++) {
            elements += runs.get(i).shown();
            RunBounds.add(wider, runs.get(i), numbers);
        }
        return new RunLeaf(made, count, elements, wider, numbers);
    }

    /// Splits at the place of the change. Inserts at an end fill this leaf first, and so leave full
    /// leaves behind.
    private @Nullable RunNode split(int from, int to, List<Bytes> added, ReplicaNumbers numbers) {
        var kept = (int) size - (to - from);
        var isAtEnd = from == 0 || to == size;
        var fitting =
                isAtEnd && kept > 0 && cells.length() + Cells.length(added) <= MOST_BYTES
                        ? Math.max(0, MOST_RUNS - kept)
                        : 0;
        var first = from == 0 ? 0 : fitting;
        var last = added.size() - fitting + first;
        var leaves = new ArrayList<RunNode>(3);
        add(leaves, 0, with(from, (int) size, added.subList(0, first), numbers));
        for (var begin = first; begin < last; ) {
            var some = added.subList(begin, Math.min(last, begin + MOST_RUNS));
            while (some.size() > 1 && Cells.length(some) > MOST_BYTES) {
                some = some.subList(0, some.size() / 2);
            }
            add(leaves, 0, measured(Cells.of(some), some.size(), numbers));
            begin += some.size();
        }
        add(leaves, 0, with(0, to, added.subList(last, added.size()), numbers));
        return replacedBy(leaves);
    }

    private @Nullable RunLeaf with(int from, int to, List<Bytes> added, ReplicaNumbers numbers) {
        var count = (int) size - (to - from) + added.size();
        return count == 0
                ? null
                : measured(
                        Cells.splice(cells, (int) size, from, to, Cells.of(added), added.size()),
                        count,
                        numbers);
    }

    @Override
    @Nullable RunNode joinedLeaf(RunNode next) {
        if (!leavesRoom(size + next.size, MOST_RUNS)
                || !(next instanceof RunLeaf leaf)
                || (long) cells.length() + leaf.cells.length() > MOST_BYTES / 3) {
            return null;
        }
        var count = (int) size;
        var both =
                new RunLeaf(
                        Cells.splice(cells, count, count, count, leaf.cells, (int) leaf.size),
                        count + (int) leaf.size,
                        shown + leaf.shown,
                        RunBounds.union(bounds, leaf.bounds),
                        later(numbers, leaf.numbers));
        return both.replace(count, count, List.of(), both.numbers, true);
    }

    @Override
    @Nullable RunNode stabilizeContent(VectorClock stable, RunBounds.Known known) {
        var heads = heads();
        var from = 0;
        var to = (int) size;
        while (from < to && isFinal(heads, from)) {
            from++;
        }
        while (from < to && isFinal(heads, to - 1)) {
            to--;
        }
        var left = new ArrayList<Run>(to - from);
        for (var i = from; i < to; i++) {
            heads.run(i).stabilize(stable, left);
        }
        return replace(from, to, left, numbers, false);
    }

    private static boolean isFinal(Heads heads, int index) {
        heads.shown(index);
        return RunCodec.isPlain(heads.kind) && !RunCodec.hangs(heads.kind);
    }

    void write(ByteWriter out, ReplicaNumbers numbers) {
        out.writeBytes(cells);
        out.writeVarint(size);
        out.writeVarint(shown);
        RunBounds.write(bounds, numbers, out);
    }

    static RunLeaf read(ByteReader in, ReplicaNumbers numbers) {
        var cells = in.readBytes();
        var count = (int) in.readVarint();
        var shown = in.readVarint();
        var bounds = RunBounds.read(numbers, in);
        if (in.isDistrusted()) {
            in.require(
                    checked(cells, count, numbers, in).shown == shown,
                    "the number of visible elements");
        }
        return new RunLeaf(cells, count, shown, bounds, numbers);
    }

    Bytes cells() {
        return cells;
    }

    /// A leaf of foreign cells.
    static RunLeaf checked(Bytes cells, int count, ReplicaNumbers numbers, ByteReader in) {
        Cells.check(cells, count, in);
        return measured(cells, count, numbers);
    }
}
