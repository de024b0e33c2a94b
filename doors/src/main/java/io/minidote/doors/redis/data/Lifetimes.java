package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.GENERIC;

import io.minidote.base.Bytes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongBinaryOperator;

/// Commands on the expiry of keys, and the expiry options of other commands. The expiry is an
/// object of the type `expiry` at the same key.
public final class Lifetimes {

    private static final String LONGEST =
            "of concurrent expiries the latest wins, and removing the expiry wins over setting one; looks at this"
                    + " replica for NX, XX, GT and LT";

    private static final Answer NEGATIVE = Answer.error("invalid expire time, must be >= 0");

    private static final Expiry.Operation DROP = new Expiry.Operation.Reset();

    public static final List<Command> COMMANDS =
            List.of(
                    expiring("expire key seconds", "Sets a time to live on a key.", true),
                    expiring("pexpire key milliseconds", "Sets a time to live on a key.", true),
                    expiring(
                            "expireat key unix-seconds",
                            "Sets the time at which a key expires, since 1970.",
                            false),
                    expiring(
                            "pexpireat key unix-milliseconds",
                            "Sets the time at which a key expires, since 1970.",
                            false),
                    GENERIC.write(
                            "persist key",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Removes the expiry of a key.",
                            "wins over every concurrent expiry",
                            Lifetimes::persist),
                    telling(
                            "ttl key",
                            "Returns the remaining seconds of a key, rounded; -1: no expiry, -2: no "
                                    + "such key.",
                            (due, now) -> seconds(left(due, now))),
                    telling(
                            "pttl key",
                            "Returns the remaining milliseconds of a key; -1: no expiry, -2: no such "
                                    + "key.",
                            Lifetimes::left),
                    telling(
                            "expiretime key",
                            "Returns the second since 1970 at which a key expires; -1: never, -2: no "
                                    + "such key.",
                            (due, _) -> seconds(due)),
                    telling(
                            "pexpiretime key",
                            "Returns the millisecond since 1970 at which a key expires; -1: never, "
                                    + "-2: no such key.",
                            (due, _) -> due));

    private Lifetimes() {}

    /// The expiry that a command gives a key.
    public sealed interface Life {

        /// Keeps the expiry.
        record Kept() implements Life {}

        /// Removes the expiry; a concurrent one survives.
        record Dropped() implements Life {}

        /// Removes the expiry, and wins over concurrent ones.
        record Endless() implements Life {}

        /// @param millis the expiry, since 1970
        record Until(long millis) implements Life {}

        Life KEPT = new Kept();
        Life DROPPED = new Dropped();
        Life ENDLESS = new Endless();
    }

    /// An expiry in milliseconds since 1970, or the error in the request.
    sealed interface Ending {
        record At(long millis) implements Ending {}

        record Malformed(Answer why) implements Ending {}
    }

    enum Unit {
        SECONDS(1_000),
        MILLISECONDS(1);

        private final long millis;

        Unit(long millis) {
            this.millis = millis;
        }
    }

    /// The time in a request.
    ///
    /// @param fromNow whether it counts from now; otherwise from 1970
    record Time(Bytes number, Unit unit, boolean fromNow) {

        /// @param option EX, PX, EXAT or PXAT
        static Time of(String option, Bytes number) {
            return new Time(
                    number,
                    option.startsWith("P") ? Unit.MILLISECONDS : Unit.SECONDS,
                    option.endsWith("X"));
        }

        /// Converts the time to milliseconds since 1970. The number must be positive.
        ///
        /// @param command the name in an error
        Ending ending(String command, long now) {
            return ending(command, now, 1);
        }

        /// The same for a command that accepts 0 too, which expires at once.
        Ending endingOrPast(String command, long now) {
            return ending(command, now, 0);
        }

        private Ending ending(String command, long now, long least) {
            var n = number.integer();
            if (n.isEmpty()) {
                return new Ending.Malformed(Errors.NOT_AN_INTEGER);
            }
            if (n.getAsLong() < least) {
                return new Ending.Malformed(least == 0 ? NEGATIVE : invalid(command));
            }
            var millis = n.getAsLong() * unit.millis + (fromNow ? now : 0);
            return n.getAsLong() > Long.MAX_VALUE / unit.millis || millis < 0
                    ? new Ending.Malformed(invalid(command))
                    : new Ending.At(millis);
        }
    }

    private static Answer invalid(String command) {
        return Answer.error("invalid expire time in '%s' command".formatted(command));
    }

    private static Key<Expiry, Expiry.Operation, Expiry.Operation> expiry(Bytes bucket, Bytes key) {
        return new Key<>(bucket, key, Expiry.TYPE);
    }

    /// The expiry of a key, in milliseconds since 1970; empty if it has none.
    public static OptionalLong due(ReadContext context, Bytes bucket, Bytes key) {
        return context.read(expiry(bucket, key)).due();
    }

    /// Sets the expiry of an existing key. Deletes the key at once if the time has passed. Returns
    /// OK or the reason for a refusal.
    public static Answer give(Writing writing, Bytes bucket, Bytes key, Life life) {
        return hasPassed(writing, life)
                ? KeySpace.clear(writing, bucket, key)
                : RedisType.update(writing, expiry(bucket, key), operation(life));
    }

    static boolean hasPassed(Writing writing, Life life) {
        return life instanceof Life.Until(var millis) && millis <= writing.expiredUpTo();
    }

    /// The operation on the expiry of a key or field, for a time that has not passed.
    static Expiry.Operation operation(Life life) {
        return switch (life) {
            case Life.Kept _ -> Expiry.KEEP;
            case Life.Dropped _ -> DROP;
            case Life.Endless _ -> new Expiry.Operation.Persist();
            case Life.Until(var millis) ->
                    new Expiry.Operation.ExpireAt(Math.min(millis, Expiry.LATEST));
        };
    }

    // --- EXPIRE and its variants

    enum Condition {
        NX,
        XX,
        GT,
        LT;

        /// The conditions for a keyword; empty if it is unknown.
        static Set<Condition> of(String keyword) {
            return switch (keyword) {
                case "NX" -> EnumSet.of(NX);
                case "XX" -> EnumSet.of(XX);
                case "GT" -> EnumSet.of(GT);
                case "LT" -> EnumSet.of(LT);
                default -> EnumSet.noneOf(Condition.class);
            };
        }
    }

    private static Command expiring(String usage, String summary, boolean fromNow) {
        var name = usage.substring(0, usage.indexOf(' '));
        var unit = name.startsWith("p") ? Unit.MILLISECONDS : Unit.SECONDS;
        return GENERIC.write(
                usage + " [NX|XX|GT|LT …]",
                Manner.TAKES_AT_ONCE,
                Keys.ONE.as(KeyAccess.UPDATED),
                summary,
                LONGEST,
                (writing, request) -> expire(writing, request, name, unit, fromNow));
    }

    private static Answer expire(
            Writing writing, Request request, String name, Unit unit, boolean fromNow) {
        var conditions = EnumSet.noneOf(Condition.class);
        for (var i = 3; i < request.size(); i++) {
            var condition = Condition.of(request.keyword(i));
            if (condition.isEmpty()) {
                return Answer.error("Unsupported option " + Errors.shortened(request.word(i)));
            }
            conditions.addAll(condition);
        }
        if (conditions.contains(Condition.NX) && conditions.size() > 1) {
            return Answer.error("NX and XX, GT or LT options at the same time are not compatible");
        }
        if (conditions.contains(Condition.GT) && conditions.contains(Condition.LT)) {
            return Answer.error("GT and LT options at the same time are not compatible");
        }
        var n = request.word(2).integer();
        if (n.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        var base = fromNow ? writing.time().millis() : 0;
        if (n.getAsLong() > Long.MAX_VALUE / unit.millis
                || n.getAsLong() < Long.MIN_VALUE / unit.millis
                || n.getAsLong() * unit.millis > Long.MAX_VALUE - base) {
            return invalid(name);
        }
        var millis = n.getAsLong() * unit.millis + base;
        return expire(writing, request, conditions, fromNow ? relative(writing, millis) : millis);
    }

    /// The expiry for a time to live that ends at `millis`. One of zero or less has always passed,
    /// although strong keys expire by a time that can be behind that of the transaction.
    static long relative(Writing writing, long millis) {
        return millis <= writing.time().millis() ? Math.min(millis, writing.expiredUpTo()) : millis;
    }

    private static Answer expire(
            Writing writing, Request request, Set<Condition> conditions, long millis) {
        var bucket = request.bucket();
        var key = request.word(1);
        var types = writing.types(bucket, key);
        if (types.isEmpty()) {
            return Answer.ZERO;
        }
        for (var type : types) {
            if (type.reset().isEmpty()) {
                return Answer.error("a " + type.name() + " does not expire");
            }
        }
        if (!conditions.isEmpty()
                && !allow(conditions, due(ReadContext.of(writing), bucket, key), millis)) {
            return Answer.ZERO;
        }
        var given =
                millis <= writing.expiredUpTo()
                        ? request.deleting().delete(writing, bucket, key)
                        : give(writing, bucket, key, new Life.Until(millis));
        return Answer.after(given, Answer.ONE);
    }

    /// A key without an expiry counts as one with an infinite time to live.
    static boolean allow(Set<Condition> conditions, OptionalLong due, long millis) {
        for (var condition : conditions) {
            var allowed =
                    switch (condition) {
                        case NX -> due.isEmpty();
                        case XX -> due.isPresent();
                        case GT -> due.isPresent() && millis > due.getAsLong();
                        case LT -> due.isEmpty() || millis < due.getAsLong();
                    };
            if (!allowed) {
                return false;
            }
        }
        return true;
    }

    private static Answer persist(Writing writing, Request request) {
        var bucket = request.bucket();
        var key = request.word(1);
        if (writing.types(bucket, key).isEmpty()
                || due(ReadContext.of(writing), bucket, key).isEmpty()) {
            return Answer.ZERO;
        }
        return Answer.after(give(writing, bucket, key, Life.ENDLESS), Answer.ONE);
    }

    // --- TTL and its variants

    /// @param form makes the reply from the expiry and the present time
    private static Command telling(String usage, String summary, LongBinaryOperator form) {
        return GENERIC.read(
                usage,
                Manner.READS_AT_ONCE,
                Keys.ONE,
                summary,
                (context, request) -> tell(context, request, form),
                Trait.NO_USE);
    }

    private static Answer tell(ReadContext context, Request request, LongBinaryOperator form) {
        if (context.types(request.bucket(), request.word(1)).isEmpty()) {
            return Answer.number(-2);
        }
        var due = due(context, request.bucket(), request.word(1));
        return Answer.number(due.isEmpty() ? -1 : form.applyAsLong(due.getAsLong(), context.now()));
    }

    static long left(long due, long now) {
        return Math.max(0, due - now);
    }

    private static long seconds(long millis) {
        return millis / 1_000 + (millis % 1_000 + 500) / 1_000;
    }
}
