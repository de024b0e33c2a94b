package io.minidote.doors.redis.protocol;

import io.minidote.base.Bytes;

/// Replies that are `OK` or a number, written to an array. Netty's buffer checks its bounds and its
/// life in each call, so it gets them in one piece. RESP2 and RESP3 have the same bytes for them.
public final class ShortReplies {

    /// The length of the least number, with its kind and the end of the line.
    private static final int LONGEST = 23;

    private final byte[] bytes;
    private int length;

    /// @param count maximum number of replies
    public ShortReplies(int count) {
        bytes = new byte[count * LONGEST];
    }

    public void addOk() {
        bytes[length++] = '+';
        bytes[length++] = 'O';
        bytes[length++] = 'K';
        endLine();
    }

    public void add(long number) {
        bytes[length++] = ':';
        if (number < 0) {
            bytes[length++] = '-';
        }
        for (var rest = number / 10; rest != 0; rest /= 10) {
            length++;
        }
        var at = length++;
        var rest = number;
        do {
            bytes[at--] = (byte) ('0' + Math.abs(rest % 10));
            rest /= 10;
        } while (rest != 0);
        endLine();
    }

    private void endLine() {
        bytes[length++] = '\r';
        bytes[length++] = '\n';
    }

    /// All replies as one.
    public Answer answer() {
        var all = Bytes.copyOf(bytes, 0, length);
        return new Answer.Written(all, all);
    }
}
