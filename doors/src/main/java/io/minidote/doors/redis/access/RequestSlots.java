package io.minidote.doors.redis.access;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.shard.Slots;
import java.util.Optional;

/// Finds the slot of a request, and the reply if this shard does not serve it.
public final class RequestSlots {

    public static final Answer CROSS_SLOT =
            new Answer.Failure("CROSSSLOT Keys in request don't hash to the same slot");

    private RequestSlots() {}

    /// MOVED or CROSSSLOT; empty if the request is served here.
    public static Optional<Answer> redirection(Command command, Request request) {
        var shards = request.door().shards();
        if (shards == null) {
            return Optional.empty();
        }
        var slot = of(command, request);
        if (shards.serves(slot)) {
            return Optional.empty();
        }
        return Optional.of(
                slot == Slots.SEVERAL
                        ? CROSS_SLOT
                        : new Answer.Failure("MOVED " + slot + " " + shards.owner(slot).address()));
    }

    /// The slot of a transaction or script after one more request. Without shards it stays as it
    /// is.
    public static int add(int slot, Command command, Request request) {
        return request.door().shards() == null ? slot : Slots.common(slot, of(command, request));
    }

    /// @param request has a valid number of words
    static int of(Command command, Request request) {
        if (command.keys().isOne()) {
            return Slots.of(request.word(1));
        }
        return command.has(Trait.WRAPS_READ) && request.size() > 2
                ? ofRead(request.behind(2))
                : command.slot(request.from(0));
    }

    private static int ofRead(Request request) {
        return request.door()
                .commands()
                .asked(request)
                .filter(command -> command.reading().isPresent() && command.takes(request.size()))
                .map(command -> of(command, request))
                .orElse(Slots.NONE);
    }
}
