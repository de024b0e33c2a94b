package io.minidote.doors.redis.data;

import io.minidote.base.LongSet;
import io.minidote.budget.Price;
import io.minidote.doors.heap.Charges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/// Random selections of elements.
///
/// The choice is uniform, and costs the same for any size.
public final class RandomSelection {

    /// Maximum number of elements in the reply of a command with a random choice.
    public static final long MOST = 1 << 20;

    private RandomSelection() {}

    /// Up to `count` different indexes in ascending order. All subsets are equally likely (Floyd,
    /// in Bentley 1987).
    static int[] distinct(RandomGenerator chance, int size, long count) {
        Charges.report(Price.LIST, Math.min(size, count), 0);
        var picked = new int[(int) Math.min(size, count)];
        var taken = new LongSet();
        for (int i = 0, last = size - picked.length; last < size; i++, last++) {
            var index = chance.nextInt(last + 1);
            picked[i] = taken.contains(spread(index)) ? last : index;
            taken.add(spread(picked[i]));
        }
        Arrays.sort(picked);
        return picked;
    }

    /// A [LongSet] holds hashes.
    private static long spread(int index) {
        return (index + 1L) * 0x9E3779B97F4A7C15L;
    }

    /// Independent random indexes, possibly with duplicates, in the order of their choice.
    private static int[] any(RandomGenerator chance, int size, long count) {
        Charges.report(Price.LIST, size == 0 ? 0 : count, 0);
        var picked = new int[size == 0 ? 0 : (int) count];
        Arrays.setAll(picked, _ -> chance.nextInt(size));
        return picked;
    }

    /// The elements at these indexes. One that is picked again is not copied again.
    public static <T> List<T> taken(int[] picked, IntFunction<T> at) {
        var taken = new ArrayList<T>(picked.length);
        var known = new HashMap<Integer, T>();
        var greatest = -1;
        for (var index : picked) {
            Charges.element();
            taken.add(index > greatest ? at.apply(index) : known.computeIfAbsent(index, at::apply));
            greatest = Math.max(greatest, index);
        }
        return taken;
    }

    /// The indexes for the count of a command: different ones, or independent ones if the count is
    /// negative.
    public static int[] of(RandomGenerator chance, int size, long count) {
        return count < 0 ? any(chance, size, -count) : distinct(chance, size, count);
    }
}
