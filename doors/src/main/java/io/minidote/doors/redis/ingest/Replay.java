package io.minidote.doors.redis.ingest;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.pieces.Description;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Lifetimes;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Doubles;
import io.minidote.json.Arithmetic;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Runs the commands of a source with its results, where those of a client here would differ.
final class Replay {

    /// Gets the deliveries for which the source names no consumer, and is deleted at once.
    private static final Bytes NO_CONSUMER = Bytes.of("minidote:import");

    /// Redis before 7 begins each script so, because it may pass on the script and not its writes.
    private static final Bytes[] SEED = {
        Bytes.of("EVAL"), Bytes.of("math.randomseed(0)"), Bytes.of("0")
    };

    private Replay() {}

    /// @param usual the command as clients get it
    static Command.Changing of(Command command, Command.Changing usual) {
        return switch (command.fact(Fact.Differs.class)) {
            case SCORE -> (writing, request) -> increase(writing, request, usual);
            case SCORE_WITH_INCR ->
                    (writing, request) ->
                            hasIncr(request)
                                    ? increase(writing, request, usual)
                                    : usual.answer(writing, request);
            case LAST_ID -> (writing, request) -> setLast(writing, request, usual);
            case CLAIM -> (writing, request) -> claim(writing, request, usual);
            case PLACE_OF_GROUP -> (writing, request) -> place(writing, request, usual);
            case RANDOM_NUMBERS -> (writing, request) -> script(writing, request, usual);
            case NEW_DOCUMENT -> (writing, request) -> usual.answer(writing, withoutNx(request));
            case CLEARED_VALUE -> ValkeyScalars.of(null, usual);
            case SUM -> ValkeyScalars.of(Arithmetic.ADD, usual);
            case PRODUCT -> ValkeyScalars.of(Arithmetic.MULTIPLY, usual);
            case null -> usual;
        };
    }

    /// The source passes on only a JSON.SET that it has carried out. Redis deletes a document with
    /// its last member, so it may lack a key that is `{}` here.
    private static Request withoutNx(Request request) {
        return request.size() == 5 && request.isKeyword(4, "NX")
                ? request.with(request.from(0).subList(0, 4))
                : request;
    }

    private static boolean hasIncr(Request request) {
        return IntStream.range(2, Math.min(6, request.size()))
                .anyMatch(i -> request.isKeyword(i, "INCR"));
    }

    /// Minidote adds increments exactly. Redis rounds after each one.
    private static Answer increase(Writing writing, Request request, Command.Changing usual) {

        var key = new Key<>(request.bucket(), request.word(1), ScoredSet.TYPE);
        var member = request.word(request.size() - 1);
        var before = writing.read(key).score(member).orElse(0);
        var answer = usual.answer(writing, request);
        if (!(answer instanceof Answer.Real(var exact))) {
            return answer;
        }
        var rounded = before + Doubles.read(request.word(request.size() - 2)).orElseThrow();
        return rounded == exact
                ? answer
                : update(
                        writing,
                        key,
                        List.of(
                                new ScoredSet.Operation.Add(
                                        Map.of(member, new ScoredSet.Score(rounded)))));
    }

    /// The last id goes back only in a new stream, so the stream is copied.
    private static Answer setLast(Writing writing, Request request, Command.Changing usual) {
        var key = stream(request, 1);
        var stream = writing.read(key);
        var id = StreamId.parse(request.word(2), 0).orElse(StreamId.GREATEST);
        if (id.compareTo(stream.lastId()) >= 0
                || stream.countBelow(id.next().orElseThrow()) < stream.size()) {
            return usual.answer(writing, request);
        }
        var due = Lifetimes.due(ReadContext.of(writing), request.bucket(), request.word(1));
        var copy = new ArrayList<StreamOperation>(List.of(new StreamOperation.Reset()));
        for (var operation :
                Description.copy(EntryStream.TYPE, stream, Capability.PLAIN_LEVEL).orElseThrow()) {
            copy.add(
                    operation instanceof StreamOperation.SetLast(var last, var added)
                                    && last.compareTo(id) > 0
                            ? new StreamOperation.SetLast(id, added)
                            : operation);
        }
        writing.copies(stream.weight());
        var answer = update(writing, key, copy);
        if (due.isPresent() && !(answer instanceof Answer.Failure)) {
            answer =
                    Lifetimes.give(
                            writing,
                            request.bucket(),
                            request.word(1),
                            new Lifetimes.Life.Until(due.getAsLong()));
        }
        return answer instanceof Answer.Failure ? answer : usual.answer(writing, request);
    }

    /// XREADGROUP arrives as XCLAIM with LASTID, so the entries count as read, not as skipped.
    private static Answer claim(Writing writing, Request request, Command.Changing usual) {
        var key = stream(request, 1);
        var name = request.word(2);
        var last = ahead(writing.read(key), name, request.word(request.size() - 1));
        if (request.isKeyword(request.size() - 2, "LASTID")
                && last.isPresent()
                && update(
                                writing,
                                key,
                                List.of(
                                        new StreamOperation.MarkDelivered(
                                                name, request.word(3), last.get())))
                        instanceof Answer.Failure failure) {
            return failure;
        }
        return usual.answer(writing, request);
    }

    /// A group with ENTRIESREAD has read the entries up to its place.
    private static Answer place(Writing writing, Request request, Command.Changing usual) {
        var hasRead =
                IntStream.range(5, request.size() - 1)
                        .anyMatch(i ->
                                request.isKeyword(i, "ENTRIESREAD")
                                        && request.word(i + 1).integer().orElse(-1) >= 0);
        if (!hasRead) {
            return usual.answer(writing, request);
        }
        var key = stream(request, 2);
        var name = request.word(3);
        var last = ahead(writing.read(key), name, request.word(4));
        return request.isKeyword(1, "SETID") && last.isPresent()
                ? update(writing, key, read(name, last.get()))
                : begin(writing, request, usual);
    }

    /// The id in a word, if it lies after the place of a group.
    private static Optional<StreamId> ahead(EntryStream stream, Bytes group, Bytes word) {
        return stream.group(group)
                .flatMap(found ->
                        StreamId.parse(word, 0).filter(id -> id.compareTo(found.last()) > 0));
    }

    /// Creates a group, or moves it back.
    private static Answer begin(Writing writing, Request request, Command.Changing usual) {
        var key = stream(request, 2);
        var name = request.word(3);
        var before = writing.read(key).group(name);
        if (before.filter(
                        group ->
                                !group.isFresh()
                                        && request.word(4).text().equals(group.last().toString()))
                .isPresent()) {
            return Answer.OK; // the XCLAIM before it has done the work
        }
        var answer = usual.answer(writing, request);
        if (answer instanceof Answer.Failure) {
            return answer;
        }
        var last = writing.read(key).group(name).orElseThrow().last();
        var operations =
                new ArrayList<StreamOperation>(
                        before.isEmpty()
                                ? List.of(
                                        new StreamOperation.DestroyGroup(name),
                                        new StreamOperation.RestoreGroup(name))
                                : List.of(new StreamOperation.MoveGroup(name, StreamId.ZERO)));
        operations.addAll(read(name, last));
        return update(writing, key, operations);
    }

    private static List<StreamOperation> read(Bytes group, StreamId upTo) {
        return List.of(
                new StreamOperation.MarkDelivered(group, NO_CONSUMER, upTo),
                new StreamOperation.DeleteConsumer(group, NO_CONSUMER));
    }

    private static Answer script(Writing writing, Request request, Command.Changing usual) {
        var eval = request.door().commands().asked(SEED).flatMap(Command::changing).orElseThrow();
        var _ = eval.answer(writing, request.with(List.of(SEED)));
        return usual.answer(writing, request);
    }

    private static Key<EntryStream, StreamOperation, StreamEffect> stream(
            Request request, int word) {
        return new Key<>(request.bucket(), request.word(word), EntryStream.TYPE);
    }

    static <S extends Crdt<S, O, E>, O, E> Answer update(
            Writing writing, Key<S, O, E> key, List<? extends O> operations) {
        for (var operation : operations) {
            if (writing.update(key, operation) instanceof Prepared.Refused<E>(var why)) {
                return Answer.error(why);
            }
        }
        return Answer.OK;
    }
}
