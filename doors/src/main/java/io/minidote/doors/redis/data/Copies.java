package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.GENERIC;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Extent;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.pieces.Description;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Commands that copy or rename keys. A copy gets the values of all objects of the key, and its
/// expiry. The metadata of an object stays at the old key, and so do concurrent updates.
public final class Copies {

    /// The estimate of a copy includes a key of this length.
    private static final int USUAL_KEY = 64;

    private static final String RENAMES =
            "the newest replacement of the new key wins; concurrent adds survive at both keys";

    static final Answer SAME = Answer.error("source and destination objects are the same");

    public static final List<Command> COMMANDS =
            List.of(
                    GENERIC.write(
                            "rename key newkey",
                            Manner.TAKES,
                            Keys.TWO.as(KeyAccess.TAKEN_FROM, KeyAccess.REPLACED),
                            "Renames a key, replacing any key of the new name.",
                            RENAMES,
                            (writing, request) -> rename(writing, request, false),
                            KeyEvent.storing("rename_to").copying("rename_from")),
                    GENERIC.write(
                            "renamenx key newkey",
                            Manner.TAKES_AT_ONCE,
                            Keys.TWO.as(KeyAccess.TAKEN_FROM, KeyAccess.MADE),
                            "Renames a key if the new name is free.",
                            RENAMES + "; checks only at this replica whether the new key exists",
                            (writing, request) -> rename(writing, request, true),
                            KeyEvent.storing("rename_to").copying("rename_from")),
                    GENERIC.write(
                            "copy key destination [DB database] [REPLACE]",
                            Manner.ADDS,
                            Keys.TWO.as(KeyAccess.READ, KeyAccess.REPLACED),
                            "Copies a key.",
                            "the newest replacement wins; concurrent adds survive",
                            Copies::copy,
                            Trait.ACROSS_DATABASES,
                            KeyEvent.named("copy_to").copying("del")));

    private Copies() {}

    private static Answer rename(Writing writing, Request request, boolean onlyNew) {
        var bucket = request.bucket();
        var from = request.word(1);
        var to = request.word(2);
        if (writing.types(bucket, from).isEmpty()) {
            return Errors.NO_SUCH_KEY;
        }
        if (from.equals(to)) {
            return onlyNew ? Answer.ZERO : Answer.OK;
        }
        if (onlyNew && !writing.types(bucket, to).isEmpty()) {
            return Answer.ZERO;
        }
        if (replace(writing, request, from, bucket, to) instanceof Answer.Failure failure) {
            return failure;
        }
        return Answer.after(
                request.deleting().delete(writing, bucket, from), onlyNew ? Answer.ONE : Answer.OK);
    }

    private static Answer copy(Writing writing, Request request) {
        var replacing = false;
        var target = request.bucket();
        for (var i = 3; i < request.size(); i++) {
            if (request.keyword(i).equals("REPLACE")) {
                replacing = true;
            } else if (request.keyword(i).equals("DB") && i + 1 < request.size()) {
                i++;
                var wrong = Databases.wrongIndex(request, request.word(i));
                if (wrong.isPresent()) {
                    return wrong.get();
                }
                target = Databases.bucket(request.word(i).integer().getAsLong());
            } else {
                return Errors.SYNTAX;
            }
        }
        var from = request.word(1);
        var to = request.word(2);
        if (target.equals(request.bucket()) && from.equals(to)) {
            return SAME;
        }
        if (writing.types(request.bucket(), from).isEmpty()
                || !replacing && !writing.types(target, to).isEmpty()) {
            return Answer.ZERO;
        }
        return Answer.after(replace(writing, request, from, target, to), Answer.ONE);
    }

    /// Replaces the content of a key by that of another key. Returns OK or the reason for a
    /// refusal.
    private static Answer replace(
            Writing writing, Request request, Bytes key, Bytes target, Bytes to) {
        var bucket = request.bucket();
        request.door()
                .consumerPolls()
                .copy(writing, new Location(bucket, key), new Location(target, to));
        return CopyLimit.copy(
                writing,
                CopyLimit.weight(writing, bucket, key),
                () -> overwrite(writing, bucket, key, target, to));
    }

    private static Answer overwrite(
            Writing writing, Bytes bucket, Bytes key, Bytes target, Bytes to) {
        return Content.of(writing, bucket, key).replace(writing, target, to);
    }

    /// The objects of a key, and its expiry.
    record Content(Bytes key, List<Payload.Item<?, ?, ?>> items, OptionalLong due) {

        static Content of(Writing writing, Bytes bucket, Bytes key) {
            var items = new ArrayList<Payload.Item<?, ?, ?>>();
            for (var type : writing.types(bucket, key)) {
                items.add(item(writing, new Key<>(bucket, key, type)));
            }
            return new Content(key, items, Lifetimes.due(ReadContext.of(writing), bucket, key));
        }

        private static <S extends Crdt<S, O, E>, O, E> Payload.Item<S, O, E> item(
                Writing writing, Key<S, O, E> key) {
            return new Payload.Item<>(key.type(), writing.read(key));
        }

        /// Replaces the value of a key by these. Returns OK or the reason for a refusal.
        Answer replace(Writing writing, Bytes bucket, Bytes to) {
            return KeySpace.replace(writing, bucket, to, () -> put(writing, bucket, to));
        }

        /// Gives an empty key these values. Returns OK or the reason for a refusal.
        Answer put(Writing writing, Bytes bucket, Bytes to) {
            for (var item : items) {
                if (put(writing, bucket, to, item) instanceof Answer.Failure failure) {
                    return failure;
                }
            }
            return due.isPresent()
                    ? Lifetimes.give(writing, bucket, to, new Lifetimes.Life.Until(due.getAsLong()))
                    : Answer.OK;
        }

        private <S extends Crdt<S, O, E>, O, E> Answer put(
                Writing writing, Bytes bucket, Bytes to, Payload.Item<S, O, E> item) {
            return make(writing, item.state(), new Key<>(bucket, to, item.type()), key);
        }
    }

    /// Gives an empty object the value of another one. Returns OK or the reason for a refusal.
    ///
    /// @param from the key of the other object
    public static <S extends Crdt<S, O, E>, O, E> Answer make(
            Writing writing, S value, Key<S, O, E> copy, Bytes from) {
        Charges.bytes(Extent.ofCopy(value));
        var operations = Description.copy(copy.type(), value, writing.level());
        if (operations.isEmpty()) {
            return notCopied(copy.type(), from);
        }
        // Each change repeats the key in the log, and in the list for watches while that grows.
        Charges.bytes(4L * operations.get().size() * (copy.key().length() - USUAL_KEY));
        for (var operation : operations.get()) {
            if (writing.update(copy, operation) instanceof Prepared.Refused<E>(var why)) {
                return Answer.error(why);
            }
        }
        return Answer.OK;
    }

    static Answer notCopied(DataType<?, ?, ?> type, Bytes key) {
        return Answer.error(
                "the %s at '%s' cannot be copied: no operations give another object its value"
                        .formatted(type.name(), Errors.shortened(key.toString())));
    }
}
