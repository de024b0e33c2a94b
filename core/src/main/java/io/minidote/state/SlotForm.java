package io.minidote.state;

import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.KeptExpiry;
import io.minidote.store.Form;
import java.util.Arrays;
import java.util.List;

/// The objects of a key as bytes: the number of each type and the state as that type writes it.
final class SlotForm implements Form<Slot> {

    /// The mark of a slot with one visible object that is in no index.
    static final int UNINDEXED = 1;

    /// The mark of a visible slot that is in no index but that of expiring keys, and whose bytes
    /// [end with its deadline][KeptExpiry#deadline].
    static final int EXPIRING = 2;

    @Override
    public int mark(Slot slot) {
        if (slot.size() > 1 || slot.isIndexed()) {
            return slot.onlyExpires()
                            && slot.state(slot.size() - 1) instanceof Expiry last
                            && KeptExpiry.endsWith(last, slot.deadline())
                    ? EXPIRING
                    : 0;
        }

        return slot.state(0).exists() ? UNINDEXED : 0;
    }

    /// The processor overlaps only the misses of a few neighbouring rounds, so each loop is short.
    @Override
    public long load(List<Slot> slots) {
        var sum = 0L;
        for (var i = 0; i < slots.size(); i++) {
            sum += slots.get(i).size();
        }
        for (var depth = 0; depth < Crdt.LOADED_DEPTHS; depth++) {
            for (var i = 0; i < slots.size(); i++) {
                sum += slots.get(i).state(0).load(depth);
            }
        }
        return sum;
    }

    @Override
    public boolean write(Slot slot, CausalWriter out) {
        for (var i = 0; i < slot.size(); i++) {
            if (!write(slot.type(i), slot.state(i), out)) {
                return false;
            }
        }
        return true;
    }

    @SuppressWarnings("unchecked") // a slot pairs each type with a state of that type
    private static <S extends Crdt<S, O, E>, O, E> boolean write(
            DataType<S, O, E> type, Crdt<?, ?, ?> state, CausalWriter out) {
        var longest = type.longestKept((S) state);
        if (longest == 0) {
            return false;
        }
        out.writeVarint(DataTypes.number(type));
        var before = out.length();
        type.writeKept((S) state, out);
        return out.length() - before <= longest;
    }

    private static DataType<?, ?, ?> readType(CausalReader in) {
        return DataTypes.stored((int) in.readVarint()).orElseThrow();
    }

    @Override
    public Slot read(CausalReader in) {
        var type = readType(in);
        var state = type.readKept(in);
        if (in.remaining() == 0) {
            return new Slot(new Object[] {type, state});
        }
        var next = readType(in);
        var objects = new Object[] {type, state, next, next.readKept(in)};
        while (in.remaining() > 0) {
            next = readType(in);
            objects = Arrays.copyOf(objects, objects.length + 2);
            objects[objects.length - 2] = next;
            objects[objects.length - 1] = next.readKept(in);
        }
        return new Slot(objects);
    }
}
