package io.minidote.migration.move;

import io.minidote.state.MoveFact.Phase;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// `minidote import` with a Minidote database as its source.
///
/// Each method returns its result in words, or throws a [io.minidote.client.CommandFailed] that
/// tells the state of both databases.
///
/// @param note receives the progress
public record DatabaseMove(Access source, Access target, Consumer<String> note) {

    /// The wait for a node that has just been started, or for the members of a shard.
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /// @param timeout the wait for all members and for a small lag, before writes are held
    /// @param pause the maximum time for which writes are held in vain
    /// @param publish runs when the new database serves, before the old one redirects
    public record Options(Duration timeout, Duration pause, Runnable publish) {}

    /// Copies the database, and follows it until the switch.
    public String follow(boolean flush) throws InterruptedException {
        try (var pair = awaitPair()) {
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
            return new Switch(pair, options, note).run(command());
        } catch (Stopped stopped) {
            throw stopped.with(oldState());
        }
    }

    private String command() {
        return "minidote import --switch redis://%s:%d --at %s:%d (with the same login)"
                .formatted(source.host(), source.port(), target.host(), target.port());
    }

    /// The state after a command that has held no write itself.
    private String oldState() {
        try (var from = Database.find(source, "old")) {
            var states = from.states();
            var held = states.stream().filter(it -> it.phase() == Phase.HELD).findFirst();
            if (held.isEmpty()) {
                return "nothing was switched";
            }
            var advice =
                    "the old database holds its writes since an interrupted switch. Run: "
                            + command();
            return states.stream().anyMatch(it -> it.phase() == Phase.MOVED)
                    ? advice
                    : advice
                            + ". If the new database is lost for good, send each old shard: %s STEP CANCELLED %d %s"
                                    .formatted(
                                            Member.MOVE,
                                            held.get().number("attempt"),
                                            held.get().text("id"));
        } catch (Stopped _) {
            return "this command has switched nothing";
        }
    }

    /// Ends the move. The old database takes writes, and the new one serves the data that it has.
    public String abandon() {
        try (var pair = Pair.find(source, target)) {
            if (pair.hasArrived() || pair.hasMoved()) {
                throw new Stopped("the new database serves already")
                        .with("if the switch was interrupted, run: " + command());
            }
            if (!pair.to().states().getFirst().text("id").equals(pair.id())) {
                return "these databases have no unfinished move";
            }
            var attempt = pair.claim(new Deadline("", PATIENCE));
            pair.from().step(Phase.PREPARED, attempt, pair.id(), List.of());
            var _ = pair.from().call(List.of(Member.MOVE, "DROP"));
            pair.to().step(Phase.CANCELLED, attempt, pair.id(), List.of());
            return "the move is abandoned, and the old database takes writes";
        } catch (Stopped stopped) {
            throw stopped.with(oldState());
        }
    }

    /// Ends a move without its old database, if the first shard is being filled.
    public static void abandon(Access target) {
        try (var to = Database.find(target, "new")) {
            var first = to.states().getFirst();
            if (first.phase() == Phase.FILLING || first.phase() == Phase.SEALED) {
                var id = first.text("id");
                var attempt = Pair.claim(to, Pair.highest(to) + 1, id, new Deadline("", PATIENCE));
                to.step(Phase.CANCELLED, attempt, id, List.of());
            }
        } catch (Stopped stopped) {
            if (stopped.cause != Stopped.Cause.EARLIER_RELEASE) {
                throw stopped.with("the move is not abandoned");
            }
        }
    }
}
