package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StreamOperation;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/// A type of Redis and the data type that implements it, with the steps that most commands share.
///
/// @param name the reply of TYPE
public record RedisType<S extends Crdt<S, O, E>, O, E>(String name, DataType<S, O, E> type) {

    /// The types whose commands lie in packages above this one.
    public static final RedisType<ScoredSet, ScoredSet.Operation, ScoredSet.Effect> SORTED_SET =
            new RedisType<>("zset", ScoredSet.TYPE);

    public static final RedisType<EntryStream, StreamOperation, StreamEffect> STREAM =
            new RedisType<>("stream", EntryStream.TYPE);

    /// The key in a word of a request.
    public Key<S, O, E> key(Request request, int word) {
        return new Key<>(request.bucket(), request.word(word), type);
    }

    /// The object at a key, which is the empty one if the key does not exist. Returns nothing if
    /// the key has another type.
    public Optional<S> find(ReadContext context, Bytes bucket, Bytes key) {
        return KeySpace.fits(context.types(bucket, key), type)
                ? Optional.of(context.read(new Key<>(bucket, key, type)))
                : Optional.empty();
    }

    /// Makes the reply from the object at the key in word 1, or an error if the key has another
    /// type.
    public Answer look(ReadContext context, Request request, Function<S, Answer> answer) {
        return KeySpace.fits(context.types(request.bucket(), request.word(1)), type)
                ? answer.apply(context.read(key(request, 1)))
                : Errors.WRONG_TYPE;
    }

    /// The same for a command that also changes the object.
    public Answer change(
            Writing writing, Request request, BiFunction<Key<S, O, E>, S, Answer> answer) {
        var key = key(request, 1);
        return KeySpace.fits(writing.types(key.bucket(), key.key()), type)
                ? answer.apply(key, writing.read(key))
                : Errors.WRONG_TYPE;
    }

    /// Updates an object. Replies with the result of `then`, or with the reason if it was refused.
    public static <S extends Crdt<S, O, E>, O, E> Answer update(
            Writing writing, Key<S, O, E> key, O operation, Supplier<Answer> then) {
        return writing.update(key, operation) instanceof Prepared.Refused<E>(var why)
                ? Answer.error(why)
                : then.get();
    }
}
