package io.minidote.doors.redis.ingest;

import static io.minidote.doors.redis.command.CommandGroup.MINIDOTE;

import io.minidote.base.ByteReader;
import io.minidote.base.Bytes;
import io.minidote.base.MalformedBytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister.Operation;
import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.backup.RestoreCommands;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.data.Arrivals;
import io.minidote.doors.redis.data.Lifetimes;
import io.minidote.doors.redis.ingest.ImportBatch.Stored;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.types.RedisTypes;
import io.minidote.replica.RefusalCode;
import io.minidote.replica.Writing;
import io.minidote.shard.Slots;
import io.minidote.state.Bucket;
import io.minidote.state.ExpiryHold;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.function.BiFunction;

/// MINIDOTE.INGEST applies the items of Redis, each request as one [ImportBatch]. The position has
/// no meaning for the node.
public final class Ingest {

    /// The texts that are kept with an import.
    public enum Note {
        /// The comparison that the switch asks for.
        REQUEST,

        /// The importer's answer to it.
        REPORT,

        /// The earlier replicas of the import, whose last transactions may be missing here.
        FORMER;

        private Stored stored() {
            return Ingest.stored(name().toLowerCase(Locale.ROOT));
        }
    }

    /// The longest break after which an import that holds expiries can resume.
    private static final Duration LONGEST_BREAK = Duration.ofDays(1);

    private static final Stored POSITION = stored("position");
    private static final Stored REPLICA = stored("replica");
    private static final Stored SKIPPED = stored("skipped");

    private static final Stored HOLD = new Stored(ExpiryHold.KEY);

    public static final List<Command> COMMANDS =
            List.of(
                    MINIDOTE.container(
                            "minidote.ingest",
                            "The requests of `minidote import`, for users with all rights.",
                            Trait.OF_TOOLS),
                    MINIDOTE.help("minidote.ingest"),
                    row(
                            "state",
                            "Returns the position of the unfinished import, its number of skipped items, and the reason if it can't resume here.",
                            Ingest::state),
                    row(
                            "apply position next hold data …",
                            "Applies items and stores the next position, in one transaction. Content that expires after the time *hold* is kept; -1 for no hold. Returns the skipped items.",
                            (writing, request) -> atPosition(writing, request, Ingest::apply)),
                    row(
                            "clear position database cursor [slots]",
                            "Deletes some keys, expired ones included, and returns the next cursor. *slots* limits it to a bitmap of slots.",
                            (writing, request) -> atPosition(writing, request, Ingest::clear)),
                    row(
                            "digest cutoff database name …",
                            "Returns the checksum and the expiry of each named key, without the fields that expire by the time *cutoff*.",
                            Ingest::digest),
                    row(
                            "note REQUEST|REPORT|FORMER [text]",
                            "Returns or sets a text that the importer and the switch exchange.",
                            Ingest::note),
                    row("take", "Moves the import to this replica.", Ingest::take),
                    row("end", "Removes the position, the notes and the hold.", Ingest::end));

    private Ingest() {}

    private static Command row(String usage, String summary, Command.Changing changing) {
        return MINIDOTE.write(
                "minidote.ingest|" + usage,
                Command.Manner.TAKES,
                Keys.NONE,
                summary,
                "an import runs at one replica",
                (writing, request) ->
                        request.login().orElse(null) instanceof Login login
                                        && !login.mayEverything(ReadContext.of(writing))
                                ? new Answer.Failure(
                                        "NOPERM an import needs a user with all rights")
                                : changing.answer(writing, request),
                Fact.categories("admin"),
                Trait.ONLY_AT_HUBS,
                Trait.OF_TOOLS);
    }

    private static Stored stored(String name) {
        return new Stored(ExpiryHold.KEY.bucket(), Bytes.of(name));
    }

    private static Answer state(Writing writing, Request request) {
        return Answer.many(
                new Answer.Bulk(POSITION.get(writing)),
                Answer.number(skipped(writing)),
                Answer.bulk(obstacle(writing)));
    }

    private static long skipped(Writing writing) {
        return SKIPPED.get(writing).integer().orElse(0);
    }

    /// Another replica may not have the newest position, and would apply items again.
    private static String obstacle(Writing writing) {
        if (writing.conditions().isStrong()) {
            return "it has strong keys: add their rule after the import";
        }
        var replica = REPLICA.get(writing).text();
        if (!replica.isEmpty() && !replica.equals(writing.next().replica().toString())) {
            return "it runs at the replica " + replica;
        }
        return ExpiryHold.in(writing.read(ExpiryHold.KEY))
                .filter(hold -> hold.moment() != ExpiryHold.ONLY_WRITES)
                .filter(hold -> hold.until() <= writing.time().millis())
                .map(_ -> "it was interrupted for more than a day")
                .orElse("");
    }

    private static Answer atPosition(
            Writing writing, Request request, BiFunction<ImportBatch, Request, Answer> step) {
        var batch = ImportBatch.begin(writing, request, POSITION, request.word(2));
        if (batch.isEmpty()) {
            return ImportBatch.MISPLACED;
        }
        var obstacle = obstacle(writing);
        return obstacle.isEmpty()
                ? step.apply(batch.get(), request)
                : Answer.error("the import can't continue: " + obstacle);
    }

    private static Answer end(Writing writing, Request request) {
        List.of(POSITION, REPLICA, SKIPPED, HOLD).forEach(key -> key.put(writing, Bytes.EMPTY));
        for (var note : Note.values()) {
            note.stored().put(writing, Bytes.EMPTY);
        }
        return Answer.OK;
    }

    private static Answer note(Writing writing, Request request) {
        for (var note : Note.values()) {
            if (request.isKeyword(2, note.name()) && request.size() <= 4) {
                if (request.size() == 4 && POSITION.get(writing).length() > 0) {
                    note.stored().put(writing, request.word(3));
                }
                return new Answer.Bulk(note.stored().get(writing));
            }
        }
        return Errors.SYNTAX;
    }

    /// The earlier replica applies no more items once it has this update. A replica that has missed
    /// a TAKE still finds its own id, and assigns it again.
    private static Answer take(Writing writing, Request request) {
        if (POSITION.get(writing).length() > 0) {
            writing.conditions().allowMargin();
            var _ =
                    writing.update(
                            REPLICA.key(),
                            new Operation.Assign(Bytes.of(writing.next().replica().toString())));
        }
        return Answer.OK;
    }

    private static Answer digest(Writing writing, Request request) {
        var cutoff = request.word(2).integer();
        var wrong = Databases.wrongIndex(request, request.word(3));
        if (wrong.isPresent() || cutoff.isEmpty()) {
            return wrong.orElse(Errors.NOT_AN_INTEGER);
        }
        writing.conditions().holdExpiry(0); // the clock of the source decides
        var bucket = request.word(3);
        var digest = new ValueDigest(cutoff.getAsLong());
        var numbers = new ArrayList<Answer>();
        for (var key : request.from(4)) {
            RedisTypes.shown(writing.types(bucket, key))
                    .ifPresent(type -> add(digest, writing, new Key<>(bucket, key, type)));
            numbers.add(Answer.number(digest.end()));
            numbers.add(
                    Answer.number(
                            writing.read(new Key<>(bucket, key, Expiry.TYPE))
                                    .due()
                                    .orElse(Item.NEVER)));
        }
        return new Answer.Many(numbers);
    }

    private static <S extends Crdt<S, O, E>, O, E> void add(
            ValueDigest digest, Writing writing, Key<S, O, E> key) {
        digest.add(key.type(), writing.read(key));
    }

    private static Answer clear(ImportBatch batch, Request request) {
        var writing = batch.writing();
        var cursor = request.word(4).integer().orElse(-1);
        var wrong = Databases.wrongIndex(request, request.word(3));
        if (wrong.isPresent() || cursor < 0 || cursor >= Bucket.PLACES) {
            return wrong.orElse(Errors.NOT_AN_INTEGER);
        }
        writing.conditions().holdExpiry(0);
        var bucket = request.word(3);
        var keys = new ArrayList<Bytes>();
        var next = ImportBatch.nextKeys(writing.bucket(bucket), cursor, keys);
        var slots = request.size() > 5 ? BitSet.valueOf(request.word(5).asBuffer()) : null;
        if (slots != null) {
            keys.removeIf(key -> !slots.get(Slots.of(key)));
        }
        if (cursor == 0 && (slots == null || slots.get(0))) {
            Databases.dropIndexes(writing, List.of(bucket)); // they came from the first primary
        }
        for (var key : keys) {
            if (request.deleting().delete(writing, bucket, key) instanceof Answer.Failure failure) {
                return failure;
            }
        }
        return Answer.number(next);
    }

    private static Answer apply(ImportBatch batch, Request request) {
        var writing = batch.writing();
        var hold = request.word(4).integer();
        if (hold.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        RestoreCommands.requireRoom(request.from(5));
        if (hold.getAsLong() >= 0) {
            writing.conditions().holdExpiry(hold.getAsLong());
            var until = writing.time().millis() + LONGEST_BREAK.toMillis();
            HOLD.put(writing, new ExpiryHold(hold.getAsLong(), until).bytes());
        }
        batch.advance(request.word(3));
        REPLICA.put(writing, Bytes.of(writing.next().replica().toString()));
        try {
            return applyAll(
                    batch, request, new ByteReader(RestoreCommands.joined(request.from(5))));
        } catch (MalformedBytes
                | NoSuchElementException
                | IndexOutOfBoundsException
                | IllegalArgumentException _) {
            return Answer.error("the items are damaged, or of another release");
        }
    }

    /// A failure undoes the whole transaction.
    private static Answer applyAll(ImportBatch batch, Request request, ByteReader in) {
        var skipped = new ArrayList<String>();
        var writing = batch.writing();
        for (var item : fetched(writing, in)) {
            var obstacle = ItemCodec.obstacle(item, request.door().commands(), request.databases());
            if (obstacle.isPresent()) {
                skip(writing, request, item, obstacle.get(), skipped);
            } else if ((item instanceof Item.Data data ? write(writing, data) : call(batch, item))
                    instanceof Answer.Failure(var error)) {
                // A skipped removal would keep elements that the source has removed.
                if (item instanceof Item.Data
                        || batch.attempt().hasFailed()
                        || RefusalCode.TOOLARGE.marks(error)) {
                    return Answer.error(ItemCodec.name(item) + ": " + error);
                }
                skip(writing, request, item, error, skipped);
            }
        }
        SKIPPED.put(writing, Bytes.of(skipped(writing) + skipped.size()));
        return Answer.bulks(skipped);
    }

    /// Reads the items, and loads the places of their keys together: each is a cache miss.
    private static List<Item> fetched(Writing writing, ByteReader in) {
        var items = new ArrayList<Item>();
        var keys = new ArrayList<Bytes>();
        while (in.remaining() > 0) {
            var item = ItemCodec.read(in);
            items.add(item);
            if (item instanceof Item.Data data) {
                keys.add(data.key());
            }
        }
        if (keys.size() > 1) {
            writing.fetch(Bytes.of(items.getFirst().database()), keys);
        }
        return items;
    }

    /// Reports a key once, and leaves no part of it.
    private static void skip(
            Writing writing, Request request, Item item, String why, List<String> skipped) {
        if (item instanceof Item.Data data && data.continues()) {
            if (data.database() < 0 || data.database() >= request.databases()) {
                return;
            }
            var _ =
                    request.deleting()
                            .delete(writing, Databases.bucket(data.database()), data.key());
        }
        skipped.add(ItemCodec.name(item) + ": " + why);
    }

    /// Each piece sets the expiry, so a key that expires between two pieces leaves no rest.
    private static Answer write(Writing writing, Item.Data data) {
        var expires = data.expires() != Item.NEVER;
        if (expires && data.expires() <= writing.expiredUpTo()) {
            return Answer.OK;
        }
        var bucket = Databases.bucket(data.database());
        var answer =
                Arrivals.fromRedis(writing, bucket, data.key(), data.piece(), data.continues());
        return answer instanceof Answer.Failure
                ? answer
                : Lifetimes.give(
                        writing,
                        bucket,
                        data.key(),
                        expires
                                ? new Lifetimes.Life.Until(data.expires())
                                : Lifetimes.Life.DROPPED);
    }

    /// Redis also passes on reads that change its caches, such as PFCOUNT.
    private static Answer call(ImportBatch batch, Item item) {
        var answer =
                batch.call(Databases.bucket(item.database()), item.words(), Replay::of)
                        .orElse(Answer.OK);
        return answer instanceof Answer.ScriptFailure(var failure) ? failure : answer;
    }
}
