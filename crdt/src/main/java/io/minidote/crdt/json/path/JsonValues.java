package io.minidote.crdt.json.path;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.json.JsonNumbers;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import io.minidote.json.JsonValue.Kind;
import io.minidote.json.ParsedJson;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;

/// Parses, compares and joins JSON values.
public final class JsonValues {

    private static final Bytes MARK = Bytes.of("\uFEFF");

    private JsonValues() {}

    /// Reads JSON in UTF-8, with or without a byte-order mark.
    ///
    /// @throws DocumentError if the text is no JSON
    public static JsonText parse(Bytes text) {
        var json = text.startsWith(MARK) ? text.slice(MARK.length(), text.length()) : text;
        return switch (JsonText.parse(json)) {
            case JsonText valid -> valid;
            case ParsedJson.Invalid(var why) ->
                    throw new DocumentError(
                            isWide(text)
                                    ? "the text has zero bytes, as UTF-16 has: send it as UTF-8"
                                    : why);
        };
    }

    private static boolean isWide(Bytes text) {
        return text.slice(0, Math.min(4, text.length())).text().contains("\0");
    }

    /// The length of the array of these matches.
    public static long length(List<Match> matches) {
        var length = 2L;
        for (var match : matches) {
            length += match.value().length() + 1;
        }
        return length;
    }

    /// Writes the array of these matches.
    public static void write(List<Match> matches, ByteWriter out) {
        out.writeByte('[');
        for (var i = 0; i < matches.size(); i++) {
            if (i > 0) {
                out.writeByte(',');
            }
            matches.get(i).value().writeTo(out);
        }
        out.writeByte(']');
    }

    /// The index of the first element from `from` up to `to` that equals a value, or -1. As in
    /// Redis, 2 is not 2.0 here.
    public static int indexOf(
            JsonValue array, JsonValue wanted, long from, long to, Budget budget) {
        var elements = array.children();
        for (var i = 0; i < to && elements.next(); i++) {
            if (i >= from && equal(elements.value(), wanted, false, budget)) {
                return i;
            }
        }
        return -1;
    }

    /// The order of members does not count.
    ///
    /// @param mixesNumbers whether an integer can equal a double
    static boolean equal(JsonValue one, JsonValue other, boolean mixesNumbers, Budget budget) {
        budget.spend(1);
        var kind = one.kind();
        if (kind.isNumber() && other.kind().isNumber()) {
            var left = one.exactNumber();
            var right = other.exactNumber();
            return compare(left, right) == 0
                    && (JsonNumbers.isInteger(left) == JsonNumbers.isInteger(right)
                            || mixesNumbers && decimal(left).compareTo(decimal(right)) == 0);
        }
        if (kind != other.kind()) {
            return false;
        }
        budget.read(one.length() + other.length());
        if (!kind.isContainer()) {
            return one.text().equals(other.text());
        }
        if (one.size() != other.size()) {
            return false;
        }
        var members = new HashMap<Bytes, JsonValue>();
        var theirs = other.children();
        while (kind == Kind.OBJECT && theirs.next()) {
            budget.spend(1);
            members.put(theirs.name(), theirs.value());
        }
        for (var mine = one.children(); mine.next(); ) {
            var their =
                    kind == Kind.ARRAY && theirs.next() ? theirs.value() : members.get(mine.name());
            if (their == null || !equal(mine.value(), their, mixesNumbers, budget)) {
                return false;
            }
        }
        return true;
    }

    private static BigDecimal decimal(Number number) {
        return number instanceof Double real
                ? new BigDecimal(real)
                : new BigDecimal(number.toString());
    }

    /// As in the filters of Redis, a double rounds an integer. Adding 0.0 makes -0.0 equal to 0.0.
    static int compare(Number one, Number other) {
        if (one instanceof Long left && other instanceof Long right) {
            return Long.compare(left, right);
        }
        return JsonNumbers.isInteger(one) && JsonNumbers.isInteger(other)
                ? decimal(one).compareTo(decimal(other))
                : Double.compare(one.doubleValue() + 0.0, other.doubleValue() + 0.0);
    }
}
