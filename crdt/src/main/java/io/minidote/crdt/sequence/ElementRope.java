package io.minidote.crdt.sequence;

import io.minidote.base.ByteRange;
import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The elements of a `Sequence` that clients see, without their names. Reads use nothing else.
public final class ElementRope extends Rope<ElementRope> {

    private static final ElementRope[] NO_CHILDREN = {};

    static final ElementRope EMPTY = new ElementRope(Bytes.EMPTY, 0);

    /// Maximum length of a leaf with several elements.
    private static final int MOST_BYTES = 512;

    private final ElementRope[] children;

    /// The [Cells] of a leaf.
    private final Bytes cells;

    private ElementRope(Bytes cells, int count) {
        super(0, count, count == 0 ? 0 : Weighed.object(28) + cells.weight());
        this.cells = cells;
        children = NO_CHILDREN;
    }

    private ElementRope(ElementRope[] children, long size, long weight) {
        super(children[0].height + 1, size, weight);
        this.children = children;
        cells = Bytes.EMPTY;
    }

    @Override
    ElementRope[] children() {
        return children;
    }

    @Override
    ElementRope branch(ElementRope[] children) {
        var size = 0L;
        var weight = Weighed.object(28) + Weighed.array(4L * children.length);
        for (var child : children) {
            size += child.size;
            weight += child.weight();
        }
        return new ElementRope(children, size, weight);
    }

    @Override
    ElementRope changed(ElementRope[] children, ElementRope old, ElementRope made) {
        return new ElementRope(
                children, size - old.size + made.size, weight() - old.weight() + made.weight());
    }

    @Override
    @Nullable ElementRope joinedLeaf(ElementRope next) {
        return leavesRoom((long) cells.length() + next.cells.length(), MOST_BYTES)
                ? spliceCells(size, size, next.cells, (int) next.size)
                : null;
    }

    /// Replaces the elements from `from` up to, not including, `to`.
    ElementRope replace(long from, long to, List<Bytes> added) {
        return from == to && added.isEmpty() ? this : root(splice(from, to, added), EMPTY);
    }

    private @Nullable ElementRope splice(long from, long to, List<Bytes> added) {
        if (to - from == size && added.isEmpty()) {
            return null;
        }
        if (height == 0) {
            return spliceLeaf(from, to, added);
        }
        var found = child(from == to ? Math.max(0, from - 1) : from);
        var index = (int) (found % MOST_CHILDREN);
        var start = found / MOST_CHILDREN;
        if (to - start <= children[index].size) {
            return with(index, children[index].splice(from - start, to - start, added));
        }
        var left = new ArrayList<>(Arrays.asList(children).subList(0, index));
        for (var i = index; i < children.length; i++) {
            var child = children[i];
            var begin = Math.max(0, from - start);
            var end = Math.min(child.size, to - start);
            var brought = i == index ? added : List.<Bytes>of();
            add(left, child.height, begin < end ? child.splice(begin, end, brought) : child);
            start += child.size;
        }
        return replacedBy(left);
    }

    /// The child with an element: the index of its first element times [#MOST_CHILDREN], plus its
    /// index among the children. The search begins at the nearer end.
    private long child(long index) {
        var i = index < size / 2 ? 0 : children.length;
        var start = i == 0 ? 0 : size;
        while (start > index) {
            start -= children[--i].size;
        }
        while (start + children[i].size <= index) {
            start += children[i++].size;
        }
        return start * MOST_CHILDREN + i;
    }

    private @Nullable ElementRope spliceLeaf(long from, long to, List<Bytes> added) {
        var kept = cells.length() - start(to) + start(from) - Cells.POSITION * (to - from);
        if (added.isEmpty()
                || added.size() <= MOST_BYTES && kept + Cells.length(added) <= MOST_BYTES) {
            return spliceCells(from, to, Cells.of(added), added.size());
        }
        var fitting =
                from == to && (from == 0 || from == size) ? countFitting(added, from == 0) : 0;
        if (fitting > 0) { // so that inserts at an end leave full leaves behind
            var border = from == 0 ? added.size() - fitting : fitting;
            var head = added.subList(0, border);
            var tail = added.subList(border, added.size());
            var full =
                    Objects.requireNonNull(
                            spliceCells(from, to, Cells.of(from == 0 ? tail : head), fitting));
            var end = from == 0 ? 0 : full.size;
            return full.spliceLeaf(end, end, from == 0 ? head : tail);
        }
        var leaves = new ArrayList<ElementRope>(3);
        add(leaves, 0, spliceCells(from, size, Bytes.EMPTY, 0));
        add(leaves, 0, added.size() == 1 ? leaf(added) : new Builder().addAll(added).leaves());
        add(leaves, 0, spliceCells(0, to, Bytes.EMPTY, 0));
        return replacedBy(leaves);
    }

    /// The number of the last or first elements of a few for which this leaf has room.
    private int countFitting(List<Bytes> added, boolean last) {
        var room = size == 0 || added.size() > MOST_BYTES ? 0L : MOST_BYTES - cells.length();
        var count = 0;
        while (count < added.size()) {
            room -= added.get(last ? added.size() - 1 - count : count).length() + Cells.POSITION;
            if (room < 0) {
                break;
            }
            count++;
        }
        return count;
    }

    private static ElementRope leaf(List<Bytes> elements) {
        return new ElementRope(Cells.of(elements), elements.size());
    }

    private @Nullable ElementRope spliceCells(long from, long to, Bytes added, int more) {
        var count = (int) (size - (to - from) + more);
        if (count == 0) {
            return null;
        }
        return from == to && more == 0
                ? this
                : new ElementRope(
                        Cells.splice(cells, (int) size, (int) from, (int) to, added, more), count);
    }

    /// See `Crdt.load`.
    long load() {
        return height == 0 ? start(size / 2) : children.length;
    }

    private int start(long index) {
        return Cells.start(cells, (int) size, (int) index);
    }

    public Bytes get(long index) {
        return new View(this, index, 1).get(0);
    }

    /// Shows `count` elements from an index on, each in `range`.
    void show(long from, int count, ByteRange range, Consumer<ByteRange> action) {
        if (height == 0) {
            for (var i = from; i < from + count; i++) {
                action.accept(range.show(cells, start(i), start(i + 1)));
            }
            return;
        }
        for (var done = 0; done < count; ) {
            var found = child(from + done);
            var child = children[(int) (found % MOST_CHILDREN)];
            var index = from + done - found / MOST_CHILDREN;
            var some = (int) Math.min(count - done, child.size - index);
            child.show(index, some, range, action);
            done += some;
        }
    }

    /// Some elements, which are read when they are used. The list serves one thread.
    public List<Bytes> view(long from, int count) {
        return new View(this, from, count);
    }

    static final class View extends AbstractList<Bytes> {
        private final ElementRope root;
        private final long from;
        private final int count;

        /// The leaf that was read last, whose first element has the index [#start].
        private ElementRope leaf = EMPTY;

        private long start;

        View(ElementRope root, long from, int count) {
            this.root = root;
            this.from = from;
            this.count = count;
        }

        @Override
        public Bytes get(int index) {
            var at = from + Objects.checkIndex(index, count);
            if (at < start || at >= start + leaf.size) {
                start = 0;
                leaf = root;
                while (leaf.height > 0) {
                    var found = leaf.child(at - start);
                    start += found / MOST_CHILDREN;
                    leaf = leaf.children[(int) (found % MOST_CHILDREN)];
                }
            }
            return Cells.get(leaf.cells, (int) leaf.size, (int) (at - start));
        }

        @Override
        public int size() {
            return count;
        }

        @Override
        public List<Bytes> subList(int begin, int end) {
            return new View(root, from + begin, end - begin);
        }

        boolean isWhole() {
            return count == root.size;
        }

        /// All elements of the rope.
        JoinedElements joined() {
            var leaves = new ArrayList<ElementRope>();
            forEachLeaf(root, leaves::add);
            var length = leaves.stream().mapToLong(each -> each.start(each.size)).sum();
            var bytes = new byte[Math.toIntExact(length)];
            var ends = new int[count];
            var index = 0;
            for (var each : leaves) {
                each.copyTo(bytes, ends, index);
                index += (int) each.size;
            }
            return new JoinedElements(Bytes.owning(bytes), ends);
        }
    }

    /// Copies the elements of a leaf behind `before` others.
    private void copyTo(byte[] bytes, int[] ends, int before) {
        var at = before == 0 ? 0 : ends[before - 1];
        cells.copyTo(0, start(size), bytes, at);
        for (var i = 0; i < size; i++) {
            ends[before + i] = at + start(i + 1L);
        }
    }

    /// The first or last index from `from` up to, not including, `to` that has `element`, or -1.
    public long indexOf(Bytes element, long from, long to, boolean last) {
        if (height == 0) {
            var count = (int) size;
            var step = last ? -1 : 1;
            var i = (int) (last ? to - 1 : from);
            for (var left = (int) (to - from); left > 0; left--, i += step) {
                var begin = Cells.start(cells, count, i);
                var end = Cells.start(cells, count, i + 1);
                if (end - begin == element.length() && cells.compare(begin, end, element) == 0) {
                    return i;
                }
            }
            return -1;
        }
        var passed = 0L;
        for (var i = 0; i < children.length; i++) {
            var child = children[last ? children.length - 1 - i : i];
            var start = last ? size - passed - child.size : passed;
            var begin = Math.max(0, from - start);
            var end = Math.min(child.size, to - start);
            var found = begin < end ? child.indexOf(element, begin, end, last) : -1;
            if (found >= 0) {
                return start + found;
            }
            passed += child.size;
        }
        return -1;
    }

    /// Writes the bytes of all elements without their lengths.
    public void writeJoined(ByteWriter out) {
        if (height == 0) {
            out.writeRaw(cells, 0, start(size));
        }
        for (var child : children) {
            child.writeJoined(out);
        }
    }

    void writeLeaf(ByteWriter out) {
        out.writeBytes(cells);
    }

    static ElementRope readLeaf(ByteReader in, int count) {
        var cells = in.readBytes();
        if (in.isDistrusted()) {
            Cells.check(cells, count, in);
        }
        return new ElementRope(cells, count);
    }

    void writeImage(ImageWriter image) {
        forEachLeaf(
                this,
                leaf -> {
                    image.count((int) leaf.size);
                    image.bytes(leaf.cells);
                });
        image.count(0);
    }

    static ElementRope readImage(ImageReader image) {
        var leaves = new ArrayList<ElementRope>();
        for (var count = image.count(); count > 0; count = image.count()) {
            var cells = image.bytes();
            Cells.check(cells, count, image.rest());
            leaves.add(new ElementRope(cells, count));
        }
        return root(EMPTY.replacedBy(leaves), EMPTY);
    }

    /// Collects elements in their order.
    static final class Builder {
        private final List<ElementRope> leaves = new ArrayList<>();
        private final List<Bytes> open = new ArrayList<>();
        private long length;

        /// The leaf of a large rope that has the first open element. It replaces an equal new one.
        private ElementRope source = EMPTY;

        Builder addAll(List<Bytes> elements) {
            if (elements instanceof JoinedElements joined && joined.size() > MOST_BYTES) {
                close();
                for (var from = 0; from < joined.size(); ) {
                    from = addLeaf(joined, from);
                }
                return this;
            }
            var large = elements instanceof View view && view.root.height > 1 ? view : null;
            for (var element : elements) {
                if (large != null && large.leaf != source) {
                    close();
                    source = large.leaf;
                }
                if (length + element.length() > MOST_BYTES) {
                    close();
                }
                open.add(element);
                length += element.length() + Cells.POSITION;
            }
            return this;
        }

        /// Fills a leaf from an index on, and returns the index behind it.
        private int addLeaf(JoinedElements elements, int from) {
            var begin = elements.start(from);
            var to = from + 1;
            while (to < elements.size()
                    && elements.start(to + 1) - begin
                            <= MOST_BYTES - Cells.POSITION * (to - from)) {
                to++;
            }
            leaves.add(new ElementRope(Cells.of(elements, from, to), to - from));
            return to;
        }

        private void close() {
            if (!open.isEmpty()) {
                var made = leaf(open);
                leaves.add(
                        made.size == source.size && made.cells.equals(source.cells)
                                ? source
                                : made);
                open.clear();
                length = 0;
            }
        }

        private @Nullable ElementRope leaves() {
            close();
            return EMPTY.replacedBy(leaves);
        }

        public ElementRope build() {
            return root(leaves(), EMPTY);
        }
    }
}
