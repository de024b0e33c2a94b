package io.minidote.crdt.json;

import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;

/// Bounds the bytes that an operation adds to a document, without a look at the document.
final class Growth {

    /// More than any limit, for an operation that has to be tried out.
    private static final long UNKNOWN = Integer.MAX_VALUE + 1L;

    /// For the note and the separators of a value.
    private static final int AROUND = 64;

    /// The longest escape of one byte.
    private static final int ESCAPE = 6;

    private Growth() {}

    static long atMost(JsonOperation operation) {
        return switch (operation) {
            case JsonOperation.Assign(var place, var value) -> atMost(place, value);
            case JsonOperation.Create(var place, var value) -> atMost(place, value);
            // Each member of a patch has at least five bytes, and may get a note.
            case JsonOperation.Merge(var place, var patch) -> 4 * atMost(place, patch);
            case JsonOperation.Append(_, var string) -> string.bytes().length();
            case JsonOperation.Insert(var place, _, var values) ->
                    values.stream().mapToLong(value -> atMost(place, value)).sum();
            case JsonOperation.All(var operations) ->
                    operations.stream().mapToLong(Growth::atMost).sum();
            case JsonOperation.Remove _,
                    JsonOperation.Clear _,
                    JsonOperation.Trim _,
                    JsonOperation.Toggle _,
                    JsonOperation.Calculate _ ->
                    0;
            default -> UNKNOWN;
        };
    }

    private static long atMost(JsonPlace place, JsonText value) {
        var name = place.name().map(bytes -> (long) ESCAPE * bytes.length()).orElse(0L);
        return AROUND + name + value.bytes().length();
    }
}
