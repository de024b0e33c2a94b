package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.SET;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.AddWinsSet.Operation;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.SetAlgebra.Rule;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.BulkStrings;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.doors.redis.types.SetKeys;
import io.minidote.replica.Writing;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/// Commands on sets: objects of the type `set_aw`.
public final class Sets {

    public static final RedisType<AddWinsSet, Operation, Operation> KIND = SetKeys.KIND;

    private static final String STORES = "the newest replacement wins; concurrent adds survive";

    public static final List<Command> COMMANDS =
            List.of(
                    SET.write(
                            "sadd key member …",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.EXTENDED),
                            "Adds members to a set.",
                            "an add wins over a concurrent remove",
                            Sets::add),
                    SET.write(
                            "srem key member …",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.SHORTENED),
                            "Removes members from a set.",
                            "removes what this replica has seen; concurrent adds survive",
                            Sets::remove),
                    SET.read(
                            "smembers key",
                            Manner.READS,
                            Keys.ONE,
                            "Returns all members, ordered by their bytes.",
                            (context, request) -> KIND.look(context, request, Sets::sorted),
                            ReadWork.WHOLE),
                    SET.read(
                            "sismember key member",
                            Manner.READS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.LOOKED_AT),
                            "Tells whether a member is in the set.",
                            Sets::contains),
                    SET.read(
                            "smismember key member …",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Tells for each of several members whether it is in the set.",
                            KIND.looking(Sets::containsEach)),
                    SET.read(
                            "scard key",
                            Manner.READS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.LOOKED_AT),
                            "Returns the number of members.",
                            KIND.looking((set, _) -> Answer.number(set.size()))),
                    SET.write(
                            "smove key destination member",
                            Manner.TAKES_AT_ONCE,
                            Keys.TWO.as(KeyAccess.TAKEN_FROM, KeyAccess.EXTENDED),
                            "Moves a member to another set.",
                            "an add and a remove, visible together; two replicas that move the same member"
                                    + " to different sets leave it in both",
                            Sets::move,
                            new Fact.Divided(false, Sets::removalAndAddition)),
                    SET.write(
                            "spop key [count]",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.TAKEN_FROM),
                            "Removes random members and returns them.",
                            "two replicas may return the same member",
                            Sets::pop,
                            KeyEvent.named("spop")),
                    SET.read(
                            "srandmember key [count]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns random members; with a negative count they may repeat.",
                            Sets::choose,
                            ReadWork.SELECTION),
                    combining(
                            "sinter",
                            "Returns the members that all sets share.",
                            Rule.INTER,
                            ReadWork.INTERSECTION),
                    combining(
                            "sunion",
                            "Returns the members of all sets.",
                            Rule.UNION,
                            ReadWork.ALL_KEYS),
                    combining(
                            "sdiff",
                            "Returns the members of the first set that are in no other.",
                            Rule.DIFF,
                            ReadWork.DIFFERENCE),
                    SET.read(
                            "sintercard numkeys key … [LIMIT count]",
                            Manner.READS,
                            Keys.counted(1),
                            "Returns the number of members that all sets share.",
                            SetAlgebra::count,
                            ReadWork.INTERSECTION),
                    storing(
                            "sinterstore",
                            "Stores the members that all sets share, replacing any value.",
                            Rule.INTER),
                    storing(
                            "sunionstore",
                            "Stores the members of all sets, replacing any value.",
                            Rule.UNION),
                    storing(
                            "sdiffstore",
                            "Stores the members of the first set that are in no other, replacing any "
                                    + "value.",
                            Rule.DIFF));

    private Sets() {}

    private static Command combining(String name, String summary, Rule rule, Fact work) {
        Command.Reading combine = (context, request) -> SetAlgebra.answer(rule, context, request);
        return SET.read(name + " key …", Manner.READS, Keys.ALL, summary, combine, work);
    }

    private static Command storing(String name, String summary, Rule rule) {
        return SET.write(
                name + " destination key …",
                Manner.ADDS,
                Keys.ALL.as(KeyAccess.REPLACED, KeyAccess.READ),
                summary,
                STORES,
                (writing, request) -> SetAlgebra.store(rule, writing, request),
                KeyEvent.storing(name));
    }

    private static Answer add(Writing writing, Request request) {
        return change(writing, request, Operation.Add::new);
    }

    private static Answer remove(Writing writing, Request request) {
        return change(writing, request, Operation.Remove::new);
    }

    /// Updates a set, and replies with the difference in its size. An add of an existing element is
    /// an update too: it wins over a concurrent remove.
    private static Answer change(
            Writing writing, Request request, Function<List<Bytes>, Operation> operation) {
        return KIND.change(
                writing,
                request,
                (key, before) ->
                        RedisType.update(
                                writing,
                                key,
                                operation.apply(request.from(2)),
                                () ->
                                        Answer.number(
                                                Math.abs(
                                                        writing.read(key).size()
                                                                - before.size()))));
    }

    private static Answer contains(ReadContext context, Request request) {
        return KIND.look(context, request, set -> Answer.flag(set.contains(request.word(2))));
    }

    private static Answer containsEach(AddWinsSet set, Request request) {
        return Answer.list(request.from(2), member -> Answer.flag(set.contains(member)));
    }

    private static Answer move(Writing writing, Request request) {
        var context = ReadContext.of(writing);
        if (context.types(request.bucket(), request.word(1)).isEmpty()) {
            return Answer.ZERO;
        }
        var from = KIND.find(context, request.bucket(), request.word(1));
        if (from.isEmpty() || KIND.find(context, request.bucket(), request.word(2)).isEmpty()) {
            return Errors.WRONG_TYPE;
        }
        var member = List.of(request.word(3));
        if (!from.get().contains(request.word(3))) {
            return Answer.ZERO;
        }
        if (request.word(1).equals(request.word(2))) {
            return Answer.ONE;
        }
        var removed = RedisType.update(writing, KIND.key(request, 1), new Operation.Remove(member));
        return removed instanceof Answer.Failure
                ? removed
                : RedisType.update(
                        writing, KIND.key(request, 2), new Operation.Add(member), Answer.ONE);
    }

    private static Answer sorted(AddWinsSet set) {
        Charges.report(Price.LIST, set.size(), set.weight());
        var all = new BulkStrings(set.members().names().bytes());
        set.members().forEachSorted(all::add);
        return all.build(Answer.Shape.SET);
    }

    private static List<Bytes> taken(int[] picked, AddWinsSet set) {
        return RandomSelection.taken(picked, set.members()::at);
    }

    private static Answer pop(Writing writing, Request request) {
        if (request.size() > 3) {
            return Errors.SYNTAX;
        }
        var count = request.size() == 3 ? request.word(2).integer() : OptionalLong.of(1);
        if (count.isEmpty() || count.getAsLong() < 0) {
            return Answer.error("value is out of range, must be positive");
        }
        return KIND.change(
                writing,
                request,
                (key, set) -> {
                    var picked =
                            RandomSelection.distinct(
                                    request.chance(), set.size(), count.getAsLong());
                    var popped = taken(picked, set);
                    if (popped.isEmpty()) {
                        return request.size() == 3 ? new Answer.Distinct(List.of()) : Answer.NIL;
                    }
                    return RedisType.update(
                            writing,
                            key,
                            new Operation.Remove(popped),
                            () ->
                                    request.size() == 3
                                            ? new Answer.Distinct(Answer.bytes(popped))
                                            : new Answer.Bulk(popped.getFirst()));
                });
    }

    private static Answer choose(ReadContext context, Request request) {
        if (request.size() > 3) {
            return Errors.SYNTAX;
        }
        var count = request.size() == 3 ? request.word(2).integer() : OptionalLong.of(1);
        if (count.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        if (count.getAsLong() < -RandomSelection.MOST) {
            return Errors.OUT_OF_RANGE;
        }
        return KIND.look(
                context,
                request,
                set -> {
                    var picked =
                            RandomSelection.of(request.chance(), set.size(), count.getAsLong());
                    var chosen = Answer.bytes(taken(picked, set));
                    return request.size() == 3
                            ? new Answer.Many(chosen)
                            : chosen.isEmpty() ? Answer.NIL : chosen.getFirst();
                });
    }

    private static List<List<Bytes>> removalAndAddition(List<Bytes> smove) {
        return List.of(
                List.of(Bytes.of("SREM"), smove.get(1), smove.get(3)),
                List.of(Bytes.of("SADD"), smove.get(2), smove.get(3)));
    }
}
