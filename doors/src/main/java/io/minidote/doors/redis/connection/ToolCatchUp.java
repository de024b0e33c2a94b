package io.minidote.doors.redis.connection;

import io.minidote.clock.VectorClock;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.relay.ClockQuestion;
import io.minidote.near.NearRole;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The wait of a tool's first command until this node has all that its primary has.
///
/// It lasts as long as updates arrive, and through a change of the primary. A follower that is cut
/// off becomes a primary itself, which ends the wait. Runs on the connection's event loop.
final class ToolCatchUp {

    private static final Duration LOOK_AGAIN = Duration.ofMillis(5);

    /// The primary's answer needs time, however short `session.timeout` is.
    private static final Duration LEAST_PATIENCE = Duration.ofSeconds(1);

    private final Client client;
    private final CompletableFuture<Optional<Answer>> refusal = new CompletableFuture<>();

    /// The primary that was last asked, and its answer.
    private NearRole.Route asked = NearRole.Route.NONE;

    private @Nullable CompletableFuture<Optional<VectorClock>> needed;
    private long lacking = Long.MAX_VALUE;

    /// The time without progress. It is counted in looks, so it omits the pauses of this process.
    private Duration idle = Duration.ZERO;

    private ToolCatchUp(Client client) {
        this.client = client;
    }

    /// @return the error for the command, if this node has made no progress for `session.timeout`
    static CompletableFuture<Optional<Answer>> begin(Client client) {
        var wait = new ToolCatchUp(client);
        wait.look();
        return wait.refusal;
    }

    private void look() {
        var role = client.door().near().electedRole(System.nanoTime());
        var isOver =
                switch (role.kind()) {
                    case ALONE, PRIMARY, ENDING, WITHDRAWN -> true;
                    case GATHERING, SEEKING -> false; // the election limits these
                    case FOLLOWER -> hasCaughtUp(role.route());
                };
        if (isOver) {
            refusal.complete(Optional.empty());
        } else if (idle.compareTo(client.door().options().sessionTimeout()) > 0
                && idle.compareTo(LEAST_PATIENCE) > 0) {
            refusal.complete(Optional.of(lagging()));
        } else if (!client.hasLeft()) {
            var _ = client.later(LOOK_AGAIN, this::look);
        }
    }

    private boolean hasCaughtUp(NearRole.Route primary) {
        if (!primary.equals(asked)) {
            asked = primary;
            needed = null;
            lacking = Long.MAX_VALUE;
            idle = Duration.ZERO;
        }
        if (needed == null || needed.isDone() && needed.join().isEmpty()) {
            needed = ClockQuestion.ask(client.door().near(), primary);
        }
        var view = client.door().replica().view();
        var own = view.membership().completed(view.clock());
        var before = lacking;
        lacking = needed.getNow(Optional.empty()).map(own::eventsLacking).orElse(before);
        idle = lacking < before ? Duration.ZERO : idle.plus(LOOK_AGAIN);
        return lacking == 0;
    }

    private Answer lagging() {
        return new Answer.Failure(
                ("TIMEOUT this node may lack writes of its primary %s, and does not catch up; try"
                                + " again, or ask the primary")
                        .formatted(asked.member()));
    }
}
