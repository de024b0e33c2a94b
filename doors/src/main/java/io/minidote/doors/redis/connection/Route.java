package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Action;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.ReadWork;
import io.minidote.doors.redis.data.Sorting;
import io.minidote.doors.redis.data.StreamReads;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.statistics.CommandStats;
import io.minidote.doors.redis.statistics.KeyUse;
import io.minidote.state.Location;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A command with everything that its requests would otherwise derive from its row again and again.
///
/// @param reading its action if a request [only reads][#reads]
/// @param changing its action on data otherwise
/// @param talking its action in a transaction, if it uses only its connection
/// @param work estimates the work of a read; null if that never takes long
/// @param isRead whether no request of it changes data
/// @param isOnData whether it reads or changes data, at least in a transaction
/// @param isOrdinary whether it uses only some keys, and a user with all rights may always run it
/// @param isSmall whether it needs little time and memory, whatever the data
/// @param isBrief see [Command#isBrief]
/// @param isDeferred whether it reads many elements of one collection: see [Answer.Deferred]
/// @param isUse whether it counts as a use of its keys
record Route(
        Command command,
        CommandStats.Of calls,
        Command.Reading reading,
        Command.Changing changing,
        Optional<Command.Talking> talking,
        ReadWork.@Nullable Estimate work,
        boolean isRead,
        boolean isOnData,
        boolean isOrdinary,
        boolean isSmall,
        boolean isBrief,
        boolean isDeferred,
        boolean isUse,
        boolean isSort) {

    private static final Set<String> COLLECTIONS =
            Set.of("list", "hash", "set", "sorted-set", "stream", "geo");

    static Route of(Command command, CommandStats.Of calls) {
        var isSort = command.name().startsWith("sort");
        var reading = command.reading().orElse(isSort ? Sorting::sorted : Route::noRead);
        var action = command.action();
        return new Route(
                command,
                calls,
                reading,
                command.changing()
                        .orElse((writing, request) ->
                                reading.answer(ReadContext.of(writing), request)),
                command.talking(),
                ReadWork.of(command),
                command.reading().isPresent(),
                command.reading().isPresent() || command.changing().isPresent(),
                (action instanceof Action.Read || action instanceof Action.Write)
                        && !isSort
                        && !command.name().startsWith("minidote."),
                command.isSmall(),
                command.isBrief(),
                action instanceof Action.Read
                        && command.keys() == Command.Keys.ONE
                        && !command.isSmall()
                        && COLLECTIONS.contains(command.group()),
                KeyUse.isUse(command),
                isSort);
    }

    private static Answer noRead(ReadContext context, Request request) {
        throw new IllegalStateException(request.keyword(0) + " is no read");
    }

    String name() {
        return command.name();
    }

    /// Whether a view is enough for a request outside of a transaction.
    boolean reads(Request request) {
        return isRead ? !mayBlock(request) : isSort && Sorting.onlyReads(command, request);
    }

    /// Whether a request may wait for an element.
    boolean mayBlock(Request request) {
        if (!command.waits() || command.keys() != Command.Keys.STREAMS) {
            return command.waits();
        }
        if (isRead) {
            return StreamReads.waits(command, request);
        }
        for (var i = 1; i < request.size(); i++) {
            if (request.isKeyword(i, "BLOCK")) {
                return true;
            }
        }
        return false;
    }

    boolean changesUsers() {
        return command.manner() == Command.Manner.MANAGES_USERS;
    }

    Optional<Location> firstKey(Request request) {
        var at = command.firstKeyAt(request);
        return at > 0
                ? Optional.of(new Location(request.bucket(), request.word(at)))
                : Optional.empty();
    }
}
