package io.minidote.base;

import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/// An immutable list that makes its elements anew for each iterator, because they would not fit
/// into the memory together. Access by index passes all earlier elements.
public abstract class LazyList<T> extends AbstractList<T> {

    /// As [List#copyOf], but a lazy list stays as it is.
    public static <T> List<T> copyOf(List<T> list) {
        return list instanceof LazyList<T> ? list : List.copyOf(list);
    }

    @Override
    public abstract Iterator<T> iterator();

    @Override
    public T get(int index) {
        return stream().skip(Objects.checkIndex(index, size())).findFirst().orElseThrow();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof List<?> that
                && size() == that.size()
                && Iterators.match(iterator(), that.iterator());
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }
}
