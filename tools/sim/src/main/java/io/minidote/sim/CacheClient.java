package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.eviction.Eviction;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.P8Available;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.Workload;
import io.minidote.state.MemoryLimit;
import java.time.Duration;
import java.util.List;

/// A client that writes far more than the nodes have memory for: strings, hashes and counters, each
/// with a time to live.
final class CacheClient {

    static final MemoryLimit MEMORY = new MemoryLimit(20_000, 4_000);

    private static final Bytes BUCKET = Bytes.of("cache");

    private final Nodes nodes;
    private final Run run;
    private final Chance chance;
    private boolean done;

    CacheClient(Nodes nodes, Run run, Chance chance) {
        this.nodes = nodes;
        this.run = run;
        this.chance = chance;
    }

    /// Any policy that evicts. The nodes of a run have different ones.
    static Eviction eviction(long salt) {
        var policies = EvictionPolicy.values();
        var eviction = new Eviction();
        eviction.policy(policies[1 + Math.floorMod(salt, policies.length - 1)]);
        eviction.cover(bucket -> bucket.equals(BUCKET) || bucket.equals(Workload.EVICTABLE));
        return eviction;
    }

    void stop() {
        done = true;
    }

    void act() {
        if (done) {
            return;
        }
        run.agenda.in(
                chance.between(1_000, run.is(Setup.Kind.ONLY_CACHE) ? 20_000 : 80_000), this::act);
        var change = change();
        var life = chance.percent(20) ? 200 : 100_000_000;
        Intent intent =
                writing -> {
                    var expiry =
                            new Change<>(
                                    new Key<>(BUCKET, change.key().key(), Expiry.TYPE),
                                    new Expiry.Operation.ExpireAt(writing.time().millis() + life));
                    return Change.all(List.of(change, expiry)).on(writing);
                };
        var at = chance.pick(nodes.hubs());
        at.ask(
                run.is(Setup.Kind.ONLY_CACHE) ? P8Available.CACHE : "cache beside other data",
                Event.Kind.UPDATE,
                VectorClock.EMPTY,
                Duration.ofSeconds(1),
                List.of(),
                List.of(),
                (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent),
                Asker.NOBODY);
        if (chance.percent(10)) {
            at.inspect();
        }
    }

    private Change<?, ?, ?> change() {
        var assign =
                new StringValue.Operation.Assign(
                        Bytes.of("v".repeat((int) chance.between(100, 1_200))));
        if (chance.percent(70)) {
            return new Change<>(new Key<>(BUCKET, name("string", 1_000), StringValue.TYPE), assign);
        }
        if (chance.percent(70)) {
            var field = new Field<>(name("field", 3), StringValue.TYPE);
            return new Change<>(
                    new Key<>(BUCKET, name("hash", 10), RecursiveResetMap.TYPE),
                    new RecursiveResetMap.Operation.Update(field.change(assign)));
        }
        return new Change<>(
                new Key<>(BUCKET, name("counter", 4), StringValue.TYPE),
                new StringValue.Operation.Increment(1));
    }

    private Bytes name(String kind, int count) {
        return Bytes.of(kind + chance.between(1, count));
    }
}
