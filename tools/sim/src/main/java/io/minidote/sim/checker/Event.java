package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.CopyRule;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.replica.Status;
import io.minidote.replica.WatchEvent;
import io.minidote.scope.EdgeScope;
import io.minidote.sim.model.Execution;
import io.minidote.sim.model.StreamEnds;
import io.minidote.sim.workload.Decision;
import io.minidote.sim.workload.Mark;
import io.minidote.state.Location;
import io.minidote.state.MemoryLimit;
import io.minidote.state.PointInTime;
import io.minidote.state.View;
import io.minidote.storage.TimeTravel;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/// An event of a run, as checkers receive it.
public sealed interface Event {

    /// A replica runs.
    ///
    /// @param before its identity when it ran last on this disk; itself unless it was renewed
    /// @param recovered what its log came back with. After [RolledBack] also its own later events,
    ///   which other replicas may have
    /// @param fresh whether the disk was empty
    record Started(ReplicaId at, ReplicaId before, VectorClock recovered, boolean fresh)
            implements Event {}

    /// The data of a replica ends with these frames. It is about to start, or has merged a state.
    record Holds(ReplicaId at, StreamEnds ends) implements Event {}

    /// A replica that starts checks its identity. Without an answer that takes this time.
    record BeganIdentityCheck(ReplicaId at, Duration limit) implements Event {}

    /// The site of a replica that starts, and the copies that its updates need.
    record CopiesRequired(ReplicaId at, CopyRule rule) implements Event {}

    /// A replica has crashed. What was asked of it and not answered never will be.
    record Stopped(ReplicaId at) implements Event {}

    /// The process of a replica has stood still until this time, in microseconds.
    record Thawed(ReplicaId at, long micros) implements Event {}

    /// A replica's disk is gone.
    ///
    /// @param elsewhere what the disks that are left hold for certain, taken together
    record Lost(ReplicaId at, VectorClock elsewhere) implements Event {}

    /// The disk of a [Lost] replica was replaced by an earlier copy. It will start under its id,
    /// and must issue nothing.
    record RolledBack(ReplicaId at) implements Event {}

    /// The last part of the run begins, in which two disks write under the id of a replica.
    record Cloned(ReplicaId at) implements Event {}

    /// One of those disks is destroyed, and the operator has followed the advice of the status.
    ///
    /// @param acknowledged the elements that were added meanwhile, except on the destroyed disk
    record ForkEnded(List<Outcome> outcomes, List<Bytes> acknowledged) implements Event {}

    /// A replica has taken its data for a copy, and starts over.
    record Forked(ReplicaId at) implements Event {}

    /// A replica was forgotten: its disk is set aside, and its node goes on as a new replica on a
    /// fresh one.
    ///
    /// @param elsewhere what the other disks hold for certain, taken together
    record SetAside(ReplicaId at, VectorClock elsewhere) implements Event {}

    /// An update of a forgotten replica is not reissued, and is listed for an operator.
    ///
    /// @param of the forgotten replica, whose events from `from` to `to` it is
    record PutAside(ReplicaId at, ReplicaId of, long from, long to) implements Event {}

    /// A change of a forgotten replica has met a conflict, which is noted for an operator.
    record Noted(Dot change) implements Event {}

    /// An operator asks a replica to leave, or to be rebuilt.
    ///
    /// @param isQuiet whether the faults have stopped, and all members have the same data
    record AskedToLeave(ReplicaId at, boolean isQuiet) implements Event {}

    /// A replica has left the cluster.
    ///
    /// @param elsewhere what the other disks hold for certain, taken together
    record Left(ReplicaId at, VectorClock elsewhere) implements Event {}

    /// An undisturbed visit at a hub ends. No other links have worked since the one before.
    ///
    /// @param present the status of the hub, and of the members that reach it
    /// @param shared the events that all of them have had for several greetings
    record Visited(ReplicaId hub, List<Status> present, VectorClock shared) implements Event {
        public Visited {
            present = List.copyOf(present);
        }
    }

    /// An edge was forgotten some greetings ago, while only the hubs and its site were running.
    ///
    /// @param hubs their present views
    record ForgottenWithoutDistantEdges(ReplicaId edge, List<Outcome> hubs) implements Event {}

    /// An edge has stored the earliest time of its next start.
    record TimeFloorStored(ReplicaId at, Instant floor) implements Event {}

    /// A transaction was written to a log, and may yet be lost.
    record Appended(ReplicaId at, Tagged<Transaction> tagged) implements Event {}

    /// A section of that transaction, as a transaction of its own.
    record SectionAppended(ReplicaId at, Tagged<Transaction> tagged) implements Event {}

    /// The events of one entry of a log.
    static List<Event> ofAppend(ReplicaId at, Tagged<Transaction> tagged) {
        var events = new ArrayList<Event>(List.of(new Appended(at, tagged)));
        if (!tagged.isFiltered()) {
            Sections.split(tagged).forEach(section -> events.add(new SectionAppended(at, section)));
        }
        return events;
    }

    /// A frame of a log will survive any crash.
    record Persisted(ReplicaId at, Frame frame) implements Event {}

    /// A replica that starts found a frame in its log.
    record Replayed(ReplicaId at, Frame frame) implements Event {}

    /// A batch was divided, and has the clock of a later part with only refusals. Its answer
    /// follows.
    record EndRefused(Request request) implements Event {}

    /// A replica starts with this limit.
    record MemoryLimited(ReplicaId at, MemoryLimit limit) implements Event {}

    /// A replica starts as a cache for these buckets.
    record MayEvict(Predicate<Bytes> buckets) implements Event {}

    /// A message leaves for another site, in a run without faults.
    record Crossed(String fromSite, String toSite, Envelope envelope) implements Event {}

    /// A new node is an edge.
    record EdgeAdded(String node) implements Event {}

    /// A message leaves between an edge and a node outside its site, with or without a connection.
    record SentBeyondSite(String edge, Envelope envelope) implements Event {}

    /// A new edge gets only a part of the data.
    record ScopeGranted(String node, EdgeScope scope) implements Event {}

    /// A message leaves for such an edge, with or without a connection.
    record SentToScoped(String edge, Envelope envelope) implements Event {}

    /// A scoped edge alters its messages from now on.
    ///
    /// @param site the names of that edge and its neighbours
    record BeganToLie(ReplicaId edge, EdgeScope scope, List<String> site) implements Event {}

    /// The cluster is quiet, except that the hubs write keys outside all scopes.
    record OnlyForeignWrites() implements Event {}

    /// This number of greetings has passed since then.
    record ForeignWritesEnded(int greetings) implements Event {}

    /// The cluster is quiet, and the last reports have had their time.
    record IdleBegan() implements Event {}

    /// This number of greetings has passed since then.
    record IdleEnded(int greetings) implements Event {}

    /// A message has entered the queue of a slow link to the node `to`.
    record Queued(String to, Envelope envelope) implements Event {}

    /// It has reached the end of that link.
    record Dequeued(String to, Envelope envelope) implements Event {}

    /// A broken connection has taken it out of that queue.
    record Dropped(String to, Envelope envelope) implements Event {}

    /// A link carries nothing for a while.
    record Stalled() implements Event {}

    /// The file of a received state is complete or damaged, or has no room on the disk or in
    /// memory.
    record StateFileEnded(ReplicaId at) implements Event {}

    /// A snapshot is being written.
    ///
    /// @param fingerprint of its bytes
    record Saved(ReplicaId at, long fingerprint) implements Event {}

    /// A replica starts from a snapshot.
    ///
    /// @param fingerprint of the bytes that were read
    record Restored(ReplicaId at, long fingerprint) implements Event {}

    /// A bit of a replica's file is not what it was, while it does not run.
    record Damaged(ReplicaId at, String path) implements Event {}

    /// A replica that is to start does not believe one of its files.
    record FoundDamaged(ReplicaId at, String path, long offset) implements Event {}

    /// A state was merged into that of a replica, and will survive any crash.
    ///
    /// @param clock what the replica has now
    record Adopted(ReplicaId at, VectorClock clock) implements Event {}

    record Sent(ReplicaId at, Envelope envelope) implements Event {}

    /// A replica has stored its own report, which a node on a copy of its disk counts.
    record ReportStored(ReplicaId at, HybridTime time) implements Event {}

    /// A message arrived and was taken for whole.
    ///
    /// @param altered whether it is not, bit for bit, what was sent
    record Received(ReplicaId at, Envelope envelope, boolean altered) implements Event {}

    record Published(ReplicaId at, View view) implements Event {}

    /// A replica was asked, while it runs, for an earlier moment.
    ///
    /// @param view what it had published then
    record Revisited(ReplicaId at, View view, PointInTime then, TimeTravel.Found found)
            implements Event {}

    /// A replica has run the operations of a client. It may yet refuse or lose them.
    ///
    /// @param request its number, if the answer to that request is about these operations
    record Ran(String client, OptionalLong request, Execution execution) implements Event {}

    /// A transaction that watched the counter of marks has been committed.
    ///
    /// @param opened the counter in its view
    /// @param asked the counter at its replica when the commit was sent, or has run
    record WatchPassed(ReplicaId at, long opened, long asked) implements Event {}

    record Asked(ReplicaId at, Request request) implements Event {}

    /// @param published what reads see when the answer arrives
    record Answered(ReplicaId at, Request request, Response response, View published)
            implements Event {}

    /// A replica is about to stop, and drains for at most this time.
    record BeganDrain(ReplicaId at, Duration limit) implements Event {}

    /// A drain, a catch-up or a barrier has ended before its limit.
    ///
    /// @param shown the clock of `from` when it began; `to` must have it now
    record Waited(String kind, ReplicaId from, ReplicaId to, VectorClock shown) implements Event {}

    /// Such a wait has ended at its limit.
    ///
    /// @param began its begin, in microseconds
    /// @param linksHealthySince the time at which the last message was lost or late
    record WaitExpired(ReplicaId at, String kind, String why, long began, long linksHealthySince)
            implements Event {}

    /// A client that carries no clock has read this view.
    record ReadWithoutClock(ReplicaId at, String client, View view) implements Event {}

    /// A watch received an event.
    ///
    /// @param after the clock of the events it had before
    /// @param published what reads see then
    record Told(ReplicaId at, VectorClock after, WatchEvent event, View published)
            implements Event {}

    /// A follower has applied all changes that a replica has reported up to a view.
    ///
    /// @param copy see [CopyEndsEqual#content]
    record Copied(ReplicaId at, Map<Location, Map<Object, Object>> copy, View view)
            implements Event {}

    /// A reader of the [Journal] got an answer.
    ///
    /// @param read the entries it had read before
    /// @param isOver whether the answer said that there is nothing new
    record Followed(ReplicaId at, String reader, Set<Dot> read, boolean isOver, View view)
            implements Event {
        public Followed {
            read = Set.copyOf(read);
        }
    }

    /// A subscriber at a replica received a message.
    record Announced(ReplicaId at, List<Announcement> announcements) implements Event {
        public Announced {
            announcements = List.copyOf(announcements);
        }
    }

    /// A replica was stepped.
    ///
    /// @param micros virtual time since the run began
    /// @param clock the time as it was told to the replica
    /// @param cutOff whether nothing it sends arrives anywhere and nothing reaches it
    record Stepped(ReplicaId at, long micros, Instant clock, boolean cutOff) implements Event {}

    /// The frames of that step have left the log without room for a transaction of the greatest
    /// length.
    record LackedRoom(ReplicaId at) implements Event {}

    /// The amounts that a replica and its node hold.
    ///
    /// @param transfers of how many states chunks are read
    /// @param blocked whether, with what is stable now, a part of the log is kept for others
    record Measured(ReplicaId at, Settings settings, Status status, int transfers, boolean blocked)
            implements Event {}

    /// A machine's clock has jumped, or was corrected. Replicas go by other times from now on.
    record ClockChanged() implements Event {}

    /// The same for one node, outside the faults of [ClockHoursWrong].
    record ClockJumped(ReplicaId at, Duration by) implements Event {}

    /// From now on replicas may use a time that is hours wrong, or none does.
    record ClockHoursWrong(boolean isWrong) implements Event {}

    /// Until the next [ClockHoursWrong], that is true of this node's clock alone.
    record OnlyWrongClock(String node) implements Event {}

    /// All nodes with a clock that is hours wrong have stopped. They will return corrected.
    record WrongClocksStopped() implements Event {}

    /// A replica was asked for two moments by their right times.
    ///
    /// @param before the result for a time well before the run
    /// @param after the result for a time well after it has published `view`
    record MomentsRead(ReplicaId at, View view, TimeTravel.Found before, TimeTravel.Found after)
            implements Event {}

    /// All clocks have been right for long enough that every replica can know.
    ///
    /// @param now the right time
    record ClocksRight(Instant now) implements Event {}

    /// A log was pruned as far as it may be.
    ///
    /// @param bytes how long it is now
    /// @param most how long it may be
    /// @param heldBack how much of that is kept for others
    /// @param retention how much of it may be
    record Pruned(ReplicaId at, long bytes, long most, long heldBack, long retention)
            implements Event {}

    /// A wait for a quiet cluster has ended.
    ///
    /// @param after the preceding phase, in words
    /// @param obstacle empty if the cluster has become quiet
    record AwaitedQuiet(String after, Optional<String> obstacle) implements Event {}

    /// A write after the faults is answered, or has had its time.
    ///
    /// @param lacking its clock, which the replica can't get; mostly empty
    /// @param weight of the replica's data at the answer
    record Probed(
            ReplicaId at,
            String situation,
            VectorClock lacking,
            Optional<Response> answer,
            long weight)
            implements Event {}

    /// The faults have stopped, and the cluster is quiet. No member has been asked to leave since.
    record Healed(List<Outcome> outcomes) implements Event {
        public Healed {
            outcomes = List.copyOf(outcomes);
        }
    }

    /// The run is over: faults have stopped long ago.
    record Ended(List<Outcome> outcomes) implements Event {
        public Ended {
            outcomes = List.copyOf(outcomes);
        }
    }

    /// A member turns faulty, after the run has [Ended] without one.
    record TurnedFaulty(ReplicaId member, MemberFault fault) implements Event {}

    /// The others have had the time to notice the faulty member. It is expelled next.
    record Expelling(List<ReplicaId> others) implements Event {}

    /// They have had the time to expel it.
    record Expelled(List<Outcome> others) implements Event {}

    /// A command on strong keys is answered, or may have happened.
    ///
    /// @param answer empty if it may have happened
    /// @param begin virtual time in microseconds, as `end`
    /// @param published what reads see at its replica at the end
    record Decided(
            Decision decision,
            Optional<Decision.Answer> answer,
            long begin,
            long end,
            VectorClock session,
            View published)
            implements Event {}

    /// A leader proposes an entry of the group.
    ///
    /// @param after the events that the entry depends on
    record Proposed(ReplicaId at, VectorClock after, List<ReplicaId> voters) implements Event {
        public Proposed {
            voters = List.copyOf(voters);
        }
    }

    /// Elements of a strong key must never expire.
    ///
    /// @param clock covers the request that has decided so
    record ElementsKept(MortalQueue queue, List<Bytes> elements, VectorClock clock)
            implements Event {}

    /// The group of strong keys has not answered for long, although the faults have stopped.
    ///
    /// @param isExcused whether a majority of its voters was lost or forgotten, or the round trip
    ///   of a chain is too long for voters
    /// @param withoutAdvice the members that should have advised a restart, and have not
    record GroupStuck(ReplicaId group, boolean isExcused, List<ReplicaId> withoutAdvice)
            implements Event {}

    /// The final state of a replica.
    record Outcome(ReplicaId at, View view) {}

    /// A client's request.
    ///
    /// @param session whose it is: what it sees and does, it sees later too
    /// @param number no other request of the run has it
    /// @param atLeast what its session had seen
    /// @param deadline on the clock of the replica that is asked
    /// @param id the name under which it may be asked for again, if it has one
    /// @param marks what it leaves behind if it happens; empty or one
    /// @param known marks that its session has seen, here or elsewhere
    /// @param covered whether the replica had published everything the session had seen
    /// @param micros virtual time since the run began
    record Request(
            String session,
            long number,
            Kind kind,
            VectorClock atLeast,
            Instant deadline,
            Optional<RequestId> id,
            List<Mark> marks,
            List<Mark> known,
            boolean covered,
            long micros) {
        public Request {
            marks = List.copyOf(marks);
            known = List.copyOf(known);
        }

        /// Whether it waits during the hold of a move.
        boolean mayBeHeld() {
            return kind == Kind.UPDATE
                    || kind == Kind.TAKE
                    || kind == Kind.COMMIT
                    || kind == Kind.STRONG;
        }
    }

    enum Kind {
        UPDATE,

        /// An update that waits for something to come.
        TAKE,
        READ,
        OPEN,
        COMMIT,
        ABORT,
        INSPECT,
        FORGET,
        LEAVE,
        /// A request of the operator about strong keys.
        STRONG,
        /// A step of a move to another database.
        MOVE,
        AGAIN
    }
}
