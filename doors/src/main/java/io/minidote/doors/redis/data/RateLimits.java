package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.MINIDOTE;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.limit.Allowance;
import io.minidote.limit.Limit;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import java.util.List;

/// The command for a [Limit] that all replicas share.
public final class RateLimits {

    public static final List<Command> COMMANDS =
            List.of(
                    MINIDOTE.write(
                            "minidote.limit key limit milliseconds [cost]",
                            Manner.ADDS,
                            Keys.ONE.as(KeyAccess.CHANGED),
                            "Counts a request against a limit for each window of time. Answers 1 if it is allowed or else 0, the remainder, and the milliseconds until a retry and until the next window.",
                            "all replicas together allow at most the limit, also during a partition",
                            RateLimits::take,
                            Trait.NEEDS_NO_ORDER));

    private RateLimits() {}

    private static Answer take(Writing writing, Request request) {
        if (request.size() > 5) {
            return Errors.SYNTAX;
        }
        var numbers = new long[] {0, 0, 1};
        for (var i = 2; i < request.size(); i++) {
            var number = request.word(i).integer();
            if (number.isEmpty()) {
                return Errors.NOT_AN_INTEGER;
            }
            numbers[i - 2] = number.getAsLong();
        }
        Intent intent;
        try {
            intent =
                    new Limit(
                                    new Location(request.bucket(), request.word(1)),
                                    numbers[0],
                                    numbers[1])
                            .take(numbers[2]);
        } catch (IllegalArgumentException outOfRange) {
            return Answer.error(String.valueOf(outOfRange.getMessage()));
        }
        var outcome = intent.on(writing);
        return outcome instanceof Intent.Outcome.Done(Allowance allowance)
                ? Answer.many(
                        Answer.flag(allowance.allowed()),
                        Answer.number(allowance.remaining()),
                        Answer.number(allowance.retryAfter().toMillis()),
                        Answer.number(allowance.resetAfter().toMillis()))
                : Answer.error(((Intent.Outcome.Refused) outcome).why());
    }
}
