package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.GENERIC;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Extent;
import io.minidote.crdt.Key;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// DUMP and RESTORE: a client reads the content of a key as bytes, and writes it to this or another
/// server.
public final class Dumps {

    /// The index of RESTORE's payload among its words.
    private static final int PAYLOAD = 3;

    public static final List<Command> COMMANDS =
            List.of(
                    GENERIC.read(
                            "dump key",
                            Manner.READS,
                            Keys.ONE,
                            "Returns the value of a key as bytes for RESTORE, without its expiry.",
                            Dumps::dump,
                            ReadWork.WEIGHED),
                    GENERIC.write(
                            "restore key milliseconds payload [REPLACE] [ABSTTL] [IDLETIME seconds]"
                                    + " [FREQ frequency]",
                            Manner.ADDS,
                            Keys.ONE.as(KeyAccess.REPLACED),
                            "Restores a value of DUMP, of Minidote or Redis, with a time to live; 0: "
                                    + "no expiry. IDLETIME and FREQ have no effect.",
                            "as COPY: the newest replacement wins; concurrent adds survive",
                            Dumps::restore,
                            Fact.categories("dangerous"),
                            new Fact.Decoding(PAYLOAD, RestoredValue::of),
                            KeyEvent.storing("restore").copying("del")));

    private static final Answer BUSY =
            new Answer.Failure("BUSYKEY Target key name already exists.");
    public static final Answer NOT_WHOLE =
            Answer.error("DUMP payload version or checksum are wrong");

    private Dumps() {}

    private static Answer dump(ReadContext context, Request request) {
        var items = new ArrayList<Payload.Item<?, ?, ?>>();
        for (var type : context.types(request.bucket(), request.word(1))) {
            items.add(item(context, new Key<>(request.bucket(), request.word(1), type)));
        }
        if (items.isEmpty()) {
            return Answer.NIL;
        }
        var uncopied = new ArrayList<Payload.Item<?, ?, ?>>();
        var payload = Payload.writeValues(items, uncopied::add);
        return uncopied.isEmpty()
                ? new Answer.Bulk(payload)
                : Copies.notCopied(uncopied.getFirst().type(), request.word(1));
    }

    private static <S extends Crdt<S, O, E>, O, E> Payload.Item<S, O, E> item(
            ReadContext context, Key<S, O, E> key) {
        var object = context.read(key);
        Charges.bytes(2 * Extent.ofCopy(object));
        return new Payload.Item<>(key.type(), object);
    }

    private static Answer restore(Writing writing, Request request) {
        var replacing = false;
        var until = false;
        var used = ""; // IDLETIME or FREQ, which exclude each other
        var options = new OptionReader(request, 4);
        while (options.hasNext()) {
            var word = options.nextKeyword();
            if (word.equals("REPLACE")) {
                replacing = true;
            } else if (word.equals("ABSTTL")) {
                until = true;
            } else if ((word.equals("IDLETIME") || word.equals("FREQ"))
                    && (used.isEmpty() || used.equals(word))
                    && options.hasNext()) {
                used = word;
                checkUse(word, options);
            } else {
                options.fail(Errors.SYNTAX);
            }
        }
        return options.failure().isPresent()
                ? options.failure().get()
                : restore(writing, request, replacing, until);
    }

    /// Checks the value of IDLETIME or FREQ.
    private static void checkUse(String word, OptionReader options) {
        var n = options.nextInteger();
        if (word.equals("IDLETIME") && n < 0) {
            options.fail("Invalid IDLETIME value, must be >= 0");
        } else if (word.equals("FREQ") && (n < 0 || n > 255)) {
            options.fail("Invalid FREQ value, must be >= 0 and <= 255");
        }
    }

    private static Answer restore(
            Writing writing, Request request, boolean replacing, boolean until) {
        if (!replacing && !writing.types(request.bucket(), request.word(1)).isEmpty()) {
            return BUSY;
        }
        var millis = request.word(2).integer();
        if (millis.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        if (millis.getAsLong() < 0) {
            return Answer.error("Invalid TTL value, must be >= 0");
        }
        var life = life(writing, millis.getAsLong(), until);
        var value =
                request.decoded() instanceof RestoredValue ahead
                        ? ahead
                        : RestoredValue.of(request.word(PAYLOAD));
        return switch (value) {
            case RestoredValue.Invalid(var why) -> why;
            case RestoredValue.FromRedis(var pieces) ->
                    KeySpace.replace(
                            writing,
                            request.bucket(),
                            request.word(1),
                            () -> restore(writing, request, pieces, life));
            case RestoredValue.Copied(var items) ->
                    restore(writing, request.bucket(), request.word(1), items, life);
        };
    }

    private static Lifetimes.Life life(Writing writing, long millis, boolean until) {
        var now = until ? 0 : writing.time().millis();
        return millis == 0
                ? Lifetimes.Life.DROPPED
                : new Lifetimes.Life.Until(millis + Math.min(now, Long.MAX_VALUE - millis));
    }

    /// Restores a payload of Redis.
    private static Answer restore(
            Writing writing, Request request, List<Piece> pieces, Lifetimes.Life life) {
        var bucket = request.bucket();
        var key = request.word(1);
        for (var i = 0; i < pieces.size(); i++) {
            if (Arrivals.fromRedis(writing, bucket, key, pieces.get(i), i > 0)
                    instanceof Answer.Failure failure) {
                return failure;
            }
        }
        return Lifetimes.give(writing, bucket, key, life);
    }

    private static Answer restore(
            Writing writing,
            Bytes bucket,
            Bytes key,
            List<Payload.Item<?, ?, ?>> items,
            Lifetimes.Life life) {
        var content = new Copies.Content(key, items, OptionalLong.empty());
        var made = content.replace(writing, bucket, key);
        return made instanceof Answer.Failure ? made : Lifetimes.give(writing, bucket, key, life);
    }
}
