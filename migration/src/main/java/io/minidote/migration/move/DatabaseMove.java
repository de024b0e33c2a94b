package io.minidote.migration.move;

import io.minidote.state.MoveFact.Phase;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// `minidote import` with a Minidote database as its source.
///
/// Each method returns its result in words, or throws a [io.minidote.client.CommandFailed] that
/// tells the state of both databases.
///
/// @param command the command line for `--switch` or `--abandon`, for messages
/// @param note receives the progress
public record DatabaseMove(
        Access source, Access target, UnaryOperator<String> command, Consumer<String> note) {

    /// The wait for a node that has just been started.
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /// @param timeout the wait for all members and for a small lag, before writes are held
    /// @param pause the maximum time for which writes are held in vain
    /// @param publish runs when the new database serves, before the old one redirects
    /// @param force whether the login of the source may fail at the new addresses
    public record Options(Duration timeout, Duration pause, Runnable publish, boolean force) {}

    /// Copies the database, and follows it until the switch.
    public String follow(boolean flush) throws InterruptedException {
        try (var pair = awaitPair()) {
            pair.reportTo(note);
            new Following(pair, note).run(flush);
            return "the database has moved";
        } catch (Stopped stopped) {
            throw stopped.with("nothing was switched, and --follow can be repeated");
        }
    }

    private Pair awaitPair() throws Stopped, InterruptedException {
        var deadline = new Deadline("", PATIENCE);
        for (var isFirst = true; ; isFirst = false) {
            try {
                return Pair.find(source, target);
            } catch (Stopped stopped) {
                if (stopped.cause != Stopped.Cause.LOADING || deadline.isOver()) {
                    throw stopped;
                }
                if (isFirst) {
                    note.accept("waiting: " + stopped.getMessage());
                }
                Thread.sleep(Following.RETRY);
            }
        }
    }

    public String switchOver(Options options) {
        try (var pair = Pair.find(source, target)) {
            pair.reportTo(note);
            return new Switch(source, pair, options, note).run(command.apply("--switch"));
        } catch (Stopped stopped) {
            throw stopped.with(oldState());
        }
    }

    /// The state after a command that has held no write itself.
    private String oldState() {
        try (var from = Database.find(source, "old")) {
            var states = from.states();
            if (states.stream().noneMatch(it -> it.phase() == Phase.HELD)) {
                return states.stream().anyMatch(it -> it.phase() == Phase.MOVED)
                        ? "the old database redirects its clients"
                        : "nothing was switched";
            }
            var advice =
                    "the old database holds its writes since an interrupted switch. Run: "
                            + command.apply("--switch");
            return states.stream().anyMatch(it -> it.phase() == Phase.MOVED)
                    ? advice
                    : advice
                            + ". If the new database is lost for good, run: %s --force"
                                    .formatted(command.apply("--abandon"));
        } catch (Stopped _) {
            return "this command has switched nothing";
        }
    }

    /// Ends the move. The old database takes writes, and the new one serves the data that it has.
    ///
    /// @param force whether a hold also ends if the new database serves, or can't be asked
    public String abandon(boolean force) {
        try {
            return new Abandonment(source, force).run(target);
        } catch (Stopped stopped) {
            throw stopped.with(oldState());
        }
    }

    /// The same if only the old or the new database is named. Empty if it takes part in no move.
    public static Optional<String> abandon(Access named, boolean force) {
        try {
            return new Abandonment(named, force).runAlone();
        } catch (Stopped stopped) {
            if (stopped.cause != Stopped.Cause.EARLIER_RELEASE) {
                throw stopped.with(
                        "the move is not abandoned. If its new database is lost for good, add --force");
            }
            return Optional.empty();
        }
    }
}
