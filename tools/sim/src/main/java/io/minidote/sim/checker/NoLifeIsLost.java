package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.sim.workload.Mayfly;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;

/// An object has an expiry if every client gave it one, or left the one it had.
///
/// Looked at: what there is of [Mayfly] in every published view. The updates of a forgotten replica
/// may be reissued in part: from then on nothing is looked at.
final class NoLifeIsLost extends Checker {

    private boolean forgotten;

    NoLifeIsLost() {
        super("no life is lost");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.SectionAppended(_, var tagged) ->
                    forgotten |= tagged.payload() instanceof Transaction.Forgotten;
            case Event.Published(var at, var view) -> look(at, view);
            default -> {}
        }
    }

    private void look(ReplicaId at, View view) {
        if (forgotten) {
            return;
        }
        for (var mayfly : Mayfly.ALWAYS_TIMED) {
            if (mayfly.exists(view)) {
                check(
                        mayfly.due(view).isPresent(),
                        "%s shows a %s that lives for ever at %s",
                        at,
                        mayfly,
                        view.time());
            }
        }
    }
}
