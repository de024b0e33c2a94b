package io.minidote.doors.redis.data.stream;

import static io.minidote.doors.redis.command.CommandGroup.STREAM;

import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamGroup;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StreamOperation.Claimed;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.OptionReader;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// XCLAIM and XAUTOCLAIM: transfer pending entries to another consumer.
public final class StreamClaims {

    private static final String CONCURRENT = "the newest claim owns the entry";

    public static final List<Command> COMMANDS =
            List.of(
                    STREAM.write(
                            "xclaim key group consumer min-idle-time id … [IDLE idle-time]"
                                    + " [TIME unix-milliseconds] [RETRYCOUNT count] [FORCE]"
                                    + " [JUSTID] [LASTID last-id]",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Makes entries pending for a consumer that have been pending for long.",
                            CONCURRENT,
                            Streams.KIND.changing(StreamClaims::claim),
                            KeyEvent.renaming("xgroup-setid", KeyEvent.NONE),
                            Fact.Differs.CLAIM),
                    STREAM.write(
                            "xautoclaim key group consumer min-idle-time start-id [COUNT count]"
                                    + " [JUSTID]",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.SHORTENED),
                            "Finds such entries, and claims them.",
                            CONCURRENT,
                            StreamClaims::claimSome));

    /// XAUTOCLAIM reads up to this many pending entries for each that it may claim.
    private static final int ATTEMPTS = 10;

    private static final long MOST_CLAIMED = Long.MAX_VALUE / 16;

    private static final Answer NO_COUNT = Answer.error("COUNT must be > 0");

    private StreamClaims() {}

    /// Collects the changes to a group, and the reply.
    private static final class Claiming {
        private final List<Claimed> claimed = new ArrayList<>();
        private final List<Answer> answers = new ArrayList<>();

        /// Pending entries that are no longer in the stream.
        private final List<StreamId> gone = new ArrayList<>();

        private final EntryStream stream;
        private final boolean justIds;

        private Claiming(EntryStream stream, boolean justIds) {
            this.stream = stream;
            this.justIds = justIds;
        }

        /// The number of deliveries after a claim.
        private long counted(long before) {
            return justIds ? before : StreamReleases.again(before);
        }

        private void add(StreamId id, long deliveries) {
            claimed.add(new Claimed(id, deliveries));
            stream.all(id).forEach(it -> answers.add(justIds ? Streams.id(id) : Streams.entry(it)));
        }

        /// Carries out the changes. Returns OK or the reason for a refusal.
        private Answer end(Writing writing, Request request, long millis) {
            var key = Streams.KIND.key(request, 1);
            var group = request.word(2);
            if (!gone.isEmpty()
                    && RedisType.update(writing, key, new StreamOperation.Acknowledge(group, gone))
                            instanceof Answer.Failure failure) {
                return failure;
            }
            return new StreamConsumer(request, request.word(1), group, request.word(3))
                    .claim(writing, millis, claimed);
        }
    }

    private static long idle(OptionReader options, String command) {
        return Math.max(
                0,
                options.nextInteger(Answer.error("Invalid min-idle-time argument for " + command)));
    }

    // --- XCLAIM

    /// @param millis the time of delivery to record
    private record Options(
            long millis, OptionalLong deliveries, boolean force, boolean justIds, StreamId last) {}

    private static Answer claim(Writing writing, Request request, EntryStream stream) {
        return StreamGroups.withGroup(
                request, stream, group -> claim(writing, request, stream, group));
    }

    private static Answer claim(
            Writing writing, Request request, EntryStream stream, StreamGroup group) {
        var now = writing.time().millis();
        var reader = new OptionReader(request, 4);
        var idle = idle(reader, "XCLAIM");
        var ids = new ArrayList<StreamId>();
        while (reader.hasNext() && StreamId.parse(reader.peek(0), 0).isPresent()) {
            ids.add(reader.nextId(0));
        }
        var options = options(reader, now);
        if (reader.failure().isPresent()) {
            return reader.failure().get();
        }
        if (options.last().compareTo(group.last()) > 0) {
            var _ =
                    writing.update(
                            Streams.KIND.key(request, 1),
                            new StreamOperation.MoveGroup(request.word(2), options.last()));
        }
        var claiming = new Claiming(stream, options.justIds());
        for (var id : ids) {
            var pending = group.find(id);
            if (!stream.contains(id)) {
                pending.ifPresent(_ -> claiming.gone.add(id));
            } else if (pending.isPresent() || options.force()) {
                var count = pending.map(each -> each.delivery().count()).orElse(1L);
                var since = pending.map(each -> each.delivery().millis()).orElse(Long.MIN_VALUE);
                if (since == Long.MIN_VALUE || idle == 0 || now - since >= idle) {
                    claiming.add(id, options.deliveries().orElse(claiming.counted(count)));
                }
            }
        }
        return claiming.end(writing, request, options.millis()) instanceof Answer.Failure failure
                ? failure
                : new Answer.Many(claiming.answers);
    }

    private static Options options(OptionReader options, long now) {
        var millis = now;
        var deliveries = OptionalLong.empty();
        var force = false;
        var justIds = false;
        var last = StreamId.ZERO;
        while (options.hasNext()) {
            if (options.skips("FORCE", 0)) {
                force = true;
            } else if (options.skips("JUSTID", 0)) {
                justIds = true;
            } else if (options.skips("IDLE", 1)) {
                millis = now - options.nextInteger(invalid("IDLE"));
            } else if (options.skips("TIME", 1)) {
                millis = options.nextInteger(invalid("TIME"));
            } else if (options.skips("RETRYCOUNT", 1)) {
                var count = options.nextInteger(invalid("RETRYCOUNT"));
                deliveries = count < 0 ? OptionalLong.empty() : OptionalLong.of(count);
            } else if (options.skips("LASTID", 1)) {
                last = options.nextId(0);
            } else {
                options.fail(
                        "Unrecognized XCLAIM option '%s'"
                                .formatted(Errors.shortened(options.next())));
            }
        }
        return new Options(
                millis < 0 || millis > now ? now : millis, deliveries, force, justIds, last);
    }

    private static Answer invalid(String option) {
        return Answer.error("Invalid %s option argument for XCLAIM".formatted(option));
    }

    // --- XAUTOCLAIM

    private static Answer claimSome(Writing writing, Request request) {
        var options = new OptionReader(request, 4);
        var idle = idle(options, "XAUTOCLAIM");
        var from = options.hasNext() ? options.nextStart() : StreamId.ZERO;
        var count = 100L;
        var justIds = false;
        while (options.hasNext()) {
            if (options.skips("COUNT", 1)) {
                count = options.nextInteger(NO_COUNT);
                if (count < 1 || count > MOST_CLAIMED) {
                    options.fail(NO_COUNT);
                }
            } else if (options.skips("JUSTID", 0)) {
                justIds = true;
            } else {
                options.fail(Errors.SYNTAX);
            }
        }
        if (options.failure().isPresent()) {
            return options.failure().get();
        }
        var search = new Search(from, idle, count, justIds);
        return Streams.KIND.change(
                writing,
                request,
                (_, stream) ->
                        StreamGroups.withGroup(
                                request,
                                stream,
                                group -> claimSome(writing, request, stream, group, search)));
    }

    private record Search(StreamId from, long idle, long most, boolean justIds) {}

    private static Answer claimSome(
            Writing writing,
            Request request,
            EntryStream stream,
            StreamGroup group,
            Search search) {
        var claiming = new Claiming(stream, search.justIds());
        var now = writing.time().millis();
        var attempts = search.most() * ATTEMPTS;
        var next = StreamId.ZERO;
        for (var pending : group.pendingFrom(search.from())) {
            if (attempts-- == 0
                    || claiming.answers.size() + claiming.gone.size() >= search.most()) {
                next = pending.id();
                break;
            }
            var delivery = pending.delivery();
            if (!claiming.stream.contains(pending.id())) {
                claiming.gone.add(pending.id());
            } else if (search.idle() == 0 || now - delivery.millis() >= search.idle()) {
                claiming.add(pending.id(), claiming.counted(delivery.count()));
            }
        }
        return claiming.end(writing, request, now) instanceof Answer.Failure failure
                ? failure
                : Answer.many(
                        Streams.id(next),
                        new Answer.Many(claiming.answers),
                        Answer.list(claiming.gone, Streams::id));
    }
}
