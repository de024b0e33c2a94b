package io.minidote.sim.model;

import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The updates of one object that count for a reader. Each follows those that it has seen.
record History(List<Update> updates) {

    static final History EMPTY = new History(List.of());

    Stream<Update> stream() {
        return updates.stream();
    }

    boolean isEmpty() {
        return updates.isEmpty();
    }

    /// The updates with such an operation.
    History of(Predicate<Object> operation) {
        return where(update -> operation.test(update.operation()));
    }

    History of(Class<?> operation) {
        return where(update -> operation.isInstance(update.operation()));
    }

    History where(Predicate<Update> condition) {
        ArrayList<Update> some = null;
        for (var i = 0; i < updates.size(); i++) {
            var update = updates.get(i);
            if (condition.test(update)) {
                if (some == null) {
                    some = new ArrayList<>(updates.size() - i);
                }
                some.add(update);
            }
        }
        return some == null ? EMPTY : new History(some);
    }

    /// Whether one of its updates has seen this one.
    boolean saw(Update update) {
        for (var i = updates.size() - 1; i >= 0; i--) {
            var later = updates.get(i);
            if (later.commit().number < update.commit().number) {
                return false;
            } else if (later.saw(update)) {
                return true;
            }
        }
        return false;
    }

    /// The updates that none of the others has seen.
    History unseenBy(History others) {
        return others.isEmpty() ? this : where(update -> !others.saw(update));
    }

    /// The updates that no later one has seen.
    History latest() {
        return updates.size() < 2 ? this : unseenBy(this);
    }

    Optional<Update> newest() {
        return stream().max(Update.BY_TIME);
    }

    <O> Stream<O> operations(Class<O> kind) {
        return stream().map(Update::operation).filter(kind::isInstance).map(kind::cast);
    }

    /// The history of each element that an operation names.
    Map<Bytes, History> byElement(Function<Object, Collection<Bytes>> elements) {
        var each = new HashMap<Bytes, History>();
        for (var update : updates) {
            for (var element : elements.apply(update.operation())) {
                var own =
                        each.computeIfAbsent(element, _ -> new History(new ArrayList<>(2))).updates;
                if (own.isEmpty() || Update.BY_DOT.compare(own.getLast(), update) != 0) {
                    own.add(update);
                }
            }
        }
        return each;
    }
}
