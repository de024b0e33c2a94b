package io.minidote.replica;

import io.minidote.base.Bytes;
import io.minidote.broadcast.AntiEntropy;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Stability;
import io.minidote.broadcast.StateChunk;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.comparison.ComparisonSettings;
import io.minidote.comparison.HashJob;
import io.minidote.crdt.Key;
import io.minidote.membership.ArchivedRuns;
import io.minidote.membership.Bans;
import io.minidote.scope.EdgeScope;
import io.minidote.state.ArchivedKeys;
import io.minidote.state.Location;
import io.minidote.state.LostWrites;
import io.minidote.state.SavedState;
import io.minidote.state.StrongRule;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.UnsentUpdate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Function;

/// An event that a replica has to handle: a request, a message, a result of an [Action], the time.
public sealed interface Input {

    /// The current time. A replica never reads a clock itself.
    ///
    /// @param now the time that deadlines and waiting are measured by; it does not follow jumps of
    ///   the machine's clock
    /// @param clock the time of day on the machine's clock
    record Tick(Instant now, Instant clock) implements Input {

        /// The time on a machine whose clock never jumps.
        public Tick(Instant now) {
            this(now, now);
        }
    }

    /// The machine was suspended for this time, which [Tick#now] leaves out. So its clock has not
    /// jumped at the next tick.
    record Slept(Duration time) implements Input {}

    /// A request. It gets exactly one answer.
    sealed interface Request extends Input {
        CallId id();
    }

    /// A request that waits until this replica has everything in `atLeast`, without delaying
    /// others. After its deadline it is answered with what is missing.
    sealed interface SessionRequest extends Request {
        VectorClock atLeast();

        Instant deadline();
    }

    /// Runs an intent. Answered when its changes are on disk.
    record Update(CallId id, VectorClock atLeast, Instant deadline, Intent intent)
            implements SessionRequest {}

    /// Runs intents in their order, each as an update by itself. They are answered together, when
    /// the changes of all are on disk.
    ///
    /// @param batch each of its intents is about one key, brief, and does not wait for objects
    record Updates(CallId id, VectorClock atLeast, Instant deadline, Batch batch)
            implements SessionRequest {}

    /// Ends the wait of an update, which is then answered at once: it waits for an object or for
    /// its clock. Has no effect if it is already answered.
    record GiveUp(CallId id) implements Input {}

    /// Waits until the published view covers `atLeast`.
    record Await(CallId id, VectorClock atLeast, Instant deadline) implements SessionRequest {}

    /// Begins an interactive transaction, and keeps a view for it.
    record Open(CallId id, VectorClock atLeast, Instant deadline) implements SessionRequest {}

    /// Runs an intent on the view of an interactive transaction, and ends the transaction.
    ///
    /// @param unchanged the objects that must have the same values as in that view
    record Commit(CallId id, long transaction, List<Key<?, ?, ?>> unchanged, Intent intent)
            implements Request {
        public Commit {
            unchanged = List.copyOf(unchanged);
        }

        /// A commit that ignores concurrent changes.
        public Commit(CallId id, long transaction, Intent intent) {
            this(id, transaction, List.of(), intent);
        }
    }

    /// Ends an interactive transaction without changes.
    record Abort(CallId id, long transaction) implements Request {}

    /// Reports the changes of some objects after `atLeast`, until [Unwatch].
    record Watch(CallId id, VectorClock atLeast, Instant deadline, List<Watched> what)
            implements SessionRequest {
        public Watch {
            what = List.copyOf(what);
        }
    }

    /// Ends a watch, if it exists.
    record Unwatch(long watch) implements Input {}

    /// Begins or ends the reports of changes of all keys.
    record Notify(boolean wanted) implements Input {}

    /// Sets the pause between two pushes of own transactions to the peers. It begins with zero.
    ///
    /// @param exempt the peer that gets them without the pause
    record Pace(Duration pause, Optional<String> exempt) implements Input {
        public Pace(Duration pause) {
            this(pause, Optional.empty());
        }
    }

    /// Whether the process is short of memory. Lagging peers are then served from the log, and
    /// fewer frames of peers wait for earlier ones.
    record ShortOfMemory(boolean isShort) implements Input {}

    /// An input about clients that change nodes.
    sealed interface OfFailover extends Input {}

    /// Turns the waits on, and begins to catch up. Comes with the first step.
    record CatchUp(FailoverSettings settings) implements OfFailover {}

    /// Waits briefly until the published view has everything that the reachable members show now.
    /// Answered with [Response.Covered] or [Response.Late]; with [Response.Acknowledged] if it has
    /// skipped a member that seems to have failed.
    record Barrier(CallId id) implements Request, OfFailover {}

    /// A request that follows the earlier requests of all clients. It does not wait for those that
    /// are blocked, or wait for their clocks.
    sealed interface Fence extends Request, OfFailover {}

    /// Answered with [Response.Acknowledged] when the published view shows the earlier requests.
    record Settle(CallId id) implements Fence {}

    /// The node stops. Waits until the earlier requests have run, and the reachable members have
    /// everything that is delivered here then. Answered with [Response.Acknowledged], at the latest
    /// at the deadline.
    record Drain(CallId id, Instant deadline) implements Fence {
        /// The reason for the refusal of a request that the replica has held until then.
        public static final String REFUSAL = "the node stops, and has not run this request";
    }

    /// An [Action.HoldClients] has been carried out, and the accepted requests have had their time.
    ///
    /// @param deadline that of the drain
    record ClientsHeld(Instant deadline) implements OfFailover {}

    /// The whole process has stood still.
    ///
    /// @param isFreeze whether that took so long that the peers have lost their connections
    record Stalled(boolean isFreeze) implements OfFailover {}

    /// The peers that the link has reached or is about to reach. A catch-up waits for them even
    /// before their [Connected], which may follow their first messages.
    record Connecting(List<String> peers) implements OfFailover {}

    /// Whether the node has a trouble for which clients should prefer another one.
    record Troubled(boolean isTroubled) implements OfFailover {}

    /// The time of an earlier [Action.StoreTimeFloor]. Comes with the first step.
    record TimeFloorFound(Instant floor) implements Input {}

    /// The reports of an earlier [Action.StoreReports]. Comes with the first step.
    record ReportsFound(NavigableMap<ReplicaId, Stability.Report> reports) implements Input {}

    /// Holds the format level, or releases it, before this replica announces its release. Comes
    /// with the first step.
    record WantLevelHold(boolean holds) implements Input {}

    /// Holds the format level, or releases it. Answered with [Response.Inspected].
    record ChangeLevelHold(CallId id, boolean holds) implements Request {}

    /// Has an edge start over without a leave, because all hubs of its cluster are lost. Answered
    /// with [Response.Left].
    record Rejoin(CallId id) implements Request {}

    /// Stores the grant of an edge; [EdgeScope#NONE] removes it. Answered with
    /// [Response.Inspected].
    record Grant(CallId id, String name, EdgeScope scope) implements Request {}

    /// An input about the archived data of earlier replicas of this node.
    sealed interface OfReturn extends Input {}

    /// Archived updates have yet to be reissued. Comes with the first step.
    ///
    /// @param writes as in the latest [Action.StartOver]; empty if that is unknown
    record Reissuing(Optional<VectorClock> writes) implements OfReturn {}

    /// The reissue has met an obstacle, or has passed it.
    ///
    /// @param obstacle the words for the operator that follow "wait for"
    record ReissueWaits(Optional<String> obstacle) implements OfReturn {}

    /// Each archived update is in the published view, or listed.
    record AllReissued() implements OfReturn {}

    /// An input about faulty members.
    sealed interface OfFaults extends Input {}

    /// Bans a name, and forgets its member, alive or not.
    ///
    /// @param force whether to do so without a majority
    record Expel(CallId id, String name, boolean force) implements Request, OfFaults {}

    /// The bans in the node's settings. Comes with the first step.
    record Ban(Bans bans) implements OfFaults {}

    /// Whether the members refuse this node as expelled.
    record Expelled(boolean isExpelled) implements OfFaults {}

    /// An earlier incarnation has failed to apply this update. Comes with the first step.
    record Hold(Faults.Held held) implements OfFaults {}

    /// For tests: from now on, applying a peer's effect on a key of this name throws.
    record Poison(Bytes key) implements OfFaults {}

    /// Removes a member that will not return.
    ///
    /// @param member its name, or `name#incarnation`
    /// @param force whether to forget it without a majority
    /// @param diskDestroyed whether its data can never return: then other members may spend its
    ///   rights of bounded counters
    record Forget(CallId id, String member, boolean force, boolean diskDestroyed)
            implements Request {

        /// The removal of a member whose disk may still exist.
        public Forget(CallId id, String member, boolean force) {
            this(id, member, force, false);
        }
    }

    /// Lets this replica leave the cluster when the others have all its data. If the deadline
    /// passes first, it stays.
    record Leave(CallId id, Instant deadline) implements Request {}

    /// Lets this replica [Leave], and then start over with the state of another member.
    record Rebuild(CallId id, Instant deadline) implements Request {}

    /// Compares the data of the reachable members. Answered with the status after that.
    record Verify(CallId id) implements Request {}

    /// Sets the pace of comparisons. Until then there are none in the background.
    record Compare(ComparisonSettings settings) implements Input {}

    /// An [Action.Hash] has been carried out.
    record Hashed(HashJob.Result result) implements Input {}

    /// Reissues updates of a forgotten predecessor that did not arrive in time, in their order. A
    /// repeated request changes nothing. The result of [Response.Updated] is a [ReissueResult].
    ///
    /// @param dots has all earlier reissues of this node, and gets the new ones
    /// @param keys the state that the first update had seen; it follows the passed updates
    record Reissue(
            CallId id,
            List<UnsentUpdate> updates,
            ReissuedDots dots,
            ArchivedKeys keys,
            ArchivedRuns runs)
            implements Request {

        public Reissue {
            updates = List.copyOf(updates);
        }
    }

    /// Waits until a number of other members have reported everything that `clock` covers. Answered
    /// with the number that has, at the latest at the deadline.
    ///
    /// @param among the names of the hubs that count; empty for all
    record Acknowledge(
            CallId id, VectorClock clock, int members, List<String> among, Instant deadline)
            implements Request {
        public Acknowledge {
            among = List.copyOf(among);
        }

        public Acknowledge(CallId id, VectorClock clock, int members, Instant deadline) {
            this(id, clock, members, List.of(), deadline);
        }
    }

    /// Sets the site of this replica, and the copies that its updates need. Comes with the first
    /// step.
    record RequireCopies(CopyRule rule) implements Input {}

    /// Asks for the replica's status.
    record Inspect(CallId id) implements Request {}

    /// The link has a connection to the peer of this name, which may be new to this replica.
    record Connected(String peer) implements Input {}

    /// The link has lost the connection to the peer of this name.
    record Disconnected(String peer) implements Input {}

    /// The link may have lost messages for the peer of this name.
    record Lost(String peer) implements Input {}

    /// The connection to the peer of this name has ended during a backlog. The link may continue a
    /// begun message on the next one.
    record Interrupted(String peer) implements Input {}

    /// Bytes of an incomplete message are arriving from the peer of this name, or its messages wait
    /// in a backlog of this node.
    record Arriving(String peer) implements Input {}

    record Received(Envelope envelope) implements Input {}

    /// The first `appends` frames of the log will survive a crash.
    record Persisted(long appends) implements Input {}

    /// The number of bytes for which the log is sure to have room. Reported after each append,
    /// because requests may wait for it.
    ///
    /// @param reserve the part that is only for removals, so that a full disk can be cleared
    /// @param growth the bytes by which the log can probably grow beyond that, for a transaction in
    ///   parts; [#FIXED] if it takes none
    record Room(long bytes, long reserve, long growth) implements Input {
        public static final long FIXED = -1;

        public Room(long bytes, long reserve) {
            this(bytes, reserve, FIXED);
        }

        public Room(long bytes) {
            this(bytes, 0);
        }
    }

    /// The data may be a copy, or restored. The replica accepts updates once the other members have
    /// compared what they have of it, or none was reachable for this long. Comes with the first
    /// step.
    record CheckIdentity(Duration atMost) implements Input {}

    /// Whether other members hear another node under this replica's name.
    record NameInUse(boolean isInUse) implements Input {}

    /// The frames that [Action.Fetch] has read from the log.
    ///
    /// @param wholeFrom the counter from which on the log has everything of that origin
    record Fetched(AntiEntropy.Fetch fetch, List<Frame> frames, long wholeFrom) implements Input {
        public Fetched {
            frames = List.copyOf(frames);
        }
    }

    /// An input about a state transfer, mostly a result of the work on its file.
    sealed interface OfTransfer extends Input {}

    /// The chunks that [Action.ReadState] has read: at least one.
    ///
    /// @param offset the bytes of the state before them
    /// @param total the bytes of the whole state; an estimate while it is being written
    record StateRead(long transfer, int from, List<StateChunk> chunks, long offset, long total)
            implements OfTransfer {
        public StateRead {
            chunks = List.copyOf(chunks);
        }
    }

    /// The snapshot of a transfer can't be written or read.
    record SendFailed(long transfer, String why) implements OfTransfer {}

    /// Nothing listens at the address of a donor, so its file is probably gone. Repeated while that
    /// lasts.
    record DonorDown(ReplicaId donor) implements OfTransfer {}

    /// The disk has a peer's state, or its beginning. Comes with the first step.
    record StateFound(ReplicaId donor, long transfer, VectorClock clock) implements OfTransfer {}

    /// The length of the file of [Action.OpenState].
    record StateStored(long attempt, int chunks, long bytes, boolean isComplete)
            implements OfTransfer {}

    /// That file is complete, and has been decoded.
    ///
    /// @param isWhole false if the memory had no room for it; `state` then has no objects and
    ///   answers
    record StateLoaded(long attempt, SavedState state, boolean isWhole) implements OfTransfer {}

    /// That file can't be written or decoded.
    record FetchFailed(long attempt, Cause cause, String why) implements OfTransfer {
        public enum Cause {
            DAMAGE,
            MEMORY,
            DISK_FULL
        }
    }

    /// Requests a snapshot of everything appended so far.
    record Capture() implements Input {}

    /// An [Action.Draft] has been carried out.
    record Drafted(long slice) implements Input {}

    /// This replica continues with the result of an [Action.MergeInPlace].
    ///
    /// @param isRunAnnounced see [MergePlan]
    /// @param fragments see [io.minidote.eviction.Fragments]
    record MergedInPlace(
            ReplicaId donor, boolean isRunAnnounced, LostWrites lost, List<Location> fragments)
            implements Input {}

    /// An [Action.MergeInPlace] has failed, and this replica has its own data again.
    ///
    /// @param pause the time without clients
    record NotMerged(MergePlan plan, String why, FetchFailed.Cause cause, Duration pause)
            implements Input {}

    /// The disk had no room for an [Action.Adopt], and this replica has its own data again.
    ///
    /// @param clock that of the merged state
    /// @param took the time of the transfer and the merge
    record NotAdopted(ReplicaId donor, VectorClock clock, String why, Duration took)
            implements OfTransfer {}

    /// An operator states that all nodes for which this replica waits have no data or never return.
    /// It founds the cluster, or continues with its own data.
    record FoundCluster() implements Input {}

    /// Runs commands as strong transactions, in their order and after the earlier ones of this
    /// replica. Answered with [Response.UpdatedEach] when the published view shows them: the result
    /// of each is its [Bytes], or a [Response].
    ///
    /// @param commands for the function of [Evaluate], at the leader. An empty one does nothing:
    ///   its answer follows all strong transactions that were answered anywhere before
    record Strong(CallId id, VectorClock atLeast, Instant deadline, List<Bytes> commands)
            implements SessionRequest {
        public Strong {
            commands = List.copyOf(commands);
        }
    }

    /// An input about strong keys or their group.
    sealed interface OfGroup extends Input {}

    /// Sets the function that turns a command of [Strong] into an intent. The intent may run
    /// several times, and its result is [Bytes]. Neither may throw.
    record Evaluate(Function<Bytes, Intent> intents) implements OfGroup {}

    /// Sets `strong.timeout`. It begins with 5 s.
    record StrongTimeout(Duration timeout) implements OfGroup {}

    /// Sets `strong.keys`. Each rule is added once, as soon as the cluster accepts it. Writes of
    /// its keys are refused until then.
    record WantRules(List<StrongRule> rules) implements OfGroup {}

    /// Removes a rule of strong keys by an entry of the group. Answered like a strong update.
    record RemoveRule(CallId id, StrongRule rule) implements Request, OfGroup {}

    /// Adds or removes a rule of strong keys without the group. Answered with [Response.Updated];
    /// its result is whether the rules have changed.
    record ChangeRule(CallId id, StrongRule rule, boolean adds) implements Request, OfGroup {}

    /// Replaces the group by a new one that this replica founds. Answered with [Response.Updated].
    record RestartGroup(CallId id) implements Request, OfGroup {}

    /// The group has committed an entry of [Action.Propose], and the entry has passed the fence.
    /// Entries may be repeated, and released ones left out.
    record Committed(ReplicaId group, Bytes entry) implements OfGroup {}

    /// Sends a message of the consensus library through other members. It arrives as an
    /// [Action.Relayed].
    record Relay(ReplicaId group, ReplicaId to, Bytes message) implements OfGroup {}

    /// The leader or the voters have changed.
    record GroupChanged(GroupStatus status) implements OfGroup {}
}
