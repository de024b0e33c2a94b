package io.minidote.doors.redis.data.stream;

import static io.minidote.doors.redis.command.CommandGroup.STREAM;

import io.minidote.base.Bytes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamGroup;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.stream.StreamProducers;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.OptionReader;
import io.minidote.doors.redis.data.ReadWork;
import io.minidote.doors.redis.protocol.Answer;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;

/// XINFO: details of a stream and its groups.
public final class StreamInfos {

    public static final List<Command> COMMANDS =
            List.of(
                    STREAM.container("xinfo", "Describes streams."),
                    STREAM.read(
                            "xinfo|stream key [FULL [COUNT count]]",
                            Manner.READS,
                            Keys.SECOND,
                            "Describes a stream.",
                            StreamInfos::stream,
                            (Fact.Work)
                                    (_, context, request) ->
                                            request.size() > 3
                                                    ? ReadWork.size(
                                                            context, request, request.word(2))
                                                    : 0),
                    STREAM.read(
                            "xinfo|groups key",
                            Manner.READS,
                            Keys.SECOND,
                            "Describes the consumer groups of a stream.",
                            (context, request) ->
                                    look(
                                            context,
                                            request,
                                            stream -> groups(stream, context.level())),
                            Fact.Work.SHORT),
                    STREAM.read(
                            "xinfo|consumers key group",
                            Manner.READS,
                            Keys.SECOND,
                            "Describes the consumers of a group.",
                            StreamInfos::consumers,
                            Fact.Work.SHORT),
                    STREAM.help("xinfo"));

    /// The number of entries in a node of Redis's radix tree.
    private static final int NODE = 100;

    private static final int SHOWN = 10;

    /// In place of a time, for a consumer that has got no entry yet.
    private static final int NEVER = -1;

    private StreamInfos() {}

    private static Answer look(
            ReadContext context, Request request, Function<EntryStream, Answer> answer) {
        return Streams.KIND
                .find(context, request.bucket(), request.word(2))
                .map(stream -> stream.exists() ? answer.apply(stream) : Errors.NO_SUCH_KEY)
                .orElse(Errors.WRONG_TYPE);
    }

    private static Answer stream(ReadContext context, Request request) {
        var options = new OptionReader(request, 3);
        var isFull = options.skips("FULL", 0);
        var count = (long) SHOWN;
        if (isFull && options.skips("COUNT", 1)) {
            count = options.nextInteger();
        }
        if (options.hasNext()) {
            return Errors.wrongSubcommand(request);
        }
        var now = context.now();
        var most = Streams.most(count < 0 ? SHOWN : count);
        Function<EntryStream, Answer> describe =
                stream ->
                        Answer.pairs(
                                isFull ? full(request, stream, most, now) : brief(stream, now));
        return options.unlessFailed(() -> look(context, request, describe));
    }

    private static SequencedMap<String, Answer> about(EntryStream stream, long now) {
        var about = new LinkedHashMap<String, Answer>();
        var nodes = (stream.size() + NODE - 1) / NODE;
        about.put("length", Answer.number(stream.size()));
        about.put("radix-tree-keys", Answer.number(nodes));
        about.put("radix-tree-nodes", Answer.number(nodes + 1L));
        about.put("last-generated-id", Streams.id(stream.lastId()));
        about.put("max-deleted-entry-id", Streams.id(deleted(stream)));
        about.put("entries-added", Answer.number(stream.added()));
        about.put(
                "recorded-first-entry-id",
                Streams.id(
                        stream.range(StreamId.ZERO, StreamId.GREATEST, 1).stream()
                                .map(StreamEntry::id)
                                .findFirst()
                                .orElse(StreamId.ZERO)));
        StreamToken.describe(stream, now, about);
        return about;
    }

    /// Ids of deleted entries are not kept, except the last id of the stream. So only that one can
    /// be reported.
    private static StreamId deleted(EntryStream stream) {
        return stream.added() > stream.size() && !stream.contains(stream.lastId())
                ? stream.lastId()
                : StreamId.ZERO;
    }

    private static SequencedMap<String, Answer> brief(EntryStream stream, long now) {
        var about = about(stream, now);
        about.put("groups", Answer.number(StreamProducers.otherGroups(stream).size()));
        about.put("first-entry", entry(stream.range(StreamId.ZERO, StreamId.GREATEST, 1)));
        about.put("last-entry", entry(stream.reverseRange(StreamId.ZERO, StreamId.GREATEST, 1)));
        return about;
    }

    private static Answer entry(List<StreamEntry> entries) {
        return entries.isEmpty() ? Answer.NIL : Streams.entry(entries.getFirst());
    }

    private static SequencedMap<String, Answer> full(
            Request request, EntryStream stream, int most, long now) {
        var about = about(stream, now);
        about.put("entries", Streams.entries(stream.range(StreamId.ZERO, StreamId.GREATEST, most)));
        about.put(
                "groups",
                new Answer.Each<>(
                        StreamProducers.otherGroups(stream),
                        name -> fullGroup(request, stream, name, most)));
        return about;
    }

    // --- groups

    private static Answer groups(EntryStream stream, int level) {
        return new Answer.Each<>(
                StreamProducers.otherGroups(stream), name -> group(stream, name, level));
    }

    private static Answer group(EntryStream stream, Bytes name, int level) {
        var group = stream.group(name).orElseThrow();
        var about = new LinkedHashMap<String, Answer>();
        about.put("name", new Answer.Bulk(name));
        about.put("consumers", Answer.number(StreamReleases.consumers(group)));
        about.put("pending", Answer.number(new EqualIds(stream, group, level).countPending()));
        about.putAll(progress(stream, group));
        return Answer.pairs(about);
    }

    private static SequencedMap<String, Answer> progress(EntryStream stream, StreamGroup group) {
        var lag = stream.countDue(group);
        var about = new LinkedHashMap<String, Answer>();
        about.put("last-delivered-id", Streams.id(group.last()));
        about.put(
                "entries-read",
                group.isFresh() ? Answer.NIL : Answer.number(Math.max(0, stream.added() - lag)));
        about.put("lag", Answer.number(lag));
        return about;
    }

    private static Answer fullGroup(Request request, EntryStream stream, Bytes name, int most) {
        var group = stream.group(name).orElseThrow();
        var about = new LinkedHashMap<String, Answer>();
        about.put("name", new Answer.Bulk(name));
        about.putAll(progress(stream, group));
        about.put("pel-count", Answer.number(group.pending().size()));
        about.put("nacked-count", Answer.number(StreamReleases.count(group)));
        about.put(
                "pending",
                Answer.list(
                        group.pending().slice(0, Math.min(most, group.pending().size())),
                        pending -> pending(pending, true)));
        about.put(
                "consumers",
                new Answer.Each<>(
                        StreamReleases.consumerNames(group),
                        each -> fullConsumer(group, named(request, name, each), most)));
        return Answer.pairs(about);
    }

    private static Answer pending(StreamGroup.Pending pending, boolean named) {
        var delivery = pending.delivery();
        var id = Streams.id(pending.id());
        var millis = Answer.number(delivery.millis());
        var count = Answer.number(delivery.count());
        return new Answer.Many(
                named
                        ? List.of(id, new Answer.Bulk(delivery.consumer()), millis, count)
                        : List.of(id, millis, count));
    }

    private static StreamConsumer named(Request request, Bytes group, Bytes name) {
        return new StreamConsumer(request, request.word(2), group, name);
    }

    private static Answer fullConsumer(StreamGroup group, StreamConsumer consumer, int most) {
        var name = consumer.name();
        var active = group.active(name);
        var about = new LinkedHashMap<String, Answer>();
        about.put("name", new Answer.Bulk(name));
        about.put("seen-time", Answer.number(consumer.seen(group)));
        about.put("active-time", Answer.number(active == 0 ? NEVER : active));
        about.put("pel-count", Answer.number(group.countOwned(name)));
        about.put(
                "pending",
                Answer.list(
                        group.owned(name, StreamId.ZERO, most),
                        id -> pending(group.find(id).orElseThrow(), false)));
        return Answer.pairs(about);
    }

    private static Answer consumers(ReadContext context, Request request) {
        return look(
                context,
                request,
                stream -> {
                    var group = stream.group(request.word(3)).orElse(null);
                    if (group == null) {
                        return StreamGroups.noSuchGroup(request.word(2), request.word(3));
                    }
                    var further = new EqualIds(stream, group, context.level()).furtherOwners();
                    return new Answer.Each<>(
                            StreamReleases.consumerNames(group),
                            name -> consumer(request, group, name, further, context.now()));
                });
    }

    /// @param further see [EqualIds#furtherOwners]
    private static Answer consumer(
            Request request, StreamGroup group, Bytes name, List<Bytes> further, long now) {
        var seen = named(request, request.word(3), name).seen(group);
        var active = group.active(name);
        var about = new LinkedHashMap<String, Answer>();
        about.put("name", new Answer.Bulk(name));
        long pending = group.countOwned(name);
        about.put("pending", Answer.number(pending + Collections.frequency(further, name)));
        about.put("idle", Answer.number(Math.max(0, now - seen)));
        about.put("inactive", Answer.number(active == 0 ? NEVER : Math.max(0, now - active)));
        return Answer.pairs(about);
    }
}
