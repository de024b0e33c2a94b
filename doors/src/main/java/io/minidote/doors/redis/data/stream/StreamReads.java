package io.minidote.doors.redis.data.stream;

import static io.minidote.doors.redis.command.CommandGroup.STREAM;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Key;
import io.minidote.crdt.StreamOperation.Claimed;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Blocking;
import io.minidote.doors.redis.data.OptionReader;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/// XREAD and XREADGROUP.
///
/// A reader names the id of its last entry. It may have missed entries with smaller ids, which
/// arrive later from other replicas: see [EntryStream]. So the id is first converted into a clock.
public final class StreamReads {

    private static final String STREAMS = "STREAMS";
    private static final String BLOCK = "BLOCK";

    /// The id that stands for the last entry in XREAD.
    private static final String LAST = "+";

    private static final String MEANINGLESS =
            "The %1$s ID is meaningless in the context of XREADGROUP: you want to read the history"
                    + " of this consumer by specifying a proper ID, or use the > ID to get new"
                    + " messages. The %1$s ID would just return an empty result set.";

    /// Maximum number of entries of one stream in a reply. Readers ask again for the rest.
    private static final int MOST = 10_000;

    public static final List<Command> COMMANDS =
            List.of(
                    STREAM.read(
                            "xread [COUNT count] [BLOCK milliseconds] STREAMS key … id …",
                            Manner.READS_OR_WAITS,
                            keys(1),
                            "Returns entries that this client has not read, or waits for some; for the"
                                    + " ID `+` the last entry.",
                            StreamReads::read,
                            Fact.Work.SHORT,
                            waiting()),
                    STREAM.write(
                            "xreadgroup GROUP group consumer [COUNT count] [BLOCK milliseconds]"
                                    + " [CLAIM min-idle-time] [NOACK] STREAMS key … id …",
                            Manner.WAITS,
                            keys(4).as(KeyAccess.READ),
                            "Hands new entries of a group to a consumer, or waits for some; or"
                                    + " returns those that are pending for it. CLAIM first takes"
                                    + " over idle entries.",
                            "each entry is handed out once per replica: two replicas that are asked at the same moment may both hand it out, or both claim it",
                            StreamReads::readGroup,
                            waiting()));

    private StreamReads() {}

    // --- parsing

    /// @param keys one for each of `ids`
    /// @param atMost the maximum wait; empty if the client does not wait
    /// @param idle of CLAIM; -1 without it
    private record Asked(
            List<Bytes> keys,
            List<Bytes> ids,
            int most,
            Optional<Duration> atMost,
            long idle,
            boolean keeps,
            Bytes group,
            Bytes consumer) {

        StreamConsumer consumerAt(Request request, Bytes key) {
            return new StreamConsumer(request, key, group, consumer);
        }
    }

    private static Asked asked(Request request, OptionReader options, boolean ofGroup) {
        var count = 0L;
        var atMost = Optional.<Duration>empty();
        var group = Optional.<Bytes>empty();
        var consumer = Bytes.EMPTY;
        var keeps = true;
        var idle = -1L;
        while (options.hasNext()) {
            if (options.skips(BLOCK, 1)) {
                atMost = timeout(options);
            } else if (options.skips("COUNT", 1)) {
                count = options.nextInteger();
            } else if (options.skips(STREAMS, 1)) {
                break;
            } else if (options.skips("GROUP", 2)) {
                group = Optional.of(options.next());
                consumer = options.next();
                refuse(options, ofGroup, "GROUP");
            } else if (options.skips("CLAIM", 1)) {
                refuse(options, ofGroup, "CLAIM");
                idle =
                        options.nextInteger(
                                Answer.error("min-idle-time is not an integer or out of range"));
                if (idle < 0) {
                    options.fail("min-idle-time must be a positive integer");
                }
            } else if (options.skips("NOACK", 0)) {
                keeps = false;
                refuse(options, ofGroup, "NOACK");
            } else {
                options.fail(Errors.SYNTAX);
            }
        }
        var rest = request.from(Math.min(options.place(), request.size()));
        if (rest.isEmpty()) {
            options.fail(Errors.SYNTAX);
        } else if (rest.size() % 2 == 1) {
            options.fail(
                    "Unbalanced '%s' list of streams: for each stream key an ID%s must be specified."
                            .formatted(
                                    ofGroup ? "xreadgroup" : "xread",
                                    ofGroup ? " or '>'" : ", '+', or '$'"));
        } else if (ofGroup && group.isEmpty()) {
            options.fail("Missing GROUP option for XREADGROUP");
        }
        return new Asked(
                rest.subList(0, rest.size() / 2),
                rest.subList(rest.size() / 2, rest.size()),
                Math.min(MOST, Streams.most(count)),
                atMost,
                idle,
                keeps,
                group.orElse(Bytes.EMPTY),
                consumer);
    }

    private static void refuse(OptionReader options, boolean ofGroup, String name) {
        if (!ofGroup) {
            options.fail(
                    "The %s option is only supported by XREADGROUP. You called XREAD instead."
                            .formatted(name));
        }
    }

    private static Optional<Duration> timeout(OptionReader options) {
        var millis = options.nextInteger(Errors.TIMEOUT_NOT_AN_INTEGER);
        if (millis < 0) {
            options.fail(Errors.TIMEOUT_NEGATIVE);
        } else if (millis > Blocking.MOST_MILLIS) {
            options.fail("timeout is out of range");
        }
        return Optional.of(
                millis == 0 ? Intent.Outcome.Expects.FOR_EVER : Duration.ofMillis(millis));
    }

    /// The first half of the words behind STREAMS.
    ///
    /// @param options the position of the first option
    private static Keys keys(int options) {
        return Keys.NONE.and((words, found) -> {
            var at =
                    IntStream.range(options, words.size())
                            .filter(place -> Request.upper(words.get(place)).equals(STREAMS))
                            .findFirst()
                            .orElse(words.size() - 1);
            return found.addAll(words.subList(at + 1, at + 1 + (words.size() - at - 1) / 2));
        });
    }

    private static Fact waiting() {
        return new Fact.Waiting(
                request -> blockAt(request) > 0,
                request -> {
                    var at = blockAt(request);
                    var last = request.size() - 1;
                    return at > 0 && at < last && request.keyword(last).equals(">")
                            ? Blocking.limit(request.word(at + 1), 1)
                            : Optional.empty();
                },
                (request, waited) ->
                        Blocking.shortened(request.resolved(), blockAt(request) + 1, 1, waited));
    }

    /// The position of the option BLOCK, or 0.
    private static int blockAt(Request request) {
        for (var i = 1; i < request.size() && !request.isKeyword(i, STREAMS); i++) {
            if (request.isKeyword(i, BLOCK)) {
                return i;
            }
            i += request.isKeyword(i, "GROUP") ? 2 : 0;
        }
        return 0;
    }

    // --- XREAD

    private static Answer read(ReadContext context, Request request) {
        var options = new OptionReader(request, 1);
        var asked = asked(request, options, false);
        if (options.failure().isPresent()) {
            return options.failure().get();
        }
        var places = new ArrayList<Place>();
        for (var i = 0; i < asked.keys().size(); i++) {
            var stream = Streams.KIND.find(context, request.bucket(), asked.keys().get(i));
            if (stream.isEmpty()) {
                return Errors.WRONG_TYPE;
            }
            places.add(place(request, asked, i, stream.get(), options));
            if (options.failure().isPresent()) {
                return options.failure().get();
            }
        }
        return orWait(
                request,
                asked,
                unread(context, request, asked, places),
                later -> unread(ReadContext.of(later), request, asked, places),
                List.of());
    }

    /// The position of a reader, which is evaluated on the stream's state at each read.
    private interface Place {
        VectorClock read(EntryStream stream);
    }

    private static Place place(
            Request request, Asked asked, int i, EntryStream stream, OptionReader options) {
        var word = asked.ids().get(i);
        if (word.text().equals("$")) {
            var everything = stream.everything();
            request.resolve(
                    request.size() - asked.ids().size() + i, Bytes.of(stream.lastId().toString()));
            return _ -> everything;
        }
        if (word.text().equals(LAST)) {
            return EntryStream::everything;
        }
        if (word.text().equals(">")) {
            options.fail(
                    "The > ID can be specified only when calling XREADGROUP using the GROUP <group>"
                            + " <consumer> option.");
        }
        var id = StreamId.parse(word, 0);
        if (id.isEmpty()) {
            options.fail(OptionReader.INVALID_ID);
        }
        var readers = request.door().streamReaders();
        return now ->
                readers.read(
                        request.nameAsReader(),
                        request.bucket(),
                        asked.keys().get(i),
                        id.orElse(StreamId.ZERO),
                        now,
                        request.door()::knownReplicas);
    }

    private static Answer unread(
            ReadContext context, Request request, Asked asked, List<Place> places) {
        var found = new ArrayList<Map.Entry<Answer, Answer>>();
        for (var i = 0; i < asked.keys().size(); i++) {
            var key = asked.keys().get(i);
            var stream =
                    Streams.KIND.find(context, request.bucket(), key).orElse(EntryStream.EMPTY);
            var read = places.get(i).read(stream);
            var entries =
                    asked.ids().get(i).text().equals(LAST)
                            ? stream.reverseRange(StreamId.ZERO, StreamId.GREATEST, 1)
                            : stream.unread(read, asked.most());
            if (!entries.isEmpty()) {
                found.add(Map.entry(new Answer.Bulk(key), Streams.entries(entries)));
                request.door()
                        .streamReaders()
                        .answered(request.nameAsReader(), request.bucket(), key, read, entries);
            }
        }
        return found.isEmpty() ? Answer.NO_ARRAY : new Answer.Named(found);
    }

    private static Answer orWait(
            Request request,
            Asked asked,
            Answer found,
            Function<Writing, Answer> again,
            List<Change<?, ?, ?>> meanwhile) {
        if (asked.atMost().isEmpty()) {
            return found;
        }
        var streams =
                asked.keys().stream()
                        .<Key<?, ?, ?>>map(
                                key -> new Key<>(request.bucket(), key, EntryStream.TYPE))
                        .toList();
        return Blocking.orLater(found, streams, asked.atMost().get(), again, meanwhile);
    }

    // --- XREADGROUP

    private static Answer readGroup(Writing writing, Request request) {
        var options = new OptionReader(request, 1);
        var asked = asked(request, options, true);
        if (options.failure().isPresent()) {
            return options.failure().get();
        }
        var wrong = wrong(writing, request, asked);
        if (wrong.isPresent()) {
            return wrong.get();
        }
        var polls = new ArrayList<Change<?, ?, ?>>();
        if (asked.atMost().isPresent()) {
            for (var key : asked.keys()) {
                asked.consumerAt(request, key).changeByPoll(writing).ifPresent(polls::add);
            }
        }
        var found = deliver(writing, request, asked, true);
        var answer = orWait(request, asked, found, later -> again(later, request, asked), polls);
        // An entry becomes idle without a change of its stream.
        return asked.idle() >= 0 && answer instanceof Answer.Later later
                ? later.every(Duration.ofMillis(Math.clamp(asked.idle() / 10, 10, 1_000)))
                : answer;
    }

    /// A stream or its group may have been removed during the wait.
    private static Answer again(Writing writing, Request request, Asked asked) {
        return wrong(writing, request, asked)
                .orElseGet(() -> deliver(writing, request, asked, false));
    }

    private static Optional<Answer> wrong(Writing writing, Request request, Asked asked) {
        var context = ReadContext.of(writing);
        for (var i = 0; i < asked.keys().size(); i++) {
            var wrong = wrong(context, request, asked, i);
            if (wrong.isPresent()) {
                return wrong;
            }
        }
        return Optional.empty();
    }

    private static Optional<Answer> wrong(
            ReadContext context, Request request, Asked asked, int i) {
        var key = asked.keys().get(i);
        var stream = Streams.KIND.find(context, request.bucket(), key);
        if (stream.isEmpty()) {
            return Optional.of(Errors.WRONG_TYPE);
        }
        if (!stream.get().hasGroup(asked.group())) {
            return Optional.of(
                    new Answer.Failure(
                            "NOGROUP No such key '%s' or consumer group '%s' in XREADGROUP with GROUP option"
                                    .formatted(
                                            Errors.shortened(key),
                                            Errors.shortened(asked.group()))));
        }
        var word = asked.ids().get(i);
        if (word.text().equals("$") || word.text().equals(LAST)) {
            return Optional.of(Answer.error(MEANINGLESS.formatted(word.text())));
        }
        return isNew(word) || StreamId.parse(word, 0).isPresent()
                ? Optional.empty()
                : Optional.of(OptionReader.INVALID_ID);
    }

    private static boolean isNew(Bytes id) {
        return id.text().equals(">");
    }

    /// @param polls whether an attempt that finds no new entry is recorded
    private static Answer deliver(Writing writing, Request request, Asked asked, boolean polls) {
        var found = new ArrayList<Map.Entry<Answer, Answer>>();
        for (var i = 0; i < asked.keys().size(); i++) {
            var key = asked.keys().get(i);
            var consumer = asked.consumerAt(request, key);
            var answer =
                    isNew(asked.ids().get(i))
                            ? deliverNew(writing, consumer, asked, polls)
                            : deliverPending(writing, consumer, asked, asked.ids().get(i));
            if (answer instanceof Answer.Failure) {
                return answer;
            }
            if (answer != Answer.NO_ARRAY) {
                found.add(Map.entry(new Answer.Bulk(key), answer));
            }
        }
        return found.isEmpty() ? Answer.NO_ARRAY : new Answer.Named(found);
    }

    private static Answer deliverNew(
            Writing writing, StreamConsumer consumer, Asked asked, boolean polls) {
        var answers = new ArrayList<Answer>();
        var claims = asked.idle() >= 0;
        if (claims
                && StreamReleases.claim(writing, consumer, asked.idle(), asked.most(), answers)
                        instanceof Answer.Failure failure) {
            return failure;
        }
        var most = Math.max(0, asked.most() - answers.size());
        var stream = writing.read(consumer.stream());
        var due = stream.due(stream.group(asked.group()).orElseThrow(), most);
        if (due.isEmpty() && answers.isEmpty()) {
            return polls ? Answer.after(consumer.poll(writing), Answer.NO_ARRAY) : Answer.NO_ARRAY;
        }
        var done = consumer.deliver(writing, due, asked.keeps());
        if (claims) {
            due.forEach(entry -> answers.add(StreamReleases.entry(entry, 0, 0)));
        }
        return done instanceof Answer.Failure
                ? done
                : claims ? new Answer.Many(answers) : Streams.entries(due);
    }

    /// Returns the pending entries of the consumer, and counts another delivery of each. For a
    /// deleted entry, the reply contains only the id.
    private static Answer deliverPending(
            Writing writing, StreamConsumer consumer, Asked asked, Bytes last) {
        var stream = writing.read(consumer.stream());
        var group = stream.group(asked.group()).orElseThrow();
        var from = StreamId.parse(last, 0).orElseThrow().next();
        var answers = new ArrayList<Answer>();
        var again = new ArrayList<Claimed>();
        var ids = new LinkedHashSet<StreamId>();
        var own =
                from.map(first ->
                        new EqualIds(stream, group, writing.level()).of(asked.consumer(), first));
        for (var pending : own.orElse(List.of())) {
            var id = pending.id();
            if (ids.size() == asked.most()) {
                break;
            } else if (!ids.add(id)) {
                continue;
            }
            var entries = stream.all(id);
            if (entries.isEmpty()) {
                answers.add(Answer.many(Streams.id(id), Answer.NO_ARRAY));
            } else {
                entries.forEach(entry -> answers.add(Streams.entry(entry)));
                again.add(new Claimed(id, StreamReleases.again(pending.delivery().count())));
            }
        }
        var done = consumer.claim(writing, writing.time().millis(), again);
        return done instanceof Answer.Failure ? done : new Answer.Many(answers);
    }
}
