package io.minidote.doors.redis.protocol;

import io.minidote.base.Bytes;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/// The short path of [RequestDecoder], for a small request that has arrived as a whole.
///
/// It reads from the memory behind Netty's buffer, which checks its bounds and its life for each
/// byte. It reports no errors: the decoder reads every other request from its beginning.
final class WholeRequests {

    /// Maximum length of a request. So an attempt that fails costs little.
    private static final int LONGEST = 4 << 10;

    private static final int MOST_WORDS = 64;
    private static final int MOST_DIGITS = 4;
    private static final short LINE_END = '\r' << 8 | '\n';
    private static final Bytes[] NONE = {};

    /// The position of the next byte.
    private int at;

    /// The name of the latest command. The next one usually has the same.
    private Bytes name = Bytes.EMPTY;

    /// The two lines of [#name] in a request have this length, and these first and last eight
    /// bytes. The length is 0 if those are not all of them.
    private int nameLength;

    private long nameStart;
    private long nameEnd;

    /// Takes the first request of `in`.
    ///
    /// @param mostBytes maximum length of the request
    /// @return its words; none if it was not taken
    Bytes[] take(ByteBuf in, int mostWords, long mostBytes) {
        var length = (int) Math.min(Math.min(in.readableBytes(), LONGEST), mostBytes);
        var bytes = in.internalNioBuffer(in.readerIndex(), length);
        var start = bytes.position();
        at = start;
        var count = header(bytes, '*');
        if (count <= 0 || count > Math.min(mostWords, MOST_WORDS)) {
            return NONE;
        }
        var words = new Bytes[count];
        var first = 0;
        if (skipName(bytes)) {
            words[first++] = name;
        }
        for (var i = first; i < count; i++) {
            var from = at;
            var size = header(bytes, '$');
            if (size < 0 || !endsLine(bytes, at + size)) {
                return NONE;
            }
            words[i] = Bytes.from(bytes, at, size);
            at += size + 2;
            if (i == 0) {
                rememberName(words[0], bytes, from);
            }
        }
        in.skipBytes(at - start);
        return words;
    }

    /// Skips the next word if it is [#name].
    private boolean skipName(ByteBuffer bytes) {
        var isSame =
                nameLength > 0
                        && at + nameLength <= bytes.limit()
                        && bytes.getLong(at) == nameStart
                        && bytes.getLong(at + nameLength - Long.BYTES) == nameEnd;
        at += isSame ? nameLength : 0;
        return isSame;
    }

    /// @param from the position of the word's lines, which end at [#at]
    private void rememberName(Bytes word, ByteBuffer bytes, int from) {
        name = word;
        nameLength = at - from >= Long.BYTES && at - from <= 2 * Long.BYTES ? at - from : 0;
        if (nameLength > 0) {
            nameStart = bytes.getLong(from);
            nameEnd = bytes.getLong(at - Long.BYTES);
        }
    }

    /// Reads a line with a letter and a number; -1 if there is none.
    private int header(ByteBuffer bytes, char kind) {
        if (at + Long.BYTES <= bytes.limit()) {
            var line = bytes.getLong(at); // one read for a number of one or two digits
            var tens = (int) (line >>> 48 & 0xFF) - '0';
            var ones = (int) (line >>> 40 & 0xFF) - '0';
            if (line >>> 56 == kind && isDigit(tens)) {
                if ((short) (line >>> 32) == LINE_END) {
                    at += 4;
                    return tens;
                }
                if (isDigit(ones) && (short) (line >>> 24) == LINE_END) {
                    at += 5;
                    return tens * 10 + ones;
                }
            }
        }
        return longHeader(bytes, kind);
    }

    private static boolean isDigit(int digit) {
        return digit >= 0 && digit <= 9;
    }

    private int longHeader(ByteBuffer bytes, char kind) {
        var first = at + 1;
        var end = Math.min(bytes.limit(), first + MOST_DIGITS);
        if (first >= end || bytes.get(at) != kind) {
            return -1;
        }
        var value = 0;
        var next = first;
        for (; next < end; next++) {
            var digit = bytes.get(next) - '0';
            if (!isDigit(digit)) {
                break;
            }
            value = value * 10 + digit;
        }
        at = next + 2;
        return next > first && endsLine(bytes, next) ? value : -1;
    }

    private static boolean endsLine(ByteBuffer bytes, int at) {
        return at + 2 <= bytes.limit() && bytes.getShort(at) == LINE_END;
    }
}
