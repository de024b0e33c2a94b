package io.minidote.sim.edge;

import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Foreign writes add no message to the uplink of a scoped edge.
///
/// Looked at: a span in which the hubs write several times in each greeting interval. An uplink may
/// carry one round of messages for each pause between two skips, and one at each end.
public final class CostFollowsScope extends Checker {

    /// In greetings.
    private static final int PAUSE = 29;

    /// A skip, the reports of both ends, and their confirmations.
    private static final int ROUND = 8;

    private final Set<String> scoped = new TreeSet<>();
    private final Map<String, List<String>> messages = new TreeMap<>();
    private boolean isCounting;

    public CostFollowsScope() {
        super("cost follows scope");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.ScopeGranted(var node, _) -> scoped.add(node);
            case Event.OnlyForeignWrites() -> isCounting = true;
            case Event.SentBeyondSite(var edge, var envelope)
                    when isCounting && scoped.contains(edge) ->
                    messages.computeIfAbsent(edge, _ -> new ArrayList<>())
                            .add(
                                    envelope.from().name()
                                            + " "
                                            + envelope.message().getClass().getSimpleName());
            case Event.ForeignWritesEnded(var greetings) -> {
                isCounting = false;
                messages.forEach((edge, all) ->
                        check(
                                all.size() <= ROUND * (greetings / PAUSE + 1),
                                "the uplink of %s has carried %d messages in %d greetings: %s",
                                edge,
                                all.size(),
                                greetings,
                                all));
            }
            default -> {}
        }
    }
}
