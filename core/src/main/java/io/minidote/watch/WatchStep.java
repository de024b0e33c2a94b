package io.minidote.watch;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;

/// A change that is reported to watches.
sealed interface WatchStep {

    /// A transaction, with the objects it changed.
    ///
    /// @param before the counter of its origin's event before it
    /// @param objects may contain an object several times: finding that out would slow down each
    ///   update
    /// @param alike the objects that look unchanged to clients
    record Delivered(Dot last, long before, List<Key<?, ?, ?>> objects, List<Key<?, ?, ?>> alike)
            implements WatchStep {

        static Delivered of(Tagged<Transaction> tagged, List<Key<?, ?, ?>> alike) {
            return new Delivered(
                    tagged.last(), tagged.first().counter() - 1, objects(tagged.payload()), alike);
        }

        private static List<Key<?, ?, ?>> objects(Transaction transaction) {
            var effects = transaction.effects();
            if (effects.size() == 1) {
                return List.of(effects.getFirst().key());
            }
            var objects = new ArrayList<Key<?, ?, ?>>(effects.size());
            for (var effect : effects) {
                if (objects.isEmpty() || !isSame(objects.getLast(), effect.key())) {
                    objects.add(effect.key());
                }
            }
            return objects;
        }

        private static boolean isSame(Key<?, ?, ?> one, Key<?, ?, ?> other) {
            return one.key().equals(other.key()) && one.equals(other);
        }
    }

    /// The messages published by the transaction that ends with this dot.
    record Announced(Dot last, List<Announcement> announced) implements WatchStep {}

    /// A state was merged; `clock` is the clock after that.
    record Merged(VectorClock clock) implements WatchStep {}
}
