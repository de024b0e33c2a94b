package io.minidote.execution;

import io.minidote.base.Invariant;
import io.minidote.clock.VectorClock;
import io.minidote.state.Location;
import io.minidote.state.Objects;
import io.minidote.state.Slot;
import java.util.LinkedHashMap;
import java.util.Map;

/// The invariants of a [WorkingState] whose check reads every key. Indexes and sums follow each
/// change, so a missed change stays unnoticed until a key leaks or a limit is wrong.
public final class StateAudit {

    private StateAudit() {}

    /// @param delivered the events that the state has applied
    public static void check(WorkingState state, VectorClock delivered) {
        var objects = state.objects();
        var slots = new LinkedHashMap<Location, Slot>();
        for (var bucket : objects.buckets()) {
            objects.keys(bucket).forEach((key, slot) -> slots.put(new Location(bucket, key), slot));
        }
        slots.forEach((location, slot) -> checkDots(location, slot, delivered));
        slots.forEach(state.stabilizer()::audit);
        state.expiryIndex().audit(slots);
        checkSums(objects, slots);
    }

    /// Checks that no metadata is left. All events must be stable, with no sweep to come.
    public static void checkAtRest(WorkingState state) {
        var objects = state.objects();
        for (var bucket : objects.buckets()) {
            objects.keys(bucket)
                    .forEach((key, slot) ->
                            Invariant.check(
                                    !slot.isUnstable(),
                                    "%s keeps the metadata of stable events",
                                    new Location(bucket, key)));
        }
    }

    /// An object that waits for an event which is never delivered would never become stable.
    private static void checkDots(Location location, Slot slot, VectorClock delivered) {
        Invariant.check(!slot.isEmpty(), "%s is stored without an object", location);
        for (var i = 0; i < slot.size(); i++) {
            for (var dot : slot.state(i).awaitsStability().list()) {
                Invariant.check(
                        delivered.contains(dot),
                        "%s waits for %s, but only %s is delivered",
                        location,
                        dot,
                        delivered);
            }
        }
    }

    /// Compares the running sums with those of the same keys, added anew.
    private static void checkSums(Objects objects, Map<Location, Slot> slots) {
        var builder = Objects.NONE.builder();
        builder.countAt(objects.counted(), _ -> {});
        slots.forEach((at, slot) -> builder.put(at.bucket(), at.key(), Slot.EMPTY, slot));
        var anew = builder.build();
        Invariant.check(
                // A table weighs the same keys as records.
                objects.weight() == anew.weight() || !objects.layout().equals(anew.layout()),
                "the objects are recorded with a weight of %s, but weigh %s",
                objects.weight(),
                anew.weight());
        for (var bucket : objects.buckets()) {
            Invariant.check(
                    objects.count(bucket).equals(anew.count(bucket)),
                    "the bucket %s is recorded with %s, but has %s",
                    bucket,
                    objects.count(bucket),
                    anew.count(bucket));
        }
    }
}
