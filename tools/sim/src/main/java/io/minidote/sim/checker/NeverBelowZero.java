package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.sim.workload.Stock;
import io.minidote.state.View;

/// A bounded counter is never below zero, at any replica, and neither is what one replica may spend
/// of it.
///
/// Looked at: [Stock] in every published view and in the end.
final class NeverBelowZero extends Checker {

    NeverBelowZero() {
        super("never below zero");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Published(var at, var view) -> look(at, view);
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
}
