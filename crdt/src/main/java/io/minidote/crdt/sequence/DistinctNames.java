package io.minidote.crdt.sequence;

import io.minidote.clock.ReplicaId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// Checks that a decoded sequence has each name once. It takes two numbers for each run of typed
/// elements.
final class DistinctNames {

    /// Ranges of the counters of one replica.
    private record Ranges(LongStream.Builder firsts, LongStream.Builder lasts) {}

    private final Map<ReplicaId, Ranges> ranges = new TreeMap<>();

    /// Ranges of inserts of several elements.
    private final List<Names> stretches = new ArrayList<>();

    void add(Names names) {
        if (names.typed()) {
            add(names.first(), names.count());
        } else {
            Names.append(stretches, names);
        }
    }

    private void add(Position first, int counters) {
        var own =
                ranges.computeIfAbsent(
                        first.replica(),
                        _ -> new Ranges(LongStream.builder(), LongStream.builder()));
        own.firsts.add(first.counter());
        own.lasts.add(first.counter() + counters - 1);
    }

    /// Ends the check.
    boolean areDistinct() {
        Names before = null;
        for (var stretch : Names.sorted(stretches)) {
            if (before == null || !before.first().dot().equals(stretch.first().dot())) {
                add(stretch.first(), 1);
            } else if (before.meets(stretch)) {
                return false;
            }
            before = stretch;
        }
        for (var own : ranges.values()) {
            var firsts = own.firsts.build().toArray();
            var lasts = own.lasts.build().toArray();
            Arrays.sort(firsts);
            Arrays.sort(lasts);
            for (var i = 1; i < firsts.length; i++) {
                if (firsts[i] <= lasts[i - 1]) {
                    return false;
                }
            }
        }
        return true;
    }
}
