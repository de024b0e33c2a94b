package io.minidote.crdt.entries;

import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The places of the entries of a large [EntryMap] that a reset has to read. With it, a few
/// increments, times to live or concurrent updates don't make a reset read all other entries.
///
/// It takes about a byte for each entry of the map at most, and does not count as weight.
///
/// @param named one entry for each that a reset must name; null if they have become too many
/// @param recent the latest changes of the other entries
/// @param earlier the changes just before these
public record ResetIndex(@Nullable ByteTree named, Changes recent, Changes earlier) {

    /// A map with fewer entries gets no index.
    public static final int FROM = 4_096;

    private static final int MOST_CHANGES = 8_192;

    private record Link(int place, @Nullable Link before) {}

    /// @param since covers the dots of all entries before these changes
    record Changes(VectorClock since, int count, @Nullable Link last) {

        private void addTo(LongStream.Builder places) {
            for (var link = last; link != null; link = link.before) {
                places.add(Integer.toUnsignedLong(link.place));
            }
        }
    }

    /// An index to which the named entries are yet to be added.
    ///
    /// @param dots covers those of all other entries
    public static ResetIndex of(VectorClock dots, int named, int size) {
        var none = new Changes(dots, 0, null);
        return new ResetIndex(areFew(named, size) ? ByteTree.NARROW : null, none, none);
    }

    static boolean areFew(int named, int size) {
        return named <= Math.max(FROM, size / 16);
    }

    ResetIndex withNamed(long place, int size) {
        if (named == null) {
            return this;
        }
        var rank = named.seek(place, Bytes.EMPTY).rank();
        return new ResetIndex(
                areFew(named.size() + 1, size)
                        ? named.replace(rank, rank, place, Bytes.EMPTY, Bytes.EMPTY)
                        : null,
                recent,
                earlier);
    }

    /// @param left the number of named entries without this one
    ResetIndex withoutNamed(long place, int left) {
        if (named == null) {
            return left == 0 ? new ResetIndex(ByteTree.NARROW, recent, earlier) : this;
        }
        return new ResetIndex(named.without(place, Bytes.EMPTY), recent, earlier);
    }

    /// @param dots covers those of all entries before the change
    ResetIndex withChange(long place, VectorClock dots, int size) {
        return recent.count < Math.min(MOST_CHANGES, size / 64)
                ? new ResetIndex(
                        named,
                        new Changes(
                                recent.since, recent.count + 1, new Link((int) place, recent.last)),
                        earlier)
                : new ResetIndex(named, new Changes(dots, 1, new Link((int) place, null)), recent);
    }

    /// The places of the named entries, and of those with dots that a reset has not seen. Some
    /// others may be among them.
    ///
    /// @param reset null for the named entries alone
    /// @return null if the index does not tell
    long @Nullable [] places(@Nullable Stamp reset) {
        if (named == null || reset != null && !reset.sawAll(earlier.since)) {
            return null;
        }
        var places = LongStream.builder();
        for (var at = named.at(0); at.hasEntry(); at.next()) {
            places.add(at.order());
        }
        if (reset != null) {
            recent.addTo(places);
            if (!reset.sawAll(recent.since)) {
                earlier.addTo(places);
            }
        }
        return places.build().sorted().distinct().toArray();
    }
}
