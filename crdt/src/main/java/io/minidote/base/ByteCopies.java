package io.minidote.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Copies bytes between arrays and buffers.
///
/// Most keys and counters have a few words. For them, the checks and calls of a buffer's bulk
/// methods take longer than copying word by word. The last word may overlap the one before it.
final class ByteCopies {

    private static final int MOST_BY_WORDS = 4 * Long.BYTES;

    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private ByteCopies() {}

    /// Copies to the beginning of an array.
    static void get(ByteBuffer from, int offset, byte[] to, int length) {
        if (length < Long.BYTES) {
            for (var i = 0; i < length; i++) {
                to[i] = from.get(offset + i);
            }
            return;
        }
        if (length > MOST_BY_WORDS) {
            from.get(offset, to, 0, length);
            return;
        }
        for (var next = 0; next < length; next += Long.BYTES) {
            var at = Math.min(next, length - Long.BYTES);
            LONGS.set(to, at, swapIfForeign(from, from.getLong(offset + at)));
        }
    }

    /// Copies from the beginning of an array.
    static void put(byte[] from, ByteBuffer to, int offset, int length) {
        if (length < Long.BYTES || length > MOST_BY_WORDS) {
            to.put(offset, from, 0, length);
            return;
        }
        for (var next = 0; next < length; next += Long.BYTES) {
            var at = Math.min(next, length - Long.BYTES);
            to.putLong(offset + at, swapIfForeign(to, (long) LONGS.get(from, at)));
        }
    }

    private static long swapIfForeign(ByteBuffer buffer, long word) {
        return buffer.order() == ByteOrder.nativeOrder() ? word : Long.reverseBytes(word);
    }
}
