package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.crdt.ScoredSet.Given;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Sums;
import io.minidote.crdt.entries.EntryForm;
import org.jspecify.annotations.Nullable;

/// The entry of one member of a [ScoredSet].
///
/// @param adjusted its adds and increases
/// @param shown the score that clients see; NaN if the member is not in the set
record MemberScore(Adjusted<Given> adjusted, double shown) implements Weighed {

    static final MemberScore NONE = of(Adjusted.nothing());

    static final EntryForm<Bytes, MemberScore> FORM = new Form();

    static MemberScore of(Adjusted<Given> adjusted) {
        return new MemberScore(adjusted, adjusted.exists() ? score(adjusted) : Double.NaN);
    }

    private static double score(Adjusted<Given> adjusted) {
        var shown =
                adjusted.assigned() instanceof DotFun.Entry<Adjusted.Assigned<Given>> only
                        ? only.value()
                        : ConcurrentScores.shown(adjusted).orElse(null);
        if (shown == null) {
            return Sums.toDouble(adjusted.sum());
        }
        return adjusted.totals().isEmpty()
                ? shown.value().number()
                : Sums.toDouble(ConcurrentScores.number(adjusted, shown));
    }

    /// The score of the [plain][EntryForm#skipPlain] entry that was just read. Two counts of 0
    /// follow it.
    static double ofPlain(CausalReader in) {
        var end = in.position();
        in.returnTo(end - Long.BYTES - 2);
        var score = Double.longBitsToDouble(in.readLong());
        in.returnTo(end);
        return score;
    }

    boolean exists() {
        return !Double.isNaN(shown);
    }

    @Override
    public long weight() {
        return Weighed.object(12) + adjusted.weight();
    }

    @Override
    public String toString() {
        return adjusted.toString();
    }

    private static final class Form implements EntryForm<Bytes, MemberScore> {
        @Override
        public Bytes name(Bytes member) {
            return member;
        }

        @Override
        public Bytes readKey(Bytes name, CausalReader in) {
            return name;
        }

        @Override
        public void write(Bytes member, MemberScore score, CausalWriter out) {
            score.adjusted.write(out, ScoredSetType::writeGiven, Codes.Sum.EXACT);
        }

        @Override
        public MemberScore read(Bytes member, CausalReader in) {
            return of(Adjusted.read(in, ScoredSetType::readGiven, Codes.Sum.EXACT));
        }

        @Override
        public int skipPlain(CausalReader in) {
            if (!in.skip(1) || in.skip(0)) {
                return NOT_PLAIN;
            }
            var dotAt = in.position();
            in.readReplica();
            in.readCounter();
            in.readTime();
            return ScoredSetType.readGiven(in) instanceof ScoredSet.Score
                            && in.skip(0)
                            && in.skip(0)
                    ? dotAt
                    : NOT_PLAIN;
        }

        @Override
        public MemberScore nothing(Bytes member) {
            return NONE;
        }

        @Override
        public boolean isNothing(Bytes member, MemberScore score) {
            return score.adjusted.isEmpty();
        }

        @Override
        public boolean isTrace(MemberScore score) {
            return !score.exists();
        }

        @Override
        public DotSet awaitsStability(MemberScore score) {
            return score.adjusted.awaitsStability(ConcurrentScores.beaten(score.adjusted));
        }

        @Override
        public @Nullable DotSet dots(MemberScore score) {
            if (!score.adjusted.totals().isEmpty()) {
                return null;
            }
            var dots = DotSet.EMPTY;
            for (var entry : score.adjusted.assigned().entries()) {
                dots = dots.with(entry.dot());
            }
            return dots;
        }
    }
}
