package io.minidote.crdt.sequence;

import io.minidote.base.ByteReader;
import io.minidote.base.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;

/// The bytes of a leaf of a [Rope]: some byte strings, followed by the position at which each but
/// the first begins. So a single string is its own leaf, whatever its length. The leaf knows the
/// number of its cells.
final class Cells {

    /// Bytes for the position of a cell.
    static final int POSITION = 2;

    private static final VarHandle POSITIONS =
            MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);

    private Cells() {}

    /// Where a cell begins; for the index `count`, where the last one ends.
    static int start(Bytes cells, int count, int index) {
        if (index == 0) {
            return 0;
        }
        if (index == count) {
            return cells.length() - POSITION * (count - 1);
        }
        var at = cells.length() - POSITION * (count - index);
        return cells.at(at) & 0xFF | (cells.at(at + 1) & 0xFF) << Byte.SIZE;
    }

    static Bytes get(Bytes cells, int count, int index) {
        return count == 1
                ? cells
                : cells.slice(start(cells, count, index), start(cells, count, index + 1));
    }

    /// The bytes by which these cells lengthen a leaf.
    static long length(List<Bytes> added) {
        var length = 0L;
        for (var i = 0; i < added.size(); i++) {
            length += added.get(i).length() + POSITION;
        }
        return length;
    }

    /// @param added one string, or several of less than 64 KiB together
    static Bytes of(List<Bytes> added) {
        if (added.size() <= 1) {
            return added.isEmpty() ? Bytes.EMPTY : added.getFirst();
        }
        var made = new byte[(int) length(added) - POSITION];
        for (int i = 0, at = 0; i < added.size(); i++) {
            var cell = added.get(i);
            putStart(made, added.size(), i, at);
            cell.copyTo(made, at);
            at += cell.length();
        }
        return Bytes.owning(made);
    }

    /// The elements from `from` up to, not including, `to`.
    static Bytes of(JoinedElements elements, int from, int to) {
        var begin = elements.start(from);
        var end = elements.start(to);
        var made = new byte[end - begin + POSITION * (to - from - 1)];
        elements.bytes().copyTo(begin, end, made, 0);
        for (var i = from + 1; i < to; i++) {
            putStart(made, to - from, i - from, elements.start(i) - begin);
        }
        return Bytes.owning(made);
    }

    /// Replaces the cells from `from` up to, not including, `to` by the `more` cells of `added`.
    static Bytes splice(Bytes cells, int count, int from, int to, Bytes added, int more) {
        if (to - from == count) {
            return added;
        }
        var total = count - (to - from) + more;
        var head = start(cells, count, from);
        var tail = start(cells, count, to);
        var end = start(cells, count, count);
        var length = start(added, more, more);
        var shift = head + length - tail;
        var made = new byte[end + shift + POSITION * (total - 1)];
        cells.copyTo(0, head, made, 0);
        added.copyTo(0, length, made, head);
        cells.copyTo(tail, end + POSITION * Math.max(0, from - 1), made, tail + shift);
        for (var i = 0; i < more; i++) {
            putStart(made, total, from + i, head + start(added, more, i));
        }
        if (to < count) {
            putStart(made, total, from + more, tail + shift);
            var later = POSITION * (count - to - 1);
            cells.copyTo(cells.length() - later, cells.length(), made, made.length - later);
            for (var at = made.length - later; at < made.length; at += POSITION) {
                POSITIONS.set(made, at, (char) ((char) POSITIONS.get(made, at) + shift));
            }
        }
        return Bytes.owning(made);
    }

    private static void putStart(byte[] cells, int count, int index, int start) {
        if (index > 0) {
            var at = cells.length - POSITION * (count - index);
            cells[at] = (byte) start;
            cells[at + 1] = (byte) (start >> Byte.SIZE);
        }
    }

    /// Checks the positions in foreign bytes.
    static void check(Bytes cells, int count, ByteReader in) {
        in.require(
                count >= 0 && count <= 1 + cells.length() / POSITION, "a position for each cell");
        for (var i = 0; i < count; i++) {
            in.require(
                    start(cells, count, i) <= start(cells, count, i + 1), "cells in their order");
        }
    }
}
