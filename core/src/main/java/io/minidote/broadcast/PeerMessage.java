package io.minidote.broadcast;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.near.NearMessage;
import io.minidote.scope.EdgeScope;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// A message between replicas. Any message may be lost, repeated or overtaken.
public sealed interface PeerMessage {

    /// Stands for the mark of a run that the sender does not know, or the receiver can't read.
    int NO_RUN = 0;

    /// The phase of the sender, if this is a greeting.
    default Optional<Phase> greetsAs() {
        return switch (this) {
            case Hello hello -> Optional.of(hello.phase());
            case Report report -> report.greeting().map(_ -> Phase.COMPLETE);
            default -> Optional.empty();
        };
    }

    /// A replica's progress towards membership.
    enum Phase {
        /// It has no data and belongs to no cluster.
        EMPTY,
        /// It knows its cluster, and fetches the data that it lacks.
        JOINING,
        /// Its join, and everything before it, has been delivered to it.
        COMPLETE
    }

    /// The sender's name and progress. Sent on connect and again from time to time.
    ///
    /// @param configured the names of all replicas the sender was configured with, itself included,
    ///   ascending: the lowest is the one it expects to found the cluster
    /// @param clock what the sender has
    /// @param addressee the replica that a sender without a cluster has heard under the receiver's
    ///   name, or the sender itself if it has heard none
    /// @param role that of the sender
    record Hello(
            Phase phase,
            List<String> configured,
            VectorClock clock,
            Optional<ReplicaId> addressee,
            Role role)
            implements PeerMessage {
        public Hello {
            configured = List.copyOf(configured);
        }

        public Hello(
                Phase phase,
                List<String> configured,
                VectorClock clock,
                Optional<ReplicaId> addressee) {
            this(phase, configured, clock, addressee, Role.HUB);
        }

        public Hello(Phase phase, List<String> configured, VectorClock clock) {
            this(phase, configured, clock, Optional.empty());
        }
    }

    /// Asks a complete member to broadcast the sender's join.
    ///
    /// @param brings what the sender has from an earlier incarnation, empty for a fresh disk
    /// @param role that of the sender
    record AskToJoin(VectorClock brings, Role role) implements PeerMessage {
        public AskToJoin(VectorClock brings) {
            this(brings, Role.HUB);
        }
    }

    /// Consecutive transactions of one origin, sent by itself or by another replica.
    ///
    /// @param end whether this ends the answer to a [Pull]
    /// @param isForwarded whether the sender passes them on without having delivered them. It may
    ///   still drop them, so they count as sent by their origin
    /// @param run the mark of the run to which the event before each frame belongs. Format level 8
    record Updates(ReplicaId origin, List<Frame> frames, boolean end, boolean isForwarded, int run)
            implements PeerMessage {
        public Updates {
            frames = List.copyOf(frames);
        }

        public Updates(ReplicaId origin, List<Frame> frames, boolean end) {
            this(origin, frames, end, false);
        }

        public Updates(ReplicaId origin, List<Frame> frames, boolean end, boolean isForwarded) {
            this(origin, frames, end, isForwarded, NO_RUN);
        }
    }

    /// Transactions of the sender in brief frames, which name only direct dependencies. A receiver
    /// that can't restore the others requests the whole frames by a [Pull].
    ///
    /// @param run as in [Updates]
    record Brief(ReplicaId origin, List<Frame> frames, int run) implements PeerMessage {
        public Brief {
            frames = List.copyOf(frames);
        }

        public Brief(ReplicaId origin, List<Frame> frames) {
            this(origin, frames, NO_RUN);
        }
    }

    /// The transactions in the scope of an edge, from a hub or a neighbour. Format level 8.
    ///
    /// The slices of one connection form a _chain_. Each can be read only after the one before it.
    /// A loss begins another chain.
    ///
    /// @param number one more than that of the slice before it
    /// @param scope present in the first slice of a chain
    /// @param time no transaction up to its end is later
    /// @param content a [SliceContent]
    record Slice(int number, Optional<EdgeScope> scope, HybridTime time, Bytes content)
            implements PeerMessage {}

    /// Requests [Slice]s up to a clock at once: a client of the sender waits for it.
    record AskForSlice(VectorClock clock) implements PeerMessage {}

    /// A message by which a full hub learns whether the updates of a scoped edge free memory.
    sealed interface OfWeight extends PeerMessage {}

    /// Requests a [Weight].
    record AskForWeight() implements OfWeight {}

    /// The weight of the sender's writable keys, as objects, at about this clock.
    record Weight(VectorClock clock, long bytes) implements OfWeight {}

    /// The report of the updates that the sender has on disk. It acknowledges them, and shows what
    /// the sender lacks.
    ///
    /// @param floor the events that `clock` and all open views of the sender have in common
    /// @param stable the events that are causally stable for the sender
    /// @param time every update of the sender that `clock` does not cover is later than this
    /// @param hears the replicas from which the sender has recently received messages
    record Delivered(
            VectorClock clock,
            VectorClock floor,
            VectorClock stable,
            HybridTime time,
            SortedSet<ReplicaId> hears)
            implements PeerMessage {
        public Delivered {
            hears = Collections.unmodifiableSortedSet(new TreeSet<>(hears));
        }
    }

    /// A message about routes and reports.
    sealed interface OfRoutes extends PeerMessage {}

    /// Replaces [Delivered], [Contacts] and most greetings between members with sites. It has only
    /// the changes since an earlier report; see [ReportChannel].
    ///
    /// @param number one more than that of the previous report to this peer, and never 0
    /// @param base the number of the earlier report; 0 if this one is whole
    /// @param confirmed the number of the receiver's latest greeting that the sender has; 0 if none
    /// @param time as in [Delivered]
    /// @param greeting present once a second
    /// @param routing present if it has changed
    /// @param changes those of the [ReportState]; empty if there are none
    record Report(
            int number,
            int base,
            int confirmed,
            HybridTime time,
            Optional<TimeOfDay> greeting,
            Optional<Routing> routing,
            Bytes changes)
            implements OfRoutes {
        /// Whether it only shows that the sender is there.
        public boolean isIdle() {
            return base != 0
                    && confirmed != 0
                    && greeting.isPresent()
                    && routing.isEmpty()
                    && changes.length() == 0;
        }

        /// The same report when some time has passed at the sender.
        public Report after(Duration passed) {
            return new Report(
                    number,
                    base,
                    confirmed,
                    time,
                    greeting.map(it -> it.after(passed)),
                    routing,
                    changes);
        }
    }

    /// Tells a neighbour of events that a distant member has, and that have not reached the sender.
    record Overdue(ReplicaId holder, VectorClock events) implements OfRoutes {}

    /// Requests the reports of members that the sender does not hear.
    record AskToRelay(SortedSet<ReplicaId> members) implements OfRoutes {
        public AskToRelay {
            members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        }
    }

    /// The answer to an [AskToRelay].
    record Relayed(NavigableMap<ReplicaId, Stability.Report> reports) implements OfRoutes {
        public Relayed {
            reports = Collections.unmodifiableNavigableMap(new TreeMap<>(reports));
        }
    }

    /// The reports of edges that have changed at a hub since the receiver's latest
    /// [HasEdgeReports].
    ///
    /// @param isWhole whether these are all that the sender has
    /// @param number that of the latest change
    record EdgeReports(
            boolean isWhole, long number, NavigableMap<ReplicaId, Stability.Report> reports)
            implements OfRoutes {
        public EdgeReports {
            reports = Collections.unmodifiableNavigableMap(new TreeMap<>(reports));
        }
    }

    /// Confirms the [EdgeReports] up to a number; 0 requests all.
    record HasEdgeReports(long number) implements OfRoutes {}

    /// Requests a [Capacity].
    record AskForCapacity() implements OfRoutes {}

    /// The sites of the members, before each [Hello] to a replica that may need a donor.
    record Sites(NavigableMap<ReplicaId, String> sites) implements OfRoutes {
        public Sites {
            sites = Collections.unmodifiableNavigableMap(new TreeMap<>(sites));
        }
    }

    /// Requests a [Delivered] at once whenever the receiver has more of `clock` on disk: a client
    /// of the sender waits for it.
    record AskForReport(VectorClock clock) implements PeerMessage {}

    /// Upper bounds of the updates that silent replicas can have. Sent to the reachable members
    /// while others are silent, and to a returning member before it gets any update.
    ///
    /// @param clock as in [Delivered]
    /// @param floor as in [Delivered]
    /// @param time as in [Delivered]; the receiver's hybrid time follows it
    /// @param heard the replicas from which the sender has recently received messages
    /// @param given the most that all others can have from the sender
    /// @param reached the time of the receiver that the sender confirms to have reached; 0 if none
    /// @param asks whether the receiver has to confirm `time`
    record Contacts(
            VectorClock clock,
            VectorClock floor,
            HybridTime time,
            SortedSet<ReplicaId> heard,
            VectorClock given,
            HybridTime reached,
            boolean asks)
            implements PeerMessage {
        public Contacts {
            heard = Collections.unmodifiableSortedSet(new TreeSet<>(heard));
        }
    }

    /// Requests the transactions of `origin` from the counter `from` on. Any replica that has them
    /// can answer.
    record Pull(ReplicaId origin, long from) implements PeerMessage {}

    /// Follows the sender's updates and chunks in their queue; see [Transit]. The receiver answers
    /// with an [Echo], and then requests the data that it still lacks.
    record Probe(long number) implements PeerMessage {}

    /// The events that the sender has delivered or that wait there, of the origins that the
    /// receiver pushes to it. It precedes each [Echo].
    record Taken(VectorClock events) implements PeerMessage {}

    /// The answer to a [Probe].
    record Echo(long number) implements PeerMessage {}

    /// The log of the sender begins after the transactions of `origin` that the receiver lacks. The
    /// sender's state has them.
    ///
    /// @param wholeFrom the counter from which on the sender's log has everything of `origin`
    record Pruned(ReplicaId origin, long wholeFrom) implements PeerMessage {}

    /// Requests the next window of chunks of a state, from the chunk `from` on, and acknowledges
    /// all before it.
    ///
    /// @param transfer the number that the donor has given to this transfer, 0 to begin one
    record AskForState(long transfer, int from) implements PeerMessage {

        /// Ends a transfer early.
        public static AskForState cancel(long transfer) {
            return new AskForState(transfer, Integer.MAX_VALUE);
        }

        public boolean cancels() {
            return from == Integer.MAX_VALUE;
        }
    }

    /// A donor's report about a transfer.
    sealed interface OfTransfer extends PeerMessage {}

    /// The donor is working on a transfer. Sent at its beginning, and for each repeated request.
    ///
    /// @param total the bytes of the state: an estimate while it is being written, 0 if unknown
    record StateComing(long transfer, long total) implements OfTransfer {}

    /// The donor can't continue a transfer, or can't begin one if the number is 0.
    record StateEnded(long transfer, String why) implements OfTransfer {}

    /// A chunk of a state. All chunks of a transfer belong to the same state.
    ///
    /// @param index the number of chunks before it
    record State(long transfer, int index, StateChunk chunk) implements PeerMessage {}

    /// The cluster has forgotten the receiver, or an update that the receiver has. The receiver
    /// must start over as a new replica.
    ///
    /// @param told the replica that is meant: messages go to a name, which may have passed to
    ///   another replica
    /// @param remaining the remaining members, the sender included
    record YouAreForgotten(ReplicaId told, SortedSet<ReplicaId> remaining) implements PeerMessage {
        public YouAreForgotten {
            remaining = Collections.unmodifiableSortedSet(new TreeSet<>(remaining));
        }
    }

    /// The answer to the [Accepts] of a forgotten replica, which then decides whether to start over
    /// now.
    ///
    /// @param of the forgotten replica
    /// @param isOpen whether its removal is not complete, and can end while it waits
    /// @param requiredLevel the format level that its successor needs to join
    /// @param has the sender's events of the replicas with that name
    record Removal(ReplicaId of, boolean isOpen, int requiredLevel, VectorClock has)
            implements PeerMessage {}

    /// Requests rights of a bounded counter. The receiver answers by a transaction that hands some
    /// over, or not at all.
    ///
    /// @param n the number of rights that the sender lacks, from 1
    /// @param known the number of the receiver's events that the sender has. If it lacks an earlier
    ///   grant of the receiver, the request is ignored
    record AskForRights(Bytes bucket, Bytes key, long n, long known) implements PeerMessage {}

    /// The sender accepts the formats of all releases up to `level`. Sent just before an
    /// [AskToJoin] by a replica that is no member: members announce the same as replicated data. A
    /// forgotten replica requests a [Removal] with it.
    ///
    /// @param level from 1
    /// @param largest maximum bytes of a transaction that the sender accepts
    record Accepts(int level, int largest) implements PeerMessage {}

    /// The number of the sender's subscribers by topic. Only changes are sent; each count replaces
    /// the one before, so a message may come twice.
    ///
    /// @param process random number of the sender's process; the counts of an earlier process are
    ///   dropped
    /// @param since the version that the changes are based on; 0 if all counts are included
    /// @param version the version after the changes
    /// @param clients the number of subscribers; 0 after the last has left
    record Subscribers(long process, long since, long version, SortedMap<Topic, Integer> clients)
            implements PeerMessage {
        public Subscribers {
            clients = Collections.unmodifiableSortedMap(new TreeMap<>(clients));
        }
    }

    /// A step of a comparison of the members' data.
    record Compare(ComparisonMessage message) implements PeerMessage {}

    /// Requests all [Subscribers] of the receiver.
    record AskForSubscribers() implements PeerMessage {}

    /// The events and runs of the receiver that the sender knows. They show the receiver whether
    /// its data is a copy.
    ///
    /// @param of the receiver, unless its name has passed to another replica
    /// @param count the number of its events that the sender has
    /// @param runs its latest runs, as it has announced them
    /// @param reported the number of all events that the receiver has reported before its next own
    ///   event, or 0
    record RunsKnown(ReplicaId of, long count, Bytes runs, long reported) implements PeerMessage {
        public RunsKnown(ReplicaId of, long count, Bytes runs) {
            this(of, count, runs, 0);
        }
    }

    /// The run of the sender's last event of each member. Format level 8.
    ///
    /// @param asks whether the receiver has to answer with its own
    /// @param marks the marks of those runs, except first runs
    record LastRuns(boolean asks, VectorClock clock, NavigableMap<ReplicaId, Integer> marks)
            implements PeerMessage {
        public LastRuns {
            marks = Collections.unmodifiableNavigableMap(new TreeMap<>(marks));
        }
    }

    /// The sender refuses the receiver's history of an origin. Format level 8.
    ///
    /// @param at the origin, and a counter at or before which the histories differ
    /// @param count the number of the origin's events that the sender has
    /// @param runs the origin's latest runs there
    /// @param isFinding false if the sender only answers the same claim of the receiver
    /// @param isMember whether the receiver is a member for the sender
    record Diverged(Dot at, long count, Bytes runs, boolean isFinding, boolean isMember)
            implements PeerMessage {}

    /// The latest marks of the sender's [HashChains], by origin.
    record Chains(NavigableMap<ReplicaId, Chain> chains) implements PeerMessage {
        public Chains {
            chains = Collections.unmodifiableNavigableMap(new TreeMap<>(chains));
        }
    }

    /// The sender keeps being told to start over, so it does not vouch for the receiver.
    record Accused() implements PeerMessage {}

    /// A message for the sake of clients that change nodes.
    sealed interface OfFailover extends PeerMessage {}

    /// Requests a [ShownClock].
    record AskForClock(long round) implements OfFailover {}

    /// The clock of the sender's published view when the request of a round arrived.
    record ShownClock(long round, VectorClock clock) implements OfFailover {}

    /// Whether clients should use the sender. Sent at each change, and every second while they
    /// should not.
    record Ready(boolean isReady) implements OfFailover {}

    /// A message by which members take turns to pause for a merge in place.
    sealed interface OfPause extends PeerMessage {}

    /// Requests a [MayPause]. Repeated until that arrives.
    record AskToPause(long round) implements OfPause {}

    /// The sender will not pause without asking the receiver.
    record MayPause(long round) implements OfPause {}

    /// A stopping replica asks the last member of a route for a [Reach]. The others pass it on.
    ///
    /// @param route begins with the stopping replica, and names no replica twice
    record AskForReach(List<ReplicaId> route) implements OfFailover {

        public AskForReach {
            route = List.copyOf(route);
        }
    }

    /// The members that the last of a route reaches, with their reported clocks. It travels back
    /// along the route.
    record Reach(List<ReplicaId> route, NavigableMap<ReplicaId, VectorClock> clocks)
            implements OfFailover {
        public Reach {
            route = List.copyOf(route);
            clocks = Collections.unmodifiableNavigableMap(new TreeMap<>(clocks));
        }
    }

    /// The time of day at the sender, so that replicas notice a wrong clock. Sent every second.
    ///
    /// @param clock the time on the sender's machine
    /// @param agreed the time that the sender has from a majority of clocks, if any
    record TimeOfDay(Instant clock, Optional<Instant> agreed) implements PeerMessage {
        /// The time at the sender when some time has passed.
        public TimeOfDay after(Duration passed) {
            return new TimeOfDay(clock.plus(passed), agreed.map(then -> then.plus(passed)));
        }
    }

    /// The size of the data that the sender can hold. Sent on request, when it changes, and twice a
    /// minute.
    ///
    /// @param memory `memory.max`, in bytes
    /// @param snapshot the largest snapshot that its disk has room for, in bytes; the largest
    ///   number if the disk has no known limit
    record Capacity(long memory, long snapshot) implements PeerMessage {}

    /// What may run out at an edge, for the metrics of its uplink.
    ///
    /// @param certificateEnd the first of its certificates for peers, in seconds since 1970; 0
    ///   without TLS
    /// @param diskSize in bytes; 0 if it is unknown, and then `diskFree` has no meaning
    record EdgeResources(long certificateEnd, long diskSize, long diskFree)
            implements PeerMessage {}

    /// Whether the sender can serve clients well. A node in trouble sends it twice a second, and
    /// each healthy member answers.
    ///
    /// @param redisAddress `host:port` of the sender's Redis port; empty if it has none
    record Health(boolean isHealthy, String redisAddress) implements PeerMessage {}

    /// The refusal of an [AskToJoin]. The receiver asks again later.
    record Refused(String why) implements PeerMessage {}

    /// A message about a group of near hubs, which the node handles.
    record Near(NearMessage message) implements PeerMessage {}

    /// A message of the consensus library, which the node handles.
    record Consensus(Bytes bytes) implements PeerMessage {}

    /// A message about strong requests, between a member and the leader of the group.
    record Strong(ReplicaId group, Bytes bytes) implements PeerMessage {}
}
