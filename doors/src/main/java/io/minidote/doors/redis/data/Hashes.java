package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.HASH;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.Decimal;
import io.minidote.crdt.Field;
import io.minidote.crdt.FieldAssignments;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Sums;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Lifetimes.Life;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.BulkStrings;
import io.minidote.doors.redis.types.HashKeys;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Commands on hashes: objects of the type `map_rr`, of which they see the fields with strings.
public final class Hashes {

    static final RedisType<RecursiveResetMap, Operation, Effect> KIND = HashKeys.KIND;

    private static final String SETS =
            "of concurrent assignments of a field the newest wins, increments that it has not seen"
                    + " add to it, and it wins over a concurrent removal";

    public static final List<Command> COMMANDS =
            List.of(
                    HASH.write(
                            "hset key field value [field value …]",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Sets fields and returns the number of new ones.",
                            SETS,
                            (writing, request) -> set(writing, request, "hset", Answer::number)),
                    HASH.write(
                            "hmset key field value [field value …]",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "The older name of HSET.",
                            SETS,
                            (writing, request) -> set(writing, request, "hmset", _ -> Answer.OK)),
                    HASH.write(
                            "hsetnx key field value",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.EXTENDED),
                            "Sets a field if it does not exist.",
                            "checks this replica only: two clients may both find no key, and the "
                                    + "newest value wins",
                            KIND.changing(Hashes::setIfNew)),
                    HASH.read(
                            "hget key field",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Returns the value of a field.",
                            KIND.looking((hash, request) -> get(hash, request.word(2)))),
                    HASH.read(
                            "hmget key field …",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Returns the values of several fields; nil for missing ones.",
                            KIND.looking(Hashes::getEach)),
                    HASH.read(
                            "hgetall key",
                            Manner.READS,
                            Keys.ONE,
                            "Returns all fields and values, ordered by the bytes of the fields.",
                            (context, request) -> KIND.look(context, request, Hashes::pairs),
                            ReadWork.WHOLE),
                    HASH.write(
                            "hdel key field …",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.SHORTENED),
                            "Removes fields.",
                            "removes what this replica has seen of them; concurrent updates of a"
                                    + " field survive, unless `redis.delete-wins` names the key",
                            Hashes::remove),
                    HASH.read(
                            "hexists key field",
                            Manner.READS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.LOOKED_AT),
                            "Tells whether a field exists.",
                            KIND.looking((hash, request) ->
                                    Answer.flag(string(hash, request.word(2)).exists()))),
                    HASH.read(
                            "hlen key",
                            Manner.READS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.LOOKED_AT),
                            "Returns the number of fields.",
                            KIND.looking((hash, _) -> Answer.number(hash.strings()))),
                    HASH.read(
                            "hstrlen key field",
                            Manner.READS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.LOOKED_AT),
                            "Returns the length of a field's value.",
                            KIND.looking((hash, request) ->
                                    Answer.number(string(hash, request.word(2)).length()))),
                    HASH.read(
                            "hkeys key",
                            Manner.READS,
                            Keys.ONE,
                            "Returns all fields.",
                            (context, request) -> KIND.look(context, request, Hashes::names),
                            ReadWork.WHOLE),
                    HASH.read(
                            "hvals key",
                            Manner.READS,
                            Keys.ONE,
                            "Returns all values.",
                            (context, request) -> KIND.look(context, request, Hashes::values),
                            ReadWork.WHOLE),
                    HASH.write(
                            "hincrby key field n",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.CHANGED),
                            "Adds n to the integer in a field.",
                            "all increments count; the reply is the sum at this replica",
                            Hashes::increment),
                    HASH.write(
                            "hincrbyfloat key field number",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.CHANGED),
                            "Adds a decimal number to the value of a field.",
                            "all increments count; the reply is the sum at this replica",
                            Hashes::addNumber,
                            KeyEvent.named("hincrbyfloat")),
                    HASH.read(
                            "hrandfield key [count [WITHVALUES]]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns random fields; with a negative count they may repeat.",
                            Hashes::choose,
                            ReadWork.SELECTION));

    private Hashes() {}

    private static Field<StringValue, StringValue.Operation, StringValue.Effect> field(Bytes name) {
        return new Field<>(name, StringValue.TYPE);
    }

    static StringValue string(RecursiveResetMap hash, Bytes name) {
        return hash.get(field(name));
    }

    /// Precedes a read of all fields.
    private static void charge(RecursiveResetMap hash) {
        Charges.report(Price.LIST, 2L * hash.strings(), hash.bytes());
    }

    /// Only an edited string may take long to build.
    static Answer value(StringValue string) {
        return string.isPlain() ? new Answer.Bulk(string.value()) : new Answer.Value(string);
    }

    private static Answer get(RecursiveResetMap hash, Bytes name) {
        return value(string(hash, name));
    }

    private static Answer getEach(RecursiveResetMap hash, Request request) {
        var values = new ArrayList<Answer>(request.size() - 2);
        for (var i = 2; i < request.size(); i++) {
            values.add(get(hash, request.word(i)));
        }
        return new Answer.Many(values);
    }

    private static BulkStrings replyFor(RecursiveResetMap hash) {
        charge(hash);
        return new BulkStrings(hash.bytes() + Long.BYTES * (hash.strings() + 1L));
    }

    private static Answer pairs(RecursiveResetMap hash) {
        var all = replyFor(hash);
        hash.forEachString(
                (name, value) -> {
                    all.add(name);
                    all.add(value);
                },
                (name, edited) -> {
                    all.add(name);
                    all.add(value(edited));
                });
        return all.build(Answer.Shape.MAP);
    }

    private static Answer names(RecursiveResetMap hash) {
        var all = replyFor(hash);
        hash.forEachString((name, _) -> all.add(name), (name, _) -> all.add(name));
        return all.build(Answer.Shape.ARRAY);
    }

    private static Answer values(RecursiveResetMap hash) {
        var all = replyFor(hash);
        hash.forEachString((_, value) -> all.add(value), (_, edited) -> all.add(value(edited)));
        return all.build(Answer.Shape.ARRAY);
    }

    /// Sets a field and keeps its expiry.
    static Answer assign(
            Writing writing,
            Key<RecursiveResetMap, Operation, Effect> key,
            Bytes name,
            Bytes value,
            Answer done) {
        var change = field(name).change(new StringValue.Operation.Assign(value));
        return RedisType.update(writing, key, new Operation.Update(change), done);
    }

    /// @param answer makes the reply from the number of new fields
    private static Answer set(
            Writing writing, Request request, String name, Function<Long, Answer> answer) {
        if (request.size() % 2 == 1) {
            return Errors.wrongArity(name);
        }
        return KIND.change(
                writing,
                request,
                (key, before) -> {
                    var done =
                            before.expires()
                                    ? assignEach(writing, key, before, request)
                                    : assignAll(writing, key, request);
                    if (done instanceof Answer.Failure) {
                        return done;
                    }
                    return answer.apply((long) writing.read(key).strings() - before.strings());
                });
    }

    private static Answer assignAll(
            Writing writing, Key<RecursiveResetMap, Operation, Effect> key, Request request) {
        var strings = new ArrayList<Map.Entry<Bytes, Bytes>>(request.size() / 2 - 1);
        for (var i = 2; i < request.size(); i += 2) {
            strings.add(Map.entry(request.word(i), request.word(i + 1)));
        }
        for (var operation : FieldAssignments.of(strings, writing.level())) {
            if (RedisType.update(writing, key, operation) instanceof Answer.Failure failure) {
                return failure;
            }
        }
        return Answer.OK;
    }

    /// Also removes the expiry of each field. That of an assigned string goes first, so that the
    /// assignment need not keep it.
    private static Answer assignEach(
            Writing writing,
            Key<RecursiveResetMap, Operation, Effect> key,
            RecursiveResetMap before,
            Request request) {
        Answer done = Answer.OK;
        for (var i = 2; i < request.size() && !(done instanceof Answer.Failure); i += 2) {
            var field = request.word(i);
            var dropsFirst = string(before, field).isAssigned();
            if (dropsFirst) {
                done = FieldLifetimes.give(writing, key, field, Life.DROPPED);
            }
            done = assign(writing, key, field, request.word(i + 1), done);
            if (!dropsFirst && !(done instanceof Answer.Failure)) {
                done = FieldLifetimes.give(writing, key, field, Life.DROPPED);
            }
        }
        return done;
    }

    private static Answer setIfNew(Writing writing, Request request, RecursiveResetMap hash) {
        return string(hash, request.word(2)).exists()
                ? Answer.ZERO
                : assign(
                        writing,
                        KIND.key(request, 1),
                        request.word(2),
                        request.word(3),
                        Answer.ONE);
    }

    static Operation removal(List<Bytes> names) {
        var fields = new ArrayList<Field<?, ?, ?>>(names.size());
        names.forEach(name -> fields.add(field(name)));
        return new Operation.Remove(fields);
    }

    static Answer delete(
            Writing writing, Request request, Function<List<Bytes>, Operation> removal) {
        return KIND.change(
                writing,
                request,
                (key, before) ->
                        RedisType.update(
                                writing,
                                key,
                                removal.apply(request.from(2)),
                                () ->
                                        Answer.number(
                                                (long) before.strings()
                                                        - writing.read(key).strings())));
    }

    private static Answer increment(Writing writing, Request request) {
        var n = request.word(3).integer();
        if (n.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        var field = field(request.word(2));
        return KIND.change(
                writing,
                request,
                (key, hash) -> {
                    var string = hash.get(field);
                    var before = string.counter();
                    if (before.isEmpty()) {
                        return Answer.error("hash value is not an integer");
                    }
                    if (!(Sums.plus(before.get(), n.getAsLong()) instanceof Long after)) {
                        return Answer.error("increment or decrement would overflow");
                    }
                    var update =
                            new Operation.Update(
                                    field.change(Strings.addition(string, n.getAsLong())));
                    return RedisType.update(writing, key, update, Answer.number(after));
                });
    }

    private static Answer addNumber(Writing writing, Request request) {
        var number = request.word(3).number();
        if (number.isEmpty()) {
            return Errors.NOT_A_FLOAT;
        }
        if (Double.isInfinite(number.getAsDouble())) {
            return Answer.error("value is NaN or Infinity");
        }
        return KIND.change(
                writing,
                request,
                (key, hash) -> {
                    var field = field(request.word(2));
                    var before = Strings.number(hash.get(field));
                    var more = Decimal.read(request.word(3));
                    if (before.isEmpty() || more.isEmpty()) {
                        return Answer.error("hash value is not a float");
                    }
                    var change =
                            field.change(new StringValue.Operation.IncrementDecimal(more.get()));
                    return RedisType.update(
                            writing,
                            key,
                            new Operation.Update(change),
                            () -> new Answer.Bulk(writing.read(key).get(field).value()));
                });
    }

    private static Answer choose(ReadContext context, Request request) {
        if (request.size() == 2) {
            return KIND.look(
                    context,
                    request,
                    hash ->
                            hash.strings() == 0
                                    ? Answer.NIL
                                    : chosen(hash, request, 1).getFirst().getFirst());
        }
        var count = request.word(2).integer();
        if (count.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        var withValues = request.size() == 4 && request.keyword(3).equals("WITHVALUES");
        if (request.size() > 3 && !withValues) {
            return Errors.SYNTAX;
        }
        if (count.getAsLong() < -RandomSelection.MOST) {
            return Errors.OUT_OF_RANGE;
        }
        return KIND.look(
                context,
                request,
                hash -> {
                    var chosen = chosen(hash, request, count.getAsLong());
                    return withValues
                            ? new Answer.Tuples(chosen)
                            : Answer.list(chosen, List::getFirst);
                });
    }

    /// Random fields with their values. Expiries and removed fields have indexes too, so it draws
    /// until it has enough strings, unless listing all of them is faster.
    private static List<List<Answer>> chosen(RecursiveResetMap hash, Request request, long count) {
        var wanted = Math.abs(count);
        if (wanted > hash.strings() / 2) {
            var all = all(hash);
            return RandomSelection.taken(
                    RandomSelection.of(request.chance(), all.size(), count), all::get);
        }
        var chosen = new ArrayList<List<Answer>>();
        var drawn = new HashSet<Integer>();
        var chance = request.chance();
        while (chosen.size() < wanted) {
            var index = chance.nextInt(hash.objects());
            if (count < 0 || drawn.add(index)) {
                hash.stringAt(index, (name, string) -> chosen.add(pair(name, string)));
            }
        }
        return chosen;
    }

    private static List<List<Answer>> all(RecursiveResetMap hash) {
        charge(hash);
        var all = new ArrayList<List<Answer>>(hash.strings());
        hash.forEach(StringValue.TYPE, (name, string) -> all.add(pair(name, string)));
        return all;
    }

    private static List<Answer> pair(Bytes name, StringValue string) {
        return List.of(new Answer.Bulk(name), value(string));
    }

    private static Answer remove(Writing writing, Request request) {
        var key = request.word(1);
        return delete(
                writing,
                request,
                fields -> request.deleting().removal(writing, request.bucket(), key, fields));
    }
}
