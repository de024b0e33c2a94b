package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import java.io.IOException;
import java.util.Collection;
import java.util.List;

/// Calls a program's codec. No array is shared with it, and its failures name their argument or
/// object.
///
/// @param place the object of the stored bytes
record GuardedCodec<T>(Codec<T> codec, ObjectPlace<?, ?> place) {

    GuardedCodec {
        NullCheck.of(codec, "codec");
    }

    /// @param name of the argument
    Bytes encode(T value, String name) {
        NullCheck.of(value, name);
        try {
            return Bytes.copyOf(NullCheck.of(codec.encode(value), "its result"));
        } catch (IOException | RuntimeException failed) {
            throw new IllegalArgumentException(
                    "the codec can't encode %s: %s".formatted(name, failed), failed);
        }
    }

    List<Bytes> encodeAll(Collection<? extends T> values, String name) {
        return NullCheck.<T>copy(values, name).stream().map(each -> encode(each, name)).toList();
    }

    T decode(Bytes stored) {
        try {
            return NullCheck.of(codec.decode(stored.toArray()), "its result");
        } catch (IOException | RuntimeException failed) {
            throw new IllegalStateException(
                    "the codec can't decode %d bytes of %s: %s"
                            .formatted(stored.length(), place, failed),
                    failed);
        }
    }

    List<T> decodeAll(Collection<Bytes> stored) {
        return stored.stream().map(this::decode).toList();
    }
}
