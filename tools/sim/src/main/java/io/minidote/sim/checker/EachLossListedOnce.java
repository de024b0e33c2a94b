package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Status;
import io.minidote.sim.workload.Contested;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// An assignment that a newer concurrent one hides is listed once, by the replica that made it, and
/// no other assignment is.
///
/// Looked at: whenever a replica tells how it is. The list is kept in memory, and a state that is
/// taken over does not say what has seen what, so only what was written since counts as missing.
final class EachLossListedOnce extends Checker {

    private record Written(Dot dot, Bytes value, VectorClock seen, HybridTime time) {

        boolean isNewerThan(Written other) {
            var order = time.compareTo(other.time);
            return order > 0 || order == 0 && dot.compareTo(other.dot) > 0;
        }

        boolean isConcurrentWith(Written other) {
            return !dot.equals(other.dot) && !seen.contains(other.dot) && !other.seen.contains(dot);
        }
    }

    private final List<Written> writes = new ArrayList<>();

    /// How many events each replica had when it last started or took over a state.
    private final Map<ReplicaId, Long> since = new HashMap<>();

    EachLossListedOnce() {
        super("each loss listed once");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Started(var at, _, var recovered, _) -> {
                writes.removeIf(
                        each -> each.dot().replica().equals(at) && !recovered.contains(each.dot()));
                since.put(at, recovered.get(at));
            }
            case Event.Adopted(var at, var clock) -> since.put(at, clock.get(at));
            case Event.SectionAppended(var at, var tagged) -> {
                if (tagged.first().replica().equals(at)) {
                    var time =
                            tagged.payload() instanceof Transaction.Reissued reissued
                                    ? reissued.time()
                                    : tagged.time();
                    for (var effect : tagged.payload().effects()) {
                        if (effect.key().equals(Contested.STRING)
                                && effect.effect()
                                        instanceof StringValue.Effect.Assign(var value, _, _)) {
                            var dot = tagged.first().plus(effect.offset());
                            writes.add(new Written(dot, value, tagged.seen(), time));
                        }
                    }
                }
            }
            case Event.Measured(var at, _, var status, _, _) -> look(at, status);
            default -> {}
        }
    }

    private void look(ReplicaId at, Status status) {
        var known =
                writes.stream().filter(each -> status.delivered().contains(each.dot())).toList();
        var listed = new HashSet<String>();
        for (var lost : status.lost().latest()) {
            if (lost.key().equals(Contested.STRING)) {
                check(listed.add(lost.value()), "%s lists %s twice", at, lost.value());
                check(
                        known.stream()
                                .anyMatch(each ->
                                        each.dot().replica().equals(at)
                                                && each.value().text().equals(lost.value())
                                                && known.stream()
                                                        .anyMatch(other -> beats(other, each))),
                        "%s lists %s, which did not lose or was not written there",
                        at,
                        lost.value());
            }
        }
        // A replaced write hides no other, even if a clock that was ahead made it the newest.
        var standing =
                known.stream()
                        .filter(each ->
                                known.stream()
                                        .noneMatch(other -> other.seen().contains(each.dot())))
                        .toList();
        for (var mine : standing) {
            if (mine.dot().replica().equals(at)
                    && mine.dot().counter() > since.getOrDefault(at, 0L)
                    && standing.stream().anyMatch(other -> beats(other, mine))) {
                check(
                        listed.contains(mine.value().text()),
                        "%s does not list that it lost %s of %s",
                        at,
                        mine.value(),
                        mine.dot());
            }
        }
    }

    private static boolean beats(Written other, Written mine) {
        return other.isConcurrentWith(mine) && other.isNewerThan(mine);
    }
}
