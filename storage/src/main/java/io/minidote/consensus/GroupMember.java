package io.minidote.consensus;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.consensus.GroupMessage.Presence;
import io.minidote.replica.GroupPlan;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Input;
import io.minidote.storage.Disk;
import io.minidote.storage.DiskFull;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A member's part in one group. Every member learns the leader and the voters; a member with a
/// seat also runs a [GuardedRaft].
final class GroupMember {

    private static final long PRESENCE_MILLIS = 400;
    private static final long SILENCE_MILLIS = GuardedRaft.SILENCE_SECONDS * 1000L;

    /// The longest time for which the founder takes no proposals while it adds voters.
    private static final long FOUNDING_MILLIS = 10_000;

    /// The pause of a seat that has found the disk full.
    private static final long RETRY_MILLIS = 3000;

    private static final long NEVER = Long.MAX_VALUE;

    private final ReplicaId self;
    private final Disk disk;
    private final GroupOptions options;
    private final Random random;
    private final Group.Host host;
    private final BooleanSupplier mayLead;

    /// The members that have been heard lately, and this one.
    private final Map<ReplicaId, Presence> present = new TreeMap<>();

    private final Map<ReplicaId, Long> heardAt = new TreeMap<>();
    private GroupPlan plan;

    /// The newest committed seats that any member has reported.
    private Seats seats;

    private long seat = Presence.NO_SEAT;
    private @Nullable GuardedRaft participant;
    private @Nullable GroupStatus status;
    private List<String> unknownVoters = List.of();
    private boolean wasReady;
    private long foundingUntil;
    private long nextPresence;

    /// The time to read the store, or [#NEVER] if it has been read.
    private long openAt;

    GroupMember(
            ReplicaId self,
            Disk disk,
            GroupOptions options,
            Random random,
            Group.Host host,
            BooleanSupplier mayLead,
            GroupPlan plan) {
        this.self = self;
        this.disk = disk;
        this.options = options;
        this.random = random;
        this.host = new RelayingHost(host, () -> this.plan);
        this.mayLead = mayLead;
        this.plan = plan;
        seats = Seats.foundedBy(plan.founder());
    }

    boolean isOf(ReplicaId group) {
        return plan.group().equals(group);
    }

    void follow(GroupPlan next) throws IOException {
        plan = next;
        var unknown = options.unknown(plan.members());
        if (!unknown.isEmpty() && !unknown.equals(unknownVoters)) {
            host.warn("strong.voters has names that no member has: " + String.join(", ", unknown));
        }
        unknownVoters = unknown;
        nextPresence = 0;
        tick();
    }

    void propose(Bytes entry) throws IOException {
        if (participant != null) {
            participant.propose(entry);
            reconcile(false);
        }
    }

    void release(long upTo) {
        if (participant != null) {
            participant.release(upTo);
        }
    }

    void receive(ReplicaId from, GroupMessage message) throws IOException {
        switch (message) {
            case Presence presence -> {
                heardAt.put(from, host.millis());
                var before = present.put(from, presence);
                if (before == null) {
                    nextPresence = 0;
                }
                learn(presence.seats());
                reconcile(!presence.equals(before));
            }
            case GroupMessage.Raft raft -> {
                if (!raft.to().replica().equals(self)) {
                    return; // it is for an earlier replica of this node
                }
                if (raft.admits() && raft.to().number() > seat && openAt == NEVER) {
                    start(new SeatStore(disk, options.fileBytes(), plan.group(), raft.to()));
                }
                if (participant != null && raft.to().number() == seat) {
                    participant.receive(raft);
                    reconcile(false);
                }
            }
        }
    }

    void tick() throws IOException {
        var now = host.millis();
        if (now >= openAt) {
            open();
        }
        if (participant != null) {
            participant.runTimers();
        }
        var own = present.get(self);
        reconcile(now >= nextPresence || own == null || own.mayLead() != mayLead.getAsBoolean());
    }

    /// A founder that has lost its file must not found the group a second time.
    private void open() throws IOException {
        openAt = NEVER;
        seat = Presence.NO_SEAT;
        var found = SeatStore.find(disk, options.fileBytes(), plan.group(), self);
        if (found.isPresent()) {
            start(found.get());
        } else if (plan.founder().equals(self) && !host.hasBegun(plan.group())) {
            foundingUntil = host.millis() + FOUNDING_MILLIS;
            start(new SeatStore(disk, options.fileBytes(), plan.group(), new Seat(self, 0)));
        }
    }

    private void start(SeatStore store) throws IOException {
        stop();
        seat = store.seat().number();
        participant = new GuardedRaft(plan, options, store, random, host);
    }

    void stop() throws IOException {
        if (participant != null) {
            participant.store().close();
            participant = null;
        }
    }

    private void learn(Seats reported) {
        if (reported.index() > seats.index()) {
            seats = reported;
        }
    }

    /// Draws the consequences of a call, if it has changed more than the log.
    private void reconcile(boolean hasChanged) throws IOException {
        var running = participant;
        if (hasChanged
                || running != null
                        && (running.takeChange()
                                || running.store().hasFailed()
                                || running.isReady() != wasReady)) {
            var now = host.millis();
            heardAt.values().removeIf(at -> now - at > SILENCE_MILLIS);
            present.keySet().removeIf(other -> !other.equals(self) && !heardAt.containsKey(other));
            checkParticipant();
            announce(now);
            if (participant != null) {
                participant.changeSeats(plan, present);
                checkParticipant();
            }
            report(now);
        }
    }

    private void checkParticipant() throws IOException {
        var running = participant;
        if (running == null) {
            return;
        }
        try {
            running.store().check();
        } catch (DiskFull full) {
            host.warn("no vote for now: " + full.getMessage());
            stop();
            openAt = host.millis() + RETRY_MILLIS;
            return;
        }
        learn(running.seats());
        if (seats.hasEnded(running.store().seat())) {
            stop();
        } else if (running.hasStopped()) {
            throw new IOException("the group of strong keys has failed at " + self);
        }
    }

    private void announce(long now) {
        var own =
                new Presence(
                        plan.group(),
                        seat,
                        plan.members().contains(self) && options.admits(self),
                        mayLead.getAsBoolean(),
                        participant == null ? 0 : participant.term(),
                        participant != null && participant.leads(),
                        seats);
        if (!own.equals(present.put(self, own)) || now >= nextPresence) {
            nextPresence = now + PRESENCE_MILLIS;
            var others = new TreeSet<>(plan.reachable());
            others.addAll(heardAt.keySet());
            // Only a greeting tells that a member is complete, and greetings are not relayed.
            others.addAll(plan.relayed());
            others.remove(self);
            var bytes = own.bytes();
            others.forEach(other -> host.send(other, bytes));
        }
    }

    /// An admission that is not committed holds only in the term of its leader.
    private boolean hasSeat(long newestTerm) {
        return participant != null
                && (seats.all().contains(participant.store().seat())
                        || participant.term() == newestTerm);
    }

    private SortedSet<ReplicaId> pendingVoters() {
        var effective = participant == null ? seats : participant.effectiveSeats();
        return effective.index() > seats.index() && !effective.voters().equals(seats.voters())
                ? effective.votingReplicas()
                : new TreeSet<>();
    }

    private void report(long now) {
        var term = participant == null ? 0 : participant.term();
        var leader = participant == null ? Optional.<ReplicaId>empty() : participant.leader();
        for (var each : present.entrySet()) {
            if (each.getValue().leads()
                    && each.getValue().term() > term
                    && !each.getKey().equals(self)) {
                term = each.getValue().term();
                leader = Optional.of(each.getKey());
            }
        }
        var voters = seats.votingReplicas();
        if (voters.size()
                >= VoterDecision.wanted(
                        plan.reachable().stream().filter(options::admits).count())) {
            foundingUntil = 0;
        }
        wasReady = participant != null && participant.isReady();
        var next =
                new GroupStatus(
                        plan.group(),
                        term,
                        leader,
                        voters,
                        wasReady && leader.equals(Optional.of(self)) && now >= foundingUntil,
                        !voters.contains(self) && hasSeat(term),
                        pendingVoters());
        if (!next.equals(status)) {
            status = next;
            host.tell(new Input.GroupChanged(next));
        }
    }
}
