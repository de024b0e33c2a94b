package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import io.minidote.replica.Status;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Each removal ends by itself, although the members only visit a hub in turns and are replaced all
/// the time. No member has events beyond its cut.
///
/// A removal must have ended at the hub when each member that remains since its begin has visited
/// twice: once to report, and once to bring or fetch the end. If one of them goes before its first
/// visit, the others have to report on that one instead, and the count begins again.
///
/// A member that has reported on a replica must stay within the cut. It is excused only if it knows
/// a member that the retiring one did not know: the state of such a member raises the cut. The same
/// holds for a member that the retiring one took for excused, although the leaving replica has
/// admitted it too.
///
/// The removal of an edge waits for no edge of another site. These stay within the cut although
/// they have not reported. A scoped edge may have more, and must have started over when the cluster
/// is quiet.
final class RemovalsEnd extends Checker {

    private static final int VISITS = 2;

    /// @param known the members of the retiring replica, at the time at which it retired `of`
    /// @param excused the members that have joined after the first reports on `of`
    private record Cut(ReplicaId of, long at, Membership known, List<ReplicaId> excused) {}

    /// For each open removal, the visits of the members that remained at its begin. If all of these
    /// have gone, the present members take their place.
    private final Map<ReplicaId, Map<ReplicaId, Integer>> visits = new TreeMap<>();

    /// The replicas on which each member has reported.
    private final Map<ReplicaId, Set<ReplicaId>> reported = new HashMap<>();

    /// The members that each replica has admitted.
    private final Map<ReplicaId, Set<ReplicaId>> admitted = new HashMap<>();

    private final Map<ReplicaId, View> views = new TreeMap<>();
    private final List<Cut> cuts = new ArrayList<>();

    RemovalsEnd() {
        super("removals end");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Visited(var hub, var present, _) -> visited(hub, present);
            case Event.Appended(var at, var tagged)
                    when tagged.payload() instanceof Transaction.Ceased(var upTo)
                            && !tagged.first().replica().equals(at) ->
                    reported.computeIfAbsent(tagged.first().replica(), _ -> new HashSet<>())
                            .addAll(upTo.keySet());
            case Event.Appended(_, var tagged)
                    when tagged.payload() instanceof Transaction.Joined(var joiner, _, _) ->
                    admitted.computeIfAbsent(tagged.first().replica(), _ -> new HashSet<>())
                            .add(joiner);
            case Event.ForgottenWithoutDistantEdges(var edge, var hubs) ->
                    hubs.forEach(hub ->
                            check(
                                    hub.view().membership().retired().containsKey(edge),
                                    "%s is not retired at %s, although all hubs and its site are running; the reports are %s",
                                    edge,
                                    hub.at(),
                                    hub.view().membership().leaving()));
            case Event.Published(var at, var view) -> published(at, view);
            case Event.Healed(var outcomes) ->
                    outcomes.stream()
                            .filter(it -> Shops.isScoped(it.view()))
                            .forEach(it ->
                                    check(
                                            it.view()
                                                    .membership()
                                                    .cutOff(it.view().clock())
                                                    .isEmpty(),
                                            "%s keeps events beyond a cut: %s",
                                            it.at(),
                                            it.view().clock()));
            case Event.Stopped(var at) -> views.remove(at);
            case Event.Lost(var at, _) -> reported.remove(at);
            default -> {}
        }
    }

    private void visited(ReplicaId hub, List<Status> present) {
        var membership =
                present.stream()
                        .filter(status -> status.self().equals(hub))
                        .findFirst()
                        .orElseThrow()
                        .membership();
        for (var leaver : membership.leaving().keySet()) {
            visits.putIfAbsent(leaver, new TreeMap<>());
        }
        visits.forEach((leaver, counts) -> {
            if (counts.entrySet().stream()
                    .anyMatch(it -> it.getValue() == 0 && !membership.remains(it.getKey()))) {
                counts.replaceAll((_, _) -> 0);
            }
            counts.keySet().retainAll(membership.remaining());
            if (counts.isEmpty()) {
                membership.remaining().forEach(member -> counts.put(member, 0));
            }
            present.forEach(status -> counts.computeIfPresent(status.self(), (_, n) -> n + 1));
            if (counts.values().stream().allMatch(count -> count >= VISITS)) {
                check(
                        membership.retired().containsKey(leaver),
                        "%s is still leaving at %s after the visits %s; the reports are %s",
                        leaver,
                        hub,
                        counts,
                        membership.leaving());
            }
        });
    }

    private void published(ReplicaId at, View view) {
        var before = views.put(at, view);
        var membership = view.membership();
        if (before != null && before.membership() != membership) {
            membership
                    .retired()
                    .forEach((replica, retirement) -> {
                        if (retirement.by().replica().equals(at)
                                && !before.membership().retired().containsKey(replica)) {
                            var excused =
                                    membership.members().stream()
                                            .filter(it ->
                                                    before.membership()
                                                            .excused(it)
                                                            .contains(replica))
                                            .toList();
                            var cut = new Cut(replica, retirement.at(), membership, excused);
                            cuts.add(cut);
                            views.forEach((member, its) -> requireWithin(cut, member, its));
                        }
                    });
        }
        cuts.forEach(cut -> requireWithin(cut, at, view));
    }

    private boolean raisesCut(Cut cut, ReplicaId member) {
        return !cut.known().contains(member) && !cut.known().isForgotten(member)
                || cut.excused().contains(member)
                        && admitted.getOrDefault(cut.of(), Set.of()).contains(member);
    }

    private void requireWithin(Cut cut, ReplicaId member, View view) {
        var count = view.clock().get(cut.of());
        if (count > cut.at()
                && cut.known().remains(member)
                && view.membership().remains(member)
                && (reported.getOrDefault(member, Set.of()).contains(cut.of())
                        || view.membership().isEdge(member)
                                && !Shops.isScoped(view)
                                && cut.known().isOrWasEdge(cut.of())
                                && !cut.excused().contains(member))) {
            require(
                    excused(
                            view.membership().members().stream()
                                    .anyMatch(other -> raisesCut(cut, other))),
                    "%s has %d events of %s, which was retired after %d",
                    member,
                    count,
                    cut.of(),
                    cut.at());
        }
    }
}
