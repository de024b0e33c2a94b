package io.minidote.crdt;

import io.minidote.base.ByteRange;
import io.minidote.base.Bytes;
import io.minidote.base.TreeEntry;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.ScoredSet.Given;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Sums;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.entries.EntryBase;
import io.minidote.crdt.entries.EntryForm;
import io.minidote.crdt.entries.EntryMap;
import java.util.function.BiConsumer;
import java.util.function.ObjDoubleConsumer;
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

    /// Whether an entry is a single add without increases.
    static boolean isPlain(TreeEntry entry) {
        return entry.leaf().at(entry.valueFrom()) != 0;
    }

    MemberScore foldTotals(TotalsFold fold) {
        var folded = adjusted.foldTotals(fold);
        return folded == adjusted ? this : of(folded);
    }

    /// See [ScoredSet#forEachByMember].
    static void forEach(EntryMap<Bytes, MemberScore> all, ObjDoubleConsumer<ByteRange> action) {
        var member = new ByteRange();
        var value = new ByteRange();
        BiConsumer<Bytes, MemberScore> decoded =
                (_, score) -> {
                    if (score.exists()) {
                        action.accept(member, score.shown + 0.0);
                    }
                };
        all.living()
                .forEachByName(entry -> {
                    member.showName(entry);
                    if (EntryBase.skipStamp(value.showValue(entry))) {
                        action.accept(member, Double.longBitsToDouble(value.lastLong()));
                    } else {
                        all.decode(entry, decoded);
                    }
                });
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
        public EntryBase baseOf(MemberScore score) {
            return EntryBase.of(score.adjusted.asPlain());
        }

        /// A score that is not plain begins with 0.
        @Override
        public void writeKept(Bytes member, MemberScore score, EntryBase base, CausalWriter out) {
            var plain = score.adjusted.asPlain();
            if (plain == null) {
                out.writeByte(0);
                write(member, score, out);
            } else {
                base.writeStamp(plain, out);
                ScoredSetType.writeGiven(out, plain.value().value());
            }
        }

        @Override
        public MemberScore readKept(Bytes member, EntryBase base, CausalReader in) {
            return in.skip(0) ? read(member, in) : of(base.readPlain(in, ScoredSetType::readGiven));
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
        public MemberScore stabilize(MemberScore score, VectorClock stable) {
            return of(ScoreEditor.stabilize(score.adjusted, stable));
        }

        @Override
        public DotSet resettable(MemberScore score) {
            return score.adjusted.assigned().dots();
        }

        @Override
        public @Nullable DotSet dots(MemberScore score) {
            return score.adjusted.totals().isEmpty() ? score.adjusted.assigned().dots() : null;
        }
    }
}
