package io.minidote.crdt.entries;

import io.minidote.base.ByteRange;
import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import org.jspecify.annotations.Nullable;

/// The meaning of the entries of an [EntryMap]. An entry is a name, the rest of its key, and a
/// value.
public interface EntryForm<K, V> {

    Bytes name(K key);

    /// Writes the part of a key that follows its name. Keys with one name must have different hash
    /// codes, and these bytes must be in the order of the keys.
    default void writeRest(K key, CausalWriter out) {}

    K readKey(Bytes name, CausalReader in);

    /// Writes a value for the state of its collection.
    void write(K key, V value, CausalWriter out);

    V read(K key, CausalReader in);

    /// The base for a map whose first plain value is this one; [EntryBase#NONE] if it is not plain.
    default EntryBase baseOf(V value) {
        return EntryBase.NONE;
    }

    /// Writes a value for a leaf.
    default void writeKept(K key, V value, EntryBase base, CausalWriter out) {
        write(key, value, out);
    }

    default V readKept(K key, EntryBase base, CausalReader in) {
        return read(key, in);
    }

    /// Removes the rest of the key from the value of an entry, if the form keeps it as a string: a
    /// [stamp][EntryBase#writeStamp] and bytes with their length, or else a 0 at the beginning.
    ///
    /// @return whether it does
    default boolean skipToString(ByteRange value) {
        return false;
    }

    /// Writes a [large][#isLarge] value for a snapshot.
    default void writeImage(K key, V value, ImageWriter image) {
        write(key, value, image.item());
    }

    default V readImage(K key, ImageReader image) {
        return read(key, image.item());
    }

    /// The value of a key without an entry.
    V nothing(K key);

    boolean isNothing(K key, V value);

    /// Whether a value is only the trace of a removal: readers don't see it, a reset doesn't name
    /// it, and it goes when the removal is stable.
    default boolean isTrace(V value) {
        return false;
    }

    /// Whether a value stays an object, because each use would take too long to decode it. The
    /// answer may differ for equal values, so it holds only when a value is stored.
    default boolean isLarge(V value) {
        return false;
    }

    /// See `Crdt.awaitsStability`.
    default DotSet awaitsStability(V value) {
        return DotSet.EMPTY;
    }

    /// See `Crdt.stabilize`. Only a form with [traces][#isTrace] needs it.
    default V stabilize(V value, VectorClock stable) {
        return value;
    }

    /// The dots that a reset must have seen to leave nothing of a value. Null if the stamp of a
    /// reset does not tell: its effect must name the entry.
    default @Nullable DotSet dots(V value) {
        return null;
    }

    /// The dots of a value that a reset removes without naming its entry, if it has seen them. Null
    /// if they are not known.
    default @Nullable DotSet resettable(V value) {
        return dots(value);
    }

    /// Whether a value is only what a removal has left, so that a reset need not name it.
    default boolean isInert(V value) {
        return isTrace(value);
    }
}
