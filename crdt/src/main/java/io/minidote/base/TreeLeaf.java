package io.minidote.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Consumer;

/// The layout of a leaf of a [ByteTree]. A leaf is a bare array, which saves a cache miss.
///
/// ```
/// leaf:  number of entries, and whether orders are wide 2 | slots | bodies
/// slot:  order 4 or 8 | start of the body, from the first body on 2
/// body:  name with its length | value
/// ```
///
/// The last body ends with the array, so a leaf with a single entry may have any length.
final class TreeLeaf {

    /// Maximum length of a leaf below a branch, unless it has one entry. An update copies a leaf.
    static final int LONGEST = 640;

    static final int HEADER = Character.BYTES;

    private static final VarHandle CHARS = view(char[].class);
    private static final VarHandle INTS = view(int[].class);
    private static final VarHandle LONGS = view(long[].class);

    private TreeLeaf() {}

    private static VarHandle view(Class<?> array) {
        return MethodHandles.byteArrayViewVarHandle(array, ByteOrder.LITTLE_ENDIAN);
    }

    static byte[] allocate(boolean isWide, int size, int bodies) {
        var leaf = new byte[HEADER + size * slot(isWide) + bodies];
        CHARS.set(leaf, 0, (char) (size << 1 | (isWide ? 1 : 0)));
        return leaf;
    }

    /// A leaf with one entry.
    static byte[] of(boolean isWide, long order, Bytes name, Bytes value) {
        var leaf = allocate(isWide, 1, bodyLength(name, value));
        var _ = put(leaf, 0, 0, order, name, value);
        return leaf;
    }

    static int bodyLength(Bytes name, Bytes value) {
        return digits(name) + name.length() + value.length();
    }

    private static int digits(Bytes name) {
        return (Integer.SIZE + 6 - Integer.numberOfLeadingZeros(name.length() | 1)) / 7;
    }

    /// Writes an entry into a new leaf.
    ///
    /// @param filled the length of its bodies so far
    /// @return that length afterwards
    static int put(byte[] leaf, int index, int filled, long order, Bytes name, Bytes value) {
        var at = putSlot(leaf, index, filled, order);
        var digits = digits(name);
        for (var i = 0; i < digits; i++) {
            leaf[at++] = (byte) (name.length() >>> 7 * i | (i < digits - 1 ? 0x80 : 0));
        }
        name.copyTo(leaf, at);
        value.copyTo(leaf, at + name.length());
        return filled + digits + name.length() + value.length();
    }

    /// Writes the slot of such an entry, and returns the position for its body.
    static int putSlot(byte[] leaf, int index, int filled, long order) {
        var slot = slot(isWide(leaf));
        if (isWide(leaf)) {
            LONGS.set(leaf, HEADER + index * slot, order);
        } else if (order >>> Integer.SIZE == 0) {
            INTS.set(leaf, HEADER + index * slot, (int) order);
        } else {
            throw new IllegalArgumentException("an order of 32 bits without a sign, not " + order);
        }
        CHARS.set(leaf, startAt(slot, index), (char) filled);
        return HEADER + size(leaf) * slot + filled;
    }

    static boolean isWide(byte[] leaf) {
        return (leaf[0] & 1) != 0;
    }

    static int slot(boolean isWide) {
        return Character.BYTES + (isWide ? Long.BYTES : Integer.BYTES);
    }

    static int size(byte[] leaf) {
        return (char) CHARS.get(leaf, 0) >>> 1;
    }

    static long order(byte[] leaf, int index) {
        return isWide(leaf)
                ? (long) LONGS.get(leaf, HEADER + index * slot(true))
                : Integer.toUnsignedLong((int) INTS.get(leaf, HEADER + index * slot(false)));
    }

    /// The position of a body; the end of the leaf for the index behind the last one.
    static int start(byte[] leaf, int index) {
        var size = size(leaf);
        var slot = slot(isWide(leaf));
        return index == size
                ? leaf.length
                : HEADER + size * slot + (char) CHARS.get(leaf, startAt(slot, index));
    }

    private static int startAt(int slot, int index) {
        return HEADER + (index + 1) * slot - Character.BYTES;
    }

    /// @param start of a body
    static int nameFrom(byte[] leaf, int start) {
        var at = start;
        while (leaf[at] < 0) {
            at++;
        }
        return at + 1;
    }

    /// The end of the name, where the value begins.
    static int nameTo(byte[] leaf, int start) {
        var length = 0;
        var at = start;
        for (; leaf[at] < 0; at++) {
            length |= (leaf[at] & 0x7F) << 7 * (at - start);
        }
        return at + 1 + (length | leaf[at] << 7 * (at - start));
    }

    /// The first eight bytes from `from` up to `to` as an unsigned number, filled up with zeros.
    static long word(byte[] leaf, int from, int to) {
        var length = Math.min(to - from, Long.BYTES);
        return length <= 0
                ? 0
                // Header and slot come before each name, so eight bytes end at each of its bytes.
                : Long.reverseBytes((long) LONGS.get(leaf, from + length - Long.BYTES))
                        << (Long.BYTES - length) * Byte.SIZE;
    }

    /// The bytes of some entries, with their slots.
    static int length(byte[] leaf, int from, int to) {
        return start(leaf, to) - start(leaf, from) + (to - from) * slot(isWide(leaf));
    }

    static int compare(byte[] leaf, int index, long order, Bytes name) {
        var own = order(leaf, index);
        return own != order
                ? Long.compare(own, order)
                : compareName(leaf, index, name.array(), 0, name.length());
    }

    static int compare(byte[] leaf, int index, byte[] other, int otherIndex) {
        var byOrder = Long.compare(order(leaf, index), order(other, otherIndex));
        return byOrder != 0 ? byOrder : compareNames(leaf, index, other, otherIndex);
    }

    static int compareNames(byte[] leaf, int index, byte[] other, int otherIndex) {
        var start = start(other, otherIndex);
        return compareName(leaf, index, other, nameFrom(other, start), nameTo(other, start));
    }

    private static int compareName(byte[] leaf, int index, byte[] name, int from, int to) {
        var start = start(leaf, index);
        return Arrays.compareUnsigned(
                leaf, nameFrom(leaf, start), nameTo(leaf, start), name, from, to);
    }

    static int compareValues(byte[] leaf, int index, byte[] other, int otherIndex) {
        return Arrays.compareUnsigned(
                leaf,
                nameTo(leaf, start(leaf, index)),
                start(leaf, index + 1),
                other,
                nameTo(other, start(other, otherIndex)),
                start(other, otherIndex + 1));
    }

    /// The index of an entry, or the complement of the index that it would get.
    static int search(byte[] leaf, long order, Bytes name) {
        var low = 0;
        for (var high = size(leaf); low < high; ) {
            var middle = low + high >>> 1;
            var comparison = compare(leaf, middle, order, name);
            if (comparison == 0) {
                return middle;
            } else if (comparison < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return ~low;
    }

    /// A leaf in which the entries from `from` up to `to` are replaced by those of `by`.
    static byte[] splice(byte[] leaf, int from, int to, byte[] by) {
        var size = size(leaf);
        if (to - from == size) {
            return by;
        }
        var added = size(by);
        var bodies = bodies(leaf, 0, size) - bodies(leaf, from, to) + bodies(by, 0, added);
        var spliced = allocate(isWide(leaf), size - (to - from) + added, bodies);
        var filled = copy(leaf, 0, from, spliced, 0, 0);
        filled = copy(by, 0, added, spliced, from, filled);
        var _ = copy(leaf, to, size, spliced, from + added, filled);
        return spliced;
    }

    static byte[] slice(byte[] leaf, int from, int to) {
        if (to - from == size(leaf)) {
            return leaf;
        }
        var slice = allocate(isWide(leaf), to - from, bodies(leaf, from, to));
        var _ = copy(leaf, from, to, slice, 0, 0);
        return slice;
    }

    static int bodies(byte[] leaf, int from, int to) {
        return start(leaf, to) - start(leaf, from);
    }

    /// Copies entries to the slots from `index` on.
    ///
    /// @param filled the length of the target's bodies so far
    /// @return that length afterwards
    static int copy(byte[] leaf, int from, int to, byte[] target, int index, int filled) {
        if (from == to) {
            return filled;
        }
        var slot = slot(isWide(leaf));
        var start = start(leaf, from);
        var length = start(leaf, to) - start;
        System.arraycopy(leaf, start, target, HEADER + size(target) * slot + filled, length);
        System.arraycopy(
                leaf, HEADER + from * slot, target, HEADER + index * slot, (to - from) * slot);
        var shift = filled - (char) CHARS.get(leaf, startAt(slot, from));
        for (var i = index; shift != 0 && i < index + to - from; i++) {
            var at = startAt(slot, i);
            CHARS.set(target, at, (char) ((char) CHARS.get(target, at) + shift));
        }
        return filled + length;
    }

    /// Checks the lengths, positions and order of foreign bytes.
    static void check(byte[] leaf, boolean isWide) {
        require(leaf.length >= HEADER && isWide(leaf) == isWide, "the header of a leaf");
        var size = size(leaf);
        var start = HEADER + size * slot(isWide);
        require(
                start <= leaf.length
                        && start(leaf, 0) == start
                        && (size == 1 || leaf.length <= HEADER + ByteTree.SMALL_BYTES),
                "the length of a leaf");
        for (var i = 0; i < size; i++) {
            var end = start(leaf, i + 1);
            require(
                    start < end && end <= leaf.length && hasName(leaf, start, end),
                    "entries within their leaf");
            require(i == 0 || compare(leaf, i - 1, leaf, i) <= 0, "entries in their order");
            start = end;
        }
    }

    private static boolean hasName(byte[] leaf, int start, int end) {
        var length = 0L;
        for (var at = start; at < end && at - start <= Integer.BYTES; at++) {
            length |= (leaf[at] & 0x7FL) << 7 * (at - start);
            if (leaf[at] >= 0) {
                return length < end - at;
            }
        }
        return false;
    }

    static void require(boolean holds, String expected) {
        if (!holds) {
            throw new MalformedBytes(0, expected, "other bytes");
        }
    }

    /// Fills new leaves with entries of others. The leaf of a single long entry is not copied.
    static final class Packer {

        private final int longest;
        private final Consumer<byte[]> leaves;

        /// The runs of entries for the next leaf: their leaves, and two indexes for each.
        private byte[][] sources = new byte[8][];

        private int[] ranges = new int[16];
        private int runs;
        private int size;
        private int length = HEADER;

        Packer(int longest, Consumer<byte[]> leaves) {
            this.longest = longest;
            this.leaves = leaves;
        }

        void add(byte[] leaf, int from, int to) {
            for (var at = from; at < to; ) {
                var end = length + length(leaf, at, to) <= longest ? to : at + 1;
                var more = length(leaf, at, end);
                if (length + more > longest) {
                    flush();
                }
                if (runs == sources.length) {
                    sources = Arrays.copyOf(sources, 2 * runs);
                    ranges = Arrays.copyOf(ranges, 4 * runs);
                }
                if (runs == 0 || sources[runs - 1] != leaf || ranges[2 * runs - 1] != at) {
                    sources[runs] = leaf;
                    ranges[2 * runs++] = at;
                }
                ranges[2 * runs - 1] = end;
                size += end - at;
                length += more;
                at = end;
            }
        }

        /// Ends the current leaf.
        void flush() {
            if (runs == 1) {
                leaves.accept(slice(sources[0], ranges[0], ranges[1]));
            } else if (runs > 1) {
                var isWide = isWide(sources[0]);
                var leaf = allocate(isWide, size, length - HEADER - size * slot(isWide));
                for (int i = 0, index = 0, filled = 0; i < runs; i++) {
                    filled =
                            copy(sources[i], ranges[2 * i], ranges[2 * i + 1], leaf, index, filled);
                    index += ranges[2 * i + 1] - ranges[2 * i];
                }
                leaves.accept(leaf);
            }
            runs = 0;
            size = 0;
            length = HEADER;
        }
    }
}
