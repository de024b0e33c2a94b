package io.minidote.execution;

import io.minidote.base.Invariant;
import io.minidote.base.Quota;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Drops the metadata that only effects concurrent with stable ones would need.
///
/// A key is _listed_ when it gets such metadata, and further writes cost nothing here. A sweep
/// visits it when all events up to its listing are stable. Under load sweeps wait for a second, so
/// that a busy key is rewritten once for many updates.
///
/// A key that stays unstable, as while a member is away, is _filed_ in [UnstableObjects] until its
/// dot is stable or it changes again. Its metadata is [packed][Slot#packed] then. Each unstable key
/// is listed or filed.
///
/// A step changes a limited number of keys and elements. The keys that it leaves stay listed, and
/// the next steps continue with them.
///
/// The objects may thus keep metadata that the stable clock of their view covers. Digests drop it
/// before they compare.
final class Stabilizer {

    /// The longest time for which a key stays listed.
    private static final Duration LONGEST = Duration.ofSeconds(1);

    /// Sweeps of up to this number of keys don't wait.
    private static final int FEW = 64;

    /// The keys and elements that a step changes in due batches, and again in older work.
    private static final int SLICE = 4_096;

    /// The number of keys fetched at a time: they stay in the processor's cache until their turn.
    private static final int TOGETHER = 64;

    /// The keys that one step has listed.
    ///
    /// @param delivered the clock after that step
    private record Batch(VectorClock delivered, Instant at, List<Location> keys) {}

    private final Set<Location> listed = new HashSet<>(); // never iterated
    private final Deque<Batch> batches = new ArrayDeque<>();
    private final UnstableObjects filed = new UnstableObjects();

    /// The listed keys whose sweep has not fitted into its step.
    private final Deque<Location> postponed = new ArrayDeque<>();

    /// Whether the latest step may have left filed keys that are due.
    private boolean isBehind;

    /// The keys that the current step has listed.
    private List<Location> latest = new ArrayList<>();

    /// Whether the running sweep has dropped anything.
    private boolean hasDropped;

    static Quota slice() {
        return new Quota(SLICE);
    }

    /// Notes the change of a key that was or is unstable.
    void changed(Location location, Slot before, Slot after) {
        if (before.isUnstable()) {
            if (filed.size() == 0) {
                return; // it is listed
            }
            filed.remove(location, before);
        }
        if (after.isUnstable() && listed.add(location)) {
            latest.add(location);
        }
    }

    /// Adds an unstable key of a saved or merged state.
    void enter(Location location, Slot slot) {
        filed.add(location, slot);
    }

    /// Checks that a sweep will find a key if it is unstable.
    void audit(Location location, Slot slot) {
        Invariant.check(
                !slot.isUnstable() || listed.contains(location) || filed.has(location, slot),
                "%s is unstable, but neither listed nor filed",
                location);
    }

    /// Whether no sweep is to come unless more events become stable.
    boolean isIdle() {
        return listed.isEmpty() && !isBehind;
    }

    /// Sweeps the keys that are due, at the end of a step.
    ///
    /// @param now a time that never goes back
    /// @return whether anything was dropped
    boolean step(WorkingState state, VectorClock stable, VectorClock delivered, Instant now) {
        hasDropped = false;
        sweepBacklog(state, stable);
        endBatch(delivered, now);
        var waits = listed.size() > FEW && !stable.covers(delivered);
        for (var quota = slice(); !quota.isSpent() && !batches.isEmpty(); ) {
            var batch = batches.element();
            var isStable = stable.covers(batch.delivered);
            if ((waits || !isStable) && now.isBefore(batch.at.plus(LONGEST))) {
                break;
            }
            batches.remove();
            sweep(state, batch.keys, stable, isStable && !batch.delivered.covers(delivered), quota);
        }
        endBatch(delivered, now);
        return hasDropped;
    }

    private void endBatch(VectorClock delivered, Instant now) {
        if (!latest.isEmpty()) {
            batches.add(new Batch(delivered, now, latest));
            latest = new ArrayList<>();
        }
    }

    /// Begins the sweep of all keys, without the wait of their batches.
    void sweepAll(WorkingState state, VectorClock stable) {
        fileAll(state);
        sweepBacklog(state, stable);
    }

    /// One step of the sweep of all keys in a replay.
    ///
    /// @return whether it needs another step
    boolean catchUp(WorkingState state, VectorClock stable) {
        hasDropped = false;
        postponed.addAll(latest);
        latest = new ArrayList<>();
        var waiting = postponed.size();
        sweepBacklog(state, stable);
        return !isIdle() && (hasDropped || postponed.size() != waiting);
    }

    /// Continues with the postponed keys, and then with the filed ones that are due.
    private void sweepBacklog(WorkingState state, VectorClock stable) {
        var quota = slice();
        while (!quota.isSpent() && !postponed.isEmpty()) {
            var some = new ArrayList<Location>();
            while (some.size() < TOGETHER && !postponed.isEmpty()) {
                some.add(postponed.remove());
            }
            sweep(state, some, stable, false, quota);
        }
        isBehind = false;
        if (filed.size() > 0) {
            var due = filed.due(stable, quota.left());
            isBehind = due.size() >= quota.left();
            sweep(
                    state,
                    due.stream().map(Location::of).filter(listed::add).toList(),
                    stable,
                    false,
                    quota);
        }
    }

    /// @param keys listed ones
    /// @param listsAgain whether a key that stays unstable has changed since it was listed
    private void sweep(
            WorkingState state,
            List<Location> keys,
            VectorClock stable,
            boolean listsAgain,
            Quota quota) {
        for (var from = 0; from < keys.size(); from += TOGETHER) {
            if (quota.isSpent()) {
                postponed.addAll(keys.subList(from, keys.size()));
                return;
            }
            var some = keys.subList(from, Math.min(from + TOGETHER, keys.size()));
            some.forEach(key -> state.expect(key.bucket(), key.key()));
            state.fetch();
            for (var key : some) {
                var before = state.slot(key);
                var after = before.stabilize(stable, quota);
                quota.spend(1);
                if (after != before) {
                    state.put(key, before, after);
                    hasDropped = true;
                }
                if (quota.isSpent() && after.awaitsAny(stable)) {
                    postponed.add(key);
                } else if (listsAgain && after.isUnstable()) {
                    latest.add(key);
                } else {
                    file(state, key, after);
                }
            }
        }
    }

    private void file(WorkingState state, Location key, Slot slot) {
        var packed = slot.isUnstable() ? slot.packed() : slot;
        if (packed != slot) {
            state.put(key, slot, packed);
            hasDropped = true;
        }
        listed.remove(key);
        if (packed.isUnstable()) {
            filed.add(key, packed);
        }
    }

    private void fileAll(WorkingState state) {
        while (!batches.isEmpty()) {
            batches.remove().keys.forEach(key -> file(state, key, state.slot(key)));
        }
        postponed.forEach(key -> file(state, key, state.slot(key)));
        postponed.clear();
        latest.forEach(key -> file(state, key, state.slot(key)));
        latest = new ArrayList<>();
    }

    /// The objects that wait for something in `upTo` that is not in `from`.
    List<Key<?, ?, ?>> between(WorkingState state, VectorClock from, VectorClock upTo) {
        fileAll(state);
        return filed.between(from, upTo);
    }
}
