package io.minidote.api;

import io.minidote.base.NullCheck;
import java.io.IOException;

/// Converts between the values of a program and the stored bytes. The method `as` of a handle, such
/// as [AddWins#as], takes a codec.
///
/// Minidote stores the bytes without additions, so Redis clients read the same ones. Sets and maps
/// compare bytes: equal values need equal bytes, in every version of the program.
///
/// A codec runs on the caller's thread, and threads may share it. If it throws or returns null, the
/// call fails: with an [IllegalArgumentException] before any update, or with an
/// [IllegalStateException] for stored bytes.
public interface Codec<T> {

    /// UTF-8. It refuses lone surrogates, and bytes that are no text.
    Codec<String> TEXT = of(StandardCodecs::utf8, StandardCodecs::text);

    /// The bytes themselves. Arrays are copied.
    Codec<byte[]> BYTES = of(bytes -> bytes, bytes -> bytes);

    /// Decimal digits, as `INCR` reads and writes them.
    Codec<Long> LONG =
            of(StandardCodecs::digits, bytes -> Long.valueOf(StandardCodecs.text(bytes)));

    /// Decimal digits, as `INCR` reads and writes them.
    Codec<Integer> INTEGER =
            of(StandardCodecs::digits, bytes -> Integer.valueOf(StandardCodecs.text(bytes)));

    /// Decimal digits, as `INCRBYFLOAT` reads and writes them. It refuses NaN.
    Codec<Double> DOUBLE = of(StandardCodecs::decimal, StandardCodecs::number);

    byte[] encode(T value) throws IOException;

    T decode(byte[] bytes) throws IOException;

    /// One direction of a codec.
    @FunctionalInterface
    interface Conversion<A, B> {
        B apply(A from) throws IOException;
    }

    /// A codec of two functions, such as those of a JSON library.
    static <T> Codec<T> of(Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) {
        NullCheck.of(encoder, "encoder");
        NullCheck.of(decoder, "decoder");
        return new Codec<>() {
            @Override
            public byte[] encode(T value) throws IOException {
                return encoder.apply(NullCheck.of(value, "value"));
            }

            @Override
            public T decode(byte[] bytes) throws IOException {
                return decoder.apply(NullCheck.of(bytes, "bytes"));
            }
        };
    }
}
