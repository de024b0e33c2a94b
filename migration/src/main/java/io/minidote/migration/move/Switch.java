package io.minidote.migration.move;

import io.minidote.client.CommandFailed;
import io.minidote.state.Move;
import io.minidote.state.MoveFact.Phase;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Makes the new database the one that serves, or finishes an interrupted switch.
final class Switch {

    /// The wait for members when the result no longer depends on them.
    private static final Duration COURTESY = Duration.ofSeconds(2);

    private final Access source;
    private final Pair pair;
    private final DatabaseMove.Options options;
    private final Consumer<String> note;
    private final String id;
    private long attempt;

    Switch(Access source, Pair pair, DatabaseMove.Options options, Consumer<String> note) {
        this.source = source;
        this.pair = pair;
        this.options = options;
        this.note = note;
        id = pair.id();
    }

    /// @param command ends an interrupted switch
    /// @return the result in words
    /// @throws Stopped if no write was held
    String run(String command) throws Stopped {
        var isRefilled = new Refill(pair, note).run();
        if (pair.hasMoved()) {
            return isRefilled
                    ? "the restored shards serve again, with their data and users as of the switch"
                    : "the database has moved already";
        }
        if (pair.hasArrived()) {
            attempt = pair.from().states().getFirst().number("attempt");
            finish(command);
            return "the interrupted switch is finished";
        }
        pair.check(false);
        pair.requireEqualClocks();
        var carrier = prepare();
        note.accept("clients will be sent to " + String.join(", ", pair.to().addresses()));
        note.accept("holding the writes; after an interruption, run: " + command);
        var pause = new Deadline("--max-pause", options.pause());
        try {
            limit(pause);
            drain(carrier, pause);
        } catch (Stopped stopped) {
            throw stopped.with(cancel(command));
        } catch (CommandFailed failed) {
            throw new Stopped(String.valueOf(failed.getMessage())).with(cancel(command));
        }
        limit(null);
        var held = finish(command) - pause.began();
        return "switched; writes were held for %d ms".formatted(Duration.ofNanos(held).toMillis());
    }

    /// Does all that is possible while clients write.
    private Carrier prepare() throws Stopped {
        var timeout = new Deadline("--timeout", options.timeout());
        begin(timeout);
        var carrier = new Carrier(pair, note);
        carrier.complete(timeout);
        carrier.carryPatterns(timeout);
        carrier.carryShared();
        begin(timeout);
        if (!options.force()) {
            new ClientCheck(source, pair).run();
        }
        // A round takes as long as the changes of the one before it need.
        for (var last = options.timeout(); ; ) {
            var round = new Deadline("", options.pause());
            carrier.complete(timeout);
            var took = round.passed();
            if (took.compareTo(options.pause().dividedBy(10)) < 0 || took.compareTo(last) >= 0) {
                return carrier;
            }
            last = took;
        }
    }

    /// Begins an attempt, which also ends the hold of an interrupted one. Afterwards every member
    /// of both databases has answered, and has the data up to here.
    private void begin(Deadline timeout) throws Stopped {
        attempt = pair.claim(timeout);
        pair.from().step(Phase.PREPARED, attempt, id, List.of());
        pair.from().awaitAll(Phase.PREPARED, attempt, id, timeout);
        pair.to().awaitAll(Phase.FILLING, attempt, id, timeout);
    }

    private void limit(@Nullable Deadline deadline) {
        pair.members().forEach(member -> member.limit(deadline));
    }

    /// Holds the writes, and brings the last ones to every member of the new database.
    private void drain(Carrier carrier, Deadline pause) throws Stopped {
        pair.from().step(Phase.HELD, attempt, id, Move.words(pair.to().shards()));
        pair.from().awaitAll(Phase.HELD, attempt, id, pause);
        do {
            carrier.complete(pause);
        } while (carrier.staleKeys() > 0);
        pair.requireEqualClocks();
        carrier.carryPatterns(pause);
        carrier.carryShared();
        pair.to().step(Phase.SEALED, attempt, id, carrier.feeds());
        pair.to().awaitAll(Phase.SEALED, attempt, id, pause);
    }

    /// Lets the old database take writes again. That is safe, because only this attempt could have
    /// made the new one serve.
    ///
    /// @return the state of the databases, in words
    private String cancel(String command) {
        pair.close();
        var result = "nothing was switched, and the old database takes writes again";
        for (var i = 0; i < pair.from().size(); i++) {
            try {
                limit(new Deadline("", COURTESY.multipliedBy(5)));
                pair.from().part(i, i + 1).step(Phase.CANCELLED, attempt, id, List.of());
            } catch (Stopped | CommandFailed _) {
                result =
                        "nothing was switched, but %s may still hold its writes. Run: %s"
                                .formatted(pair.from().members().get(i), command);
            }
        }
        try {
            if (pair.to().states().stream().allMatch(it -> it.number("attempt") == attempt)) {
                pair.claim(new Deadline("", COURTESY));
            }
        } catch (Stopped | CommandFailed failed) {
            note.accept(
                    "the new database may take no changes until the next switch: "
                            + failed.getMessage());
        }
        return result;
    }

    /// Lets the new database serve, and then the old one redirect.
    ///
    /// @return the end of the hold, by [System#nanoTime]
    private long finish(String command) {
        var from = pair.from();
        var to = pair.to();
        try {
            var names = pair.formerNames();
            advance(to.part(0, 1), Phase.ARRIVED, names);
            advance(to, Phase.ARRIVED, names);
            awaitMembers(to, Phase.ARRIVED, "serves");
            options.publish().run();
            advance(from, Phase.MOVED, Move.words(to.shards()));
            var end = System.nanoTime();
            awaitMembers(from, Phase.MOVED, "redirects its clients");
            return end;
        } catch (Stopped stopped) {
            throw stopped.with(
                    "the switch is not finished, and the old database holds its writes. Run: "
                            + command);
        }
    }

    /// Takes a step at the shards that have not taken it.
    private void advance(Database database, Phase phase, List<String> words) throws Stopped {
        var states = database.states();
        var lacking = database.only(i -> !states.get(i).is(id, phase));
        lacking.step(phase, attempt, id, words);
    }

    private void awaitMembers(Database database, Phase phase, String verb) {
        var courtesy = new Deadline("", COURTESY);
        try {
            limit(courtesy);
            database.awaitAll(phase, attempt, id, courtesy);
        } catch (Stopped stopped) {
            database.close();
            note.accept("%s; it %s when it has caught up".formatted(stopped.getMessage(), verb));
        } finally {
            limit(null);
        }
    }
}
