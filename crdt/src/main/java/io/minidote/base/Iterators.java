package io.minidote.base;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Lazy iterators. The iterator of a stream is no substitute: it buffers each result of `flatMap`.
public final class Iterators {

    private Iterators() {}

    /// The results of `source` before its first null.
    public static <T> Iterator<T> until(Supplier<@Nullable T> source) {
        return new Iterator<>() {
            private @Nullable T ahead;
            private boolean hasEnded;

            @Override
            public boolean hasNext() {
                if (ahead == null && !hasEnded) {
                    ahead = source.get();
                    hasEnded = ahead == null;
                }
                return !hasEnded;
            }

            @Override
            public T next() {
                var next = hasNext() ? ahead : null;
                if (next == null) {
                    throw new NoSuchElementException();
                }
                ahead = null;
                return next;
            }
        };
    }

    public static <T, R> Iterator<R> map(Iterator<T> source, Function<T, R> function) {
        return until(() -> source.hasNext() ? function.apply(source.next()) : null);
    }

    public static <T, R> Iterator<R> flatMap(
            Iterator<T> source, Function<T, Iterator<R>> function) {
        return new Iterator<>() {
            private Iterator<R> inner = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                while (!inner.hasNext()) {
                    // This releases its elements, which may be large.
                    inner = Collections.emptyIterator();
                    if (!source.hasNext()) {
                        return false;
                    }
                    inner = function.apply(source.next());
                }
                return true;
            }

            @Override
            public R next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return inner.next();
            }
        };
    }

    public static <T> Iterator<T> concat(Iterator<T> first, Iterator<T> second) {
        var left = new ArrayDeque<>(List.of(first, second));
        return flatMap(Iterators.<Iterator<T>>until(left::poll), each -> each);
    }

    /// Whether `other` begins with all elements of `one`. It must have at least as many.
    public static boolean match(Iterator<?> one, Iterator<?> other) {
        while (one.hasNext()) {
            if (!one.next().equals(other.next())) {
                return false;
            }
        }
        return true;
    }

    /// Groups consecutive elements. Only a batch of one element weighs more than `limit`.
    public static <T> Iterator<List<T>> batches(
            Iterator<T> source, ToLongFunction<T> weight, long limit) {
        var postponed = new ArrayList<T>(1);
        return until(() -> {
            var batch = new ArrayList<T>();
            for (var sum = 0L;
                    (batch.isEmpty() || sum <= limit)
                            && (!postponed.isEmpty() || source.hasNext()); ) {
                var next = postponed.isEmpty() ? source.next() : postponed.removeLast();
                sum += weight.applyAsLong(next);
                (sum <= limit || batch.isEmpty() ? batch : postponed).add(next);
            }
            return batch.isEmpty() ? null : batch;
        });
    }
}
