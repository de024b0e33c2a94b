package io.minidote.sim.checker;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.DisableWinsFlag;
import io.minidote.crdt.EnableWinsFlag;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.membership.Upgrade;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Each transaction of a forgotten replica is reissued once or listed, as a whole.
///
/// Looked at: every listing, and every reissue beside its original. An effect may be missing if it
/// is noted, or if the data may have its result already. After a removal from a set, no element may
/// be left that has only adds which the original had seen.
final class WholeOrListed extends Checker {

    private record Reissue(Tagged<Transaction> original, Dot last) {}

    /// The requests that replicas have issued, by their last dots.
    private final TreeMap<Dot, Tagged<Transaction>> originals = new TreeMap<>();

    private final Set<Dot> listed = new HashSet<>();
    private final Set<Dot> noted = new HashSet<>();

    /// The reissues of each successor, and those of them that it has not published yet.
    private final Map<ReplicaId, Map<Dot, Dot>> reissued = new HashMap<>();

    private final Map<ReplicaId, List<Reissue>> unpublished = new HashMap<>();

    WholeOrListed() {
        super("whole or listed");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.SectionAppended(var at, var tagged)
                    when tagged.first().replica().equals(at) -> {
                if (tagged.payload() instanceof Transaction.Reissued reissue) {
                    compare(at, tagged, reissue);
                } else if (!tagged.payload().effects().isEmpty()) {
                    originals.put(tagged.last(), tagged);
                }
            }
            case Event.Started(var at, _, var recovered, _) -> {
                reissues(at).values().removeIf(last -> !recovered.contains(last));
                originals
                        .keySet()
                        .removeIf(last -> last.replica().equals(at) && !recovered.contains(last));
                unpublished.remove(at);
            }
            case Event.Noted(var change) -> noted.add(change);
            case Event.PutAside(var at, var of, var from, var to) ->
                    list(at, new Dot(of, from), new Dot(of, to));
            case Event.Published(var at, var view) ->
                    unpublished
                            .getOrDefault(at, new ArrayList<>())
                            .removeIf(each -> look(each, view));
            default -> {}
        }
    }

    private Map<Dot, Dot> reissues(ReplicaId by) {
        return reissued.computeIfAbsent(by, _ -> new HashMap<>());
    }

    private void list(ReplicaId at, Dot from, Dot to) {
        for (var original : originals.tailMap(from).values()) {
            if (original.first().compareTo(to) > 0) {
                break;
            }
            check(
                    from.compareTo(original.first()) <= 0 && original.last().compareTo(to) <= 0,
                    "%s lists %s to %s, a part of %s",
                    at,
                    from,
                    to,
                    original);
            listed.add(original.last());
        }
    }

    private void compare(ReplicaId at, Tagged<Transaction> tagged, Transaction.Reissued reissue) {
        var last = new Dot(reissue.of(), reissue.upTo());
        var original = originals.get(last);
        if (original == null) {
            return;
        }
        if (listed.contains(last)) { // only the empty update that closes an archive may name it
            check(reissue.effects().isEmpty(), "%s reissues %s, which is listed", at, last);
            return;
        }
        check(reissues(at).put(last, tagged.last()) == null, "%s reissues %s twice", at, last);
        if (original.payload().once().isPresent() && reissue.once().isEmpty()) {
            return; // the client has repeated its request elsewhere
        }
        for (var effect : original.payload().effects()) {
            check(
                    reissue.effects().stream()
                                    .anyMatch(each ->
                                            each.offset() == effect.offset()
                                                    && each.key().equals(effect.key()))
                            || noted.contains(original.first().plus(effect.offset()))
                            || effect.removes()
                            || Upgrade.isAnnouncement(effect.key())
                            || mayBeThere(effect.effect()),
                    "%s reissues %s without %s, and notes nothing",
                    at,
                    last,
                    effect);
        }
        unpublished
                .computeIfAbsent(at, _ -> new ArrayList<>())
                .add(new Reissue(original, tagged.last()));
    }

    /// Whether a concurrent update can have the same result, or has destroyed the effect's group.
    private static boolean mayBeThere(Object effect) {
        return switch (effect) {
            case RecursiveResetMap.Effect.Update(var inner) -> mayBeThere(inner);
            case Field.Effect<?, ?, ?> inField -> mayBeThere(inField.effect());
            case AddWinsSet.Operation _,
                    RemoveWinsSet.Operation _,
                    TwoPhaseSet.Operation _,
                    GrowOnlySet.Operation _,
                    EnableWinsFlag.Operation _,
                    DisableWinsFlag.Operation _,
                    Expiry.Operation _,
                    StreamEffect.OfGroup _ ->
                    true;
            default -> false;
        };
    }

    /// Returns whether the view has the reissue.
    private boolean look(Reissue reissue, View view) {
        if (!view.clock().contains(reissue.last())) {
            return false;
        }
        for (Effect<?, ?, ?> effect : reissue.original().payload().effects()) {
            if (effect.effect() instanceof AddWinsSet.Operation.Remove(var elements)) {
                var set =
                        view.read(
                                new Key<>(
                                        effect.key().bucket(),
                                        effect.key().key(),
                                        AddWinsSet.TYPE));
                for (var element : elements) {
                    var adds = set.members().entries().get(element);
                    check(
                            adds.isEmpty()
                                    || adds.anyMatch(
                                            add -> !reissue.original().seen().contains(add)),
                            "%s has reissued %s, but its removal has left %s",
                            reissue.last().replica(),
                            reissue.original().last(),
                            element);
                }
            }
        }
        return true;
    }
}
