package io.minidote.migration.load;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// How far the clock of a server is ahead of this machine's. An expiry is a time of day, so a
/// server whose clock is ahead drops keys that are alive.
///
/// The delay of the reply leaves the range from `least` to `most`.
public record ServerClock(Duration least, Duration most) {

    /// The default of `clock.max-drift`.
    private static final Duration TOLERANCE = Duration.ofMinutes(1);

    /// @param reply to TIME, which has just arrived
    public static ServerClock of(Instant asked, Reply reply) {
        var words = reply.texts();
        var time =
                Instant.ofEpochSecond(
                        Long.parseLong(words.get(0)), 1_000 * Long.parseLong(words.get(1)));
        return new ServerClock(
                Duration.between(Instant.now(), time), Duration.between(asked, time));
    }

    /// Passes if the user may not ask for the time.
    ///
    /// @throws CommandFailed if the clock of the server is ahead
    public static void requireNotAhead(RespConnection server, String name) {
        try {
            var asked = Instant.now();
            if (server.call("TIME") instanceof Reply.Many reply) {
                var fault = of(asked, reply).fault(name);
                if (fault.isPresent()) {
                    throw new CommandFailed(ExitCode.FAILED, fault.get() + "; nothing was changed");
                }
            }
        } catch (IOException lost) {
            throw CommandFailed.lost(lost, "nothing was changed");
        }
    }

    /// The error if this clock is ahead of this machine's.
    public Optional<String> fault(String name) {
        return fault(name, least, "this machine", TOLERANCE);
    }

    /// The error if this clock is ahead of another one by more than `tolerance`.
    public Optional<String> fault(
            String name, ServerClock other, String otherName, Duration tolerance) {
        return fault(name, least.minus(other.most), otherName, tolerance);
    }

    private static Optional<String> fault(
            String name, Duration ahead, String otherName, Duration tolerance) {
        return ahead.compareTo(tolerance) <= 0
                ? Optional.empty()
                : Optional.of(
                        "the clock of %s is %d s ahead of that of %s, so keys with an expiry would be lost: correct the wrong clock"
                                .formatted(name, ahead.toSeconds(), otherName));
    }
}
