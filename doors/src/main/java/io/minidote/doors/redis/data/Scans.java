package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.GENERIC;
import static io.minidote.doors.redis.command.CommandGroup.HASH;
import static io.minidote.doors.redis.command.CommandGroup.SET;
import static io.minidote.doors.redis.command.CommandGroup.SORTED_SET;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Doubles;
import io.minidote.doors.redis.protocol.Glob;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.doors.redis.types.SortedSetKeys;
import io.minidote.state.Bucket;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/// Commands that iterate over keys, fields and members in pages.
///
/// A cursor is a place in an order that depends only on the names of the elements. It is the same
/// at every replica and in every run. So the server keeps no state for a scan, and a client may
/// continue it at another replica.
public final class Scans {

    /// A collection up to this size is returned in one reply. Redis does the same for its compact
    /// encodings, and some programs rely on that.
    private static final int SMALL = 128;

    /// RANDOMKEY chooses one of this many keys after a random place.
    private static final int CHOICES = 16;

    /// The number of keys that are read at a time where nearly all are invisible.
    private static final int MANY = 1_000;

    private static final Answer NOTHING =
            new Answer.Many(List.of(Answer.bulk("0"), Answer.NOTHING));

    public static final List<Command> COMMANDS =
            List.of(
                    GENERIC.read(
                            "scan cursor [MATCH pattern] [COUNT count] [TYPE type]",
                            Manner.READS,
                            Keys.NONE,
                            "Returns a part of the keys and the cursor for the next part, here or at "
                                    + "another replica. A key that exists all the time is returned once.",
                            Scans::keys),
                    GENERIC.read(
                            "randomkey",
                            Manner.READS,
                            Keys.NONE,
                            "Returns a random key.",
                            Scans::anyKey),
                    HASH.read(
                            "hscan key cursor [MATCH pattern] [COUNT count] [NOVALUES]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns fields, with their values or without, in parts, like SCAN;"
                                    + " up to 128 at once.",
                            Scans::fields,
                            Fact.Work.SHORT),
                    SET.read(
                            "sscan key cursor [MATCH pattern] [COUNT count]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns members in parts, like SCAN; up to 128 at once.",
                            Scans::members,
                            Fact.Work.SHORT),
                    SORTED_SET.read(
                            "zscan key cursor [MATCH pattern] [COUNT count] [NOSCORES]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns members and scores in parts, like SCAN; up to 128 at once.",
                            Scans::scores,
                            Fact.Work.SHORT));

    private Scans() {}

    /// Reads a page of a collection, and returns the place of the next one.
    @FunctionalInterface
    private interface Walk<S> {
        long walk(S collection, long place, int count, Page page);
    }

    /// Collects the reply of a scan.
    private static final class Page {

        private final Optional<Glob> match;
        private final boolean values;
        private final List<Answer> found = new ArrayList<>();

        Page(ScanOptions options) {
            match = options.match();
            values = options.values();
        }

        boolean matches(Bytes name) {
            return match.isEmpty() || match.get().matches(name);
        }

        void add(Bytes name, Answer... more) {
            if (matches(name)) {
                found.add(new Answer.Bulk(name));
                if (values) {
                    found.addAll(List.of(more));
                }
            }
        }

        Answer answer(Bytes cursor) {
            return Answer.many(new Answer.Bulk(cursor), new Answer.Many(found));
        }
    }

    private static Answer keys(ReadContext context, Request request) {
        var place = ScanOptions.place(request.word(1));
        if (place.isEmpty()) {
            return Errors.INVALID_CURSOR;
        }
        return ScanOptions.read(
                request,
                2,
                null,
                options ->
                        keys(context, request, place.getAsLong(), options, _ -> true, Bytes::of));
    }

    /// A page of the keys that pass a filter.
    ///
    /// @param cursor writes the place of the next page
    static Answer keys(
            ReadContext context,
            Request request,
            long place,
            ScanOptions options,
            Predicate<Bytes> filter,
            LongFunction<Bytes> cursor) {
        var page = new Page(options);
        var readable = request.readableKeys(context);
        var next =
                context.bucket(request.bucket())
                        .walk(
                                place,
                                options.count(),
                                key -> filter.test(key) && page.matches(key) && readable.test(key),
                                (key, types) -> {
                                    if (options.wants(KeySpace.shownAs(types))) {
                                        page.add(key);
                                    }
                                });
        return page.answer(cursor.apply(next));
    }

    /// Only the value of the chosen key is read, to learn whether clients see it.
    private static Answer anyKey(ReadContext context, Request request) {
        var keys = context.bucket(request.bucket());
        var chance = request.chance();
        var start = chance.nextLong(Bucket.PLACES);
        var readable = request.readableKeys(context);
        var choices = keysAfter(keys, start);
        while (!choices.isEmpty()) {
            var key = choices.remove(chance.nextInt(choices.size()));
            if (readable.test(key) && keys.has(key)) {
                return new Answer.Bulk(key);
            }
        }
        var place = start;
        for (var ends = 0; choices.isEmpty() && ends < 2; ends += place == 0 ? 1 : 0) {
            place = keys.walk(place, MANY, readable, (key, _) -> choices.add(key));
        }
        return choices.isEmpty()
                ? Answer.NIL
                : new Answer.Bulk(choices.get(chance.nextInt(choices.size())));
    }

    /// About [#CHOICES] keys from a place on, as on a circle, including invisible ones.
    private static List<Bytes> keysAfter(Bucket keys, long place) {
        var found = new ArrayList<Bytes>(CHOICES);
        Predicate<Bytes> note =
                key -> {
                    found.add(key);
                    return false;
                };
        if (keys.walk(place, CHOICES, note, (_, _) -> {}) != 0 || found.size() >= CHOICES) {
            return found;
        }
        var _ = keys.walk(0, CHOICES - found.size(), note, (_, _) -> {});
        return new ArrayList<>(new LinkedHashSet<>(found));
    }

    private static Answer fields(ReadContext context, Request request) {
        return page(
                Hashes.KIND,
                context,
                request,
                RecursiveResetMap::strings,
                (hash, place, count, page) ->
                        hash.walk(
                                StringValue.TYPE,
                                place,
                                count,
                                (name, string) -> page.add(name, Hashes.value(string))));
    }

    private static Answer members(ReadContext context, Request request) {
        return page(
                Sets.KIND,
                context,
                request,
                AddWinsSet::size,
                (set, place, count, page) ->
                        set.members().walk(place, count, member -> page.add(member)));
    }

    private static Answer scores(ReadContext context, Request request) {
        return page(SortedSetKeys.KIND, context, request, ScoredSet::size, Scans::scores);
    }

    /// The ranking shows all members without passing removed ones, and in the order of Redis.
    private static long scores(ScoredSet set, long place, int count, Page page) {
        Consumer<ScoredSet.Scored> add =
                scored -> page.add(scored.member(), Answer.bulk(Doubles.text(scored.score())));
        if (place != 0 || count < set.size()) {
            return set.walk(place, count, add);
        }
        set.ranking().forEach(add);
        return 0;
    }

    /// Scans a page of the collection at the key in word 1.
    private static <S extends Crdt<S, O, E>, O, E> Answer page(
            RedisType<S, O, E> kind,
            ReadContext context,
            Request request,
            ToIntFunction<S> size,
            Walk<S> walk) {
        var place = ScanOptions.place(request.word(2));
        if (place.isEmpty()) {
            return Errors.INVALID_CURSOR;
        }
        var found = kind.find(context, request.bucket(), request.word(1));
        if (found.isEmpty() || !found.get().exists()) {
            return found.isEmpty() ? Errors.WRONG_TYPE : NOTHING;
        }
        var small = size.applyAsInt(found.get()) <= SMALL;
        return ScanOptions.read(
                request,
                3,
                kind,
                options -> {
                    var page = new Page(options);
                    var count = small ? Integer.MAX_VALUE : options.count();
                    return page.answer(
                            Bytes.of(walk.walk(found.get(), place.getAsLong(), count, page)));
                });
    }
}
