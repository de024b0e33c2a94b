package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.Workload;
import io.minidote.state.Location;
import io.minidote.state.StrongRule;
import java.time.Duration;
import java.util.List;

/// Takes, renews and releases strong keys with a short time to live, in a bucket that a cache may
/// evict.
final class LeaseClient {

    static final StrongRule RULE = new StrongRule(Workload.EVICTABLE, Bytes.of("lease:*"));

    private final Nodes nodes;
    private final Run run;
    private final Chance chance;
    private boolean done;

    LeaseClient(Nodes nodes, Run run, Chance chance) {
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
        run.agenda.in(chance.between(20_000, 300_000), this::act);
        var intent = intent(new Location(RULE.bucket(), Bytes.of("lease:" + chance.below(6))));
        nodes.pick(chance)
                .ask(
                        "leases",
                        Event.Kind.UPDATE,
                        VectorClock.EMPTY,
                        Duration.ofMillis(300),
                        List.of(),
                        List.of(),
                        (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent),
                        Asker.NOBODY);
    }

    private Intent intent(Location lease) {
        if (chance.percent(25)) {
            return Change.all(
                    List.of(new Change<>(lease.string(), StringValue.TYPE.reset().orElseThrow())));
        }
        var millis = chance.between(20, 600);
        return writing -> {
            if (!writing.read(lease.string()).exists()) {
                var _ =
                        writing.update(
                                lease.string(), new StringValue.Operation.Assign(lease.key()));
            }
            var _ =
                    writing.update(
                            lease.expiry(),
                            new Expiry.Operation.ExpireAt(writing.time().millis() + millis));
            return new Intent.Outcome.Done(Bytes.EMPTY);
        };
    }
}
