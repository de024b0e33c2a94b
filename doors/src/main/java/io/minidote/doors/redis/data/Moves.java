package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.GENERIC;
import static io.minidote.doors.redis.command.CommandGroup.SERVER;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.data.Copies.Content;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import java.util.List;
import java.util.stream.Stream;

/// Commands that move keys to another database.
public final class Moves {

    private static final String MOVES =
            "as RENAME: the newest replacement wins; concurrent adds survive";

    public static final List<Command> COMMANDS =
            List.of(
                    GENERIC.write(
                            "move key database",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.CHANGED),
                            "Moves a key to another database that has none of this name.",
                            MOVES,
                            Moves::move,
                            Trait.ACROSS_DATABASES,
                            KeyEvent.storing("move_to").copying("move_from")),
                    SERVER.write(
                            "swapdb index1 index2",
                            Manner.TAKES_AT_ONCE,
                            Keys.NONE,
                            "Exchanges the keys of two databases, in one transaction: they"
                                    + " count as one copy.",
                            MOVES,
                            Moves::swap,
                            Trait.FOR_EVERY_SHARD,
                            Trait.ONLY_AT_HUBS,
                            Fact.categories("dangerous", "keyspace")));

    private Moves() {}

    private static Answer move(Writing writing, Request request) {
        var wrong = Databases.wrongIndex(request, request.word(2));
        if (wrong.isPresent()) {
            return wrong.get();
        }
        var from = request.bucket();
        var to = Databases.bucket(request.word(2).integer().getAsLong());
        var key = request.word(1);
        if (from.equals(to)) {
            return Copies.SAME;
        }
        if (writing.types(from, key).isEmpty() || !writing.types(to, key).isEmpty()) {
            return Answer.ZERO;
        }
        request.door()
                .consumerPolls()
                .copy(writing, new Location(from, key), new Location(to, key));
        return CopyLimit.copy(
                writing, CopyLimit.weight(writing, from, key), () -> move(writing, key, from, to));
    }

    private static Answer move(Writing writing, Bytes key, Bytes from, Bytes to) {
        var content = Content.of(writing, from, key);
        return KeySpace.clear(writing, from, key) instanceof Answer.Failure failure
                ? failure
                : Answer.after(content.replace(writing, to, key), Answer.ONE);
    }

    private static Answer swap(Writing writing, Request request) {
        var one = request.word(1).integer();
        var other = request.word(2).integer();
        if (one.isEmpty() || one.getAsLong() != (int) one.getAsLong()) {
            return Answer.error("invalid first DB index");
        }
        if (other.isEmpty() || other.getAsLong() != (int) other.getAsLong()) {
            return Answer.error("invalid second DB index");
        }
        for (var index : List.of(one.getAsLong(), other.getAsLong())) {
            if (index < 0 || index >= request.databases()) {
                return Errors.INDEX_OUT_OF_RANGE;
            }
        }
        if (one.getAsLong() == other.getAsLong()) {
            return Answer.OK;
        }
        var first = Databases.bucket(one.getAsLong());
        var second = Databases.bucket(other.getAsLong());
        var ofFirst = contents(writing, first);
        var ofSecond = contents(writing, second);
        var weight =
                Stream.concat(ofFirst.stream(), ofSecond.stream())
                        .flatMap(content -> content.items().stream())
                        .mapToLong(item -> item.state().weight())
                        .sum();
        return CopyLimit.copy(
                writing,
                weight,
                () ->
                        replace(writing, first, ofFirst, ofSecond) instanceof Answer.Failure failure
                                ? failure
                                : replace(writing, second, ofSecond, ofFirst));
    }

    private static List<Content> contents(Writing writing, Bytes bucket) {
        writing.changesAll(bucket);
        return Databases.keys(writing.bucket(bucket)).stream()
                .map(key -> Content.of(writing, bucket, key))
                .toList();
    }

    private static Answer replace(
            Writing writing, Bytes bucket, List<Content> before, List<Content> after) {
        for (var content : before) {
            if (KeySpace.clear(writing, bucket, content.key()) instanceof Answer.Failure failure) {
                return failure;
            }
        }
        for (var content : after) {
            if (content.replace(writing, bucket, content.key()) instanceof Answer.Failure failure) {
                return failure;
            }
        }
        return Answer.OK;
    }
}
