package io.minidote.json;

/// A JSON text, or the reason why some bytes are none.
public sealed interface ParsedJson permits JsonText, ParsedJson.Invalid {

    /// @param why the cause and its place: `expected value at line 1 column 1`
    record Invalid(String why) implements ParsedJson {}
}
