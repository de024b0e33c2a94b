package io.minidote.crdt;

import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.crdt.ScoredSet.Condition;
import io.minidote.crdt.ScoredSet.Conditional;
import io.minidote.crdt.ScoredSet.Given;
import io.minidote.crdt.ScoredSet.Score;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.Adjusted.Assigned;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Sums;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Decides between the scores of one member that were given concurrently.
///
/// The result is that of a single server which receives the scores in the order of their times: a
/// plain score replaces the one before it, a conditional one only if its condition holds. Scores
/// for an absent member come before all others, the latest first: on a single server only the
/// earliest would have found the member absent.
///
/// Each score is compared together with the increases that its issuer had not seen. These are added
/// to all later scores, too, so they change no comparison.
final class ConcurrentScores {

    /// @param number the score with its increases: a sum, or an infinite [Double]
    private record Rival(Dot dot, Assigned<Given> assigned, Number number) {

        Given given() {
            return assigned.value();
        }

        boolean isAbout(Condition condition) {
            return given() instanceof Conditional(var own, _) && own == condition;
        }

        /// Whether it replaces every score before it.
        boolean replaces() {
            return given() instanceof Score || isAbout(Condition.IF_ABSENT);
        }

        private Rival or(Rival later) {
            if (later.replaces()) {
                return later;
            }
            var order = Sums.compare(later.number, number);
            return (later.isAbout(Condition.IF_GREATER) ? order >= 0 : order <= 0) ? later : this;
        }
    }

    private static final Comparator<Rival> BY_TIME =
            Comparator.<Rival>comparingLong(rival -> rival.assigned.packed())
                    .thenComparing(Rival::dot);

    private static final Comparator<Rival> IN_ORDER =
            (one, other) -> {
                var absent = one.isAbout(Condition.IF_ABSENT);
                return absent != other.isAbout(Condition.IF_ABSENT)
                        ? absent ? -1 : 1
                        : absent ? BY_TIME.compare(other, one) : BY_TIME.compare(one, other);
            };

    private ConcurrentScores() {}

    /// Whether time alone decides, which is nearly always so.
    private static boolean areByTime(Adjusted<Given> adjusted) {
        return adjusted.assigned() instanceof DotFun.Entry
                || !adjusted.assigned()
                        .anyMatch(entry -> entry.value().value() instanceof Conditional);
    }

    /// The score that clients see; empty if there are only increases.
    static Optional<Assigned<Given>> shown(Adjusted<Given> adjusted) {
        return areByTime(adjusted)
                ? DotFun.newest(adjusted.assigned()).map(DotFun.Entry::value)
                : inOrder(adjusted).stream().reduce(Rival::or).map(Rival::assigned);
    }

    private static List<Rival> inOrder(Adjusted<Given> adjusted) {
        var rivals = new ArrayList<Rival>();
        for (var entry : adjusted.assigned().entries()) {
            var assigned = entry.value();
            rivals.add(new Rival(entry.dot(), assigned, number(adjusted, assigned)));
        }
        rivals.sort(IN_ORDER);
        return rivals;
    }

    /// A score with the increases that its issuer had not seen.
    static Number number(Adjusted<Given> adjusted, Assigned<Given> assigned) {
        var number = assigned.value().number();
        return Double.isInfinite(number)
                ? (Number) number
                : Sums.plus(Sums.of(number), adjusted.totals().sum(assigned.bases()));
    }

    /// The dots of the scores that can be dropped once they are stable, because the result is the
    /// same without them. A later score that silences another one has seen the stable ones, and
    /// silences them too.
    ///
    /// A score can be dropped if a later one replaces it. Of neighbours with the same condition,
    /// all but the winner can be dropped. Other scores are kept even if they do not decide the
    /// current result: of 10, at most 20 and at least 15, clients see 15, but without the 10 they
    /// would see 20.
    static DotSet beaten(Adjusted<Given> adjusted) {
        if (areByTime(adjusted)) {
            return DotFun.beaten(adjusted.assigned());
        }
        var kept = new ArrayList<Rival>();
        var beaten = new ArrayList<Dot>();
        for (var rival : inOrder(adjusted)) {
            if (rival.replaces()) {
                kept.forEach(before -> beaten.add(before.dot()));
                kept.clear();
            } else if (!kept.isEmpty() && isAlike(kept.getLast(), rival)) {
                var before = kept.removeLast();
                var winner = before.or(rival);
                beaten.add(winner == rival ? before.dot() : rival.dot());
                kept.add(winner);
                continue;
            }
            kept.add(rival);
        }
        beaten.sort(Comparator.naturalOrder());
        return DotSet.of(beaten);
    }

    private static boolean isAlike(Rival one, Rival other) {
        return one.given() instanceof Conditional(var condition, _) && other.isAbout(condition);
    }
}
