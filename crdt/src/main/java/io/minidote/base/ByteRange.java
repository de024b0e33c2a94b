package io.minidote.base;

import java.util.Arrays;
import java.util.Objects;

/// A part of some bytes, read where it lies. The same object shows one part after the other, so a
/// walk over the entries of a [ByteTree] needs no object for each. It belongs to one thread.
public final class ByteRange {

    private byte[] bytes = Bytes.EMPTY.array();
    private int from;
    private int to;

    /// Shows all of some bytes, and returns this range.
    public ByteRange show(Bytes all) {
        return show(all.array(), 0, all.length());
    }

    /// Shows the bytes from `start` up to, not including, `end`, and returns this range.
    public ByteRange show(Bytes all, int start, int end) {
        return show(all.array(), start, end);
    }

    /// Shows the name of an entry, and returns this range.
    public ByteRange showName(TreeEntry entry) {
        var leaf = entry.leaf;
        var start = TreeLeaf.start(leaf, entry.index);
        return show(leaf, TreeLeaf.nameFrom(leaf, start), TreeLeaf.nameTo(leaf, start));
    }

    /// Shows the value of an entry, and returns this range.
    public ByteRange showValue(TreeEntry entry) {
        return show(entry.leaf, entry.valueFrom(), entry.valueTo());
    }

    private ByteRange show(byte[] all, int start, int end) {
        bytes = all;
        from = start;
        to = end;
        return this;
    }

    public int length() {
        return to - from;
    }

    /// Removes a number of [ByteWriter#writeVarint] from the beginning, and returns it.
    public long takeVarint() {
        var number = 0L;
        for (var shift = 0; from < to; shift += 7) {
            var group = bytes[from++];
            number |= (group & 0x7FL) << shift;
            if (group >= 0) {
                return number;
            }
        }
        throw new IllegalStateException("the bytes end inside a number");
    }

    /// The same for a number of [ByteWriter#writeSigned].
    public long takeSigned() {
        var number = takeVarint();
        return number >>> 1 ^ -(number & 1);
    }

    /// The last eight bytes, as [ByteWriter#writeLong] writes them.
    public long lastLong() {
        Objects.checkFromIndexSize(0, Long.BYTES, length());
        var number = 0L;
        for (var at = to - Long.BYTES; at < to; at++) {
            number = number << Byte.SIZE | bytes[at] & 0xFF;
        }
        return number;
    }

    public void copyTo(byte[] target, int offset) {
        System.arraycopy(bytes, from, target, offset, length());
    }

    /// Writes the same as [ByteWriter#writeBytes].
    public void write(ByteWriter out) {
        out.writeVarint(length());
        if (length() == bytes.length) {
            out.writeRaw(toBytes()); // a large value is not copied
        } else {
            out.writeRaw(bytes, from, to);
        }
    }

    /// Makes a copy, unless the range shows all of its bytes.
    public Bytes toBytes() {
        return Bytes.owning(length() == bytes.length ? bytes : Arrays.copyOfRange(bytes, from, to));
    }
}
