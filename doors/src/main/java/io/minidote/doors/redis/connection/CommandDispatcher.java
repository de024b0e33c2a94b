package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.client.Incoming;
import io.minidote.doors.redis.client.RedisRoute;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Action;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Permissions;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.StoredReply;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.User;
import io.minidote.replica.RequestId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Begins the requests of one client: finds the command of each, asks [RequestChecks], and runs its
/// [Command.Action]. Runs on the connection's event loop.
public final class CommandDispatcher {

    /// The first words of the lines that a browser sends if a web page makes it connect to this
    /// port.
    private static final List<String> HTTP = List.of("post", "host:");

    private final Client client;
    private final ReplyQueue replyQueue;
    private final RequestChecks admission;
    private final ConnectionGate gate;
    private final SessionMoves moves;
    private final SessionArrival arrival;
    private final Incoming incoming;
    private final Reads reads;
    private final Updates updates;
    private final ClientTransaction transaction;
    private final Tracking tracking;
    private final CommandRunner.Each runners;
    private final DoorContext door;
    private final Optional<Permissions> permissions;

    /// The requests of this run. An atomic addition for each would take a tenth of its time.
    private int uncounted;

    /// The request that waits before it has passed its checks.
    private @Nullable Request unchecked;

    /// Whether CLIENT CACHING preceded the latest request.
    private boolean choseCaching;

    CommandDispatcher(
            Client client,
            ReplyQueue replyQueue,
            RequestChecks admission,
            ConnectionGate gate,
            SessionMoves moves,
            SessionArrival arrival,
            Incoming incoming,
            Reads reads,
            Updates updates,
            ClientTransaction transaction,
            Tracking tracking,
            CommandRunner.Each runners) {
        this.client = client;
        this.replyQueue = replyQueue;
        this.admission = admission;
        this.gate = gate;
        this.moves = moves;
        this.arrival = arrival;
        this.incoming = incoming;
        this.reads = reads;
        this.updates = updates;
        this.transaction = transaction;
        this.tracking = tracking;
        this.runners = runners;
        door = client.door();
        permissions = Optional.of(client.login());
    }

    void begin(Bytes[] words) {
        uncounted++;
        var route = door.routes().find(words);
        var request = request(words);
        if (route == null) {
            refuseUnknown(request);
            return;
        }
        client.clientInfo().began(route.name());
        gate.began(route.command());
        choseCaching = tracking.hasChosen();
        tracking.began(route.command(), transaction.isQueueing());
        if (admission.isClear(route, request)) {
            carryOut(route, request);
        } else {
            endRun();
            check(route, request);
        }
    }

    /// Ends a run of requests that share their checks and their view.
    void endRun() {
        admission.forget();
        reads.forget();
        if (uncounted > 0) {
            door.counters().commands.add(uncounted);
            uncounted = 0;
        }
    }

    /// Whether a request would only join the batch that is being filled.
    boolean joinsBatch(Bytes[] words) {
        var route = door.routes().find(words);
        return route != null
                && admission.isClear(route, request(words))
                && updates.hasRoom(Request.weight(words));
    }

    private Request request(Bytes[] words) {
        return new Request(
                Databases.bucket(transaction.database()),
                words,
                door.options().chance().getAsLong(),
                door,
                permissions,
                tracking.reader());
    }

    private void refuseUnknown(Request request) {
        if (isHttp(request.word(0))) {
            door.counters().foreign(client.connected().describe());
            replyQueue.abandon();
        } else {
            refuse(Errors.unknownCommand(request));
        }
    }

    /// Whether a word begins a line of HTTP, which no client of Redis sends.
    private static boolean isHttp(Bytes word) {
        return HTTP.stream().anyMatch(word.text()::equalsIgnoreCase);
    }

    private void check(RedisRoute route, Request request) {
        var command = route.command();
        unchecked = request;
        if (gate.holds(command)) {
            gate.await(route, () -> check(route, request));
            return;
        }
        if (admission.awaitsLogin(command, request)) {
            replyQueue.hold(
                    () -> !admission.awaitsLogin(command, request), () -> check(route, request));
            return;
        }
        unchecked = null;
        if (moves.mayTravel() && diverts(route, request)) {
            return;
        }
        var rejected =
                admission
                        .rejection(command, request)
                        .or(() ->
                                moves.refusal(
                                        command, () -> admission.changesData(command, request)));
        if (rejected.isPresent()) {
            // A host may have ceased to serve or to take writes since the session was asked.
            if (moves.mayTravel() && diverts(route, request)) {
                return;
            }
            door.commandStats().rejected(command);
            reject(command, rejected.get());
            return;
        }
        // The start of the node may have ended since the session was asked.
        if (command.usesData() && diverts(route, request)) {
            return;
        }
        if (arrival.holds(command)) {
            unchecked = request;
            arrival.await(
                    command,
                    () -> check(route, request),
                    why -> {
                        unchecked = null;
                        reject(command, why);
                    });
            return;
        }
        var pause = admission.pause(command, request);
        if (pause.isPresent()) {
            unchecked = request;
            replyQueue.pause(pause.get(), () -> check(route, request));
        } else if (route.awaitsDecoding(request) && !transaction.isQueueing()) {
            replyQueue.holdForDecoding(route, request, () -> check(route, request));
        } else {
            carryOut(route, request);
        }
    }

    private boolean diverts(RedisRoute route, Request request) {
        var diverts = moves.diverts(route, () -> admission.changesData(route.command(), request));
        if (diverts) {
            putBack(request);
        }
        return diverts;
    }

    /// Whether the replica has all writes of this client, if no further request passes its checks.
    public boolean beginsNoWrite() {
        return client.clientInfo().staysAtHome
                || (!replyQueue.holdsWrite() || unchecked != null)
                        && (!updates.isBlocked() || moves.runsReads());
    }

    /// Makes a request that waits before its checks the next one again, for another node.
    void withdrawUnchecked() {
        var request = unchecked;
        if (request != null && replyQueue.isHolding()) {
            unchecked = null;
            replyQueue.dropHeld();
            putBack(request);
        }
    }

    /// Makes a request that waits for the work of another thread the next one again. The next
    /// primary then repeats that work.
    public void withdrawUnfinished() {
        replyQueue
                .repeatable()
                .ifPresent(request -> {
                    replyQueue.dropHeld();
                    putBack(request);
                    client.wake();
                });
    }

    private void putBack(Request request) {
        incoming.putBack(request.from(0).toArray(Bytes[]::new));
        client.replyMode().again();
        tracking.choose(choseCaching);
        door.counters().commands.add(-1);
    }

    /// Replies with an error. A rejected EXEC ends its transaction.
    private void reject(Command command, Answer why) {
        if (command.has(Trait.RUNS_TRANSACTION) && why instanceof Answer.Failure failure) {
            transaction.end();
            replyQueue.reply(Errors.aborted(failure));
        } else {
            refuse(why);
        }
    }

    /// Replies with an error. If the request was to be queued by MULTI, EXEC will fail.
    void refuse(Answer error) {
        transaction.spoil();
        replyQueue.reply(error);
    }

    private void carryOut(RedisRoute route, Request request) {
        if (transaction.isQueueing() && (route.isOnData() || route.talking().isPresent())) {
            replyQueue.reply(transaction.add(route, request));
            return;
        }
        runners.here().noteUse(route, request);
        var action = route.command().action();
        if (transaction.interactive().isPresent() && route.isOnData()) {
            runInteractive(transaction.interactive().get(), route, request);
        } else if (action instanceof Action.Write || action instanceof Action.Read) {
            if (route.isRead()) {
                door.invalidations().reads(route.command(), request);
            }
            if (route.reads(request)) {
                reads.read(route, request);
            } else {
                write(route, request, Optional.empty());
            }
        } else if (door.monitors().isEmpty()) {
            run(route, request);
        } else {
            // It would run before earlier updates of its client, and monitors would see that.
            replyQueue.whenAlone(() -> run(route, request));
        }
    }

    private void runInteractive(OpenTransaction open, RedisRoute route, Request request) {
        var began = runners.here().begin(route, request);
        var answer = open.answer(route.command(), request);
        var published = ReadContext.of(door.replica().view(), door.replica()::now);
        replyQueue.reply(runners.here().done(route, request, began, answer, published));
        tracking.readEarlier(route.command(), request);
    }

    private void write(RedisRoute route, Request request, Optional<StoredReply> kept) {
        var command = route.command();
        var call = new CommandCall(runners, route, request, false);
        var intent = door.keyEvents().attributed(command, request, call);
        if (call.mayBlock() && (kept.isPresent() || !updates.triesInBatch())) {
            updates.updateOrBlock(call, intent, kept);
        } else if (kept.isPresent()) {
            updates.update(call, intent, kept);
        } else {
            updates.add(call, intent);
        }
    }

    /// Runs a command that is not about single keys.
    private void run(RedisRoute route, Request request) {
        switch (route.command().action()) {
            case Action.Flow(var step) -> flow(route, request, step);
            case Action.Talk(var talking) -> talk(route, request, talking);
            case Action.Contain(var alone) -> talk(route, request, alone);
            case Action.ReadAll _ -> reads.readAlone(route, request);
            case Action.Refuse(var why) -> refuse(why);
            case Action.Read _, Action.Write _ ->
                    throw new IllegalStateException(route.name() + " is about single keys");
        }
    }

    private void talk(RedisRoute route, Request request, Command.Talking talking) {
        var began = runners.here().begin(route, request);
        var answer = replyQueue.metered(() -> talking.answer(client.connected(), request));
        replyQueue.reply(runners.here().done(route, request, began, answer));
    }

    private void flow(RedisRoute route, Request request, Command.Step step) {
        var began = System.nanoTime();
        if (transaction.isQueueing() && !step.isAnywhere()) {
            refuse(Errors.notInTransaction(request.keyword(0)));
        } else {
            step.run(client.connected(), request);
        }
        if (!route.command().has(Trait.RUNS_TRANSACTION)) {
            client.show(route.command(), request);
        }
        runners.here().done(route, request, began, Answer.OK);
    }

    /// MINIDOTE.ONCE: runs the command behind the request id, unless it has run under that id.
    public void once(Request request) {
        var id = request.word(1);
        if (id.length() == 0 || id.length() > RequestId.LONGEST) {
            refuse(
                    Answer.error(
                            "a request id has from 1 to %d bytes, not %d"
                                    .formatted(RequestId.LONGEST, id.length())));
            return;
        }
        var asked = request.behind(2);
        var route = door.routes().find(asked.from(0).toArray(Bytes[]::new));
        if (route == null) {
            refuse(Errors.unknownCommand(asked));
            return;
        }
        var wrong = admission.rejection(route.command(), asked);
        if (wrong.isPresent()) {
            refuse(wrong.get());
            return;
        }
        var kept =
                new StoredReply(
                        new RequestId(id),
                        client.login().name(),
                        client.login().now().filter(User::mayReadAllKeys).isPresent(),
                        door.options().limits().clientOutput());
        kept.include(asked);
        var inside = transaction.isQueueing() || transaction.interactive().isPresent();
        switch (route.command().action()) {
            case Action.Write _ when !inside -> {
                runners.here().noteUse(route, asked);
                write(route, asked, Optional.of(kept));
            }
            case Action.Flow(var step)
                    when step.takesRequestId()
                            && (step.isAnywhere() || !transaction.isQueueing()) ->
                    step.runOnce(client.connected(), asked, kept);
            default ->
                    refuse(
                            Answer.error(
                                    inside
                                            ? "a transaction has one request id for all of it, which"
                                                    + " stands before EXEC or MINIDOTE.COMMIT"
                                            : "a request id is for a command that writes, EXEC or"
                                                    + " MINIDOTE.COMMIT, not for "
                                                    + route.command().spoken()));
        }
    }
}
