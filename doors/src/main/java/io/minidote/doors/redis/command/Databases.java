package io.minidote.doors.redis.command;

import static io.minidote.doors.redis.command.CommandGroup.GENERIC;
import static io.minidote.doors.redis.command.CommandGroup.SERVER;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Glob;
import io.minidote.replica.Writing;
import io.minidote.state.Bucket;
import io.minidote.state.StoredIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/// The commands about all keys of a database.
public final class Databases {

    /// The names of those that most requests are for.
    private static final List<Bytes> FIRST = LongStream.range(0, 16).mapToObj(Bytes::of).toList();

    private static final Answer BEYOND_INT =
            Answer.error(
                    "value is out of range, value must between %d and %d"
                            .formatted(Integer.MIN_VALUE, Integer.MAX_VALUE));

    private static final Bytes EVERYTHING = Bytes.of("*");

    public static final List<Command> COMMANDS =
            List.of(
                    GENERIC.readAll(
                            "keys pattern",
                            Manner.READS,
                            "Returns all keys that match a pattern.",
                            Databases::keys,
                            Trait.READS_OTHER_KEYS,
                            Fact.categories("dangerous"),
                            (Fact.Work)
                                    (_, context, request) ->
                                            context.bucket(request.bucket()).count()),
                    SERVER.readAll(
                            "dbsize",
                            Manner.READS_AT_ONCE,
                            "Returns the number of keys.",
                            (context, request) ->
                                    Answer.number(context.bucket(request.bucket()).count()),
                            Trait.COUNTS_KEYS,
                            Fact.categories("keyspace")));

    private Databases() {}

    /// The bucket that is a database.
    public static Bytes bucket(long index) {
        return index < FIRST.size() ? FIRST.get((int) index) : Bytes.of(index);
    }

    /// The refusal of a word that is no index of a database, as SELECT, MOVE and COPY say it.
    public static Optional<Answer> wrongIndex(Request request, Bytes word) {
        var index = word.integer();
        if (index.isEmpty()) {
            return Optional.of(Errors.NOT_AN_INTEGER);
        }
        if (index.getAsLong() != (int) index.getAsLong()) {
            return Optional.of(BEYOND_INT);
        }
        return index.getAsLong() < 0 || index.getAsLong() >= request.databases()
                ? Optional.of(Errors.INDEX_OUT_OF_RANGE)
                : Optional.empty();
    }

    private static Answer keys(ReadContext context, Request request) {
        var pattern = Glob.exact(request.word(1));
        var all = request.word(1).equals(EVERYTHING);
        var readable = request.readableKeys(context);
        return Answer.list(
                keys(
                        context.bucket(request.bucket()),
                        all ? readable : readable.and(pattern::matches)),
                Answer.Bulk::new);
    }

    public static List<Bytes> keys(Bucket bucket) {
        return keys(bucket, _ -> true);
    }

    private static List<Bytes> keys(Bucket bucket, Predicate<Bytes> wanted) {
        Charges.report(Price.LIST, bucket.count(), 0);
        var keys = new ArrayList<Bytes>();
        var place = 0L;
        do {
            place = bucket.walk(place, Integer.MAX_VALUE, wanted, (key, _) -> keys.add(key));
        } while (place != 0);
        return keys;
    }

    /// Takes away all keys at once, for a transaction: with it, or not at all.
    public static Answer empty(Writing writing, Request request) {
        var buckets = flushed(request);
        if (buckets.isEmpty()) {
            return Errors.SYNTAX;
        }
        for (var bucket : buckets) {
            writing.changesAll(bucket);
            var all = keys(writing.bucket(bucket));
            for (var key : all) {
                if (writing.types(bucket, key).stream().anyMatch(type -> type.reset().isEmpty())) {
                    return Answer.error(
                            "%s in a transaction takes all keys away or none, and what '%s' holds"
                                            .formatted(request.keyword(0), Errors.shortened(key))
                                    + " cannot be reset");
                }
            }
            for (var key : all) {
                if (request.deleting().delete(writing, bucket, key)
                        instanceof Answer.Failure failure) {
                    return failure;
                }
            }
        }
        dropIndexes(writing, buckets);
        return Answer.OK;
    }

    /// Drops the search indexes of some databases, with their aliases.
    public static void dropIndexes(Writing writing, List<Bytes> buckets) {
        for (var stored : StoredIndex.all(writing.bucket(StoredIndex.BUCKET))) {
            if (buckets.contains(stored.bucket())) {
                var _ = writing.update(stored.key(), new LastWriterWinsRegister.Operation.Reset());
            }
        }
    }

    /// The databases that FLUSHDB or FLUSHALL is about; none where its words make no sense.
    public static List<Bytes> flushed(Request request) {
        var told = request.size() == 1 || isMode(request.keyword(1)) && request.size() == 2;
        if (!told) {
            return List.of();
        }
        if (!request.command().has(Trait.ALL_DATABASES)) {
            return List.of(request.bucket());
        }
        var all = new ArrayList<Bytes>();
        for (var index = 0; index < request.databases(); index++) {
            all.add(bucket(index));
        }
        return all;
    }

    /// Both answer when everything is gone.
    private static boolean isMode(String word) {
        return word.equals("ASYNC") || word.equals("SYNC");
    }
}
