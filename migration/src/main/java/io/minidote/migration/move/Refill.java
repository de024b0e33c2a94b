package io.minidote.migration.move;

import io.minidote.state.MoveFact.Phase;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Copies the data again to new shards whose disks were restored from before the switch. The old
/// database still has all data of that moment. The other new shards continue to serve.
record Refill(Pair pair, Consumer<String> note) {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /// A copy reports its progress, and may take any time.
    private static final Duration COPY = Duration.ofDays(1);

    /// @return whether there was such a shard
    boolean run() throws Stopped {
        var lagging = lagging();
        if (lagging.size() == 0) {
            return false;
        }
        note.accept("copying the data of the switch again to " + lagging.members());
        pair.requireEqualClocks();
        var id = pair.id();
        var attempt =
                Pair.claim(lagging, Pair.highest(pair.to()) + 1, id, new Deadline("", PATIENCE));
        // A member that is merely behind gets the data from the others, which ends the attempt.
        lagging.awaitAll(Phase.FILLING, attempt, id, new Deadline("", PATIENCE));
        var _ = pair.from().call(List.of(Member.MOVE, "DROP"));
        var carrier = new Carrier(pair, lagging, note);
        var copy = new Deadline("", COPY);
        do {
            carrier.complete(copy);
        } while (carrier.staleKeys() > 0);
        carrier.carryPatterns(new Deadline("", PATIENCE));
        carrier.carryShared();
        lagging.step(Phase.SEALED, attempt, id, carrier.feeds());
        lagging.awaitAll(Phase.SEALED, attempt, id, new Deadline("", PATIENCE));
        lagging.step(Phase.ARRIVED, attempt, id, pair.formerNames());
        var _ = pair.from().call(List.of(Member.MOVE, "DROP"));
        return true;
    }

    /// The new shards that lack the data of a switch that has passed the point of no return.
    private Database lagging() throws Stopped {
        var id = pair.id();
        var old = pair.from().states();
        var states = pair.to().states();
        if (!old.stream().allMatch(it -> it.is(id, Phase.HELD, Phase.MOVED))
                || old.stream().noneMatch(it -> it.is(id, Phase.MOVED)) && !pair.hasArrived()) {
            return pair.to().part(0, 0);
        }
        for (var i = 0; i < states.size(); i++) {
            if (states.get(i).number("highest") == 0 && states.get(i).number("keys") > 0) {
                throw new Stopped(
                        pair.to().members().get(i)
                                + " is from before the move, and has keys that the copy would delete: save them by minidote backup --one-shard, delete them, and repeat the command");
            }
        }
        // A shard that an interrupted switch has sealed has all data.
        var held = pair.hasMoved() ? -1 : old.getFirst().number("attempt");
        return pair.to()
                .only(i -> {
                    var state = states.get(i);
                    return state.number("highest") == 0
                            || state.is(id, Phase.FILLING)
                            || state.is(id, Phase.SEALED) && state.number("attempt") != held;
                });
    }
}
