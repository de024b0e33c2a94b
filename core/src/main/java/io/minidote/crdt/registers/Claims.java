package io.minidote.crdt.registers;

import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The claims of adds on the registers of a `HyperLogLog`, each with its dots. An immutable value.
///
/// Most adds become stable before anything reads their dots. So an add only joins a log, and enters
/// the [ClaimIndex] when that is needed. A stable add can leave the log unread: the claims that it
/// would replace are stable, too.
public final class Claims implements Weighed {

    public static final Claims NONE = new Claims(ClaimIndex.NONE, null);

    /// A heavier log is moved to the index, whose size is bounded.
    private static final long HEAVIEST_LOG = 4 << 20;

    /// The entry, and its stamp with a dot and a time.
    private static final long ADD_WEIGHT = 112;

    /// An add, and the earlier ones of the log.
    private static final class Add {
        private final int[] claims;
        private final Stamp stamp;
        private final @Nullable Add before;
        private final long weight;

        Add(int[] claims, Stamp stamp, @Nullable Add before) {
            this.claims = claims;
            this.stamp = stamp;
            this.before = before;
            weight =
                    ADD_WEIGHT
                            + Weighed.array(4L * claims.length)
                            + (before == null ? 0 : before.weight);
        }
    }

    private final ClaimIndex base;
    private final @Nullable Add log;

    /// The base with the log, once it was needed. Threads that race compute the same.
    private @Nullable ClaimIndex index;

    private Claims(ClaimIndex base, @Nullable Add log) {
        this.base = base;
        this.log = log;
        index = log == null ? base : null;
    }

    private static Claims of(ClaimIndex base, @Nullable Add log) {
        return base == ClaimIndex.NONE && log == null ? NONE : new Claims(base, log);
    }

    /// @param claims in ascending order; the array must not change afterwards
    public Claims with(int[] claims, Stamp stamp) {
        if (claims.length == 0) {
            return this;
        }
        var known = index;
        var more =
                known == null
                        ? new Claims(base, new Add(claims, stamp, log))
                        : new Claims(known, new Add(claims, stamp, null));
        return more.log != null && more.log.weight > HEAVIEST_LOG ? more.packed() : more;
    }

    private ArrayDeque<Add> adds() {
        var adds = new ArrayDeque<Add>();
        for (var add = log; add != null; add = add.before) {
            adds.addFirst(add);
        }
        return adds;
    }

    private ClaimIndex index() {
        var known = index;
        if (known == null) {
            known = base;
            for (var add : adds()) {
                known = known.with(add.claims, add.stamp);
            }
            index = known;
        }
        return known;
    }

    /// The same claims without a log.
    public Claims packed() {
        return log == null ? this : of(index(), null);
    }

    /// Silences the dots that `saw` names.
    public Claims without(Predicate<Dot> saw) {
        return of(base.without(saw), logWithout(saw));
    }

    public Claims merge(VectorClock mine, Claims other, VectorClock theirs) {
        return equals(other) ? this : of(index().merge(mine, other.index(), theirs), null);
    }

    /// Drops the stable dots.
    public Claims stabilize(VectorClock stable) {
        var known = index;
        if (known != null) {
            var rest = known.stabilize(stable);
            return rest == known ? this : of(rest, null);
        }
        var rest = base.stabilize(stable);
        var left = logWithout(stable::contains);
        return rest == base && left == log ? this : of(rest, left);
    }

    /// @param gone accepts with each dot all that its add has seen
    private @Nullable Add logWithout(Predicate<Dot> gone) {
        var adds = adds();
        if (!adds.removeIf(add -> gone.test(add.stamp.dot()))) {
            return log;
        }
        Add left = null;
        for (var add : adds) {
            left = new Add(add.claims, add.stamp, left);
        }
        return left;
    }

    /// The first dot of each replica.
    public DotSet firsts() {
        return index().waits().firsts();
    }

    /// The number of different claims.
    public int size() {
        return index().live().size();
    }

    /// The claims, perhaps with some that a higher one has replaced.
    public IntStream numbers() {
        return IntStream.concat(
                base.numbers(), adds().stream().flatMapToInt(add -> Arrays.stream(add.claims)));
    }

    @Override
    public long weight() {
        return this == NONE
                ? 0
                : Weighed.object(12) + base.weight() + (log == null ? 0 : log.weight);
    }

    public void write(CausalWriter out) {
        index().write(out);
    }

    public static Claims read(CausalReader in) {
        return of(ClaimIndex.read(in), null);
    }

    @Override
    public boolean equals(Object other) {
        return this == other || other instanceof Claims that && index().equals(that.index());
    }

    @Override
    public int hashCode() {
        return index().hashCode();
    }

    @Override
    public String toString() {
        return index().toString();
    }
}
