package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.time.DriftingClock;
import io.minidote.state.Location;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A client that gives several keys, or fields of several maps, one deadline, for [FeedFollower].
///
/// A near deadline makes more keys expire together than one step reports. A far one passes only by
/// a wrong clock, so its keys return when that clock is corrected.
final class DeadlineClient {

    /// The number of expiries that one step reports in such a run.
    static final int PER_STEP = 3;

    private static final int KEYS = 5;
    private static final Bytes BUCKET = Bytes.of("deadlines");
    private static final long FAR_MILLIS = Duration.ofMinutes(30).toMillis();

    private final Nodes nodes;
    private final Run run;
    private final Chance chance;
    private final DriftingClock clock;
    private int asked;

    DeadlineClient(Nodes nodes, Run run) {
        this.nodes = nodes;
        this.run = run;
        chance = Feature.CHANGE_FEED.chance(run.setup.seed());
        clock = new DriftingClock(run.agenda, 0, Duration.ZERO);
    }

    /// Writes until the faults stop.
    void start() {
        run.agenda.in(chance.between(20_000, 200_000), this::act);
    }

    private void act() {
        if (run.isCalm) {
            return;
        }
        var intent = Change.all(changes());
        nodes.pick(chance)
                .ask(
                        "deadline client " + ++asked,
                        Event.Kind.UPDATE,
                        VectorClock.EMPTY,
                        Duration.ofSeconds(1),
                        List.of(),
                        List.of(),
                        (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent),
                        new Asker() {
                            @Override
                            public void answered(Response response) {
                                start();
                            }

                            @Override
                            public void lost() {
                                start();
                            }
                        });
    }

    private List<Change<?, ?, ?>> changes() {
        var isFar = chance.percent(30);
        var life =
                new Expiry.Operation.ExpireAt(
                        clock.now().toEpochMilli() + (isFar ? FAR_MILLIS : chance.between(1, 300)));
        var value = new StringValue.Operation.Assign(Bytes.of(asked));
        var field = Bytes.of(isFar ? "far" : "near");
        var areFields = chance.percent(50);
        var changes = new ArrayList<Change<?, ?, ?>>();
        for (var i = 0; i < (isFar ? 1 : KEYS); i++) {
            var key = new Location(BUCKET, Bytes.of((areFields ? "map" : field.text()) + i));
            if (areFields) {
                changes.add(inMap(key, new Field<>(field, StringValue.TYPE).change(value)));
                changes.add(inMap(key, new Field<>(field, Expiry.TYPE).change(life)));
            } else {
                changes.add(new Change<>(key.string(), value));
                changes.add(new Change<>(key.expiry(), life));
            }
        }
        return changes;
    }

    private static Change<?, ?, ?> inMap(Location key, Field.Change<?, ?, ?> change) {
        return new Change<>(key.map(), new RecursiveResetMap.Operation.Update(change));
    }
}
