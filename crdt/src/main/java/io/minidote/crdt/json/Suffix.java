package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.json.JsonStrings;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The text that was appended to a long string, in chunks. An append copies only the last chunk.
final class Suffix implements Weighed {

    /// A chunk grows up to this length.
    private static final int CHUNK = 2_048;

    private final @Nullable Suffix before;

    /// With its escapes.
    private final Bytes chunk;

    /// Of all chunks.
    final long length;

    /// Of the whole string, without quotes and escapes.
    final long stringLength;

    private final long weight;

    private Suffix(@Nullable Suffix before, Bytes chunk, long stringLength) {
        this.before = before;
        this.chunk = chunk;
        this.stringLength = stringLength;
        length = chunk.length() + (before == null ? 0 : before.length);
        weight = Weighed.object(32) + chunk.weight() + (before == null ? 0 : before.weight);
    }

    /// The empty suffix of a string that is too long for a run; null for any other value.
    static @Nullable Suffix of(Bytes text) {
        return text.length() > Siblings.SMALL && text.at(0) == '"'
                ? new Suffix(
                        null, Bytes.EMPTY, JsonStrings.unescapedLength(text, 1, text.length() - 1))
                : null;
    }

    Suffix plus(Bytes content) {
        var longer = stringLength + JsonStrings.unescapedLength(content, 0, content.length());
        if (content.length() > CHUNK - chunk.length()) {
            return new Suffix(this, content, longer);
        }
        var joined = new ByteWriter(chunk.length() + content.length());
        joined.writeRaw(chunk);
        joined.writeRaw(content);
        return new Suffix(before, joined.toBytes(), longer);
    }

    void writeTo(ByteWriter out) {
        var chunks = new ArrayDeque<Bytes>();
        for (var each = this; each != null; each = each.before) {
            chunks.addFirst(each.chunk);
        }
        chunks.forEach(out::writeRaw);
    }

    /// @param string with its quotes, like the result
    Bytes behind(Bytes string) {
        if (length == 0) {
            return string;
        }
        var whole = new byte[Math.toIntExact(string.length() + length)];
        string.copyTo(0, string.length() - 1, whole, 0);
        var end = whole.length - 1;
        whole[end] = '"';
        for (var each = this; each != null; each = each.before) {
            end -= each.chunk.length();
            each.chunk.copyTo(0, each.chunk.length(), whole, end);
        }
        return Bytes.owning(whole);
    }

    @Override
    public long weight() {
        return weight;
    }
}
