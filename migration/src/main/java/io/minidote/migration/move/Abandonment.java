package io.minidote.migration.move;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.state.Move;
import io.minidote.state.MoveFact.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Ends a move, so that the old database takes writes.
///
/// A hold may end only if its new database has not begun to serve. That database is looked for at
/// `--at`, and at the address that the hold has recorded. If only other databases answer there, it
/// has been replaced.
///
/// @param force whether a hold also ends if the new database serves, or can't be asked
record Abandonment(Access source, boolean force) {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String DONE = "the move is abandoned, and the old database takes writes";

    /// @return the result in words
    String run(Access target) throws Stopped {
        var released = release(List.of(target));
        if (released.isPresent()) {
            return released.get();
        }
        try (var pair = Pair.find(source, target)) {
            if (pair.hasArrived() || pair.hasMoved()) {
                throw new Stopped(
                        filling(pair.to()).size() == 0
                                ? "the new database serves already"
                                : "the switch has happened, and --switch gives its data to the shards that lack it");
            }
            if (!pair.to().states().getFirst().text("id").equals(pair.id())) {
                return "these databases have no unfinished move";
            }
            return cancel(pair);
        }
    }

    /// The same if only one database is named, which may be the old or the new one. Empty if it
    /// takes part in no move.
    Optional<String> runAlone() throws Stopped {
        try (var to = Database.find(source, "new")) {
            var filling = filling(to);
            if (filling.size() > 0
                    && to.states().stream().anyMatch(state -> state.phase() == Phase.ARRIVED)) {
                return Optional.of(serveRest(filling));
            }
            var first = to.states().getFirst();
            if (first.phase() != Phase.FILLING && first.phase() != Phase.SEALED) {
                return release(List.of());
            }
            cancel(to);
            return Optional.of(
                    "the move to this database is abandoned; if the old one holds its writes, repeat the command with it as SOURCE");
        }
    }

    /// The shards that wait for a switch.
    private static Database filling(Database to) throws Stopped {
        var states = to.states();
        return to.only(i -> List.of(Phase.FILLING, Phase.SEALED).contains(states.get(i).phase()));
    }

    /// Lets shards serve that have missed the switch of the others.
    private String serveRest(Database filling) throws Stopped {
        if (!force) {
            throw new CommandFailed(
                    ExitCode.FAILED,
                    "the other shards serve, but %s may lack data. Repeat minidote import --switch, which copies it from the old database. If that is lost for good, --force lets them serve what they have"
                            .formatted(filling.members()));
        }
        cancel(filling);
        return "all shards serve, but %s may lack data".formatted(filling.members());
    }

    private static void cancel(Database to) throws Stopped {
        var id = to.states().getFirst().text("id");
        var attempt = Pair.claim(to, Pair.highest(to) + 1, id, new Deadline("", PATIENCE));
        to.step(Phase.CANCELLED, attempt, id, List.of());
    }

    /// Ends the hold of an interrupted switch. Empty if there is none.
    private Optional<String> release(List<Access> targets) throws Stopped {
        try (var from = Database.find(source, "old")) {
            var states = from.states();
            var held = states.stream().filter(state -> state.phase() == Phase.HELD).findFirst();
            if (held.isEmpty()) {
                return Optional.empty();
            }
            if (states.stream().anyMatch(state -> state.phase() == Phase.MOVED)) {
                throw new Stopped("the new database serves already");
            }
            var places = new ArrayList<>(targets);
            var recorded = held.get().texts("words");
            if (!recorded.isEmpty()) {
                var first = Move.shards(recorded).getFirst();
                places.add(source.at(first.host(), first.port()));
            }
            return Optional.of(release(from, held.get().text("id"), places));
        }
    }

    private String release(Database from, String id, List<Access> places) throws Stopped {
        var isReplaced = false;
        var failure = "its address is not known";
        for (var place : places) {
            Fields state;
            try (var member = new Member(place, "the new database")) {
                state = Fields.of(member.call(Member.MOVE, "STATE"));
            } catch (Stopped | CommandFailed failed) {
                failure = String.valueOf(failed.getMessage());
                continue;
            }
            if (state.is(id, Phase.PREPARED, Phase.HELD)) {
                continue; // the address leads to the old database
            }
            try (var to = Database.find(place, "new")) {
                var pair = new Pair(from, to, id);
                if (pair.hasArrived()) {
                    throw new Stopped("the new database serves already");
                }
                if (to.states().stream().anyMatch(each -> each.text("id").equals(id))) {
                    return cancel(pair);
                }
                isReplaced = true;
            } catch (Stopped stopped) {
                if (!force) {
                    throw stopped;
                }
            }
        }
        if (!isReplaced && !force) {
            throw new Stopped(
                    Stopped.Cause.LOST,
                    "the new database may serve already, and can't be asked: " + failure);
        }
        resume(from, Pair.highest(from) + 1, id);
        return DONE
                + "; the new database of the interrupted switch was not told, so keep clients away from it";
    }

    /// The new attempt stops a switch that is still running.
    private static String cancel(Pair pair) throws Stopped {
        var attempt = pair.claim(new Deadline("", PATIENCE));
        resume(pair.from(), attempt, pair.id());
        pair.to().step(Phase.CANCELLED, attempt, pair.id(), List.of());
        return DONE;
    }

    private static void resume(Database from, long attempt, String id) throws Stopped {
        from.step(Phase.PREPARED, attempt, id, List.of());
        var _ = from.call(List.of(Member.MOVE, "DROP"));
    }
}
