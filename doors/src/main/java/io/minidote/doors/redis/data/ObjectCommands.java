package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.GENERIC;

import io.minidote.crdt.DataType;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisTypes;
import java.util.List;
import java.util.function.BiFunction;

/// OBJECT: the memory layout and the last use of a key.
public final class ObjectCommands {

    private static final Answer NO_FREQUENCY =
            Answer.error(
                    "An LFU maxmemory policy is not selected, access frequency not tracked. Please"
                            + " note that when switching between policies at runtime LRU and LFU"
                            + " data will take some time to adjust.");

    private static final Answer NO_IDLE_TIME =
            Answer.error(
                    "An LFU maxmemory policy is selected, idle time not tracked. Please note that"
                            + " when switching between policies at runtime LRU and LFU data will"
                            + " take some time to adjust.");

    public static final List<Command> COMMANDS =
            List.of(
                    GENERIC.container("object", "Describes the storage of a key."),
                    GENERIC.help("object"),
                    row(
                            "encoding",
                            "Returns Redis's name for the most similar storage.",
                            (type, _) ->
                                    Answer.bulk(
                                            RedisTypes.of(type)
                                                    .map(kind -> kind.encoding)
                                                    .orElse(type.name()))),
                    row(
                            "freq",
                            "Estimates how often this replica uses a key, under an LFU policy.",
                            (_, request) ->
                                    request.door().countsUse()
                                            ? Answer.number(
                                                    request.door()
                                                            .frequency(
                                                                    request.bucket(),
                                                                    request.word(2)))
                                            : NO_FREQUENCY),
                    row(
                            "idletime",
                            "Estimates the seconds since this replica last used a key.",
                            (_, request) ->
                                    request.door().countsUse()
                                            ? NO_IDLE_TIME
                                            : Answer.number(
                                                    request.door()
                                                            .idle(
                                                                    request.bucket(),
                                                                    request.word(2)))),
                    row("refcount", "Returns 1: keys share no values.", (_, _) -> Answer.ONE));

    private ObjectCommands() {}

    private static Command row(
            String name,
            String summary,
            BiFunction<DataType<?, ?, ?>, Request, Answer> description) {
        return GENERIC.read(
                "object|" + name + " key",
                Manner.READS,
                Keys.SECOND.as(KeyAccess.LOOKED_AT),
                summary,
                (context, request) ->
                        RedisTypes.shown(context.types(request.bucket(), request.word(2)))
                                .map(type -> description.apply(type, request))
                                .orElse(Answer.NIL),
                Trait.NO_USE);
    }
}
