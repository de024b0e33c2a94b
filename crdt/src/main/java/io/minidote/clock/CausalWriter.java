package io.minidote.clock;

import io.minidote.base.ByteWriter;
import java.util.Collection;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Writes replicas, dots and clocks. A replica is spelled out once and is a number from then on.
public final class CausalWriter extends ByteWriter {

    private final ReplicaNumbers numbers;

    /// Whether readers know the numbers already.
    private final boolean areKnown;

    public CausalWriter() {
        this(64);
    }

    public CausalWriter(int capacity) {
        super(capacity);
        numbers = new ReplicaNumbers();
        areKnown = false;
    }

    /// Writes replicas as numbers alone, for a reader that is given the same ones.
    public CausalWriter(ReplicaNumbers known) {
        this(known, 128);
    }

    public CausalWriter(ReplicaNumbers known, int capacity) {
        super(capacity);
        numbers = known;
        areKnown = true;
    }

    /// The numbers that are written for replicas.
    public ReplicaNumbers numbers() {
        return numbers;
    }

    /// Number of replicas that have been spelled out.
    public int replicas() {
        return numbers.size();
    }

    /// Takes back what was written since there were `length` bytes and `replicas`.
    public void truncate(int length, int replicas) {
        truncate(length);
        numbers.truncate(replicas);
    }

    /// A number from 1 for a replica written before; 0, its name and incarnation for a new one.
    public void writeReplica(ReplicaId replica) {
        var number = numbers.find(replica);
        if (number > 0) {
            writeVarint(number);
            return;
        }
        numbers.add(replica);
        if (areKnown) {
            writeVarint(numbers.size());
        } else {
            writeVarint(0);
            writeText(replica.name());
            writeLong(replica.incarnation());
        }
    }

    public void writeReplicas(Collection<ReplicaId> replicas) {
        writeAll(replicas, this::writeReplica);
    }

    public void writeDot(Dot dot) {
        writeReplica(dot.replica());
        writeVarint(dot.counter());
    }

    public void writeDots(DotSet dots) {
        writeVarint(dots.size());
        if (dots instanceof Dot only) {
            writeDot(only);
        } else {
            dots.list().forEach(this::writeDot);
        }
    }

    public void writeClock(VectorClock clock) {
        writeVarint(clock.size());
        clock.forEach((replica, counter) -> {
            writeReplica(replica);
            writeVarint(counter);
        });
    }

    /// What `next` has more than `base`, which it covers: cost follows the difference. A replica
    /// that stands in `base` is its place there. The entry of `except` is left out.
    public void writeClockSince(VectorClock base, VectorClock next, @Nullable ReplicaId except) {
        var own = except != null && base.get(except) < next.get(except) ? 1 : 0;
        writeVarint(base.countLacking(next) - own);
        base.forEachLacking(
                next,
                (replica, counter) -> {
                    if (!replica.equals(except)) {
                        var place = base.index(replica);
                        writeVarint(place + 1 < 0 ? 0 : place + 1);
                        if (place < 0) {
                            writeReplica(replica);
                        }
                        writeVarint(counter - base.get(replica));
                    }
                });
    }

    /// The clock that holds `base`, the events up to the dots in `direct`, and all that came before
    /// those: told by the dots alone. A replica is how many places it stands behind the one before
    /// it, and its counter is told only where it is not one more than what is implied so far.
    ///
    /// @param past what came before each of the dots
    public void writeFollowing(
            VectorClock base, VectorClock direct, Function<Dot, VectorClock> past) {
        var clock = base;
        var before = -1;
        for (var replica : direct.replicas()) {
            var dot = new Dot(replica, direct.get(replica));
            var place = clock.index(replica);
            var more = dot.counter() - clock.get(replica);
            if (place < 0) {
                writeVarint(0);
                writeReplica(replica);
                writeVarint(more);
            } else {
                writeVarint(2L * (place - before) + (more == 1 ? 0 : 1));
                if (more != 1) {
                    writeVarint(more);
                }
            }
            clock = clock.join(past.apply(dot)).with(dot);
            before = clock.index(replica);
        }
    }

    /// The entries in which `next` has more than `base`, and then those in which it has less.
    public void writeClockChanges(VectorClock base, VectorClock next) {
        var both = base.join(next);
        writeClockSince(base, both, null);
        writeClockWithin(both, next);
    }

    /// What `older` has less than `base`, which covers it.
    public void writeClockWithin(VectorClock base, VectorClock older) {
        writeVarint(older.countLacking(base));
        older.forEachLacking(
                base,
                (replica, counter) -> {
                    writeVarint(base.index(replica));
                    writeVarint(counter - older.get(replica));
                });
    }

    public void writeTime(HybridTime time) {
        writeVarint(time.packed());
    }
}
