package io.minidote.doors.redis.data;

import io.minidote.doors.heap.FreeHeap;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Random selections of elements.
final class RandomSelection {

    /// Maximum number of elements in the reply of a command with a random choice.
    static final long MOST = 1 << 20;

    /// Up to one element in this many, separate look-ups are faster than a copy of all elements.
    private static final int FEW = 32;

    private RandomSelection() {}

    /// Up to `count` different indexes in ascending order. All subsets are equally likely (Floyd,
    /// in Bentley 1987).
    static List<Integer> distinct(RandomGenerator chance, int size, long count) {
        FreeHeap.toList(Math.min(size, count));
        var picked = new TreeSet<Integer>();
        for (var last = (int) Math.max(0, size - count); last < size; last++) {
            if (!picked.add(chance.nextInt(last + 1))) {
                picked.add(last);
            }
        }
        return List.copyOf(picked);
    }

    /// Independent random indexes, possibly with duplicates, in the order of their choice.
    static List<Integer> any(RandomGenerator chance, int size, long count) {
        FreeHeap.toList(size == 0 ? 0 : count);
        var picked = new ArrayList<Integer>();
        for (var i = 0; i < count && size > 0; i++) {
            picked.add(chance.nextInt(size));
        }
        return picked;
    }

    /// The elements at these indexes. Looks up each of them, or copies all elements if that is
    /// faster.
    ///
    /// @param size the number of elements
    static <T> List<T> taken(
            List<Integer> picked, int size, IntFunction<T> at, Supplier<List<T>> all) {
        if (picked.size() < size / FEW) {
            return picked.stream().map(at::apply).toList();
        }
        FreeHeap.toList(size);
        var copy = all.get();
        return picked.stream().map(copy::get).toList();
    }

    /// The indexes for the count of a command: different ones, or independent ones if the count is
    /// negative.
    static List<Integer> of(RandomGenerator chance, int size, long count) {
        return count < 0 ? any(chance, size, -count) : distinct(chance, size, count);
    }
}
