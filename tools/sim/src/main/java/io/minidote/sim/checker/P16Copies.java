package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.CopyRule;
import io.minidote.replica.Response;
import io.minidote.sim.workload.Pile;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An acknowledged update has reached the disks of `write.copies` nodes at `write.sites` sites.
///
/// Looked at: the replies to updates even if they change nothing, against the syncs of all disks.
final class P16Copies extends Checker {
    /// Of the running replicas.
    private final Map<ReplicaId, CopyRule> rules = new HashMap<>(); // never iterated

    private final Map<String, String> sites = new HashMap<>(); // never iterated

    /// The latest synced event of each origin, by the name of the node.
    private final Map<String, Map<ReplicaId, Long>> synced = new TreeMap<>();

    /// A batch has the clock of its last turn. If that turn has only refusals, it waits for no
    /// copies.
    private Event.@Nullable Request refusedEnd;

    P16Copies() {
        super("P16 copies");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.CopiesRequired(var at, var rule) -> {
                rules.put(at, rule);
                sites.put(at.name(), rule.site());
            }
            case Event.Stopped(var at) -> rules.remove(at);
            case Event.Started(var at, _, var recovered, _) ->
                    recovered.forEach((origin, counter) -> synced(at, origin, counter));
            case Event.Adopted(var at, var clock) ->
                    clock.forEach((origin, counter) -> synced(at, origin, counter));
            case Event.Persisted(var at, var frame) ->
                    synced(at, frame.first().replica(), frame.last());

            case Event.EndRefused(var request) -> refusedEnd = request;
            case Event.Answered answered when excused(answered.request().equals(refusedEnd)) -> {}
            case Event.Answered(var at, var request, Response.Updated(var clock, var result), _)
                    when !request.marks().isEmpty()
                            || request.id().isPresent()
                            || needsCopies(request.kind(), result) ->
                    acknowledged(at, clock);
            default -> {}
        }
    }

    /// Patterns of strong keys and reissues are administration. A consumer may cancel its wait. A
    /// read of the newest strong writes is asked as an update, and has an empty result.
    private static boolean needsCopies(Event.Kind kind, Object result) {
        return switch (kind) {
            case STRONG, AGAIN -> false;
            case TAKE -> !result.equals(Pile.NOTHING);
            default -> !result.equals(Bytes.EMPTY);
        };
    }

    private void synced(ReplicaId at, ReplicaId origin, long counter) {
        synced.computeIfAbsent(at.name(), _ -> new HashMap<>()).merge(origin, counter, Math::max);
    }

    private void acknowledged(ReplicaId at, VectorClock clock) {
        var rule = rules.getOrDefault(at, CopyRule.LOCAL);
        if (rule.isLocal()) {
            return;
        }
        var nodes =
                synced.entrySet().stream()
                        .filter(disk ->
                                clock.replicas().stream()
                                        .allMatch(origin ->
                                                disk.getValue().getOrDefault(origin, 0L)
                                                        >= clock.get(origin)))
                        .map(Map.Entry::getKey)
                        .toList();
        check(
                nodes.size() >= rule.copies()
                        && nodes.stream()
                                        .filter(sites::containsKey)
                                        .map(sites::get)
                                        .distinct()
                                        .count()
                                >= rule.sites(),
                "%s acknowledged %s under %s, and only %s have synced it",
                at,
                clock,
                rule,
                nodes);
    }
}
