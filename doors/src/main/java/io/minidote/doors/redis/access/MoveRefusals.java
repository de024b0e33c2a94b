package io.minidote.doors.redis.access;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Action;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.shard.Slots;
import io.minidote.state.Move;
import java.util.Optional;

/// The replies of a database that serves no data, because it has moved or is being filled.
public final class MoveRefusals {

    private MoveRefusals() {}

    /// Empty if the request is not about data.
    public static Optional<Answer> of(Move move, Command command, Request request) {
        var action = command.action();
        var slot = slot(command, request);
        var isOnKeys =
                slot != Slots.NONE
                        || (action instanceof Action.Read || action instanceof Action.ReadAll)
                                && command.categories().contains("keyspace");
        if (move.isFilling()) {
            return Optional.of(Errors.loading(Move.FILLING)).filter(_ -> isOnKeys);
        }
        if (slot != Slots.NONE || action instanceof Action.Write || subscribes(command)) {
            return Optional.of(moved(move, slot));
        }
        return Optional.of(Answer.error(move.redirection(slot))).filter(_ -> isOnKeys);
    }

    /// Whether a command makes its connection listen to channels.
    public static boolean subscribes(Command command) {
        return command.fact(Fact.Channels.class) != null && command.has(Trait.FOR_SUBSCRIBERS);
    }

    /// The slot of a request's keys, also in a database without shards.
    public static int slot(Command command, Request request) {
        return RequestSlots.of(command, request);
    }

    /// A request without a slot goes to the first shard.
    public static Answer moved(Move move, int slot) {
        return slot == Slots.SEVERAL
                ? RequestSlots.CROSS_SLOT
                : new Answer.Failure(
                        "MOVED " + Math.max(0, slot) + " " + move.successor(slot).address());
    }
}
