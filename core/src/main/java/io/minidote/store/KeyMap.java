package io.minidote.store;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.ReplicaNumbers;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// The keys of one bucket and their values at one moment. It never changes, any thread may read it,
/// and it need not be closed.
///
/// Each key has a _place_: see [PersistentMap#place]. Places are the same in every implementation
/// and at every replica.
public interface KeyMap<V extends Weighed> extends Weighed {

    /// Number of entries that an iterator takes at a time.
    int SOME = 32;

    Optional<V> find(Bytes key);

    /// Loads the memory of keys that are about to be looked up. Done for many at a time, the
    /// processor waits for all of it at once.
    ///
    /// @return a number without a meaning: while it is used, the compiler can't remove the loads
    default long fetch(List<Bytes> keys) {
        return 0;
    }

    /// Number of keys.
    int size();

    default boolean isEmpty() {
        return size() == 0;
    }

    /// Passes entries to `action` in the order of their places: see [PersistentMap#walk].
    ///
    /// @return the place to continue at; [PersistentMap#START] at the end
    default long walk(long place, int count, BiConsumer<? super Bytes, ? super V> action) {
        return walk(place, count, _ -> true, action);
    }

    /// The same for the `wanted` keys. The values of other keys are not read.
    long walk(
            long place,
            int count,
            Predicate<Bytes> wanted,
            BiConsumer<? super Bytes, ? super V> action);

    /// Passes places to `action` in their order, as long as it returns true, without reading their
    /// entries. Some may be [unused][#isUsed].
    default void walkPlaces(long from, IntPredicate action) {
        var continues = new boolean[] {true};
        var next = from;
        do {
            next =
                    walk(
                            next,
                            1,
                            (key, _) -> continues[0] = action.test((int) PersistentMap.place(key)));
        } while (continues[0] && next != PersistentMap.START);
    }

    /// Whether a place that [#walkPlaces] has passed has an entry.
    default boolean isUsed(int place) {
        return true;
    }

    /// Receives entries one after the other. Values that are kept as bytes are passed as bytes.
    interface Sink<V> {

        void accept(Bytes key, V value);

        /// The value is as the [Form] of the map has written it, with its [KeyMap#numbers].
        ///
        /// @param memory has the key from `offset` on, and the value behind it. The sink must
        ///   neither keep it nor change its position
        void acceptBytes(ByteBuffer memory, int offset, int keyLength, int valueLength);
    }

    /// Hands all entries to a sink, in the order of their places.
    default void send(Sink<V> sink) {
        entries().forEach(entry -> sink.accept(entry.getKey(), entry.getValue()));
    }

    /// The numbers that values in bytes have for replicas.
    default ReplicaNumbers numbers() {
        return ReplicaNumbers.NONE;
    }

    default void forEach(BiConsumer<? super Bytes, ? super V> action) {
        var place = PersistentMap.START;
        do {
            place = walk(place, SOME, action);
        } while (place != PersistentMap.START);
    }

    /// Passes all entries to `action`, except those whose value is known to have a
    /// [mark][Form#mark] without decoding it.
    default void forEachUnmarked(BiConsumer<? super Bytes, ? super V> action) {
        forEach(action);
    }

    /// Receives a number for a [place][PersistentMap#place].
    @FunctionalInterface
    interface PlaceAction {
        void accept(int place, long number);
    }

    /// Passes the last eight bytes of each value with a mark that [#forEachUnmarked] leaves out, in
    /// the order of places.
    default void forEachEnd(int mark, PlaceAction action) {}

    /// The entries in the order of their places.
    default Iterable<Map.Entry<Bytes, V>> entries() {
        return () -> new Entries<>(this);
    }

    /// An editor that begins with this content.
    ///
    /// @param owner identifies the editing party. A table is changed in place only by the party it
    ///   was made for, which has to continue from the newest content; all others edit a copy
    Editor<V> edit(Object owner);

    /// A bucket without keys.
    static <V extends Weighed> KeyMap<V> empty() {
        return ValueMap.empty();
    }

    /// The same content in the form that `layout` prescribes for its size.
    ///
    /// @param owner the only party that will change it in place
    static <V extends Weighed> KeyMap<V> arrange(
            KeyMap<V> content, Object owner, Form<V> form, Layout layout) {
        return content instanceof ValueMap<V> && content.size() >= layout.tableFrom()
                ? Table.of(content, owner, form, layout).build()
                : content;
    }

    /// An editor with the same content, in the form for a bucket that is about to get `more` keys.
    static <V extends Weighed> Editor<V> arrange(
            Editor<V> content, int more, Object owner, Form<V> form, Layout layout) {
        return !(content instanceof Table<V>) && (long) content.size() + more >= layout.tableFrom()
                ? Table.of(content.build(), owner, form, layout)
                : content;
    }

    /// Changes the content of a bucket. Belongs to one thread.
    interface Editor<V extends Weighed> extends Weighed {

        Optional<V> find(Bytes key);

        public void put(Bytes key, V value);

        void remove(Bytes key);

        /// Passes the entries of one place to `action`, which must not change the content.
        default void forEachAt(int place, BiConsumer<? super Bytes, ? super V> action) {
            var _ =
                    build().walk(
                                    Integer.toUnsignedLong(place),
                                    1,
                                    (key, value) -> {
                                        if ((int) PersistentMap.place(key) == place) {
                                            action.accept(key, value);
                                        }
                                    });
        }

        /// Continues with the numbers of another map, if it can. Then it may [#load] that map's
        /// bytes.
        default boolean adopt(ReplicaNumbers numbers) {
            return false;
        }

        /// Adds a key with a value as bytes, unless its place is in use or the value is too long.
        ///
        /// @param mark see [Form#mark]
        default boolean load(Bytes key, Bytes value, int mark) {
            return false;
        }

        int size();

        default boolean isEmpty() {
            return size() == 0;
        }

        /// Loads the memory of keys that are about to be used.
        ///
        /// @param places the first `count` are those of the keys; overwritten
        default void fetch(int[] places, int count) {}

        /// The content as it is now; later changes don't show in it.
        public KeyMap<V> build();

        /// The growth of the memory for old versions since the last call, in bytes.
        ///
        /// @param isOver whether this is the last call: old versions no longer count then
        default long moreOldBytes(boolean isOver) {
            return 0;
        }
    }

    /// Iterates over a map by walking through it in steps.
    final class Entries<V extends Weighed> implements Iterator<Map.Entry<Bytes, V>> {

        private final KeyMap<V> map;
        private final Queue<Map.Entry<Bytes, V>> taken = new ArrayDeque<>();
        private long next;

        private Entries(KeyMap<V> map) {
            this.map = map;
            take(PersistentMap.START);
        }

        private void take(long place) {
            next = map.walk(place, SOME, (key, value) -> taken.add(Map.entry(key, value)));
        }

        @Override
        public boolean hasNext() {
            return !taken.isEmpty();
        }

        @Override
        public Map.Entry<Bytes, V> next() {
            var entry = taken.remove();
            if (taken.isEmpty() && next != PersistentMap.START) {
                take(next);
            }
            return entry;
        }
    }
}
