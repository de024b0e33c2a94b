package io.minidote.server.integrity;

import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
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

    /// The peers that have compared since they were last unreachable.
    private final Set<ReplicaId> compared = new TreeSet<>();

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
        compared.clear();
        until = now.plus(atMost);
        lastTick = now;
        isRunUnannounced = true; // also alone: this may be a copy from before the first join
    }

    public boolean isRunUnannounced() {
        return isRunUnannounced;
    }

    public void runAnnounced() {
        isRunUnannounced = false;
    }

    public boolean isUncompared(ReplicaId member) {
        return !compared.contains(member);
    }

    /// A member is unreachable. Meanwhile it may receive other updates from a copy of this replica.
    public void unreachable(ReplicaId member) {
        compared.remove(member);
    }

    /// A member has compared: everything that it has of this replica is here.
    public void passed(ReplicaId member, Instant now) {
        if (compared.add(member)) {
            compared.removeIf(it -> it.name().equals(member.name()) && !it.equals(member));
        }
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

    public boolean isNameInUse() {
        return isNameInUse;
    }

    public void tick(Instant now) {
        if (!awaited.isEmpty() && now.isAfter(lastTick.plus(LONGEST_TICK))) {
            until = until.plus(Duration.between(lastTick, now).minus(LONGEST_TICK));
        }
        lastTick = now;
        if (!isNameInUse && !now.isBefore(until)) {
            awaited.clear();
        }
    }

    public boolean isPassed() {
        return awaited.isEmpty();
    }

    public String progress() {
        return isNameInUse
                ? "another node runs under this name: this data may be a copy of its data"
                : "asking %s whether this data is the latest of this replica".formatted(awaited);
    }
}
