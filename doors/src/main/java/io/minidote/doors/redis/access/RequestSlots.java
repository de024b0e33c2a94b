package io.minidote.doors.redis.access;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.RequestKeys;
import io.minidote.doors.redis.data.Sorting;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.shard.Slots;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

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

    /// The [common slot][Slots#common] of the keys that EVAL or FCALL declares.
    public static int ofScript(Request request) {
        var count = Math.clamp(request.word(2).integer().orElse(0), 0, request.size() - 3);
        return ofWords(request, 3, 2 + count, 1);
    }

    /// @param request has a valid number of words
    private static int of(Command command, Request request) {
        if (command.keys() == Command.Keys.ONE && !command.name().startsWith("sort")) {
            return Slots.of(request.word(1));
        }
        return switch (command.name()) {
            case "eval", "evalsha", "eval_ro", "evalsha_ro", "fcall", "fcall_ro" ->
                    ofScript(request);
            case "spublish" -> Slots.of(request.word(1));
            case "ssubscribe", "sunsubscribe" -> ofWords(request, 1, request.size() - 1, 1);
            case "sort", "sort_ro" ->
                    Sorting.prefixes(request).stream()
                            .mapToInt(Slots::ofPrefix)
                            .reduce(ofKeys(command, request), Slots::common);
            case "minidote.import", "minidote.clear" -> Slots.of(request.word(1), request.word(2));
            case "minidote.update" -> Slots.of(request.word(1), request.word(3));
            case "minidote.read" ->
                    IntStream.rangeClosed(1, (request.size() - 1) / 3)
                            .map(i -> Slots.of(request.word(3 * i - 2), request.word(3 * i)))
                            .reduce(Slots.NONE, Slots::common);
            case "minidote.at" -> request.size() > 2 ? ofRead(request.behind(2)) : Slots.NONE;
            case "minidote.watch" ->
                    new RequestAccess(command, request)
                            .keys().stream()
                                    .filter(use -> !use.isPrefix())
                                    .mapToInt(use -> Slots.of(use.key()))
                                    .reduce(Slots.NONE, Slots::common);
            default -> ofKeys(command, request);
        };
    }

    private static int ofRead(Request request) {
        return request.door()
                .commands()
                .asked(request)
                .filter(command -> command.reading().isPresent() && command.takes(request.size()))
                .map(command -> of(command, request))
                .orElse(Slots.NONE);
    }

    private static int ofKeys(Command command, Request request) {
        var keys = command.keys();
        if (keys == Command.Keys.NONE) {
            return Slots.NONE;
        }
        if (keys.first() > 0 && keys != Command.Keys.ONE_AND_COUNTED) {
            return ofWords(
                    request,
                    keys.first(),
                    keys.last() < 0 ? request.size() + keys.last() : keys.last(),
                    keys.step());
        }
        var slot = Slots.NONE;
        for (var key : RequestKeys.of(command, request.from(0)).orElse(List.of())) {
            slot = Slots.common(slot, Slots.of(key));
        }
        return slot;
    }

    private static int ofWords(Request request, int first, int last, int step) {
        var slot = Slots.NONE;
        for (var i = first; i <= last && i < request.size(); i += step) {
            slot = Slots.common(slot, Slots.of(request.word(i)));
        }
        return slot;
    }
}
