package io.minidote.server.data;

import io.minidote.base.Durations;
import io.minidote.clock.ReplicaId;
import io.minidote.state.Location;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;

/// The rights of bounded counters that clients wanted to spend at this replica when it had too few.
/// For a while they are requested from others, and rights that are here are reserved for a retry.
///
/// After a crash they are forgotten, and a client is refused once more.
public final class RightsDemand {

    /// Maximum counters with missing rights; no rights are requested for others.
    public static final int MOST = 1_000;

    private static final class Want {
        private long n;
        private boolean isForEdge;
        private Instant until = Instant.EPOCH;
        private final Map<ReplicaId, Asked> asked = new HashMap<>(); // never iterated
    }

    /// @param times number of requests sent
    private record Asked(int times, Instant last) {
        static final Asked NEVER = new Asked(0, Instant.EPOCH);
    }

    /// Time for which the demand is kept for a retry of the client.
    private final Duration kept;

    /// Time after which a request counts as unanswered.
    private final Duration answered;

    private final Map<Location, Want> wants = new LinkedHashMap<>();

    /// Demands since the last [#takeNews].
    private final SequencedSet<Location> news = new LinkedHashSet<>();

    public RightsDemand(Duration answered) {
        this.answered = answered;
        kept = Durations.times(answered, 5);
    }

    public boolean isEmpty() {
        return wants.isEmpty();
    }

    /// @param n the number of rights that this replica needs; replaces the earlier demand
    public void add(Location counter, long n, Instant now) {
        if (wants.size() < MOST || wants.containsKey(counter)) {
            var want = wants.computeIfAbsent(counter, _ -> new Want());
            want.n = n;
            want.isForEdge = false;
            want.until = now.plus(kept);
            news.add(counter);
        }
    }

    /// Adds the demand of an edge at its uplink, unless clients here have one.
    public void addForEdge(Location counter, long n, Instant now) {
        if (ofClients(counter) == 0) {
            add(counter, n, now);
            find(counter).ifPresent(want -> want.isForEdge = true);
        }
    }

    /// The number of rights that the clients of this replica need.
    public long ofClients(Location counter) {
        return find(counter).filter(want -> !want.isForEdge).map(want -> want.n).orElse(0L);
    }

    /// A client has got the rights it wanted.
    public void remove(Location counter) {
        wants.remove(counter);
        news.remove(counter);
    }

    public void pass(Instant now) {
        wants.values().removeIf(want -> !want.until.isAfter(now));
        news.retainAll(wants.keySet());
    }

    /// The number of rights that this replica needs.
    public long at(Location counter) {
        return find(counter).map(want -> want.n).orElse(0L);
    }

    public List<Location> all() {
        return List.copyOf(wants.keySet());
    }

    /// Removes and returns the demands since the last call.
    public List<Location> takeNews() {
        var taken = List.copyOf(news);
        news.clear();
        return taken;
    }

    // --- replicas that were asked

    public int timesAsked(Location counter, ReplicaId holder) {
        return asked(counter, holder).times();
    }

    /// Whether a replica was asked so recently that an answer may still come.
    public boolean isAsked(Location counter, ReplicaId holder, Instant now) {
        var before = asked(counter, holder);
        return before.times() > 0 && now.isBefore(before.last().plus(answered));
    }

    public void asked(Location counter, ReplicaId holder, Instant now) {
        var more = new Asked(timesAsked(counter, holder) + 1, now);
        find(counter).ifPresent(want -> want.asked.put(holder, more));
    }

    private Asked asked(Location counter, ReplicaId holder) {
        return find(counter)
                .map(want -> want.asked.getOrDefault(holder, Asked.NEVER))
                .orElse(Asked.NEVER);
    }

    private Optional<Want> find(Location counter) {
        return Optional.ofNullable(wants.get(counter));
    }
}
