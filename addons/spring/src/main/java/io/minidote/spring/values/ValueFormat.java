package io.minidote.spring.values;

import io.minidote.api.Codec;
import io.minidote.base.Bytes;
import java.io.IOException;

/// A way to store objects of any class.
interface ValueFormat {

    /// Bytes that change when the object does.
    byte[] content(Object value) throws IOException;

    /// Also reads the bytes back: a class that can only be written would silently lose its values.
    byte[] write(Object value, Bytes place) throws IOException;

    /// @param seal see [Sealer]; empty bytes for none
    /// @param isDisposable whether to refuse a value that is doubtful
    Object read(byte[] bytes, Bytes place, Bytes seal, boolean isDisposable) throws IOException;

    default Sealer sealer() {
        return Sealer.NONE;
    }

    /// The bytes of the program's codec, as they are.
    record OfProgram(Codec<Object> codec) implements ValueFormat {
        @Override
        public byte[] content(Object value) throws IOException {
            return codec.encode(value);
        }

        @Override
        public byte[] write(Object value, Bytes place) throws IOException {
            var bytes = codec.encode(value);
            codec.decode(bytes.clone());
            return bytes;
        }

        @Override
        public Object read(byte[] bytes, Bytes place, Bytes seal, boolean isDisposable)
                throws IOException {
            return codec.decode(bytes);
        }
    }
}
