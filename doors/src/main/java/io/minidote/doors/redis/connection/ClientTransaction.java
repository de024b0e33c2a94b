package io.minidote.doors.redis.connection;

import io.minidote.clock.HybridTime;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.StoredReply;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.minidote.doors.users.User;
import io.minidote.execution.InteractiveTransaction;
import io.minidote.replica.Intent;
import io.minidote.replica.ReadMark;
import io.minidote.replica.Response;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/// The transaction of one client, and its watched keys. It is either a queue of commands since
/// MULTI, which EXEC runs, or an interactive transaction since MINIDOTE.BEGIN. Runs on the
/// connection's event loop.
public final class ClientTransaction {

    private static final Answer CHANGED_USER =
            new Answer.Failure(
                    "NOPERM nothing has happened: the rights of this user have changed since"
                            + " MINIDOTE.BEGIN");

    private final Connection connection;
    private final ClientInfo clientInfo;

    /// The commands queued since MULTI.
    private Optional<Multi> multi = Optional.empty();

    /// The transaction since MINIDOTE.BEGIN.
    private Optional<OpenTransaction> interactive = Optional.empty();

    /// The user that began it, with the rights at that time.
    private Optional<User> beganBy = Optional.empty();

    /// Cancels the check of the time limit.
    private Runnable endless = () -> {};

    /// Keys that must not change before EXEC.
    private final WatchedKeys watched;

    ClientTransaction(Connection connection) {
        this.connection = connection;
        clientInfo = connection.clientInfo();
        watched = new WatchedKeys(connection.door().options().limits());
    }

    /// Whether the connection is between MULTI and EXEC.
    boolean isQueueing() {
        return multi.isPresent();
    }

    Optional<OpenTransaction> interactive() {
        return interactive;
    }

    /// The database of the next request.
    int database() {
        return multi.isPresent() ? multi.get().database() : clientInfo.database;
    }

    /// The approximate memory of queued commands, the interactive transaction and watched keys.
    long weight() {
        return multi.map(Multi::weight).orElse(0L)
                + interactive.map(OpenTransaction::weight).orElse(0L)
                + watched.weight();
    }

    /// Whether EXEC would change data.
    public boolean changes() {
        return multi.isPresent() && multi.get().changes();
    }

    /// Whether a queued command passes a test.
    boolean hasQueued(BiPredicate<Command, Request> test) {
        return multi.isPresent() && multi.get().has(test);
    }

    /// Ends all transactions and watches, as for a new connection.
    void reset() {
        end();
        leave();
    }

    // --- MULTI

    public Answer begin() {
        if (multi.isPresent()) {
            return Errors.NESTED_MULTI;
        }
        if (interactive.isPresent()) {
            return Errors.inside("MULTI", "what follows is one transaction already");
        }
        multi = Optional.of(new Multi(connection, clientInfo.database));
        clientInfo.queued = 0;
        return Answer.OK;
    }

    /// Queues a command.
    Answer add(Command command, Request request) {
        var queue = multi.orElseThrow();
        var answer = queue.add(command, request);
        clientInfo.queued = queue.size();
        return answer;
    }

    /// Makes EXEC fail, because a command was refused.
    void spoil() {
        multi.ifPresent(Multi::spoil);
    }

    public Answer discard() {
        if (multi.isEmpty()) {
            return Errors.DISCARD_WITHOUT_MULTI;
        }
        end();
        return Answer.OK;
    }

    /// Drops the queued commands and the watched keys, and returns the marks of the latter.
    List<ReadMark> end() {
        multi = Optional.empty();
        clientInfo.queued = ClientInfo.NO_TRANSACTION;
        return unwatch();
    }

    public void watch(Request request) {
        if (multi.isPresent()) {
            connection.replyQueue().reply(Errors.WATCH_INSIDE_MULTI);
            return;
        }
        if (interactive.isPresent()) {
            connection
                    .replyQueue()
                    .reply(
                            Errors.inside(
                                    "WATCH", "MINIDOTE.COMMIT UNCHANGED looks at all it has read"));
            return;
        }
        connection
                .replyQueue()
                .replyAlone(() -> {
                    var answer = watched.add(connection.session().newestView(), request);
                    clientInfo.watching = watched.size();
                    return answer;
                });
    }

    /// Drops the watched keys, so that EXEC ignores their changes.
    ///
    /// @return the marks of the keys
    public List<ReadMark> unwatch() {
        clientInfo.watching = 0;
        return watched.take();
    }

    /// Runs the queued commands.
    ///
    /// @param kept the request id, if the client has given one
    public void execute(Request exec, Optional<StoredReply> kept) {
        Runnable showExec =
                () ->
                        exec.door()
                                .commands()
                                .asked(exec)
                                .ifPresent(command -> connection.show(command, exec));
        if (multi.isEmpty() || multi.get().spoilt()) {
            showExec.run();
        }
        if (multi.isEmpty()) {
            connection.replyQueue().reply(Errors.EXEC_WITHOUT_MULTI);
            return;
        }
        var said = multi.get();
        var looks = end();
        if (said.spoilt()) {
            connection.replyQueue().reply(Errors.TRANSACTION_ABORTED);
        } else if (kept.isPresent() && said.talks()) {
            connection.replyQueue().reply(Errors.ONLY_DATA_IS_KEPT);
        } else {
            kept.ifPresent(reply -> said.requests().forEach(reply::include));
            said.endsWith(showExec);
            said.beginTracking();
            connection
                    .replyQueue()
                    .hold(connection.tracking()::isSettled, () -> begin(said, looks, kept));
        }
    }

    private void begin(Multi said, List<ReadMark> looks, Optional<StoredReply> kept) {
        if (said.asksForCopies()) {
            connection.blockingRequests().count(() -> execute(said, looks, kept));
        } else {
            execute(said, looks, kept);
        }
    }

    /// Runs all commands as one intent, or on one view if none changes data. Commands about the
    /// connection follow after the intent, before any later request begins.
    private void execute(Multi said, List<ReadMark> looks, Optional<StoredReply> kept) {
        var session = connection.session();
        said.remember();
        if (!said.changes() && looks.isEmpty() && kept.isEmpty()) {
            if (said.talks()) {
                connection
                        .replyQueue()
                        .replyAlone(() -> said.talk(said.read(session.readContext())));
            } else {
                session.readInTurn(said);
            }
            return;
        }
        Intent doing =
                writing ->
                        !looks.isEmpty() && writing.touched(looks)
                                ? said.abort()
                                : said.write(writing);
        var intent =
                said.adds()
                        ? connection.door().eviction().makingRoom(true, said.last(), doing)
                        : doing;
        if (said.talks()) {
            session.updateAlone(said.weight(), intent, said::talk);
        } else {
            session.update(said.weight(), intent, kept);
        }
    }

    // --- MINIDOTE.BEGIN

    /// Begins a transaction on the view that the replica keeps for it.
    Answer opened(Response.Opened opened) {
        var door = connection.door();
        var time = HybridTime.at(door.replica().now());
        var sketch = new InteractiveTransaction(opened.at(), opened.view(), time);
        var begun = new OpenTransaction(opened.transaction(), sketch, door.options().limits());
        interactive = Optional.of(begun);
        beganBy = connection.login().now();
        connection.session().saw(opened.view().clock());
        endless =
                connection.later(
                        opened.atMost(),
                        () ->
                                begun.end(
                                        "it was open for longer than transaction.timeout (%d s)"
                                                .formatted(opened.atMost().toSeconds())));
        return Answer.OK;
    }

    private void close() {
        interactive = Optional.empty();
        endless.run();
        endless = () -> {};
    }

    /// Aborts the interactive transaction.
    ///
    /// @return whether there was one
    public boolean leave() {
        var left = interactive;
        close();
        left.ifPresent(each -> connection.door().replica().abort(each.number(), _ -> {}));
        return left.isPresent();
    }

    /// Whether the client has the same rights as at the beginning. Compares identities, because
    /// every change of a user makes a new object.
    @SuppressWarnings("ReferenceEquality")
    private boolean isStill(Optional<User> user) {
        var now = connection.login().now();
        return now.isPresent() && user.isPresent() && now.get() == user.get();
    }

    public void commit(Request request, Optional<StoredReply> kept) {
        if (interactive.isEmpty()) {
            connection.replyQueue().reply(Errors.NOT_BEGUN);
            return;
        }
        var unchanged = request.size() == 2 && request.keyword(1).equals("UNCHANGED");
        if (request.size() > 1 && !unchanged) {
            connection.replyQueue().reply(Errors.SYNTAX);
            return;
        }
        var done = interactive.get();
        if (done.state() instanceof Answer.Failure over) {
            leave();
            connection.replyQueue().reply(over);
            return;
        }
        if (!isStill(beganBy)) {
            leave();
            connection.replyQueue().reply(CHANGED_USER);
            return;
        }
        close();
        kept.ifPresent(reply -> done.first().ifPresent(reply::include));
        connection.session().commit(done, unchanged, kept);
    }
}
