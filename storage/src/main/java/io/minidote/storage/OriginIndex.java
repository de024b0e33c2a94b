package io.minidote.storage;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// The parts of the log by origin. For the thread that writes the log; any thread may call
/// [#wholeFrom].
final class OriginIndex {

    static final class Origin {
        final ReplicaId replica;

        /// The last counter in the log; the log is complete from [#wholeFrom] to it.
        long last;

        /// Its number in the current segment, 0 before its first frame there.
        int number;

        Origin(ReplicaId replica) {
            this.replica = replica;
        }
    }

    private final Map<ReplicaId, Origin> byReplica = new TreeMap<>();

    /// The first complete counter of each origin whose earlier frames are missing.
    private final Map<ReplicaId, Long> wholeFrom = new ConcurrentHashMap<>();

    Origin of(ReplicaId replica) {
        return byReplica.computeIfAbsent(replica, Origin::new);
    }

    int size() {
        return byReplica.size();
    }

    VectorClock clock() {
        var clock = VectorClock.EMPTY;
        for (var origin : byReplica.values()) {
            clock = clock.with(origin.replica, origin.last);
        }
        return clock;
    }

    /// The counter from which on the log has all frames of `replica`.
    long wholeFrom(ReplicaId replica) {
        return wholeFrom.getOrDefault(replica, 1L);
    }

    private void wholeFrom(ReplicaId replica, long counter) {
        if (counter > 1) {
            wholeFrom.merge(replica, counter, Math::max);
        }
    }

    /// The entries for the header of a new segment.
    List<SegmentHeader.Origin> had() {
        var had = new ArrayList<SegmentHeader.Origin>();
        for (var origin : byReplica.values()) {
            var replica = origin.replica;
            had.add(new SegmentHeader.Origin(replica, origin.last, wholeFrom(replica)));
        }
        return had;
    }

    /// Begins with the header of the oldest segment: everything before it was deleted.
    void beginWith(SegmentHeader header) {
        for (var had : header.origins()) {
            var origin = of(had.replica());
            origin.last = Math.max(origin.last, had.last());
            wholeFrom(had.replica(), had.last() + 1);
        }
    }

    /// Continues after a merged state with this clock. For each origin of which the log had less,
    /// the log is complete only from there on.
    void jumpTo(VectorClock clock) {
        clock.forEach((replica, counter) -> {
            var origin = of(replica);
            if (origin.last < counter) {
                origin.last = counter;
                wholeFrom(replica, counter + 1);
            }
        });
    }

    /// Takes the numbers of the replicas from `segment`, which becomes the current one.
    void numberAsIn(Segment segment) {
        byReplica.values().forEach(origin -> origin.number = 0);
        for (var i = 0; i < segment.numbered.size(); i++) {
            of(segment.numbered.get(i)).number = i + 1;
        }
    }
}
