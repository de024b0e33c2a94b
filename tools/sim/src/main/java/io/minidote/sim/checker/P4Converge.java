package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Response;
import io.minidote.state.Digest;
import io.minidote.state.View;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;

/// Replicas with equal clocks hold equal states, once both have forgotten up to the join of what
/// they call stable. With a scoped edge, that holds for the keys that both have.
///
/// Looked at: whenever a replica was inspected, the latest views of the others with the same clock,
/// and all replicas after the faults and in the end.
final class P4Converge extends Checker {

    private static final int KEPT = 6;

    /// A view, and its digests after it has forgotten up to a clock.
    private record Sample(View view, Map<VectorClock, SortedMap<Bytes, String>> digests) {
        SortedMap<Bytes, String> digest(VectorClock stable, View other) {
            if (!Shops.isScoped(view) && !Shops.isScoped(other)) {
                return digests.computeIfAbsent(stable, _ -> Digest.of(view, stable));
            }
            var mine = Shops.scope(view);
            var theirs = Shops.scope(other);
            return Digest.of(
                    view,
                    stable,
                    (bucket, key) -> mine.reads(bucket, key) && theirs.reads(bucket, key));
        }
    }

    private final Map<ReplicaId, Deque<Sample>> samples = new HashMap<>();

    P4Converge() {
        super("P4 converge");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Answered(var at, _, Response.Inspected _, var published) ->
                    compare(at, published);
            case Event.Healed(var outcomes) ->
                    outcomes.forEach(outcome -> compare(outcome.at(), outcome.view()));
            case Event.Ended(var outcomes) ->
                    outcomes.forEach(outcome -> compare(outcome.at(), outcome.view()));
            default -> {}
        }
    }

    private void compare(ReplicaId at, View view) {
        var sample = new Sample(view, new HashMap<>());
        samples.forEach((other, earlier) -> {
            if (!other.equals(at)) {
                for (var each : earlier) {
                    if (each.view().clock().equals(view.clock()) && !view.clock().isEmpty()) {
                        compare(at, sample, other, each);
                    }
                }
            }
        });
        var mine = samples.computeIfAbsent(at, _ -> new ArrayDeque<>());
        mine.add(sample);
        if (mine.size() > KEPT) {
            mine.remove();
        }
    }

    private void compare(ReplicaId at, Sample sample, ReplicaId other, Sample earlier) {
        var view = sample.view();
        var stable = view.stable().join(earlier.view().stable());
        var mine = sample.digest(stable, earlier.view());
        var theirs = earlier.digest(stable, view);
        check(
                mine.equals(theirs),
                "%s and %s both have %s, stable up to %s, and differ:%n%s%n%s%n%s",
                at,
                other,
                view.clock(),
                stable,
                mine,
                theirs,
                Difference.between(view, earlier.view(), stable));
    }
}
