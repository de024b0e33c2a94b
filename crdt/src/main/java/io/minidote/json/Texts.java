package io.minidote.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import org.jspecify.annotations.Nullable;

/// Finds the ends of values in compact text that is known to be valid.
///
/// A _child_ is an element, or a member with its name. Commas separate children.
public final class Texts {

    private Texts() {}

    /// The end of the string whose quote is at `at`.
    public static int endOfString(Bytes text, int at) {
        var next = at + 1;
        while (true) {
            next = endOfPlain(text, next);
            var each = text.at(next);
            if (each == '"') {
                return next + 1;
            }
            next += each == '\\' ? 2 : 1;
        }
    }

    /// The first quote, backslash, control character or byte beyond ASCII from `from` on, or else
    /// the end of the text. It looks at eight bytes at a time.
    static int endOfPlain(Bytes text, int from) {
        var at = from;
        for (; at <= text.length() - Long.BYTES; at += Long.BYTES) {
            var word = text.word(at);
            var marks =
                    (word
                                    | (word ^ 0x2222_2222_2222_2222L) - 0x0101_0101_0101_0101L
                                    | (word ^ 0x5C5C_5C5C_5C5C_5C5CL) - 0x0101_0101_0101_0101L
                                    | word - 0x2020_2020_2020_2020L)
                            & 0x8080_8080_8080_8080L;
            if (marks != 0) {
                return at + Long.numberOfTrailingZeros(marks) / Byte.SIZE;
            }
        }
        while (at < text.length()
                && text.at(at) >= ' '
                && text.at(at) != '"'
                && text.at(at) != '\\') {
            at++;
        }
        return at;
    }

    /// The end of the value or child that begins at `at`: the next comma or closing bracket on its
    /// level, or the end of the text.
    public static int end(Bytes text, int at) {
        var depth = 0;
        var next = at;
        while (next < text.length()) {
            var each = text.at(next);
            if (each == '"') {
                next = endOfString(text, next);
                continue;
            }
            if (each == ',' && depth == 0) {
                break;
            }
            if ((each | 0x20) == '{') { // or a square bracket
                depth++;
            } else if ((each | 0x20) == '}' && depth-- == 0) {
                break;
            }
            next++;
        }
        return next;
    }

    /// The number of children from `from` up to `to`.
    public static int count(Bytes text, int from, int to) {
        var count = 0;
        for (var at = from; at < to; at = end(text, at) + 1) {
            count++;
        }
        return count;
    }

    /// The beginning of the child with this index; `to` or more if there is none.
    public static int child(Bytes text, int from, int to, int index) {
        var at = from;
        for (var i = 0; i < index && at < to; i++) {
            at = end(text, at) + 1;
        }
        return at;
    }

    /// Whether the member that begins at `at` has this name, which is given with its escapes.
    public static boolean isNamed(Bytes text, int at, Bytes name) {
        var quote = at + 1 + name.length();
        return quote < text.length()
                && text.at(quote) == '"'
                && (name.length() == 0 || text.at(quote - 1) == name.at(name.length() - 1))
                && text.compare(at + 1, quote, name) == 0;
    }

    /// The value of the member with this name among the children from `from` up to `to`, or null.
    public static @Nullable TextValue member(Bytes text, int from, int to, Bytes name) {
        for (var at = from; at < to; at = end(text, at) + 1) {
            if (isNamed(text, at, name)) {
                return TextValue.at(text, at + name.length() + 3);
            }
        }
        return null;
    }

    /// Writes the bytes before the value of a child.
    ///
    /// @param name with its escapes; null for an element
    public static void writeStart(boolean followsAnother, @Nullable Bytes name, ByteWriter out) {
        if (followsAnother) {
            out.writeByte(',');
        }
        if (name != null) {
            out.writeByte('"');
            out.writeRaw(name);
            out.writeByte('"');
            out.writeByte(':');
        }
    }

    public static boolean isContainer(Bytes text, int at) {
        return (text.at(at) | 0x20) == '{';
    }

    /// See [JsonText#depth].
    public static int depth(Bytes text) {
        var depth = 0;
        var deepest = 0;
        for (var at = 0; at < text.length(); ) {
            var each = text.at(at);
            depth += (each | 0x20) == '{' ? 1 : (each | 0x20) == '}' ? -1 : 0;
            deepest = Math.max(deepest, depth);
            at = each == '"' ? endOfString(text, at) : at + 1;
        }
        return deepest;
    }
}
