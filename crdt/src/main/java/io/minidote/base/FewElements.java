package io.minidote.base;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// Operations on immutable lists of a few elements, such as one for each concurrent update. Writes
/// use them several times, and a stream takes longer to set up than such a list to visit.
public final class FewElements {

    private FewElements() {}

    public static <T> boolean anyMatch(List<T> list, Predicate<? super T> condition) {
        for (var i = 0; i < list.size(); i++) {
            if (condition.test(list.get(i))) {
                return true;
            }
        }
        return false;
    }

    /// The list itself if no element is gone.
    @SuppressWarnings("unchecked") // the array holds only elements of the list
    public static <T> List<T> without(List<T> list, Predicate<? super T> gone) {
        var left = new Object[list.size()];
        var count = 0;
        for (var i = 0; i < left.length; i++) {
            if (!gone.test(list.get(i))) {
                left[count++] = list.get(i);
            }
        }
        return count == left.length ? list : (List<T>) List.of(Arrays.copyOf(left, count));
    }

    /// The list with an element in place of those from `from` up to, not including, `to`.
    @SuppressWarnings("unchecked") // the array holds only elements of that type
    public static <T> List<T> replace(List<T> list, int from, int to, T element) {
        var all = new Object[list.size() - (to - from) + 1];
        for (var i = 0; i < all.length; i++) {
            all[i] = i < from ? list.get(i) : i == from ? element : list.get(i - from - 1 + to);
        }
        return (List<T>) List.of(all);
    }
}
