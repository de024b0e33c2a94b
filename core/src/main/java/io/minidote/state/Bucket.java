package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.crdt.DataType;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// The keys of a bucket at one moment, for walks in steps and for random selection.
public interface Bucket {

    /// Places are less than this: see [#walk].
    long PLACES = 1L << 32;

    /// Number of keys at which clients see an object.
    int count();

    /// Whether clients see an object at this key.
    boolean has(Bytes key);

    /// Passes keys at which clients see an object to `action`, from a place on, each with the types
    /// of its objects. The order depends on the keys alone.
    ///
    /// A walk that continues at the returned place until that is 0 passes each key that exists all
    /// the time. It may take any time, and continue at any replica.
    ///
    /// @param place 0 for the beginning
    /// @param count approximate number of keys to examine
    /// @return the place to continue at; 0 at the end
    default long walk(long place, int count, BiConsumer<Bytes, List<DataType<?, ?, ?>>> action) {
        return walk(place, count, _ -> true, action);
    }

    /// The same for the `wanted` keys. The values of other keys are not read.
    long walk(
            long place,
            int count,
            Predicate<Bytes> wanted,
            BiConsumer<Bytes, List<DataType<?, ?, ?>>> action);

    /// Passes all `wanted` keys at which clients see an object to `action`, as a whole walk does.
    default void forEach(
            Predicate<Bytes> wanted, BiConsumer<Bytes, List<DataType<?, ?, ?>>> action) {
        var place = 0L;
        do {
            place = walk(place, 1_000, wanted, action);
        } while (place != 0);
    }
}
