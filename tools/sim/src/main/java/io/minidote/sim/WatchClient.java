package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.ReadMark;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.sim.workload.Mark;
import io.minidote.state.View;
import java.time.Duration;
import java.util.List;

/// A client that watches the counter of marks as `WATCH` does: it reads a view, and its later
/// transaction asks whether the key has changed since.
final class WatchClient {

    private final Nodes nodes;
    private final Run run;
    private final Chance chance;

    WatchClient(Nodes nodes, Run run, Chance chance) {
        this.nodes = nodes;
        this.run = run;
        this.chance = chance;
    }

    void watch() {
        if (run.isCalm) {
            return;
        }
        var at = nodes.pick(chance);
        var view = at.published();
        var starts = at.starts();
        run.agenda.in(
                chance.between(1_000, chance.percent(80) ? 20_000 : 300_000),
                () -> {
                    // A restart closes the connection.
                    if (at.starts() == starts) {
                        execute(at, view);
                    }
                    watch();
                });
    }

    private void execute(SimulatedNode at, View view) {
        var read =
                new ReadMark(
                        Mark.BUCKET,
                        Mark.TOTAL,
                        view.clock(),
                        view.read(Mark.counter()).exists(),
                        view.returns());
        Intent intent =
                writing -> {
                    if (writing.conditions().touched(List.of(read))) {
                        run.tally.add(Count.WATCHED_KEY_CHANGED);
                    } else {
                        var now = writing.read(Mark.counter()).value().longValue();
                        run.tell(new Event.WatchPassed(at.self(), Mark.total(view), now));
                    }
                    return new Intent.Outcome.Done(Bytes.EMPTY);
                };
        at.ask(
                "watching client",
                Event.Kind.UPDATE,
                VectorClock.EMPTY,
                Duration.ofSeconds(1),
                List.of(),
                List.of(),
                (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent),
                Asker.NOBODY);
    }
}
