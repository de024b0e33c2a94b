package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.List;
import java.util.function.Function;

/// Pops from the first of several collections that is not empty: LMPOP, ZMPOP and their blocking
/// forms.
///
/// @param ends the two ends, named as in a request
/// @param events the event of a pop at each end
public record FirstPops<S extends Crdt<S, O, E>, O, E, N extends Enum<N>>(
        RedisType<S, O, E> kind, List<N> ends, List<String> events, Pop<S, O, E, N> pop) {

    /// @param isSingle whether the reply is flat, with the key and one element
    public record Asked<N>(List<Bytes> keys, N end, long count, boolean isSingle) {}

    /// Pops from a collection that is not empty, and makes the reply.
    @FunctionalInterface
    public interface Pop<S extends Crdt<S, O, E>, O, E, N> {
        Answer from(Writing writing, Key<S, O, E> key, S collection, Asked<N> asked);
    }

    /// The event of a request whose last option but COUNT names the end.
    public KeyEvent event() {
        return KeyEvent.of((request, _) -> {
            var last = request.size() - 1;
            var at = request.word(last).integer().isPresent() ? last - 2 : last;
            return events.get(request.isKeyword(at, ends.getFirst().name()) ? 0 : 1);
        });
    }

    /// LMPOP and ZMPOP.
    public Answer several(Writing writing, Request request) {
        return read(request, 1, asked -> first(writing, request.bucket(), asked.keys(), asked));
    }

    /// BLMPOP and BZMPOP.
    public Answer awaitSeveral(Writing writing, Request request) {
        return read(request, 2, asked -> await(writing, request.bucket(), asked, request.word(1)));
    }

    /// BLPOP, BZPOPMIN and their like.
    public Answer awaitOne(Writing writing, Request request, N end) {
        var last = request.size() - 1;
        var asked = new Asked<>(request.from(1).subList(0, last - 1), end, 1, true);
        return await(writing, request.bucket(), asked, request.word(last));
    }

    /// @param number the position of the number of keys
    private Answer read(Request request, int number, Function<Asked<N>, Answer> then) {
        var keys = request.word(number).integer().orElse(0);
        if (keys < 1) {
            return Answer.error("numkeys should be greater than 0");
        }
        if (keys >= request.size() - number - 1L) {
            return Errors.SYNTAX;
        }
        var where = number + 1 + (int) keys;
        var first = request.isKeyword(where, ends.getFirst().name());
        var end = first ? ends.getFirst() : ends.getLast();
        var counted = request.size() > where + 2 && request.isKeyword(where + 1, "COUNT");
        if (!request.isKeyword(where, end.name()) || request.size() > where + 1 && !counted) {
            return Errors.SYNTAX;
        }
        var count = counted ? request.word(where + 2).integer().orElse(0) : 1;
        if (count < 1) {
            return Answer.error("count should be greater than 0");
        }
        var named = request.from(number + 1).subList(0, (int) keys);
        return request.size() > where + 3
                ? Errors.SYNTAX
                : then.apply(new Asked<>(named, end, count, false));
    }

    private Answer await(Writing writing, Bytes bucket, Asked<N> asked, Bytes timeout) {
        var keys = asked.keys();
        return Blocking.answer(
                writing,
                timeout,
                keys.stream().map(key -> new Key<>(bucket, key, kind.type())).toList(),
                now -> first(now, bucket, keys, asked),
                again -> first(again, bucket, Blocking.shown(kind, again, bucket, keys), asked));
    }

    private Answer first(Writing writing, Bytes bucket, List<Bytes> keys, Asked<N> asked) {
        var context = ReadContext.of(writing);
        for (var key : keys) {
            var found = kind.find(context, bucket, key);
            if (found.isEmpty()) {
                return Errors.WRONG_TYPE;
            }
            if (found.get().exists()) {
                return pop.from(writing, new Key<>(bucket, key, kind.type()), found.get(), asked);
            }
        }
        return Answer.NO_ARRAY;
    }
}
