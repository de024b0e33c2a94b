package io.minidote.doors.redis.data.stream;

import static io.minidote.doors.redis.command.CommandGroup.STREAM;

import io.minidote.base.Bytes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.lanes.StreamEntry;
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
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.data.OptionReader;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.doors.redis.types.StreamKeys;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Commands that add, show and remove entries of streams. Commands for readers are in
/// [StreamReads], those for consumer groups in [StreamGroups] and [StreamClaims].
public final class Streams {

    static final RedisType<EntryStream, StreamOperation, StreamEffect> KIND = StreamKeys.KIND;

    private static final String REMOVES =
            "removes what this replica has seen; concurrent entries stay";

    public static final List<Command> COMMANDS =
            List.of(
                    STREAM.write(
                            "xadd key [NOMKSTREAM] "
                                    + StreamReferences.USAGE
                                    + " [IDMPAUTO producer | IDMP producer token]"
                                    + " [MAXLEN|MINID [=|~] threshold [LIMIT count]]"
                                    + " *|new-id field value [field value …]",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Adds an entry. `*` generates an ID that no replica has given before.",
                            "all entries exist, in the order of their IDs; readers get those that"
                                    + " arrive late, too. A token prevents a second entry only"
                                    + " at replicas that have the first",
                            Streams::add,
                            Trait.ONLY_ADDS.when((_, request) -> request.keyword(2).equals("*")),
                            KeyEvent.renaming("xdel", "xtrim")),
                    STREAM.read(
                            "xlen key",
                            Manner.READS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.LOOKED_AT),
                            "Returns the number of entries.",
                            KIND.looking((stream, _) -> Answer.number(stream.size()))),
                    STREAM.read(
                            "xrange key start-id end-id [COUNT count]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns the entries between two IDs.",
                            (context, request) -> range(context, request, false),
                            Fact.Work.SHORT),
                    STREAM.read(
                            "xrevrange key end-id start-id [COUNT count]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns the entries between two IDs, the last one first.",
                            (context, request) -> range(context, request, true),
                            Fact.Work.SHORT),
                    STREAM.write(
                            "xdel key id …",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.SHORTENED),
                            "Removes entries, and returns how many there were.",
                            REMOVES,
                            KIND.changing(Streams::delete)),
                    STREAM.write(
                            "xtrim key MAXLEN|MINID [=|~] threshold [LIMIT count] "
                                    + StreamReferences.USAGE,
                            Manner.TAKES,
                            Keys.ONE.as(KeyAccess.SHORTENED),
                            "Removes the oldest entries. With `~` it removes hundreds only.",
                            REMOVES,
                            Streams::trim,
                            KeyEvent.renaming("xdel", "xtrim")),
                    STREAM.write(
                            "xsetid key last-id [ENTRIESADDED entries-added]"
                                    + " [MAXDELETEDID max-deleted-id]",
                            Manner.ADDS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Sets the last ID of a stream, which can't go back.",
                            "the greatest ID wins",
                            Streams::setLast,
                            Fact.Differs.LAST_ID));

    private static final Answer TOO_SMALL =
            Answer.error(
                    "The ID specified in XADD is equal or smaller than the target stream top item");
    private static final Answer EXHAUSTED =
            Answer.error("The stream has exhausted the last possible ID, unable to add more items");

    private Streams() {}

    // --- answers

    static Answer id(StreamId id) {
        return Answer.bulk(id.toString());
    }

    static Answer entry(StreamEntry entry) {
        return Answer.many(id(entry.id()), new Answer.Many(Answer.bytes(entry.words())));
    }

    static Answer entries(List<StreamEntry> entries) {
        return Answer.list(entries, Streams::entry);
    }

    /// Converts a count; 0 means no limit.
    static int most(long count) {
        return count <= 0 ? Integer.MAX_VALUE : (int) Math.min(count, Integer.MAX_VALUE);
    }

    /// Creates an empty stream if the key does not exist. Returns OK or the reason for a refusal.
    static Answer make(Writing writing, Request request, int key) {
        return RedisType.update(
                writing,
                KIND.key(request, key),
                new StreamOperation.SetLast(StreamId.ZERO, OptionalLong.empty()));
    }

    /// Updates the stream at the key in word 1. Returns `done` or the reason for a refusal.
    static Answer update(
            Writing writing, Request request, List<StreamOperation> operations, Answer done) {
        for (var operation : operations) {
            if (writing.update(KIND.key(request, 1), operation)
                    instanceof Prepared.Refused<StreamEffect>(var why)) {
                return Answer.error(why);
            }
        }
        return done;
    }

    // --- XADD

    /// The id of a new entry.
    private sealed interface Asked {
        record Generated() implements Asked {}

        record Within(long millis) implements Asked {}

        record Exactly(StreamId id) implements Asked {}
    }

    private static Answer add(Writing writing, Request request) {
        var options = new OptionReader(request, 2);
        var makes = true;
        StreamToken token = null;
        var trim = new Trimming();
        while (options.hasNext()) {
            if (options.skips("NOMKSTREAM", 0)) {
                makes = false;
            } else if (StreamToken.read(options) instanceof StreamToken read) {
                if (token != null) {
                    options.fail("syntax error, IDMP/IDMPAUTO specified multiple times");
                }
                token = read;
            } else if (!trim.reads(options)) {
                break;
            }
        }
        var asked = options.hasNext() ? asked(options) : new Asked.Generated();
        if (token != null && asked instanceof Asked.Within) {
            options.fail("syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");
        }
        trim.end(options, false);
        if (options.failure().isPresent()) {
            return options.failure().get();
        }
        var words = request.from(options.place());
        if (words.size() < 2 || words.size() % 2 == 1) {
            return Errors.wrongArity("xadd");
        }
        if (asked.equals(new Asked.Exactly(StreamId.ZERO))) {
            return Answer.error("The ID specified in XADD must be greater than 0-0");
        }
        var found = KIND.find(ReadContext.of(writing), request.bucket(), request.word(1));
        if (found.isEmpty()) {
            return Errors.WRONG_TYPE;
        }
        if (!found.get().exists() && !makes) {
            return Answer.NIL;
        }
        var last = found.get().lastId();
        return token == null
                ? add(writing, request, last, asked, words, trim)
                : token.once(
                        writing,
                        request,
                        words,
                        asked instanceof Asked.Exactly,
                        () -> add(writing, request, last, asked, words, trim));
    }

    private static Answer add(
            Writing writing,
            Request request,
            StreamId last,
            Asked asked,
            List<Bytes> words,
            Trimming trim) {
        if (last.equals(StreamId.GREATEST)) {
            return EXHAUSTED;
        }
        var id = id(writing, asked, last);
        if (id.isEmpty() || id.get().compareTo(last) <= 0) {
            return TOO_SMALL;
        }
        var key = KIND.key(request, 1);
        return writing.update(key, new StreamOperation.Add(id.get(), words))
                        instanceof Prepared.Refused<StreamEffect>(var why)
                ? Answer.error(why)
                : update(writing, request, trim.of(writing.read(key)), id(id.get()));
    }

    private static Asked asked(OptionReader options) {
        var word = options.next();
        var text = word.text();
        if (text.equals("*")) {
            return new Asked.Generated();
        }
        if (text.endsWith("-*")) {
            var millis = StreamId.number(text.substring(0, text.length() - 2));
            if (millis.isPresent()) {
                return new Asked.Within(millis.get());
            }
        }
        var id = StreamId.parse(word, 0);
        if (id.isEmpty()) {
            options.fail(OptionReader.INVALID_ID);
        }
        return new Asked.Exactly(id.orElse(StreamId.ZERO));
    }

    private static Optional<StreamId> id(Writing writing, Asked asked, StreamId last) {
        var self = writing.next().replica();
        var isOnlyWriter = writing.isOnlyWriter();
        return switch (asked) {
            case Asked.Generated() -> last.generate(writing.time().millis(), self, isOnlyWriter);
            case Asked.Within(var millis) -> last.generateAt(millis, self, isOnlyWriter);
            case Asked.Exactly(var id) -> Optional.of(id);
        };
    }

    // --- the others

    private static Answer range(ReadContext context, Request request, boolean reverse) {
        var options = new OptionReader(request, 2);
        var first = reverse ? options.nextEnd() : options.nextStart();
        var second = reverse ? options.nextStart() : options.nextEnd();
        var count = -1L;
        while (options.hasNext()) {
            if (options.skips("COUNT", 1)) {
                count = Math.max(0, options.nextInteger());
            } else {
                options.fail(Errors.SYNTAX);
            }
        }
        if (options.failure().isPresent()) {
            return options.failure().get();
        }
        var most = count;
        return KIND.look(
                context,
                request,
                stream ->
                        !stream.exists()
                                ? Answer.NOTHING
                                : most == 0
                                        ? Answer.NO_ARRAY
                                        : entries(
                                                reverse
                                                        ? stream.reverseRange(
                                                                second, first, most(most))
                                                        : stream.range(first, second, most(most))));
    }

    private static Answer delete(Writing writing, Request request, EntryStream stream) {
        if (!stream.exists()) {
            return Answer.ZERO;
        }
        var ids = new ArrayList<StreamId>();
        var options = new OptionReader(request, 2);
        while (options.hasNext()) {
            ids.add(options.nextId(0));
        }
        return options.unlessFailed(
                () -> remove(writing, request, List.of(new StreamOperation.Delete(ids))));
    }

    private static Answer trim(Writing writing, Request request) {
        var options = new OptionReader(request, 2);
        var trim = new Trimming();
        while (options.hasNext()) {
            if (!trim.reads(options)) {
                options.fail(Errors.SYNTAX);
            }
        }
        trim.end(options, true);
        return options.unlessFailed(() ->
                KIND.change(
                        writing,
                        request,
                        (_, stream) -> remove(writing, request, trim.of(stream))));
    }

    /// Removes entries, and replies with their number.
    private static Answer remove(
            Writing writing, Request request, List<StreamOperation> operations) {
        var key = KIND.key(request, 1);
        var before = writing.read(key).size();
        var done = update(writing, request, operations, Answer.OK);
        return done instanceof Answer.Failure
                ? done
                : Answer.number(before - writing.read(key).size());
    }

    private static Answer setLast(Writing writing, Request request) {
        var options = new OptionReader(request, 2);
        var id = options.nextId(0);
        var added = OptionalLong.empty();
        while (options.hasNext()) {
            if (options.skips("ENTRIESADDED", 1)) {
                added = OptionalLong.of(options.nextInteger());
                if (added.getAsLong() < 0) {
                    options.fail("entries_added must be positive");
                }
            } else if (options.skips("MAXDELETEDID", 1)) {
                if (options.nextId(0).compareTo(id) > 0) {
                    options.fail(
                            "The ID specified in XSETID is smaller than the provided"
                                    + " max_deleted_entry_id");
                }
            } else {
                options.fail(Errors.SYNTAX);
            }
        }
        var number = added;
        return options.unlessFailed(() ->
                KIND.change(
                        writing,
                        request,
                        (_, stream) -> setLast(writing, request, stream, id, number)));
    }

    private static Answer setLast(
            Writing writing, Request request, EntryStream stream, StreamId id, OptionalLong added) {
        if (!stream.exists()) {
            return Errors.NO_SUCH_KEY;
        }
        if (id.compareTo(stream.lastId()) < 0) {
            return Answer.error(
                    "The ID specified in XSETID is smaller than the target stream top item");
        }
        if (added.isPresent() && added.getAsLong() < stream.size()) {
            return Answer.error(
                    "The entries_added specified in XSETID is smaller than the target stream length");
        }
        return RedisType.update(
                writing, KIND.key(request, 1), new StreamOperation.SetLast(id, added));
    }
}
