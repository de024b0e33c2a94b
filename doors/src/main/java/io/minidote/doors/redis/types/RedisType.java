package io.minidote.doors.redis.types;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/// A type of Redis and the data type that implements it: its facts, and the steps that most
/// commands share. [RedisTypes] lists all.
public abstract class RedisType<S extends Crdt<S, O, E>, O, E> {

    /// Number of elements that an export reads at a time.
    public static final int PAGE = 128;

    private final DataType<S, O, E> type;

    /// The reply of TYPE.
    public final String name;

    /// The reply of OBJECT ENCODING: Redis's name for the most similar layout.
    public final String encoding;

    /// The class of its events, as a letter of `notify-keyspace-events`.
    public final char eventClass;

    RedisType(DataType<S, O, E> type, String name, String encoding, char eventClass) {
        this.type = type;
        this.name = name;
        this.encoding = encoding;
        this.eventClass = eventClass;
    }

    public final DataType<S, O, E> type() {
        return type;
    }

    /// Redis's name for an effect; [KeyEvent#NONE] if it has no event of its own.
    public abstract String event(E effect);

    /// The event of an effect for which Redis has no name.
    public static <E> String unnamed(DataType<?, ?, E> type, E effect) {
        return type.removes(effect) ? KeyEvent.NONE : type.name();
    }

    // --- exports

    /// Writes the key with its value to a file.
    public abstract void writeRdb(S state, RdbOutput out);

    /// Writes the commands that replace any key by this value.
    public abstract void create(S state, KeyCommands out);

    /// Notes where [#writeDifference] has to look.
    abstract void note(E effect, Dot dot, Changes changes);

    /// Writes the commands that turn a value into a later one.
    ///
    /// @return false if the key must be replaced
    public abstract boolean writeDifference(S old, S state, Changes changes, KeyCommands out);

    /// Writes the commands for all that [#writeRdb] has [left out][RdbOutput#leaveRest].
    public void complete(S state, RdbOutput.Dialect file, KeyCommands out) {}

    /// Whether Redis holds anything of this object. Reports the content that it can't hold.
    public boolean isExported(S state, Consumer<String> omitted) {
        return true;
    }

    public static void walk(LongUnaryOperator step) {
        var place = 0L;
        do {
            place = step.applyAsLong(place);
        } while (place != 0);
    }

    // --- commands

    /// The key in a word of a request.
    public final Key<S, O, E> key(Request request, int word) {
        return new Key<>(request.bucket(), request.word(word), type);
    }

    /// The object at a key, which is the empty one if the key does not exist. Returns nothing if
    /// the key has another type.
    public final Optional<S> find(ReadContext context, Bytes bucket, Bytes key) {
        return RedisTypes.fits(context.types(bucket, key), type)
                ? Optional.of(context.read(new Key<>(bucket, key, type)))
                : Optional.empty();
    }

    /// Makes the reply from the object at the key in word 1, or an error if the key has another
    /// type.
    public final Answer look(ReadContext context, Request request, Function<S, Answer> answer) {
        return RedisTypes.fits(context.types(request.bucket(), request.word(1)), type)
                ? answer.apply(context.read(key(request, 1)))
                : Errors.WRONG_TYPE;
    }

    /// The same as the action of a row.
    public final Command.Reading looking(BiFunction<S, Request, Answer> answer) {
        return (context, request) ->
                RedisTypes.fits(context.types(request.bucket(), request.word(1)), type)
                        ? answer.apply(context.read(key(request, 1)), request)
                        : Errors.WRONG_TYPE;
    }

    /// The same for a command that also changes the object.
    public final Answer change(
            Writing writing, Request request, BiFunction<Key<S, O, E>, S, Answer> answer) {
        var key = key(request, 1);
        return RedisTypes.fits(writing.types(key.bucket(), key.key()), type)
                ? answer.apply(key, writing.read(key))
                : Errors.WRONG_TYPE;
    }

    /// The same as the action of a row.
    public final Command.Changing changing(Update<S> update) {
        return (writing, request) ->
                RedisTypes.fits(writing.types(request.bucket(), request.word(1)), type)
                        ? update.answer(writing, request, writing.read(key(request, 1)))
                        : Errors.WRONG_TYPE;
    }

    @FunctionalInterface
    public interface Update<S> {
        Answer answer(Writing writing, Request request, S before);
    }

    /// Updates an object. Replies with OK, or with the reason if it was refused.
    public static <S extends Crdt<S, O, E>, O, E> Answer update(
            Writing writing, Key<S, O, E> key, O operation) {
        return writing.update(key, operation) instanceof Prepared.Refused<E>(var why)
                ? Answer.error(why)
                : Answer.OK;
    }

    /// The same with another reply than OK.
    public static <S extends Crdt<S, O, E>, O, E> Answer update(
            Writing writing, Key<S, O, E> key, O operation, Answer done) {
        return Answer.after(update(writing, key, operation), done);
    }

    /// The same for a reply that depends on the update.
    public static <S extends Crdt<S, O, E>, O, E> Answer update(
            Writing writing, Key<S, O, E> key, O operation, Supplier<Answer> then) {
        return writing.update(key, operation) instanceof Prepared.Refused<E>(var why)
                ? Answer.error(why)
                : then.get();
    }
}
