package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonStrings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Edits in their order, as blocks of bytes. Each part of the tree remembers its latest result, so
/// a read after one more edit repeats only one block.
abstract sealed class EditTree implements LeafTree<EditTree> {

    /// @param rank one more than the highest one that its issuer had seen at the path
    record Ranked(long rank, Dot dot, JsonEdit edit) implements Comparable<Ranked> {
        @Override
        public int compareTo(Ranked other) {
            return rank != other.rank ? Long.compare(rank, other.rank) : dot.compareTo(other.dot);
        }
    }

    /// The facts about some edits that don't depend on their order.
    ///
    /// @param reach the sum of the absolute amounts if all edits add integers, else negative
    /// @param appended the length of the appended text; `content` is the same without escapes
    /// @param firsts the first dot of each replica
    record Tally(long sum, long reach, long appended, long content, DotSet firsts) {

        static final Tally NONE = new Tally(0, 0, 0, 0, DotSet.EMPTY);

        static Tally of(Ranked ranked) {
            return switch (ranked.edit) {
                case JsonEdit.Calculate(var arithmetic, Long n, _)
                        when arithmetic == Arithmetic.ADD ->
                        new Tally(n, n < 0 ? -n : n, 0, 0, ranked.dot);
                case JsonEdit.Append(var text) ->
                        new Tally(
                                0,
                                -1,
                                text.length(),
                                JsonStrings.unescapedLength(text, 0, text.length()),
                                ranked.dot);
                default -> new Tally(0, -1, 0, 0, ranked.dot);
            };
        }

        Tally plus(Tally other) {
            return new Tally(
                    sum + other.sum,
                    reach < 0 || other.reach < 0 ? -1 : reach + other.reach,
                    appended + other.appended,
                    content + other.content,
                    Seen.firsts(firsts, other.firsts));
        }
    }

    /// @param overflows whether a calculation was left out
    record Result(Object input, Object output, boolean overflows) {}

    /// No result of some calculations exceeds the start with `sum` added, times `factor`.
    private record Limit(double sum, double factor) {

        static final Limit NONE = new Limit(0, 1);

        static Limit of(JsonEdit edit) {
            if (!(edit instanceof JsonEdit.Calculate(var arithmetic, var operand, _))) {
                return NONE;
            }
            var size = Math.abs(operand.doubleValue());
            return switch (arithmetic) {
                case ADD -> new Limit(size, 1);
                case MULTIPLY -> new Limit(0, Math.max(1, size));
                case RAISE ->
                        operand.doubleValue() == 1 ? NONE : new Limit(1, Double.POSITIVE_INFINITY);
            };
        }

        Limit plus(Limit other) {
            return new Limit(sum + other.sum, factor * other.factor);
        }
    }

    /// The weight of a [Tally] and a [Result].
    private static final long SUMS = Weighed.object(36) + 3 * Weighed.object(8);

    final Tally tally;

    /// Threads that race store results that are all correct.
    private @Nullable Result latest;

    /// Null until it is needed.
    private @Nullable Limit limit;

    private EditTree(Tally tally) {
        this.tally = tally;
    }

    abstract long lastRank();

    abstract long weight();

    abstract Result compute(Object value);

    @Override
    public abstract Block firstLeaf();

    @Override
    public EditTree before(EditTree right) {
        return new Branch(this, right);
    }

    /// @param value a [Number] or a [Boolean]
    Object applyTo(Object value) {
        return result(value).output;
    }

    /// Each new value would repeat all calculations, so small ones are told by their size.
    boolean overflows(Number value) {
        var isSmall =
                tally.reach < 0
                        && (Math.abs(value.doubleValue()) + limit().sum) * limit().factor < 0x1p62;
        return !isSmall && result(value).overflows;
    }

    private Limit limit() {
        var known = limit;
        if (known == null) {
            known = Limit.NONE;
            if (this instanceof Block block) {
                for (var each : block.list()) {
                    known = known.plus(Limit.of(each.edit));
                }
            } else {
                known = left().limit().plus(right().limit());
            }
            limit = known;
        }
        return known;
    }

    Result result(Object value) {
        if (value instanceof Long start
                && tally.reach >= 0
                && start <= Long.MAX_VALUE - tally.reach
                && start >= Long.MIN_VALUE + tally.reach) {
            return new Result(value, start + tally.sum, false); // no order can overflow
        }
        var result = latest;
        if (result == null || !result.input.equals(value)) {
            result = compute(value);
            latest = result;
        }
        return result;
    }

    private static final class Branch extends EditTree {
        private final EditTree left;
        private final EditTree right;
        private final Block firstLeaf;
        private final int height;
        private final int leaves;
        private final long weight;

        Branch(EditTree left, EditTree right) {
            super(left.tally.plus(right.tally));
            this.left = left;
            this.right = right;
            firstLeaf = left.firstLeaf();
            height = 1 + Math.max(left.height(), right.height());
            leaves = left.leaves() + right.leaves();
            weight = Weighed.object(36) + SUMS + left.weight() + right.weight();
        }

        @Override
        public EditTree left() {
            return left;
        }

        @Override
        public EditTree right() {
            return right;
        }

        @Override
        public Block firstLeaf() {
            return firstLeaf;
        }

        @Override
        public int height() {
            return height;
        }

        @Override
        public int leaves() {
            return leaves;
        }

        @Override
        long lastRank() {
            return right.lastRank();
        }

        @Override
        long weight() {
            return weight;
        }

        @Override
        Result compute(Object value) {
            var first = left.result(value);
            var second = right.result(first.output);
            return new Result(value, second.output, first.overflows || second.overflows);
        }
    }

    /// Edits of whole ranks. Rank and counter are written as differences to the edit before.
    static final class Block extends EditTree {

        /// A block with more edits is split.
        private static final int MOST = 128;

        /// So is one with more bytes, because each further edit copies it.
        private static final int LONGEST = 4_096;

        private final Bytes bytes;
        private final List<ReplicaId> replicas;
        final int count;
        final long firstRank;
        final Dot firstDot;
        private final long lastRank;
        final Dot lastDot;

        /// @param before null, or the block whose edits precede these
        private Block(@Nullable Block before, List<Ranked> edits) {
            var numbers = Notes.numbers(before == null ? List.of() : before.replicas);
            var out = new CausalWriter(numbers);
            var tally = before == null ? Tally.NONE : before.tally;
            var rank = before == null ? 0 : before.lastRank;
            var counter = before == null ? 0 : before.lastDot.counter();
            for (var each : edits) {
                out.writeVarint(each.rank - rank);
                out.writeReplica(each.dot.replica());
                out.writeSigned(each.dot.counter() - counter);
                JsonEdit.write(each.edit, out);
                rank = each.rank;
                counter = each.dot.counter();
                tally = tally.plus(Tally.of(each));
            }
            super(tally);
            bytes = before == null ? out.toBytes() : out.toBytes(0, before.bytes);
            replicas = Notes.replicas(numbers);
            count = edits.size() + (before == null ? 0 : before.count);
            firstRank = before == null ? edits.getFirst().rank : before.firstRank;
            firstDot = before == null ? edits.getFirst().dot : before.firstDot;
            lastRank = rank;
            lastDot = edits.getLast().dot;
        }

        /// @param edits in their order
        /// @param size of the blocks, if there are several
        static @Nullable EditTree of(List<Ranked> edits, int size) {
            var blocks = new ArrayList<EditTree>();
            for (var from = 0; from < edits.size(); ) {
                var to = edits.size() - from <= MOST ? edits.size() : from + size;
                while (to < edits.size() && edits.get(to).rank == edits.get(to - 1).rank) {
                    to++;
                }
                blocks.add(new Block(null, edits.subList(from, to)));
                from = to;
            }
            return LeafTree.of(blocks);
        }

        static @Nullable EditTree of(List<Ranked> edits) {
            return of(edits, MOST);
        }

        /// @param isLast whether no block follows, so that the first half will hardly grow
        @Nullable EditTree with(Ranked edit, boolean isLast) {
            if (edit.rank > lastRank) {
                return count < MOST && bytes.length() < LONGEST
                        ? new Block(this, List.of(edit))
                        : before(new Block(null, List.of(edit)));
            }
            var edits = list(count);
            var at = Collections.binarySearch(edits, edit);
            if (at >= 0) {
                return this;
            }
            edits.add(-at - 1, edit);
            return of(edits, isLast ? MOST * 7 / 8 : MOST / 2 + 1);
        }

        /// At most so many of the first edits.
        List<Ranked> list(int most) {
            var in = new CausalReader(bytes, Notes.numbers(replicas));
            var edits = new ArrayList<Ranked>(Math.min(count, most) + 1);
            var rank = 0L;
            var counter = 0L;
            while (in.remaining() > 0 && edits.size() < most) {
                rank += in.readVarint();
                var replica = in.readReplica();
                counter += in.readSigned();
                edits.add(new Ranked(rank, new Dot(replica, counter), JsonEdit.read(in)));
            }
            return edits;
        }

        List<Ranked> list() {
            return list(count);
        }

        @Override
        public Block firstLeaf() {
            return this;
        }

        @Override
        long lastRank() {
            return lastRank;
        }

        @Override
        long weight() {
            return Weighed.object(48)
                    + SUMS
                    + bytes.weight()
                    + Weighed.array(4L * replicas.size())
                    + tally.firsts.weight();
        }

        @Override
        Result compute(Object value) {
            var result = value;
            var overflows = false;
            for (var each : list()) {
                var next = each.edit.applyTo(result);
                overflows |= next.equals(result) && each.edit.overflows(result);
                result = next;
            }
            return new Result(value, result, overflows);
        }
    }
}
