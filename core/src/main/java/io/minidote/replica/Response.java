package io.minidote.replica;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The answer to a request.
public sealed interface Response {

    /// The update is on disk and in every view that covers `clock`.
    ///
    /// @param result the result of the intent
    record Updated(VectorClock clock, Object result) implements Response {}

    /// The same for updates that came together.
    ///
    /// @param results the result of each intent, or the response if it was not done
    record UpdatedEach(VectorClock clock, List<Object> results) implements Response {
        public UpdatedEach {
            results = List.copyOf(results);
        }
    }

    /// The view covers the requested clock.
    record Covered(View view) implements Response {}

    /// An interactive transaction has begun on this view.
    ///
    /// @param at the replica that keeps the view
    /// @param atMost its maximum duration
    record Opened(long transaction, ReplicaId at, View view, Duration atMost) implements Response {}

    record Aborted() implements Response {}

    /// Events are reported under this number.
    record Watching(long watch) implements Response {}

    /// The number of other members that have reported the update as persisted.
    record Acknowledged(int members) implements Response {}

    record Inspected(Status status) implements Response {}

    /// The forgetting of this replica has begun.
    record Forgotten(ReplicaId replica) implements Response {}

    /// The other members have all data of this replica, and have removed it. The node must be
    /// stopped.
    record Left() implements Response {}

    /// The request is not valid. Nothing has changed.
    ///
    /// @param why names the object, the value, and a valid alternative
    record Refused(String why) implements Response {}

    /// These objects have other values than in the view of the transaction, which required them to
    /// be unchanged. Nothing has changed.
    record Changed(List<Key<?, ?, ?>> objects) implements Response {
        public Changed {
            objects = List.copyOf(objects);
        }
    }

    /// The deadline has passed. Nothing has changed.
    ///
    /// @param lacking the entries of the request's clock that are missing here
    record Late(VectorClock lacking) implements Response {}

    /// The requested moment is earlier than this replica's history.
    ///
    /// @param oldest all clocks that cover this one can be read
    /// @param since the time of the latest event in it
    record TooEarly(VectorClock oldest, Instant since) implements Response {}

    /// This replica has no complete data yet, and serves no client. Nothing has changed.
    ///
    /// @param progress in words
    record Loading(String progress) implements Response {}

    /// A limit is reached. Nothing has changed.
    ///
    /// @param limit the name of the setting
    record Busy(String limit, String why) implements Response {

        /// Whether the queue of requests is full. Such a request is refused before the call
        /// returns, and may be repeated a moment later.
        public boolean isQueueFull() {
            return limit.startsWith("limit.queue") || limit.equals("memory.total");
        }
    }

    /// The disk is full. Nothing has changed; reads continue.
    record NoRoom() implements Response {}

    /// The data would exceed `memory.max`. Nothing has changed; reads and removals continue.
    ///
    /// @param used the weight of the data, in bytes
    /// @param max `memory.max`, in bytes
    record OutOfMemory(long used, long max) implements Response {}

    /// The node has stopped, or is about to. It is unknown whether the request was carried out, so
    /// a repeated update may count twice.
    ///
    /// @param why in words
    record Stopped(String why) implements Response {}

    /// A strong write could not be given to the group. Nothing has changed.
    ///
    /// @param why for example `1 of 3 voters reachable`
    record NoQuorum(String why) implements Response {}

    /// Too few members or sites are reachable for the [CopyRule]. Nothing has changed.
    record NoReplicas(String why) implements Response {}

    /// A strong write has no result within `strong.timeout`, or an update lacks its copies after
    /// `write.timeout`. It may have happened, or happen later.
    record Unknown(String why) implements Response {}
}
