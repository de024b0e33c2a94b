package io.minidote.sim.checker;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.scope.EdgeScope;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// An effect is applied at a replica only after everything it depends on.
///
/// What a transaction depends on is taken from its origin's own log, not from what others read in
/// the frame. Looked at: the order of every log, also across restarts, and the clock of every
/// published view. A scoped edge may skip foreign events before their causes, so there only the
/// transactions with a key in its scope count.
final class P1Causal extends Checker {

    /// What each log holds.
    private final Map<ReplicaId, VectorClock> logged = new HashMap<>();

    /// What each transaction depends on, by its first dot and by its last.
    private final Map<Dot, VectorClock> afterByFirst = new HashMap<>();

    private final Map<Dot, VectorClock> afterByLast = new HashMap<>();

    /// The transactions of each origin, by their first dots.
    private final NavigableMap<Dot, Tagged<Transaction>> issued = new TreeMap<>();

    private final Map<ReplicaId, VectorClock> looked = new HashMap<>();
    private boolean hasScopes;

    P1Causal() {
        super("P1 causal");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Started started -> logged.put(started.at(), started.recovered());
            case Event.Adopted(var at, var clock) -> logged.put(at, clock);
            case Event.Appended(var at, var tagged) -> {
                var first = tagged.first();
                if (first.replica().equals(at)) {
                    afterByFirst.put(first, tagged.after());
                    afterByLast.put(tagged.last(), tagged.after());
                    if (hasScopes) {
                        // A crash may have taken other transactions with these dots.
                        issued.subMap(first, true, tagged.last(), true).clear();
                        issued.put(first, tagged);
                    }
                }
                var after = afterByFirst.getOrDefault(first, tagged.after());
                var had = logged.getOrDefault(at, VectorClock.EMPTY);
                check(
                        had.covers(after),
                        "%s logged %s, which depends on %s, when it had only %s",
                        at,
                        first,
                        after,
                        had);
                logged.put(at, had.with(tagged.last()));
            }
            case Event.ScopeGranted _ -> hasScopes = true;
            case Event.Published(var at, var view) when Shops.isScoped(view) -> {
                if (!view.clock().equals(looked.put(at, view.clock()))) {
                    var scope = Shops.scope(view);
                    view.clock()
                            .forEach((origin, counter) ->
                                    lookInScope(at, view, scope, new Dot(origin, counter)));
                }
            }
            case Event.Published(var at, var view) ->
                    view.clock()
                            .forEach((origin, counter) -> {
                                var last = new Dot(origin, counter);
                                var after = afterByLast.get(last);
                                check(
                                        after != null && view.clock().covers(after),
                                        "%s published a view of %s, but %s depends on %s",
                                        at,
                                        view.clock(),
                                        last,
                                        after == null ? "the rest of its transaction" : after);
                            });
            default -> {}
        }
    }

    /// The latest transaction of an origin has the causes of all its earlier ones.
    private void lookInScope(ReplicaId at, View view, EdgeScope scope, Dot last) {
        for (var tagged :
                issued.subMap(new Dot(last.replica(), 1), true, last, true).reversed().values()) {
            if (tagged.payload().effects().stream()
                    .anyMatch(it -> scope.reads(it.key().bucket(), it.key().key()))) {
                check(
                        view.clock().contains(tagged.last()) && view.clock().covers(tagged.after()),
                        "%s published a view of %s, but %s depends on %s",
                        at,
                        view.clock(),
                        tagged.last(),
                        tagged.after());
                return;
            }
        }
    }
}
