package io.minidote.doors.redis.data;

import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Lifetimes.Ending;
import io.minidote.doors.redis.data.Lifetimes.Life;
import io.minidote.doors.redis.data.Lifetimes.Time;
import io.minidote.doors.redis.protocol.Answer;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The options of SET, MSETEX and GETEX: conditions, the reply, and the expiry.
///
/// @param onlyNew NX: the key must not exist
/// @param onlyOld XX: the key must exist
/// @param getting GET: the reply is the old value
/// @param life the expiry if there is no `time`
/// @param time the expiry as given in the request
record StringOptions(
        boolean onlyNew,
        boolean onlyOld,
        @Nullable ValueCondition condition,
        boolean getting,
        Life life,
        @Nullable Time time) {

    /// Empty if the options are invalid.
    static Optional<StringOptions> ofSet(Request request) {
        return parse(request, 3, true);
    }

    /// Empty if the options are invalid.
    static Optional<StringOptions> ofGetAndExpire(Request request) {
        return parse(request, 2, false);
    }

    /// An option may be repeated, but not be combined with another of its kind.
    static Optional<StringOptions> parse(Request request, int from, boolean sets) {
        var when = "";
        var lives = "";
        var getting = false;
        var life = sets ? Life.DROPPED : Life.KEPT;
        ValueCondition condition = null;
        Time time = null;
        var at = from;
        while (at < request.size()) {
            var option = request.keyword(at++);
            var mayLive = lives.isEmpty() || lives.equals(option);
            var mayCheck = sets && (when.isEmpty() || when.equals(option));
            if (mayLive && isTime(option) && at < request.size()) {
                lives = option;
                time = Time.of(option, request.word(at++));
            } else if (mayCheck && (option.equals("NX") || option.equals("XX"))) {
                when = option;
            } else if (mayLive && option.equals(sets ? "KEEPTTL" : "PERSIST")) {
                lives = option;
                life = sets ? Life.KEPT : Life.ENDLESS;
            } else if (sets && option.equals("GET")) {
                getting = true;
            } else if (mayCheck && ValueCondition.OPTIONS.contains(option) && at < request.size()) {
                when = option;
                condition = new ValueCondition(option, request.word(at++));
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(
                new StringOptions(
                        when.equals("NX"), when.equals("XX"), condition, getting, life, time));
    }

    /// Whether a time follows this option.
    static boolean isTime(String option) {
        return option.equals("EX")
                || option.equals("PX")
                || option.equals("EXAT")
                || option.equals("PXAT");
    }

    /// Whether NX and XX allow the update of a key.
    boolean allows(boolean exists) {
        return exists ? !onlyNew : !onlyOld;
    }

    /// Calls `then` with the expiry, or returns an error if it is invalid.
    ///
    /// @param command the name in an error
    Answer living(String command, long now, Function<Life, Answer> then) {
        return living(time, life, command, now, then);
    }

    static Answer living(
            @Nullable Time time, Life life, String command, long now, Function<Life, Answer> then) {
        if (time == null) {
            return then.apply(life);
        }
        return switch (time.ending(command, now)) {
            case Ending.Malformed(var why) -> why;
            case Ending.At(var millis) -> then.apply(new Life.Until(millis));
        };
    }
}
