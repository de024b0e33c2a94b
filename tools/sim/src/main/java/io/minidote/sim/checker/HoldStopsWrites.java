package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.Response;
import io.minidote.state.Move;
import io.minidote.state.MoveFact;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// A replica that has confirmed the hold of a move acknowledges no write until the hold ends. The
/// new database would lack that write.
///
/// Looked at: the answers to updates and commits, from the step after the view with the
/// confirmation. A divided batch may answer later for the part that ran before the hold.
final class HoldStopsWrites extends Checker {

    private final Map<ReplicaId, Move> shown = new HashMap<>();
    private final Map<ReplicaId, MoveFact> confirmed = new HashMap<>();

    HoldStopsWrites() {
        super("a hold stops writes");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Published(var at, var view) -> shown.put(at, view.move());
            case Event.Stepped(var at, _, _, _) -> {
                var move = shown.getOrDefault(at, Move.NONE);
                if (!move.takesWrites() && move.isConfirmedBy(at)) {
                    confirmed.put(at, move.last().orElseThrow());
                }
            }
            case Event.Answered(var at, var request, Response.Updated(var clock, _), var view)
                    when confirmed.containsKey(at)
                            && clock.contains(confirmed.get(at).by())
                            && (request.kind() == Event.Kind.UPDATE
                                    || request.kind() == Event.Kind.COMMIT) ->
                    check(
                            !view.move().last().equals(Optional.ofNullable(confirmed.get(at))),
                            "%s has confirmed %s, and then acknowledged %s",
                            at,
                            view.move(),
                            request);
            default -> {}
        }
    }
}
