package io.minidote.json;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.TreeMap;

/// Lays out compact text as the options of `JSON.GET` do.
///
/// @param indent repeated for each level at the beginning of a line
/// @param newline ends each line
/// @param space follows the colon after a name
public record JsonPrinter(Bytes indent, Bytes newline, Bytes space) {

    public static final JsonPrinter COMPACT =
            new JsonPrinter(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY);

    /// About the heap for a member in a sorted map.
    private static final int LISTED_MEMBER = 128;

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

    /// Writes compact text with the members of each object in the order of their escaped names.
    /// Only an object with short members is copied.
    public static void writeSorted(JsonValue value, ByteWriter out) {
        var isObject = value.kind() == JsonValue.Kind.OBJECT;
        if (!value.kind().isContainer()) {
            value.writeTo(out);
        } else if (value instanceof TextValue text) {
            writeSorted(text, new ByteReader(text.all()), out);
        } else if (isObject && value.length() / LISTED_MEMBER < value.size()) {
            writeSorted(new TextValue(value.text()), out);
        } else {
            out.writeByte(isObject ? '{' : '[');
            var members = new TreeMap<Bytes, JsonValue>();
            var count = 0;
            for (var each = value.children(); each.next(); ) {
                if (isObject) {
                    members.put(JsonStrings.escape(each.name()), each.value());
                } else {
                    Texts.writeStart(count++ > 0, null, out);
                    writeSorted(each.value(), out);
                }
            }
            for (var member : members.entrySet()) {
                Texts.writeStart(count++ > 0, member.getKey(), out);
                writeSorted(member.getValue(), out);
            }
            out.writeByte(isObject ? '}' : ']');
        }
    }

    /// Only the positions of members are sorted, because an object may have a million.
    private static void writeSorted(TextValue value, ByteReader all, ByteWriter out) {
        var text = value.all();
        if (!Texts.isContainer(text, value.from())) {
            value.writeTo(out);
            return;
        }
        out.writeByte(text.at(value.from()));
        var names = new ArrayList<Integer>();
        var at = value.from() + 1;
        for (var each = value.children(); each.next(); at = each.value().to() + 1) {
            if (value.kind() == JsonValue.Kind.OBJECT) {
                names.add(at);
            } else {
                Texts.writeStart(at > value.from() + 1, null, out);
                writeSorted(each.value(), all, out);
            }
        }
        names.sort((one, other) ->
                all.compare(
                        one + 1,
                        Texts.endOfString(text, one) - 1,
                        other + 1,
                        Texts.endOfString(text, other) - 1));
        var count = 0;
        for (var name : names) {
            var colon = Texts.endOfString(text, name);
            Texts.writeStart(count++ > 0, text.slice(name + 1, colon - 1), out);
            writeSorted(TextValue.at(text, colon + 1), all, out);
        }
        out.writeByte(text.at(value.to() - 1));
    }

    private void beginLine(int depth, ByteWriter out) {
        out.writeRaw(newline);
        for (var i = 0; i < depth; i++) {
            out.writeRaw(indent);
        }
    }
}
