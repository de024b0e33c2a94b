package io.minidote.doors.redis.data.stream;

import static io.minidote.doors.redis.command.CommandGroup.STREAM;

import io.minidote.base.Bytes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamGroup;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.OptionReader;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Commands that manage consumer groups, and show their pending entries.
public final class StreamGroups {

    public static final List<Command> COMMANDS =
            List.of(
                    STREAM.container("xgroup", "Manages consumer groups."),
                    STREAM.write(
                            "xgroup|create key group id [MKSTREAM] [ENTRIESREAD entries-read]",
                            Manner.ADDS,
                            Keys.SECOND.as(KeyAccess.EXTENDED),
                            "Creates a consumer group that begins behind an ID, or at the end with"
                                    + " `$`.",
                            "two creations give one group, which begins at the earlier ID",
                            StreamGroups::create,
                            KeyEvent.renaming("xsetid", KeyEvent.NONE),
                            Fact.Differs.PLACE_OF_GROUP),
                    STREAM.write(
                            "xgroup|setid key group id [ENTRIESREAD entries-read]",
                            Manner.TAKES,
                            Keys.SECOND.as(KeyAccess.UPDATED),
                            "Has a group begin again behind an ID.",
                            "entries that are delivered concurrently are delivered again",
                            StreamGroups::move,
                            Fact.Differs.PLACE_OF_GROUP),
                    STREAM.write(
                            "xgroup|destroy key group",
                            Manner.TAKES,
                            Keys.SECOND.as(KeyAccess.SHORTENED),
                            "Deletes a group.",
                            "a group that is created meanwhile stays",
                            StreamGroups::destroy),
                    STREAM.write(
                            "xgroup|createconsumer key group consumer",
                            Manner.ADDS,
                            Keys.SECOND.as(KeyAccess.EXTENDED),
                            "Creates a consumer; reading does so, too.",
                            "two creations give one consumer",
                            StreamGroups::createConsumer),
                    STREAM.write(
                            "xgroup|delconsumer key group consumer",
                            Manner.TAKES,
                            Keys.SECOND.as(KeyAccess.SHORTENED),
                            "Deletes a consumer, and returns how many entries were pending for it.",
                            "entries that are delivered to it concurrently stay pending",
                            StreamGroups::deleteConsumer),
                    STREAM.help("xgroup"),
                    STREAM.write(
                            "xack key group id …",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Acknowledges entries: they are no longer pending.",
                            "an entry that another replica delivers meanwhile stays pending there",
                            StreamGroups::acknowledge),
                    STREAM.read(
                            "xpending key group [[IDLE idle-time] start-id end-id count [consumer]]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns what is pending in a group.",
                            StreamGroups::pending,
                            (Fact.Work) (_, context, request) -> visited(context, request)));

    private static final Answer NO_STREAM =
            Answer.error(
                    "The XGROUP subcommand requires the key to exist. Note that for CREATE you may"
                            + " want to use the MKSTREAM option to create an empty stream"
                            + " automatically.");
    private static final Answer BUSY =
            new Answer.Failure("BUSYGROUP Consumer Group name already exists");

    private StreamGroups() {}

    static Answer noGroup(Bytes key, Bytes group) {
        return new Answer.Failure(
                "NOGROUP No such key '%s' or consumer group '%s'"
                        .formatted(Errors.shortened(key), Errors.shortened(group)));
    }

    /// Makes the reply from the group in word 2.
    static Answer withGroup(
            Request request, EntryStream stream, Function<StreamGroup, Answer> answer) {
        return stream.group(request.word(2))
                .map(answer)
                .orElseGet(() -> noGroup(request.word(1), request.word(2)));
    }

    static Answer noSuchGroup(Bytes key, Bytes group) {
        return new Answer.Failure(
                "NOGROUP No such consumer group '%s' for key name '%s'"
                        .formatted(Errors.shortened(group), Errors.shortened(key)));
    }

    // --- XGROUP

    private static Answer ofStream(
            Writing writing, Request request, BiFunction<EntryStream, Bytes, Answer> answer) {
        return Streams.KIND
                .find(ReadContext.of(writing), request.bucket(), request.word(2))
                .map(stream -> stream.exists() ? answer.apply(stream, request.word(3)) : NO_STREAM)
                .orElse(Errors.WRONG_TYPE);
    }

    private static Answer ofGroup(
            Writing writing, Request request, BiFunction<EntryStream, StreamGroup, Answer> answer) {
        return ofStream(
                writing,
                request,
                (stream, name) ->
                        stream.group(name)
                                .map(group -> answer.apply(stream, group))
                                .orElseGet(() -> noSuchGroup(request.word(2), name)));
    }

    private static Answer update(
            Writing writing, Request request, StreamOperation operation, Answer done) {
        return RedisType.update(writing, Streams.KIND.key(request, 2), operation, done);
    }

    /// Parses the options after an id.
    ///
    /// @return whether to create the stream if it does not exist
    private static boolean makes(OptionReader options, Request request, boolean mayMake) {
        var makes = false;
        while (options.hasNext()) {
            if (mayMake && options.skips("MKSTREAM", 0)) {
                makes = true;
            } else if (options.skips("ENTRIESREAD", 1)) {
                if (options.nextInteger() < -1) {
                    options.fail("value for ENTRIESREAD must be positive or -1");
                }
            } else {
                options.fail(Errors.wrongSubcommand(request));
            }
        }
        return makes;
    }

    private static Optional<StreamId> place(EntryStream stream, Bytes word) {
        return word.text().equals("$") ? Optional.of(stream.lastId()) : StreamId.parse(word, 0);
    }

    private static Answer create(Writing writing, Request request) {
        var options = new OptionReader(request, 5);
        var makes = makes(options, request, true);
        if (options.failure().isPresent()) {
            return options.failure().get();
        }
        var found = Streams.KIND.find(ReadContext.of(writing), request.bucket(), request.word(2));
        if (found.isEmpty()) {
            return Errors.WRONG_TYPE;
        }
        var stream = found.get();
        if (!stream.exists() && !makes) {
            return NO_STREAM;
        }
        var after = place(stream, request.word(4));
        if (after.isEmpty()) {
            return OptionReader.INVALID_ID;
        }
        if (stream.hasGroup(request.word(3))) {
            return BUSY;
        }
        if (!stream.exists()
                && Streams.make(writing, request, 2) instanceof Answer.Failure failure) {
            return failure;
        }
        return update(
                writing,
                request,
                new StreamOperation.CreateGroup(request.word(3), after.get()),
                Answer.OK);
    }

    private static Answer move(Writing writing, Request request) {
        var options = new OptionReader(request, 5);
        var _ = makes(options, request, false);
        if (options.failure().isPresent()) {
            return options.failure().get();
        }
        return ofGroup(
                writing,
                request,
                (stream, _) ->
                        OptionReader.end(request.word(4)) // only SETID accepts `-` and `+`
                                .or(() -> place(stream, request.word(4)))
                                .map(after -> new StreamOperation.MoveGroup(request.word(3), after))
                                .map(move -> update(writing, request, move, Answer.OK))
                                .orElse(OptionReader.INVALID_ID));
    }

    private static Answer destroy(Writing writing, Request request) {
        return ofStream(
                writing,
                request,
                (stream, group) ->
                        stream.hasGroup(group)
                                ? update(
                                        writing,
                                        request,
                                        new StreamOperation.DestroyGroup(group),
                                        Answer.ONE)
                                : Answer.ZERO);
    }

    private static Answer createConsumer(Writing writing, Request request) {
        var name = request.word(4);
        var create = new StreamOperation.CreateConsumer(request.word(3), name);
        return ofGroup(
                writing,
                request,
                (_, group) ->
                        group.has(name)
                                ? Answer.ZERO
                                : update(writing, request, create, Answer.ONE));
    }

    private static Answer deleteConsumer(Writing writing, Request request) {
        var name = request.word(4);
        var delete = new StreamOperation.DeleteConsumer(request.word(3), name);
        return ofGroup(
                writing,
                request,
                (stream, group) -> {
                    var further = new EqualIds(stream, group, writing.level()).furtherOwners();
                    long owned = group.countOwned(name);
                    var pending = Answer.number(owned + Collections.frequency(further, name));
                    return group.has(name)
                            ? update(writing, request, delete, pending)
                            : Answer.ZERO;
                });
    }

    // --- what is pending

    private static Answer acknowledge(Writing writing, Request request) {
        return Streams.KIND.change(
                writing,
                request,
                (_, stream) -> {
                    var group = stream.group(request.word(2));
                    if (group.isEmpty()) {
                        return Answer.ZERO;
                    }
                    var options = new OptionReader(request, 3);
                    var ids = new ArrayList<StreamId>();
                    while (options.hasNext()) {
                        var id = options.nextId(0);
                        if (group.get().find(id).isPresent()) {
                            ids.add(id);
                        }
                    }
                    if (options.failure().isPresent() || ids.isEmpty()) {
                        return options.failure().orElse(Answer.ZERO);
                    }
                    var all =
                            new EqualIds(stream, group.get(), writing.level())
                                    .acknowledge(writing, request.word(2), ids);
                    return Streams.update(
                            writing, request, all.operations(), Answer.number(all.count()));
                });
    }

    private static Answer pending(ReadContext context, Request request) {
        if (request.size() != 3 && (request.size() < 6 || request.size() > 9)) {
            return Errors.SYNTAX;
        }
        var options = new OptionReader(request, 3);
        var wanted = request.size() == 3 ? Optional.<Wanted>empty() : Optional.of(wanted(options));
        if (options.failure().isPresent()) {
            return options.failure().get();
        }
        Function<EqualIds, Answer> describe =
                all -> wanted.map(some -> list(all, some, context.now())).orElseGet(() -> sum(all));
        return Streams.KIND.look(
                context,
                request,
                stream ->
                        withGroup(
                                request,
                                stream,
                                group ->
                                        describe.apply(
                                                new EqualIds(stream, group, context.level()))));
    }

    private record Wanted(
            long idle, StreamId from, StreamId to, long count, Optional<Bytes> consumer) {}

    private static Wanted wanted(OptionReader options) {
        var idle = 0L;
        if (options.skips("IDLE", 1)) {
            idle = options.nextInteger();
            if (options.left() < 3) {
                options.fail(Errors.SYNTAX);
                return new Wanted(0, StreamId.ZERO, StreamId.ZERO, 0, Optional.empty());
            }
        }
        // Redis checks the count first.
        var count = options.peek(2).integer();
        if (count.isEmpty()) {
            options.fail(Errors.NOT_AN_INTEGER);
        }
        var from = options.nextStart();
        var to = options.nextEnd();
        var _ = options.next();
        return new Wanted(
                idle,
                from,
                to,
                count.orElse(0),
                options.left() > 0 ? Optional.of(options.next()) : Optional.empty());
    }

    private static Answer sum(EqualIds ids) {
        var group = ids.group();
        var all = group.pending();
        if (all.isEmpty()) {
            return new Answer.Many(List.of(Answer.ZERO, Answer.NIL, Answer.NIL, Answer.NO_ARRAY));
        }
        var consumers = new ArrayList<Answer>();
        var owners = group.owners();
        var further = ids.furtherOwners();
        further.forEach(name -> owners.merge(name, 1, Integer::sum));
        owners.keySet().removeIf(name -> !StreamReleases.isShown(group, name));
        owners.forEach((name, count) ->
                consumers.add(
                        Answer.many(new Answer.Bulk(name), Answer.bulk(Integer.toString(count)))));
        return Answer.many(
                Answer.number((long) all.size() + further.size()),
                Streams.id(all.at(0).id()),
                Streams.id(all.at(all.size() - 1).id()),
                new Answer.Many(consumers));
    }

    private static Answer list(EqualIds all, Wanted wanted, long now) {
        var answers = new ArrayList<Answer>();
        var candidates =
                wanted.consumer()
                        .map(name -> all.of(name, wanted.from()))
                        .orElseGet(() -> all.from(wanted.from()));
        for (var pending : candidates) {
            if (answers.size() >= wanted.count() || pending.id().compareTo(wanted.to()) > 0) {
                break;
            }
            var delivery = pending.delivery();
            var idle = Math.max(0, now - delivery.millis());
            if (idle >= wanted.idle()
                    && (wanted.consumer().isEmpty() || !StreamReleases.isReleased(delivery))) {
                answers.add(
                        Answer.many(
                                Streams.id(pending.id()),
                                new Answer.Bulk(delivery.consumer()),
                                Answer.number(StreamReleases.isReleased(delivery) ? -1 : idle),
                                Answer.number(delivery.count())));
            }
        }
        return new Answer.Many(answers);
    }

    /// XPENDING visits entries only for a range, and stops at its count unless it has IDLE.
    private static long visited(ReadContext context, Request request) {
        if (request.size() < 6) {
            return 0;
        }
        int all =
                context.read(Streams.KIND.key(request, 1))
                        .group(request.word(2))
                        .map(group -> group.pending().size())
                        .orElse(0);
        return request.size() <= 7 ? Math.min(all, request.word(5).integer().orElse(0)) : all;
    }
}
