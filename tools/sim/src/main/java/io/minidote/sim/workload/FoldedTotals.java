package io.minidote.sim.workload;

import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.StringValue;
import io.minidote.state.View;

/// Tells whether a run has folded totals of retired replicas.
public final class FoldedTotals {

    private FoldedTotals() {}

    /// Looks only at counters and strings outside maps.
    public static boolean areIn(View view) {
        for (var bucket : view.objects().buckets()) {
            for (var object : view.objects().entries(bucket)) {
                Object state = object.state();
                if (state instanceof ResettableCounter counter && counter.totals().hasFolded()
                        || state instanceof StringValue string
                                && string.adjusted().totals().hasFolded()) {
                    return true;
                }
            }
        }
        return false;
    }
}
