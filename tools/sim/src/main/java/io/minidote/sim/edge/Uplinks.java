package io.minidote.sim.edge;

import io.minidote.replica.Input;
import io.minidote.sim.random.Chance;
import io.minidote.sim.time.Agenda;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The connections between edges and hubs, as the real link makes them. An edge dials the hubs in
/// turn, and keeps one connection. Nothing else can reach it, except the edges of its site.
///
/// During the faults, edges go away and return, and change their hub. Each end notices a broken
/// connection by itself, and may be late.
public final class Uplinks {

    private static final long POLL_MICROS = 40_000;

    /// The longest time until a broken connection is noticed: 15 greetings.
    private static final long NOTICED_MICROS = 1_500_000;

    /// The nodes and the network below the connections.
    public interface Machines {
        /// The hubs that accept edges now.
        List<String> servingHubs();

        /// The number of a node's present start; 0 while it is down.
        long start(String node);

        /// Whether messages pass in both directions.
        boolean works(String one, String other);

        /// Gives a node an event of its link.
        void tell(String node, Input input);

        /// An edge has gone away, or changed its hub.
        void note(Change change);
    }

    public enum Change {
        CONNECTED,
        HUB_CHANGED,
        ABSENT,
        ABSENT_FOR_LONG
    }

    /// One connection. The ends are told in the order of the connections.
    private static final class Connection {
        final String hub;
        final long ofEdge;
        final long ofHub;
        long noticedAt = Long.MAX_VALUE;

        Connection(String hub, long ofEdge, long ofHub) {
            this.hub = hub;
            this.ofEdge = ofEdge;
            this.ofHub = ofHub;
        }
    }

    private static final class Dialler {
        @Nullable Connection connection;

        /// The ended connections that their hubs have not noticed, by hub.
        final Map<String, Connection> unnoticed = new TreeMap<>();

        long nextCall;
        int calls;

        /// The end of an absence beyond `edge.forget-after`. It may outlast the other faults.
        long awayUntil;
    }

    private final EdgeLayout layout;
    private final Agenda agenda;
    private final Chance chance;
    private final Machines machines;
    private final Map<String, Dialler> diallers = new TreeMap<>();
    private boolean isCalm;

    public Uplinks(EdgeLayout layout, Agenda agenda, Chance chance, Machines machines) {
        this.layout = layout;
        this.agenda = agenda;
        this.chance = chance;
        this.machines = machines;
        if (!layout.edges().isEmpty()) {
            agenda.in(POLL_MICROS, this::poll);
            agenda.in(chance.between(800_000, 1_600_000), this::strike);
        }
    }

    /// The connection that carries a message between two nodes now; null if there is none. An
    /// ordinary link never changes.
    public @Nullable Object between(String one, String other) {
        if (layout.areLinked(one, other)) {
            return this;
        }
        var edge = layout.isEdge(one) ? one : other;
        var connection = dialler(edge).connection;
        return connection != null
                        && connection.hub.equals(edge.equals(one) ? other : one)
                        && isOpen(edge, connection)
                ? connection
                : null;
    }

    private boolean isOpen(String edge, Connection connection) {
        return machines.start(edge) == connection.ofEdge
                && machines.start(connection.hub) == connection.ofHub;
    }

    /// Ends the connection between two nodes, if they have one.
    public void interrupt(String one, String other) {
        if (between(one, other) instanceof Connection) {
            end(layout.isEdge(one) ? one : other, 0);
        }
    }

    /// Ends the short absences.
    public void calm() {
        isCalm = true;
        diallers.values().forEach(dialler -> dialler.nextCall = dialler.awayUntil);
    }

    /// Whether no edge stays away any more.
    public boolean areAllBack() {
        return diallers.values().stream().allMatch(it -> agenda.micros() >= it.awayUntil);
    }

    private Dialler dialler(String edge) {
        return diallers.computeIfAbsent(edge, _ -> new Dialler());
    }

    private void poll() {
        var hubs = machines.servingHubs();
        for (var edge : layout.edges()) {
            var dialler = dialler(edge);
            var connection = dialler.connection;
            if (connection != null) {
                watch(edge, connection, hubs);
            } else if (agenda.micros() >= dialler.nextCall && !hubs.isEmpty()) {
                call(edge, hubs.get(Math.floorMod(dialler.calls++, hubs.size())));
            }
            for (var ended : List.copyOf(dialler.unnoticed.values())) {
                if (agenda.micros() >= ended.noticedAt) {
                    tellHub(edge, ended.hub);
                }
            }
        }
        agenda.in(POLL_MICROS, this::poll);
    }

    private void watch(String edge, Connection connection, List<String> hubs) {
        if (!isOpen(edge, connection) || !hubs.contains(connection.hub)) {
            end(edge, machines.start(edge) == connection.ofEdge ? 0 : delay());
        } else if (machines.works(edge, connection.hub)) {
            connection.noticedAt = Long.MAX_VALUE;
        } else if (connection.noticedAt == Long.MAX_VALUE) {
            connection.noticedAt = agenda.micros() + delay();
        } else if (agenda.micros() >= connection.noticedAt) {
            end(edge, delay());
        }
    }

    private long delay() {
        return isCalm || chance.percent(60) ? 0 : chance.between(0, NOTICED_MICROS);
    }

    private void call(String edge, String hub) {
        if (machines.start(edge) != 0 && machines.works(edge, hub)) {
            tellHub(edge, hub);
            dialler(edge).connection =
                    new Connection(hub, machines.start(edge), machines.start(hub));
            machines.note(Change.CONNECTED);
            machines.tell(edge, new Input.Connected(hub));
            machines.tell(hub, new Input.Connected(edge));
        }
    }

    /// @param micros the time until the hub notices it
    private void end(String edge, long micros) {
        var dialler = dialler(edge);
        var connection = dialler.connection;
        if (connection != null) {
            dialler.connection = null;
            if (machines.start(edge) == connection.ofEdge) {
                machines.tell(edge, new Input.Disconnected(connection.hub));
            }
            connection.noticedAt = agenda.micros() + micros;
            dialler.unnoticed.put(connection.hub, connection);
        }
    }

    private void tellHub(String edge, String hub) {
        var ended = dialler(edge).unnoticed.remove(hub);
        if (ended != null && machines.start(hub) == ended.ofHub) {
            machines.tell(hub, new Input.Disconnected(edge));
        }
    }

    private void strike() {
        if (isCalm) {
            return;
        }
        var edge = chance.pick(layout.edges());
        var dialler = dialler(edge);
        if (dialler.connection != null) {
            end(edge, delay());
            var isFirstLong = layout.forgetsSoon() && dialler.awayUntil == 0;
            if (!isFirstLong && chance.percent(30)) {
                machines.note(Change.HUB_CHANGED);
            } else if (isFirstLong) {
                machines.note(Change.ABSENT_FOR_LONG);
                var limit = EdgeLayout.FORGET_SOON.toNanos() / 1_000;
                dialler.awayUntil = agenda.micros() + chance.between(limit, 3 * limit);
                dialler.nextCall = dialler.awayUntil;
            } else {
                machines.note(Change.ABSENT);
                dialler.nextCall = agenda.micros() + chance.between(50_000, 1_200_000);
            }
        }
        agenda.in(chance.between(100_000, 900_000), this::strike);
    }
}
