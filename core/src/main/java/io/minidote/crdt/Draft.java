package io.minidote.crdt;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/// The changes of one transaction to one object, while the transaction is being built.
///
/// Operations are prepared in order, each on the state that its issuer saw with the transaction's
/// earlier changes. An effect keeps its place in the transaction, and so its dot, even if an
/// earlier effect is dropped because a later operation undoes it. The dot of a dropped effect names
/// nothing.
public final class Draft<S extends Crdt<S, O, E>, O, E> {

    /// An effect and its place in the transaction, counted from 0.
    ///
    /// @param asSeen the effect as it was prepared, before it was confirmed
    public record Placed<E>(int offset, E effect, E asSeen) {
        public Placed(int offset, E effect) {
            this(offset, effect, effect);
        }
    }

    /// Testing this many effects is faster than finding out whether a test is needed.
    private static final int FEW = 8;

    private final S newest;
    private final ReplicaId self;
    private final IntFunction<Stamp> stamps;

    /// See [Crdt#applySettled]; empty if there may be concurrent events.
    private final VectorClock settled;

    /// The format level that every member accepts.
    private final int level;

    /// The state that the issuer saw before the first of [#effects]; [#start] is the newest one
    /// then.
    private S seen;

    private S start;

    /// In the order of their places, in which every replica applies them.
    private final List<Placed<E>> effects = new ArrayList<>(1);

    /// [#seen] with the effects so far, as prepared.
    private S view;

    /// [#newest] with the effects so far, as confirmed.
    private S state;

    /// @param seen the object in the view of the transaction
    /// @param newest the newest state of the object here; differs only for interactive transactions
    /// @param stamps the stamp of each place in the transaction
    public Draft(S seen, S newest, ReplicaId self, IntFunction<Stamp> stamps) {
        this(seen, newest, self, stamps, VectorClock.EMPTY, 1);
    }

    public Draft(
            S seen,
            S newest,
            ReplicaId self,
            IntFunction<Stamp> stamps,
            VectorClock settled,
            int level) {
        this.level = level;
        this.settled = settled;
        this.seen = seen;
        this.newest = newest;
        start = newest;
        this.self = self;
        this.stamps = stamps;
        view = seen;
        state = newest;
    }

    /// Prepares an operation for the place `offset`. If it is refused, nothing has changed, and the
    /// caller must abandon the transaction.
    public Prepared<E> update(O operation, int offset) {
        if (!effects.isEmpty() && (effects.size() <= FEW || view.mayDiffer(seen, operation))) {
            var undone = view.undoes(operation);
            if (undone.isPresent() && has(undone.get())) {
                return updateWithout(undone.get(), operation, offset);
            }
        }
        var first = view.prepare(operation, self, level);
        if (!(first instanceof Prepared.Effect<E>(var asSeen))) {
            return first;
        }
        var second = state.confirm(asSeen, self);
        if (second instanceof Prepared.Effect<E>(var asNow)) {
            var placed = new Placed<>(offset, asNow, asSeen);
            apply(placed);
            effects.add(placed);
        }
        return second;
    }

    /// Prepares operations for the places from `offset` on. Either each has an effect, or none has.
    public Prepared<E> update(List<O> operations, int offset) {
        var effectsBefore = List.copyOf(effects);
        var outcome = Prepared.<E>nothing();
        for (var i = 0; i < operations.size(); i++) {
            outcome = update(operations.get(i), offset + i);
            if (!(outcome instanceof Prepared.Effect<E>)) {
                restore(effectsBefore);
                return outcome;
            }
        }
        return outcome;
    }

    private Prepared<E> updateWithout(Predicate<E> undone, O operation, int offset) {
        var effectsBefore = List.copyOf(effects);
        effects.removeIf(placed -> undone.test(placed.effect()));
        replay();
        var outcome = update(operation, offset);
        if (outcome instanceof Prepared.Refused<E>) {
            restore(effectsBefore);
        }
        return outcome;
    }

    private void restore(List<Placed<E>> effectsBefore) {
        effects.clear();
        effects.addAll(effectsBefore);
        replay();
    }

    private void replay() {
        view = seen;
        state = start;
        effects.forEach(this::apply);
    }

    private void apply(Placed<E> placed) {
        var stamp = stamps.apply(placed.offset());
        var effect = placed.effect();
        var same = view == state && (placed.asSeen() == effect || placed.asSeen().equals(effect));
        state =
                settled.isEmpty()
                        ? state.apply(effect, stamp)
                        : state.applySettled(effect, stamp, settled);
        view = same ? state : view.apply(placed.asSeen(), stamp);
    }

    /// Whether it has such an effect.
    public boolean has(Predicate<E> condition) {
        for (var i = 0; i < effects.size(); i++) {
            if (condition.test(effects.get(i).effect())) {
                return true;
            }
        }
        return false;
    }

    /// Starts again with an empty object, because the transaction has deleted the whole key.
    ///
    /// @param nothing the type's empty state
    public void delete(S nothing) {
        effects.clear();
        seen = nothing;
        start = nothing;
        view = nothing;
        state = nothing;
    }

    /// The caller must not change the list.
    public List<Placed<E>> effects() {
        return effects;
    }

    /// The object as the transaction itself sees it so far.
    public S view() {
        return view;
    }

    /// The object here without the transaction.
    public S newest() {
        return newest;
    }

    /// The object here after the transaction.
    public S state() {
        return state;
    }
}
