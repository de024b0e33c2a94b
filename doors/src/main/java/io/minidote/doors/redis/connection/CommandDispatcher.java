package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.heap.FreeHeap;
import io.minidote.doors.heap.HeapFull;
import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Action;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.StoredReply;
import io.minidote.doors.redis.data.Sorting;
import io.minidote.doors.redis.data.StreamReads;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.script.Scripts;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.RequestId;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Begins the requests of one client: finds the command of each, checks whether it is allowed, and
/// runs its [Command.Action]. Updates go to [Session] as a [CommandIntent]. Runs on the
/// connection's event loop.
public final class CommandDispatcher {

    /// The first words of the lines that a browser sends if a web page makes it connect to this
    /// port.
    private static final List<String> HTTP = List.of("post", "host:");

    /// The commands that a client with subscriptions may send in RESP2.
    private static final List<String> FOR_SUBSCRIBERS =
            List.of(
                    "subscribe",
                    "psubscribe",
                    "unsubscribe",
                    "punsubscribe",
                    "ssubscribe",
                    "sunsubscribe",
                    "minidote.unwatch",
                    "ping",
                    "quit",
                    "reset");

    /// Never paused, as it ends the pause.
    private static final String UNPAUSE = "client|unpause";

    /// Commands whose effects outlast the start, during which any client may be admitted.
    private static final Set<String> FOR_KNOWN_USERS =
            Set.of("client|kill", "client|pause", "client|unblock", "config|set");

    private final Connection connection;
    private final DoorContext door;
    private final ClientInfo clientInfo;
    private final ReplyQueue replyQueue;
    private final Session session;
    private final ClientTransaction transaction;
    private final Login login;
    private final PlainRequests plain;

    /// See [#count].
    private int uncounted;

    CommandDispatcher(Connection connection) {
        this.connection = connection;
        door = connection.door();
        clientInfo = connection.clientInfo();
        replyQueue = connection.replyQueue();
        session = connection.session();
        transaction = connection.transaction();
        login = connection.login();
        plain = new PlainRequests(connection);
    }

    void begin(Bytes[] words) {
        uncounted++;
        var found = plain.command(words[0]);
        if (found.isEmpty()) {
            found = door.commands().asked(words);
        }
        if (found.isEmpty() || !plain.begin(found.get(), words)) {
            count();
            begin(found, words);
        }
    }

    /// Adds the requests that have begun to the counter of the door. An atomic addition for each
    /// would take a tenth of the time of a plain request.
    void count() {
        if (uncounted > 0) {
            door.counters().commands.add(uncounted);
            uncounted = 0;
        }
    }

    private void begin(Optional<Command> found, Bytes[] words) {
        var request =
                new Request(
                        Databases.bucket(transaction.database()),
                        words,
                        door.options().chance().getAsLong(),
                        door,
                        Optional.of(login),
                        connection.tracking().reader());
        if (found.isEmpty()) {
            if (isHttp(words[0])) {
                door.counters().foreign(connection.describe());
                connection.abandon();
                return;
            }
            refuse(Errors.unknownCommand(request));
            return;
        }
        var command = found.get();
        clientInfo.began(command.name());
        connection.tracking().began(command, transaction.isQueueing());
        var rejected = rejection(command, request);
        if (rejected.isPresent()) {
            door.commandStats().rejected(command);
            reject(command, rejected.get());
            return;
        }
        var writes = door.pause().left(true) > 0 && changesData(command, request);
        if (isPaused(writes) && !command.name().equals(UNPAUSE)) {
            replyQueue.pause(() -> !isPaused(writes), () -> carryOut(command, request));
            return;
        }
        carryOut(command, request);
    }

    /// Whether a word begins a line of HTTP, which no client of Redis sends.
    private static boolean isHttp(Bytes word) {
        return HTTP.stream().anyMatch(word.text()::equalsIgnoreCase);
    }

    /// The error for a request that may not begin.
    private Optional<Answer> rejection(Command command, Request request) {
        if (command.action() instanceof Action.Refuse(var why)) {
            return Optional.of(why);
        }
        if (command.action() instanceof Action.Contain && request.size() > 1) {
            return Optional.of(Errors.unknownSubcommand(request));
        }
        if (connection.isSubscriber() && !FOR_SUBSCRIBERS.contains(command.name())) {
            return Optional.of(
                    Errors.notForSubscribers(request.word(0).text().toLowerCase(Locale.ROOT)));
        }
        if (!command.takes(request.size())) {
            return Optional.of(Errors.wrongArity(command.name()));
        }
        try {
            FreeHeap.toList(request.size());
        } catch (HeapFull full) {
            return Optional.of(Errors.HEAP_FULL);
        }
        var refused = refuses(command, request);
        if (refused.isPresent()) {
            return refused;
        }
        if (door.runningScript().isBusy()
                && writes(command)
                && !command.manner().flags().contains("allow_busy")) {
            return Optional.of(Scripts.BUSY);
        }
        return door.replica().serving() instanceof ReplicaAccess.Serving.NotYet(var progress)
                        && command.waitsForData()
                ? Optional.of(Errors.loading(progress))
                : Optional.empty();
    }

    /// The error if the client has to log in, or if its user lacks a right. An update is checked
    /// again when it runs: the rights may have changed by then.
    private Optional<Answer> refuses(Command command, Request request) {
        if (!login.hasEntered() && !command.manner().flags().contains("no_auth")) {
            return Optional.of(Errors.NO_AUTH);
        }
        if (!login.isCertain() && FOR_KNOWN_USERS.contains(command.name())) {
            return Optional.of(Errors.loading("the users are not loaded yet"));
        }
        var data = UserData.of(door.replica().view());
        var context = transaction.isQueueing() ? Login.Context.MULTI : Login.Context.TOPLEVEL;
        var refused = login.refuses(command, request, data, context);
        if (refused.isEmpty() && command.name().equals("minidote.at") && request.size() > 2) {
            var inside = request.behind(2);
            return door.commands()
                    .asked(inside)
                    .flatMap(asked -> login.refuses(asked, inside, data, context));
        }
        return refused;
    }

    /// The reply to a read, or the error if the user lacks a right in the view that is read.
    private Answer permitted(
            Command command, Request request, ReadContext context, Command.Reading reading) {
        try {
            return login.refuses(command, request, context, Login.Context.TOPLEVEL)
                    .orElseGet(() -> reading.answer(context.metered(request), request));
        } catch (HeapFull full) {
            return Errors.HEAP_FULL;
        }
    }

    /// Replies with an error. A rejected EXEC ends its transaction.
    private void reject(Command command, Answer why) {
        if (isExec(command) && why instanceof Answer.Failure failure) {
            transaction.end();
            replyQueue.reply(Errors.aborted(failure));
        } else {
            refuse(why);
        }
    }

    private static boolean isExec(Command command) {
        return command.name().equals("exec");
    }

    /// Replies with an error. If the request was to be queued by MULTI, EXEC will fail.
    void refuse(Answer error) {
        transaction.spoil();
        replyQueue.reply(error);
    }

    private boolean writes(Command command) {
        return command.action() instanceof Action.Write
                || command.action() instanceof Action.Flow(ConnectionStep step)
                        && step.writes().test(connection);
    }

    /// Whether CLIENT PAUSE WRITE applies to a request. The writer also runs scripts that only
    /// read.
    private boolean changesData(Command command, Request request) {
        if (isExec(command)) {
            return transaction.hasQueued(this::changesData);
        }
        return writes(command) && !Scripts.onlyReads(command, request, session.readContext());
    }

    /// Whether CLIENT PAUSE holds a request back. If so, the connection is woken at its end.
    private boolean isPaused(boolean writes) {
        var left = door.pause().left(writes);
        if (left > 0) {
            var _ = connection.later(Duration.ofNanos(left), connection::wake);
        }
        return left > 0;
    }

    private void carryOut(Command command, Request request) {
        if (transaction.isQueueing() && Multi.admits(command)) {
            replyQueue.reply(transaction.add(command, request));
            return;
        }
        if (transaction.interactive().isPresent()
                && (command.reading().isPresent() || command.changing().isPresent())) {
            var began = System.nanoTime();
            connection.show(command, request);
            var answer = transaction.interactive().get().answer(command, request);
            replyQueue.reply(done(command, request, began, answer));
            connection.tracking().readEarlier(command, request);
            return;
        }
        if (!door.monitors().isEmpty() && overtakesUpdates(command)) {
            replyQueue.whenAlone(() -> run(command, request));
        } else {
            run(command, request);
        }
    }

    /// Whether a command may run before earlier updates of its client, which monitors would see.
    private static boolean overtakesUpdates(Command command) {
        return !(command.action() instanceof Action.Write
                || command.action() instanceof Action.Read);
    }

    private void run(Command command, Request request) {
        switch (command.action()) {
            case Action.Talk(var talking) -> talk(command, request, talking);
            case Action.Contain(var alone) -> talk(command, request, alone);
            case Action.Read(var reading) when StreamReads.waits(command, request) -> {
                door.invalidations().reads(command, request);
                write(
                        command,
                        request,
                        (writing, asked) -> reading.answer(ReadContext.of(writing), asked),
                        Optional.empty());
            }
            case Action.Read(var reading) -> read(command, request, reading);
            case Action.ReadAll(var reading) -> readAll(command, request, reading);
            case Action.Write _ when Sorting.onlyReads(command, request) ->
                    read(command, request, Sorting::sorted);
            case Action.Write(var changing) -> write(command, request, changing, Optional.empty());
            case Action.Flow _ -> {
                var began = System.nanoTime();
                flow(command, request);
                if (!isExec(command)) {
                    connection.show(command, request);
                }
                done(command, request, began, Answer.OK);
            }
            case Action.Refuse(var why) -> refuse(why);
        }
    }

    private Answer done(Command command, Request request, long began, Answer answer) {
        return door.commandStats().done(command, request, clientInfo, began, answer);
    }

    private void talk(Command command, Request request, Command.Talking talking) {
        connection.show(command, request);
        var began = System.nanoTime();
        var answer = replyQueue.metered(() -> talking.answer(connection, request));
        replyQueue.reply(done(command, request, began, answer));
    }

    private void read(Command command, Request request, Command.Reading reading) {
        door.invalidations().reads(command, request);
        session.readInTurn(command, request, context -> answer(command, request, context, reading));
    }

    private Answer answer(
            Command command, Request request, ReadContext context, Command.Reading reading) {
        var began = System.nanoTime();
        connection.show(command, request);
        return done(command, request, began, permitted(command, request, context, reading));
    }

    /// Reads the published view when all earlier requests are answered, and before later ones
    /// begin.
    private void readAll(Command command, Request request, Command.Reading reading) {
        replyQueue.whenAlone(() -> {
            var context = session.readContext();
            if (command.name().equals("dbsize")) {
                session.count(counted -> answer(command, request, counted, reading));
            } else if (LongReads.isLong(command, request, context)) {
                replyQueue.replyInBackground(() -> answer(command, request, context, reading));
            } else {
                replyQueue.reply(answer(command, request, context, reading));
            }
        });
    }

    private void write(
            Command command,
            Request request,
            Command.Changing changing,
            Optional<StoredReply> kept) {

        // Here, because the writer's thread has more to do than those of connections.
        door.commandStats().noteUse(command, request, clientInfo, System.nanoTime());
        var doing = new CommandIntent(connection, command, request, changing);
        var intent =
                door.eviction()
                        .makingRoom(
                                command.adds(),
                                request,
                                door.keyEvents().attributed(command, request, doing));
        if (command.waits()) {
            session.updateOrBlock(request.weight(), intent, kept);
        } else if (kept.isPresent()) {
            session.update(request.weight(), intent, kept);
        } else {
            session.update(doing, intent);
        }
    }

    private void flow(Command command, Request request) {
        if (!(command.action() instanceof Action.Flow(ConnectionStep step))) {
            throw new IllegalStateException(command.name() + " has no step");
        }
        if (transaction.isQueueing() && !step.isAnywhere()) {
            refuse(Errors.notInTransaction(request.keyword(0)));
        } else {
            step.handler().accept(connection, request);
        }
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
        var command = door.commands().asked(asked);
        if (command.isEmpty()) {
            refuse(Errors.unknownCommand(asked));
            return;
        }
        var wrong = rejection(command.get(), asked);
        if (wrong.isPresent()) {
            refuse(wrong.get());
            return;
        }
        var kept =
                new StoredReply(
                        new RequestId(id),
                        login.name(),
                        login.now().filter(User::mayReadAllKeys).isPresent(),
                        door.options().limits().clientOutput());
        kept.include(asked);
        var inside = transaction.isQueueing() || transaction.interactive().isPresent();
        switch (command.get().action()) {
            case Action.Write(var changing) when !inside ->
                    write(command.get(), asked, changing, Optional.of(kept));
            case Action.Flow(ConnectionStep step)
                    when step.once().isPresent()
                            && (step.isAnywhere() || !transaction.isQueueing()) ->
                    step.once().get().begin(connection, asked, kept);
            default ->
                    refuse(
                            Answer.error(
                                    inside
                                            ? "a transaction has one request id for all of it, which"
                                                    + " stands before EXEC or MINIDOTE.COMMIT"
                                            : "a request id is for a command that writes, EXEC or"
                                                    + " MINIDOTE.COMMIT, not for "
                                                    + command.get().spoken()));
        }
    }
}
