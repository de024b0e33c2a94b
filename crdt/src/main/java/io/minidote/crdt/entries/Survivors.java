package io.minidote.crdt.entries;

import io.minidote.clock.DotSet;
import io.minidote.crdt.dots.Stamp;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A summary of the entries that the last reset of an [EntryMap] has left. With it, the next reset
/// from the same side of a partition reads only the entries that have changed since. So does the
/// next reset by this replica, if the last one has left only the remains of removals.
///
/// It is derived from the entries, and does not count as weight.
///
/// @param firsts of each replica at most the first [dot][EntryForm#resettable] of all other entries
/// @param areInert whether all other entries are [inert][EntryForm#isInert]
/// @param count the number of changes
/// @param last the place of the latest change
record Survivors(DotSet firsts, boolean areInert, int count, @Nullable Link last) {

    /// Fewer entries need no summary.
    static final int FROM = 8;

    static final Survivors NONE = new Survivors(DotSet.EMPTY, true, 0, null);

    private static final int FEW_CHANGES = 256;
    private static final int MOST_CHANGES = 8_192;

    private record Link(int place, @Nullable Link before) {}

    /// Null once the changes have taken about as long as a pass over the map.
    @Nullable Survivors withChange(long place, int size) {
        return count - FEW_CHANGES < Math.min(MOST_CHANGES, size)
                ? new Survivors(firsts, areInert, count + 1, new Link((int) place, last))
                : null;
    }

    Survivors with(DotSet dots, boolean isInert) {
        return new Survivors(firsts.with(dots).firsts(), areInert && isInert, count, last);
    }

    Survivors withoutChanges() {
        return new Survivors(firsts, areInert, 0, null);
    }

    /// Whether a reset has seen nothing of the unchanged entries.
    boolean areSparedBy(Stamp reset) {
        return !firsts.anyMatch(
                dot -> reset.seen().contains(dot) || dot.replica().equals(reset.dot().replica()));
    }

    long[] changedPlaces() {
        var places = LongStream.builder();
        for (var link = last; link != null; link = link.before) {
            places.add(Integer.toUnsignedLong(link.place));
        }
        return places.build().sorted().distinct().toArray();
    }
}
