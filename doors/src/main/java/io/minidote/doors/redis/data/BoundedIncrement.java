package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.STRING;

import io.minidote.base.Bytes;
import io.minidote.crdt.Decimal;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Lifetimes.Life;
import io.minidote.doors.redis.data.Lifetimes.Time;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// INCREX: an increment within bounds, with an expiry. An instance holds the options of one
/// request.
public final class BoundedIncrement {

    public static final Command COMMAND =
            STRING.write(
                    "increx key [BYINT n | BYFLOAT number] [SATURATE] [LBOUND n] [UBOUND n] [EX seconds"
                            + " | PX milliseconds | EXAT unix-seconds | PXAT unix-milliseconds"
                            + " | PERSIST] [ENX]",
                    Manner.ADDS_AT_ONCE,
                    Keys.ONE.as(KeyAccess.CHANGED),
                    "Adds a number if the sum is within the bounds, or with SATURATE as much as "
                            + "fits. Returns the sum and the increment. ENX keeps an existing expiry.",
                    "all increments count, so the sum can pass a bound: each replica checks the"
                            + " sum that it knows. The latest expiry wins",
                    (writing, request) -> new BoundedIncrement(request).run(writing));

    private static final BigDecimal LEAST = BigDecimal.valueOf(Long.MIN_VALUE);
    private static final BigDecimal GREATEST = BigDecimal.valueOf(Long.MAX_VALUE);

    /// Greater than every [Decimal].
    private static final BigDecimal INFINITE = new BigDecimal("1e6000");

    private final Request request;
    private final OptionReader options;
    private boolean isDecimal;
    private boolean saturates;
    private boolean persists;
    private boolean keepsExpiry;
    private BigDecimal by = BigDecimal.ONE;
    private @Nullable Time time;
    private final BigDecimal lower;
    private final BigDecimal upper;

    private BoundedIncrement(Request request) {
        this.request = request;
        options = new OptionReader(request, 2);
        Bytes low = null;
        Bytes high = null;
        var hasIncrement = false;
        while (options.hasNext()) {
            var option = request.keyword(options.place());
            var mayLive = time == null && !persists;
            if (!hasIncrement && (options.skips("BYINT", 1) || options.skips("BYFLOAT", 1))) {
                hasIncrement = true;
                isDecimal = option.equals("BYFLOAT");
                by = number("Increment", options.next());
                if (by.abs().equals(INFINITE)) {
                    options.fail("BYFLOAT increment cannot be Infinity");
                }
            } else if (low == null && options.skips("LBOUND", 1)) {
                low = options.next();
            } else if (high == null && options.skips("UBOUND", 1)) {
                high = options.next();
            } else if (!saturates && options.skips("SATURATE", 0)) {
                saturates = true;
            } else if (!keepsExpiry && !persists && options.skips("ENX", 0)) {
                keepsExpiry = true;
            } else if (mayLive && !keepsExpiry && options.skips("PERSIST", 0)) {
                persists = true;
            } else if (mayLive && StringOptions.isTime(option) && options.skips(option, 1)) {
                time = Time.of(option, options.next());
            } else {
                options.fail(Errors.SYNTAX);
            }
        }
        lower = low != null ? number("LBOUND", low) : isDecimal ? INFINITE.negate() : LEAST;
        upper = high != null ? number("UBOUND", high) : isDecimal ? INFINITE : GREATEST;
        if (lower.compareTo(upper) > 0
                || lower.equals(INFINITE)
                || upper.negate().equals(INFINITE)) {
            options.fail("LBOUND can't be greater than UBOUND");
        }
        if (keepsExpiry && time == null) {
            options.fail("ENX flag requires an expiration");
        }
    }

    /// @param name of the number in an error
    private BigDecimal number(String name, Bytes word) {
        if (!isDecimal) {
            var integer = word.integer();
            if (integer.isEmpty()) {
                options.fail(name + " is not an integer or out of range");
            }
            return BigDecimal.valueOf(integer.orElse(0));
        }
        var decimal = Decimal.read(word);
        if (decimal.isPresent()) {
            return decimal.get().exact();
        }
        var number = word.number().orElse(0);
        if (!Double.isInfinite(number)) {
            options.fail(name + " is not a valid float");
        }
        return number < 0 ? INFINITE.negate() : INFINITE;
    }

    private Answer run(Writing writing) {
        return options.unlessFailed(() ->
                StringOptions.living(
                        time,
                        persists ? Life.ENDLESS : Life.KEPT,
                        "increx",
                        writing.time().millis(),
                        life ->
                                Strings.KIND.change(
                                        writing,
                                        request,
                                        (_, string) -> add(writing, string, life))));
    }

    private Answer add(Writing writing, StringValue string, Life life) {
        var before = string.exists() ? number("value", string.value()) : BigDecimal.ZERO;
        if (before.abs().equals(INFINITE)) {
            options.fail(Errors.NOT_FINITE);
        }
        if (options.failure().isPresent()) {
            return options.failure().get();
        }
        var sum = before.add(by);
        var after = sum.max(lower).min(upper);
        if (after.compareTo(sum) != 0 && !saturates) {
            return reply(before, BigDecimal.ZERO);
        }
        var added = after.subtract(before);
        if (isDecimal
                ? Decimal.of(added).isEmpty()
                : added.compareTo(LEAST) < 0 || added.compareTo(GREATEST) > 0) {
            return Answer.error("applied increment would overflow");
        }
        var operation =
                isDecimal
                        ? new StringValue.Operation.IncrementDecimal(
                                Decimal.of(added).orElseThrow())
                        : Strings.addition(string, added.longValue());
        var done =
                RedisType.update(
                        writing,
                        Strings.KIND.key(request, 1),
                        operation,
                        () -> expire(writing, life));
        return done instanceof Answer.Failure ? done : reply(after, added);
    }

    private Answer expire(Writing writing, Life life) {
        var expires =
                Lifetimes.due(ReadContext.of(writing), request.bucket(), request.word(1))
                        .isPresent();
        var stays = life instanceof Life.Kept || (expires ? keepsExpiry : persists);
        return stays ? Answer.OK : Lifetimes.give(writing, request.bucket(), request.word(1), life);
    }

    private Answer reply(BigDecimal value, BigDecimal added) {
        return new Answer.Many(
                isDecimal
                        ? List.of(Answer.decimal(value), Answer.decimal(added))
                        : List.of(
                                Answer.number(value.longValue()),
                                Answer.number(added.longValue())));
    }
}
