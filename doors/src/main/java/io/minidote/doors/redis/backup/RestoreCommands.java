package io.minidote.doors.redis.backup;

import static io.minidote.doors.redis.command.CommandGroup.MINIDOTE;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.data.Arrivals;
import io.minidote.doors.redis.data.Lifetimes;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.StarterData;
import io.minidote.replica.Writing;
import java.math.BigInteger;
import java.util.List;

/// MINIDOTE.IMPORT gives a key the data that MINIDOTE.EXPORT returned. MINIDOTE.CLEAR empties a
/// key.
///
/// The data becomes operations of this replica; no state is copied. So it can be imported into any
/// cluster, and brings back no replica ids.
public final class RestoreCommands {

    public static final List<Command> COMMANDS =
            List.of(
                    MINIDOTE.write(
                            "minidote.import bucket key expires data …",
                            Command.Manner.ADDS,
                            Keys.SECOND.behindBucket(1).as(KeyAccess.CHANGED),
                            "Gives a key the data that MINIDOTE.EXPORT returned, in place of what it holds."
                                    + " A later portion of a key adds to the earlier ones. *expires* is a time in"
                                    + " milliseconds, or 0. Several *data* are joined. Answers INCOMPLETE if a"
                                    + " set_2p in a map_go refuses removed elements.",
                            "replaces what this replica has seen; concurrent updates survive, except at a key with a set_2p",
                            RestoreCommands::restore,
                            Fact.categories("admin"),
                            Trait.ONLY_AT_HUBS,
                            Trait.OF_TOOLS),
                    MINIDOTE.write(
                            "minidote.clear bucket key [bytes]",
                            Command.Manner.TAKES,
                            Keys.SECOND.behindBucket(1).as(KeyAccess.CHANGED),
                            "Empties a key of any type, for `minidote restore`. Answers KEPT if a set remains"
                                    + " that nothing can empty. *bytes* limits the transaction: repeat the"
                                    + " command while it answers MORE.",
                            "as DEL; as MINIDOTE.DEL with *bytes*, and at a key with a set_2p",
                            RestoreCommands::clear,
                            Fact.categories("admin"),
                            Trait.ONLY_AT_HUBS,
                            Trait.OF_TOOLS));

    static final Answer MORE = new Answer.Status("MORE");
    private static final Answer KEPT = new Answer.Status("KEPT");
    private static final Answer INCOMPLETE = new Answer.Status("INCOMPLETE");

    private RestoreCommands() {}

    private static Answer clear(Writing writing, Request request) {
        if (request.size() > 4) {
            return Errors.SYNTAX;
        }
        var bucket = request.word(1);
        var key = request.word(2);
        var isLimited = request.size() == 4;
        var room = isLimited ? request.word(3).integer().orElse(0) : Long.MAX_VALUE;
        if (room < 1) {
            return Errors.NOT_AN_INTEGER;
        }
        var wins = isLimited || request.deleting().wins(writing, bucket, key);
        var answer = new Clearing(writing, bucket, key, room).clear(BigInteger.ZERO, wins);
        return answer.equals(Answer.OK) && !writing.types(bucket, key).isEmpty() ? KEPT : answer;
    }

    private static Answer restore(Writing writing, Request request) {
        var due = request.word(3).integer().orElse(-1);
        if (due < 0) {
            return Errors.NOT_AN_INTEGER;
        }
        requireRoom(request.from(4));
        var at = StarterData.ofBackup(request.word(1), request.word(2));
        return Portion.read(joined(request.from(4)))
                .map(portion -> restore(writing, at.bucket(), at.key(), due, portion))
                .orElseGet(() ->
                        Answer.error("the data of this key is damaged, or of an unknown version"));
    }

    /// Joins data that was split to fit the limit of an argument.
    public static Bytes joined(List<Bytes> words) {
        if (words.size() == 1) {
            return words.getFirst();
        }
        Charges.bytes(words.stream().mapToLong(Bytes::length).sum());
        return ByteWriter.joined(words.toArray(Bytes[]::new));
    }

    /// Precedes the writing of some data.
    public static void requireRoom(List<Bytes> data) {
        Charges.report(Price.PORTION, 0, data.stream().mapToLong(Bytes::length).sum());
    }

    /// Each portion sets the expiry, so a key that expires between two portions leaves no rest.
    private static Answer restore(
            Writing writing, Bytes bucket, Bytes key, long due, Portion portion) {
        writing.conditions().markAsLoad();
        if (!portion.continues()) {
            var wins =
                    portion.pieces().stream().anyMatch(piece -> piece.type() == TwoPhaseSet.TYPE);
            var cleared =
                    new Clearing(writing, bucket, key, Long.MAX_VALUE)
                            .clear(portion.boundedValue().orElse(BigInteger.ZERO), wins);
            if (cleared instanceof Answer.Failure) {
                return cleared;
            }
        }
        var isOver = due > 0 && due <= writing.expiredUpTo();
        var answer = Answer.OK;
        for (var piece : portion.joinedPieces()) {
            if (piece.type() == BoundedCounter.TYPE
                    || isOver && piece.path().getFirst().type().reset().isPresent()) {
                continue;
            }
            if (add(writing, bucket, key, piece) instanceof Answer.Failure failure) {
                if (piece.type() != TwoPhaseSet.TYPE) {
                    return failure;
                }
                piece.singles().forEach(single -> add(writing, bucket, key, single));
                answer = INCOMPLETE;
            }
        }
        var life = due == 0 ? Lifetimes.Life.DROPPED : new Lifetimes.Life.Until(due);
        return !isOver
                        && Lifetimes.give(writing, bucket, key, life)
                                instanceof Answer.Failure failure
                ? failure
                : answer;
    }

    private static Answer add(Writing writing, Bytes bucket, Bytes key, Piece piece) {
        if (piece.isConcurrent()) {
            return Answer.error(
                    "a register_mv has %d concurrent values, of which one must be assigned: %s"
                            .formatted(
                                    piece.words().size(),
                                    Errors.shortened(piece.words().toString())));
        }
        return Arrivals.run(
                writing, bucket, key, piece.changes(new Pieces.Target(writing.level(), -1)));
    }
}
