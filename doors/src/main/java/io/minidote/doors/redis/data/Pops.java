package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.crdt.Key;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.Sequence.Effect;
import io.minidote.crdt.Sequence.Operation;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Lists.End;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.ListKeys;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.List;
import java.util.OptionalLong;

/// Commands that remove elements of lists and return them.
public final class Pops {

    /// The events of RPOPLPUSH, and of LMOVE with its two ends in words 3 and 4.
    static final KeyEvent ROTATED = KeyEvent.of((_, effect) -> adds(effect) ? "lpush" : "rpop");

    static final KeyEvent MOVED =
            KeyEvent.of((request, effect) ->
                    (request.isKeyword(adds(effect) ? 4 : 3, "LEFT") ? "l" : "r")
                            + (adds(effect) ? "push" : "pop"));

    private Pops() {}

    static KeyEvent pushed(String name) {
        return KeyEvent.of((_, effect) -> adds(effect) ? name : KeyEvent.NONE);
    }

    private static boolean adds(String effect) {
        return !effect.equals("lrem") && !effect.equals(KeyEvent.NONE);
    }

    /// LPOP and RPOP.
    static Answer pop(Writing writing, Request request, End end) {
        if (request.size() > 3) {
            return Errors.wrongArity(end == End.LEFT ? "lpop" : "rpop");
        }
        var several = request.size() == 3;
        var count = several ? request.word(2).integer() : OptionalLong.of(1);
        if (count.isEmpty() || count.getAsLong() < 0) {
            return Answer.error("value is out of range, must be positive");
        }
        return Lists.KIND.change(
                writing,
                request,
                (key, list) -> {
                    if (!list.exists()) {
                        return several ? Answer.NO_ARRAY : Answer.NIL;
                    }
                    if (count.getAsLong() == 0) {
                        return Answer.NOTHING;
                    }
                    var elements = at(list, end, count.getAsLong());
                    return take(
                            writing,
                            key,
                            end,
                            elements.size(),
                            several
                                    ? new Answer.Many(Answer.bytes(elements))
                                    : new Answer.Bulk(elements.getFirst()));
                });
    }

    /// Up to `count` elements at an end, in the order in which they would be popped.
    private static List<Bytes> at(Sequence list, End end, long count) {
        var size = list.size();
        var most = Math.min(count, size);
        return end == End.LEFT
                ? Lists.slice(list, 0, most)
                : Lists.slice(list, size - most, size).reversed();
    }

    private static Answer take(
            Writing writing,
            Key<Sequence, Operation, Effect> key,
            End end,
            long count,
            Answer done) {
        return RedisType.update(
                writing, key, new Operation.Delete(end == End.LEFT ? 0 : -count, count), done);
    }

    /// LMPOP and the blocking pops.
    static final FirstPops<Sequence, Operation, Effect, End> FIRST =
            new FirstPops<>(
                    ListKeys.KIND, List.of(End.values()), List.of("lpop", "rpop"), Pops::withKey);

    private static Answer withKey(
            Writing writing,
            Key<Sequence, Operation, Effect> key,
            Sequence list,
            FirstPops.Asked<End> asked) {
        var elements = Answer.bytes(at(list, asked.end(), asked.count()));
        var shown = asked.isSingle() ? elements.getFirst() : new Answer.Many(elements);
        var done = new Answer.Many(List.of(new Answer.Bulk(key.key()), shown));
        return take(writing, key, asked.end(), elements.size(), done);
    }

    /// LMOVE.
    static Answer move(Writing writing, Request request) {
        var from = End.of(request, 3);
        var to = End.of(request, 4);
        return from.isEmpty() || to.isEmpty()
                ? Errors.SYNTAX
                : move(writing, request, from.get(), to.get());
    }

    /// Within one list the element keeps its name, from format level 8 on. Otherwise it inserts
    /// before it removes: a list that is empty in between would be a new key.
    static Answer move(Writing writing, Request request, End from, End to) {
        var context = ReadContext.of(writing);
        var source = Lists.KIND.find(context, request.bucket(), request.word(1));
        if (source.isEmpty()) {
            return Errors.WRONG_TYPE;
        }
        var list = source.get();
        if (!list.exists()) {
            return Answer.NIL;
        }
        if (Lists.KIND.find(context, request.bucket(), request.word(2)).isEmpty()) {
            return Errors.WRONG_TYPE;
        }
        var moved = at(list, from, 1);
        var done = new Answer.Bulk(moved.getFirst());
        var same = request.word(1).equals(request.word(2));
        if (same && from == to) {
            return done;
        }
        if (same && Capability.PLACED_MOVES.isIn(writing.level())) {
            var move =
                    from == End.LEFT ? new Operation.Move(0, 1, -1) : new Operation.Move(-1, 1, 0);
            return RedisType.update(writing, Lists.KIND.key(request, 1), move, done);
        }
        return Lists.push(writing, Lists.KIND.key(request, 2), to, moved, done)
                        instanceof Answer.Failure failure
                ? failure
                : take(writing, Lists.KIND.key(request, 1), from, 1, done);
    }
}
