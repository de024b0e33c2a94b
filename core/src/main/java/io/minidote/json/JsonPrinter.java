package io.minidote.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import java.util.TreeMap;

/// Lays out compact text as the options of `JSON.GET` do.
///
/// @param indent repeated for each level at the beginning of a line
/// @param newline ends each line
/// @param space follows the colon after a name
public record JsonPrinter(Bytes indent, Bytes newline, Bytes space) {

    public static final JsonPrinter COMPACT =
            new JsonPrinter(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY);

    /// @param text compact JSON, such as [JsonValue#text] or several of these in brackets
    /// @param limit of the length of the result
    /// @throws ByteWriter.TooLong beyond the limit
    public Bytes print(Bytes text, int limit) {
        if (equals(COMPACT)) {
            return text;
        }
        var out = new ByteWriter(Math.min(text.length(), limit));
        out.limit(limit);
        var depth = 0;
        for (var at = 0; at < text.length(); ) {
            var each = text.at(at);
            var isEmpty = Texts.isContainer(text, at) && text.at(at + 1) == each + 2;
            var end = each == '"' ? Texts.endOfString(text, at) : at + (isEmpty ? 2 : 1);
            if (each == '}' || each == ']') {
                beginLine(--depth, out);
            }
            out.writeRaw(text, at, end);
            if (each == ':') {
                out.writeRaw(space);
            } else if (each == ',') {
                beginLine(depth, out);
            } else if (Texts.isContainer(text, at) && !isEmpty) {
                beginLine(++depth, out);
            }
            at = end;
        }
        return out.toBytes();
    }

    /// Compact text with the members of each object in the order of their names.
    public static Bytes sortMembers(Bytes text) {
        var out = new ByteWriter(text.length());
        Texts.rewrite(new TextValue(text), TreeMap::new, out);
        return out.toBytes();
    }

    private void beginLine(int depth, ByteWriter out) {
        out.writeRaw(newline);
        for (var i = 0; i < depth; i++) {
            out.writeRaw(indent);
        }
    }
}
