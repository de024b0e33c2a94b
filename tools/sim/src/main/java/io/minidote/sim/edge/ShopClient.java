package io.minidote.sim.edge;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.ResettableCounter;
import io.minidote.membership.Grants;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.Shops;
import io.minidote.sim.random.Chance;
import io.minidote.sim.time.Agenda;
import io.minidote.state.View;
import io.minidote.transaction.Announcement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/// Adds to the counters of the [Shops], and publishes on their channels. At a hub, one transaction
/// mixes the keys of several owners.
public final class ShopClient {

    /// The present nodes of the run.
    public interface Machines {

        List<String> names();

        View published(String node);

        /// Sends a request, whose answer only the checkers get.
        void ask(String node, Event.Kind kind, BiFunction<CallId, Instant, Input.Request> request);
    }

    private static final List<String> OWNERS =
            List.of(Shops.FIRST, Shops.OTHER, Shops.HUBS, Shops.CATALOGUE);

    private static final long GRANT_MICROS = 250_000;

    private final EdgeLayout layout;
    private final Agenda agenda;
    private final Chance chance;
    private final Machines machines;
    private boolean isStopped;
    private long messages;

    public ShopClient(EdgeLayout layout, Agenda agenda, Chance chance, Machines machines) {
        this.layout = layout;
        this.agenda = agenda;
        this.chance = chance;
        this.machines = machines;
    }

    public void start() {
        act();
        keepGranting();
    }

    /// Ends the writes. The grants continue.
    public void stop() {
        isStopped = true;
    }

    private void act() {
        if (isStopped) {
            return;
        }
        writeAnywhere();
        agenda.in(chance.between(1_000, 40_000), this::act);
    }

    /// Writes some of the keys that a node may change.
    public void writeAnywhere() {
        var at = chance.pick(machines.names());
        var scope = layout.scopes.of(at);
        var owners =
                OWNERS.stream()
                        .filter(it -> scope.writes(Shops.BUCKET, Bytes.of(it)))
                        .filter(it -> chance.percent(it.equals(Shops.HUBS) ? 80 : 40))
                        .toList();
        if (!owners.isEmpty()) {
            write(at, owners);
        }
    }

    private String pickHub() {
        return chance.pick(machines.names().stream().filter(it -> !layout.isEdge(it)).toList());
    }

    /// An edge that has left has no grant. It gets the same one again.
    private void keepGranting() {
        var hub = pickHub();
        for (var node : machines.names()) {
            var stored = machines.published(hub).read(Grants.key(node));
            if (stored.exists() && Grants.stored(stored).isEmpty()) {
                machines.ask(
                        hub,
                        Event.Kind.FORGET,
                        (id, _) -> new Input.Grant(id, node, layout.scopes.of(node)));
            }
        }
        agenda.in(GRANT_MICROS, this::keepGranting);
    }

    /// Writes a key that no scoped edge has.
    public void writeForeign() {
        write(pickHub(), List.of(Shops.HUBS));
    }

    private void write(String at, List<String> owners) {
        var changes = new ArrayList<Change<?, ?, ?>>();
        for (var owner : owners) {
            var counter = Shops.counter(owner + chance.below(2));
            changes.add(new Change<>(counter, new ResettableCounter.Operation.Increment(1)));
        }
        var message = new Announcement(Bytes.of(owners.getFirst()), Bytes.of(++messages));
        var publishes = chance.percent(20);
        Intent intent =
                writing -> {
                    if (publishes) {
                        writing.announce(message);
                    }
                    return Change.all(changes).on(writing);
                };
        machines.ask(
                at,
                Event.Kind.UPDATE,
                (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent));
    }
}
