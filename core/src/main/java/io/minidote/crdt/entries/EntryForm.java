package io.minidote.crdt.entries;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import org.jspecify.annotations.Nullable;

/// The meaning of the entries of an [EntryMap]. An entry is a name, the rest of its key, and a
/// value: the same bytes as in the state of its collection.
public interface EntryForm<K, V> {

    int NOT_PLAIN = -1;

    Bytes name(K key);

    /// Writes the part of a key that follows its name. Keys with one name must have different hash
    /// codes, and these bytes must be in the order of the keys.
    default void writeRest(K key, CausalWriter out) {}

    K readKey(Bytes name, CausalReader in);

    void write(K key, V value, CausalWriter out);

    V read(K key, CausalReader in);

    /// Checks and skips the rest of an entry behind its name, if the entry is _plain_: it is short,
    /// awaits nothing, and has a single dot, of a replica that has a number.
    ///
    /// @return the position of the dot. After [#NOT_PLAIN] the reader is anywhere in the entry
    default int skipPlain(CausalReader in) {
        return NOT_PLAIN;
    }

    /// The hash code of the key of a plain entry.
    default int hashOfPlain(int hashOfName) {
        return hashOfName;
    }

    /// The value of a key without an entry.
    V nothing(K key);

    boolean isNothing(K key, V value);

    /// Whether a value is only the trace of a removal: readers don't see it, a reset doesn't name
    /// it, and it goes when the removal is stable.
    default boolean isTrace(V value) {
        return false;
    }

    /// Whether a value stays an object, because each use would take too long to decode it.
    default boolean isLarge(V value) {
        return false;
    }

    /// See `Crdt.awaitsStability`.
    default DotSet awaitsStability(V value) {
        return DotSet.EMPTY;
    }

    /// The dots that a reset must have seen to leave nothing of a value. Null if the stamp of a
    /// reset does not tell: its effect must name the entry.
    default @Nullable DotSet dots(V value) {
        return null;
    }
}
