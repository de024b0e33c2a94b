package io.minidote.crdt.sequence;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.Run.Content;
import java.util.Arrays;

/// Bounds of the dots below a [RunNode], which let searches, removals and stabilization pass over
/// the node.
///
/// The bounds are an array of maxima: two flags, and four numbers for each replica. A minimum is
/// stored as its distance from the greatest long, so 0 always means "none". The first awaited dots
/// and the flag [#DEFERRED] are exact. The other bounds may still cover runs that have left.
public final class RunBounds {

    /// The flag for runs that a move has brought.
    static final int MOVED = 0;

    /// The flag for a removal that has not reached the leaves; see [RunBranch].
    public static final int DEFERRED = 1;

    private static final int FLAGS = 2;

    private static final int LEAST_NAME = 0;
    private static final int GREATEST_NAME = 1;
    private static final int FIRST_AWAITED = 2;
    private static final int LAST_REMOVAL = 3;
    private static final int EACH = 4;

    private RunBounds() {}

    /// A number that never decreases along the names of one replica. Close names may share it.
    static long key(long counter, long offset) {
        return Double.doubleToRawLongBits((double) counter + (double) offset * 0x1p-32);
    }

    static long lastKey(boolean typed, long counter, long offset, int count) {
        return typed ? key(counter + count - 1, offset) : key(counter, offset + count - 1);
    }

    static long[] none(ReplicaNumbers numbers) {
        return new long[at(numbers.size() + 1)];
    }

    static long[] copy(long[] bounds, ReplicaNumbers numbers) {
        return Arrays.copyOf(bounds, Math.max(bounds.length, at(numbers.size() + 1)));
    }

    private static int at(int replica) {
        return FLAGS + EACH * (replica - 1);
    }

    private static void raise(long[] bounds, int index, long value) {
        bounds[index] = Math.max(bounds[index], value);
    }

    static void addKeys(long[] bounds, int replica, long first, long last) {
        raise(bounds, at(replica) + LEAST_NAME, Long.MAX_VALUE - first);
        raise(bounds, at(replica) + GREATEST_NAME, last);
    }

    private static void addNames(
            long[] bounds, int replica, Position first, boolean typed, int count) {
        addKeys(
                bounds,
                replica,
                key(first.counter(), first.offset()),
                lastKey(typed, first.counter(), first.offset(), count));
    }

    static void addAwaited(long[] bounds, int replica, long counter) {
        raise(bounds, at(replica) + FIRST_AWAITED, Long.MAX_VALUE - counter);
    }

    static void addRemovals(long[] bounds, DotSet by, ReplicaNumbers numbers) {
        if (by instanceof Dot dot) {
            var replica = numbers.find(dot.replica());
            addAwaited(bounds, replica, dot.counter());
            raise(bounds, at(replica) + LAST_REMOVAL, dot.counter());
        } else {
            by.list().forEach(dot -> addRemovals(bounds, dot, numbers));
        }
    }

    public static void add(long[] bounds, Run run, ReplicaNumbers numbers) {
        var replica = numbers.find(run.first().replica());
        addNames(bounds, replica, run.first(), run.typed(), run.size());
        if (run.hook().isPresent()) {
            addAwaited(bounds, replica, run.first().counter());
        }
        if (run.moved().isPresent()) {
            var moved = run.moved().get();
            var origin = numbers.find(moved.first().replica());
            addNames(bounds, origin, moved.first(), moved.typed(), run.size());
            bounds[MOVED] = 1;
        }
        if (run.content() instanceof Content.Gone(_, var by)) {
            addRemovals(bounds, by, numbers);
            bounds[MOVED] |= run.isAnchor() ? 1 : 0;
        } else if (run.content() instanceof Content.Assigned(var values)) {
            for (var dot : DotFun.beaten(values).list()) {
                addAwaited(bounds, numbers.find(dot.replica()), dot.counter());
            }
        }
    }

    /// @param other not longer than `bounds`
    static void addAll(long[] bounds, long[] other) {
        for (var i = 0; i < other.length; i++) {
            raise(bounds, i, other[i]);
        }
    }

    /// The bounds of both; `one` itself if it covers `other`.
    static long[] union(long[] one, long[] other) {
        for (var i = 0; i < other.length; i++) {
            if (i == one.length || one[i] < other[i]) {
                var both = Arrays.copyOf(one, Math.max(one.length, other.length));
                addAll(both, other);
                return both;
            }
        }
        return one;
    }

    /// Whether one of the exact bounds has become narrower.
    static boolean shrinks(long[] old, long[] made) {
        for (var i = FLAGS + FIRST_AWAITED; i < old.length; i += EACH) {
            if (old[i] > (i < made.length ? made[i] : 0)) {
                return true;
            }
        }
        return old[DEFERRED] > made[DEFERRED];
    }

    static boolean mayHave(long[] bounds, int replica, long firstKey, long lastKey) {
        var at = at(replica);
        return at < bounds.length
                && bounds[at + GREATEST_NAME] >= firstKey
                && Long.MAX_VALUE - bounds[at + LEAST_NAME] <= lastKey;
    }

    static boolean isStable(long[] bounds) {
        return !hasAny(bounds, FIRST_AWAITED);
    }

    static boolean hasRemovals(long[] bounds) {
        return hasAny(bounds, LAST_REMOVAL);
    }

    private static boolean hasAny(long[] bounds, int kind) {
        for (var i = FLAGS + kind; i < bounds.length; i += EACH) {
            if (bounds[i] > 0) {
                return true;
            }
        }
        return false;
    }

    /// See `Crdt.awaitsStability`.
    static DotSet awaited(long[] bounds, ReplicaNumbers numbers) {
        var dots = DotSet.EMPTY;
        for (var replica = 1; at(replica) < bounds.length; replica++) {
            var first = bounds[at(replica) + FIRST_AWAITED];
            if (first > 0) {
                dots = dots.with(new Dot(numbers.replica(replica), Long.MAX_VALUE - first));
            }
        }
        return dots;
    }

    /// A clock by the numbers of a sequence's replicas, for comparisons with bounds.
    static final class Known {
        private final long[] counters;

        Known(VectorClock clock, ReplicaNumbers numbers) {
            counters = new long[numbers.size() + 1];
            for (var replica = 1; replica < counters.length; replica++) {
                // no counter is greater, and one more must not overflow
                counters[replica] =
                        Math.min(clock.get(numbers.replica(replica)), Long.MAX_VALUE - 1);
            }
        }

        /// The events that an issuer had seen, up to the first gap.
        static Known seenBy(Stamp stamp, ReplicaNumbers numbers) {
            var known = new Known(stamp.seen(), numbers);
            var own = numbers.find(stamp.dot().replica());
            if (known.counters[own] + 1 >= stamp.first().counter()) {
                raise(known.counters, own, stamp.dot().counter() - 1);
            }
            return known;
        }

        boolean covers(Known other) {
            for (var replica = 1; replica < other.counters.length; replica++) {
                if (other.counters[replica] > (replica < counters.length ? counters[replica] : 0)) {
                    return false;
                }
            }
            return true;
        }

        /// Whether it may have names that an earlier clock lacks.
        boolean mayHaveMoreNames(Known earlier, long[] bounds) {
            for (var replica = 1; at(replica) < bounds.length; replica++) {
                var before = replica < earlier.counters.length ? earlier.counters[replica] : 0;
                if (counters[replica] > before
                        && bounds[at(replica) + GREATEST_NAME] >= key(before + 1, 0)) {
                    return true;
                }
            }
            return false;
        }

        boolean hasAllNames(long[] bounds) {
            for (var replica = 1; at(replica) < bounds.length; replica++) {
                if (bounds[at(replica) + GREATEST_NAME] >= key(counters[replica] + 1, 0)) {
                    return false;
                }
            }
            return true;
        }

        boolean mayHaveNames(long[] bounds) {
            for (var replica = 1; at(replica) < bounds.length; replica++) {
                if (mayHave(bounds, replica, 1, key(counters[replica] + 1, 0))) {
                    return true;
                }
            }
            return false;
        }

        boolean hasAllRemovals(long[] bounds) {
            for (var replica = 1; at(replica) < bounds.length; replica++) {
                if (bounds[at(replica) + LAST_REMOVAL] > counters[replica]) {
                    return false;
                }
            }
            return true;
        }

        boolean hasAwaited(long[] bounds) {
            for (var replica = 1; at(replica) < bounds.length; replica++) {
                if (Long.MAX_VALUE - bounds[at(replica) + FIRST_AWAITED] <= counters[replica]) {
                    return true;
                }
            }
            return false;
        }
    }

    static void write(long[] bounds, ReplicaNumbers numbers, ByteWriter out) {
        for (var bound : copy(bounds, numbers)) {
            out.writeVarint(bound);
        }
    }

    static long[] read(ReplicaNumbers numbers, ByteReader in) {
        var bounds = none(numbers);
        for (var i = 0; i < bounds.length; i++) {
            bounds[i] = in.readVarint();
        }
        return bounds;
    }
}
