package io.minidote.sim.checker;

import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.Map;
import java.util.TreeMap;

/// The number of keys in a view is the number of the keys that it lists. While many keys expire
/// together, it includes those whose expiry is not reported yet.
///
/// Looked at: the views with an earlier time than the view before them, and the last ones.
final class CountsMatchKeys extends Checker {

    private final Map<ReplicaId, HybridTime> times = new TreeMap<>();

    CountsMatchKeys() {
        super("counts match keys");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Published(var at, var view) -> {
                var before = times.put(at, view.time());
                if (before != null && view.time().compareTo(before) < 0) {
                    count(at, view);
                }
            }
            case Event.Ended(var outcomes) ->
                    outcomes.forEach(outcome -> count(outcome.at(), outcome.view()));
            default -> {}
        }
    }

    private void count(ReplicaId at, View view) {
        for (var bucket : view.objects().buckets()) {
            var listed = new int[1];
            view.objects()
                    .forEachKey(
                            bucket,
                            HybridTime.ZERO,
                            key -> {
                                var reported = view.asReported(new Location(bucket, key));
                                listed[0] += reported.types(bucket, key).isEmpty() ? 0 : 1;
                            });
            var counted = view.objects().count(bucket).keys();
            check(
                    counted == listed[0],
                    "%s counts %d keys in %s at %s, and lists %d",
                    at,
                    counted,
                    bucket,
                    view.time(),
                    listed[0]);
        }
    }
}
