package io.minidote.doors.redis.data.zset;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.ScoredSet.Condition;
import io.minidote.crdt.ScoredSet.Effect;
import io.minidote.crdt.ScoredSet.Operation;
import io.minidote.crdt.ScoredSet.Score;
import io.minidote.crdt.ScoredSet.Scored;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Doubles;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

/// Commands that change scores of a sorted set: ZADD and ZINCRBY.
final class SortedSetAdds {

    private static final Answer NOT_A_NUMBER =
            Answer.error("resulting score is not a number (NaN)");

    private enum Option {
        NX(Condition.IF_ABSENT),
        XX,
        GT(Condition.IF_GREATER),
        LT(Condition.IF_LESS),
        CH,
        INCR;

        private final Optional<Condition> condition;

        Option() {
            condition = Optional.empty();
        }

        Option(Condition condition) {
            this.condition = Optional.of(condition);
        }
    }

    private SortedSetAdds() {}

    static Answer add(Writing writing, Request request) {
        return add(writing, request, EnumSet.noneOf(Option.class));
    }

    /// ZINCRBY accepts the options of ZADD, as in Redis.
    static Answer increase(Writing writing, Request request) {
        return add(writing, request, EnumSet.of(Option.INCR));
    }

    /// @param options those that the command implies
    private static Answer add(Writing writing, Request request, Set<Option> options) {
        var at = 2;
        for (var option = option(request, at); option.isPresent(); option = option(request, at)) {
            options.add(option.get());
            at++;
        }
        var words = request.size() - at;
        if (words == 0 || words % 2 == 1) {
            return Errors.SYNTAX;
        }
        var conflict = options.size() > 1 ? conflict(options) : Optional.<Answer>empty();
        if (conflict.isPresent()) {
            return conflict.get();
        }
        if (options.contains(Option.INCR) && words > 2) {
            return Answer.error("INCR option supports a single increment-element pair");
        }
        var pairs = new ArrayList<Scored>();
        for (; at < request.size(); at += 2) {
            var score = Doubles.read(request.word(at));
            if (score.isEmpty()) {
                return Errors.NOT_A_FLOAT;
            }
            pairs.add(new Scored(score.getAsDouble(), request.word(at + 1)));
        }
        return SortedSets.KIND.change(
                writing,
                request,
                (key, set) ->
                        options.contains(Option.INCR)
                                ? increase(writing, key, set, options, pairs.getFirst())
                                : assign(writing, key, set, options, pairs));
    }

    private static Optional<Answer> conflict(Set<Option> options) {
        if (options.containsAll(List.of(Option.NX, Option.XX))) {
            return Optional.of(
                    Answer.error("XX and NX options at the same time are not compatible"));
        }
        return options.stream().filter(Set.of(Option.GT, Option.LT, Option.NX)::contains).count()
                        > 1
                ? Optional.of(
                        Answer.error(
                                "GT, LT, and/or NX options at the same time are not compatible"))
                : Optional.empty();
    }

    /// Whether a word begins like most scores, and so is no option.
    private static boolean isDigit(Bytes word) {
        return word.length() > 0 && word.at(0) >= '0' && word.at(0) <= '9';
    }

    private static Optional<Option> option(Request request, int index) {
        if (index < request.size() && !isDigit(request.word(index))) {
            var word = request.keyword(index);
            for (var option : Option.values()) {
                if (option.name().equals(word)) {
                    return Optional.of(option);
                }
            }
        }
        return Optional.empty();
    }

    /// Assigns scores, also unchanged ones: an assignment wins over a concurrent remove or another
    /// score.
    private static Answer assign(
            Writing writing,
            Key<ScoredSet, Operation, Effect> key,
            ScoredSet set,
            Set<Option> options,
            List<Scored> pairs) {
        Map<Bytes, Score> scores = new HashMap<>();
        var added = 0;
        var changed = 0;
        for (var pair : pairs) {
            var before =
                    scores.containsKey(pair.member())
                            ? OptionalDouble.of(scores.get(pair.member()).number())
                            : set.score(pair.member());
            if (wanted(options, before, pair.score())) {
                scores.put(pair.member(), new Score(pair.score()));
                if (before.isEmpty()) {
                    added++;
                } else if (before.getAsDouble() != pair.score()) {
                    changed++;
                }
            }
        }
        if (scores.isEmpty()) {
            return Answer.ZERO;
        }
        var count = options.contains(Option.CH) ? added + changed : added;
        return RedisType.update(writing, key, addition(options, scores), Answer.number(count));
    }

    /// A condition such as GT also applies against concurrent scores.
    private static Operation addition(Set<Option> options, Map<Bytes, Score> scores) {
        for (var option : options) {
            if (option.condition.isPresent()) {
                return new Operation.AddIf(option.condition.get(), scores);
            }
        }
        return new Operation.Add(scores);
    }

    /// An infinite increment is an assignment of an infinite score.
    private static Answer increase(
            Writing writing,
            Key<ScoredSet, Operation, Effect> key,
            ScoredSet set,
            Set<Option> options,
            Scored by) {
        var before = set.score(by.member());
        var after = before.orElse(0) + by.score();
        if (Double.isNaN(after) && !options.contains(Option.NX)) {
            return NOT_A_NUMBER;
        }
        if (!wanted(options, before, after)) {
            return Answer.NIL;
        }
        return RedisType.update(
                writing,
                key,
                Double.isInfinite(by.score())
                        ? addition(options, Map.of(by.member(), new Score(by.score())))
                        : new Operation.Increase(by.member(), by.score()),
                () -> new Answer.Real(writing.read(key).score(by.member()).orElseThrow()));
    }

    /// Whether the options allow the new score.
    private static boolean wanted(Set<Option> options, OptionalDouble before, double after) {
        if (before.isEmpty()) {
            return !options.contains(Option.XX);
        }
        var now = before.getAsDouble();
        return !options.contains(Option.NX)
                && (!options.contains(Option.GT) || after > now)
                && (!options.contains(Option.LT) || after < now);
    }
}
