package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.access.RequestAccess;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.data.PlainForms;
import io.minidote.doors.users.User;
import io.minidote.replica.ReplicaAccess;
import java.util.Optional;

/// The short path for the most frequent updates: see [PlainForms].
///
/// The checks of [CommandDispatcher] depend on the connection and the door, and hardly on the
/// request. So they are made once for all plain requests that follow each other in a batch. If one
/// fails, the dispatcher gets the request and has the reply. Runs on the connection's event loop.
final class PlainRequests {

    private final Connection connection;
    private final DoorContext door;

    private Bytes latestName = Bytes.EMPTY;
    private Optional<Command> latest = Optional.empty();

    PlainRequests(Connection connection) {
        this.connection = connection;
        door = connection.door();
    }

    /// The command of the latest plain request, if this is its name. The decoder returns the same
    /// object for a repeated name.
    @SuppressWarnings("ReferenceEquality")
    Optional<Command> command(Bytes name) {
        return name == latestName ? latest : Optional.empty();
    }

    /// @return whether the request has begun
    @SuppressWarnings("ReferenceEquality")
    boolean begin(Command command, Bytes[] words) {
        var bucket = Databases.bucket(connection.transaction().database());
        var update = PlainForms.of(command, bucket, words);
        if (update.isEmpty()) {
            return false;
        }
        var session = connection.session();
        var user = session.plainUser();
        if (user.isEmpty()) {
            user = check();
        }
        if (user.isEmpty() || !isAllowed(user.get(), command, bucket, words)) {
            return false;
        }
        if (words[0] != latestName) {
            latestName = words[0];
            latest = Optional.of(command);
        }
        var clientInfo = connection.clientInfo();
        clientInfo.began(command.name());
        door.commandStats().noteUse(bucket, words[1], clientInfo, connection.roundBegan());
        session.update(command, words, update.get(), user.get());
        return true;
    }

    /// The client's user, if an update only has to be applied and counted.
    private Optional<User> check() {

        var transaction = connection.transaction();
        var isPlain =
                !transaction.isQueueing()
                        && transaction.interactive().isEmpty()
                        && !connection.isSubscriber()
                        && !connection.tracking().isOn()
                        && connection.login().hasEntered()
                        && door.replica().serving() instanceof ReplicaAccess.Serving.Yes
                        && door.pause().left(true) == 0
                        && !door.runningScript().isBusy()
                        && !door.commandStats().timesEachUpdate()
                        && !door.keyEvents().isOn()
                        && !door.invalidations().asksForAuthors()
                        && door.eviction().admitsAll();
        return isPlain ? connection.login().now() : Optional.empty();
    }

    private boolean isAllowed(User user, Command command, Bytes bucket, Bytes[] words) {
        return user.mayEverything()
                || user.denies(
                                new RequestAccess(
                                        command, PlainRequest.request(connection, bucket, words)))
                        .isEmpty();
    }
}
