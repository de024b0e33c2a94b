package io.minidote.doors.redis.data.zset;

import io.minidote.base.Bytes;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.ScoredSet.Scored;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.FirstPops;
import io.minidote.doors.redis.data.RandomSelection;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.SortedSetKeys;
import io.minidote.replica.Writing;
import java.util.List;
import java.util.OptionalLong;

/// Commands that remove members at one end of a sorted set, or choose random ones: ZPOPMIN,
/// ZPOPMAX, ZMPOP, ZRANDMEMBER.
final class SortedSetPops {

    /// The end from which members are removed.
    enum End {
        MIN,
        MAX;

        /// Up to `count` members from this end.
        private List<Scored> of(ScoredSet set, long count) {
            var size = set.size();
            var most = (int) Math.min(count, size);
            return this == MIN
                    ? SortedSets.slice(set, 0, most)
                    : SortedSets.slice(set, size - most, size).reversed();
        }
    }

    private SortedSetPops() {}

    static Answer pop(End end, Writing writing, Request request) {
        if (request.size() > 3) {
            return Errors.SYNTAX;
        }
        var count = request.size() == 3 ? request.word(2).integer() : OptionalLong.of(1);
        if (count.isEmpty() || count.getAsLong() < 0) {
            return Answer.error("value is out of range, must be positive");
        }
        return SortedSets.KIND.change(
                writing,
                request,
                (key, set) ->
                        SortedSets.remove(
                                writing,
                                key,
                                end.of(set, count.getAsLong()),
                                request.size() == 3
                                        ? popped -> SortedSets.answer(popped, true)
                                        : SortedSetPops::flat));
    }

    /// A flat reply with one member and its score, in RESP3 too.
    private static Answer flat(List<Scored> popped) {
        return popped.isEmpty()
                ? Answer.NOTHING
                : new Answer.Many(SortedSets.pair(popped.getFirst()));
    }

    /// ZMPOP and the blocking pops.
    static final FirstPops<ScoredSet, ScoredSet.Operation, ScoredSet.Effect, End> FIRST =
            new FirstPops<>(
                    SortedSetKeys.KIND,
                    List.of(End.values()),
                    List.of("zpopmin", "zpopmax"),
                    (writing, key, set, asked) ->
                            SortedSets.remove(
                                    writing,
                                    key,
                                    asked.end().of(set, asked.count()),
                                    popped -> withKey(key.key(), popped, asked.isSingle())));

    /// Of several members, each one and its score are an array of two, in RESP2 too.
    private static Answer withKey(Bytes key, List<Scored> popped, boolean isSingle) {
        if (isSingle) {
            var pair = SortedSets.pair(popped.getFirst());
            return new Answer.Many(List.of(new Answer.Bulk(key), pair.getFirst(), pair.getLast()));
        }
        var pairs = popped.stream().<Answer>map(each -> new Answer.Many(SortedSets.pair(each)));
        return new Answer.Many(List.of(new Answer.Bulk(key), new Answer.Many(pairs.toList())));
    }

    /// ZRANDMEMBER.
    static Answer choose(ReadContext context, Request request) {
        if (request.size() == 2) {
            return SortedSets.KIND.look(
                    context,
                    request,
                    set ->
                            chosen(set, request, 1).stream()
                                    .<Answer>map(each -> new Answer.Bulk(each.member()))
                                    .findFirst()
                                    .orElse(Answer.NIL));
        }
        var count = request.word(2).integer();
        if (count.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        var withScores = request.size() == 4 && request.keyword(3).equals("WITHSCORES");
        if (request.size() > 3 && !withScores) {
            return Errors.SYNTAX;
        }
        if (count.getAsLong() < -RandomSelection.MOST) {
            return Errors.OUT_OF_RANGE;
        }
        return SortedSets.KIND.look(
                context,
                request,
                set -> SortedSets.answer(chosen(set, request, count.getAsLong()), withScores));
    }

    private static List<Scored> chosen(ScoredSet set, Request request, long count) {
        return RandomSelection.taken(
                RandomSelection.of(request.chance(), set.size(), count), set.ranking()::at);
    }
}
