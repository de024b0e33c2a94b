package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.store.KeyMap;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// A bucket that has left the memory. A late reader must fail: it would take an empty bucket for
/// the truth.
record DroppedKeys(int size, String why) implements KeyMap<Slot> {
    @Override
    public long weight() {
        return 0;
    }

    @Override
    public Optional<Slot> find(Bytes key) {
        throw new TakenBack(why);
    }

    @Override
    public long walk(
            long place,
            int count,
            Predicate<Bytes> wanted,
            BiConsumer<? super Bytes, ? super Slot> action) {
        throw new TakenBack(why);
    }

    @Override
    public Editor<Slot> edit(Object owner) {
        throw new TakenBack(why);
    }
}
