package io.minidote.doors.redis.data.stream;

import static io.minidote.doors.redis.command.CommandGroup.STREAM;

import io.minidote.base.Bytes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamGroup;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StreamOperation.Claimed;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.OptionReader;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/// XNACK, which gives pending entries back, and the option CLAIM of XREADGROUP, which takes them.
///
/// A released entry is pending for the consumer with the empty name, since the time 0. So every
/// claim finds it idle.
public final class StreamReleases {

    public static final Command COMMAND =
            STREAM.write(
                    "xnack key group SILENT|FAIL|FATAL IDS numids id … [RETRYCOUNT count] [FORCE]",
                    Manner.TAKES_AT_ONCE,
                    Keys.ONE.as(KeyAccess.UPDATED),
                    "Releases pending entries, so that other consumers can claim them at once.",
                    "counts as a claim: the newest wins, and the entry stays pending despite a"
                            + " concurrent XACK",
                    Streams.KIND.changing(StreamReleases::release));

    private static final Comparator<StreamGroup.Pending> LONGEST_IDLE =
            Comparator.<StreamGroup.Pending>comparingLong(each -> each.delivery().millis())
                    .thenComparing(each -> each.delivery().time())
                    .thenComparing(StreamGroup.Pending::id);

    private StreamReleases() {}

    static boolean isReleased(StreamGroup.Delivery delivery) {
        return delivery.millis() == 0 && delivery.consumer().length() == 0;
    }

    /// Number of released entries.
    static int count(StreamGroup group) {
        return (int)
                group.owned(Bytes.EMPTY, StreamId.ZERO, Integer.MAX_VALUE).stream()
                        .filter(id -> isReleased(group.find(id).orElseThrow().delivery()))
                        .count();
    }

    /// Whether clients see a consumer. They see the empty name only while a client holds entries
    /// under it.
    static boolean isShown(StreamGroup group, Bytes consumer) {
        return consumer.length() > 0 || group.countOwned(consumer) > count(group);
    }

    /// Number of consumers that clients see.
    static int consumers(StreamGroup group) {
        return group.consumers().size()
                - (group.has(Bytes.EMPTY) && !isShown(group, Bytes.EMPTY) ? 1 : 0);
    }

    static List<Bytes> consumerNames(StreamGroup group) {
        return group.consumerNames().stream().filter(name -> isShown(group, name)).toList();
    }

    /// The number of deliveries after a further one. FATAL has set the greatest.
    static long again(long deliveries) {
        return Math.max(deliveries, deliveries + 1);
    }

    private static Answer release(Writing writing, Request request, EntryStream stream) {
        var group = stream.group(request.word(2)).orElse(null);
        if (group == null) {
            return StreamGroups.noGroup(request.word(1), request.word(2));
        }
        var mode = request.keyword(3);
        if (!List.of("SILENT", "FAIL", "FATAL").contains(mode)) {
            return Answer.error("mode must be SILENT, FAIL, or FATAL");
        }
        var options = new OptionReader(request, 4);
        var words = List.<Bytes>of();
        var forces = false;
        var given = mode.equals("FATAL") ? Long.MAX_VALUE : -1;
        while (options.hasNext()) {
            if (options.skips("IDS", 1)) {
                words =
                        options.nextCounted(
                                "numids must be a positive integer",
                                "number of IDs doesn't match numids");
            } else if (options.skips("FORCE", 0)) {
                forces = true;
            } else if (options.skips("RETRYCOUNT", 1)) {
                given = options.nextInteger();
                if (given < 0) {
                    options.fail("Invalid RETRYCOUNT value, must be >= 0");
                }
            } else {
                options.fail(
                        "Unrecognized XNACK option '%s'"
                                .formatted(Errors.shortened(options.next())));
            }
        }
        if (words.isEmpty()) {
            options.fail("syntax error, expected IDS keyword");
        }
        var released = new TreeMap<StreamId, Claimed>();
        var count = 0;
        for (var id : options.ids(words)) {
            var pending = group.find(id);
            if (pending.isPresent() || forces && stream.contains(id)) {
                long before =
                        released.containsKey(id)
                                ? released.get(id).deliveries()
                                : pending.map(each -> each.delivery().count()).orElse(0L);
                var usual = mode.equals("FAIL") ? before : Math.max(0, before - 1);
                released.put(id, new Claimed(id, given >= 0 ? given : usual));
                count++;
            }
        }
        if (options.failure().isPresent() || count == 0) {
            return options.failure().orElse(Answer.ZERO);
        }
        var claim =
                new StreamOperation.Claim(
                        request.word(2), Bytes.EMPTY, 0, List.copyOf(released.values()));
        return Streams.update(writing, request, List.of(claim), Answer.number(count));
    }

    /// Claims the entries that have been idle for longest, and adds them to a reply. Returns OK or
    /// the reason for a refusal.
    ///
    /// @param idle the minimum, in milliseconds
    static Answer claim(
            Writing writing, StreamConsumer consumer, long idle, int most, List<Answer> reply) {
        var now = writing.time().millis();
        var stream = writing.read(consumer.stream());
        var found = new TreeSet<>(LONGEST_IDLE);
        for (var pending :
                stream.group(consumer.group()).orElseThrow().pendingFrom(StreamId.ZERO)) {
            if (Math.max(0, now - pending.delivery().millis()) >= idle
                    && stream.contains(pending.id())
                    && found.add(pending)
                    && found.size() > most) {
                found.removeLast();
            }
        }
        var claimed = new ArrayList<Claimed>();
        for (var pending : found) {
            var id = pending.id();
            var delivery = pending.delivery();
            var since = Math.max(0, now - delivery.millis());
            stream.all(id).forEach(each -> reply.add(entry(each, since, delivery.count())));
            claimed.add(new Claimed(id, again(delivery.count())));
        }
        return claimed.isEmpty() ? Answer.OK : consumer.claim(writing, now, claimed);
    }

    /// An entry in the reply to XREADGROUP with CLAIM.
    static Answer entry(StreamEntry entry, long idle, long deliveries) {
        return Answer.many(
                Streams.id(entry.id()),
                new Answer.Many(Answer.bytes(entry.words())),
                Answer.number(idle),
                Answer.number(deliveries));
    }
}
