package io.minidote.http;

import io.minidote.budget.Price;
import io.netty.buffer.ByteBuf;
import io.netty.util.ByteProcessor;

/// Estimates from the text of a JSON document how much heap its tree and the operations in it take.
final class JsonWeight implements ByteProcessor {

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
        weight.kept += Price.TREE_VALUE.of(0, text.readableBytes() * (weight.wide ? 3L : 2L) / 2);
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
            kept += Price.TREE_VALUE.of(1, 0);
        } else if (next == '{' || next == '[') {
            kept += Price.TREE_CONTAINER.of(1, 0);
        }
        return true;
    }
}
