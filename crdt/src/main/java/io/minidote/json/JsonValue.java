package io.minidote.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import org.jspecify.annotations.Nullable;

/// A read-only view of one value in a document or text. Walking it copies no text.
///
/// Names and strings are UTF-8 without quotes and escapes. A method for one kind of value must not
/// be called on another kind, unless it says otherwise.
public interface JsonValue {

    enum Kind {
        NULL,
        BOOLEAN,
        /// A whole number of 64 bits with a sign.
        INTEGER,
        /// Any other number.
        NUMBER,
        STRING,
        ARRAY,
        OBJECT;

        public boolean isNumber() {
            return this == INTEGER || this == NUMBER;
        }

        public boolean isContainer() {
            return this == ARRAY || this == OBJECT;
        }
    }

    /// The members or elements of a value in their order. It begins before the first.
    interface Cursor {

        /// Moves to the next one; false at the end.
        boolean next();

        /// Only for the members of an object.
        Bytes name();

        JsonValue value();
    }

    Kind kind();

    /// The number of members or elements; 0 for any other kind.
    int size();

    /// Null if there is no such member, or this is no object.
    @Nullable JsonValue member(Bytes name);

    /// Null if the index is negative or too great, or this is no array.
    @Nullable JsonValue element(int index);

    /// Empty for a value that is no container. Much faster than [#element] for each index.
    Cursor children();

    boolean isTrue();

    /// A [Long] for an integer, else a [Double].
    Number number();

    /// The same, but a [java.math.BigInteger] for an integer from 2⁶³ up to 2⁶⁴.
    default Number exactNumber() {
        var number = number();
        return number instanceof Double rounded ? JsonNumbers.exact(rounded, this::text) : number;
    }

    Bytes string();

    /// The length of [#string] in bytes.
    long stringLength();

    /// The compact JSON text.
    Bytes text();

    /// Writes [#text] without a length.
    void writeTo(ByteWriter out);

    /// The length of [#text] in constant time. Unstable changes of a number or boolean are ignored.
    long length();

    /// The length of [#text], which takes a pass over the value.
    default long exactLength() {
        return ByteWriter.stream(length(), this::writeTo, _ -> {});
    }
}
