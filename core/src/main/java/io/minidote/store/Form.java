package io.minidote.store;

import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import java.util.List;

/// The codec for values of a [Table]. Equal values are written as equal bytes.
public interface Form<V> {

    /// Writes a value, unless it should be kept as an object; then the caller ignores the bytes
    /// written.
    ///
    /// @return whether it was written
    boolean write(V value, CausalWriter out);

    /// The result must not refer to the bytes of the reader, which the next value may overwrite.
    V read(CausalReader in);

    /// Reads the first parts of values that are about to be used, so that their cache misses
    /// overlap. The result means nothing.
    default long load(List<V> values) {
        return 0;
    }

    /// A number from 0 to 255 that a table keeps beside the bytes. It tells something about a value
    /// without decoding it.
    default int mark(V value) {
        return 0;
    }
}
