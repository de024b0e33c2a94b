package io.minidote.crdt.dots;

import io.minidote.base.Invariant;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;

/// The part of its transaction's tag that an effect can read. A section of a shared transaction
/// counts as a transaction here.
///
/// @param dot the name of this effect
/// @param first the dot of the transaction's first change
/// @param seen the clock of the transaction's view
/// @param time of the commit
public record Stamp(Dot dot, Dot first, VectorClock seen, HybridTime time) {

    public Stamp {
        Invariant.check(
                first.replica().equals(dot.replica()) && first.counter() <= dot.counter(),
                "%s is not in a transaction that begins with %s",
                dot,
                first);
    }

    /// The stamp of a later effect of the same transaction.
    public Stamp plus(int places) {
        return places == 0 ? this : new Stamp(dot.plus(places), first, seen, time);
    }

    /// Whether this effect's issuer had seen `other`: it is in the view, or precedes this effect in
    /// the same transaction.
    public boolean saw(Dot other) {
        return seen.contains(other)
                || other.counter() >= first.counter()
                        && other.counter() < dot.counter()
                        && other.replica().equals(dot.replica());
    }

    /// Whether this effect's issuer had seen all events of a clock.
    public boolean sawAll(VectorClock clock) {
        return past().covers(clock);
    }

    /// The view, with the earlier effects of the transaction if they follow it without a gap.
    public VectorClock past() {
        return hasGap() ? seen : seen.with(dot.replica(), dot.counter() - 1);
    }

    /// Whether the view lacks earlier events of its own replica.
    public boolean hasGap() {
        return seen.get(dot.replica()) < first.counter() - 1;
    }
}
