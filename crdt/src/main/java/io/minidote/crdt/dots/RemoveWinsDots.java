package io.minidote.crdt.dots;

import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import java.util.function.Predicate;

/// Whether an element or flag is present, where a remove wins over a concurrent add.
///
/// Adds and removes both silence the adds and removes that they have seen. The element is present
/// if at least one add is left and no remove. So a remove must be remembered until no concurrent
/// event can arrive, even if the element is absent.
///
/// That is the case once the remove is stable: every later effect has seen it. Adds that lose to a
/// remove are dropped first, each once it is stable, because a reset that saw only the remove would
/// revive them. When no add is left, the removes are dropped. Later effects treat a dropped dot as
/// silenced, because they would have silenced it.
///
/// @param adds those that no later event has seen
/// @param removes those that no later event has seen
public record RemoveWinsDots(DotSet adds, DotSet removes) implements Weighed {

    public static final RemoveWinsDots NOTHING = new RemoveWinsDots(DotSet.EMPTY, DotSet.EMPTY);

    public boolean there() {
        return !adds.isEmpty() && removes.isEmpty();
    }

    public boolean isEmpty() {
        return adds.isEmpty() && removes.isEmpty();
    }

    public RemoveWinsDots added(Stamp stamp) {
        var rest = without(stamp::saw);
        return new RemoveWinsDots(rest.adds.with(stamp.dot()), rest.removes);
    }

    public RemoveWinsDots removed(Stamp stamp) {
        var rest = without(stamp::saw);
        return new RemoveWinsDots(rest.adds, rest.removes.with(stamp.dot()));
    }

    public RemoveWinsDots without(Predicate<Dot> saw) {
        return new RemoveWinsDots(adds.without(saw), removes.without(saw));
    }

    /// Whether an add of a forgotten replica is to be reissued: see `Crdt.again`. A stable remove
    /// has left no dots.
    public boolean takesAdd(Original original) {
        if (removes.anyMatch(remove -> !original.past().follows(remove))) {
            original.note("it has lost against a concurrent remove");
            return false;
        }
        if (isEmpty()) {
            original.noteOnce("a concurrent remove, if there was one, no longer wins over it");
        }
        return !there() || original.sawAll(adds);
    }

    /// A reissued remove also silences the unseen adds, which a later add would have revived.
    public void noteRemove(Original original) {
        if (!original.sawAll(adds)) {
            original.note("it has removed a concurrent add");
        }
    }

    /// Whether a reset of a forgotten replica had seen all dots.
    public boolean isResetBy(Original original) {
        if (without(original::saw).there() && !there()) {
            original.note("a concurrent add stays removed");
        }
        return original.sawAll(adds) && original.sawAll(removes);
    }

    public RemoveWinsDots merge(VectorClock mine, RemoveWinsDots other, VectorClock theirs) {
        return new RemoveWinsDots(
                adds.merge(mine, other.adds, theirs), removes.merge(mine, other.removes, theirs));
    }

    public RemoveWinsDots stabilize(VectorClock stable) {
        if (removes.isEmpty()) {
            return this;
        }
        var left = adds.without(stable::contains);
        return new RemoveWinsDots(
                left, left.isEmpty() ? removes.without(stable::contains) : removes);
    }

    /// The dots that [#stabilize] would drop once they are stable.
    public DotSet awaitsStability() {
        return removes.isEmpty() ? DotSet.EMPTY : adds.isEmpty() ? removes : adds;
    }

    @Override
    public long weight() {
        return Weighed.object(8) + adds.weight() + removes.weight();
    }

    public void write(CausalWriter out) {
        out.writeDots(adds);
        out.writeDots(removes);
    }

    public static RemoveWinsDots read(CausalReader in) {
        return new RemoveWinsDots(in.readDots(), in.readDots());
    }
}
