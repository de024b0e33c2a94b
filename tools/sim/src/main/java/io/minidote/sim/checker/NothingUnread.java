package io.minidote.sim.checker;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.sim.workload.Journal;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A reader of a stream that is told that there is nothing new has read all there is, whatever
/// arrived when. No two entries get the same id. And a consumer group gets each entry, from each
/// replica at most once.
///
/// Looked at: the [Journal] and all who read it.
final class NothingUnread extends Checker {

    /// The entries by their ids.
    private final Map<StreamId, Dot> given = new HashMap<>();

    /// Which transaction handed out an entry, by the replica that did.
    private final Map<ReplicaId, Map<StreamId, Dot>> delivered = new HashMap<>();

    /// What was ever handed out, be it by a replica that is gone.
    private final Set<StreamId> everDelivered = new HashSet<>();

    NothingUnread() {
        super("nothing unread");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Started(var at, var before, var recovered, _) -> {
                forgetLost(at, recovered);
                forgetLost(before, recovered);
            }
            case Event.Appended(var at, var tagged) when tagged.first().replica().equals(at) ->
                    issued(at, tagged);
            case Event.Followed(var at, var reader, var read, var isOver, var view) -> {
                if (isOver) {
                    hasReadAll(at, reader, read, view);
                }
            }
            case Event.Ended(var outcomes) ->
                    outcomes.forEach(outcome -> groupMissesNothing(outcome.at(), outcome.view()));
            default -> {}
        }
    }

    private void forgetLost(ReplicaId at, VectorClock recovered) {
        given.values().removeIf(dot -> dot.replica().equals(at) && !recovered.contains(dot));
        delivered
                .getOrDefault(at, new HashMap<>())
                .values()
                .removeIf(dot -> !recovered.contains(dot));
    }

    /// A reissue repeats the id or the delivery of an earlier replica of its node.
    private void issued(ReplicaId at, Tagged<Transaction> tagged) {
        var isReissue = tagged.payload() instanceof Transaction.Reissued;
        for (var effect : tagged.payload().effects()) {
            if (!effect.key().equals(Journal.ENTRIES)) {
                continue;
            }
            var dot = tagged.first().plus(effect.offset());
            if (effect.effect() instanceof StreamEffect.Add(var id, _, _, _)) {
                var other = given.putIfAbsent(id, dot);
                check(
                        other == null
                                || isReissue
                                        && !other.replica().equals(at)
                                        && other.replica().name().equals(at.name()),
                        "%s gives %s to %s, and %s has it",
                        at,
                        id,
                        dot,
                        other);
            }
            if (effect.effect() instanceof StreamEffect.Deliver(_, _, _, _, var ids)) {
                var here = delivered.computeIfAbsent(at, _ -> new HashMap<>());
                everDelivered.addAll(ids);
                for (var id : isReissue ? List.<StreamId>of() : ids) {
                    var before = here.putIfAbsent(id, dot);
                    check(
                            before == null,
                            "%s hands out %s in %s, and had done so in %s",
                            at,
                            id,
                            dot,
                            before);
                }
            }
        }
    }

    private static List<StreamEntry> entries(View view) {
        return view.read(Journal.ENTRIES).unread(VectorClock.EMPTY, Integer.MAX_VALUE);
    }

    private void hasReadAll(ReplicaId at, String reader, Set<Dot> read, View view) {
        for (var entry : entries(view)) {
            check(
                    read.contains(entry.dot()),
                    "%s has nothing new for %s, who has not read %s of %s",
                    at,
                    reader,
                    entry.id(),
                    entry.dot());
        }
    }

    private void groupMissesNothing(ReplicaId at, View view) {
        var stream = view.read(Journal.ENTRIES);
        stream.group(Journal.GROUP)
                .ifPresent(group -> {
                    var done = new HashSet<>(everDelivered);
                    stream.due(group, Integer.MAX_VALUE).forEach(entry -> done.add(entry.id()));
                    for (var entry : entries(view)) {
                        check(
                                done.contains(entry.id()),
                                "%s will never give %s to the group, and nobody has",
                                at,
                                entry.id());
                    }
                });
    }
}
