package io.minidote.doors.redis.protocol;

import io.minidote.base.Bytes;
import io.minidote.doors.heap.Charges;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;

/// Collects the small elements of a reply in an array. Netty's buffer checks its bounds and its
/// life in each call, so it gets them in large pieces.
final class ReplyBytes {

    /// More than a line with a number takes.
    private static final int SHORT = 32;

    private static final int CAPACITY = 1024;

    private static final byte[] NONE = {};

    /// Made for the first reply.
    private byte[] buffer = NONE;

    private final long limit;
    private int length;
    private ByteBuf out = Unpooled.EMPTY_BUFFER;

    /// @param limit a buffer grows beyond this length only as far as needed
    ReplyBytes(long limit) {
        this.limit = limit;
    }

    @SuppressWarnings("ReferenceEquality")
    void begin(ByteBuf target) {
        length = 0;
        if (out != target) {
            out = target;
            buffer = buffer.length == 0 ? new byte[CAPACITY] : buffer;
        }
    }

    boolean isOverLimit() {
        return (long) out.readableBytes() + length > limit;
    }

    /// Passes the collected bytes on.
    void flush() {
        room(length);
        out.writeBytes(buffer, 0, length);
        length = 0;
    }

    /// Makes room, as much again as there is: by itself a buffer that is already large would grow
    /// by a fixed step, and be copied as often.
    private void room(int needed) {
        if (out.writableBytes() < needed) {
            var more = Math.min(out.capacity(), limit + SHORT - out.readableBytes());
            if (!out.isDirect()) { // its bytes will be copied once more
                Charges.bytes(2 * (out.capacity() + Math.max(needed, more)));
            }
            out.ensureWritable((int) Math.max(needed, more));
        }
    }

    private void reserve(int bytes) {
        if (length + bytes > CAPACITY) {
            flush();
        }
    }

    void add(char letter) {
        reserve(1);
        buffer[length++] = (byte) letter;
    }

    void add(Bytes bytes) {
        reserve(bytes.length());
        if (bytes.length() <= CAPACITY) {
            bytes.copyTo(buffer, length);
            length += bytes.length();
        } else {
            room(bytes.length() + SHORT);
            var at = out.writerIndex();
            bytes.copyTo(out.internalNioBuffer(at, bytes.length()));
            out.writerIndex(at + bytes.length());
        }
    }

    /// The buffer grows once.
    void addAll(List<Bytes> parts, int total) {
        room(length + total + SHORT);
        parts.forEach(this::add);
    }

    void endLine() {
        reserve(2);
        buffer[length++] = '\r';
        buffer[length++] = '\n';
    }

    /// Adds a line with a letter and a number.
    void addHeader(char kind, long number) {
        add(kind);
        addLine(number);
    }

    void addLine(long number) {
        reserve(SHORT);
        buffer[length] = '-'; // a digit replaces it unless the number is negative
        length += width(number);
        var at = length;
        var rest = number;
        do {
            buffer[--at] = (byte) ('0' + Math.abs(rest % 10));
            rest /= 10;
        } while (rest != 0);
        endLine();
    }

    /// The number of digits, with the sign.
    static int width(long number) {
        var width = number < 0 ? 2 : 1;
        for (var rest = number / 10; rest != 0; rest /= 10) {
            width++;
        }
        return width;
    }
}
