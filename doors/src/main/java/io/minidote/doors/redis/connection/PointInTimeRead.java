package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.codec.SessionToken;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Action;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.shard.ShardMap;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import io.minidote.state.View;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The arguments of MINIDOTE.AT: an earlier moment, and a command that reads it.
sealed interface PointInTimeRead {

    /// Numbers below this are seconds since 1970, up to the year 5138; all others are milliseconds,
    /// from March 1973 on.
    long FIRST_MILLIS = 100_000_000_000L;

    /// @param answer makes the reply from the view of that moment
    record Question(PointInTime then, Scope scope, Function<View, Answer> answer)
            implements PointInTimeRead {}

    record Wrong(Answer why) implements PointInTimeRead {}

    static PointInTimeRead of(Request request, BackupReads exports) {
        return switch (moment(request.word(1), request.door().shards())) {
            case Decoded.Malformed<PointInTime> nonsense ->
                    new Wrong(Answer.error("this is no moment: " + nonsense));
            case Decoded.Value<PointInTime>(var then) ->
                    request.size() == 2
                            ? new Question(then, Scope.of(List.of()), PointInTimeRead::clock)
                            : of(then, request.checkedBehind(2), exports);
        };
    }

    /// Parses a clock or a time. The text of a clock begins with a letter, except that of the empty
    /// clock.
    static Decoded<PointInTime> moment(Bytes word, @Nullable ShardMap shards) {
        var text = word.text();
        if (text.equals("0") || text.isEmpty() || text.charAt(0) < '0' || text.charAt(0) > '9') {
            return switch (SessionToken.parse(shards, text)) {
                case Decoded.Value<VectorClock>(var clock) ->
                        new Decoded.Value<>(new PointInTime.Had(clock));
                case Decoded.Malformed<VectorClock>(var offset, var expected, var found) ->
                        new Decoded.Malformed<>(offset, expected, found);
            };
        }
        try {
            var number = word.integer();
            return new Decoded.Value<>(
                    new PointInTime.At(
                            number.isPresent() ? at(number.getAsLong()) : Instant.parse(text)));
        } catch (DateTimeException _) {
            return new Decoded.Malformed<>(
                    0,
                    "a time, such as 2026-01-31T08:30:00Z, or in seconds or milliseconds since 1970",
                    "'" + text + "'");
        }
    }

    /// The last millisecond of a second, so that the read includes changes made within that second;
    /// or the given millisecond.
    private static Instant at(long number) {
        return number < FIRST_MILLIS
                ? Instant.ofEpochSecond(number).plusMillis(999)
                : Instant.ofEpochMilli(number);
    }

    private static Answer clock(View view) {
        return Answer.bulk(ClockText.print(view.membership().abridged(view.clock())));
    }

    private static PointInTimeRead of(PointInTime then, Request request, BackupReads exports) {
        var words = request.from(0);
        var found = request.door().commands().asked(request);
        if (found.isEmpty()) {
            return new Wrong(Errors.unknownCommand(request));
        }
        var command = found.get();
        if (!command.takes(request.size())) {
            return new Wrong(Errors.wrongArity(command.name()));
        }
        if (command.has(Trait.EXPORTS) && request.keyword(1).equals("BEGIN")) {
            return new Question(then, Scope.ALL, view -> exports.begin(request, view));
        }
        var scope = command.keys().in(words).map(Scope::of).orElse(Scope.ALL);
        return switch (command.action()) {
            case Action.Read(var reading) ->
                    question(then, command.hasKeys() ? scope : Scope.ALL, reading, request);
            case Action.ReadAll(var looking) -> question(then, Scope.ALL, looking, request);
            case Action.Talk _, Action.Write _, Action.Flow _, Action.Contain _, Action.Refuse _ ->
                    new Wrong(
                            Answer.error(
                                    "MINIDOTE.AT takes a command that only looks at data, not "
                                            + command.spoken()));
        };
    }

    private static Question question(
            PointInTime then, Scope scope, Command.Reading reading, Request request) {
        return new Question(
                then, scope, view -> reading.answer(ReadContext.atTimeOf(view), request));
    }
}
