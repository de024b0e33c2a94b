package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.MortalQueue;
import io.minidote.sim.random.Chance;
import io.minidote.sim.workload.Decision;
import java.time.Duration;
import java.util.List;

/// Creates [MortalQueue]s, makes some of them persistent, and adds to them at any node, around the
/// end of their life. It has no session, so it uses the old views of nodes that lag.
final class MortalQueueClient {
    private static final String NAME = "mortal queues";

    private static final int ADDITIONS = 4;

    private final Nodes nodes;
    private final Run run;
    private final Chance chance;
    private int queues;
    private boolean done;

    MortalQueueClient(Nodes nodes, Run run, Chance chance) {
        this.nodes = nodes;
        this.run = run;
        this.chance = chance;
    }

    void stop() {
        done = true;
    }

    void act() {
        if (done) {
            return;
        }
        run.agenda.in(chance.between(100_000, 400_000), this::act);
        var queue = new MortalQueue(queues++);
        var millis = chance.between(200, 700);
        ask(queue, queue.create(Bytes.of("first"), millis));
        if (chance.percent(60)) {
            askIn(millis - chance.between(0, 150), queue, queue.persist());
        }
        for (var i = 0; i < ADDITIONS; i++) {
            askIn(millis + chance.between(-50, 200), queue, queue.add(Bytes.of(i)));
        }
    }

    private void askIn(long millis, MortalQueue queue, Intent intent) {
        run.agenda.in(1_000 * millis, () -> ask(queue, intent));
    }

    private void ask(MortalQueue queue, Intent intent) {
        var at = nodes.pick(chance);
        if (done || !at.published().strong().has(Decision.RULE)) {
            return;
        }
        at.ask(
                NAME,
                Event.Kind.UPDATE,
                VectorClock.EMPTY,
                Duration.ofMillis(300),
                List.of(),
                List.of(),
                (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent),
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        if (response instanceof Response.Updated(_, MortalQueue.Kept(var kept))
                                && !kept.isEmpty()) {
                            run.tell(new Event.ElementsKept(queue, kept, at.published().clock()));
                        }
                    }

                    @Override
                    public void lost() {}
                });
    }
}
