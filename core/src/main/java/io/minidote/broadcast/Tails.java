package io.minidote.broadcast;

import io.minidote.base.Invariant;
import io.minidote.clock.ReplicaId;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The latest transactions that peers may still need from this replica, by origin.
final class Tails {
    private static final class Tail {
        /// By first counter, ascending.
        final SequencedMap<Long, OwnFrame> frames = new LinkedHashMap<>();

        long bytes;
    }

    /// No tail is empty.
    private final Map<ReplicaId, Tail> tails = new TreeMap<>();

    private long bytes;

    long bytes() {
        return bytes;
    }

    List<ReplicaId> origins() {
        return List.copyOf(tails.keySet());
    }

    void add(OwnFrame frame) {
        var first = frame.whole().first();
        var tail = tails.computeIfAbsent(first.replica(), _ -> new Tail());
        if (tail.frames.putIfAbsent(first.counter(), frame) == null) {
            tail.bytes += frame.weight();
            bytes += frame.weight();
        }
    }

    @Nullable OwnFrame get(ReplicaId origin, long first) {
        var tail = tails.get(origin);
        return tail == null ? null : tail.frames.get(first);
    }

    /// Drops the oldest transactions of the largest tails, until all have at most `limit` bytes.
    void trim(long limit) {
        while (bytes > limit) {
            var largest =
                    Collections.max(
                            tails.entrySet(), Comparator.comparingLong(it -> it.getValue().bytes));
            dropUpTo(
                    largest.getKey(),
                    largest.getValue().frames.firstEntry().getValue().whole().last());
        }
    }

    void dropUpTo(ReplicaId origin, long last) {
        var tail = tails.get(origin);
        while (tail != null && tail.frames.firstEntry().getValue().whole().last() <= last) {
            var weight = tail.frames.pollFirstEntry().getValue().weight();
            tail.bytes -= weight;
            bytes -= weight;
            if (tail.frames.isEmpty()) {
                tails.remove(origin);
                return;
            }
        }
    }

    void audit() {
        var sum =
                tails.values().stream()
                        .flatMap(tail -> tail.frames.values().stream())
                        .mapToLong(OwnFrame::weight)
                        .sum();
        Invariant.check(sum == bytes, "the tails have %s bytes, but %s are recorded", sum, bytes);
    }
}
