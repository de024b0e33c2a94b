package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.state.Bucket;
import io.minidote.state.TakenBack;
import io.minidote.state.View;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Reads the keys with a prefix from one view, a portion at a time.
final class KeyScan extends Spliterators.AbstractSpliterator<Bytes> {

    private static final int PORTION = 256;

    private final Bytes prefix;
    private final Deque<Bytes> found = new ArrayDeque<>();
    private long place;

    /// Asked for each portion, because a transaction's view can be taken back. Null at the end,
    /// because a view keeps old versions of the data in memory.
    private volatile @Nullable Supplier<Bucket> keys;

    private KeyScan(Supplier<Bucket> keys, Bytes prefix) {
        super(Long.MAX_VALUE, Spliterator.DISTINCT | Spliterator.NONNULL | Spliterator.IMMUTABLE);
        this.keys = keys;
        this.prefix = prefix;
    }

    static Stream<Bytes> of(View view, Bytes bucket, Bytes prefix) {
        return of(() -> view.bucket(bucket), prefix);
    }

    static Stream<Bytes> of(Supplier<Bucket> keys, Bytes prefix) {
        var scan = new KeyScan(keys, prefix);
        return StreamSupport.stream(scan, false).onClose(() -> scan.keys = null);
    }

    @Override
    public boolean tryAdvance(Consumer<? super Bytes> action) {
        while (found.isEmpty()) {
            var open = keys;
            if (open == null) {
                return false;
            }
            readPortion(open);
        }
        action.accept(found.remove());
        return true;
    }

    private void readPortion(Supplier<Bucket> open) {
        try {
            place =
                    open.get()
                            .walk(
                                    place,
                                    PORTION,
                                    key -> key.startsWith(prefix),
                                    (key, _) -> found.add(key));
        } catch (TakenBack ended) {
            throw new NotDone.Busy("limit.old-versions", ended.why());
        }
        if (place == 0) {
            keys = null;
        }
    }
}
