package io.minidote.base;

import java.util.Arrays;

/// Reads or appends numbers that take only the bits they need.
public final class BitCursor {

    private long[] words;
    private int position;

    /// @param words are changed by writing, and must be zero from the position on for that
    public BitCursor(long[] words, int position) {
        this.words = words;
        this.position = position;
    }

    public int position() {
        return position;
    }

    /// The words, none of them beyond the last written bit.
    public long[] words() {
        return words;
    }

    public static int width(long unsigned) {
        return Long.SIZE - Long.numberOfLeadingZeros(unsigned);
    }

    /// Writes the lowest `width` bits of `n`.
    public void write(long n, int width) {
        if (width == 0) {
            return;
        }
        var bits = n & -1L >>> -width;
        var first = position / Long.SIZE;
        var last = (position + width - 1) / Long.SIZE;
        if (last == words.length) {
            words = Arrays.copyOf(words, last + 1);
        }
        words[first] |= bits << position;
        if (last > first) {
            words[last] = bits >>> -position;
        }
        position += width;
    }

    public long read(int width) {
        position += width;
        return read(words, position - width, width);
    }

    public static long read(long[] words, int position, int width) {
        if (width == 0) {
            return 0;
        }
        var first = position / Long.SIZE;
        var bits = words[first] >>> position;
        if ((position + width - 1) / Long.SIZE > first) {
            bits |= words[first + 1] << -position;
        }
        return bits & -1L >>> -width;
    }

    /// Writes an unsigned number in twice its width; 0 takes one bit.
    public void writeSmall(long n) {
        var width = width(n);
        write(0, width);
        write(1, 1);
        write(n, Math.max(0, width - 1));
    }

    public long readSmall() {
        var width = 0;
        while (read(1) == 0) {
            width++;
        }
        return width == 0 ? 0 : 1L << width - 1 | read(width - 1);
    }

    public void writeSigned(long n) {
        writeSmall(n << 1 ^ n >> Long.SIZE - 1);
    }

    public long readSigned() {
        var n = readSmall();
        return n >>> 1 ^ -(n & 1);
    }
}
