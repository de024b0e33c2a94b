package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Sequence.Hook;
import io.minidote.crdt.Sequence.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The runs of a short [Sequence] in the bytes of its state, if no element was removed, set or
/// moved.
///
/// An insert at an end copies the bytes of the other elements, and so does [#stabilize]. Making
/// [Runs] of them takes several times as long, and as objects they take several times as much
/// memory. Both methods return nothing where [Runs] are necessary.
///
/// @param bytes contain the runs from `start` to `end`
/// @param numbers those that the bytes contain for replicas
/// @param count number of runs
/// @param size number of elements
/// @param greatest the greatest counter of an insert
/// @param awaited the first dot of each replica whose run may not be stable yet
record PackedRuns(
        Bytes bytes,
        int start,
        int end,
        ReplicaNumbers numbers,
        int count,
        int size,
        Part first,
        Part last,
        long greatest,
        DotSet awaited)
        implements Weighed {

    /// Maximum length of the number of runs before them.
    private static final int MOST_COUNT_BYTES = 3;

    /// A run as it is written: runs that continue each other are one here.
    ///
    /// @param kind see [SequenceType]
    /// @param replica the number of the replica that inserted it
    /// @param offset of the first element in its insert
    /// @param level of the hook; 0 if there is none
    /// @param content the position of its elements, behind which the next run begins at `end`
    record Part(
            int start,
            int kind,
            int replica,
            long counter,
            int offset,
            long level,
            int content,
            int end,
            int size) {

        /// The same run after its bytes were moved.
        private Part moved(int by) {
            return new Part(
                    start + by,
                    kind,
                    replica,
                    counter,
                    offset,
                    level,
                    content + by,
                    end + by,
                    size);
        }

        boolean isTyped() {
            return (kind & SequenceType.TYPED) != 0;
        }

        boolean hangs() {
            return (kind & SequenceType.HANGS_RIGHT) != 0;
        }

        long lastCounter() {
            return isTyped() ? counter + size - 1 : counter;
        }

        private Dot dot(ReplicaNumbers numbers) {
            return new Dot(numbers.replica(replica), counter);
        }

        private Position at(int index, ReplicaNumbers numbers) {
            return new Position(
                    numbers.replica(replica),
                    isTyped() ? counter + index : counter,
                    isTyped() ? 0 : offset + index);
        }

        /// Whether the names of another run continue those of this one.
        boolean isFollowedBy(boolean isTyped, int replica, long counter, int offset) {
            return isTyped() == isTyped
                    && this.replica == replica
                    && (isTyped
                            ? this.counter + size == counter
                            : this.counter == counter && this.offset + size == offset);
        }
    }

    /// Reads what [SequenceType#writeState] has written; empty if [Runs] are necessary.
    static Optional<PackedRuns> read(CausalReader in) {
        var begin = in.position();
        var count = in.readCount("runs");
        var start = in.position();
        var size = 0;
        var greatest = 0L;
        var awaited = DotSet.EMPTY;
        var first = Optional.<Part>empty();
        var last = first;
        for (var i = 0; i < count; i++) {
            last = readPart(in);
            if (last.isEmpty()) {
                return Optional.empty();
            }
            first = i == 0 ? last : first;
            size += last.get().size();
            greatest = Math.max(greatest, last.get().lastCounter());
            if (last.get().hangs()) {
                awaited = firsts(awaited, last.get().dot(in.numbers()));
            }
        }
        return count == 0 || in.position() - begin > PackedEntries.MOST_BYTES
                ? Optional.empty()
                : Optional.of(
                        new PackedRuns(
                                in.all(),
                                start,
                                in.position(),
                                in.numbers(),
                                count,
                                size,
                                first.get(),
                                last.get(),
                                greatest,
                                awaited));
    }

    /// The first dot of each replica, with one more dot. A set of all dots would be copied for each
    /// run, so reading a list would take quadratic time.
    private static DotSet firsts(DotSet firsts, Dot dot) {
        if (firsts instanceof Dot only && only.replica().equals(dot.replica())) {
            return only.counter() <= dot.counter() ? only : dot;
        }
        return firsts.with(dot).firsts();
    }

    private static Optional<Part> readPart(CausalReader in) {
        var start = in.position();
        var kind = in.readByte();
        if (!SequenceType.isPlain(kind)) {
            return Optional.empty();
        }
        var replica = (int) in.readVarint();
        var counter = in.readVarint();
        var offset = (kind & SequenceType.TYPED) != 0 ? 0 : (int) in.readVarint();
        var level = 0L;
        var hangs = kind & SequenceType.HANGS_RIGHT;
        if (hangs != 0) {
            for (var left = hangs == SequenceType.HANGS_FIRST ? 0 : 3; left > 0; left--) {
                in.readVarint(); // the parts of the parent's name
            }
            level = in.readVarint();
        }
        var content = in.position();
        var size = Elements.skip(in);
        return Optional.of(
                new Part(
                        start,
                        kind,
                        replica,
                        counter,
                        offset,
                        level,
                        content,
                        in.position(),
                        size));
    }

    private CausalReader reader(int position) {
        var in = new CausalReader(bytes, numbers);
        in.returnTo(position);
        return in;
    }

    Runs decode() {
        return SequenceType.readRuns(reader(start), count);
    }

    // --- inserts

    /// The hook of an insert before all elements: see [SequenceTree#between].
    Hook front() {
        return first.level() > 0
                ? new Hook(Optional.of(first.at(0, numbers)), Side.LEFT, first.level() + 1)
                : new Hook(Optional.empty(), Side.RIGHT, 1);
    }

    /// The hook of an insert behind all elements.
    Hook back() {
        var level = last.hangs() ? last.level() + last.size() - 1 : 0;
        return new Hook(Optional.of(last.at(last.size() - 1, numbers)), Side.RIGHT, level + 1);
    }

    /// Inserts elements if they belong to an end.
    ///
    /// @param isStable whether the insert is stable at once, so that it needs no hook
    Optional<PackedRuns> insert(Dot dot, Hook hook, Elements elements, boolean isStable) {
        var replica = numbers.findAnywhere(dot.replica());
        var parent = hook.parent().map(name -> numbers.findAnywhere(name.replica())).orElse(1);
        if (replica == 0 || parent == 0 || dot.counter() <= greatest) {
            return Optional.empty();
        }
        var isTyped = elements.size() == 1;
        var isFirst = hook.equals(front());
        if (!isFirst
                && (!hook.equals(back())
                        || (isStable || last.hangs())
                                && last.isFollowedBy(isTyped, replica, dot.counter(), 0))) {
            return Optional.empty();
        }
        var run = new CausalWriter(32 + elements.joined().length());
        if (isStable) {
            SequenceType.writeStable(run, replica, dot.counter(), isTyped);
        } else {
            SequenceType.writeInsert(run, hook, parent, replica, dot.counter(), isTyped);
        }
        elements.write(run);
        return with(run.toBytes(), isFirst);
    }

    /// Adds a run at one end.
    private Optional<PackedRuns> with(Bytes run, boolean isFirst) {
        var length = end - start;
        if (length + run.length() > PackedEntries.MOST_BYTES - MOST_COUNT_BYTES) {
            return Optional.empty();
        }
        var place = isFirst ? start : end;
        var part = readPart(new CausalReader(run, numbers)).orElseThrow();
        return Optional.of(
                new PackedRuns(
                        bytes.replace(start, end, place, place, run),
                        0,
                        length + run.length(),
                        numbers,
                        count + 1,
                        size + part.size(),
                        isFirst ? part : first.moved(-start),
                        isFirst ? last.moved(run.length() - start) : part.moved(length),
                        part.lastCounter(),
                        part.hangs() ? awaited.with(part.dot(numbers)).firsts() : awaited));
    }

    private Optional<PackedRuns> with(Bytes runs, int count) {
        var whole = new CausalWriter(runs.length() + 4);
        whole.writeVarint(count);
        whole.writeRaw(runs);
        return read(new CausalReader(whole.toBytes(), numbers));
    }

    // --- stability

    private List<Part> parts() {
        var parts = new ArrayList<Part>(count);
        var in = reader(start);
        for (var i = 0; i < count; i++) {
            parts.add(readPart(in).orElseThrow());
        }
        return parts;
    }

    /// See [Crdt#stabilize]. Runs without hooks whose names continue each other become one.
    Optional<PackedRuns> stabilize(VectorClock stable) {
        var out = new CausalWriter(end - start);
        var runs = 0;
        var joined = new ArrayList<Part>();
        for (var part : parts()) {
            var upTo = part.hangs() ? stable.get(numbers.replica(part.replica())) : Long.MAX_VALUE;
            if (upTo >= part.counter() && upTo < part.lastCounter()) {
                return Optional.empty(); // a part of it is stable
            }
            var hangs = upTo < part.counter();
            if (!joined.isEmpty()
                    && (hangs
                            || !joined.getLast()
                                    .isFollowedBy(
                                            part.isTyped(),
                                            part.replica(),
                                            part.counter(),
                                            part.offset()))) {
                writeStable(joined, out);
                joined.clear();
                runs++;
            }
            if (hangs) {
                out.writeRaw(bytes, part.start(), part.end());
                runs++;
            } else {
                joined.add(part);
            }
        }
        if (!joined.isEmpty()) {
            writeStable(joined, out);
            runs++;
        }
        return with(out.toBytes(), runs);
    }

    /// Writes runs as one, without a hook.
    private void writeStable(List<Part> joined, CausalWriter out) {
        var first = joined.getFirst();
        out.writeByte(first.kind() & ~SequenceType.HANGS_RIGHT);
        out.writeVarint(first.replica());
        out.writeVarint(first.counter());
        if (!first.isTyped()) {
            out.writeVarint(first.offset());
        }
        if (joined.size() == 1) {
            out.writeRaw(bytes, first.content(), first.end());
        } else {
            Elements.joined(
                            joined.stream()
                                    .map(part -> Elements.read(reader(part.content())))
                                    .toList())
                    .write(out);
        }
    }

    // --- the state

    /// @return false if `out` writes other numbers for replicas
    boolean write(CausalWriter out) {
        if (!out.numbers().includes(numbers)) {
            return false;
        }
        out.writeVarint(count);
        out.writeRaw(bytes, start, end);
        return true;
    }

    @Override
    public long weight() {
        return Weighed.object(60) + 2 * Weighed.object(48) + Weighed.array(end - start);
    }
}
