package io.minidote.http;

import io.netty.buffer.ByteBuf;
import io.netty.util.ByteProcessor;

/// Estimates from the text of a JSON document how much heap its tree and the operations in it take.
final class JsonWeight implements ByteProcessor {

    /// A node with its string, and the byte string that is made from it.
    private static final int VALUE = 100;

    /// An object or a list, with its table.
    private static final int CONTAINER = 200;

    private long kept;
    private boolean inString;
    private boolean escaped;
    private int length;
    private int longest;

    /// Whether strings may take two bytes for each character.
    private boolean wide;

    private JsonWeight() {}

    static JsonWeight of(ByteBuf text) {
        var weight = new JsonWeight();
        text.forEachByte(weight);
        weight.kept += (weight.wide ? 3L : 2L) * text.readableBytes();
        return weight;
    }

    /// The heap that stays in use while the request runs.
    long kept() {
        return kept;
    }

    /// The further heap for the parser's buffers.
    long buffers() {
        return (wide ? 5L : 3L) * longest;
    }

    @Override
    public boolean process(byte next) {
        if (inString) {
            longest = Math.max(longest, ++length);
            wide |= next < 0 || escaped && next == 'u';
            inString = escaped || next != '"';
            escaped = !escaped && next == '\\';
        } else if (next == '"') {
            inString = true;
            length = 0;
        } else if (next == ',' || next == ':') {
            kept += VALUE;
        } else if (next == '{' || next == '[') {
            kept += CONTAINER;
        }
        return true;
    }
}
