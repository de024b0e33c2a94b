package io.minidote.doors.redis.data.zset;

import io.minidote.base.Bytes;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.ScoredSet.Scored;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Range;
import io.minidote.doors.redis.data.zset.Bounds.By;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Commands on ranges of a sorted set: ZRANGE and its variants, ZCOUNT, ZREMRANGEBYSCORE and
/// similar ones.
final class SortedSetRanges {

    private static final Answer LIMIT_OF_RANKS =
            Answer.error(
                    "syntax error, LIMIT is only supported in combination with either BYSCORE or"
                            + " BYLEX");
    private static final Answer SCORES_OF_LEX =
            Answer.error("syntax error, WITHSCORES not supported in combination with BYLEX");

    /// A removal of this many members always names them.
    private static final int FEW = 128;

    private SortedSetRanges() {}

    private sealed interface Asked {

        /// @param skipped the number of members to skip within the bounds
        /// @param most the maximum number of members; negative for all
        record Selection(
                Bounds bounds, boolean backwards, long skipped, long most, boolean withScores)
                implements Asked {

            /// The members in the order of the reply.
            List<Scored> of(ScoredSet set) {
                var members = bounds.within(set).map(range -> slice(set, range)).orElse(List.of());
                return backwards ? members.reversed() : members;
            }

            private List<Scored> slice(ScoredSet set, Range range) {
                var left = range.to() - range.from() - skipped;
                if (skipped < 0 || left <= 0) {
                    return List.of();
                }
                var size = most < 0 ? left : Math.min(most, left);
                var from = backwards ? range.to() - skipped - size : range.from() + skipped;
                return SortedSets.slice(set, (int) from, (int) (from + size));
            }
        }

        record Not(Answer why) implements Asked {}
    }

    /// ZRANGE.
    static Answer show(ReadContext context, Request request) {
        return show(context, request, asked(request, 1, Optional.empty(), false));
    }

    /// The predecessors of ZRANGE.
    static Answer show(By by, boolean backwards, ReadContext context, Request request) {
        return show(context, request, asked(request, 1, Optional.of(by), backwards));
    }

    private static Answer show(ReadContext context, Request request, Asked asked) {
        return switch (asked) {
            case Asked.Not(var why) -> why;
            case Asked.Selection selection ->
                    SortedSets.KIND.look(
                            context,
                            request,
                            set -> SortedSets.answer(selection.of(set), selection.withScores()));
        };
    }

    /// ZRANGESTORE.
    static Answer store(Writing writing, Request request) {
        return switch (asked(request, 2, Optional.empty(), false)) {
            case Asked.Not(var why) -> why;
            case Asked.Selection selection ->
                    SortedSets.KIND
                            .find(ReadContext.of(writing), request.bucket(), request.word(2))
                            .map(set -> SortedSets.replace(writing, request, selection.of(set)))
                            .orElse(Errors.WRONG_TYPE);
        };
    }

    /// @param key the index of the key. If it is not 1, the command stores its result
    /// @param fixed the kind of the bounds; empty if the request chooses kind and direction
    private static Asked asked(
            Request request, int key, Optional<By> fixed, boolean fixedBackwards) {
        var chosen = fixed;
        var backwards = fixedBackwards;
        var withScores = false;
        var skipped = 0L;
        var most = -1L;
        for (var i = key + 3; i < request.size(); i++) {
            var option = request.keyword(i);
            if (option.equals("WITHSCORES") && key == 1) {
                withScores = true;
            } else if (option.equals("LIMIT") && i + 2 < request.size()) {
                var offset = request.word(i + 1).integer();
                var count = request.word(i + 2).integer();
                if (offset.isEmpty() || count.isEmpty()) {
                    return new Asked.Not(Errors.NOT_AN_INTEGER);
                }
                skipped = offset.getAsLong();
                most = count.getAsLong();
                i += 2;
            } else if (option.equals("REV") && fixed.isEmpty() && !backwards) {
                backwards = true;
            } else if (option.equals("BYSCORE") && chosen.isEmpty()) {
                chosen = Optional.of(By.SCORE);
            } else if (option.equals("BYLEX") && chosen.isEmpty()) {
                chosen = Optional.of(By.MEMBER);
            } else {
                return new Asked.Not(Errors.SYNTAX);
            }
        }
        var by = chosen.orElse(By.RANK);
        if (by == By.RANK && most != -1) {
            return new Asked.Not(LIMIT_OF_RANKS);
        }
        if (by == By.MEMBER && withScores) {
            return new Asked.Not(SCORES_OF_LEX);
        }
        var bounds = by.bounds(request.word(key + 1), request.word(key + 2), backwards);
        return bounds.isEmpty()
                ? new Asked.Not(by.malformed())
                : new Asked.Selection(
                        bounds.get(), backwards, by == By.RANK ? 0 : skipped, most, withScores);
    }

    /// ZCOUNT and ZLEXCOUNT.
    static Answer count(By by, ReadContext context, Request request) {
        return by.bounds(request.word(2), request.word(3), false)
                .map(bounds ->
                        SortedSets.KIND.look(
                                context,
                                request,
                                set ->
                                        bounds.within(set)
                                                .map(range ->
                                                        Answer.number(range.to() - range.from()))
                                                .orElse(Answer.ZERO)))
                .orElse(by.malformed());
    }

    /// ZREMRANGEBYRANK, ZREMRANGEBYSCORE, ZREMRANGEBYLEX.
    static Answer remove(By by, Writing writing, Request request) {
        var bounds = by.bounds(request.word(2), request.word(3), false);
        if (bounds.isEmpty()) {
            return by.malformed();
        }
        return SortedSets.KIND.change(
                writing,
                request,
                (key, set) -> {
                    var range = bounds.get().within(set).orElse(null);
                    if (range == null) {
                        return Answer.ZERO;
                    }
                    var removal = removal(set, (int) range.from(), (int) range.to());
                    var count = Answer.number(range.to() - range.from());
                    return RedisType.update(writing, key, removal, count);
                });
    }

    /// Names the members with these ranks, or the others if those are far fewer.
    private static ScoredSet.Operation removal(ScoredSet set, int from, int to) {
        if (to - from <= set.size() / 2 + FEW) {
            return new ScoredSet.Operation.Remove(names(set, from, to));
        }
        var kept = names(set, 0, from);
        kept.addAll(names(set, to, set.size()));
        return new ScoredSet.Operation.Retain(kept);
    }

    private static List<Bytes> names(ScoredSet set, int from, int to) {
        var names = new ArrayList<Bytes>();
        SortedSets.slice(set, from, to).forEach(each -> names.add(each.member()));
        return names;
    }
}
