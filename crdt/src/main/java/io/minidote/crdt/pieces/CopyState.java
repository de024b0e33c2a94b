package io.minidote.crdt.pieces;

import io.minidote.base.ByteRange;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StringValue;

/// Writes the state that a copy of a collection would have, from the leaves of the original.
///
/// The bytes are those of `DataType.writeState` after the operations of [Description#copy] at the
/// plain level, in one transaction with the time 0. A set and a sorted set take one operation, and
/// a hash takes one for each field.
public final class CopyState {

    private final CausalWriter out;
    private final Dot first;

    /// The counter of the next field's dot.
    private long counter;

    private CopyState(Dot first, CausalWriter out) {
        this.out = out;
        this.first = first;
        counter = first.counter();
    }

    /// @param first the first dot of the copy's transaction
    /// @return false if nothing was written, because the state follows only from the operations
    public static boolean write(Crdt<?, ?, ?> original, Dot first, CausalWriter out) {
        var copy = new CopyState(first, out);
        switch (original) {
            case AddWinsSet set -> copy.write(set);
            case ScoredSet set -> copy.write(set);
            case RecursiveResetMap map when map.size() == map.strings() && !map.expires() ->
                    copy.write(map);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void write(AddWinsSet set) {
        out.writeVarint(set.size());
        set.members()
                .forEachSorted(member -> {
                    member.write(out);
                    out.writeDots(first);
                });
    }

    private void write(ScoredSet set) {
        out.writeVarint(set.size());
        set.forEachByMember((member, score) -> {
            member.write(out);
            beginAssignment(first.counter());
            out.writeLong(Double.doubleToLongBits(score));
            endAssignment();
        });
    }

    private void write(RecursiveResetMap map) {
        out.writeVarint(map.strings());
        map.forEachString(
                this::writeField,
                (name, edited) -> writeField(name, new ByteRange().show(edited.value())));
    }

    private void writeField(ByteRange name, ByteRange value) {
        name.write(out);
        out.writeVarint(DataTypes.number(StringValue.TYPE));
        beginAssignment(counter++);
        value.write(out);
        endAssignment();
        out.writeVarint(0); // no edits
    }

    /// Writes the part of `Adjusted.write` before the only assigned value.
    private void beginAssignment(long dot) {
        out.writeVarint(1);
        out.writeReplica(first.replica());
        out.writeVarint(dot);
        out.writeVarint(0); // the time
    }

    private void endAssignment() {
        out.writeVarint(0); // no bases
        out.writeVarint(0); // no totals
    }
}
