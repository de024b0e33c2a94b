package io.minidote.crdt;

import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The operations, and the events that each had seen: the only input of a specification.
///
/// @param events in ascending order of their numbers
record History<O>(List<Event<O>> events) {

    /// @param number greater than the numbers of all events that it can have seen
    /// @param seen the numbers of the events that it had seen
    /// @param transaction equal for the operations of one transaction
    /// @param level the format level at which it was made
    record Event<O>(
            O operation,
            int number,
            BitSet seen,
            Dot transaction,
            Dot dot,
            HybridTime time,
            int level) {

        boolean saw(Event<?> other) {
            return seen.get(other.number);
        }

        /// Whether it follows `other` in the same transaction.
        boolean follows(Event<?> other) {
            return transaction.equals(other.transaction) && saw(other);
        }
    }

    /// Later events are greater. Events of the same time have an arbitrary order.
    static final Comparator<Event<?>> BY_TIME =
            Comparator.<Event<?>, HybridTime>comparing(Event::time).thenComparing(Event::dot);

    Stream<Event<O>> stream() {
        return events.stream();
    }

    /// All events that had seen `event`.
    Stream<Event<O>> after(Event<O> event) {
        var first = events.size();
        while (first > 0 && events.get(first - 1).number() > event.number()) {
            first--;
        }
        return events.subList(first, events.size()).stream().filter(later -> later.saw(event));
    }
}
