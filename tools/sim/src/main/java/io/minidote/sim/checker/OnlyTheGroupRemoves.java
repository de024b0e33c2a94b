package io.minidote.sim.checker;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/// No member removes a strong key by itself, whether the key has expired or memory is full.
///
/// Looked at: each effect that a member issues on a key whose pattern is in force, both in its view
/// before the effect and in the first view with it.
final class OnlyTheGroupRemoves extends Checker {

    private final Map<ReplicaId, StrongKeys> shown = new HashMap<>();
    private final Map<ReplicaId, Deque<Tagged<Transaction>>> unpublished = new HashMap<>();

    OnlyTheGroupRemoves() {
        super("only the group removes");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Appended(var at, var tagged)
                    when tagged.first().replica().equals(at) && shown.containsKey(at) ->
                    unpublished.computeIfAbsent(at, _ -> new ArrayDeque<>()).add(tagged);
            case Event.Stopped(var at) -> unpublished.remove(at);
            case Event.Published(var at, var view) -> look(at, view);
            default -> {}
        }
    }

    private void look(ReplicaId at, View view) {
        var isUnchanged = view.strong().equals(shown.put(at, view.strong()));
        var own = unpublished.get(at);
        while (own != null && !own.isEmpty() && view.clock().contains(own.element().first())) {
            for (var effect : own.remove().payload().effects()) {
                if (isUnchanged
                        && view.strong().isInForce(effect.key().bucket(), effect.key().key())) {
                    check(!effect.removes(), "%s has issued %s without the group", at, effect);
                }
            }
        }
    }
}
