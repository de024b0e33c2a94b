package io.minidote.server.clients;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Requests that wait until the replica's clock covers theirs. Each is indexed by the first entry
/// that is missing, so a search for ready requests does not visit the others.
final class ClockWaiters {

    /// @param number distinguishes requests with the same deadline
    /// @param replica the replica whose events are missing
    /// @param counter the last event of it that the request needs
    private record Waiting(
            Input.SessionRequest request, long number, ReplicaId replica, long counter) {}

    private static final Comparator<Waiting> BY_DEADLINE =
            Comparator.comparing((Waiting waiting) -> waiting.request().deadline())
                    .thenComparingLong(Waiting::number);

    private static final Comparator<Waiting> BY_COUNTER =
            Comparator.comparingLong(Waiting::counter).thenComparingLong(Waiting::number);

    /// The waiting requests by the replica whose events are missing; no set is empty.
    private final Map<ReplicaId, TreeSet<Waiting>> lacking = new TreeMap<>();

    /// The waiting requests by deadline.
    private final TreeSet<Waiting> deadlines = new TreeSet<>(BY_DEADLINE);

    private long next;

    int size() {
        return deadlines.size();
    }

    void add(Input.SessionRequest request, VectorClock clock) {
        var lacks = clock.lacking(request.atLeast());
        var replica = lacks.replicas().getFirst();
        var waiting = new Waiting(request, next++, replica, lacks.get(replica));
        deadlines.add(waiting);
        lacking.computeIfAbsent(replica, _ -> new TreeSet<>(BY_COUNTER)).add(waiting);
    }

    /// Removes and returns the requests whose clocks `clock` covers.
    List<Input.SessionRequest> ready(VectorClock clock) {
        var ready = new ArrayList<Input.SessionRequest>();
        if (deadlines.isEmpty()) {
            return ready;
        }
        for (var replica : List.copyOf(lacking.keySet())) {
            var here = lacking.getOrDefault(replica, new TreeSet<>(BY_COUNTER));
            while (!here.isEmpty() && here.getFirst().counter() <= clock.get(replica)) {
                var waiting = here.getFirst();
                remove(waiting);
                if (clock.covers(waiting.request().atLeast())) {
                    ready.add(waiting.request());
                } else {
                    add(waiting.request(), clock);
                }
            }
        }
        return ready;
    }

    /// Removes and returns the requests whose deadline has passed.
    List<Input.SessionRequest> late(Instant now) {
        var late = new ArrayList<Input.SessionRequest>();
        while (!deadlines.isEmpty() && !deadlines.getFirst().request().deadline().isAfter(now)) {
            var waiting = deadlines.getFirst();
            remove(waiting);
            late.add(waiting.request());
        }
        return late;
    }

    /// Removes and returns a request, if it waits. Searches all of them.
    Optional<Input.SessionRequest> remove(CallId id) {
        var found =
                deadlines.stream().filter(waiting -> waiting.request().id().equals(id)).findFirst();
        found.ifPresent(this::remove);
        return found.map(Waiting::request);
    }

    private void remove(Waiting waiting) {
        deadlines.remove(waiting);
        lacking.computeIfPresent(
                waiting.replica(),
                (_, here) -> {
                    here.remove(waiting);
                    return here.isEmpty() ? null : here;
                });
    }
}
