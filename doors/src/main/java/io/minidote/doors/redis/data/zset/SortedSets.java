package io.minidote.doors.redis.data.zset;

import static io.minidote.doors.redis.command.CommandGroup.SORTED_SET;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.Key;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.ScoredSet.Effect;
import io.minidote.crdt.ScoredSet.Operation;
import io.minidote.crdt.ScoredSet.Scored;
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
import io.minidote.doors.redis.data.CopyLimit;
import io.minidote.doors.redis.data.KeySpace;
import io.minidote.doors.redis.data.ReadWork;
import io.minidote.doors.redis.data.SetAlgebra.Rule;
import io.minidote.doors.redis.data.zset.Bounds.By;
import io.minidote.doors.redis.data.zset.SortedSetPops.End;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.doors.redis.types.SortedSetKeys;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Commands on sorted sets: objects of the type `sorted_set`.
public final class SortedSets {

    static final RedisType<ScoredSet, Operation, Effect> KIND = SortedSetKeys.KIND;

    private static final String NEWEST =
            "of concurrent scores of a member the newest wins, increases that it has not seen add to"
                    + " it, and it wins over a concurrent removal";
    private static final String TAKES =
            "removes what this replica has seen; concurrent adds and increments " + "survive";
    static final String POPS = "two replicas may return the same member";
    private static final String STORES = "the newest replacement wins; concurrent adds survive";

    private static final String WEIGHTS =
            " [WEIGHTS weight [weight …]] [AGGREGATE SUM|MIN|MAX|COUNT]";

    public static final List<Command> COMMANDS =
            List.of(
                    SORTED_SET.write(
                            "zadd key [NX|XX] [GT|LT] [CH] [INCR] score member [score member …]",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Sets the scores of members and returns the number of new ones.",
                            NEWEST
                                    + ". GT and LT also hold against concurrent scores; a score set with NX loses against all others. XX looks at this replica;"
                                    + " INCR is ZINCRBY",
                            SortedSetAdds::add,
                            Fact.Differs.SCORE_WITH_INCR),
                    SORTED_SET.write(
                            "zincrby key number member",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.CHANGED),
                            "Adds to the score of a member; a missing one starts at 0.",
                            "all of them count, and add to a concurrent score; the reply is the sum at this replica",
                            SortedSetAdds::increase,
                            Fact.Differs.SCORE),
                    SORTED_SET.write(
                            "zrem key member …",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.SHORTENED),
                            "Removes members.",
                            TAKES,
                            SortedSets::remove),
                    SORTED_SET.read(
                            "zcard key",
                            Manner.READS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.LOOKED_AT),
                            "Returns the number of members.",
                            KIND.looking((set, _) -> Answer.number(set.size()))),
                    SORTED_SET.read(
                            "zscore key member",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Returns the score of a member.",
                            KIND.looking((set, request) -> shown(set, request.word(2)))),
                    SORTED_SET.read(
                            "zmscore key member …",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Returns the scores of several members; nil for missing ones.",
                            KIND.looking(SortedSets::scores)),
                    SORTED_SET.read(
                            "zrank key member [WITHSCORE]",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Returns the rank of a member, from the lowest score.",
                            (context, request) -> rank(context, request, false)),
                    SORTED_SET.read(
                            "zrevrank key member [WITHSCORE]",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Returns the rank of a member, from the highest score.",
                            (context, request) -> rank(context, request, true)),
                    SORTED_SET.read(
                            "zcount key min max",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Counts the members with scores in a range.",
                            (context, request) ->
                                    SortedSetRanges.count(By.SCORE, context, request)),
                    SORTED_SET.read(
                            "zlexcount key from to",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Counts the members between two others, if all scores are equal.",
                            (context, request) ->
                                    SortedSetRanges.count(By.MEMBER, context, request)),
                    SORTED_SET.read(
                            "zrange key from to [BYSCORE|BYLEX] [REV] [LIMIT offset count]"
                                    + " [WITHSCORES]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns members ordered by score: by rank, by score, or by name if all "
                                    + "scores are equal.",
                            SortedSetRanges::show,
                            Fact.Work.SHORT),
                    range(
                            "zrevrange key start end [WITHSCORES]",
                            "The older name of ZRANGE with REV.",
                            By.RANK,
                            true),
                    range(
                            "zrangebyscore key min max [WITHSCORES] [LIMIT offset count]",
                            "The older name of ZRANGE with BYSCORE.",
                            By.SCORE,
                            false),
                    range(
                            "zrevrangebyscore key max min [WITHSCORES] [LIMIT offset count]",
                            "The older name of ZRANGE with BYSCORE and REV.",
                            By.SCORE,
                            true),
                    range(
                            "zrangebylex key from to [LIMIT offset count]",
                            "The older name of ZRANGE with BYLEX.",
                            By.MEMBER,
                            false),
                    range(
                            "zrevrangebylex key from to [LIMIT offset count]",
                            "The older name of ZRANGE with BYLEX and REV.",
                            By.MEMBER,
                            true),
                    SORTED_SET.write(
                            "zrangestore destination key from to [BYSCORE|BYLEX] [REV]"
                                    + " [LIMIT offset count]",
                            Manner.ADDS,
                            Keys.TWO.as(KeyAccess.REPLACED, KeyAccess.READ),
                            "Stores the result of ZRANGE, replacing any value.",
                            STORES,
                            SortedSetRanges::store,
                            KeyEvent.storing("zrangestore")),
                    removing(
                            "zremrangebyrank",
                            "key start end",
                            "Removes the members of a range of ranks.",
                            By.RANK),
                    removing(
                            "zremrangebyscore",
                            "key min max",
                            "Removes the members with scores in a range.",
                            By.SCORE),
                    removing(
                            "zremrangebylex",
                            "key from to",
                            "Removes the members between two others, if all scores are equal.",
                            By.MEMBER),
                    SORTED_SET.write(
                            "zpopmin key [count]",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.TAKEN_FROM),
                            "Removes the members with the lowest scores and returns them.",
                            POPS,
                            (writing, request) -> SortedSetPops.pop(End.MIN, writing, request),
                            KeyEvent.named("zpopmin")),
                    SORTED_SET.write(
                            "zpopmax key [count]",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.TAKEN_FROM),
                            "Removes the members with the highest scores and returns them.",
                            POPS,
                            (writing, request) -> SortedSetPops.pop(End.MAX, writing, request),
                            KeyEvent.named("zpopmax")),
                    SORTED_SET.write(
                            "zmpop numkeys key … MIN|MAX [COUNT count]",
                            Manner.TAKES,
                            Keys.counted(1).as(KeyAccess.TAKEN_FROM),
                            "ZPOPMIN or ZPOPMAX on the first set that has members.",
                            POPS,
                            SortedSetPops.FIRST::several,
                            SortedSetPops.FIRST.event()),
                    SORTED_SET.read(
                            "zrandmember key [count [WITHSCORES]]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns random members; with a negative count they may repeat.",
                            SortedSetPops::choose,
                            ReadWork.SELECTION),
                    SORTED_SET.read(
                            "zinter numkeys key …" + WEIGHTS + " [WITHSCORES]",
                            Manner.READS,
                            Keys.counted(1),
                            "Returns the members that all sets share, sorted sets or plain ones.",
                            (context, request) ->
                                    SortedSetAlgebra.show(Rule.INTER, context, request),
                            ReadWork.INTERSECTION),
                    SORTED_SET.read(
                            "zunion numkeys key …" + WEIGHTS + " [WITHSCORES]",
                            Manner.READS,
                            Keys.counted(1),
                            "Returns the members of all sets, sorted sets or plain ones.",
                            (context, request) ->
                                    SortedSetAlgebra.show(Rule.UNION, context, request),
                            ReadWork.ALL_KEYS),
                    SORTED_SET.read(
                            "zdiff numkeys key … [WITHSCORES]",
                            Manner.READS,
                            Keys.counted(1),
                            "Returns the members of the first set that are in no other.",
                            (context, request) ->
                                    SortedSetAlgebra.show(Rule.DIFF, context, request),
                            ReadWork.DIFFERENCE),
                    SORTED_SET.read(
                            "zintercard numkeys key … [LIMIT count]",
                            Manner.READS,
                            Keys.counted(1),
                            "Returns the number of members that all sets share.",
                            SortedSetAlgebra::count,
                            ReadWork.INTERSECTION),
                    storing(
                            "zinterstore",
                            WEIGHTS,
                            "Stores the result of ZINTER, replacing any value.",
                            Rule.INTER),
                    storing(
                            "zunionstore",
                            WEIGHTS,
                            "Stores the result of ZUNION, replacing any value.",
                            Rule.UNION),
                    storing(
                            "zdiffstore",
                            "",
                            "Stores the result of ZDIFF, replacing any value.",
                            Rule.DIFF));

    private SortedSets() {}

    private static Command range(String usage, String summary, By by, boolean backwards) {
        Command.Reading show =
                (context, request) -> SortedSetRanges.show(by, backwards, context, request);
        return SORTED_SET.read(usage, Manner.READS, Keys.ONE, summary, show, Fact.Work.SHORT);
    }

    private static Command removing(String name, String arguments, String summary, By by) {
        return SORTED_SET.write(
                name + " " + arguments,
                Manner.TAKES,
                Keys.ONE.as(KeyAccess.SHORTENED),
                summary,
                TAKES,
                (writing, request) -> SortedSetRanges.remove(by, writing, request),
                KeyEvent.named(name));
    }

    private static Command storing(String name, String options, String summary, Rule rule) {
        return SORTED_SET.write(
                name + " destination numkeys key …" + options,
                Manner.ADDS,
                Keys.ONE.andCounted(2, 1).as(KeyAccess.REPLACED, KeyAccess.READ),
                summary,
                STORES,
                (writing, request) -> SortedSetAlgebra.store(rule, writing, request),
                KeyEvent.storing(name));
    }

    private static Answer shown(ScoredSet set, Bytes member) {
        var score = set.score(member);
        return score.isPresent() ? new Answer.Real(score.getAsDouble()) : Answer.NIL;
    }

    private static Answer scores(ScoredSet set, Request request) {
        return Answer.list(request.from(2), member -> shown(set, member));
    }

    /// @param behind whether to count the members after this one; otherwise those before it
    private static Answer rank(ReadContext context, Request request, boolean behind) {
        if (request.size() > 4) {
            return Errors.wrongArity(behind ? "zrevrank" : "zrank");
        }
        var withScore = request.size() == 4;
        if (withScore && !request.keyword(3).equals("WITHSCORE")) {
            return Errors.SYNTAX;
        }
        var member = request.word(2);
        return KIND.look(
                context,
                request,
                set -> {
                    var rank = set.rank(member);
                    if (rank.isEmpty()) {
                        return withScore ? Answer.NO_ARRAY : Answer.NIL;
                    }
                    var before = rank.getAsInt();
                    var answer = Answer.number(behind ? set.size() - 1L - before : before);
                    return withScore
                            ? new Answer.Many(List.of(answer, shown(set, member)))
                            : answer;
                });
    }

    /// Removes members, and replies with their number.
    private static Answer remove(Writing writing, Request request) {
        return KIND.change(
                writing,
                request,
                (key, before) ->
                        RedisType.update(
                                writing,
                                key,
                                new Operation.Remove(request.from(2)),
                                () -> Answer.number(before.size() - writing.read(key).size())));
    }

    /// Removes these members, if there are any, and returns them in the reply.
    static Answer remove(
            Writing writing,
            Key<ScoredSet, Operation, Effect> key,
            List<Scored> members,
            Function<List<Scored>, Answer> answer) {
        var names = new ArrayList<Bytes>(members.size());
        members.forEach(each -> names.add(each.member()));
        return members.isEmpty()
                ? answer.apply(members)
                : RedisType.update(
                        writing, key, new Operation.Remove(names), () -> answer.apply(members));
    }

    /// Replaces the content of the key in word 1 by these members.
    static Answer replace(Writing writing, Request request, List<Scored> members) {
        return CopyLimit.copy(
                writing,
                members.stream().mapToLong(each -> each.member().weight()).sum(),
                () ->
                        KeySpace.replace(
                                writing,
                                request.bucket(),
                                request.word(1),
                                () -> fill(writing, request, members)));
    }

    private static Answer fill(Writing writing, Request request, List<Scored> members) {
        if (members.isEmpty()) {
            return Answer.ZERO;
        }
        Charges.report(Price.LIST, members.size(), 0);
        return RedisType.update(
                writing,
                KIND.key(request, 1),
                Operation.Add.of(members),
                Answer.number(members.size()));
    }

    static Answer answer(List<Scored> members, boolean withScores) {
        if (withScores) {
            var pairs = new ArrayList<List<Answer>>(members.size());
            for (var each : members) {
                pairs.add(pair(each));
            }
            return new Answer.Tuples(pairs);
        }
        var names = new ArrayList<Answer>(members.size());
        for (var each : members) {
            names.add(new Answer.Bulk(each.member()));
        }
        return new Answer.Many(names);
    }

    static List<Answer> pair(Scored scored) {
        return List.of(new Answer.Bulk(scored.member()), new Answer.Real(scored.score()));
    }

    /// The members with ranks from `from` up to `to`, if the heap has room for their copies.
    static List<Scored> slice(ScoredSet set, int from, int to) {
        Charges.report(Price.LIST, to - from, set.ranking().memberBytes() * (to - from));
        return set.ranking().slice(from, to);
    }
}
