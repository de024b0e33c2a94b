package io.minidote.sim.edge;

import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.PromiseBroken;
import io.minidote.sim.model.StreamEnds;
import io.minidote.state.StrongFact;
import io.minidote.transaction.Transaction;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Replaces the filtered frames of scoped edges by the transactions that they stand for. So the
/// checkers follow the history of an edge like that of any replica, and judge its views by it.
public final class WholeEvents {

    /// The latest version of each transaction, by its first dot.
    private final NavigableMap<Dot, Tagged<Transaction>> transactions = new TreeMap<>();

    /// The events that the checkers have got for each replica.
    private final Map<ReplicaId, VectorClock> told = new HashMap<>(); // never iterated

    public void pass(Event event, Consumer<Event> checkers) {
        switch (event) {
            case Event.Appended(var at, var tagged) when tagged.isFiltered() ->
                    tellUpTo(at, tagged.last(), checkers);
            case Event.Appended(var at, var tagged) -> {
                if (!at.name().equals(StrongFact.GROUP_NAME)) {
                    transactions.subMap(tagged.first(), true, tagged.last(), true).clear();
                    transactions.put(tagged.first(), tagged);
                    told.merge(at, VectorClock.upTo(tagged.last()), VectorClock::join);
                }
                checkers.accept(event);
            }
            case Event.Holds(var at, var ends) -> checkers.accept(holds(at, ends));
            default -> checkers.accept(event);
        }
    }

    private Event holds(ReplicaId at, StreamEnds ends) {
        var whole = new TreeMap<>(ends.heads());
        var clock = VectorClock.EMPTY;
        for (var head : ends.heads().entrySet()) {
            if (head.getValue().counter() > 0) {
                var last = new Dot(head.getKey(), head.getValue().counter());
                whole.put(head.getKey(), Head.of(at(last)));
                clock = clock.with(last);
            }
        }
        told.put(at, clock);
        return new Event.Holds(at, new StreamEnds(whole, ends.runs()));
    }

    /// A skip may precede that of its dependencies, which are then told first.
    private void tellUpTo(ReplicaId at, Dot last, Consumer<Event> checkers) {
        while (!told(at).contains(last)) {
            var next = at(new Dot(last.replica(), told(at).get(last.replica()) + 1));
            told(at).lacking(next.after())
                    .forEach((origin, counter) -> tellUpTo(at, new Dot(origin, counter), checkers));
            told.put(at, told(at).with(next.last()));
            Event.ofAppend(at, next).forEach(checkers);
        }
    }

    private VectorClock told(ReplicaId at) {
        return told.getOrDefault(at, VectorClock.EMPTY);
    }

    private Tagged<Transaction> at(Dot dot) {
        var found = transactions.floorEntry(dot);
        if (found == null
                || !found.getKey().replica().equals(dot.replica())
                || found.getValue().last().counter() < dot.counter()) {
            throw new PromiseBroken("scope is history", "no replica has logged " + dot);
        }
        return found.getValue();
    }
}
