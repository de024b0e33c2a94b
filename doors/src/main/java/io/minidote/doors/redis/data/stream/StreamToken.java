package io.minidote.doors.redis.data.stream;

import static io.minidote.doors.redis.command.CommandGroup.STREAM;

import com.dynatrace.hash4j.hashing.Hashing;
import io.minidote.base.Bytes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.stream.StreamProducers;
import io.minidote.crdt.stream.StreamProducers.Figure;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.OptionReader;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The option IDMP or IDMPAUTO of XADD, and the commands about these tokens: see [StreamProducers].
///
/// @param token empty if it follows from the fields of the entry
public record StreamToken(Bytes producer, Bytes token) {

    public static final List<Command> COMMANDS =
            List.of(
                    STREAM.write(
                            "xcfgset key [IDMP-DURATION duration] [IDMP-MAXSIZE count]",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Sets for how many seconds the tokens of XADD are kept, and how many for "
                                    + "each producer. A change drops all tokens.",
                            "the newest value wins; concurrent tokens may be dropped, too",
                            StreamToken::configure),
                    STREAM.write(
                            "xidmprecord key producer token id",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Gives an entry a token, as the append-only files of Redis do.",
                            "an entry keeps its newest token",
                            StreamToken::record));

    /// Reads the option if it comes next.
    static @Nullable StreamToken read(OptionReader options) {
        var isAutomatic = options.skips("IDMPAUTO", 1);
        if (!isAutomatic && !options.skips("IDMP", 2)) {
            return null;
        }
        var read = new StreamToken(options.next(), isAutomatic ? Bytes.EMPTY : options.next());
        if (read.producer.length() == 0) {
            options.fail(
                    "syntax error, %s requires a non-empty producer ID"
                            .formatted(isAutomatic ? "IDMPAUTO" : "IDMP"));
        } else if (!isAutomatic && read.token.length() == 0) {
            options.fail("syntax error, IDMP requires a non-empty idempotent ID");
        }
        return read;
    }

    /// Adds an entry by `add`, unless the token is known.
    ///
    /// @param hasId whether the request names the id, as Redis does for its replicas. Then Redis
    ///   has added the entry, so it is added in any case
    Answer once(
            Writing writing,
            Request request,
            List<Bytes> words,
            boolean hasId,
            Supplier<Answer> add) {
        var now = writing.time().millis();
        var own = token.length() > 0 ? token : digest(words);
        var before = producers(writing, request);
        var known = before.find(producer, own, now);
        if (known.isPresent() && !hasId) {
            return Streams.update(
                    writing,
                    request,
                    before.set(Figure.DUPLICATES, before.get(Figure.DUPLICATES) + 1),
                    Streams.id(known.get()));
        }
        var added = add.get();
        var after = producers(writing, request);
        return added instanceof Answer.Failure
                ? added
                : Streams.update(
                        writing,
                        request,
                        after.add(producer, own, after.stream().lastId(), now),
                        added);
    }

    /// The order of the fields does not count.
    private static Bytes digest(List<Bytes> words) {
        var pairs =
                IntStream.range(0, words.size() / 2)
                        .mapToObj(i -> StreamEntry.pack(words.subList(2 * i, 2 * i + 2)))
                        .sorted()
                        .toList();
        return Bytes.owning(
                Hashing.xxh3_128()
                        .hashBytesTo128Bits(StreamEntry.pack(pairs).toArray())
                        .toByteArray());
    }

    private static StreamProducers producers(Writing writing, Request request) {
        return new StreamProducers(writing.read(Streams.KIND.key(request, 1)));
    }

    /// Adds the fields about tokens to XINFO STREAM.
    static void describe(EntryStream stream, long now, Map<String, Answer> about) {
        var producers = new StreamProducers(stream);
        var tracked = producers.tracked(now);
        about.put("idmp-duration", Answer.number(producers.get(Figure.SECONDS)));
        about.put("idmp-maxsize", Answer.number(producers.get(Figure.MOST)));
        about.put("pids-tracked", Answer.number(tracked.stream().distinct().count()));
        about.put("iids-tracked", Answer.number(tracked.size()));
        about.put("iids-added", Answer.number(producers.get(Figure.ADDED)));
        about.put("iids-duplicates", Answer.number(producers.get(Figure.DUPLICATES)));
    }

    private static Answer ofStream(Writing writing, Request request, Supplier<Answer> answer) {
        return Streams.KIND.change(
                writing,
                request,
                (_, stream) -> stream.exists() ? answer.get() : Errors.NO_SUCH_KEY);
    }

    private static Answer configure(Writing writing, Request request) {
        var options = new OptionReader(request, 2);
        var values = new TreeMap<Figure, Long>();
        while (options.hasNext()) {
            var name = request.keyword(options.place());
            var isTime = options.skips("IDMP-DURATION", 1);
            if (!isTime && !options.skips("IDMP-MAXSIZE", 1)) {
                options.fail(Errors.SYNTAX);
                break;
            }
            var value = options.nextInteger();
            var most = isTime ? 86_400 : 10_000;
            if (values.put(isTime ? Figure.SECONDS : Figure.MOST, value) != null) {
                options.fail(name + " specified multiple times");
            } else if (value < 1 || value > most) {
                options.fail(
                        "%s must be between 1 and %d %s"
                                .formatted(name, most, isTime ? "seconds" : "entries"));
            }
        }
        if (values.isEmpty()) {
            options.fail("At least one parameter must be specified");
        }
        return ofStream(
                writing, request, () -> options.unlessFailed(() -> set(writing, request, values)));
    }

    private static Answer set(Writing writing, Request request, Map<Figure, Long> values) {
        var done = Answer.OK;
        for (var value : values.entrySet()) {
            var producers = producers(writing, request);
            if (producers.get(value.getKey()) != value.getValue()) {
                done = Streams.update(writing, request, producers.clear(), done);
                done =
                        Streams.update(
                                writing,
                                request,
                                producers.set(value.getKey(), value.getValue()),
                                done);
            }
        }
        return done;
    }

    private static Answer record(Writing writing, Request request) {
        var options = new OptionReader(request, 2);
        var given = new StreamToken(options.next(), options.next());
        var id = options.nextId(0);
        if (given.producer.length() == 0 || given.token.length() == 0) {
            options.fail(
                    (given.producer.length() == 0 ? "producer" : "idempotent")
                            + " ID must be non-empty");
        }
        return options.unlessFailed(
                () -> ofStream(writing, request, () -> given.record(writing, request, id)));
    }

    private Answer record(Writing writing, Request request, StreamId id) {
        var producers = producers(writing, request);
        if (!producers.stream().contains(id)) {
            return Answer.error("No such message in stream");
        }
        if (producers.has(id, producer, token)) {
            return Answer.OK;
        }
        var now = writing.time().millis();
        return producers.find(producer, token, now).isEmpty()
                ? Streams.update(
                        writing, request, producers.add(producer, token, id, now), Answer.OK)
                : Answer.error("IID already exists for this producer with a different stream ID");
    }
}
