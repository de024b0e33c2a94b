package io.minidote.json;

import io.minidote.base.ByteReader;
import io.minidote.base.Bytes;

/// Valid JSON in compact form: without spaces and repeated names, with numbers and escapes as Redis
/// prints them.
///
/// Get one from [#parse] or `of`: the constructor checks nothing.
///
/// @param depth 0 for a scalar, 1 for a container of scalars
public record JsonText(Bytes bytes, int depth) implements ParsedJson {

    /// The greatest number of containers around a value.
    public static final int DEEPEST = 127;

    public static final JsonText NULL = new JsonText(Bytes.of("null"), 0);

    /// Reads UTF-8 text in one pass. Compact text is not copied.
    public static ParsedJson parse(Bytes text) {
        return JsonParser.parse(text, true);
    }

    /// For text that is known to be valid.
    ///
    /// @throws IllegalArgumentException if it is not
    public static JsonText of(String text) {
        return switch (parse(Bytes.of(text))) {
            case JsonText valid -> valid;
            case Invalid(var why) -> throw new IllegalArgumentException("invalid JSON: " + why);
        };
    }

    public static JsonText of(JsonValue value) {
        var text = value.text();
        return new JsonText(text, Texts.depth(text));
    }

    /// @param number a [Long] or a finite [Double]
    public static JsonText of(Number number) {
        return new JsonText(JsonNumbers.print(number), 0);
    }

    /// The JSON string with this content, which must be UTF-8.
    public static ParsedJson quote(Bytes content) {
        return parse(JsonStrings.quote(content));
    }

    /// Reads the text of a peer or a file, which must be compact already.
    public static JsonText read(ByteReader in) {
        var start = in.position();
        var text = in.readBytes();
        return switch (JsonParser.parse(text, false)) {
            case JsonText valid when valid.bytes.compareTo(text) == 0 -> valid;
            case JsonText _ -> throw in.malformed(start, "compact JSON", "another form");
            case Invalid(var why) -> throw in.malformed(start, "JSON", why);
        };
    }

    public TextValue value() {
        return new TextValue(bytes);
    }

    @Override
    public String toString() {
        return bytes.text();
    }
}
