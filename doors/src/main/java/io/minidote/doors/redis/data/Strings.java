package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.STRING;

import io.minidote.base.Bytes;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Decimal;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.StringValue.Operation;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.data.Lifetimes.Ending;
import io.minidote.doors.redis.data.Lifetimes.Life;
import io.minidote.doors.redis.data.Lifetimes.Time;
import io.minidote.doors.redis.data.Lifetimes.Unit;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.doors.redis.types.RedisTypes;
import io.minidote.doors.redis.types.StringKeys;
import io.minidote.replica.Writing;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Commands on strings: objects of the type `string`.
public final class Strings {

    static final RedisType<StringValue, Operation, StringValue.Effect> KIND = StringKeys.KIND;

    private static final String NEWEST = "of concurrent assignments the newest wins";
    private static final String ADDS_UP =
            "all increments count; the reply is the sum at this replica";
    private static final String WITH_ITS_LIFE = NEWEST + ", with its time to live";

    public static final List<Command> COMMANDS =
            List.of(
                    STRING.read(
                            "get key",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Returns the string at a key.",
                            (context, request) -> get(context, request.bucket(), request.word(1))),
                    STRING.write(
                            "set key value [NX | XX | "
                                    + ValueCondition.USAGE
                                    + "] [GET] [EX seconds | PX milliseconds | EXAT"
                                    + " unix-seconds | PXAT unix-milliseconds | KEEPTTL]",
                            Manner.ADDS,
                            Keys.ONE.as(Strings::accessOfSet),
                            "Sets a string, replacing any value; without an option it does not "
                                    + "expire.",
                            WITH_ITS_LIFE
                                    + "; increments and edits that it has not seen are applied to the new value."
                                    + " Conditions and GET look at this replica",
                            Strings::set,
                            Trait.SMALL),
                    STRING.write(
                            "setex key seconds value",
                            Manner.ADDS,
                            Keys.ONE.as(KeyAccess.REPLACED),
                            "The older name of SET with EX.",
                            WITH_ITS_LIFE,
                            (writing, request) -> setFor(writing, request, Unit.SECONDS),
                            Trait.SMALL),
                    STRING.write(
                            "psetex key milliseconds value",
                            Manner.ADDS,
                            Keys.ONE.as(KeyAccess.REPLACED),
                            "The older name of SET with PX.",
                            WITH_ITS_LIFE,
                            (writing, request) -> setFor(writing, request, Unit.MILLISECONDS),
                            Trait.SMALL),
                    STRING.write(
                            "setnx key value",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.MADE),
                            "Sets a string if the key does not exist.",
                            "checks this replica only: two clients may both find no key, and the "
                                    + "newest value wins",
                            Strings::setIfNew),
                    STRING.write(
                            "getset key value",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.CHANGED),
                            "Sets a string and returns the old one.",
                            NEWEST,
                            KIND.changing(Strings::getAndSet)),
                    STRING.write(
                            "getex key [EX seconds | PX milliseconds | EXAT unix-seconds | PXAT"
                                    + " unix-milliseconds | PERSIST]",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.CHANGED),
                            "Returns a string and changes the expiry of its key.",
                            "of concurrent expiries the latest wins, and removing the expiry wins over setting one",
                            Strings::getAndExpire),
                    STRING.write(
                            "getdel key",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.TAKEN_FROM),
                            "Returns a string and deletes it.",
                            "removes what this replica has seen; concurrent updates survive",
                            KIND.changing(Strings::getAndDelete)),
                    STRING.read(
                            "mget key …",
                            Manner.READS_AT_ONCE,
                            Keys.ALL,
                            "Returns the values of several keys; nil for keys that hold no string.",
                            Strings::getAll),
                    STRING.write(
                            "mset key value [key value …]",
                            Manner.ADDS,
                            Keys.at(1, -1, 2).as(KeyAccess.REPLACED),
                            "Sets several strings in one transaction.",
                            NEWEST + ", for each key by itself",
                            Strings::setAll,
                            Trait.SMALL,
                            Fact.keyByKey(2)),
                    STRING.write(
                            "msetnx key value [key value …]",
                            Manner.ADDS,
                            Keys.at(1, -1, 2).as(KeyAccess.MADE),
                            "Sets several strings if none of the keys exists.",
                            "checks this replica only: two clients may both find no key, and the "
                                    + "newest value wins",
                            Strings::setAllIfNew,
                            Trait.SMALL,
                            Fact.keyByKey(2)),
                    counting("incr key", "Adds 1.", (writing, request) -> add(writing, request, 1)),
                    counting(
                            "decr key",
                            "Subtracts 1.",
                            (writing, request) -> add(writing, request, -1)),
                    counting("incrby key n", "Adds n.", Strings::incrementBy),
                    counting("decrby key n", "Subtracts n.", Strings::decrementBy),
                    STRING.write(
                            "incrbyfloat key number",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.CHANGED),
                            "Adds a decimal number.",
                            ADDS_UP,
                            KIND.changing(Strings::addNumber),
                            KeyEvent.named("incrbyfloat")));

    private Strings() {}

    /// If concurrent writes left several types at a key, the string is shown. So if there is one,
    /// the other types need not be checked.
    private static Answer get(ReadContext context, Bytes bucket, Bytes key) {
        var string = context.read(new Key<>(bucket, key, StringValue.TYPE));
        if (string.exists()) {
            return new Answer.Value(string);
        }
        return context.types(bucket, key).isEmpty() ? Answer.NIL : Errors.WRONG_TYPE;
    }

    private static Answer getAll(ReadContext context, Request request) {
        var keys = request.from(1);
        var answers = new ArrayList<Answer>(keys.size());
        for (var i = 0; i < keys.size(); i++) {
            KeySpace.fetch(context, request, i + 1, 1);
            var string = context.read(new Key<>(request.bucket(), keys.get(i), StringValue.TYPE));
            answers.add(string.exists() ? new Answer.Value(string) : Answer.NIL);
        }
        return new Answer.Many(answers);
    }

    private static Answer set(Writing writing, Request request) {
        if (request.size() == 3) {
            return assign(writing, KIND.key(request, 1), request.word(2)); // the usual case
        }
        return StringOptions.ofSet(request)
                .map(options ->
                        options.living(
                                "set",
                                writing.time().millis(),
                                life -> set(writing, request, options, life)))
                .orElse(Errors.SYNTAX);
    }

    private static Answer set(Writing writing, Request request, StringOptions options, Life life) {
        var types = writing.types(request.bucket(), request.word(1));
        var condition = options.condition();
        if ((options.getting() || condition != null) && !RedisTypes.fits(types, StringValue.TYPE)) {
            return Errors.WRONG_TYPE;
        }
        var before =
                options.getting()
                        ? get(ReadContext.of(writing), request.bucket(), request.word(1))
                        : Answer.NIL;
        if (condition != null && !types.isEmpty() && !condition.isValid()) {
            return ValueCondition.NO_DIGEST;
        }
        if (condition == null
                ? !options.allows(!types.isEmpty())
                : !condition.holds(writing.read(KIND.key(request, 1)))) {
            return before;
        }
        return Answer.after(
                assign(writing, KIND.key(request, 1), types, request.word(2), life),
                options.getting() ? before : Answer.OK);
    }

    /// SETEX and PSETEX.
    private static Answer setFor(Writing writing, Request request, Unit unit) {
        var key = KIND.key(request, 1);
        var time = new Time(request.word(2), unit, true);
        var command = unit == Unit.SECONDS ? "setex" : "psetex";
        return switch (time.ending(command, writing.time().millis())) {
            case Ending.Malformed(var why) -> why;
            case Ending.At(var millis) ->
                    assign(
                            writing,
                            key,
                            writing.types(key.bucket(), key.key()),
                            request.word(3),
                            new Life.Until(millis));
        };
    }

    /// Sets a string as SET does: resets objects of other types and removes the expiry.
    static Answer assign(
            Writing writing, Key<StringValue, Operation, StringValue.Effect> key, Bytes value) {
        return assign(writing, key, writing.types(key.bucket(), key.key()), value, Life.DROPPED);
    }

    /// @param types the types of the objects at the key
    static Answer assign(
            Writing writing,
            Key<StringValue, Operation, StringValue.Effect> key,
            List<DataType<?, ?, ?>> types,
            Bytes value,
            Life life) {
        var done = RedisType.update(writing, key, new Operation.Assign(value));
        if (!(done instanceof Answer.Failure)) {
            done = KeySpace.clear(writing, key.bucket(), key.key(), types, StringValue.TYPE);
        }
        return done instanceof Answer.Failure
                ? done
                : Lifetimes.give(writing, key.bucket(), key.key(), life);
    }

    private static Answer getAndExpire(Writing writing, Request request) {
        return StringOptions.ofGetAndExpire(request)
                .map(options ->
                        KIND.change(
                                writing,
                                request,
                                (key, string) ->
                                        string.exists()
                                                ? getAndExpire(writing, key, string, options)
                                                : Answer.NIL))
                .orElse(Errors.SYNTAX);
    }

    private static Answer getAndExpire(
            Writing writing,
            Key<StringValue, Operation, StringValue.Effect> key,
            StringValue string,
            StringOptions options) {
        return options.living(
                "getex",
                writing.time().millis(),
                life -> {
                    var endless =
                            Lifetimes.due(ReadContext.of(writing), key.bucket(), key.key())
                                    .isEmpty();
                    if (life instanceof Life.Endless && endless) {
                        return new Answer.Value(string);
                    }
                    return Answer.after(
                            Lifetimes.give(writing, key.bucket(), key.key(), life),
                            new Answer.Value(string));
                });
    }

    private static Answer setIfNew(Writing writing, Request request) {
        if (!writing.types(request.bucket(), request.word(1)).isEmpty()) {
            return Answer.ZERO;
        }
        return RedisType.update(
                writing, KIND.key(request, 1), new Operation.Assign(request.word(2)), Answer.ONE);
    }

    private static Answer getAndSet(Writing writing, Request request, StringValue before) {
        return Answer.after(
                assign(writing, KIND.key(request, 1), request.word(2)), new Answer.Value(before));
    }

    private static Answer getAndDelete(Writing writing, Request request, StringValue before) {
        var deleted = request.deleting().delete(writing, request.bucket(), request.word(1));
        return Answer.after(deleted, new Answer.Value(before));
    }

    private static Answer setAll(Writing writing, Request request) {
        if (request.size() % 2 == 0) {
            return Errors.wrongArity("mset");
        }
        for (var i = 1; i < request.size(); i += 2) {
            KeySpace.fetch(ReadContext.of(writing), request, i, 2);
            if (assign(writing, KIND.key(request, i), request.word(i + 1))
                    instanceof Answer.Failure failure) {
                return failure;
            }
        }
        return Answer.OK;
    }

    private static Answer setAllIfNew(Writing writing, Request request) {
        if (request.size() % 2 == 0) {
            return Errors.wrongArity("msetnx");
        }
        for (var i = 1; i < request.size(); i += 2) {
            if (!writing.types(request.bucket(), request.word(i)).isEmpty()) {
                return Answer.ZERO;
            }
        }
        return Answer.after(setAll(writing, request), Answer.ONE);
    }

    private static Answer incrementBy(Writing writing, Request request) {
        var n = request.word(2).integer();
        return n.isEmpty() ? Errors.NOT_AN_INTEGER : add(writing, request, n.getAsLong());
    }

    private static Answer decrementBy(Writing writing, Request request) {
        var n = request.word(2).integer();
        if (n.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        return n.getAsLong() == Long.MIN_VALUE
                ? Errors.DECREMENT_OVERFLOW
                : add(writing, request, -n.getAsLong());
    }

    private static Answer add(Writing writing, Request request, long n) {
        return KIND.change(
                writing,
                request,
                (key, before) ->
                        RedisType.update(
                                writing,
                                key,
                                addition(before, n),
                                () -> Answer.number(writing.read(key).integer().orElseThrow())));
    }

    /// The operation for INCRBY. A string with a fraction may show a whole number after decimal
    /// increments. It gets another decimal increment, because an integer one would have no visible
    /// effect.
    static Operation addition(StringValue before, long n) {
        if (before.takesIntegers()) {
            return new Operation.Increment(n);
        }
        var shown = before.value().integer();
        var overflows =
                shown.isPresent()
                        && ((shown.getAsLong() ^ shown.getAsLong() + n)
                                        & (n ^ shown.getAsLong() + n))
                                < 0;
        return shown.isEmpty() || overflows
                ? new Operation.Increment(n) // which is refused
                : new Operation.IncrementDecimal(Decimal.of(BigDecimal.valueOf(n)).orElseThrow());
    }

    private static Answer addNumber(Writing writing, Request request, StringValue string) {
        var key = KIND.key(request, 1);
        var before = number(string);
        var more = Decimal.read(request.word(2));
        if (before.isEmpty() || more.isEmpty()) {
            return before.isPresent() && isInfinite(request.word(2))
                    ? Errors.NOT_FINITE
                    : Errors.NOT_A_FLOAT;
        }
        return RedisType.update(
                writing,
                key,
                new Operation.IncrementDecimal(more.get()),
                () -> new Answer.Bulk(writing.read(key).value()));
    }

    private static boolean isInfinite(Bytes word) {
        return word.number().isPresent() && Double.isInfinite(word.number().getAsDouble());
    }

    /// The number in a string, 0 if the key does not exist. Returns nothing if it is no number.
    static Optional<Decimal> number(StringValue string) {
        return string.exists() ? Decimal.read(string.value()) : Optional.of(Decimal.ZERO);
    }

    private static KeyAccess accessOfSet(List<Bytes> words) {
        if (words.stream().skip(3).anyMatch(word -> Request.upper(word).equals("GET"))) {
            return KeyAccess.CHANGED;
        }
        return ValueCondition.isAmong(words, 3) ? KeyAccess.UPDATED : KeyAccess.REPLACED;
    }

    private static Command counting(String usage, String summary, Command.Changing count) {
        var keys = Keys.ONE.as(KeyAccess.CHANGED);
        return STRING.write(usage, Manner.ADDS_AT_ONCE, keys, summary, ADDS_UP, count);
    }
}
