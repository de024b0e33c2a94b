package io.minidote.server.members;

import io.minidote.clock.ReplicaId;
import io.minidote.server.data.Contents;
import io.minidote.server.knowledge.Known;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Lets the neighbours of a dead scoped edge hand in its writes before a hub replaces or forgets
/// it. The cut does not wait for them, so later these writes would be lost. Only an operator gives
/// them up.
final class NeighbourWait {

    /// The greetings in which a neighbour at another hub begins to hand in writes.
    private static final int DETOUR = 15;

    /// @param events the number of delivered events of the dead edge
    /// @param missed the latest time at which that number has changed, or a neighbour was awaited
    private record Wait(long events, Instant missed) {}

    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Contents data;

    /// By the dead edges.
    private final Map<ReplicaId, Wait> waits = new TreeMap<>();

    NeighbourWait(Presence peers, Times time, Known knowledge, Contents data) {
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
    }

    /// Why a member is not forgotten without force.
    Optional<String> keepsMember(ReplicaId dead) {
        return awaited(dead)
                .map(neighbour ->
                        "%s: let it call a hub first, or force it and lose them"
                                .formatted(mayHave(neighbour, dead)));
    }

    /// Why an edge without data may not take the place of its predecessor yet.
    Optional<String> keepsOut(ReplicaId joiner) {
        var membership = data.membership();
        waits.keySet().removeIf(dead -> !membership.remains(dead));
        return membership.remaining().stream()
                .filter(member -> member.name().equals(joiner.name()))
                .flatMap(dead -> delay(dead).stream())
                .findFirst();
    }

    private Optional<String> delay(ReplicaId dead) {
        var now = time.steady();
        var events = data.delivered().get(dead);
        var awaited = awaited(dead);
        var wait = waits.get(dead);
        if (wait == null || wait.events() != events || awaited.isPresent()) {
            wait = new Wait(events, now);
            waits.put(dead, wait);
        }
        if (awaited.isEmpty() && now.isBefore(wait.missed().plus(time.greetings(DETOUR)))) {
            awaited = neighbours(dead).stream().filter(it -> !peers.reaches(it)).findFirst();
        }
        return awaited.map(neighbour ->
                "%s: let %s call a hub, or run minidote forget --force %s at a hub and lose them"
                        .formatted(mayHave(neighbour, dead), neighbour.name(), dead.name()));
    }

    /// A neighbour that is at no hub, or that reports more events of the dead edge than are here.
    private Optional<ReplicaId> awaited(ReplicaId dead) {
        return neighbours(dead).stream()
                .filter(it ->
                        knowledge.reported(it).get(dead) > data.delivered().get(dead)
                                || !peers.reaches(it) && !peers.isAlive(it))
                .findFirst();
    }

    private List<ReplicaId> neighbours(ReplicaId dead) {
        var membership = data.membership();
        if (peers.isEdge() || !membership.isScoped(dead) || !membership.remains(dead)) {
            return List.of();
        }
        return membership.siteOf(dead).stream()
                .filter(it -> !it.name().equals(dead.name()) && !peers.hasSuccessor(it))
                .toList();
    }

    private static String mayHave(ReplicaId neighbour, ReplicaId dead) {
        return "%s may have writes of %s that no hub has".formatted(neighbour.name(), dead);
    }
}
