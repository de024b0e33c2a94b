package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.AddWinsSet;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Response;
import io.minidote.sim.workload.Mark;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// A node that answers a client shows each write that it has acknowledged, or has listed it.
///
/// Looked at: each answer to a read or an update, against the writes that earlier replicas of the
/// node have acknowledged. The view must have each of them or its reissue, and show its mark. After
/// a fork only the marks tell the writes of a copy from those of its original.
final class NodesShowTheirWrites extends Checker {

    private record Write(ReplicaId at, Mark mark) {}

    /// The dots that have added each mark: the original one, and those of its repetitions.
    private final Map<Bytes, List<Dot>> dots = new HashMap<>();

    private final List<Write> acknowledged = new ArrayList<>();

    /// The last counters of each replica's writes that are not listed.
    private final Map<ReplicaId, TreeSet<Long>> writes = new TreeMap<>();

    /// The own events that each replica has acknowledged.
    private final Map<ReplicaId, Long> answered = new HashMap<>(); // never iterated

    NodesShowTheirWrites() {
        super("nodes show their writes");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.SectionAppended(var at, var tagged)
                    when tagged.first().replica().equals(at) -> {
                if (tagged.payload() instanceof Transaction.Changes changes
                        && changes.effects().stream()
                                .anyMatch(it -> !Upgrade.isAnnouncement(it.key()))) {
                    writesOf(at).add(tagged.last().counter());
                }
                for (var effect : tagged.payload().effects()) {
                    if (effect.key().equals(Mark.set(Mark.ALL))
                            && effect.effect() instanceof AddWinsSet.Operation.Add(var added)) {
                        var dot = tagged.first().plus(effect.offset());
                        added.forEach(
                                it -> dots.computeIfAbsent(it, _ -> new ArrayList<>()).add(dot));
                    }
                }
            }
            case Event.Answered(var at, var request, Response.Updated(var clock, _), var view) -> {
                answered.merge(at, clock.get(at), Math::max);
                for (var mark : request.marks()) {
                    // The answer to a retry may name the write of another node.
                    if (dotsOf(mark).stream().anyMatch(dot -> dot.replica().equals(at))) {
                        acknowledged.add(new Write(at, mark));
                    }
                }
                if (request.kind() == Event.Kind.UPDATE || request.kind() == Event.Kind.COMMIT) {
                    look(at, view);
                }
            }
            case Event.Answered(var at, _, Response.Covered(var view), _) -> look(at, view);
            case Event.Answered(var at, _, Response.Opened(_, _, var view, _), _) -> look(at, view);
            case Event.Started(_, var before, var recovered, var fresh) when !fresh ->
                    writesOf(before).tailSet(recovered.get(before), false).clear();
            case Event.Forked(var at) -> writes.remove(at);
            case Event.Lost(var at, _) -> {
                acknowledged.removeIf(it -> it.at().name().equals(at.name()));
                writes.keySet().removeIf(it -> it.name().equals(at.name()));
            }
            case Event.PutAside listed -> {
                acknowledged.removeIf(it -> isIn(listed, it.mark()));
                writesOf(listed.of()).subSet(listed.from(), true, listed.to(), true).clear();
            }
            default -> {}
        }
    }

    private NavigableSet<Long> writesOf(ReplicaId replica) {
        return writes.computeIfAbsent(replica, _ -> new TreeSet<>());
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
        writes.forEach((earlier, counters) -> {
            var last = counters.floor(answered.getOrDefault(earlier, 0L));
            if (last != null && earlier.name().equals(at.name()) && !earlier.equals(at)) {
                var write = new Dot(earlier, last);
                check(
                        view.clock().contains(write) || view.membership().hasReissued(write),
                        "%s serves, and neither shows nor lists %s, which was acknowledged",
                        at,
                        write);
            }
        });
        for (var write : acknowledged) {
            if (write.at().name().equals(at.name()) && !write.at().equals(at)) {
                check(
                        write.mark().in(view),
                        "%s serves, and neither shows nor lists %s, which %s has acknowledged",
                        at,
                        write.mark().element(),
                        write.at());
            }
        }
    }
}
