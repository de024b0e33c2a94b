package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.Incoming;
import io.minidote.doors.redis.client.RedisRoute;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.relay.HomeEnd;
import io.minidote.doors.redis.relay.HostChannel;
import io.minidote.doors.redis.relay.MovingSession;
import io.minidote.near.NearGroup;
import io.minidote.near.NearRole;
import io.minidote.near.NearRole.Kind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Keeps the session of a connection at the node that has to run its next request.
///
/// The node with the client's socket is the session's _home_. If that is a follower, the first
/// command about data, channels or other clients moves the session to the primary, its _host_. The
/// home then only passes bytes on. The session returns for a command about the node, and when the
/// primary changes.
///
/// A session moves only when all its begun requests are answered, and takes the others along. So no
/// request runs twice. A blocked command counts as not begun. [SessionPlace] has the rules for
/// where it belongs. Runs on the connection's event loop.
public final class SessionMoves {

    /// A waiting session looks again after this time, even if its node has reported no change.
    private static final Duration LOOK_AGAIN = Duration.ofMillis(20);

    private static final Answer SHARES_INVALIDATIONS =
            new Answer.Failure(
                    "READONLY this connection reads at a follower, and redirects its invalidations;"
                            + " use another connection for writes");

    private enum Stage {
        HERE,

        /// Its next request waits for a primary.
        WAITING,

        /// It waits for the replies to its begun requests, and at a host for the rest of its input.
        LEAVING,

        AWAY,

        /// It is at home with its subscriptions packed, until a claimant takes it.
        PARKED,

        /// It waits until this node has its clock.
        ARRIVING
    }

    private final Client client;
    private final Incoming incoming;
    private final ReplyQueue replyQueue;
    private final Updates updates;
    private final SessionParts parts;
    private final SessionPlace place;
    private final SessionArrival arrival;
    private final NearGroup group;

    /// Takes a request back that waits before its checks, for a clock, or for copies.
    private final Runnable withdrawHeld;

    /// Present at a host.
    private final @Nullable HostChannel host;

    /// Present at a home while the session is away.
    private @Nullable HomeEnd relay;

    /// Present while it is parked or arriving.
    private @Nullable MovingSession packed;

    private Stage stage = Stage.HERE;
    private boolean isForHome;

    /// Whether the connection closes when its session is back.
    private boolean finishes;

    private boolean looksAgain;

    SessionMoves(
            Client client,
            Incoming incoming,
            ReplyQueue replyQueue,
            Updates updates,
            SessionParts parts,
            SessionArrival arrival,
            Runnable withdrawHeld,
            @Nullable HostChannel host) {
        this.client = client;
        this.incoming = incoming;
        this.replyQueue = replyQueue;
        this.updates = updates;
        this.parts = parts;
        this.withdrawHeld = withdrawHeld;
        this.host = host;
        this.arrival = arrival;
        place = new SessionPlace(client, parts, host != null);
        group = client.door().near();
        client.clientInfo().isHosted = host != null;
    }

    // --- requests

    /// Whether requests may begin.
    boolean isHere() {
        return stage == Stage.HERE;
    }

    /// Whether the session is neither here nor about to leave.
    boolean isElsewhere() {
        return stage.compareTo(Stage.AWAY) >= 0;
    }

    /// Whether this node runs all commands of the session at once.
    boolean runsAll() {
        return arrival.hasClock() && place.runsAll(place.role());
    }

    /// Whether it runs at least those that only read.
    boolean runsReads() {
        return arrival.hasClock() && place.runsReads();
    }

    /// See [SessionPlace#mayTravel].
    boolean mayTravel() {
        return place.mayTravel();
    }

    /// Whether a request may not run here now. The session then waits or leaves, and the caller has
    /// to put the request back.
    ///
    /// @param writes whether the request changes data
    boolean diverts(RedisRoute route, BooleanSupplier writes) {
        if (!group.isPossible()) {
            return false;
        }
        var role = place.role();
        if (stage == Stage.HERE && host != null) {
            divertAtHost(role, route.command());
        } else if (stage == Stage.HERE
                && !place.runsAll(role)
                && place.needsPrimary(route.command(), writes)
                && !place.sharesInvalidations()) {
            client.clientInfo().readsAtHome = false;
            stage = role.kind() == Kind.FOLLOWER ? Stage.LEAVING : Stage.WAITING;
        }
        return stage != Stage.HERE;
    }

    private void divertAtHost(NearRole role, Command command) {
        if (place.needsHome(command) && parts.canMove()) {
            isForHome = true;
            stage = Stage.LEAVING;
        } else if (!place.runsAll(role)) {
            stage = place.staysAtHost(role) ? Stage.WAITING : Stage.LEAVING;
        }
    }

    /// The error for a command that needs another node, while the session can't move there.
    Optional<Answer> refusal(Command command, BooleanSupplier writes) {
        if (host != null && !parts.canMove() && place.needsHome(command)) {
            return Optional.of(
                    Answer.error(
                            ("ERR '%s' is about the node of this connection, but its interactive"
                                            + " transaction runs at the primary; end the"
                                            + " transaction first, or use another connection")
                                    .formatted(command.name())));
        }
        return place.sharesInvalidations()
                        && !place.runsAll(place.role())
                        && place.needsPrimary(command, writes)
                ? Optional.of(SHARES_INVALIDATIONS)
                : Optional.empty();
    }

    // --- moving

    /// Continues a move, or begins one after a change of the node's role.
    void step() {
        if (!group.isPossible() || client.isClosing()) {
            return;
        }
        var role = place.role();
        if (stage == Stage.HERE || stage == Stage.WAITING) {
            stay(role);
        }
        switch (stage) {
            case HERE, WAITING -> {}
            case LEAVING -> leave(role);
            case AWAY -> recallIfDue(role);
            case PARKED -> unpark(role);
            case ARRIVING -> arrive();
        }
    }

    private void stay(NearRole role) {
        if (host != null && (host.isReleased() || !place.staysAtHost(role))) {
            stage = Stage.LEAVING;
        } else if (place.runsAll(role)
                || stage == Stage.WAITING
                        && host == null
                        && (role.kind() == Kind.FOLLOWER || !place.mayTravel())) {
            proceed();
        } else if (place.listensElsewhere(role) && incoming.isEmpty()) {
            stage = Stage.LEAVING;
        } else {
            updates.withdrawBlocked(place.runsReads());
            if (stage == Stage.WAITING) {
                lookAgain();
            }
        }
    }

    private void proceed() {
        if (stage != Stage.HERE) {
            stage = Stage.HERE;
            client.wake();
        }
    }

    private void lookAgain() {
        if (!looksAgain) {
            looksAgain = true;
            var _ =
                    client.later(
                            LOOK_AGAIN,
                            () -> {
                                looksAgain = false;
                                client.beginRound();
                                client.wake();
                            });
        }
    }

    /// A provisional login has its second check at this node, and must not leave before.
    private void leave(NearRole role) {
        withdrawHeld.run();
        updates.withdrawBlocked(false);
        if (host != null) {
            host.recall();
        }
        if (!replyQueue.isEmpty()
                || !replyQueue.isOpen()
                || client.login().isProvisional()
                || host != null && !host.isReleased()) {
            return;
        }
        if (host == null && (role.kind() != Kind.FOLLOWER || place.runsAll(role))) {
            proceed();
        } else if (!parts.canMove() || !incoming.canBeTaken() || place.losesInvalidations(role)) {
            client.endWhileClientSends();
        } else {
            depart(role);
        }
    }

    private void depart(NearRole role) {
        parts.objectWatch().interrupt();
        replyQueue.outgoing().writeMessages();
        replyQueue.answerReady();
        replyQueue.outgoing().flush();
        parts.objectWatch().end();
        var session = parts.take(isForHome);
        client.clientInfo().isAway = true;
        stage = Stage.AWAY;
        if (host == null) {
            send(session, role.route());
        } else {
            host.giveBack(session, incoming.takeAll());
        }
    }

    private void send(MovingSession session, NearRole.Route route) {
        var opened = HomeEnd.open(group, route, session, client.connected().thread(), new Home());
        relay = opened;
        stage = Stage.AWAY;
        opened.send(incoming.takeAll());
        if (client.hasEnded()) {
            opened.endInput();
        }
    }

    /// While no primary is known, the host returns the session by itself, or is lost.
    private void recallIfDue(NearRole role) {
        if (relay != null && role.kind() != Kind.SEEKING && !role.route().equals(relay.route())) {
            relay.release();
        }
    }

    private void unpark(NearRole role) {
        var session = Objects.requireNonNull(packed);
        if (role.kind() == Kind.FOLLOWER && !place.wantsHome()) {
            packed = null;
            send(session, role.route());
        } else if (role.kind() != Kind.SEEKING && role.kind() != Kind.ENDING) {
            beginArrival(session);
        }
    }

    /// Begins a connection at a host. It must precede all events of the channel.
    public void enter(MovingSession session) {
        client.clientInfo().isAway = true;
        var _ = arrival.begin(session);
        beginArrival(session);
    }

    private void beginArrival(MovingSession session) {
        packed = session;
        stage = Stage.ARRIVING;
        arrive();
    }

    private void arrive() {
        var session = Objects.requireNonNull(packed);
        switch (arrival.advance(session)) {
            case WAITS -> lookAgain();
            case HAS_ARRIVED -> {
                packed = null;
                if (host != null && session.listens()) {
                    host.arrived();
                }
                proceed();
            }
            // After a lost connection, its client subscribes again and empties its cache.
            case HAS_FAILED -> client.endWhileClientSends();
        }
    }

    private final class Home implements HomeEnd.Owner {

        @Override
        public void write(Bytes bytes, Runnable taken) {
            replyQueue.outgoing().relay(bytes, taken);
        }

        @Override
        public CompletableFuture<Boolean> returned(MovingSession session, Bytes input) {
            relay = null;
            if (finishes) {
                lost();
                return CompletableFuture.completedFuture(true);
            }
            incoming.putFirst(input);
            var hasClock = arrival.begin(session);
            if (session.listens()
                    && !session.has(MovingSession.Flag.IS_FOR_HOME)
                    && !place.wantsHome()) {
                packed = session;
                stage = Stage.PARKED;
            } else {
                beginArrival(session);
            }
            client.wake();
            return hasClock;
        }

        @Override
        public void lost() {
            relay = null;
            client.endWhileClientSends();
            client.wake();
        }

        @Override
        public void wake() {
            client.wake();
        }
    }

    // --- at a home, while the session is away

    /// Passes input on to the host.
    ///
    /// @return false if it has to stay here
    boolean forward(ByteBuf input) {
        if (relay == null || !relay.takesInput()) {
            return false;
        }
        relay.send(Bytes.owning(ByteBufUtil.getBytes(input)));
        input.release();
        return true;
    }

    void endInput() {
        if (relay != null && relay.takesInput()) {
            relay.endInput();
        }
    }

    /// Whether the host takes more input.
    boolean hasRoom() {
        return relay == null || relay.isReady();
    }

    /// Lets the session return from its host.
    ///
    /// @return whether it is at home
    private boolean recall() {
        if (relay != null) {
            relay.release();
        }
        return relay == null;
    }

    /// Brings the session home, so that its client's info is up to date. From any thread.
    public CompletableFuture<Boolean> recall(Duration limit) {
        var isHome =
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS);
        if (client.clientInfo().isAway) {
            client.connected().thread().execute(() -> recall(isHome));
        } else {
            isHome.complete(true);
        }
        return isHome;
    }

    private void recall(CompletableFuture<Boolean> isHome) {
        if (recall()) {
            isHome.complete(true);
        } else if (!isHome.isDone()) {
            var _ = client.later(Duration.ofMillis(1), () -> recall(isHome));
        }
    }

    /// Closes the connection of a session that is elsewhere, when its begun requests are answered.
    void finish() {
        finishes = true;
        if (recall()) {
            client.endWhileClientSends();
        }
    }

    /// The connection has closed.
    void end() {
        if (relay != null) {
            relay.close();
            relay = null;
        }
    }

    /// Whether the next claimant can serve without this client missing a message.
    public boolean hasGathered() {
        var role = group.role(System.nanoTime());
        if (host != null || client.isClosing()) {
            return true;
        }
        return switch (stage) {
            case HERE, WAITING, LEAVING -> !place.listensElsewhere(role);
            case AWAY -> relay == null || relay.route().equals(role.route()) && relay.hasArrived();
            case PARKED, ARRIVING -> false;
        };
    }
}
