package io.minidote.broadcast;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// A running hash of the frames of each origin. Replicas with different hashes at one counter have
/// different frames under the same dots.
///
/// Under load two replicas are never at the same counter. So each keeps a _mark_ for each power of
/// two: the hash after the latest frame that has reached an odd multiple of it. All replicas mark
/// the same frames, and a mark of 1,024 stays for 2,048 events. Two replicas therefore have marks
/// in common that are about as old as the distance between them.
///
/// The hash is the sum of the hashes of the frames, each with its dots. So a replica that lacks the
/// beginning can take it from a peer at any common mark.
///
/// The hash is not cryptographic, because a replica hashes every small frame, and SHA-256 would
/// take several times as long. Without signatures, a stronger hash would not prove which member has
/// lied either.
///
/// A fork also ends when one of the two replicas has fetched a newer state with the other history.
public final class HashChains {

    /// The result of a comparison at the latest common mark.
    public record Comparison(long counter, boolean isEqual) {}

    private static final class Origin {

        final long[] counters = new long[Long.SIZE];
        final long[] hashes = new long[Long.SIZE];
        long since;
        long counter;
        long hash;

        Origin(long since, long counter, long hash) {
            this.since = since;
            advance(counter, hash);
        }

        void advance(long counter, long hash) {
            var power = Long.numberOfLeadingZeros((this.counter ^ counter) | 1);
            counters[power] = counter;
            hashes[power] = hash;
            this.counter = counter;
            this.hash = hash;
        }

        void prepend(long since, long missing) {
            this.since = since;
            hash += missing;
            for (var i = 0; i < hashes.length; i++) {
                hashes[i] += missing;
            }
        }

        Chain after(long from) {
            var marks = new ArrayList<Chain.Mark>();
            for (var i = 0; i < counters.length; i++) {
                if (counters[i] > from) {
                    marks.add(new Chain.Mark(counters[i], hashes[i]));
                }
            }
            marks.sort(Comparator.comparingLong(Chain.Mark::counter));
            return new Chain(since, marks);
        }
    }

    private final Map<ReplicaId, Origin> origins = new HashMap<>(); // iterated only to be sorted

    /// Adds the next frame of its origin.
    public void add(Frame frame) {
        var first = frame.first();
        var origin = origins.get(first.replica());
        if (origin == null) {
            origin = new Origin(0, 0, 0);
            origins.put(first.replica(), origin);
        }
        var dots = first.counter() ^ Long.reverseBytes(frame.dots());
        origin.advance(frame.last(), origin.hash + frame.bytes().hash(dots));
    }

    /// Continues from a saved or fetched state, wherever that is further.
    ///
    /// @param chains those in the state; an origin without one begins anew
    public void merge(VectorClock clock, Map<ReplicaId, Chain> chains) {
        clock.forEach((id, counter) -> {
            var mine = origins.get(id);
            if (mine == null || mine.counter < counter) {
                var chain = chains.get(id);
                origins.put(
                        id,
                        chain == null
                                ? new Origin(counter, counter, 0)
                                : new Origin(
                                        chain.since(), counter, chain.marks().getLast().hash()));
            }
        });
    }

    /// Drops the chain of an origin that has no further frames.
    public void remove(ReplicaId origin) {
        origins.remove(origin);
    }

    /// The marks that `clock` does not cover.
    public NavigableMap<ReplicaId, Chain> after(VectorClock clock) {
        var chains = new TreeMap<ReplicaId, Chain>();
        origins.forEach((id, origin) -> {
            if (origin.counter > clock.get(id)) {
                chains.put(id, origin.after(clock.get(id)));
            }
        });
        return chains;
    }

    /// The last mark of each origin.
    public NavigableMap<ReplicaId, Chain> ends() {
        var chains = new TreeMap<ReplicaId, Chain>();
        origins.forEach((id, origin) ->
                chains.put(
                        id,
                        new Chain(
                                origin.since,
                                List.of(new Chain.Mark(origin.counter, origin.hash)))));
        return chains;
    }

    /// Compares the chain of a peer with the one here, and takes its beginning if that is earlier.
    ///
    /// @return empty if they have no mark in common, or different beginnings
    public Optional<Comparison> compare(ReplicaId id, Chain theirs) {
        var mine = origins.get(id);
        if (mine == null || theirs.since() > mine.since) {
            return Optional.empty();
        }
        for (var mark : theirs.marks().reversed()) {
            for (var i = 0; i < mine.counters.length; i++) {
                if (mine.counters[i] != mark.counter()) {
                    continue;
                }
                if (theirs.since() == mine.since) {
                    return Optional.of(
                            new Comparison(mark.counter(), mine.hashes[i] == mark.hash()));
                }
                mine.prepend(theirs.since(), mark.hash() - mine.hashes[i]);
                return Optional.empty();
            }
        }
        return Optional.empty();
    }
}
