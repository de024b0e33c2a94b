package io.minidote.crdt.draft;

import io.minidote.base.Capability;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.entries.EntryUndo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The changes of one transaction to one object, while the transaction is being built.
///
/// Operations are prepared in order, each on the state that its issuer saw with the transaction's
/// earlier changes. An effect keeps its place in the transaction, and so its dot, even if an
/// earlier effect is dropped because a later operation undoes it. The dot of a dropped effect names
/// nothing.
///
/// An effect is undone by field or member, so the other fields stay as they are. In a nested map,
/// all effects on the outer field are applied again.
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

    /// See [Crdt#applyStable]; empty if there may be concurrent events.
    private final VectorClock unopposed;

    /// The format level that every member accepts.
    private final int level;

    /// The state that the issuer saw before the first of [#effects]; [#start] is the newest one
    /// then.
    private S seen;

    private S start;

    /// In the order of their places, in which every replica applies them.
    private final List<Placed<E>> effects = new ArrayList<>(1);

    /// The places of those [#effects] that are undone, in the order of their undoing. They stay in
    /// the list for a while, so that a refusal can bring them back.
    private @Nullable LinkedHashSet<Integer> dropped;

    /// Null until an operation may undo one of many effects.
    private @Nullable ByEntry<?> byEntry;

    /// [#seen] with the effects so far, as prepared.
    private S view;

    /// [#newest] with the effects so far, as confirmed.
    private S state;

    /// @param seen the object in the view of the transaction
    /// @param newest the newest state of the object here; differs only for interactive transactions
    /// @param stamps the stamp of each place in the transaction
    public Draft(S seen, S newest, ReplicaId self, IntFunction<Stamp> stamps) {
        this(seen, newest, self, stamps, VectorClock.EMPTY, Capability.PLAIN_LEVEL);
    }

    public Draft(
            S seen,
            S newest,
            ReplicaId self,
            IntFunction<Stamp> stamps,
            VectorClock unopposed,
            int level) {
        this.level = level;
        this.unopposed = unopposed;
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
        compactIfSparse();
        var undone = droppedCount();
        var outcome = add(operation, offset);
        if (outcome instanceof Prepared.Refused<E>) {
            restore(effects.size(), undone);
        }
        return outcome;
    }

    /// Prepares operations for the places from `offset` on. Either each has an effect, or none has.
    public Prepared<E> update(List<O> operations, int offset) {
        compactIfSparse();
        var size = effects.size();
        var undone = droppedCount();
        var outcome = Prepared.<E>nothing();
        for (var i = 0; i < operations.size(); i++) {
            outcome = add(operations.get(i), offset + i);
            if (!(outcome instanceof Prepared.Effect<E>)) {
                restore(size, undone);
                return outcome;
            }
        }
        return outcome;
    }

    /// Adds an effect that needs no confirmation, and drops the effects that it undoes.
    public void replace(Predicate<E> undone, E effect, int offset) {
        if (drop(effects, undone)) {
            replay();
        }
        var placed = new Placed<>(offset, effect);
        append(placed, stamps.apply(offset));
        effects.add(placed);
    }

    private Prepared<E> add(O operation, int offset) {
        if (undo(operation)) {
            return add(operation, offset);
        }
        var first = view.prepare(operation, self, level);
        if (!(first instanceof Prepared.Effect<E>(var prepared))) {
            return first;
        }
        var stamp = stamps.apply(offset);
        var asSeen = view.underRules(prepared, stamp, level);
        var second = state.confirm(asSeen, view, self);
        if (second instanceof Prepared.Effect<E>(var asNow)) {
            var placed = new Placed<>(offset, asNow, asSeen);
            append(placed, stamp);
            effects.add(placed);
        }
        return second;
    }

    /// Drops the effects that an operation undoes, and tells whether there were any.
    private boolean undo(O operation) {
        var count = size();
        if (count == 0 || count > FEW && !view.mayDiffer(seen, operation)) {
            return false;
        }
        var undone = view.undoes(operation);
        if (undone.isEmpty()) {
            return false;
        }
        if (byEntry == null && count > FEW) {
            var entries = view.entryUndo();
            if (entries != null && entries.undoneBy(operation) != null) {
                byEntry = new ByEntry<>(entries);
                replay();
            }
        }
        var before = droppedCount();
        if ((byEntry == null || !byEntry.undo(operation, undone.get()))
                && drop(effects, undone.get())) {
            replay();
        }
        return droppedCount() > before;
    }

    private boolean drop(List<Placed<E>> some, Predicate<E> undone) {
        var any = false;
        for (var i = 0; i < some.size(); i++) {
            if (undone.test(some.get(i).effect())) {
                if (dropped == null) {
                    dropped = new LinkedHashSet<>();
                }
                any |= dropped.add(some.get(i).offset());
            }
        }
        return any;
    }

    private int droppedCount() {
        return dropped == null ? 0 : dropped.size();
    }

    private boolean isDropped(Placed<E> placed) {
        return dropped != null && dropped.contains(placed.offset());
    }

    private void compactIfSparse() {
        if (2 * droppedCount() >= effects.size()) {
            compact();
        }
    }

    private void compact() {
        if (dropped != null) {
            effects.removeIf(this::isDropped);
            dropped = null;
        }
    }

    /// Returns to the moment at which there were `size` effects, of which `undone` were dropped.
    private void restore(int size, int undone) {
        if (size < effects.size() || undone < droppedCount()) {
            effects.subList(size, effects.size()).clear();
            while (dropped != null && dropped.size() > undone) {
                dropped.removeLast();
            }
            replay();
        }
    }

    private void replay() {
        view = seen;
        state = start;
        if (byEntry != null) {
            byEntry.forget();
        }
        for (var placed : effects) {
            if (!isDropped(placed)) {
                append(placed, stamps.apply(placed.offset()));
            }
        }
    }

    private void append(Placed<E> placed, Stamp stamp) {
        if (byEntry != null) {
            byEntry.note(placed);
        }
        apply(placed, stamp);
    }

    private void apply(Placed<E> placed, Stamp stamp) {
        var effect = placed.effect();
        var same = view == state && (placed.asSeen() == effect || placed.asSeen().equals(effect));
        state =
                unopposed.isEmpty()
                        ? state.apply(effect, stamp)
                        : state.applyStable(effect, stamp, unopposed);
        view = same ? state : view.apply(placed.asSeen(), stamp);
    }

    /// Whether it has such an effect.
    public boolean has(Predicate<E> condition) {
        compact();
        for (var i = 0; i < effects.size(); i++) {
            if (condition.test(effects.get(i).effect())) {
                return true;
            }
        }
        return false;
    }

    /// The number of [#effects].
    public int size() {
        return effects.size() - droppedCount();
    }

    /// Starts again with an empty object, because the transaction has deleted the whole key.
    ///
    /// @param nothing the type's empty state
    public void delete(S nothing) {
        effects.clear();
        dropped = null;
        byEntry = null;
        seen = nothing;
        start = nothing;
        view = nothing;
        state = nothing;
    }

    /// The caller must not change the list.
    public List<Placed<E>> effects() {
        compact();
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

    /// The effects on one entry, from the first one that can be undone.
    ///
    /// @param view restores the entry of the view to its value before them; `state` likewise
    private record Trail<S, E>(
            UnaryOperator<S> view, UnaryOperator<S> state, List<Placed<E>> effects) {}

    /// An index of the effects by their entries. Undoing one costs only the others of its entry.
    private final class ByEntry<P> {

        private final EntryUndo<S, O, E, P> entries;
        private Map<P, Trail<S, E>> trails = new LinkedHashMap<>();

        ByEntry(EntryUndo<S, O, E, P> entries) {
            this.entries = entries;
        }

        void forget() {
            trails = new LinkedHashMap<>();
        }

        /// Precedes the application of an effect.
        void note(Placed<E> placed) {
            var begins = entries.isUndoable(placed.effect());
            if (!begins && trails.isEmpty()) {
                return;
            }
            var changed = entries.changedBy(placed.effect());
            for (var entry : changed == null ? trails.keySet() : changed) {
                var trail = begins ? trails.computeIfAbsent(entry, this::begin) : trails.get(entry);
                if (trail != null) {
                    trail.effects.add(placed);
                }
            }
        }

        private Trail<S, E> begin(P entry) {
            var saved = entries.save(state, entry);
            return new Trail<>(
                    view == state ? saved : entries.save(view, entry), saved, new ArrayList<>(1));
        }

        /// @return false, without a change, if the operation is not limited to some entries
        boolean undo(O operation, Predicate<E> undone) {
            var concerned = entries.undoneBy(operation);
            if (concerned == null) {
                return false;
            }
            for (var entry : concerned) {
                var trail = trails.get(entry);
                if (trail != null && drop(trail.effects, undone)) {
                    trail.effects.removeIf(Draft.this::isDropped);
                    rebuild(entry, trail);
                }
            }
            return true;
        }

        /// The remaining effects may change other entries too, so only this entry of their result
        /// is taken.
        private void rebuild(P entry, Trail<S, E> trail) {
            var wholeView = view;
            var wholeState = state;
            put(trail, wholeView, wholeState);
            var isNeeded = false;
            for (var placed : trail.effects) {
                apply(placed, stamps.apply(placed.offset()));
                isNeeded |= entries.isUndoable(placed.effect());
            }
            if (!trail.effects.isEmpty()) {
                put(begin(entry), wholeView, wholeState);
            }
            if (!isNeeded) {
                trails.remove(entry);
            }
        }

        private void put(Trail<S, E> saved, S intoView, S intoState) {
            state = saved.state.apply(intoState);
            view =
                    intoView == intoState && saved.view == saved.state
                            ? state
                            : saved.view.apply(intoView);
        }
    }
}
