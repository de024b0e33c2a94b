package io.minidote.sim;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.FailoverSettings.BarrierMode;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.life.Obstacle;
import io.minidote.server.life.Permits;
import io.minidote.server.life.Work;
import io.minidote.sim.checker.Event;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The door of a running replica, for [MovingClients]. It follows the replica's decisions about
/// waits, and reports each completed wait with the members that were reachable.
final class SimulatedDoor {
    /// A member that was heard within this time is reachable for certain: less than three
    /// greetings.
    private static final long HEARD_MICROS = 250_000;

    private static final Duration DRAIN = Duration.ofMillis(500);

    /// A request of the door, with the handler of its response.
    record Call(Consumer<Response> then) implements CallId {}

    /// @param replica the sender of the latest message; null before the first
    private record Contact(@Nullable ReplicaId replica, long heard) {}

    private final SimulatedNode node;
    private final Nodes nodes;
    private final Run run;

    /// The connected peers by name, as the replica was told.
    private final Map<String, Contact> contacts = new TreeMap<>();

    /// The clocks of all nodes at the start or after a freeze; empty once the catch-up has ended or
    /// expired.
    private Map<ReplicaId, VectorClock> atStart = new TreeMap<>();

    private boolean hasBarrier;

    /// Whether the replica's permits allow reads. A hold for a merge keeps the clients connected.
    private boolean servesReads;

    private boolean isDraining;

    private boolean holdsForMerge;

    /// A member that connects later may do so after the replica has decided to merge.
    private List<ReplicaId> reachableAtHold = List.of();

    /// The deadline of the drain before a merge in place.
    private Instant mergeDeadline = Instant.MIN;

    /// The number of [accepted][#accept] requests without an answer.
    private int unanswered;

    /// Covers the answers to the accepted requests.
    private VectorClock answered = VectorClock.EMPTY;

    /// Runs when all of them are answered.
    private Runnable close = () -> {};

    /// The begin of the catch-up, and later of the drain.
    private long waitBegan;

    SimulatedDoor(SimulatedNode node, Nodes nodes) {
        this.node = node;
        this.nodes = nodes;
        run = node.run();
    }

    /// Connects the running nodes, as the link would.
    void open() {
        for (var other : nodes.without(node)) {
            if (other.isUp()) {
                node.hint(new Input.Connected(other.name()));
                other.hint(new Input.Connected(node.name()));
            }
        }
        beginCatchUp();
    }

    /// The waits of this node. Half of the seeds have no barrier, which would hide a fault of the
    /// other waits.
    Optional<FailoverSettings> settings() {
        var barrier = run.setup.seed() / 2 % 2 == 0 ? BarrierMode.CHANGES : BarrierMode.OFF;
        return Optional.of(new FailoverSettings(SmallSettings.CATCH_UP, barrier, false));
    }

    private void beginCatchUp() {
        hasBarrier = true;
        atStart = shown();
        waitBegan = run.agenda.micros();
    }

    private void expired(String wait, String why, long began) {
        run.tell(
                new Event.WaitExpired(
                        node.self(), wait, why, began, node.network().healthySince()));
    }

    boolean isOpen() {
        return node.door().equals(Optional.of(this)) && servesReads;
    }

    /// Takes the permits of the replica after a step whose view is published.
    void follow(Permits permits) {
        if (!holdsForMerge || !permits.has(Obstacle.ENDED)) {
            servesReads = permits.allow(Work.READ);
        }
        if (!atStart.isEmpty() && !permits.has(Obstacle.CATCHING_UP)) {
            received("catch-up", atStart);
            atStart.clear();
        }
    }

    boolean isDraining() {
        return isDraining || holdsForMerge;
    }

    /// Runs `then` when a new connection may use data, unless the node stops before.
    void connect(Runnable then) {
        if (!hasBarrier) {
            then.run();
            return;
        }
        var before = shown();
        var began = run.agenda.micros();
        node.hint(
                new Input.Barrier(
                        new Call(response -> {
                            if (response instanceof Response.Covered) {
                                received("barrier", before);
                            } else if (response instanceof Response.Late) {
                                expired("barrier", response.toString(), began);
                                // A member that has not answered is passed over until its next
                                // message.
                                contacts.replaceAll((_, contact) ->
                                        new Contact(contact.replica(), -HEARD_MICROS));
                            }
                            then.run();
                        })));
    }

    /// Notes a request that the door answers before it closes.
    ///
    /// @return takes the response
    Consumer<Response> accept() {
        unanswered++;
        return response -> {
            if (response instanceof Response.Updated(var clock, _)) {
                answered = answered.join(clock);
            }
            if (--unanswered == 0) {
                close.run();
            }
        };
    }

    /// Holds the clients, and runs `then` when the node may stop.
    void drain(Runnable then) {
        isDraining = true;
        waitBegan = run.agenda.micros();
        var shown = node.published().clock();
        var deadline = node.clock().now().plus(DRAIN);
        run.tell(new Event.BeganDrain(node.self(), DRAIN));
        node.hint(
                new Input.Drain(
                        new Call(_ -> {
                            var members =
                                    node.clock().now().isBefore(deadline)
                                            ? reachable()
                                            : List.<ReplicaId>of();
                            close =
                                    () -> {
                                        close = () -> {};
                                        drained(members, shown);
                                        then.run();
                                    };
                            if (unanswered == 0) {
                                close.run();
                            }
                        }),
                        deadline));
    }

    private void holdForMerge() {
        waitBegan = isDraining ? waitBegan : run.agenda.micros();
        mergeDeadline = node.clock().now().plus(DRAIN);
        reachableAtHold = reachable();
        run.tell(new Event.BeganDrain(node.self(), DRAIN));
        var held = new Input.ClientsHeld(mergeDeadline);
        node.hint(new Input.Settle(new Call(_ -> node.hint(held))));
        run.agenda.in(
                DRAIN.toNanos() / 1_000 * 4 / 5,
                () -> node.door().filter(this::equals).ifPresent(_ -> node.hint(held)));
    }

    /// The replica ends for a merge in place.
    void merges() {
        if (isOpen() && !(holdsForMerge && node.clock().now().isAfter(mergeDeadline))) {
            var members =
                    reachable().stream()
                            .filter(it -> !holdsForMerge || reachableAtHold.contains(it));
            drained(members.toList(), node.published().clock());
        }
    }

    private void drained(List<ReplicaId> members, VectorClock shown) {
        for (var member : members) {
            run.tell(new Event.Waited("drain", node.self(), member, shown.join(answered)));
        }
    }

    /// Notes an input that the replica gets.
    void note(Input input) {
        var now = run.agenda.micros();
        switch (input) {
            case Input.Connected(var peer) -> contacts.put(peer, new Contact(null, now));
            case Input.Disconnected(var peer) -> contacts.remove(peer);
            case Input.Stalled(var isFreeze) when isFreeze -> beginCatchUp();
            case Input.Received(var envelope) -> {
                var isReport =
                        envelope.message() instanceof PeerMessage.Delivered
                                || envelope.message() instanceof PeerMessage.Report;
                contacts.computeIfPresent(
                        envelope.from().name(),
                        (_, before) ->
                                new Contact(
                                        envelope.from(),
                                        isReport
                                                ? now
                                                : envelope.from().equals(before.replica())
                                                        ? before.heard()
                                                        : -HEARD_MICROS));
            }
            default -> {}
        }
    }

    void perform(Action.OfFailover action) {
        if (action instanceof Action.DrainExpired(var why)) {
            expired("drain", why, waitBegan);
        } else if (action instanceof Action.CatchUpExpired(var why)) {
            expired("catch-up", why, waitBegan);
            atStart.clear();
        } else if (action instanceof Action.HoldClients(var isWanted)) {
            holdsForMerge = isWanted;
            if (isWanted) {
                holdForMerge();
            }
        } else if (action instanceof Action.Admit decided) {
            hasBarrier = decided.hasBarrier();
        }
    }

    private void received(String wait, Map<ReplicaId, VectorClock> shown) {
        for (var member : reachable()) {
            var clock = shown.get(member);
            if (clock != null) {
                run.tell(new Event.Waited(wait, member, node.self(), clock));
            }
        }
    }

    /// The clocks that clients can have seen so far.
    private Map<ReplicaId, VectorClock> shown() {
        var shown = new TreeMap<ReplicaId, VectorClock>();
        nodes.forEach(each -> shown.put(each.self(), each.published().clock()));
        return shown;
    }

    private List<ReplicaId> reachable() {
        return node.published().membership().countedBy(node.self()).stream()
                .filter(member -> {
                    var contact = contacts.get(member.name());
                    return contact != null
                            && (contact.replica() == null || member.equals(contact.replica()))
                            && run.agenda.micros() - contact.heard() < HEARD_MICROS;
                })
                .toList();
    }
}
