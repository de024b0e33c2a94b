package io.minidote.sim.edge;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.Shops;
import java.util.HashMap;
import java.util.Map;

/// A scoped edge equals its scope's part of the history.
///
/// Looked at: in each view of such an edge, the counters of the [Shops] against the transactions
/// that its clock covers.
public final class ScopeIsHistory extends Checker {

    private final Sales sales = new Sales();
    private final Map<ReplicaId, VectorClock> looked = new HashMap<>(); // never iterated

    public ScopeIsHistory() {
        super("scope is history");
    }

    @Override
    public void on(Event event) {
        sales.on(event);
        if (event instanceof Event.Published(var at, var view)
                && Shops.isScoped(view)
                && !view.clock().equals(looked.put(at, view.clock()))) {
            var scope = Shops.scope(view);
            var expected = sales.expected(view, name -> scope.reads(Shops.BUCKET, name));
            var found = Sales.found(view, _ -> true);
            check(
                    found.equals(expected),
                    "%s shows %s at %s, not %s",
                    at,
                    found,
                    view.clock(),
                    expected);
        }
    }
}
