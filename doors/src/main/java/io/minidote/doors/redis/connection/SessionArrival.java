package io.minidote.doors.redis.connection;

import io.minidote.clock.VectorClock;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.pubsub.KeyEvents;
import io.minidote.doors.redis.relay.MovingSession;
import io.minidote.near.NearRole;
import io.minidote.replica.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Continues a session that comes from another node, and keeps it from reading older data than it
/// has seen there. A subscriber that may have missed a message on its way does not continue: only a
/// closed connection can tell that to its client. Runs on the connection's event loop.
final class SessionArrival {

    /// Commands without data wait only this long for the session's clock, so that operators reach a
    /// node that lags.
    private static final Duration BRIEFLY = Duration.ofMillis(200);

    /// A session with a longer way may have missed the whole time of a primary.
    private static final Duration PROMPT = Duration.ofSeconds(1);

    private static final CompletableFuture<Boolean> COVERED =
            CompletableFuture.completedFuture(true);

    enum Progress {
        WAITS,
        HAS_ARRIVED,
        HAS_FAILED
    }

    private final Client client;
    private final ReplyQueue replyQueue;
    private final SessionParts parts;

    /// Whether this node has the clock that the session has brought; false after `session.timeout`.
    private CompletableFuture<Boolean> clock = COVERED;

    private long beganAt;

    /// Whether only the tracking is left to resume.
    private boolean isResumed;

    SessionArrival(Client client, ReplyQueue replyQueue, SessionParts parts) {
        this.client = client;
        this.replyQueue = replyQueue;
        this.parts = parts;
    }

    /// Takes the session's identity, and begins the wait for its clock.
    ///
    /// @return completes when that wait is over
    CompletableFuture<Boolean> begin(MovingSession session) {
        parts.identify(session);
        beganAt = System.nanoTime();
        isResumed = false;
        // A view is published before its messages, which a subscriber would get a second time.
        var isCovered =
                !session.listens() && client.replica().view().clock().covers(session.seen());
        clock = isCovered ? COVERED : await(session.seen());
        return clock;
    }

    private CompletableFuture<Boolean> await(VectorClock seen) {
        var isCovered = new CompletableFuture<Boolean>();
        var patience = client.door().options().sessionTimeout();
        client.replica()
                .await(
                        seen,
                        Instant.now().plus(patience),
                        response -> isCovered.complete(response instanceof Response.Covered));
        // A closing connection drops the requests that the replica has not accepted.
        var _ =
                isCovered
                        .completeOnTimeout(false, patience.toMillis(), TimeUnit.MILLISECONDS)
                        .thenRun(client::wake);
        return isCovered;
    }

    Progress advance(MovingSession session) {
        var now = System.nanoTime();
        if (!isResumed) {
            if (!clock.isDone() && (session.listens() || now - beganAt < BRIEFLY.toNanos())) {
                return Progress.WAITS;
            }
            parts.resume(session);
            if (session.subscribes() && mayHaveMissedMessages(session)) {
                parts.end();
                return Progress.HAS_FAILED;
            }
            isResumed = true;
            beganAt = now;
            client.clientInfo().isAway = false; // other sessions may redirect invalidations here
        }
        if (parts.resumeTracking(session)) {
            return Progress.HAS_ARRIVED;
        }
        // The connection that gets its invalidations may wait this long for its own clock.
        var patience = client.door().options().sessionTimeout();
        return now - beganAt < patience.toNanos() ? Progress.WAITS : Progress.HAS_FAILED;
    }

    /// It must follow the subscriptions, so that each message is either heard or noticed.
    ///
    /// While a claimant waits for the subscribers, its group runs no command. The newer updates of
    /// the members then have no messages, but typed calls and tools still cause key events.
    private boolean mayHaveMissedMessages(MovingSession session) {
        var latest = client.door().subscriptions().latest();
        var group = client.door().near();
        var isAwaited =
                group.role(System.nanoTime()).kind() == NearRole.Kind.GATHERING
                        && client.door().replica().now().isBefore(session.left().plus(PROMPT));
        var quiet = isAwaited ? group.status().members() : List.<String>of();
        var mayHearKeys =
                !session.patterns().isEmpty()
                        || session.channels().stream().anyMatch(KeyEvents::isChannel);
        return latest.hasOneWithoutUpdateSince(session.left())
                || mayHearKeys && latest.hasKeyEventBeyond(session.seen())
                || !latest.originsBeyond(session.seen()).stream()
                        .allMatch(origin -> quiet.contains(origin.name()));
    }

    /// Whether the views of this node show all that the session has seen.
    boolean hasClock() {
        return clock.getNow(false);
    }

    /// Whether a command that has passed its checks has to [#await] data.
    boolean holds(Command command) {
        return beginsTool(command) || command.usesData() && !hasClock();
    }

    private boolean beginsTool(Command command) {
        return command.has(Trait.OF_TOOLS)
                && !command.has(Trait.OF_NODE)
                && !client.clientInfo().staysAtHome
                && client.door().near().isPossible();
    }

    /// A session whose clock does not come is closed: a new connection can continue without it.
    void await(Command command, Runnable begin, Consumer<Answer> refuse) {
        if (beginsTool(command)) {
            beginTool(begin, refuse);
            return;
        }
        if (clock.isDone() && !hasClock()) {
            clock = await(parts.session().seen());
        }
        replyQueue.hold(
                clock::isDone,
                () -> {
                    if (hasClock()) {
                        begin.run();
                    } else {
                        client.endWhileClientSends();
                    }
                });
    }

    /// A tool stays at this node, and first lets it catch up with the primary.
    private void beginTool(Runnable begin, Consumer<Answer> refuse) {
        client.clientInfo().staysAtHome = true;
        var refusal = ToolCatchUp.begin(client);
        var _ = refusal.thenRun(client::wake);
        replyQueue.hold(
                refusal::isDone,
                () -> {
                    // After a refusal, the next command waits again.
                    client.clientInfo().staysAtHome = refusal.join().isEmpty();
                    refusal.join().ifPresentOrElse(refuse, begin);
                });
    }
}
