package io.minidote.doors.redis.data.zset;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.ScoredSet.Scored;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.CopyLimit;
import io.minidote.doors.redis.data.OptionReader;
import io.minidote.doors.redis.data.SetAlgebra.Rule;
import io.minidote.doors.redis.data.Sets;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Doubles;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/// The combinations of several sorted sets: ZINTER, ZUNION, ZDIFF and their variants. They accept
/// sets too, whose members have the score 1.
final class SortedSetAlgebra {

    private static final double SCORE_IN_SETS = 1;

    /// The number of members that are read at a time.
    private static final int SOME = 16;

    private SortedSetAlgebra() {}

    /// One of the sets, with the operations needed here.
    private sealed interface Operand {

        int size();

        OptionalDouble score(Bytes member);

        /// Shows some members from a position on, and returns the next position; 0 at the end.
        long walk(long position, Consumer<Scored> action);

        /// Shows members until there are no more, or until `isDone`.
        default void forEach(BooleanSupplier isDone, Consumer<Scored> action) {
            var position = 0L;
            do {
                position =
                        walk(
                                position,
                                scored -> {
                                    Charges.element();
                                    action.accept(scored);
                                });
            } while (position != 0 && !isDone.getAsBoolean());
        }

        record Ranked(ScoredSet set) implements Operand {
            @Override
            public int size() {
                return set.size();
            }

            @Override
            public OptionalDouble score(Bytes member) {
                return set.score(member);
            }

            @Override
            public long walk(long position, Consumer<Scored> action) {
                var end = (int) Math.min(position + SOME, size());
                set.ranking().slice((int) position, end).forEach(action);
                return end == size() ? 0 : end;
            }
        }

        record Plain(AddWinsSet set) implements Operand {
            @Override
            public int size() {
                return set.size();
            }

            @Override
            public OptionalDouble score(Bytes member) {
                return set.contains(member)
                        ? OptionalDouble.of(SCORE_IN_SETS)
                        : OptionalDouble.empty();
            }

            @Override
            public long walk(long position, Consumer<Scored> action) {
                return set.members()
                        .walk(
                                position,
                                SOME,
                                member -> action.accept(new Scored(SCORE_IN_SETS, member)));
            }
        }
    }

    /// Combines the scores of one member. A sum that is not a number becomes 0, as in Redis.
    private enum Aggregate {
        SUM,
        MIN,
        MAX,
        COUNT;

        private double of(double score, double more) {
            return switch (this) {
                case SUM, COUNT -> orZero(score + more);
                case MIN -> more < score ? more : score;
                case MAX -> more > score ? more : score;
            };
        }
    }

    private static double orZero(double score) {
        return Double.isNaN(score) ? 0 : score;
    }

    /// @param counts whether each score is taken as 1
    private record Weighted(Operand set, double weight, boolean counts) {
        private double times(double score) {
            return counts ? weight : weight * score;
        }

        private double first(double score) {
            return orZero(times(score));
        }
    }

    /// The use of the result.
    private enum Use {
        SHOW,
        STORE,
        COUNT
    }

    static Answer show(Rule rule, ReadContext context, Request request) {
        var options = new Options(rule, Use.SHOW);
        return combine(
                context,
                request,
                options,
                scores -> SortedSets.answer(ranked(scores), options.withScores));
    }

    /// ZINTERCARD.
    static Answer count(ReadContext context, Request request) {
        var options = new Options(Rule.INTER, Use.COUNT);
        return combine(
                context,
                request,
                options,
                scores -> Answer.number(Math.min(options.limit, scores.size())));
    }

    static Answer store(Rule rule, Writing writing, Request request) {
        var count = Math.clamp(request.word(2).integer().orElse(0), 0, request.size() - 3);
        return CopyLimit.copy(
                writing,
                CopyLimit.weight(
                        writing, request.bucket(), request.from(3).subList(0, count), rule),
                () -> combineAndStore(rule, writing, request));
    }

    private static Answer combineAndStore(Rule rule, Writing writing, Request request) {
        return combine(
                ReadContext.of(writing),
                request,
                new Options(rule, Use.STORE),
                scores -> SortedSets.replace(writing, request, listed(scores)));
    }

    /// Reads the keys and options of a request, and combines the sets.
    ///
    /// @param then makes the reply from the scores
    private static Answer combine(
            ReadContext context,
            Request request,
            Options options,
            Function<Map<Bytes, Double>, Answer> then) {
        var at = options.use == Use.STORE ? 2 : 1; // the number of keys, which the keys follow
        var keys = request.word(at).integer();
        if (keys.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        if (keys.getAsLong() < 1) {
            return Answer.error(
                    "at least 1 input key is needed for '%s' command"
                            .formatted(request.keyword(0).toLowerCase(Locale.ROOT)));
        }
        if (keys.getAsLong() > request.size() - at - 1) {
            return Errors.SYNTAX;
        }
        var count = (int) keys.getAsLong();
        var sets = new ArrayList<Operand>(count);
        for (var key : request.from(at + 1).subList(0, count)) {
            var set = operand(context, request.bucket(), key);
            if (set.isEmpty()) {
                return Errors.WRONG_TYPE;
            }
            sets.add(set.get());
        }
        return options.read(new OptionReader(request, at + 1 + count), count)
                .orElseGet(() -> then.apply(combined(options.weighted(sets), options)));
    }

    private static Optional<Operand> operand(ReadContext context, Bytes bucket, Bytes key) {
        return SortedSets.KIND
                .find(context, bucket, key)
                .<Operand>map(Operand.Ranked::new)
                .or(() -> Sets.KIND.find(context, bucket, key).map(Operand.Plain::new));
    }

    /// The options after the keys.
    private static final class Options {

        private final Rule rule;
        private final Use use;
        private final List<Double> weights = new ArrayList<>();
        private Aggregate aggregate = Aggregate.SUM;
        private boolean withScores;

        /// Maximum result of a count.
        private long limit = Long.MAX_VALUE;

        Options(Rule rule, Use use) {
            this.rule = rule;
            this.use = use;
        }

        List<Weighted> weighted(List<Operand> sets) {
            var weighted = new ArrayList<Weighted>(sets.size());
            for (var i = 0; i < sets.size(); i++) {
                weighted.add(
                        new Weighted(sets.get(i), weights.get(i), aggregate == Aggregate.COUNT));
            }
            return weighted;
        }

        /// Returns an error, or nothing if the options are valid.
        Optional<Answer> read(OptionReader words, int sets) {
            var combines = rule != Rule.DIFF && use != Use.COUNT;
            weights.addAll(Collections.nCopies(sets, 1.0));
            while (words.hasNext()) {
                var option = words.nextKeyword();
                if (option.equals("WEIGHTS") && combines && words.left() >= weights.size()) {
                    weights.replaceAll(_ -> weight(words));
                } else if (option.equals("AGGREGATE") && combines && words.hasNext()) {
                    OptionReader.named(Aggregate.values(), words.nextKeyword())
                            .ifPresentOrElse(
                                    known -> aggregate = known, () -> words.fail(Errors.SYNTAX));
                } else if (option.equals("WITHSCORES") && use == Use.SHOW) {
                    withScores = true;
                } else if (option.equals("LIMIT") && use == Use.COUNT && words.hasNext()) {
                    var most = words.nextNatural("LIMIT can't be negative");
                    limit = most == 0 ? Long.MAX_VALUE : most;
                } else {
                    words.fail(Errors.SYNTAX);
                }
            }
            return words.failure();
        }

        private static double weight(OptionReader words) {
            var weight = Doubles.read(words.next());
            if (weight.isEmpty()) {
                words.fail("weight value is not a float");
            }
            return weight.orElse(0);
        }
    }

    /// Turns -0 into 0.
    private static List<Scored> listed(Map<Bytes, Double> scores) {
        var all = new ArrayList<Scored>(scores.size());
        scores.forEach((member, score) -> all.add(new Scored(score + 0.0, member)));
        return all;
    }

    private static List<Scored> ranked(Map<Bytes, Double> scores) {
        var all = listed(scores);
        all.sort(null);
        return all;
    }

    /// Combines scores in the order of Redis, from the smallest set to the largest: the sum of
    /// floating-point numbers depends on the order.
    ///
    /// @param sets at least one
    private static Map<Bytes, Double> combined(List<Weighted> sets, Options options) {
        var bySize =
                sets.stream()
                        .sorted(Comparator.comparingInt(weighted -> weighted.set().size()))
                        .toList();
        return switch (options.rule) {
            case INTER -> inter(bySize, options.aggregate, options.limit);
            case UNION -> union(bySize, options.aggregate);
            case DIFF -> diff(sets);
        };
    }

    /// @param limit the number of members that is enough
    private static Map<Bytes, Double> inter(List<Weighted> sets, Aggregate aggregate, long limit) {
        var scores = new HashMap<Bytes, Double>();
        var rest = sets.subList(1, sets.size());
        sets.getFirst()
                .set()
                .forEach(
                        () -> scores.size() >= limit,
                        scored -> {
                            var score = sets.getFirst().first(scored.score());
                            for (var other : rest) {
                                var more = other.set().score(scored.member());
                                if (more.isEmpty()) {
                                    return;
                                }
                                score = aggregate.of(score, other.times(more.getAsDouble()));
                            }
                            scores.put(scored.member(), score);
                        });
        return scores;
    }

    private static Map<Bytes, Double> union(List<Weighted> sets, Aggregate aggregate) {
        var scores = new HashMap<Bytes, Double>();
        for (var weighted : sets) {
            weighted.set()
                    .forEach(
                            () -> false,
                            scored ->
                                    scores.merge(
                                            scored.member(),
                                            weighted.first(scored.score()),
                                            aggregate::of));
        }
        return scores;
    }

    private static Map<Bytes, Double> diff(List<Weighted> sets) {
        var scores = new HashMap<Bytes, Double>();
        var rest = sets.subList(1, sets.size());
        sets.getFirst()
                .set()
                .forEach(
                        () -> false,
                        scored -> {
                            for (var other : rest) {
                                if (other.set().score(scored.member()).isPresent()) {
                                    return;
                                }
                            }
                            scores.put(scored.member(), scored.score());
                        });
        return scores;
    }
}
