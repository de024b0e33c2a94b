package io.minidote.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import java.util.HexFormat;

/// The escapes of strings in compact text: only quotes, backslashes and control characters have
/// one.
public final class JsonStrings {

    /// The characters with a short escape, and the letters of these escapes.
    static final String ESCAPED = "\"\\\b\f\n\r\t";

    static final String LETTERS = "\"\\bfnrt";

    private JsonStrings() {}

    /// The content with its escapes, between quotes.
    public static Bytes quote(Bytes content) {
        var out = new ByteWriter(content.length() + 2);
        out.writeByte('"');
        out.writeRaw(escape(content));
        out.writeByte('"');
        return out.toBytes();
    }

    public static Bytes escape(Bytes content) {
        var plain = 0;
        while (plain < content.length() && !needsEscape(content.at(plain))) {
            plain++;
        }
        if (plain == content.length()) {
            return content;
        }
        var out = new ByteWriter(content.length() + 8);
        for (var i = 0; i < content.length(); i++) {
            writeEscaped(content.at(i), out);
        }
        return out.toBytes();
    }

    private static boolean needsEscape(int each) {
        return each >= 0 && each < ' ' || each == '"' || each == '\\';
    }

    static void writeEscaped(int each, ByteWriter out) {
        if (!needsEscape(each)) {
            out.writeByte(each);
        } else if (ESCAPED.indexOf(each) >= 0) {
            out.writeByte('\\');
            out.writeByte(LETTERS.charAt(ESCAPED.indexOf(each)));
        } else {
            out.writeRaw(Bytes.of("\\u00" + HexFormat.of().toHexDigits((byte) each)));
        }
    }

    /// The content of a part of compact text that lies between quotes.
    public static Bytes unescape(Bytes text, int from, int to) {
        var length = unescapedLength(text, from, to);
        if (length == to - from) {
            return text.slice(from, to);
        }
        var content = new byte[length];
        var at = from;
        for (var i = 0; i < length; i++) {
            if (text.at(at) != '\\') {
                content[i] = text.at(at++);
            } else if (text.at(at + 1) == 'u') {
                var high = HexFormat.fromHexDigit(text.at(at + 4));
                content[i] = (byte) (high << 4 | HexFormat.fromHexDigit(text.at(at + 5)));
                at += 6;
            } else {
                content[i] = (byte) ESCAPED.charAt(LETTERS.indexOf(text.at(at + 1)));
                at += 2;
            }
        }
        return Bytes.owning(content);
    }

    public static int unescapedLength(Bytes text, int from, int to) {
        var length = 0;
        for (var at = from; at < to; length++) {
            at += text.at(at) != '\\' ? 1 : text.at(at + 1) == 'u' ? 6 : 2;
        }
        return length;
    }
}
