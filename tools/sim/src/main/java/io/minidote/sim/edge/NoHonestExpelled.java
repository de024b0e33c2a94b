package io.minidote.sim.edge;

import io.minidote.broadcast.EdgeMessages;
import io.minidote.replica.Faults;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import java.util.HashMap;
import java.util.Map;

/// The gate passes all that an honest edge sends.
///
/// Looked at: the held origins in each status, and the kind of each message of an edge to a hub.
public final class NoHonestExpelled extends Checker {

    /// Whether each edge is scoped, by its name.
    private final Map<String, Boolean> edges = new HashMap<>(); // never iterated

    public NoHonestExpelled() {
        super("no honest edge expelled");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.EdgeAdded(var node) -> edges.put(node, false);
            case Event.ScopeGranted(var node, _) -> edges.put(node, true);
            case Event.SentBeyondSite(var edge, var sent) when sent.from().name().equals(edge) ->
                    require(
                            EdgeMessages.passes(sent.message(), edges.getOrDefault(edge, false)),
                            "a hub drops %s",
                            sent);
            case Event.Measured measured -> {
                var held = measured.status().faults().held();
                check(
                        held.stream().allMatch(Faults.Held::isOfCopy),
                        "%s refuses %s",
                        measured.at(),
                        held);
            }
            default -> {}
        }
    }
}
