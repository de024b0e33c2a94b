package io.minidote.crdt.json;

import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import java.util.function.Predicate;

/// The dots whose entries a removal drops.
///
/// @param mayFollow accepts each dot whose replica may have this or a later one in `has`
record Seen(Predicate<Dot> has, Predicate<Dot> mayFollow) {

    static final Seen ALL = new Seen(_ -> true, _ -> true);

    static Seen in(VectorClock clock) {
        return new Seen(clock::contains, clock::contains);
    }

    /// It includes the dot of the effect itself, for the earlier changes of that effect.
    static Seen by(Stamp stamp) {
        return new Seen(
                dot -> stamp.saw(dot) || dot.equals(stamp.dot()),
                dot -> stamp.seen().contains(dot) || dot.replica().equals(stamp.dot().replica()));
    }

    boolean has(Dot dot) {
        return has.test(dot);
    }

    /// Of each replica the first dot in two sets that have at most one for each.
    static DotSet firsts(DotSet some, DotSet others) {
        if (some.isEmpty() || others.isEmpty()) {
            return some.isEmpty() ? others : some;
        }
        if (some instanceof Dot one
                && others instanceof Dot other
                && one.replica().equals(other.replica())) {
            return one.counter() <= other.counter() ? one : other;
        }
        var firsts = some;
        for (var dot : others.list()) {
            if (!some.anyMatch(
                    old -> old.replica().equals(dot.replica()) && old.counter() <= dot.counter())) {
                firsts = firsts.without(old -> old.replica().equals(dot.replica())).with(dot);
            }
        }
        return firsts;
    }
}
