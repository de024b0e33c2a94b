package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Key;
import io.minidote.sim.workload.Stock;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A bounded counter is never below zero, at any replica, and neither is what one replica may spend
/// of it.
///
/// Looked at: [Stock] in every published view and in the end. Of any other bounded counter, the
/// rights of a replica in its first view after it has spent some.
final class NeverBelowZero extends Checker {

    /// The counters from which each replica has spent since its latest view.
    private final Map<ReplicaId, List<Key<?, ?, ?>>> spent = new TreeMap<>();

    NeverBelowZero() {
        super("never below zero");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Appended(var at, var tagged) when tagged.first().replica().equals(at) ->
                    tagged.payload().effects().stream()
                            .filter(effect ->
                                    effect.effect() instanceof BoundedCounter.Effect.Spend)
                            .forEach(effect ->
                                    spent.computeIfAbsent(at, _ -> new ArrayList<>())
                                            .add(effect.key()));
            case Event.Published(var at, var view) -> {
                look(at, view);
                spent.getOrDefault(at, List.of()).forEach(key -> lookAtOwnRights(at, view, key));
                spent.remove(at);
            }
            case Event.Ended(var outcomes) ->
                    outcomes.forEach(outcome -> look(outcome.at(), outcome.view()));
            default -> {}
        }
    }

    private void look(ReplicaId at, View view) {
        var stock = view.read(Stock.KEY);
        check(stock.value().doubleValue() >= 0, "%s shows a stock of %s", at, stock.value());
        stock.rights()
                .forEach((holder, rights) ->
                        require(
                                rights.doubleValue() > 0,
                                "%s shows that %s may sell %s, of a stock of %s",
                                at,
                                holder,
                                rights,
                                stock.value()));
    }

    private void lookAtOwnRights(ReplicaId at, View view, Key<?, ?, ?> key) {
        var rights = ((BoundedCounter) view.read(key)).rights().getOrDefault(at, 0L);
        check(rights.doubleValue() >= 0, "%s shows that it may spend %s of %s", at, rights, key);
    }
}
