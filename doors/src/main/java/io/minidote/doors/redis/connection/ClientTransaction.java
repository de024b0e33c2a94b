package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.budget.Claim;
import io.minidote.clock.HybridTime;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.access.RequestSlots;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ClientSession;
import io.minidote.doors.redis.client.RedisRoute;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.StoredReply;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.script.Scripts;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.minidote.doors.users.User;
import io.minidote.execution.InteractiveTransaction;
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

    private final Client client;
    private final ReplyQueue replyQueue;
    private final ClientSession session;
    private final Updates updates;
    private final Tracking tracking;
    private final BlockingRequests blockingRequests;
    private final CommandRunner.Each runners;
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

    ClientTransaction(
            Client client,
            ReplyQueue replyQueue,
            ClientSession session,
            Updates updates,
            Tracking tracking,
            BlockingRequests blockingRequests,
            CommandRunner.Each runners) {
        this.client = client;
        this.replyQueue = replyQueue;
        this.session = session;
        this.updates = updates;
        this.tracking = tracking;
        this.blockingRequests = blockingRequests;
        this.runners = runners;
        clientInfo = client.clientInfo();
        watched = new WatchedKeys(client.door().options().limits());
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
        return (multi.isPresent() ? multi.get().bytes() : 0)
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

    /// The words of the queued commands.
    List<List<Bytes>> queued() {
        return multi.stream()
                .flatMap(it -> it.requests().stream())
                .map(request -> request.from(0))
                .toList();
    }

    boolean isSpoilt() {
        return multi.isPresent() && multi.get().spoilt();
    }

    /// Makes the next EXEC fail as after a change of a watched key.
    void watchChanged() {
        watched.addChanged(runners);
        clientInfo.watching = 1;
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
        multi = Optional.of(new Multi(client, tracking, runners, clientInfo.database));
        clientInfo.queued = 0;
        return Answer.OK;
    }

    /// Queues a command.
    Answer add(RedisRoute route, Request request) {
        var queue = multi.orElseThrow();
        var answer = queue.add(route, request);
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

    /// Drops the queued commands and the watched keys, and returns the latter.
    List<WatchCall> end() {
        multi = Optional.empty();
        clientInfo.queued = ClientInfo.NO_TRANSACTION;
        return takeWatched();
    }

    public void watch(Request request) {
        if (multi.isPresent()) {
            replyQueue.reply(Errors.WATCH_INSIDE_MULTI);
            return;
        }
        if (interactive.isPresent()) {
            replyQueue.reply(
                    Errors.inside("WATCH", "MINIDOTE.COMMIT UNCHANGED looks at all it has read"));
            return;
        }
        var call = watched.add(request, runners);
        clientInfo.watching = Math.max(clientInfo.watching, watched.size());
        if (call.isEmpty()) {
            replyQueue.reply(
                    Answer.error(
                            "the keys that a connection watches take at most %d bytes (limit.query)"
                                    .formatted(client.door().options().limits().query())));
        } else if (replyQueue.isEmpty()) {
            replyQueue.reply(call.get().mark(session.newestView()));
        } else {
            updates.add(call.get());
        }
    }

    /// Drops the watched keys, so that EXEC ignores their changes.
    public void unwatch() {
        var _ = takeWatched();
    }

    private List<WatchCall> takeWatched() {
        clientInfo.watching = 0;
        return watched.take();
    }

    /// Runs the queued commands.
    ///
    /// @param kept the request id, if the client has given one
    public void execute(Request exec, Optional<StoredReply> kept) {
        Runnable showExec = () -> show(exec);
        if (multi.isEmpty() || multi.get().spoilt()) {
            showExec.run();
        }
        if (multi.isEmpty()) {
            replyQueue.reply(Errors.EXEC_WITHOUT_MULTI);
            return;
        }
        var said = multi.get();
        var looks = end();
        if (said.spoilt()) {
            replyQueue.reply(
                    client.door().runningScript().isBusy() && replyQueue.isEmpty()
                            ? said.givenUp(Scripts.BUSY)
                            : Errors.TRANSACTION_ABORTED);
        } else if (said.crossesSlots()) {
            replyQueue.reply(RequestSlots.CROSS_SLOT);
        } else if (kept.isPresent() && said.talks()) {
            replyQueue.reply(Errors.ONLY_DATA_IS_KEPT);
        } else {
            kept.ifPresent(reply -> said.requests().forEach(reply::include));
            said.endsWith(showExec, looks);
            said.beginTracking();
            Runnable withdraw =
                    () -> {
                        reopen(said, !looks.isEmpty());
                        updates.putBack(exec, kept);
                    };
            replyQueue.hold(tracking::isReady, () -> begin(said, kept, withdraw));
        }
    }

    /// Undoes the begin of an EXEC that another primary has to run.
    private void reopen(Multi said, boolean hasWatched) {
        tracking.endTransaction();
        tracking.choose(said.choseCaching());
        multi = Optional.of(said);
        clientInfo.queued = said.size();
        if (hasWatched) {
            watchChanged();
        }
    }

    private void show(Request exec) {
        if (!client.door().monitors().isEmpty()) {
            exec.door().commands().asked(exec).ifPresent(command -> client.show(command, exec));
        }
    }

    private void begin(Multi said, Optional<StoredReply> kept, Runnable withdraw) {
        if (said.asksForCopies()) {
            blockingRequests.count(() -> executeWhenAllowed(said, kept, withdraw));
        } else {
            executeWhenAllowed(said, kept, withdraw);
        }
    }

    /// A pause, a drain or MINIDOTE.WRITES OFF may have begun since the checks of EXEC.
    private void executeWhenAllowed(Multi said, Optional<StoredReply> kept, Runnable withdraw) {
        var door = client.door();
        if (!door.holdsWrites() && !door.replica().isReadOnly() || !said.has(this::changesData)) {
            execute(said, kept);
        } else if (door.holdsWrites()) {
            updates.whenAllowed(() -> executeWhenAllowed(said, kept, withdraw), withdraw);
        } else {
            replyQueue.reply(said.talk(said.givenUp(Errors.READ_ONLY)));
        }
    }

    private boolean changesData(Command command, Request request) {
        return command.action() instanceof Command.Action.Write
                && !command.keepsData(session.readContext(), request);
    }

    /// Runs all commands as one intent, or on one view if none changes data. Commands about the
    /// connection follow after the intent, before any later request begins.
    private void execute(Multi said, Optional<StoredReply> kept) {
        said.remember();
        if (said.onlyLooks() && kept.isEmpty()) {
            read(said);
            return;
        }
        if (said.talks()) {
            updates.updateAlone(said, said::talk);
        } else if (kept.isPresent()) {
            updates.update(said, said, kept);
        } else {
            updates.add(said);
        }
    }

    private void read(Multi said) {
        var preparation = said.preparation();
        if (preparation != null) {
            PreparedReads.read(
                    client,
                    replyQueue,
                    session,
                    preparation,
                    said.requests(),
                    context ->
                            said.talks()
                                    ? said.talk(said.read(runners.here(), context))
                                    : new Answer.Apart(() -> said.read(runners.apart(), context)));
        } else if (said.talks()) {
            replyQueue.replyAlone(
                    () -> said.talk(said.read(runners.here(), session.readContext())));
        } else if (!said.isSmall() && said.isLong(session.readContext())) {
            replyQueue.whenAlone(() -> {
                var context = session.readContext();
                replyQueue.replyInBackground(() -> said.read(runners.apart(), context));
            });
        } else if (replyQueue.isEmpty()) {
            replyQueue.reply(said.read(runners.here(), session.readContext()));
        } else {
            updates.add(said);
        }
    }

    // --- MINIDOTE.BEGIN

    public void open(Request request) {
        if (interactive.isPresent()) {
            replyQueue.reply(Errors.inside("MINIDOTE.BEGIN", "transactions are not nested"));
        } else {
            blockingRequests.open(request, this::opened);
        }
    }

    /// Begins a transaction on the view that the replica keeps for it.
    private Answer opened(Response.Opened opened) {
        var door = client.door();
        var time = HybridTime.at(door.replica().now());
        var sketch =
                new InteractiveTransaction(
                        opened.at(),
                        opened.view(),
                        time,
                        bytes -> Charges.budget().fits(Claim.REQUEST, bytes));
        var begun = new OpenTransaction(opened.transaction(), sketch, door.options().limits());
        interactive = Optional.of(begun);
        beganBy = client.login().now();
        session.saw(opened.view().clock());
        endless =
                client.later(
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
        left.ifPresent(each -> client.door().replica().abort(each.number(), _ -> {}));
        return left.isPresent();
    }

    /// Whether the client has the same rights as at the beginning. Compares identities, because
    /// every change of a user makes a new object.
    @SuppressWarnings("ReferenceEquality")
    private boolean isStill(Optional<User> user) {
        var now = client.login().now();
        return now.isPresent() && user.isPresent() && now.get() == user.get();
    }

    public void commit(Request request, Optional<StoredReply> kept) {
        if (interactive.isEmpty()) {
            replyQueue.reply(Errors.NOT_BEGUN);
            return;
        }
        var unchanged = request.size() == 2 && request.keyword(1).equals("UNCHANGED");
        if (request.size() > 1 && !unchanged) {
            replyQueue.reply(Errors.SYNTAX);
            return;
        }
        var done = interactive.get();
        if (done.state() instanceof Answer.Failure over) {
            leave();
            replyQueue.reply(over);
            return;
        }
        if (!isStill(beganBy)) {
            leave();
            replyQueue.reply(CHANGED_USER);
            return;
        }
        close();
        kept.ifPresent(reply -> done.first().ifPresent(reply::include));
        updates.commit(done, unchanged, kept);
    }
}
