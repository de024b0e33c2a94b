package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.GENERIC;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.crdt.Replacements;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.doors.redis.types.RedisTypes;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The Redis type of a key, and the commands on keys of any type.
public final class KeySpace {

    private static final String TAKES_AWAY =
            "removes what this replica has seen; concurrent updates survive, unless"
                    + " `redis.delete-wins` names the key";

    public static final List<Command> COMMANDS =
            List.of(
                    GENERIC.write(
                            "del key …",
                            Manner.TAKES,
                            Keys.ALL.as(KeyAccess.REMOVED),
                            "Deletes keys.",
                            TAKES_AWAY,
                            KeySpace::delete,
                            Trait.BRIEF,
                            Fact.keyByKey(1)),
                    GENERIC.write(
                            "unlink key …",
                            Manner.TAKES_AT_ONCE,
                            Keys.ALL.as(KeyAccess.REMOVED),
                            "The same as DEL.",
                            TAKES_AWAY,
                            KeySpace::delete,
                            Trait.BRIEF,
                            Fact.keyByKey(1)),
                    GENERIC.read(
                            "exists key …",
                            Manner.READS_AT_ONCE,
                            Keys.ALL.as(KeyAccess.LOOKED_AT),
                            "Counts the keys that exist.",
                            KeySpace::exists,
                            Trait.NO_USE,
                            Trait.BRIEF),
                    GENERIC.read(
                            "touch key …",
                            Manner.READS_AT_ONCE,
                            Keys.ALL.as(KeyAccess.LOOKED_AT),
                            "The same as EXISTS.",
                            KeySpace::exists,
                            Trait.BRIEF),
                    GENERIC.read(
                            "type key",
                            Manner.READS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.LOOKED_AT),
                            "Returns the Redis type of a key.",
                            KeySpace::type,
                            Trait.NO_USE));

    /// The number of keys that are loaded at a time: more don't fit into the processor's cache.
    private static final int TOGETHER = 64;

    private KeySpace() {}

    /// Loads the next keys together, from time to time. Called before each key of a request whose
    /// keys reach from word 1 to its end.
    ///
    /// @param at the position of the key
    /// @param step the distance between two keys
    static void fetch(ReadContext context, Request request, int at, int step) {
        if (at + step < request.size() && (at - 1) % (TOGETHER * step) == 0) {
            var keys = new ArrayList<Bytes>();
            for (var i = at; i < request.size() && keys.size() < TOGETHER; i += step) {
                keys.add(request.word(i));
            }
            context.fetch(request.bucket(), keys);
        }
    }

    private static Answer exists(ReadContext context, Request request) {
        var count = 0;
        for (var i = 1; i < request.size(); i++) {
            var key = request.word(i);
            fetch(context, request, i, 1);
            if (!context.types(request.bucket(), key).isEmpty()) {
                count++;
            }
        }
        return Answer.number(count);
    }

    private static Answer type(ReadContext context, Request request) {
        return new Answer.Status(shownAs(context.types(request.bucket(), request.word(1))));
    }

    /// The reply of TYPE for a key with these types.
    static String shownAs(List<DataType<?, ?, ?>> types) {
        return RedisTypes.shown(types)
                .map(type -> RedisTypes.of(type).map(kind -> kind.name).orElse(type.name()))
                .orElse("none");
    }

    private static Answer delete(Writing writing, Request request) {
        var count = 0;
        for (var i = 1; i < request.size(); i++) {
            var key = request.word(i);
            fetch(ReadContext.of(writing), request, i, 1);
            var there = !writing.types(request.bucket(), key).isEmpty();
            if ((there || request.deleting().wins(writing, request.bucket(), key))
                    && request.deleting().delete(writing, request.bucket(), key)
                            instanceof Answer.Failure failure) {
                return failure;
            }
            count += there ? 1 : 0;
        }
        return Answer.number(count);
    }

    /// Resets all objects of a key, as far as this replica has seen their updates. Returns OK or
    /// the reason for a refusal.
    public static Answer clear(Writing writing, Bytes bucket, Bytes key) {
        for (var type : writing.types(bucket, key)) {
            if (reset(writing, new Key<>(bucket, key, type)) instanceof Answer.Failure failure) {
                return failure;
            }
        }
        return Answer.OK;
    }

    /// Replaces the whole value of a key, as an assignment: of concurrent ones the newest wins.
    /// Returns the answer of `fill`, or the reason for a refusal.
    ///
    /// @param fill writes the new value to the empty key, if there is one
    public static Answer replace(Writing writing, Bytes bucket, Bytes key, Supplier<Answer> fill) {
        var record = new Key<>(bucket, key, Replacements.TYPE);
        var hidden = RedisType.update(writing, record, Replacements.Operation.CLEAR);
        var cleared = hidden instanceof Answer.Failure ? hidden : clear(writing, bucket, key);
        if (cleared instanceof Answer.Failure) {
            return cleared;
        }
        var answer = fill.get();
        if (!(answer instanceof Answer.Failure)) {
            var _ = writing.update(record, Replacements.Operation.WHOLE);
        }
        return answer;
    }

    /// Like [#clear(Writing, Bytes, Bytes)], for all types except one.
    ///
    /// @param types the existing types
    public static Answer clear(
            Writing writing,
            Bytes bucket,
            Bytes key,
            List<DataType<?, ?, ?>> types,
            DataType<?, ?, ?> but) {
        if (types.isEmpty() || types.size() == 1 && types.getFirst() == but) {
            return Answer.OK; // the usual case
        }
        for (var type : types) {
            if (type != but
                    && reset(writing, new Key<>(bucket, key, type))
                            instanceof Answer.Failure failure) {
                return failure;
            }
        }
        return Answer.OK;
    }

    private static <S extends Crdt<S, O, E>, O, E> Answer reset(Writing writing, Key<S, O, E> key) {
        var reset = key.type().reset();
        return reset.isPresent()
                ? RedisType.update(writing, key, reset.get())
                : cannotBeReset(key.type());
    }

    static Answer cannotBeReset(DataType<?, ?, ?> type) {
        return Answer.error("a " + type.name() + " cannot be reset");
    }
}
