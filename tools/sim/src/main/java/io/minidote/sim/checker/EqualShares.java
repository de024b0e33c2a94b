package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.ResettableCounter;
import io.minidote.limit.Allowance;
import io.minidote.limit.Limit;
import io.minidote.membership.Membership;
import io.minidote.replica.Response;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The shares of the hubs differ by at most one right, and add up to the limit.
///
/// A window exceeds its limit only if all hubs use their shares without hearing each other, which
/// few runs have. But the same hubs have the same shares in each window. So the rights that a hub
/// has spent in any window bound its share from below, and a refusal bounds it from above.
///
/// Looked at: the counters in the view beside each answer. A window counts if the replica has known
/// the same hubs since its first update there, and no counter of it has been removed.
final class EqualShares extends Checker {

    private record Division(Limit limit, List<ReplicaId> hubs) {

        long smallShare() {
            return limit.most() / hubs.size();
        }

        long largeShare() {
            return Math.ceilDiv(limit.most(), hubs.size());
        }
    }

    /// @param since the number of own events in the first view with these hubs
    private record Known(List<ReplicaId> hubs, long since) {}

    private record Use(ReplicaId by, Location window) {}

    // None of these is iterated.
    private final Map<ReplicaId, Known> known = new HashMap<>();
    private final Map<Use, Long> firstUpdates = new HashMap<>();
    private final Set<Location> removed = new HashSet<>();
    private final Map<Division, Map<ReplicaId, Long>> atLeast = new HashMap<>();
    private final Map<Division, Map<ReplicaId, Long>> atMost = new HashMap<>();

    EqualShares() {
        super("equal shares");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Started started -> known.remove(started.at());
            case Event.Published(var at, var view) -> {
                var hubs = hubs(view.membership());
                var before = known.get(at);
                if (before == null || !before.hubs.equals(hubs)) {
                    known.put(at, new Known(hubs, view.clock().get(at)));
                }
            }
            case Event.Appended(_, var tagged) -> {
                for (var effect : tagged.payload().effects()) {
                    if (effect.key().bucket().equals(Limit.BUCKET)) {
                        var use = new Use(tagged.first().replica(), Location.of(effect.key()));
                        firstUpdates.merge(use, tagged.first().counter(), Math::min);
                        if (effect.removes()) {
                            removed.add(use.window);
                        }
                    }
                }
            }
            case Event.Answered(
                            var at,
                            var request,
                            Response.Updated(var clock, Allowance answer),
                            var view) ->
                    judge(at, WithinTheLimit.client(request.session()), answer, clock, view);
            default -> {}
        }
    }

    /// A leaving hub keeps its share until it is retired.
    private static List<ReplicaId> hubs(Membership membership) {
        return membership.members().stream().filter(it -> !membership.isEdge(it)).toList();
    }

    private void judge(
            ReplicaId at,
            WithinTheLimit.Client client,
            Allowance answer,
            VectorClock clock,
            View view) {
        var window = new Limit.Window(client.limit(), answer.window().toEpochMilli()).location();
        var seen = known.get(at);
        var first = firstUpdates.getOrDefault(new Use(at, window), 0L);
        if (seen == null
                || !seen.hubs.contains(at)
                || first <= seen.since
                || removed.contains(window)) {
            return;
        }
        var division = new Division(client.limit(), seen.hubs);
        var spent = spent(view, window);
        var own = spent.getOrDefault(at.toString(), 0L);
        raiseLowerBound(division, at, own);
        // A new hub spends nothing until all know it. A later view may have further loans.
        if (!answer.allowed()
                && client.cost() <= answer.remaining()
                && own > 0
                && view.membership().members().stream()
                        .allMatch(it -> view.clock().get(it) == clock.get(it))
                && !mayHaveDebts(spent, division, at)) {
            lowerUpperBound(division, at, own + client.cost() - 1);
        }
    }

    /// The rights that each replica has used and lent, less those that it has borrowed.
    private static Map<String, Long> spent(View view, Location window) {
        var spent = new TreeMap<String, Long>();
        view.read(window.map())
                .forEach(
                        ResettableCounter.TYPE,
                        (field, counter) -> {
                            var name = field.text();
                            if (name.startsWith("u") || name.startsWith("l")) {
                                spent.merge(
                                        name.substring(1), counter.value().longValue(), Long::sum);
                            }
                        });
        return spent;
    }

    /// A hub holds back the rights that others have spent beyond their present shares.
    private static boolean mayHaveDebts(Map<String, Long> spent, Division division, ReplicaId at) {
        var beyond = new TreeMap<>(spent);
        division.hubs.forEach(
                hub -> beyond.merge(hub.toString(), -division.smallShare(), Long::sum));
        beyond.remove(at.toString());
        return beyond.values().stream().anyMatch(rights -> rights > 0);
    }

    private void raiseLowerBound(Division division, ReplicaId at, long rights) {
        var shares = atLeast.computeIfAbsent(division, _ -> each(division, division.smallShare()));
        shares.merge(at, rights, Math::max);
        check(
                rights <= division.largeShare() && sum(shares) <= division.limit.most(),
                "%s has spent %d of %s in a window, so the shares are at least %s",
                at,
                rights,
                division.limit,
                shares);
    }

    private void lowerUpperBound(Division division, ReplicaId at, long rights) {
        var shares = atMost.computeIfAbsent(division, _ -> each(division, division.largeShare()));
        shares.merge(at, rights, Math::min);
        check(
                rights >= division.smallShare() && sum(shares) >= division.limit.most(),
                "%s refuses to spend %d of %s in a window, so the shares are at most %s",
                at,
                rights + 1,
                division.limit,
                shares);
    }

    private static Map<ReplicaId, Long> each(Division division, long share) {
        var shares = new TreeMap<ReplicaId, Long>();
        division.hubs.forEach(hub -> shares.put(hub, share));
        return shares;
    }

    private static long sum(Map<ReplicaId, Long> shares) {
        return shares.values().stream().mapToLong(it -> it).sum();
    }
}
