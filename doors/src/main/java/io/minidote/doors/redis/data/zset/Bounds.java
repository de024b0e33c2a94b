package io.minidote.doors.redis.data.zset;

import io.minidote.base.Bytes;
import io.minidote.crdt.Ranking;
import io.minidote.crdt.ScoredSet;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.data.Range;
import io.minidote.doors.redis.protocol.Answer;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.ToIntFunction;

/// The bounds of a command on a range of a sorted set.
///
/// Bounds on members are meaningful only if all members have the same score, as in Redis.
@FunctionalInterface
interface Bounds {

    /// The range between the bounds; empty if it has no members.
    Optional<Range> within(ScoredSet set);

    /// The order that the bounds refer to.
    enum By {
        RANK(Errors.NOT_AN_INTEGER) {
            @Override
            Optional<Bounds> bounds(Bytes from, Bytes to, boolean backwards) {
                var first = from.integer();
                var last = to.integer();
                if (first.isEmpty() || last.isEmpty()) {
                    return Optional.empty();
                }
                return Optional.of(
                        backwards
                                ? ranks(-1 - last.getAsLong(), -1 - first.getAsLong())
                                : ranks(first.getAsLong(), last.getAsLong()));
            }
        },
        SCORE(Answer.error("min or max is not a float")) {
            @Override
            Optional<Bounds> bounds(Bytes from, Bytes to, boolean backwards) {
                return between(
                        beforeScore(backwards ? to : from, true),
                        beforeScore(backwards ? from : to, false));
            }
        },
        MEMBER(Answer.error("min or max not valid string range item")) {
            @Override
            Optional<Bounds> bounds(Bytes from, Bytes to, boolean backwards) {
                return between(
                        beforeMember(backwards ? to : from, true),
                        beforeMember(backwards ? from : to, false));
            }
        };

        private static final Bytes NOTHING_LESS = Bytes.of("-");
        private static final Bytes NOTHING_GREATER = Bytes.of("+");

        private final Answer malformed;

        By(Answer malformed) {
            this.malformed = malformed;
        }

        /// The error for a word that is no valid bound.
        Answer malformed() {
            return malformed;
        }

        /// The bounds in two words; empty if one of them is invalid.
        ///
        /// @param backwards whether the set is read from its end. Then the last member has rank 0,
        ///   and the greater bound comes first
        abstract Optional<Bounds> bounds(Bytes from, Bytes to, boolean backwards);

        private static Bounds ranks(long first, long last) {
            return set -> Range.of(first, last, set.size());
        }

        /// @param before counts the members in front of the range
        /// @param upTo counts the members in front of the range and in it
        private static Optional<Bounds> between(
                Optional<ToIntFunction<Ranking>> before, Optional<ToIntFunction<Ranking>> upTo) {
            if (before.isEmpty() || upTo.isEmpty()) {
                return Optional.empty();
            }
            return Optional.of(set -> {
                var from = before.get().applyAsInt(set.ranking());
                var to = upTo.get().applyAsInt(set.ranking());
                return from < to ? Optional.of(new Range(from, to)) : Optional.empty();
            });
        }

        /// Counts the members before a bound such as `5`, or `(5` for an exclusive one.
        ///
        /// @param first whether it is the lower bound
        private static Optional<ToIntFunction<Ranking>> beforeScore(Bytes word, boolean first) {
            var excluded = word.length() > 0 && word.at(0) == '(';
            var number = excluded ? number(word.slice(1, word.length())) : number(word);
            if (number.isEmpty()) {
                return Optional.empty();
            }
            var bound = number.getAsDouble();
            return Optional.of(
                    excluded == first ? all -> all.countUpTo(bound) : all -> all.countBelow(bound));
        }

        /// Redis reads a number up to the first zero byte, and an empty one as 0.
        private static OptionalDouble number(Bytes word) {
            var end = 0;
            while (end < word.length() && word.at(end) != 0) {
                end++;
            }
            return end == 0 ? OptionalDouble.of(0) : word.slice(0, end).number();
        }

        /// Counts the members before a bound such as `[x`, `(x` for an exclusive one, `-` or `+`.
        ///
        /// @param first whether it is the lower bound
        private static Optional<ToIntFunction<Ranking>> beforeMember(Bytes word, boolean first) {
            if (word.equals(NOTHING_LESS)) {
                return Optional.of(_ -> 0);
            }
            if (word.equals(NOTHING_GREATER)) {
                return Optional.of(Ranking::size);
            }
            if (word.length() == 0 || word.at(0) != '(' && word.at(0) != '[') {
                return Optional.empty();
            }
            var bound = word.slice(1, word.length());
            return Optional.of(
                    word.at(0) == '(' == first
                            ? all -> all.count(each -> each.member().compareTo(bound) <= 0)
                            : all -> all.count(each -> each.member().compareTo(bound) < 0));
        }
    }
}
