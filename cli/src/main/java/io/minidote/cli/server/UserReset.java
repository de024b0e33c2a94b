package io.minidote.cli.server;

import io.minidote.clock.VectorClock;
import io.minidote.doors.users.Users;
import io.minidote.replica.Intent;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `--reset-users`: deletes all users once the node serves, for operators without a working login.
final class UserReset {

    private static final Logger LOG = LoggerFactory.getLogger(UserReset.class);

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final long EVERY_MILLIS = 100;

    private final ReplicaAccess replica;
    private final Users users;

    UserReset(ReplicaAccess replica, Users users) {
        this.replica = replica;
        this.users = users;
    }

    void begin() {
        Thread.ofPlatform().daemon().name("reset-users").start(this::run);
    }

    private void run() {
        try {
            while (!(replica.serving() instanceof ReplicaAccess.Serving.Yes)) {
                Thread.sleep(EVERY_MILLIS);
            }
            Intent reset = writing -> new Intent.Outcome.Done(users.reset(writing));
            Consumer<Response> told =
                    response -> {
                        if (response instanceof Response.Updated) {
                            LOG.warn(
                                    "deleted all users because of --reset-users: clients are the"
                                            + " user default, which may do everything");
                        } else {
                            LOG.error("--reset-users has not deleted the users: {}", response);
                        }
                    };
            replica.update(
                    VectorClock.EMPTY, Instant.now().plus(PATIENCE), reset.withoutCopies(), told);
            replica.flush();
        } catch (InterruptedException stopping) {
            LOG.debug("the node has stopped before its users were deleted");
        }
    }
}
