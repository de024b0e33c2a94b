package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.dots.Stamp;
import io.minidote.replica.Response;
import io.minidote.sim.workload.Contested;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// A key that is deleted so that this wins holds exactly what was added with every deletion in
/// sight.
///
/// Looked at: whenever a replica was inspected, and all replicas in the end.
final class DeletionsWin extends Checker {

    private record Added(Stamp stamp, Bytes element) {}

    private final List<Added> added = new ArrayList<>();
    private final List<Dot> deletions = new ArrayList<>();

    DeletionsWin() {
        super("deletions win");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Started(var at, _, var recovered, _) -> {
                added.removeIf(each -> isLost(each.stamp().dot(), at, recovered));
                deletions.removeIf(dot -> isLost(dot, at, recovered));
            }
            case Event.SectionAppended(var at, var tagged) -> {
                if (!tagged.first().replica().equals(at)) {
                    return;
                }
                for (var effect : tagged.payload().effects()) {
                    var dot = tagged.first().plus(effect.offset());
                    if (effect.key().equals(Contested.DELETIONS)) {
                        deletions.add(dot);
                    } else if (effect.key().equals(Contested.SET)
                            && effect.effect() instanceof AddWinsSet.Operation.Add(var elements)) {
                        var stamp = new Stamp(dot, tagged.first(), tagged.seen(), tagged.time());
                        elements.forEach(element -> added.add(new Added(stamp, element)));
                    }
                }
            }
            case Event.Answered(var at, _, Response.Inspected _, var published) ->
                    look(at, published);
            case Event.Ended(var outcomes, _) ->
                    outcomes.forEach(outcome -> look(outcome.at(), outcome.view()));
            default -> {}
        }
    }

    private static boolean isLost(Dot dot, ReplicaId at, VectorClock recovered) {
        return dot.replica().equals(at) && !recovered.contains(dot);
    }

    private void look(ReplicaId at, View view) {
        var known = deletions.stream().filter(view.clock()::contains).toList();
        if (known.isEmpty()) {
            return;
        }
        var right = new TreeSet<Bytes>();
        added.stream()
                .filter(each -> view.clock().contains(each.stamp().dot()))
                .filter(each -> known.stream().allMatch(each.stamp()::saw))
                .forEach(each -> right.add(each.element()));
        var shown = view.read(Contested.SET).value();
        check(
                right.equals(shown),
                "%s has the deletions %s and shows %s; only these were added by whoever saw all of them: %s",
                at,
                known,
                shown,
                right);
    }
}
