package io.minidote.sim.options;

import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.sim.tally.Tally;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A feature of the database or a kind of fault, which a run has or lacks.
///
/// Each is drawn from the seed and its own name. So a new constant changes only the runs that have
/// it.
public enum Feature {
    STRONG_KEYS(45, Count.STRONG_DECIDED),
    MANY_SESSIONS(35, Count.UPDATED),
    FEW_OBJECTS(30, Count.UPDATED),
    RIVALS(30, Count.RIVAL_UPDATED),
    DOCUMENTS(40, "no item is lost"),
    DOCUMENT_CONFLICTS(25, "no update vanishes"),
    WHOLE_COPIES(20, Count.COPIED_IN_BULK),
    EXPIRY(40, Count.MORTAL_UPDATED),
    EVICTION(30, Count.EVICTED),
    MEMORY_LIMIT(30, Count.OUT_OF_MEMORY),
    MEMORY_LIMIT_FOR_PEERS(20, Count.PEERS_HELD_BACK),
    MERGES_IN_PLACE(35, Count.MERGED_BY_REPLAY, Count.MERGED_BY_KEYS),
    QUEUES(40, Count.TAKEN),
    STREAMS(30, "nothing unread"),
    WATCHES(50, Count.HEARD),
    WATCHED_KEYS(15, Count.WATCHED_KEY_CHANGED),
    CHANGE_FEED(30, "a copy ends equal"),
    EARLIER_VIEWS(25, Count.VIEW_REVISITED),
    BOUNDED_COUNTERS(40, Count.SOLD),
    PIPELINES(40, Count.PIPELINED),
    RATE_LIMITS(30, "within the limit"),
    MOVE_HOLD(30, Count.WRITES_HELD),
    FAILOVER(30, "P15 failover"),
    WRITE_COPIES(15, "P16 copies"),
    MIXED_RELEASES(25, Count.EARLIER_RELEASE_STARTED),
    PACED_PUSHES(30, Count.PUSHES_PACED),
    TABLES(25, Count.STARTED_WITH_TABLES),
    OTHER_LIMITS(35, Count.LIMITS_DRAWN),
    BUSY_WRITER(30, Count.TURN_CUT),
    SITES(35, Count.UPDATES_FORWARDED),
    EDGES(20, Count.EDGE_CONNECTED),

    SLOW_LINKS(15, Count.MESSAGE_QUEUED),
    UNRELIABLE_LINKS(50, Count.MESSAGE_LOST, Count.MESSAGE_REPEATED, Count.MESSAGE_LATE),
    DAMAGED_MESSAGES(40, Count.MESSAGE_ALTERED, Count.CHUNK_ALTERED),
    WRONG_ROUTES(25, Count.ROUTE_ALTERED),
    CUTS(60, Count.LINK_CUT, Count.LINK_CUT_ONE_WAY, Count.REPLICA_CUT_OFF, Count.PARTITIONED),
    TRANSFER_FAULTS(40, Count.DONOR_SLOW, Count.TRANSFER_INTERRUPTED),
    CRASHES(60, Count.POWER_LOST, Count.PROCESS_KILLED),
    FREEZES(20, Count.PROCESS_FROZEN),
    SLEEPS(10, Count.MACHINE_SLEPT),
    LINK_REPORTS(50, Count.NAME_IN_USE, Count.DONOR_DOWN),
    WEAK_SYNC(10, Count.STARTED_WITH_WEAK_SYNC),
    STABLE_POINTS(30, Count.STABILITY_RESTORED),
    DISK_ERRORS(50, Count.SYNC_FAILED, Count.WRITE_FAILED),
    FULL_DISKS(50, Count.DISK_FULL),
    DAMAGED_DISKS(25, Count.DISK_DAMAGED),
    CLOCK_JUMPS(50, Count.CLOCK_JUMPED_AHEAD, Count.CLOCK_JUMPED_BACK),
    WRONG_CLOCKS(15, Count.CLOCK_HOURS_AHEAD, Count.CLOCK_HOURS_BEHIND),
    SKEWED_CLUSTER_TIME(5, Count.WRONG_MAJORITY_STOPPED),
    JOINS(40, Count.NODE_JOINED),
    LEAVES(50, Count.LEFT, Count.STAYED),
    SIMULTANEOUS_COMMANDS(20, "one member stays"),
    YEARS(20, Count.VISITED),
    LOST_DISKS(40, Count.DISK_WIPED, Count.NODE_DESTROYED),
    COPIED_DISKS(40, Count.DISK_RESTORED, Count.DISK_COPIED),
    IDENTITY_CHECKS(20, Count.IDENTITY_CHECKED),
    FORKS(15, Count.FORKED),
    FORGETTING(40, Count.GIVEN_UP, Count.GIVEN_UP_EACH_OTHER);

    private final int percent;

    @SuppressWarnings("ImmutableEnumChecker") // a function without state
    private final Predicate<Tally> hasOccurred;

    /// @param percent the share of the seeds that draw it
    /// @param signs the events of which one shows that it has occurred
    Feature(int percent, Count... signs) {
        this.percent = percent;
        hasOccurred = tally -> Stream.of(signs).anyMatch(sign -> tally.of(sign) > 0);
    }

    /// @param promise that of the checker whose checks show that it has occurred
    Feature(int percent, String promise) {
        this.percent = percent;
        hasOccurred = tally -> tally.checks().getOrDefault(promise, 0L) > 0;
    }

    public boolean isDrawnBy(long seed) {
        return chance(seed).split().percent(percent);
    }

    /// Random numbers that no other part of the run uses.
    public Chance chance(long seed) {
        return new Chance(new Chance(seed).seed() + name().hashCode());
    }

    /// A run may end before a feature that it has drawn has any effect.
    public boolean hasOccurred(Tally ofRun) {
        return hasOccurred.test(ofRun);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
