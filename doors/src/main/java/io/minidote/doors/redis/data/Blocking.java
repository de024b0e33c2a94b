package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Shared steps of commands that wait for an element if there is none.
///
/// They wait in the replica, as the expectation of an intent, not in the door. So no update can
/// come between the read and the wait, and elements from any replica serve the clients in order.
public final class Blocking {

    /// The sum of this and the present time fits into 64 bits until the year 2039.
    public static final double MOST_MILLIS = Long.MAX_VALUE - (1L << 41);

    /// The first or last argument is the timeout, in seconds.
    public static final Fact FIRST =
            new Fact.Waiting(
                    _ -> true,
                    request -> limit(request.word(1), 1_000),
                    (request, waited) -> shortened(request.from(0), 1, 1_000, waited));

    public static final Fact LAST =
            new Fact.Waiting(
                    _ -> true,
                    request -> limit(request.word(request.size() - 1), 1_000),
                    (request, waited) ->
                            shortened(request.from(0), request.size() - 1, 1_000, waited));

    private Blocking() {}

    /// Empty if the word is no timeout.
    public static Optional<Duration> limit(Bytes word, int unitMillis) {
        var millis = Math.ceil(word.number().orElse(-1) * unitMillis);
        if (millis == 0) {
            return Optional.of(Intent.Outcome.Expects.FOR_EVER);
        }
        return millis > 0 ? Optional.of(Duration.ofMillis((long) millis)) : Optional.empty();
    }

    /// The words of a request with the rest of its timeout.
    ///
    /// @param at the position of the timeout
    public static List<Bytes> shortened(
            List<Bytes> words, int at, int unitMillis, Duration waited) {
        var shortened = new ArrayList<>(words);
        limit(words.get(at), unitMillis)
                .filter(whole -> whole.compareTo(Intent.Outcome.Expects.FOR_EVER) < 0)
                .map(whole -> BigDecimal.valueOf(Math.max(1, whole.minus(waited).toMillis())))
                .ifPresent(millis ->
                        shortened.set(
                                at,
                                Bytes.of(
                                        millis.divide(BigDecimal.valueOf(unitMillis))
                                                .toPlainString())));
        return shortened;
    }

    /// Runs a command, or waits if it finds no element.
    ///
    /// @param timeout in seconds, possibly with a fraction; 0 waits without a limit
    /// @param objects the objects that it waits for
    /// @param now the first attempt; it returns nil if there is no element
    /// @param again a later attempt. It ignores keys that hold another type by then
    public static Answer answer(
            Writing writing,
            Bytes timeout,
            List<? extends Key<?, ?, ?>> objects,
            Function<Writing, Answer> now,
            Function<Writing, Answer> again) {
        var seconds = timeout.number();
        if (seconds.isEmpty()) {
            return Answer.error("timeout is not a float or out of range");
        }
        var millis = Math.ceil(seconds.getAsDouble() * 1000);
        if (millis < 0) {
            return Answer.error("timeout is negative");
        }
        if (millis > MOST_MILLIS) {
            return Answer.error("timeout is out of range");
        }
        return orLater(
                now.apply(writing),
                List.copyOf(objects),
                millis == 0 ? Intent.Outcome.Expects.FOR_EVER : Duration.ofMillis((long) millis),
                again,
                List.of());
    }

    /// The keys that do not exist or hold a value of this type.
    public static List<Bytes> shown(
            RedisType<?, ?, ?> kind, Writing writing, Bytes bucket, List<Bytes> keys) {
        var context = ReadContext.of(writing);
        return keys.stream().filter(key -> kind.find(context, bucket, key).isPresent()).toList();
    }

    /// Returns the reply, or waits if it is nil.
    public static Answer orLater(
            Answer found,
            List<Key<?, ?, ?>> objects,
            Duration atMost,
            Function<Writing, Answer> again,
            List<Change<?, ?, ?>> meanwhile) {
        return found == Answer.NIL || found == Answer.NO_ARRAY
                ? new Answer.Later(
                        objects,
                        atMost,
                        found,
                        writing -> orLater(again.apply(writing), objects, atMost, again, List.of()),
                        meanwhile,
                        Duration.ZERO)
                : found;
    }
}
