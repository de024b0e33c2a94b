package io.minidote.benchmark.system;

import java.io.StreamCorruptedException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Counts RESP2 replies as their bytes come in, in pieces of any size.
final class ReplyCounter {

    private static final int LINE_START = -1;

    /// The bytes of a bulk, and of the end of its line, that are still to come.
    private int bulk;

    /// The values of the present reply that are still to come, those of nested arrays included.
    private int values = 1;

    /// The first byte of the present line.
    private int kind = LINE_START;

    private int length;
    private boolean isNil;

    /// Takes all bytes of the buffer.
    ///
    /// @return the number of replies that ended in it
    /// @throws StreamCorruptedException at an error, also inside an array
    int count(ByteBuffer buffer) throws StreamCorruptedException {
        var replies = 0;
        var end = buffer.limit();
        var at = buffer.position();
        while (at < end) {
            if (bulk > 0) {
                var taken = Math.min(bulk, end - at);
                at += taken;
                bulk -= taken;
                replies += bulk == 0 ? endValue() : 0;
                continue;
            }
            var next = buffer.get(at++);
            if (kind == LINE_START) {
                if (next != '+' && next != ':' && next != '$' && next != '*') {
                    var text = StandardCharsets.UTF_8.decode(buffer.position(at - 1)).toString();
                    throw new StreamCorruptedException(
                            "the server answered " + text.lines().findFirst().orElse(""));
                }
                kind = next;
                length = 0;
                isNil = false;
            } else if (next >= '0') {
                length = 10 * length + next - '0';
            } else if (next == '\n') {
                replies += endLine();
            } else {
                isNil |= next == '-';
            }
        }
        buffer.position(end);
        return replies;
    }

    private int endLine() {
        var ended = kind;
        kind = LINE_START;
        if (ended == '$' && !isNil) {
            bulk = length + 2;
            return 0;
        }
        values += ended == '*' && !isNil ? length : 0;
        return endValue();
    }

    private int endValue() {
        if (--values > 0) {
            return 0;
        }
        values = 1;
        return 1;
    }
}
