package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.ScoredSet.Given;
import io.minidote.crdt.ScoredSet.Score;
import java.util.Optional;

/// The members of a small [ScoredSet] as bytes, if each has a plain score: a single one, given
/// without a condition, and no increases.
final class PackedScores {

    private PackedScores() {}

    /// Reads what [ScoredSetType#writeState] has written; empty if a score is not plain.
    static Optional<PackedEntries> read(CausalReader in) {
        return PackedEntries.read(in, PackedScores::skip);
    }

    /// See [DataType#readEntries].
    static PackedEntries readRest(CausalReader in) {
        return PackedEntries.readRest(in, PackedScores::skip);
    }

    static boolean skip(CausalReader in) {
        if (!in.skip(1)) {
            return false;
        }
        in.skipVarints(3); // the number of the replica, the counter and the time
        return !ScoredSetType.isCondition(in.readLong()) && in.skip(0) && in.skip(0);
    }

    static void write(PackedEntries packed, CausalWriter out) {
        packed.write(
                out,
                (in, copy) ->
                        readScores(in).write(copy, ScoredSetType::writeGiven, Codes.Sum.EXACT));
    }

    /// What a member has.
    static Adjusted<Given> readScores(CausalReader in) {
        return Adjusted.read(in, ScoredSetType::readGiven, Codes.Sum.EXACT);
    }

    static ScoredMembers decode(PackedEntries packed) {
        var members = ScoredMembers.NONE;
        var in = packed.all();
        for (var i = 0; i < packed.size(); i++) {
            members = members.with(in.readBytes(), Adjusted.nothing(), readScores(in));
        }
        return members;
    }

    /// Replaces what a member has.
    ///
    /// @return empty if the members have to be decoded
    static Optional<PackedEntries> with(PackedEntries packed, Bytes member, Adjusted<Given> after) {
        if (after.isEmpty()) {
            return packed.without(member);
        }
        return after.assigned() instanceof DotFun.Entry<Adjusted.Assigned<Given>> only
                        && isPlain(after)
                ? packed.with(member, 0, only.dot(), out -> write(only.value(), out))
                : Optional.empty();
    }

    private static void write(Adjusted.Assigned<Given> assigned, CausalWriter out) {
        var score = (Score) assigned.value();
        write(assigned.packed(), Double.doubleToLongBits(score.number()), out);
    }

    /// Writes the bytes behind the dot of a plain score.
    static void write(long time, long bits, CausalWriter out) {
        out.writeVarint(time);
        out.writeLong(bits);
        out.writeVarint(0); // the increases that the assignment has seen
        out.writeVarint(0); // other increases
    }

    static boolean arePlain(ScoredSet state) {
        for (var entry : state.members().entries()) {
            if (!isPlain(entry.getValue())) {
                return false;
            }
        }
        return true;
    }

    private static boolean isPlain(Adjusted<Given> adjusted) {
        return adjusted.totals().isEmpty()
                && adjusted.assigned() instanceof DotFun.Entry<Adjusted.Assigned<Given>> only
                && only.value().value() instanceof Score
                && only.value().bases().isEmpty();
    }
}
