package io.minidote.doors.redis.connection;

import io.minidote.budget.HeapFull;
import io.minidote.budget.Price;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.access.MoveRefusals;
import io.minidote.doors.redis.access.RequestAccess;
import io.minidote.doors.redis.access.RequestScope;
import io.minidote.doors.redis.access.RequestSlots;
import io.minidote.doors.redis.backpressure.Throttle;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ClientSession;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.client.RedisRoute;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Action;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Permissions;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.script.Scripts;
import io.minidote.doors.users.LoginBarrier;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import io.minidote.doors.users.Users;
import io.minidote.replica.ReplicaAccess;
import io.minidote.scope.EdgeScope;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Decides whether a request of a client may begin.
///
/// Most checks depend on the client and the door, not on the request. Ordinary commands don't
/// change their results, so a run of such commands is checked once. Runs on the connection's event
/// loop.
final class RequestChecks {

    /// The heap always has room to list this number of words.
    private static final int FEW_WORDS = 1_000;

    private final Client client;
    private final ReplyQueue replyQueue;
    private final ConnectionGate gate;
    private final ClientSession session;
    private final ClientTransaction transaction;
    private final SessionMoves moves;
    private final BooleanSupplier isSubscriber;
    private final DoorContext door;
    private final Login login;

    private boolean isChecked;

    /// Whether only reads may begin here, and the primary runs all other commands.
    private boolean runsOnlyReads;

    private EdgeScope scope = EdgeScope.ALL;

    /// The client's user if only its rights can keep an ordinary command from beginning.
    private Optional<User> cleared = Optional.empty();

    RequestChecks(
            Client client,
            ReplyQueue replyQueue,
            ConnectionGate gate,
            ClientSession session,
            ClientTransaction transaction,
            SessionMoves moves,
            BooleanSupplier isSubscriber) {
        this.moves = moves;
        this.client = client;
        this.replyQueue = replyQueue;
        this.gate = gate;
        this.session = session;
        this.transaction = transaction;
        this.isSubscriber = isSubscriber;
        door = client.door();
        login = client.login();
    }

    /// Ends a run of ordinary commands.
    void forget() {
        isChecked = false;
    }

    /// Whether a request may begin, as far as the checks of its run can tell. Has no effect on the
    /// client.
    boolean isClear(RedisRoute route, Request request) {
        if (!route.isOrdinary()
                || !route.command().takes(request.size())
                || request.size() > FEW_WORDS
                || route.awaitsDecoding(request)) {
            return false;
        }
        if (!isChecked) {
            check();
        }
        if (cleared.isEmpty()
                || runsOnlyReads && !route.isRead()
                || RequestSlots.redirection(route.command(), request).isPresent()
                || RequestScope.refusal(scope, route.command(), request).isPresent()) {
            return false;
        }
        var user = cleared.get();
        if (!user.mayEverything()
                && user.denies(new RequestAccess(route.command(), request)).isPresent()) {
            return false;
        }
        request.permit(user);
        return true;
    }

    private void check() {
        runsOnlyReads = !moves.runsAll();
        scope = door.replica().scope();
        var isFree =
                (!runsOnlyReads || moves.runsReads())
                        && !isSubscriber.getAsBoolean()
                        && login.hasEntered()
                        && !login.isProvisional()
                        && door.replica().serving() instanceof ReplicaAccess.Serving.Yes
                        && door.replica().view().move().takesReads()
                        && !door.replica().isReadOnly()
                        && gate.isAdmitted()
                        && door.pause().left(true) == 0
                        && !door.throttle().isActive().getAsBoolean()
                        && !door.runningScript().isBusy();
        cleared = isFree ? login.now() : Optional.empty();
        isChecked = true;
    }

    /// Whether a request has to wait for the second check of a provisional login. While that is not
    /// imminent, requests about the node itself run.
    boolean awaitsLogin(Command command, Request request) {
        return login.isProvisional()
                && door.replica().hasLoaded()
                && (command.usesData()
                        || administers(command, request)
                        || !new LoginBarrier(door.replica()).isBehind());
    }

    private boolean administers(Command command, Request request) {
        return command.manner().flags().contains("admin")
                && !(command.has(Trait.FOR_STORED_USERS)
                        && new LoginBarrier(door.replica()).awaitsCluster())
                && !command.has(Trait.FOR_PROVISIONAL_LOGINS, session.readContext(), request);
    }

    /// The error for a request that may not begin.
    Optional<Answer> rejection(Command command, Request request) {
        if (command.action() instanceof Action.Refuse(var why)) {
            return Optional.of(why);
        }
        if (command.action() instanceof Action.Contain && request.size() > 1) {
            return Optional.of(Errors.unknownSubcommand(request));
        }
        if (isSubscriber.getAsBoolean() && !command.has(Trait.FOR_SUBSCRIBERS)) {
            return Optional.of(
                    Errors.notForSubscribers(request.word(0).text().toLowerCase(Locale.ROOT)));
        }
        if (!command.takes(request.size())) {
            return Optional.of(Errors.wrongArity(command.name()));
        }
        try {
            Charges.report(Price.LIST, request.size(), 0);
        } catch (HeapFull full) {
            return Optional.of(Errors.HEAP_FULL);
        }
        var refused = refuses(command, request);
        if (refused.isPresent()) {
            return refused;
        }
        if (command.has(Trait.ONLY_AT_HUBS) && door.isEdge()) {
            return Optional.of(Errors.ONLY_AT_HUBS);
        }
        var foreign = RequestScope.refusal(door.replica().scope(), command, request);
        if (foreign.isPresent()) {
            return foreign;
        }
        var move = door.replica().view().move();
        var absent =
                move.takesReads()
                        ? Optional.<Answer>empty()
                        : MoveRefusals.of(move, command, request);
        if (absent.isPresent()) {
            if (move.hasMoved() && MoveRefusals.subscribes(command)) {
                // Clients repeat a subscription only after a lost connection.
                var _ = client.later(Duration.ofSeconds(1), client.connected()::close);
            }
            return absent;
        }
        if (door.replica().isReadOnly() && changesData(command, request)) {
            return Optional.of(Errors.READ_ONLY);
        }
        // Behind an unanswered request, ReplyQueue.refuseBusy decides.
        if (door.runningScript().isBusy()
                && replyQueue.isEmpty()
                && writes(command)
                && !command.manner().flags().contains("allow_busy")) {
            return Optional.of(Scripts.BUSY);
        }
        if (door.replica().serving() instanceof ReplicaAccess.Serving.NotYet(var progress)
                && command.waitsForData()) {
            return Optional.of(Errors.loading(progress));
        }
        // The start may have ended since the login was examined.
        return (!login.isCertain() && command.usesData())
                        || (login.isProvisional() && administers(command, request))
                ? Optional.of(Errors.loading(Users.NOT_LOADED))
                : RequestSlots.redirection(command, request);
    }

    /// The error if the client has to log in, or if its user lacks a right. An update is checked
    /// again when it runs: the rights may have changed by then.
    private Optional<Answer> refuses(Command command, Request request) {
        if (!login.hasEntered() && !command.manner().flags().contains("no_auth")) {
            return Optional.of(Errors.NO_AUTH);
        }
        if (!login.isCertain()
                && (command.has(Trait.FOR_KNOWN_USERS)
                        || (command.has(Trait.FOR_STORED_USERS)
                                && !new LoginBarrier(door.replica()).hasReadDisk()))) {
            return Optional.of(Errors.loading(Users.NOT_LOADED));
        }
        var data = UserData.of(door.replica().view());
        var context =
                transaction.isQueueing() ? Permissions.Context.MULTI : Permissions.Context.TOPLEVEL;
        var refused = login.refuses(command, request, data, context);
        if (refused.isEmpty() && command.has(Trait.WRAPS_READ) && request.size() > 2) {
            var inside = request.behind(2);
            return door.commands()
                    .asked(inside)
                    .flatMap(asked -> login.refuses(asked, inside, data, context));
        }
        return refused;
    }

    /// The condition for the end of CLIENT PAUSE or of the throttle, if one holds a request back.
    Optional<BooleanSupplier> pause(Command command, Request request) {
        if (door.throttle().delays(command, request)) {
            return Optional.of(() -> !isThrottled(command, request) && !isPaused(true));
        }
        var writes = door.pause().left(true) > 0 && pausesWithWrites(command, request);
        return isPaused(writes) && !command.has(Trait.ENDS_PAUSE)
                ? Optional.of(() -> !isPaused(writes))
                : Optional.empty();
    }

    private boolean writes(Command command) {
        return command.action() instanceof Action.Write
                || command.action() instanceof Action.Flow(var step)
                        && step.writes(client.connected());
    }

    /// Whether CLIENT PAUSE WRITE applies to a request.
    private boolean pausesWithWrites(Command command, Request request) {
        return command.has(Trait.RUNS_TRANSACTION)
                ? transaction.hasQueued(this::pausesWithWrites)
                : command.has(Trait.PAUSES_WITH_WRITES) || changesData(command, request);
    }

    /// The writer also runs scripts that only read.
    boolean changesData(Command command, Request request) {
        if (command.has(Trait.RUNS_TRANSACTION)) {
            return transaction.hasQueued(this::changesData);
        }
        return writes(command) && !command.keepsData(session.readContext(), request);
    }

    /// Whether CLIENT PAUSE holds a request back. If so, the connection is woken at its end.
    private boolean isPaused(boolean writes) {
        var left = door.pause().left(writes);
        if (left > 0) {
            var _ = client.later(Duration.ofNanos(left), client::wake);
        }
        return left > 0;
    }

    private boolean isThrottled(Command command, Request request) {
        var is = door.throttle().delays(command, request);
        if (is) {
            var _ = client.later(Throttle.RETRY, client::wake);
        }
        return is;
    }
}
