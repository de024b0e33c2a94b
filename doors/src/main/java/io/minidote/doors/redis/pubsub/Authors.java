package io.minidote.doors.redis.pubsub;

import io.minidote.clock.Dot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The authors of this replica's changes that are not reported yet. An author stands for all dots
/// from its first one up to that of the next author, so several can share a transaction. From any
/// thread.
final class Authors<T> {

    /// Changes that clients can't see are never reported. Beyond this number of entries, or
    /// [#mostBytes], the older half is dropped.
    private static final int MOST = 1 << 18;

    private record Entry<T>(Dot first, T author, long bytesBefore) {}

    private final long mostBytes;

    /// The weight of all entries so far, with the dropped ones.
    private long bytes;

    /// In the order of their dots.
    private final List<Entry<T>> entries = new ArrayList<>();

    /// The latest result of [#countUpTo].
    private int found;

    Authors() {
        this(Long.MAX_VALUE);
    }

    Authors(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    /// Replaces the authors from `first` on: their changes have not happened.
    void note(Dot first, T author) {
        note(first, author, 0);
    }

    /// The same for an author that keeps memory.
    synchronized void note(Dot first, T author, long weight) {
        while (!entries.isEmpty() && !precedes(entries.getLast().first(), first)) {
            bytes = entries.removeLast().bytesBefore();
        }
        while (entries.size() == MOST
                || !entries.isEmpty() && bytes - entries.getFirst().bytesBefore() > mostBytes) {
            entries.subList(0, Math.ceilDiv(entries.size(), 2)).clear();
        }
        entries.add(new Entry<>(first, author, bytes));
        bytes += weight;
    }

    private static boolean precedes(Dot one, Dot other) {
        return one.counter() < other.counter() && one.replica().equals(other.replica());
    }

    /// The author of an effect, if that began in the effect's transaction.
    ///
    /// @param first the first dot of the transaction
    synchronized @Nullable T of(Dot first, int offset) {
        var count = countUpTo(first.counter() + offset);
        var entry = count == 0 ? null : entries.get(count - 1);
        return entry != null
                        && entry.first().counter() >= first.counter()
                        && entry.first().replica().equals(first.replica())
                ? entry.author()
                : null;
    }

    /// Drops the authors of the transactions before a reported one, once they are half of all.
    synchronized void forgetBefore(Dot first) {
        if (!entries.isEmpty() && precedes(entries.get(entries.size() / 2).first(), first)) {
            entries.subList(0, countUpTo(first.counter() - 1)).clear();
        }
    }

    /// Changes are mostly reported in their order, so the entry behind the latest result is tried
    /// first.
    private int countUpTo(long counter) {
        if (found < entries.size() && entries.get(found).first().counter() == counter) {
            return ++found;
        }
        var high = entries.size();
        found = 0;
        while (found < high) {
            var middle = (found + high) >>> 1;
            if (entries.get(middle).first().counter() <= counter) {
                found = middle + 1;
            } else {
                high = middle;
            }
        }
        return found;
    }

    synchronized void clear() {
        entries.clear();
    }
}
