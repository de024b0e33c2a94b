package io.minidote.crdt.dots;

import io.minidote.base.Excerpt;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.crdt.dots.Original.Share;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Judges the assignment or reset of an [Original] against the updates that it had not seen.
///
/// A reissued effect replaces all assignments and increments. It can't leave the unseen increments,
/// as the original would have.
public final class Rivals {

    public enum Verdict {
        REISSUE,
        /// The original would not change the value.
        SKIP,
        /// No effect has the result of the original.
        REFUSE
    }

    /// The reason for [Verdict#REFUSE].
    public static final String UNSEEN = "it would also remove changes that it had not seen";

    private Rivals() {}

    /// Whether the original is newer than all unseen assignments. Notes the losers.
    public static <V extends DotFun.Timed> boolean isNewest(
            DotFun<V> assigned, Original original, Function<V, ?> value) {
        if (DotFun.hasNewer(assigned.without(original::saw), original.time())) {
            noteLoss(original);
            return false;
        }
        noteReplaced(assigned, original, value);
        return true;
    }

    public static void noteLoss(Original original) {
        original.note("it has lost against a concurrent assignment");
    }

    /// Notes the unseen assignments, which the reissued effect replaces.
    public static <V extends Weighed> void noteReplaced(
            DotFun<V> assigned, Original original, Function<V, ?> value) {
        for (var rival : assigned.without(original::saw).entries()) {
            original.note(
                    "it has replaced the concurrent value '%s' of %s"
                            .formatted(
                                    Excerpt.of(value.apply(rival.value()).toString()),
                                    rival.replica()));
        }
    }

    /// Judges a reset of increments alone.
    ///
    /// @param seen the totals that the original names
    public static Verdict reset(
            OriginTotals totals, List<OriginTotals.Seen> seen, Original original) {
        return reset(new Adjusted<>(DotFun.empty(), totals), null, seen, original);
    }

    /// Judges a reset of assignments and increments.
    ///
    /// @param shown the assignment that clients see
    public static <V extends Weighed> Verdict reset(
            Adjusted<V> value,
            DotFun.@Nullable Entry<Adjusted.Assigned<V>> shown,
            List<OriginTotals.Seen> seen,
            Original original) {
        if (!value.exists()) {
            return Verdict.SKIP;
        }
        var sawShown = shown != null && original.saw(shown.dot());
        if ((shown == null || sawShown) && sawAll(value.totals(), seen, original)) {
            noteReplaced(value.assigned(), original, Adjusted.Assigned::value);
            return Verdict.REISSUE;
        }
        return sawShown || sawShownIncrements(value, shown, original)
                ? Verdict.REFUSE
                : Verdict.SKIP;
    }

    /// Whether the original had seen an increment that clients see. An assignment that loses would
    /// still have undone it, and no effect does that alone.
    public static <V extends Weighed> boolean sawShownIncrements(
            Adjusted<V> value,
            DotFun.@Nullable Entry<Adjusted.Assigned<V>> shown,
            Original original) {
        return sawAny(value.totals(), shown == null ? List.of() : shown.value().bases(), original);
    }

    /// Whether the original had seen all increments that are not undone, and no further ones that
    /// may still be reissued.
    ///
    /// Clients of the successor may have incremented between reissued increments. The sums show
    /// whether they have. They also decide for a [folded total][TotalsFold], which has no dots,
    /// unless the original had seen all retired replicas.
    public static boolean sawAll(
            OriginTotals totals, List<OriginTotals.Seen> seen, Original original) {
        if (seen.stream().anyMatch(each -> original.past().sawUnsent(each.origin()))) {
            return false;
        }
        var isCertain = true;
        for (var entry : totals.entries()) {
            if (entry.live()) {
                if (!entry.hasFolded() && !original.saw(new Dot(entry.origin(), entry.last()))) {
                    return false;
                }
                isCertain &= share(entry, 0, original) == Share.ALL;
            }
        }
        if (isCertain) {
            return true;
        }
        var sum = sum(totals.seen());
        if (Sums.compare(sum, sum(seen)) != 0) {
            return false;
        }
        if (totals.hasFolded() && !original.past().sawRetired()) {
            if (sum.equals(Sums.ZERO)) {
                return false; // the totals of a HyperLogLog are all 0
            }
            original.note("it may have replaced concurrent increments of a retired replica");
        }
        return true;
    }

    /// Whether the original had seen one of the increments that add to the visible assignment.
    private static boolean sawAny(
            OriginTotals totals, List<OriginTotals.Base> bases, Original original) {
        for (var entry : totals.entries()) {
            var counted =
                    bases.stream()
                            .filter(base -> base.origin().equals(entry.origin()))
                            .mapToLong(OriginTotals.Base::upTo)
                            .max()
                            .orElse(0);
            if (share(entry, counted, original) != Share.NONE) {
                return true;
            }
        }
        return false;
    }

    private static Share share(OriginTotals.Entry entry, long after, Original original) {
        if (entry.hasFolded()) {
            var share = original.past().sawRetired() ? Share.ALL : Share.SOME;
            return entry.live() ? share : Share.NONE;
        }
        var first = Math.max(entry.first(), Math.max(after, entry.undone().upTo()) + 1);
        return first > entry.last()
                ? Share.NONE
                : original.past().share(entry.origin(), first, entry.last());
    }

    private static Number sum(List<OriginTotals.Seen> totals) {
        return totals.stream().map(OriginTotals.Seen::total).reduce(Sums.ZERO, Sums::plus);
    }
}
