package io.minidote.spring.store;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Key;
import io.minidote.node.Setting;
import io.minidote.replica.Change;
import io.minidote.replica.ChangeSize;
import io.minidote.replica.Intent;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Response;
import io.minidote.replica.ValueLimit;
import io.minidote.replica.Watched;
import io.minidote.replica.Watcher;
import io.minidote.replica.Writing;
import io.minidote.runtime.ApiFailures;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/// The requests that the Java API lacks: updates that depend on the newest state, and updates that
/// need no copies. Each throws [NotDone] as that API does.
public final class Store {

    /// Whether `write.copies` and `write.sites` apply to an update.
    public enum Copies {
        CONFIGURED,
        NONE
    }

    private final Minidote db;
    private final ValueLimit limit;

    public Store(Minidote db) {
        this.db = db;
        limit = new ValueLimit(db.node().configuration().get(Setting.LIMIT_VALUE));
    }

    /// The deletion of a key that wins over concurrent updates.
    public static Change<?, ?, ?> deletion(Bytes bucket, Bytes key) {
        return new Change<>(new Key<>(bucket, key, Deletions.TYPE), Deletions.Operation.DELETE);
    }

    public Minidote db() {
        return db;
    }

    /// Whether a read is answered without a wait.
    public boolean serves() {
        return db.node().serving() instanceof Serving.Yes && !db.node().failover().isCatchingUp();
    }

    public boolean hasStopped() {
        return db.node().ended().isDone();
    }

    /// The time of day as the members agree on it. The machine's clock may be wrong.
    public Instant now() {
        return db.node().now();
    }

    /// Converts a time by the machine's clock. Less than a second is no error of that clock.
    public Instant fromMachine(Instant time) {
        return time.plusSeconds(Duration.between(Instant.now(), now()).toMillis() / 1_000);
    }

    /// The newest view. It lacks the data while the node does not serve.
    public View view() {
        return db.node().view().at(db.node()::now);
    }

    /// Makes all changes or none, without copies.
    public void update(List<Change<?, ?, ?>> changes) {
        update(Copies.NONE, ChangeSize.of(changes).bytes(), _ -> changes);
    }

    /// Chooses changes by the newest state, and makes them before any other update.
    ///
    /// @param bytes the memory that the request holds while it waits
    /// @param choice runs on the node's writer, so it must be brief and run no code of the program
    public void update(Copies copies, long bytes, Function<Writing, List<Change<?, ?, ?>>> choice) {
        Intent chosen =
                writing -> {
                    var changes = choice.apply(writing);
                    return limit.refusal(ChangeSize.of(changes).longest())
                            .<Intent.Outcome>map(Intent.Outcome.Refused::new)
                            .orElseGet(() -> Change.all(changes, limit).on(writing));
                };
        var held = chosen.holding(bytes);
        var intent = copies == Copies.NONE ? held.withoutCopies() : held;
        var node = db.node();
        var response =
                node.calls()
                        .ask(answer -> {
                            node.update(VectorClock.EMPTY, deadline(), intent, answer);
                            node.flush();
                        })
                        .join();
        if (!(response instanceof Response.Updated)) {
            throw ApiFailures.of(response);
        }
    }

    /// Begins a watch from now on.
    ///
    /// @return ends the watch
    public Runnable watch(List<Watched> objects, Watcher watcher) {
        var node = db.node();
        var from = node.view().clock();
        var response =
                node.calls()
                        .ask(answer -> node.watch(objects, from, deadline(), watcher, answer))
                        .join();
        if (response instanceof Response.Watching(var number)) {
            return () -> node.unwatch(number);
        }
        throw ApiFailures.of(response);
    }

    /// Waits until the watchers know of all updates that are visible now. The node tells them
    /// before it answers a later request.
    public void awaitWatchers() {
        update(List.of());
    }

    private Instant deadline() {
        return Instant.now().plus(db.node().configuration().get(Setting.SESSION_TIMEOUT));
    }
}
