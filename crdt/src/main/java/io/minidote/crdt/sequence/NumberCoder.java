package io.minidote.crdt.sequence;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import org.jspecify.annotations.Nullable;

/// An adaptive binary arithmetic coder for columns of numbers. It learns how often each column
/// repeats its last number, and which signs and lengths its other numbers have.
///
/// It suits inputs of a few dozen rows, for which the tables of Deflate are longer than this code.
final class NumberCoder {

    /// The decisions for which each column has a probability.
    private static final int REPEATS = 0;

    private static final int NEGATIVE = 1;
    private static final int LONGER = 2; // and the following, by the length so far
    private static final int DECISIONS = 18;

    /// Probabilities have this many bits.
    private static final int PRECISION = 12;

    private static final int HALF = 1 << PRECISION - 1;

    /// A probability follows about this many of the latest decisions.
    private static final int MEMORY = 32;

    private static final long WORD = 0xFFFF_FFFFL;
    private static final int TOP_BYTE = 24;

    private final @Nullable ByteReader in;
    private final ByteWriter out = new ByteWriter();
    private final long[] last;

    /// By how much the probability of "yes" exceeds one half.
    private final short[] biases;

    private final byte[] uses;

    /// The interval that the decisions so far leave for the next four bytes of the code.
    private long low;

    private long high = WORD;

    /// These four bytes, for a decoder.
    private long window;

    private NumberCoder(int columns, @Nullable ByteReader in) {
        this.in = in;
        last = new long[columns];
        biases = new short[columns * DECISIONS];
        uses = new byte[columns * DECISIONS];
    }

    static NumberCoder encoder(int columns) {
        return new NumberCoder(columns, null);
    }

    static NumberCoder decoder(int columns, Bytes code) {
        var decoder = new NumberCoder(columns, new ByteReader(code));
        for (var i = 0; i < Integer.BYTES; i++) {
            decoder.shift();
        }
        return decoder;
    }

    boolean decodes() {
        return in != null;
    }

    /// The length of a number without its sign.
    static int bits(long number) {
        return Long.SIZE - Long.numberOfLeadingZeros(Math.abs(number));
    }

    /// An encoder writes `given` and returns it. A decoder ignores it, and returns what it reads.
    long code(int column, long given) {
        if (!decide(column * DECISIONS + REPEATS, given == last[column])) {
            last[column] = codeOther(column * DECISIONS, given);
        }
        return last[column];
    }

    private long codeOther(int first, long given) {
        var length = 0;
        while (length < Long.SIZE
                && decide(first + Math.min(LONGER + length, DECISIONS - 1), bits(given) > length)) {
            length++;
        }
        if (length == 0) {
            return 0;
        }
        var number = 1L;
        for (var bit = length - 2; bit >= 0; bit--) {
            number = number << 1 | (narrow(HALF, (Math.abs(given) >>> bit & 1) == 1) ? 1 : 0);
        }
        return decide(first + NEGATIVE, given < 0) ? -number : number;
    }

    private boolean decide(int decision, boolean given) {
        var bias = biases[decision];
        var yes = narrow(HALF + bias, given);
        var error = (yes ? HALF : -HALF) - bias;
        var step =
                uses[decision] < MEMORY ? error * 2 / (2 * uses[decision]++ + 3) : error / MEMORY;
        biases[decision] = (short) (bias + step);
        return yes;
    }

    private boolean narrow(int probability, boolean given) {
        var middle = low + ((high - low) * probability >>> PRECISION);
        var yes = in == null ? given : window <= middle;
        if (yes) {
            high = middle;
        } else {
            low = middle + 1;
        }
        while (low >>> TOP_BYTE == high >>> TOP_BYTE) {
            shift();
        }
        return yes;
    }

    private void shift() {
        if (in == null) {
            out.writeByte((int) (high >>> TOP_BYTE));
        } else {
            window = window << Byte.SIZE & WORD | (in.remaining() > 0 ? in.readByte() : 0);
        }
        low = low << Byte.SIZE & WORD;
        high = high << Byte.SIZE & WORD | 0xFF;
    }

    /// The code. Its last byte, followed by zeros, lies in the interval.
    Bytes finish() {
        shift();
        return out.toBytes();
    }
}
