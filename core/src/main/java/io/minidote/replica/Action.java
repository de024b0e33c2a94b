package io.minidote.replica;

import io.minidote.base.Bytes;
import io.minidote.broadcast.AntiEntropy;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Stability;
import io.minidote.broadcast.StateChunk;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.comparison.HashJob;
import io.minidote.state.MemoryLimit;
import io.minidote.state.Objects;
import io.minidote.state.SavedState;
import io.minidote.state.TimeMark;
import io.minidote.state.View;
import io.minidote.store.Layout;
import io.minidote.transaction.Announcement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;

/// A request of the replica to its node. Actions are carried out in the order of their list.
public sealed interface Action {

    /// Appends to the log. [Input.Persisted] reports when the frame will survive a crash.
    record Append(Frame frame) implements Action {}

    /// Records when frames were appended, for reads of earlier moments.
    record MarkTime(TimeMark mark) implements Action {}

    /// Replaces the stored reports of the members. The next start finds them in
    /// [Input.ReportsFound], or earlier ones.
    record StoreReports(NavigableMap<ReplicaId, Stability.Report> reports) implements Action {}

    /// Replaces the earliest time of day at the next start of an edge. That start finds it in
    /// [Input.TimeFloorFound], or an earlier one.
    record StoreTimeFloor(Instant floor) implements Action {}

    /// Makes this the view that clients read.
    record Publish(View view) implements Action {}

    record Send(String peer, Envelope envelope) implements Action {}

    record Reply(CallId to, Response response) implements Action {}

    /// Reports an event to a watch.
    record Tell(long watch, WatchEvent event) implements Action {}

    /// Delivers messages to subscribers. The published view contains everything before them.
    record Announce(List<Announcement> announcements) implements Action {
        public Announce {
            announcements = List.copyOf(announcements);
        }
    }

    /// Reports changes of keys to listeners. The published view contains them.
    record Notify(List<KeyChange> notices) implements Action {
        public Notify {
            notices = List.copyOf(notices);
        }
    }

    /// Reads frames from the log. [Input.Fetched] has the result.
    record Fetch(AntiEntropy.Fetch fetch) implements Action {}

    /// Runs a job of a comparison on another thread. [Input.Hashed] has the result.
    record Hash(HashJob job) implements Action {}

    /// Writes a snapshot.
    record Save(SavedState saved) implements Action {}

    /// Work on the file of a state transfer. [Input.SendFailed] and [Input.FetchFailed] report
    /// failures.
    sealed interface OfTransfer extends Action {}

    /// Begins to write the snapshot that a transfer sends.
    record WriteState(long transfer, SavedState saved) implements OfTransfer {}

    /// Reads up to `count` chunks of a transfer, as soon as the chunk `from` is written. It
    /// replaces a request that still waits. [Input.StateRead] has the result.
    record ReadState(long transfer, int from, int count) implements OfTransfer {}

    /// Deletes the snapshot of a transfer.
    record EndState(long transfer) implements OfTransfer {}

    /// Opens the file for a peer's state, and decodes it while it grows. [Input.StateLoaded] has
    /// the result.
    ///
    /// @param transfer the donor's number, for [Input.StateFound]; 0 if the donor can't continue a
    ///   transfer
    /// @param resumes whether to continue the file that was found. [Input.StateStored] reports its
    ///   length
    record OpenState(
            long attempt,
            ReplicaId donor,
            long transfer,
            boolean resumes,
            MemoryLimit memory,
            Layout layout)
            implements OfTransfer {}

    /// Appends to that file. [Input.StateStored] follows every few chunks, and the last one.
    record StoreState(StateChunk chunk) implements OfTransfer {}

    /// Deletes that file.
    record DropState() implements OfTransfer {}

    /// Makes that file the draft of the next [Adopt]: it has all its answers and objects.
    record KeepState() implements Action {}

    /// Keeps frames that receivers of a state lack, whatever their age. It replaces the one before.
    ///
    /// @param from the index of the first such frame
    /// @param bytes maximum size of the log beyond `log.retention.bytes`
    record KeepLog(long from, long bytes) implements Action {
        public static final KeepLog NOTHING = new KeepLog(Long.MAX_VALUE, 0);
    }

    /// Writes the state `saved`, into which the state of another replica has been merged. The merge
    /// counts as one append. It comes after the appends listed before it and before everything
    /// listed after it, so that a restart finds all of it or nothing.
    record Adopt(SavedState saved) implements Action {}

    /// Writes objects of the next [Adopt] ahead of it, each in place of an earlier one with its
    /// key. The drafts since the last [Adopt] or [DropDraft] have all its objects, or none.
    /// [Input.Drafted] reports the end of the writing, and the merge continues then.
    record Draft(long slice, List<Objects.Entry<?, ?, ?>> objects) implements Action {}

    /// Discards the content of all [Draft]s so far.
    record DropDraft() implements Action {}

    /// Ends the node's incarnation, after the other actions of the turn.
    sealed interface End extends Action {}

    /// Drops this replica with its data, merges the received state from files, and continues as the
    /// same replica. All its appends are persisted. The first step afterwards gets
    /// [Input.MergedInPlace] or [Input.NotMerged].
    record MergeInPlace(SavedState own, MergePlan plan) implements End {}

    /// Logs a message for the operator.
    record Note(String text) implements Action {}

    /// Continues as a new replica on the same data: this replica's next dots may already name other
    /// events.
    record Renew(String why) implements End {}

    /// Archives the data, and continues as a new replica without data: the cluster has forgotten
    /// this replica, or has other events under its dots.
    ///
    /// @param common in the second case the number of this replica's events that the cluster has,
    ///   too
    /// @param writes the events with the writes of this node's clients; empty if no clock can name
    ///   them, as those behind a fork
    record StartOver(String why, OptionalLong common, Optional<VectorClock> writes)
            implements End {}

    /// An action about clients that change nodes.
    sealed interface OfFailover extends Action {}

    /// Sets the waits of clients. Comes after each change, and after [Input.Stalled].
    ///
    /// @param hasBarrier whether a new connection has to ask for an [Input.Barrier]
    /// @param isBehind whether clients are served during a long catch-up that still advances
    record Admit(boolean hasBarrier, boolean isBehind) implements OfFailover {}

    /// The node is not ready, because it was forgotten; or it is ready again. Comes after each
    /// change.
    record Returning(Optional<String> obstacle) implements OfFailover {
        public static final Returning READY = new Returning(Optional.empty());

        /// Whether this replica waits for the end of its own removal. A hub then sends its edges
        /// away, because that removal needs their reports at another hub.
        public boolean isForgotten() {
            return obstacle.isPresent();
        }
    }

    /// Closes the connections up to this age: a member has returned, and they may belong there.
    record HandBack(String member, Duration age) implements OfFailover {}

    /// The replica serves although it has not caught up.
    record CatchUpExpired(String why) implements OfFailover {}

    /// Holds the clients as a stop does, until a [MergeInPlace]; or releases them without one.
    record HoldClients(boolean isWanted) implements OfFailover {}

    /// The replica stops, or merges in place, although members may lack updates.
    record DrainExpired(String why) implements OfFailover {}

    /// A request to the consensus group of strong keys.
    sealed interface ToGroup extends Action {}

    /// Runs this group in place of any other, or none. Comes after each start and each change.
    record Configure(Optional<GroupPlan> plan) implements ToGroup {}

    /// Proposes an entry. The group may commit it late, several times or never.
    record Propose(ReplicaId group, Bytes entry) implements ToGroup {}

    /// Hands the group a message that has come through other members.
    record Relayed(ReplicaId from, Bytes message) implements ToGroup {}

    /// Lets the group drop the entries that end at or before a counter: a majority of the voters
    /// has their transactions.
    record ReleaseEntries(ReplicaId group, long upTo) implements ToGroup {}
}
