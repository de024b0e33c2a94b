package io.minidote.doors.redis.data.zset;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.ScoredSet.Scored;
import io.minidote.doors.heap.FreeHeap;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.RandomSelection;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.stream.Stream;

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
            FreeHeap.toWrite(most);
            return this == MIN
                    ? SortedSets.slice(set, 0, most)
                    : SortedSets.slice(set, size - most, size).reversed();
        }

        private static Optional<End> named(String word) {
            return Stream.of(values()).filter(end -> end.name().equals(word)).findFirst();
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

    /// ZMPOP: removes members of the first set that is not empty.
    static Answer popFirst(Writing writing, Request request) {
        return switch (Asking.of(request, 1)) {
            case Asking.Wrong(var why) -> why;
            case Asking.For(var asked) -> popFirst(writing, request.bucket(), asked);
        };
    }

    /// The arguments of a pop from the first set that is not empty.
    ///
    /// @param shown makes the reply from the key and the members
    record Asked(
            List<Bytes> keys, End end, long count, BiFunction<Bytes, List<Scored>, Answer> shown) {

        /// The same arguments for other keys.
        Asked of(List<Bytes> others) {
            return new Asked(others, end, count, shown);
        }
    }

    /// The parsed arguments of ZMPOP, or an error.
    sealed interface Asking {

        record Wrong(Answer why) implements Asking {}

        record For(Asked asked) implements Asking {}

        /// @param number the index of the word with the number of keys
        static Asking of(Request request, int number) {
            var keys = request.word(number).integer();
            if (keys.isEmpty() || keys.getAsLong() <= 0) {
                return new Wrong(Answer.error("numkeys should be greater than 0"));
            }
            if (keys.getAsLong() >= request.size() - number - 1L) {
                return new Wrong(Errors.SYNTAX);
            }
            var where = number + 1 + (int) keys.getAsLong();
            var end = End.named(request.keyword(where));
            var counted = request.size() > where + 2 && request.keyword(where + 1).equals("COUNT");
            if (end.isEmpty() || request.size() > where + 1 && !counted) {
                return new Wrong(Errors.SYNTAX);
            }
            var count = counted ? request.word(where + 2).integer() : OptionalLong.of(1);
            if (count.isEmpty() || count.getAsLong() <= 0) {
                return new Wrong(Answer.error("count should be greater than 0"));
            }
            if (request.size() > where + 3) {
                return new Wrong(Errors.SYNTAX);
            }
            return new For(
                    new Asked(
                            request.from(number + 1).subList(0, (int) keys.getAsLong()),
                            end.get(),
                            count.getAsLong(),
                            SortedSetPops::named));
        }
    }

    static Answer popFirst(Writing writing, Bytes bucket, Asked asked) {
        for (var key : asked.keys()) {
            var set = SortedSets.KIND.find(ReadContext.of(writing), bucket, key);
            if (set.isEmpty()) {
                return Errors.WRONG_TYPE;
            }
            if (set.get().exists()) {
                return SortedSets.remove(
                        writing,
                        new Key<>(bucket, key, ScoredSet.TYPE),
                        asked.end().of(set.get(), asked.count()),
                        popped -> asked.shown().apply(key, popped));
            }
        }
        return Answer.NO_ARRAY;
    }

    /// A flat reply with the key, one member and its score.
    static Answer triple(Bytes key, List<Scored> popped) {
        var pair = SortedSets.pair(popped.getFirst());
        return new Answer.Many(List.of(new Answer.Bulk(key), pair.getFirst(), pair.getLast()));
    }

    /// A reply with the key and the members. Each member and its score are an array of two, in
    /// RESP2 too.
    private static Answer named(Bytes key, List<Scored> popped) {
        return new Answer.Many(
                List.of(
                        new Answer.Bulk(key),
                        new Answer.Many(
                                popped.stream()
                                        .<Answer>map(each -> new Answer.Many(SortedSets.pair(each)))
                                        .toList())));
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
