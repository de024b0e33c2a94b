package io.minidote.doors.redis.protocol;

import io.minidote.base.ByteRange;
import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Makes an [Answer.Encoded] of many bulk strings. Short ones become their bytes at once, which are
/// the same in both protocols. So the reply needs no object for each.
public final class BulkStrings {

    /// A longer string stays an object, because the state may share its bytes.
    private static final int LONGEST = 2_048;

    /// The bytes around a string of up to [#LONGEST] bytes, at most.
    private static final int FRAME = 9;

    private static final int MOST_BUFFERED = 16 << 10;

    private final List<Answer> parts = new ArrayList<>(1);
    private byte[] buffer;
    private int length;
    private int count;

    /// @param bytes the approximate length of the reply
    public BulkStrings(long bytes) {
        buffer = new byte[Math.clamp(bytes, FRAME, MOST_BUFFERED)];
    }

    public void add(ByteRange string) {
        var size = string.length();
        if (size > LONGEST) {
            add(new Answer.Bulk(string.toBytes()));
            return;
        }
        if (length + size + FRAME > buffer.length) {
            flush();
            buffer = buffer.length < MOST_BUFFERED ? new byte[MOST_BUFFERED] : buffer;
        }
        buffer[length] = '$';
        var end = length + 1 + ReplyBytes.width(size);
        for (int at = end - 1, rest = size; at > length; at--, rest /= 10) {
            buffer[at] = (byte) ('0' + rest % 10);
        }
        endLine(end);
        string.copyTo(buffer, length);
        endLine(length + size);
        count++;
    }

    /// Adds a string that becomes bytes only in the output.
    public void add(Answer string) {
        flush();
        parts.add(string);
        count++;
    }

    private void endLine(int at) {
        buffer[at] = '\r';
        buffer[at + 1] = '\n';
        length = at + 2;
    }

    private void flush() {
        if (length > 0) {
            var bytes = Bytes.copyOf(buffer, 0, length);
            parts.add(new Answer.Written(bytes, bytes));
            length = 0;
        }
    }

    public Answer build(Answer.Shape shape) {
        flush();
        return new Answer.Encoded(shape, count, parts);
    }
}
