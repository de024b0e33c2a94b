package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.HASH;

import io.minidote.base.Bytes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.FieldOptions.Form;
import io.minidote.doors.redis.data.Lifetimes.Life;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import java.util.function.Supplier;

/// Commands on the expiry of hash fields. The expiry is an object of the type `expiry` in the same
/// field as the string.
public final class FieldLifetimes {

    private static final String LONGEST =
            "of concurrent expiries the latest wins, and removing the expiry wins over setting one";

    private static final String LONGEST_HERE =
            LONGEST + "; looks at this replica for NX, XX, GT and LT";

    private static final Answer NO_FIELD = Answer.number(-2);
    private static final Answer NO_LIFE = Answer.number(-1);
    private static final Answer DELETED = Answer.number(2);

    private static final Answer FIELDS_MISSING =
            Answer.error("Mandatory argument FIELDS is missing or not at the right position");
    private static final Answer NO_COUNT =
            Answer.error("Number of fields must be a positive integer");
    private static final Answer OTHER_COUNT =
            Answer.error("The `numfields` parameter must match the number of arguments");

    public static final List<Command> COMMANDS =
            List.of(
                    expiring(Form.EXPIRE, "hexpire key seconds", "Sets a time to live on fields."),
                    expiring(
                            Form.PEXPIRE,
                            "hpexpire key milliseconds",
                            "Sets a time to live on fields."),
                    expiring(
                            Form.EXPIREAT,
                            "hexpireat key unix-seconds",
                            "Sets the time at which fields expire, since 1970."),
                    expiring(
                            Form.PEXPIREAT,
                            "hpexpireat key unix-milliseconds",
                            "Sets the time at which fields expire, since 1970."),
                    HASH.write(
                            "hpersist key FIELDS numfields field …",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Removes the expiry of fields.",
                            "wins over every concurrent expiry",
                            FieldLifetimes::persist),
                    telling(
                            "httl",
                            "Returns the remaining seconds of fields, rounded up; -1: no expiry, -2: "
                                    + "no such field.",
                            (due, now) -> seconds(Lifetimes.left(due, now))),
                    telling(
                            "hpttl",
                            "Returns the remaining milliseconds of fields; -1: no expiry, -2: no "
                                    + "such field.",
                            Lifetimes::left),
                    telling(
                            "hexpiretime",
                            "Returns the second since 1970 at which fields expire; -1: never, -2: no "
                                    + "such field.",
                            (due, _) -> seconds(due)),
                    telling(
                            "hpexpiretime",
                            "Returns the millisecond since 1970 at which fields expire; -1: never, "
                                    + "-2: no such field.",
                            (due, _) -> due),
                    HASH.write(
                            "hgetdel key FIELDS numfields field …",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.TAKEN_FROM),
                            "Returns the values of fields and removes them.",
                            "removes as HDEL does",
                            FieldLifetimes::getAndDelete),
                    HASH.write(
                            "hgetex key [EX seconds | PX milliseconds | EXAT unix-seconds | PXAT"
                                    + " unix-milliseconds | PERSIST] FIELDS numfields field …",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.CHANGED),
                            "Returns the values of fields and changes their expiry.",
                            LONGEST,
                            FieldLifetimes::getAndExpire),
                    HASH.write(
                            "hsetex key [NX|XX] [FNX|FXX] [EX seconds | PX milliseconds | EXAT unix-seconds"
                                    + " | PXAT unix-milliseconds | KEEPTTL] FIELDS numfields field"
                                    + " value [field value …]",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Sets fields with an expiry; with FNX only if none exists, with FXX only "
                                    + "if all exist. NX and XX ask for the key.",
                            "sets as HSET does, and the newest value has its own time to live;"
                                    + " looks at this replica for conditions",
                            FieldLifetimes::set));

    private FieldLifetimes() {}

    /// The expiry of a string field, in milliseconds since 1970; empty if it has none.
    private static OptionalLong due(RecursiveResetMap hash, Bytes field) {
        return hash.get(new Field<>(field, Expiry.TYPE)).due();
    }

    /// Sets the expiry of an existing string field. Removes the field at once if the time has
    /// passed. Returns OK or the reason for a refusal.
    static Answer give(
            Writing writing,
            Key<RecursiveResetMap, Operation, Effect> key,
            Bytes field,
            Life life) {
        if (Lifetimes.hasPassed(writing, life)) {
            return RedisType.update(writing, key, Hashes.removal(List.of(field)));
        }
        var change = new Field<>(field, Expiry.TYPE).change(Lifetimes.operation(life));
        return RedisType.update(writing, key, new Operation.Update(change));
    }

    /// Removes a field on request of a client.
    private static Answer remove(
            Writing writing,
            Request request,
            Key<RecursiveResetMap, Operation, Effect> key,
            Bytes field) {
        var removal = request.deleting().removal(writing, key.bucket(), key.key(), List.of(field));
        return RedisType.update(writing, key, removal);
    }

    /// One reply for each field behind the key, FIELDS and their number.
    private static Answer eachNamed(Request request, Function<Bytes, Answer> answer) {
        if (!request.keyword(2).equals("FIELDS")) {
            return FIELDS_MISSING;
        }
        var count = request.word(3).integer().orElse(0);
        if (count < 1) {
            return NO_COUNT;
        }
        return count == request.size() - 4 ? each(request.from(4), answer) : OTHER_COUNT;
    }

    /// One reply for each field, or the first failure.
    private static Answer each(List<Bytes> fields, Function<Bytes, Answer> answer) {
        var answers = new ArrayList<Answer>(fields.size());
        for (var field : fields) {
            var next = answer.apply(field);
            if (next instanceof Answer.Failure) {
                return next;
            }
            answers.add(next);
        }
        return new Answer.Many(answers);
    }

    // --- HEXPIRE and its variants

    private static Command expiring(Form form, String usage, String summary) {
        return HASH.write(
                usage + " [NX|XX|GT|LT] FIELDS numfields field …",
                Manner.TAKES_AT_ONCE,
                Keys.ONE.as(KeyAccess.UPDATED),
                summary,
                LONGEST_HERE,
                Hashes.KIND.changing((writing, request, _) -> expire(form, writing, request)));
    }

    private static Answer expire(Form form, Writing writing, Request request) {
        var options = new FieldOptions(request, form, writing);
        return options.orElse(
                () -> each(options.fields(), field -> expire(writing, request, field, options)));
    }

    private static Answer expire(
            Writing writing, Request request, Bytes field, FieldOptions options) {
        var key = Hashes.KIND.key(request, 1);
        var millis = ((Life.Until) options.life()).millis();
        var hash = writing.read(key);
        if (!Hashes.string(hash, field).exists()) {
            return NO_FIELD;
        }
        if (!Lifetimes.allow(options.condition(), due(hash, field), millis)) {
            return Answer.ZERO;
        }
        var isOver = millis <= writing.expiredUpTo();
        var done =
                isOver
                        ? remove(writing, request, key, field)
                        : give(writing, key, field, new Life.Until(millis));
        return Answer.after(done, isOver ? DELETED : Answer.ONE);
    }

    private static Answer persist(Writing writing, Request request) {
        return Hashes.KIND.change(
                writing,
                request,
                (key, _) -> eachNamed(request, field -> persist(writing, key, field)));
    }

    private static Answer persist(
            Writing writing, Key<RecursiveResetMap, Operation, Effect> key, Bytes field) {
        var hash = writing.read(key);
        if (!Hashes.string(hash, field).exists()) {
            return NO_FIELD;
        }
        if (due(hash, field).isEmpty()) {
            return NO_LIFE;
        }
        return Answer.after(give(writing, key, field, Life.ENDLESS), Answer.ONE);
    }

    // --- HTTL and its variants

    /// @param form makes the reply from the expiry and the present time
    private static Command telling(String name, String summary, LongBinaryOperator form) {
        return HASH.read(
                name + " key FIELDS numfields field …",
                Manner.READS_AT_ONCE,
                Keys.ONE,
                summary,
                (context, request) ->
                        Hashes.KIND.look(
                                context,
                                request,
                                hash ->
                                        eachNamed(
                                                request,
                                                field -> tell(hash, field, context.now(), form))));
    }

    private static Answer tell(
            RecursiveResetMap hash, Bytes field, long now, LongBinaryOperator form) {
        if (!Hashes.string(hash, field).exists()) {
            return NO_FIELD;
        }
        var due = due(hash, field);
        return due.isEmpty() ? NO_LIFE : Answer.number(form.applyAsLong(due.getAsLong(), now));
    }

    /// Rounds up, unlike the command for keys.
    private static long seconds(long millis) {
        return millis / 1_000 + (millis % 1_000 > 0 ? 1 : 0);
    }

    // --- other commands on fields

    private static Answer getAndDelete(Writing writing, Request request) {
        var key = Hashes.KIND.key(request, 1);
        Function<Bytes, Answer> one =
                field -> get(writing, key, field, () -> remove(writing, request, key, field));
        return Hashes.KIND.change(writing, request, (_, _) -> eachNamed(request, one));
    }

    private static Answer getAndExpire(Writing writing, Request request) {
        var options = new FieldOptions(request, Form.GET, writing);
        var key = Hashes.KIND.key(request, 1);
        Function<Bytes, Answer> one =
                field -> get(writing, key, field, () -> give(writing, key, field, options.life()));
        return Hashes.KIND.change(
                writing, request, (_, _) -> options.orElse(() -> each(options.fields(), one)));
    }

    /// Replies with the string in a field. If it exists, runs `then`, whose failure replaces the
    /// reply.
    private static Answer get(
            Writing writing,
            Key<RecursiveResetMap, Operation, Effect> key,
            Bytes field,
            Supplier<Answer> then) {
        var string = Hashes.string(writing.read(key), field);
        return string.exists() && then.get() instanceof Answer.Failure failure
                ? failure
                : new Answer.Value(string);
    }

    private static Answer set(Writing writing, Request request) {
        var options = new FieldOptions(request, Form.SET, writing);
        return options.orElse(() ->
                Hashes.KIND.change(
                        writing,
                        request,
                        (key, hash) ->
                                options.allows(hash)
                                        ? set(writing, key, options.fields(), options.life())
                                        : Answer.ZERO));
    }

    private static Answer set(
            Writing writing,
            Key<RecursiveResetMap, Operation, Effect> key,
            List<Bytes> pairs,
            Life life) {
        for (var i = 0; i < pairs.size(); i += 2) {
            var field = pairs.get(i);
            // A removed field leaves its expiry behind, but only for concurrent updates.
            var keepsNothing =
                    life instanceof Life.Kept && !Hashes.string(writing.read(key), field).exists();
            var done = Hashes.assign(writing, key, field, pairs.get(i + 1), Answer.OK);
            if (!(done instanceof Answer.Failure)) {
                done = give(writing, key, field, keepsNothing ? Life.DROPPED : life);
            }
            if (done instanceof Answer.Failure) {
                return done;
            }
        }
        return Answer.ONE;
    }
}
