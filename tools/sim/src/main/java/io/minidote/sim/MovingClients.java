package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Clients that carry no clock, and an operator that restarts their nodes. A client takes any node
/// while its own is away, and returns as soon as that serves.
final class MovingClients {
    private static final Change<?, ?, ?> INCREMENT =
            new Change<>(
                    new Key<>(Bytes.of("moving"), Bytes.of("count"), ResettableCounter.TYPE),
                    new ResettableCounter.Operation.Increment(1));

    /// The size of a pipeline at a [BusyWriter]: its batches, and the updates of each.
    private static final int MOST_BATCHES = 3;

    private static final int MOST_UPDATES = 6;

    private final Nodes nodes;
    private final Run run;
    private final Chance chance;
    private final List<Client> clients = new ArrayList<>();
    private boolean done;

    MovingClients(Nodes nodes, Run run, Chance chance) {
        this.nodes = nodes;
        this.run = run;
        this.chance = chance;
    }

    void start() {
        nodes.stream().limit(2).map(Client::new).forEach(clients::add);
        act();
        run.agenda.in(chance.between(500_000, 900_000), this::restartOne);
    }

    void stop() {
        done = true;
    }

    private void act() {
        if (!done) {
            clients.forEach(Client::act);
            run.agenda.in(chance.between(2_000, 40_000), this::act);
        }
    }

    private void restartOne() {
        if (done) {
            return;
        }
        var node = chance.pick(clients).home;
        node.door()
                .filter(door -> door.isOpen() && !door.isDraining())
                .ifPresent(door -> {
                    clients.forEach(client -> client.sendBeforeStop(door));
                    door.drain(() -> restart(node));
                });
        run.agenda.in(chance.between(300_000, 900_000), this::restartOne);
    }

    /// A drained replica merges nothing in place, so such runs restart it also at their end.
    private void restart(SimulatedNode node) {
        if (done && run.has(Feature.MERGES_IN_PLACE)) {
            node.crash(false);
            run.agenda.in(1, node::start);
        } else if (!done) {
            node.crash(false);
            nodes.forEach(other -> other.hint(new Input.Disconnected(node.name())));
            clients.forEach(Client::act);
            // A long absence overlaps with the next restart.
            var isLong = run.is(Setup.Kind.ONLY_RESTARTS) && chance.percent(50);
            run.agenda.in(chance.between(20_000, isLong ? 3_000_000 : 200_000), node::start);
        }
    }

    private final class Client implements Asker {
        private final SimulatedNode home;
        private final String name;
        private SimulatedNode at;
        private Optional<SimulatedDoor> connection = Optional.empty();
        private boolean isAdmitted;
        private int unanswered;

        Client(SimulatedNode home) {
            this.home = home;
            name = "client of " + home.name();
            at = home;
        }

        void act() {
            var open = connection.filter(SimulatedDoor::isOpen);
            if (open.isPresent() && (!isAdmitted || unanswered > 0 || open.get().isDraining())) {
                return;
            }
            var isHomeOpen = home.door().filter(SimulatedDoor::isOpen).isPresent();
            if (open.isEmpty() || isHomeOpen && at != home) {
                connect(isHomeOpen ? home : nodes.pick(chance));
            } else if (run.has(Feature.BUSY_WRITER)) {
                for (var left = chance.between(1, MOST_BATCHES); left > 0; left--) {
                    sendBatch(open.get());
                }
            } else {
                unanswered++;
                at.ask(
                        name,
                        Event.Kind.UPDATE,
                        VectorClock.EMPTY,
                        Duration.ofSeconds(1),
                        List.of(),
                        List.of(),
                        (id, deadline) ->
                                new Input.Update(
                                        id,
                                        VectorClock.EMPTY,
                                        deadline,
                                        Change.all(List.of(INCREMENT))),
                        this);
            }
        }

        void sendBeforeStop(SimulatedDoor door) {
            if (run.has(Feature.BUSY_WRITER)
                    && isAdmitted
                    && connection.equals(Optional.of(door))) {
                for (var left = chance.below(5 * MOST_BATCHES); left > 0; left--) {
                    sendBatch(door);
                }
            }
        }

        private void sendBatch(SimulatedDoor door) {
            unanswered++;
            var accepted = door.accept();
            var batch =
                    Batch.of(
                            Collections.nCopies(
                                    (int) chance.between(1, MOST_UPDATES),
                                    Change.all(List.of(INCREMENT))));
            at.ask(
                    name,
                    Event.Kind.UPDATE,
                    VectorClock.EMPTY,
                    Duration.ofSeconds(1),
                    List.of(),
                    List.of(),
                    (id, deadline) -> new Input.Updates(id, VectorClock.EMPTY, deadline, batch),
                    new Asker() {
                        @Override
                        public void answered(Response response) {
                            Client.this.answered(response);
                            accepted.accept(response);
                        }

                        @Override
                        public void lost() {
                            Client.this.lost();
                        }
                    });
        }

        private void connect(SimulatedNode node) {
            at = node;
            isAdmitted = false;
            connection = node.door().filter(SimulatedDoor::isOpen);
            connection.ifPresent(door ->
                    door.connect(() -> {
                        if (connection.equals(Optional.of(door))) {
                            isAdmitted = true;
                            read();
                        }
                    }));
        }

        private void read() {
            if (connection.filter(SimulatedDoor::isOpen).isPresent()) {
                run.tell(new Event.ReadWithoutClock(at.self(), name, at.published()));
            }
        }

        @Override
        public void answered(Response response) {
            unanswered--;
            read();
        }

        @Override
        public void lost() {
            unanswered--;
        }
    }
}
