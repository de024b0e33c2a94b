package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.AddWinsSet;
import io.minidote.replica.Response;
import io.minidote.sim.workload.Mark;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A ready node shows each write that it has acknowledged, or has listed it.
///
/// Looked at: the first answer of each replica after it has become ready, against the marks that
/// earlier replicas of its node have acknowledged. Only the loss of the node's disk excuses a mark.
final class ReadyNodesShowTheirWrites extends Checker {

    private record Write(ReplicaId at, Mark mark) {}

    /// The dots that have added each mark: the original one, and those of its repetitions.
    private final Map<Bytes, List<Dot>> dots = new HashMap<>();

    private final List<Write> acknowledged = new ArrayList<>();
    private final Set<ReplicaId> unready = new HashSet<>();

    /// The replicas that were checked since their latest start.
    private final Set<ReplicaId> checked = new HashSet<>();

    ReadyNodesShowTheirWrites() {
        super("ready nodes show their writes");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.SectionAppended(var at, var tagged)
                    when tagged.first().replica().equals(at) -> {
                for (var effect : tagged.payload().effects()) {
                    if (effect.key().equals(Mark.set(Mark.ALL))
                            && effect.effect() instanceof AddWinsSet.Operation.Add(var added)) {
                        var dot = tagged.first().plus(effect.offset());
                        added.forEach(
                                it -> dots.computeIfAbsent(it, _ -> new ArrayList<>()).add(dot));
                    }
                }
            }
            case Event.Answered(var at, var request, Response.Updated _, var view) -> {
                for (var mark : request.marks()) {
                    // The answer to a retry may name the write of another node.
                    if (dotsOf(mark).stream().anyMatch(dot -> dot.replica().equals(at))) {
                        acknowledged.add(new Write(at, mark));
                    }
                }
                if (!request.marks().isEmpty()) {
                    look(at, view);
                }
            }
            case Event.Answered(var at, _, Response.Covered(var view), _) -> look(at, view);
            case Event.Answered(var at, _, Response.Opened(_, _, var view, _), _) -> look(at, view);
            case Event.ReadinessChanged(var at, var isReady) when isReady -> unready.remove(at);
            case Event.ReadinessChanged(var at, _) -> unready.add(at);
            case Event.Stopped(var at) -> {
                unready.remove(at);
                checked.remove(at);
            }
            case Event.Lost(var at, _) ->
                    acknowledged.removeIf(it -> it.at().name().equals(at.name()));
            case Event.PutAside listed -> acknowledged.removeIf(it -> isIn(listed, it.mark()));
            default -> {}
        }
    }

    private List<Dot> dotsOf(Mark mark) {
        return dots.getOrDefault(mark.element(), List.of());
    }

    private boolean isIn(Event.PutAside listed, Mark mark) {
        return dotsOf(mark).stream()
                .anyMatch(dot ->
                        dot.replica().equals(listed.of())
                                && dot.counter() >= listed.from()
                                && dot.counter() <= listed.to());
    }

    private void look(ReplicaId at, View view) {
        if (unready.contains(at) || !checked.add(at)) {
            return;
        }
        for (var write : acknowledged) {
            if (write.at().name().equals(at.name()) && !write.at().equals(at)) {
                check(
                        write.mark().in(view),
                        "%s is ready, and neither shows nor lists %s, which %s has acknowledged",
                        at,
                        write.mark().element(),
                        write.at());
            }
        }
    }
}
