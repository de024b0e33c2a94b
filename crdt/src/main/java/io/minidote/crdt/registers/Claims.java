package io.minidote.crdt.registers;

import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The claims of adds on the registers of a `HyperLogLog`, each with its dots. An immutable value.
///
/// Most adds become stable before anything reads their dots. So an add only joins a log, and enters
/// the [ClaimIndex] when that is needed. A stable add can leave the log unread: the claims that it
/// would replace are stable, too.
public final class Claims implements Weighed {

    public static final Claims NONE = new Claims(ClaimIndex.NONE, AddLog.EMPTY, false);

    /// A heavier log is moved to the index, whose size is bounded.
    private static final long HEAVIEST_LOG = 2 << 20;

    private final ClaimIndex base;
    private final AddLog log;
    private final boolean areAll;

    /// The base with the log, once it was needed. Threads that race compute the same.
    private @Nullable ClaimIndex index;

    private Claims(ClaimIndex base, AddLog log, boolean areAll) {
        this.areAll = areAll;
        this.base = base;
        this.log = log;
        index = log == AddLog.EMPTY ? base : null;
    }

    private static Claims of(ClaimIndex base, AddLog log) {
        return base == ClaimIndex.NONE && log == AddLog.EMPTY ? NONE : new Claims(base, log, false);
    }

    private static Claims of(ClaimIndex base) {
        return of(base, AddLog.EMPTY);
    }

    public Claims with(AddedClaims claims, Stamp stamp) {
        if (claims.size() == 0) {
            return this;
        }
        var known = index;
        var more =
                known == null
                        ? new Claims(base, log.with(claims, stamp), areAll)
                        : new Claims(known, AddLog.EMPTY.with(claims, stamp), areAll);
        return more.log.weight() > HEAVIEST_LOG ? more.packed() : more;
    }

    private ClaimIndex index() {
        var known = index;
        if (known == null) {
            var made = new ClaimIndex[] {base};
            log.forEach((claims, stamp) -> made[0] = made[0].with(claims, stamp));
            known = made[0];
            index = known;
        }
        return known;
    }

    /// The same claims without a log.
    public Claims packed() {
        return log == AddLog.EMPTY ? this : new Claims(index(), AddLog.EMPTY, areAll);
    }

    /// Whether it is certain that no claim is closed: nothing has become stable or was merged since
    /// the last reset. Equal claims may differ in this.
    public boolean areAll() {
        return areAll;
    }

    /// Silences the dots that a reset has seen. It has also seen all closed claims.
    public Claims without(Stamp reset) {
        var rest = index().without(reset);
        return rest == ClaimIndex.NONE ? NONE : new Claims(rest, AddLog.EMPTY, true);
    }

    /// The claims of which a reset may have seen a dot.
    public int[] seenBy(Stamp reset) {
        return index().seenBy(reset).stream().mapToInt(ClaimIndex.Claim::number).toArray();
    }

    public boolean has(int claim) {
        return index().live().contains(new ClaimIndex.Claim(claim));
    }

    public Claims merge(VectorClock mine, Claims other, VectorClock theirs) {
        return equals(other) ? of(base, log) : of(index().merge(mine, other.index(), theirs));
    }

    /// Drops the stable dots.
    public Claims stabilize(VectorClock stable) {
        var known = index;
        if (known != null) {
            var rest = known.stabilize(stable);
            return rest == known ? this : of(rest);
        }
        var rest = base.stabilize(stable);
        var left = log.without(stable::contains);
        return rest == base && left == log ? this : of(rest, left);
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
        var logged = IntStream.builder();
        log.forEach((claims, _) -> Arrays.stream(claims).forEach(logged));
        return IntStream.concat(base.numbers(), logged.build());
    }

    @Override
    public long weight() {
        return this == NONE ? 0 : Weighed.object(13) + base.weight() + log.weight();
    }

    public void write(CausalWriter out) {
        index().write(out);
    }

    /// The log stays a log: as an index it may take three times the memory.
    public void writeImage(ImageWriter image) {
        base.write(image.item());
        log.writeImage(image);
    }

    /// @param compact takes the claims of an add in any order
    public static Claims readImage(ImageReader image, Function<int[], AddedClaims> compact) {
        return of(ClaimIndex.read(image.item()), AddLog.readImage(image, compact));
    }

    public static Claims read(CausalReader in) {
        return of(ClaimIndex.read(in));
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
