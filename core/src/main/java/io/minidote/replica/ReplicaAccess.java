package io.minidote.replica;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.broadcast.Topic;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.eviction.Eviction;
import io.minidote.near.NearGroup;
import io.minidote.scope.EdgeScope;
import io.minidote.shard.ShardMap;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import io.minidote.state.View;
import io.minidote.transaction.Announcement;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// A replica as a door sees it: reads use the view on the caller's thread, all other requests take
/// a callback for the response.
///
/// The callback runs on the thread that has the response, and must not block it. That may be the
/// caller's thread, before the call returns.
public interface ReplicaAccess {

    /// The present id of the replica.
    ReplicaId replica();

    /// The newest published view.
    View view();

    /// The time where the replica runs: no earlier than any view was made, as long as no other
    /// clock is ahead of this one.
    Instant now();

    /// The eviction settings. A door reports there the keys that its clients read.
    Eviction eviction();

    /// The shards of the database; null if it has none, and until the data has been read.
    default @Nullable ShardMap shards() {
        return null;
    }

    /// Whether clients are served; if not, the progress in words.
    Serving serving();

    /// Whether the view has the data of the cluster, and so its users. A new shard has them before
    /// it serves.
    default boolean hasLoaded() {
        return serving() instanceof Serving.Yes;
    }

    /// Whether this node refuses writes: see [io.minidote.state.Move#isReadOnly].
    default boolean isReadOnly() {
        return false;
    }

    /// Whether this node is an edge, whose clients administer nothing.
    default boolean isEdge() {
        return false;
    }

    /// The scope of this node: all, unless it is an edge.
    default EdgeScope scope() {
        var membership = view().membership(); // empty while the node reads its data
        return membership.hasEdges() ? membership.scope(replica()) : EdgeScope.ALL;
    }

    /// The waits for clients that change nodes.
    default Failover failover() {
        return Failover.NONE;
    }

    /// The near hubs with which this node acts as one Redis.
    default NearGroup near() {
        return NearGroup.NONE;
    }

    /// Answers [Response.Covered] once the view covers `atLeast`.
    void await(VectorClock atLeast, Instant deadline, Consumer<Response> answer);

    /// Answers [Response.Covered] with a view of an earlier moment, or [Response.TooEarly]. It is
    /// made from the files on disk, which may take seconds; other requests don't wait for that.
    ///
    /// @param scope what else there was, is not in the view
    void earlier(PointInTime then, Scope scope, Instant deadline, Consumer<Response> answer);

    /// Queues an update. Answers [Response.Updated] once the change is published. Call [#flush] or
    /// [#flushHere] after the last of several.
    void update(VectorClock atLeast, Instant deadline, Intent intent, Consumer<Response> answer);

    /// Queues updates that follow each other: see [Input.Updates]. Answers [Response.UpdatedEach].
    void updateEach(VectorClock atLeast, Instant deadline, Batch batch, Consumer<Response> answer);

    /// Queues commands for the leader of the strong keys: see [Input.Strong].
    default void strong(
            VectorClock atLeast,
            Instant deadline,
            List<Bytes> commands,
            Consumer<Response> answer) {
        answer.accept(new Response.Refused("this replica has no strong keys"));
    }

    /// Sets the function by which this replica runs such commands: see [Input.Evaluate].
    default void evaluateWith(Function<Bytes, Intent> intents) {}

    /// Answers [Response.Covered] once the view shows every strong write that any replica has
    /// answered so far, or [Response.NoQuorum].
    default void newest(Consumer<Response> answer) {
        NullCheck.of(answer, "answer");
        var deadline = now(); // an empty clock is never late
        if (view().strong().isEmpty()) {
            await(VectorClock.EMPTY, deadline, answer);
            return;
        }
        strong(
                VectorClock.EMPTY,
                deadline,
                List.of(Bytes.EMPTY),
                ClientCallback.around(
                        answer,
                        response -> {
                            var result =
                                    response instanceof Response.UpdatedEach each
                                            ? each.results().getFirst()
                                            : response;
                            answer.accept(
                                    switch (result) {
                                        case Response.Unknown _ ->
                                                new Response.NoQuorum(
                                                        "no answer within strong.timeout");
                                        case Response failure -> failure;
                                        default -> new Response.Covered(view());
                                    });
                        }));
        flush();
    }

    /// Answers when the queued requests of all clients have run: see [Input.Settle].
    void settle(Consumer<Response> answer);

    /// Queues an update that may block until an object exists ([Intent.Outcome.Expects]).
    ///
    /// @return ends the wait, from any thread; has no effect once the update is answered
    Runnable expect(
            VectorClock atLeast, Instant deadline, Intent intent, Consumer<Response> answer);

    /// Begins an interactive transaction: answers [Response.Opened] with the view it keeps.
    void open(VectorClock atLeast, Instant deadline, Consumer<Response> answer);

    /// Changes something on the view an interactive transaction has kept, and ends it: answers
    /// [Response.Updated], or [Response.Changed] where one of the objects that are to be unchanged
    /// is not.
    void commit(
            long transaction,
            List<Key<?, ?, ?>> unchanged,
            Intent intent,
            Consumer<Response> answer);

    /// Ends an interactive transaction without changes: answers [Response.Aborted].
    void abort(long transaction, Consumer<Response> answer);

    /// Tells `watcher` what happens to some objects beyond `atLeast`: answers [Response.Watching]
    /// before that.
    void watch(
            List<Watched> what,
            VectorClock atLeast,
            Instant deadline,
            Watcher watcher,
            Consumer<Response> answer);

    /// Tells no more under this number.
    void unwatch(long watch);

    /// Answers [Response.Acknowledged] once so many other members have what `clock` covers, or past
    /// the deadline, with how many have.
    void acknowledged(VectorClock clock, int members, Instant deadline, Consumer<Response> answer);

    /// Delivers all published messages, local and remote, from now on: in causal order, each after
    /// the view that shows what it follows, and one at a time. The listener must not block: it runs
    /// on the thread that steps the replica, which may change from one message to the next.
    /// Messages that could not be delivered, because this replica took over a state or was not
    /// running, are not delivered later.
    void listen(Consumer<Announcement> listener);

    /// Says how many clients of the caller have subscribed to a topic, so that other members can
    /// count them. From any thread.
    void subscribed(Topic topic, int clients);

    /// Tells by how many the subscribers of a topic have become more, or fewer, at other members:
    /// those that can be reached, as they said a moment ago. From any thread; must not block.
    void listenForSubscribers(ObjIntConsumer<Topic> listener);

    /// Reports all changes of keys, local and remote, from now on: in causal order, each after the
    /// view that shows it, and one at a time. The listener must not block: it runs on the thread
    /// that steps the replica, which may change from one report to the next. While there are
    /// listeners, every change costs a little more. Of a merged state only the merge is reported
    /// ([KeyChange.AnyKey]). Expiries may follow later views: see [View#asReported].
    ///
    /// @return ends it, from any thread
    Runnable notice(Consumer<KeyChange> listener);

    /// Whether the queue of updates is nearly full. Clients with unanswered requests should then
    /// leave the rest to the others.
    default boolean isCrowded() {
        return false;
    }

    /// Reports the end of a [client][ClientCallback]. No later request passes its queued ones.
    default void endClient(Object client) {}

    /// Starts the queued updates. Otherwise they may wait some milliseconds for the next turn.
    void flush();

    /// The same, but if the updates are few and brief, the caller's thread runs them and their
    /// callbacks before this returns. Only for threads that are never interrupted.
    default void flushHere() {
        flush();
    }

    /// Whether clients are served.
    sealed interface Serving {
        record Yes() implements Serving {}

        record NotYet(String progress) implements Serving {}
    }
}
