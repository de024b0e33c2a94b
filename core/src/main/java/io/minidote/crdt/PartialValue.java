package io.minidote.crdt;

import io.minidote.base.Bytes;
import java.util.Collection;
import java.util.Map;
import java.util.TreeSet;

/// Reads the value of an object within a known amount of memory. As objects, the elements of a set
/// or a text take many times the memory of their state.
public final class PartialValue {

    /// The heap for an element in a collection, with the objects around its bytes.
    private static final int ELEMENT = 56;

    private PartialValue() {}

    /// [Crdt#value], perhaps without the elements behind the first `most`.
    public static Object of(Crdt<?, ?, ?> state, int most) {
        if (state instanceof Sequence sequence && most < sequence.size()) {
            return sequence.slice(0, most);
        }
        if (state instanceof AddWinsSet set && most < set.size()) {
            var first = new TreeSet<Bytes>();
            set.members()
                    .forEach((member, _) -> {
                        if (first.add(member) && first.size() > most) {
                            first.pollLast();
                        }
                    });
            return first;
        }
        return state.value();
    }

    /// An estimate of the heap that [#of] needs.
    public static long heap(Crdt<?, ?, ?> state, int most) {
        return switch (state) {
            case Sequence sequence ->
                    part(state.weight() + ELEMENT * sequence.size(), most, sequence.size());
            case AddWinsSet set ->
                    part(state.weight() + (long) ELEMENT * set.size(), most, set.size());
            case ScoredSet set -> state.weight() + (long) ELEMENT * set.size();
            case RecursiveResetMap map -> heap(map.fields());
            case GrowOnlyMap map -> heap(map.fields());
            case StringValue string -> string.edits().isEmpty() ? 0 : 2 * state.weight();
            default -> state.weight() / 2; // the value shares its bytes with the state
        };
    }

    private static long part(long whole, int most, long size) {
        return most < size ? whole / size * most : whole;
    }

    private static long heap(Fields fields) {
        var sum = new long[] {2 * fields.objects().tree().bytes()};
        fields.objects()
                .forEach((_, object) -> sum[0] += ELEMENT + heap(object, Integer.MAX_VALUE));
        return sum[0];
    }

    /// The number of elements in the whole value of a set, list or map; 0 for other types.
    public static long size(Crdt<?, ?, ?> state) {
        return switch (state) {
            case Sequence sequence -> sequence.size();
            case AddWinsSet set -> set.size();
            default ->
                    switch (state.value()) {
                        case Map<?, ?> map -> map.size();
                        case Collection<?> elements -> elements.size();
                        default -> 0;
                    };
        };
    }
}
