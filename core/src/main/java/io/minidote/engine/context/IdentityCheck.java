package io.minidote.engine.context;

import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Whether this replica may continue with the id that its data has.
///
/// A disk does not show that it was copied or restored: a copy of a volume has the same bytes and
/// inodes, and may be on the same machine. But the other members can tell. They know updates of
/// this replica that the copy lacks, or different ones, or they hear the original. So a replica
/// that starts with data issues nothing before each member has compared what it has of this replica
/// ([io.minidote.membership.RunHistory]).
///
/// It waits only briefly for unreachable members. A replica that is cut off must work on its own,
/// and compares when they are back. It does wait briefly even if it hears none: after a power cut
/// all members start together.
///
/// Example: b's volume is restored from yesterday. b would give today's next update a dot that a
/// and c know since yesterday, and they would take it for the old one. a's greeting says how much
/// of b it has, and b continues as a new replica.
public final class IdentityCheck {

    /// Time to wait for the other members once one of them has compared.
    private static final Duration AFTER_FIRST = Duration.ofSeconds(1);

    /// A longer pause of this replica counts only this much: it could hear no member meanwhile.
    private static final Duration LONGEST_TICK = Duration.ofSeconds(1);

    private final Set<ReplicaId> awaited = new TreeSet<>();

    /// Maximum time for which a reachable member is waited for.
    private static final Duration COMPARING = Duration.ofSeconds(10);

    /// The members that have not compared since they were last unreachable, each with the end of
    /// the wait for it.
    private final Map<ReplicaId, Instant> uncompared = new TreeMap<>();

    /// Whether any of these waits may have an end. That for an unreachable member has none.
    private boolean hasEnds;

    /// A member that knows this replica sends a comparison behind each greeting. After this number
    /// of greetings none will come, even if one was lost.
    private static final int GREETINGS = 3;

    /// The uncompared members whose latest greeting had no event of this replica, each with the
    /// number of greetings that are still awaited.
    private final Map<ReplicaId, Integer> blank = new TreeMap<>();

    /// The uncompared members that take this replica for a copy. They need no data to know it.
    private final Set<ReplicaId> accusers = new TreeSet<>();

    /// The members at the start, and the peers that have been heard since. It is empty once a
    /// member has compared.
    private final SortedSet<ReplicaId> met = new TreeSet<>();

    private Instant until = Instant.EPOCH;
    private Instant lastTick = Instant.EPOCH;

    /// Whether members hear another node under this replica's name.
    private boolean isNameInUse;

    /// Whether the members have yet to be told that a run has begun.
    private boolean isRunUnannounced;

    /// The own events that all members had before this start. Later reports prove nothing, because
    /// they may count the events of a copy.
    private long stableAtStart;

    private Optional<Copy> copy = Optional.empty();

    public void stableAtStart(long events) {
        stableAtStart = events;
    }

    long stableAtStart() {
        return stableAtStart;
    }

    /// @param others the other members
    /// @param isAwaited whether the start waits for one of them. A hub waits for no edge
    /// @param atMost time to wait for them if none is reachable
    public void begin(
            Collection<ReplicaId> others,
            Predicate<ReplicaId> isAwaited,
            Duration atMost,
            Instant now) {
        others.stream().filter(isAwaited).forEach(awaited::add);
        others.forEach(this::unreachable);
        met.addAll(others);
        until = now.plus(atMost);
        lastTick = now;
        isRunUnannounced = !others.isEmpty();
    }

    public boolean isRunUnannounced() {
        return isRunUnannounced;
    }

    public void runAnnounced() {
        isRunUnannounced = false;
    }

    public boolean isUncompared(ReplicaId member) {
        return uncompared.containsKey(member);
    }

    /// A member is unreachable. Meanwhile it may receive other updates from a copy of this replica.
    public void unreachable(ReplicaId member) {
        uncompared.put(member, Instant.MAX);
        blank.remove(member);
    }

    /// A member has found that this replica is a copy. It gets no data while that claim stands.
    public void accusedBy(ReplicaId member) {
        unreachable(member);
        accusers.add(member);
    }

    /// A peer of this cluster has sent a message. An earlier copy of a disk doesn't know the
    /// members that have joined since. So until one member has compared, each new peer has to
    /// compare too.
    public void met(ReplicaId peer, Instant now) {
        if (!met.isEmpty() && met.add(peer)) {
            uncompared.put(peer, now.plus(COMPARING));
            hasEnds = true;
        }
    }

    /// A member is reachable, and has to compare.
    ///
    /// @param count the number of this replica's events that the member has
    /// @param hasData whether it has any events. Without them it can't compare
    public void heard(ReplicaId member, long count, boolean hasData, Instant now) {
        if (count == 0 && isUncompared(member)) {
            blank.put(member, hasData ? Math.max(0, blank.getOrDefault(member, GREETINGS) - 1) : 0);
        } else {
            blank.remove(member);
        }
        uncompared.computeIfPresent(
                member, (_, end) -> end.equals(Instant.MAX) ? now.plus(COMPARING) : end);
        hasEnds |= isUncompared(member);
    }

    /// Whether a member may receive data before it has compared. Without an event of this replica
    /// it may need that data to learn of this replica at all.
    boolean isExempt(ReplicaId member) {
        return isPassed()
                && blank.getOrDefault(member, GREETINGS) == 0
                && !accusers.contains(member);
    }

    /// A member has compared: everything that it has of this replica is here.
    ///
    /// @param isEdge whether it is an edge, whose knowledge may be as old as a copy
    public void passed(ReplicaId member, boolean isEdge, Instant now) {
        if (!isEdge) {
            met.clear();
        }
        uncompared.remove(member);
        accusers.remove(member);
        if (awaited.remove(member)) {
            var soon = now.plus(AFTER_FIRST);
            until = soon.isBefore(until) ? soon : until;
        }
    }

    /// The proof that the data of an edge is a copy.
    ///
    /// @param common the number of own events that it shares with the original
    public record Copy(String why, long common) {}

    /// A neighbour has shown that this edge runs on a copy. Only a hub could admit its successor.
    /// So it serves until it has an uplink, and exchanges no updates.
    void foundCopy(Copy found) {
        if (copy.filter(known -> known.common() <= found.common()).isEmpty()) {
            copy = Optional.of(found);
        }
    }

    public Optional<Copy> copy() {
        return copy;
    }

    public void nameInUse(boolean isInUse) {
        isNameInUse = isInUse;
    }

    boolean isNameInUse() {
        return isNameInUse;
    }

    public void tick(Instant now) {
        if (!awaited.isEmpty() && now.isAfter(lastTick.plus(LONGEST_TICK))) {
            until = until.plus(Duration.between(lastTick, now).minus(LONGEST_TICK));
        }
        lastTick = now;
        if (hasEnds) {
            uncompared.values().removeIf(end -> !now.isBefore(end));
            hasEnds = uncompared.values().stream().anyMatch(Instant.MAX::isAfter);
        }
        if (!isNameInUse && !now.isBefore(until)) {
            awaited.clear();
        }
    }

    public boolean isPassed() {
        return awaited.isEmpty();
    }

    String progress() {
        return isNameInUse
                ? "another node runs under this name: this data may be a copy of its data"
                : "asking %s whether this data is the latest of this replica".formatted(awaited);
    }
}
